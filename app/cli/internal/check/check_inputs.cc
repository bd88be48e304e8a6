#include "stampede/cli/internal/check/check_inputs.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <set>

#include "absl/strings/ascii.h"
#include "stampede/core/text/plain_text.h"
#include "stampede/histories/ask/column_names.h"
#include "stampede/histories/ask/survey.h"
#include "stampede/hunt/files/files.h"
#include "stampede/replay/compression.h"

namespace stampede {
namespace {

namespace fs = std::filesystem;

std::string NameOf(const fs::path& file) {
  return std::string(WithoutCompression(file.filename().string()));
}

// Whether `file` is a client's file in an etcd report: .../client-3/operations.json.
bool IsOfEtcdReport(const fs::path& file) {
  return NameOf(file) == "operations.json" &&
         file.parent_path().filename().string().starts_with("client-");
}

std::optional<internal::FileSurvey> SurveyHistory(const std::string& file,
                                                  const ReadOptions& options) {
  const auto text = ReadFile(file);
  return text.ok() ? internal::SurveyOf(*text, options) : std::nullopt;
}

// Jepsen and Maelstrom write a test's history three times, and the first of them is the best.
constexpr std::array<std::string_view, 3> kUsualNames = {"history.edn", "history.txt",
                                                         "jepsen.log"};

// The best file with a usual name in each folder.
std::map<fs::path, std::string> FindUsualHistories(const std::vector<std::string>& files) {
  std::map<fs::path, std::string> usual;
  for (const std::string_view name : kUsualNames) {
    for (const std::string& file : files) {
      if (NameOf(file) == name) usual.emplace(fs::path(file).parent_path(), file);
    }
  }
  return usual;
}

bool IsCopyOfHistory(const std::string& file, const std::string& best, const ReadOptions& options) {
  const auto copy = SurveyHistory(file, options);  // a log may garble values
  const auto original = copy.has_value() ? SurveyHistory(best, options) : std::nullopt;
  return !original.has_value() || !copy->has_ends || copy->hash == original->hash;
}

// A server's log or database may be huge, and its start tells enough.
absl::StatusOr<std::string> ReadStartOfFile(const std::string& file) {
  std::ifstream in(file, std::ios::binary);
  if (!in || WithoutCompression(file) != file) return ReadFile(file);
  std::string start(std::size_t{1} << 20, '\0');
  in.read(start.data(), static_cast<std::streamsize>(start.size()));
  start.resize(static_cast<std::size_t>(in.gcount()));
  return start;
}

enum class FileInFolder : std::uint8_t { kHistory, kUnreadableHistory, kOther };

FileInFolder ClassifyFile(const std::string& file, const ReadOptions& options) {
  using enum FileInFolder;
  const std::string name = absl::AsciiStrToLower(NameOf(file));
  const auto ends_with = [&name](std::initializer_list<std::string_view> ends) {
    return std::ranges::any_of(ends, [&](std::string_view end) { return name.ends_with(end); });
  };
  const bool is_data = ends_with({".jsonl", ".json", ".edn", ".csv"});
  // These may quote a history.
  if (name == "results.edn" || name == "test.edn" || name == "watch.json" ||
      (name.starts_with("readme") && !is_data) || ends_with({".md", ".rst", ".html", ".svg"}))
    return kOther;
  const auto bytes = is_data ? ReadFile(file) : ReadStartOfFile(file);
  if (!bytes.ok()) return is_data || ends_with({".log", ".txt"}) ? kHistory : kOther;
  if (is_data && options.format.has_value()) return kHistory;
  std::string copy;
  const auto plain = PlainText(*bytes, copy);
  // A history in an encoding that we refuse must not be skipped.
  if (!plain.ok()) std::erase(copy = *bytes, '\0');
  const std::string_view text = plain.value_or(copy);
  if (text.empty() && !(is_data && plain.ok())) return kOther;
  if (internal::MayBeHistory(text, options)) {
    // A node's log may quote its requests.
    const auto survey = is_data ? std::nullopt : SurveyHistory(file, options);
    return survey.has_value() && !survey->has_ends ? kOther : kHistory;
  }
  return internal::ResemblesHistory(text, options) ? kUnreadableHistory : kOther;
}

// Adds the files below `folder` that `files` lacks: a history may have any extension.
void AddOtherFiles(const std::string& folder, std::vector<std::string>& files) {
  std::set<std::string> all(files.begin(), files.end());
  std::error_code error, cannot_tell;
  for (fs::recursive_directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    if (entry->is_regular_file(cannot_tell)) all.insert(entry->path().string());
  }
  files.assign(all.begin(), all.end());
}

void AddFolder(const std::string& folder, const ReadOptions& options, HistoryInputs& found) {
  auto list = ExpandPaths({folder}, {".jsonl", ".log", ".txt", ".edn", ".json", ".csv"});
  const std::string if_empty = list.ok() ? folder + ": there is no history among its files"
                                         : std::string(list.status().message());
  if (!list.ok()) list = FileList();
  AddOtherFiles(folder, list->files);
  const std::size_t before = found.inputs.size() + found.unreadable.size();
  const auto usual = FindUsualHistories(list->files);
  std::map<std::string, std::size_t> reports;  // maps a report's folder to its index in `inputs`
  for (const std::string& file : list->files) {
    const fs::path path(file);
    if (IsOfEtcdReport(path)) {
      const std::string report = path.parent_path().parent_path().string();
      const auto [known, added] = reports.emplace(report, found.inputs.size());
      if (added) found.inputs.push_back({report, {}});
      found.inputs[known->second].files.push_back(file);
      continue;
    }
    FileInFolder kind = FileInFolder::kHistory;
    if (std::ranges::count(kUsualNames, NameOf(path)) == 0) {
      kind = ClassifyFile(file, options);
    } else if (const std::string& best = usual.at(path.parent_path());
               file != best && IsCopyOfHistory(file, best, options)) {
      kind = FileInFolder::kOther;
    }
    if (kind == FileInFolder::kHistory) found.inputs.push_back({file, {file}});
    if (kind == FileInFolder::kUnreadableHistory) found.unreadable.push_back(file);
    if (kind == FileInFolder::kOther) found.others.push_back(file);
  }
  for (const std::string& error : list->unread) found.errors.push_back(error);
  if (found.inputs.size() + found.unreadable.size() == before) found.errors.push_back(if_empty);
}

}  // namespace

HistoryInputs FindHistories(const std::vector<std::string>& paths, const ReadOptions& options) {
  HistoryInputs found;
  for (const std::string& path : paths) {
    std::error_code error;
    if (fs::is_directory(path, error)) {
      found.has_folder = true;
      AddFolder(path, options, found);
    } else {
      found.inputs.push_back({path, {path}});
    }
  }
  return found;
}

std::vector<std::vector<HistoryInput>> GroupByRun(const std::vector<HistoryInput>& inputs,
                                                  const ReadOptions& options) {
  std::map<fs::path, std::size_t> sizes;  // by folder
  for (const HistoryInput& input : inputs) ++sizes[fs::path(input.name).parent_path()];
  std::vector<std::vector<HistoryInput>> groups;
  std::map<fs::path, std::map<std::size_t, internal::FileSurvey>> runs;  // by folder and group
  for (const HistoryInput& input : inputs) {
    std::error_code error;
    // A pipe can be read only once.
    const bool may_join = inputs.size() > 1 && fs::is_regular_file(input.name, error);
    auto survey = may_join ? SurveyHistory(input.name, options) : std::nullopt;
    std::size_t group = groups.size();
    if (survey.has_value() && survey->has_times) {
      const fs::path folder = fs::path(input.name).parent_path();
      // Each client may have a folder of its own.
      auto& near = runs[sizes[folder] == 1 ? folder.parent_path() : folder];
      const auto fits = std::ranges::find_if(near, [&](const auto& run) {
        return run.second.format == survey->format &&
               std::ranges::none_of(survey->clients, [&](const std::string& client) {
                 return run.second.clients.contains(client);
               });
      });
      if (fits != near.end()) group = fits->first;
      near[group].format = survey->format;
      near[group].clients.merge(survey->clients);
    }
    groups.resize(std::max(groups.size(), group + 1));
    groups[group].push_back(input);
  }
  return groups;
}

}  // namespace stampede
