#include "stampede/cli/internal/prompt.h"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>
#include <system_error>
#include <unistd.h>
#include <utility>

#include "editline/readline.h"
#include "stampede/core/process/folders.h"
#include "stampede/core/process/system_call.h"

namespace stampede {
namespace {

// The completer is global because readline's callbacks take no context pointer.
LineEditor::Complete& Completer() {
  static auto& complete = *new LineEditor::Complete();
  return complete;
}

// Returns the next completion that begins with `text`, or the first if `state` is 0.
char* NextCompletion(const char* text, int state) {
  static auto& words = *new std::vector<std::string>();
  static std::size_t next = 0;
  const std::string_view line(rl_line_buffer, static_cast<std::size_t>(rl_point));
  if (state == 0) {
    words = Completer()(line);
    next = 0;
  }
  // A completion may have several words, and its first words may already be on the line.
  const std::string_view begun(text);
  while (next < words.size()) {
    const std::string& word = words[next++];
    for (std::size_t at = 0; at != std::string::npos; at = word.find(' ', at)) {
      if (at != 0) ++at;
      const std::string rest = word.substr(at);
      const bool fits =
          rest.starts_with(begun) && line.ends_with(word.substr(0, at) + std::string(begun));
      if (fits) return strdup(rest.c_str());
    }
  }
  return nullptr;
}

char** AllCompletions(const char* text, int, int) {
  rl_attempted_completion_over = 1;  // do not fall back to file names
  return rl_completion_matches(text, NextCompletion);
}

namespace fs = std::filesystem;

constexpr off_t kMostBytes = off_t{1} << 20;

std::string Variable(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

// Opens a regular file, without following a link or blocking on a pipe. Returns -1 on failure.
int OpenFile(const std::string& file, int flags) {
  constexpr mode_t kOwner = S_IRUSR | S_IWUSR;
  const int opened =
      open(file.c_str(), flags | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK | O_NOCTTY, kOwner);
  struct stat about {};
  if (opened < 0 || (fstat(opened, &about) == 0 && S_ISREG(about.st_mode))) return opened;
  close(opened);
  return -1;
}

bool IsTyped(std::string_view line) {
  return !line.empty() && std::none_of(line.begin(), line.end(), [](char c) {
    return static_cast<unsigned char>(c) < ' ' || c == '\x7f';
  });
}

}  // namespace

LineEditor::LineEditor(std::string prompt, Complete complete) : prompt_(std::move(prompt)) {
  Completer() = std::move(complete);
  rl_catch_signals = 0;  // the command handles signals itself
  rl_initialize();
  rl_attempted_completion_function = AllCompletions;
}

LineEditor::~LineEditor() {
  Completer() = nullptr;
}

void LineEditor::Remember(const std::string& line) {
  add_history(line.c_str());
}

std::optional<std::string> LineEditor::Read() {
  char* const typed = readline(prompt_.c_str());
  if (typed == nullptr) {
    std::puts("");
    return std::nullopt;
  }
  std::string line(typed);
  std::free(typed);
  if (!line.empty()) Remember(line);
  return line;
}

CommandHistory::CommandHistory(std::string_view name) {
  std::string state = Variable("XDG_STATE_HOME");
  const std::string home = Variable("HOME");
  if (!state.starts_with('/')) state = home.starts_with('/') ? home + "/.local/state" : "";
  if (!state.empty()) file_ = state + "/stampede/" + std::string(name);
}

std::vector<std::string> CommandHistory::Read() const {
  std::vector<std::string> lines;
  const int file = file_.empty() ? -1 : OpenFile(file_, O_RDONLY);
  if (file < 0) return lines;
  const off_t size = lseek(file, 0, SEEK_END);
  const off_t from = std::max<off_t>(0, size - kMostBytes);
  std::string text(static_cast<std::size_t>(size - from), '\0');
  const ssize_t got = pread(file, text.data(), text.size(), from);
  close(file);
  text.resize(static_cast<std::size_t>(std::max<ssize_t>(0, got)));
  std::size_t begin = from == 0 ? 0 : text.find('\n') + 1;
  for (std::size_t end = 0; (end = text.find('\n', begin)) != std::string::npos; begin = end + 1) {
    std::string line = text.substr(begin, end - begin);
    if (IsTyped(line)) lines.push_back(std::move(line));
  }
  if (lines.size() > kMost) lines.erase(lines.begin(), lines.end() - kMost);
  return lines;
}

void CommandHistory::Add(const std::string& line) const {
  if (file_.empty() || !IsTyped(line)) return;
  std::error_code ignored;
  internal::MakeFolder(fs::path(file_).parent_path(), S_IRWXU).IgnoreError();
  const int file = OpenFile(file_, O_WRONLY | O_APPEND | O_CREAT);
  if (file < 0) return;
  const bool written = internal::WriteAll(file, line + "\n");
  const bool long_enough = lseek(file, 0, SEEK_END) > kMostBytes;
  close(file);
  if (!written || !long_enough) return;
  std::string latest;
  for (const std::string& kept : Read()) latest += kept + "\n";
  const std::string shorter = file_ + "." + std::to_string(getpid());
  const int made = OpenFile(shorter, O_WRONLY | O_CREAT | O_EXCL);
  if (made < 0) return;
  const bool whole = internal::WriteAll(made, latest);
  close(made);
  if (whole) fs::rename(shorter, file_, ignored);
  if (!whole || ignored) fs::remove(shorter, ignored);
}

bool CommandHistory::exists() const {
  return !file_.empty() && access(file_.c_str(), R_OK | W_OK) == 0;
}

}  // namespace stampede
