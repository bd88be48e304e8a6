#include "stampede/replay/process/runner.h"

#include <cstdlib>
#include <unistd.h>

#include "gtest/gtest.h"

namespace stampede {
namespace {

// Whether the variants get children, and the process in which the work was done.
using Place = std::pair<bool, int>;

absl::StatusOr<Place> PlaceOfWork(const Runner& variants) {
  return Place(!variants.in_process(), getpid());
}

TEST(Runner, SupervisesWorkInOneChild) {
  EXPECT_EQ(*Runner().Supervise<Place>(PlaceOfWork, {}), Place(false, getpid()));
  const Place place = *Runner(ChildLimits()).Supervise<Place>(PlaceOfWork, {});
  EXPECT_FALSE(place.first);
  EXPECT_NE(place.second, getpid());
}

TEST(Runner, GivesEachVariantAChildOnceOneHasEndedTheProcess) {
  const Runner runner((ChildLimits()));
  const auto work = [](const Runner& variants) {
    if (variants.in_process()) std::abort();
    return PlaceOfWork(variants);
  };
  EXPECT_TRUE(runner.Supervise<Place>(work, {})->first);
  CallOptions fatal;
  fatal.known_violation = std::string(kCrashName);
  EXPECT_TRUE(runner.Supervise<Place>(PlaceOfWork, fatal)->first);
}

TEST(Runner, TellsAnErrorFromADeathAndFromAnInterrupt) {
  const auto status_of = [](absl::StatusOr<Place> (*work)(const Runner&), bool stops) {
    CallOptions options;
    options.stop = [stops] { return stops; };
    return Runner(ChildLimits()).Supervise<Place>(work, options).status();
  };
  const auto refuse = [](const Runner&) -> absl::StatusOr<Place> {
    return absl::NotFoundError("no such run");
  };
  const auto die = [](const Runner&) -> absl::StatusOr<Place> { std::abort(); };
  const auto wait = [](const Runner& variants) {
    pause();
    return PlaceOfWork(variants);
  };
  EXPECT_EQ(status_of(refuse, false), absl::NotFoundError("no such run"));
  EXPECT_TRUE(absl::IsDataLoss(status_of(die, false)));
  EXPECT_TRUE(absl::IsCancelled(status_of(wait, true)));
}

}  // namespace
}  // namespace stampede
