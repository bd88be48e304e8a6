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

class LibraryNode {
 public:
  struct Declared {
    LibraryFunctions functions;
    std::size_t message_types = 0;
    std::span<const std::string_view> defects;
    Duration tick;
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
  ReplicaSummary Summary() const { return summary_; }
  std::uint64_t StateDigest() const { return digest_; }
  Shown State() const { return {map_.rows()}; }

  // --- For api.cc ---

  // The node whose library is running on this thread, or null.
  static LibraryNode* Running();
  Env& env() { return env_; }
  std::uint64_t applied() const { return applied_; }
  void Send(int to, int type, std::string_view bytes);
  File& ChangeJournal();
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
  void Report(const stampede_status& status);
  void SyncIfChanged();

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
  ReplicaSummary summary_;
  std::uint64_t digest_ = 0;
};

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_LIBRARY_LIBRARY_NODE_H_
