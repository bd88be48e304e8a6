// The log of a process: DIR/log. After kLogMagic come frames (core/wire/frame.h). The first holds a
// salt and the whole state. Each further one is checked with that salt, and holds its number and
// the changes of one sync. Zeros may follow. adapters/server/README.md has the rest.
//
// A frame is written only when the one before it is durable. So a crash can tear only the last, and
// a damaged frame before a whole one is damage of data that was synced. A clean stop appends a
// frame without changes, so that this holds for all of them.
#ifndef STAMPEDE_NODE_INTERNAL_LOG_FILE_H_
#define STAMPEDE_NODE_INTERNAL_LOG_FILE_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "stampede/node/internal/files.h"
#include "stampede/node/options.h"

namespace stampede::internal {

inline constexpr std::string_view kLogMagic = "stampede log 2\n";

// The state, and then each batch of changes, as views into `bytes`. A torn tail is left out.
absl::StatusOr<std::vector<std::string_view>> ParseLog(std::string_view bytes);

// After an error nobody knows what the file holds, and the process must end.
class LogFile {
 public:
  // REQUIRES: `options` outlive this.
  explicit LogFile(const ServerOptions& options) : options_(options) {}

  // Makes and locks the folder. Returns the bytes of the log; none if there is no log yet.
  absl::StatusOr<std::string> Open();
  std::string path() const { return options_.data + "/log"; }

  // DIR/refused holds why a peer has refused this folder; "" if there is no such file.
  std::string refusal_path() const { return options_.data + "/refused"; }
  absl::StatusOr<std::string> ReadRefusal() const;
  // Makes it durable. "" removes the file.
  absl::Status WriteRefusal(const std::string& text);

  // Replaces the log, durably. A process begins with this: after a kill or a failed sync, what it
  // has read may be in the page cache only. `salt` differs from that of every earlier file.
  absl::Status Rewrite(std::string_view state, std::uint64_t salt);
  // Returns when the changes are durable.
  absl::Status Append(std::string_view changes);
  // Whether the changes outweigh the state so much that Rewrite() pays.
  bool IsWorthRewriting() const;

 private:
  absl::Status WriteAndSync(std::string& bytes);

  const ServerOptions& options_;
  PosixFile folder_;
  PosixFile lock_;
  PosixFile file_;
  std::uint64_t salt_ = 0;
  std::uint64_t frames_ = 0;      // of changes
  std::uint64_t state_size_ = 0;  // where the changes begin
  std::uint64_t end_ = 0;         // of the last frame
  std::uint64_t size_ = 0;        // with the zeros
  std::string buffer_;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_NODE_INTERNAL_LOG_FILE_H_
