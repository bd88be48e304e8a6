#include <algorithm>
#include <cstddef>
#include <span>
#include <utility>

#include "pipeline.h"

namespace {

constexpr auto kSource = stampede::NodeId::Replica(0);
constexpr auto kRelay = stampede::NodeId::Replica(1);

stampede::NodeId UpstreamOf(stampede::NodeId node) {
  return node == kRelay ? kSource : kRelay;
}

Pipeline::Entries EntriesFrom(const Pipeline::Replica& self, std::uint64_t offset) {
  const auto rest = std::span(self.log).subspan(std::min<std::size_t>(offset, self.log.size()));
  return {self.log.size() - rest.size(), {rest.begin(), rest.end()}};
}

void Stream(const Pipeline::Replica& self, std::uint64_t offset, Pipeline::Effects& out) {
  for (const stampede::NodeId node : self.subscribers) out.Send(node, EntriesFrom(self, offset));
}

}  // namespace

void Pipeline::OnStart(const Context& context, Replica& self, const stampede::Boot<Pipeline>& boot,
                       Effects& out) {
  for (std::uint64_t at = 1; at <= boot.disk.log.size(); ++at)
    self.log.push_back(boot.disk.log.At(at));
  if (context.self != kSource) OnTimer(context, self, Timer::kSubscribe, out);
}

void Pipeline::OnTimer(const Context& context, Replica& self, Timer, Effects& out) {
  out.Send(UpstreamOf(context.self), Subscribe{self.log.size()});
}

// Nothing is ever retransmitted: a subscription lasts until its connection breaks.
void Pipeline::OnMessage(const Context& context, Replica& self, NodeId peer,
                         const stampede::ConnectionBroke&, Effects& out) {
  self.subscribers.erase(peer);
  if (context.self == kSource || peer != UpstreamOf(context.self)) return;
  if (context.config.defect == Defect::kIgnoresBreaks && !self.log.empty()) return;
  out.SetTimer(Timer::kSubscribe, stampede::Milliseconds(20));
}

void Pipeline::OnMessage(const Context& context, Replica& self, NodeId client,
                         const Request& request, Effects& out) {
  stampede::harness::Result result;
  if (request.operation.ReadsOnly()) {
    result.elements = self.log;
  } else {
    self.log.push_back(request.operation.element.value_or(0));
    const bool is_early = context.config.defect == Defect::kStreamsBeforeSync;
    if (is_early) Stream(self, self.log.size() - 1, out);
    out.Append(&Durable::log, self.log.back());
    out.Sync(stampede::SyncToken());
    if (!is_early) Stream(self, self.log.size() - 1, out);
  }
  out.Send(client, stampede::harness::Reply{request.number, std::move(result)});
}

void Pipeline::OnMessage(const Context&, Replica& self, NodeId subscriber,
                         const Subscribe& subscribe, Effects& out) {
  self.subscribers.insert(subscriber);
  out.Send(subscriber, EntriesFrom(self, subscribe.offset));
}

void Pipeline::OnMessage(const Context& context, Replica& self, NodeId, const Entries& entries,
                         Effects& out) {
  const std::size_t before = self.log.size();
  // A relay that refills after a restart streams what its subscribers already have.
  std::uint64_t offset = context.config.defect == Defect::kAppendsBlindly ? before : entries.offset;
  for (const std::int64_t element : entries.elements) {
    if (offset++ == self.log.size()) self.log.push_back(element);
  }
  if (self.log.size() > before) Stream(self, before, out);
}

bool Pipeline::CopiesTheSource(const stampede::Observation<Pipeline>& seen) {
  if (seen.node.is_client() || seen.node == kSource) return true;
  const stampede::DiskLog<std::int64_t>& stored = seen.disks[kSource.index()].log;
  std::uint64_t at = 0;
  return std::ranges::all_of(seen.replica().log, [&](std::int64_t element) {
    return ++at <= stored.size() && stored.At(at) == element;
  });
}

std::string Pipeline::Undelivered(const stampede::Observation<Pipeline>& seen) {
  const std::vector<std::int64_t>& input = seen.replica(kSource).log;
  for (const NodeId table : seen.cluster.layout().Group("table", 0).members()) {
    const std::size_t size = seen.replica(table).log.size();
    if (size < input.size())
      return table.ToString() + " still waits for " + std::to_string(input[size]);
  }
  return "";
}
