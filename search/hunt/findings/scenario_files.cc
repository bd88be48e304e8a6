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

#include "stampede/core/json.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/files/junit.h"
#include "stampede/hunt/files/output_file.h"
#include "stampede/hunt/process/debuggers.h"
#include "stampede/replay/internal/promise_watch.h"
#include "stampede/replay/internal/verdict.h"
#include "stampede/replay/trace_check.h"
#include "stampede/scenarios/scenario.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {
namespace {

// The file's text with the actual values in its checks and answers; "" if nothing changes.
std::string Updated(scenario::Scenario scenario, const ScenarioResult& result,
                    const Vocabulary& vocabulary, const std::string& schema) {
  bool changed = false;
  for (const auto& [index, found] : result.checked) {
    scenario::Action& action = scenario.steps[index].action;
    auto* const check = std::get_if<scenario::Check>(&action);
    std::string& is =
        check != nullptr ? check->fields : *std::get<scenario::Invoke>(action).answers;
    changed |= is != found;
    is = found;
  }
  return changed ? WriteScenario(scenario, vocabulary, schema) : "";
}

std::string SchemaOf(const std::string& text) {
  const auto json = ParseJson(text, /*comments=*/true);
  return json.ok() && json->contains("$schema") ? (*json)["$schema"].get<std::string>() : "";
}

// A scenario shows what it disables, so only the protocol's own caveats are news.
std::vector<std::string> NotChecked(const ProtocolDriver& protocol, const ScenarioResult& ran) {
  const RunOutcome& outcome = ran.run;
  std::vector<std::string> texts = ran.remarks;
  if (outcome.violation.has_value()) return texts;
  for (const internal::Caveat& caveat : internal::CaveatsOf(protocol)) texts.push_back(caveat.text);
  for (const internal::Caveat& caveat : internal::EvidenceOf(outcome).caveats)
    texts.push_back(caveat.text);
  return texts;
}

// With other binaries or another processor the random bits lead elsewhere. The scenario then gets
// the first of a few salts under which its faults still bring a violation about, if any does.
std::string FitToOtherPrograms(const ProtocolDriver& protocol, scenario::Scenario& scenario) {
  constexpr std::uint64_t kSalts = 5;
  // A bug that needs a write to cross a page shows under one salt in ten.
  constexpr std::uint64_t kMostSalts = 40;
  constexpr std::uint64_t kMostSteps = 75'000;
  const Json stored =
      ParseJson(scenario.options).value_or(Json::object()).value("programs", Json());
  const std::string programs(protocol.vocabulary().programs);
  if (programs.empty() || !stored.is_string() || stored == programs) return "";
  const std::string said =
      "It was recorded with other programs or another processor, so its faults were tried under ";
  const std::string& expected = scenario.expect.violation;
  std::uint64_t tried = 0;
  for (std::uint64_t steps = 0;
       tried < kSalts || (!expected.empty() && tried < kMostSalts && steps < kMostSteps); ++tried) {
    scenario::Scenario other = scenario;
    other.entropy_salt += tried;
    const auto ran = protocol.RunScenario(other, false, {});
    steps += ran.ok() ? ran->run.steps : kMostSteps;
    if (!ran.ok() || !ran->run.violation.has_value()) continue;
    if (!expected.empty() && ran->run.violation->invariant != expected) continue;
    scenario = std::move(other);
    return said + std::to_string(tried + 1) + " of " + std::to_string(std::max(tried + 1, kSalts)) +
           " seeds.";
  }
  return said + std::to_string(tried) + " seeds.";
}

// Runs the scenario under other salts, where it has none. If such a run is not as expected,
// `scenario` becomes it. Returns a sentence about the runs.
std::string VarySalts(const ProtocolDriver& protocol, std::uint64_t runs,
                      scenario::Scenario& scenario) {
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
      const auto ran = protocol.RunScenario(other, without_defect, {});
      if (!ran.ok() ||
          !Disagreement(without_defect ? scenario::Expectation() : other.expect, *ran).empty()) {
        scenario = std::move(other);
        return salt == 0
                   ? ""
                   : "This was run " + std::to_string(salt + 1) + ". To repeat it, set these to " +
                         std::to_string(salt) + ": " + set + ".";
      }
      if (!without_defect) different.insert(ran->run.fingerprint);
    }
  }
  return std::to_string(runs) + " runs, " +
         (different.size() == 1 ? "all alike: the file leaves nothing open."
                                : std::to_string(different.size()) + " of them different.");
}

// Runs the scenario in `text` and fills in `result`.
absl::Status RunText(const std::string& text, const ProtocolRegistry& protocols,
                     const ScenarioTrace& trace, ScenarioFileResult& result) {
  const auto named = ScenarioProtocol(text);
  if (!named.ok()) return named.status();
  const auto protocol = protocols.Find(*named);
  if (!protocol.ok()) return WithLine(protocol.status(), text);
  auto scenario = ParseScenario(text, (*protocol)->vocabulary());
  if (!scenario.ok()) return scenario.status();
  result.title = scenario->title;
  const std::string of_salts = trace.runs > 1 ? VarySalts(**protocol, trace.runs, *scenario)
                                              : FitToOtherPrograms(**protocol, *scenario);

  absl::Status traced;
  for (const bool without_defect : {false, true}) {
    if (without_defect && (!scenario->passes_without_defect || !result.passed())) break;
    LastEvents events;
    RunOutputs outputs;
    outputs.story = [&](const std::string& line) {
      events.Add(line);
      if (trace.story) result.story.push_back(line);
    };
    if (trace.story && without_defect) result.story.emplace_back("without its defect:");
    outputs.command = trace.command;
    outputs.states = trace.states;
    OutputFile trace_file(OutputFile::Unclosed::kIsDropped);
    if (!without_defect && !trace.file.empty()) traced = trace_file.Open(trace.file);
    std::optional<internal::TraceCheck> trace_check;
    if (trace_file.stream() != nullptr)
      outputs.trace = trace_check.emplace(*trace_file.stream(), (*protocol)->vocabulary()).stream();
    internal::PromiseWatch promises(*scenario);
    outputs.observer = &promises;
    const auto ran = (*protocol)->RunScenario(*scenario, without_defect, outputs);
    if (!ran.ok()) return ran.status();
    if (!without_defect && traced.ok()) traced = trace_file.Close();
    if (trace_check.has_value() && traced.ok()) traced = trace_check->Finish(trace.file);
    const scenario::Expectation pass;
    result.failure = Disagreement(without_defect ? pass : scenario->expect, *ran);
    if (const std::string why = result.failure.empty() ? "" : promises.Explain(*ran); !why.empty())
      result.failure += ". " + why;
    result.undecided = ran->run.undecided && ran->stuck.empty();
    if (ran->run.undecided && MayLackCalls((*protocol)->vocabulary()) &&
        ran->run.ending == Ending::kBrief) {
      result.undecided = true;
      result.failure = "the run is undecided.";
      for (const internal::Caveat& caveat : internal::CaveatsOf(**protocol))
        result.failure += " " + caveat.text;
    }
    result.steps += ran->run.steps;
    if (!result.passed()) {
      result.last_events = events;
      if (without_defect) result.variant = "without its defect";
    }
    const auto shown = [&](std::size_t step) {
      return ShowPlaceOfStep(step, scenario->steps[step].line.value) + " " +
             ShowStepOf(scenario->steps[step], (*protocol)->vocabulary());
    };
    if (without_defect) {  // a step may be there for this run alone
      std::set<std::string> idle;
      for (const std::size_t step : ran->idle) idle.insert(shown(step));
      std::erase_if(result.idle, [&idle](const std::string& step) { return !idle.contains(step); });
      continue;
    }
    if (result.passed()) result.not_checked = NotChecked(**protocol, *ran);
    result.expected_violation = scenario->expect.violation;
    result.updated = Updated(*scenario, *ran, (*protocol)->vocabulary(), SchemaOf(text));
    for (const std::size_t step : ran->idle) result.idle.push_back(shown(step));
    for (const std::size_t step : ran->not_reached) result.not_reached.push_back(shown(step));
  }
  if (!of_salts.empty() && result.passed()) result.not_checked.push_back(of_salts);
  if (!of_salts.empty() && !result.failure.empty()) result.failure += ". " + of_salts;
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

std::vector<ScenarioFileResult> RunScenarioFiles(const std::vector<std::string>& files,
                                                 const ProtocolRegistry& protocols, unsigned jobs) {
  std::vector<ScenarioFileResult> results(files.size());
  std::atomic<std::size_t> next{0};
  std::vector<std::future<void>> threads;  // get() rethrows a thread's exception (bad_alloc)
  for (unsigned i = 0; i < jobs; ++i) {
    threads.push_back(std::async(std::launch::async, [&] {
      for (std::size_t j = next++; j < files.size(); j = next++) {
        results[j] = RunScenarioFile(files[j], protocols);
      }
    }));
  }
  for (std::future<void>& thread : threads) thread.get();
  return results;
}

namespace {

// Runs one scenario file in a child. If the child dies in a step, a new child skips that step.
class FileInChild {
 public:
  FileInChild(const std::string& file, const ProtocolRegistry& protocols,
              const ScenarioRunOptions& options, ScenarioFileResult& result)
      : text_(ReadFile(file)), protocols_(protocols), options_(options), result_(result) {
    result_.file = file;
    Start();
  }

  // Returns false once the result is complete.
  bool Watch() {
    if (child_ == nullptr) return false;
    const auto taken = std::chrono::steady_clock::now() - start_;
    if (taken - (internal::TimeInDebuggers() - debugged_before_) > options_.timeout) {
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
          LimitMemoryGrowth(options_.limits.memory);
          ScenarioFileResult result;
          result.file = result_.file;
          RunRead(text_, protocols_, options_.trace, result);
          WriteToPipe(out, JsonLine(ToJson(result)));
        },
        options_.limits, ChildProcess::StandardError::kKept);
    if (child.ok()) {
      child_ = *std::move(child);
    } else {
      Fail(std::string(child.status().message()));
    }
  }

  bool StartAgain(const Death& death) {
    if (death.from_outside) return Fail("the process that makes the run was " + death.how);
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
  ScenarioFileResult& result_;
  const std::chrono::steady_clock::time_point start_ = std::chrono::steady_clock::now();
  const std::chrono::nanoseconds debugged_before_ = internal::TimeInDebuggers();
  std::vector<FatalStep> fatal_steps_;
  std::unique_ptr<ChildProcess> child_;
};

}  // namespace

std::vector<ScenarioFileResult> RunScenarioFilesInChildren(const std::vector<std::string>& files,
                                                           const ProtocolRegistry& protocols,
                                                           const ScenarioRunOptions& options) {
  std::vector<ScenarioFileResult> results(files.size());
  std::vector<std::unique_ptr<FileInChild>> running;
  for (std::size_t next = 0; next < files.size() || !running.empty();) {
    while (next < files.size() && running.size() < options.jobs) {
      running.push_back(
          std::make_unique<FileInChild>(files[next], protocols, options, results[next]));
      ++next;
    }
    std::vector<pollfd> readable;
    for (const auto& file : running) readable.push_back({file->out(), POLLIN, 0});
    poll(readable.data(), static_cast<nfds_t>(readable.size()), 20);
    std::erase_if(running, [](const auto& file) { return !file->Watch(); });
  }
  return results;
}

void WriteAsJson(const std::vector<ScenarioFileResult>& results, std::ostream& out) {
  for (const ScenarioFileResult& result : results) {
    Json json = {{"file", result.file}, {"title", result.title}, {"passed", result.passed()}};
    if (!result.expected_violation.empty()) json["expected_violation"] = result.expected_violation;
    if (!result.error.empty()) json["error"] = result.error;
    if (!result.failure.empty()) json["failure"] = result.failure;
    if (!result.variant.empty()) json["variant"] = result.variant;
    if (!result.idle.empty()) json["idle"] = result.idle;
    if (!result.not_reached.empty()) json["not_reached"] = result.not_reached;
    if (!result.not_checked.empty()) json["not_checked"] = result.not_checked;
    json["steps"] = result.steps;
    out << JsonLine(json) << "\n";
  }
}

void WriteAsJunit(const std::vector<ScenarioFileResult>& results, std::string_view suite,
                  std::ostream& out) {
  std::vector<JunitCase> cases;
  for (const ScenarioFileResult& result : results) {
    cases.push_back({result.file, result.title, result.seconds.count(),
                     result.error + result.failure, result.last_events.lines()});
    for (const std::string& text : result.not_checked) {
      cases.push_back({result.file, "not checked", 0, "", {}, text});
    }
  }
  WriteJunit(suite, cases, out);
}

}  // namespace stampede
