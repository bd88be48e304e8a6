// Decides whether a stored finding still applies.
//
// A run that passes proves little: the code may have changed so that the steps just miss the bug.
// So the verdict rests on a search, every time. A run that fails within the fault model is a real
// failure, however it was found. Nothing is remembered, so no passing run can weaken a test.
#include <algorithm>
#include <array>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "stampede/core/process/run_position.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/node_language.h"
#include "stampede/core/values/visit.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/internal/promise_watch.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/replay/process/runner.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/replay/regression/search.h"
#include "stampede/replay/regression/stored_check.h"
#include "stampede/replay/same_finding.h"
#include "stampede/replay/shrink/reduce/scenario_edits.h"
#include "stampede/replay/shrink/reduce/scenario_faults.h"
#include "stampede/sim/caveat_kind.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

constexpr std::uint64_t kMinRunsOfStage = 3;

// Counts, so that a busy machine gives the same verdict. A stage ends at the first that it reaches.
struct SearchLimits {
  std::uint64_t runs = 0;
  std::uint64_t steps = 0;
};

struct SearchStage {
  const char* name;            // in the name of a run
  const char* plural;          // what its runs are
  decltype(&Variations) open;  // null for the hunt
  SearchLimits in_process;
  SearchLimits external;
  SearchLimits binaries;

  SearchLimits LimitsFor(const ProtocolDriver& protocol) const {
    if (RunsAreSlow(protocol.vocabulary())) return binaries;
    return NodesAreExternal() ? external : in_process;
  }
};

// clang-format off
constexpr std::array<SearchStage, 4> kSearchStages = {{
    {"aimed",     "aimed faults",         AimedFaults, {},                 {},            {40, 40'000}},
    {"variation", "variations",           Variations,  {2'000, 300'000},   {400, 40'000}, {20, 20'000}},
    {"exchange",  "exchanges of nodes",   Exchanges,   {1'000, 100'000},   {150, 15'000}, {6, 6'000}},
    {"hunt",      "runs of a short hunt", nullptr,     {5'000, 1'500'000}, {300, 60'000}, {30, 40'000}}}};
// clang-format on

bool IsRequiredFault(const scenario::Step& step, const Vocabulary& vocabulary) {
  return !step.is_optional && scenario::edits::IsFault(step.action, vocabulary);
}

// What the search needs to know of most runs. A fork of a shared start returns it as JSON.
struct SearchedRun {
  std::uint64_t steps = 0;
  std::string violation;  // see NameOfKind()
  bool is_undecided = false;
  bool has_fault = false;    // a fault step took effect
  bool is_whole = false;     // it passed, and all steps took effect
  bool is_doubtful = false;  // see DoubtsOfRun()
  STAMPEDE_FIELDS(SearchedRun, steps, violation, is_undecided, has_fault, is_whole, is_doubtful)
};

// The signs of a bug in a run without a violation. A check that only gave up is none.
std::vector<Caveat> DoubtsOfRun(const RunOutcome& run) {
  if (run.violation.has_value()) return {};
  return run.ending == Ending::kExcused ? EvidenceOf(run).caveats : DoubtsOf(run.notes);
}

SearchedRun SummarizeRun(const RunOutcome& run) {
  return {.steps = run.steps,
          .violation = run.violation.has_value() ? NameOfKind(*run.violation) : "",
          .is_undecided = run.undecided,
          .is_doubtful = !DoubtsOfRun(run).empty()};
}

SearchedRun SummarizeRun(const scenario::Scenario& scenario, const ScenarioResult& result,
                         const Vocabulary& vocabulary) {
  SearchedRun summary = SummarizeRun(result.run);
  for (std::size_t i = 0; i < scenario.steps.size() && !summary.has_fault; ++i) {
    summary.has_fault = IsRequiredFault(scenario.steps[i], vocabulary) &&
                        !std::ranges::binary_search(result.idle, i) &&
                        !std::ranges::binary_search(result.not_reached, i);
  }
  summary.is_whole =
      std::ranges::all_of(result.idle,
                          [&](std::size_t i) { return scenario.steps[i].is_optional; }) &&
      Disagreement({}, result).empty();
  return summary;
}

struct StageRuns {
  NumberedScenarios scenario;
  std::function<SearchedRun(std::uint64_t)> run;
};

// A variation that makes more than `max_steps` is cut short.
absl::StatusOr<StageRuns> OpenStage(const SearchStage& stage, const ProtocolDriver& protocol,
                                    const scenario::Scenario& saved, std::uint64_t max_steps) {
  // Starting a database takes as long as ten runs, so each run forks the shared start.
  const auto keeping_start = [&protocol, &saved](const auto& run) {
    if (!protocol.shares_starts()) return run();
    const std::string text =
        Runner().KeepingStart(protocol, saved, [&] { return JsonLine(ToJson(run())); });
    SearchedRun summary;
    if (!FromJson(ParseJson(text).value_or(Json()), summary).ok()) summary.is_undecided = true;
    return summary;
  };
  if (stage.open == nullptr) {
    if (!saved.finding.has_value() || !saved.expect.violation.empty())
      return absl::UnavailableError("another bug could pass for the expected one");
    const auto hunt = ShortHunt::Open(protocol, saved);
    if (!hunt.ok()) return hunt.status();
    return StageRuns{[hunt](std::uint64_t number) { return hunt->Record(number); },
                     [hunt, keeping_start](std::uint64_t number) {
                       return keeping_start([&] { return SummarizeRun(hunt->Run(number)); });
                     }};
  }
  // Without a fault model to stay within, other steps could break correct code.
  if (saved.served) return absl::UnavailableError("the file is the run of a real cluster");
  if (saved.finding.has_value() && saved.finding->is_beyond_fault_model)
    return absl::UnavailableError("the finding is outside the fault model");
  auto opened = stage.open(protocol, saved);
  if (!opened.ok()) return opened.status();
  const auto shared = std::make_shared<NumberedScenarios>(*std::move(opened));
  const auto run = [=, &protocol](std::uint64_t number) {
    const scenario::Scenario other = (*shared)(number);
    return keeping_start([&] {
      RunOutputs outputs;
      outputs.until_step = max_steps;
      const auto result = protocol.RunScenario(other, false, outputs);
      return result.ok() ? SummarizeRun(other, *result, protocol.vocabulary())
                         : SearchedRun{0, "", true};
    });
  };
  return StageRuns{[shared](std::uint64_t number) { return (*shared)(number); }, run};
}

bool HasOtherPrograms(const ProtocolDriver& protocol, const scenario::Scenario& scenario) {
  const Json stored =
      ParseJson(scenario.options).value_or(Json::object()).value("programs", Json());
  const std::string programs(protocol.vocabulary().programs);
  return !programs.empty() && stored.is_string() && stored != programs;
}

// A strict scenario of binaries. With other programs or another processor the random bits lead
// elsewhere, so it gets the first salt under which its faults still cause a violation.
Rechecked TryOtherSalts(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
                        const Attempt& first) {
  // A bug that needs a write to cross a page shows under one salt in ten.
  constexpr SearchLimits kLimits = {40, 75'000};
  constexpr std::uint64_t kMinSalts = 5;
  const std::string& expected = scenario.expect.violation;
  Rechecked rechecked;
  rechecked.note =
      "It was recorded with different programs or on a different CPU, so its faults were tried "
      "under ";
  scenario::Scenario other = scenario;
  RunOutcome run = first.result.run;
  for (std::uint64_t steps = run.steps;; steps += run.steps, ++rechecked.runs) {
    const std::uint64_t tried = rechecked.runs + 1;
    if (run.violation.has_value() && (expected.empty() || run.violation->invariant == expected)) {
      if (tried > 1) rechecked.failing = std::move(other);
      absl::StrAppend(&rechecked.note, tried, " of ", std::max(tried, kMinSalts), " seeds.");
      return rechecked;
    }
    if (tried >= kMinSalts &&
        (expected.empty() || tried >= kLimits.runs || steps >= kLimits.steps)) {
      absl::StrAppend(&rechecked.note, tried, " seeds.");
      return rechecked;
    }
    ++other.entropy_salt;
    run = protocol.RunScenario(other, false, {}).value_or(ScenarioResult()).run;
  }
}

class Rechecker {
 public:
  Rechecker(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
            const Attempt& first, const IsOldFailure& is_old)
      : protocol_(protocol), scenario_(scenario), first_(first), is_old_(is_old) {
    if (is_saved() && !HasLostInvariant(protocol, CheckOf(scenario)))
      wanted_ = scenario.finding->violation;
    Note(SummarizeRun(scenario, first.result, protocol.vocabulary()));
    has_whole_run_ &= !first.is_excused;
    rechecked_.stale = UnknownNamesOf(protocol, scenario);
  }

  Rechecked Run(SearchChoice::Depth depth) && {
    if (IsDecided()) return std::move(rechecked_);
    for (const SearchStage& stage : kSearchStages) {
      const bool is_hunt = stage.open == nullptr;
      if (stage.LimitsFor(protocol_).runs == 0 || (!is_saved() && stage.open != Variations))
        continue;
      if (depth < (is_hunt ? SearchChoice::Depth::kFull : SearchChoice::Depth::kNear)) {
        left_out_["--search is not full"].emplace_back(stage.plural);
      } else if (Search(stage)) {
        rechecked_.is_of_hunt = is_hunt;
        rechecked_.note =
            is_hunt
                ? "The saved steps pass, but a short hunt with their fault types fails. The bug is "
                  "back, or this is another bug."
                : absl::StrCat(
                      "The steps as written do not show the violation, but a search among ",
                      stage.plural, " does.");
        return std::move(rechecked_);
      }
    }
    rechecked_.note = Summary();
    if (rechecked_.stale.empty() && depth != SearchChoice::Depth::kNone) {
      // A compiler may inline a stalled function, and a stripped program has none to name. The hunt
      // has stalled other sites, so such a test goes on working.
      const bool is_covered = has_hunted_ && FaultsOf(scenario_).contains("stall");
      (is_covered ? rechecked_.warning : rechecked_.stale) = WhyStepsDoNotFit();
    }
    return std::move(rechecked_);
  }

 private:
  bool is_saved() const { return scenario_.finding.has_value(); }
  bool expects_violation() const { return !scenario_.expect.violation.empty(); }

  bool IsDecided() const {
    const ScenarioResult& result = first_.result;
    if (result.run.undecided || !result.stuck.empty()) return true;
    if (expects_violation()) return Disagreement(scenario_.expect, result).empty();
    return result.run.violation.has_value() ||
           (!is_saved() && has_whole_run_ && rechecked_.stale.empty());
  }

  void Note(const SearchedRun& run) {
    has_fault_ |= run.has_fault;
    has_whole_run_ |= run.is_whole;
    undecided_ += run.is_undecided ? 1 : 0;
  }

  // Returns whether the stage has found the bug.
  bool Search(const SearchStage& stage) {
    const SearchLimits limits = stage.LimitsFor(protocol_);
    const auto runs = OpenStage(stage, protocol_, scenario_,
                                std::max(limits.steps, 10 * first_.result.run.steps));
    if (!runs.ok()) {
      left_out_[std::string(runs.status().message())].emplace_back(stage.plural);
      return false;
    }
    // After each run that ends the process, the whole search is repeated up to that run.
    constexpr int kMaxFatalRuns = 2;
    int fatal_runs = 0;
    std::uint64_t number = 0;
    for (std::uint64_t steps = 0;
         fatal_runs < kMaxFatalRuns &&
         (number < kMinRunsOfStage || (number < limits.runs && steps < limits.steps));) {
      const SearchedRun run = runs->run(++number);
      Note(run);
      ++rechecked_.runs;
      steps += run.steps;
      fatal_runs += IsFatal(run.violation) ? 1 : 0;
      const bool is_news = !run.violation.empty() &&
                           (run.violation == wanted_ || !rechecked_.others.contains(run.violation));
      if (is_news && ShowsBug(runs->scenario(number), absl::StrCat(stage.name, ":", number)))
        return true;
      if (run.is_doubtful && rechecked_.doubts.empty() && DoubtsOfRun(first_.result.run).empty())
        NoteDoubts(runs->scenario(number), absl::StrCat(stage.name, ":", number));
    }
    has_hunted_ = stage.open == nullptr;
    searched_.push_back(absl::StrCat(
        number, " ", stage.plural,
        fatal_runs == kMaxFatalRuns ? " (cut short by runs that crashed or hung)" : ""));
    return false;
  }

  // Repeats a run that failed, this time watching the fault model.
  bool ShowsBug(scenario::Scenario other, const std::string& name) {
    const auto run = RunAttempt(protocol_, other);
    if (!run.ok() || !run->result.run.violation.has_value()) {
      ++(run.ok() && run->is_excused ? excused_ : undecided_);
      return false;
    }
    const Violation& violation = *run->result.run.violation;
    const std::string kind = NameOfKind(violation);
    const bool is_other = expects_violation() ? !Disagreement(scenario_.expect, run->result).empty()
                                              : !wanted_.empty() && kind != wanted_;
    if (is_old_ && is_saved() && (is_other || !expects_violation()) &&
        is_old_(protocol_, other, violation)) {
      ++rechecked_.old[SignatureOf(violation)];
      return false;
    }
    if (is_other) {
      rechecked_.others.emplace(kind, name);
      return false;
    }
    rechecked_.failing = std::move(other);
    rechecked_.failing_run = name;
    return true;
  }

  void NoteDoubts(const scenario::Scenario& other, const std::string& name) {
    rechecked_.doubts = DoubtsOfRun(RunAttempt(protocol_, other).value_or(Attempt()).result.run);
    if (!rechecked_.doubts.empty()) rechecked_.doubtful_run = name;
  }

  std::string Summary() const {
    std::string text = absl::StrCat(
        "Skipped ", first_.result.idle.size(), " of ", scenario_.steps.size(),
        scenario_.flexible->unknown_names.empty() ? " steps."
                                                  : " steps, besides those with unknown names.");
    for (const MessageLie& lie : scenario_.byzantine.lies) {
      if (std::ranges::count(first_.result.run.lies, lie) == 0)
        absl::StrAppend(&text, " The lie in ", lie.Link(), " was never told.");
    }
    if (!searched_.empty())
      absl::StrAppend(&text, " Searched ", absl::StrJoin(searched_, ", "), ".");
    for (const auto& [why, stages] : left_out_)
      absl::StrAppend(&text, " Left out: ", absl::StrJoin(stages, ", "), " (", why, ").");
    if (undecided_ > 0) absl::StrAppend(&text, " Undecided runs: ", undecided_, ".");
    if (excused_ > 0)
      absl::StrAppend(
          &text, " Runs that failed outside the fault model, and do not count: ", excused_, ".");
    if (first_.is_excused) text += " A violation was not counted. " + first_.beyond;
    return text;
  }

  std::string WhyStepsDoNotFit() const {
    if (const auto& fields = first_.result.run.unknown_fields; !fields.empty()) {
      return absl::StrCat("A lie names the field '", absl::StrJoin(fields, "' and '"),
                          "', which does not exist. Rename it in the file, or remove the lie.");
    }
    if (!is_saved()) {
      return has_whole_run_ || expects_violation() ? ""
                                                   : "In no variation did all steps take effect. "
                                                     "Correct or remove those that had none.";
    }
    const Vocabulary vocabulary = protocol_.vocabulary();
    const auto fault = std::ranges::find_if(scenario_.steps, [&](const scenario::Step& step) {
      return IsRequiredFault(step, vocabulary);
    });
    if (has_fault_ || fault == scenario_.steps.end()) return "";
    return "None of its faults can be injected, such as " + ShowStepOf(*fault, vocabulary) +
           ". Change them to name what the code does now, or remove the test if that code is gone.";
  }

  const ProtocolDriver& protocol_;
  const scenario::Scenario& scenario_;
  const Attempt& first_;
  const IsOldFailure& is_old_;
  std::string wanted_;  // the violation that fails the test; empty: any
  bool has_fault_ = false;
  bool has_hunted_ = false;
  bool has_whole_run_ = false;
  std::uint64_t undecided_ = 0;
  std::uint64_t excused_ = 0;
  std::vector<std::string> searched_;
  std::map<std::string, std::vector<std::string>> left_out_;  // stages, by the reason
  Rechecked rechecked_;
};

// Repeats a passing run that has ended early with the usual ending, if its file asks for that.
void TryEnding(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
               const ScenarioResult& ran, Rechecked& rechecked) {
  if ((scenario.is_strict && !scenario.tries_ending) || scenario.stops_midway.has_value() ||
      scenario.finding.has_value() || !scenario.expect.violation.empty() ||
      ran.open_at_end.empty() || ran.ran_on || !Disagreement(scenario.expect, ran).empty())
    return;
  scenario::Scenario longer = scenario;
  longer.stops_midway = false;
  const RunOutcome run = RunAttempt(protocol, longer).value_or(Attempt()).result.run;
  const std::optional<Violation>& violation = run.violation;
  if (scenario.is_strict && DoubtsOfRun(ran.run).empty()) rechecked.doubts = DoubtsOfRun(run);
  if (!violation.has_value()) return;
  const std::string text = "The file ends while " + ran.open_at_end +
                           ", and if the run goes on, it violates " + violation->invariant +
                           R"(. "stops_midway": false shows it, and true accepts the ending.)";
  (scenario.is_strict ? rechecked.note : rechecked.warning) = text;
  if (scenario.is_strict) rechecked.failing = std::move(longer);
}

// Adds the reasons why the check that found the failure may not have judged these runs.
void AddDoubts(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
               Rechecked& rechecked) {
  const StoredCheck check = CheckOf(scenario);
  if (rechecked.stale.empty()) rechecked.stale = WhyCheckIsOff(protocol, check);
  if (const std::string doubt = DoubtAboutLimit(check); !doubt.empty())
    rechecked.doubt = doubt + R"( Otherwise add "limits": {} to the scenario.)";
}

}  // namespace

absl::StatusOr<SearchChoice> ParseSearchChoice(const std::string& text) {
  if (text == "none") return SearchChoice{SearchChoice::Depth::kNone};
  if (text == "near") return SearchChoice{SearchChoice::Depth::kNear};
  if (text == "full") return SearchChoice{SearchChoice::Depth::kFull};
  for (std::size_t stage = 0; stage < kSearchStages.size(); ++stage) {
    const std::string prefix = absl::StrCat(kSearchStages[stage].name, ":");
    if (std::uint32_t run = 0;
        text.starts_with(prefix) && absl::SimpleAtoi(text.substr(prefix.size()), &run) && run > 0)
      return SearchChoice{SearchChoice::Depth::kNone, stage, run};
  }
  return absl::InvalidArgumentError("expected none, near, full, or a run such as hunt:17, not '" +
                                    text.substr(0, 64) + "'");
}

absl::StatusOr<scenario::Scenario> RunOfSearch(const ProtocolDriver& protocol,
                                               const scenario::Scenario& saved,
                                               const SearchChoice& choice) {
  const SearchStage& stage = kSearchStages[choice.stage];
  const std::string refusal = absl::StrCat("--search: this file gets no ", stage.plural);
  if (!saved.flexible.has_value() || stage.LimitsFor(protocol).runs == 0)
    return absl::InvalidArgumentError(refusal);
  RunOutputs outputs;
  outputs.until_step = 0;  // only to see that the file fits the protocol
  if (const auto begun = protocol.RunScenario(saved, false, outputs); !begun.ok())
    return begun.status();
  const auto runs = OpenStage(stage, protocol, saved, 0);
  if (!runs.ok())
    return absl::InvalidArgumentError(absl::StrCat(refusal, ": ", runs.status().message()));
  return runs->scenario(choice.run);
}

namespace {

void SetAsideUnknownInvariants(const ProtocolDriver& protocol, scenario::Scenario& scenario) {
  if (!scenario.finding.has_value() || !scenario.flexible.has_value() || scenario.disable.empty())
    return;
  auto spec = SpecOfScenario(protocol, scenario);
  if (!spec.ok()) return;
  std::erase_if(scenario.disable, [&](const std::string& name) {
    if (std::ranges::count(protocol.invariants(), name, &InvariantInfo::name) > 0) return false;
    spec->disabled = {name};  // such as a part of the exam
    if (protocol.Begin(*spec, {0, std::make_unique<QuietAdversary>(), nullptr, nullptr}, "").ok())
      return false;
    scenario.flexible->unknown_names.push_back(name);
    return true;
  });
}

bool IsOfOwnResponse(const scenario::Scenario& scenario, const Violation& violation) {
  return !scenario.workload.has_value() && violation.node.is_client() &&
         !IsOfLiveness(violation.invariant);
}

// Whether the file has faults that end, after which replicas must catch up by themselves.
bool AsksForRecovery(const scenario::Scenario& scenario) {
  const auto ends_a_fault = []<class Action>([[maybe_unused]] const Action& action) {
    if constexpr (std::is_same_v<Action, scenario::Inject> ||
                  std::is_same_v<Action, scenario::Crash> ||
                  std::is_same_v<Action, scenario::OnMessages>) {
      return action.span.has_value();
    } else {
      return std::is_same_v<Action, scenario::Heal> || std::is_same_v<Action, scenario::Settle> ||
             std::is_same_v<Action, scenario::Resume> ||
             std::is_same_v<Action, scenario::EndRule> ||
             std::is_same_v<Action, scenario::Restart> || std::is_same_v<Action, scenario::Upgrade>;
    }
  };
  return scenario.random.has_value() ||
         std::ranges::any_of(scenario.steps, [&](const scenario::Step& step) {
           return internal::Visit(ends_a_fault, step.action);
         });
}

// Why a violation after the last step does not count; empty if it does.
std::string ExcuseAfterSteps(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
                             const Violation& violation, const std::string& beyond,
                             RunNotes& notes) {
  // A response belongs to the step that invoked its operation, however late it comes.
  if (!scenario.expect.violation.empty() || IsOfOwnResponse(scenario, violation)) return "";
  if (!beyond.empty()) return beyond;
  // Some correct systems repair a lost message only with the next request.
  constexpr Guarantee kIdle = Guarantee::kConvergesWhenIdle;
  if (violation.invariant != "convergence" || AsksForRecovery(scenario)) return "";
  const GuaranteeWatch guarantees(protocol.guarantees().With(scenario.guarantees));
  if (guarantees.Declares(kIdle)) return "";
  if (guarantees.IsOn(kIdle)) notes.Note(CaveatKind::kUndeclaredViolation, EnumName(kIdle));
  return "To require it, end the file with `settle`, or declare the guarantee converges-when-idle.";
}

// Deleting a planted defect is one way to fix it. The others of a list stay planted. Returns a
// note.
std::string DropDeletedDefects(const ProtocolDriver& protocol, scenario::Scenario& scenario) {
  if (!scenario.finding.has_value() || !scenario.expect.violation.empty()) return "";
  std::vector<std::string> kept;
  std::vector<std::string> deleted;
  for (const auto& piece : absl::StrSplit(scenario.defect, ',', absl::SkipEmpty())) {
    const std::string name(piece);
    const bool exists = std::ranges::count(protocol.defects(), name, &DefectInfo::name) > 0;
    (exists ? kept : deleted).push_back(name);
  }
  if (deleted.empty()) return "";
  scenario.defect = absl::StrJoin(kept, ",");
  return "The defect '" + absl::StrJoin(deleted, ",") +
         "' no longer exists, so this ran without it. You can remove " +
         (kept.empty() ? "the key." : "it from the key.");
}

}  // namespace

std::string FitToProtocol(const ProtocolDriver& protocol, scenario::Scenario& scenario) {
  std::string note = DropDeletedDefects(protocol, scenario);
  SetAsideUnknownInvariants(protocol, scenario);
  const std::string& remark = scenario.remark.value;
  return note + (note.empty() || remark.empty() ? "" : " ") + remark;
}

std::string UnknownNamesOf(const ProtocolDriver& protocol, const scenario::Scenario& scenario) {
  if (!scenario.flexible.has_value()) return "";
  const Vocabulary vocabulary = protocol.vocabulary();
  std::vector<std::string_view> known(vocabulary.messages.begin(), vocabulary.messages.end());
  known.insert(known.end(), vocabulary.timers.begin(), vocabulary.timers.end());
  std::vector<std::string> unknown = scenario.flexible->unknown_names;
  for (const std::string& type : scenario.flexible->holds) {
    if (std::ranges::count(known, type) + std::ranges::count(unknown, type) == 0)
      unknown.push_back(type);
  }
  if (HasLostInvariant(protocol, CheckOf(scenario))) unknown.push_back(scenario.finding->violation);
  if (unknown.empty()) return "";
  for (const InvariantInfo& info : protocol.invariants()) known.push_back(info.name);
  return absl::StrCat("The protocol has no message, timer or invariant '",
                      absl::StrJoin(unknown, "' or '"), "'. It has ",
                      absl::StrJoin(known, ", ", absl::StreamFormatter()),
                      ". Rename it throughout the file, or remove what names it if it is gone.");
}

absl::StatusOr<Attempt> RunAttempt(const ProtocolDriver& protocol,
                                   const scenario::Scenario& scenario, bool without_defect,
                                   RunOutputs outputs) {
  const scenario::SavedFinding finding = scenario.finding.value_or(scenario::SavedFinding());
  Attempt attempt;
  PromiseWatch promises(scenario, finding.max_jump);
  outputs.observer = &promises;
  auto result = protocol.RunScenario(scenario, without_defect, outputs);
  if (!result.ok()) return result.status();
  attempt.result = *std::move(result);
  attempt.beyond = promises.Explain(attempt.result);
  const auto& violation = attempt.result.run.violation;
  const Guarantees undeclared = attempt.result.run.undeclared();
  // Without the step that let r1 recover, the crash of r2 is one too many for correct code.
  attempt.is_excused = scenario.flexible.has_value() && !finding.is_beyond_fault_model &&
                       !attempt.beyond.empty() && violation.has_value();
  // The file has not asked for those steps, and correct code may fail in them.
  const std::string excuse = attempt.result.ran_on && violation.has_value()
                                 ? ExcuseAfterSteps(protocol, scenario, *violation, attempt.beyond,
                                                    attempt.result.run.notes)
                                 : "";
  const bool is_beyond_steps = !excuse.empty();
  if (is_beyond_steps) {
    attempt.result.remarks.push_back("After the steps, the run violated " + violation->invariant +
                                     ", which does not count. " + excuse);
  }
  attempt.is_discounted = attempt.is_excused || is_beyond_steps;
  if (attempt.is_discounted) attempt.result.run.violation.reset();
  // What would not count if it were declared does not count now.
  if (violation.has_value() || (!scenario.flexible.has_value() && !attempt.result.ran_on))
    return attempt;
  for (const Guarantee one : undeclared.List()) {
    scenario::Scenario stricter = scenario;
    stricter.guarantees = scenario.guarantees.With({{one}, Guarantees::All()});
    if (!RunAttempt(protocol, stricter, without_defect).value_or(Attempt()).is_discounted) continue;
    std::erase_if(attempt.result.run.notes.all, [one](const RunNote& note) {
      return note.kind == EnumName(CaveatKind::kUndeclaredViolation) &&
             note.subject == EnumName(one);
    });
  }
  return attempt;
}

Evidence EvidenceOf(const Rechecked& rechecked,
                    const std::function<std::string(const std::string& run)>& command) {
  if (rechecked.failing.has_value()) return {.violations = 1};
  Evidence evidence;
  const auto add = [&](Caveat caveat, const std::string& run) {
    if (command && !run.empty()) caveat.advice.push_back("Replay it: " + command(run));
    evidence.caveats.push_back(std::move(caveat));
  };
  for (const auto& [violation, run] : rechecked.others) {
    add({.name = "another violation",
         .text = absl::StrCat("A run of the search violates ", violation, " (", run,
                              "). That is another bug, or the same one in another form.")},
        run);
  }
  for (const Caveat& caveat : rechecked.doubts) add(caveat, rechecked.doubtful_run);
  if (!rechecked.stale.empty()) add(MakeCaveat(CaveatKind::kStale, {rechecked.stale}), "");
  return evidence;
}

Rechecked Recheck(const ProtocolDriver& protocol, const scenario::Scenario& scenario,
                  const Attempt& first, SearchChoice::Depth depth, const IsOldFailure& is_old) {
  Rechecked rechecked;
  if (scenario.flexible.has_value()) {
    rechecked = Rechecker(protocol, scenario, first, is_old).Run(depth);
  } else {
    if (HasOtherPrograms(protocol, scenario)) rechecked = TryOtherSalts(protocol, scenario, first);
    TryEnding(protocol, scenario, first.result, rechecked);
  }
  if (!first.result.run.violation.has_value() && !rechecked.failing.has_value())
    AddDoubts(protocol, scenario, rechecked);
  return rechecked;
}

}  // namespace stampede::internal
