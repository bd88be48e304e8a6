#include "stampede/replay/report/internal/causes.h"

#include <algorithm>
#include <cstdio>
#include <map>
#include <numeric>
#include <set>
#include <tuple>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "stampede/core/hash.h"
#include "stampede/core/internal/message_text.h"
#include "stampede/core/internal/time_text.h"
#include "stampede/core/json.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/internal/unsynced_writes.h"
#include "stampede/replay/report/causal_past.h"
#include "stampede/replay/report/internal/change_text.h"
#include "stampede/replay/report/internal/line_chooser.h"
#include "stampede/replay/report/named_in_text.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::report {
namespace {

using ::stampede::internal::Clipped;
using ::stampede::internal::WithCommas;

constexpr std::size_t kMostToldSteps = 32;
constexpr std::size_t kShortRun = 64;  // all its steps that do something are told
constexpr std::size_t kTinyRun = 20;   // the others too
constexpr std::size_t kLastSteps = 4;  // of the causal past: these are always told
constexpr std::size_t kMostToldFaults = 14;
constexpr std::size_t kMostToldLosses = 6;
// States are compared only at the end of a long run: each comparison writes a whole state.
constexpr std::uint64_t kComparedSteps = 1'000;
constexpr int kWorthOfMust = 200;
constexpr int kWorthOfLoop = 210;
constexpr std::string_view kUnderStep = "                         ";

// How much a step tells, in ascending order.
enum class Weight : std::uint8_t { kNothing, kPlain, kChange, kMark, kTurn };

struct Sketch {
  Weight weight = Weight::kPlain;
  std::uint64_t kind = 0;   // equal for steps of one node with the same types of input and effects
  std::uint32_t input = 0;  // equal for steps of all nodes with the same type of input
};

struct Chosen {
  int worth = 0;
  std::uint64_t times = 0;  // if it stands for a step of a loop: how often that was taken
};

struct Outline {
  RunOutcome outcome;
  NodeSlots nodes;
  std::vector<CausalLink> steps;
  std::vector<std::uint64_t> before_restarts;  // the last step of each node that then restarts

  ClusterLayout layout;
  bool hides_state = false;  // see HidesState()

  NamedInText Named() const { return NamedIn(*outcome.violation, steps.size(), nodes, layout); }
};

// Nodes that hide their state report it only once it is durable. Such a step runs none of their
// code.
bool OnlyEndsSync(const StepView& view) {
  return view.input == InputKind::kSynced && view.effects.empty() && view.marks.empty() &&
         view.cause.step != 0;
}

// A first pass over the run, which makes no text of steps.
class Sketcher {
 public:
  explicit Sketcher(const RunOutcome& outcome) { run_.outcome = outcome; }

  void OnStep(const StepView& view, const RunControl& control) {
    if (run_.steps.empty()) {
      run_.nodes = control.slots();
      run_.layout = control.layout();
      run_.hides_state = HidesState(control);
    }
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
    sketches_.push_back(
        {is_first && view.step < run_.outcome.steps &&
                 std::ranges::count(view.effects, EffectKind::kSend, &EffectView::kind) == 0
             ? Weight::kNothing
             : WeightOf(view, step.changed, known.summary, now),
         KindOf(view), TypeOfInput(view)});
    known.summary = now;
    if (is_first) sketches_.back().weight = std::min(sketches_.back().weight, Weight::kPlain);
    if (run_.hides_state && OnlyEndsSync(view) && !view.crashed) {
      Weight& of_cause = sketches_[view.cause.step - 1].weight;
      of_cause = std::max({of_cause, std::exchange(sketches_.back().weight, Weight::kNothing),
                           step.changed ? Weight::kChange : Weight::kNothing});
      if (view.step == run_.outcome.violation->step) revealed_ = view.cause.step;
    }
    step.changed |= run_.hides_state;

    // The step that lacks a sync may be far from the violation. What never reaches a disk is as
    // guilty as what a crash takes from it, so the last write counts too.
    if (view.input == InputKind::kBoot) NoteUnsynced(view.node, /*has_crashed=*/true);
    if (view.input == InputKind::kBoot && !is_first) {
      writes_.push_back(view.step);
      run_.before_restarts.push_back(known.latest_step);
    }
    known.latest_step = view.step;
    unsynced_.OnStep(view);
    if (!is_first && std::ranges::count(view.effects, EffectKind::kWrite, &EffectView::kind) > 0)
      known.latest_write = view.step;
    if (!control.healed()) healed_after_ = view.step;
    if (view.step != run_.outcome.steps) return;
    for (const NodeId node : run_.Named().nodes) NoteUnsynced(node, /*has_crashed=*/false);
  }

  const Outline& run() const { return run_; }

  // The steps to tell.
  std::map<std::uint64_t, Chosen> Choose() const {
    const Violation& violation = *run_.outcome.violation;
    std::vector<std::uint64_t> past = CausalPast(run_.steps, run_.nodes, &violation);
    // What does not happen has no causal past, and the step at the deadline is any step.
    const bool waits = IsOfLiveness(violation.invariant) || violation.invariant == kStormName;
    std::map<std::uint64_t, Chosen> chosen;
    if (waits) {
      chosen = Loop();
      past.resize(chosen.empty() ? run_.steps.size() : chosen.begin()->first - 1);
      std::iota(past.begin(), past.end(), 1);
    }
    const bool loops = !chosen.empty();
    // A step of the loop first goes wrong where it first occurs.
    for (const auto& [last, its] : std::map(chosen)) {
      const auto first = std::ranges::find(sketches_, At(last).kind, &Sketch::kind);
      if (its.worth == kWorthOfLoop)
        chosen.try_emplace(static_cast<std::uint64_t>(first - sketches_.begin()) + 1, Chosen{178});
    }
    std::erase_if(past, [this](std::uint64_t step) { return At(step).weight == Weight::kNothing; });
    std::vector<std::uint64_t> named = run_.Named().steps;
    // Of a stuck run, restarts and writes that were synced rarely matter.
    constexpr std::size_t kMostWrites = 5;
    const std::vector<std::uint64_t>& writes = waits ? unsynced_writes_ : writes_;
    for (const std::uint64_t step : std::span(writes).last(std::min(writes.size(), kMostWrites)))
      named.push_back(step);
    for (const std::uint64_t step : named) chosen.try_emplace(step, Chosen{kWorthOfMust});

    // A step that repeats an earlier one of its kind tells less. Of two equal steps a violation of
    // safety needs the later one, and a violation of liveness the earlier one.
    std::map<std::uint64_t, int> times;
    std::vector<std::tuple<bool, bool, Weight, std::int64_t, std::uint64_t>> ranked;
    if (!waits) std::reverse(past.begin(), past.end());
    for (std::size_t i = 0; i < past.size(); ++i) {
      const Sketch& sketch = At(past[i]);
      const bool is_last = !loops && (waits ? past.size() - 1 - i : i) < kLastSteps;
      const bool must = is_last || std::ranges::find(named, past[i]) != named.end();
      const int time = ++times[sketch.kind];
      const bool turns = sketch.weight == Weight::kTurn;
      constexpr int kMostTurns = 16;
      if (!must && time > (turns ? kMostTurns : 2)) continue;
      const bool is_news = time <= (turns ? 2 : 1);
      // What leads into a loop comes shortly before it.
      const auto place = static_cast<std::int64_t>(i);
      ranked.emplace_back(must, is_news, sketch.weight, loops ? place : -place, past[i]);
    }
    std::sort(ranked.rbegin(), ranked.rend());
    for (std::size_t i = 0; i < std::min(ranked.size(), kMostToldSteps); ++i) {
      const int worth = std::get<0>(ranked[i]) ? kWorthOfMust : 190 - 2 * static_cast<int>(i);
      chosen.try_emplace(std::get<4>(ranked[i]), Chosen{worth});
    }
    for (std::uint64_t step = 1; step <= run_.steps.size() && run_.steps.size() <= kShortRun;
         ++step) {
      if (At(step).weight == Weight::kNothing && run_.steps.size() > kTinyRun) continue;
      const int worth = std::ranges::count(past, step) > 0 ? 125 : 100;
      chosen.try_emplace(step,
                         Chosen{At(step).weight == Weight::kNothing ? Causes::kTrivial : worth});
    }
    for (const std::uint64_t step : {violation.step, revealed_}) {
      if (step != 0 && !waits) chosen[step].worth = Causes::kNeverCut;
    }
    return chosen;
  }

 private:
  struct Known {
    bool has_booted = false;
    std::string state;
    ReplicaSummary summary;
    std::uint64_t latest_step = 0;
    std::uint64_t latest_write = 0;
  };

  void NoteUnsynced(NodeId node, bool has_crashed) {
    const std::vector<std::uint64_t> steps = unsynced_.StepsOf(node);
    const std::uint64_t latest = std::exchange(known_[node].latest_write, 0);
    if (!steps.empty()) writes_.push_back(steps.front());
    if (!steps.empty() && has_crashed) unsynced_writes_.push_back(steps.front());
    if (steps.empty() && has_crashed && latest != 0) writes_.push_back(latest);
  }

  // The last step of each kind that repeats in the second half of the healed run.
  std::map<std::uint64_t, Chosen> Loop() const {
    constexpr std::size_t kMostKinds = 10;
    constexpr std::uint64_t kOften = 3;
    const std::uint64_t end = run_.steps.size();
    const std::uint64_t begin = healed_after_ == end ? end / 2 : (healed_after_ + end) / 2;
    std::map<std::uint64_t, std::pair<std::uint64_t, std::uint64_t>> kinds;  // times, last step
    for (std::uint64_t step = begin + 1; step <= end; ++step) {
      if (At(step).weight == Weight::kNothing) continue;
      auto& [times, last] = kinds[At(step).kind];
      ++times;
      last = step;
    }
    std::vector<std::pair<std::uint64_t, std::uint64_t>> often;
    for (const auto& [kind, seen] : kinds) {
      if (seen.first >= kOften) often.push_back(seen);
    }
    std::ranges::sort(often, std::greater());
    // Each type of input is shown once before any is shown for a second node.
    std::map<std::uint32_t, int> seen_before;
    std::vector<std::pair<int, std::size_t>> order;
    for (std::size_t i = 0; i < often.size(); ++i)
      order.emplace_back(seen_before[At(often[i].second).input]++, i);
    std::ranges::sort(order);
    order.resize(std::min(order.size(), kMostKinds));
    std::map<std::uint64_t, Chosen> loop;
    for (const auto& [before, i] : order)
      loop[often[i].second] = {kWorthOfLoop - 70 * std::min(before, 2), often[i].first};
    return loop;
  }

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
    if (view.input == InputKind::kSynced && !has(EffectKind::kSend) && before == now)
      return Weight::kNothing;
    return changed ? Weight::kChange : Weight::kPlain;
  }

  static std::uint32_t TypeOfInput(const StepView& view) {
    const std::uint8_t type = view.input == InputKind::kReceive
                                  ? MessageName::Unpack(view.cause.packed_name).type
                                  : view.timer;
    return static_cast<std::uint32_t>(view.input) << 8 | type;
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
  stampede::internal::UnsyncedWrites unsynced_;
  std::vector<std::uint64_t>
      writes_;  // steps whose writes a crash or the violation has met; restarts
  std::vector<std::uint64_t> unsynced_writes_;  // those of them that a crash has met
  std::uint64_t healed_after_ = 0;
  std::uint64_t revealed_ = 0;  // the step whose changes the violating sync has made visible
};

// The user has not written the harness's client, whose state has this field.
bool IsBuiltInClient(NodeId node, const std::string& state) {
  if (!node.is_client()) return false;
  return ParseJson(state).value_or(Json()).contains("built_in");
}

bool IsLoss(LineKind kind) {
  return kind == LineKind::kDroppedMessage || kind == LineKind::kLostMessage;
}

// A second pass, which tells the chosen steps.
class Teller final : public WholeRunObserver {
 public:
  Teller(const Outline& run, const Vocabulary& words, std::map<std::uint64_t, Chosen> chosen)
      : layout_(run.layout), words_(words), run_(run), chosen_(std::move(chosen)) {
    std::map<NodeId, std::uint64_t> latest;
    for (std::uint64_t step = 1; step <= run.steps.size(); ++step) {
      const std::uint64_t before = std::exchange(latest[run.steps[step - 1].node], step);
      if (chosen_.contains(step)) precede_chosen_.insert(before);
    }
    constexpr std::size_t kLateCrashes = 3;
    if (run.before_restarts.size() > kLateCrashes)
      late_crashes_from_ = std::ranges::min(std::span(run.before_restarts).last(kLateCrashes));
  }

  void OnBegin(const ProtocolDriver&, const RunSpec&) override {}
  void OnEnd(const RunOutcome&) override {}
  // A walk fires a timer early by making clocks jump. The step that follows says so.
  void OnCommand(const stampede::Command& command, Time) override {
    const auto* change = std::get_if<ChangeFaults>(&command);
    for (std::size_t slot = 0; change != nullptr && slot < change->faults.nodes(); ++slot) {
      Duration& jump = nodes_[change->faults.slots().IdOf(slot)].jump;
      jump = jump + change->faults.node(slot).clock_jump;
    }
  }

  void OnLine(LineKind kind, const std::string& line) {
    if (kind == LineKind::kCrash && crash_line_.has_value()) {
      crash_line_ = line;
      return;
    }
    const bool is_loss = IsLoss(kind);
    if (kind == LineKind::kLostMessage && !chosen_.contains(step_)) return;
    const bool is_crash = kind == LineKind::kCrash;
    if (!is_crash && (is_loss ? ++losses_ > kMostToldLosses : ++faults_ > kMostToldFaults)) return;
    // Of many crashes, the last ones tell most.
    const bool is_late = is_crash && step_ + 1 >= late_crashes_from_;
    if (is_crash && !is_late && ++crashes_ > kMostToldFaults) return;
    const bool heals = kind == LineKind::kHealing || kind == LineKind::kHealingWithFaults;
    const int worth = is_loss ? 110 : 150 - 3 * static_cast<int>(faults_ + crashes_);
    if (kind != LineKind::kLostMessage) fault_lines_.push_back(told_.lines.size());
    told_.Add(Clipped(line, 2 * kLineWidth), is_late || heals ? kWorthOfMust : worth, true);
  }

  // The line of a crash in a step arrives before that step, and is told after it.
  void OnCrash(const CrashPoint&) override { crash_line_.emplace(); }
  void AfterStep(const StepView& view, const RunControl& control) {
    const auto crash = std::exchange(crash_line_, std::nullopt);
    TellStep(view, control);
    if (crash.has_value() && !crash->empty()) OnLine(LineKind::kCrash, *crash);
  }

  Causes Told() && {
    for (const auto& [step, change] : changes_) {
      if (change.before.empty() || IsBuiltInClient(run_.steps[step - 1].node, change.before))
        continue;
      const std::string text =
          ShowChanges(change.before, change.after, told_.worths[change.line] == Causes::kNeverCut);
      if (!text.empty())
        told_.lines[change.line] =
            absl::StrCat(std::string(kUnderStep), "> ", WithNames(text), change.doubt);
    }
    // If the faults are few, as after shrinking, each is likely to matter.
    constexpr std::size_t kFewFaults = 6;
    for (const std::size_t line : fault_lines_) {
      if (fault_lines_.size() <= kFewFaults) told_.worths[line] = kWorthOfMust;
    }
    Causes all;
    if (layout_.is_declared()) all.node_name = layout_.NameOf(run_.outcome.violation->node);
    for (const Causes* part : {&told_, &end_}) {
      for (std::size_t i = 0; i < part->lines.size(); ++i) {
        if (!part->lines[i].empty())
          all.Add(part->lines[i], part->worths[i], std::ranges::binary_search(part->asides, i));
      }
    }
    return all;
  }

 private:
  struct Node {
    std::string state;
    Time at;                                 // of its latest step
    Duration latest_jump;                    // just before that time
    Duration jump;                           // of its clock, since its latest step
    std::map<NodeId, std::uint64_t> newest;  // by sender: the latest step whose message has arrived
    std::uint64_t syncing_step = 0;          // the latest whose sync has not ended
    std::uint64_t latest_step = 0;           // that ran its code
  };
  struct Change {
    std::size_t line = 0;
    std::string before;
    std::string after;
    std::string doubt;
  };

  std::string TimingOf(const StepView& view) {
    Node& own = nodes_[view.node];
    std::string text;
    if (view.input == InputKind::kReceive) {
      const MessageName name = MessageName::Unpack(view.cause.packed_name);
      std::uint64_t& newest = own.newest[name.from];
      if (name.copy != 0 || view.cause.step < newest)
        text = absl::StrCat(name.copy != 0 ? " (a duplicate" : " (late", ", from step ",
                            view.cause.step, ")");
      newest = std::max(newest, view.cause.step);
    }
    // One jump may fire several timers at once. In a long walk, most other steps follow some jump.
    if (std::exchange(own.at, view.at) != view.at) own.latest_jump = Duration();
    const Duration jump = std::exchange(own.jump, Duration());
    own.latest_jump = own.latest_jump + jump;
    if (view.input == InputKind::kExpire && own.latest_jump > Duration())
      return " (early: clock +" + ShowDuration(own.latest_jump) + ")";
    const bool tells = run_.steps.size() <= kShortRun || view.step == run_.steps.size();
    return jump > Duration() && tells ? text + " (clock +" + ShowDuration(jump) + ")" : text;
  }

  void NoteChange(const StepView& view, const std::string& before) {
    Node& own = nodes_[view.node];
    const bool reveals = run_.hides_state && OnlyEndsSync(view);
    const std::uint64_t step = reveals ? view.cause.step : view.step;
    if (chosen_.contains(step) && before != own.state) {
      Change& change = changes_[step];
      if (change.after.empty()) change.before = before;
      change.after = own.state;
      if (reveals && step == own.syncing_step && own.latest_step > step)
        change.doubt = absl::StrCat(" (here, or up to step ", own.latest_step, ")");
      if (run_.hides_state && view.input == InputKind::kBoot && own.syncing_step != 0)
        change.doubt = absl::StrCat(" (since before step ", own.syncing_step,
                                    ", whose changes were never reported)");
    }
    if (view.input == InputKind::kBoot ||
        (view.input == InputKind::kSynced && view.cause.step == own.syncing_step))
      own.syncing_step = 0;
    if (std::ranges::count(view.effects, EffectKind::kSync, &EffectView::kind) > 0)
      own.syncing_step = view.step;
    if (!reveals) own.latest_step = view.step;
  }

  // A state has a replica's number in the whole cluster, and "r1" need not be worker.r1.
  std::string WithNames(std::string text) const {
    for (const NodeId node : ReplicaSet::First(layout_.is_declared() ? run_.nodes.replicas : 0))
      absl::StrReplaceAll({{'"' + node.ToString() + '"', layout_.NameOf(node)}}, &text);
    return text;
  }

  void TellStep(const StepView& view, const RunControl& control) {
    step_ = view.step;
    unsynced_.OnStep(view);
    const std::string timing = TimingOf(view);
    const auto chosen = chosen_.find(step_);
    if (chosen == chosen_.end() && !precede_chosen_.contains(step_) && !run_.hides_state) return;
    Node& own = nodes_[view.node];
    const std::string before = std::exchange(own.state, control.StateOf(view.node));
    NoteChange(view, before);
    if (chosen == chosen_.end()) return;
    const auto [worth, times] = chosen->second;
    if (times > 0 && !std::exchange(has_told_loop_, true))
      told_.Add("These steps repeat until the run ends; the last of each is shown:",
                kWorthOfLoop + 1);
    std::string line = view.Show();
    const std::string name = layout_.WithNames(ShowInputName(view.cause.packed_name, words_));
    if (const std::size_t at = line.find(name); at != std::string::npos)
      line.insert(at + name.size(), timing);
    if (times > 0)
      line.insert(std::min(line.find('\n'), line.size()), " (" + WithCommas(times) + " times)");
    const std::size_t writes = line.find(" writes", line.find("  =>  "));
    if (writes < line.find('\n') && !view.text->has_files() &&
        std::ranges::count(view.effects, EffectKind::kWrite, &EffectView::kind) > 0) {
      line.insert(writes + sizeof(" writes") - 1, " " + WithNames(ShowWrites(view, control)));
    }
    told_.Add(std::move(line), worth);
    // Told() fills in this line, because a later sync may reveal more of the change.
    changes_[step_].line = told_.lines.size();
    told_.Add("", worth == Causes::kNeverCut ? worth : worth - (view.node.is_client() ? 70 : 8),
              true);
    if (step_ != run_.outcome.violation->step) return;
    for (const NodeId node : run_.Named().nodes) {
      if (const std::string waiting = unsynced_.Show(node); !waiting.empty() && control.IsUp(node))
        end_.Add(control.layout().NameOf(node) + " has not synced " + waiting + ".", kWorthOfMust);
    }
    TellDifferences(control);
  }

  void TellDifferences(const RunControl& control) {
    std::vector<NodeId> nodes = run_.Named().nodes;
    std::erase_if(nodes, [](NodeId node) { return node.is_client(); });
    if (nodes.size() != 2) return;
    const Json first = ParseJson(control.StateOf(nodes[0])).value_or(Json());
    const Json second = ParseJson(control.StateOf(nodes[1])).value_or(Json());
    if (!first.is_object() || !second.is_object()) return;
    constexpr int kMostFields = 8;
    constexpr int kWorthOfFirst = 120;
    int fields = 0;
    for (const auto& [key, value] : first.items()) {
      if (!second.contains(key) || second[key] == value) continue;
      if (fields == 0) {
        end_.Add("Then the states of " + layout_.NameOf(nodes[0]) + " and " +
                     layout_.NameOf(nodes[1]) + " differ in:",
                 kWorthOfFirst);
      }
      end_.Add("  " + WithNames(ShowDifference(key, value, second[key])),
               fields == 0 ? kWorthOfFirst : 110 - 6 * fields);
      if (++fields == kMostFields) return;
    }
  }

  const ClusterLayout& layout_;
  const Vocabulary& words_;
  const Outline& run_;
  const std::map<std::uint64_t, Chosen> chosen_;
  std::set<std::uint64_t> precede_chosen_;  // the steps that leave the states which those find
  std::map<NodeId, Node> nodes_;
  std::map<std::uint64_t, Change> changes_;  // by step
  std::vector<std::size_t> fault_lines_;
  std::optional<std::string> crash_line_;
  std::uint64_t step_ = 0;
  std::size_t losses_ = 0;
  std::size_t faults_ = 0;
  std::size_t crashes_ = 0;
  std::uint64_t late_crashes_from_ = 0;  // a step
  bool has_told_loop_ = false;
  stampede::internal::UnsyncedWrites unsynced_;
  Causes told_;
  Causes end_;  // the lines after the last step
};

Causes TellLines(const RunOutcome& outcome, const std::function<void(const RunOutputs&)>& make) {
  LineChooser chooser;
  NodeSlots nodes;
  RunOutputs outputs;
  outputs.on_step = [&](const StepView& step, const RunControl& run) {
    nodes = run.slots();
    chooser.OnStep(step);
  };
  outputs.between_steps = [&](const std::string& line) {
    chooser.OnFault(KindOfLine(line), Untagged(line));
  };
  outputs.tags_lines = true;
  make(outputs);
  Causes told;
  for (const ToldLine& line : chooser.Choose(outcome.violation, nodes)) {
    char head[64] = "";
    if (line.node.has_value()) {
      std::snprintf(head, sizeof(head), "%7s  %12s  %-3s ", std::to_string(line.step).c_str(),
                    ShowMilliseconds(line.at).c_str(), line.node->ToString().c_str());
    }
    told.Add(head + line.text, line.worth, !line.node.has_value());
  }
  if (const std::size_t more = chooser.size() - told.lines.size(); more > 0)
    told.Add("... and " + WithCommas(more) + " more lines; `replay --log debug` shows all", 0);
  for (auto& [node, log] : chooser.Logs()) told.logs[node.ToString()] = std::move(log);
  return told;
}

}  // namespace

Causes TellCauses(const RunOutcome& outcome, const Vocabulary& vocabulary,
                  const std::function<void(const RunOutputs&)>& make) {
  if (StepsAreOpaque(vocabulary)) return TellLines(outcome, make);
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

  Teller teller(sketcher.run(), vocabulary, sketcher.Choose());
  RunOutputs second;
  second.on_step = [&](const StepView& step, const RunControl& run) {
    teller.AfterStep(step, run);
  };
  second.between_steps = [&](const std::string& line) {
    teller.OnLine(KindOfLine(line), Untagged(line));
  };
  second.observer = &teller;
  second.tags_lines = true;
  make(second);
  return std::move(teller).Told();
}

}  // namespace stampede::report
