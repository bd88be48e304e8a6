#include "stampede/hunt/baseline/old_failures.h"

#include <algorithm>
#include <iterator>

#include "stampede/hunt/findings/shrink_within.h"

namespace stampede::internal {
namespace {

// A row leaves out the data of a summary without a kind, and of a claim. But that data may be all
// that tells two bugs apart.
bool IsSameFailure(const Violation& one, const Violation& other) {
  return RowOf(one) == RowOf(other) && one.invariant == other.invariant &&
         (!one.kind.empty() || one.summary == other.summary);
}

bool IsAlike(const RunOutcome& run, const Violation& violation) {
  if (!run.violation.has_value()) return false;
  return (run.violation->step == violation.step && run.violation->node == violation.node) ||
         IsSameFailure(*run.violation, violation);
}

BuildRequest RequestToRepeat(const ProtocolDriver& protocol, std::string scenario,
                             const Violation& violation) {
  BuildRequest request = BuildRequest::ToRun(protocol, std::move(scenario));
  request.until_step = 4 * violation.step + 10'000;
  return request;
}

struct Reduced {
  std::string test;  // the text of the reduced run as a saved test; "" if there is none
  std::uint64_t events = 0;
  STAMPEDE_FIELDS(Reduced, test, events)
};

absl::StatusOr<Reduced> ReduceToTest(const ProtocolDriver& protocol,
                                     const scenario::Scenario& failing, const Runner& variants) {
  const auto reduced = ShrinkWithin({.choices = ChoicesOfFile(failing), .only_reduces = true},
                                    protocol, failing, variants);
  if (!reduced.ok()) return reduced.status();
  if (!reduced->test.has_value()) return Reduced();
  return Reduced{WriteScenario(*reduced->test, protocol.vocabulary(), ""), reduced->events};
}

}  // namespace

absl::StatusOr<std::vector<BuildAnswer>> OldFailures::AskAll(std::vector<BuildRequest> requests) {
  const std::lock_guard lock(mutex_);
  std::erase_if(processes_, [](const auto& process) { return !process->is_of_this_process(); });
  const bool asks_for_run = !requests[0].seeds.empty() || !requests[0].scenario.empty();
  absl::Status status;
  while (status.ok() && processes_.size() < requests.size()) {
    auto started = BuildProcess::Start(setup_.baseline);
    status = started.status();
    if (started.ok()) processes_.push_back(*std::move(started));
  }
  const std::size_t asked = status.ok() ? requests.size() : 0;
  for (std::size_t i = 0; i < asked; ++i) {
    requests[i].options = setup_.options;
    processes_[i]->Send(std::move(requests[i]));
  }
  std::vector<BuildAnswer> answers;
  for (std::size_t i = 0; i < asked; ++i) {
    auto answer = processes_[i]->Receive();
    status.Update(answer.status());
    if (answer.ok()) answers.push_back(*std::move(answer));
  }
  if (status.ok()) return answers;
  if (asks_for_run && !absl::IsCancelled(status) && !error_->is_taken.exchange(true))
    std::string(status.message()).copy(error_->text.data(), error_->text.size() - 1);
  return status;
}

absl::StatusOr<BuildAnswer> OldFailures::Ask(BuildRequest request) {
  auto answers = AskAll({std::move(request)});
  if (!answers.ok()) return answers.status();
  return std::move(answers->front());
}

absl::StatusOr<std::vector<RunOutcome>> OldFailures::RunSeeds(const ProtocolDriver& protocol,
                                                              std::span<const std::uint64_t> seeds,
                                                              unsigned jobs) {
  // After a run that ends its process, the whole request is repeated with a process for each run.
  constexpr std::size_t kMaxSeedsOfRequest = 50;
  std::vector<RunOutcome> outcomes;
  while (!seeds.empty()) {
    const std::size_t share = std::min(kMaxSeedsOfRequest, (seeds.size() + jobs - 1) / jobs);
    std::vector<BuildRequest> requests;
    while (requests.size() < jobs && !seeds.empty()) {
      const auto part = seeds.first(std::min(share, seeds.size()));
      requests.push_back(
          {.protocol = std::string(protocol.name()), .seeds = {part.begin(), part.end()}});
      seeds = seeds.subspan(part.size());
    }
    auto answers = AskAll(std::move(requests));
    if (!answers.ok()) return answers.status();
    for (BuildAnswer& answer : *answers)
      std::ranges::move(answer.outcomes, std::back_inserter(outcomes));
  }
  return outcomes;
}

absl::Status OldFailures::error() const {
  return error_->is_taken ? absl::UnavailableError(error_->text.data()) : absl::OkStatus();
}

bool OldFailures::FailsAlike(const ProtocolDriver& protocol, const std::string& scenario,
                             const Violation& violation) {
  const auto answer = Ask(RequestToRepeat(protocol, scenario, violation));
  if (!answer.ok() || !answer->result.run.violation.has_value()) return false;
  return IsAlike(answer->result.run, violation) ||
         RowOf(*answer->result.run.violation) == RowOf(violation);
}

bool OldFailures::FailsSeed(const SeededRuns& runs, const RunOutcome& outcome) {
  const auto there = RunSeeds(runs.protocol(), {&outcome.seed, 1}, 1);
  return there.ok() && IsAlike(there->at(0), *outcome.violation);
}

OldFailures::Examination OldFailures::Examine(const SeededRuns& runs, const RunOutcome& outcome) {
  const ProtocolDriver& protocol = runs.protocol();
  const Violation& violation = *outcome.violation;
  CallOptions call;
  call.known_violation = violation.invariant;
  const auto recorded = runner_.Call(
      [&] {
        scenario::Scenario scenario;
        RunOutputs outputs;
        outputs.scenario = &scenario;
        runs.Record(outcome.seed, outputs);
        return WriteScenario(scenario, protocol.vocabulary(), "");
      },
      call);
  if (!recorded.ok()) return {};
  const auto scenario = ParseScenario(recorded->value, protocol.vocabulary());
  return scenario.ok() ? Examine(protocol, *scenario, violation) : Examination();
}

OldFailures::Examination OldFailures::Examine(const ProtocolDriver& protocol,
                                              const scenario::Scenario& failing,
                                              const Violation& violation) {
  const auto whole =
      Ask(RequestToRepeat(protocol, WriteScenario(failing, protocol.vocabulary(), ""), violation));
  if (!whole.ok()) return {};
  // Writing and parsing the scenario costs far more than its run.
  constexpr std::uint64_t kCostOfScenario = 20;
  const std::uint64_t events = kCostOfScenario * violation.step;
  if (IsAlike(whole->result.run, violation)) return {whole->result.run.violation, events};
  // Any change of timing moves a long run off its bug. A reduced run depends on little else.
  CallOptions call;
  call.stop = setup_.baseline.stop;
  call.known_violation = violation.invariant;
  const auto reduced = runner_.Supervise<Reduced>(
      [&](const Runner& variants) { return ReduceToTest(protocol, failing, variants); }, call);
  if (!reduced.ok() || reduced->test.empty()) return {};
  BuildRequest request = BuildRequest::ToRun(protocol, reduced->test);
  request.searches_for = FailureInAnyBuild(violation);
  const auto answer = Ask(std::move(request));
  if (!answer.ok() || !answer->result.run.violation.has_value()) return {};
  const RunOutcome& there = answer->result.run;
  if (!IsSameFailure(*there.violation, violation)) {  // then the reduced run decides
    const auto test = ParseScenario(reduced->test, protocol.vocabulary());
    if (!test.ok()) return {};
    const RunOutcome here = runner_.RunScenario(protocol, *test, {}).value_or(ScenarioResult()).run;
    if (!here.violation.has_value() || !IsAlike(there, *here.violation)) return {};
  }
  *has_reduced_ = true;
  return {there.violation, events + reduced->events + answer->searched_events};
}

}  // namespace stampede::internal
