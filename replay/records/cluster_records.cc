#include "stampede/replay/records/cluster_records.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <set>

#include "absl/strings/str_cat.h"
#include "stampede/core/process/folders.h"
#include "stampede/core/text/json.h"
#include "stampede/core/wire/same_cluster.h"
#include "stampede/replay/records/record_reader.h"

namespace stampede::internal {
namespace {

std::vector<std::string> RecordsIn(const std::string& folder) {
  std::vector<std::string> paths;
  for (const std::string& name : internal::NamesIn(folder)) {
    const std::filesystem::path path = std::filesystem::path(folder) / name;
    std::error_code ignored;
    if (path.extension() == kRecordEnding && std::filesystem::is_regular_file(path, ignored))
      paths.push_back(path.string());
  }
  return paths;
}

struct SurveyedFile : RecordFile {
  bool has_started = false;
  bool has_ended = false;
  bool has_crashed = false;
  std::vector<std::uint64_t> writes;  // that the disk of each node held at its boot
  std::uint32_t refused_before = 0;   // starts just before it that are left out
  std::string why_short;              // it ends before its process did
  std::map<RecordedLink, NumberRanges> arrived;
  std::map<std::uint16_t, std::uint64_t> operations;
  std::set<std::tuple<NodeId, std::uint32_t, std::uint64_t>> met;  // node, incarnation, disk

  // As after a refusal: no peer or user has dealt with this start, and nothing went wrong in it.
  bool was_alone() const {
    return head.cluster.replicas > 1 && met.empty() && operations.empty() && !has_crashed &&
           why_short.empty();
  }
};

void NameLeftOut(const SurveyedFile& file, const std::string& why, ClusterRecords& records) {
  records.gaps.push_back(
      {kNothingFound, "refused starts",
       "Left out: " + file.path + ", a start that met no peer and " + why + "."});
}

// `cluster` is of a program with the version `newest`. The behaviour is no setting: a new release
// of Stampede may raise it, and the digests show whether a step differs.
bool HasSettings(const RecordHead& head, const ClusterSettings& cluster, std::uint32_t newest) {
  ClusterSettings own =
      head.version.newest == newest ? head.cluster : InTermsOf(cluster, head.cluster);
  own.behaviour = cluster.behaviour;
  return own == cluster;
}

// False unless the numbers follow those that are there.
bool AddRange(std::uint64_t first, std::uint64_t last, NumberRanges& ranges) {
  if (first <= (ranges.empty() ? 0 : ranges.back().second)) return false;
  if (!ranges.empty() && ranges.back().second + 1 == first) {
    ranges.back().second = last;
  } else {
    ranges.emplace_back(first, last);
  }
  return true;
}

absl::StatusOr<SurveyedFile> SurveyFile(const std::string& path) {
  auto reader = RecordReader::Open(path);
  if (!reader.ok()) return reader.status();
  SurveyedFile file;
  file.path = path;
  file.head = reader->head();
  bool is_in_order = true;
  for (auto entry = reader->Next(); entry.has_value() && !file.has_ended; entry = reader->Next()) {
    if (const RecordedStep* step = StepIn(*entry)) {
      if (const auto* message = std::get_if<RecordedMessage>(&step->input)) {
        is_in_order = AddRange(message->number, message->number,
                               file.arrived[{message->from, message->incarnation, step->node}]);
        if (!is_in_order) break;
      }
      if (std::holds_alternative<RecordedOperation>(step->input))
        ++file.operations[step->node.index()];
      if (const auto* boot = std::get_if<RecordedBoot>(&step->input))
        file.writes.push_back(boot->writes);
      ++file.steps;
      file.has_ended = file.has_crashed = std::holds_alternative<RecordedCrash>(*entry);
    } else if (const auto* met = std::get_if<RecordedPeer>(&*entry)) {
      if (!met->peer.nodes.empty())
        file.met.emplace(met->peer.nodes.front(), met->peer.number, met->peer.disk);
    } else if (const auto* end = std::get_if<RecordedEnd>(&*entry)) {
      file.has_ended = true;
      if (!end->why.empty()) file.why_short = "ends with " + JsonLine(end->why.substr(0, 200));
    } else {
      file.has_started = true;
    }
  }
  if (reader->is_damaged() || !is_in_order) file.why_short = "is damaged";
  return file;
}

absl::Status NotOneCluster(const SurveyedFile& a, const SurveyedFile& b, const std::string& why) {
  return absl::InvalidArgumentError(a.path + " and " + b.path +
                                    " are not from the same cluster: " + why);
}

// By their first node and incarnation.
using SurveyedFiles = std::map<std::pair<NodeId, std::uint32_t>, SurveyedFile>;

// A process that is killed before its disk knows of it has had no effect, and the next one gets its
// number. So does the one after a boot that crashed, but then the replay must come to the crash.
// A failed assertion in a boot ends the record before it notes the start, and must be reached too.
absl::Status AddFile(SurveyedFile file, SurveyedFiles& files, ClusterRecords& records) {
  const auto rank = [](const SurveyedFile& one) {
    return std::tuple(one.has_crashed, !one.why_short.empty(), one.has_started, one.head.start);
  };
  const Incarnation& process = file.head.process;
  const std::pair key(process.nodes.front(), process.number);
  if (const auto twin = files.find(key); twin != files.end()) {
    const SurveyedFile& other = twin->second;
    if (other.head == file.head) {  // a copy, perhaps an earlier one
      if (other.steps >= file.steps) return absl::OkStatus();
    } else if (other.has_started && file.has_started) {
      if (!other.was_alone() && !file.was_alone()) {
        return NotOneCluster(
            other, file,
            absl::StrCat("both are incarnation ", key.second, " of ", key.first.ToString()));
      }
      const bool stays = std::pair(other.was_alone(), other.head.start) <
                         std::pair(file.was_alone(), file.head.start);
      NameLeftOut(stays ? file : other, "has the incarnation of another", records);
      if (stays) return absl::OkStatus();
    } else if (rank(other) > rank(file)) {
      return absl::OkStatus();
    }
  }
  files.insert_or_assign(key, std::move(file));
  return absl::OkStatus();
}

absl::Status CheckOneCluster(const SurveyedFiles& files) {
  std::map<NodeId, const SurveyedFile*> hosts;
  const ClusterSettings& cluster = files.begin()->second.head.cluster;
  for (const auto& keyed : files) {
    const SurveyedFile& file = keyed.second;
    const ClusterSettings& own = file.head.cluster;
    if (own.name != cluster.name || own.protocol != cluster.protocol ||
        own.replicas != cluster.replicas)
      return NotOneCluster(files.begin()->second, file, "its name, protocol or size differs");
    for (const NodeId node : file.head.process.nodes) {
      const SurveyedFile& host = *hosts.emplace(node, &file).first->second;
      if (host.head.process.nodes != file.head.process.nodes)
        return NotOneCluster(host, file, "two processes run " + node.ToString());
    }
    for (const auto& met : file.met) {
      const auto peer = files.find({std::get<0>(met), std::get<1>(met)});
      if (peer != files.end() && peer->second.head.process.disk != std::get<2>(met))
        return NotOneCluster(file, peer->second,
                             "it has met another " + std::get<0>(met).ToString());
    }
  }
  return absl::OkStatus();
}

// A start that was refused for its settings cannot be replayed with those of the cluster. It need
// not be, if the next start finds the disk unchanged.
void LeaveOutRefused(SurveyedFiles& files, ClusterRecords& records) {
  for (auto later = std::prev(files.end()); later != files.begin();) {
    const auto at = std::prev(later);
    const SurveyedFile& file = at->second;
    SurveyedFile& next = later->second;
    Incarnation following = file.head.process;
    following.number += 1 + next.refused_before;
    // A rollback changes the disk without a write.
    const std::uint32_t version = file.head.version.running;
    const bool forgets = version < next.head.version.running && at != files.begin() &&
                         version < std::prev(at)->second.head.version.running;
    if (!file.was_alone() || following != next.head.process || file.writes != next.writes ||
        forgets || HasSettings(file.head, next.head.cluster, next.head.version.newest)) {
      later = at;
      continue;
    }
    NameLeftOut(file, "stored nothing, with other settings than the next", records);
    ++next.refused_before;
    files.erase(at);
  }
}

// Whether the incarnations from `first` up to that of `file` may be ones without any effect: claims
// of a client, refused starts, or those that --first-incarnation has passed over for a new folder.
bool MaySkip(const SurveyedFile& file, const SurveyedFile* before, std::uint32_t first,
             const SurveyedFiles& files) {
  constexpr std::uint32_t kMostSkipped = 1 << 16;  // each costs the replay a boot
  const Incarnation& process = file.head.process;
  const NodeId node = process.nodes.front();
  const bool has_reason = node.is_client() || first + file.refused_before == process.number ||
                          (before != nullptr && before->head.process.disk != process.disk);
  return has_reason && process.number - first <= kMostSkipped &&
         std::ranges::none_of(files, [&](const auto& keyed) {
           const auto& met = keyed.second.met;
           return met.lower_bound({node, first, 0}) != met.lower_bound({node, process.number, 0});
         });
}

// Appends the file to the records of its process. Returns why it does not follow them.
std::string Follow(const SurveyedFile& file, const SurveyedFile* before, const SurveyedFiles& files,
                   ClusterRecords& records) {
  const RecordHead& head = file.head;
  const std::uint32_t expected = before == nullptr ? 0 : before->head.process.number + 1;
  if (head.process.number != expected && !MaySkip(file, before, expected, files))
    return absl::StrCat("there is no record of its incarnation ", expected);
  if (!HasSettings(head, records.cluster, records.newest))
    return file.path + " has different settings";
  records.skipped_boots += (head.process.number - expected) * head.process.nodes.size();
  for (const auto& link : file.arrived) {
    for (const auto& range : link.second) {
      if (!AddRange(range.first, range.second, records.arrived[link.first]))
        return file.path + " receives a message again";
    }
  }
  for (const auto& count : file.operations) records.operations[count.first] += count.second;
  if (before == nullptr) records.processes.emplace_back();
  records.processes.back().push_back(static_cast<const RecordFile&>(file));
  return file.why_short.empty() ? "" : file.path + " " + file.why_short;
}

// What a process does shows in the records of others only if they receive its messages.
void NameMissing(const SurveyedFiles& files, ClusterRecords& records) {
  std::map<NodeId, std::uint32_t> missing;  // the first such incarnation
  for (const NodeId replica : ReplicaSet::First(records.cluster.replicas)) {
    const auto first = files.lower_bound({replica, 0});
    if (first == files.end() || first->first.first != replica) missing[replica] = 0;
  }
  for (const auto& keyed : files) {
    for (const auto& met : keyed.second.met) {
      if (files.contains({std::get<0>(met), std::get<1>(met)})) continue;
      std::uint32_t& first = missing.emplace(std::get<0>(met), std::get<1>(met)).first->second;
      first = std::min(first, std::get<1>(met));
    }
  }
  for (const auto& node : missing) {
    records.gaps.push_back({kUndecided, "missing records",
                            absl::StrCat("Not checked: incarnation ", node.second, " of ",
                                         node.first.ToString(), ", which has no record.")});
  }
}

void Arrange(const SurveyedFiles& files, ClusterRecords& records) {
  const auto earliest = std::min_element(files.begin(), files.end(), [](auto& a, auto& b) {
    const RecordHead &left = a.second.head, &right = b.second.head;
    return std::pair(right.version.newest, left.start) <
           std::pair(left.version.newest, right.start);
  });
  records.cluster = earliest->second.head.cluster;
  records.newest = earliest->second.head.version.newest;
  records.operations.resize(records.cluster.clients);
  std::uint64_t cut = 0;
  const SurveyedFile* before = nullptr;
  std::string why_not;
  for (const auto& keyed : files) {
    const NodeId node = keyed.first.first;
    const SurveyedFile& file = keyed.second;
    ++records.files;
    records.steps += file.steps;
    cut += file.has_ended || !file.why_short.empty() ? 0 : 1;
    if (before != nullptr && before->head.process.nodes.front() != node) before = nullptr;
    if (before == nullptr || why_not.empty()) {
      why_not = Follow(file, before, files, records);
      if (!why_not.empty()) {
        records.gaps.push_back(
            {kUndecided, "short records",
             "Not checked: the rest of " + node.ToString() + ", because " + why_not + "."});
      }
    }
    before = &file;
  }
  NameMissing(files, records);
  if (cut == 0) return;
  records.gaps.push_back(
      {kNothingFound, "cut records",
       absl::StrCat("Records that are cut off, because their process was killed or still runs: ",
                    cut, " of ", records.files, ". They are replayed as far as they go.")});
}

}  // namespace

bool HoldsRecords(const std::string& folder) {
  return !RecordsIn(folder).empty();
}

absl::StatusOr<ClusterRecords> SurveyRecords(const std::vector<std::string>& folders) {
  SurveyedFiles files;
  ClusterRecords records;
  for (const std::string& folder : folders) {
    const std::vector<std::string> paths = RecordsIn(folder);
    if (paths.empty())
      return absl::InvalidArgumentError(folder +
                                        " is not a directory with a server's *.record files");
    for (const std::string& path : paths) {
      auto file = SurveyFile(path);
      if (absl::IsOutOfRange(file.status())) {
        records.gaps.push_back({kNothingFound, "empty records", path + " contains no steps."});
      } else if (!file.ok()) {
        return absl::InvalidArgumentError(path + ": " + std::string(file.status().message()));
      } else if (auto status = AddFile(*std::move(file), files, records); !status.ok()) {
        return status;
      }
    }
  }
  if (files.empty()) return absl::InvalidArgumentError("the records contain no steps");
  if (auto status = CheckOneCluster(files); !status.ok()) return status;
  LeaveOutRefused(files, records);
  Arrange(files, records);
  return records;
}

}  // namespace stampede::internal
