// Service: the deterministic state machine that a protocol replicates.
#ifndef STAMPEDE_CORE_KV_SERVICE_H_
#define STAMPEDE_CORE_KV_SERVICE_H_

#include <concepts>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "stampede/core/hash.h"
#include "stampede/core/values/ref.h"
#include "stampede/core/wire/bytes.h"

namespace stampede {

namespace internal {
class ValueWriter;
}  // namespace internal

// A deterministic state machine over byte-string operations. Implementations are plain values; they
// are handled through ServiceHandle below.
class Service {
 public:
  Service() = default;
  Service(const Service&) {}  // no handle holds the copy yet
  Service& operator=(const Service&) { return *this; }
  virtual ~Service() = default;

  // Executes one operation and returns its result. An invalid operation must return an error text
  // and change nothing, because a log may hold anything that a client sent.
  virtual std::string Apply(std::string_view operation) = 0;

  // What Apply would answer to an operation that changes nothing. Without an answer, the caller
  // applies the operation to a clone.
  virtual std::optional<std::string> Query(std::string_view /*operation*/) const { return {}; }

  // A digest of the whole state; equal states have equal digests. O(1): Apply keeps it up to date.
  virtual std::uint64_t Digest() const = 0;

  virtual std::unique_ptr<Service> Clone() const = 0;

  // The state for people, and its fields for traces and conditions. By default they see the digest.
  virtual std::string ShowState() const { return "state " + std::to_string(Digest()); }
  virtual bool WriteState(internal::ValueWriter&) const { return false; }

  // For a server, which sends and stores the state. Form() names this kind of service and the
  // layout of its bytes; it is empty if there is none. Load() is called on a clone of the initial
  // state, and calls Fail() on bytes that Save() does not write.
  virtual std::string Form() const { return ""; }
  // The same in one version of the protocol, if versions have added to the layout.
  virtual std::string FormAt(std::uint32_t /*version*/) const { return Form(); }
  virtual void Save(WireWriter&) const {}
  virtual void Load(WireReader& in) { in.Fail(); }

  mutable std::uint32_t references = 0;  // the number of handles that hold this service
};

// A service as a copy-on-write value: copies share the service until one of them calls Apply.
class ServiceHandle {
 public:
  ServiceHandle() = default;
  explicit ServiceHandle(std::unique_ptr<Service> service) : service_(service.release()) {}

  // REQUIRES: holds a service.
  std::string Apply(std::string_view operation) {
    if (!service_.unique()) service_ = Ref<Service>(service_->Clone().release());
    return service_->Apply(operation);
  }
  // The answer of Apply, without its change. REQUIRES: holds a service.
  std::string Query(std::string_view operation) const {
    if (auto answer = service_->Query(operation)) return *std::move(answer);
    return service_->Clone()->Apply(operation);
  }
  const Service& operator*() const { return *service_; }
  const Service* get() const { return service_.get(); }

  // The kind of service, then its state. Load() knows the kinds of its reader's scene.
  void Save(WireWriter& out) const {
    out.Fixed(service_ ? KindOf(*service_, out.version()) : 0);
    if (service_) service_->Save(out);
  }
  void Load(WireReader& in) {
    service_ = {};
    const std::uint64_t kind = in.Fixed();
    for (const Service* initial : in.scene().services) {
      if (KindOf(*initial, in.scene().version) != kind) continue;
      service_ = Ref<Service>(initial->Clone().release());
      return service_->Load(in);
    }
    if (kind != 0) in.Fail();
  }

  // 0 without a service, as in a replica that is down. Such states are also compared and shown.
  std::uint64_t Digest() const { return service_ ? service_->Digest() : 0; }

  friend bool operator==(const ServiceHandle& a, const ServiceHandle& b) {
    return a.Digest() == b.Digest();
  }
  void AddTo(Hasher& hasher) const { hasher.Add(Digest()); }
  std::string ToString() const { return service_ ? service_->ShowState() : "state 0"; }
  void WriteData(std::derived_from<internal::ValueWriter> auto& out) const {
    if (!service_ || out.WantsStateDigest()) {
      out.String("state " + std::to_string(Digest()));
    } else if (!service_->WriteState(out)) {
      out.String(ToString());
    }
  }

 private:
  static std::uint64_t KindOf(const Service& service, std::uint32_t version) {
    Hasher hasher;
    hasher.Add(std::string_view(service.FormAt(version)));
    return hasher.value() | 1;
  }

  Ref<Service> service_;
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_KV_SERVICE_H_
