// File: a hosted node's file of numbered records.
#ifndef STAMPEDE_HOSTED_FILE_H_
#define STAMPEDE_HOSTED_FILE_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/core/hash.h"
#include "stampede/core/log/shared_log.h"
#include "stampede/hosted/bytes.h"

namespace stampede::hosted {

// A sequence of consecutively numbered records. Records can be appended, and dropped at both ends.
// Copying takes constant time.
class File {
 public:
  // The numbers of the first and the last record. An empty file has first() == last() + 1.
  std::uint64_t first() const { return before_ + records_.dropped() + 1; }
  std::uint64_t last() const { return before_ + records_.size(); }
  bool empty() const { return first() > last(); }

  // REQUIRES: there is such a record. Valid until the file changes.
  std::string_view At(std::uint64_t number) const { return records_.At(number - before_).view(); }

  // All records, in order.
  std::vector<std::string> Records() const;

  void Append(std::string record) { records_.Append(Bytes(std::move(record))); }
  // Drops the records after `last`, or before `first`.
  void DropAfter(std::uint64_t last);
  void DropBefore(std::uint64_t first);
  // Drops all records. The next one gets the number `next`.
  void Clear(std::uint64_t next = 1);
  // Replaces all records with this one, which gets number 1.
  void Replace(std::string record);

  friend bool operator==(const File&, const File&) = default;
  void AddTo(Hasher& hasher) const;
  // Shows the range of record numbers and the last record.
  std::string ToString() const;

 private:
  SharedLog<Bytes> records_;
  std::uint64_t before_ = 0;  // offset from a position in records_ to a record's number
};

}  // namespace stampede::hosted

#endif  // STAMPEDE_HOSTED_FILE_H_
