#include "stampede/replay/shrink/reduce/step_reducer.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "stampede/core/keyed_random.h"
#include "stampede/core/text/json.h"
#include "stampede/replay/readable.h"
#include "stampede/replay/shrink/cost.h"
#include "stampede/replay/shrink/reduce/fewer_liars.h"
#include "stampede/replay/shrink/reduce/scenario_edits.h"
#include "stampede/replay/shrink/reduce/scenario_faults.h"

namespace stampede {
namespace scenario::edits {
namespace {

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

bool IsOperation(const Step& step) {
  return std::holds_alternative<Invoke>(step.action);
}

class StepReducer {
 public:
  StepReducer(const Scenario& scenario, const internal::CandidateJudge& judge,
              const internal::ReduceOptions& options)
      : judge_(judge), options_(options), best_(scenario) {}

  Shrunk Work() {
    const ScenarioResult first = judge_(best_);
    if (!first.run.violation.has_value()) return {std::move(best_)};
    Tidy(first);
    Try(WithoutIdle());
    if (!options_.coarse.has_value()) SaltForEntropy();
    if (!best_.manual_delivery) RemoveKinds();
    if (options_.coarse.has_value()) {
      RemoveManyAtOnce(2, IsOperation);
      RemoveManyAtOnce(6, [](const Step& step) { return internal::IsFault(step.action); });
    }
    bool better = true;
    while (better && !stopped_) {
      better = TryOneVersion();
      better |=
          RemoveByzantineFaults(best_, [this](Scenario fewer) { return Try(std::move(fewer)); });
      better |= RemoveSteps();
      better |= SimplifySettings();
      better |= ShrinkCluster();
      better |= MergeFaults();
      better |= MergeJumps();
      better |= WeakenSteps();
      better |= CloseGaps();
      better |= RoundTimes();
      if (!better && !options_.coarse.has_value()) better = RemoveWithOtherSalt();
      if (!better && !options_.coarse.has_value() && !best_.manual_delivery)
        better = RemoveManyAtOnce(4, IsOperation);
      if (!better) better = RemovePairs();
    }
    const Scenario before = best_;
    SortByTime();
    RoundTheEnd();
    if (!(best_ == before) && !judge_(best_).run.violation.has_value()) best_ = before;
    return {std::move(best_), !stopped_};
  }

 private:
  // Makes the candidate the new best_ if it is smaller and the judge accepts it.
  bool Try(Scenario candidate) {
    if (stopped_ || internal::SizeOf(candidate) >= internal::SizeOf(best_)) return false;
    if (options_.stop()) {
      stopped_ = true;
      return false;
    }
    const ScenarioResult result = judge_(candidate);
    if (!result.run.violation.has_value() || !result.stuck.empty()) return false;
    best_ = std::move(candidate);
    Tidy(result);
    return true;
  }

  template <class Change>
  bool TryWith(const Change& change) {
    Scenario candidate = best_;
    change(candidate);
    return Try(std::move(candidate));
  }
  template <class Change>
  bool TryWithStep(std::size_t i, const Change& change) {
    return i < best_.steps.size() &&
           TryWith([&](Scenario& candidate) { change(candidate.steps[i]); });
  }
  // Changes step `i` if its action is a T.
  template <class T, class Change>
  bool TryWithAction(std::size_t i, const Change& change) {
    return i < best_.steps.size() && std::holds_alternative<T>(best_.steps[i].action) &&
           TryWithStep(i, [&](Step& step) { change(std::get<T>(step.action)); });
  }

  // Notes in idle_ the steps that had no effect or were not reached, and shortens `run` steps to
  // end at the violation.
  void Tidy(const ScenarioResult& result) {
    best_.expect.violation = result.run.violation->invariant;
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
  bool settles() const { return Settles(best_); }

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

  // A fault that names a message hits another one as soon as any step before it is gone. Without
  // such faults the other steps can go one by one.
  void RemoveKinds() {
    const auto remove = [this](const auto& is_of_kind) {
      TryWith([&](Scenario& candidate) { std::erase_if(candidate.steps, is_of_kind); });
    };
    const auto names_messages = [](const Step& step) {
      return std::holds_alternative<OnMessages>(step.action);
    };
    remove(names_messages);
    remove([](const Step& step) { return std::holds_alternative<Crash>(step.action); });
    for (std::size_t kind = std::variant_size_v<TimedFault>; kind-- > 0;) {
      remove([kind](const Step& step) {
        const auto* inject = std::get_if<Inject>(&step.action);
        return inject != nullptr && inject->fault.index() == kind;
      });
    }
    // The failure may need some order of threads or segments, but not this one.
    constexpr std::uint64_t kSalts = 12;
    for (std::uint64_t salt = 0; salt < (options_.coarse.has_value() ? kSalts : 1); ++salt) {
      TryWith([&](Scenario& candidate) {
        if (std::erase_if(candidate.steps, names_messages) > 0) candidate.entropy_salt += salt;
      });
    }
    for (std::uint16_t client = best_.clients; client-- > 0 && best_.clients > 1;)
      Try(WithoutNodes(best_, NodeId::Client(client), 1));
  }

  // Without an earlier operation a client asks another node, and without an earlier crash a server
  // draws another timeout. So each try removes many steps of the kind, and has a new salt.
  bool RemoveManyAtOnce(std::size_t few, bool (*is_of_kind)(const Step&)) {
    constexpr int kMostInVain = 24;
    const std::size_t before = best_.steps.size();
    std::uint64_t salt = 0;
    for (int in_vain = 0; in_vain < kMostInVain && !stopped_; ++in_vain) {
      const auto count = static_cast<std::size_t>(std::ranges::count_if(best_.steps, is_of_kind));
      if (count <= few) break;
      // A half or a quarter goes. It may wrap around, so that the middle stays.
      const std::size_t gone = std::max<std::size_t>(1, count / (in_vain % 3 == 2 ? 4 : 2));
      const std::size_t first = Below(Draw(++salt, 0), count);
      Scenario candidate = best_;
      std::size_t place = 0;
      std::erase_if(candidate.steps, [&](const Step& step) {
        return is_of_kind(step) && (place++ + count - first) % count < gone;
      });
      if (in_vain > 1) candidate.entropy_salt = salt;
      if (Try(std::move(candidate))) in_vain = -1;
    }
    return best_.steps.size() < before;
  }

  // An upgrade is also a restart. So it must go before the crashes do, or it would stand in for
  // one.
  bool TryOneVersion() {
    Scenario plain = best_;
    std::erase_if(plain.steps,
                  [](const Step& step) { return std::holds_alternative<Upgrade>(step.action); });
    Scenario newest = plain;
    newest.first_version = 0;
    return Try(std::move(newest)) || Try(std::move(plain));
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

    return judge_(best_).run.fingerprint != judge_(other).run.fingerprint;
  }

  // Resets the settings to their defaults: all at once, or else one by one.
  bool SimplifySettings() {
    const auto reset = [this](auto... fields) {
      return TryWith([&](Scenario& plain) { ((plain.*fields = Scenario().*fields), ...); });
    };
    if (options_.coarse.has_value()) {
      return reset(&Scenario::network_salt, &Scenario::latency_min, &Scenario::latency_max,
                   &Scenario::entropy_salt, &Scenario::clock_offset_max);
    }
    if (reset(&Scenario::options, &Scenario::knobs, &Scenario::network_salt, &Scenario::latency_min,
              &Scenario::latency_max, &Scenario::entropy_salt, &Scenario::clock_offset_max)) {
      return true;
    }
    bool better = reset(&Scenario::network_salt);
    better |= reset(&Scenario::latency_max);
    better |= reset(&Scenario::entropy_salt);
    for (const auto salt : {&Scenario::network_salt, &Scenario::entropy_salt}) {
      for (std::uint64_t plainer = 1; plainer < 8 && plainer < best_.*salt; ++plainer)
        better |= TryWith([&](Scenario& candidate) { candidate.*salt = plainer; });
    }
    better |= reset(&Scenario::clock_offset_max);
    better |= reset(&Scenario::disk_latency);
    better |= reset(&Scenario::options);
    for (const std::string& knob : std::vector<std::string>(best_.knobs))
      better |= TryWith([&](Scenario& candidate) { std::erase(candidate.knobs, knob); });
    const Json options = *ParseJson(best_.options);
    for (const auto& [key, value] : options.items()) {
      Json fewer = *ParseJson(best_.options);
      const auto use_fewer = [&fewer](Scenario& candidate) { candidate.options = JsonLine(fewer); };
      fewer.erase(key);
      better |= TryWith(use_fewer);
      for (const auto& part : value.items()) {  // the settings of a part, one by one
        fewer = *ParseJson(best_.options);
        if (value.is_object() && fewer.contains(key) && fewer[key].erase(part.key()) > 0)
          better |= TryWith(use_fewer);
      }
    }
    return better;
  }

  // The protocol refuses a size that its layout does not have.
  bool ShrinkCluster() {
    bool better = false;
    for (std::uint16_t c = best_.clients; c-- > 0 && best_.clients > 1;)
      better |= Try(WithoutNodes(best_, NodeId::Client(c), 1));
    for (std::size_t group = 0, begin = 0; group < kMostGroups && best_.groups[group] > 0;
         begin += best_.groups[group++]) {
      for (std::uint8_t size = 1; size < best_.groups[group]; ++size) {
        const NodeId first = NodeId::Replica(static_cast<std::uint16_t>(begin + size));
        Scenario candidate = WithoutNodes(best_, first, best_.groups[group] - size);
        candidate.groups[group] = size;
        better |= Try(std::move(candidate));
      }
    }
    const auto identities = [this] { return best_.byzantine.WithoutTwins(best_.replicas); };
    for (std::uint16_t size = 3; size < identities() && best_.groups[0] == 0; ++size) {
      better |= Try(WithoutNodes(best_, NodeId::Replica(size), identities() - size));
      if (auto moved = OnFewerReplicas(best_, size)) better |= Try(*std::move(moved));
    }
    return better;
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
      better |= TryWithAction<Invoke>(i, [](Invoke& invoke) { invoke.answers.reset(); });
      better |= TryWithAction<Crash>(i, [](Crash& crash) {
        if (crash.loss != DiskLoss::kKilled && crash.loss != DiskLoss::kNothing)
          crash.loss = DiskLoss::kUnsynced;
      });
      better |= TryWithAction<Crash>(i, [](Crash& crash) {
        if (crash.loss == DiskLoss::kGarbled) crash.loss = DiskLoss::kTorn;
      });
      better |= SimplifyCrash(i);
      better |= TryHoldAsDelay(i);
      better |= TryWithAction<OnMessages>(i, [](OnMessages& on) {
        if (on.verb == OnMessages::Verb::kHold) on.verb = OnMessages::Verb::kDrop;
      });
      better |= Shorten(i, AmountOf, Milliseconds(1));
      better |= Shorten(i, LengthOf, Milliseconds(2));
      better |= Shorten(i, WaitOf, Milliseconds(1));
      for (const std::uint64_t bits : kPlainBits)
        better |= TryWithAction<Entropy>(i, [bits](Entropy& entropy) { entropy.bits = bits; });
      for (const std::int64_t unit : {500'000, 100'000, 10'000}) {
        better |= TryWithStep(i, [unit](Step& step) {  // a rounder rate, nearer to the true one
          constexpr std::int64_t kTrue = kMillion;
          if (std::int64_t* rate = RateOf(step.action)) *rate -= (*rate - kTrue) % unit;
        });
      }
    }
    return better;
  }

  // A crash after a step is plainer than one in it, and a tear that names its writes than a number.
  bool SimplifyCrash(std::size_t i) {
    bool better = TryWithStep(i, [](Step& step) {
      auto* crash = std::get_if<Crash>(&step.action);
      if (crash == nullptr || !crash->input.has_value()) return;
      step.trigger = AfterInput{*std::exchange(crash->input, std::nullopt), {}};
      crash->effects = 0;
    });
    const std::uint64_t tries = options_.coarse.has_value() ? 1 : 8;
    for (std::uint64_t tear = 0; tear < tries; ++tear)
      better |= TryWithAction<Crash>(i, [tear](Crash& crash) { crash.tear = tear; });
    for (std::uint64_t kept = 0; kept < 2 * tries; ++kept) {
      better |= TryWithAction<Crash>(i, [kept](Crash& crash) {
        if (crash.loss == DiskLoss::kTorn || crash.loss == DiskLoss::kGarbled)
          crash.tear = internal::kNamedTear | kept;
      });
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

  // Halves the duration that `find` finds in step `i` until it is at most `least`.
  bool Shorten(std::size_t i, Duration* (*find)(Action&), Duration least) {
    const auto halve = [&](Step& step) {
      Duration* span = find(step.action);
      if (span != nullptr && *span > least) *span = Duration(span->microseconds() / 2);
    };
    bool better = false;
    while (TryWithStep(i, halve)) better = true;
    return better;
  }

  // Shortens the gaps between timed steps by moving all later steps earlier.
  bool CloseGaps() {
    bool better = false;
    // Real servers need their first seconds to start.
    std::vector<Time> times(options_.coarse.has_value() ? 0 : 1);
    for (const Step& step : best_.steps) {
      if (const auto* at = std::get_if<AtTime>(&step.trigger)) times.push_back(at->at);
    }
    // The faults heal after the last wait, and later operations must move with that.
    const std::size_t last = best_.steps.size() - 2;
    const bool heals = settles() && best_.steps.size() >= 2 && WaitOf(best_.steps[last].action);
    if (heals) times.push_back(Time() + *WaitOf(best_.steps[last].action));
    std::sort(times.begin(), times.end());
    for (std::size_t i = times.size(); i-- > 1;) {
      for (Duration gap = times[i] - times[i - 1];
           gap > options_.coarse.value_or(Milliseconds(1)) && !stopped_;) {
        Scenario candidate = best_;
        for (Step& step : candidate.steps) {
          auto* at = std::get_if<AtTime>(&step.trigger);
          if (at != nullptr && at->at >= times[i]) {
            at->at = Time() + ((at->at - Time()) - gap);
          }
        }
        if (Duration* wait = heals ? WaitOf(candidate.steps[last].action) : nullptr;
            wait != nullptr && Time() + *wait >= times[i])
          *wait = *wait - gap;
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
      const auto round = [&](Duration span, const auto& set) {
        better |= std::ranges::any_of(Rounder(span), [&](Duration rounded) {
          return TryWithStep(i, [&](Step& step) { set(step, rounded); });
        });
      };
      if (const auto* at = std::get_if<AtTime>(&best_.steps[i].trigger))
        round(at->at - Time(), [](Step& step, Duration to) { step.trigger = AtTime{Time() + to}; });
      if (const Duration* amount = AmountOf(best_.steps[i].action)) {
        round(*amount, [](Step& step, Duration to) {
          *AmountOf(step.action) = std::min(*AmountOf(step.action), to);  // never stronger
        });
      }
      if (const Duration* length = LengthOf(best_.steps[i].action))
        round(*length, [](Step& step, Duration to) { *LengthOf(step.action) = to; });
      if (const Duration* wait = WaitOf(best_.steps[i].action))
        round(*wait, [](Step& step, Duration to) { *WaitOf(step.action) = to; });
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

  const internal::CandidateJudge& judge_;
  const internal::ReduceOptions& options_;
  Scenario best_;

  std::vector<std::size_t> idle_;  // steps of best_ that had no effect
  Time end_;                       // the end of the run of best_

  bool stopped_ = false;
};

}  // namespace
}  // namespace scenario::edits

namespace internal {
namespace {

// The scenario without its action or lie of this number.
scenario::Scenario WithoutAction(scenario::Scenario scenario, std::size_t number) {
  const auto erase = [](auto& list, std::size_t index) {
    if (index < list.size()) list.erase(list.begin() + static_cast<std::ptrdiff_t>(index));
  };
  for (std::size_t i = 0; i < scenario.steps.size(); ++i) {
    auto* on = std::get_if<scenario::OnMessages>(&scenario.steps[i].action);
    const std::size_t actions = on == nullptr ? 1 : on->messages.size();
    if (number >= actions) {
      number -= actions;
    } else if (actions == 1) {
      erase(scenario.steps, i);
      return scenario;
    } else {
      erase(on->messages, number);
      erase(on->contents, number);
      return scenario;
    }
  }
  erase(scenario.byzantine.lies, number);
  return scenario;
}

}  // namespace

Shrunk ReduceSteps(const scenario::Scenario& scenario, const CandidateJudge& judge,
                   const ReduceOptions& options) {
  return scenario::edits::StepReducer(scenario, judge, options).Work();
}

bool RemoveSingleActions(scenario::Scenario& scenario,
                         const std::function<bool(const scenario::Scenario&)>& fails,
                         const std::function<bool()>& stop) {
  const auto size = [&] { return CountActions(scenario) + scenario.byzantine.lies.size(); };
  const auto is_last_wait = [&](std::size_t number) {
    return number + 1 == CountActions(scenario) &&
           (scenario::edits::Settles(scenario) ||
            scenario::edits::WaitOf(scenario.steps.back().action) != nullptr);
  };
  // It goes round from the end, until a whole round has removed nothing.
  for (std::size_t number = 0, in_vain = 0; in_vain < size();) {
    number = (number == 0 ? size() : number) - 1;
    ++in_vain;
    if (is_last_wait(number)) continue;
    if (stop()) return false;
    if (scenario::Scenario fewer = WithoutAction(scenario, number); fails(fewer)) {
      scenario = std::move(fewer);
      in_vain = 0;
    }
  }
  return true;
}

}  // namespace internal

}  // namespace stampede
