// Says in few words what a step has changed, what a message holds, and how two states differ.
#ifndef STAMPEDE_REPLAY_REPORT_INTERNAL_CHANGE_TEXT_H_
#define STAMPEDE_REPLAY_REPORT_INTERNAL_CHANGE_TEXT_H_

#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/replay/internal/json_spans.h"

namespace stampede::report {

struct Change {
  std::string path;    // "log.entries.0"
  std::string before;  // JSON; empty if it is absent
  std::string after;
};

// The values that a violation is about, such as that of a lost write. They are never abridged.
class TrackedValues {
 public:
  TrackedValues() = default;
  // Takes the words with a digit that are in `violation`, and in at most two of `operations`. A
  // word in more of them is a key.
  TrackedValues(const std::string& violation, const std::vector<std::string>& operations);
  // One value, as a user types it.
  explicit TrackedValues(const std::string& value);
  // Whether the text has one of them, and not as a part of a longer word or number.
  bool AreIn(std::string_view text) const;

 private:
  std::vector<std::string> values_;
};

// The fields that are not always 0, false or empty. An entry of a log may have many that a run
// never uses.
class UsedFields {
 public:
  void Add(std::string_view json);
  // `json` without the other fields, at any depth. REQUIRES: it was added.
  std::string Keep(std::string_view json) const;

 private:
  std::set<std::string, std::less<>> keys_;
};

bool HasValue(const std::vector<Change>& changes, const TrackedValues& tracked);

// "log.entries" for "log.entries.3.view": at most three levels, up to the first index or key.
std::string FieldOfPath(const std::string& path);

// Both are JSON as JsonLine() writes it. A short list counts as one value.
std::vector<Change> ChangesBetween(std::string_view before, std::string_view after,
                                   const std::string& path = "");
// The short values of a state, as changes from nothing.
std::vector<Change> ShortFieldsOf(std::string_view state);

// "view 0 -> 1"
std::string ShowWholeChange(const Change& change);
// "view 1", "log.size 2 -> 0": those with a tracked value, and then the first ones that fit into
// about `width` characters. The last item counts those that do not fit, as in "+2 fields".
std::vector<std::string> ShowBriefChanges(const std::vector<Change>& changes,
                                          const TrackedValues& tracked, std::size_t width);
// A value such as "{view 1, entries [{op 7}]}" in about `width` characters. An object keeps each
// field, and a list its last elements.
std::string Abridged(const std::string& text, const TrackedValues& tracked, std::size_t width);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_INTERNAL_CHANGE_TEXT_H_
