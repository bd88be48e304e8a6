#include "stampede/replay/report/internal/causes.h"

#include <algorithm>
#include <cstdio>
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
#include "stampede/core/internal/time_text.h"
#include "stampede/core/json.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/internal/json_difference.h"
#include "stampede/replay/internal/unsynced_writes.h"
#include "stampede/replay/report/causal_past.h"
#include "stampede/replay/report/internal/line_chooser.h"
#include "stampede/replay/report/named_in_text.h"
#include "stampede/replay/state_text.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::report {
namespace {

using ::stampede::internal::Clipped;
using ::stampede::internal::WithCommas;

constexpr std::size_t kMostToldSteps = 24;
constexpr std::size_t kLastSteps = 4;  // of the causal past: these are always told
constexpr std::size_t kMostToldFaults = 14;
constexpr std::size_t kMostToldLosses = 6;
// States are compared only at the end of a long run: each comparison writes a whole state.
constexpr std::uint64_t kComparedSteps = 1'000;
constexpr std::size_t kLineWidth = 130;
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
                         KindOf(view), TypeOfInput(view)});
    known.summary = now;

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
      const int worth = std::get<0>(ranked[i]) ? kWorthOfMust : 190 - 3 * static_cast<int>(i);
      chosen.try_emplace(std::get<4>(ranked[i]), Chosen{worth});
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
      loop[often[i].second] = {kWorthOfLoop - 35 * std::min(before, 3), often[i].first};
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
    if (view.input == InputKind::kSynced && !has(EffectKind::kSend)) return Weight::kNothing;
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

// A change of a table or log, in few words. The step's own line says more than the value written.
std::string ShowEdit(const Json& edit) {
  constexpr std::size_t kMaxLength = 36;
  return Clipped(absl::StrReplaceAll(
                     JsonLine(edit),
                     {{"\\\"", ""}, {"\"", ""}, {"{", ""}, {"}", ""}, {":", " "}, {",", ", "}}),
                 kMaxLength);
}

// What the step writes: of a whole record, where it differs from the one on the disk.
std::string ShowWrites(const StepView& view, const RunControl& control) {
  const Json disk = ParseJson(control.DiskOf(view.node)).value_or(Json());
  const Json step = ParseJson(view.TraceLine()).value_or(Json::object());
  std::vector<std::string> edits;
  for (const Json& effect : step.value("effects", Json::array())) {
    if (!effect.contains("write")) continue;
    const Json& write = effect["write"];
    const bool is_record = write.is_object() && disk.is_object() && !disk.empty() &&
                           write.size() == disk.size() && write.contains(disk.begin().key());
    if (is_record) edits.clear();
    edits.push_back(is_record ? ChangesInOneLine(StateChanges(JsonLine(disk), JsonLine(write)))
                              : ShowEdit(write));
  }
  if (const std::size_t count = edits.size(); count > 2)
    edits = {edits[0], "and " + std::to_string(count - 1) + " more"};
  const std::string text = absl::StrJoin(edits, "; ");
  return "(" + (text.empty() ? "no change" : Clipped(text, kLineWidth)) + ")";
}

// The user has not written the harness's client, whose state has this field.
bool IsBuiltInClient(NodeId node, const std::string& state) {
  if (!node.is_client()) return false;
  return ParseJson(state).value_or(Json()).contains("built_in");
}

bool IsLoss(LineKind kind) {
  return kind == LineKind::kDroppedMessage || kind == LineKind::kLostMessage;
}

// A second pass, which tells the chosen steps.
class Teller {
 public:
  Teller(const Outline& run, std::map<std::uint64_t, Chosen> chosen)
      : run_(run), chosen_(std::move(chosen)) {
    std::map<NodeId, std::uint64_t> latest;
    for (std::uint64_t step = 1; step <= run.steps.size(); ++step) {
      const std::uint64_t before = std::exchange(latest[run.steps[step - 1].node], step);
      if (chosen_.contains(step)) precede_chosen_.insert(before);
    }
    constexpr std::size_t kLateCrashes = 3;
    if (run.before_restarts.size() > kLateCrashes)
      late_crashes_from_ = std::ranges::min(std::span(run.before_restarts).last(kLateCrashes));
  }

  void OnLine(LineKind kind, const std::string& line) {
    const bool is_loss = IsLoss(kind);
    if (kind == LineKind::kLostMessage && !chosen_.contains(step_)) return;
    const bool is_crash = kind == LineKind::kCrash;
    if (!is_crash && (is_loss ? ++losses_ > kMostToldLosses : ++faults_ > kMostToldFaults)) return;
    // Of many crashes, the last ones tell most.
    const bool is_late = is_crash && step_ + 1 >= late_crashes_from_;
    if (is_crash && !is_late && ++crashes_ > kMostToldFaults) return;
    const bool heals = kind == LineKind::kHealing || kind == LineKind::kHealingWithFaults;
    is_last_aside_a_crash_ = is_crash;
    const int worth = is_loss ? 110 : 150 - 3 * static_cast<int>(faults_ + crashes_);
    told_.Add(Clipped(line, 2 * kLineWidth), is_late || heals ? kWorthOfMust : worth, true);
  }

  void OnStep(const StepView& view, const RunControl& control) {
    if (step_ == 0) layout_ = control.layout();
    step_ = view.step;
    unsynced_.OnStep(view);
    const auto chosen = chosen_.find(step_);
    if (chosen == chosen_.end() && !precede_chosen_.contains(step_)) return;
    const std::string before = std::exchange(states_[view.node], control.StateOf(view.node));
    if (chosen == chosen_.end()) return;
    const auto [worth, times] = chosen->second;
    if (times > 0 && !std::exchange(has_told_loop_, true))
      told_.Add("These steps repeat until the run ends; the last of each is shown:",
                kWorthOfLoop + 1);
    std::string line = view.Show();
    if (times > 0)
      line.insert(std::min(line.find('\n'), line.size()), " (" + WithCommas(times) + " times)");
    const std::size_t writes = line.find(" writes", line.find("  =>  "));
    if (writes < line.find('\n') && !view.text->has_files() &&
        std::ranges::count(view.effects, EffectKind::kWrite, &EffectView::kind) > 0) {
      line.insert(writes + sizeof(" writes") - 1, " " + ShowWrites(view, control));
    }
    told_.Add(std::move(line), worth);
    // The line of a crash in this step has come first.
    if (const std::size_t size = told_.lines.size();
        view.crashed && size > 1 && is_last_aside_a_crash_ && !told_.asides.empty() &&
        told_.asides.back() == size - 2) {
      std::swap(told_.lines[size - 2], told_.lines[size - 1]);
      std::swap(told_.worths[size - 2], told_.worths[size - 1]);
      ++told_.asides.back();
    }
    if (!before.empty() && !IsBuiltInClient(view.node, before)) {
      const std::vector<std::string> changes = stampede::StateChanges(before, states_[view.node]);
      if (!changes.empty())
        told_.Add(std::string(kUnderStep) + "> " + ChangesInOneLine(changes), worth - 35, true);
    }
    if (step_ != run_.outcome.violation->step) return;
    for (const NodeId node : run_.Named().nodes) {
      if (const std::string waiting = unsynced_.Show(node); !waiting.empty() && control.IsUp(node))
        end_.Add(control.layout().NameOf(node) + " has not synced " + waiting + ".", kWorthOfMust);
    }
    TellDifferences(control);
  }

  Causes Told() && {
    for (std::size_t i = 0; i < end_.lines.size(); ++i) told_.Add(end_.lines[i], end_.worths[i]);
    TellLegend();
    return std::move(told_);
  }

 private:
  // Values show a replica by its number in the whole cluster, and r1 need not be worker.r1.
  void TellLegend() {
    if (!layout_.is_declared()) return;
    const Violation& violation = *run_.outcome.violation;
    std::map<NodeId, std::string> names;
    for (const auto& lines : {told_.lines, violation.details, {violation.summary}}) {
      for (const std::string& line : lines) {
        stampede::internal::RenameNodesIn(line, [&](NodeId node) {
          if (layout_.NameOf(node) != node.ToString()) names[node] = layout_.NameOf(node);
          return node;
        });
      }
    }
    std::string legend;
    for (const auto& [node, name] : names)
      legend += (legend.empty() ? "In values, " : ", ") + node.ToString() + " = " + name;
    if (!legend.empty()) told_.Add(legend + ".", kWorthOfLoop + 2);
  }

  void TellDifferences(const RunControl& control) {
    std::vector<NodeId> nodes = run_.Named().nodes;
    std::erase_if(nodes, [](NodeId node) { return node.is_client(); });
    if (nodes.size() != 2) return;
    const Json first = ParseJson(control.StateOf(nodes[0])).value_or(Json());
    const Json second = ParseJson(control.StateOf(nodes[1])).value_or(Json());
    if (!first.is_object() || !second.is_object()) return;
    constexpr int kMostFields = 8;
    constexpr int kWorthOfFirst = 170;
    int fields = 0;
    for (const auto& [key, value] : first.items()) {
      if (!second.contains(key) || second[key] == value) continue;
      if (fields == 0) {
        end_.Add("Then the states of " + layout_.NameOf(nodes[0]) + " and " +
                     layout_.NameOf(nodes[1]) + " differ in:",
                 kWorthOfFirst);
      }
      end_.Add("  " + ShowDifference(key, value, second[key]),
               fields == 0 ? kWorthOfFirst : 150 - 6 * fields);
      if (++fields == kMostFields) return;
    }
  }

  ClusterLayout layout_;
  const Outline& run_;
  const std::map<std::uint64_t, Chosen> chosen_;
  std::set<std::uint64_t> precede_chosen_;  // the steps that leave the states which those find
  std::map<NodeId, std::string> states_;
  std::uint64_t step_ = 0;
  std::size_t losses_ = 0;
  std::size_t faults_ = 0;
  std::size_t crashes_ = 0;
  std::uint64_t late_crashes_from_ = 0;  // a step
  bool has_told_loop_ = false;
  bool is_last_aside_a_crash_ = false;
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

  Teller teller(sketcher.run(), sketcher.Choose());
  RunOutputs second;
  second.on_step = [&](const StepView& step, const RunControl& run) { teller.OnStep(step, run); };
  second.between_steps = [&](const std::string& line) {
    teller.OnLine(KindOfLine(line), Untagged(line));
  };
  second.tags_lines = true;
  make(second);
  return std::move(teller).Told();
}

}  // namespace stampede::report
