// The head takes one write at a time, and sends it down the chain. The tail answers reads.
#include <string>
#include <utility>

#include "store.h"

namespace {

using stampede::NodeId;
using stampede::harness::Outcome;
using Defect = Store::Defect;

bool IsNew(const Store::Context& context) {
  return context.version >= 2;
}
// Each defect is a mistake of version 2.
bool Has(const Store::Context& context, Defect defect) {
  return IsNew(context) && context.config.defect == defect;
}
bool IsHead(const Store::Context& context) {
  return context.self.index() == 0;
}
bool IsTail(const Store::Context& context) {
  return context.self.index() + 1 == context.replicas;
}

Store::Cell CellOf(const Store::Context& context, std::int64_t value) {
  return {value, IsNew(context) ? std::optional(std::to_string(value)) : std::nullopt};
}
std::int64_t ValueOf(const Store::Cell& cell) {
  return cell.text.has_value() ? std::stoll(*cell.text) : cell.number;
}
std::uint64_t ChecksumOf(const Store::Update& update) {
  return stampede::Mix(update.sequence, static_cast<std::uint64_t>(ValueOf(update.cell)));
}

// Version 2 reads only text.
std::optional<std::int64_t> Read(const Store::Context& context, const Store::Replica& self,
                                 const std::string& key) {
  const auto found = self.stored.data.find(key);
  if (found == self.stored.data.end() || (IsNew(context) && !found->second.text.has_value()))
    return std::nullopt;
  return ValueOf(found->second);
}

void Apply(const Store::Context& context, Store::Replica& self, const std::string& key,
           std::int64_t value) {
  ++self.stored.sequence;
  self.stored.key = key;
  self.stored.data[key] = CellOf(context, value);
}

void Save(const Store::Context& context, const Store::Replica& self, Store::Effects& out) {
  Store::Durable kept = self.stored;
  if (Has(context, Defect::kStoresOnlyText)) {
    for (auto& [key, cell] : kept.data) cell.number = 0;
  }
  out.Write(std::move(kept));
  out.Sync({});
}

// Passes the latest update on. The tail tells the head.
void PassOn(const Store::Context& context, const Store::Replica& self, Store::Effects& out) {
  if (IsTail(context)) return out.Send(NodeId::Replica(0), Store::Ack{self.stored.sequence});
  Store::Update update = {self.stored.sequence, self.stored.key,
                          self.stored.data.at(self.stored.key), std::nullopt};
  if (IsNew(context)) update.checksum = ChecksumOf(update);
  if (Has(context, Defect::kSendsOnlyText)) update.cell.number = 0;
  out.Send(NodeId::Replica(static_cast<std::uint16_t>(context.self.index() + 1)),
           std::move(update));
}

void AwaitTail(const Store::Context& context, Store::Replica& self, Store::Effects& out) {
  self.waits = true;
  PassOn(context, self, out);
  out.SetTimer(Store::Timer::kResend, stampede::Milliseconds(50));
}

// A request stays in the queue until its answer is sent.
void WorkOffQueue(const Store::Context& context, Store::Replica& self, Store::Effects& out) {
  while (!self.waits && !self.queue.empty()) {
    const auto& [client, request] = *self.queue.begin();
    Store::Reply& answer = self.stored.answers[client];
    if (request.number > answer.number) {
      const auto& operation = request.operation;
      const bool fits =
          !operation.from.has_value() || Read(context, self, *operation.key) == operation.from;
      answer.number = request.number;
      answer.result.outcome = fits ? Outcome::kOk : Outcome::kPreconditionFailed;

      if (fits) Apply(context, self, *operation.key, *operation.Written());
      Save(context, self, out);
      if (fits) return AwaitTail(context, self, out);
    }
    out.Send(NodeId::Client(client), answer);
    self.queue.erase(self.queue.begin());
  }
}

}  // namespace

void Store::OnStart(const Context& context, Replica& self, const stampede::Boot<Store>& boot,
                    Effects& out) {
  self.stored = boot.disk;
  if (!Has(context, Defect::kSkipsMigration)) {
    for (auto& [key, cell] : self.stored.data) cell = CellOf(context, ValueOf(cell));
  }
  if (IsHead(context) && self.stored.sequence > 0) AwaitTail(context, self, out);
}

void Store::OnMessage(const Context& context, Replica& self, NodeId from, const Request& request,
                      Effects& out) {
  const bool reads = request.operation.ReadsOnly();
  if (reads ? !IsTail(context) : !IsHead(context))
    return out.Send(from, Reply{request.number, {Outcome::kTemporarilyUnavailable}});
  if (reads) {
    const auto value = Read(context, self, *request.operation.key);
    return out.Send(from,
                    Reply{request.number,
                          {value.has_value() ? Outcome::kOk : Outcome::kKeyDoesNotExist, value}});
  }
  if (Request& queued = self.queue[request.client]; request.number >= queued.number)
    queued = request;
  WorkOffQueue(context, self, out);
}

void Store::OnMessage(const Context& context, Replica& self, NodeId, const Update& update,
                      Effects& out) {
  const bool checks = update.checksum.has_value() || Has(context, Defect::kDemandsChecksum);
  if (checks && update.checksum != ChecksumOf(update)) return;
  if (update.sequence == self.stored.sequence + 1) {
    Apply(context, self, update.key, ValueOf(update.cell));
    Save(context, self, out);
  }
  PassOn(context, self, out);
}

void Store::OnMessage(const Context& context, Replica& self, NodeId, const Ack& ack, Effects& out) {
  if (ack.sequence != self.stored.sequence) return;
  self.waits = false;
  WorkOffQueue(context, self, out);
}

void Store::OnTimer(const Context& context, Replica& self, Timer, Effects& out) {
  if (self.waits) AwaitTail(context, self, out);
}
