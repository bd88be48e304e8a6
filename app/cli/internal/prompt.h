// An interactive prompt, and a command history that persists between sessions.
#ifndef STAMPEDE_CLI_INTERNAL_PROMPT_H_
#define STAMPEDE_CLI_INTERNAL_PROMPT_H_

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace stampede {

// A terminal prompt with line editing, history and tab completion. Only one may exist at a time.
class LineEditor {
 public:
  // Returns the completions for the last word of `line`.
  using Complete = std::function<std::vector<std::string>(std::string_view line)>;

  LineEditor(std::string prompt, Complete complete);
  LineEditor(const LineEditor&) = delete;
  LineEditor& operator=(const LineEditor&) = delete;
  ~LineEditor();

  // Adds `line` to the editor's history as if it had been typed.
  void Remember(const std::string& line);
  // Returns nullopt at the end of the input.
  std::optional<std::string> Read();

 private:
  const std::string prompt_;
};

// The user's history file: one command per line, the oldest first. It is only a convenience, so
// read and write errors are silently ignored.
class CommandHistory {
 public:
  // Uses the file `name` in $XDG_STATE_HOME/stampede, or by default in ~/.local/state/stampede (XDG
  // Base Directory Specification). Saves nothing if neither XDG_STATE_HOME nor HOME is set.
  explicit CommandHistory(std::string_view name);

  // Returns the latest lines, at most kMost.
  std::vector<std::string> Read() const;
  // Appends `line`. Creates the file and its folders if needed, readable only by the user. When the
  // file exceeds 1 MiB, keeps only the latest kMost lines.
  void Add(const std::string& line) const;
  // Whether the file exists and is readable and writable.
  bool exists() const;

  static constexpr std::size_t kMost = 1'000;

 private:
  std::string file_;  // "" if the environment names no folder
};

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_PROMPT_H_
