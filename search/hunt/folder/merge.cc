#include "stampede/hunt/folder/merge.h"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <set>
#include <system_error>
#include <unistd.h>
#include <utility>

#include "stampede/core/process/folders.h"
#include "stampede/core/process/system_call.h"
#include "stampede/core/text/json.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/files/folder_lock.h"
#include "stampede/hunt/files/report_folder.h"

namespace stampede {
namespace {

namespace fs = std::filesystem;

void FindBelow(const std::string& path, int levels, std::vector<std::string>& found) {
  std::error_code error;
  for (const std::string& name : internal::NamesIn(path, error)) {
    std::error_code unknown;
    const std::string folder = (fs::path(path) / name).string();
    if (!fs::is_directory(folder, unknown)) continue;
    if (MayHoldHunt(folder)) {
      if (!IsMerged(folder)) found.push_back(folder);
    } else if (levels > 1) {
      FindBelow(folder, levels - 1, found);
    }
  }
}

// The draft folder of a merge, inside the output folder. The next merge clears any leftovers.
constexpr const char* kMerging = ".merging";

// Does not sync: one sync for all files is cheaper than one for each of ten thousand groups.
absl::Status WriteUnsynced(const std::string& file, const std::string& text) {
  errno = 0;
  std::ofstream out(file, std::ios::binary);
  out << text;
  out.close();
  if (out) return absl::OkStatus();
  return internal::SystemError("cannot write " + file);
}

absl::Status WriteDraft(const HuntSummary& merged, const std::string& draft,
                        const std::atomic<bool>* stop) {
  std::string findings;
  for (const RecordedFinding& finding : merged.findings) {
    findings += internal::WrittenAsText([&](auto& out) { internal::WriteValue(out, finding); });
    findings += '\n';
  }
  HuntState state = merged.state;
  state.hunt = HuntId(merged.hunt, true);
  state.recorded = merged.findings.size();
  Json summary = Json::object();
  summary["folders"] = merged.folders;
  summary["ended"] = merged.ended;
  summary["not_covered"] = RangesToJson(merged.not_covered);
  summary["made_twice"] = RangesToJson(merged.made_twice);
  summary["unread"] = merged.unread;
  summary["damaged"] = merged.damaged;
  summary["builds"] = merged.builds;
  const std::pair<const char*, std::string> files[] = {
      {kHuntFile, JsonText(ToJson(merged.hunt))},
      {kProgressFile, JsonLine(StateToJson(state)) + "\n"},
      {kFindingsFile, findings},
      {kMergedFile, JsonText(summary)}};
  for (const auto& [name, text] : files) {
    if (auto status = WriteUnsynced(draft + "/" + name, text); !status.ok()) return status;
  }
  for (const HuntGroup& group : merged.groups) {
    if (stop != nullptr && stop->load()) return absl::CancelledError("interrupted");
    const std::string place = draft + "/" + kGroupsFolder + "/" + group.group.id;
    std::error_code error;
    fs::create_directories(place, error);
    if (!group.folder.empty()) {
      fs::copy(group.folder, place, error);  // files only; subfolders are not ours
      if (error) {
        // A hunt may be replacing the report with a shorter one. The next merge will copy it.
        fs::remove_all(place, error);
        continue;
      }
    }
    fs::remove(place + "/" + kGroupFile, error);  // the copy is read-only if its source was
    const std::string text = JsonText(ToJson(group.group));
    if (auto status = WriteUnsynced(place + "/" + kGroupFile, text); !status.ok()) return status;
  }
  const internal::FileDescriptor opened(open(draft.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (opened.is_open() && syncfs(opened.get()) == 0) return absl::OkStatus();
  return internal::SystemError("cannot write " + draft);
}

// Replaces what an earlier merge wrote.
absl::Status PutInPlace(const HuntSummary& merged, const std::string& draft,
                        const std::string& path) {
  const std::string groups = path + "/" + kGroupsFolder;
  if (!merged.groups.empty()) {
    if (auto status = internal::MakeFolder(groups); !status.ok()) return status;
  }
  std::set<std::string> now;
  for (const HuntGroup& group : merged.groups) {
    const std::string made = draft + "/" + kGroupsFolder + "/" + group.group.id;
    now.insert(group.group.id);
    std::error_code unknown;
    if (!fs::exists(made, unknown)) continue;
    auto status = internal::PutReport(made, groups + "/" + group.group.id);
    if (!status.ok()) return status;
  }
  std::error_code error;
  for (const std::string& id : internal::NamesIn(groups, error)) {
    if (now.contains(id) || !fs::exists(groups + "/" + id + "/" + kGroupFile, error)) continue;
    if (auto status = internal::RemoveReport(groups + "/" + id); !status.ok()) return status;
  }
  if (fs::exists(groups, error)) {
    if (auto status = internal::SyncFolder(groups); !status.ok()) return status;
  }
  for (const char* name : {kFindingsFile, kProgressFile, kMergedFile, kHuntFile}) {
    fs::rename(draft + "/" + name, path + "/" + name, error);
    if (error) {
      return absl::InvalidArgumentError("cannot write " + path + "/" + name + ": " +
                                        error.message());
    }
  }
  return internal::SyncFolder(path);
}

// Names a condition of the verdict in which the directory differs from those merged so far, if any.
std::string OtherCondition(const HuntFolderContents& there, const HuntSummary& here) {
  // The id of a hunt's build ends with those of its start and its baseline.
  const auto start = [](const std::string& build) {
    const std::size_t at = std::min(build.find(kStartInBuild), build.size());
    return build.substr(at, build.find(kBaselineInBuild, at) - at);
  };
  const auto has_baseline = [](const std::string& build) {
    return build.find(kBaselineInBuild) != std::string::npos;
  };
  if (start(there.hunt.build) != start(here.hunt.build))
    return "the file that they start from has changed";
  if (has_baseline(there.hunt.build) != has_baseline(here.hunt.build))
    return "only one of them has --baseline";
  if (there.hunt.node_options != here.hunt.node_options) return "their Maelstrom options differ";
  const auto& ours = here.state.conditions;
  const auto& theirs = there.state.conditions;
  if (!ours.has_value() || !theirs.has_value()) return "";  // killed before it stored them
  if (ours->expects_finding != theirs->expects_finding)
    return "only one of them has --expect-finding";
  if (ours->allow_undecided == theirs->allow_undecided) return "";
  return "--allow-undecided is " + theirs->allow_undecided + " there and " + ours->allow_undecided +
         " here";
}

bool HasEnd(const RunRange& runs) {
  return runs.to != ~std::uint64_t{0};
}

}  // namespace

absl::StatusOr<std::vector<std::string>> FindHunts(const std::vector<std::string>& paths) {
  std::vector<std::string> found;
  for (const std::string& path : paths) {
    const std::size_t before = found.size();
    if (MayHoldHunt(path)) {
      found.push_back(path);
    } else {
      FindBelow(path, 2, found);
    }
    if (found.size() == before) {
      return absl::NotFoundError(path + ": there is no hunt in it, nor in any subdirectory");
    }
  }
  // Count a folder once even if two paths lead to it.
  std::set<std::string> seen;
  std::erase_if(found, [&seen](const std::string& path) {
    std::error_code error;
    const std::string canonical = fs::canonical(path, error).string();
    return !seen.insert(error ? path : canonical).second;
  });
  return found;
}

absl::Status HuntMerger::Add(HuntFolderContents contents) {
  if (merged_.folders == 0) {
    merged_.hunt = contents.hunt;
    first_folder_ = contents.path;
  } else {
    // Folders may cover different runs of the hunt, so ignore these fields.
    HuntDescription there = contents.hunt;
    there.runs = merged_.hunt.runs;
    there.shard = merged_.hunt.shard;
    there.repeat_every = merged_.hunt.repeat_every;
    std::string difference = DifferenceOf(there, merged_.hunt);
    if (difference.empty()) difference = OtherCondition(contents, merged_);
    if (!difference.empty()) {
      return absl::InvalidArgumentError(contents.path + " belongs to a different hunt than " +
                                        first_folder_ + ": " + difference);
    }
  }
  ++merged_.folders;
  wholes_.push_back(contents.hunt.runs);
  if (std::find(merged_.builds.begin(), merged_.builds.end(), contents.hunt.build) ==
      merged_.builds.end()) {
    merged_.builds.push_back(contents.hunt.build);
  }
  merged_.damaged.insert(merged_.damaged.end(), contents.damage.begin(), contents.damage.end());
  const HuntState& state = contents.state;
  // A hunt writes its first line before its first run, and the next ones at intervals.
  if (state.time.empty() && !contents.findings.empty()) {
    merged_.damaged.push_back(contents.path + "/" + kProgressFile +
                              ": it lists no runs, although the directory has findings");
  }
  HuntState& sum = merged_.state;
  merged_.ended += state.ended ? 1 : 0;
  if (!state.ended) merged_.not_ended.emplace_back(contents.path, state.time);
  // The intersection of this folder's runs with the runs merged so far.
  merged_.made_twice.Add(state.made.Without(state.made.Without(sum.made)));
  sum.made.Add(state.made);
  sum.counts.Add(state.counts);
  // A shard that was killed at its start has stored none.
  if (!sum.conditions.has_value()) {
    sum.conditions = state.conditions;
  } else if (state.conditions.has_value() || !contents.findings.empty()) {
    sum.conditions->Add(state.conditions.value_or(HuntConditions()));
  }
  if (merged_.folders > 1 && sum.conditions.has_value()) sum.conditions->is_shard = true;
  sum.growth = merged_.folders == 1 ? state.growth : CoverageGrowth();  // it has no sum
  if (sum.no_second_process.empty()) sum.no_second_process = state.no_second_process;
  sum.unfinished.insert(sum.unfinished.end(), state.unfinished.begin(), state.unfinished.end());
  for (auto [to, from] : {std::pair(&sum.required, &state.required),
                          std::pair(&sum.possible_faults, &state.possible_faults),
                          std::pair(&sum.disabled, &state.disabled),
                          std::pair(&sum.same_in_second_process, &state.same_in_second_process)}) {
    for (const std::string& name : *from) {
      if (std::find(to->begin(), to->end(), name) == to->end()) to->push_back(name);
    }
  }
  if (state.seconds > sum.seconds) sum.shrink_seconds = state.shrink_seconds;
  sum.seconds = std::max(sum.seconds, state.seconds);
  sum.core_seconds += state.core_seconds;
  sum.repeated_runs += state.repeated_runs;
  sum.repeated_in_second_process += state.repeated_in_second_process;
  sum.repetition_seconds += state.repetition_seconds;
  sum.second_opinions += state.second_opinions;
  sum.time = std::max(sum.time, state.time);
  AddGroups(contents);
  for (RecordedFinding& finding : contents.findings) {
    const std::pair key(finding.run, finding.nondeterminism.has_value());
    findings_[key] = std::move(finding);
  }
  return absl::OkStatus();
}

void HuntMerger::AddGroups(const HuntFolderContents& contents) {
  std::map<std::string, std::string> id_of;  // by the signature of the violation
  for (const RecordedGroup& group : contents.groups) {
    HuntGroup& merged = groups_[group.id];
    std::set<std::string> signatures(merged.group.kinds.begin(), merged.group.kinds.end());
    signatures.insert(group.kinds.begin(), group.kinds.end());
    if (merged.folder.empty() || IsShorter(group, merged.group)) {
      merged.group = group;
      merged.folder = contents.path + "/" + kGroupsFolder + "/" + group.id;
    }
    merged.group.kinds.assign(signatures.begin(), signatures.end());
    for (const std::string& signature : group.kinds) {
      id_of.emplace(signature, group.id);
      group_of_signature_.emplace(signature, group.id);
    }
  }
  for (const RecordedFinding& finding : contents.findings) {
    const auto id = id_of.find(finding.signature);
    if (id != id_of.end()) group_of_run_[finding.run] = id->second;
  }
  for (const RecordedGroup& group : contents.groups) {
    for (const std::uint64_t run : group.runs) group_of_run_[run] = group.id;
    lists_runs_ |= !group.runs.empty();
  }
}

HuntSummary HuntMerger::Finish() {
  for (auto& [id, group] : groups_) group.group.runs.clear();
  for (auto& [key, finding] : findings_) {
    if (finding.outcome.has_value()) {
      const auto own = group_of_run_.find(finding.run);
      const auto alike = group_of_signature_.find(finding.signature);
      const std::string id = own != group_of_run_.end()           ? own->second
                             : alike != group_of_signature_.end() ? alike->second
                                                                  : GroupId(finding.signature);
      HuntGroup& group = groups_[id];
      if (lists_runs_) group.group.runs.push_back(finding.run);
      if (group.count++ == 0 && group.folder.empty()) {
        group.group.id = id;
        group.group.signature = finding.signature;
        group.group.provisional = true;
        group.group.invariant = finding.invariant;
        group.group.summary = finding.summary;
        group.group.run = finding.run;
        group.group.run_seed = finding.run_seed;
        group.group.replay_command = finding.replay_command;
        group.group.kinds = {finding.signature};
        group_of_signature_.emplace(finding.signature, id);
      }
    }
    merged_.findings.push_back(std::move(finding));
  }
  for (auto& [id, group] : groups_) {
    // A group that was made during the hunt may have turned out to be part of another.
    if (group.count > 0 || !group_of_run_.contains(group.group.run))
      merged_.groups.push_back(std::move(group));
  }
  for (HuntGroup& each : merged_.groups) {
    if (each.folder.empty()) continue;
    const std::string file = each.folder + "/" + kReportFile;
    auto report = ReadReportFile(file);
    if (std::error_code unknown; !report.ok() && std::filesystem::exists(file, unknown))
      merged_.damaged.emplace_back(report.status().message());
    if (!report.ok()) continue;
    // The summary must name the nodes of the run that the report shows.
    each.group.summary = report->shown_violation().summary;
    each.report = *std::move(report);
  }
  std::sort(merged_.groups.begin(), merged_.groups.end(),
            [](const HuntGroup& a, const HuntGroup& b) { return a.group.run < b.group.run; });
  const RunRanges whole(wholes_);
  if (!whole.empty()) {
    merged_.hunt.runs = {whole.ranges().front().from, whole.ranges().back().to};
  }
  merged_.hunt.shard.reset();
  if (HasEnd(merged_.hunt.runs)) merged_.not_covered = whole.Without(merged_.state.made);
  std::erase_if(merged_.state.unfinished, [this](const UnfinishedRun& unfinished) {
    return merged_.state.made.Contains(unfinished.run);
  });
  merged_.state.findings = merged_.findings.size();
  merged_.state.ended = merged_.ended == merged_.folders;
  return std::move(merged_);
}

absl::StatusOr<HuntSummary> MergeHunts(const std::vector<std::string>& folders) {
  HuntMerger merger;
  absl::Status first_error;
  bool any = false;
  for (const std::string& folder : folders) {
    auto contents = ReadHuntFolder(folder);
    if (!contents.ok()) {
      if (first_error.ok()) first_error = contents.status();
      merger.AddUnread(std::string(contents.status().message()));
      continue;
    }
    if (auto status = merger.Add(*std::move(contents)); !status.ok()) return status;
    any = true;
  }
  if (!any) return first_error;
  return merger.Finish();
}

absl::Status WriteMerged(const HuntSummary& merged, const std::string& path,
                         const std::atomic<bool>* stop) {
  std::error_code error;
  const bool there = fs::exists(path, error);
  std::vector<std::string> names = internal::NamesIn(path, error);
  std::erase(names, kMerging);
  if (there && !IsMerged(path) && (error || !names.empty())) {
    return absl::FailedPreconditionError(
        path + " contains something other than an earlier merge: choose a new directory");
  }
  auto status = internal::MakeFolder(path);
  if (status.ok()) status = CheckHuntFolder(path);
  const std::string draft = path + "/" + kMerging;
  FolderLock lock;  // two merges at a time would mix
  if (status.ok()) status = internal::RefuseLinks(draft);
  if (status.ok()) status = internal::MakeFolder(draft);
  if (status.ok()) status = lock.Take(draft);
  if (!status.ok()) return status;
  fs::remove_all(draft + "/" + kGroupsFolder, error);  // left by a killed merge
  status = WriteDraft(merged, draft, stop);
  if (status.ok()) status = PutInPlace(merged, draft, path);
  fs::remove_all(draft, error);
  if (!there) rmdir(path.c_str());  // succeeds only if nothing was merged
  return status;
}

}  // namespace stampede
