#include "stampede/sim/faults/faults.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "stampede/core/contract/unlisted_member.h"
#include "stampede/core/values/visit.h"
#include "stampede/sim/faults/fault_table.h"

namespace stampede {

static_assert(!internal::HasUnlistedMember<NodeFaults>(),
              "Add the new member of NodeFaults to its STAMPEDE_FIELDS, or the fault is ignored");

namespace {

template <class... Fs>
void AppendAll(const FaultState& state, std::vector<TimedFault>& all,
               const std::variant<Fs...>* /*tag*/) {
  const auto append = [&](auto found) {
    for (auto& one : found) all.emplace_back(std::move(one));
  };
  (append(Fs::In(state)), ...);
}

// Whether two faults of one type are equal apart from the nodes or links that they strike.
template <class F>
bool SameAmounts(const F& a, const F& b) {
  F aligned = b;
  StruckOf(aligned) = StruckOf(a);
  return aligned == a;
}

}  // namespace

void fault::RandomStalls::Apply(FaultState& state) const {
  for (const NodeId node : nodes) state.Stall({node, salt, "", once.value_or(Duration())});
}
std::vector<fault::RandomStalls> fault::RandomStalls::In(const FaultState& state) {
  std::vector<RandomStalls> found;
  for (const NodeStall& one : state.stalls()) {
    if (!one.site.empty()) continue;
    found.push_back(
        {{one.node}, one.salt, one.by > Duration() ? std::optional(one.by) : std::nullopt});
  }
  return found;
}

void fault::Stall::Apply(FaultState& state) const {
  for (const NodeId node : nodes) state.Stall({node, 0, site, by, hit});
}
std::vector<fault::Stall> fault::Stall::In(const FaultState& state) {
  std::vector<Stall> found;
  for (const NodeStall& one : state.stalls()) {
    if (!one.site.empty()) found.push_back({{one.node}, one.site, one.by, one.hit});
  }
  return found;
}

void Apply(const TimedFault& fault, FaultState& state) {
  internal::Visit([&state](const auto& one) { one.Apply(state); }, fault);
}

std::vector<TimedFault> FaultsIn(const FaultState& state) {
  std::vector<TimedFault> all;
  AppendAll(state, all, static_cast<const TimedFault*>(nullptr));
  return all;
}

std::vector<TimedFault> Unite(const std::vector<TimedFault>& faults) {
  std::vector<TimedFault> united;
  const auto add_to = [](TimedFault& into, const TimedFault& fault) {
    return internal::Visit(
        [&fault]<class F>(F& one) {
          const F* other = std::get_if<F>(&fault);
          if (other == nullptr || !SameAmounts(one, *other)) return false;
          auto& struck = StruckOf(one);
          const auto& more = StruckOf(*other);
          struck.insert(struck.end(), more.begin(), more.end());
          return true;
        },
        into);
  };
  for (const TimedFault& fault : faults) {
    const bool added = std::any_of(united.begin(), united.end(),
                                   [&](TimedFault& into) { return add_to(into, fault); });
    if (!added) united.push_back(fault);
  }
  return united;
}

static_assert(std::ranges::all_of(internal::kFaultTable,
                                  [](const internal::FaultRow& row) {
                                    return &internal::RowOf(row.kind) == &row;
                                  }),
              "the rows must be in the order of FaultKind");

const internal::FaultRow& internal::RowOf(const TimedFault& fault) {
  return RowOf(Visit([]<class F>(const F&) { return kKindOfFault<F>; }, fault));
}

void FaultState::Add(const FaultState& other) {
  for (std::size_t i = 0; i < cut_.size(); ++i) cut_[i] |= other.cut_[i];
  for (const SlowLinkState& link : other.slow_links_) SlowLink(link.from, link.to, link.by);
  for (const LossyLinkState& link : other.lossy_links_) LossyLink(link.from, link.to, link.one_in);
  for (const NodeStall& stall : other.stalls_) Stall(stall);
  for (std::size_t slot = 0; slot < nodes_.size(); ++slot) {
    NodeFaults& node = nodes_[slot];
    const NodeFaults& added = other.nodes_[slot];
    if (added.IsNone()) continue;
    for (const internal::FaultRow& row : internal::kFaultTable) {
      if (const auto flag = row.field.flag) node.*flag |= added.*flag;
      if (const auto amount = row.field.amount;
          amount != nullptr && row.kind != FaultKind::kClockJump)
        node.*amount = std::max(node.*amount, added.*amount);
    }
    if (added.clock_rate != std::int64_t{kMillion}) node.clock_rate = added.clock_rate;
  }
}

// For a fault that has only `nodes`, and a flag in its row.
#define STAMPEDE_DEFINE_FLAG_FAULT(Fault)                                                      \
  void fault::Fault::Apply(FaultState& state) const {                                          \
    ForEachNode(nodes, state, [](NodeFaults& node) { node.*kFlagOf<Fault> = true; });          \
  }                                                                                            \
  std::vector<fault::Fault> fault::Fault::In(const FaultState& state) {                        \
    return OfNodes<Fault>(state,                                                               \
                          [](const NodeFaults& node, auto&) { return node.*kFlagOf<Fault>; }); \
  }

namespace fault {
template <class Fault>
constexpr auto kFlagOf = internal::RowOf(internal::kKindOfFault<Fault>).field.flag;
}  // namespace fault

STAMPEDE_DEFINE_FLAG_FAULT(Stop)
STAMPEDE_DEFINE_FLAG_FAULT(LostReplies)
STAMPEDE_DEFINE_FLAG_FAULT(HungDisk)
STAMPEDE_DEFINE_FLAG_FAULT(StoreErrorsBefore)
STAMPEDE_DEFINE_FLAG_FAULT(StoreErrorsAfter)
STAMPEDE_DEFINE_FLAG_FAULT(StoreThrottling)
STAMPEDE_DEFINE_FLAG_FAULT(StoreStaleLists)
STAMPEDE_DEFINE_FLAG_FAULT(StoreShortPages)
STAMPEDE_DEFINE_FLAG_FAULT(StoreEmptyPages)
STAMPEDE_DEFINE_FLAG_FAULT(StoreConflicts)

#undef STAMPEDE_DEFINE_FLAG_FAULT

}  // namespace stampede
