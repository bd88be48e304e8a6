#include "stampede/isolation/history.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace stampede::isolation {

Index History::Begin(Index session, std::uint32_t line) {
  if (session >= latest_commits.size()) latest_commits.resize(session + 1, kNone);
  transactions.push_back({.session = session,
                          .first_step = static_cast<Index>(steps.size()),
                          .follows = latest_commits[session],
                          .commits_before = has_real_time ? static_cast<Index>(commits.size()) : 0,
                          .begin_line = line});
  return static_cast<Index>(transactions.size() - 1);
}

void History::AddRead(Index key) {
  steps.push_back({.transaction = static_cast<Index>(transactions.size() - 1), .key = key});
  ++transactions.back().steps;
}

void History::AddWrite(Index key, Value value) {
  AddRead(key);
  steps.back().writes = true;
  SetSeen(static_cast<Index>(steps.size() - 1), {&value, 1});
}

void History::SetSeen(Index step, std::span<const Value> seen) {
  steps[step].begin = static_cast<Index>(values.size());
  steps[step].size = static_cast<Index>(seen.size());
  values.insert(values.end(), seen.begin(), seen.end());
}

void History::End(Index transaction, Transaction::End end, std::uint32_t line) {
  Transaction& ended = transactions[transaction];
  ended.end = end;
  ended.end_line = line;
  if (end != Transaction::End::kCommitted) return;
  ended.commit = static_cast<Index>(commits.size());
  commits.push_back(latest_commits[ended.session] = transaction);
}

std::string History::ShowValue(Value value) const {
  const bool is_text = value < kFirstText + static_cast<Value>(texts.size());
  return is_text ? texts[static_cast<std::size_t>(value - kFirstText)] : std::to_string(value);
}

std::string History::ShowValues(const Step& step) const {
  if (step.writes || !has_lists) return step.size == 0 ? "null" : ShowValue(values[step.begin]);
  constexpr Index kMost = 8;
  std::string shown = step.size > kMost ? "[..." : "[";
  for (const Value value : ValuesOf(step).last(std::min(step.size, kMost)))
    absl::StrAppend(&shown, shown.size() > 1 ? " " : "", ShowValue(value));
  return shown + "]";
}

std::string History::ShowSteps(Index transaction) const {
  constexpr Index kMost = 16;
  const Transaction& one = transactions[transaction];
  std::string shown;
  for (const Step& step : std::span(steps).subspan(one.first_step, std::min(one.steps, kMost))) {
    const char* const writes = has_lists ? "append " : "write ";
    absl::StrAppend(&shown, shown.empty() ? "" : ", ", step.writes ? writes : "read ",
                    keys[step.key]);
    if (step.writes || one.end == Transaction::End::kCommitted) shown += " " + ShowValues(step);
  }
  return one.steps > kMost ? shown + ", ..." : shown;
}

}  // namespace stampede::isolation
