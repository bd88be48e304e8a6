// Clients: each request takes effect once (the thesis, section 6.3).
#include <optional>
#include <utility>
#include <variant>

#include "stampede/core/process/check.h"
#include "stampede/core/raft/replica_step.h"
#include "stampede/core/values/visit.h"

namespace stampede {
namespace raft {

// --- The leader ----------------------------------------------------------------------------------

// Only a leader that is not transferring leadership answers. Otherwise the client tries the others.
void ReplicaStep::On(NodeId from, const Request& request) {
  if (!IsLeader() || self_.lead.successor.has_value()) return;
  if (request.reads) return BeginRead(from, request);
  if (!IsDuplicate(from, request)) Append(EntryFor(from, request));
}

// A client that gets no answer sends its request again. The request is a duplicate if it was
// executed or is in the unexecuted part of the log. That is a complete check, because a leader's
// log holds every entry of earlier terms that is or will be committed.
bool ReplicaStep::IsDuplicate(NodeId client, const Request& request) {
  const auto session = self_.sessions.find(request.client);
  if (session != self_.sessions.end() && request.request <= session->second.request) {
    if (request.request < session->second.request) return true;  // nobody waits for its answer
    out_.Note(Mark::kReplyResent);
    out_.SendNow(client, Reply{request.client, request.request, session->second.result});
    return true;
  }
  for (Index index = self_.applied + 1; index <= last(); ++index) {
    const Entry& entry = self_.log[index];
    if (entry.client != request.client || entry.request != request.request) continue;
    out_.Note(Mark::kDuplicateSuppressed);
    return true;
  }
  return false;
}

// A change of the group that is not possible now becomes an entry that changes nothing, so that the
// client is answered.
Entry ReplicaStep::EntryFor(NodeId client, const Request& request) {
  Entry entry;
  entry.kind = EntryKind::kOperation;
  entry.node = client.index();
  entry.client = request.client;
  entry.request = request.request;
  entry.operation = request.operation;
  if (const auto members = MembersIn(request.operation.bytes())) {
    const std::optional<Group> next = NextGroup(*members);
    if (!next.has_value()) out_.Note(Mark::kChangeRefused);
    entry.kind = next.has_value() ? EntryKind::kGroup : EntryKind::kNothing;
    entry.group = next.value_or(Group());
  } else if (LeaderIn(request.operation.bytes()).has_value()) {
    entry.kind = EntryKind::kLead;
  }
  return entry;
}

// --- The client ----------------------------------------------------------------------------------

namespace {

class ClientStep {
 public:
  ClientStep(const Context<Raft>& context, Client& self, Effects<Raft>& out)
      : context_(context), self_(self), out_(out) {}

  // A restarted client has forgotten its request number, so it takes a new id.
  void On(const Boot<Raft>& boot) {
    self_.id = std::uint64_t{boot.incarnation} << 16 | context_.self.index();
  }

  void On(const Invoke<Raft>& invoke) {
    STAMPEDE_CHECK(!self_.open.has_value(), "a client has one operation outstanding at most");
    const bool reads = context_.config.reads != ReadMode::kLog && Raft::ReadsOnly(invoke.operation);
    self_.open = Request{self_.id, ++self_.requests, invoke.operation, reads};
    if (context_.IsOn(Knob::kLoudClients)) return SendToAll();
    out_.Send(self_.leader, *self_.open);
    SetTimer();
  }

  // Another replica may lead now.
  void On(const Expire<Raft>&) {
    if (!self_.open.has_value()) return;
    out_.Note(Mark::kClientRetried);
    SendToAll();
  }

  void On(const Receive<Raft>& receive) {
    const auto* reply = std::get_if<Reply>(&receive.message);
    if (reply == nullptr || !self_.open.has_value()) return;
    if (reply->client != self_.id || reply->request != self_.requests) return;
    self_.leader = receive.from;
    self_.open.reset();
    out_.CancelTimer(Timer::kRetry);
    out_.Return(reply->result);
  }
  void On(const Synced&) {}

 private:
  void SendToAll() {
    for (const NodeId replica : context_.all_replicas()) out_.Send(replica, *self_.open);
    SetTimer();
  }
  void SetTimer() { out_.SetTimer(Timer::kRetry, context_.config.client_retry); }

  const Context<Raft>& context_;
  Client& self_;
  Effects<Raft>& out_;
};

}  // namespace
}  // namespace raft

void Raft::Step(const Context<Raft>& context, Client& self, const Input<Raft>& input,
                Effects<Raft>& out) {
  raft::ClientStep step(context, self, out);
  internal::Visit([&step](const auto& event) { step.On(event); }, input.event);
}

}  // namespace stampede
