#include "stampede/replay/failure_site.h"

#include <algorithm>
#include <map>
#include <set>

#include "absl/container/inlined_vector.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "stampede/replay/same_finding.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

struct SiteStep {
  Cause cause;
  InputKind input{};
  bool is_client = false;
  bool leading = false;
  bool member = false;
  bool recovering = false;
  bool serving = false;
  absl::InlinedVector<std::uint8_t, 8> marks = {};
};

SiteStep SiteStepOf(const StepView& view, const RunControl& run) {
  const bool is_client = view.node.is_client();
  const ReplicaSummary now = is_client ? ReplicaSummary() : run.summaries()[view.node.index()];
  return {view.cause, view.input,     is_client,   now.leading,
          now.member, now.recovering, now.serving, {view.marks.begin(), view.marks.end()}};
}

std::string RoleAndInput(const SiteStep& step, const Vocabulary& words) {
  const std::string input = " in " + TypeOfInput(step.cause.packed_name, words);
  if (step.is_client) return "a client" + input;
  return absl::StrCat(step.leading ? "a leader" : "a replica",
                      step.member ? "" : " outside the group",
                      step.recovering ? " recovering"
                      : step.serving  ? " serving"
                                      : " not serving",
                      input);
}

void AddHandler(std::span<const SiteStep> steps, const Vocabulary& words, FailureSite& site) {
  const SiteStep* step = &steps.back();
  while ((step->is_client || step->input == InputKind::kSynced) && step->cause.step != 0)
    step = &steps[step->cause.step - 1];
  site.handler =
      site.head +
      (step == &steps.back() || step->is_client ? "" : " after " + RoleAndInput(*step, words));
  site.input = TypeOfInput(step->cause.packed_name, words);
  std::set<std::string> marks;
  for (const std::uint8_t mark : step->marks) marks.emplace(words.marks[mark]);
  site.marks.assign(marks.begin(), marks.end());
}

// The types of messages that repeat in the last quarter of the run.
std::string LoopOf(std::span<const SiteStep> steps, const Vocabulary& words) {
  const std::size_t often = std::max<std::size_t>(5, steps.size() / 400);
  std::map<std::string, std::size_t> times;
  std::set<std::string> loop;
  for (const SiteStep& step : steps.last(steps.size() / 4)) {
    const std::string type = TypeOfInput(step.cause.packed_name, words);
    if (step.input == InputKind::kReceive && ++times[type] == often) loop.insert(type);
  }
  return absl::StrJoin(loop, ", ");
}

}  // namespace

bool AreFarApart(const std::vector<std::string>& a, const std::vector<std::string>& b) {
  const auto shared = std::ranges::count_if(
      a, [&b](const std::string& one) { return std::ranges::count(b, one) > 0; });
  return !a.empty() && !b.empty() && 3 * shared < std::ssize(a) + std::ssize(b);
}

// A step of a large run often does something else as well, so `part` may lack some of its marks.
bool IsWithin(const FailureSite& part, const FailureSite& whole) {
  if (!std::ranges::includes(whole.path, part.path)) return false;
  // A smaller run may fail in the handler itself, without waiting for its sync.
  if (whole.head.ends_with(" in sync") && part.head != whole.head) return part.input == whole.input;
  return part.handler == whole.handler && std::ranges::includes(whole.marks, part.marks) &&
         part.marks.empty() == whole.marks.empty();
}

FailureSite SiteOf(const Vocabulary& vocabulary,
                   const std::function<RunOutcome(const RunOutputs&)>& make) {
  std::vector<SiteStep> steps;
  RunOutputs outputs;
  outputs.on_step = [&steps](const StepView& view, const RunControl& run) {
    steps.resize(view.step - 1);  // a run may continue a shared start
    steps.push_back(SiteStepOf(view, run));
  };
  const std::optional<Violation> violation = make(outputs).violation;
  if (!violation.has_value() || violation->step == 0 || violation->step > steps.size()) return {};
  steps.resize(violation->step);
  FailureSite site;
  site.signature = site.head =
      NameOfKind(*violation) + " at " + RoleAndInput(steps.back(), vocabulary);
  const std::string kind =
      violation->kind.empty() || IsClaim(*violation) ? "" : " (" + violation->kind + ")";
  if (StepsAreOpaque(vocabulary)) {
    site.signature += kind;
    return site;
  }
  if (const std::string loop = violation->handler.empty() ? LoopOf(steps, vocabulary) : "";
      !loop.empty()) {
    site.head = NameOfKind(*violation) + " at ";
    site.handler = absl::StrCat(site.head, "a loop of ", loop);
  } else {
    AddHandler(steps, vocabulary, site);
  }
  site.signature = site.handler +
                   (site.marks.empty() ? "" : " [" + absl::StrJoin(site.marks, "; ") + "]") + kind;
  std::map<std::string, std::uint64_t> times;
  for (const SiteStep& step : steps) {
    if (step.input != InputKind::kBoot && step.input != InputKind::kSynced)
      ++times[TypeOfInput(step.cause.packed_name, vocabulary)];
    for (const std::uint8_t mark : step.marks) times.emplace(vocabulary.marks[mark], 0);
  }
  // Most of what a stuck run does is unrelated to its failure.
  for (const auto& [name, count] : times) {
    if (!violation->handler.empty()) site.path.push_back(name);
  }
  site.outline =
      GroupId(SignatureOf(*violation) + absl::StrJoin(times, ",", absl::PairFormatter("=")));
  return site;
}

FailureSite SiteOf(const ProtocolDriver& protocol, const scenario::Scenario& scenario) {
  return SiteOf(protocol.vocabulary(), [&](const RunOutputs& outputs) {
    return protocol.RunScenario(scenario, false, outputs).value_or(ScenarioResult()).run;
  });
}

}  // namespace stampede::internal
