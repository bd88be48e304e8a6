// SharedMap: a sorted map that is copied, compared and hashed in constant time. Copies share what
// neither has changed. Use it for a table that grows with the run: in a state, a message or a disk.
#ifndef STAMPEDE_CORE_SHARED_MAP_H_
#define STAMPEDE_CORE_SHARED_MAP_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>

#include "stampede/core/fingerprint.h"
#include "stampede/core/hash.h"
#include "stampede/core/values/shared_rows.h"

namespace stampede {

// Key has operator<, and both are field types (fields.h). Reading and writing take logarithmic
// time, and the time to hash the entry. A write invalidates iterators and pointers. All copies must
// stay on one thread (ref.h).
template <class Key, class Value>
class SharedMap {
 public:
  using key_type = Key;
  using mapped_type = Value;
  using key_compare = std::less<Key>;
  using value_type = std::pair<Key, Value>;

  std::size_t size() const { return rows_.size(); }
  bool empty() const { return rows_.empty(); }
  auto begin() const { return rows_.begin(); }
  auto end() const { return rows_.end(); }
  auto find(const Key& key) const { return rows_.find(key); }
  auto lower_bound(const Key& key) const { return rows_.lower_bound(key); }
  bool contains(const Key& key) const { return find(key) != end(); }
  // The value of `key`, or null.
  const Value* Find(const Key& key) const {
    const auto row = find(key);
    return row == end() ? nullptr : &row->second;
  }
  // The value of `key`, or Value().
  Value Get(const Key& key) const {
    constexpr bool kHasDefault = internal::HasDefault<Value>;  // a concept adds many notes
    static_assert(kHasDefault,
                  "Get needs Value(). A std::variant has no default if its first type has member "
                  "initializers and is nested in the same struct. Use Find, or define the types "
                  "outside of the protocol's struct");
    if (const Value* value = Find(key)) return *value;
    if constexpr (kHasDefault) return Value();
  }

  // There is no operator[]: the digest must follow every change.
  void Put(Key key, Value value) {
    const std::size_t before = size();
    if (before == 0) digest_ = 0;  // as after a move
    // Value may have no default: see Get().
    value_type& row = rows_.Write(key, [&] { return value_type(key, std::move(value)); });
    if (size() == before) {
      digest_ -= Fingerprint(row);
      row = {std::move(key), std::move(value)};
    }
    digest_ += Fingerprint(row);
  }
  // Returns whether the key was there.
  bool Erase(Key key) {
    const auto row = find(key);
    if (row == end()) return false;
    digest_ -= Fingerprint(*row);
    rows_.Erase(key);
    return true;
  }
  void clear() { *this = SharedMap(); }
  // Keeps the value of a key that is there, as std::map does.
  void insert(value_type row) {
    if (!contains(row.first)) Put(std::move(row.first), std::move(row.second));
  }

  // Equal maps have equal digests, whatever the order of their writes.
  std::uint64_t digest() const { return empty() ? 0 : digest_; }
  friend bool operator==(const SharedMap& a, const SharedMap& b) {
    return a.size() == b.size() && a.digest() == b.digest();
  }
  void AddTo(Hasher& hasher) const {
    hasher.Add(std::uint64_t{size()});
    hasher.Add(digest());
  }

 private:
  struct KeyOf {
    const Key& operator()(const value_type& row) const { return row.first; }
  };

  internal::SharedRows<value_type, KeyOf, Key> rows_;
  std::uint64_t digest_ = 0;  // the sum of the rows' fingerprints
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_SHARED_MAP_H_
