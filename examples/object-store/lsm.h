// A log-structured database whose only durable state is in an object store, in the manner of
// SlateDB. README.md describes the design, and the sources of the planted defects.
#ifndef STAMPEDE_EXAMPLES_OBJECT_STORE_LSM_H_
#define STAMPEDE_EXAMPLES_OBJECT_STORE_LSM_H_

#include <deque>
#include <map>
#include <string>
#include <variant>
#include <vector>

#include "stampede/core/calls/object_store.h"
#include "stampede/core/keyed_random.h"
#include "stampede/harness/protocol.h"
#include "stampede/replay/driver/new_protocol_driver.h"

namespace harness = stampede::harness;

using Rows = std::map<std::string, std::int64_t>;
struct Table {  // or an entry of the WAL
  Rows rows;
  STAMPEDE_FIELDS(Table, rows)
};
struct Manifest {
  std::uint64_t version = 0;
  std::uint64_t epoch = 0;          // of the writer
  std::uint64_t flushed = 0;        // the tables hold the WAL up to this slot
  std::vector<std::string> tables;  // oldest first
  STAMPEDE_FIELDS(Manifest, version, epoch, flushed, tables)
};
using Store = stampede::ObjectStore<std::variant<Table, Manifest>>;

// What a node waits for.
enum class For : std::uint8_t { kList, kManifest, kClaim, kFence, kReplay, kWal, kTable, kCommit };
constexpr auto EnumNames(For) {
  return stampede::Names("list", "manifest", "claim", "fence", "replay", "wal", "table", "commit");
}
using Done = Store::Calls<For>::Done;

enum class Defect : std::uint8_t {
  kNone,
  kTrustsFreeSlot,
  kFenceBehindFlush,
  kNoFence,
  kOverwritesWal,
  kConflictMeansFailed,
  kFlushSkipsWrite,
  kDeletesUnknownCommit,
  kOverwritesManifest,
  kCompactionDropsTables,
  kCollectsNewTables
};
constexpr auto EnumNames(Defect) {
  return stampede::Names("none", "trusts-free-slot", "fence-behind-flush", "no-fence",
                         "overwrites-wal", "conflict-means-failed", "flush-skips-write",
                         "deletes-unknown-commit", "overwrites-manifest", "compaction-drops-tables",
                         "collects-new-tables");
}

struct Lsm : harness::WithWorkload<Lsm> {
  static constexpr harness::WorkloadSpec kWorkload = {.kind = harness::WorkloadKind::kKv,
                                                      .at_most_once = true};
  static constexpr stampede::LayoutRole kLayout[] = {{.name = "writer", .size = 2, .crashes = 1},
                                                     {.name = "compactor", .crashes = 1},
                                                     {.name = "collector", .crashes = 1},
                                                     stampede::ObjectStoreRole()};
  struct Config {
    stampede::DefectSet<Defect> defect;
    STAMPEDE_FIELDS(Config, defect)
  };
  struct Alive {  // keeps the other writer from taking over; safety does not depend on it
    STAMPEDE_NO_FIELDS(Alive)
  };
  struct Tick {
    STAMPEDE_NO_FIELDS(Tick)
  };
  using Message = Store::MessagesWith<harness::Request, harness::Reply, Alive>;
  using Timer = std::variant<Tick, stampede::CallTimer, harness::ClientTimer>;

  // Each node has one call at a time, and keeps the manifest that it has last seen.
  struct Caller {
    Store::Calls<For> calls;
    Manifest manifest;
    std::optional<stampede::ETag> etag;
    std::deque<std::string> to_read;
    Rows rows;
  };
  struct Writer : Caller {
    std::uint64_t epoch = 0;  // 0 until it has claimed one
    std::uint64_t slot = 0;   // the last of the WAL that it knows
    bool is_open = false;
    std::deque<harness::Request> queue;
    bool is_busy = false;  // with the first of them
    Rows memtable;         // the part of `rows` that may be in no table
    STAMPEDE_FIELDS(Writer, epoch, slot, is_open, rows, memtable, manifest, etag, queue, is_busy,
                    to_read, calls)
  };
  struct Compactor : Caller {
    STAMPEDE_FIELDS(Compactor, manifest, etag, rows, to_read, calls)
  };
  struct Collector : Caller {
    STAMPEDE_FIELDS(Collector, manifest, etag, rows, to_read, calls)
  };
  using Replica = std::variant<Writer, Compactor, Collector, Store::Server>;

  using Context = stampede::StepContext<Lsm>;
  using Effects = stampede::Effects<Lsm>;
  using NodeId = stampede::NodeId;

  static Replica NewReplica(const stampede::Context<Lsm>& context) {
    if (context.group().Is("writer")) return Writer();
    if (context.group().Is("compactor")) return Compactor();
    return context.group().Is("collector") ? Replica(Collector()) : Replica(Store::Server());
  }
  static stampede::ReplicaSet Servers(const stampede::Context<Lsm>& context) {
    return context.group("writer").members();
  }
  // Writers that do not hear each other keep taking over, so progress needs all links.
  static stampede::ReplicaSet CanProgress(const stampede::Cluster<Lsm>& cluster,
                                          stampede::ReplicaSet members,
                                          const stampede::Connectivity& links) {
    const stampede::ReplicaSet up = members & links.running();
    const bool has_writer = !(up & cluster.layout().MembersOf("writer")).empty();
    const bool has_store = !(up & cluster.layout().MembersOf("store")).empty();
    return links.whole() && has_writer && has_store ? up : stampede::ReplicaSet();
  }
  static constexpr stampede::Duration kTick = stampede::Milliseconds(20);
  static stampede::Duration Timeout(const stampede::Cluster<Lsm>&) { return kTick * 4; }

  static void OnMessage(const Context& context, Store::Server& self, NodeId from,
                        const stampede::StoreRequest auto& request, Effects& out) {
    self.Serve(context, from, request, out);
  }
  static void OnStart(const Context& context, Caller& self, const stampede::Boot<Lsm>& boot,
                      Effects& out) {
    self.calls.Start(boot);
    out.SetTimer(Tick(), stampede::Duration(stampede::Between(context.entropy, 1, 20'000)));
  }
  static void OnMessage(const Context& context, std::derived_from<Caller> auto& self, NodeId,
                        const Store::StoreReply& reply, Effects& out) {
    if (const auto done = self.calls.OnReply(reply, out)) Continue(context, self, *done, out);
  }
  static void OnTimer(const Context& context, std::derived_from<Caller> auto& self,
                      const stampede::CallTimer& timer, Effects& out) {
    if (const auto done = self.calls.OnTimer(timer, out)) Continue(context, self, *done, out);
  }

  static void OnMessage(const Context&, Writer&, NodeId, const harness::Request&, Effects&);
  static void OnMessage(const Context&, Writer&, NodeId, const Alive&, Effects&);
  static void OnTimer(const Context&, Writer&, const Tick&, Effects&);
  static void Continue(const Context&, Writer&, const Done&, Effects&);
  static void OnTimer(const Context&, Compactor&, const Tick&, Effects&);
  static void Continue(const Context&, Compactor&, const Done&, Effects&);
  static void OnTimer(const Context&, Collector&, const Tick&, Effects&);
  static void Continue(const Context&, Collector&, const Done&, Effects&);

  static void Call(const Context&, Caller&, Store::Request, For, Effects&);
  static void Commit(const Context&, Caller&, For, Effects&);
  static void TakeManifest(Caller&, const Done&);
};

// The numbers in keys have a fixed width, so that lists are in their order.
inline std::string KeyOf(const std::string& folder, std::uint64_t number) {
  return folder + std::to_string(100'000 + number).substr(1);
}
inline std::uint64_t NumberIn(const std::string& key) {
  return std::stoull(key.substr(key.find('/') + 1));
}
inline bool Says(const Done& done, stampede::StoreStatus status) {
  return done.reply.has_value() && done.reply->status == status;
}

STAMPEDE_DECLARE_DRIVER(Lsm);

#endif  // STAMPEDE_EXAMPLES_OBJECT_STORE_LSM_H_
