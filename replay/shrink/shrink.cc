#include "stampede/replay/shrink/shrink.h"

#include <algorithm>
#include <array>
#include <bit>
#include <concepts>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

#include "stampede/core/internal/visit.h"
#include "stampede/core/json.h"
#include "stampede/sim/names.h"

namespace stampede {
namespace scenario {
namespace {

// --- Changes to scenarios, and what they cost a reader -------------------------------------------

// The cost of a time: its bit width, plus 3 for each decimal digit before the trailing zeros.
std::uint64_t CostOfTime(Duration span) {
  auto amount = static_cast<std::uint64_t>(span.microseconds());
  std::uint64_t cost = static_cast<std::uint64_t>(std::bit_width(amount));
  if (amount == 0) return 0;
  while (amount % 10 == 0) amount /= 10;
  for (; amount > 0; amount /= 10) cost += 3;
  return cost;
}

// The duration of the action's fault or crash; null if the action cannot have one.
std::optional<Duration>* SpanOf(Action& action) {
  if (auto* inject = std::get_if<Inject>(&action)) {
    return IsInstant(inject->fault) ? nullptr : &inject->span;
  }
  if (auto* crash = std::get_if<Crash>(&action)) return &crash->span;
  return nullptr;
}

// The fault's field of type T, not counting its targets; null if there is none.
template <class T>
T* FieldOf(TimedFault& fault) {
  T* found = nullptr;
  const auto take = [&found](auto& field) {
    if constexpr (std::same_as<std::decay_t<decltype(field)>, T>) found = &field;
  };
  internal::Visit(
      [&](auto& one) {
        WithFields(one, [&](auto& /*struck*/, auto&... amounts) { (take(amounts), ...); });
      },
      fault);
  return found;
}

// The action's delay or clock jump, which can be shortened or rounded; null if it has none.
Duration* AmountOf(Action& action) {
  if (auto* on = std::get_if<OnMessages>(&action)) {
    return on->by != Duration() ? &on->by : nullptr;
  }
  auto* inject = std::get_if<Inject>(&action);
  return inject == nullptr ? nullptr : FieldOf<Duration>(inject->fault);
}

// The clock rate that the action sets; null if it sets none.
std::int64_t* RateOf(Action& action) {
  auto* inject = std::get_if<Inject>(&action);
  return inject == nullptr ? nullptr : FieldOf<std::int64_t>(inject->fault);
}

// How many nodes, links or groups a fault affects; 0 if the action injects no fault.
std::size_t CountStruck(const Action& action) {
  const auto* inject = std::get_if<Inject>(&action);
  if (inject == nullptr) return 0;
  return internal::Visit([](const auto& fault) { return StruckOf(fault).size(); }, inject->fault);
}

// Removes the fault's targets [begin, end). Returns false and changes nothing if none would remain.
bool Spare(Action& action, std::size_t begin, std::size_t end) {
  auto* inject = std::get_if<Inject>(&action);
  if (inject == nullptr) return false;
  return internal::Visit(
      [&](auto& fault) {
        auto& struck = StruckOf(fault);
        if (end > struck.size() || end - begin >= struck.size()) return false;
        struck.erase(struck.begin() + static_cast<std::ptrdiff_t>(begin),
                     struck.begin() + static_cast<std::ptrdiff_t>(end));
        return true;
      },
      inject->fault);
}

// The complexity of a scenario, compared in this order: steps, items, settings, times. Every
// accepted change lowers the cost, so shrinking terminates.
using Cost = std::array<std::uint64_t, 4>;
Cost CostOf(const Scenario& scenario) {
  const Scenario usual;
  std::uint64_t settings = scenario.options.size();
  settings += static_cast<std::uint64_t>(std::bit_width(scenario.network_salt));
  settings += scenario.latency_min != usual.latency_min;
  settings += scenario.latency_max != usual.latency_max;
  settings += static_cast<std::uint64_t>(std::bit_width(scenario.entropy_salt));
  settings += scenario.clock_offset_max != usual.clock_offset_max;
  settings += scenario.disk_latency != usual.disk_latency;
  settings += scenario.knobs.size();
  std::uint64_t items = std::uint64_t{scenario.replicas} + scenario.clients;
  std::uint64_t times = 0;
  for (const Step& step : scenario.steps) {
    if (const auto* at = std::get_if<AtTime>(&step.trigger)) times += CostOfTime(at->at - Time());
    Action action = step.action;
    if (const auto* amount = AmountOf(action)) times += CostOfTime(*amount);
    if (const auto* span = SpanOf(action); span != nullptr && span->has_value()) {
      times += CostOfTime(**span);
    }
    const auto* invoke = std::get_if<Invoke>(&action);
    if (invoke != nullptr && invoke->answers.has_value()) ++items;
    if (const auto* on = std::get_if<OnMessages>(&action)) {
      items += on->verb == OnMessages::Verb::kDrop ? 1 : 2;
    }
    items += CountStruck(action);
    if (const auto* entropy = std::get_if<Entropy>(&action)) {
      times += static_cast<std::uint64_t>(std::bit_width(entropy->bits)) +
               static_cast<std::uint64_t>(std::popcount(entropy->bits));
    }
    if (const auto* rate = RateOf(action)) times += CostOfTime(Duration(*rate));
    if (const auto* crash = std::get_if<Crash>(&action)) {
      items += crash->loss == DiskLoss::kUnsynced ? 0 : 1;
      times += static_cast<std::uint64_t>(std::bit_width(crash->tear));
    }
  }
  return {scenario.steps.size(), items, settings, times};
}

// Maps a node to its new name, or to nullopt if the node is removed.
using NodeMap = std::function<std::optional<NodeId>(NodeId)>;

// Renames the nodes and drops the removed ones. Returns false if none remains.
bool Remap(const NodeMap& map, std::vector<NodeId>& nodes) {
  std::vector<NodeId> kept;
  for (const NodeId node : nodes) {
    if (const auto mapped = map(node)) kept.push_back(*mapped);
  }
  nodes = std::move(kept);
  return !nodes.empty();
}
bool Remap(const NodeMap& map, std::optional<NodeId>& node) {
  if (node.has_value()) node = map(*node);
  return node.has_value();
}
bool Remap(const NodeMap& map, std::vector<LinkPattern>& links) {
  std::vector<LinkPattern> kept;
  for (LinkPattern link : links) {
    const bool from = !link.from.has_value() || Remap(map, link.from);
    const bool to = !link.to.has_value() || Remap(map, link.to);
    if (from && to) kept.push_back(link);
  }
  links = std::move(kept);
  return !links.empty();
}
bool Remap(const NodeMap& map, std::vector<std::vector<NodeId>>& groups) {
  std::erase_if(groups, [&map](auto& group) { return !Remap(map, group); });
  return groups.size() > 1;
}

// Renames the nodes in the steps. Drops steps of removed nodes; a fault keeps its other targets.
Scenario Renumbered(const Scenario& from, const NodeMap& map) {
  Scenario to = from;
  to.steps.clear();
  for (Step step : from.steps) {
    bool whole = true;
    const auto node = [&](NodeId& id) {
      const auto mapped = map(id);
      whole &= mapped.has_value();
      if (mapped.has_value()) id = *mapped;
    };
    const auto maybe = [&](std::optional<NodeId>& id) {
      if (id.has_value()) node(*id);
    };
    const auto packed_name = [&](std::uint64_t& input) { input = WithNodesRenamed(input, node); };
    const auto term = [&](Condition& claim) {
      for (auto* id : {&claim.node, &claim.other, &claim.message.from, &claim.message.to})
        maybe(*id);
      if (claim.kind == Condition::Kind::kInput) packed_name(claim.input);
    };
    const auto condition = [&](Condition& claim) {
      term(claim);
      for (Condition& next : claim.rest) term(next);
    };
    if (auto* after = std::get_if<AfterInput>(&step.trigger)) packed_name(after->input);
    if (auto* when = std::get_if<When>(&step.trigger)) condition(when->condition);
    if (auto* invoke = std::get_if<Invoke>(&step.action)) {
      node(invoke->client);
      maybe(invoke->to);
    }
    if (auto* fire = std::get_if<Fire>(&step.action)) node(fire->node);
    if (auto* on = std::get_if<OnMessages>(&step.action)) {
      for (MessagePattern& message : on->messages) {
        maybe(message.from);
        maybe(message.to);
      }
    }
    if (auto* inject = std::get_if<Inject>(&step.action)) {
      internal::Visit([&](auto& fault) { whole &= Remap(map, StruckOf(fault)); }, inject->fault);
    }
    if (auto* resume = std::get_if<Resume>(&step.action)) whole &= Remap(map, resume->nodes);
    if (auto* crash = std::get_if<Crash>(&step.action)) {
      node(crash->node);
      if (crash->input.has_value()) packed_name(*crash->input);
    }
    if (auto* entropy = std::get_if<Entropy>(&step.action)) packed_name(entropy->input);
    if (auto* restart = std::get_if<Restart>(&step.action)) node(restart->node);
    if (auto* sync = std::get_if<Sync>(&step.action)) node(sync->node);
    if (auto* clock = std::get_if<Clock>(&step.action)) node(clock->node);
    if (auto* until = std::get_if<Until>(&step.action)) condition(until->condition);
    if (auto* check = std::get_if<Check>(&step.action)) node(check->node);
    if (auto* check = std::get_if<CheckThat>(&step.action)) condition(check->condition);
    if (auto* never = std::get_if<Never>(&step.action)) condition(never->condition);
    if (whole) to.steps.push_back(std::move(step));
  }
  return to;
}

void EraseStep(std::size_t step, Scenario& scenario) {
  scenario.steps.erase(scenario.steps.begin() + static_cast<std::ptrdiff_t>(step));
}

// Merges the clock jump of step `j` into that of step `i`, with the time and amount of `i`. Returns
// nullopt unless both steps are clock jumps, of different nodes.
std::optional<Scenario> JumpingTogether(const Scenario& scenario, std::size_t i, std::size_t j) {
  const auto jump_of = [&](std::size_t step) {
    const auto* inject = std::get_if<Inject>(&scenario.steps[step].action);
    return inject == nullptr ? nullptr : std::get_if<fault::ClockJump>(&inject->fault);
  };
  const fault::ClockJump* from = jump_of(j);
  if (jump_of(i) == nullptr || from == nullptr) return std::nullopt;
  Scenario candidate = scenario;
  auto* into = &std::get<fault::ClockJump>(std::get<Inject>(candidate.steps[i].action).fault);
  for (const NodeId node : from->nodes) {
    if (std::find(into->nodes.begin(), into->nodes.end(), node) != into->nodes.end())
      return std::nullopt;
    into->nodes.push_back(node);
  }
  EraseStep(j, candidate);
  return candidate;
}

// Merges steps `i` and `j`, faults of the same kind, into one fault from the start of `i` to the
// later end. Returns nullopt if they cannot be merged.
std::optional<Scenario> Merged(const Scenario& scenario, std::size_t i, std::size_t j) {
  Scenario candidate = scenario;
  Step& first = candidate.steps[i];
  const Step& second = candidate.steps[j];
  const auto* from = std::get_if<AtTime>(&first.trigger);
  const auto* to = std::get_if<AtTime>(&second.trigger);
  if (from == nullptr || to == nullptr || first.action.index() != second.action.index()) {
    return std::nullopt;
  }
  std::optional<Duration>* span = SpanOf(first.action);
  Action other = second.action;
  const std::optional<Duration>* later = SpanOf(other);
  if (span == nullptr) return std::nullopt;
  auto* into = std::get_if<Inject>(&first.action);
  auto* from_second = std::get_if<Inject>(&other);
  if (into == nullptr || from_second == nullptr || AmountOf(first.action) != nullptr ||
      RateOf(first.action) != nullptr || into->fault.index() != from_second->fault.index() ||
      into->lasts != from_second->lasts) {
    return std::nullopt;
  }
  internal::Visit(
      [&]<class F>(F& fault) {
        auto& struck = StruckOf(fault);
        for (const auto& one : StruckOf(std::get<F>(from_second->fault))) {
          if (std::find(struck.begin(), struck.end(), one) == struck.end()) struck.push_back(one);
        }
      },
      into->fault);
  if (span->has_value() && later->has_value()) {
    **span = std::max(from->at + **span, to->at + **later) - from->at;
  } else {
    span->reset();
  }
  EraseStep(j, candidate);
  return candidate;
}

// --- Which changes are tried ---------------------------------------------------------------------

// Rounder numbers near `span`, the roundest first.
std::vector<Duration> Rounder(Duration span) {
  std::vector<Duration> candidates;
  for (const std::int64_t unit : {100'000, 50'000, 10'000, 5'000, 1'000, 500, 100}) {
    const std::int64_t amount = span.microseconds();
    for (const std::int64_t rounded : {amount / unit * unit, (amount / unit + 1) * unit}) {
      if (rounded != amount && rounded > 0) candidates.emplace_back(rounded);
    }
    if (amount % unit == 0) break;  // already this round
  }
  return candidates;
}

// Simple random bits that cover the cases of a small choice, made by remainder or by high bits.
constexpr std::uint64_t kPlainBits[] = {0, 1, 2, 3, 4, 5, 6, 7, 1ull << 63, 1ull << 62, 3ull << 62};

class Shrinker {
 public:
  Shrinker(const Scenario& scenario,
           const std::function<ScenarioResult(const Scenario&)>& run_scenario,
           const ShrinkOptions& options)
      : run_scenario_(run_scenario), options_(options), best_(scenario) {
    const ScenarioResult result = run_scenario_(best_);
    ++runs_;
    if (!result.run.violation.has_value()) return;
    signature_ = SignatureOf(*result.run.violation);
    best_.expect.violation = result.run.violation->invariant;
    Tidy(result);
  }

  Shrunk Work() {
    if (signature_.empty()) return {std::move(best_), runs_, false};
    Try(WithoutIdle());
    SaltForEntropy();
    bool better = true;
    while (better && !stopped_) {
      better = false;
      better |= RemoveSteps();
      better |= SimplifySettings();
      better |= ShrinkCluster();
      better |= MergeFaults();
      better |= MergeJumps();
      better |= WeakenSteps();
      better |= CloseGaps();
      better |= RoundTimes();
      if (!better) better = RemoveWithOtherSalt();
      if (!better) better = RemovePairs();
    }
    const Scenario before = best_;
    SortByTime();
    RoundTheEnd();
    if (!(best_ == before) && !Fails(best_)) best_ = before;
    return {std::move(best_), runs_, !stopped_};
  }

 private:
  // Makes the candidate the new best_ if it costs less and still fails the same way.
  bool Try(Scenario candidate) {
    if (stopped_ || !(CostOf(candidate) < CostOf(best_))) return false;
    if (options_.stop()) {
      stopped_ = true;
      return false;
    }
    ++runs_;
    const ScenarioResult result = run_scenario_(candidate);
    const bool same = result.run.violation.has_value() && result.stuck.empty() &&
                      SignatureOf(*result.run.violation) == signature_;
    if (same) {
      best_ = std::move(candidate);
      Tidy(result);
    }
    options_.progress({runs_, best_.steps.size()});
    return same;
  }

  // Whether the scenario still fails the same way.
  bool Fails(const Scenario& candidate) {
    ++runs_;
    const ScenarioResult result = run_scenario_(candidate);
    return result.run.violation.has_value() && SignatureOf(*result.run.violation) == signature_;
  }

  // Notes in idle_ the steps that had no effect or were not reached, and shortens `run` steps to
  // end at the violation.
  void Tidy(const ScenarioResult& result) {
    idle_ = result.idle;
    idle_.insert(idle_.end(), result.not_reached.begin(), result.not_reached.end());
    std::sort(idle_.begin(), idle_.end());
    end_ = result.run.end;
    for (Step& step : best_.steps) {
      auto* run = std::get_if<scenario::Run>(&step.action);
      const Duration enough = end_ + Microseconds(1) - Time();
      if (run != nullptr && !settles() && run->span > enough) run->span = enough;
    }
  }
  bool settles() const {
    return !best_.steps.empty() && std::holds_alternative<Settle>(best_.steps.back().action);
  }

  Scenario WithoutIdle() const {
    Scenario candidate = best_;
    for (auto i = idle_.rbegin(); i != idle_.rend(); ++i) {
      if (Removable(*i)) EraseStep(*i, candidate);
    }
    return candidate;
  }

  // Replaces the Entropy steps by one salt that yields the random bits the violation needs. Only a
  // few random choices matter, so a small salt often works.
  void SaltForEntropy() {
    constexpr std::uint64_t kSalts = 1'000;
    Scenario plain = best_;
    std::erase_if(plain.steps, [](const Step& step) {
      return std::holds_alternative<scenario::Entropy>(step.action);
    });
    if (plain.steps.size() == best_.steps.size()) return;
    for (std::uint64_t salt = 0; salt < kSalts && !stopped_; ++salt) {
      plain.entropy_salt = salt;
      if (Try(plain)) return;
    }
  }

  // The last step is never removed.
  bool Removable(std::size_t i) const { return i + 1 < best_.steps.size(); }

  // Removes ever smaller chunks of steps, starting from the end.
  bool RemoveSteps() {
    bool better = false;
    for (std::size_t size = best_.steps.size() / 2; size >= 1; size /= 2) {
      for (std::size_t end = best_.steps.size(); end > 0 && !stopped_;) {
        const std::size_t begin = end > size ? end - size : 0;
        Scenario candidate = best_;
        for (std::size_t i = end; i-- > begin;) {
          if (Removable(i)) EraseStep(i, candidate);
        }
        if (Try(std::move(candidate))) {
          better = true;
          Try(WithoutIdle());
        }
        end = std::min(begin, best_.steps.size());
      }
    }
    return better;
  }

  // In a short scenario, removes two steps at once: a hold and its release, or a cut and the
  // operation that it hits.
  bool RemovePairs() {
    constexpr std::size_t kFew = 40;
    if (best_.steps.size() > kFew) return false;
    for (std::size_t j = best_.steps.size(); j-- > 1;) {
      for (std::size_t i = j; i-- > 0;) {
        if (stopped_ || !Removable(i) || !Removable(j)) continue;
        Scenario candidate = best_;
        EraseStep(j, candidate);
        EraseStep(i, candidate);
        if (Try(std::move(candidate))) return true;
      }
    }
    return false;
  }

  // With other random bits, or latencies, fewer steps may be enough.
  bool RemoveWithOtherSalt() {
    constexpr std::size_t kFew = 40;
    constexpr std::uint64_t kSalts = 8;
    if (best_.steps.size() > kFew) return false;
    std::vector<std::uint64_t Scenario::*> salts;
    if (Matters(&Scenario::entropy_salt)) salts.push_back(&Scenario::entropy_salt);
    if (Matters(&Scenario::network_salt)) salts.push_back(&Scenario::network_salt);
    for (const auto which : salts) {
      for (std::size_t i = best_.steps.size(); i-- > 0;) {
        if (!Removable(i)) continue;
        Scenario candidate = best_;
        EraseStep(i, candidate);
        for (std::uint64_t salt = 0; salt < kSalts && !stopped_; ++salt) {
          candidate.*which = salt;
          if (Try(candidate)) return true;
        }
      }
    }
    return false;
  }

  // Whether changing the salt changes the run.
  bool Matters(std::uint64_t Scenario::*salt) {
    Scenario other = best_;
    ++(other.*salt);
    runs_ += 2;
    return run_scenario_(best_).run.fingerprint != run_scenario_(other).run.fingerprint;
  }

  // Resets the settings to their defaults: all at once, or else one by one.
  bool SimplifySettings() {
    const Scenario usual;
    bool better = false;
    const auto reset = [&](auto Scenario::*field) {
      Scenario candidate = best_;
      candidate.*field = usual.*field;
      better |= Try(std::move(candidate));
    };
    Scenario plain = best_;
    plain.options = usual.options;
    plain.knobs = usual.knobs;
    plain.network_salt = usual.network_salt;
    plain.latency_min = usual.latency_min;
    plain.latency_max = usual.latency_max;
    plain.entropy_salt = usual.entropy_salt;
    plain.clock_offset_max = usual.clock_offset_max;
    if (Try(std::move(plain))) return true;
    reset(&Scenario::network_salt);
    reset(&Scenario::latency_max);
    reset(&Scenario::entropy_salt);
    for (const auto salt : {&Scenario::network_salt, &Scenario::entropy_salt}) {
      for (std::uint64_t plainer = 1; plainer < 8 && plainer < best_.*salt; ++plainer) {
        Scenario candidate = best_;
        candidate.*salt = plainer;
        better |= Try(std::move(candidate));
      }
    }
    reset(&Scenario::clock_offset_max);
    reset(&Scenario::disk_latency);
    reset(&Scenario::options);
    for (const std::string& knob : std::vector<std::string>(best_.knobs)) {
      Scenario candidate = best_;
      std::erase(candidate.knobs, knob);
      better |= Try(std::move(candidate));
    }
    const Json options = *ParseJson(best_.options);
    for (const auto& [key, value] : options.items()) {
      Json fewer = *ParseJson(best_.options);
      fewer.erase(key);
      Scenario candidate = best_;
      candidate.options = JsonLine(fewer);
      better |= Try(std::move(candidate));
      for (const auto& part : value.items()) {  // the settings of a part, one by one
        fewer = *ParseJson(best_.options);
        if (!value.is_object() || !fewer.contains(key) || fewer[key].erase(part.key()) == 0)
          continue;
        candidate = best_;
        candidate.options = JsonLine(fewer);
        better |= Try(candidate);
      }
    }
    return better;
  }

  bool ShrinkCluster() {
    bool better = false;
    for (std::uint16_t c = best_.clients; c-- > 0 && best_.clients > 1;) {
      better |= Try(WithoutClient(c));
    }
    for (std::size_t group = 0; group < kMostGroups && best_.groups[group] > 0; ++group) {
      for (std::uint8_t size = 1; size < best_.groups[group]; ++size)
        better |= Try(WithGroupOf(group, size));
    }
    for (std::uint16_t replicas = 3; replicas < best_.replicas && best_.groups[0] == 0;
         ++replicas) {
      better |= Try(WithReplicas(replicas));
    }
    return better;
  }

  // The protocol refuses a size that its layout does not have.
  Scenario WithGroupOf(std::size_t group, std::uint8_t size) const {
    int end = 0;
    for (std::size_t i = 0; i <= group; ++i) end += best_.groups[i];
    const int fewer = best_.groups[group] - size;
    Scenario candidate = Renumbered(best_, [end, fewer](NodeId id) -> std::optional<NodeId> {
      if (id.is_client() || id.index() < end - fewer) return id;
      if (id.index() < end) return std::nullopt;
      return NodeId::Replica(static_cast<std::uint16_t>(id.index() - fewer));
    });
    candidate.groups[group] = size;
    candidate.replicas = static_cast<std::uint16_t>(best_.replicas - fewer);
    return candidate;
  }

  Scenario WithoutClient(std::uint16_t gone) const {
    Scenario candidate = Renumbered(best_, [gone](NodeId id) -> std::optional<NodeId> {
      if (!id.is_client() || id.index() < gone) return id;
      if (id.index() == gone) return std::nullopt;
      return NodeId::Client(static_cast<std::uint16_t>(id.index() - 1));
    });
    --candidate.clients;
    return candidate;
  }
  Scenario WithReplicas(std::uint16_t replicas) const {
    Scenario candidate = Renumbered(best_, [replicas](NodeId id) -> std::optional<NodeId> {
      if (id.is_client() || id.index() < replicas) return id;
      return std::nullopt;
    });
    candidate.replicas = replicas;
    return candidate;
  }

  // Merges two faults of one kind, such as cuts or pauses, into one that covers both.
  bool MergeFaults() {
    bool better = false;
    for (std::size_t i = 0; i < best_.steps.size(); ++i) {
      for (std::size_t j = i + 1; j < best_.steps.size() && !stopped_; ++j) {
        if (auto candidate = Merged(best_, i, j);
            candidate.has_value() && Try(*std::move(candidate))) {
          better = true;
          --j;
        }
      }
    }
    return better;
  }
  bool MergeJumps() {
    constexpr std::size_t kFew = 60;
    bool better = false;
    if (best_.steps.size() > kFew) return false;
    for (std::size_t i = 0; i < best_.steps.size(); ++i) {
      for (std::size_t j = 0; std::max(i, j) < best_.steps.size() && !stopped_; ++j) {
        if (auto candidate = JumpingTogether(best_, i, j)) better |= Try(*std::move(candidate));
      }
    }
    return better;
  }

  bool WeakenSteps() {
    bool better = false;
    for (std::size_t i = 0; i < best_.steps.size() && !stopped_; ++i) {
      better |= Thin(i);
      better |= TryWithStep(i, [](Step& step) {  // drop the expected answer
        auto* invoke = std::get_if<Invoke>(&step.action);
        if (invoke != nullptr) invoke->answers.reset();
      });
      better |= TryWithStep(i, [](Step& step) {  // use the default disk loss
        auto* crash = std::get_if<Crash>(&step.action);
        if (crash != nullptr) crash->loss = DiskLoss::kUnsynced;
      });
      for (std::uint64_t tear = 0; tear < 8; ++tear) {
        better |= TryWithStep(i, [tear](Step& step) {
          if (auto* crash = std::get_if<Crash>(&step.action)) crash->tear = tear;
        });
      }
      better |= TryHoldAsDelay(i);
      better |= TryWithStep(i, [](Step& step) {  // turn a hold into a drop
        auto* on = std::get_if<OnMessages>(&step.action);
        if (on != nullptr && on->verb == OnMessages::Verb::kHold) {
          on->verb = OnMessages::Verb::kDrop;
        }
      });
      better |= Shorten(i);
      for (const std::uint64_t bits : kPlainBits) {
        better |= TryWithStep(i, [bits](Step& step) {
          if (auto* entropy = std::get_if<scenario::Entropy>(&step.action)) entropy->bits = bits;
        });
      }
      for (const std::int64_t rate : {2'000'000, 500'000, 1'500'000, 1'200'000, 800'000}) {
        better |= TryWithStep(i, [rate](Step& step) {
          if (std::int64_t* clock_rate = RateOf(step.action)) *clock_rate = rate;
        });
      }
    }
    return better;
  }

  // Removes links or nodes from the fault of step `i`.
  bool Thin(std::size_t i) {
    bool better = false;
    if (i >= best_.steps.size()) return false;
    for (std::size_t size = CountStruck(best_.steps[i].action) / 2; size >= 1; size /= 2) {
      for (std::size_t end = CountStruck(best_.steps[i].action); end > 0;) {
        const std::size_t begin = end > size ? end - size : 0;
        Scenario candidate = best_;
        if (!Spare(candidate.steps[i].action, begin, end)) break;
        better |= Try(std::move(candidate));
        end = begin;
      }
    }
    return better;
  }

  template <class Change>
  bool TryWithStep(std::size_t i, Change&& change) {
    if (i >= best_.steps.size()) return false;
    Scenario candidate = best_;
    change(candidate.steps[i]);
    return Try(std::move(candidate));
  }

  // A message that is held and released becomes a message with a delay.
  bool TryHoldAsDelay(std::size_t i) {
    if (i >= best_.steps.size()) return false;
    const auto* hold = std::get_if<OnMessages>(&best_.steps[i].action);
    if (hold == nullptr || hold->verb != OnMessages::Verb::kHold) return false;
    const auto messages = hold->messages;
    const auto release =
        std::find_if(best_.steps.begin(), best_.steps.end(), [&](const Step& step) {
          const auto* on = std::get_if<OnMessages>(&step.action);
          return on != nullptr && on->verb == OnMessages::Verb::kRelease &&
                 on->messages == messages;
        });
    if (release == best_.steps.end()) return false;
    const auto release_index = static_cast<std::size_t>(release - best_.steps.begin());
    for (const std::int64_t by : {1, 2, 5, 10, 20, 50, 100, 200, 500, 1000}) {
      Scenario candidate = best_;
      auto& on = std::get<OnMessages>(candidate.steps[i].action);
      on.verb = OnMessages::Verb::kDelay;
      on.by = Milliseconds(by);
      EraseStep(release_index, candidate);
      if (Try(std::move(candidate))) return true;
    }
    return false;
  }

  bool Shorten(std::size_t i) {
    bool better = false;
    while (TryWithStep(i, [](Step& step) {
      if (Duration* amount = AmountOf(step.action)) {
        if (*amount > Milliseconds(1)) *amount = Duration(amount->microseconds() / 2);
      }
    })) {
      better = true;
    }
    while (TryWithStep(i, [](Step& step) {
      std::optional<Duration>* span = SpanOf(step.action);
      if (span != nullptr && span->has_value() && **span > Milliseconds(2)) {
        *span = Duration((*span)->microseconds() / 2);
      }
    })) {
      better = true;
    }
    return better;
  }

  // Shortens the gaps between timed steps by moving all later steps earlier.
  bool CloseGaps() {
    bool better = false;
    std::vector<Time> times = {Time()};
    for (const Step& step : best_.steps) {
      if (const auto* at = std::get_if<AtTime>(&step.trigger)) times.push_back(at->at);
    }
    std::sort(times.begin(), times.end());
    for (std::size_t i = times.size(); i-- > 1;) {
      for (Duration gap = times[i] - times[i - 1]; gap > Milliseconds(1) && !stopped_;) {
        Scenario candidate = best_;
        for (Step& step : candidate.steps) {
          auto* at = std::get_if<AtTime>(&step.trigger);
          if (at != nullptr && at->at >= times[i]) {
            at->at = Time() + ((at->at - Time()) - gap);
          }
        }
        if (Try(std::move(candidate))) {
          better = true;
          for (std::size_t j = i; j < times.size(); ++j) {
            times[j] = Time() + ((times[j] - Time()) - gap);
          }
          break;
        }
        gap = Duration(gap.microseconds() / 2);
      }
    }
    return better;
  }

  bool RoundTimes() {
    bool better = false;
    for (std::size_t i = 0; i < best_.steps.size() && !stopped_; ++i) {
      if (const auto* at = std::get_if<AtTime>(&best_.steps[i].trigger)) {
        for (const Duration rounded : Rounder(at->at - Time())) {
          if (TryWithStep(i, [&](Step& step) { step.trigger = AtTime{Time() + rounded}; })) {
            better = true;
            break;
          }
        }
      }
      const auto round = [&](auto find) {
        const auto* span = find(best_.steps[i].action);
        if (span == nullptr) return;
        for (const Duration rounded : Rounder(*span)) {
          if (TryWithStep(i, [&](Step& step) { *find(step.action) = rounded; })) {
            better = true;
            break;
          }
        }
      };
      round([](Action& action) { return AmountOf(action); });
      round([](Action& action) -> Duration* {
        std::optional<Duration>* span = SpanOf(action);
        return span != nullptr && span->has_value() ? &**span : nullptr;
      });
    }
    return better;
  }

  // Sorts the timed steps by time. The other steps keep their positions.
  void SortByTime() {
    std::vector<std::size_t> places;
    std::vector<Step> timed;
    for (std::size_t i = 0; i < best_.steps.size(); ++i) {
      if (!std::holds_alternative<AtTime>(best_.steps[i].trigger)) continue;
      places.push_back(i);
      timed.push_back(best_.steps[i]);
    }
    std::stable_sort(timed.begin(), timed.end(), [](const Step& a, const Step& b) {
      return std::get<AtTime>(a.trigger).at < std::get<AtTime>(b.trigger).at;
    });
    for (std::size_t i = 0; i < places.size(); ++i) best_.steps[places[i]] = std::move(timed[i]);
  }

  // Rounds up the final `run` step. This is harmless, because the violation ends the run first.
  void RoundTheEnd() {
    if (settles() || best_.steps.empty()) return;
    auto* run = std::get_if<scenario::Run>(&best_.steps.back().action);
    if (run == nullptr) return;
    const std::int64_t unit = run->span > Milliseconds(20) ? 10'000 : 1'000;
    run->span = Duration((run->span.microseconds() + unit - 1) / unit * unit);
  }

  const std::function<ScenarioResult(const Scenario&)>& run_scenario_;
  const ShrinkOptions& options_;
  Scenario best_;
  std::string signature_;
  std::vector<std::size_t> idle_;  // steps of best_ that had no effect
  Time end_;                       // the end of the run of best_
  std::uint64_t runs_ = 0;
  bool stopped_ = false;
};

}  // namespace
}  // namespace scenario

Shrunk Shrink(const scenario::Scenario& scenario,
              const std::function<ScenarioResult(const scenario::Scenario&)>& run_scenario,
              const ShrinkOptions& options) {
  return scenario::Shrinker(scenario, run_scenario, options).Work();
}

}  // namespace stampede
