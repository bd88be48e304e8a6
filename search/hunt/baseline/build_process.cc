#include "stampede/hunt/baseline/build_process.h"

#include <algorithm>
#include <chrono>
#include <cstring>
#include <poll.h>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "stampede/core/contract/progress.h"
#include "stampede/core/process/run_position.h"
#include "stampede/replay/behavior_difference.h"
#include "stampede/replay/process/result_text.h"
#include "stampede/replay/process/runner.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/trace.h"
#include "stampede/scenarios/internal/finding_json.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/engine/type_numbers.h"

namespace stampede::internal {
namespace {

// Scripts and nodes may print other lines.
constexpr char kAnswerPrefix[] = "stampede-build ";
constexpr char kRunHasDied[] = "died";
// A command may have to compile its program first.
constexpr std::chrono::seconds kTimeToGreet{120};

// Increase the last number when a request or an answer changes.
std::string GreetingOf(const std::string& version) {
  return absl::StrCat(version, " (simulator ", kWorldBehaviour, ", requests 4)");
}

void RemoveUnknownSettings(Json& options, const Json& usual) {
  Json known = Json::object();
  for (const auto& [key, value] : options.items()) {
    if (!usual.contains(key)) continue;
    known[key] = value;
    // An empty default is a map, whose keys are data.
    if (value.is_object() && usual[key].is_object() && usual[key].size() > 1)
      RemoveUnknownSettings(known[key], usual[key]);
  }
  options = std::move(known);
}

// Leaves out the messages, timers, settings, knobs and invariants that only the other build has.
absl::StatusOr<scenario::Scenario> ParseScenarioOfOtherBuild(const std::string& text,
                                                             const ProtocolDriver& protocol) {
  const Vocabulary vocabulary = protocol.vocabulary();
  auto scenario = ParseScenario(text, vocabulary);
  if (auto json = scenario.ok() ? Json() : ParseJson(text).value_or(Json());
      json.contains("steps")) {
    std::vector<std::string> unknown;
    Json steps = Json::array();
    for (Json& step : json["steps"]) {
      if (RemoveUnknownNames(step, vocabulary, unknown)) steps.push_back(std::move(step));
    }
    json["steps"] = std::move(steps);
    scenario = ParseScenario(JsonLine(json), vocabulary);
  }
  if (!scenario.ok()) return scenario;
  Json options = ParseJson(scenario->options).value_or(Json::object());
  RemoveUnknownSettings(options, *ParseJson(protocol.usual_config()));
  scenario->options = JsonLine(options);
  std::erase_if(scenario->knobs, [knobs = protocol.knobs()](const std::string& name) {
    return std::ranges::count(knobs, name) == 0;
  });
  std::erase_if(scenario->disable, [invariants = protocol.invariants()](const std::string& name) {
    return std::ranges::count(invariants, name, &InvariantInfo::name) == 0 && !IsOfExam(name);
  });
  return scenario;
}

class BuildServer {
 public:
  explicit BuildServer(const ServedBuild& build) : build_(build) {}

  absl::StatusOr<BuildAnswer> Answer(const std::string& line) {
    const auto json = ParseJson(line);
    BuildRequest request;
    if (!json.ok() || !FromJson(*json, request).ok())
      return absl::InvalidArgumentError("it got an invalid request");
    if (const std::string key = request.protocol + " " + request.options; key != opened_) {
      auto runs = build_.open(request.protocol, request.options);
      if (!runs.ok()) return runs.status();
      worker_ = (*runs)->NewWorker();
      runs_ = *std::move(runs);
      opened_ = key;
    }
    const Runner careful(build_.limits);
    BuildAnswer answer;
    for (const std::uint64_t seed : request.seeds) {
      auto outcome = request.is_careful ? RunCarefully(seed, careful) : Run(seed);
      if (!outcome.ok()) return outcome.status();
      answer.outcomes.push_back(*std::move(outcome));
    }
    if (request.scenario.empty() && !request.seed_to_record.has_value()) {
      if (request.seeds.empty())
        answer.facts = {build_.id, build_.defect, runs_->protocol().usual_config(), build_.sources};
      return answer;
    }
    if (!request.is_careful) return RunOne(request);
    const auto called = careful.Call([&] { return ResultText(RunOne(request)); });
    if (!called.ok()) return called.status();
    if (!called->death.has_value()) return ReadResult<BuildAnswer>(called->value);
    return absl::UnavailableError(called->death->AsFatalStep(1).summary);
  }

 private:
  absl::StatusOr<RunOutcome> Run(std::uint64_t seed) {
    const ProtocolDriver& protocol = runs_->protocol();
    if (protocol.shares_starts()) {
      const auto text = protocol.CallFromStart(runs_->SpecOf(seed), seed, [&] {
        return ResultText(absl::StatusOr<RunOutcome>(runs_->NewWorker()->Run(seed)));
      });
      if (text.has_value()) return ReadResult<RunOutcome>(*text);
    }
    return worker_->Run(seed);
  }

  absl::StatusOr<RunOutcome> RunCarefully(std::uint64_t seed, const Runner& runner) const {
    auto made = runner.MakeRun(*runs_, seed);
    if (!made.ok()) return made.status();
    return std::move(made->outcome);
  }

  absl::StatusOr<BuildAnswer> RunOne(const BuildRequest& request) const {
    const ProtocolDriver& protocol = runs_->protocol();
    BuildAnswer answer;
    RunOutputs outputs;
    outputs.until_step = request.until_step;
    if (request.wants_fingerprints || request.lines_from != 0) {
      outputs.on_step = [&](const StepView& step, const CheckedRun&) {
        if (request.wants_fingerprints) answer.fingerprints.push_back(step.fingerprint);
        if (request.lines_from != 0 && step.step >= request.lines_from)
          answer.lines.push_back(LineToCompare(step));
      };
    }
    if (request.seed_to_record.has_value()) {
      scenario::Scenario recorded;
      if (!outputs.on_step) outputs.scenario = &recorded;
      answer.result.run = runs_->Record(*request.seed_to_record, outputs);
      if (!outputs.on_step) answer.scenario = WriteScenario(recorded, protocol.vocabulary(), "");
      return answer;
    }
    auto scenario = ParseScenarioOfOtherBuild(request.scenario, protocol);
    if (!scenario.ok()) return BuildAnswer{.misfit = std::string(scenario.status().message())};
    scenario->defect = build_.defect;
    const BorrowedTypeNumbers numbers(protocol.vocabulary(), request.messages, request.timers);
    if (!request.searches_for.empty())
      answer.searched_events = MoveToFailure(request.searches_for, *scenario);
    const auto run = [&]() -> absl::StatusOr<BuildAnswer> {
      // A saved finding that skips steps may leave the fault model, which proves nothing.
      auto attempt = RunAttempt(protocol, *scenario, false, outputs);
      if (!attempt.ok()) return BuildAnswer{.misfit = std::string(attempt.status().message())};
      answer.result = std::move(attempt->result);
      return std::move(answer);
    };
    if (outputs.on_step) return run();
    return ReadResult<BuildAnswer>(
        Runner().KeepingStart(protocol, *scenario, [&] { return ResultText(run()); }));
  }

  // Searches near a saved finding, as `run --search near` does. Returns about how many events that
  // took.
  std::uint64_t MoveToFailure(const std::string& failure, scenario::Scenario& saved) const {
    const ProtocolDriver& protocol = runs_->protocol();
    saved.expect = {};
    const auto first = RunAttempt(protocol, saved);
    if (!first.ok()) return 0;
    const auto is_another = [&](const auto&, const auto&, const Violation& violation) {
      return FailureInAnyBuild(violation) != failure;
    };
    Rechecked searched = Recheck(protocol, saved, *first, SearchChoice::Depth::kNear, is_another);
    if (searched.failing.has_value()) saved = *std::move(searched.failing);
    return searched.runs * first->result.run.steps;
  }

  const ServedBuild& build_;
  std::string opened_;  // the protocol and the options of `runs_`
  std::shared_ptr<const SeededRuns> runs_;
  std::unique_ptr<RunWorker> worker_;
};

std::string NameOfFailure(const Violation& violation, bool keeps_line) {
  const std::string location(LocationOf(violation));
  if (location.empty()) return SignatureOf(violation);
  const std::string head = FailureWithoutLocation(violation);
  const std::size_t colon = location.find(':');
  const std::size_t function = location.find(" in ", colon);
  if (function == location.npos)
    return head + "at " + (keeps_line ? location : location.substr(0, colon));
  const std::string frame = location + ": ";
  std::string code;
  for (const std::string& detail : violation.details) {
    if (const std::size_t at = detail.find(frame); at != std::string::npos)
      code = detail.substr(at + frame.size());
  }
  if (code.empty() && keeps_line) return head + "at " + location;
  return head + location.substr(function + 1) + ": " +
         (code.empty() ? WithoutData(violation.summary) : code);
}

}  // namespace

std::string FailureWithoutLocation(const Violation& violation) {
  const std::size_t size = LocationOf(violation).size();
  if (size == 0) return "";
  const std::string& kind = violation.kind;
  return NameOfKind(violation) + ": " + kind.substr(0, kind.size() - size - std::strlen("at "));
}

std::string FailureInAnyBuild(const std::optional<Violation>& violation) {
  return violation.has_value() ? NameOfFailure(*violation, /*keeps_line=*/false) : "";
}

std::string RowOf(const Violation& violation) {
  return NameOfFailure(violation, /*keeps_line=*/true);
}

BuildRequest BuildRequest::ToRun(const ProtocolDriver& protocol, std::string scenario) {
  const Vocabulary vocabulary = protocol.vocabulary();
  return {.protocol = std::string(protocol.name()),
          .scenario = std::move(scenario),
          .messages = {vocabulary.messages.begin(), vocabulary.messages.end()},
          .timers = {vocabulary.timers.begin(), vocabulary.timers.end()}};
}

void ServeBuild(const ServedBuild& build, int in, int out) {
  LineServer lines(in, out);
  const auto send = [&lines](const std::string& text) {
    return lines.Send(absl::StrCat("\n", kAnswerPrefix, text));
  };
  LetChildrenPrintToError(false);
  const auto serve = [&] {
    BuildServer server(build);
    // A request is sent only after the previous answer, so a child that dies takes no other along.
    while (const auto request = lines.Receive()) {
      NoteSearching();
      BoundKeptStandardError();
      LimitMemoryGrowth(build.limits.memory);
      if (!send(ResultText(server.Answer(*request)))) break;
    }
    return std::string();
  };
  // One child makes all runs, until one of them ends it. That request then comes again.
  for (std::string news = GreetingOf(build.version); send(news); news = kRunHasDied) {
    auto child = ChildProcess::Start([&](int) { serve(); }, build.limits,
                                     ChildProcess::StandardError::kKept);
    if (!child.ok()) return;
    while ((*child)->Watch()) {
      pollfd readable{(*child)->out(), POLLIN, 0};
      poll(&readable, 1, 50);
    }
    if (!(*child)->death().has_value()) return;
  }
}

absl::StatusOr<std::unique_ptr<BuildProcess>> BuildProcess::Start(const Command& command) {
  const std::string line =
      absl::StrCat(absl::StripAsciiWhitespace(command.shell), " ", command.arguments);
  auto spawned = LineProcess::Spawn(
      {.path = "/bin/sh", .arguments = {"sh", "-c", line}, .keeps_errors = true});
  if (!spawned.ok()) return spawned.status();
  std::unique_ptr<BuildProcess> process(new BuildProcess(*std::move(spawned), command.stop));
  const auto greeting = process->ReadLine(kAnswerPrefix, kTimeToGreet);
  const std::string own = GreetingOf(command.version);
  if (greeting.ok() && *greeting == own) return process;
  if (greeting.ok()) {
    return absl::FailedPreconditionError(absl::StrCat("the baseline was built with Stampede ",
                                                      *greeting, ", and this program with ", own));
  }
  if (!absl::IsUnavailable(greeting.status())) return greeting.status();
  return absl::UnavailableError(absl::StrCat(greeting.status().message(),
                                             "\nThe command must take Stampede's arguments, as "
                                             "`stampede --node 'python3 old/node.py'` does"));
}

absl::StatusOr<std::unique_ptr<BuildProcess>> BuildProcess::Fork(const ServedBuild& build,
                                                                 std::function<bool()> stop) {
  auto forked = LineProcess::Fork([&](int channel) { ServeBuild(build, channel, channel); });
  if (!forked.ok()) return forked.status();
  std::unique_ptr<BuildProcess> process(new BuildProcess(*std::move(forked), std::move(stop)));
  if (const auto greeting = process->ReadLine(kAnswerPrefix); !greeting.ok())
    return greeting.status();
  return process;
}

void BuildProcess::Send(BuildRequest request) {
  request_ = std::move(request);
  if (failure_.ok()) process_->Send(JsonLine(ToJson(request_)));
}

absl::StatusOr<BuildAnswer> BuildProcess::Receive() {
  const auto line = ReadLine(kAnswerPrefix);
  if (!line.ok()) return line.status();
  if (*line != kRunHasDied) return ReadResult<BuildAnswer>(*line);
  if (request_.is_careful) return Fail("it crashed outside of a run");
  request_.is_careful = true;
  return Ask(request_);
}

// Returns the rest of the next line that has `prefix`.
absl::StatusOr<std::string> BuildProcess::ReadLine(const std::string& prefix,
                                                   std::optional<std::chrono::seconds> limit) {
  const auto deadline = std::chrono::steady_clock::now() + limit.value_or(std::chrono::seconds());
  while (failure_.ok()) {
    const auto line = process_->Receive(limit, stop_);
    if (absl::IsAborted(line.status()))
      return Fail(absl::StrCat(line.status().message(), " without an answer"));
    const std::size_t at = line.ok() ? line->find(prefix) : std::string::npos;
    if (at != std::string::npos) return line->substr(at + prefix.size());
    failure_ = line.status();
    // Other lines must not put the limit off.
    if (limit.has_value() && std::chrono::steady_clock::now() > deadline)
      failure_ =
          absl::DeadlineExceededError(absl::StrCat("it did not answer in ", limit->count(), " s"));
  }
  return failure_;
}

// Ends the process, and returns the error that all later requests get.
absl::Status BuildProcess::Fail(const std::string& how) {
  process_->End();
  std::string text = how;
  for (const absl::string_view line : absl::StrSplit(process_->Said(), '\n', absl::SkipEmpty()))
    absl::StrAppend(&text, "\n  | ", line);
  return failure_ = absl::UnavailableError(text);
}

}  // namespace stampede::internal
