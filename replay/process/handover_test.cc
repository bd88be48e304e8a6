#include "stampede/replay/process/handover.h"

#include <csignal>
#include <string>
#include <sys/wait.h>
#include <unistd.h>

#include "gtest/gtest.h"

namespace stampede::internal {
namespace {

TEST(Handover, KeepsTheCheapestResultThatFits) {
  const Handover handover;
  EXPECT_EQ(handover.Best(), std::nullopt);
  handover.Offer(5, "first");
  handover.Offer(6, "costs more");
  handover.Offer(1, std::string(Handover::kMaxBytes + 1, 'x'));
  EXPECT_EQ(handover.Best(), "first");
  handover.Offer(5, "later");
  EXPECT_EQ(handover.Best(), "later");
}

TEST(Handover, HasAWholeResultWheneverItsWriterIsKilled) {
  constexpr std::size_t kSize = 1'000'000;
  for (int i = 0; i < 10; ++i) {
    const Handover handover;
    const std::string texts[] = {std::string(kSize, 'a'), std::string(kSize, 'b')};
    const pid_t child = fork();
    ASSERT_GE(child, 0);
    if (child == 0) {
      for (std::size_t n = 0;; ++n) handover.Offer(0, texts[n % 2]);
    }
    while (!handover.Best().has_value()) usleep(100);
    kill(child, SIGKILL);
    waitpid(child, nullptr, 0);
    EXPECT_TRUE(handover.Best() == texts[0] || handover.Best() == texts[1]);
  }
}

}  // namespace
}  // namespace stampede::internal
