// Bytes: the content of a hosted node's message or record.
#ifndef STAMPEDE_HOSTED_BYTES_H_
#define STAMPEDE_HOSTED_BYTES_H_

#include <string>
#include <string_view>
#include <utility>

#include "stampede/core/hash.h"
#include "stampede/core/payload.h"

namespace stampede::hosted {

// Arbitrary bytes, immutable and shared: copying copies a pointer. They are shown as text, with
// unprintable bytes escaped as in \x1f. Only the first 240 bytes are shown.
class Bytes {
 public:
  Bytes() = default;
  explicit Bytes(std::string bytes) : payload_(std::move(bytes)) {}

  // Valid as long as any copy of this object exists.
  std::string_view view() const { return payload_.bytes(); }

  friend bool operator==(const Bytes&, const Bytes&) = default;
  void AddTo(Hasher& hasher) const { payload_.AddTo(hasher); }
  std::string AsData() const;
  // As the content of a message, in braces. A JSON object is shown as that.
  std::string AsFields() const;
  std::string ToString() const { return "\"" + AsData() + "\""; }

 private:
  Payload payload_;
};

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_BYTES_H_
