#include "stampede/hunt/findings/scenario_files.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <future>
#include <memory>
#include <optional>
#include <poll.h>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/suggest.h"
#include "stampede/hunt/files/figures.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/files/junit.h"
#include "stampede/hunt/files/output_file.h"
#include "stampede/hunt/findings/finding_report.h"
#include "stampede/hunt/findings/ineffective_steps.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/replay/internal/verdict.h"
#include "stampede/replay/process/debuggers.h"
#include "stampede/replay/process/limits.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/regression/stored_check.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/trace_check.h"
#include "stampede/scenarios/internal/updated_text.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {
namespace {

// A scenario shows what it disables, so only the protocol's own caveats are news.
std::vector<std::string> NotChecked(const ProtocolDriver& protocol, const ScenarioResult& ran) {
  const RunOutcome& outcome = ran.run;
  std::vector<std::string> texts = ran.remarks;
  if (outcome.violation.has_value()) return texts;
  for (const internal::Caveat& caveat : internal::CaveatsOf(protocol)) {
    if (!IsRemark(caveat)) texts.push_back(caveat.text);
  }
  for (const internal::Caveat& caveat : Decide(internal::EvidenceOf(outcome)).caveats)
    texts.push_back(caveat.text);
  return texts;
}

// A run that ends in the violation that its file expects has shown what was asked.
std::vector<internal::Caveat> DoubtsIn(const RunOutcome& run) {
  return run.violation.has_value() ? std::vector<internal::Caveat>()
                                   : internal::DoubtsOf(run.notes);
}

// Flexible scenarios and saved findings may skip steps.
bool MustHaveEffects(const scenario::Scenario& scenario) {
  return !scenario.flexible.has_value() && !scenario.finding.has_value();
}

// Runs the scenario under other salts, where it has none. If such a run is not as expected,
// `scenario` becomes it. Returns a sentence about the runs.
std::string VarySalts(const ProtocolDriver& protocol, std::uint64_t runs,
                      scenario::Scenario& scenario, internal::IneffectiveSteps& ineffective) {
  RunOutputs outputs;
  outputs.finds_ineffective_steps = MustHaveEffects(scenario);
  std::set<std::uint64_t> different;
  for (std::uint64_t salt = 0; salt < runs; ++salt) {
    scenario::Scenario other = scenario;
    std::string set;
    const auto vary = [&](std::uint64_t& open, const std::string& name) {
      if (open != 0) return;
      open = salt;
      set += (set.empty() ? "" : ", ") + name;
    };
    vary(other.entropy_salt, R"("entropy")");
    vary(other.network_salt, R"(the network's "salt")");
    if (other.workload.has_value()) vary(other.workload->salt, R"(the workload's "salt")");
    if (other.random.has_value()) vary(other.random->seed, R"(the random "seed")");
    for (const bool without_defect : {false, true}) {
      if (without_defect && !other.passes_without_defect) break;
      const auto ran = internal::RunAttempt(protocol, other, without_defect, outputs);
      if (!ran.ok() || !DoubtsIn(ran->result.run).empty() ||
          !Disagreement(without_defect ? scenario::Expectation() : other.expect, ran->result)
               .empty()) {
        scenario = std::move(other);
        return salt == 0
                   ? ""
                   : "This was run " + std::to_string(salt + 1) + ". To repeat it, set these to " +
                         std::to_string(salt) + ": " + set + ".";
      }
      ineffective.AddRun(ran->result);
      if (!without_defect) different.insert(ran->result.run.fingerprint);
    }
  }
  return std::to_string(runs) + " runs, " +
         (different.size() == 1 ? "all identical: the file leaves nothing to vary."
                                : std::to_string(different.size()) + " of them different.");
}

// Repeats the run. Without a violation or a failed step, the last events say more, unless they are
// TCP segments.
std::vector<std::string> Explain(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
                                 bool without_defect, const RunOutcome& outcome, bool whole) {
  const std::optional<Violation>& violation = outcome.violation;
  if (!violation.has_value() && !whole && !StepsAreOpaque(protocol.vocabulary())) return {};
  if (internal::TimeInDebuggers().count() > 0) return {};  // it would stop at each breakpoint again
  FindingReport report;
  report.outcome = outcome;
  const auto again = [&](const RunOutputs& outputs) {
    protocol.RunScenario(scenario, without_defect, outputs).status().IgnoreError();
  };
  report.SetTimeline(report::TellRun(outcome, again, {.records_all = whole}));
  if (violation.has_value()) report.rule = RuleOf(violation->invariant, protocol);
  return report.causes.empty() ? std::vector<std::string>() : ExplainOnScreen(report, whole);
}

// Makes one run, with its trace and last events, and writes its verdict into `result`.
absl::StatusOr<internal::Attempt> RunAndJudge(const ProtocolDriver& protocol,
                                              const scenario::Scenario& scenario,
                                              bool without_defect, const ScenarioTrace& trace,
                                              ScenarioFileResult& result, absl::Status& traced) {
  LastEvents events;
  RunOutputs outputs;
  outputs.story = [&](const std::string& line) {
    events.Add(line);
    if (trace.story) result.story.push_back(line);
  };
  if (!without_defect) result.story.clear();
  if (trace.story && without_defect) result.story.emplace_back("without its defect:");
  outputs.command = trace.command;
  outputs.states = trace.states;
  outputs.finds_ineffective_steps = MustHaveEffects(scenario);
  OutputFile trace_file(OutputFile::Unclosed::kIsDropped);
  if (!without_defect && !trace.file.empty()) traced = trace_file.Open(trace.file);
  std::optional<internal::TraceCheck> trace_check;
  if (trace_file.stream() != nullptr)
    outputs.trace = trace_check.emplace(*trace_file.stream(), protocol.vocabulary()).stream();
  auto attempt = internal::RunAttempt(protocol, scenario, without_defect, outputs);
  if (!attempt.ok()) return attempt;
  const ScenarioResult& ran = attempt->result;
  if (!without_defect && traced.ok()) traced = trace_file.Close();
  if (trace_check.has_value() && traced.ok()) traced = trace_check->Finish(trace.file);
  result.failure = Disagreement(without_defect ? scenario::Expectation() : scenario.expect, ran);
  if (!result.failure.empty() && !attempt->beyond.empty()) result.failure += ". " + attempt->beyond;
  result.undecided = ran.run.undecided && ran.stuck.empty();
  if (ran.run.undecided && internal::ExplainsUndecided(ran.run.notes)) {
    result.undecided = true;
    result.failure = "the run is undecided.";
    for (const internal::Caveat& caveat : internal::CaveatsOf(ran.run.notes))
      result.failure += " " + caveat.text;
  }
  result.steps += ran.run.steps;
  ++result.runs;
  result.last_events = result.passed() ? LastEvents() : events;
  result.explanation.clear();
  if (!result.passed())
    result.explanation = Explain(protocol, scenario, without_defect, ran.outcome(), trace.whole);
  if (!result.passed() && without_defect) result.variant = "without its defect";
  return attempt;
}

// Makes a result that has passed so far undecided, if there are `doubts`.
void AddDoubts(const std::vector<internal::Caveat>& doubts, ScenarioFileResult& result) {
  if (!result.passed()) return;
  for (const internal::Caveat& caveat : doubts) {
    result.undecided = true;
    result.failure += (result.failure.empty() ? "" : " ") + caveat.text;
    result.explanation.insert(result.explanation.end(), caveat.advice.begin(), caveat.advice.end());
  }
}

// The same for a run of `scenario`. An undeclared guarantee is explained as if it were declared.
void AddDoubts(const ProtocolDriver& protocol, scenario::Scenario scenario, bool without_defect,
               const RunOutcome& run, const ScenarioTrace& trace, ScenarioFileResult& result) {
  if (!result.passed() || DoubtsIn(run).empty()) return;
  if (!run.undeclared().empty()) {
    scenario.guarantees = scenario.guarantees.With({run.undeclared()});
    const RunOutcome declared =
        protocol.RunScenario(scenario, without_defect, {}).value_or(ScenarioResult()).run;
    if (declared.violation.has_value()) {
      result.explanation = Explain(protocol, scenario, without_defect, declared, trace.whole);
      result.explanation.insert(result.explanation.begin(),
                                internal::HeadlineOf(*declared.violation));
    }
  }
  if (without_defect) result.variant = "without its defect";
  AddDoubts(DoubtsIn(run), result);
}

// Adds what the search has found to `result`, which holds the verdict on the run `ran`.
void AddSearch(const internal::Rechecked& rechecked, const ScenarioResult& ran,
               const ScenarioTrace& trace, ScenarioFileResult& result) {
  const auto command = [&](const std::string& run) {
    return trace.search_command ? trace.search_command(result.file, run) : "run --search " + run;
  };
  result.runs += rechecked.runs;
  if (!rechecked.failing_run.empty()) result.replay_command = command(rechecked.failing_run);
  if (rechecked.is_of_hunt && ran.run.violation.has_value())
    result.found_by_hunt = internal::NameOfKind(*ran.run.violation);
  for (const auto& [signature, runs] : rechecked.old) {
    result.warnings.push_back("Old failure, which the baseline has too, in " +
                              Counted(runs, "run", "runs") + " of the search: " + signature);
  }
  for (const std::string& text : {rechecked.warning, rechecked.doubt}) {
    if (!text.empty()) result.warnings.push_back(text);
  }
  if (rechecked.stale.empty()) {
    const std::string& run =
        rechecked.others.empty() ? rechecked.doubtful_run : rechecked.others.begin()->second;
    if (result.passed() && !run.empty()) result.replay_command = command(run);
    AddDoubts(EvidenceOf(rechecked).caveats, result);
  } else if (ran.run.violation.has_value() || !ran.stuck.empty()) {
    result.warnings.push_back("The file is outdated. " + rechecked.stale);
  } else {
    result.stale = result.undecided = true;
    result.failure = "the test is outdated. " + rechecked.stale;
    result.last_events = {};
    result.explanation.clear();
  }
}

// Any text may be the claim of an assertion, so only a run without that violation shows a mistake.
absl::Status CheckExpectedName(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
                               const RunOutcome& run) {
  const std::string& name = scenario.expect.violation;
  if (scenario.finding.has_value() ||
      (run.violation.has_value() && run.violation->invariant == name))
    return absl::OkStatus();
  if (!internal::HasLostInvariant(protocol, {.invariant = name, .is_assertion = false}))
    return absl::OkStatus();
  std::vector<std::string_view> known;
  for (const InvariantInfo& info : protocol.invariants()) known.push_back(info.name);
  std::string hyphenated = absl::AsciiStrToLower(name);
  std::ranges::replace(hyphenated, ' ', '-');
  const bool is_claim = std::ranges::any_of(name, [](unsigned char c) {
    return !absl::ascii_isalnum(c) && c != '-' && c != '_' && c != '.';
  });
  if (is_claim && std::ranges::count(known, hyphenated) == 0) return absl::OkStatus();
  return WithLine(
      absl::InvalidArgumentError("/expect/violation: there is no invariant '" + name.substr(0, 64) +
                                 "', and no such assertion failed" + Suggestion(hyphenated, known)),
      scenario);
}

// Runs the scenario in `text` and fills in `result`.
absl::Status RunText(const std::string& text, const ProtocolRegistry& protocols,
                     const ScenarioTrace& trace, ScenarioFileResult& result) {
  const auto named = ScenarioProtocol(text);
  if (!named.ok()) return named.status();
  result.is_saved_finding = ParseJson(text, /*comments=*/true)->contains("finding");
  const auto search = internal::ParseSearchChoice(trace.search);
  if (!search.ok()) return search.status();
  const auto found = protocols.Find(*named);
  if (!found.ok()) return WithLine(found.status(), text);
  const ProtocolDriver& protocol = **found;
  const Vocabulary vocabulary = protocol.vocabulary();
  auto scenario = ParseScenario(text, vocabulary);
  if (!scenario.ok()) return scenario.status();
  result.title = scenario->title;
  result.expected_violation = scenario->expect.violation;
  const std::string of_fitting = internal::FitToProtocol(protocol, *scenario);
  const bool must_have_effects = MustHaveEffects(*scenario);
  const bool replays_search = search->run != 0;
  if (replays_search) scenario = internal::RunOfSearch(protocol, *scenario, *search);
  if (!scenario.ok()) return scenario.status();
  internal::IneffectiveSteps ineffective;
  const std::string of_salts =
      trace.runs > 1 ? VarySalts(protocol, trace.runs, *scenario, ineffective) : "";

  absl::Status traced;
  auto attempt = RunAndJudge(protocol, *scenario, false, trace, result, traced);
  if (!attempt.ok()) return attempt.status();
  if (result.is_saved_finding) {
    result.skipped = attempt->result.idle.size();
  } else if (!replays_search) {
    internal::UpdatedText updated = internal::WithFoundValues(*scenario, attempt->result);
    result.updated = std::move(updated.text);
    result.changes = std::move(updated.changes);
  }
  // Trying the ending would stop at each breakpoint again.
  if (internal::TimeInDebuggers().count() > 0) scenario->stops_midway = !ChecksEnding(*scenario);
  internal::Rechecked rechecked;
  if (!replays_search && (trace.runs == 1 || result.passed()))
    rechecked = internal::Recheck(protocol, *scenario, *attempt, search->depth, trace.is_old);
  if (rechecked.failing.has_value()) {
    *scenario = *rechecked.failing;
    attempt = RunAndJudge(protocol, *scenario, false, trace, result, traced);
    if (!attempt.ok()) return attempt.status();
  }
  ScenarioResult& ran = attempt->result;
  if (auto status = CheckExpectedName(protocol, *scenario, ran.run); !status.ok()) return status;
  ineffective.AddRun(ran);
  AddDoubts(protocol, *scenario, false, ran.run, trace, result);
  AddSearch(rechecked, ran, trace, result);
  if (result.passed()) result.not_checked = NotChecked(protocol, ran);
  if (scenario->passes_without_defect && result.passed()) {
    const auto without = RunAndJudge(protocol, *scenario, true, trace, result, traced);
    if (!without.ok()) return without.status();
    AddDoubts(protocol, *scenario, true, without->result.run, trace, result);
    // A step may be there for that run alone.
    ineffective.AddRun(without->result);
    std::erase_if(ran.idle, [&](std::size_t step) {
      return !std::ranges::binary_search(without->result.idle, step);
    });
  }
  // A fix makes some steps impossible, so the note only counts them.
  if (result.is_saved_finding && !result.stale && (replays_search || !rechecked.note.empty())) {
    ran.idle.clear();
    ran.not_reached.clear();
  }
  const auto shown = [&](std::size_t step) {
    return ShowPlaceOfStep(*scenario, step) + " " + ShowStepOf(scenario->steps[step], vocabulary);
  };
  for (const std::size_t step : ran.idle) result.idle.push_back(shown(step));
  for (const std::size_t step : ran.not_reached) result.not_reached.push_back(shown(step));
  if (must_have_effects && result.passed()) ineffective.Report(*scenario, protocol, result);
  for (const std::string& note : {of_salts, of_fitting, rechecked.note}) {
    if (!note.empty() && result.passed()) result.not_checked.push_back(note);
    if (!note.empty() && !result.failure.empty())
      result.failure += (result.failure.ends_with('.') ? " " : ". ") + note;
  }
  return traced;
}

// Like RunText(), but `text` may be a read error. Stores any error in `result`.
void RunRead(const absl::StatusOr<std::string>& text, const ProtocolRegistry& protocols,
             const ScenarioTrace& trace, ScenarioFileResult& result) {
  const auto start = std::chrono::steady_clock::now();
  const auto status = text.ok() ? RunText(*text, protocols, trace, result) : text.status();
  result.error = std::string(status.message());
  result.seconds = std::chrono::steady_clock::now() - start;
}

}  // namespace

ScenarioFileResult RunScenarioFile(const std::string& file, const ProtocolRegistry& protocols,
                                   const ScenarioTrace& trace) {
  ScenarioFileResult result;
  result.file = file;
  RunRead(ReadFile(file), protocols, trace, result);
  return result;
}

namespace {

std::vector<ScenarioFileResult> RunOnThreads(const std::vector<std::string>& files,
                                             const ProtocolRegistry& protocols, unsigned jobs,
                                             const ScenarioTrace& trace) {
  std::vector<ScenarioFileResult> results(files.size());
  std::atomic<std::size_t> next{0};
  std::vector<std::future<void>> threads;  // get() rethrows a thread's exception (bad_alloc)
  for (unsigned i = 0; i < jobs; ++i) {
    threads.push_back(std::async(std::launch::async, [&] {
      for (std::size_t j = next++; j < files.size(); j = next++) {
        results[j] = RunScenarioFile(files[j], protocols, trace);
      }
    }));
  }
  for (std::future<void>& thread : threads) thread.get();
  return results;
}

// Runs one scenario file in a child. If the child dies in a step, a new child skips that step.
class FileInChild {
 public:
  FileInChild(const std::string& file, const ProtocolRegistry& protocols,
              const ScenarioRunOptions& options, const ChildLimits& limits,
              ScenarioFileResult& result)
      : text_(ReadFile(file)),
        protocols_(protocols),
        options_(options),
        limits_(internal::LimitsToJudge(internal::CheckOfFile(text_.value_or("")), limits)),
        result_(result) {
    result_.file = file;
    Start();
  }

  // Returns false once the result is complete.
  bool Watch() {
    if (child_ == nullptr) return false;
    const auto taken = std::chrono::steady_clock::now() - start_;
    const auto working = child_->worked() - (internal::TimeInDebuggers() - debugged_before_);
    if (const std::uint64_t runs = child_->runs(); runs > runs_) {
      runs_ = runs;
      before_run_ = working;
    }
    if (working - before_run_ > options_.timeout) {
      const std::string step = std::to_string(child_->step());
      child_ = nullptr;
      return Fail("it did not end within " + std::to_string(options_.timeout.count()) +
                  " ms; it was at step " + step);
    }
    if (child_->Watch()) return true;
    const auto ended = std::move(child_);
    if (ended->death().has_value()) return StartAgain(*ended->death());
    const auto json = ParseJson(ended->TakeOutput());
    if (!json.ok() || !FromJson(*json, result_).ok())
      return Fail("the child process returned no result");
    result_.seconds = taken;
    return false;
  }

  int out() const { return child_ == nullptr ? -1 : child_->out(); }

 private:
  void Start() {
    auto child = ChildProcess::Start(
        [&](int out) {
          SetFatalSteps(fatal_steps_);
          LimitMemoryGrowth(limits_.memory);
          ScenarioFileResult result;
          result.file = result_.file;
          RunRead(text_, protocols_, options_.trace, result);
          WriteToPipe(out, JsonLine(ToJson(result)));
        },
        limits_, ChildProcess::StandardError::kKept);
    if (child.ok()) {
      child_ = *std::move(child);
      runs_ = 0;
      before_run_ = {};
    } else {
      Fail(std::string(child.status().message()));
    }
  }

  bool StartAgain(const Death& death) {
    if (death.from_outside) return Fail("the process executing the run was " + death.how);
    const FatalStep fatal = death.AsFatalStep(death.run);
    const bool known = std::any_of(fatal_steps_.begin(), fatal_steps_.end(),
                                   [&](const FatalStep& step) { return step.run == fatal.run; });
    if (known || death.run == 0) return Fail("the run could not be repeated: " + fatal.summary);
    fatal_steps_.push_back(fatal);
    Start();
    return child_ != nullptr;
  }

  bool Fail(const std::string& error) {
    result_.error = error;
    result_.seconds = std::chrono::steady_clock::now() - start_;
    return false;
  }

  // Read by the parent, because a pipe can be read only once and a second child may need the text.
  const absl::StatusOr<std::string> text_;
  const ProtocolRegistry& protocols_;
  const ScenarioRunOptions& options_;
  const ChildLimits limits_;
  ScenarioFileResult& result_;
  const std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  const std::chrono::nanoseconds debugged_before_ = internal::TimeInDebuggers();
  std::uint64_t runs_ = 0;
  std::chrono::nanoseconds before_run_{};  // the time that earlier runs took
  std::vector<FatalStep> fatal_steps_;
  std::unique_ptr<ChildProcess> child_;
};

}  // namespace

std::vector<ScenarioFileResult> RunScenarioFiles(const std::vector<std::string>& files,
                                                 const ProtocolRegistry& protocols,
                                                 const ScenarioRunOptions& options,
                                                 const Runner& runner) {
  if (runner.in_process()) {
    // There is one trace file, and events are logged in order.
    const ScenarioTrace& trace = options.trace;
    const bool is_sequential = !trace.file.empty() || trace.story || trace.runs != 1;
    if (!is_sequential) return RunOnThreads(files, protocols, options.jobs, trace);
    std::vector<ScenarioFileResult> results;
    for (const std::string& file : files)
      results.push_back(RunScenarioFile(file, protocols, trace));
    return results;
  }
  std::vector<ScenarioFileResult> results(files.size());
  std::vector<std::unique_ptr<FileInChild>> running;
  for (std::size_t next = 0; next < files.size() || !running.empty();) {
    while (next < files.size() && running.size() < options.jobs) {
      running.push_back(std::make_unique<FileInChild>(files[next], protocols, options,
                                                      *runner.children(), results[next]));
      ++next;
    }
    std::vector<pollfd> readable;
    for (const auto& file : running) readable.push_back({file->out(), POLLIN, 0});
    poll(readable.data(), static_cast<nfds_t>(readable.size()), 20);
    std::erase_if(running, [](const auto& file) { return !file->Watch(); });
  }
  return results;
}

internal::Evidence ScenarioFileResult::evidence() const {
  if (!error.empty()) return {.refused = 1};
  if (undecided) return {.checked = 1, .undecided = 1};
  return {.checked = 1, .violations = failure.empty() ? 0U : 1U};
}

void WriteAsJson(const std::vector<ScenarioFileResult>& results, std::ostream& out) {
  for (const ScenarioFileResult& result : results) {
    Json json = {{"file", result.file}, {"title", result.title}, {"passed", result.passed()}};
    json["result"] = std::string(EnumName(Decide(result.evidence()).result()));
    if (!result.expected_violation.empty()) json["expected_violation"] = result.expected_violation;
    if (!result.error.empty()) json["error"] = result.error;
    if (!result.failure.empty()) json["failure"] = result.failure;
    if (!result.variant.empty()) json["variant"] = result.variant;
    if (!result.idle.empty()) json["idle"] = result.idle;
    if (!result.not_reached.empty()) json["not_reached"] = result.not_reached;
    if (!result.not_checked.empty()) json["not_checked"] = result.not_checked;
    if (!result.warnings.empty()) json["warnings"] = result.warnings;
    if (result.is_saved_finding) json["skipped"] = result.skipped;
    if (!result.found_by_hunt.empty()) json["found_by_hunt"] = result.found_by_hunt;
    if (!result.replay_command.empty()) json["replay"] = result.replay_command;
    if (result.stale) json["stale"] = true;
    if (result.runs > 1) json["runs"] = result.runs;
    json["steps"] = result.steps;
    out << JsonLine(json) << "\n";
  }
}

void WriteAsJunit(const std::vector<ScenarioFileResult>& results, std::string_view suite,
                  std::ostream& out) {
  std::vector<JunitCase> cases;
  for (const ScenarioFileResult& result : results) {
    cases.push_back({result.file, result.title.empty() ? result.file : result.title,
                     result.seconds.count(), result.error + result.failure, result.shown_events()});
    if (!result.replay_command.empty())
      cases.back().details.push_back("Replay: " + result.replay_command);
    for (const std::string& text : result.warnings)
      cases.push_back({result.file, "warning", 0, "", {}, text});
    for (const std::string& text : result.not_checked) {
      cases.push_back({result.file, "not checked", 0, "", {}, text});
    }
  }
  WriteJunit(suite, cases, out);
}

}  // namespace stampede
