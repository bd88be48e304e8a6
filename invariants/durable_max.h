// Tracks the largest value that a node has sent and that has really left the node. A message that
// waits for a sync leaves when the sync is done, and never if the node crashes first.
#ifndef STAMPEDE_INVARIANTS_DURABLE_MAX_H_
#define STAMPEDE_INVARIANTS_DURABLE_MAX_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <variant>

#include "absl/container/inlined_vector.h"
#include "stampede/core/contract/input.h"
#include "stampede/core/effects.h"
#include "stampede/core/fingerprint.h"
#include "stampede/core/observation.h"

namespace stampede {

// The largest T that one node has sent; T() at first. REQUIRES: the node's sync tokens grow,
// unless kCountsSyncs.
template <class T, bool kCountsSyncs = false>
class DurableMax {
 public:
  // Whether DurableMax must see this step. Other steps neither send nor release a message.
  template <class P>
  static bool Concerns(const Observation<P>& seen) {
    return seen.effects.Sends() || ConcernsDisk(seen);
  }
  // Whether DurableMax must see this step even if the step sends no larger value.
  template <class P>
  static bool ConcernsDisk(const Observation<P>& seen) {
    return std::holds_alternative<Synced>(seen.input.event) ||
           std::holds_alternative<Boot<P>>(seen.input.event) || seen.effects.Syncs();
  }

  // Call first in each step. After a restart, only values that had left the node count as sent.
  template <class P>
  void Begin(const Observation<P>& seen) {
    if (std::holds_alternative<Boot<P>>(seen.input.event)) {
      waiting_.clear();
      said_ = left_;
      latest_ = done_ = SyncToken();
    } else if (const auto* synced = std::get_if<Synced>(&seen.input.event)) {
      done_ = kCountsSyncs ? SyncToken(done_.value() + 1) : synced->token;
      std::size_t leave = 0;
      while (leave < waiting_.size() && waiting_[leave].behind <= done_) ++leave;
      if (kCountsSyncs && done_ >= latest_) latest_ = done_ = SyncToken();
      if (leave == 0) return;
      left_ = std::max(left_, waiting_[leave - 1].value);
      waiting_.erase(waiting_.begin(), waiting_.begin() + static_cast<std::ptrdiff_t>(leave));
    }
  }
  // Call for each effect of the step, in order.
  template <class Item>
  void Pass(const Item& item) {
    if (item.kind == EffectKind::kSync)
      latest_ = kCountsSyncs ? SyncToken(latest_.value() + 1) : item.token;
  }
  // Records that the node sends `value`. With `at_once` the message does not wait for a sync.
  void Raise(const T& value, bool at_once = false) {
    if (said_ < value) said_ = value;
    if (at_once) {
      left_ = std::max(left_, value);
    } else if (latest_ <= done_) {
      left_ = said_;
    } else if (!waiting_.empty() && waiting_.back().behind == latest_) {
      waiting_.back().value = said_;
    } else {
      waiting_.push_back({latest_, said_});
    }
  }

  // A tracker of other values of the same node, which has sent none of them yet.
  template <class Other>
  DurableMax<Other, kCountsSyncs> ForValuesOf() const {
    DurableMax<Other, kCountsSyncs> other;
    other.latest_ = latest_;
    other.done_ = done_;
    return other;
  }

  // The largest value that has left the node.
  const T& left() const { return left_; }
  // The largest value that this incarnation has sent, or that has left an earlier one.
  const T& latest() const { return said_; }

 private:
  template <class, bool>
  friend class DurableMax;

  struct Waiting {
    SyncToken behind;
    T value{};  // the largest value sent before the next sync
    STAMPEDE_FIELDS(Waiting, behind, value)
  };

  T left_{};
  T said_{};
  absl::InlinedVector<Waiting, 2> waiting_;  // in the order of their syncs
  SyncToken latest_;
  SyncToken done_;

 public:
  STAMPEDE_FIELDS(DurableMax, left_, said_, waiting_, latest_, done_)
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_DURABLE_MAX_H_
