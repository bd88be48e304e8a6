#include "stampede/hunt/folder/corpus.h"

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <unistd.h>
#include <utility>

#include "stampede/core/process/folders.h"
#include "stampede/core/process/run_position.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/files/json_text.h"
#include "stampede/hunt/files/report_folder.h"
#include "stampede/hunt/folder/hunt_records.h"
#include "stampede/hunt/folder/upgrade.h"
#include "stampede/replay/internal/caveat_table.h"
#include "stampede/replay/process/limits.h"
#include "stampede/replay/process/result_text.h"
#include "stampede/replay/readable.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/regression/stored_check.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/shrink/reduce/step_reducer.h"

namespace stampede {
namespace {

namespace fs = std::filesystem;

constexpr const char* kEntryFile = "entry.json";
const std::string kScenarioFile = std::string(kStoryName) + ".json";
const std::string kTraceFile = std::string(kStoryName) + ".trace.jsonl.zst";

std::string FolderOf(const std::string& corpus, const CorpusEntry& entry) {
  return corpus + "/" + entry.protocol + "/" + entry.id;
}

absl::Status WriteEntry(const std::string& folder, const CorpusEntry& entry) {
  return WriteFile(folder + "/" + kEntryFile, JsonText(ToJson(entry)));
}

absl::StatusOr<CorpusEntry> ReadEntry(const std::string& folder) {
  const std::string file = folder + "/" + kEntryFile;
  auto json = internal::ReadJsonFile(file);
  if (!json.ok()) return json.status();
  internal::UpgradeEntry(*json);
  CorpusEntry entry;
  if (auto status = FromJson(*json, entry); !status.ok()) return internal::InFile(file, status);
  // The path determines the id and the protocol, whatever the file says.
  entry.id = fs::path(folder).filename().string();
  entry.protocol = fs::path(folder).parent_path().filename().string();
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

std::string StaleFile(const std::string& file, const std::string& why) {
  return why.empty() ? "" : "its " + file + " is outdated. " + why;
}

void NoteViolation(const Violation& violation, CorpusVerdict& verdict) {
  // The claim of an assertion may hold data, which shrinking changes.
  verdict.fails =
      internal::WithoutData(violation.invariant) == internal::WithoutData(verdict.entry.invariant);
  verdict.violation = verdict.fails ? "" : violation.invariant;
  verdict.signature = SignatureOf(violation);
}

void NoteUndecided(const std::string& why, CorpusVerdict& verdict) {
  verdict.undecided += (verdict.undecided.empty() ? "" : " ") + why;
}

void NoteRun(const RunOutcome& run, CorpusVerdict& verdict) {
  if (run.violation.has_value()) return NoteViolation(*run.violation, verdict);
  for (const internal::Caveat& caveat : internal::Decide(internal::EvidenceOf(run)).caveats) {
    if (!caveat.is_harmless()) NoteUndecided(caveat.text, verdict);
  }
}

// A finding stops at its last step, so code that answers no request would pass it. So its run goes
// on until the clients have their responses, and must not fail then, unless the baseline does too.
void NoteEnding(const ProtocolDriver& protocol, scenario::Scenario scenario,
                const internal::IsOldFailure& is_old, CorpusVerdict& verdict) {
  scenario.expect = {};
  scenario.stops_midway = false;
  const RunOutcome run =
      internal::RunAttempt(protocol, scenario).value_or(internal::Attempt()).result.run;
  if (!run.violation.has_value()) return NoteRun(run, verdict);
  if (is_old && is_old(protocol, scenario, *run.violation)) return;
  NoteUndecided(
      R"(With "stops_midway": false, its scenario violates )" + run.violation->invariant + ".",
      verdict);
}

// There is no short hunt, which could find another bug.
absl::StatusOr<CorpusVerdict> RecheckScenario(CorpusVerdict verdict, const ProtocolDriver& protocol,
                                              const scenario::Scenario& scenario,
                                              const internal::IsOldFailure& is_old) {
  const auto first = internal::RunAttempt(protocol, scenario);
  if (!first.ok()) return first.status();
  const internal::Rechecked rechecked =
      internal::Recheck(protocol, scenario, *first, internal::SearchChoice::Depth::kNear, is_old);
  const auto result = rechecked.failing.has_value()
                          ? protocol.RunScenario(*rechecked.failing, false, {})
                          : first->result;
  if (!result.ok()) return result.status();
  NoteRun(result->run, verdict);
  verdict.idle = result->idle.size() + result->not_reached.size();
  verdict.stale = StaleFile(kScenarioFile, rechecked.stale);
  verdict.doubt = rechecked.doubt.empty() ? scenario.remark.value : rechecked.doubt;
  if (const auto& violation = result->run.violation) {
    verdict.failing_run = rechecked.failing_run;
    verdict.is_old = is_old && is_old(protocol, rechecked.failing.value_or(scenario), *violation);
    return verdict;
  }
  if (!rechecked.old.empty())
    verdict.doubt = "Runs near its scenario fail as on the baseline, perhaps for the same bug.";
  if (rechecked.failing.has_value()) NoteUndecided("A failing run did not repeat.", verdict);
  if (!result->stuck.empty()) NoteUndecided("A step failed: " + result->stuck + ".", verdict);
  for (const internal::Caveat& caveat : EvidenceOf(rechecked).caveats) {
    if (caveat.kind != internal::CaveatKind::kStale) NoteUndecided(caveat.text, verdict);
  }
  if (verdict.is_fixed() && !result->open_at_end.empty() && !result->ran_on)
    NoteEnding(protocol, scenario, is_old, verdict);
  return verdict;
}

absl::StatusOr<CorpusVerdict> ReplayTolerantly(CorpusVerdict verdict,
                                               const ProtocolDriver& protocol,
                                               const std::string& trace,
                                               const internal::IsOldFailure& is_old) {
  ReplayChoices choices;
  choices.tolerant = true;
  scenario::Scenario scenario;
  RunOutputs outputs;
  if (is_old) outputs.scenario = &scenario;
  const auto replayed = protocol.Replay(trace, choices, outputs);
  if (!replayed.ok()) return replayed.status();
  if (const auto& violation = replayed->outcome.violation)
    verdict.is_old = is_old && is_old(protocol, scenario, *violation);
  if (replayed->outcome.violation.has_value() || verdict.undecided.empty())
    NoteRun(replayed->outcome, verdict);
  verdict.skipped = replayed->skipped;
  verdict.decisions = replayed->decisions;
  return verdict;
}

// The verdict that a child has returned. If a step has ended it, `before` with that violation.
absl::StatusOr<CorpusVerdict> VerdictOfChild(const absl::StatusOr<CallResult>& called,
                                             CorpusVerdict before) {
  if (!called.ok()) return called.status();
  if (called->stopped) return absl::CancelledError("interrupted");
  if (!called->death.has_value()) return internal::ReadResult<CorpusVerdict>(called->value);
  if (called->death->from_outside)
    return absl::ResourceExhaustedError("its process was " + called->death->how);
  NoteViolation(called->death->AsViolation(), before);
  return before;
}

CorpusVerdict JudgeScenario(const std::string& folder, const CorpusEntry& entry,
                            const ProtocolDriver& protocol, const CallOptions& call,
                            const internal::IsOldFailure& is_old) {
  CorpusVerdict verdict;
  verdict.entry = entry;
  const auto scenario = ReadScenario(folder, protocol);
  absl::StatusOr<CorpusVerdict> result = absl::UnknownError("");
  if (scenario.ok()) {
    // After an invariant was renamed, the user repairs only the scenario.
    if (const auto& finding = scenario->finding; finding.has_value() && !finding->is_assertion &&
                                                 entry.signature.starts_with(entry.invariant) &&
                                                 finding->violation == scenario->expect.violation) {
      verdict.entry.invariant = finding->violation;
      verdict.entry.signature.replace(0, entry.invariant.size(), finding->violation);
    }
    const auto recheck = [&] {
      return internal::ResultText(RecheckScenario(verdict, protocol, *scenario, is_old));
    };
    const Runner runner(internal::LimitsToJudge(internal::CheckOf(*scenario), call.limits));
    result = VerdictOfChild(runner.Call(recheck, call), verdict);
  }
  verdict.error = std::string((scenario.ok() ? result.status() : scenario.status()).message());
  return result.value_or(verdict);
}

// Adds what the trace shows to the verdict on a scenario that has no violation.
CorpusVerdict JudgeTrace(const std::string& file, CorpusVerdict verdict,
                         const ProtocolDriver& protocol, CallOptions call,
                         const internal::IsOldFailure& is_old) {
  const auto trace = ReadFile(file);
  const auto replay = [&] {
    return internal::ResultText(ReplayTolerantly(verdict, protocol, *trace, is_old));
  };
  if (trace.ok()) call.limits = internal::LimitsToJudge(internal::CheckOfFile(*trace), call.limits);
  auto replayed = trace.ok() ? VerdictOfChild(CallInChild(replay, call), verdict) : trace.status();
  if (replayed.ok()) {
    replayed->is_of_trace = true;
    if (!verdict.error.empty())
      replayed->stale = StaleFile(kScenarioFile, std::exchange(replayed->error, ""));
    return *std::move(replayed);
  }
  if (verdict.error.empty() && verdict.stale.empty()) {
    verdict.stale = "its " + kTraceFile +
                    " cannot be replayed: " + std::string(replayed.status().message()) +
                    ". Delete that file to judge the entry by its scenario alone.";
  }
  return verdict;
}

// Gives a report that was not shrunk the scenario of its whole run.
absl::Status AddWholeScenario(FindingReport& report, const SeededRuns& runs, const Runner& runner) {
  const Violation& violation = *report.outcome.violation;
  const Vocabulary vocabulary = runs.protocol().vocabulary();
  const auto record = [&] {
    scenario::Scenario whole;
    RunOutputs outputs;
    outputs.scenario = &whole;
    runs.Record(report.outcome.seed, outputs);
    return WriteScenario(internal::AsRegressionTest(runs.protocol(), whole, violation), vocabulary,
                         "");
  };
  CallOptions call;
  call.known_violation = violation.invariant;
  const auto called = runner.Call(record, call);
  if (!called.ok()) return called.status();
  const auto whole = ParseScenario(called->value, vocabulary);
  if (!whole.ok())
    return absl::UnavailableError("the corpus cannot store this run: " + report.replay_command);
  const auto replayed = runner.RunScenario(runs.protocol(), *whole, {});
  if (const std::string mismatch =
          ReplayMismatch(report.outcome, replayed.value_or(ScenarioResult()).run);
      !mismatch.empty())
    return absl::InternalError("the corpus cannot store this run: " + mismatch + " of `" +
                               report.replay_command + "`");
  report.scenario = called->value;
  report.scenario_steps.resize(whole->steps.size());
  return absl::OkStatus();
}

// The entry appears atomically. If another hunt has just added one with its id, the shorter stays.
absl::Status Store(const std::string& corpus, const CorpusEntry& entry,
                   const FindingReport& report) {
  const std::string place = FolderOf(corpus, entry);
  std::error_code error;
  if (fs::exists(place + "/" + kEntryFile, error)) {
    const auto other = ReadEntry(place);
    if (!other.ok() || other->actions <= entry.actions) return other.status();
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
  if (status.ok()) status = WriteEntry(draft, entry);
  if (status.ok()) status = internal::PutReport(draft, place);
  if (status.ok()) status = internal::SyncFolder(above);
  fs::remove_all(draft, error);
  return status;
}

}  // namespace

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

absl::Status RemoveFromCorpus(const std::string& corpus, const CorpusEntry& entry) {
  auto status = internal::RemoveReport(FolderOf(corpus, entry));
  return status.ok() ? internal::SyncFolder(corpus + "/" + entry.protocol) : status;
}

internal::Evidence CorpusVerdict::evidence() const {
  internal::Evidence evidence;
  evidence.interrupted = interrupted;
  evidence.refused = error.empty() ? 0 : 1;
  evidence.checked = error.empty() && !interrupted ? 1 : 0;
  evidence.violations = has_violation() ? 1 : 0;
  evidence.contradictions = (fails ? entry.invariant : violation) == kInternalErrorName ? 1 : 0;
  evidence.undecided = !fails && !(stale.empty() && undecided.empty()) ? 1 : 0;
  return evidence;
}

CorpusVerdict RunEntry(const std::string& corpus, const CorpusEntry& entry,
                       const ProtocolDriver& protocol, const ChildLimits& limits,
                       const std::atomic<bool>& stop, const internal::IsOldFailure& is_old) {
  const std::string folder = FolderOf(corpus, entry);
  const std::string trace = folder + "/" + kTraceFile;
  CallOptions call;
  call.limits = limits;
  call.stop = [&stop] { return stop.load(); };
  CorpusVerdict verdict;
  if (!stop) verdict = JudgeScenario(folder, entry, protocol, call, is_old);
  if (std::error_code error; !stop && !verdict.has_violation() && fs::exists(trace, error))
    verdict = JudgeTrace(trace, std::move(verdict), protocol, call, is_old);
  if (!stop) return verdict;
  // The signal may have reached the nodes too, so even a finished run means nothing.
  CorpusVerdict interrupted;
  interrupted.entry = entry;
  interrupted.interrupted = true;
  return interrupted;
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
  if (verdict.interrupted) return text + "interrupted";
  if (!verdict.error.empty()) return text + "cannot be run: " + verdict.error;
  if (verdict.is_old) text += "as on the baseline, it ";
  if (verdict.fails) {
    return text +
           (verdict.is_back() ? "fails again, after it was seen fixed at " + entry.fixed
                              : "still fails") +
           (verdict.stale.empty() ? "" : ", but " + verdict.stale);
  }
  if (!verdict.stale.empty() || !verdict.undecided.empty()) {
    if (!verdict.violation.empty()) text += "now violates " + verdict.violation + ", and ";
    return text + (verdict.stale.empty() ? "is undecided. " + verdict.undecided : verdict.stale);
  }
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

absl::StatusOr<std::uint64_t> MinimizeEntry(const std::string& corpus, CorpusEntry entry,
                                            const ProtocolDriver& protocol,
                                            const ShrinkLimits& shrink, const ChildLimits& limits) {
  const std::string folder = FolderOf(corpus, entry);
  const auto scenario = ReadScenario(folder, protocol);
  if (!scenario.ok()) return scenario.status();
  using Shorter = std::pair<std::uint64_t, std::string>;  // its actions and its text
  const auto shorten = [&](const Runner& variants) -> absl::StatusOr<Shorter> {
    ShrinkLimits own = shrink;

    own.choices = ChoicesOfFile(*scenario);
    const auto report = ShrinkWithin(own, protocol, *scenario, variants);
    if (!report.ok()) return report.status();
    return Shorter(CountActions(report->test.value_or(report->shrunk.scenario)),
                   ShrunkFile(*report, protocol, entry.replay_command));
  };
  CallOptions call;
  call.stop = [&shrink] { return shrink.stop != nullptr && shrink.stop->load(); };
  call.known_violation = entry.invariant;
  const Runner runner(internal::LimitsToJudge(internal::CheckOf(*scenario), limits));
  const auto shorter = runner.Supervise<Shorter>(shorten, call);
  if (call.stop()) return entry.actions;
  if (absl::IsDataLoss(shorter.status()))
    return absl::InternalError("cannot shrink the run: " + std::string(shorter.status().message()));
  if (!shorter.ok()) return shorter.status();
  if (shorter->first == entry.actions) return entry.actions;
  entry.actions = shorter->first;
  auto status = WriteFile(folder + "/" + kScenarioFile, shorter->second);
  if (status.ok()) status = WriteEntry(folder, entry);
  if (!status.ok()) return status;
  return entry.actions;
}

absl::Status HuntCorpus::Run(const ChildLimits& limits, const std::atomic<bool>& stop,
                             const std::function<void(const CorpusVerdict&)>& on_verdict) {
  if (setup_.folder.empty()) return absl::OkStatus();
  auto entries = ReadCorpus(setup_.folder, std::string(setup_.protocol->name()));
  if (!entries.ok()) return entries.status();
  for (CorpusEntry& entry : *entries) {
    ids_.insert(entry.id);
    if (entry.defect != setup_.defect) continue;
    CorpusVerdict verdict =
        RunEntry(setup_.folder, entry, *setup_.protocol, limits, stop, setup_.is_old);
    verdict.is_old &= !verdict.is_back();
    Note(verdict);
    if (verdict.is_fixed() && entry.fixed.empty()) {
      entry.fixed = UtcNow();
      unwritten_.Update(WriteEntry(FolderOf(setup_.folder, entry), entry));
    }
    if (!verdict.interrupted) on_verdict(verdict);
  }
  return absl::OkStatus();
}

void HuntCorpus::Note(const CorpusVerdict& verdict) {
  const CorpusEntry& entry = verdict.entry;
  ++results_.entries_run;
  internal::Evidence evidence = verdict.evidence();
  // A nightly hunt must not fail forever because the code has outgrown the files of a fixed bug.
  if (!entry.fixed.empty() && verdict.undecided.empty()) evidence.undecided = 0;
  // The signature of its failure may have changed since it was added, as when a line has moved.
  // An entry that cannot show its bug must not keep a new finding of that bug out.
  if (verdict.has_violation()) open_.insert(verdict.signature);
  if (verdict.fails) open_.insert(entry.signature);
  if (verdict.interrupted) return;  // the hunt says so
  if (verdict.has_violation()) {
    const bool is_allowed =
        verdict.is_old || (setup_.allow_known && verdict.fails && !verdict.is_back());
    results_.failing.push_back({entry.id, ShowVerdict(verdict), is_allowed, verdict.is_old});
    ends_hunt_ |= verdict.fails && !verdict.is_of_trace && !is_allowed;
  }
  evidence.wish = internal::Evidence::Wish::kEither;  // `results_` has the violation
  const internal::Verdict rest = internal::Decide(evidence);
  if (rest.passed() && (verdict.has_violation() || verdict.is_fixed())) return;
  const char* const brief = !verdict.error.empty()   ? "a corpus entry cannot be run"
                            : !verdict.stale.empty() ? "a corpus entry is outdated"
                            : rest.passed()          ? "a corpus entry may not be fixed"
                                                     : "a corpus entry is undecided";
  const std::string name = !verdict.error.empty()      ? "files"
                           : verdict.undecided.empty() ? "stale " + entry.id
                                                       : "undecided " + entry.id;
  caveats_.push_back({rest.code, name, "Corpus entry " + ShowVerdict(verdict), {}, brief});
}

absl::Status HuntCorpus::Add(FindingReport report, const SeededRuns& runs,
                             const Runner& runner) const {
  if (setup_.folder.empty() || open_.contains(report.signature)) return absl::OkStatus();
  if (report.scenario.empty()) {
    if (auto status = AddWholeScenario(report, runs, runner); !status.ok()) return status;
  }
  // An earlier entry of this group guards a bug that was fixed, and must stay.
  std::string id = GroupId(report.signature);
  while (ids_.contains(id)) id = GroupId(id);
  return Store(setup_.folder,
               {.id = id,
                .protocol = std::string(setup_.protocol->name()),
                .defect = setup_.defect,
                .signature = report.signature,
                .invariant = report.outcome.violation->invariant,
                .summary = report.outcome.violation->summary,
                .run_seed = report.outcome.seed,
                .actions = report.size(),
                .replay_command = report.replay_command,
                .added = UtcNow()},
               report);
}

}  // namespace stampede
