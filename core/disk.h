// A disk of keyed records and logs. Durable lists its tables and logs as fields:
//
//   struct Durable {
//     stampede::SharedMap<std::string, Slot> slots;
//     stampede::DiskLog<Entry> journal;
//     std::uint64_t epoch = 0;
//     STAMPEDE_FIELDS(Durable, slots, journal, epoch)
//   };
//
//   out.Put(&Durable::slots, key, slot);    out.Erase(&Durable::slots, key);
//   out.Append(&Durable::journal, entry);   out.Truncate(&Durable::journal, size);
//   out.DropFirst(&Durable::journal, n);    out.Set(&Durable::epoch, 3);
//   out.Sync(token);
//
// Each is one write, and costs what it writes. Boot gives the node all that its disk holds. A crash
// loses the writes that no Sync has covered, keeps them, or tears them. A torn crash keeps any of
// them: the second Put, say, and not the first. Of one log it keeps the first few: no Append
// without the Append, Set or Write before it.
//
// A batch is one write, as a WriteBatch of RocksDB is. A crash keeps all of it or nothing:
//
//   out.Batch([&] {
//     out.Erase(&Durable::slots, from);
//     out.Put(&Durable::slots, to, slot);
//   });
#ifndef STAMPEDE_CORE_DISK_H_
#define STAMPEDE_CORE_DISK_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/fingerprint.h"
#include "stampede/core/log/shared_log.h"
#include "stampede/core/shared_map.h"
#include "stampede/core/show.h"
#include "stampede/core/values/disk_edit.h"
#include "stampede/core/values/value_writer.h"

namespace stampede {

// A SharedLog whose forms as a field type are inherited by the classes that derive from it.
template <class Entry>
class DiskLog : public SharedLog<Entry> {
 public:
  using Data = typename SharedLog<Entry>::AbridgedLog;
  Data AsData() const { return this->Abridged(); }
  using ReadFrom = std::vector<Entry>;
  void Assign(const ReadFrom& entries) {
    *this = {};
    for (const Entry& entry : entries) this->Append(entry);
  }
};

namespace internal {

// The place of `field` in the field list; the number of fields if it is not listed.
template <class Durable, class Field>
std::size_t PlaceOfField(Field Durable::*field) {
  static const Durable any{};
  return WithFields(any, [field](const auto&... listed) {
    const std::array<const void*, sizeof...(listed)> all = {&listed...};
    return static_cast<std::size_t>(std::find(all.begin(), all.end(), &(any.*field)) - all.begin());
  });
}

// The place that the field would have if each version had added its fields at the end. Later
// versions do not change it, so they have the digests of earlier ones.
template <class Durable>
std::size_t LastingPlace(std::size_t place) {
  if constexpr (HasAddedFields<Durable>) {
    const auto& since = kFieldVersions<Durable>;
    std::size_t before = 0;
    for (std::size_t other = 0; other < since.size(); ++other)
      before += std::pair(since[other], other) < std::pair(since[place], place) ? 1 : 0;
    return before;
  } else {
    return place;
  }
}

// Calls Verb::Apply(field, arguments...). Verb::kKeys name the verb and its arguments in JSON.
template <class Verb, class Durable, class Field, class... Arguments>
class FieldEdit final : public AnyEdit<Durable> {
 public:
  explicit FieldEdit(Field Durable::*field, Arguments... arguments)
      : field_(field), arguments_(std::move(arguments)...) {
    const std::size_t place = PlaceOfField(field);
    STAMPEDE_CHECK(place < kFieldNames<Durable>.size(), "a write goes to a listed field");
    this->digest = Mix(Fingerprint(arguments_),
                       Mix(LastingPlace<Durable>(place), Fingerprint(Verb::kKeys[0])));
  }

  void ApplyTo(Durable& disk) const override {
    std::apply([&](const auto&... all) { Verb::Apply(disk.*field_, all...); }, arguments_);
  }
  void WriteData(ValueWriter& out) const override {
    const std::string_view* key = Verb::kKeys.data();
    out.BeginObject();
    out.Key(*key++);
    WriteValue(out, kFieldNames<Durable>[PlaceOfField(field_)]);
    std::apply([&](const auto&... all) { ((out.Key(*key++), WriteValue(out, all)), ...); },
               arguments_);
    out.End();
  }
  EditParts Parts() const override { return {Verb::kVerb, PlaceOfField(field_), &arguments_}; }
  void AddOrders(std::vector<EditOrder>& orders) const override {
    const std::size_t number = PlaceOfField(field_) + 1;
    orders.push_back(
        {Verb::kIsOrdered ? number : 0, Verb::kVerb == EditParts::Verb::kSet ? number : 0});
  }

 private:
  Field Durable::*field_;
  std::tuple<Arguments...> arguments_;
};

template <class Verb, class Durable, class Field, class... Arguments>
DiskEdit<Durable> NewEdit(Field Durable::*field, Arguments... arguments) {
  return DiskEdit<Durable>(Ref<const AnyEdit<Durable>>(
      new FieldEdit<Verb, Durable, Field, Arguments...>(field, std::move(arguments)...)));
}

template <class Durable>
class BatchEdit final : public AnyEdit<Durable> {
 public:
  explicit BatchEdit(std::vector<DiskEdit<Durable>> edits) : edits_(std::move(edits)) {
    for (const DiskEdit<Durable>& edit : edits_) this->digest = Mix(this->digest, edit.digest());
  }

  void ApplyTo(Durable& disk) const override {
    for (const DiskEdit<Durable>& edit : edits_) edit.ApplyTo(disk);
  }
  void WriteData(ValueWriter& out) const override {
    out.BeginObject();
    out.Key("batch");
    out.BeginList();
    for (const DiskEdit<Durable>& edit : edits_) edit.WriteData(out);
    out.End();
    out.End();
  }
  EditParts Parts() const override { return {EditParts::Verb::kBatch, 0, &edits_}; }
  void AddOrders(std::vector<EditOrder>& orders) const override {
    for (const DiskEdit<Durable>& edit : edits_) edit.AddOrders(orders);
  }

 private:
  std::vector<DiskEdit<Durable>> edits_;
};

template <class Durable>
DiskEdit<Durable> BatchOf(FromDiskHeader, std::vector<DiskEdit<Durable>> edits) {
  return DiskEdit<Durable>(Ref<const AnyEdit<Durable>>(new BatchEdit<Durable>(std::move(edits))));
}

struct PutVerb {
  static constexpr auto kVerb = EditParts::Verb::kPut;
  static constexpr auto kKeys = Names("put", "key", "value");
  static constexpr bool kIsOrdered = false;
  static void Apply(auto& table, const auto& key, const auto& value) {
    if constexpr (requires { table.Put(key, value); }) {
      table.Put(key, value);
    } else {
      table.insert_or_assign(key, value);
    }
  }
};
struct EraseVerb {
  static constexpr auto kVerb = EditParts::Verb::kErase;
  static constexpr auto kKeys = Names("erase", "key");
  static constexpr bool kIsOrdered = false;
  static void Apply(auto& table, const auto& key) {
    if constexpr (requires { table.Erase(key); }) {
      table.Erase(key);
    } else {
      table.erase(key);
    }
  }
};
struct SetVerb {
  static constexpr auto kVerb = EditParts::Verb::kSet;
  static constexpr auto kKeys = Names("set", "value");
  static constexpr bool kIsOrdered = false;
  static void Apply(auto& field, const auto& value) { field = value; }
};
struct AppendVerb {
  static constexpr auto kVerb = EditParts::Verb::kAppend;
  static constexpr auto kKeys = Names("append", "entry");
  static constexpr bool kIsOrdered = true;
  static void Apply(auto& log, const auto& entry) { log.Append(entry); }
};
// A disk may hold less than its node believes, so these two take any number.
struct TruncateVerb {
  static constexpr auto kVerb = EditParts::Verb::kTruncate;
  static constexpr auto kKeys = Names("truncate", "size");
  static constexpr bool kIsOrdered = true;
  static void Apply(auto& log, std::uint64_t size) { log.Truncate(std::max(size, log.dropped())); }
};
struct DropVerb {
  static constexpr auto kVerb = EditParts::Verb::kDropFirst;
  static constexpr auto kKeys = Names("drop-first", "count");
  static constexpr bool kIsOrdered = true;
  static void Apply(auto& log, std::uint64_t count) { log.DropFirst(std::min(count, log.size())); }
};

template <class Durable, class Table, class Key, class Value>
DiskEdit<Durable> PutEdit(FromDiskHeader, Table Durable::*table, Key key, Value value) {
  return NewEdit<PutVerb>(table, std::move(key), std::move(value));
}
template <class Durable, class Table, class Key>
DiskEdit<Durable> EraseEdit(FromDiskHeader, Table Durable::*table, Key key) {
  return NewEdit<EraseVerb>(table, std::move(key));
}
template <class Durable, class Field>
DiskEdit<Durable> SetEdit(FromDiskHeader, Field Durable::*field, Field value) {
  return NewEdit<SetVerb>(field, std::move(value));
}
template <class Durable, class Log, class Entry>
DiskEdit<Durable> AppendEdit(FromDiskHeader, Log Durable::*log, Entry entry) {
  return NewEdit<AppendVerb>(log, std::move(entry));
}
template <class Durable, class Log>
DiskEdit<Durable> TruncateEdit(FromDiskHeader, Log Durable::*log, std::uint64_t size) {
  return NewEdit<TruncateVerb>(log, size);
}
template <class Durable, class Log>
DiskEdit<Durable> DropEdit(FromDiskHeader, Log Durable::*log, std::uint64_t count) {
  return NewEdit<DropVerb>(log, count);
}

}  // namespace internal

}  // namespace stampede

#endif  // STAMPEDE_CORE_DISK_H_
