#include "protocol_name.h"

#include <algorithm>

#include "stampede/core/fingerprint.h"
#include "stampede/core/hash.h"
#include "stampede/core/keyed_random.h"

using stampede::NodeId;
using Context = ProtocolName::Context;
using Effects = ProtocolName::Effects;
using Replica = ProtocolName::Replica;

// --- A replica -----------------------------------------------------------------------------------

static bool IsPrimary(const Context& context) {
  return context.self == ProtocolName::kPrimary;
}

static void Add(Replica& self, const ProtocolName::Request& entry) {
  const std::uint64_t before = self.chain.empty() ? 0 : self.chain.back();
  self.log.push_back(entry);
  self.chain.push_back(stampede::Mix(before, stampede::Fingerprint(entry)));
  self.latest[entry.client] = {entry.request, ""};
}

// Also appends the entry on disk. Writing the whole log instead would slow hunts as it grows.
static void AddAndWrite(Replica& self, const ProtocolName::Request& entry, Effects& out) {
  Add(self, entry);
  out.Append(&ProtocolName::Durable::log, entry);
}

static void ExecuteUpTo(std::uint64_t committed, const Context& context, Replica& self,
                        Effects& out) {
  while (self.executed < committed) {
    const ProtocolName::Request& entry = self.log[self.executed++];
    self.sum += entry.amount;
    const ProtocolName::Reply reply{entry.client, entry.request, std::to_string(self.sum)};
    auto& latest = self.latest[entry.client];
    if (latest.request == entry.request) latest.sum = reply.sum;
    if (IsPrimary(context)) out.Send(NodeId::Client(entry.node), reply);
  }
}

// An entry is committed when a majority has it on disk. The primary counts because it sends an
// entry only after syncing it. A backup counts when it has acknowledged the entry.
static void Commit(const Context& context, Replica& self, Effects& out) {
  std::vector<std::uint64_t> lengths = {self.log.size()};
  for (const NodeId replica : context.all_replicas()) {
    if (replica != context.self) lengths.push_back(self.held[replica]);
  }
  std::sort(lengths.rbegin(), lengths.rend());
  const int majority = ProtocolName::Majority(lengths.size());
  ExecuteUpTo(lengths[static_cast<std::size_t>(majority) - 1], context, self, out);
}

// Without a limit, the messages to a backup that is down would grow with the log.
constexpr std::uint64_t kMaxEntriesPerAppend = 32;

static void SendFrom(std::uint64_t after, NodeId backup, const Replica& self, Effects& out) {
  const auto first = self.log.begin() + static_cast<std::ptrdiff_t>(after);
  const auto count = std::min<std::ptrdiff_t>(self.log.end() - first, kMaxEntriesPerAppend);
  out.Send(backup, ProtocolName::Append{after, {first, first + count}, self.executed});
}

// Sends each backup the entries that it has not acknowledged, and the commit number.
static void Resend(const Context& context, Replica& self, Effects& out) {
  for (const NodeId backup : context.all_replicas()) {
    if (backup != context.self) SendFrom(self.held[backup], backup, self, out);
  }
  out.SetTimer(ProtocolName::Timer::kResend, context.config.resend_every);
}

// After a restart, the backups' acknowledgements tell the primary which entries are committed.
void ProtocolName::OnStart(const Context& context, Replica& self, const Boot& boot, Effects& out) {
  for (std::uint64_t n = 1; n <= boot.disk.log.size(); ++n) Add(self, boot.disk.log.At(n));
  if (!IsPrimary(context)) return;
  Resend(context, self, out);
  Commit(context, self, out);  // a primary without backups commits at once
}

// The primary appends the request to its log, unless it is a duplicate.
void ProtocolName::OnMessage(const Context& context, Replica& self, NodeId client,
                             const Request& request, Effects& out) {
  if (!IsPrimary(context)) return;
  if (const auto known = self.latest.find(request.client); known != self.latest.end()) {
    const auto& [number, sum] = known->second;
    const bool executed = !sum.empty();
    if (request.request == number && executed) out.Send(client, Reply{request.client, number, sum});
    if (request.request <= number) return;
  }
  AddAndWrite(self, request, out);
  out.Sync(++self.syncs);  // later messages are held back until the entry is on disk
  for (const NodeId backup : context.all_replicas()) {
    if (backup != context.self) SendFrom(self.log.size() - 1, backup, self, out);
  }
}

// A backup appends the entries that follow its last entry. If there is a gap, it replies with its
// log length, so that the primary resends the missing entries.
void ProtocolName::OnMessage(const Context& context, Replica& self, NodeId primary,
                             const Append& append, Effects& out) {
  const bool gap = append.after > self.log.size();
  if (gap && context.config.defect != Defect::kAppendsOverGap) {
    return out.Send(primary, Appended{self.log.size()});
  }
  const std::uint64_t known = gap ? 0 : self.log.size() - append.after;
  for (std::uint64_t i = known; i < append.entries.size(); ++i)
    AddAndWrite(self, append.entries[i], out);
  if (known < append.entries.size()) out.Sync(++self.syncs);
  ExecuteUpTo(std::min<std::uint64_t>(append.committed, self.log.size()), context, self, out);
  out.Send(primary, Appended{self.log.size()});
}

void ProtocolName::OnMessage(const Context& context, Replica& self, NodeId backup,
                             const Appended& appended, Effects& out) {
  std::uint64_t& held = self.held[backup];
  // A backup that is far behind gets its next entries at once.
  if (appended.last > held && appended.last + kMaxEntriesPerAppend < self.log.size())
    SendFrom(appended.last, backup, self, out);
  held = std::max(held, appended.last);
  Commit(context, self, out);
}

void ProtocolName::OnTimer(const Context& context, Replica& self, Timer, Effects& out) {
  Resend(context, self, out);
}

// Only a primary without backups commits here. Messages need no handling: Sync() holds them back.
void ProtocolName::OnSynced(const Context& context, Replica& self, stampede::SyncToken token,
                            Effects& out) {
  if (IsPrimary(context) && token == self.syncs) Commit(context, self, out);
}

// --- A client: it resends its request to the primary until it gets a reply -----------------------

static void Ask(const Context& context, const ProtocolName::Client& self, Effects& out) {
  out.Send(ProtocolName::kPrimary, self.latest);
  out.SetTimer(ProtocolName::Timer::kRetry, context.config.retry_every);
}

// A restarted client has forgotten its request numbers, so it takes a new id.
void ProtocolName::OnStart(const Context& context, Client& self, const Boot& boot, Effects&) {
  self.latest.node = context.self.index();
  self.latest.client = std::uint64_t{boot.incarnation} << 16 | context.self.index();
}

void ProtocolName::OnInvoke(const Context& context, Client& self,
                            const stampede::Invoke<ProtocolName>& invoke, Effects& out) {
  self.waiting = true;
  ++self.latest.request;
  self.latest.amount = invoke.operation.add;
  Ask(context, self, out);
}

void ProtocolName::OnMessage(const Context&, Client& self, NodeId, const Reply& reply,
                             Effects& out) {
  const bool for_this_life = reply.client == self.latest.client;
  if (!self.waiting || !for_this_life || reply.request != self.latest.request) return;
  self.waiting = false;
  out.CancelTimer(Timer::kRetry);
  out.Return(reply.sum);
}

void ProtocolName::OnTimer(const Context& context, Client& self, Timer, Effects& out) {
  Ask(context, self, out);
}

// -------------------------------------------------------------------------------------------------

ProtocolName::Operation ProtocolName::DrawOperation(const stampede::Cluster<ProtocolName>&,
                                                    std::uint64_t key, std::uint16_t client,
                                                    std::uint64_t index) {
  const std::uint64_t draw = stampede::Draw(key, (std::uint64_t{client} << 48) | index);
  return {stampede::Between(draw, 1, 9)};
}

std::string ProtocolName::Request::ToString() const {
  std::string text = "c";
  text += std::to_string(node) + "#" + std::to_string(request) + " add " + std::to_string(amount);
  return text;
}
