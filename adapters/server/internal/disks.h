// The disks of a process's nodes, which share one log. It also holds who the process is, and whom
// it has met.
#ifndef STAMPEDE_NODE_INTERNAL_DISKS_H_
#define STAMPEDE_NODE_INTERNAL_DISKS_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "stampede/node/internal/any_host.h"
#include "stampede/node/internal/identity.h"
#include "stampede/node/internal/log_file.h"

namespace stampede::internal {

// The log holds a prefix of each node's writes. A write that waits behind a sync does not wait
// here: one sync of the file then serves all syncs of a batch.
class Disks {
 public:
  // REQUIRES: the arguments outlive this.
  Disks(const ServerOptions& options, const HostFacts& facts, AnyHost& host)
      : options_(options),
        facts_(facts),
        host_(host),
        file_(options),
        writes_(options.nodes.size()) {}

  // Gives the host what the log holds. `seed` is random. Without `needs_folder`, a folder that is
  // not there is made when a node first writes.
  absl::Status Open(std::uint64_t seed, bool needs_folder);
  // The same for the bytes of a log.
  absl::Status Load(std::string_view bytes);
  const Identity& self() const { return self_; }
  const Incarnation& incarnation() const { return self_.process; }
  // Whether a process has booted from this folder.
  bool is_used() const { return is_used_; }
  const MetPeers& met() const { return met_; }
  // The bytes at the end of the log that were no whole frame.
  std::size_t dropped() const { return dropped_; }
  // The file that then keeps the old log.
  const std::string& torn_copy() const { return torn_copy_; }
  // How many writes the node has made, in all its incarnations.
  std::uint64_t writes(std::size_t slot) const { return writes_[slot]; }

  // The next Sync() makes these durable.
  void Renumber(std::uint32_t incarnation) { self_.process.number = incarnation; }
  void NoteBoot();
  // Returns whether the log has changed. Only that of a replica holds its peers.
  bool Meet(const Identity& peer);
  // Takes this effect of the host's latest step.
  void Write(std::size_t slot, std::size_t effect);
  // Whether so much waits for a sync that it should not wait longer.
  bool is_full() const { return changes_.size() > options_.queue_limit; }
  // Makes all writes durable. The first call makes the incarnation durable, too.
  absl::Status Sync();
  // Marks all that was synced as whole. REQUIRES: nothing has failed.
  absl::Status Close();
  // Later starts fail with this text, until the operator has acted on it.
  absl::Status KeepRefusal(const std::string& text) { return file_.WriteRefusal(text + "\n"); }

 private:
  absl::Status Read(const std::string& bytes);
  absl::Status SaveTornLog(const std::string& bytes);
  absl::Status CheckRefusal();
  absl::Status Rewrite();

  const ServerOptions& options_;
  const HostFacts& facts_;
  AnyHost& host_;
  LogFile file_;
  std::string torn_copy_;
  bool needs_folder_ = true;
  bool has_folder_ = false;
  Identity self_;
  bool is_used_ = false;
  bool is_head_durable_ = false;
  MetPeers met_;
  std::vector<std::uint64_t> writes_;
  std::string changes_;
  std::size_t dropped_ = 0;
  std::uint64_t seed_ = 0;
  std::uint64_t rewrites_ = 0;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_NODE_INTERNAL_DISKS_H_
