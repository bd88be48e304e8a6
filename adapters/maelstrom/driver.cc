#include "stampede/maelstrom/driver.h"

#include <chrono>
#include <iostream>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "stampede/binaries/driver.h"
#include "stampede/binaries/excuses.h"
#include "stampede/binaries/node.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/message_text.h"
#include "stampede/maelstrom/availability.h"
#include "stampede/maelstrom/options.h"
#include "stampede/maelstrom/protocol.h"
#include "stampede/replay/driver/define_checks.h"
#include "stampede/replay/driver/define_driver.h"
#include "stampede/replay/process/child_process.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede {

// A program does not declare the fields of its messages.
template <>
void internal::ProtocolValues<maelstrom::Maelstrom>::WriteExample(std::size_t, ValueWriter&) const {
}

namespace maelstrom {
namespace {

using binaries::ThePlan;

// Reports what steps.cc could not read.
struct WireProtocol {
  static constexpr InvariantInfo kInfo = {
      "wire-protocol", "each line that a node prints is a message, and each answer has its shape"};
  static constexpr Scope kScope = Scope::kAll;
  static constexpr bool kIsShipped = true;

  void Start(const Cluster<Maelstrom>&) {}
  static std::optional<Violation> After(const Observation<Maelstrom>& seen,
                                        const GhostState<Maelstrom>&) {
    const std::optional<ProtocolError>& protocol_error =
        seen.node.is_client() ? seen.client().protocol_error : seen.replica().protocol_error;
    if (!protocol_error.has_value()) return std::nullopt;
    return Violated(kInfo, seen, protocol_error->summary, protocol_error->details);
  }
};

struct AllChecks : binaries::WithExcuses<harness::Checks<Maelstrom, WireProtocol, Availability>> {
  // The set shows its invariants only to those who may change them.
  const Availability& availability() const {
    return std::get<Availability>(const_cast<AllChecks*>(this)->memory().invariants);
  }
  void Count(internal::JudgedSink sink) const {
    Checks::Count([&](internal::Judged judged) {
      if (judged.check == Availability::kInfo.name) judged.is_on &= availability().is_demanded();
      sink(judged);
    });
    availability().CountSuccesses(sink);
  }
};

std::unique_ptr<ProtocolDriver> DriverWith(const std::set<std::string>& types) {
  static constexpr auto kMarks = EnumNames(Maelstrom::Mark());
  static constexpr auto kTransactions = Names("txn");
  const binaries::ClusterPlan& plan = ThePlan();
  DeclareTypes(types);
  kFactsOf<Maelstrom> = {
      .vocabulary = {.messages = DeclaredTypes(),
                     .timers = kTimerNames<Maelstrom>,
                     .marks = kMarks,
                     .summarizes = false,
                     .only_replicas = TheOptions().node_count,
                     .programs = plan.programs,
                     .traits = {.runs_are_slow = true,
                                .steps_are_opaque = true,
                                .has_threads = true},
                     .former_settings = R"({"varies_threads": false, "processors": 1})"},
      .marks = kMarks,
      .statuses = {},
      .knobs = {},
      .operation_kinds =
          std::span(kTransactions).first(HasTransactions(plan.workload.kind) ? 1 : 0),
      .has_clients = TheOptions().has_clients,
      .has_files = true,
      .draws_operations = TheOptions().has_clients,
      .faults = &plan.faults,
      .has_harness = true,
      .has_wall_clock = true,
      .load = TheOptions().load.has_value() ? &*TheOptions().load : nullptr};

  internal::ProtocolTable table;
  table.name = table.title = plan.name;
  table.has_disks = plan.budget.restarts;
  table.behaviour = static_cast<std::uint32_t>(SubKey(0, plan.programs) >> 33);
  table.options = std::make_unique<ProtocolOptions<Maelstrom>>();
  table.values = std::make_unique<internal::ProtocolValues<Maelstrom>>();
  table.nodes.make = [] { return std::unique_ptr<AnyNodes>(new ProtocolNodes<Maelstrom>()); };
  table.checks = std::make_unique<internal::DriverChecks<Maelstrom, AllChecks>>();
  return internal::NewDriver(std::move(table));
}

// The last lines that a node has logged in the run, and what ran.
std::string CauseOfEnd(const SeededRuns& runs, std::uint64_t seed) {
  constexpr std::size_t kMostLines = 12;
  std::string log;
  RunOutputs outputs;
  outputs.story = [](const std::string&) {};
  outputs.on_step = [&log](const StepView&, const CheckedRun&) {
    const auto run = binaries::LatestStartup();
    if (run != nullptr && !run->logs.empty()) log = run->logs.begin()->second;
  };
  const RunOutcome outcome = runs.Record(seed, outputs);
  std::string cause = "no node replied to init: ";
  if (outcome.violation.has_value()) cause += outcome.violation->summary;
  const std::vector<std::string> lines = absl::StrSplit(log, '\n', absl::SkipEmpty());
  for (const std::string& line : std::span(lines).last(std::min(lines.size(), kMostLines)))
    cause += "\n  " + internal::Clipped(line, 300);
  const kernel::Launch& launch = ThePlan().servers.front().launch;
  cause += "\nThe program is " + launch.path +
           ". It has only these environment variables: " + absl::StrJoin(launch.environment, " ");
  return cause + ". --paths lets it read more directories";
}

// The seeds are fixed, so each command learns the same types of the same program. What else these
// runs find, the hunt will find too. Returns why the node cannot start, or "".
std::string MakeFirstRuns(const ProtocolDriver& driver) {
  constexpr std::uint64_t kRuns = 2;
  const auto runs = driver.Open({.clients = {4}, .strategy = Strategy::kSwarm});
  RunOutputs outputs;
  outputs.until_step = 3'000;
  std::uint64_t ends = 0;
  for (std::uint64_t seed = 1; runs.ok() && seed <= kRuns; ++seed) {
    const std::optional<Violation> violation = (*runs)->Record(seed, outputs).violation;
    ends += violation.has_value() && violation->invariant != WireProtocol::kInfo.name ? 1U : 0;
  }
  return ends < kRuns || any_node_has_started ? "" : CauseOfEnd(**runs, 1);
}

}  // namespace

absl::StatusOr<std::unique_ptr<ProtocolDriver>> NewDriver(
    const std::string& command, const std::map<std::string, std::string>& given) {
  auto plan = ReadOptions(command, given, TheOptions());
  if (!plan.ok()) return plan.status();
  ThePlan() = *std::move(plan);
  kGuaranteesOf<Maelstrom> = ThePlan().guarantees;
  if (const absl::Status status = binaries::PrepareToRunPrograms(); !status.ok()) return status;

  std::set<std::string> types(TheOptions().message_types.begin(), TheOptions().message_types.end());
  types.insert("error");
  for (const harness::OperationType type : TypesOf(ThePlan().workload.kind))
    types.insert({std::string(EnumName(type)), std::string(EnumName(type)) + "_ok"});
  const auto first = [driver = DriverWith(types)] { return MakeFirstRuns(*driver); };
  CallOptions call;
  call.stop = [late = std::optional(std::chrono::steady_clock::now() +
                                    std::chrono::seconds(15))]() mutable {
    if (!late.has_value() || std::chrono::steady_clock::now() < *late) return false;
    late.reset();
    std::cerr
        << "The two short runs that discover the node's message types are taking a long time. Is a "
           "thread waiting in a busy loop, such as a select with an empty default in Go?\n";
    return false;
  };
  const auto made = CallInChild(std::ref(first), call);
  if (!made.ok()) return made.status();
  if (!made->value.empty()) return absl::InvalidArgumentError(made->value);
  types.merge(NotedTypes());
  // Seeds rest on the places of the types, and on the shape of the cluster.
  const std::uint64_t shape =
      Draw(TheOptions().node_count, static_cast<std::uint64_t>(TheOptions().topology));
  std::uint64_t hash = SubKey(shape, ThePlan().programs);
  for (const std::string& type : types) hash = SubKey(hash, type);
  ThePlan().programs = absl::StrCat(absl::Hex(hash, absl::kZeroPad16));
  return DriverWith(types);
}

}  // namespace maelstrom
}  // namespace stampede
