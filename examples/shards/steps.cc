#include <array>
#include <string>

#include "shards.h"
#include "stampede/core/keyed_random.h"

using stampede::Milliseconds;
using stampede::Payload;

namespace {

constexpr std::uint64_t kShards = 2;

bool Planted(const Store::Context& context, Defect defect) {
  return context.config.defect == defect;
}

// Move m takes shard m % kShards to the other group. The first moves create the shards.
struct Move {
  Move(const Store::Context& context, std::uint64_t moved)
      : from(context.group("shard", (moved % kShards + moved / kShards + 1) % 2)),
        to(context.group("shard", 1u - from.index)),
        words(" k" + std::to_string(moved % kShards) + " " + std::to_string(moved + 1)) {}

  stampede::ReplicaGroup from;
  stampede::ReplicaGroup to;
  std::string words;  // key and epoch
};

void Rest(const Store::Context& context, const Store::Master& self, Store::Effects& out) {
  if (self.moved < context.config.moves)
    out.SetTimer(Store::Timer::kMove,
                 Milliseconds(self.moved < kShards ? 0 : static_cast<int>(context.entropy % 60)));
}

void Ask(const Store::Context& context, Store::Client& self, Store::Effects& out) {
  const stampede::ReplicaGroup group = context.group("shard", self.group);
  // A read has its number too: the answer to an earlier one must not pass for its own.
  self.request =
      Payload(self.operation + " " + context.self.ToString() + " " + std::to_string(self.number));
  if (self.groups.waiting(group) < 2) self.groups.Ask(group, self.request);
  out.SetTimer(Store::Timer::kAskOther, context.config.raft.client_retry * 2);
}

}  // namespace

// --- The master: freeze, install, note the move, drop. After a restart it does its move again.

void Store::OnStart(const Context& context, Master& self, const stampede::Boot<Store>& boot,
                    Effects& out) {
  self.moved = boot.disk.moved;
  if (boot.disk.moving) out.Note(Mark::kResumed);
  if (!boot.disk.moving || !Planted(context, Defect::kForgetsMove)) Rest(context, self, out);
}

void Store::OnTimer(const Context& context, Master& self, Timer, Effects& out) {
  const Move move(context, self.moved);
  out.Write({self.moved, true});
  out.Sync({});
  const char* verb = Planted(context, Defect::kCopiesBeforeFreeze) ? "copy" : "freeze";
  self.groups.Ask(move.from, Payload(verb + move.words));
}

void Store::OnAnswer(const Context& context, Master& self, const Raft::Answer& answer,
                     Effects& out) {
  const Move move(context, self.moved);
  const std::string_view asked = answer.operation.bytes();
  if (asked.starts_with("copy")) self.groups.Ask(move.from, Payload("freeze" + move.words));
  if (asked.starts_with(Planted(context, Defect::kCopiesBeforeFreeze) ? "copy" : "freeze")) {
    if (Planted(context, Defect::kDropsBeforeInstall))
      self.groups.Ask(move.from, Payload("drop" + move.words));
    self.groups.Ask(move.to, Payload("install" + move.words + " " + answer.result));
  } else if (asked.starts_with("install")) {
    out.Note(Mark::kMoved);
    out.Write({++self.moved, false});
    out.Sync({});
    self.groups.Ask(move.from, Payload("drop" + move.words));
    Rest(context, self, out);
  }
}

// --- A client asks the groups in turn, until one has the shard.

void Store::OnInvoke(const Context& context, Client& self, const stampede::Invoke<Store>& invoke,
                     Effects& out) {
  // It is also the operator, who changes the members and leaders of groups.
  const stampede::ReplicaGroup group = context.group("shard", context.entropy % 2);
  const auto change =
      Raft::Protocol::DrawChangeOfGroup(Raft::ClusterOf(context, group), context.entropy);
  if (change.has_value() && self.groups.waiting(group) == 0) self.groups.Ask(group, *change);

  self.operation = invoke.operation;
  self.number = invoke.number.value() * 1'000;
  Ask(context, self, out);
}

void Store::OnTimer(const Context& context, Client& self, Timer, Effects& out) {
  self.group = 1 - self.group;
  if (Planted(context, Defect::kRetryIsNew)) ++self.number;
  Ask(context, self, out);
}

void Store::OnAnswer(const Context&, Client& self, const Raft::Answer& answer, Effects& out) {
  if (self.operation.empty() || !(answer.operation == self.request)) return;
  if (answer.result == kElsewhere) {
    out.Note(Mark::kRedirected);
    if (answer.group.index == self.group) out.SetTimer(Timer::kAskOther, Milliseconds(2));
    return;
  }
  self.operation.clear();
  out.CancelTimer(Timer::kAskOther);
  out.Return(answer.result.starts_with('=') ? answer.result.substr(1) : answer.result);
}

Store::Operation Store::DrawOperation(const stampede::Cluster<Store>&, std::uint64_t key,
                                      std::uint16_t client, std::uint64_t index) {
  const std::uint64_t draw = stampede::Draw(key, std::uint64_t{client} << 48 | index);
  const std::string shard =
      " k" + std::to_string(stampede::Below(stampede::Draw(draw, 1), kShards));
  const std::string value = " c" + std::to_string(client) + "." + std::to_string(index) + ",";
  const std::uint64_t kind = stampede::Below(draw, 6);
  return kind == 0 ? "put" + shard + value : kind < 3 ? "append" + shard + value : "get" + shard;
}

std::span<const stampede::DefectInfo> Store::Defects() {
  constexpr std::string_view kFence =
      "Burrows, The Chubby lock service (OSDI 2006), section 2.4: sequencers";
  constexpr std::string_view kLab =
      "MIT 6.5840, the lab on a sharded key/value service: its rules for moves";
  constexpr std::string_view kRifl =
      "Lee et al., Implementing Linearizability at Large Scale and Low Latency (SOSP 2015)";
  static constexpr auto kDefects = std::to_array<stampede::DefectInfo>({
      {"frozen-reads", 0, "a group answers reads from a shard that it has given away", kLab,
       "linearizability"},
      {"copies-before-freeze", 0, "the master copies a shard while its group still takes writes",
       kLab, "linearizability"},
      {"installs-again", 0, "a repeated install overwrites what was written since", kLab,
       "linearizability"},
      {"old-drop", 0, "a late drop of an earlier move empties a shard that has come back", kFence,
       "linearizability"},
      {"drops-before-install", 0, "the only copy of a shard is in the master's memory", kLab,
       "linearizability"},
      {"table-stays-behind", 0, "a shard moves without its record of the writes that are done",
       kRifl, "linearizability"},
      {"retry-is-new", 0, "a client gives a write a new number when it asks again", kRifl,
       "linearizability"},
      {"forgets-move", 0, "a master that restarts leaves a shard frozen", kLab, "progress"},
      {"drops-whatever-is-frozen", 0, "a drop of any epoch empties a shard that is frozen", "",
       "linearizability"},
  });
  return kDefects;
}
