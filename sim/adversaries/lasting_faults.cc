#include "stampede/sim/adversaries/lasting_faults.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>
#include <vector>

#include "stampede/core/keyed_random.h"
#include "stampede/sim/adversaries/named_draws.h"

namespace stampede {
namespace {

// Draws the lasting faults of one run. All draws are keyed by the kind's number.
class Lasting {
 public:
  Lasting(FaultKind kind, std::uint64_t seed, const SwarmShape& shape, const SwarmPlan& plan,
          const Healing& healing, FaultState& faults)
      : kind_(kind),
        key_(Draw(SubKey(seed, "lasting"), static_cast<std::uint64_t>(kind))),
        shape_(shape),
        plan_(plan),
        healing_(healing),
        faults_(faults) {}

  // Applies the faults. Returns whether any fault lasts.
  bool Strike() {
    switch (kind_) {
      case FaultKind::kLastingCuts: return StrikeLinks();
      case FaultKind::kLastingDrift: return StrikeClocks();
      case FaultKind::kLastingLoss: return LoseSome();
      default: return StrikeNodes();
    }
  }

 private:
  bool IsPromised() const { return healing_.promises_progress(faults_); }

  // The replicas that are up, in random order. In half of the runs leaders come first.
  std::vector<std::size_t> Victims() const {
    std::vector<std::size_t> victims;
    victims.reserve(healing_.slots.replicas);
    for (const NodeId id : healing_.up) victims.push_back(id.index());
    Shuffle(victims, Draw(key_, 1));
    if (Chance(Draw(key_, 2), kMillion / 2)) {
      std::stable_partition(victims.begin(), victims.end(), [this](std::size_t victim) {
        return healing_.summaries[victim].leading;
      });
    }
    return victims;
  }

  // Strikes a drawn number of replicas, or fewer if the protocol would promise no progress.
  bool StrikeNodes() {
    const std::vector<std::size_t> victims = Victims();
    const int most = std::min<int>(shape_.budget.crashes, static_cast<int>(victims.size()));
    if (most < 1) return false;
    for (std::int64_t count = Between(Draw(key_, 3), 1, most); count > 0; --count) {
      faults_.Reset(healing_.slots);
      for (std::int64_t i = 0; i < count; ++i) {
        StrikeNode(victims[static_cast<std::size_t>(i)],
                   Draw(key_, 10 + static_cast<std::uint64_t>(i)));
      }
      if (IsPromised()) return true;
    }
    faults_.Reset(healing_.slots);
    return false;
  }

  void StrikeNode(std::size_t victim, std::uint64_t draw) {
    switch (kind_) {
      case FaultKind::kLastingPause: faults_.node(victim).paused = true; break;
      case FaultKind::kLastingSlowNode: {
        const std::int64_t timeout = shape_.timeout.microseconds();
        faults_.node(victim).slow = Duration(LogBetween(
            draw, std::max<std::int64_t>(1, timeout / 10), std::max<std::int64_t>(1, 2 * timeout)));
        break;
      }
      case FaultKind::kLastingIsolation: CutOff(victim, true, true, draw); break;
      default: {
        const bool hears_nobody = (Mix(draw, 2) & 1) != 0;
        CutOff(victim, hears_nobody, !hears_nobody, draw);
        break;
      }
    }
  }
  // Cuts the links to or from the victim. In half of the cases its links with clients stay intact.
  void CutOff(std::size_t victim, bool inward, bool outward, std::uint64_t draw) {
    const std::size_t others =
        (Mix(draw, 1) & 1) != 0 ? healing_.slots.nodes() : healing_.slots.replicas;
    const std::size_t replicas = healing_.slots.replicas;
    const std::size_t spared = plan_.lasting_spares_link && replicas > 1
                                   ? (victim + 1 + Below(Mix(draw, 3), replicas - 1)) % replicas
                                   : victim;
    // One direction of the spared link is cut in half of the cases.
    if (spared != victim && inward && outward && (Mix(draw, 4) & 1) != 0)
      (Mix(draw, 5) & 1) != 0 ? faults_.Cut(spared, victim) : faults_.Cut(victim, spared);
    for (std::size_t other = 0; other < others; ++other) {
      if (other == victim || other == spared) continue;
      if (inward) faults_.Cut(other, victim);
      if (outward) faults_.Cut(victim, other);
    }
  }

  // Cuts links in one of several shapes, then mends some until the protocol promises progress.
  bool StrikeLinks() {
    std::vector<std::pair<std::size_t, std::size_t>> links = LinksToCut();
    Shuffle(links, Draw(key_, 4));
    for (const auto& [from, to] : links) faults_.Cut(from, to);
    for (std::size_t mended = 1; !links.empty() && !IsPromised(); mended *= 2) {
      for (std::size_t i = 0; i < mended && !links.empty(); ++i) {
        faults_.Mend(links.back().first, links.back().second);
        links.pop_back();
      }
    }
    return !links.empty();
  }
  std::vector<std::pair<std::size_t, std::size_t>> LinksToCut() const {
    const std::size_t replicas = healing_.slots.replicas;
    std::vector<std::size_t> order(replicas);
    for (std::size_t i = 0; i < replicas; ++i) order[i] = i;
    Shuffle(order, Draw(key_, 5));
    enum Shape : std::uint64_t { kOne, kSome, kHub, kChain, kShapes };
    const std::uint64_t shape = Below(Draw(key_, 6), kShapes);
    const auto chance =
        static_cast<std::uint32_t>(LogBetween(Draw(key_, 7), kMillion / 20, kMillion / 2));
    std::vector<std::pair<std::size_t, std::size_t>> links;
    for (std::size_t a = 0; a < replicas; ++a) {
      for (std::size_t b = 0; b < replicas; ++b) {
        if (a == b) continue;
        const bool cut = shape == kOne    ? a == 0 && b == 1
                         : shape == kSome ? Chance(Draw(key_, 1'000 + a * replicas + b), chance)
                         : shape == kHub  ? a != 0 && b != 0
                                          : std::max(a, b) - std::min(a, b) > 1;
        if (cut) links.emplace_back(order[a], order[b]);
      }
    }
    if (plan_.lasting_client_cut && healing_.slots.clients > 0) {
      if (shape == kOne) links.clear();
      const std::size_t client = replicas + Below(Draw(key_, 9), healing_.slots.clients);
      const std::uint64_t directions = 1 + Below(Draw(key_, 10), 3);
      if ((directions & 1) != 0) links.emplace_back(client, order[0]);
      if ((directions & 2) != 0) links.emplace_back(order[0], client);
    }
    return links;
  }

  // The links between replicas. With many of them, each loses less, so that a round of messages
  // among all still gets through now and then.
  bool LoseSome() {
    const std::size_t replicas = healing_.slots.replicas;
    constexpr std::size_t kMostReplicas = 16;
    if (replicas < 2 || replicas > kMostReplicas) return false;
    const auto least = static_cast<std::int64_t>(4 * replicas);
    const std::int64_t one_in = LogBetween(Draw(key_, 11), least, 8 * least);
    for (std::size_t a = 0; a < replicas; ++a) {
      for (std::size_t b = 0; b < replicas; ++b) {
        if (a != b) faults_.LossyLink(a, b, one_in);
      }
    }
    return true;
  }

  bool StrikeClocks() {
    for (std::size_t row = 0; row < kSwarmFaults.size(); ++row) {
      if (kSwarmFaults[row].kind != FaultKind::kClockDrift) continue;
      const std::int64_t max = plan_.node_faults[row].max;
      if (max == 0) return false;
      const std::size_t always = Below(Draw(key_, 8), healing_.slots.nodes());
      for (std::size_t node = 0; node < healing_.slots.nodes(); ++node) {
        const std::uint64_t draw = Draw(key_, 100 + node);
        if ((draw & 1) == 0 && node != always) continue;
        faults_.node(node).clock_rate = internal::ClockRate(max, Mix(draw, 1));
      }
    }
    return !faults_.IsNone();
  }

  template <class T>
  static void Shuffle(std::vector<T>& items, std::uint64_t key) {
    for (std::size_t i = items.size(); i > 1; --i) {
      std::swap(items[i - 1], items[Below(Draw(key, i), i)]);
    }
  }

  const FaultKind kind_;
  const std::uint64_t key_;
  const SwarmShape& shape_;
  const SwarmPlan& plan_;
  const Healing& healing_;
  FaultState& faults_;
};

}  // namespace

std::optional<FaultKind> DrawLastingFaults(std::uint64_t seed, const SwarmShape& shape,
                                           const SwarmPlan& plan, const Healing& healing,
                                           FaultState& faults) {
  if (!plan.lasting.has_value() || shape.brief) return std::nullopt;
  Lasting lasting(*plan.lasting, seed, shape, plan, healing, faults);
  return lasting.Strike() ? plan.lasting : std::nullopt;
}

std::optional<FaultKind> DrawLastingFaults(std::uint64_t seed, const SwarmShape& shape,
                                           const Healing& healing, FaultState& faults) {
  const internal::NamedDraws draw(SubKey(seed, "lasting kind"));
  if (shape.brief || !draw.Flip("lasts", kMillion / 4 * 3)) return std::nullopt;
  SwarmPlan plan;
  const std::int64_t drift = Narrower(shape.faults.clocks, shape.budget.clocks).drift_per_million;
  for (const SwarmFault& fault : kSwarmFaults) {
    plan.node_faults.push_back({0, fault.kind == FaultKind::kClockDrift ? drift : 0});
  }
  // Cuts have many more shapes than the other kinds.
  plan.lasting = draw.Flip("cuts", kMillion / 3)
                     ? FaultKind::kLastingCuts
                     : kLastingFaults[Below(draw.Bits("kind"), kLastingFaults.size())];
  if (draw.Flip("loss", kMillion / 12)) plan.lasting = FaultKind::kLastingLoss;
  if (!shape.faults.Allows(*plan.lasting)) return std::nullopt;
  plan.lasting_spares_link = draw.Flip("spares a link", kMillion / 2);
  plan.lasting_client_cut = draw.Flip("client cut", kMillion / 4);
  return DrawLastingFaults(seed, shape, plan, healing, faults);
}

}  // namespace stampede
