#include "stampede/cli/internal/choices.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <sstream>
#include <tuple>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "stampede/cli/internal/start_file.h"
#include "stampede/cli/internal/text.h"
#include "stampede/core/text/node_language.h"
#include "stampede/core/text/number_text.h"
#include "stampede/core/text/suggest.h"
#include "stampede/core/text/time_text.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/runs/profiles.h"

namespace stampede {
namespace {

absl::StatusOr<std::vector<Guarantee>> ParseGuarantees(const std::vector<std::string>& lists) {
  std::vector<Guarantee> all;
  for (const std::string& name : Words(lists)) {
    const std::optional<Guarantee> one = ParseEnum<Guarantee>(name);
    if (!one.has_value()) {
      return absl::InvalidArgumentError("there is no guarantee '" + name.substr(0, 64) + "'" +
                                        Suggestion(name, EnumNames(Guarantee())));
    }
    all.push_back(*one);
  }
  return all;
}

std::vector<std::string> StrategyNames() {
  std::vector<std::string> names(kStrategyCount);
  for (std::size_t i = 0; i < names.size(); ++i) names[i] = DisplayName(static_cast<Strategy>(i));
  return names;
}

// The options that reproduce `profile`: "" or " --...". Avoids --profile, whose file may change.
std::string OptionsOf(const Profile& profile) {
  std::string options;
  const FaultChoice& choice = profile.faults;
  const std::vector<FaultKind> drawn = OtherFaultKinds(choice.off);
  if (drawn.size() < choice.off.size()) {
    options += " --faults " + ShowFaultKinds(drawn);
  } else if (!choice.off.empty()) {
    options += " --no-faults " + ShowFaultKinds(choice.off);
  }
  if (!choice.rates.empty()) options += " --fault-rate " + ShowFaultRates(choice.rates);
  if (profile.latency.has_value()) options += " --latency " + ShowLatency(*profile.latency);
  const ClockBounds usual;
  const ClockBounds& clocks = choice.clocks;
  if (clocks.drift_per_million != usual.drift_per_million) {
    options += " --clock-drift " + ShowDrift(clocks.drift_per_million);
  }
  if (clocks.jump != usual.jump) options += " --clock-jump " + ShowDuration(clocks.jump);
  if (clocks.offset != usual.offset) options += " --clock-offset " + ShowDuration(clocks.offset);
  if (profile.ordered) options += " --ordered";
  return options;
}

// The options that reproduce all choices except the protocol.
std::string OptionsOf(const RunChoices& choices) {
  const RunChoices usual;
  std::string options;
  if (choices.exact_replicas || choices.replicas != usual.replicas)
    options += " --replicas " + absl::StrJoin(choices.replicas, ",");
  if (!choices.groups.empty())
    options += " --groups " + absl::StrJoin(choices.groups, ",", absl::PairFormatter("="));
  if (choices.clients != usual.clients)
    options += " --clients " + absl::StrJoin(choices.clients, ",");
  if (choices.exact_events || choices.fault_events != usual.fault_events) {
    options += " --events " + std::to_string(choices.fault_events);
  }
  if (!choices.defect.empty()) options += " --defect " + choices.defect;
  if (choices.sabotage != usual.sabotage) {
    options += " --saboteur " + std::string(EnumName(choices.sabotage));
  }
  for (const auto& [name, value] : choices.settings) {
    options += " --set " + ShellWord(name + "=" + value);
  }
  for (const std::string& name : choices.disable) {
    options += " --disable " + ShellWord(name);
  }
  for (const Guarantee one : choices.guarantees)
    options += " --guarantees " + std::string(EnumName(one));
  for (const Guarantee one : choices.waives) options += " --waive " + std::string(EnumName(one));
  if (choices.beyond_fault_model) options += " --beyond-fault-model";
  if (choices.guess_roles) options += " --guess-roles";
  if (!choices.knobs.empty()) options += " --knobs " + absl::StrJoin(choices.knobs, ",");
  if (!choices.no_knobs.empty()) options += " --no-knobs " + absl::StrJoin(choices.no_knobs, ",");
  if (choices.strategy != usual.strategy) {
    options += " --strategy " +
               std::string(choices.strategy.has_value() ? EnumName(*choices.strategy) : kPortfolio);
  }
  if (choices.workload.mix != WorkloadChoice::Mix::kAsDeclared) {
    options += " --mix " + ShowMix(choices.workload);
  }
  if (choices.workload.per_second != 0) {
    options += " --rate " + std::to_string(choices.workload.per_second) + "/s";
  }
  if (choices.workload.outstanding != 0) {
    options += " --outstanding " + std::to_string(choices.workload.outstanding);
  }
  return options + OptionsOf(choices.profile);
}

// Parses "3/10". Shards are counted from 0.
absl::StatusOr<Shard> ParseShard(std::string_view text) {
  const std::size_t slash = text.find('/');
  Shard shard;
  if (slash == std::string_view::npos ||
      !internal::ParseNumber(text.substr(0, slash), shard.index) ||
      !internal::ParseNumber(text.substr(slash + 1), shard.count)) {
    return absl::InvalidArgumentError("--shard: '" + std::string(text) +
                                      "' is not of the form I/N, such as 0/10");
  }
  if (shard.index < shard.count) return shard;
  return absl::InvalidArgumentError(
      "--shard: with " + std::to_string(shard.count) + " shards, the last one is number " +
      std::to_string(shard.count == 0 ? 0 : shard.count - 1) + ": they are counted from 0");
}

// Parses a shard's index and count as a scheduler sets them. `first` is the lowest index.
absl::StatusOr<Shard> ShardOf(const std::string& source, const char* index, const char* count,
                              const char* first) {
  Shard shard;
  std::uint64_t from = 0;
  if (!internal::ParseNumber(index, shard.index) || !internal::ParseNumber(count, shard.count) ||
      !internal::ParseNumber(first, from) || shard.index < from ||
      shard.index - from >= shard.count) {
    return absl::InvalidArgumentError("--shard-from-env: " + source + " say shard '" + index +
                                      "' of '" + count + "', counted from '" + first +
                                      "': there is no such shard");
  }
  shard.index -= from;
  return shard;
}

}  // namespace

std::vector<std::string> Words(const std::vector<std::string>& lists) {
  std::vector<std::string> words;
  for (const std::string& list : lists) {
    std::istringstream in(list);
    for (std::string word; std::getline(in, word, ',');) words.push_back(word);
  }
  return words;
}

ValuesByProtocol DefectNames(const ProtocolRegistry& protocols) {
  ValuesByProtocol names;
  for (const auto& protocol : protocols.protocols()) {
    std::vector<std::string>& its = names[std::string(protocol->name())];
    for (const DefectInfo& defect : protocol->defects()) its.emplace_back(defect.name);
  }
  return names;
}

absl::Status CheckWhoseDefect(const std::string& defect, const ProtocolDriver& protocol,
                              const ProtocolRegistry& protocols) {
  std::vector<std::string> owners;
  for (const auto& [name, defects] : DefectNames(protocols)) {
    if (std::ranges::find(defects, defect) != defects.end()) owners.push_back(name);
  }
  if (owners.empty() || std::ranges::find(owners, protocol.name()) != owners.end())
    return absl::OkStatus();
  return absl::InvalidArgumentError(
      "'" + defect + "' is a defect of " + absl::StrJoin(owners, " and ") + ", not of " +
      std::string(protocol.name()) + ": add --protocol " + owners.front());
}

absl::StatusOr<std::vector<std::pair<std::string, std::string>>> ParseSettings(
    const std::vector<std::string>& typed, const ProtocolDriver& protocol) {
  const std::vector<SettingInfo> known = protocol.settings();
  std::vector<std::pair<std::string, std::string>> settings;
  for (const std::string& list : typed) {
    if (list.find('=') == std::string::npos) {
      return absl::InvalidArgumentError("--set: '" + list + "' is not of the form NAME=VALUE");
    }
    bool is_first = true;
    for (const absl::string_view piece : absl::StrSplit(list, ',')) {
      const std::pair<std::string, std::string> pair =
          absl::StrSplit(piece, absl::MaxSplits('=', 1));
      // A value may have commas too.
      const bool is_setting =
          absl::StrContains(piece, '=') &&
          std::ranges::find(known, pair.first, &SettingInfo::name) != known.end();
      if (std::exchange(is_first, false) || is_setting) {
        settings.push_back(pair);
      } else {
        settings.back().second += "," + std::string(piece);
      }
    }
  }
  return settings;
}

std::string ChosenRuns::ReplayArguments(std::uint64_t run_seed) const {
  return "replay " + std::to_string(run_seed) + command_options;
}

absl::Status WriteHistory(const std::string& history, const ProtocolDriver& protocol,
                          const std::string& path) {
  if (!history.empty()) return WriteFile(path, history);
  return absl::InvalidArgumentError(
      "--history: " + std::string(protocol.name()) +
      internal::Hint(" does not define how to write its operations to a history: it needs a "
                     "HistoryOf, see invariants/linearizability/history_of.h",
                     " has no history that `check` could read: see {workload}"));
}

void ChoiceOptions::AddProfile(Subcommand& command, const Program& program) {
  command.Group("Faults");
  command.Add("--profile", profile_,
              "A set of faults and latencies: lan, wan, flaky-disk, chaos, or a file. The options "
              "below override it");
  command.Add("--faults", faults_,
              "Inject only these fault types, such as drop,crash, see `" +
                  program.Typed("list faults") + "`; or none");
  command.Add("--no-faults", no_faults_,
              "Inject all fault types except these. A family stands for several: lasting, disk, "
              "clock or store");
  command.Add(
      "--fault-rate", fault_rates_,
      "Inject this fault type at this rate in every run, such as drop=0.02; may be repeated");
  command.Add("--latency", latency_,
              "Message latency, such as 1ms..50ms. Default: random for each run");
  command.Add("--clock-drift", clock_drift_,
              "Maximum clock drift, fast or slow, such as 0.02%. Default: 100%");
  command.Add("--clock-jump", clock_jump_,
              "Maximum clock jump, forward or backward, such as 50ms. Default: 400ms");
  command.Add("--clock-offset", clock_offset_,
              "Maximum initial clock offset, such as 10ms. Default: 1s");
  command.AddFlag("--ordered", ordered_,
                  "Messages between two nodes keep their order, and none is lost until the "
                  "connection breaks, as over TCP");
}

void ChoiceOptions::ParseFaults(FaultChoice& choice, OptionErrors& errors) const {
  // The values of a repeated option are combined.
  if (!faults_.empty()) {
    const auto kinds = errors.Take(ParseFaultKinds(absl::StrJoin(faults_, ",")), "--faults");
    choice.rates.clear();  // discard the profile's rates
    choice.DrawOnly(kinds);
  }
  std::vector<FaultKind> off;
  if (!no_faults_.empty()) {
    off = errors.Take(ParseFaultKinds(absl::StrJoin(no_faults_, ",")), "--no-faults");
    choice.SwitchOff(off);
  }
  if (fault_rates_.empty()) return;
  const auto rates = errors.Take(ParseFaultRates(absl::StrJoin(fault_rates_, ",")), "--fault-rate");
  for (const FaultRate& rate : rates) {
    errors.RefuseIf(
        std::find(off.begin(), off.end(), rate.kind) != off.end(),
        "--fault-rate: " + std::string(EnumName(rate.kind)) + " is switched off by --no-faults");
    choice.SetRate(rate);
  }
}

Profile ChoiceOptions::ParseProfile(OptionErrors& errors) const {
  Profile profile;
  if (!profile_.empty()) profile = errors.Take(FindProfile(profile_), "--profile").profile;
  ParseFaults(profile.faults, errors);
  errors.Note(Validate(profile.faults), "--fault-rate");
  if (!latency_.empty()) profile.latency = errors.Take(ParseLatency(latency_), "--latency");
  ClockBounds& clocks = profile.faults.clocks;
  if (!clock_drift_.empty()) {
    clocks.drift_per_million = errors.Take(ParseDrift(clock_drift_), "--clock-drift");
  }
  for (const auto& [option, text, span] :
       {std::tuple("--clock-jump", &clock_jump_, &clocks.jump),
        std::tuple("--clock-offset", &clock_offset_, &clocks.offset)}) {
    if (text->empty()) continue;
    const auto parsed = ParseDuration(*text);
    errors.RefuseIf(!parsed.has_value(), std::string(option) + ": '" + *text +
                                             "' is not a duration such as 50ms, 2s or 3h");
    *span = parsed.value_or(*span);
  }
  profile.ordered |= ordered_;
  return profile;
}

ChoiceOptions::ChoiceOptions(const ProtocolRegistry& protocols) : protocols_(protocols) {}

void ChoiceOptions::AddTo(Subcommand& command, const Program& program,
                          const std::string& protocol_option, std::string_view protocol_help) {
  AddWithoutDefect(command, program, protocol_option, protocol_help);
  command.Group("The protocol");
  command.Add("--from", from_,
              "Start each run with this scenario or trace, up to where its faults heal. Also takes "
              "the record directories of a real cluster");
  command.Add("--defect", defect_, "Plant this defect, see `" + program.Typed("list defects") + "`")
      .OffersByProtocol(DefectNames(protocols_));
  constexpr auto kSaboteurs = EnumNames(Sabotage());
  command
      .Add("--saboteur", saboteur_,
           "Inject this generic bug from outside the protocol, as `hunt --sabotage` does")
      .OneOf({kSaboteurs.begin() + 1, kSaboteurs.end()});
}

void ChoiceOptions::AddWithoutDefect(Subcommand& command, const Program& program,
                                     const std::string& protocol_option,
                                     std::string_view protocol_help) {
  std::vector<std::string> names;
  ValuesByProtocol settings;
  ValuesByProtocol invariants;
  ValuesByProtocol knobs;
  for (const auto& protocol : protocols_.protocols()) {
    const std::string& name = names.emplace_back(protocol->name());
    for (const SettingInfo& setting : protocol->settings())
      settings[name].push_back(setting.name + "=");
    for (const InvariantInfo& invariant : protocol->invariants())
      invariants[name].emplace_back(invariant.name);
    knobs[name] = {"all"};
    for (const std::string_view knob : protocol->knobs()) knobs[name].emplace_back(knob);
  }
  command.Group("The protocol");
  protocol_ = protocols_.default_protocol().name();  // Add() keeps it for help and completion
  command.Add(protocol_option, protocol_, protocol_help).Offers(names);
  protocol_.clear();
  command.Add("--replicas", replicas_,
              "Number of replicas, such as 5, 3,5,7 or 3..7; each run picks one. Default: 3,5,7, "
              "which the protocol may vary. With a layout: the total of all groups");
  command.Add("--groups", groups_,
              "Group sizes in a layout, such as shard=3 or shard0=3,shard1=5. Default: random for "
              "each run");
  command
      .Add("--set", settings_,
           "Set a protocol setting, see `" + program.Typed("list settings") + "`; may be repeated")
      .OffersByProtocol(settings);
  command
      .Add("--disable", choices_.disable,
           "Do not check this invariant, see `" + program.Typed("list invariants") +
               "`; may be repeated")
      .OffersByProtocol(invariants);
  constexpr auto kGuarantees = EnumNames(Guarantee());
  command
      .Add("--guarantees", guarantees_,
           "Fail if one of these guarantees is violated, such as a,b, as if the program declared "
           "them")
      .Offers({kGuarantees.begin(), kGuarantees.end()});
  command
      .Add("--waive", waives_,
           "Do not check these guarantees, such as a,b, as if the program waived them")
      .Offers({kGuarantees.begin(), kGuarantees.end()});
  command
      .Add("--knobs", knobs_,
           "Knobs that are on in every run, such as a,b, or all. The others are chosen at random")
      .OffersByProtocol(knobs);
  command.Add("--no-knobs", no_knobs_, "Knobs that are off in every run, such as a,b, or all")
      .OffersByProtocol(knobs);
  AddLoad(command);
  AddProfile(command, program);
  command.AddFlag("--beyond-fault-model", choices_.beyond_fault_model,
                  "Let disks also lose or corrupt synced data; check only the invariants that the "
                  "protocol still guarantees then");
  command.Add("--events", events_,
              "Heal all faults after N steps, except permanent ones. Default: 2000, and fewer in "
              "the safety-only runs of some strategies");
  const std::vector<std::string> strategies = StrategyNames();
  command
      .Add("--strategy", strategy_,
           "How a run chooses its faults: " + absl::StrJoin(strategies, ", ") + ", or " +
               std::string(kPortfolio) + ", a mix of all")
      .Offers(strategies);
  command.AddFlag("--guess-roles", choices_.guess_roles,
                  "Make strategies guess the leader, as they do if nodes do not report it");
}

void ChoiceOptions::AddLoad(Subcommand& command) {
  command.Group("Clients");
  command.Add("--clients", clients_, "Number of clients, such as 2 or 1..4; each run picks one");
  command.Add(
      "--mix", mix_,
      "The mix of operation types: drawn (random for each run), or weights such as get=3,put=1");
  command.Add("--rate", rate_,
              "Request rate of each client, such as 100/s. Default: a client pauses, sends a "
              "request and waits for the response");
  command.Add(
      "--outstanding", outstanding_,
      "Concurrent operations per client, up to the protocol's limit. Default: random for each run");
}

absl::StatusOr<RunChoices> ChoiceOptions::Parse() const {
  OptionErrors errors;
  RunChoices choices = choices_;
  choices.fault_events = events_.value_or(choices.fault_events);
  choices.exact_events = events_.has_value();
  choices.exact_replicas = !replicas_.empty();
  if (choices.exact_replicas) choices.replicas = errors.Take(ParseNumbers(replicas_), "--replicas");
  for (const std::string& word : Words({groups_})) {
    const std::pair<std::string, std::string> pair = absl::StrSplit(word, absl::MaxSplits('=', 1));
    const auto size = internal::ParseNumber<std::uint64_t>(pair.second);
    errors.RefuseIf(!size.has_value(),
                    "--groups: '" + word.substr(0, 64) + "' is not of the form GROUP=SIZE");
    choices.groups.emplace_back(pair.first, size.value_or(0));
  }
  choices.clients = errors.Take(ParseNumbers(clients_), "--clients");
  if (const auto protocol = FindProtocol(); protocol.ok()) {
    choices.settings = errors.Take(ParseSettings(settings_, **protocol));
  }
  choices.sabotage = ParseEnum<Sabotage>(saboteur_).value_or(Sabotage::kNone);
  choices.guarantees = errors.Take(ParseGuarantees(guarantees_), "--guarantees");
  choices.waives = errors.Take(ParseGuarantees(waives_), "--waive");
  choices.knobs = Words(knobs_);
  choices.no_knobs = Words(no_knobs_);
  if (!mix_.empty()) choices.workload = errors.Take(ParseMix(mix_), "--mix");
  if (!rate_.empty()) choices.workload.per_second = errors.Take(ParsePerSecond(rate_), "--rate");
  const std::uint64_t outstanding = outstanding_.value_or(0);
  choices.workload.outstanding = static_cast<std::uint16_t>(outstanding);
  // Only overflow is rejected here. The protocol's own limit is checked later.
  errors.RefuseIf(choices.workload.outstanding != outstanding,
                  "--outstanding: a client cannot have " + std::to_string(outstanding) +
                      " concurrent operations");
  choices.profile = ParseProfile(errors);
  choices.strategy = ParseStrategy(strategy_);
  errors.RefuseIf(!choices.strategy.has_value() && strategy_ != kPortfolio,
                  "--strategy: there is no strategy '" + strategy_.substr(0, 64) + "'" +
                      Suggestion(strategy_, StrategyNames()));
  if (!errors.first().ok()) return errors.first();
  return choices;
}

// A file may stand where the protocol's name does.
std::vector<std::string> ChoiceOptions::StartFiles() const {
  std::vector<std::string> files = from_;
  std::error_code ignored;
  const bool is_file = protocol_.find_first_of("./") != std::string::npos ||
                       std::filesystem::exists(protocol_, ignored);
  if (is_file && !FindProtocol().ok()) files.insert(files.begin(), protocol_);
  return files;
}

absl::StatusOr<ChosenRuns> ChoiceOptions::OpenWithDefect(const std::string& defect) const {
  const std::vector<std::string> files = StartFiles();
  auto protocol = FindProtocol();
  if (!protocol.ok() && (files.empty() || files.front() != protocol_)) return protocol.status();
  auto choices = Parse();
  if (!choices.ok()) return choices.status();
  std::string from;
  for (const std::string& file : files) from += " --from " + ShellWord(file);
  const std::string run_options = OptionsOf(*choices) + from;
  choices->defect = defect;
  std::optional<StartFile> start;
  if (!files.empty()) {
    auto read = ReadStartFile(files, protocols_, *choices);
    if (!read.ok()) return read.status();
    start = *std::move(read);
    if (!protocol_.empty() && protocol.ok() && *protocol != &start->runs->protocol()) {
      return absl::InvalidArgumentError(files.front() + " is for " +
                                        std::string(start->runs->protocol().name()) + ", not for " +
                                        protocol_);
    }
    protocol = &start->runs->protocol();
  }
  if (auto status = CheckWhoseDefect(defect, **protocol, protocols_); !status.ok()) return status;
  auto runs = start.has_value() ? std::move(start->runs) : (*protocol)->Open(*choices);
  if (!runs.ok()) return runs.status();
  ChosenRuns chosen;
  chosen.protocol = *protocol;
  chosen.run_options = run_options;
  if (*protocol != &protocols_.default_protocol() && files.empty()) {
    chosen.command_options = " --protocol " + protocol_;
  }
  const std::string options = OptionsOf(*choices) + from;
  chosen.command_options += options;
  chosen.choice_options = options.substr(std::min<std::size_t>(1, options.size()));
  // A family includes types that few systems can have, which is no mistake of the user.
  std::vector<std::string> names =
      absl::StrSplit(absl::StrJoin(faults_, ","), ',', absl::SkipEmpty());
  std::erase_if(names,
                [](const auto& name) { return std::ranges::count(kFaultFamilies, name) > 0; });
  const auto named = ParseFaultKinds(names.empty() ? "none" : absl::StrJoin(names, ","));
  chosen.idle = internal::FindIdleChoices(*choices, **runs, *named);
  chosen.choices = *std::move(choices);
  if (start.has_value()) {
    chosen.choices.defect = start->defect;
    chosen.start = files.front();
    chosen.start_digest = start->digest;
    chosen.start_check = start->check;
    chosen.start_caveats = start->caveats;
    chosen.idle.notes.insert(chosen.idle.notes.end(), start->notes.begin(), start->notes.end());
  }

  chosen.runs = *std::move(runs);
  return chosen;
}

absl::StatusOr<std::optional<ChosenRuns>> ChoiceOptions::OpenForSeeds(
    const std::vector<std::string>& runs) const {
  bool any = false;
  for (const std::string& run : runs) {
    const auto seed = ParseRunSeed(run);
    if (!seed.has_value()) continue;
    if (!seed->ok()) return seed->status();
    any = true;
  }
  if (!any) return std::optional<ChosenRuns>();
  auto chosen = Open();
  if (!chosen.ok()) return chosen.status();
  return std::optional<ChosenRuns>(*std::move(chosen));
}

absl::StatusOr<Shard> ShardFromEnvironment(
    const std::function<const char*(const char*)>& variable) {
  const char* const shards = variable("STAMPEDE_SHARDS");
  if (const char* index = variable("STAMPEDE_SHARD"); index != nullptr && shards != nullptr) {
    return ShardOf("STAMPEDE_SHARD and STAMPEDE_SHARDS", index, shards, "0");
  }
  if (const char* index = variable("SLURM_ARRAY_TASK_ID")) {
    const char* const count = variable("SLURM_ARRAY_TASK_COUNT");
    const char* const first = variable("SLURM_ARRAY_TASK_MIN");
    if (count != nullptr) {
      return ShardOf("SLURM_ARRAY_TASK_ID and SLURM_ARRAY_TASK_COUNT", index, count,
                     first == nullptr ? "0" : first);
    }
  }
  if (const char* index = variable("JOB_COMPLETION_INDEX")) {
    if (shards != nullptr) {
      return ShardOf("JOB_COMPLETION_INDEX and STAMPEDE_SHARDS", index, shards, "0");
    }
    return absl::InvalidArgumentError(
        "--shard-from-env: JOB_COMPLETION_INDEX is set, but the number of shards is not: set "
        "STAMPEDE_SHARDS to the number of completions in the manifest");
  }
  if (const char* index = variable("CI_NODE_INDEX")) {
    if (const char* count = variable("CI_NODE_TOTAL")) {
      return ShardOf("CI_NODE_INDEX and CI_NODE_TOTAL", index, count, "1");
    }
  }
  return absl::InvalidArgumentError(
      "--shard-from-env: no variable says which shard this is: neither STAMPEDE_SHARD and "
      "STAMPEDE_SHARDS nor those of Slurm, Kubernetes or GitLab are set");
}

absl::StatusOr<ChosenRuns> OpenRunsOf(const Program& program, const ProtocolRegistry& protocols,
                                      const std::string& protocol, const std::string& options,
                                      const std::string& defect) {
  Arguments arguments(program, "", "");
  arguments.HasNoCommands();
  Subcommand command = arguments.shared();
  ChoiceOptions choices(protocols);
  choices.AddTo(command, program, "--protocol", "");
  std::vector<std::string> words = SplitShellWords(options);
  words.insert(words.begin(), {program.typed(), "--protocol", protocol});
  std::vector<const char*> pointers(words.size());
  std::ranges::transform(words, pointers.begin(), &std::string::c_str);
  const auto parsed = arguments.Parse(static_cast<int>(pointers.size()), pointers.data());
  if (!parsed.ok()) return parsed.status();
  if (!*parsed) return absl::InvalidArgumentError("they select no runs");
  if (defect.empty()) return choices.Open();
  // For a file to start from, no defect means the file's own.
  const bool has_file = std::ranges::count(words, "--from") > 0;
  return choices.OpenWithDefect(defect == "none" && !has_file ? "" : defect);
}

void ShardOptions::AddTo(Subcommand& command) {
  command.Add("--shard", shard_,
              "Split --runs into N parts and execute part I, counted from 0. All shards need the "
              "same --seed. A shard continues after a violation");
  command.AddFlag("--shard-from-env", from_environment_,
                  "Take the shard from the environment variables of Slurm, Kubernetes or CI");
}

absl::StatusOr<std::optional<Shard>> ShardOptions::Parse() const {
  if (shard_.empty() && !from_environment_) return std::optional<Shard>();
  if (!shard_.empty() && from_environment_) {
    return absl::InvalidArgumentError("--shard and --shard-from-env cannot be combined");
  }
  const auto shard =
      from_environment_ ? ShardFromEnvironment(EnvironmentVariable) : ParseShard(shard_);
  if (!shard.ok()) return shard.status();
  return std::optional<Shard>(*shard);
}

}  // namespace stampede
