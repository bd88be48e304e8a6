#include "stampede/sim/run_notes.h"

#include <algorithm>
#include <utility>

#include "stampede/core/text/message_text.h"
#include "stampede/sim/caveat_kind.h"

namespace stampede::internal {
namespace {

RunNote& FindOrInsert(std::string_view kind, std::string_view subject, std::vector<RunNote>& all) {
  constexpr std::string_view kOthers = "(others)";
  using Key = std::pair<std::string_view, std::string_view>;
  const auto key_of = [](const RunNote& note) { return Key(note.kind, note.subject); };
  const auto place = std::ranges::lower_bound(all, Key(kind, subject), {}, key_of);
  if (place != all.end() && key_of(*place) == Key(kind, subject)) return *place;
  if (all.size() >= RunNotes::kMaxNotes && subject != kOthers)
    return FindOrInsert(kind, kOthers, all);
  return *all.insert(place, {std::string(kind), std::string(subject)});
}

}  // namespace

void RunNotes::Note(CaveatKind kind, std::string_view subject, bool is_met) {
  RunNote& note = FindOrInsert(
      EnumName(kind), Clipped(WithoutControls(std::string(subject)), kMaxSubjectSize), all);
  note.due = 1;
  if (is_met) note.met = 1;
}

void RunNotes::Add(const RunNotes& other) {
  for (const RunNote& note : other.all) {
    RunNote& sum = FindOrInsert(note.kind, note.subject, all);
    sum.due += note.due;
    sum.met += note.met;
    sum.run_seed = std::max(sum.run_seed, note.run_seed);
  }
}

Guarantees RunNotes::UndeclaredViolations() const {
  Guarantees violated;
  for (const RunNote& note : Of(CaveatKind::kUndeclaredViolation)) {
    if (const auto one = ParseEnum<Guarantee>(note.subject)) violated.Add(*one);
  }
  return violated;
}

std::span<const RunNote> RunNotes::Of(CaveatKind kind) const {
  const auto has_kind = [kind](const RunNote& note) { return note.kind == EnumName(kind); };
  const auto first = std::ranges::find_if(all, has_kind);
  return {first, std::find_if_not(first, all.end(), has_kind)};
}

}  // namespace stampede::internal
