// This program has a sanitizer, as a user's may, whatever the libraries were built with.
#include <dlfcn.h>
#include <gtest/gtest.h>
#include <string_view>
#include <unistd.h>

#include "stampede/hosted/internal/calls.h"
#include "stampede/hosted/internal/real_calls.h"
#include "stampede/hosted/internal/system_calls.h"

namespace stampede::hosted::internal {
namespace {

struct Shape {
  virtual ~Shape() = default;
  virtual int Corners() const { return 0; }
};
struct Square : Shape {
  int Corners() const override { return 4; }
};

TEST(ASanitizer, ChecksATypeInAStep) {
  const Square square;
  const Shape* volatile shape = &square;
  const RealCallWatch watch;
  const int corners = shape->Corners();
  EXPECT_EQ(watch.failed_claim(), "");
  EXPECT_EQ(corners, 4);
}

// A lookup would allocate, and it would replace the error that dlerror() reports.
TEST(ASanitizer, YieldsWithoutLookingUpASymbol) {
  ASSERT_EQ(dlsym(RTLD_DEFAULT, "no_such_symbol"), nullptr);
  CallLibrary(Call::k_sched_yield, {});
  const char* const error = dlerror();
  ASSERT_NE(error, nullptr);
  EXPECT_NE(std::string_view(error).find("no_such_symbol"), std::string_view::npos) << error;
}

TEST(ASanitizer, ExcusesNoCallOfTheNode) {
  std::string_view claim;
  {
    const RealCallWatch watch;
    int ends[2];
    if (pipe(ends) != 0) claim = watch.failed_claim();
  }
  EXPECT_EQ(claim, "hosted code uses no real descriptor: pipe()");
}

TEST(ASanitizer, HidesNoSystemCallOfTheNode) {
  if (const char* const why = WhyNoTrap()) GTEST_SKIP() << "the kernel reports none " << why;
  std::string_view claim;
  {
    const RealCallWatch watch;
    if (getsid(0) < 0) claim = watch.failed_claim();
  }
  EXPECT_EQ(claim, "hosted code makes no system call with an effect outside: getsid");
}

}  // namespace
}  // namespace stampede::hosted::internal
