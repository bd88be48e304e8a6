#include "stampede/hunt/folder/corpus.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <unistd.h>
#include <utility>

#include "stampede/hunt/files/files.h"
#include "stampede/hunt/files/folders.h"
#include "stampede/hunt/files/json_text.h"
#include "stampede/hunt/folder/hunt_records.h"
#include "stampede/hunt/folder/hunt_state.h"
#include "stampede/hunt/process/limits.h"
#include "stampede/hunt/process/run_executor.h"
#include "stampede/replay/internal/caveat_table.h"
#include "stampede/replay/readable.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/regression/stored_check.h"
#include "stampede/replay/run_source.h"
#include "stampede/replay/shrink/shrink.h"

namespace stampede {
namespace {

namespace fs = std::filesystem;

constexpr const char* kEntryFile = "entry.json";
const std::string kScenarioFile = std::string(kStoryName) + ".json";
const std::string kTraceFile = std::string(kStoryName) + ".trace.jsonl.zst";

absl::StatusOr<CorpusEntry> ReadEntry(const std::string& folder) {
  auto entry = internal::ReadValueFile<CorpusEntry>(folder + "/" + kEntryFile);
  if (!entry.ok()) return entry;
  // The path determines the id and the protocol, whatever the file says.
  entry->id = fs::path(folder).filename().string();
  entry->protocol = fs::path(folder).parent_path().filename().string();
  return entry;
}

// The subfolders of `path` that are not hidden. Empty if `path` does not exist.
absl::StatusOr<std::vector<std::string>> FoldersIn(const std::string& path) {
  std::vector<std::string> folders;
  std::error_code error;
  for (const std::string& name : internal::NamesIn(path, error)) {
    std::error_code unknown;
    const fs::path folder = fs::path(path) / name;
    if (!name.starts_with(".") && fs::is_directory(folder, unknown)) {
      folders.push_back(folder.string());
    }
  }
  if (error) return absl::InvalidArgumentError("cannot read " + path + ": " + error.message());
  return folders;
}

absl::StatusOr<scenario::Scenario> ReadScenario(const std::string& folder,
                                                const ProtocolDriver& protocol) {
  const std::string file = folder + "/" + kScenarioFile;
  const auto text = ReadFile(file);
  auto scenario = text.ok() ? ParseScenario(*text, protocol.vocabulary()) : text.status();
  if (!scenario.ok()) return internal::InFile(file, scenario.status());
  return scenario;
}

absl::StatusOr<CorpusVerdict> ReplayTolerantly(const ProtocolDriver& protocol,
                                               const std::string& trace,
                                               const internal::IsOldFailure& is_old) {
  ReplayChoices choices;
  choices.tolerant = true;
  scenario::Scenario scenario;
  RunOutputs outputs;
  if (is_old) outputs.scenario = &scenario;
  const auto replayed = protocol.Replay(trace, choices, outputs);
  if (!replayed.ok()) return replayed.status();
  CorpusVerdict verdict;
  if (replayed->outcome.violation.has_value()) {
    verdict.violation = replayed->outcome.violation->invariant;
    verdict.is_old = is_old && is_old(protocol, scenario, *replayed->outcome.violation);
  }
  verdict.skipped = replayed->skipped;
  verdict.decisions = replayed->decisions;
  return verdict;
}

// Sets `violation` for any invariant. There is no short hunt, which could find another bug.
absl::StatusOr<CorpusVerdict> RecheckInChild(const CorpusEntry& entry,
                                             const ProtocolDriver& protocol,
                                             const scenario::Scenario& scenario,
                                             const ChildLimits& limits, bool searches,
                                             EntryUpdate update,
                                             const internal::IsOldFailure& is_old) {
  using Depth = internal::SearchChoice::Depth;
  CorpusVerdict verdict;
  verdict.entry = entry;
  const auto recheck = [&]() -> absl::StatusOr<CorpusVerdict> {
    const auto first = internal::RunAttempt(protocol, scenario);
    if (!first.ok()) return first.status();
    const internal::Rechecked rechecked =
        internal::Recheck(protocol, scenario, *first, searches ? Depth::kNear : Depth::kNone);
    const auto result = rechecked.failing.has_value()
                            ? protocol.RunScenario(*rechecked.failing, false, {})
                            : first->result;
    if (!result.ok()) return result.status();
    if (const auto& violation = result->run.violation) {
      verdict.violation = violation->invariant;
      verdict.failing_run = rechecked.failing_run;
      verdict.is_old = is_old && is_old(protocol, rechecked.failing.value_or(scenario), *violation);
      if (update != nullptr)
        update(protocol, rechecked.failing.value_or(scenario), *violation, verdict.entry);
    }
    verdict.idle = result->idle.size() + result->not_reached.size();
    verdict.stale = rechecked.stale;
    for (const auto& caveats : {DoubtsOf(result->run.notes), EvidenceOf(rechecked).caveats}) {
      if (verdict.violation.empty() && !caveats.empty()) verdict.stale = caveats[0].text;
    }
    verdict.doubt = rechecked.doubt.empty() ? scenario.remark.value : rechecked.doubt;
    return verdict;
  };
  const auto called =
      RunExecutor(internal::LimitsToJudge(internal::CheckOf(scenario), limits)).Call([&] {
        return internal::ResultText(recheck());
      });
  if (!called.ok()) return called.status();
  if (!called->death.has_value()) return internal::ReadResult<CorpusVerdict>(called->value);
  if (called->death->from_outside)
    return absl::ResourceExhaustedError("its process was " + called->death->how);
  verdict.violation = called->death->AsViolation().invariant;
  return verdict;
}

}  // namespace

std::string FolderOf(const std::string& corpus, const CorpusEntry& entry) {
  return corpus + "/" + entry.protocol + "/" + entry.id;
}

absl::StatusOr<std::vector<CorpusEntry>> ReadCorpus(const std::string& corpus,
                                                    const std::string& protocol) {
  std::vector<CorpusEntry> entries;
  const auto protocols = FoldersIn(corpus);
  if (!protocols.ok()) return protocols.status();
  for (const std::string& of_protocol : *protocols) {
    if (!protocol.empty() && fs::path(of_protocol).filename() != protocol) continue;
    if (auto status = internal::RefuseLinks(of_protocol); !status.ok()) return status;
    const auto folders = FoldersIn(of_protocol);
    if (!folders.ok()) return folders.status();
    for (const std::string& folder : *folders) {
      auto entry = ReadEntry(folder);
      if (!entry.ok()) return entry.status();
      entries.push_back(*std::move(entry));
    }
  }
  return entries;
}

absl::StatusOr<bool> AddToCorpus(const std::string& corpus, CorpusEntry entry,
                                 const FindingReport& report) {
  if (entry.id.empty()) entry.id = GroupId(report.signature);
  entry.signature = report.signature;
  entry.invariant = report.outcome.violation->invariant;
  entry.summary = report.outcome.violation->summary;
  entry.run_seed = report.outcome.seed;
  entry.actions = report.size();
  if (report.needs.has_value()) entry.signatures = {report.signature, report.outline};
  entry.replay_command = report.replay_command;
  entry.added = UtcNow();
  // A provisional signature equals no other, so such an entry excuses nothing.
  entry.tells_causes =
      report.provisional || report.needs.has_value() || IsKnownByPlace(*report.outcome.violation);
  const std::string place = FolderOf(corpus, entry);
  std::error_code error;
  if (fs::exists(place + "/" + kEntryFile, error)) {
    const auto known = ReadEntry(place);
    if (!known.ok()) return known.status();
    if (known->actions <= entry.actions) return false;
  }
  const std::string above = corpus + "/" + entry.protocol;
  if (auto status = internal::RefuseLinks(above); !status.ok()) return status;
  const std::string draft = above + "/.draft-" + entry.id + "-" + std::to_string(getpid());
  fs::remove_all(draft, error);
  auto status = WriteFile(draft + "/" + kScenarioFile, report.scenario);
  if (status.ok() && !report.trace_file.empty()) {
    const auto trace = ReadFile(report.trace_file);
    status = trace.ok() ? WriteFile(draft + "/" + kTraceFile, *trace) : trace.status();
  }
  if (status.ok()) status = WriteFile(draft + "/" + kEntryFile, JsonText(ToJson(entry)));
  if (status.ok()) status = internal::PutReport(draft, place);
  if (status.ok()) status = internal::SyncFolder(above);
  fs::remove_all(draft, error);
  if (!status.ok()) return status;
  return true;
}

absl::Status MarkAsFixed(const std::string& corpus, CorpusEntry entry) {
  entry.fixed = UtcNow();
  return WriteFile(FolderOf(corpus, entry) + "/" + kEntryFile, JsonText(ToJson(entry)));
}

absl::Status RemoveFromCorpus(const std::string& corpus, const CorpusEntry& entry) {
  auto status = internal::RemoveReport(FolderOf(corpus, entry));
  return status.ok() ? internal::SyncFolder(corpus + "/" + entry.protocol) : status;
}

CorpusVerdict RunEntry(const std::string& corpus, const CorpusEntry& entry,
                       const ProtocolDriver& protocol, const ChildLimits& limits, bool searches,
                       EntryUpdate update, const internal::IsOldFailure& is_old) {
  CorpusVerdict verdict;
  verdict.entry = entry;
  const std::string folder = FolderOf(corpus, entry);
  const auto judge = [&](const std::string& invariant) {
    // The claim of an assertion may hold data, which shrinking changes.
    verdict.fails =
        internal::WithoutData(invariant) == internal::WithoutData(verdict.entry.invariant);
    verdict.violation = verdict.fails ? "" : invariant;
  };
  const auto scenario = ReadScenario(folder, protocol);
  // After an invariant was renamed, the user repairs only the scenario.
  if (scenario.ok() && scenario->finding.has_value() && !scenario->finding->is_assertion &&
      entry.signature.starts_with(entry.invariant) &&
      scenario->finding->violation == scenario->expect.violation) {
    verdict.entry.invariant = scenario->finding->violation;
    verdict.entry.signature.replace(0, entry.invariant.size(), verdict.entry.invariant);
  }
  const auto result = scenario.ok() ? RecheckInChild(verdict.entry, protocol, *scenario, limits,
                                                     searches, update, is_old)
                                    : scenario.status();
  if (!result.ok()) {
    verdict.error = std::string(result.status().message());
  } else {
    verdict = *result;
    if (!result->violation.empty()) {
      judge(result->violation);
      return verdict;
    }
  }
  std::error_code error;
  if (!fs::exists(folder + "/" + kTraceFile, error)) return verdict;
  const auto trace = ReadFile(folder + "/" + kTraceFile);
  if (!trace.ok()) return verdict;
  CallOptions options;
  options.limits = internal::LimitsToJudge(internal::CheckOfFile(*trace), limits);
  const auto called = CallInChild(
      [&] { return internal::ResultText(ReplayTolerantly(protocol, *trace, is_old)); }, options);
  if (!called.ok()) return verdict;
  verdict.is_of_trace = true;
  if (called->death.has_value()) {
    judge(called->death->AsViolation().invariant);
    return verdict;
  }
  const auto replayed = internal::ReadResult<CorpusVerdict>(called->value);
  if (!replayed.ok()) return verdict;
  if (!verdict.error.empty()) verdict.stale = std::exchange(verdict.error, "");
  verdict.is_old = replayed->is_old;
  verdict.skipped = replayed->skipped;
  verdict.decisions = replayed->decisions;
  judge(replayed->violation);
  return verdict;
}

std::pair<std::string, std::string> FailingRunOf(const std::string& corpus,
                                                 const CorpusVerdict& verdict) {
  const std::string folder = FolderOf(corpus, verdict.entry) + "/";
  if (verdict.is_of_trace) return {folder + kTraceFile, "--tolerant"};
  return {folder + kScenarioFile,
          verdict.failing_run.empty() ? "" : "--search " + verdict.failing_run};
}

std::string ShowVerdict(const CorpusVerdict& verdict) {
  const CorpusEntry& entry = verdict.entry;
  std::string text = entry.id + "  " + entry.invariant + ": ";
  if (!verdict.error.empty()) return text + "cannot be run: " + verdict.error;
  const std::string stale =
      verdict.stale.empty() ? "" : "its " + kScenarioFile + " is stale. " + verdict.stale;
  if (verdict.is_old) text += "as on the baseline, it ";
  if (verdict.fails) {
    const bool is_back = !entry.fixed.empty() && !verdict.is_of_trace;
    return text +
           (is_back ? "fails again, after it was seen fixed at " + entry.fixed : "still fails") +
           (stale.empty() ? "" : ", but " + stale);
  }
  if (!stale.empty())
    return text +
           (verdict.violation.empty() ? "" : "now violates " + verdict.violation + ", and ") +
           stale;
  if (!verdict.doubt.empty() && verdict.violation.empty())
    return text + "may not be fixed. " + verdict.doubt;
  text += verdict.violation.empty() ? "no longer fails" : "now violates " + verdict.violation;
  if (verdict.idle > 0) {
    text += "; " + std::to_string(verdict.idle) + " of the " + std::to_string(entry.actions) +
            " actions of its scenario did not take effect";
  }
  if (verdict.decisions > 0) {
    text += "; " + std::to_string(verdict.decisions - verdict.skipped) + " of the " +
            std::to_string(verdict.decisions) + " decisions of its trace still applied";
  }
  return text;
}

absl::StatusOr<CorpusEntry> MinimizeEntry(const std::string& corpus, const CorpusEntry& entry,
                                          const ProtocolDriver& protocol,
                                          const ShrinkLimits& shrink, const ChildLimits& limits) {
  const std::string folder = FolderOf(corpus, entry);
  const auto scenario = ReadScenario(folder, protocol);
  if (!scenario.ok()) return scenario.status();
  // The shorter scenario would lack the steps with unknown names.
  if (const std::string stale = internal::UnknownNamesOf(protocol, *scenario); !stale.empty())
    return absl::InvalidArgumentError("its " + kScenarioFile + " is stale. " + stale);
  using Shorter = std::pair<CorpusEntry, std::string>;  // the entry and the text of its scenario
  const auto shorten = [&](const RunExecutor& variants) -> absl::StatusOr<Shorter> {
    ShrinkLimits own = shrink;
    own.children = variants.children();
    own.choices = ChoicesOfFile(*scenario);
    const auto report = ShrinkWithin(own, protocol, *scenario);
    if (absl::IsInvalidArgument(report.status()) && !IsFatal(entry.invariant)) {
      // That it passes does not mean that it is fixed.
      const auto source = internal::SourceOfScenario(protocol, *scenario);
      if (const auto made = source->Make({}); made.ok()) {
        return absl::InvalidArgumentError(std::string(report.status().message()) + ". " +
                                          source->RemarkOn(*made));
      }
    }
    if (!report.ok()) return report.status();
    CorpusEntry shorter = entry;
    if (shrink.rules != nullptr && !report->signature.empty())
      shorter.signature = report->signature;
    if (shorter.signature != entry.signature) shorter.id = GroupId(shorter.signature);
    shorter.actions = CountActions(report->test.value_or(report->shrunk.scenario));
    for (const std::string& one : {report->signature, report->outline}) {
      if (report->needs.has_value() && std::ranges::count(shorter.signatures, one) == 0)
        shorter.signatures.push_back(one);
    }
    return Shorter(shorter, ShrunkFile(*report, protocol, entry.replay_command));
  };
  const auto called =
      RunExecutor(internal::LimitsToJudge(internal::CheckOf(*scenario), limits))
          .CallTrying(
              [&](const RunExecutor& variants) { return internal::ResultText(shorten(variants)); },
              {}, IsFatal(entry.invariant));
  if (!called.ok()) return called.status();
  if (called->death.has_value()) {
    return absl::InternalError("cannot shrink the run: " + called->death->AsFatalStep(1).summary);
  }
  const auto shortened = internal::ReadResult<Shorter>(called->value);
  if (!shortened.ok()) return shortened.status();
  auto [smaller, text] = *shortened;
  // An entry that no longer fails guards another bug, so the two are not merged.
  if (const auto other = ReadEntry(FolderOf(corpus, smaller));
      smaller.id != entry.id && other.ok()) {
    const CorpusVerdict verdict = RunEntry(corpus, *other, protocol, limits);
    if (!verdict.fails || verdict.decisions > 0 || !verdict.stale.empty() ||
        other->defect != entry.defect)
      smaller.id = entry.id;
  }
  if (smaller == entry) return entry;
  const std::string place = FolderOf(corpus, smaller);
  std::error_code error;
  if (smaller.id != entry.id && fs::exists(place, error)) {  // that group has an entry already
    const auto other = ReadEntry(place);
    if (!other.ok()) return other.status();
    if (other->actions <= smaller.actions) {
      if (auto status = RemoveFromCorpus(corpus, entry); !status.ok()) return status;
      return *other;
    }
    if (auto status = RemoveFromCorpus(corpus, *other); !status.ok()) return status;
  }
  if (smaller.id != entry.id) fs::rename(folder, place, error);
  if (error) return absl::InvalidArgumentError("cannot write " + place + ": " + error.message());
  auto status = WriteFile(place + "/" + kScenarioFile, text);
  if (status.ok()) status = WriteFile(place + "/" + kEntryFile, JsonText(ToJson(smaller)));
  if (!status.ok()) return status;
  return smaller;
}

}  // namespace stampede
