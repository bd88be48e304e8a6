// Scenarios near a saved one. Each undoes what some ordinary edit may have done to it: other
// timeouts stretch the run, a new round trip shifts it, and an extra message renumbers later ones.
#include <algorithm>
#include <utility>
#include <vector>

#include "stampede/core/text/time_text.h"
#include "stampede/replay/internal/scenario_run.h"
#include "stampede/replay/regression/search.h"
#include "stampede/replay/shrink/reduce/scenario_edits.h"
#include "stampede/scenarios/scenario_driver.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

class Variator {
 public:
  Variator(std::uint64_t number, const scenario::Scenario& scenario)
      : key_(Draw(SubKey(0, "variation"), number)),
        max_jump_(scenario.finding.value_or(scenario::SavedFinding()).max_jump),
        hop_(scenario.latency_max),
        stretch_(Has("stretch", 60) ? Factor(SubKey(key_, "factor")) : 100) {}

  bool Has(std::string_view choice, std::uint64_t percent) const {
    return Below(Draw(SubKey(key_, choice), 0), 100) < percent;
  }

  void Vary(scenario::Step& step, std::size_t index) {
    using namespace scenario::edits;  // NOLINT(google-build-using-namespace)
    step_key_ = Draw(key_, index);
    if (auto* at = std::get_if<scenario::AtTime>(&step.trigger);
        at != nullptr && !std::holds_alternative<scenario::Upgrade>(step.action)) {
      if (Here("shift")) shift_ = shift_ + hop_ * Between(SubKey(step_key_, "hops"), 0, 6);
      const Duration gap = at->at - std::exchange(old_time_, at->at);
      // A short gap is the time of a few messages, which no timeout changes.
      const bool stays = gap < hop_ * 10 && (gap < Duration() || Has("short gaps stay", 70));
      new_time_ = new_time_ + (stays ? gap : Scaled(gap, "gap"));
      const Duration own = hop_ * (Here("alone") ? Between(SubKey(step_key_, "own"), -2, 6) : 0);
      at->at = std::clamp(new_time_ + shift_ + own, Time(), Time() + kMaxDuration);
    }
    if (auto* after = std::get_if<scenario::AfterInput>(&step.trigger)) {
      Renumber(after->input);
      if (Here("later")) after->plus = after->plus + hop_ * Between(step_key_, 1, 4);
    }
    if (Duration* length = LengthOf(step.action)) *length = Scaled(*length, "length");
    if (Duration* amount = AmountOf(step.action)) {
      const Duration limit = MovesClock(step.action) ? std::max(*amount, max_jump_) : kMaxDuration;
      *amount = std::min(Scaled(*amount, "amount"), limit);
    }
    if (auto* wait = std::get_if<scenario::Run>(&step.action)) {
      wait->span = std::min(kMaxDuration, std::max(Scaled(wait->span, "wait") + shift_,
                                                   wait->span + (new_time_ - old_time_)));
    }
    if (auto* crash = std::get_if<scenario::Crash>(&step.action); crash && crash->input) {
      Renumber(*crash->input);
      if (Here("effects")) crash->effects = static_cast<std::uint32_t>(Below(step_key_, 8));
    }
    if (auto* on = std::get_if<scenario::OnMessages>(&step.action)) Vary(*on);
  }

  // A new heartbeat may bring the news that the lost message would have brought. Returns a step
  // that also loses or delays what follows on that link. Call it after Vary().
  std::optional<scenario::Step> WholeLinkFault(const scenario::Step& step) const {
    using Verb = scenario::OnMessages::Verb;
    const auto* on = std::get_if<scenario::OnMessages>(&step.action);
    if (on == nullptr || on->messages.empty() || !Here("link") ||
        (on->verb != Verb::kDrop && on->verb != Verb::kHold && on->verb != Verb::kDelay))
      return std::nullopt;
    Condition sent;
    sent.kind = Condition::Kind::kSent;
    sent.message = on->messages[0];
    scenario::OnMessages link{on->verb == Verb::kDrop ? Verb::kDrop : Verb::kDelay,
                              {{{}, sent.message.from, sent.message.to, {}}},
                              scenario::OnMessages::Which::kEvery,
                              {}};
    link.span = hop_ * (4 << Below(Draw(step_key_, 1), 7));
    if (link.verb == Verb::kDelay) link.by = on->verb == Verb::kDelay ? on->by : *link.span;
    scenario::Step wider{"", "", scenario::When{sent}, link};
    wider.is_optional = step.is_optional;
    return wider;
  }

 private:
  // In percent. Timeouts are usually changed by round factors.
  static std::int64_t Factor(std::uint64_t key) {
    constexpr std::int64_t kRound[] = {50, 75, 80, 110, 120, 120, 125, 150, 150, 200, 200, 300};
    return Below(Draw(key, 0), 2) == 0 ? kRound[Below(Draw(key, 1), std::size(kRound))]
                                       : Between(Draw(key, 1), 50, 200);
  }
  // Most variations make few kinds of changes, or hardly any would keep what the bug needs.
  bool Here(std::string_view choice) const {
    return Has(choice, 30) && Below(Draw(SubKey(step_key_, choice), 0), 2) == 0;
  }
  Duration Scaled(Duration span, std::string_view what) const {
    const std::int64_t percent = Here(what) ? Factor(Draw(SubKey(step_key_, what), 1)) : stretch_;
    if (percent > 0 && span.microseconds() / 100 > kMaxDuration.microseconds() / percent)
      return kMaxDuration;
    return std::min(Duration((span.microseconds() * percent + 99) / 100), kMaxDuration);
  }

  // Depends only on the name, so that a hold and its release stay a pair.
  void Renumber(std::uint64_t& input) const {
    constexpr std::uint64_t kCountBits = 0xFFFFFFF;
    constexpr int kTypeShift = 56;
    const std::uint64_t key =
        Draw(SubKey(key_, "number"), Has("by type", 60) ? input >> kTypeShift : input);
    if (!Has("renumber", 40) || Below(Draw(key, 2), 3) == 0) return;
    const auto count = static_cast<std::int64_t>(input & kCountBits);
    const std::int64_t other = Has("proportional", 40) ? (count * Factor(key) + 50) / 100
                                                       : count + Between(Draw(key, 3), -2, 3);
    input = (input & ~kCountBits) |
            static_cast<std::uint64_t>(std::clamp<std::int64_t>(other, 1, kCountBits));
  }

  void Vary(scenario::OnMessages& on) const {
    using Verb = scenario::OnMessages::Verb;
    if (on.verb == Verb::kDeliver || on.messages.empty()) return;  // the driver varies those
    for (std::size_t i = 0; i < on.messages.size(); ++i) {
      MessagePattern& pattern = on.messages[i];
      if (!on.ContentOf(i).empty() && Has("other content", 30) && Here("content")) {
        on.contents[i].clear();
        pattern.count = static_cast<std::uint32_t>(Between(Draw(step_key_, i), 1, 4));
      } else if (pattern.IsName()) {
        std::uint64_t name = pattern.Name().Packed();
        Renumber(name);
        pattern.count = MessageName::Unpack(name).count;
      }
    }
    // A further retry must not get through either.
    if (on.verb == Verb::kRelease || !(Has("all retries", 15) || Here("retries"))) return;
    for (std::int64_t more = Between(SubKey(key_, "more"), 1, 4); more > 0; --more) {
      on.messages.push_back(on.messages.back());
      if (!on.contents.empty()) on.contents.push_back(on.contents.back());
      if (auto& count = on.messages.back().count) ++*count;
    }
  }

  const std::uint64_t key_;
  const Duration max_jump_;
  const Duration hop_;
  const std::int64_t stretch_;
  std::uint64_t step_key_ = 0;
  Time old_time_;  // of the latest timed step
  Time new_time_;
  Duration shift_;
};

// A fault that begins before a request hits its first round trip. If an edit has put a new one in
// front, the fault must begin some hops into the request. Returns whether a fault was moved.
bool MoveFaultsIntoRequest(scenario::Scenario& scenario, std::int64_t hops) {
  bool has_moved = false;
  for (scenario::Step& step : scenario.steps) {
    auto* const begins = std::get_if<scenario::AtTime>(&step.trigger);
    const auto* const inject = std::get_if<scenario::Inject>(&step.action);
    if (begins == nullptr || inject == nullptr || !inject->span.has_value()) continue;
    for (const scenario::Step& other : scenario.steps) {
      const auto* const invoked = std::get_if<scenario::AtTime>(&other.trigger);
      if (invoked == nullptr || !std::holds_alternative<scenario::Invoke>(other.action) ||
          invoked->at < begins->at || invoked->at >= begins->at + *inject->span)
        continue;
      begins->at = invoked->at + scenario.latency_max * hops;
      has_moved = true;
      break;
    }
  }
  return has_moved;
}

scenario::Scenario VariationOf(scenario::Scenario scenario, std::uint64_t number) {
  // The first variations try each hop in turn, because binaries get only a few dozen.
  constexpr std::uint64_t kMaxHops = 12;
  if (number % 3 == 0 && number / 3 <= kMaxHops &&
      MoveFaultsIntoRequest(scenario, static_cast<std::int64_t>(number / 3)))
    return scenario;
  Variator variator(number, scenario);
  std::vector<scenario::Step> steps;
  for (std::size_t i = 0; i < scenario.steps.size(); ++i) {
    scenario::Step& step = steps.emplace_back(std::move(scenario.steps[i]));
    if (!step.with_roles.empty()) continue;
    variator.Vary(step, i);
    if (auto wider = variator.WholeLinkFault(step); wider && !scenario.manual_delivery)
      steps.push_back(*std::move(wider));
  }
  scenario.steps = std::move(steps);
  if (scenario.manual_delivery || scenario.manual_timers) scenario.flexible->variation = number;
  if (variator.Has("entropy", 40)) scenario.entropy_salt = number;
  if (variator.Has("latencies", 40)) scenario.network_salt = number;
  // A race that the network's jitter decided has no step, and a new round trip outlasts that
  // jitter. Latencies that the user has chosen stay.
  if (variator.Has("jitter", 20) && scenario.latency_min == scenario::Scenario().latency_min) {
    scenario.latency_max = scenario.latency_max + Milliseconds(4);
    scenario.network_salt = number;
  }
  return scenario;
}

// If a message type was split in two, a fault must hit the new type too. Number `choice` selects
// one type that the file names and one that it does not. The added steps are optional, which tells
// them from the file's own faults.
scenario::Scenario WithFaultsOfSplitType(scenario::Scenario scenario, const Vocabulary& vocabulary,
                                         std::uint64_t choice) {
  const std::vector<bool> is_named = ScheduledTypes(scenario, vocabulary);
  std::vector<std::uint8_t> named;
  std::vector<std::uint8_t> others;
  for (std::size_t type = 0; type < is_named.size(); ++type)
    (is_named[type] ? named : others).push_back(static_cast<std::uint8_t>(type));
  if (named.empty() || others.empty()) return scenario;
  const std::uint8_t old_type = named[choice % named.size()];
  const std::uint8_t new_type = others[choice / named.size() % others.size()];
  for (scenario::Step& step : std::exchange(scenario.steps, {})) {
    scenario.steps.push_back(step);
    auto* on = std::get_if<scenario::OnMessages>(&step.action);
    const auto is_old = [&](const MessagePattern& message) { return message.type == old_type; };
    if (on == nullptr || !on->with.empty() || !step.with_roles.empty() ||
        !std::ranges::all_of(on->messages, is_old))
      continue;
    for (MessagePattern& message : on->messages) message.type = new_type;
    step.is_optional = true;
    scenario.steps.push_back(std::move(step));
  }
  return scenario;
}

// Whether hunts give both replicas the same faults. A cluster file may spare a role some of them.
bool HaveSameFaults(const SwarmShape& shape, NodeId a, NodeId b) {
  if (shape.spared == nullptr) return true;
  const SparedFaults& of_a = shape.spared[a.index()];
  const SparedFaults& of_b = shape.spared[b.index()];
  return of_a.kinds == of_b.kinds && of_a.power_failures == of_b.power_failures;
}

// Exchanges `size` consecutive replicas from `a` on with those from `b` on.
struct ReplicaSwap {
  int a = 0;
  int b = 0;
  int size = 1;
};

// Two replicas of one group can change places, and so can two groups of one role.
std::vector<ReplicaSwap> PossibleSwaps(const SwarmShape& shape) {
  const ClusterLayout& layout = shape.layout;
  std::vector<ReplicaSwap> swaps;
  for (const NodeId a : ReplicaSet::First(shape.replicas - shape.twins.size())) {
    for (const NodeId b : ReplicaSet::First(a.index())) {
      if (!HaveSameFaults(shape, a, b)) continue;
      if (!layout.is_declared() || layout.GroupOf(a).Contains(b)) {
        swaps.push_back({a.index(), b.index()});
        continue;
      }
      const ReplicaGroup of_a = layout.GroupOf(a);
      const ReplicaGroup of_b = layout.GroupOf(b);
      if (of_a.role->name == of_b.role->name && of_a.first == a.index() && of_b.first == b.index())
        swaps.push_back({a.index(), b.index(), std::min(of_a.size, of_b.size)});
    }
  }
  return swaps;
}

}  // namespace

absl::StatusOr<NumberedScenarios> Variations(const ProtocolDriver& protocol,
                                             const scenario::Scenario& saved) {
  return NumberedScenarios([&saved, vocabulary = protocol.vocabulary()](std::uint64_t number) {
    // An exact schedule delivers new types by itself.
    const bool splits = number % 8 == 0 && saved.finding.has_value() && !saved.manual_delivery &&
                        !StepsAreOpaque(vocabulary);
    if (!splits) return VariationOf(saved, number);
    const scenario::Scenario split = WithFaultsOfSplitType(saved, vocabulary, number / 16);
    return number % 16 == 8 ? split : VariationOf(split, number);
  });
}

absl::StatusOr<NumberedScenarios> Exchanges(const ProtocolDriver& protocol,
                                            const scenario::Scenario& saved) {
  const auto swaps = PossibleSwaps(protocol.ShapeOf(SpecOfScenario(protocol, saved).value()));
  if (swaps.empty()) return absl::UnavailableError("no two replicas have the same role");
  return NumberedScenarios([&saved, swaps](std::uint64_t number) {
    // Each single swap comes first, with no other change.
    const bool is_plain = number <= swaps.size();
    const std::uint64_t key = Draw(SubKey(0, "exchange"), number);
    std::vector<NodeId> order;
    for (const NodeId id : ReplicaSet::First(saved.replicas)) order.push_back(id);
    const auto apply = [&order](const ReplicaSwap& swap) {
      std::swap_ranges(order.begin() + swap.a, order.begin() + swap.a + swap.size,
                       order.begin() + swap.b);
    };
    apply(swaps[(number - 1) % swaps.size()]);
    for (std::uint64_t more = is_plain ? 0 : Below(key, saved.replicas - 1U); more > 0; --more)
      apply(swaps[Below(Draw(key, more), swaps.size())]);
    scenario::Scenario other = scenario::edits::OnOtherReplicas(saved, order);
    return is_plain ? other : VariationOf(std::move(other), number);
  });
}

}  // namespace stampede::internal
