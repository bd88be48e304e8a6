#include "stampede/histories/models/direct_rules.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/str_cat.h"

namespace stampede::linearizability {
namespace {

void RaiseTo(std::optional<std::int64_t>& highest, std::int64_t number) {
  highest = std::max(highest.value_or(number), number);
}

std::string SentTooEarly(const OffsetLog::Entry& entry, std::int64_t behind) {
  return absl::StrCat("the message ", entry.second, " is at offset ", entry.first, ", but offset ",
                      behind, " was taken before it was sent");
}

}  // namespace

// NOLINTNEXTLINE(performance-unnecessary-value-param): try_emplace moves it
std::string UniqueIds::Given(const std::string& id, std::string to) {
  const auto [first, is_new] = given_.try_emplace(id, std::move(to));
  if (is_new) return "";
  return "the id " + id + " was given before" +
         (first->second.empty() ? "" : ", to " + first->second);
}

// --- Logs ----------------------------------------------------------------------------------------
//
// Offsets fix the order of the sends. A message enters the log after its send was invoked, and
// after the invocation of each empty poll that would have found it. It enters before the first
// answer that shows it. An order exists unless that puts a message after one with a higher offset.
// The answer that showed the higher offset then came before one of those invocations, and `Known`
// has it.

void OffsetLog::Sending(const std::string& message) {
  const auto [sends, is_new] = sends_.try_emplace(message, Sends{known_.offset});
  ++sends->second.without_place;
  is_exact_ = is_exact_ && is_new;
}

std::string OffsetLog::Learn(const Entry& entry) {
  const auto& [offset, message] = entry;
  if (offset < 0) return absl::StrCat("the offset ", offset, " is negative");
  const auto next = places_.lower_bound(offset);
  if (next != places_.end() && next->first == offset) {
    if (next->second.message == message) return "";
    return absl::StrCat("offset ", offset, " holds ", message, ", and earlier it held ",
                        next->second.message);
  }
  const auto sends = sends_.find(message);
  if (sends == sends_.end()) return absl::StrCat("nobody has sent ", message);
  if (sends->second.without_place == 0) {
    return absl::StrCat("the message ", message, " is at offset ", offset, ", and at offset ",
                        sends->second.place, " too");
  }
  if (next != places_.end() && next->second.empty_from <= offset) {
    return absl::StrCat("the message ", message, " is at offset ", offset,
                        ", which a poll has skipped on its way to offset ", next->first);
  }
  if (real_time_ && sends->second.behind >= offset)
    return SentTooEarly(entry, *sends->second.behind);
  --sends->second.without_place;
  sends->second.place = offset;
  places_.emplace_hint(next, offset, Place{message, offset});
  RaiseTo(known_.offset, offset);
  return "";
}

std::string OffsetLog::Sent(const Known& before, const Entry& entry) {
  if (std::string why = Learn(entry); !why.empty()) return why;
  if (std::exchange(places_.at(entry.first).is_acknowledged, true))
    return absl::StrCat("another send was given offset ", entry.first, " too");
  return real_time_ && before.offset >= entry.first ? SentTooEarly(entry, *before.offset) : "";
}

std::string OffsetLog::Polled(const Known& before, std::int64_t from,
                              std::span<const Entry> entries) {
  if (real_time_ && entries.empty() && before.offset >= from)
    return absl::StrCat("it found nothing, but offset ", *before.offset, " was taken before");
  std::optional<std::int64_t> previous;
  for (const Entry& entry : entries) {
    const std::int64_t offset = entry.first;
    if (previous >= offset) return absl::StrCat("offset ", offset, " follows offset ", *previous);
    if (offset < from) return absl::StrCat("offset ", offset, " lies before offset ", from);
    if (std::string why = Learn(entry); !why.empty()) return why;
    const std::int64_t begin = previous.has_value() ? *previous + 1 : from;
    const auto first = places_.lower_bound(begin);
    if (first->first != offset) {
      return absl::StrCat("it skips offset ", first->first, ", which holds ",
                          first->second.message);
    }
    first->second.empty_from = std::min(first->second.empty_from, begin);
    previous = offset;
  }
  return "";
}

void OffsetLog::Committing(std::int64_t offset) {
  commits_.try_emplace(offset, known_.committed);
}

void OffsetLog::Committed(std::int64_t offset) {
  RaiseTo(known_.committed, offset);
}

std::string OffsetLog::Listed(const Known& before, std::optional<std::int64_t> offset) {
  std::optional<std::int64_t> least = before.committed;
  if (offset.has_value()) {
    const auto commit = commits_.find(*offset);
    if (commit == commits_.end()) return absl::StrCat("nobody has committed offset ", *offset);
    least = std::max(least, commit->second);
    Committed(*offset);
  }
  if (!real_time_ || offset >= least) return "";
  return absl::StrCat("offset ", *least, " had been committed before");
}

// --- Locks ---------------------------------------------------------------------------------------

std::string FencedLock::Granted(const Known& before, std::int64_t token) {
  if (!tokens_.insert(token).second)
    return absl::StrCat("the token ", token, " was granted before");
  RaiseTo(known_.granted, token);
  if (before.granted < token) return "";
  return absl::StrCat("the higher token ", *before.granted, " had been granted before");
}

std::string FencedLock::Accepted(const Known& before, std::int64_t token) {
  RaiseTo(known_.accepted, token);
  if (before.accepted <= token) return "";
  return absl::StrCat("a write with the higher token ", *before.accepted,
                      " had been accepted before");
}

}  // namespace stampede::linearizability
