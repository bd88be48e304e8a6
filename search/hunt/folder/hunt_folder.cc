#include "stampede/hunt/folder/hunt_folder.h"

#include <algorithm>
#include <filesystem>
#include <string_view>
#include <system_error>

#include "absl/cleanup/cleanup.h"
#include "stampede/core/process/folders.h"
#include "stampede/hunt/files/json_text.h"
#include "stampede/hunt/files/report_folder.h"

namespace stampede {
namespace {

namespace fs = std::filesystem;

// The interval between lines of progress.
constexpr std::chrono::milliseconds kBetweenUpdates{2000};
constexpr std::size_t kMostLines = 64;
constexpr std::string_view kDraft = ".draft-";
constexpr std::string_view kReplaced = ".replaced-";

template <class T>
std::vector<T> UnionOf(const std::vector<T>& a, const std::vector<T>& b) {
  std::set<T> all(a.begin(), a.end());
  all.insert(b.begin(), b.end());
  return {all.begin(), all.end()};
}

}  // namespace

absl::StatusOr<std::unique_ptr<HuntFolder>> HuntFolder::Open(const std::string& path,
                                                             const HuntDescription& hunt,
                                                             const Options& options) {
  if (auto status = internal::MakeFolder(path); !status.ok()) return status;
  auto folder = std::unique_ptr<HuntFolder>(new HuntFolder());
  folder->path_ = path;
  if (auto status = CheckHuntFolder(path); !status.ok()) return status;
  if (auto status = folder->lock_.Take(path); !status.ok()) return status;
  if (auto status = folder->Begin(hunt, options); !status.ok()) return status;
  return folder;
}

absl::Status HuntFolder::Begin(const HuntDescription& hunt, const Options& options) {
  resumed_ = HoldsHunt(path_);
  if (!resumed_) {
    std::error_code error;
    for (const char* name : {kProgressFile, kFindingsFile}) {
      if (!fs::exists(path_ + "/" + name, error)) continue;
      return absl::FailedPreconditionError(path_ + " has a " + name + " and no " + kHuntFile +
                                           ": a hunt needs a new directory");
    }
    before_.path = path_;
    before_.hunt = hunt;
    const auto status = WriteFile(path_ + "/" + kHuntFile, JsonText(ToJson(hunt)));
    // Write a first line now, so that a folder without progress is known to be incomplete.
    HuntState begun;
    begun.time = hunt.began;
    return status.ok() ? Update(begun) : status;
  }
  if (!options.resume) {
    return absl::FailedPreconditionError(
        path_ + " already contains a hunt: use --resume to continue it, or choose a new directory");
  }
  if (IsMerged(path_)) {
    return absl::FailedPreconditionError(path_ +
                                         " is the result of a merge, and the next merge would "
                                         "replace it: execute the missing runs in a new directory");
  }
  if (auto status = Compare(hunt, options); !status.ok()) return status;
  ClearDrafts();
  auto contents = ReadHuntFolder(path_, true);
  if (!contents.ok()) return contents.status();
  before_ = *std::move(contents);
  if (!before_.damage.empty()) {
    return absl::FailedPreconditionError("cannot resume the hunt in " + path_ + ": " +
                                         before_.damage.front());
  }
  for (const RecordedFinding& finding : before_.findings) {
    known_.emplace(finding.run, finding.invariant);
  }
  for (const RecordedGroup& group : before_.groups) groups_[group.id] = group;
  return TakeTornLinesAway();
}

absl::Status HuntFolder::Compare(const HuntDescription& hunt, const Options& options) const {
  auto contents = ReadHuntFolder(path_);
  if (!contents.ok()) return contents.status();
  HuntDescription& there = contents->hunt;
  const std::string not_gone_on = "cannot resume the hunt in " + path_ + ": ";
  if (const std::string difference = DifferenceOf(there, hunt); !difference.empty()) {
    return absl::FailedPreconditionError(not_gone_on + difference);
  }
  const bool is_other_build = there.build != hunt.build;
  if (is_other_build && !options.any_build) {
    return absl::FailedPreconditionError(
        not_gone_on + "it was started by another build (" + there.build + ", this is " +
        hunt.build + "), whose runs may differ; use --resume-with-this-build to resume anyway");
  }
  if (!is_other_build && there.limits == hunt.limits) return absl::OkStatus();
  there.build = hunt.build;
  there.outline = hunt.outline;
  there.limits = hunt.limits;
  there.several_builds |= is_other_build;
  return WriteFile(path_ + "/" + kHuntFile, JsonText(ToJson(there)));
}

// Removes last lines that a kill left incomplete, so that the next append begins a new line.
absl::Status HuntFolder::TakeTornLinesAway() {
  for (const char* name : {kProgressFile, kFindingsFile}) {
    const std::string file = path_ + "/" + name;
    std::error_code error;
    if (!fs::exists(file, error)) continue;
    const auto text = ReadFile(file);
    if (!text.ok()) return internal::InFile(file, text.status());
    const std::size_t whole = text->rfind('\n') + 1;  // 0 if there is no newline
    if (whole < text->size()) fs::resize_file(file, whole, error);
    if (error) {
      return absl::InvalidArgumentError("cannot write " + file + ": " + error.message());
    }
    if (name != kProgressFile) continue;
    for (const std::string_view line : WholeLines(*text)) lines_.emplace_back(line);
  }
  written_ = lines_.size();
  return absl::OkStatus();
}

absl::Status HuntFolder::Add(const RecordedFinding& finding) {
  if (!known_.emplace(finding.run, finding.invariant).second) return absl::OkStatus();
  unwritten_ += JsonLine(ToJson(finding)) + "\n";
  return WriteFindings();
}

absl::Status HuntFolder::WriteFindings() {
  if (unwritten_.empty()) return absl::OkStatus();
  const auto status = AppendToFile(path_ + "/" + kFindingsFile, unwritten_);
  if (status.ok()) unwritten_.clear();
  return status;
}

bool HuntFolder::IsUpdateDue() const {
  return !updated_.has_value() || std::chrono::steady_clock::now() - *updated_ >= kBetweenUpdates;
}

absl::Status HuntFolder::Update(const HuntState& state) {
  updated_ = std::chrono::steady_clock::now();
  if (auto status = WriteFindings(); !status.ok()) return status;
  HuntState now = state;
  now.hunt = HuntId(before_.hunt, false);
  now.recorded = known_.size();
  lines_.push_back(JsonLine(StateToJson(now)));
  return WriteProgress();
}

absl::Status HuntFolder::WriteProgress() {
  const std::string file = path_ + "/" + kProgressFile;
  if (lines_.size() <= kMostLines) {
    std::string text;
    for (std::size_t i = written_; i < lines_.size(); ++i) text += lines_[i] + "\n";
    auto status = AppendToFile(file, text);
    if (status.ok()) written_ = lines_.size();
    return status;
  }
  // Drop every second line, but keep the latest, which has the current totals.
  std::vector<std::string> kept;
  for (std::size_t i = 0; i < lines_.size(); ++i) {
    if (i % 2 == 1 || i + 1 == lines_.size()) kept.push_back(std::move(lines_[i]));
  }
  lines_ = std::move(kept);
  written_ = lines_.size();
  std::string text;
  for (const std::string& line : lines_) text += line + "\n";
  return WriteFile(file, text);
}

std::string HuntFolder::DraftOf(std::uint64_t run) const {
  return path_ + "/" + kGroupsFolder + "/" + std::string(kDraft) + std::to_string(run);
}

void HuntFolder::ClearDrafts() const {
  const std::string folder = path_ + "/" + kGroupsFolder + "/";
  std::error_code error;
  for (const std::string& name : internal::NamesIn(folder, error)) {
    if (name.starts_with(kReplaced)) {
      const std::string group = folder + name.substr(kReplaced.size());
      if (!fs::exists(group, error)) {
        fs::rename(folder + name, group, error);
        continue;
      }
    }
    if (name.starts_with(kReplaced) || name.starts_with(kDraft)) {
      fs::remove_all(folder + name, error);
    }
  }
}

absl::StatusOr<RecordedGroup> HuntFolder::KeepStory(
    FindingReport& report, const std::string& kind, const std::string& replay_command,
    const std::function<void(FindingReport&)>& add_commands) {
  RecordedGroup group = Record(report);
  group.replay_command = replay_command;
  group.kinds = {kind};
  // A provisional report is made again when the hunt resumes.
  if (!report.provisional) group.runs_told = {group.run};

  const std::string groups = path_ + "/" + kGroupsFolder;
  const std::string draft = DraftOf(group.run);
  const std::string place = groups + "/" + group.id;
  for (auto known = groups_.begin(); known != groups_.end();) {
    const RecordedGroup& other = known->second;
    if (other.id == group.id) {
      RecordedGroup joined = IsShorter(other, group) ? other : group;
      joined.kinds = UnionOf(other.kinds, group.kinds);
      joined.runs_told = UnionOf(other.runs_told, group.runs_told);
      group = std::move(joined);
    } else if (other.provisional && other.kinds == std::vector{kind}) {
      const auto removed = internal::RemoveReport(groups + "/" + other.id);
      if (!removed.ok()) return removed;
      known = groups_.erase(known);
      continue;
    }
    ++known;
  }
  const std::string text = JsonText(ToJson(group));
  const auto files = {&report.trace_file, &report.scenario_file, &report.page_file};
  for (std::string* file : files) {
    if (!file->empty()) *file = place + "/" + fs::path(*file).filename().string();
  }
  // A printed command must name only files that exist.
  auto without_files = absl::MakeCleanup([&] {
    for (std::string* file : files) file->clear();
    report.shrink_command = report.shrunk_command = report.save_command = "";
    if (add_commands) add_commands(report);
  });
  if (add_commands) add_commands(report);
  if (group.run != report.run.value_or(0)) {  // the existing report is shorter and stays
    std::error_code error;
    fs::remove_all(draft, error);
    if (auto status = WriteFile(place + "/" + kGroupFile, text); !status.ok()) return status;
  } else {
    for (const auto& [name, content] : {std::pair<std::string, std::string>{
                                            std::string(kStoryName) + ".txt", ShowFinding(report)},
                                        {kReportFile, JsonLine(ToJson(report)) + "\n"},
                                        {kGroupFile, text}}) {
      if (auto status = WriteFile(draft + "/" + name, content); !status.ok()) return status;
    }
    auto status = internal::PutReport(draft, place);
    if (status.ok()) status = internal::SyncFolder(groups);
    if (!status.ok()) return status;
  }
  std::move(without_files).Cancel();
  groups_[group.id] = group;
  return group;
}

absl::Status HuntFolder::KeepMembers(const std::map<std::uint64_t, std::string>& group_of_run) {
  absl::Status status;
  for (auto& [id, group] : groups_) {
    group.runs.clear();
    for (const auto& [run, its] : group_of_run) {
      if (its == id) group.runs.push_back(run);
    }
    status.Update(WriteFile(path_ + "/" + kGroupsFolder + "/" + id + "/" + kGroupFile,
                            JsonText(ToJson(group))));
  }
  return status;
}

}  // namespace stampede
