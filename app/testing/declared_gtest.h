// The assertions of gtest.h but EXPECT_HOLDS_EVERYWHERE, for protocols that are declared by
// STAMPEDE_DECLARE_DRIVER and compiled elsewhere. It includes no template of the simulator, so a
// test compiles quickly. Link stampede::testing and GTest::gtest.
#ifndef STAMPEDE_TESTING_DECLARED_GTEST_H_
#define STAMPEDE_TESTING_DECLARED_GTEST_H_

#include <functional>
#include <string>

#include "gtest/gtest.h"
#include "stampede/testing/internal/test_support.h"

// Passes if no run of a hunt violates an invariant. Arguments: the protocol, HuntOptions in braces.
#define EXPECT_SURVIVES(Protocol, ...) \
  EXPECT_TRUE(::stampede::internal::FindsNothing<Protocol>(__VA_ARGS__))
#define ASSERT_SURVIVES(Protocol, ...) \
  ASSERT_TRUE(::stampede::internal::FindsNothing<Protocol>(__VA_ARGS__))

// Like EXPECT_SURVIVES, but each named mark and fault must also occur in some run. Arguments: the
// protocol, the names, HuntOptions in braces. The names are separated by commas; "all" means every
// mark that the protocol declares and every fault that its runs may have.
#define EXPECT_REACHES(Protocol, ...) \
  EXPECT_TRUE(::stampede::internal::Reaches<Protocol>(__VA_ARGS__))
#define ASSERT_REACHES(Protocol, ...) \
  ASSERT_TRUE(::stampede::internal::Reaches<Protocol>(__VA_ARGS__))

// Passes if some run of a hunt with the planted defect violates an invariant. Arguments: the
// protocol, the defect's name, HuntOptions in braces.
#define EXPECT_FINDS(Protocol, ...) EXPECT_TRUE(::stampede::internal::Finds<Protocol>(__VA_ARGS__))
#define ASSERT_FINDS(Protocol, ...) ASSERT_TRUE(::stampede::internal::Finds<Protocol>(__VA_ARGS__))

// Applies EXPECT_FINDS to each planted defect of the protocol, except harmless ones.
#define EXPECT_FINDS_EVERY_DEFECT(Protocol, ...) \
  EXPECT_TRUE(::stampede::internal::FindsEveryDefect<Protocol>(__VA_ARGS__))

// Passes if the invariants notice each way in which the saboteur spoils the protocol
// (core/process/sabotage.h). Arguments: a protocol with clients, HuntOptions in braces.
#define EXPECT_NOTICES_SABOTAGE(Protocol, ...) \
  EXPECT_TRUE(::stampede::internal::NoticesSabotage<Protocol>(__VA_ARGS__))

// Passes if the scenario ends as its file expects. A relative path is looked up from the working
// directory, then from the folder of the source file.
#define EXPECT_SCENARIO(Protocol, path) \
  EXPECT_TRUE(::stampede::internal::EndsAsExpected<Protocol>(path, __FILE__))
#define ASSERT_SCENARIO(Protocol, path) \
  ASSERT_TRUE(::stampede::internal::EndsAsExpected<Protocol>(path, __FILE__))

// Use at namespace scope. Registers a test in the suite "Scenarios" for each *.json file below the
// folder, which is looked up as above. A folder without such files gives one failing test.
#define STAMPEDE_SCENARIO_TESTS(Protocol, folder)                         \
  [[maybe_unused]] static const bool stampede_scenario_tests_##Protocol = \
      ::stampede::internal::RegisterScenarioTests<Protocol>(folder, __FILE__, __LINE__)

namespace stampede::internal {

inline testing::AssertionResult AsAssertion(const TestVerdict& verdict) {
  return (verdict.passed ? testing::AssertionSuccess() : testing::AssertionFailure())
         << verdict.message;
}

// The name of the running test: "Suite.Test".
inline std::string CurrentTestName() {
  const testing::TestInfo* test = testing::UnitTest::GetInstance()->current_test_info();
  if (test == nullptr) return "";
  return std::string(test->test_suite_name()) + "." + test->name();
}

template <class P>
testing::AssertionResult FindsNothing(const HuntOptions& options = {}) {
  return AsAssertion(HuntInTest(&NewProtocolDriver<P>, options, CurrentTestName()));
}

template <class P>
testing::AssertionResult Reaches(const std::string& names, HuntOptions options = {}) {
  options.require.push_back(names);
  return FindsNothing<P>(options);
}

template <class P>
testing::AssertionResult Finds(const std::string& defect, HuntOptions options = {}) {
  options.choices.defect = defect;
  return AsAssertion(HuntForDefectInTest(&NewProtocolDriver<P>, options));
}

template <class P>
testing::AssertionResult FindsEveryDefect(const HuntOptions& options = {}) {
  return AsAssertion(HuntForEveryDefectInTest(&NewProtocolDriver<P>, options));
}

template <class P>
testing::AssertionResult NoticesSabotage(const HuntOptions& options = {}) {
  return AsAssertion(SabotageInTest(&NewProtocolDriver<P>, options));
}

template <class P>
testing::AssertionResult EndsAsExpected(const std::string& path, const std::string& source_file) {
  return AsAssertion(
      RunScenarioInTest(&NewProtocolDriver<P>, PathFromTest(path, source_file), CurrentTestName()));
}

class ScenarioTest : public testing::Test {
 public:
  explicit ScenarioTest(std::function<TestVerdict()> run) : run_(std::move(run)) {}
  void TestBody() override { EXPECT_TRUE(AsAssertion(run_())); }

 private:
  std::function<TestVerdict()> run_;
};

template <class P>
bool RegisterScenarioTests(const std::string& folder, const char* source_file, int line) {
  for (const ScenarioCase& test : ScenariosBelow(PathFromTest(folder, source_file))) {
    testing::RegisterTest(
        "Scenarios", test.name.c_str(), nullptr, nullptr, source_file, line,
        [path = test.path]() -> testing::Test* {
          return new ScenarioTest(
              [path] { return RunScenarioInTest(&NewProtocolDriver<P>, path, CurrentTestName()); });
        });
  }
  return true;
}

}  // namespace stampede::internal

#endif  // STAMPEDE_TESTING_DECLARED_GTEST_H_
