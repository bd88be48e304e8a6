#include "stampede/histories/read/line_order.h"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "stampede/core/enum_names.h"
#include "stampede/histories/read/ties.h"

namespace stampede {
namespace {

// Gives each operation its own number, so that operations of one process may overlap after sorting.
// With millisecond times, an operation often ends at the time when the next begins.
absl::Status NumberCalls(const PackedRecords& records, std::vector<PlacedRecord>& places) {
  std::map<std::uint32_t, const PlacedRecord*> open;  // the invocation, by process
  std::uint32_t calls = 0;
  for (PlacedRecord& place : places) {
    const auto opened = open.find(place.process);
    if (place.invokes == (opened != open.end())) {
      Record record;
      std::string what = " ends an operation, but has none open";
      if (place.invokes) {
        records.Read(opened->second->record, record);
        what = " begins an operation, but has one open since line " + std::to_string(record.line);
      }
      records.Read(place.record, record);
      return InLine(record.line, absl::InvalidArgumentError("process " + record.process + what));
    }
    if (place.invokes) {
      place.call = ++calls;
      open[place.process] = &place;
    } else {
      place.call = opened->second->call;
      open.erase(opened);
    }
  }
  return absl::OkStatus();
}

}  // namespace

void LineOrder::Track::Add(bool has, bool is_late, std::uint32_t line) {
  with += has ? 1 : 0;
  without += has ? 0 : 1;
  if (is_late && late++ == 0) first_late = line;
}

void LineOrder::Add(const Record& record) {
  if (record.nemesis || record.call != 0) return;
  by_index_.Add(record.has_index, record.has_index && record.index < last_index_, record.line);
  if (record.has_index) last_index_ = std::max(last_index_, record.index);
  const bool is_late = record.has_time && record.time < last_time_;
  by_time_.Add(record.has_time, is_late, record.line);
  invokes_late_ = invokes_late_ || (is_late && SameWord(record.type, "invoke"));
  if (!record.has_time) return;
  last_time_ = std::max(last_time_, record.time);
  if (const auto status = kinds_.Add(record.time); !status.ok() && times_.ok()) {
    times_ = InLine(record.line, status);
  }
}

const LineOrder::Track* LineOrder::Used() const {
  if (order_ == HistoryOrder::kLine) return nullptr;
  return order_ == HistoryOrder::kIndex ? &by_index_ : &by_time_;
}

absl::Status LineOrder::Decide() {
  if (asked_.has_value()) {
    order_ = *asked_;
    const Track* const track = Used();
    if (order_ == HistoryOrder::kTime && !times_.ok()) return times_;
    if (track == nullptr || track->without == 0) return absl::OkStatus();
    return absl::InvalidArgumentError("it cannot be ordered by " + std::string(EnumName(order_)) +
                                      ", which " + std::to_string(track->without) +
                                      " of its lines do not have");
  }
  order_ = by_index_.all()                ? HistoryOrder::kIndex
           : has_times_ && by_time_.all() ? HistoryOrder::kTime
                                          : HistoryOrder::kLine;
  return order_ == HistoryOrder::kTime ? times_ : absl::OkStatus();
}

absl::Status LineOrder::Ignore(HistoryOrder field, std::string why) {
  if (asked_.has_value()) {
    return absl::InvalidArgumentError("it cannot be ordered by " + std::string(EnumName(field)) +
                                      ": " + why);
  }
  (field == HistoryOrder::kIndex ? by_index_ : by_time_) = Track();
  ignored_.push_back(std::move(why));
  return Decide();
}

absl::Status LineOrder::CheckFields(const std::vector<PlacedRecord>& places) {
  if (order_ == HistoryOrder::kIndex && late() > 0) {
    std::vector<std::int64_t> indexes;
    indexes.reserve(places.size());
    for (const PlacedRecord& place : places) indexes.push_back(place.index);
    std::sort(indexes.begin(), indexes.end());
    if (std::adjacent_find(indexes.begin(), indexes.end()) != indexes.end()) {
      const auto status = Ignore(HistoryOrder::kIndex, "several lines have the same index");
      if (!status.ok()) return status;
    }
  }
  if (order_ != HistoryOrder::kTime || late() == 0 || invokes_late_) return absl::OkStatus();
  std::map<std::uint32_t, RecordTime> invoked;  // by process
  for (const PlacedRecord& place : places) {
    if (place.invokes) {
      invoked[place.process] = place.time;
    } else if (invoked[place.process] != place.time) {
      return absl::OkStatus();
    }
  }
  return Ignore(HistoryOrder::kTime, "each answer has the time of its invocation");
}

std::uint64_t LineOrder::late() const {
  return Used() == nullptr ? 0 : Used()->late;
}
std::uint32_t LineOrder::first_late() const {
  return Used() == nullptr ? 0 : Used()->first_late;
}

std::vector<std::string> LineOrder::Notes() const {
  std::vector<std::string> notes;
  const std::string used =
      order_ == HistoryOrder::kLine ? "the order of the lines counts" : "the order by index counts";
  const auto note = [&](HistoryOrder other, const Track& track) {
    if (order_ == other || track.late == 0) return;
    const std::string name(EnumName(other));
    notes.push_back("line " + std::to_string(track.first_late) + " has a " + name +
                    " before that of a line above it: " + used +
                    (track.all() ? " (--order " + name + ")" : ", as some lines have no " + name));
  };
  for (const std::string& why : ignored_) notes.push_back(why + ": " + used);
  note(HistoryOrder::kIndex, by_index_);
  if (times_.ok()) note(HistoryOrder::kTime, by_time_);
  return notes;
}

absl::Status LineOrder::Sort(const PackedRecords& records, const ReadOptions& options,
                             std::vector<PlacedRecord>& places, PassedOver& counts) const {
  // Ties keep their line order.
  const auto sort_by = [&places](const auto& compare) {
    std::sort(places.begin(), places.end(), [&](const PlacedRecord& a, const PlacedRecord& b) {
      const auto order = compare(a, b);
      return order != 0 ? order < 0 : a.record < b.record;
    });
  };
  if (order_ == HistoryOrder::kIndex) {
    sort_by([](const auto& a, const auto& b) { return a.index <=> b.index; });
    return absl::OkStatus();
  }
  sort_by([](const auto& a, const auto& b) { return a.time <=> b.time; });
  if (auto status = NumberCalls(records, places); !status.ok()) return status;
  std::vector<TimedEvent> events;
  events.reserve(places.size());
  Record record;
  for (const PlacedRecord& place : places) {
    records.Read(place.record, record);
    const auto key = static_cast<std::uint32_t>(std::hash<std::string>()(record.key));
    events.push_back(
        {place.time, place.record, place.call, place.process + 1, key, !place.invokes});
  }
  SortByTime(events, options, counts);
  if (late() > 0) counts[std::string(kBackwardTimes)] = 1;
  for (std::size_t i = 0; i < events.size(); ++i) {
    const TimedEvent& event = events[i];
    places[i] = {event.record, event.client - 1, event.call, !event.ends, 0, event.time};
  }
  return absl::OkStatus();
}

}  // namespace stampede
