// The options that say which runs are meant.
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
#include "stampede/hunt/hunt_description.h"
#include "stampede/replay/protocol_registry.h"

namespace stampede {

// A protocol, and what was chosen about its runs.
struct ChosenRuns {
  const AnyProtocol* protocol = nullptr;
  RunChoices choices;
  std::unique_ptr<SeededRuns> runs;
  std::string command_options;  // that name these choices on a command line; "" or " --..."
  std::string run_options;      // the same but for protocol and defect
  std::string choice_options;   // the same but for the protocol, without the space before them

  // The arguments that make the run of this run seed again: "replay 7 --defect ...".
  std::string ReplayArguments(std::uint64_t run_seed) const;
};

// Writes what RunOutputs::history got in a run; an error where it got nothing.
absl::Status WriteHistory(const std::string& history, const AnyProtocol& protocol,
                          const std::string& path);

// "a,b" and "c" as three words.
std::vector<std::string> Words(const std::vector<std::string>& lists);

// Of all protocols, each once, sorted.
std::vector<std::string> DefectNames(const ProtocolRegistry& protocols);

// The choices as they stand on the command line.
class ChoiceOptions {
 public:
  explicit ChoiceOptions(const ProtocolRegistry& protocols);

  // `protocol_option` is the name by which the protocol is chosen.
  void AddTo(Subcommand& command, const Program& program, const std::string& protocol_option,
             std::string_view protocol_help);
  // All of them but --defect.
  void AddWithoutDefect(Subcommand& command, const Program& program,
                        const std::string& protocol_option, std::string_view protocol_help);

  absl::StatusOr<const AnyProtocol*> FindProtocol() const { return protocols_.Find(protocol_); }

  // Errors name the option that does not fit.
  absl::StatusOr<ChosenRuns> Open() const { return OpenWithDefect(defect_); }
  absl::StatusOr<ChosenRuns> OpenWithDefect(const std::string& defect) const;
  // As Open() where one of `runs` is a run seed; the others are files, which say these things
  // themselves. An error where a seed is too large.
  absl::StatusOr<std::optional<ChosenRuns>> OpenForSeeds(
      const std::vector<std::string>& runs) const;

 private:
  void AddProfile(Subcommand& command, const Program& program);
  absl::StatusOr<RunChoices> Parse() const;
  // What goes wrong in the runs, and how strongly: the profile with the other options over it.
  Profile ParseProfile(OptionErrors& errors) const;
  void ParseFaults(FaultChoice& choice, OptionErrors& errors) const;

  const ProtocolRegistry& protocols_;
  RunChoices choices_;  // some options write into it, the others are parsed
  std::string protocol_;
  std::string replicas_ = "3,5,7";
  std::string clients_ = "1..4";
  std::optional<std::uint64_t> events_;
  std::string defect_;
  std::vector<std::string> settings_;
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

// The shard that a scheduler has given this process, by the variables that it sets: our own
// STAMPEDE_SHARD with STAMPEDE_SHARDS, those of an array of Slurm, of an indexed job of Kubernetes
// (with STAMPEDE_SHARDS), or of a parallel job of GitLab, whose index begins at 1. `variable`
// returns null where there is none of that name. An error that says what is missing.
absl::StatusOr<Shard> ShardFromEnvironment(
    const std::function<const char*(const char* name)>& variable);

// Which runs of the whole hunt this process makes.
class ShardOptions {
 public:
  void AddTo(Subcommand& command);
  // Nothing where the whole hunt is to be made.
  absl::StatusOr<std::optional<Shard>> Parse() const;

 private:
  std::string shard_;
  bool from_environment_ = false;
};

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_CHOICES_H_
