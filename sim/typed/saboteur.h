// The saboteur stands between the workload and the clients, and spoils what passes. The invariants
// see what was asked and what the saboteur answers. The protocol's own code does not change.
#ifndef STAMPEDE_SIM_TYPED_SABOTEUR_H_
#define STAMPEDE_SIM_TYPED_SABOTEUR_H_

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/keyed_random.h"
#include "stampede/core/process/sabotage.h"
#include "stampede/core/protocol.h"
#include "stampede/core/show.h"
#include "stampede/sim/typed/spoil.h"
#include "stampede/sim/typed/workload.h"

namespace stampede::internal {

// Strikes one operation in four, by the random bits of its invocation, so that a scenario can fix
// the choice. A copy continues like the original.
template <class P>
class Saboteur {
  static constexpr bool kHasTransactions = requires(OperationOf<P> operation, ResultOf<P> result) {
    operation.txn->front().reads();
    result.txn = operation.txn;
  };

 public:
  void Start(Sabotage kind) {
    kind_ = kind;
    open_.clear();
    past_.clear();
    strikes_ = 0;
  }
  bool is_on() const { return kind_ != Sabotage::kNone; }
  // How many times it has changed something in this run.
  std::uint64_t strikes() const { return strikes_; }

  // Takes the step of a client.
  [[gnu::cold, gnu::noinline]] void Step(const Context<P>& context, ClientOf<P>& self,
                                         const Input<P>& input, Effects<P>& out,
                                         Workload<P>& workload, bool healed) {
    if (kind_ == Sabotage::kSilent && healed && std::holds_alternative<Receive<P>>(input.event)) {
      ++strikes_;
      return;
    }
    if (std::holds_alternative<Boot<P>>(input.event)) {
      std::erase_if(open_, [&](const Open& open) { return open.client == context.self; });
    }
    Input<P> inner = input;
    if (auto* invoke = std::get_if<Invoke<P>>(&inner.event)) {
      if (!PassOn(context.self, *invoke, input.entropy, workload, out)) return;
    }
    StepNode<P>(context, self, inner, out);
    for (std::size_t i = 0; i < out.items().size();) {
      const std::optional<Invoke<P>> again = PassBack(context.self, i, out, workload);
      if (!again.has_value()) {
        ++i;
        continue;
      }
      out.Erase(i);
      inner.event = *again;
      StepNode<P>(context, self, inner, out);
    }
  }

 private:
  struct Open {
    NodeId client;
    OperationNumber asked;   // as the invariants know it
    OperationNumber passed;  // as the client knows it
    OperationOf<P> operation;
    bool struck = false;
    ResultOf<P> parts = {};  // of a split transaction: the steps that are done
  };
  struct Answered {
    OperationOf<P> operation;
    ResultOf<P> result;
  };
  static constexpr std::size_t kRemembered = 32;

  // Returns false if the client is not to see the invocation.
  bool PassOn(NodeId client, Invoke<P>& invoke, std::uint64_t bits, const Workload<P>& workload,
              Effects<P>& out) {
    const std::uint64_t draw = SubKey(bits, "saboteur");
    const bool struck = Chance(draw, kMillion / 4);
    if (struck && kind_ == Sabotage::kForgets) {
      if (const Answered* like = WriteLike(invoke.operation)) {
        ++strikes_;
        out.Return(invoke.number, like->result);
        return false;
      }
    }
    open_.push_back({client, invoke.number, invoke.number, invoke.operation, struck});
    if constexpr (kHasTransactions) {
      if (Splits(open_.back())) invoke.operation = NextPart(open_.back());
    }
    if (!struck || kind_ != Sabotage::kWrongOperation) return true;
    // A drawn operation is one that the protocol accepts. No client comes to so high an index.
    constexpr std::uint64_t kFar = 1'000'000;
    for (std::uint64_t i = 0; i < kRemembered; ++i) {
      auto other = workload.DrawOperation(client.index(), kFar + Below(Draw(draw, i), kFar));
      if (other == invoke.operation) continue;
      ++strikes_;
      invoke.operation = std::move(other);
      break;
    }
    return true;
  }

  // Spoils effect number `place` if it ends an operation. Returns an invocation that replaces it.
  std::optional<Invoke<P>> PassBack(NodeId client, std::size_t place, Effects<P>& out,
                                    Workload<P>& workload) {
    const auto item = out.items()[place];
    if (item.kind != EffectKind::kReturn && item.kind != EffectKind::kGiveUp) return std::nullopt;
    const OperationNumber named = out.operation(item);
    const auto open = std::find_if(open_.begin(), open_.end(), [&](const Open& one) {
      return one.client == client && (named.value() == 0 || one.passed == named);
    });
    if (open == open_.end()) return std::nullopt;  // the World reports that
    if (item.kind == EffectKind::kReturn) {
      if (kind_ == Sabotage::kTwice && std::exchange(open->struck, false)) {
        ++strikes_;
        open->passed = workload.NextNumber(client.index());
        return Invoke<P>{open->operation, open->passed};
      }
      ResultOf<P>& result = out.result(item);
      if constexpr (kHasTransactions) {
        if (Splits(*open) && !JoinPart(*open, result)) {
          open->passed = workload.NextNumber(client.index());
          return Invoke<P>{NextPart(*open), open->passed};
        }
      }
      Answered truth{open->operation, result};
      if (open->struck) ChangeAnswer(open->operation, result);
      if (!(result == truth.result)) ++strikes_;
      if (past_.size() == kRemembered) past_.erase(past_.begin());
      past_.push_back(std::move(truth));
    }
    out.NameOperation(item, open->asked);
    open_.erase(open);
    return std::nullopt;
  }

  // Other transactions get between the steps, which breaks every level of isolation.
  bool Splits(const Open& open) const requires kHasTransactions {
    return kind_ == Sabotage::kSplits && open.struck && open.operation.txn.has_value() &&
           open.operation.txn->size() > 1;
  }
  static OperationOf<P> NextPart(const Open& open) requires kHasTransactions {
    OperationOf<P> part = open.operation;
    const std::size_t done = open.parts.txn.has_value() ? open.parts.txn->size() : 0;
    part.txn.emplace(1, (*open.operation.txn)[done]);
    return part;
  }
  // Returns whether `result` is now the answer to the whole. A part that fails fails the whole.
  bool JoinPart(Open& open, ResultOf<P>& result) requires kHasTransactions {
    if (!result.txn.has_value() || result.txn->size() != 1) return true;
    ++strikes_;
    if (!open.parts.txn.has_value()) open.parts.txn.emplace();
    open.parts.txn->push_back(result.txn->front());
    if (open.parts.txn->size() < open.operation.txn->size()) return false;
    result = open.parts;
    return true;
  }

  void ChangeAnswer(const OperationOf<P>& operation, ResultOf<P>& result) const {
    if (kind_ == Sabotage::kWrongAnswer) Spoil(result);
    if (kind_ != Sabotage::kStale) return;
    const auto old = std::find_if(past_.rbegin(), past_.rend(), [&](const Answered& one) {
      return one.operation == operation && !(one.result == result);
    });
    if (old != past_.rend()) result = old->result;
  }

  // The earlier operation that looks most like this one, so that its answer passes for an
  // acknowledgement. Null for a read: a wrong answer to a read would give the saboteur away.
  const Answered* WriteLike(const OperationOf<P>& operation) const {
    if (SeemsToRead(operation)) return nullptr;
    const std::string text = Show(operation);
    const Answered* best = nullptr;
    std::ptrdiff_t longest = 0;
    for (const Answered& one : past_) {
      if (SeemsToRead(one.operation)) continue;
      const std::ptrdiff_t shared =
          std::ranges::mismatch(text, Show(one.operation)).in1 - text.begin();
      if (shared < longest) continue;
      longest = shared;
      best = &one;
    }
    return best;
  }

  // Without P::ReadsOnly: reads repeat, while writes usually have values of their own. If all
  // operations repeat, some must be writes.
  bool SeemsToRead(const OperationOf<P>& operation) const {
    if constexpr (has::ReadsOnly<P>) {
      return P::ReadsOnly(operation);
    } else {
      const auto repeats = [this](const OperationOf<P>& which) {
        return std::count_if(past_.begin(), past_.end(),
                             [&](const Answered& one) { return one.operation == which; }) > 1;
      };
      return repeats(operation) &&
             !std::all_of(past_.begin(), past_.end(),
                          [&](const Answered& one) { return repeats(one.operation); });
    }
  }

  Sabotage kind_ = Sabotage::kNone;
  std::vector<Open> open_;
  std::vector<Answered> past_;  // the latest true answers
  std::uint64_t strikes_ = 0;
};

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_TYPED_SABOTEUR_H_
