#include "stampede/cli/internal/maelstrom_options.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <string_view>

#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "stampede/cli/internal/commands.h"
#include "stampede/core/text/message_text.h"
#include "stampede/core/text/number_text.h"

namespace stampede {
namespace {

struct OptionOfMaelstrom {
  std::string_view name;
  std::string_view help;
};

constexpr OptionOfMaelstrom kWithMaelstrom[] = {
    {"--workload",
     "echo, unique-ids, broadcast, g-set, g-counter, pn-counter, lin-kv, kafka, txn-rw-register or "
     "txn-list-append. Default for `test`: lin-kv"},
    {"--node-count", "The number of nodes, up to 64. Default: 5"},
    {"--time-limit",
     "Duration of the first run's steady load, in virtual seconds. Default for `test`: 60"},
    {"--nemesis",
     "Faults: partition, drop, duplicate, pause, kill or none. Default: partition, or none for "
     "`test`"},
    {"--nemesis-interval",
     "Average duration of a partition in the first run, in seconds. Default: 10"},
    {"--latency-dist",
     "Latency distribution of the first run: constant, uniform or exponential. Default: constant"},
    {"--availability",
     "total: each request must be answered within 5 s. Or the fraction that must be answered in "
     "the first run, such as 0.99"},
    {"--topology", "grid, line, total, tree, tree2, tree3 or tree4. Default: grid"},
    {"--consistency-models", "The isolation level. Default: strict-serializable"},
    {"--node-timeout", "How long your node waits for a silent one. Default: 1s"},
    {"--message-types", "Message types that are too rare to be learned, comma-separated"},
    {"--paths", "More absolute paths that the node may read, comma-separated"}};

constexpr OptionOfMaelstrom kNodeList = {
    "--nodes", "Names such as n1,n2. Only their number counts: nodes are named from n0"};

// `hunt` has these too, with units.
constexpr OptionOfMaelstrom kWithoutUnits[] = {
    {"--rate",
     "Requests per second in the first run, across all clients. With 0, no run has clients. "
     "Default: 5"},
    {"--latency", "Milliseconds that a message between nodes takes in the first run. Default: 0"}};

constexpr std::string_view kOfLogs = "a finding shows messages and logs, and `replay` a whole run";
constexpr std::string_view kOfKeys = "workloads have up to 3 keys, and transactions up to 4 steps";
constexpr OptionOfMaelstrom kWithoutMeaning[] = {
    {"--log-stderr", kOfLogs},
    {"--log-net-send", kOfLogs},
    {"--log-net-recv", kOfLogs},
    {"--key-count", kOfKeys},
    {"--max-txn-length", kOfKeys},
    {"--max-writes-per-key", kOfKeys},
    {"--test-count", "use --runs to set the number of runs"}};

// The parser wants a variable for each option.
std::string& Unread() {
  static auto& unread = *new std::string();
  unread.clear();
  return unread;
}

bool HasOption(std::vector<std::string> words, const std::string& name) {
  const std::size_t before = words.size();
  TakeNodeOption(words, name);
  return words.size() < before;
}

}  // namespace

MaelstromOptions MaelstromOptions::TakeFrom(std::vector<std::string>& words) {
  MaelstromOptions taken;
  for (const char* const name : {"--bin", "--maelstrom"}) {
    if (!HasOption(words, name)) continue;
    taken.option = name;
    taken.command = TakeNodeOption(words, name);
  }
  if (HasOption(words, "-w")) taken.values["--workload"] = TakeNodeOption(words, "-w");
  for (const OptionOfMaelstrom& option : kWithMaelstrom) {
    const std::string name(option.name);
    if (HasOption(words, name)) taken.values[name] = TakeNodeOption(words, name);
  }
  if (taken.command.empty()) return taken;
  if (const std::string name(kNodeList.name);
      HasOption(words, name)) {  // as in Maelstrom, --node-count overrides it
    const std::string names = TakeNodeOption(words, name);
    const std::vector<std::string> list = absl::StrSplit(names, ',', absl::SkipWhitespace());
    taken.values.try_emplace("--node-count", std::to_string(list.size()));
  }
  for (const OptionOfMaelstrom& option : kWithoutUnits) {
    std::vector<std::string> others = words;
    const std::string value = TakeNodeOption(others, std::string(option.name));
    if (value.empty() || value.find_first_not_of("-.0123456789") != std::string::npos) continue;
    taken.values[std::string(option.name)] = value;
    words = others;
  }
  for (const auto& [option, why] : kWithoutMeaning) {
    const std::string name(option);
    if (!HasOption(words, name)) continue;
    taken.notes.push_back(name + " has no effect: " + std::string(why));
    if (why == kOfLogs) std::erase(words, name);
    TakeNodeOption(words, name);
  }
  return taken;
}

void MaelstromOptions::TakeGuarantees(std::vector<std::string>& words) {
  for (const char* const name : {"--guarantees", "--waive"}) {
    const std::vector<std::string> lists = TakeRepeatedOption(words, name);
    if (!lists.empty()) values[name] = absl::StrJoin(lists, ",");
  }
}

void MaelstromOptions::GiveBack(std::vector<std::string>& words) const {
  std::vector<std::string> back;
  std::vector<std::string> others = words;
  const std::string clients = TakeNodeOption(others, "--concurrency");
  if (clients.ends_with('n')) {
    const auto nodes = values.find("--node-count");
    const auto count =
        internal::ParseNumber<std::uint16_t>(nodes == values.end() ? "5" : nodes->second);
    const auto each = internal::ParseNumber<std::uint16_t>(clients.substr(0, clients.size() - 1));
    if (count.has_value() && each.has_value()) {
      back = {"--clients", std::to_string(std::uint32_t{*count} * *each)};
      words = others;
    }
  }
  for (const auto& [name, value] : values) {
    if (std::ranges::count(kWithMaelstrom, name, &OptionOfMaelstrom::name) > 0)
      back.insert(back.end(), {name, value});
  }
  words.insert(std::ranges::find(words, "--"), back.begin(), back.end());
}

void AddMaelstromOptions(Subcommand& command) {
  command.Group("With --maelstrom");
  for (const auto& [name, help] : kWithMaelstrom)
    command.Add((name == "--workload" ? "-w," : "") + std::string(name), Unread(), help);
}

void SpellTestAsHunt(std::vector<std::string>& words, std::size_t at,
                     const ProgramDescription& program) {
  std::vector<std::string> typed = words;
  // The page of challenge 6c has an en dash.
  for (std::string& word : typed) {
    if (word == "--") break;
    if (constexpr std::string_view kDashes = "\u2013-"; word.starts_with(kDashes))
      word.replace(0, kDashes.size(), "--");
  }
  std::set<std::string> flags = {"--log-stderr", "--log-net-send", "--log-net-recv"};
  for (const CommandDescription& command : program.commands) {
    for (const OptionDescription& option : command.options) {
      if (command.name == "hunt" && !option.takes_value)
        flags.insert(option.names.begin(), option.names.end());
    }
  }
  flags.insert("--serve-repetitions");
  // What is no option is an argument of the node.
  std::vector<std::string> hunt(typed.begin(), typed.begin() + static_cast<std::ptrdiff_t>(at));
  hunt.emplace_back("hunt");
  std::string arguments;
  bool has_ended = false;
  for (std::size_t i = at + 1; i < typed.size(); ++i) {
    const std::string& word = typed[i];
    if (has_ended) {
      arguments +=
          " " + internal::Quoted(word);  // so that it is neither split nor taken for a file
    } else if (!word.starts_with('-')) {
      arguments += " " + word;
    } else if (word == "-h" || word.starts_with("--help")) {
      words = {words[0], "test", word};
      return;
    } else if (has_ended = word == "--"; !has_ended) {
      hunt.push_back(word);
      if (!flags.contains(word) && word.find('=') == std::string::npos && i + 1 < typed.size())
        hunt.push_back(typed[++i]);
    }
  }
  MaelstromOptions given = MaelstromOptions::TakeFrom(hunt);
  if (given.command.empty()) return;
  given.values.insert({{"--workload", "lin-kv"}, {"--nemesis", "none"}, {"--time-limit", "60"}});
  if (!HasOption(hunt, "--runs") && !HasOption(hunt, "--for") && !HasOption(hunt, "--timeout"))
    hunt.insert(hunt.end(), {"--for", given.values["--time-limit"] + "s"});
  std::error_code error;
  if (!arguments.empty() && given.command.find(' ') != std::string::npos &&
      std::filesystem::is_regular_file(given.command, error))
    given.command = internal::Quoted(given.command);
  hunt.insert(hunt.end(), {given.option, given.command + arguments});
  for (const auto& [name, value] : given.values) hunt.insert(hunt.end(), {name, value});
  // TakeFrom() gives the note again.
  for (const std::string& note : given.notes) hunt.push_back(note.substr(0, note.find(' ')) + "=1");
  words = hunt;
}

// It gives the help and the errors. SpellTestAsHunt() has taken all other cases.
CommandWork TestCommand(Subcommand& command, const CommandContext&) {
  command.AddExample("-w broadcast --bin ./node --node-count 25 --time-limit 20 --rate 100",
                     "One run with that load, then others with varied faults, for 20 s in all");
  command.AddExample("-w echo --bin ./node --runs 50 --seed 1 -o found",
                     "It takes the options of `hunt` too");
  command
      .Add("--bin", Unread(), "The node's program. Arguments that are not options are passed to it")
      .Required();
  command.Add("--concurrency", Unread(),
              "Clients, such as 4, or 2n for two per node. Default: 1n in the first run");
  command.Add(std::string(kNodeList.name), Unread(), kNodeList.help);
  for (const auto& [name, help] : kWithoutUnits) command.Add(std::string(name), Unread(), help);
  AddMaelstromOptions(command);
  return {.run = [] {
    return RefuseInput(absl::InvalidArgumentError("--bin: this program cannot run a node"));
  }};
}

}  // namespace stampede
