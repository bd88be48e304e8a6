#include "stampede/replay/report/internal/causes.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_join.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "stampede/core/hash.h"
#include "stampede/core/internal/message_text.h"
#include "stampede/core/json.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/internal/json_difference.h"
#include "stampede/replay/report/causal_past.h"
#include "stampede/replay/report/named_in_text.h"
#include "stampede/replay/state_text.h"

namespace stampede::report {
namespace {

using ::stampede::internal::Clipped;

constexpr std::size_t kMostToldSteps = 24;
constexpr std::size_t kLastSteps = 4;  // of the causal past: these are always told
constexpr std::size_t kMostToldFaults = 14;
constexpr std::size_t kMostToldLosses = 6;
// States are compared only at the end of a long run: each comparison writes a whole state.
constexpr std::uint64_t kComparedSteps = 1'000;
constexpr std::size_t kLineWidth = 130;
constexpr std::string_view kUnderStep = "                         ";

// How much a step tells, in ascending order.
enum class Weight : std::uint8_t { kNothing, kPlain, kChange, kMark, kTurn };

struct Sketch {
  Weight weight = Weight::kPlain;
  std::uint64_t kind = 0;  // equal for steps of one node with the same types of input and effects
};

struct Outline {
  RunOutcome outcome;
  NodeSlots nodes;
  std::vector<CausalLink> steps;

  NamedInText Named() const { return NamedIn(*outcome.violation, steps.size(), nodes); }
};

// A first pass over the run, which makes no text of steps.
class Sketcher {
 public:
  explicit Sketcher(const RunOutcome& outcome) { run_.outcome = outcome; }

  void OnStep(const StepView& view, const RunControl& control) {
    run_.nodes = control.slots();
    CausalLink& step = run_.steps.emplace_back();
    step.node = view.node;
    step.because = view.cause.step;
    Known& known = known_[view.node];
    if (view.step + kComparedSteps > run_.outcome.steps) {
      std::string state = control.StateOf(view.node);
      step.changed = state != known.state;
      known.state = std::move(state);
    }
    const ReplicaSummary now =
        view.node.is_client() ? ReplicaSummary() : control.summaries()[view.node.index()];
    const bool is_first = !std::exchange(known.has_booted, true);
    sketches_.push_back({is_first && view.step < run_.outcome.steps
                             ? Weight::kNothing
                             : WeightOf(view, step.changed, known.summary, now),
                         KindOf(view)});
    known.summary = now;
  }

  const Outline& run() const { return run_; }

  // The steps to tell.
  std::set<std::uint64_t> Choose() const {
    const Violation& violation = *run_.outcome.violation;
    std::vector<std::uint64_t> past = CausalPast(run_.steps, run_.nodes, &violation);
    // What does not happen has no causal past, and the step at the deadline is any step.
    const bool waits = IsOfLiveness(violation.invariant) || violation.invariant == kStormName;
    if (waits) {
      past.resize(run_.steps.size());
      std::iota(past.begin(), past.end(), 1);
    }
    std::erase_if(past, [this](std::uint64_t step) { return At(step).weight == Weight::kNothing; });
    const std::vector<std::uint64_t> named = run_.Named().steps;

    // A step that repeats an earlier one of its kind tells less. Of two equal steps a violation of
    // safety needs the later one, and a violation of liveness the earlier one.
    std::map<std::uint64_t, int> times;
    std::vector<std::tuple<bool, bool, Weight, std::int64_t, std::uint64_t>> ranked;
    if (!waits) std::reverse(past.begin(), past.end());
    for (std::size_t i = 0; i < past.size(); ++i) {
      const Sketch& sketch = At(past[i]);
      const bool is_last = (waits ? past.size() - 1 - i : i) < kLastSteps;
      const bool must = is_last || std::ranges::find(named, past[i]) != named.end();
      const int time = ++times[sketch.kind];
      const bool turns = sketch.weight == Weight::kTurn;
      constexpr int kMostTurns = 16;
      if (!must && time > (turns ? kMostTurns : 2)) continue;
      const bool is_news = time <= (turns ? 2 : 1);
      ranked.emplace_back(must, is_news, sketch.weight, -static_cast<std::int64_t>(i), past[i]);
    }
    std::sort(ranked.rbegin(), ranked.rend());
    std::set<std::uint64_t> chosen(named.begin(), named.end());
    for (std::size_t i = 0; i < std::min(ranked.size(), kMostToldSteps); ++i) {
      chosen.insert(std::get<4>(ranked[i]));
    }
    return chosen;
  }

 private:
  struct Known {
    bool has_booted = false;
    std::string state;
    ReplicaSummary summary;
  };

  const Sketch& At(std::uint64_t step) const { return sketches_[step - 1]; }

  static Weight WeightOf(const StepView& view, bool changed, const ReplicaSummary& before,
                         const ReplicaSummary& now) {
    const auto has = [&view](EffectKind kind) {
      return std::ranges::find(view.effects, kind, &EffectView::kind) != view.effects.end();
    };
    const auto role = [](const ReplicaSummary& of) {
      return std::tuple(of.epoch, of.term, of.leading, of.recovering);
    };
    if (view.crashed || view.input == InputKind::kBoot || view.input == InputKind::kInvoke ||
        has(EffectKind::kReturn) || has(EffectKind::kGiveUp) || role(before) != role(now) ||
        now.last < before.last) {
      return Weight::kTurn;
    }
    if (!view.marks.empty()) return Weight::kMark;
    if (view.input == InputKind::kSynced && !has(EffectKind::kSend)) return Weight::kNothing;
    return changed ? Weight::kChange : Weight::kPlain;
  }

  static std::uint64_t KindOf(const StepView& view) {
    constexpr int kNumberBits = 32;  // of the input's name
    std::uint64_t kind = view.cause.packed_name >> kNumberBits;
    for (const std::uint8_t mark : view.marks) kind = Mix(kind, mark);
    for (const EffectView& effect : view.effects) {
      if (effect.kind == EffectKind::kSend) kind = Mix(kind, 256u + effect.type);
    }
    return kind;
  }

  Outline run_;
  std::vector<Sketch> sketches_;
  std::map<NodeId, Known> known_;
};

// The short changes are the terms, roles and counters. The step's own line shows its entries.
std::string ChangesInOneLine(std::vector<std::string> changes) {
  constexpr std::size_t kShort = 56;
  const auto is_short = [](const std::string& one) { return one.size() <= kShort; };
  if (std::ranges::any_of(changes, is_short)) std::erase_if(changes, std::not_fn(is_short));
  // Elements of lists come last: they shift with each insertion.
  std::stable_partition(changes.begin(), changes.end(), [](const std::string& one) {
    return one.find_first_of("0123456789") > one.find(':');
  });
  return Clipped(absl::StrJoin(changes, ", "), kLineWidth);
}

// A long value shows only the first place where it differs.
std::string ShowDifference(const std::string& key, const Json& first, const Json& second) {
  const std::string whole = key + ": " + JsonLine(first) + " | " + JsonLine(second);
  if (whole.size() <= kLineWidth / 2) return whole;
  const auto places = FieldDifferences(first, second, 1);
  if (places.empty()) return Clipped(whole, kLineWidth);
  return key + absl::StrReplaceAll(places[0].field, {{"/", "."}}) + ": " +
         Clipped(places[0].first, kLineWidth / 2) + " | " +
         Clipped(places[0].second, kLineWidth / 2);
}

// The user has not written the harness's client, whose state has this field.
bool IsBuiltInClient(NodeId node, const std::string& state) {
  if (!node.is_client()) return false;
  return ParseJson(state).value_or(Json()).contains("built_in");
}

bool IsLoss(const std::string& line) {
  return line.find(" is lost: ") != std::string::npos;
}

// A second pass, which tells the chosen steps.
class Teller {
 public:
  Teller(const Outline& run, std::set<std::uint64_t> chosen)
      : run_(run), chosen_(std::move(chosen)) {
    std::map<NodeId, std::uint64_t> latest;
    for (std::uint64_t step = 1; step <= run.steps.size(); ++step) {
      const std::uint64_t before = std::exchange(latest[run.steps[step - 1].node], step);
      if (chosen_.contains(step)) precede_chosen_.insert(before);
    }
  }

  void OnLine(const std::string& line) {
    const bool is_loss = IsLoss(line);
    if (is_loss && !chosen_.contains(step_) && !line.ends_with("dropped")) return;
    if (is_loss ? ++losses_ <= kMostToldLosses : ++faults_ <= kMostToldFaults)
      AddAside(Clipped(line, 2 * kLineWidth));
  }

  void OnStep(const StepView& view, const RunControl& control) {
    step_ = view.step;
    const bool is_chosen = chosen_.contains(step_);
    if (!is_chosen && !precede_chosen_.contains(step_)) return;
    const std::string before = std::exchange(states_[view.node], control.StateOf(view.node));
    if (!is_chosen) return;
    told_.lines.push_back(view.Show());
    const bool is_last = step_ == run_.outcome.violation->step;
    if (!before.empty() && !IsBuiltInClient(view.node, before)) {
      const std::vector<std::string> changes = stampede::StateChanges(before, states_[view.node]);
      if (!changes.empty()) AddAside(std::string(kUnderStep) + "> " + ChangesInOneLine(changes));
    }
    if (is_last) TellDifferences(control);
  }

  Causes Told() && {
    told_.lines.insert(told_.lines.end(), differences_.begin(), differences_.end());
    return std::move(told_);
  }

 private:
  void AddAside(std::string line) {
    told_.asides.push_back(told_.lines.size());
    told_.lines.push_back(std::move(line));
  }

  void TellDifferences(const RunControl& control) {
    std::vector<NodeId> nodes = run_.Named().nodes;
    std::erase_if(nodes, [](NodeId node) { return node.is_client(); });
    if (nodes.size() != 2) return;
    const Json first = ParseJson(control.StateOf(nodes[0])).value_or(Json());
    const Json second = ParseJson(control.StateOf(nodes[1])).value_or(Json());
    if (!first.is_object() || !second.is_object()) return;
    constexpr std::size_t kMostFields = 8;
    for (const auto& [key, value] : first.items()) {
      if (!second.contains(key) || second[key] == value) continue;
      if (differences_.empty()) {
        differences_.push_back("Then the states of " + nodes[0].ToString() + " and " +
                               nodes[1].ToString() + " differ in:");
      }
      if (differences_.size() > kMostFields) return;
      differences_.push_back("  " + ShowDifference(key, value, second[key]));
    }
  }

  const Outline& run_;
  const std::set<std::uint64_t> chosen_;
  std::set<std::uint64_t> precede_chosen_;  // the steps that leave the states which those find
  std::map<NodeId, std::string> states_;
  std::uint64_t step_ = 0;
  std::size_t losses_ = 0;
  std::size_t faults_ = 0;
  Causes told_;
  std::vector<std::string> differences_;
};

// Segments and wake-ups say nothing to a reader. The steps that have something to tell have a mark,
// and their indented lines are details.
Causes TellLines(const RunOutcome& outcome, const std::function<void(const RunOutputs&)>& make) {
  constexpr std::size_t kFirstLines = 100;
  constexpr std::size_t kLastLines = 40;
  constexpr std::size_t kHead = sizeof("    123      0.000 ms  r0  ") - 1;
  std::vector<std::pair<std::string, bool>> lines;  // and whether it is of a fault
  std::optional<std::size_t> first;                 // of the first fault or operation
  RunOutputs outputs;
  outputs.on_step = [&](const StepView& step, const RunControl&) {
    if (step.marks.empty() && !step.crashed && step.step != outcome.violation->step) return;
    if (step.crashed || step.node.is_client()) first = first.value_or(lines.size());
    const std::vector<std::string> shown = absl::StrSplit(step.Show(), '\n');
    const std::string head =
        shown[0].substr(0, std::max(kHead, shown[0].find(step.node.ToString()) + 4));
    for (const std::string& line : std::span(shown).subspan(1)) {
      const std::string text = line.substr(std::min(line.find('|') + 2, line.size()));
      if (!text.starts_with(' ')) lines.emplace_back(head + Clipped(text, 2 * kLineWidth), false);
    }
    if (step.crashed) lines.emplace_back(head + "crashes", true);
  };
  outputs.between_steps = [&](const std::string& line) {
    if (IsLoss(line)) return;
    first = first.value_or(lines.size());
    lines.emplace_back(Clipped(line, 2 * kLineWidth), true);
  };
  make(outputs);
  Causes told;
  std::size_t left_out = 0;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    const bool is_early = i >= first.value_or(0) && i < first.value_or(0) + kFirstLines;
    const bool is_fault = lines[i].second;
    if (!is_early && i + kLastLines < lines.size() &&
        (!is_fault || told.asides.size() >= kMostToldFaults)) {
      ++left_out;
      continue;
    }
    if (left_out > 0)
      told.lines.push_back("... " + std::to_string(left_out) + " more; `--log debug` shows all");
    left_out = 0;
    if (is_fault) told.asides.push_back(told.lines.size());
    told.lines.push_back(std::move(lines[i].first));
  }
  return told;
}

}  // namespace

Causes TellCauses(const RunOutcome& outcome, const Vocabulary& vocabulary,
                  const std::function<void(const RunOutputs&)>& make) {
  if (vocabulary.is_of_binaries()) return TellLines(outcome, make);
  // An outline takes memory for each step, and a run may have any number.
  constexpr std::uint64_t kMostOutlined = 1'000'000;
  if (outcome.steps > kMostOutlined) {
    std::vector<std::string> last;
    RunOutputs outputs;
    outputs.on_step = [&](const StepView& step, const RunControl&) {
      if (step.step + kMostToldSteps > outcome.steps) last.push_back(step.Show());
    };
    make(outputs);
    return {std::move(last)};
  }
  Sketcher sketcher(outcome);
  RunOutputs first;
  first.on_step = [&](const StepView& step, const RunControl& run) { sketcher.OnStep(step, run); };
  make(first);
  if (sketcher.run().steps.size() != outcome.steps) return {};  // it did not repeat

  Teller teller(sketcher.run(), sketcher.Choose());
  RunOutputs second;
  second.on_step = [&](const StepView& step, const RunControl& run) { teller.OnStep(step, run); };
  second.between_steps = [&](const std::string& line) { teller.OnLine(line); };
  make(second);
  return std::move(teller).Told();
}

}  // namespace stampede::report
