#include "stampede/node/internal/steps.h"

#include <algorithm>

#include "stampede/core/contract/step_rules.h"

namespace stampede::internal {
namespace {

// What an element of a queue takes besides its bytes.
constexpr std::size_t kQueuedOverhead = 64;

}  // namespace

Steps::Steps(const Parts& parts, std::uint64_t seed)
    : parts_(parts), seed_(seed), nodes_(parts.options.nodes.size()) {
  for (std::size_t slot = nodes_.size(); slot-- > 0;) {
    nodes_[slot].id = parts.options.nodes[slot];
    if (nodes_[slot].id.is_client()) room_.insert(room_.end(), parts.facts.most_outstanding, slot);
  }
}

std::optional<std::size_t> Steps::SlotOf(NodeId id) const {
  const std::vector<NodeId>& ids = parts_.options.nodes;
  const auto found = std::lower_bound(ids.begin(), ids.end(), id);
  if (found == ids.end() || *found != id) return std::nullopt;
  return found - ids.begin();
}

// --- A step --------------------------------------------------------------------------------------

template <class Name>
void Steps::TakeStep(std::size_t slot, const Name& name) {
  if (!status_.ok()) return;
  Node& node = nodes_[slot];
  AnyHost& host = parts_.host;
  const LocalTime now = parts_.clock.Now();
  if (parts_.recorder.is_on()) parts_.recorder.BeginStep(node.id, now, name());
  const std::span<const HostedEffect> effects =
      host.Step(slot, now, EntropyOfStep(seed_, ++steps_));

  std::string_view failed = host.failed_claim();
  const ClusterSettings& cluster = parts_.facts.cluster;
  for (std::size_t i = 0; i < effects.size(); ++i) {
    const HostedEffect& effect = effects[i];
    std::string_view claim;
    if (IsAnswer(effect.kind)) {
      claim = MarkAnswered(node, i, effect.operation);
    } else if (effect.kind == EffectKind::kSend &&
               effect.to.index() >= (effect.to.is_client() ? cluster.clients : cluster.replicas)) {
      claim = kReceiverExists;
    }
    if (failed.empty()) failed = claim;
  }
  if (parts_.recorder.is_on()) parts_.recorder.EndStep(host.Digest());
  if (!failed.empty()) {
    status_ = absl::InternalError(
        node.id.ToString().append(" has failed the assertion that ").append(failed));
    return parts_.recorder.End(std::string(status_.message()));
  }

  for (std::size_t i = 0; i < effects.size(); ++i) {
    const HostedEffect& effect = effects[i];
    if (effect.kind == EffectKind::kWrite) {
      parts_.disks.Write(slot, i);
      continue;
    }
    bytes_.clear();
    if (effect.kind != EffectKind::kSend || SlotOf(effect.to) || parts_.outbox.Takes(effect.to))
      host.TakeValue(slot, i, bytes_);
    if (IsOfTimer(effect.kind)) {
      EmitTimer(slot, effect, now);
    } else if (node.sync.has_value() && WaitsForSync(effect)) {
      node.waiting.push_back({effect, steps_, bytes_});
    } else {
      Emit(slot, effect, steps_, bytes_);
    }
  }
}

// Returns the claim that the answer breaks, if any.
std::string_view Steps::MarkAnswered(Node& node, std::size_t place, OperationNumber number) {
  const auto found = FindAnswered(node.outstanding, number);
  if (found == node.outstanding.end())
    return ClaimOfWrongAnswer(node.id, number, parts_.facts.most_outstanding);
  found->answered = true;
  parts_.host.NameOperation(place, found->number);
  return {};
}

void Steps::EmitTimer(std::size_t slot, const HostedEffect& effect, LocalTime now) {
  auto& timers = nodes_[slot].timers;
  if (const auto set = timers.find(bytes_); set != timers.end()) {
    deadlines_.erase(set->second);
    timers.erase(set);
  }
  if (effect.kind == EffectKind::kCancelTimer) return;
  constexpr Duration kNever(std::int64_t{1} << 60);
  const Deadline deadline(now + std::min(effect.delay, kNever), ++timers_set_);
  timers.emplace(bytes_, deadline);
  deadlines_.emplace(deadline, std::pair(slot, bytes_));
}

void Steps::Emit(std::size_t slot, const HostedEffect& effect, std::uint64_t step,
                 std::string_view bytes) {
  Node& node = nodes_[slot];
  if (effect.kind == EffectKind::kSend) return Send(node, effect.to, bytes);
  if (effect.kind == EffectKind::kSync) {
    node.sync = effect.token;
    node.sync_in_step = step;
    return syncing_.push_back(slot);
  }
  const auto ended = std::ranges::find(node.outstanding, effect.operation, &Outstanding::number);
  if (effect.kind == EffectKind::kReturn) {
    answers_.emplace_back(std::move(ended->done), std::string(bytes));
  } else {
    answers_.emplace_back(
        std::move(ended->done),
        absl::UnknownError("the client stopped waiting: the operation may or may not "
                           "take effect"));
  }
  node.outstanding.erase(ended);
  room_.push_back(slot);
}

// A message that is lost has its number, too: the World counts it.
void Steps::Send(Node& node, NodeId to, std::string_view bytes) {
  const std::size_t receiver =
      std::size_t{to.index()} + (to.is_client() ? parts_.facts.cluster.replicas : 0);
  if (node.sent.size() <= receiver) node.sent.resize(receiver + 1);
  const MessageHead head{node.id, to, ++node.sent[receiver]};
  if (!SlotOf(to)) return parts_.outbox.Send(head, bytes);
  if (local_bytes_ > parts_.options.queue_limit) {
    if (!parts_.facts.ordered) return;
    // As a connection that breaks.
    local_.clear();
    local_bytes_ = 0;
    return;
  }
  local_bytes_ += bytes.size() + kQueuedOverhead;
  local_.emplace_back(head, bytes);
}

// --- Inputs --------------------------------------------------------------------------------------

void Steps::Boot() {
  const std::uint32_t incarnation = parts_.disks.incarnation().number;
  for (std::size_t slot = 0; slot < nodes_.size(); ++slot) {
    nodes_[slot].numbered = OperationNumber(std::uint64_t{incarnation} << 32);
    parts_.host.GiveBoot(slot, incarnation);
    TakeStep(slot, [&] { return RecordedBoot{parts_.disks.writes(slot)}; });
  }
}

bool Steps::Receive(const MessageHead& head, std::uint32_t incarnation, std::string_view bytes,
                    std::uint32_t version) {
  const auto slot = SlotOf(head.to);
  if (!slot.has_value() || !parts_.host.GiveMessage(head.from, bytes, version)) return false;
  TakeStep(*slot, [&] { return RecordedMessage{head.from, incarnation, head.number}; });
  return true;
}

absl::Status Steps::Invoke(std::string operation, Done done) {
  if (!nodes_.back().id.is_client())
    return absl::FailedPreconditionError("this process runs no client: add one to --id");
  // Otherwise its client would try for ever to send it.
  if (operation.size() > parts_.options.frame_limit / 2)
    return absl::InvalidArgumentError("the operation is longer than half of --frame-limit");
  if (operation_bytes_ > parts_.options.queue_limit)
    return absl::ResourceExhaustedError("too many operations wait for a client");
  operation_bytes_ += operation.size() + kQueuedOverhead;
  operations_.emplace_back(std::move(operation), std::move(done));
  return absl::OkStatus();
}

void Steps::InvokeNext() {
  const std::size_t slot = room_.back();
  room_.pop_back();
  std::pair<std::string, Done> next = std::move(operations_.front());
  operations_.pop_front();
  operation_bytes_ -= next.first.size() + kQueuedOverhead;
  Node& node = nodes_[slot];
  node.outstanding.push_back({++node.numbered, false, std::move(next.second)});
  parts_.host.GiveOperation(next.first, node.numbered);
  std::string json;
  if (parts_.recorder.is_on()) {
    json = parts_.host.ShowOperation();
    if (parts_.host.ParseOperation(json).value_or("") != next.first)
      parts_.recorder.End("JSON cannot hold an operation, such as a string that is not UTF-8");
  }
  TakeStep(slot, [&] { return RecordedOperation{std::move(json)}; });
}

// A timer that these steps set waits for the next call, so that sockets get their turn.
void Steps::ExpireTimers() {
  const Deadline now(parts_.clock.Now(), timers_set_);
  while (!deadlines_.empty() && deadlines_.begin()->first <= now) {
    const auto due = deadlines_.extract(deadlines_.begin());
    const std::size_t slot = due.mapped().first;
    nodes_[slot].timers.erase(due.mapped().second);
    parts_.host.GiveTimer(due.mapped().second);
    TakeStep(slot, [this] { return parts_.host.ShowTimer(); });
  }
}

void Steps::TakeLocalSteps() {
  // Nodes may keep each other busy for ever.
  constexpr int kMostAtOnce = 4096;
  for (int steps = 0; steps < kMostAtOnce && status_.ok(); ++steps) {
    if (local_.empty()) {
      if (operations_.empty() || room_.empty()) return;
      InvokeNext();
      continue;
    }
    const std::pair<MessageHead, std::string> message = std::move(local_.front());
    local_.pop_front();
    local_bytes_ -= message.second.size() + kQueuedOverhead;
    if (Receive(message.first, parts_.disks.incarnation().number, message.second,
                parts_.facts.version))
      continue;
    status_ = absl::InternalError(message.first.from.ToString() +
                                  " has sent a message that names a node which does not exist, or "
                                  "an enumerator without a name");
  }
}

// As in the World, the effects up to the next sync leave before the node gets Synced.
void Steps::FinishSyncs() {
  const std::uint64_t covered = steps_;
  std::vector<std::size_t> later;
  while (!syncing_.empty() && status_.ok()) {
    const std::size_t slot = syncing_.back();
    syncing_.pop_back();
    Node& node = nodes_[slot];
    if (node.sync_in_step > covered) {
      later.push_back(slot);
      continue;
    }
    const SyncToken token = *std::exchange(node.sync, std::nullopt);
    for (; !node.waiting.empty() && !node.sync.has_value(); node.waiting.pop_front()) {
      const Waiting& next = node.waiting.front();
      Emit(slot, next.effect, next.step, next.bytes);
    }
    parts_.host.GiveSynced(token);
    TakeStep(slot, [] { return RecordedSync(); });
  }
  syncing_.insert(syncing_.end(), later.begin(), later.end());
}

void Steps::Answer() {
  // A callback may invoke, but that takes no step yet, and so adds no answer.
  for (const auto& answer : answers_) answer.first(answer.second);
  answers_.clear();
}

bool Steps::has_work() const {
  return has_syncs() || !local_.empty() || (!operations_.empty() && !room_.empty());
}

std::optional<LocalTime> Steps::next_deadline() const {
  if (deadlines_.empty()) return std::nullopt;
  return deadlines_.begin()->first.first;
}

}  // namespace stampede::internal
