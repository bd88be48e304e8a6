// The form of one write in the log. It costs what changed: an edit (core/disk.h) is logged with its
// arguments, and a whole record as its difference from the record before.
#ifndef STAMPEDE_NODE_INTERNAL_DISK_CHANGE_H_
#define STAMPEDE_NODE_INTERNAL_DISK_CHANGE_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include "stampede/core/disk.h"
#include "stampede/core/process/check.h"
#include "stampede/core/values/same_bits.h"
#include "stampede/core/wire/wire.h"

namespace stampede::internal {

// --- Differences ---------------------------------------------------------------------------------

template <class T>
concept EditableMap = !HasWireHook<T> && WireContainer<T> && SortedMap<T>;
template <class T>
concept EditableList = !HasWireHook<T> && WireContainer<T> && requires(T list) {
  list.erase(list.begin() + 1, list.end());
  list.push_back(list[0]);
};

// Where two logs part. Nothing if `after` cannot be made by cutting, dropping and appending.
template <class Entry>
std::optional<std::uint64_t> CommonPrefix(const SharedLog<Entry>& before,
                                          const SharedLog<Entry>& after) {
  std::uint64_t same = after.dropped();
  std::uint64_t most = std::min(before.size(), after.size());
  if (same < before.dropped() || same > most) return std::nullopt;
  if (before.ChainAt(most) == after.ChainAt(most)) return most;
  if (before.ChainAt(same) != after.ChainAt(same)) return std::nullopt;
  while (same + 1 < most) {
    const std::uint64_t middle = same + (most - same) / 2;
    (before.ChainAt(middle) == after.ChainAt(middle) ? same : most) = middle;
  }
  return same;
}

template <class Map>
using RowChanges =
    std::vector<std::pair<typename Map::key_type, std::optional<typename Map::mapped_type>>>;

// Linear in the size of the maps. A protocol with a large table writes edits.
template <class Map>
RowChanges<Map> ChangedRows(const Map& before, const Map& after) {
  RowChanges<Map> rows;
  for (const auto& row : before) {
    if (after.find(row.first) == after.end()) rows.emplace_back(row.first, std::nullopt);
  }
  for (const auto& row : after) {
    const auto old = before.find(row.first);
    if (old == before.end() || !SameBits(old->second, row.second))
      rows.emplace_back(row.first, row.second);
  }
  return rows;
}

enum class Changed : std::uint8_t { kNot, kWholly, kPartly };

template <class T>
void EncodeDifference(WireWriter& out, const T& before, const T& after) {
  const auto say = [&out](Changed how) { out.Unsigned(static_cast<std::uint64_t>(how)); };
  if constexpr (WireStruct<T> && !WireLog<T>) {
    [[maybe_unused]] std::size_t place = 0;
    WithFields(before, [&](const auto&... old) {
      WithFields(after, [&](const auto&... now) {
        ((HasFieldAt<T>(out.version(), place++) ? EncodeDifference(out, old, now) : void()), ...);
      });
    });
  } else {
    if (SameBits(before, after)) return say(Changed::kNot);
    if constexpr (WireLog<T>) {
      if (const auto kept = CommonPrefix(before, after)) {
        say(Changed::kPartly);
        out.Unsigned(*kept);
        out.Unsigned(after.dropped());
        return EncodeEntries(out, after, *kept);
      }
    } else if constexpr (EditableMap<T>) {
      say(Changed::kPartly);
      return Encode(out, ChangedRows(before, after));
    } else if constexpr (EditableList<T>) {
      using Element = typename T::value_type;
      std::size_t kept = 0;
      while (kept < std::min(before.size(), after.size()) &&
             SameBits<Element>(before[kept], after[kept]))
        ++kept;
      say(Changed::kPartly);
      out.Unsigned(kept);
      out.Unsigned(after.size() - kept);
      while (kept < after.size()) EncodeElement<Element>(out, after[kept++]);
      return;
    }
    say(Changed::kWholly);
    Encode(out, after);
  }
}

template <class T>
void ApplyDifference(WireReader& in, T& value) {
  if constexpr (WireStruct<T> && !WireLog<T>) {
    [[maybe_unused]] std::size_t place = 0;
    WithFields(value, [&](auto&... field) {
      ((HasFieldAt<T>(in.scene().version, place++) ? ApplyDifference(in, field) : void()), ...);
    });
  } else {
    const auto how = static_cast<Changed>(in.Unsigned(static_cast<unsigned>(Changed::kPartly)));
    if (how == Changed::kNot) return;
    if (how == Changed::kWholly) return Decode(in, value);
    if constexpr (WireLog<T>) {
      const std::uint64_t kept = in.Unsigned(value.size());
      const std::uint64_t dropped = in.Unsigned(kept);
      if (kept < value.dropped()) in.Fail();
      if (!in.ok()) return;
      value.Truncate(kept);
      value.DropFirst(dropped);
      DecodeEntries(in, value);
    } else if constexpr (EditableMap<T>) {
      DecodeElements<typename RowChanges<T>::value_type>(in, [&](const auto& row) {
        row.second.has_value() ? PutVerb::Apply(value, row.first, *row.second)
                               : EraseVerb::Apply(value, row.first);
      });
    } else if constexpr (EditableList<T>) {
      using Element = typename T::value_type;
      const auto kept = static_cast<std::ptrdiff_t>(in.Unsigned(value.size()));
      value.erase(value.begin() + kept, value.end());
      DecodeElements<Element>(in, [&](Element&& element) { value.push_back(std::move(element)); });
    } else {
      in.Fail();
    }
  }
}

// --- Writes --------------------------------------------------------------------------------------

template <class Log>
concept TakesAppend = requires(Log log, typename Log::value_type entry) {
  log.Append(entry);
};
template <class Table>
concept TakesErase = requires(Table table, typename Table::key_type key) {
  requires requires {
    table.erase(key);
  } || requires {
    table.Erase(key);
  };
};

// Calls visit(verb, std::type_identity<arguments>) if this verb with plain arguments fits Field.
template <class Field, class Visit>
bool VisitVerb(EditParts::Verb verb, [[maybe_unused]] const Visit& visit) {
  [[maybe_unused]] const auto is = [&]<class... Arguments, class Verb>(Verb) {
    if (verb == Verb::kVerb) visit(Verb(), std::type_identity<std::tuple<Arguments...>>());
    return verb == Verb::kVerb;
  };
  if constexpr (TakesAppend<Field>) {
    if (is.template operator()<typename Field::value_type>(AppendVerb())) return true;
  }
  if constexpr (requires(Field log) { log.DropFirst(log.dropped()); }) {
    if (is.template operator()<std::uint64_t>(TruncateVerb())) return true;
    if (is.template operator()<std::uint64_t>(DropVerb())) return true;
  }
  if constexpr (TakesErase<Field>) {
    using Key = typename Field::key_type;
    if (is.template operator()<Key>(EraseVerb())) return true;
    if constexpr (requires { typename Field::mapped_type; })
      return is.template operator()<Key, typename Field::mapped_type>(PutVerb());
  }
  return false;
}

// The place of a field among those that `version` has.
template <class Durable>
std::size_t PlaceInVersion(std::uint32_t version, std::size_t field) {
  std::size_t place = 0;
  while (field-- > 0) place += HasFieldAt<Durable>(version, field) ? 1 : 0;
  return place;
}

// `place` is among the fields that `version` has.
template <class Durable, class Visit>
void VisitField([[maybe_unused]] Durable& disk, [[maybe_unused]] std::uint32_t version,
                [[maybe_unused]] std::size_t place, [[maybe_unused]] const Visit& visit) {
  if constexpr (HasFields<Durable>) {
    [[maybe_unused]] std::size_t listed = 0, at = 0;
    WithFields(disk, [&](auto&... field) {
      ((HasFieldAt<Durable>(version, listed++) && at++ == place ? visit(field) : void()), ...);
    });
  }
}

// Encodes the write, which is `edit` if there is one and else `record`, and does it to `disk`.
template <class Durable>
void EncodeWrite(WireWriter& out, const Durable& record, const DiskEdit<Durable>& edit,
                 Durable& disk) {
  if (!edit) {
    out.Unsigned(0);
    EncodeDifference(out, disk, record);
    disk = record;
    return;
  }
  const EditParts parts = edit.Parts();
  const bool is_batch = parts.verb == EditParts::Verb::kBatch;
  // An edit of a field that this version lacks is a write that changes nothing.
  if (!is_batch && !HasFieldAt<Durable>(out.version(), parts.field)) {
    out.Unsigned(0);
    return EncodeDifference(out, disk, disk);
  }
  const std::size_t place = is_batch ? 0 : PlaceInVersion<Durable>(out.version(), parts.field);
  out.Unsigned(place + 1);
  out.Unsigned(static_cast<std::uint64_t>(parts.verb));
  if (is_batch) {
    const auto& edits = *static_cast<const std::vector<DiskEdit<Durable>>*>(parts.arguments);
    out.Unsigned(edits.size());
    for (const DiskEdit<Durable>& one : edits) EncodeWrite(out, record, one, disk);
    return;
  }
  VisitField(disk, out.version(), place, [&]<class Field>(Field& field) {
    if constexpr (requires { Durable::kHasShares; }) {
      const auto& write = *static_cast<const std::tuple<Field, DiskEdit<Field>>*>(parts.arguments);
      EncodeWrite(out, std::get<0>(write), std::get<1>(write), field);
    } else {
      const auto encode = [&]<class Arguments>(auto, std::type_identity<Arguments>) {
        Encode(out, *static_cast<const Arguments*>(parts.arguments));
      };
      if (parts.verb == EditParts::Verb::kSet) {
        const auto& value = *static_cast<const std::tuple<Field>*>(parts.arguments);
        EncodeDifference(out, field, std::get<0>(value));
      } else {
        const bool fits = VisitVerb<Field>(parts.verb, encode);
        STAMPEDE_CHECK(fits, "an edit fits its field");
      }
      edit.ApplyTo(disk);
    }
  });
}

template <class Durable>
void ApplyWrite(WireReader& in, Durable& disk, int depth = 0) {
  const std::uint64_t place = in.Unsigned();
  if (place == 0) return ApplyDifference(in, disk);
  const auto verb = static_cast<EditParts::Verb>(in.Unsigned(0xFF));
  constexpr int kDeepestBatch = 64;  // bounds the stack that a damaged file can take
  if (verb == EditParts::Verb::kBatch && depth < kDeepestBatch) {
    for (std::uint64_t left = in.Unsigned(); left > 0 && in.ok(); --left)
      ApplyWrite(in, disk, depth + 1);
    return;
  }
  bool fits = false;
  VisitField(disk, in.scene().version, place - 1, [&]<class Field>(Field& field) {
    if constexpr (requires { Durable::kHasShares; }) {
      fits = verb == EditParts::Verb::kShare;
      ApplyWrite(in, field);
    } else if (verb == EditParts::Verb::kSet) {
      fits = true;
      ApplyDifference(in, field);
    } else {
      fits = VisitVerb<Field>(verb, [&]<class Verb, class All>(Verb, std::type_identity<All>) {
        All arguments{};
        Decode(in, arguments);
        if (in.ok()) std::apply([&](const auto&... all) { Verb::Apply(field, all...); }, arguments);
      });
    }
  });
  if (!fits) in.Fail();
}

}  // namespace stampede::internal

#endif  // STAMPEDE_NODE_INTERNAL_DISK_CHANGE_H_
