// The incarnations of the replicas that a sender knows of (Michael, Ports, Sharma and Szekeres,
// "Recovering Shared Objects Without Stable Storage", DISC 2017).
#ifndef STAMPEDE_CORE_VSR_CRASH_VECTOR_H_
#define STAMPEDE_CORE_VSR_CRASH_VECTOR_H_

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/hash.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/ref.h"

namespace stampede::vsr {

// The latest incarnation of each replica that the owner has heard of. All are zero if no replica
// has crashed, and in the other recovery modes. Every message carries a vector, and few messages
// change it, so copies share their memory.
class CrashVector {
 public:
  static constexpr std::size_t kMost = 16;  // replicas

  std::uint16_t of(NodeId replica) const { return body_ ? body_->of[replica.index()] : 0; }
  void Set(NodeId replica, std::uint32_t incarnation) {
    if (of(replica) == Narrow(incarnation)) return;
    Body& body = Own();
    body.of[replica.index()] = Narrow(incarnation);
    body.crashed.Add(replica);
  }
  // Adopts the incarnations that are later in `other`. Returns the replicas whose incarnation rose.
  ReplicaSet Learn(const CrashVector& other) {
    ReplicaSet news;
    if (other.body_.get() == body_.get() || !other.body_) return news;
    for (const NodeId replica : other.body_->crashed) {
      if (other.of(replica) <= of(replica)) continue;
      Set(replica, other.of(replica));
      news.Add(replica);
    }
    if (*this == other) body_ = other.body_;
    return news;
  }

  // True for copies of one vector; may be false for other equal vectors. Constant time.
  bool IsSharedWith(const CrashVector& other) const { return body_.get() == other.body_.get(); }

  friend bool operator==(const CrashVector& a, const CrashVector& b) {
    if (a.body_.get() == b.body_.get()) return true;
    constexpr std::array<std::uint16_t, kMost> kNone{};
    return (a.body_ ? a.body_->of : kNone) == (b.body_ ? b.body_->of : kNone);
  }
  void AddTo(Hasher& hasher) const {
    if (!body_) return;
    for (const NodeId replica : body_->crashed) {
      if (of(replica) != 0) hasher.Add(std::uint64_t{replica.index()} << 16 | of(replica));
    }
  }
  // Such as "r1:2 r4:1", with the replicas that have crashed, or "none".
  std::string ToString() const {
    std::string text;
    for (const NodeId replica : ReplicaSet::First(kMost)) {
      if (of(replica) == 0) continue;
      if (!text.empty()) text += ' ';
      text += replica.ToString() + ":" + std::to_string(of(replica));
    }
    return text.empty() ? "none" : text;
  }
  // The incarnations of r0, r1, ..., up to the last replica that has crashed.
  std::vector<std::uint16_t> ToWire() const {
    if (!body_) return {};
    std::vector<std::uint16_t> all(body_->of.begin(), body_->of.end());
    while (!all.empty() && all.back() == 0) all.pop_back();
    return all;
  }
  bool FromWire(const std::vector<std::uint16_t>& all) {
    if (all.size() > kMost) return false;
    body_ = {};
    for (const NodeId replica : ReplicaSet::First(all.size())) Set(replica, all[replica.index()]);
    return true;
  }

 private:
  struct Body {
    mutable std::uint32_t references = 0;
    std::array<std::uint16_t, kMost> of{};
    ReplicaSet crashed;  // all others have incarnation 0
  };

  static constexpr std::uint16_t Narrow(std::uint32_t incarnation) {
    return static_cast<std::uint16_t>(incarnation);
  }
  // The body, copied first if other vectors share it.
  Body& Own() {
    if (body_.unique()) return *body_;
    Ref<Body> own(new Body);
    if (body_) {
      own->of = body_->of;
      own->crashed = body_->crashed;
    }
    body_ = std::move(own);
    return *body_;
  }

  Ref<Body> body_;  // none: all zero
};

}  // namespace stampede::vsr

#endif  // STAMPEDE_CORE_VSR_CRASH_VECTOR_H_
