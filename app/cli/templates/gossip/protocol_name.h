// A grow-only counter (Shapiro et al., "Conflict-Free Replicated Data Types", SSS 2011). Every node
// counts events and periodically sends all counts that it knows to another node. The larger of two
// counts of a node is the newer one. So all nodes eventually know all counts, even if messages are
// lost, late or duplicated.
//
// A node's own count must be durable before it is sent, or a restarted node would reuse a count.
#ifndef PROTOCOL_NAME_H_
#define PROTOCOL_NAME_H_

#include <array>
#include <cstdint>
#include <span>
#include <string_view>
#include <variant>
#include <vector>

#include "stampede/core/fingerprint.h"
#include "stampede/core/protocol.h"

struct ProtocolName {
  static constexpr std::string_view kName = "protocol_name";
  static constexpr std::string_view kTitle = "counters that spread by gossip";

  enum class Defect : std::uint8_t { kNone, kTellsBeforeSync };
  friend constexpr auto EnumNames(Defect) {
    return std::to_array<std::string_view>({"none", "tells-before-sync"});
  }

  struct Config {
    Defect defect = Defect::kNone;
    std::uint64_t events = 20;  // events that each node counts; then all nodes must converge
    stampede::Duration count_every = stampede::Milliseconds(20);
    stampede::Duration tell_every = stampede::Milliseconds(10);
    STAMPEDE_FIELDS(Config, defect, events, count_every, tell_every)
  };

  // All counts that the sender knows, indexed by the node that counted.
  struct Counts {
    std::vector<std::uint64_t> known;
    STAMPEDE_FIELDS(Counts, known)
  };
  using Message = std::variant<Counts>;

  enum class Timer : std::uint8_t { kCount, kTell };
  friend constexpr auto EnumNames(Timer) {
    return std::to_array<std::string_view>({"count", "tell"});
  }

  struct Replica {
    std::vector<std::uint64_t> known;  // includes the node's own count
    stampede::SyncToken syncs;
    STAMPEDE_FIELDS(Replica, known, syncs)
  };
  // A node stores only its own count. After a restart, gossip brings back the other counts.
  struct Durable {
    std::uint64_t own = 0;
    STAMPEDE_FIELDS(Durable, own)
  };

  // The handlers of a node: one for each input type.
  using Context = stampede::StepContext<ProtocolName>;
  using Effects = stampede::Effects<ProtocolName>;
  static void OnStart(const Context&, Replica& self, const stampede::Boot<ProtocolName>&,
                      Effects& out);
  static void OnMessage(const Context&, Replica& self, stampede::NodeId from, const Counts&,
                        Effects& out);
  static void OnTimer(const Context&, Replica& self, Timer, Effects& out);

  // After the faults heal, this digest must become equal on all running nodes.
  static std::uint64_t StateDigest(const Replica& replica) {
    return stampede::Fingerprint(replica.known);
  }

  static std::span<const stampede::DefectInfo> Defects() {
    static constexpr stampede::DefectInfo kDefects[] = {
        {.name = "tells-before-sync",
         .what = "a node tells others a count that its disk does not hold yet",
         .source = "planted to be found first",
         .invariant = "counted-first"}};
    return kDefects;
  }
};

#endif  // PROTOCOL_NAME_H_
