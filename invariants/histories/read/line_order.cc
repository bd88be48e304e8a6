#include "stampede/histories/read/line_order.h"

#include <algorithm>
#include <functional>
#include <map>
#include <span>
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

// Gives a time to each line of one process that has none. Returns false if no line has one.
// The line lies between its neighbors: as far out as possible, or with `is_strict` as far in.
bool FillTimes(std::span<PlacedRecord* const> lines, bool is_strict) {
  const auto has_time = [](const PlacedRecord* line) { return line->time.has_value(); };
  if (std::ranges::none_of(lines, has_time)) return false;
  RecordTime before = {std::numeric_limits<std::int64_t>::min()};
  auto next = lines.begin();
  for (auto line = lines.begin(); line != lines.end(); ++line) {
    next = std::find_if(std::max(line, next), lines.end(), has_time);
    const RecordTime after =
        next == lines.end() ? RecordTime{std::numeric_limits<std::int64_t>::max()} : *(*next)->time;
    const RecordTime time = next == line || (*line)->invokes == is_strict ? after : before;
    if (next == line || is_strict) before = time;
    (*line)->time = time;
  }
  return true;
}

absl::Status FillTimes(const PackedRecords& records, const ReadOptions& options, HistoryOrder field,
                       std::vector<PlacedRecord>& places) {
  std::map<std::uint32_t, std::vector<PlacedRecord*>> processes;
  for (PlacedRecord& place : places) processes[place.process].push_back(&place);
  for (const auto& [process, lines] : processes) {
    if (FillTimes(lines, options.shortens_untimed)) continue;
    Record record;
    records.Read(lines.front()->record, record);
    return InLine(record.line,
                  absl::InvalidArgumentError("no line of process " + Excerpt(record.process) +
                                             " has the " + std::string(EnumName(field)) +
                                             " that orders the others. If the lines are in their "
                                             "true order, give --order line"));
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
  invokes_have_index_ =
      invokes_have_index_ || (record.has_index && SameWord(record.type, "invoke"));
  const bool is_late = record.has_time && record.time < last_time_;
  by_time_.Add(record.has_time, is_late, record.line);
  invokes_late_ = invokes_late_ || (is_late && SameWord(record.type, "invoke"));
  if (!record.has_time) return;
  invokes_have_time_ = invokes_have_time_ || SameWord(record.type, "invoke");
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
    if (track == nullptr || track->without == 0 || track->with > 0) return absl::OkStatus();
    return absl::InvalidArgumentError("it cannot be ordered by " + std::string(EnumName(order_)) +
                                      ", which its lines do not have");
  }
  const bool has_all_times = has_times_ && by_time_.all();
  order_ = has_all_times || (has_times_ && invokes_have_time_) ? HistoryOrder::kTime
                                                               : HistoryOrder::kLine;
  if (by_index_.all() || (by_index_.with > 0 && invokes_have_index_ && !has_all_times))
    order_ = HistoryOrder::kIndex;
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
    for (const PlacedRecord& place : places) {
      if (place.index.has_value()) indexes.push_back(*place.index);
    }
    std::sort(indexes.begin(), indexes.end());
    if (std::adjacent_find(indexes.begin(), indexes.end()) != indexes.end()) {
      const auto status = Ignore(HistoryOrder::kIndex, "several lines have the same index");
      if (!status.ok()) return status;
    }
  }
  if (order_ != HistoryOrder::kTime || late() == 0 || invokes_late_) return absl::OkStatus();
  std::map<std::uint32_t, std::optional<RecordTime>> invoked;  // by process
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
bool LineOrder::sorts() const {
  return late() > 0 || (asked_ == HistoryOrder::kTime && by_time_.with > 0) ||
         (asked_ == HistoryOrder::kIndex && by_index_.without > 0);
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
                    " before that of a line above it: " + used + " (--order " + name + ")");
  };
  for (const std::string& why : ignored_) notes.push_back(why + ": " + used);
  note(HistoryOrder::kIndex, by_index_);
  if (times_.ok()) note(HistoryOrder::kTime, by_time_);
  return notes;
}

void LineOrder::CountDoubts(PassedOver& counts) const {
  if (Used() != nullptr && Used()->without > 0)
    counts[std::string(kMissingTimes)] = Used()->without;
  if (Used() == nullptr && !asked_.has_value() && by_time_.late > 0)
    counts[std::string(kUnusedTimes)] = by_time_.late;
}

absl::Status LineOrder::Sort(const PackedRecords& records, const ReadOptions& options,
                             std::vector<PlacedRecord>& places, PassedOver& counts) const {
  const bool by_index = order_ == HistoryOrder::kIndex;
  for (PlacedRecord& place : places) {
    if (by_index) place.time = place.index ? std::optional(RecordTime{*place.index}) : std::nullopt;
  }
  // Only the order of its process's lines tells where a line without the field belongs.
  const bool is_partial = Used()->without > 0;
  if (is_partial) {
    if (auto status = NumberCalls(records, places); !status.ok()) return status;
    if (auto status = FillTimes(records, options, order_, places); !status.ok()) return status;
  }
  std::sort(places.begin(), places.end(), [](const PlacedRecord& a, const PlacedRecord& b) {
    const auto order = *a.time <=> *b.time;
    return order != 0 ? order < 0 : a.record < b.record;
  });
  if (by_index) return absl::OkStatus();
  if (auto status = is_partial ? absl::OkStatus() : NumberCalls(records, places); !status.ok())
    return status;
  std::vector<TimedEvent> events;
  events.reserve(places.size());
  std::vector<std::uint32_t> keys(places.size() + 1);  // by call: an answer may omit its key
  Record record;
  for (const PlacedRecord& place : places) {
    std::uint32_t& key = keys[place.call];
    if (place.invokes) {
      records.Read(place.record, record);
      key = static_cast<std::uint32_t>(std::hash<std::string>()(record.key));
    }
    events.push_back(
        {*place.time, place.record, place.call, place.process + 1, key, !place.invokes});
  }
  SortByTime(events, options, counts);
  for (std::size_t i = 0; i < events.size(); ++i) {
    const TimedEvent& event = events[i];
    places[i] = {event.record, event.client - 1, event.call, !event.ends, 0, event.time};
  }
  return absl::OkStatus();
}

}  // namespace stampede
