#include "protocol_name.h"

#include "stampede/core/keyed_random.h"

// --- The coordinator -----------------------------------------------------------------------------

void ProtocolName::OnStart(const Context& context, Coordinator& self, const Boot& boot, Effects&) {
  if (context.config.defect != Defect::kForgetsVersions) self.version = boot.disk.version;
}

// A request that arrives twice gets two versions. The client uses one of them.
void ProtocolName::OnMessage(const Context&, Coordinator& self, NodeId client,
                             const AskVersion& ask, Effects& out) {
  out.Set(&Durable::version, ++self.version);
  out.Sync({});
  out.Send(client, Version{ask.number, self.version});  // sent after the sync
}

// --- A storage node ------------------------------------------------------------------------------

void ProtocolName::OnStart(const Context&, Storage& self, const Boot& boot, Effects&) {
  self.records = boot.disk.records;
}

void ProtocolName::OnMessage(const Context&, Storage& self, NodeId client, const Find& find,
                             Effects& out) {
  out.Send(client, Found{find.number, self.records.Get(find.key)});
}

void ProtocolName::OnMessage(const Context&, Storage& self, NodeId client, const Keep& keep,
                             Effects& out) {
  if (keep.record.version > self.records.Get(keep.key).version) {
    self.records.Put(keep.key, keep.record);
    out.Put(&Durable::records, keep.key, keep.record);
    out.Sync({});
  }
  out.Send(client, Kept{keep.number});  // also waits for the sync of an earlier step
}

// --- A client ------------------------------------------------------------------------------------

using Question = ProtocolName::Question;

// Sends the outstanding request to the replicas that have not replied, and sets the retry timer.
void ProtocolName::OnTimer(const Context& context, Client& self, Timer, Effects& out) {
  for (const NodeId to : self.silent) {
    switch (self.question) {
      case Question::kVersion: out.Send(to, AskVersion{self.number}); break;
      case Question::kFind: out.Send(to, Find{self.number, self.key}); break;
      case Question::kKeep: out.Send(to, Keep{self.number, self.key, self.record}); break;
    }
  }
  out.SetTimer(Timer::kRetry, context.config.retry_every);
}

static void Ask(const ProtocolName::Context& context, ProtocolName::Client& self, Question question,
                ProtocolName::Effects& out) {
  self.question = question;
  self.silent = question == Question::kVersion
                    ? context.group("coordinator").members()
                    : ProtocolName::GroupOf(context.layout(), self.key).members();
  ProtocolName::OnTimer(context, self, ProtocolName::Timer::kRetry, out);
}

// Counts a reply. The request is complete once a majority of the sender's group has replied.
static bool Closes(const ProtocolName::Context& context, ProtocolName::Client& self,
                   stampede::NodeId from) {
  const stampede::ReplicaGroup group = context.layout().GroupOf(from);
  self.silent.Remove(from);
  if (group.size - self.silent.size() < group.majority()) return false;
  ++self.number;
  return true;
}

// A restarted client has forgotten its request numbers, so it continues with larger ones.
void ProtocolName::OnStart(const Context&, Client& self, const Boot& boot, Effects&) {
  self.number = std::uint64_t{boot.incarnation} << 32;
}

void ProtocolName::OnInvoke(const Context& context, Client& self,
                            const stampede::Invoke<ProtocolName>& invoke, Effects& out) {
  self.key = invoke.operation.key;
  self.record = {0, invoke.operation.put.value_or(0)};
  Ask(context, self, ReadsOnly(invoke.operation) ? Question::kFind : Question::kVersion, out);
}

void ProtocolName::OnMessage(const Context& context, Client& self, NodeId from,
                             const Version& version, Effects& out) {
  if (version.number != self.number) return;
  self.record.version = version.version;
  if (Closes(context, self, from)) Ask(context, self, Question::kKeep, out);
}

// The newest record may be on a minority only. A later get must see it too, so it is stored again.
void ProtocolName::OnMessage(const Context& context, Client& self, NodeId from, const Found& found,
                             Effects& out) {
  if (found.number != self.number) return;
  if (found.record.version > self.record.version) self.record = found.record;
  if (Closes(context, self, from)) Ask(context, self, Question::kKeep, out);
}

void ProtocolName::OnMessage(const Context& context, Client& self, NodeId from, const Kept& kept,
                             Effects& out) {
  if (kept.number != self.number || !Closes(context, self, from)) return;
  out.CancelTimer(Timer::kRetry);
  out.Return(self.record.value);
}

// -------------------------------------------------------------------------------------------------

// Few keys cause contention. No value is put twice, so the result of a get shows which put it saw.
ProtocolName::Operation ProtocolName::DrawOperation(const stampede::Cluster<ProtocolName>&,
                                                    std::uint64_t key, std::uint16_t client,
                                                    std::uint64_t index) {
  const std::uint64_t value = index * 1000 + client;
  const std::uint64_t draw = stampede::Draw(key, value);
  return {static_cast<Key>(stampede::Below(draw, 4)),
          draw % 2 == 0 ? std::optional(value) : std::nullopt};
}
