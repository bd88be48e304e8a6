#include "stampede/hunt/folder/upgrade.h"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "absl/time/time.h"
#include "stampede/core/text/json.h"
#include "stampede/replay/driver/protocol_registry.h"
#include "stampede/replay/internal/verdict.h"
#include "stampede/replay/same_finding.h"

namespace stampede::internal {
namespace {

// The location of an exception or a crash was only in its signature. No other signature has a digit
// after a colon.
void MoveLocationToKind(const std::string& signature, Violation& violation) {
  const std::string head = NameOfKind(violation) + ": ";
  const auto is_line = [](char colon, char next) {
    return colon == ':' && '0' <= next && next <= '9';
  };
  const bool has_kind = !violation.kind.empty() && violation.kind != kAssertionKind;
  if (has_kind || !signature.starts_with(head)) return;
  const std::string kind = signature.substr(head.size());
  if (std::ranges::adjacent_find(kind, is_line) != kind.end()) violation.kind = kind;
}

void EraseKeys(Json& json, std::initializer_list<const char*> keys) {
  if (!json.is_object()) return;
  for (const char* key : keys) json.erase(key);
}

// The same violations may have had other signatures.
void RenewSignatures(HuntFolderContents& contents) {
  std::map<std::string, std::set<std::string>> renewed;
  for (RecordedFinding& finding : contents.findings) {
    if (!finding.outcome.has_value() || !finding.outcome->violation.has_value()) continue;
    MoveLocationToKind(finding.signature, *finding.outcome->violation);
    std::set<std::string>& of_stored = renewed[finding.signature];
    of_stored.insert(finding.signature = SignatureOf(*finding.outcome->violation));
  }
  for (RecordedGroup& group : contents.groups) {
    std::set<std::string> kinds;
    for (const std::string& kind : group.kinds) {
      const auto& now = renewed.try_emplace(kind, std::set{kind}).first->second;
      kinds.insert(now.begin(), now.end());
    }
    group.kinds.assign(kinds.begin(), kinds.end());
  }
}

// The last value of the option, or "". Quoted words, such as the command of a node, are skipped.
std::string ValueInCommand(const std::string& command, std::string_view option) {
  const std::vector<std::string> parts =
      absl::StrSplit(absl::StrReplaceAll(command, {{R"('\'')", ""}}), '\'');
  std::string value;
  for (std::size_t i = 0; i < parts.size(); i += 2) {
    const std::vector<std::string> words = absl::StrSplit(parts[i], absl::ByAnyChar(" ="));
    for (std::size_t at = 1; at < words.size(); ++at) {
      if (words[at - 1] == option) value = words[at];
    }
  }
  return value;
}

// The limits were only in the first command line. A limit that is not there stays unknown, because
// a resumed hunt may have had it.
void AddLimitsOfCommand(HuntFolderContents& contents) {
  const std::string& command = contents.hunt.command;
  StoredLimits limits;
  if (absl::Duration span;
      absl::ParseDuration(ValueInCommand(command, kStepTimeoutOption), &span) &&
      span >= absl::Milliseconds(1) && span <= absl::Hours(1'000'000))
    limits.step_timeout = Milliseconds(absl::ToInt64Milliseconds(span));
  if (const auto bytes = ParseBytes(ValueInCommand(command, kMemoryOption)); bytes.ok())
    limits.memory = *bytes;
  if (limits == StoredLimits()) return;
  for (RecordedFinding& finding : contents.findings) {
    if (!finding.outcome.has_value() || finding.limits.has_value()) continue;
    const std::string_view exceeded = LimitBehind(finding.outcome->violation->invariant);
    if ((exceeded != kMemoryOption || limits.memory.has_value()) &&
        (exceeded != kStepTimeoutOption || limits.step_timeout.has_value()))
      finding.limits = limits;
  }
}

// The failures that a baseline had too were notes, without their runs.
void MoveOldFailuresToRows(HuntState& state) {
  std::vector<RunNote>& notes = state.counts.notes.all;
  const auto is_old_failure = [](const RunNote& note) {
    return note.kind == EnumName(CaveatKind::kOldFailure);
  };
  for (const RunNote& note : notes) {
    if (!is_old_failure(note)) continue;
    if (!state.conditions.has_value()) state.conditions = HuntConditions{.is_shard = true};
    FailureRow row{.name = note.subject,
                   .status = FailureRow::Status::kOld,
                   .failures = note.due,
                   .runs = state.counts.runs,
                   .old_by_seed = note.due};
    row.example.seed = note.run_seed;
    state.conditions->rows.push_back(std::move(row));
  }
  std::erase_if(notes, is_old_failure);
}

// Runs only hinted at what guarantees now check, so these notes keep their exit code.
void KeepHintsAsCaveats(HuntState& state) {
  constexpr auto kHints =
      Names("still-recovering", "not-ready", "silent-node", "shared-term", "lone-request",
            "apart-when-idle", "unequal-commits", "applied-twice");
  for (const RunNote& note : state.counts.notes.all) {
    if (!state.conditions.has_value() || std::ranges::count(kHints, note.kind) == 0) continue;
    state.conditions->caveats.push_back(
        {kNothingFound, note.kind,
         absl::StrCat("An earlier release noted ", note.kind, note.subject.empty() ? "" : " of ",
                      note.subject, " in run seed ", note.run_seed,
                      ". A new hunt checks that as a guarantee.")});
  }
}

}  // namespace

void Upgrade(HuntFolderContents& contents) {
  HuntState& state = contents.state;
  // There was only `findings`, which counts a run repeated after a kill twice until the hunt ends.
  if (state.hunt.empty())
    state.recorded = state.ended ? state.findings : std::min<std::uint64_t>(state.findings, 1);
  MoveOldFailuresToRows(state);
  KeepHintsAsCaveats(state);
  for (int kernel = 1; kernel < kKernelVersion; ++kernel)
    absl::StrReplaceAll({{" --set kernel=" + std::to_string(kernel), ""}}, &contents.hunt.options);
  RenewSignatures(contents);
  if (!contents.hunt.limits.has_value()) AddLimitsOfCommand(contents);
}

absl::Status Upgrade(HuntSummary& summary, const ProtocolRegistry& protocols) {
  HuntState& state = summary.state;
  const std::vector<NamedTally>& faults = state.counts.named.faults;
  // Without the list, all faults count as possible, provided that some fault occurred.
  if (state.possible_faults.empty() &&
      std::ranges::any_of(faults, [](const NamedTally& one) { return one.tally.times > 0; })) {
    for (const NamedTally& fault : faults) state.possible_faults.push_back(fault.name);
  }
  if (summary.hunt.outline.has_value()) return absl::OkStatus();
  const auto protocol = protocols.Find(summary.hunt.protocol);
  if (!protocol.ok()) return protocol.status();
  summary.hunt.outline = OutlineOf(**protocol);
  // Nothing says that such a hunt stopped early on purpose, so it is judged like a shard.
  if (!state.conditions.has_value())
    state.conditions = {.caveats = CaveatsOf(**protocol, state.disabled), .is_shard = true};
  return absl::OkStatus();
}

void UpgradeReport(Json& report) {
  EraseKeys(report, {"asides", "worths", "story_signature", "needs", "path", "outline"});
  if (!report.contains("timeline") || !report["timeline"].contains("rows")) return;
  for (Json& row : report["timeline"]["rows"]) {
    EraseKeys(row, {"type"});
    if (row.contains("omitted") && (row["omitted"] == "unrelated" || row["omitted"] == "repeated"))
      row["omitted"] = "low-rank";
  }
}

void UpgradeEntry(Json& entry) {
  EraseKeys(entry, {"tells_causes", "signatures", "path"});
}

// A guess excused these runs, so they count as findings now.
void UpgradeProgress(Json& progress) {
  if (progress.contains("conditions") && progress["conditions"].contains("corpus"))
    EraseKeys(progress["conditions"]["corpus"], {"allowed_runs"});
}

}  // namespace stampede::internal
