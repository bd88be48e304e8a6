#include "stampede/sim/engine/any_network.h"

#include <algorithm>
#include <utility>

namespace stampede {

AnyNetwork::AnyNetwork() = default;
AnyNetwork::AnyNetwork(const AnyNetwork&) = default;
AnyNetwork& AnyNetwork::operator=(const AnyNetwork&) = default;
AnyNetwork::~AnyNetwork() = default;

void AnyNetwork::Start(const NodeSlots& slots, std::size_t types, const NetworkOptions& options) {
  slots_ = slots;
  options_ = options;
  sends_.Start(slots.nodes(), types);
  envelopes_.clear();
  first_free_ = kNone;
  held_.clear();
  held_to_.clear();
  in_flight_ = 0;
  if (options.ordered) connections_.Start(slots.nodes());
  stores_ = {};
}

void AnyNetwork::SetObjectStores(const ClusterLayout& layout) {
  if (!options_.connection_per_call) return;
  for (const ReplicaGroup group : layout) {
    if (group.role->store == StoreKind::kNone) continue;
    for (const NodeId store : group.members()) stores_.Add(store);
  }
}

bool AnyNetwork::IsOfStore(const MessageName& name) const {
  return (!name.from.is_client() && stores_.Contains(name.from)) ||
         (!name.to.is_client() && stores_.Contains(name.to));
}

void AnyNetwork::AddEnvelope() {
  first_free_ = static_cast<std::uint32_t>(envelopes_.size());
  envelopes_.emplace_back().body = first_free_;
  if (first_free_ % 64 == 0) held_to_.resize(held_to_.size() + slots_.nodes());
}

void AnyNetwork::IndexAsHeld(std::uint32_t index, bool held) {
  std::uint64_t& word = held_to_[index / 64 * slots_.nodes() + envelopes_[index].receiver];
  const std::uint64_t bit = std::uint64_t{1} << index % 64;
  word = held ? word | bit : word & ~bit;
}

std::uint32_t AnyNetwork::Enclose(const MessageName& name, SendSteps steps, bool held) {
  const std::uint32_t index = Enclose(name, name.Packed(), slots_.SlotOf(name.to), steps);
  envelopes_[index].held = held;
  if (!held) return index;
  held_.push_back(index);
  IndexAsHeld(index, true);
  return index;
}

bool AnyNetwork::IsLostByChance(const MessageName& name, const FaultState& faults,
                                const EventQueue& queue) const {
  const std::int64_t one_in = faults.LossOf(slots_.SlotOf(name.from), slots_.SlotOf(name.to));
  return one_in != 0 &&
         Between(Draw(Mix(options_.salt, 1), queue.KeyOf(name.Packed())), 1, one_in) == 1;
}

void AnyNetwork::LoseOnCutLink(const MessageName& name, Time now, ObserverRef& observer,
                               EventQueue& queue) {
  observer.OnSent(name, MessageFault(), now);
  observer.OnLost(name, Loss::kCut);
  if (IsOrdered(name)) Break(name, now, observer, queue);
}

// Send() for a message with a fault, on an ordered network, or in a run that is observed.
AnyNetwork::Sent AnyNetwork::SendUnusually(MessageName name, MessageFault fault, Time arrival,
                                           SendSteps steps, ObserverRef& observer,
                                           EventQueue& queue) {
  if (options_.ordered || (fault.duplicate && !arrives_once_.empty() && arrives_once_[name.type])) {
    fault.duplicate = false;
    fault.copy_delay = Duration();
  }
  if (IsOrdered(name))
    return {.fault = fault, .body = SendInOrder(name, fault, arrival, steps, observer, queue)};
  const auto send = [&](const MessageName& which, Time at) {
    const std::uint32_t index = Enclose(which, steps, fault.hold);
    if (!fault.hold) queue.Schedule(at, which.Packed(), EventKind::kMessage, index);
    return envelopes_[index].body;
  };
  observer.OnSent(name, fault, arrival);
  Sent sent{.fault = fault};
  if (fault.duplicate) {
    MessageName copy = name;
    copy.copy = 1;
    sent.copy = send(copy, arrival + fault.copy_delay);
  }
  if (fault.drop) {
    observer.OnLost(name, Loss::kDropped);
  } else {
    sent.body = send(name, arrival);
  }
  return sent;
}

void AnyNetwork::TakeOut(std::uint32_t index) {
  --in_flight_;
  envelopes_[index].in_flight = false;
  if (!envelopes_[index].held) return;
  held_.erase(std::find(held_.rbegin(), held_.rend(), index).base() - 1);
  IndexAsHeld(index, false);
  Free(index);
}

void AnyNetwork::Lose(std::uint32_t index, Time now, ObserverRef& observer, EventQueue& queue) {
  if (IsOrdered(envelopes_[index].name)) {
    MessageName name = envelopes_[index].name;
    std::erase(LinkOf(name).in_flight, index);
    TakeOut(index);
    // A node's own kernel tells it. So the drop of a notice breaks the connection as any drop does,
    // and a new notice comes.
    if (IsNotice(name)) name.type = static_cast<std::uint8_t>(notice_type_ + 1);  // any other
    return Break(name, now, observer, queue);
  }
  TakeOut(index);
}

void AnyNetwork::ReleaseHeld(const ReleasePoint& point, bool healed, Time now, Adversary* decider,
                             ObserverRef& observer, EventQueue& queue) {
  // A walk holds hundreds of messages and releases none, so the loop that skips them is kept short.
  const auto stays = [decider, &point, all = envelopes_.data()](std::uint32_t index) {
    return !all[index].follows && !decider->Releases(all[index].name, point);
  };
  auto kept = held_.begin();
  for (auto next = kept; next != held_.end(); ++next) {
    const auto skipped = next;
    if (decider != nullptr) next = std::find_if_not(next, held_.end(), stays);
    kept = kept == skipped ? next : std::copy(skipped, next, kept);
    if (next == held_.end()) break;
    Envelope& message = envelopes_[*next];
    if (!healed && !message.follows) observer.OnReleased(message.name, point);
    message.follows = true;
    if (IsOrdered(message.name) && IsKeptBack(*next)) {
      *kept++ = *next;
    } else {
      SendOff(*next, now, queue);
    }
  }
  held_.erase(kept, held_.end());
}

void AnyNetwork::Release(std::uint32_t index, Time now, EventQueue& queue) {
  if (IsOrdered(envelopes_[index].name)) {
    envelopes_[index].follows = true;
    return SendFollowers(envelopes_[index].name, now, queue);
  }
  std::erase(held_, index);
  SendOff(index, now, queue);
}

void AnyNetwork::SendOff(std::uint32_t index, Time now, EventQueue& queue) {
  envelopes_[index].held = false;
  IndexAsHeld(index, false);
  Time arrival = now + options_.latency_min;
  if (IsOrdered(envelopes_[index].name)) {
    Connections::Link& link = LinkOf(envelopes_[index].name);
    arrival = link.last_arrival = std::max(arrival, link.last_arrival);
  }
  queue.Schedule(arrival, envelopes_[index].packed_name, EventKind::kMessage, index);
}

std::optional<std::uint32_t> AnyNetwork::Find(const MessageName& name) const {
  const std::uint64_t packed_name = name.Packed();
  const auto matches = [&](std::uint32_t index) {
    const Envelope& envelope = envelopes_[index];
    return envelope.packed_name == packed_name && envelope.in_flight && envelope.name == name;
  };
  // A walk holds every message, and mostly delivers recent ones.
  const auto held = std::find_if(held_.rbegin(), held_.rend(), matches);
  if (held != held_.rend()) return *held;
  for (std::uint32_t i = 0; held_.size() < in_flight_ && i < envelopes_.size(); ++i) {
    if (matches(i)) return i;
  }
  return std::nullopt;
}

// --- Connections: links that keep their order ----------------------------------------------------

void AnyNetwork::PutOldestFirst(std::uint32_t index) {
  auto& in_flight = LinkOf(envelopes_[index].name).in_flight;
  const std::uint32_t oldest = in_flight.front();
  if (oldest != index) {
    std::swap(envelopes_[index], envelopes_[oldest]);
    in_flight[LinkOf(envelopes_[index].name).PlaceOf(index)] = oldest;
  }
  in_flight.erase(in_flight.begin());
}

bool AnyNetwork::IsOldest(std::uint32_t index) const {
  const MessageName& name = envelopes_[index].name;
  return connections_(slots_.SlotOf(name.from), slots_.SlotOf(name.to)).in_flight.front() == index;
}

std::optional<MessageName> AnyNetwork::OldestBeside(const MessageName& name) const {
  const std::size_t from = slots_.SlotOf(name.from);
  const std::size_t to = slots_.SlotOf(name.to);
  if (!connections_.Has(from, to) || connections_(from, to).in_flight.empty()) return std::nullopt;
  return envelopes_[connections_(from, to).in_flight.front()].name;
}

void AnyNetwork::TakeOutOldest(std::uint32_t index, Time now, EventQueue& queue) {
  const MessageName name = envelopes_[index].name;
  auto& in_flight = LinkOf(name).in_flight;
  in_flight.erase(in_flight.begin());
  TakeOut(index);
  SendFollowers(name, now, queue);
}

// A notice to a node that is down is lost, and must not cause the next one.
void AnyNetwork::Break(MessageName lost, Time now, ObserverRef& observer, EventQueue& queue) {
  if (IsNotice(lost)) return;
  LoseAll(lost.from, lost.to, observer);
  if (lost.from == lost.to) return;
  LoseAll(lost.to, lost.from, observer);
  SendNotice(lost.from, lost.to, now, queue);
  SendNotice(lost.to, lost.from, now, queue);
}

void AnyNetwork::LoseAllTo(NodeId node, Time now, ObserverRef& observer, EventQueue& queue) {
  const std::size_t own = slots_.SlotOf(node);
  const auto is_open = [this](std::size_t from, std::size_t to) {
    return connections_.Has(from, to) && connections_(from, to).is_open;
  };
  for (std::size_t slot = 0; slot < slots_.nodes(); ++slot) {
    const bool is_told = slot != own && (is_open(slot, own) || is_open(own, slot));
    LoseAll(slots_.IdOf(slot), node, observer);
    if (is_told) SendNotice(node, slots_.IdOf(slot), now, queue);
  }
  for (std::uint32_t index = 0; !stores_.empty() && index < envelopes_.size(); ++index) {
    const Envelope& message = envelopes_[index];
    if (!message.in_flight || message.name.to != node || !IsOfStore(message.name)) continue;
    observer.OnLost(message.name, Loss::kConnectionBroken);
    TakeOut(index);
  }
}

// A node learns it from its own kernel, so no fault strikes it. It takes a millisecond, or a node
// that answers each notice by sending over a cut link would let no time pass.
void AnyNetwork::SendNotice(NodeId from, NodeId to, Time now, EventQueue& queue) {
  if (post_notice_ == nullptr) return;
  MessageName name{notice_type_, from, to, 0, 0};
  const Connections::Link& link = LinkOf(name);
  if (!link.in_flight.empty() && IsNotice(envelopes_[link.in_flight.back()].name)) return;
  name.count = sends_.Next(slots_.SlotOf(from), slots_.SlotOf(to), notice_type_);
  const Time arrival = std::max(now + Milliseconds(1), link.last_arrival);
  post_notice_(*this, Append(name, /*hold=*/false, arrival, {}, queue));
}

Connections::Link& AnyNetwork::LinkOf(const MessageName& name) {
  return connections_(slots_.SlotOf(name.from), slots_.SlotOf(name.to));
}

// Returns the place of the body, or kNone.
std::uint32_t AnyNetwork::SendInOrder(const MessageName& name, const MessageFault& fault,
                                      Time arrival, SendSteps steps, ObserverRef& observer,
                                      EventQueue& queue) {
  Connections::Link& link = LinkOf(name);
  arrival = std::max(arrival, link.last_arrival);
  observer.OnSent(name, fault, arrival);
  if (fault.drop) {
    observer.OnLost(name, Loss::kDropped);
    Break(name, arrival, observer, queue);
    return kNone;
  }
  link.is_open = true;
  return Append(name, fault.hold, arrival, steps, queue);
}

std::uint32_t AnyNetwork::Append(const MessageName& name, bool hold, Time arrival, SendSteps steps,
                                 EventQueue& queue) {
  Connections::Link& link = LinkOf(name);
  const bool follows = !link.in_flight.empty() && envelopes_[link.in_flight.back()].held;
  const bool held = hold || follows;
  const std::uint32_t index = Enclose(name, steps, held);
  envelopes_[index].follows = !hold;
  link.in_flight.push_back(index);
  if (!held) {
    link.last_arrival = arrival;
    queue.Schedule(arrival, name.Packed(), EventKind::kMessage, index);
  }
  return envelopes_[index].body;
}

bool AnyNetwork::IsKeptBack(std::uint32_t index) {
  for (const std::uint32_t ahead : LinkOf(envelopes_[index].name).in_flight) {
    if (ahead == index) return false;
    if (envelopes_[ahead].held) return true;
  }
  return false;
}

void AnyNetwork::SendFollowers(const MessageName& name, Time now, EventQueue& queue) {
  for (const std::uint32_t index : LinkOf(name).in_flight) {
    if (!envelopes_[index].held) continue;
    if (!envelopes_[index].follows) return;
    std::erase(held_, index);
    SendOff(index, now, queue);
  }
}

void AnyNetwork::LoseAll(NodeId from, NodeId to, ObserverRef& observer) {
  if (!connections_.Has(slots_.SlotOf(from), slots_.SlotOf(to))) return;
  Connections::Link& link = connections_(slots_.SlotOf(from), slots_.SlotOf(to));
  // A notice stays, or breaks in quick succession would put it off for ever.
  Connections::Link left;
  for (const std::uint32_t index : link.in_flight) {
    if (IsNotice(envelopes_[index].name) && !envelopes_[index].held) {
      left.in_flight.push_back(index);
      continue;
    }
    observer.OnLost(envelopes_[index].name, Loss::kConnectionBroken);
    TakeOut(index);
  }
  link = std::move(left);
}

}  // namespace stampede
