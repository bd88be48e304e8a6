// Finds out whether a step depends on its random bits or on the time, by taking it again with
// others.
#ifndef STAMPEDE_EXPLORE_INTERNAL_PROBE_H_
#define STAMPEDE_EXPLORE_INTERNAL_PROBE_H_

#include <algorithm>
#include <cstdint>
#include <utility>

#include "stampede/core/protocol.h"
#include "stampede/explore/internal/nodes.h"

namespace stampede::internal {

template <class P>
class Probe {
 public:
  // Takes the step. Returns whether it keeps or sends its random bits, as a nonce does. A choice
  // among up to eight cases does not count, and neither do the delays of timers.
  template <class State>
  bool Step(const Context<P>& context, State& state, Input<P>& input, Effects<P>& effects) {
    const State before = state;
    StepNode<P>(context, state, input, effects);
    const auto differs = [&](bool bits, bool time) {
      // Changes all but the highest bits, and no remainder of a division by 2 to 8. The factor is
      // a prime, so that all other remainders change but those of the divisors of kCommonMultiple.
      constexpr std::uint64_t kOtherBits = kCommonMultiple * 0x0000'0404'0404'0433;
      const std::uint64_t entropy = input.entropy;
      if (bits)
        input.entropy = entropy < kOtherBits * 8 ? entropy + kOtherBits : entropy - kOtherBits;
      if (time) input.now = LocalTime() + Seconds(3600);
      State other = before;
      effects_.Clear();
      StepNode<P>(context, other, input, effects_);
      input.entropy = entropy;
      input.now = LocalTime();
      return !(other == state) || !AreAlike(effects, effects_);
    };
    if (reads_clock_) return differs(true, false);
    if (!differs(true, true)) return false;
    reads_clock_ = differs(false, true);
    return differs(true, false);
  }

  // Whether some step would have done something else at another time.
  bool reads_clock() const { return reads_clock_; }

 private:
  static std::uint64_t EditIn(const Effects<P>& effects, const auto& write) {
    return effects.edit(write) == nullptr ? 0 : effects.edit(write)->digest();
  }
  static bool AreAlike(const Effects<P>& a, const Effects<P>& b) {
    const auto alike = [&](const auto& x, const auto& y) {
      if (x.kind != y.kind || x.to != y.to || x.timer != y.timer || x.token != y.token)
        return false;
      if (x.kind == EffectKind::kSend) return a.message(x) == b.message(y);
      if (x.kind == EffectKind::kWrite)
        return a.record(x) == b.record(y) && EditIn(a, x) == EditIn(b, y);
      return x.kind != EffectKind::kReturn || a.result(x) == b.result(y);
    };
    return a.failed_claim() == b.failed_claim() && std::ranges::equal(a.items(), b.items(), alike);
  }

  Effects<P> effects_;
  bool reads_clock_ = false;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_PROBE_H_
