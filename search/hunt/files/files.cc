#include "stampede/hunt/files/files.h"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <filesystem>
#include <initializer_list>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>
#include <utility>

#include "nlohmann/json.hpp"
#include "stampede/core/process/folders.h"
#include "stampede/core/text/message_text.h"
#include "stampede/core/text/plain_text.h"
#include "stampede/replay/compression.h"

namespace stampede {

namespace {

absl::Status CannotWrite(const std::string& path) {
  return internal::SystemError("cannot write " + path);
}

// The path through which an unnamed file can be reached.
std::string AddressOf(int file) {
  return "/proc/self/fd/" + std::to_string(file);
}

std::string FolderOfFile(const std::string& path) {
  return std::filesystem::path(path).parent_path().string();
}

bool IsRegular(const std::filesystem::path& path) {
  std::error_code error;
  return std::filesystem::is_regular_file(path, error);
}

bool EndsInOneOf(const std::string& name, const std::vector<std::string_view>& endings) {
  const std::string_view plain = WithoutCompression(name);
  return std::any_of(endings.begin(), endings.end(),
                     [&](std::string_view ending) { return plain.ends_with(ending); });
}

// Whether the file is a schema or metadata of a hunt or corpus. ExpandPaths() skips such files.
bool DescribesOthers(const std::filesystem::path& path) {
  const std::string name = path.filename().string();
  const auto is_one_of = [&name](std::initializer_list<std::string_view> names) {
    return std::find(names.begin(), names.end(), name) != names.end();
  };
  const auto beside = [&path](const char* other) {
    std::error_code error;
    return std::filesystem::exists(path.parent_path() / other, error);
  };
  if (name.ends_with(".schema.json")) return true;
  if (is_one_of({"group.json", "report.json", "entry.json"})) {
    return beside("story.json") || beside("story.txt");
  }
  return is_one_of({"hunt.json", "merged.json", "findings.jsonl", "progress.jsonl"}) &&
         beside("hunt.json") && (beside("lock") || beside("merged.json"));
}

// Adds the files below `folder` that end in one of `endings`.
void AddFilesBelow(const std::string& folder, const std::vector<std::string_view>& endings,
                   FileList& list) {
  std::error_code error;
  for (const std::string& name : internal::NamesIn(folder, error)) {
    const std::filesystem::path path = std::filesystem::path(folder) / name;
    std::error_code cannot_tell;
    if (std::filesystem::is_directory(std::filesystem::symlink_status(path, cannot_tell))) {
      AddFilesBelow(path.string(), endings, list);
    } else if (EndsInOneOf(name, endings) && !DescribesOthers(path)) {
      if (std::filesystem::is_regular_file(path, cannot_tell)) {
        list.files.push_back(path.string());
      } else {
        list.unread.push_back(path.string() + ": " +
                              (cannot_tell ? cannot_tell.message() : "it is not a file"));
      }
    }
  }
  if (error) list.unread.push_back(folder + ": " + error.message());
}

// "*.jsonl, *.log or *.txt".
std::string Patterns(const std::vector<std::string_view>& endings) {
  std::vector<std::string> patterns;
  for (const std::string_view ending : endings) patterns.push_back(std::string("*").append(ending));
  return internal::ListOf(patterns, " or ");
}

}  // namespace

absl::StatusOr<std::string> ReadFile(const std::string& path) {
  auto text = ReadBytes(path);
  if (!text.ok()) return text;
  std::string copy;
  const auto plain = PlainText(*text, copy);
  if (!plain.ok()) return plain.status();
  if (plain->data() == text->data() && plain->size() == text->size()) return text;
  return std::string(*plain);
}

absl::StatusOr<std::string> ReadBytes(const std::string& path) {
  constexpr std::size_t kMostBytes = std::size_t{1} << 30;
  const auto too_large = absl::InvalidArgumentError("it is larger than 1 GiB");
  std::error_code error;
  if (std::filesystem::is_directory(path, error)) {
    return absl::NotFoundError("cannot read it: it is a directory");
  }
  const internal::FileDescriptor file(path == "-" ? dup(STDIN_FILENO)
                                                  : open(path.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat found {};
  const bool has_size = file.is_open() && fstat(file.get(), &found) == 0 && S_ISREG(found.st_mode);
  const auto size = static_cast<std::size_t>(has_size ? found.st_size : 1 << 16);
  if (size > kMostBytes) return too_large;
  std::string text;
  if (!file.is_open() || !internal::ReadAll(file.get(), size, kMostBytes, text))
    return internal::SystemError("cannot read it", absl::StatusCode::kNotFound);
  if (text.size() > kMostBytes) return too_large;
  return Decompress(std::move(text), kMostBytes);
}

NewFile::~NewFile() {
  if (!temporary_.empty()) unlink(temporary_.c_str());
}

absl::Status NewFile::Open(const std::string& path) {
  path_ = path;
  std::error_code error;
  const bool exists = std::filesystem::exists(path, error);
  if (exists && !IsRegular(path)) {
    file_ = internal::FileDescriptor(open(path.c_str(), O_WRONLY | O_CLOEXEC));
    return file_.is_open() ? absl::OkStatus() : CannotWrite(path);
  }
  target_ = exists ? std::filesystem::canonical(path, error).string() : path;
  const std::string folder = std::filesystem::path(target_).parent_path().string();
  if (auto status = internal::MakeFolder(folder); !status.ok()) return status;
  struct stat before {};
  const bool known = exists && stat(target_.c_str(), &before) == 0;
  // Do not replace a read-only file, even if the folder's permissions allow it.
  if (known && access(target_.c_str(), W_OK) != 0) return CannotWrite(path);
  const mode_t mode = known ? 0600 : 0666;
  file_ = internal::FileDescriptor(
      open(folder.empty() ? "." : folder.c_str(), O_TMPFILE | O_WRONLY | O_CLOEXEC, mode));
  if (!file_.is_open() || access(AddressOf(file_.get()).c_str(), F_OK) != 0) {  // linkat() needs it
    const std::string beside = target_ + ".new-" + std::to_string(getpid());
    file_ = internal::FileDescriptor(
        open(beside.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, mode));
    if (!file_.is_open()) return CannotWrite(path);
    temporary_ = beside;
  }
  if (known && fchmod(file_.get(), before.st_mode & 07777) != 0) errno = 0;  // it stays 0600
  return absl::OkStatus();
}

absl::Status NewFile::Write(std::string_view text) {
  return internal::WriteAll(file_.get(), text) ? absl::OkStatus() : CannotWrite(path_);
}

absl::Status NewFile::Commit() {
  // A pipe has nothing to sync.
  if (fsync(file_.get()) != 0 && errno != EINVAL && errno != EROFS) return CannotWrite(path_);
  if (auto status = Name(); !status.ok()) return status;
  return file_.Close() ? absl::OkStatus() : CannotWrite(path_);
}

absl::Status NewFile::Name() {
  if (target_.empty()) return absl::OkStatus();
  if (temporary_.empty()) {
    const std::string address = AddressOf(file_.get());
    const auto link_to = [&address](const std::string& name) {
      return linkat(AT_FDCWD, address.c_str(), AT_FDCWD, name.c_str(), AT_SYMLINK_FOLLOW) == 0;
    };
    if (link_to(target_)) return internal::SyncFolder(FolderOfFile(target_));
    if (errno != EEXIST) return CannotWrite(path_);
    const std::string beside = target_ + ".new-" + std::to_string(getpid());
    if (!link_to(beside)) return CannotWrite(path_);
    temporary_ = beside;
  }
  if (rename(temporary_.c_str(), target_.c_str()) != 0) return CannotWrite(path_);
  temporary_.clear();
  return internal::SyncFolder(FolderOfFile(target_));
}

absl::Status WriteFile(const std::string& path, std::string_view text) {
  std::string compressed;
  if (const Compression compression = CompressionOf(path); compression != Compression::kNone) {
    compressed = Compress(text, compression);
    text = compressed;
  }
  NewFile file;
  auto status = file.Open(path);
  if (status.ok()) status = file.Write(text);
  if (status.ok()) status = file.Commit();
  return status;
}

absl::Status AppendToFile(const std::string& path, std::string_view text) {
  const bool is_new = access(path.c_str(), F_OK) != 0;
  internal::FileDescriptor file(
      open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0666));
  if (!file.is_open()) return CannotWrite(path);
  struct stat before {};
  const bool known = fstat(file.get(), &before) == 0 && S_ISREG(before.st_mode);
  const bool written =
      internal::WriteAll(file.get(), text) && (!known || fsync(file.get()) == 0) && file.Close();
  auto status = written ? absl::OkStatus() : CannotWrite(path);
  if (status.ok() && is_new) status = internal::SyncFolder(FolderOfFile(path));
  // Remove a partial write, or the next append would continue it.
  if (!status.ok() && known && truncate(path.c_str(), before.st_size) != 0) {
    status = absl::InvalidArgumentError(std::string(status.message()) +
                                        ", and the partial write could not be undone");
  }
  return status;
}

std::string JsonText(const nlohmann::ordered_json& json) {
  return json.dump(2, ' ', false, nlohmann::ordered_json::error_handler_t::replace) + "\n";
}

absl::StatusOr<FileList> ExpandPaths(const std::vector<std::string>& paths,
                                     const std::vector<std::string_view>& endings) {
  FileList list;
  for (const std::string& path : paths) {
    std::error_code error;
    if (!std::filesystem::is_directory(path, error)) {
      list.files.push_back(path);
      continue;
    }
    FileList below;
    AddFilesBelow(path, endings, below);
    if (below.files.empty() && below.unread.empty()) {
      below.unread.push_back(path + ": there is no " + Patterns(endings) + " below it");
    }
    std::sort(below.files.begin(), below.files.end());
    list.files.insert(list.files.end(), below.files.begin(), below.files.end());
    list.unread.insert(list.unread.end(), below.unread.begin(), below.unread.end());
  }
  if (!list.files.empty() || list.unread.empty()) return list;
  return absl::NotFoundError(list.unread.front());
}

}  // namespace stampede
