// The options that select runs: protocol, sizes, faults, workload and shard.
#ifndef STAMPEDE_CLI_INTERNAL_CHOICES_H_
#define STAMPEDE_CLI_INTERNAL_CHOICES_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/cli/internal/arguments.h"
#include "stampede/hunt/folder/hunt_description.h"
#include "stampede/hunt/runs/idle_choices.h"
#include "stampede/replay/driver/protocol_registry.h"
#include "stampede/replay/internal/caveat_table.h"
#include "stampede/replay/regression/stored_check.h"

namespace stampede {

// A protocol with the user's choices for its runs.
struct ChosenRuns {
  const ProtocolDriver* protocol = nullptr;
  RunChoices choices;
  std::unique_ptr<SeededRuns> runs;
  std::string command_options;  // these choices as command-line options; "" or " --..."
  std::string run_options;      // the same without protocol and defect
  std::string choice_options;   // the same without the protocol and the leading space
  internal::IdleChoices idle;
  std::string start = {};  // the file that each run plays first, if any
  std::string start_digest = {};
  internal::StoredCheck start_check = {};
  std::vector<internal::Caveat> start_caveats = {};

  // The arguments that replay the run of this run seed: "replay 7 --defect ...".
  std::string ReplayArguments(std::uint64_t run_seed) const;
};

// Writes a run's RunOutputs::history to `path`. Returns an error if the history is empty.
absl::Status WriteHistory(const std::string& history, const ProtocolDriver& protocol,
                          const std::string& path);

// Splits at commas: {"a,b", "c"} gives three words.
std::vector<std::string> Words(const std::vector<std::string>& lists);

ValuesByProtocol DefectNames(const ProtocolRegistry& protocols);

// Returns an error if `defect` belongs to another protocol.
absl::Status CheckWhoseDefect(const std::string& defect, const ProtocolDriver& protocol,
                              const ProtocolRegistry& protocols);

// Parses the values of --set, each NAME=VALUE or several of these with commas between.
absl::StatusOr<std::vector<std::pair<std::string, std::string>>> ParseSettings(
    const std::vector<std::string>& typed, const ProtocolDriver& protocol);

// The command-line options from which RunChoices are parsed.
class ChoiceOptions {
 public:
  explicit ChoiceOptions(const ProtocolRegistry& protocols);

  // `protocol_option` is the name of the option that selects the protocol.
  void AddTo(Subcommand& command, const Program& program, const std::string& protocol_option,
             std::string_view protocol_help);
  // Like AddTo(), but without --defect.
  void AddWithoutDefect(Subcommand& command, const Program& program,
                        const std::string& protocol_option, std::string_view protocol_help);

  absl::StatusOr<const ProtocolDriver*> FindProtocol() const {
    if (protocol_.empty()) return &protocols_.default_protocol();
    return protocols_.Find(protocol_);
  }

  const std::string& defect() const { return defect_; }

  // An error names the invalid option.
  absl::StatusOr<ChosenRuns> Open() const { return OpenWithDefect(defect_); }
  absl::StatusOr<ChosenRuns> OpenWithDefect(const std::string& defect) const;
  // Like Open() if at least one of `runs` is a run seed. Otherwise returns nullopt, because files
  // contain their own choices. Returns an error if a seed is too large.
  absl::StatusOr<std::optional<ChosenRuns>> OpenForSeeds(
      const std::vector<std::string>& runs) const;

 private:
  void AddLoad(Subcommand& command);
  void AddProfile(Subcommand& command, const Program& program);
  absl::StatusOr<RunChoices> Parse() const;
  std::vector<std::string> StartFiles() const;
  // The faults and their rates: the --profile, overridden by the other options.
  Profile ParseProfile(OptionErrors& errors) const;
  void ParseFaults(FaultChoice& choice, OptionErrors& errors) const;

  const ProtocolRegistry& protocols_;
  RunChoices choices_;    // some options write here directly; Parse() fills in the rest
  std::string protocol_;  // empty: the user has named none
  std::vector<std::string> from_;
  std::string replicas_;
  std::string groups_;
  std::string clients_ = "1..4";
  std::optional<std::uint64_t> events_;
  std::string defect_;
  std::string saboteur_;
  std::vector<std::string> settings_;
  std::vector<std::string> guarantees_;
  std::vector<std::string> waives_;
  std::vector<std::string> knobs_;
  std::vector<std::string> no_knobs_;
  std::string mix_;
  std::string rate_;
  std::optional<std::uint64_t> outstanding_;
  std::string profile_;
  std::vector<std::string> faults_;
  std::vector<std::string> no_faults_;
  std::vector<std::string> fault_rates_;
  std::string latency_;
  std::string clock_drift_;
  std::string clock_jump_;
  std::string clock_offset_;
  bool ordered_ = false;
  std::string strategy_ = std::string(kPortfolio);
};

// Opens the runs that `options`, a part of a command line, select. A `defect` replaces theirs, and
// "none" removes it.
absl::StatusOr<ChosenRuns> OpenRunsOf(const Program& program, const ProtocolRegistry& protocols,
                                      const std::string& protocol, const std::string& options,
                                      const std::string& defect);

// Reads this process's shard from a scheduler's environment variables: our own STAMPEDE_SHARD with
// STAMPEDE_SHARDS, or the variables of a Slurm array, an indexed Kubernetes job (with
// STAMPEDE_SHARDS) or a parallel GitLab job, whose index begins at 1. `variable` returns null for
// an unset variable. An error says what is missing.
absl::StatusOr<Shard> ShardFromEnvironment(
    const std::function<const char*(const char* name)>& variable);

// The options that select which part of a hunt this process runs.
class ShardOptions {
 public:
  void AddTo(Subcommand& command);
  // Returns nullopt if this process runs the whole hunt.
  absl::StatusOr<std::optional<Shard>> Parse() const;

 private:
  std::string shard_;
  bool from_environment_ = false;
};

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_CHOICES_H_
