#include "stampede/hosted/file.h"

#include <algorithm>
#include <utility>

#include "stampede/core/fingerprint.h"
#include "stampede/core/text/message_text.h"

namespace stampede::hosted {

std::vector<std::string> File::Records() const {
  std::vector<std::string> records;
  for (std::uint64_t i = first(); i <= last(); ++i) records.emplace_back(At(i));
  return records;
}

void File::DropAfter(std::uint64_t last) {
  if (last < this->last()) records_.Truncate(std::max(last + 1, first()) - before_ - 1);
}

void File::DropBefore(std::uint64_t first) {
  if (first > this->first()) records_.DropFirst(std::min(first - 1, last()) - before_);
}

void File::Clear(std::uint64_t next) {
  records_ = {};
  before_ = next - 1;
}

void File::Replace(std::string record) {
  Clear();
  Append(std::move(record));
}

void File::AddTo(Hasher& hasher) const {
  hasher.Add(before_);
  records_.AddTo(hasher);
}

std::string File::ToString() const {
  if (empty()) return "no records";
  const std::string last = records_.At(records_.size()).ToString();
  const std::uint64_t count = this->last() - first() + 1;
  if (count == 1) return "record " + std::to_string(this->last()) + ": " + last;
  return "records " + std::to_string(first()) + " to " + std::to_string(this->last()) +
         ", the last one: " + last + stampede::internal::DigestOfAbridged(Fingerprint(*this));
}

}  // namespace stampede::hosted
