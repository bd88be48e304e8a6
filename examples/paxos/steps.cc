#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "paxos.h"
#include "stampede/core/keyed_random.h"

using stampede::Milliseconds;
using stampede::NodeId;

namespace {

using Context = Paxos::Context;
using Defect = Paxos::Defect;

constexpr int kMostTries = 4;

bool Planted(const Context& context, Defect defect) {
  return context.config.defect == defect;
}

// The answer leaves when the register is on the disk.
template <class Answer>
void KeepAndAnswer(Paxos::Acceptor& self, const std::string& key, const Paxos::Register& now,
                   NodeId to, const Answer& answer, bool hurries, Paxos::Effects& out) {
  self.registers.Put(key, now);
  if (hurries) out.SendNow(to, answer);
  out.Put(&Paxos::Durable::registers, key, now);
  out.Sync({});
  if (!hurries) out.Send(to, answer);
}

// True only with the planted defect. Accepting the same value again raises its ballot:
//   1. Of three acceptors, the first takes b in ballot 1, and the third takes c in ballot 2.
//   2. A read has the first two accept b in ballot 3, and returns b.
//   3. A read asks the first and the third. If b still had ballot 1 there, c would win.
bool SparesWrite(const Context& context, const Paxos::Register& held, const Paxos::Accept& accept) {
  return Planted(context, Defect::kSameValueKeepsItsBallot) && held.value == accept.value &&
         held.promised == accept.ballot;
}

// True only with the planted defect. A new ballot for the same value must reach the disk, too.
// Otherwise a restart after step 2 of SparesWrite() brings the old ballot back.
bool KeepsInMemoryOnly(const Context& context, const Paxos::Register& held,
                       const Paxos::Accept& accept) {
  return Planted(context, Defect::kSameValueIsNotWritten) && held.value == accept.value &&
         held.promised == accept.ballot;
}

// True only with the planted defect. The first Accept may still be on its way to a slow disk. If
// the acceptor answers the copy and crashes, a chosen value is on a minority.
bool AnswersCopyAtOnce(const Context& context, const Paxos::Register& held,
                       const Paxos::Accept& accept) {
  return Planted(context, Defect::kRepeatedAcceptBeforeSync) && held.accepted == accept.ballot;
}

template <class Question>
void AskAcceptors(const Context& context, Paxos::Round& round, const Question& question,
                  Paxos::Effects& out) {
  round.answered.Clear();
  round.answers = 0;
  for (const NodeId acceptor : context.group("acceptor").members()) out.Send(acceptor, question);
}

// Counts the answer, and returns whether it completes a majority.
bool IsLastOfMajority(const Context& context, Paxos::Round& round, NodeId from) {
  if (round.answered.Contains(from) && !Planted(context, Defect::kCountsTwice)) return false;
  round.answered.Add(from);
  const stampede::ReplicaGroup acceptors = context.group("acceptor");
  return ++round.answers == (Planted(context, Defect::kHalfIsEnough) ? (acceptors.size + 1) / 2
                                                                     : acceptors.majority());
}

void BeginRound(const Context& context, Paxos::Proposer& self, NodeId client, Paxos::Effects& out) {
  Paxos::Round& round = self.rounds[client];
  round = {round.request, round.key, round.tries + 1, {++self.ballots, context.self}};
  if (!Planted(context, Defect::kBallotReused)) out.Set(&Paxos::Durable::ballots, self.ballots);
  out.Sync({});
  AskAcceptors(context, round, Paxos::Prepare{round.key, round.ballot}, out);
  out.SetTimer(Paxos::Retry{client}, Milliseconds(60));
}

void EndRound(Paxos::Proposer& self, NodeId client, const std::optional<std::string>& result,
              Paxos::Effects& out) {
  out.Note(result.has_value() ? Paxos::Mark::kChosen : Paxos::Mark::kUnknown);
  out.Send(client, Paxos::Reply{self.rounds[client].request.number, result});
  out.CancelTimer(Paxos::Retry{client});
  self.rounds.erase(client);
}

auto RoundOf(Paxos::Proposer& self, const Paxos::Ballot& ballot) {
  return std::find_if(self.rounds.begin(), self.rounds.end(),
                      [&](const auto& round) { return round.second.ballot == ballot; });
}

// Changes `value`, and returns the answer.
std::string Execute(const std::string& operation, std::string& value) {
  const std::vector<std::string> words = absl::StrSplit(operation, ' ');
  if (words[0] == "get") return value;
  if (words[0] == "cas" && value != words[2]) return "no";
  value = words.back();
  return "ok";
}

}  // namespace

// --- Acceptors

void Paxos::OnStart(const Context&, Acceptor& self, const stampede::Boot<Paxos>& boot, Effects&) {
  self.registers = boot.disk.registers;
}

void Paxos::OnMessage(const Context& context, Acceptor& self, NodeId from, const Prepare& prepare,
                      Effects& out) {
  Register now = self.registers.Get(prepare.key);
  if (prepare.ballot < now.promised) return out.Send(from, Refusal{prepare.ballot, now.promised});
  now.promised = prepare.ballot;
  KeepAndAnswer(self, prepare.key, now, from,
                Promise{prepare.key, prepare.ballot, now.accepted, now.value},
                Planted(context, Defect::kPromisesBeforeSync), out);
}

void Paxos::OnMessage(const Context& context, Acceptor& self, NodeId from, const Accept& accept,
                      Effects& out) {
  const Register held = self.registers.Get(accept.key);
  const Ballot promised = held.promised;
  if (accept.ballot < promised) return out.Send(from, Refusal{accept.ballot, promised});
  if (SparesWrite(context, held, accept)) return out.Send(from, Accepted{accept.ballot});
  if (AnswersCopyAtOnce(context, held, accept)) return out.SendNow(from, Accepted{accept.ballot});
  // An acceptor may get an Accept without its Prepare, and an older Accept after it.
  const Register now{Planted(context, Defect::kAcceptKeepsPromise) ? promised : accept.ballot,
                     accept.ballot, accept.value};
  if (KeepsInMemoryOnly(context, held, accept)) {
    self.registers.Put(accept.key, now);
    return out.Send(from, Accepted{accept.ballot});
  }
  KeepAndAnswer(self, accept.key, now, from, Accepted{accept.ballot},
                Planted(context, Defect::kAcceptsBeforeSync), out);
}

// --- Proposers

void Paxos::OnStart(const Context&, Proposer& self, const stampede::Boot<Paxos>& boot, Effects&) {
  self.ballots = boot.disk.ballots;
  self.begun = boot.disk.begun;
}

// A copy of a request may come after a restart, so the disk says which were begun.
void Paxos::OnMessage(const Context& context, Proposer& self, NodeId from, const Request& request,
                      Effects& out) {
  if (request.number <= self.begun.Get(from)) return;
  self.begun.Put(from, request.number);
  out.Put(&Durable::begun, from, request.number);
  const std::vector<std::string> words = absl::StrSplit(request.operation, ' ');
  self.rounds[from] = {request, words.at(1)};
  BeginRound(context, self, from, out);
}

void Paxos::OnMessage(const Context& context, Proposer& self, NodeId from, const Promise& promise,
                      Effects& out) {
  const auto found = std::find_if(self.rounds.begin(), self.rounds.end(), [&](const auto& one) {
    return one.second.key == promise.key && !one.second.result.has_value() &&
           (one.second.ballot == promise.ballot || Planted(context, Defect::kCountsOldPromise));
  });
  if (found == self.rounds.end()) return;
  Round& round = found->second;
  if (round.latest < promise.accepted || Planted(context, Defect::kTakesLatestAnswer)) {
    if (round.answers > 0) out.Note(Mark::kAdopted);
    round.latest = promise.accepted;
    round.value = promise.value;
  }
  if (!IsLastOfMajority(context, round, from)) return;
  const std::string before = round.value;
  round.result = Execute(round.request.operation, round.value);
  // What a read has seen may be on a minority only. A later read must see it too.
  if (round.value == before && Planted(context, Defect::kReadSkipsAccept))
    return EndRound(self, found->first, round.result, out);
  AskAcceptors(context, round, Accept{round.key, round.ballot, round.value}, out);
}

void Paxos::OnMessage(const Context& context, Proposer& self, NodeId from, const Accepted& accepted,
                      Effects& out) {
  const auto found = RoundOf(self, accepted.ballot);
  if (found == self.rounds.end() || !found->second.result.has_value()) return;
  if (IsLastOfMajority(context, found->second, from))
    EndRound(self, found->first, found->second.result, out);
}

// It waits for a random time, so that two proposers do not refuse each other for ever.
void Paxos::OnMessage(const Context& context, Proposer& self, NodeId, const Refusal& refusal,
                      Effects& out) {
  self.ballots = std::max(self.ballots, refusal.promised.count);
  const auto found = RoundOf(self, refusal.ballot);
  if (found == self.rounds.end()) return;
  out.Note(Mark::kRefused);
  out.SetTimer(Retry{found->first}, Milliseconds(1 + static_cast<int>(context.entropy % 10)));
}

// A write that some acceptor may have taken can still be chosen. Another round would do it twice.
void Paxos::OnTimer(const Context& context, Proposer& self, const Retry& retry, Effects& out) {
  const Round& round = self.rounds[retry.client];
  const bool may_have_written =
      round.result.has_value() && round.result == "ok" && !Planted(context, Defect::kWritesAgain);
  if (may_have_written || round.tries == kMostTries)
    return EndRound(self, retry.client, std::nullopt, out);
  BeginRound(context, self, retry.client, out);
}

// --- Clients ask one proposer, once.

void Paxos::OnInvoke(const Context& context, Client& self, const stampede::Invoke<Paxos>& invoke,
                     Effects& out) {
  const stampede::ReplicaGroup proposers = context.group("proposer");
  self.open = invoke.number;
  out.Send(proposers.replica(context.entropy % proposers.size),
           Request{invoke.number, invoke.operation});
  out.SetTimer(Patience{invoke.number}, Milliseconds(150));
}

void Paxos::OnMessage(const Context&, Client& self, NodeId, const Reply& reply, Effects& out) {
  if (self.open != reply.number) return;
  self.open.reset();
  out.CancelTimer(Patience{reply.number});
  reply.result.has_value() ? out.Return(*reply.result) : out.GiveUp();
}

void Paxos::OnTimer(const Context&, Client& self, const Patience&, Effects& out) {
  self.open.reset();
  out.GiveUp();
}

// Clients meet on a few keys at a time, and move on to new ones. So the tables grow with the run.
Paxos::Operation Paxos::DrawOperation(const stampede::Cluster<Paxos>&, std::uint64_t key,
                                      std::uint16_t client, std::uint64_t index) {
  const std::uint64_t draw = stampede::Draw(key, std::uint64_t{client} << 48 | index);
  const std::string name =
      " k" + std::to_string(index / 12 + stampede::Below(stampede::Draw(draw, 1), 8) / 7);
  const auto value = [client](std::uint64_t number) {
    return " c" + std::to_string(client) + "." + std::to_string(number);
  };
  const std::uint64_t kind = stampede::Below(draw, 6);
  if (kind < 3) return "get" + name;
  return kind < 5 ? "put" + name + value(index) : "cas" + name + value(index - 1) + value(index);
}

std::span<const stampede::DefectInfo> Paxos::Defects() {
  constexpr std::string_view kStable =
      "Lamport, Paxos Made Simple (2001), section 2.5: stable storage";
  constexpr std::string_view kChoosing = "Lamport, Paxos Made Simple (2001), section 2.2";
  constexpr std::string_view kLinear = "linearizability";
  static constexpr auto kDefects = std::to_array<stampede::DefectInfo>({
      {"promises-before-sync", 0, "an acceptor promises before its disk has the promise", kStable,
       "durable-promise"},
      {"accepts-before-sync", 0, "an acceptor answers before its disk has the value", kStable,
       kLinear},
      {"ballot-reused", 0, "a proposer counts its ballots from 0 after a restart", kStable,
       "one-value-per-ballot"},
      {"accept-keeps-promise", 0, "accepting a ballot does not promise it",
       "Lamport's note on Paxos Made Simple, in his list of writings: an ambiguous sentence",
       kLinear},
      {"takes-latest-answer", 0,
       "a proposer takes the value that came last, not that of the highest ballot", kChoosing,
       kLinear},
      {"read-skips-accept", 0,
       "an operation that changes nothing is answered after the first phase",
       "Apache Cassandra, CASSANDRA-12126", kLinear},
      {"counts-twice", 0, "the copy of an answer counts for a majority", kChoosing, kLinear},
      {"counts-old-promise", 0, "a promise for another ballot counts", kChoosing, kLinear},
      {"half-is-enough", 0, "half of an even number of acceptors is a quorum", kChoosing, kLinear},
      {"writes-again", 0, "a write that was refused in its second phase is tried again",
       "Apache Cassandra, CASSANDRA-6013", kLinear},
      {"same-value-keeps-its-ballot", 0,
       "an acceptor that holds the value already does not note the ballot that it accepts", "",
       kLinear},
      {"same-value-is-not-written", 0,
       "an acceptor that holds the value already raises its ballot in memory only", "", kLinear},
      {"repeated-accept-before-sync", 0,
       "an acceptor answers the copy of an Accept while it still writes the first", "", kLinear},
  });
  return kDefects;
}
