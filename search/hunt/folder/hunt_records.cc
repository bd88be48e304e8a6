#include "stampede/hunt/folder/hunt_records.h"

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <set>
#include <string_view>
#include <system_error>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "stampede/core/hash.h"
#include "stampede/core/process/folders.h"
#include "stampede/core/process/system_call.h"
#include "stampede/hunt/files/json_text.h"
#include "stampede/hunt/files/report_folder.h"
#include "stampede/hunt/folder/upgrade.h"
#include "stampede/replay/shrink/reduce/step_reducer.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede {
namespace {

namespace fs = std::filesystem;

absl::StatusOr<HuntDescription> ReadDescription(const std::string& file) {
  const auto json = internal::ReadJsonFile(file);
  if (!json.ok()) return json.status();
  HuntDescription hunt;
  // Check the version first, since a later version has other keys.
  if (json->is_object() && json->contains("version")) {
    const auto status = FromJson((*json)["version"], hunt.version, "/version");
    if (!status.ok()) return internal::InFile(file, status);
  }
  if (hunt.version > HuntDescription::kVersion) {
    return absl::InvalidArgumentError(file + ": it has format version " +
                                      std::to_string(hunt.version) + "; this program reads " +
                                      std::to_string(HuntDescription::kVersion));
  }
  if (auto status = FromJson(*json, hunt); !status.ok()) return internal::InFile(file, status);
  if (hunt.runs.from > hunt.runs.to) {
    return absl::InvalidArgumentError(file + ": /runs: they end before they begin");
  }
  if (hunt.shard.has_value() && hunt.shard->index >= hunt.shard->count) {
    return absl::InvalidArgumentError(file + ": /shard: there is no such shard");
  }
  return hunt;
}

// The file's last complete line, or "". Fails if the line is longer than 64 MiB. Reads from the end
// of the file, because a merge may do this for ten thousand shards.
absl::StatusOr<std::string> LatestLine(const std::string& file) {
  constexpr std::streamoff kLongest = std::streamoff{1} << 26;
  errno = 0;
  std::ifstream in(file, std::ios::binary | std::ios::ate);
  if (!in && errno == ENOENT) return "";
  const std::streamoff size = in ? std::streamoff{in.tellg()} : -1;
  if (size < 0) return internal::SystemError(file + ": cannot read it");
  std::string tail;
  for (std::streamoff most = std::streamoff{1} << 14; most <= kLongest; most *= 4) {
    const std::streamoff part = std::min(most, size);
    tail.resize(static_cast<std::size_t>(part));
    in.seekg(size - part);
    in.read(tail.data(), part);
    const std::size_t end = tail.rfind('\n');
    const std::size_t before =
        end == std::string::npos || end == 0 ? std::string::npos : tail.rfind('\n', end - 1);
    if (end != std::string::npos && before != std::string::npos) {
      return tail.substr(before + 1, end - before - 1);
    }
    if (part == size) return end == std::string::npos ? "" : tail.substr(0, end);
  }
  return absl::InvalidArgumentError(file + ": a line is longer than 64 MiB");
}

absl::StatusOr<HuntState> ReadState(const std::string& file) {
  const auto line = LatestLine(file);
  if (!line.ok()) return line.status();
  if (line->empty()) return HuntState();
  const auto json = ParseJson(*line);
  auto state = json.ok() ? StateFromJson(*json) : json.status();
  if (!state.ok()) return internal::InFile(file, state.status());
  return state;
}

absl::StatusOr<RecordedFinding> ReadFinding(std::string_view line) {
  const auto json = ParseJson(line);
  if (!json.ok()) return json.status();
  RecordedFinding finding;
  if (auto status = FromJson(*json, finding); !status.ok()) return status;
  if (finding.outcome.has_value() && !finding.outcome->violation.has_value()) {
    return absl::InvalidArgumentError("a finding without a violation");
  }
  return finding;
}

// Whether the finding's run number, run seed and replay options fit this hunt.
bool IsOf(const HuntDescription& hunt, const RecordedFinding& finding) {
  const RunRange part = hunt.part();
  if (finding.run < part.from || finding.run >= part.to) return false;
  const Strategy named = StrategyOf(finding.run_seed, std::nullopt);
  // Strategies and shared starts depend on the build, so only the other bits must match.
  const auto differs = [&](std::uint64_t seed) {
    return ((finding.run_seed ^ seed) & ~kStartBits) != 0;
  };
  if (differs(SeedNaming(named, RunSeed(hunt.hunt_seed, finding.run, named))) &&
      differs(RunSeed(hunt.hunt_seed, finding.run)) &&
      differs(RunSeed(hunt.hunt_seed, finding.run, Strategy::kBranches))) {
    return false;
  }
  const std::string seed = " replay " + std::to_string(finding.run_seed);
  const std::size_t at = finding.replay_command.find(seed);
  if (at == std::string::npos) return true;  // the command is another program's
  absl::string_view options = absl::string_view(finding.replay_command).substr(at + seed.size());
  // A merge rebuilds the command: it may name the program, and ends with the finding's limits.
  for (const std::string& program : {" --protocol " + hunt.protocol, std::string(" --node COMMAND"),
                                     std::string(" --cluster FILE")})
    absl::ConsumePrefix(&options, program);
  absl::ConsumeSuffix(&options, internal::AsArguments(finding.limits));
  return options == (hunt.options.empty() ? "" : " " + hunt.options);
}

// Reads the findings, and adds each kind of problem to the damage once. Returns the number of
// lines, or nullopt if one is unreadable.
std::optional<std::uint64_t> ReadFindings(const std::string& file, HuntFolderContents& contents) {
  std::vector<std::string>& damage = contents.damage;
  std::error_code error;
  const auto text = fs::exists(file, error) ? ReadFile(file) : std::string();
  if (!text.ok()) {
    damage.emplace_back(internal::InFile(file, text.status()).message());
    return std::nullopt;
  }
  std::map<std::pair<std::uint64_t, bool>, RecordedFinding> by_run;
  std::uint64_t read = 0;
  std::uint64_t foreign = 0;
  absl::Status unread;
  for (const std::string_view line : WholeLines(*text)) {
    auto finding = ReadFinding(line);
    if (!finding.ok()) {
      if (unread.ok()) unread = internal::InFile(file, finding.status());
      continue;
    }
    ++read;
    foreign += IsOf(contents.hunt, *finding) ? 0 : 1;
    const std::pair key(finding->run, finding->nondeterminism.has_value());
    by_run[key] = *std::move(finding);
  }
  if (!unread.ok()) damage.emplace_back(unread.message());
  if (foreign > 0) {
    damage.push_back(file + ": " + std::to_string(foreign) + " of its " + std::to_string(read) +
                     " findings belong to a different hunt than " + kHuntFile);
  }
  for (auto& [run, finding] : by_run) contents.findings.push_back(std::move(finding));
  return unread.ok() ? std::optional(read) : std::nullopt;
}

// Reads a group's folder. Returns nullopt if the folder is not a group's.
absl::StatusOr<std::optional<RecordedGroup>> ReadGroup(const std::string& folder) {
  const std::string file = folder + "/" + kGroupFile;
  std::error_code error;
  if (!fs::exists(file, error)) {
    const std::string report = folder + "/" + kStoryName + ".txt";
    if (!fs::exists(folder + "/" + kReportFile, error) && !fs::exists(report, error)) {
      return std::nullopt;
    }
    return absl::InvalidArgumentError(file + ": it is missing from the directory of its group");
  }
  auto group = internal::ReadValueFile<RecordedGroup>(file);
  // Take the id from the folder's name, so that the file cannot point elsewhere.
  if (group.ok()) group->id = fs::path(folder).filename().string();
  return group;
}

// The groups, sorted by run. Calls `failed` for each group that cannot be read.
std::vector<RecordedGroup> GroupsIn(const std::string& folder,
                                    const std::function<void(const absl::Status&)>& failed) {
  std::vector<RecordedGroup> groups;
  std::error_code error;
  for (const std::string& name : internal::NamesIn(folder, error)) {
    if (name.starts_with(".")) continue;
    auto group = ReadGroup(folder + "/" + name);
    if (!group.ok()) {
      failed(group.status());
    } else if (group->has_value()) {
      groups.push_back(**std::move(group));
    }
  }
  if (error) {
    failed(absl::InvalidArgumentError(folder + ": cannot read it: " + error.message()));
  }
  std::sort(groups.begin(), groups.end(),
            [](const RecordedGroup& a, const RecordedGroup& b) { return a.run < b.run; });
  return groups;
}

// Adds the damage that a merge recorded about its input folders.
void ReadMergedDamage(const std::string& file, std::vector<std::string>& damage) {
  const auto json = internal::ReadJsonFile(file);
  std::vector<std::string> before;
  absl::Status status = json.status();
  if (status.ok() && json->contains("damaged")) {
    status = internal::InFile(file, FromJson((*json)["damaged"], before));
  }
  if (!status.ok()) before = {std::string(status.message())};
  damage.insert(damage.end(), before.begin(), before.end());
}

}  // namespace

std::vector<std::string_view> WholeLines(std::string_view text) {
  std::vector<std::string_view> lines;
  for (std::size_t end = 0; (end = text.find('\n')) != std::string_view::npos;) {
    if (end > 0) lines.push_back(text.substr(0, end));
    text.remove_prefix(end + 1);
  }
  return lines;
}

RecordedFinding Record(const Finding& finding, std::string replay_command) {
  const Violation& violation = *finding.outcome.violation;
  return {finding.run,       finding.outcome.seed,      violation.invariant, SignatureOf(violation),
          violation.summary, std::move(replay_command), finding.outcome,     {}};
}

RecordedFinding Record(const Nondeterminism& found, std::string replay_command) {
  return {found.run,
          found.run_seed,
          "determinism",
          "",
          "the run gave a different result when repeated",
          std::move(replay_command),
          {},
          found};
}

RecordedGroup Record(const FindingReport& report) {
  RecordedGroup group;
  group.id = GroupId(report.signature);
  group.signature = report.signature;
  group.provisional = report.provisional;
  group.invariant = report.outcome.violation->invariant;
  group.summary = report.shown_violation().summary;
  group.run = report.run.value_or(0);
  group.run_seed = report.outcome.seed;
  group.actions = report.size();
  if (report.scenario_violation.has_value()) group.steps = report.scenario_violation->step;
  return group;
}

bool IsShorter(const RecordedGroup& a, const RecordedGroup& b) {
  // Shrinking that was cut short may have fewer steps, and hundreds of actions.
  if (a.run == b.run && a.provisional != b.provisional) return b.provisional;
  // A report that was not shrunk is the longest, and one of unknown length comes next.
  const auto key = [](const RecordedGroup& each) {
    return std::tuple(each.actions == 0, each.steps == 0, each.steps, each.actions, each.run);
  };
  return key(a) < key(b);
}

absl::StatusOr<FindingReport> ReadReportFile(const std::string& file) {
  auto json = internal::ReadJsonFile(file);
  if (!json.ok()) return json.status();
  internal::UpgradeReport(*json);
  FindingReport report;
  if (auto status = FromJson(*json, report); !status.ok()) return internal::InFile(file, status);
  if (!report.outcome.violation.has_value()) {
    return absl::InvalidArgumentError(file + ": a report without a violation");
  }
  // Look for the files in the report's folder, whatever paths the report gives.
  for (std::string* beside : {&report.trace_file, &report.scenario_file, &report.page_file}) {
    if (!beside->empty()) *beside = fs::path(file).replace_filename(fs::path(*beside).filename());
  }
  return report;
}

bool HoldsHunt(const std::string& path) {
  std::error_code error;
  return fs::exists(path + "/" + kHuntFile, error);
}

bool IsMerged(const std::string& path) {
  std::error_code error;
  return fs::exists(path + "/" + kMergedFile, error);
}

bool MayHoldHunt(const std::string& path) {
  std::error_code error;
  for (const char* name : {kHuntFile, kProgressFile, kFindingsFile, kMergedFile}) {
    if (fs::exists(fs::symlink_status(path + "/" + name, error))) return true;
  }
  const fs::directory_iterator entries(path, error);
  return error && error != std::errc::no_such_file_or_directory;
}

std::string HuntId(const HuntDescription& hunt, bool merged) {
  std::string text = hunt.protocol + "\n" + hunt.options + "\n" + std::to_string(hunt.hunt_seed) +
                     "\n" + ShowRange(hunt.runs);
  if (hunt.shard.has_value()) {
    text += "\n" + std::to_string(hunt.shard->index) + "/" + std::to_string(hunt.shard->count);
  }
  return (merged ? "merged-" : "") + GroupId(text);
}

absl::Status CheckHuntFolder(const std::string& path) {
  for (const char* name :
       {kHuntFile, kProgressFile, kFindingsFile, kMergedFile, kLockFile, kGroupsFolder}) {
    if (auto status = internal::RefuseLinks(path + "/" + name); !status.ok()) return status;
  }
  return absl::OkStatus();
}

absl::StatusOr<HuntFolderContents> ReadHuntFolder(const std::string& path, bool with_stories) {
  if (auto status = CheckHuntFolder(path); !status.ok()) return status;
  if (!HoldsHunt(path)) {
    return absl::NotFoundError(
        path + (MayHoldHunt(path) ? ": its " + std::string(kHuntFile) +
                                        " is missing: copy the whole directory again"
                                  : ": there is no hunt in it: no " + std::string(kHuntFile)));
  }
  HuntFolderContents contents;
  contents.path = path;
  auto hunt = ReadDescription(path + "/" + kHuntFile);
  if (!hunt.ok()) return hunt.status();
  contents.hunt = *std::move(hunt);
  const auto damaged = [&contents](const absl::Status& status) {
    contents.damage.emplace_back(status.message());
  };
  // Read the findings last: a running hunt writes a finding before its group and before the
  // progress that counts it.
  const std::string progress = path + "/" + kProgressFile;
  auto state = ReadState(progress);
  if (state.ok()) {
    contents.state = *std::move(state);
  } else {
    damaged(state.status());
  }
  const bool merged = IsMerged(path);
  const std::string& id = contents.state.hunt;
  if (!id.empty() && id != HuntId(contents.hunt, merged)) {
    damaged(absl::InvalidArgumentError(
        progress + (!merged && id == HuntId(contents.hunt, true)
                        ? ": it comes from a merge, but there is no " + std::string(kMergedFile)
                        : ": it belongs to a different hunt than " + std::string(kHuntFile))));
  }
  contents.groups = GroupsIn(path + "/" + kGroupsFolder, damaged);
  const std::string findings = path + "/" + kFindingsFile;
  const std::optional<std::uint64_t> lines = ReadFindings(findings, contents);
  internal::Upgrade(contents);
  if (const std::uint64_t known = contents.state.recorded; lines.has_value() && *lines < known) {
    contents.damage.push_back(absl::StrCat(findings, ": ", known - *lines, " of ", known,
                                           " findings are missing, according to ", kProgressFile,
                                           ": copy the whole directory again"));
  }
  std::set<std::uint64_t> found;
  for (const RecordedFinding& finding : contents.findings) found.insert(finding.run);
  for (const RecordedGroup& group : contents.groups) {
    const std::string folder = path + "/" + kGroupsFolder + "/" + group.id;
    if (!found.contains(group.run)) {
      damaged(absl::InvalidArgumentError(folder + ": it belongs to run " +
                                         std::to_string(group.run) + ", which " + kFindingsFile +
                                         " does not have"));
    }
    if (!with_stories) continue;
    auto report = ReadReportFile(folder + "/" + kReportFile);
    if (report.ok()) {
      contents.stories.emplace_back(group, *std::move(report));
    } else {
      damaged(report.status());
    }
  }
  if (merged) ReadMergedDamage(path + "/" + kMergedFile, contents.damage);
  return contents;
}

}  // namespace stampede
