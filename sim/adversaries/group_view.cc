#include "stampede/sim/adversaries/group_view.h"

#include "stampede/sim/names.h"

namespace stampede::internal {

GroupView::GroupView(const NodeSlots& run)
    : GroupView(run, {{}, {}, run.replicas}, ClusterLayout({}, {}, run.replicas)[0]) {}

GroupView::GroupView(const NodeSlots& run, const ClusterLayout& layout, const ReplicaGroup& group)
    : run_(run),
      slots_{group.size, static_cast<std::uint16_t>(run.clients + layout.size() - 1)},
      group_(group) {
  for (const NodeId replica : group.members()) ranges_.push_back({replica.index()});
  for (std::size_t slot = run.replicas; slot < run.nodes(); ++slot) ranges_.push_back({slot});
  for (const ReplicaGroup other : layout) {
    const bool is_own = other.number == group.number;
    if (!is_own) ranges_.push_back({other.first, other.size});
    for (std::uint16_t place = 0; place < other.size; ++place)
      seen_as_.push_back(is_own ? NodeId::Replica(place) : slots_.IdOf(ranges_.size() - 1));
  }
  none_.Reset(slots_);
}

MessageName GroupView::Inward(MessageName message) const {
  message.from = Inward(message.from);
  message.to = Inward(message.to);
  return message;
}

ReleasePoint GroupView::Inward(ReleasePoint point) const {
  if (!point.role_change) return point;
  point.node = Inward(point.node);
  point.input = InwardInput(point.input);
  return point;
}

std::uint64_t GroupView::InwardInput(std::uint64_t packed_name) const {
  return WithNodesRenamed(packed_name, [this](NodeId& node) { node = Inward(node); });
}

WindowStart GroupView::Inward(const WindowStart& start,
                              std::vector<std::uint64_t>& node_steps) const {
  node_steps.clear();
  for (const Range& range : ranges_) node_steps.push_back(start.node_steps[range.first]);
  return {start.window, start.step, node_steps.data()};
}

void GroupView::AddOutward(const FaultState& seen, bool with_clients, FaultState& run) const {
  const std::size_t own = std::size_t{slots_.replicas} + (with_clients ? run_.clients : 0u);
  for (std::size_t slot = 0; slot < own; ++slot) run.node(ranges_[slot].first) = seen.node(slot);
  const auto each_link = [this](std::size_t from, std::size_t to, const auto& strike) {
    if (from >= slots_.replicas && to >= slots_.replicas) return;
    for (std::size_t a = 0; a < ranges_[from].count; ++a) {
      for (std::size_t b = 0; b < ranges_[to].count; ++b)
        strike(ranges_[from].first + a, ranges_[to].first + b);
    }
  };
  seen.ForEachNewCut(none_, [&](std::size_t from, std::size_t to) {
    each_link(from, to, [&](std::size_t a, std::size_t b) { run.Cut(a, b); });
  });
  for (const FaultState::SlowLinkState& link : seen.slow_links()) {
    each_link(link.from, link.to,
              [&](std::size_t a, std::size_t b) { run.SlowLink(a, b, link.by); });
  }
  for (const FaultState::LossyLinkState& link : seen.lossy_links()) {
    each_link(link.from, link.to,
              [&](std::size_t a, std::size_t b) { run.LossyLink(a, b, link.one_in); });
  }
}

}  // namespace stampede::internal
