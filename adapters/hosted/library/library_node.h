// A hosted node around the functions of api.h. It has what every replication library needs of its
// host: the tick timer, the journal, sync before send, the key-value state, responses and reports.
#ifndef STAMPEDE_HOSTED_LIBRARY_LIBRARY_NODE_H_
#define STAMPEDE_HOSTED_LIBRARY_LIBRARY_NODE_H_

#include <csetjmp>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "stampede/core/replica_summary.h"
#include "stampede/harness/operation.h"
#include "stampede/hosted/env.h"
#include "stampede/hosted/library/api.h"
#include "stampede/hosted/library/redirects.h"
#include "stampede/hosted/library/replicated_map.h"

namespace stampede::hosted::internal {

// The Rust crate has a struct with the same layout.
struct LibraryFunctions {
  decltype(&node_start) start;
  decltype(&node_receive) receive;
  decltype(&node_tick) tick;
  decltype(&node_propose) propose;
  decltype(&node_status) status;
  decltype(&node_free) free;
};

// Apart from those, because a project keeps the crate that it was created with.
struct OptionalFunctions {
  bool (*read)(void* node, stampede_bytes command) = nullptr;
  bool (*act)(void* node, const char* action, int target) = nullptr;
};

class LibraryNode {
 public:
  struct Declared {
    LibraryFunctions functions;
    std::size_t message_types = 0;
    std::span<const std::string_view> defects;
    Duration tick;
    bool reads_term_at_sends = false;
    OptionalFunctions optional = {};
    // Of this run:
    std::vector<std::string_view> planted = {};
    std::vector<std::pair<std::string_view, std::int64_t>> options = {};
    bool draws_tick_first = false;
  };
  struct Shown {
    SharedMap<std::string, std::int64_t> rows;
    STAMPEDE_FIELDS(Shown, rows)
  };

  LibraryNode(Env& env, const Declared& declared);
  LibraryNode(const LibraryNode&) = delete;
  LibraryNode& operator=(const LibraryNode&) = delete;
  ~LibraryNode();

  void OnMessage(const Message& message);
  void OnRequest(const Request& request, const harness::Operation& operation);
  // Returns whether the library has accepted the action.
  bool Act(std::string_view action, int target);
  ReplicaSummary Summary() const { return summary_; }
  std::uint64_t StateDigest() const { return digest_; }
  Shown State() const { return {map_.rows()}; }

  // --- For api.cc ---

  // The node whose library is running on this thread, or null.
  static LibraryNode* Running();
  Env& env() { return env_; }
  std::uint64_t applied() const { return applied_; }
  std::int64_t Option(std::string_view name);
  void Send(int to, int type, std::string_view bytes, std::string_view description);
  File& ChangeJournal();
  void Sync(void (*synced)(void*, std::uint64_t), std::uint64_t token);
  void ServeRead(std::uint64_t index, std::string_view command);
  void Apply(std::uint64_t index, std::string_view command);
  std::string_view Snapshot();
  void Restore(std::string_view snapshot);
  bool IsPlanted(std::string_view defect);
  void Fail(std::string_view claim);
  // Fails, and returns to where the library was called. Its memory is never freed.
  [[noreturn]] void Abandon();

 private:
  void Tick();
  void CallLibrary(absl::FunctionRef<void()> call);
  void Step(absl::FunctionRef<void()> call);
  stampede_status ReadStatus();
  void Report(const stampede_status& status);
  void SyncIfChanged();
  void Respond(const ReplicatedMap::Executed& executed);
  void ServeDueReads();

  Env& env_;
  const Declared declared_;
  File& journal_;
  Redirects redirects_;
  void* node_ = nullptr;
  bool has_failed_ = false;
  bool is_synced_ = true;
  std::jmp_buf caller_{};

  ReplicatedMap map_;
  std::uint64_t applied_ = 0;
  std::string snapshot_;
  std::map<std::uint16_t, std::uint64_t>
      proposed_;  // by client: the request that awaits a response
  std::multimap<std::uint64_t, std::string> reads_;  // by the index that they wait for
  ReplicaSummary summary_;
  std::uint64_t digest_ = 0;
};

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_LIBRARY_LIBRARY_NODE_H_
