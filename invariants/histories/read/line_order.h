// Decides whether a file's events are ordered by line, index or time, and sorts them.
#ifndef STAMPEDE_HISTORIES_READ_LINE_ORDER_H_
#define STAMPEDE_HISTORIES_READ_LINE_ORDER_H_

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "stampede/histories/history_reader.h"
#include "stampede/histories/read/record.h"

namespace stampede {

// The sort keys of a record.
struct PlacedRecord {
  std::uint32_t record = 0;   // its number in PackedRecords
  std::uint32_t process = 0;  // a number that stands for the process name
  std::uint32_t call = 0;     // the value to assign to Record::call
  bool invokes = false;
  std::optional<std::int64_t> index;
  std::optional<RecordTime> time;
};

// Examines a file's records in line order and chooses the field that orders the history.
class LineOrder {
 public:
  // `asked` is the user's choice. The default is `index`, else `time` if `has_times`, else line
  // order. A field that all lines have comes before one that only some have.
  LineOrder(std::optional<HistoryOrder> asked, bool has_times)
      : asked_(asked), has_times_(has_times) {}

  void Add(const Record& record);

  // Whether sorting may be needed: an index or a time is out of order.
  bool may_sort() const { return by_index_.late > 0 || by_time_.late > 0; }

  // Chooses order(); call after the last record. Fails if the file lacks the requested field.
  absl::Status Decide();
  // Call after Decide, with all records in line order. Decides again if the index or time turns out
  // to belong to the operation rather than to the line.
  absl::Status CheckFields(const std::vector<PlacedRecord>& places);
  HistoryOrder order() const { return order_; }
  // The number of lines that are out of order by order().
  std::uint64_t late() const;
  // Whether Sort() is needed: a line is late, or the user has asked that the lines do not count.
  bool sorts() const;
  // The number of the first such line.
  std::uint32_t first_late() const;
  // Notes for the user about an index or time that disagrees with order(), or was ignored.
  std::vector<std::string> Notes() const;
  // Adds kMissingTimes and kUnusedTimes of ties.h.
  void CountDoubts(PassedOver& counts) const;

  // Sorts `places` by order(). See ties.h for equal and missing times.
  absl::Status Sort(const PackedRecords& records, const ReadOptions& options,
                    std::vector<PlacedRecord>& places, PassedOver& counts) const;

 private:
  // Statistics of one sort field, `index` or `time`.
  struct Track {
    std::uint64_t with = 0;        // lines with the field
    std::uint64_t without = 0;     // lines without it
    std::uint64_t late = 0;        // lines that follow a line with a greater value
    std::uint32_t first_late = 0;  // the number of the first late line

    bool all() const { return with > 0 && without == 0; }
    void Add(bool has, bool is_late, std::uint32_t line);
  };

  const Track* Used() const;
  absl::Status Ignore(HistoryOrder field, std::string why);

  const std::optional<HistoryOrder> asked_;
  const bool has_times_;
  Track by_index_;
  Track by_time_;
  std::int64_t last_index_ = std::numeric_limits<std::int64_t>::min();
  RecordTime last_time_{std::numeric_limits<std::int64_t>::min(), 0, RecordTime::Kind::kNumber};
  TimeKinds kinds_;
  absl::Status times_;         // an error if the times are not comparable
  bool invokes_late_ = false;  // some invocation has a time before that of a line above it
  // An index or a time of only answers may be something else, such as a log index or a latency.
  bool invokes_have_index_ = false;
  bool invokes_have_time_ = false;
  std::vector<std::string> ignored_;  // reasons for ignoring the index or the time
  HistoryOrder order_ = HistoryOrder::kLine;
};

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_READ_LINE_ORDER_H_
