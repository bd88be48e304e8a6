// Maelstrom: the one protocol in C++ that stands for every program of Maelstrom's nodes. A replica
// runs the program as a binaries::Node, and turns its lines into messages. Clients and checks are
// those of the harness.
//
// A service is no node, so that no partition or crash can strike it. A replica sends a request for
// a service to itself, asks the run's Services when that arrives, and sends itself the reply.
#ifndef STAMPEDE_MAELSTROM_PROTOCOL_H_
#define STAMPEDE_MAELSTROM_PROTOCOL_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "stampede/binaries/protocol.h"
#include "stampede/external/value.h"
#include "stampede/maelstrom/services.h"
#include "stampede/maelstrom/type_names.h"

namespace stampede::maelstrom {

// How a program has broken Maelstrom's protocol.
struct ProtocolError {
  std::string summary;
  std::vector<std::string> details;
};

struct Maelstrom {
  using Binaries = binaries::Binaries;

  struct Message {
    std::uint8_t type = 0;  // its place in DeclaredTypes()
    std::string src;        // a node may forward a request in the name of its client
    std::optional<Service> to_service;
    external::Value body;

    std::size_t index() const { return type; }
    void AddTo(Hasher& hasher) const;
    std::string ToString() const;
    void WriteData(internal::ValueWriter& out) const;
  };
  // The first three are those of Binaries.
  enum class Timer : std::uint8_t { kWake, kAskAgain, kResend, kStart };
  friend constexpr auto EnumNames(Timer) { return Names("wake", "ask-again", "resend", "start"); }
  enum class Mark : std::uint8_t { kTells };
  friend constexpr auto EnumNames(Mark) { return Names("output"); }

  enum class Available : std::uint8_t { kAfterFaults, kTotal };
  friend constexpr auto EnumNames(Available) { return Names("after-faults", "total"); }
  struct Config : Binaries::Config {
    Available availability = Available::kAfterFaults;
    bool waits_as_maelstrom = false;  // clients wait for five timeouts, and not two
    bool has_load = false;
    bool adds_zero = false;      // one delta in five is 0, as in Maelstrom
    bool has_more_keys = false;  // see Maelstrom::DrawOperation
    bool clients_stay = false;   // with their first node, as in Maelstrom
    binaries::OfRun<Services> services;
    STAMPEDE_FIELDS(Config, file_system, programs, availability, processors, varies_threads,
                    waits_as_maelstrom, has_load, adds_zero, has_more_keys, kernel, clients_stay)
    STAMPEDE_LEFT_OUT(keeps_alive_as_linux, renames_fail, start, strikes_start, last_driver,
                      startup, session, services)
  };
  using Durable = Binaries::Durable;

  // What a replica waits for. The numbers are the msg_id of those requests.
  enum class Awaits : std::uint8_t { kStart, kInit, kTopology, kNothing };
  friend constexpr auto EnumNames(Awaits) {
    return Names("start", "init_ok", "topology_ok", "nothing");
  }
  struct Replica {
    Awaits awaits = Awaits::kStart;
    std::uint8_t timeouts = 0;  // for which it has waited
    std::uint64_t lines = 0;    // that its program has got
    std::uint64_t calls = 0;    // a hash of all system calls of its program
    std::vector<Message> kept;  // until the program is ready for them
    std::optional<ProtocolError> protocol_error;
    std::unique_ptr<binaries::Node, binaries::EndNode> node;
    FileFaults faults;
    binaries::StallsOfRun stalls;
    STAMPEDE_FIELDS(Replica, awaits, timeouts, lines, calls)
    STAMPEDE_LEFT_OUT(kept, protocol_error, node, faults, stalls)
  };
  struct Client : harness::WorkloadClient {
    std::optional<ProtocolError> protocol_error;
    STAMPEDE_FIELDS(Client, number, waits, operation, reads, pauses, failed, timeouts, asked,
                    refused, answered, built_in, final_reads)
    STAMPEDE_LEFT_OUT(protocol_error)
  };
  using Operation = harness::Operation;
  using Result = harness::Result;
  using Aim = harness::AimOf<Maelstrom>;

  static constexpr bool kForkable = false;

  static void Step(const Context<Maelstrom>& context, Replica& self, const Input<Maelstrom>& input,
                   Effects<Maelstrom>& out);
  static void Step(const Context<Maelstrom>& context, Client& self, const Input<Maelstrom>& input,
                   Effects<Maelstrom>& out);
  static void End(Replica& replica) { replica.node.reset(); }
  static ReplicaSummary Summarize(const Context<Maelstrom>&, const Replica& replica) {
    return {.serving = replica.awaits == Awaits::kNothing};
  }

  static harness::WorkloadSpec Harness() { return Binaries::Harness(); }
  static Operation DrawOperation(const Cluster<Maelstrom>& cluster, std::uint64_t key,
                                 std::uint16_t client, std::uint64_t index);
  static absl::Status ValidateOperation(const Cluster<Maelstrom>&, const Operation& operation);
  static bool ReadsOnly(const Operation& operation) { return operation.ReadsOnly(); }

  static void Vary(std::uint64_t, Cluster<Maelstrom>& cluster, const FixedSettings& fixed);
  static absl::Status Validate(const Cluster<Maelstrom>& cluster) {
    return Binaries::ValidateKernel(cluster.config);
  }
  // Maelstrom makes its final reads so long after the load.
  static constexpr Duration kRestAfterLoad = Seconds(10);
  template <class P>
  static constexpr stampede::internal::AdapterTraits<P> StampedeTraits() {
    auto traits = Binaries::TraitsOfPrograms<P>();
    traits.take_load = [](Cluster<P>& cluster) { cluster.config.has_load = true; };
    traits.rest_after_load = [](const Cluster<P>& cluster) {
      return cluster.config.has_load ? std::optional(kRestAfterLoad) : std::nullopt;
    };
    return traits;
  }
  static Duration Timeout(const Cluster<Maelstrom>&) { return binaries::ThePlan().timeout; }
  static absl::StatusOr<Duration> LivenessBound(const Cluster<Maelstrom>& cluster, Duration) {
    return Timeout(cluster) * 60;
  }
  static FaultBudget Budget(const Cluster<Maelstrom>&) { return binaries::ThePlan().budget; }
  static ReplicaSet CanProgress(const Cluster<Maelstrom>&, ReplicaSet members,
                                const Connectivity& connectivity) {
    return connectivity.whole() ? members & connectivity.running() : ReplicaSet();
  }
};

// Whether any node of this process has answered `init`.
inline bool any_node_has_started = false;

}  // namespace stampede::maelstrom

// For other protocols these are constants.
namespace stampede {

template <>
// NOLINTNEXTLINE(readability-identifier-naming)
inline ProtocolFacts kFactsOf<maelstrom::Maelstrom> = {};
template <>
// NOLINTNEXTLINE(readability-identifier-naming)
inline StatedGuarantees kGuaranteesOf<maelstrom::Maelstrom> = {};
template <>
inline std::size_t MessageTypeCount<maelstrom::Maelstrom>() {
  return maelstrom::DeclaredTypes().size();
}

}  // namespace stampede

#endif  // STAMPEDE_MAELSTROM_PROTOCOL_H_
