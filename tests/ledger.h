// For tests of verdicts: a ledger whose primary r0 logs what clients add, with one defect for each
// way in which a hunt could say "nothing found" without having checked.
#ifndef STAMPEDE_TESTS_LEDGER_H_
#define STAMPEDE_TESTS_LEDGER_H_

#include <cstdint>
#include <cstdio>
#include <map>
#include <string>
#include <unistd.h>
#include <variant>
#include <vector>

#include "stampede/core/protocol.h"
#include "stampede/invariants/commit_order_witness.h"
#include "stampede/invariants/invariant_set.h"
#include "stampede/invariants/invariants_of.h"
#include "stampede/invariants/linearizability/linearizability.h"

namespace stampede {

struct Ledger {
  enum class Defect : std::uint8_t {
    kNone,
    kWrongAmount,
    kAddsTwice,
    kSilent,
    kBlocks,
    kUnnamedTimer,
    kUnnamedMark,
    kNeedsAll,
    kPastDeadline,
    kPrints,
    kMostlySilent
  };
  friend constexpr auto EnumNames(Defect) {
    return Names("none", "wrong-amount", "adds-twice", "silent", "blocks", "unnamed-timer",
                 "unnamed-mark", "needs-all", "past-deadline", "prints", "mostly-silent");
  }
  struct Config {
    Defect defect{};
    bool gives_up = false;  // a client does not ask twice
    bool promises = true;   // progress
    bool as_queue = false;  // a model that only recorded histories can have
    Duration jump = Milliseconds(400);
    STAMPEDE_FIELDS(Config, defect, gives_up, promises, as_queue, jump)
  };
  enum class Timer : std::uint8_t { kRetry, kCount };
  friend constexpr auto EnumNames(Timer) { return Names("retry"); }
  enum class Mark : std::uint8_t { kAdded };
  friend constexpr auto EnumNames(Mark) { return Names("added"); }

  struct RequestId {  // it need not have a default constructor
    RequestId(std::uint64_t its_client, std::uint64_t number)
        : client(its_client), request(number) {}
    std::uint64_t client = 0;
    std::uint64_t request = 0;
    STAMPEDE_FIELDS(RequestId, client, request)
    std::string Name() const {
      return "c" + std::to_string(client) + "#" + std::to_string(request);
    }
  };
  struct Add {
    std::uint16_t node = 0;
    std::uint64_t client = 0;
    std::uint64_t request = 0;
    std::int64_t amount = 0;
    STAMPEDE_FIELDS(Add, node, client, request, amount)
    std::string ToString() const { return "add " + std::to_string(amount); }
  };
  struct Sum {
    std::uint64_t request = 0;
    std::string sum;
    STAMPEDE_FIELDS(Sum, request, sum)
  };
  using Message = std::variant<Add, Sum>;
  using Operation = std::int64_t;
  using Result = std::string;
  using LoggedOperation = Add;

  struct Replica {
    std::vector<Add> log;
    std::int64_t sum = 0;
    std::map<NodeId, Sum> latest;
    STAMPEDE_FIELDS(Replica, log, sum, latest)
  };
  struct Client {
    Add open;
    bool waits = false;
    STAMPEDE_FIELDS(Client, open, waits)
  };

  using Scene = StepContext<Ledger>;
  static constexpr NodeId kPrimary = NodeId::Replica(0);

  static void OnMessage(const Scene& context, Replica& self, NodeId client, Add add,
                        Effects<Ledger>& out) {
    const Defect defect = context.config.defect;
    if (context.self != kPrimary) return out.Send(client, Sum{add.request, ""});
    if (defect == Defect::kSilent) return;
    if (defect == Defect::kMostlySilent && add.request % 10 != 0) return;
    if (defect == Defect::kPrints) std::puts("adding");
    if (defect == Defect::kBlocks) pause();
    if (defect == Defect::kUnnamedTimer) out.SetTimer(Timer::kCount, Milliseconds(1));
    out.Note(static_cast<Mark>(defect == Defect::kUnnamedMark ? 200 : 0));
    Sum& latest = self.latest[client];
    if (add.request > latest.request ||
        (defect == Defect::kAddsTwice && add.request == latest.request)) {
      if (defect == Defect::kWrongAmount) ++add.amount;
      self.log.push_back(add);
      latest = {add.request, std::to_string(self.sum += add.amount)};
    }
    out.Send(client, latest);
  }
  static void OnInvoke(const Scene& context, Client& self, const Invoke<Ledger>& invoke,
                       Effects<Ledger>& out) {
    self = {{context.self.index(), context.self.index(), invoke.number.value(), invoke.operation},
            true};
    // With the defect, the client wants a word from r1 before it asks the primary.
    out.Send(NodeId::Replica(context.config.defect == Defect::kNeedsAll ? 1 : 0), self.open);
    out.SetTimer(Timer::kRetry,
                 Milliseconds(context.config.defect == Defect::kPastDeadline ? -5 : 30));
  }
  static void OnTimer(const Scene& context, Client& self, Timer, Effects<Ledger>& out) {
    if (!context.config.gives_up)
      return OnInvoke(context, self, {self.open.amount, OperationNumber(self.open.request)}, out);
    self.waits = false;
    out.GiveUp();
  }
  static void OnMessage(const Scene&, Client& self, NodeId from, const Sum& sum,
                        Effects<Ledger>& out) {
    if (!self.waits || sum.request != self.open.request) return;
    if (from != kPrimary) return out.Send(kPrimary, self.open);
    self.waits = false;
    out.CancelTimer(Timer::kRetry);
    out.Return(sum.sum);
  }

  static Operation DrawOperation(const Cluster<Ledger>&, std::uint64_t key, std::uint16_t client,
                                 std::uint64_t index) {
    return Between(Draw(key, index << 16 | client), 1, 9);
  }
  static FaultBudget Budget(const Cluster<Ledger>& cluster) {
    return {.crashes = 0, .restarts = false, .clocks = {.jump = cluster.config.jump}};
  }
  static bool WithinFaultModel(const Cluster<Ledger>& cluster, std::span<const Replica>,
                               const ReplicaLosses& losses) {
    return cluster.config.promises && losses.crashed.empty();
  }
  static ReplicaSummary Summarize(const Context<Ledger>& context, const Replica& replica) {
    return {.serving = true,
            .leading = context.self == kPrimary,
            .last = replica.log.size(),
            .committed = replica.log.size()};
  }
  // Only the primary has the log, so only it is a member.
  static ReplicaSet MembersOf(const Replica&) { return ReplicaSet::First(1); }

  static std::uint64_t ChainAt(const Replica&, std::uint64_t n) { return n; }
  static std::uint64_t FirstHeld(const Replica&) { return 1; }
  static std::uint64_t StateDigest(const Replica& replica) {
    return static_cast<std::uint64_t>(replica.sum);
  }
  static Add OperationAt(const Replica& replica, std::uint64_t n) { return replica.log[n - 1]; }
  static RequestId RequestAt(const Replica& replica, std::uint64_t n) {
    return {replica.log[n - 1].client, replica.log[n - 1].request};
  }
  static RequestId RequestOf(const Client& client) {
    return {client.open.client, client.open.request};
  }
  static bool ReadsOnly(Operation) { return false; }
  static bool IsEntryOf(const Add& entry, Operation amount) { return entry.amount == amount; }
};

// It executes whatever the log holds, so it shares the primary's defects.
template <>
struct SpecificationOf<Ledger> {
  void Start(const Cluster<Ledger>&) { sum = 0; }
  std::string Execute(const Ledger::Add& entry) { return std::to_string(sum += entry.amount); }
  std::uint64_t StateDigest() const { return static_cast<std::uint64_t>(sum); }
  std::uint64_t ClientsDigest() const { return 0; }
  std::int64_t sum = 0;
};

template <>
struct HistoryOf<Ledger> {
  static linearizability::ModelKind Model(const Cluster<Ledger>& cluster) {
    return cluster.config.as_queue ? linearizability::ModelKind::kQueue
                                   : linearizability::ModelKind::kAccumulator;
  }
  static bool Asked(std::int64_t amount, linearizability::History& history,
                    linearizability::Event& asked) {
    asked.function = linearizability::Function::kAdd;
    asked.a = history.values.Number(amount);
    return true;
  }
  static void Answered(const std::string& sum, linearizability::History& history,
                       linearizability::Event& answered) {
    answered.a = history.values.Number(std::stoll(sum));
  }
};

template <>
struct InvariantsOf<Ledger> {
  using Type = InvariantSet<Ledger, Linearizability<Ledger>, CommitOrderWitness<Ledger>>;
};

}  // namespace stampede

#endif  // STAMPEDE_TESTS_LEDGER_H_
