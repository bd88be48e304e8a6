#include "stampede/replay/process/line_process.h"

#include "gtest/gtest.h"

namespace stampede::internal {
namespace {

std::unique_ptr<LineProcess> Shell(const std::string& line) {
  return *LineProcess::Spawn(
      {"/bin/sh", {"sh", "-c", line}, {"WORD=given"}, /*keeps_errors=*/true});
}

TEST(LineProcess, CarriesLinesOfAnyLength) {
  const auto process = *LineProcess::Fork([](int channel) {
    LineServer server(channel, channel);
    while (const auto line = server.Receive()) server.Send(*line + "\nagain");
  });
  for (const std::string& line : {std::string(), std::string(1'000'000, 'x')}) {
    process->Send(line);
    EXPECT_TRUE(*process->Receive(std::nullopt) == line);
    EXPECT_EQ(*process->Receive(std::nullopt), "again");
  }
  EXPECT_EQ(process->End(), 0);
}

TEST(LineProcess, SaysHowItsProgramEnded) {
  const auto process = Shell("echo $WORD; echo oops >&2; exit 3");
  EXPECT_EQ(*process->Receive(std::nullopt), "given");
  EXPECT_EQ(process->Receive(std::nullopt).status(), absl::AbortedError("it exited with code 3"));
  EXPECT_EQ(process->Said(), "oops\n");
}

TEST(LineProcess, StopsWaitingAtItsLimitOrOnRequest) {
  EXPECT_TRUE(
      absl::IsDeadlineExceeded(Shell("read line")->Receive(std::chrono::milliseconds(1)).status()));
  EXPECT_TRUE(
      absl::IsCancelled(Shell("read line")->Receive(std::nullopt, [] { return true; }).status()));
}

}  // namespace
}  // namespace stampede::internal
