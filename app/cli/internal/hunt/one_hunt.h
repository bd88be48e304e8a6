// Runs the hunt that a command line describes. hunt_command.cc parses that line.
#ifndef STAMPEDE_CLI_INTERNAL_HUNT_ONE_HUNT_H_
#define STAMPEDE_CLI_INTERNAL_HUNT_ONE_HUNT_H_

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "stampede/cli/internal/baseline/baseline.h"
#include "stampede/cli/internal/commands.h"
#include "stampede/cli/internal/in_child.h"
#include "stampede/hunt/runs/hunt.h"

namespace stampede {

struct HuntArguments {
  explicit HuntArguments(const CommandContext& of) : context(of), choices(of.protocols) {}

  bool human() const { return format == "human"; }

  const CommandContext& context;
  ChoiceOptions choices;
  ShardOptions shard_options;
  std::string runs;
  std::string time;
  std::optional<std::uint64_t> seed;
  std::optional<std::uint64_t> jobs;
  std::uint64_t most_findings = 1000;
  bool exit_zero = false;
  std::vector<std::string> require;
  std::string allow_undecided = "0";
  std::string out;
  bool resume = false;
  bool resume_with_this_build = false;
  std::string corpus;
  bool allow_known = false;
  std::string baseline;
  bool dry_run = false;
  bool sabotage = false;
  std::uint64_t core_hours = 0;
  std::string history;
  bool coverage = false;
  bool whole_findings = false;
  bool expect_finding = false;
  bool no_shrink = false;
  std::optional<std::uint64_t> repeat_every;
  bool check_determinism = false;
  bool serve_repetitions = false;
  ChildOptions children;
  std::string shrink_for;
  std::optional<std::uint64_t> shrink_runs;
  std::string format = "human";
  // Parsed from the options above. Some options write directly into `plan`.
  std::optional<ChosenRuns> chosen;
  HuntPlan plan;
  RunRange whole = {0, ~std::uint64_t{0}};  // the range of --runs
  std::optional<Shard> shard;               // the part of `whole` that `plan` covers
  std::optional<std::chrono::milliseconds> shrink_time;
  std::vector<std::string> required;
  std::vector<std::string> possible_faults;
  std::string limit_note;  // to log when the hunt resumes
};

inline constexpr std::chrono::milliseconds kProgressInterval{200};

// A hidden flag: `hunt ... --serve-repetitions` reads requests for runs of this hunt from standard
// input and repeats those runs. See ServeRepetitions.
inline constexpr const char* kServeRepetitions = "--serve-repetitions";

// Returns the exit code. `baseline` may be null.
int RunOneHunt(const HuntArguments& options, Baseline* baseline,
               std::vector<internal::Caveat> standing_caveats);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_HUNT_ONE_HUNT_H_
