// Bytes: the content of a hosted node's message or record.
#ifndef STAMPEDE_HOSTED_BYTES_H_
#define STAMPEDE_HOSTED_BYTES_H_

#include <string>
#include <string_view>
#include <utility>

#include "stampede/core/hash.h"
#include "stampede/core/values/payload.h"

namespace stampede::internal {
class ValueWriter;
}

namespace stampede::hosted {

// Arbitrary bytes, immutable and shared: copying copies a pointer. They are shown as text, with
// unprintable bytes escaped as in \x1f. Only the first 240 bytes are shown, unless they are a JSON
// object.
class Bytes {
 public:
  Bytes() = default;
  explicit Bytes(std::string bytes) : payload_(std::move(bytes)) {}
  // A message is shown by its description, which is text or a JSON object.
  Bytes(std::string bytes, std::string description) : payload_(std::move(bytes)) {
    if (!description.empty()) description_ = Payload(std::move(description));
  }

  // Valid as long as any copy of this object exists.
  std::string_view view() const { return payload_.bytes(); }

  friend bool operator==(const Bytes&, const Bytes&) = default;
  void AddTo(Hasher& hasher) const { payload_.AddTo(hasher); }
  std::string AsData() const;
  // As the content of a message, in braces. A JSON object is shown as that.
  std::string AsFields() const;
  // Writes the fields of the description, and returns false if there is none.
  bool WriteDescription(stampede::internal::ValueWriter& out) const;
  std::string ToString() const { return "\"" + AsData() + "\""; }

 private:
  Payload payload_;
  Payload description_;
};

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_BYTES_H_
