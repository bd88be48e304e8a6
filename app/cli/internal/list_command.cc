// `stampede list`: lists the names that options accept.
#include <algorithm>
#include <iostream>

#include "stampede/cli/internal/commands.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/text/node_language.h"
#include "stampede/core/text/suggest.h"
#include "stampede/histories/model_description.h"
#include "stampede/histories/shipped_types.h"
#include "stampede/sim/adversaries/strategy.h"
#include "stampede/sim/faults/fault_kinds.h"

namespace stampede {
namespace {

void PrintNamed(std::string_view name, std::string_view text) {
  constexpr std::size_t kWidth = 26;
  std::cout << "  " << name << std::string(name.size() < kWidth ? kWidth - name.size() : 1, ' ')
            << text << "\n";
}

void PrintDefect(const DefectInfo& defect) {
  PrintNamed(defect.name, defect.what);
  if (defect.what.empty()) return;  // the defect has no description
  const std::string effect =
      !defect.invariant.empty() ? "violates " + std::string(defect.invariant)
      : defect.seen_by.empty()  ? "harmless: violates nothing"
                               : "harmless to clients, but violates " + std::string(defect.seen_by);
  PrintNamed("", defect.source.empty() ? effect : std::string(defect.source) + "; " + effect);
}

void ListOfProtocol(std::string_view list, const ProtocolDriver& protocol) {
  if (list == "invariants") {
    for (const InvariantInfo& info : protocol.invariants()) PrintNamed(info.name, info.claim);
  } else if (list == "settings") {
    for (const SettingInfo& setting : protocol.settings()) {
      // Defects have their own list.
      PrintNamed(setting.name + "=" + setting.usual,
                 setting.name == "defect" || setting.name.ends_with(".defect")
                     ? "see the list of defects"
                     : setting.values);
    }
  } else if (list == "marks") {
    for (const std::string_view mark : protocol.marks()) std::cout << "  " << mark << "\n";
  } else if (list == "words") {
    const auto show = [](std::string_view what, std::span<const std::string_view> names) {
      for (std::size_t i = 0; i < names.size(); ++i)
        std::cout << (i == 0 ? what : ", ") << names[i];
      if (!names.empty()) std::cout << "\n";
    };
    if (const auto roles = protocol.vocabulary().roles; !roles.empty())
      std::cout << "  groups: " << ShowRoles(roles) << "\n";
    show("  messages: ", protocol.vocabulary().messages);
    show("  timers: ", protocol.vocabulary().timers);
    show("  statuses: ", protocol.vocabulary().statuses);
  } else if (list == "knobs") {
    for (const std::string_view knob : protocol.knobs()) std::cout << "  " << knob << "\n";
  } else if (list == "defects") {
    for (const DefectInfo& defect : protocol.defects()) PrintDefect(defect);
  }
}

void ListFaults() {
  for (std::size_t i = 0; i < kFaultKindCount; ++i) {
    PrintNamed(EnumName(static_cast<FaultKind>(i)), Describe(static_cast<FaultKind>(i)));
  }
}

std::string_view DescribeStrategy(Strategy strategy) {
  switch (strategy) {
    case Strategy::kSwarm: return "many faults of a random subset of the fault types";
    case Strategy::kExceptions: return "silences leaders and delays a few messages";
    case Strategy::kPlaces:
      return "crashes a node right after an event, such as suspecting its leader";
    case Strategy::kSprints: return "like swarm, in short, busy runs";
    case Strategy::kQuorums:
      return "connects only some replicas, and others when a leader makes progress";
    case Strategy::kPriorities:
      return "loses nothing, but slows down low-priority links or messages";
    case Strategy::kWalks: return "random walks that ignore time: any message or timer may be next";
    case Strategy::kBranches: return "random walks from a state that another strategy has reached";
    case Strategy::kFailovers: return "lets the cluster settle, then takes out its leader";
    case Strategy::kTwists: return "a few targeted faults in an otherwise quiet run";
    case Strategy::kExiles: return "keeps one node away while the membership changes";
    case Strategy::kLosses: return "permanently loses a replica just after it acknowledges a write";
    case Strategy::kOutages:
      return "keeps one replica down or disconnected for 64 to 1,000 timeouts";
    case Strategy::kMarathons: return "long, quiet runs with thousands of operations";
    case Strategy::kStragglers:
      return "stalls one request during a takeover from a zombie, and then lets it land";
    case Strategy::kRounds: return "a mute and a deaf replica for each term and message type";
  }
  return "";
}

void ListStrategies() {
  for (std::size_t i = 0; i < kStrategyCount; ++i) {
    PrintNamed(DisplayName(static_cast<Strategy>(i)), DescribeStrategy(static_cast<Strategy>(i)));
  }
  PrintNamed(kPortfolio, "the default: a mix of all strategies, one for each run");
}

void ListModel(std::string_view name, std::string_view what,
               const std::vector<OperationDescription>& operations) {
  PrintNamed(name, what);
  for (const OperationDescription& operation : operations) {
    PrintNamed("", std::string(operation.name) + " -> " + std::string(operation.answers));
  }
}

void ListModels() {
  for (const std::string_view name : EnumNames(linearizability::ModelKind{})) {
    const ModelDescription model = DescribeModel(*ParseEnum<linearizability::ModelKind>(name));
    ListModel(name, model.what, model.operations);
  }
  for (const ShippedType& shipped : ShippedTypes()) {
    ListModel(shipped.type.name, shipped.what, shipped.type.operations);
  }
  PrintNamed("list-append",
             "transactions that append to lists and read them: docs/transactions.md");
  PrintNamed("rw-register", "transactions that write and read registers");
  std::cout << internal::Hint(
      "You can write your own model as a C++ struct and check it with stampede::CheckMain: "
      "docs/checking.md\n",
      "Nodes can define their own model: docs/python-and-go.md\n");
}

constexpr std::pair<std::string_view, std::string_view> kLists[] = {
    {"protocols", "the protocols that you can hunt"},
    {"invariants", "what must hold after every step; `--disable NAME` turns one off"},
    {"settings", "a protocol's configuration, with default values; `--set NAME=VALUE` sets one"},
    {"knobs", "unusual but legal behaviors of a protocol: `--knobs`, `--no-knobs`"},
    {"words", "the names of messages, timers and statuses, for use in scenarios"},
    {"marks", "coverage marks: points in a protocol that runs should reach"},
    {"defects", "bugs that can be planted: `--defect NAME`"},
    {"faults", "the faults that can be injected: `--faults`, `--no-faults`, `--fault-rate`"},
    {"strategies", "how a run chooses its faults: `--strategy NAME`"},
    {"models", "data types whose histories can be checked: `check --model NAME`"},
};

std::vector<std::string> NamesOfLists() {
  std::vector<std::string> names;
  for (const auto& [name, what] : kLists) names.emplace_back(name);
  return names;
}

struct ListOptions {
  std::string list;
  std::string protocol;
  const ProtocolDriver* only = nullptr;  // the protocol that `protocol` names; null: all
};

absl::Status CheckListOptions(ListOptions& options, const ProtocolRegistry& protocols) {
  if (options.list.empty()) return absl::OkStatus();
  const std::vector<std::string> lists = NamesOfLists();
  if (std::find(lists.begin(), lists.end(), options.list) == lists.end()) {
    return absl::InvalidArgumentError("there is no list of '" + options.list + "'" +
                                      Suggestion(options.list, lists));
  }
  if (options.protocol.empty()) return absl::OkStatus();
  const auto found = protocols.Find(options.protocol);
  if (found.ok()) options.only = *found;
  return found.status();
}

int PrintList(const ListOptions& options, const ProtocolRegistry& protocols) {
  const std::string& list = options.list;
  if (list.empty()) {
    for (const auto& [name, what] : kLists) PrintNamed(name, what);
  } else if (list == "faults") {  // faults are the same for all protocols
    ListFaults();
  } else if (list == "strategies") {
    ListStrategies();
  } else if (list == "models") {
    ListModels();
  } else {
    for (const auto& protocol : protocols.protocols()) {
      if (options.only != nullptr && options.only != protocol.get()) continue;
      if (list == "protocols") {
        PrintNamed(protocol->name(), protocol->title());
        continue;
      }
      if (options.only == nullptr) std::cout << protocol->name() << ":\n";
      ListOfProtocol(list, *protocol);
    }
  }
  return kDone;
}

}  // namespace

CommandWork ListCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<ListOptions>();
  const ProtocolRegistry& protocols = context.protocols;
  command
      .Add("list", options->list,
           "protocols, invariants, settings, knobs, words, marks, defects, faults, strategies or "
           "models")
      .Offers(NamesOfLists());
  std::vector<std::string> names;
  for (const auto& protocol : protocols.protocols()) names.emplace_back(protocol->name());
  command.Add("protocol,--protocol", options->protocol, "List only the entries of this protocol")
      .Offers(names);
  return {.run = [options, &protocols] { return PrintList(*options, protocols); },
          .check = [options, &protocols] { return CheckListOptions(*options, protocols); }};
}

}  // namespace stampede
