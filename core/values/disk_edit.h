// DiskEdit: a write that changes a part of a disk. core/disk.h makes them.
#ifndef STAMPEDE_CORE_VALUES_DISK_EDIT_H_
#define STAMPEDE_CORE_VALUES_DISK_EDIT_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/hash.h"
#include "stampede/core/values/ref.h"

namespace stampede {

namespace internal {

class ValueWriter;

// An edit taken apart, for the log of a server.
struct EditParts {
  enum class Verb : std::uint8_t {
    kPut,
    kErase,
    kSet,
    kAppend,
    kTruncate,
    kDropFirst,
    kShare,
    kBatch,
  };
  Verb verb{};
  std::size_t field = 0;  // its place in the field list
  // A std::tuple of the verb's arguments. For kShare: of a part's record, and of a DiskEdit that
  // counts in its place. For kBatch: a std::vector of DiskEdits.
  const void* arguments = nullptr;
};

// What a torn crash must know of a write to one field.
struct EditOrder {
  // Edits with the same order, other than 0, reach the disk one after the other: those of one log.
  std::uint64_t order = 0;
  // The order of the edits whose field this one replaces as a whole; 0 if it replaces none. Of a
  // part's whole share: the lowest byte of those orders.
  std::uint64_t replaces = 0;
};

template <class Durable>
class AnyEdit {
 public:
  AnyEdit() = default;
  AnyEdit(const AnyEdit&) = delete;
  AnyEdit& operator=(const AnyEdit&) = delete;
  virtual ~AnyEdit() = default;

  virtual void ApplyTo(Durable& disk) const = 0;
  virtual void WriteData(ValueWriter& out) const = 0;
  virtual EditParts Parts() const = 0;
  virtual void AddOrders(std::vector<EditOrder>& orders) const = 0;

  std::uint64_t digest = 0;
  mutable std::uint32_t references = 0;
};

// Effects finds the functions of core/disk.h through this argument.
struct FromDiskHeader {};

}  // namespace internal

// A value, or no edit at all.
template <class Durable>
class DiskEdit {
 public:
  DiskEdit() = default;
  explicit DiskEdit(Ref<const internal::AnyEdit<Durable>> edit) : edit_(std::move(edit)) {}

  explicit operator bool() const { return static_cast<bool>(edit_); }
  // ApplyTo(), Parts() and AddOrders() require an edit.
  void ApplyTo(Durable& disk) const { edit_->ApplyTo(disk); }
  internal::EditParts Parts() const { return edit_->Parts(); }
  void WriteData(internal::ValueWriter& out) const {
    if (edit_) edit_->WriteData(out);
  }
  // Appends one element, or for a batch one for each of its edits.
  void AddOrders(std::vector<internal::EditOrder>& orders) const { edit_->AddOrders(orders); }

  std::uint64_t digest() const { return edit_ ? edit_->digest : 0; }
  friend bool operator==(const DiskEdit& a, const DiskEdit& b) { return a.digest() == b.digest(); }
  void AddTo(Hasher& hasher) const { hasher.Add(digest()); }
  std::string ToString() const { return "edit " + std::to_string(digest()); }

 private:
  Ref<const internal::AnyEdit<Durable>> edit_;
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_VALUES_DISK_EDIT_H_
