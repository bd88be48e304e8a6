#include "stampede/maelstrom/options.h"

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <iomanip>
#include <sstream>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "stampede/binaries/interpreters.h"
#include "stampede/core/text/json.h"
#include "stampede/harness/final_reads.h"
#include "stampede/isolation/levels.h"
#include "stampede/maelstrom/protocol.h"
#include "stampede/maelstrom/type_names.h"
#include "stampede/sim/run_options.h"

namespace stampede::maelstrom {
namespace {

namespace fs = std::filesystem;
using Words = std::vector<std::string>;

constexpr auto kWorkloads =
    Names("echo", "unique-ids", "broadcast", "g-set", "g-counter", "pn-counter", "lin-kv", "kafka",
          "txn-rw-register", "txn-list-append");
constexpr auto kNemeses = Names("none", "partition", "drop", "duplicate", "pause", "kill");

Words ListIn(const std::string& text) {
  return absl::StrSplit(text, absl::ByAnyChar(", "), absl::SkipEmpty());
}

absl::Status Unknown(const std::string& option, const std::string& value, const auto& names) {
  return absl::InvalidArgumentError(option + ": there is no '" + value.substr(0, 64) + "'" +
                                    Suggestion(value, names));
}

absl::StatusOr<harness::WorkloadSpec> ReadWorkload(const std::string& name,
                                                   const std::string& model) {
  if (name.empty()) return absl::InvalidArgumentError("it needs --workload" + OneOf(kWorkloads));
  if (std::ranges::count(kWorkloads, name) == 0) return Unknown("--workload", name, kWorkloads);
  harness::WorkloadSpec workload =
      *harness::ParseWorkload(name == "pn-counter" ? "g-counter" : name);
  workload.lists_lower_offsets = name == "kafka";
  workload.all_serve_reads = true;
  workload.repeats_values = HasCells(workload.kind);
  if (model.empty()) return workload;
  if (!HasTransactions(workload.kind))
    return absl::InvalidArgumentError(
        "--consistency-models only applies to txn-rw-register and txn-list-append");
  if (ListIn(model).size() > 1)
    return absl::InvalidArgumentError(
        "--consistency-models: a hunt checks one model, which includes all weaker ones");
  const std::optional<isolation::Level> level = isolation::ParseLevel(model);
  if (!level.has_value())
    return Unknown("--consistency-models", model, EnumNames(isolation::Level()));
  workload.promise = *ParseEnum<harness::Promise>(EnumName(*level));
  return workload;
}

// The key `faults` of a cluster file. All nodes of Maelstrom share one clock.
absl::StatusOr<Json> FaultsOf(const Words& nemeses) {
  using enum FaultKind;
  std::vector<FaultKind> on = {kDelay, kReorder, kHold, kSlowLink, kStall};
  for (const std::string& nemesis : nemeses) {
    if (std::ranges::count(kNemeses, nemesis) == 0) return Unknown("--nemesis", nemesis, kNemeses);
    if (nemesis == "partition") on.insert(on.end(), kCuts.begin(), kCuts.end());
    if (nemesis == "kill") on.insert(on.end(), {kRestart, kTargetedCrash});
    if (const auto kind = ParseEnum<FaultKind>(nemesis)) on.push_back(*kind);
  }
  const bool kills = std::ranges::count(on, kKill) > 0;
  return Json{{"crashes", 0},
              {"restarts", kills},
              {"power_failures", !kills},
              {"clocks", ToJson(ClockBounds{{}, 0, {}})},
              {"off", ToJson(OtherFaultKinds(on))}};
}

// Maelstrom's numbers have no units. Keeps the first error.
struct NumberReader {
  double Get(const std::string& option, double usual, double least, double most,
             const std::string& what) {
    double number = usual;
    if (!given.contains(option)) return usual;
    if (absl::SimpleAtod(given.at(option), &number) && number >= least && number <= most)
      return number;
    status.Update(absl::InvalidArgumentError(
        absl::StrCat(option, ": ", what, " from ", least, " to ", most)));
    return usual;
  }

  const std::map<std::string, std::string>& given;
  absl::Status status = {};
};

// The defaults and the time for recovery are those of Maelstrom's core.clj.
absl::Status ReadLoad(const std::map<std::string, std::string>& given,
                      const harness::WorkloadSpec& workload, Options& options) {
  NumberReader numbers{given};
  if (const auto share = given.find("--availability"); share != given.end()) {
    options.availability =
        share->second == "total" ? 1 : numbers.Get("--availability", 1, 0, 1, "total, or a share");
  }
  const auto span = [](double seconds) { return Duration(std::llround(seconds * 1e6)); };
  const double length = numbers.Get("--time-limit", 60, 1, 3'000, "seconds, without a unit,");
  const double rate = numbers.Get("--rate", 5, 0, 100'000, "requests per second");
  const double phase = numbers.Get("--nemesis-interval", 10, 0.1, 3'000, "seconds");
  Load load;
  load.times.begins = Seconds(1);  // the nodes have started
  load.times.ends = load.times.begins + span(length);
  load.times.heals =
      load.times.ends + (HasFinalReads(workload) ? Maelstrom::kRestAfterLoad : Duration());
  load.interval = span(1 / std::max(rate, 1e-6));
  load.latency = span(numbers.Get("--latency", 0, 0, 10'000, "milliseconds") / 1'000);
  if (std::ranges::count(ListIn(given.at("--nemesis")), "partition") > 0) load.phase = span(phase);
  if (const auto name = given.find("--latency-dist"); name != given.end()) {
    const auto spread = ParseEnum<Load::Spread>(name->second);
    if (!spread.has_value()) return Unknown(name->first, name->second, EnumNames(Load::Spread()));
    load.spread = *spread;
  }
  if (length * rate > 1e6)
    return absl::InvalidArgumentError(
        "--rate and --time-limit: a run can have at most a million requests");
  // Maelstrom's guide uses this for nodes that cannot serve requests yet, so no run may send any.
  options.has_clients = rate > 0;
  if (!options.has_clients) return numbers.status;
  for (const char* const name :
       {"--time-limit", "--rate", "--latency", "--latency-dist", "--nemesis-interval"}) {
    if (given.contains(name) || options.availability.value_or(1) < 1) options.load = load;
  }
  return numbers.status;
}

struct Word {
  std::string text;
  bool is_quoted = false;
};

std::vector<Word> SplitCommand(const std::string& command) {
  std::error_code error;
  if (fs::is_regular_file(command, error)) return {{command}};
  std::vector<Word> words;
  for (std::istringstream in(command); in.good() && (in >> std::ws).good();) {
    words.push_back({"", in.peek() == '"'});
    in >> std::quoted(words.back().text);
  }
  return words;
}

// Nodes start in a folder of their own, so each word that names a file becomes an absolute path,
// unless it is an argument in double quotes.
// The project is the current folder if the first such file is below it, or else that file's folder.
// An interpreter that nodes can read anyway does not count for that.
Words CommandOf(const std::string& command, fs::path& project, const Words& paths) {
  std::error_code error;
  const std::vector<Word> typed = SplitCommand(command);
  Words words;
  const auto lies_in = [](const fs::path& file, const fs::path& folder) {
    return file.string().starts_with(folder.string() + "/");
  };
  const fs::path here = fs::current_path(error);
  for (const Word& one : typed) {
    std::string& word = words.emplace_back(one.text);
    if ((one.is_quoted && &one != &typed.front()) || !fs::is_regular_file(word, error)) continue;
    // Python finds its packages by the path of the link that started it.
    if (const fs::path link = (here / word).lexically_normal();
        binaries::IsInterpreter(link.filename()) && link.parent_path().filename() == "bin" &&
        &one != &typed.back()) {
      word = link;
      continue;
    }
    const fs::path file = fs::canonical(word, error);
    word = file;
    const bool is_listed =
        &one != &typed.back() && std::ranges::any_of(paths, [&](const std::string& path) {
          return file == path || lies_in(file, kernel::Normalized(path));
        });
    if ((is_listed || lies_in(file, "/usr")) && !lies_in(file, here)) continue;
    if (project.empty()) project = lies_in(file, here) ? here : file.parent_path();
    if (lies_in(file, project)) word = kernel::kProjectFolder / file.lexically_relative(project);
  }
  if (project.empty()) project = here;
  return words;
}

}  // namespace

Options& TheOptions() {
  static auto& options = *new Options();
  return options;
}

absl::StatusOr<binaries::ClusterPlan> ReadOptions(const std::string& command,
                                                  std::map<std::string, std::string> given,
                                                  Options& options) {
  given.insert({{"--node-count", "5"},
                {"--topology", "grid"},
                {"--nemesis", "partition"},
                {"--node-timeout", "1s"}});
  const auto workload = ReadWorkload(given["--workload"], given["--consistency-models"]);
  if (!workload.ok()) return workload.status();
  const auto faults = FaultsOf(ListIn(given["--nemesis"]));
  if (!faults.ok()) return faults.status();
  int nodes = 0;
  if (!absl::SimpleAtoi(given["--node-count"], &nodes) || nodes < 1 || nodes > kMostReplicas)
    return absl::InvalidArgumentError("--node-count: expected a number from 1 to 64");
  const auto topology = ParseEnum<Topology>(given["--topology"]);
  if (!topology.has_value())
    return Unknown("--topology", given["--topology"], EnumNames(Topology()));
  options = {static_cast<std::uint16_t>(nodes), *topology, given["--workload"] == "pn-counter",
             ListIn(given["--message-types"])};
  if (!std::ranges::all_of(options.message_types, IsNameOfType))
    return absl::InvalidArgumentError(
        "--message-types: a name can have at most 40 letters, digits, - and _");
  if (const absl::Status status = ReadLoad(given, *workload, options); !status.ok()) return status;

  fs::path project;
  const Words paths = absl::StrSplit(given["--paths"], ',', absl::SkipEmpty());
  const Words words = CommandOf(command, project, paths);
  // Unbuffered, Python would print a line and its end in two calls, and another thread between
  // them.
  const Json role = {{"name", "n"},
                     {"count", kMostReplicas},
                     {"command", words},
                     {"environment", {{"PYTHONUNBUFFERED", ""}}}};
  const Json cluster = {{"name", "maelstrom-" + given["--workload"]},
                        {"timeout", given["--node-timeout"]},
                        {"roles", Json::array({role})},
                        {"faults", *faults},
                        {"paths", paths}};
  auto plan = binaries::PlanCluster(JsonLine(cluster), project);
  if (!plan.ok()) {
    const std::string why(plan.status().message());
    if (why.starts_with("/paths")) return absl::InvalidArgumentError("--" + why.substr(1));
    if (why.starts_with("/timeout"))
      return absl::InvalidArgumentError("--node-timeout: expected a duration from 10ms to 60s");
    return absl::InvalidArgumentError("its first word is neither a file nor a program on the PATH");
  }
  plan->workload = *workload;
  for (const auto& [option, stated] : {std::pair("--guarantees", &plan->guarantees.declared),
                                       {"--waive", &plan->guarantees.waived}}) {
    for (const std::string& name : ListIn(given[option])) {
      const auto one = ParseEnum<Guarantee>(name);
      if (!one.has_value()) return Unknown(option, name, EnumNames(Guarantee()));
      stated->Add(*one);
    }
  }
  if (const std::string why = FindContradiction(plan->guarantees); !why.empty())
    return absl::InvalidArgumentError(why);
  for (std::size_t i = 0; i < plan->servers.size(); ++i) {
    plan->servers[i].host = absl::StrCat("n", i);
    plan->servers[i].has_pipes = true;
  }
  return plan;
}

}  // namespace stampede::maelstrom
