#include "stampede/testing/internal/test_support.h"

#include <cctype>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <optional>
#include <set>
#include <system_error>
#include <utility>

#include "absl/strings/numbers.h"
#include "stampede/core/process/inherited_state.h"
#include "stampede/explore/explore.h"
#include "stampede/explore/internal/evidence.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/findings/scenario_files.h"
#include "stampede/hunt/findings/without_defect.h"
#include "stampede/hunt/internal/evidence.h"
#include "stampede/hunt/internal/sabotage_audit.h"
#include "stampede/replay/driver/protocol_registry.h"
#include "stampede/replay/process/runner.h"
#include "stampede/replay/process/usable_machine.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/testing/hunt.h"

namespace stampede::internal {
namespace {

constexpr const char* kSeedVariable = "STAMPEDE_SEED";
constexpr const char* kInProcessVariable = "STAMPEDE_IN_PROCESS";
constexpr const char* kRunsVariable = "STAMPEDE_RUNS";
constexpr const char* kSearchVariable = "STAMPEDE_SEARCH";

std::optional<std::string> Environment(const char* name) {
  const char* value = std::getenv(name);
  if (value == nullptr || *value == '\0') return std::nullopt;
  return value;
}

// Returns an error if the variable is set to anything but a whole number.
absl::StatusOr<std::optional<std::uint64_t>> NumberFromEnvironment(const char* name) {
  const auto text = Environment(name);
  if (!text.has_value()) return std::nullopt;
  std::uint64_t number = 0;
  if (!absl::SimpleAtoi(*text, &number)) {
    return absl::InvalidArgumentError(std::string(name) + " must be a whole number, not '" + *text +
                                      "'");
  }
  return number;
}

absl::Status ApplyEnvironment(HuntOptions& options) {
  options.in_process |= Environment(kInProcessVariable).has_value();
  const auto seed = NumberFromEnvironment(kSeedVariable);
  if (!seed.ok()) return seed.status();
  if (seed->has_value()) options.only_run = **seed;
  const auto runs = NumberFromEnvironment(kRunsVariable);
  if (!runs.ok()) return runs.status();
  if (runs->has_value()) options.runs = **runs;
  return absl::OkStatus();
}

// The command that runs only this test. CTest lists a parameterized test under a name that depends
// on how it was added, so such a test is run through its own program with --gtest_filter.
std::string CommandFor(const std::string& test) {
  if (test.find('/') == std::string::npos) return "ctest -R '^" + test + "$' --output-on-failure";
  std::error_code error;
  const auto program = std::filesystem::read_symlink("/proc/self/exe", error);
  return "'" + (error ? "the test's program" : program.string()) + "' --gtest_filter='" + test +
         "'";
}

std::string OutputFolder() {
  const std::string base =
      Environment("TEST_UNDECLARED_OUTPUTS_DIR").value_or(std::filesystem::current_path().string());
  return base + "/stampede-findings";
}

}  // namespace

TestVerdict HuntInTest(DriverMaker make, HuntOptions options, const std::string& test) {
  if (auto status = ApplyEnvironment(options); !status.ok()) {
    return {false, std::string(status.message())};
  }
  if (options.folder.empty()) options.folder = OutputFolder();
  if (!options.replay_command) {
    options.replay_command = [&test](std::uint64_t run_seed) {
      return std::string(kSeedVariable) + "=" + std::to_string(run_seed) + " " + CommandFor(test);
    };
  }
  const auto hunt = Hunt(*make(), options);
  const bool passed = hunt.ok() && hunt->survived();
  if (passed) std::cout << hunt->warnings;  // GoogleTest shows no message of a test that passes
  return {passed, ShowHunt(hunt)};
}

TestVerdict HuntForDefectInTest(DriverMaker make, HuntOptions options) {
  if (auto status = ApplyEnvironment(options); !status.ok()) {
    return {false, std::string(status.message())};
  }
  options.shrink_for = {};
  const auto protocol = make();
  const auto hunt = Hunt(*protocol, options);
  if (!hunt.ok()) return {false, std::string(hunt.status().message())};
  if (hunt->findings.empty() && hunt->nondeterministic.empty()) {
    return {false, "no invariant was violated in " + std::to_string(hunt->totals.runs) +
                       " runs with the defect " + options.choices.defect};
  }
  // A run that does not repeat, or a defect of ours, shows nothing about the invariants.
  if (hunt->exit_code != Decide({.violations = 1}).code) return {false, ShowHunt(hunt)};
  const auto runs = protocol->Open(options.choices);
  if (!runs.ok()) return {false, std::string(runs.status().message())};
  std::string needless;
  for (const FindingReport& finding : hunt->findings) {
    needless =
        SayIfDefectIsNeedless(**runs, finding.outcome.seed, finding.outcome.violation->invariant,
                              Runner::For(options.limits, options.in_process));
    if (needless.empty()) return {true, ShowHunt(hunt)};
  }
  return {false, ShowHunt(hunt) + needless};
}

TestVerdict HuntForEveryDefectInTest(DriverMaker make, HuntOptions options) {
  TestVerdict verdict{false, "the protocol has no planted defect to find"};
  const auto protocol = make();
  for (const DefectInfo& defect : protocol->defects()) {
    const bool harmless = !defect.what.empty() && defect.invariant.empty();
    if (harmless) continue;
    options.choices.defect = defect.name;
    verdict = HuntForDefectInTest(make, options);
    if (!verdict.passed) break;
  }
  return verdict;
}

TestVerdict SabotageInTest(DriverMaker make, HuntOptions options) {
  if (auto status = ApplyEnvironment(options); !status.ok()) {
    return {false, std::string(status.message())};
  }
  ResetInheritedState();
  static const std::atomic<bool> never = false;
  const HuntPlan plan{.seed = options.seed,
                      .runs = options.runs,
                      .time = options.time,
                      .jobs = options.jobs > 0 ? options.jobs : UsableCores()};
  const auto protocol = make();
  const auto hunts = AuditWithSabotage(*protocol, options.choices, plan,
                                       Runner::For(options.limits, options.in_process), never);
  if (!hunts.ok()) return {false, std::string(hunts.status().message())};
  std::string message;
  for (const SabotageHunt& hunt : *hunts)
    message += std::string(EnumName(hunt.kind)) + ": " + ShowOutcome(hunt) + "\n";
  return {Decide(EvidenceOf(*hunts)).passed(), message};
}

TestVerdict JudgeSearchInTest(const ProtocolDriver& protocol, const ExploreOptions& options,
                              const absl::StatusOr<ExploreReport>& report) {
  if (!report.ok()) return {false, std::string(report.status().message())};
  std::cout << ShowCaveats(CaveatsOf(protocol, options.disable));
  return {Decide(EvidenceOf(*report)).passed(), ShowExploreReport(*report, protocol)};
}

TestVerdict RunScenarioInTest(DriverMaker make, const std::string& path, const std::string& test) {
  ResetInheritedState();
  ProtocolRegistry protocols;
  protocols.Add(make());
  const std::string name(protocols.default_protocol().name());
  std::error_code error;
  std::filesystem::create_directories(OutputFolder(), error);
  const std::string trace_file = OutputFolder() + "/" + name + "-" +
                                 std::filesystem::path(path).stem().string() + ".trace.jsonl";
  ScenarioRunOptions options;
  options.trace.file = trace_file;
  options.trace.search = Environment(kSearchVariable).value_or(options.trace.search);
  if (const auto search = ParseSearchChoice(options.trace.search); !search.ok())
    return {false, std::string(kSearchVariable) + ": " + std::string(search.status().message())};
  options.trace.search_command = [&test](const std::string&, const std::string& search) {
    return std::string(kSearchVariable) + "=" + search + " " + CommandFor(test);
  };
  const bool in_process = Environment(kInProcessVariable).has_value();
  const ScenarioFileResult result =
      RunScenarioFiles({path}, protocols, options, Runner::For({}, in_process)).front();
  for (const std::string& text : result.warnings) std::cout << "warning: " << text << "\n";
  const auto idle = result.explains_idle ? std::vector<std::string>() : result.idle;
  if (result.passed()) {
    for (const std::string& text : result.not_checked) std::cout << text << "\n";
    for (const std::string& step : idle) std::cout << "had no effect: " << step << "\n";
    std::filesystem::remove(trace_file, error);
    return {true, ""};
  }
  std::string message = path + "\n" + result.error + result.failure + "\n";
  if (!result.variant.empty()) message += "(" + result.variant + ")\n";
  for (const std::string& step : idle) message += "  never took effect: " + step + "\n";
  for (const std::string& line : result.shown_events()) message += "  " + line + "\n";
  if (!result.replay_command.empty()) message += "Replay: " + result.replay_command + "\n";
  if (result.error.empty() && std::filesystem::exists(trace_file, error))
    message += "Trace: " + trace_file + "\n";
  return {false, message};
}

std::string PathFromTest(const std::string& path, const std::string& source_file) {
  namespace fs = std::filesystem;
  std::error_code error;
  if (fs::exists(path, error)) return path;
  const fs::path beside = fs::path(source_file).parent_path() / path;
  // `source_file` may be relative to a folder above the test's working directory.
  for (fs::path from = fs::current_path(error); from != from.root_path();
       from = from.parent_path()) {
    if (fs::exists(from / beside, error)) return (from / beside).string();
  }
  return beside.string();
}

std::vector<ScenarioCase> ScenariosBelow(const std::string& folder) {
  std::error_code error;
  const auto files = ExpandPaths({folder}, {".json"});
  if (!std::filesystem::is_directory(folder, error) || !files.ok()) {
    return {{"NoScenarioFiles", folder}};
  }
  std::vector<ScenarioCase> cases;
  if (!files->unread.empty()) cases.push_back({"UnreadableDirectory", folder});
  std::set<std::string> taken;
  for (const std::string& file : files->files) {
    std::string name;
    for (const char letter :
         std::filesystem::path(file).lexically_relative(folder).replace_extension().string()) {
      name += std::isalnum(static_cast<unsigned char>(letter)) != 0 ? letter : '_';
    }
    std::string unique = name;
    for (int n = 2; !taken.insert(unique).second; ++n) unique = name + "_" + std::to_string(n);
    cases.push_back({unique, file});
  }
  return cases;
}

}  // namespace stampede::internal
