// The implementation of the test assertions, independent of any test framework.
#ifndef STAMPEDE_TESTING_INTERNAL_TEST_SUPPORT_H_
#define STAMPEDE_TESTING_INTERNAL_TEST_SUPPORT_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/replay/driver/new_protocol_driver.h"
#include "stampede/testing/hunt_options.h"

namespace stampede {
struct ExploreOptions;
struct ExploreReport;
}  // namespace stampede

namespace stampede::internal {

struct TestVerdict {
  bool passed = false;
  std::string message;
};

// Runs a hunt. STAMPEDE_SEED, STAMPEDE_RUNS and STAMPEDE_IN_PROCESS override `options`. `test` is
// the test's name in GoogleTest.
TestVerdict HuntInTest(DriverMaker make, HuntOptions options, const std::string& test);

// Runs a hunt, and passes if it has a finding.
TestVerdict HuntForDefectInTest(DriverMaker make, HuntOptions options);

// Does that for each planted defect that is not harmless. Fails if there is none.
TestVerdict HuntForEveryDefectInTest(DriverMaker make, HuntOptions options);

// Runs a hunt with each kind of sabotage, and passes if each has a finding.
TestVerdict SabotageInTest(DriverMaker make, HuntOptions options);

TestVerdict JudgeSearchInTest(const ProtocolDriver& protocol, const ExploreOptions& options,
                              const absl::StatusOr<ExploreReport>& report);

TestVerdict RunScenarioInTest(DriverMaker make, const std::string& path, const std::string& test);

// Returns `path` if it is absolute or exists; else resolves it from the folder of `source_file`.
std::string PathFromTest(const std::string& path, const std::string& source_file);

struct ScenarioCase {
  std::string name;  // the test's name: letters, digits and underscores
  std::string path;
};

// Returns a case for each scenario file below the folder, sorted. If there are none, returns one
// case whose path cannot be read.
std::vector<ScenarioCase> ScenariosBelow(const std::string& folder);

}  // namespace stampede::internal

#endif  // STAMPEDE_TESTING_INTERNAL_TEST_SUPPORT_H_
