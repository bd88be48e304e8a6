// The runs, files and folders that a command line names.
#ifndef STAMPEDE_CLI_INTERNAL_INPUTS_H_
#define STAMPEDE_CLI_INTERNAL_INPUTS_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/cli/internal/commands.h"  // IWYU pragma: export
#include "stampede/cli/internal/in_child.h"  // IWYU pragma: export
#include "stampede/hunt/folder/merge.h"
#include "stampede/replay/driver/protocol_registry.h"
#include "stampede/replay/run_source.h"

namespace stampede {

// Returns an error if "-" occurs more than once: standard input can be read only once.
absl::Status CheckInputs(const std::vector<std::string>& inputs);

// Returns an error if two inputs have the same output file. `outputs[i]` belongs to `inputs[i]`.
absl::Status CheckOutputs(const std::vector<std::string>& inputs,
                          const std::vector<std::string>& outputs);

// The file name without its folder; "stdin" for standard input.
std::string FileNameOf(const std::string& input);

// FileNameOf() without .gz or .zst, and without .trace.jsonl, .jsonl or .json.
std::string StemOf(const std::string& input);

// A run given as a run seed, as a trace or scenario file, or as the records of a cluster.
struct NamedRun {
  std::string name;
  std::shared_ptr<const internal::RunSource> source;
  std::string words;                       // how a command line names it, with its choices
  ChildOptions children;                   // with the limits that it has stored
  std::optional<std::uint64_t> seed = {};  // if `source` is that of a run seed
  bool is_shrunk = false;  // `name` is a run seed, and `source` the scenario to which it shrinks
};

// The options shared by commands that take runs. Each run is a run seed or a file. Or all are
// folders with the records of a real cluster, which are one run.
struct RunsOptions {
  explicit RunsOptions(const CommandContext& of) : context(of), choices(of.protocols) {}

  // Adds the positional argument for the runs, with `help`, and the choices that apply to run
  // seeds.
  void AddRuns(
      Subcommand& command, std::string_view help,
      std::string_view protocol_help = "The protocol of the run seed; a file names its own");
  // Adds --shrunk, with which Read() shrinks a run seed as its hunt has.
  void AddShrunk(Subcommand& command);
  // If a run is a folder of records, moves all runs to `records`, and leaves the first as their
  // name. The command's `check` calls this first.
  void GatherRecords();
  // Call this before starting a child process: a pipe can be read only once, and there may be
  // several children.
  absl::StatusOr<NamedRun> Read(const std::string& name) const;

  const CommandContext& context;
  std::vector<std::string> runs;
  std::vector<std::string> records;
  ChoiceOptions choices;
  ChildOptions children;
  std::optional<ChosenRuns> chosen;  // set by the command's `check` if some run is a run seed
  bool shrunk = false;
  std::optional<std::uint64_t> shrink_runs;
  ReplayChoices of_traces = internal::kFollowTrace;
  internal::SearchChoice of_search;
};

// Reads a trace or a scenario.
absl::StatusOr<std::unique_ptr<internal::RunSource>> ReadRunFile(
    const std::string& name, const ProtocolRegistry& protocols,
    const ReplayChoices& of_traces = internal::kFollowTrace, internal::SearchChoice of_search = {});
absl::StatusOr<std::unique_ptr<internal::RunSource>> ReadRecords(
    const std::vector<std::string>& folders, const ProtocolRegistry& protocols);

// Merges the hunts in these folders and logs damaged files. Rebuilds the command lines, because the
// files could contain arbitrary commands. They name the files in `out`, unless that is empty.
absl::StatusOr<HuntSummary> ReadHunts(const std::vector<std::string>& paths,
                                      const ProtocolRegistry& protocols, const Program& program,
                                      const std::string& out = "");
// The hunt's run options, ready to append to a command. Each word is quoted again, because the
// options come from a file.
std::string QuotedOptions(const HuntDescription& hunt);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_INPUTS_H_
