// Payload: an operation as opaque bytes, which a protocol carries but never reads.
#ifndef STAMPEDE_CORE_VALUES_PAYLOAD_H_
#define STAMPEDE_CORE_VALUES_PAYLOAD_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "stampede/core/hash.h"
#include "stampede/core/values/ref.h"

namespace stampede {

// Immutable shared bytes. Copying copies a pointer; equality and fingerprint use the content. The
// services in core/kv write their operations as text ("put x 1"), so that logs are readable.
class Payload {
 public:
  Payload() = default;
  explicit Payload(std::string bytes) : body_(new Body(std::move(bytes))) {}

  std::string_view bytes() const { return body_ ? std::string_view(body_->bytes) : ""; }
  std::uint64_t digest() const { return body_ ? body_->digest : 0; }

  friend bool operator==(const Payload& a, const Payload& b) {
    return a.body_.get() == b.body_.get() || a.bytes() == b.bytes();
  }
  void AddTo(Hasher& hasher) const { hasher.Add(digest()); }
  std::string ToString() const {
    std::string text(1, '"');
    text += bytes();
    return text += '"';
  }

 private:
  struct Body {
    explicit Body(std::string text) : bytes(std::move(text)) {
      if (bytes.empty()) return;  // equal to Payload(), so its digest is 0 too
      Hasher hasher;
      hasher.Add(std::string_view(bytes));
      digest = hasher.value();
    }
    mutable std::uint32_t references = 0;
    std::uint64_t digest = 0;
    std::string bytes;
  };

  Ref<const Body> body_;
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_VALUES_PAYLOAD_H_
