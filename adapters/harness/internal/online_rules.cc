// Linearizability of register, kv and counter. The invariants that decide it are templates of a
// protocol. They are compiled here once, for a protocol that has nothing but the operations.
#include <map>
#include <utility>
#include <variant>

#include "stampede/harness/internal/rule.h"
#include "stampede/invariants/linearizability/linearizability.h"
#include "stampede/invariants/linearizability/linearizable_as.h"

namespace stampede {
namespace harness {

struct OnlyOperations {
  struct Nothing {
    STAMPEDE_NO_FIELDS(Nothing)
  };
  using Message = std::variant<Nothing>;
  using Replica = Nothing;
  using Client = Nothing;
  using Operation = harness::Operation;
  using Result = harness::Result;
};

}  // namespace harness

template <>
struct HistoryOf<harness::OnlyOperations> : harness::HistoryOfCells {};

namespace harness {
namespace {

// Shows the operations to an invariant as the steps of clients.
template <class Invariant>
class AsSteps {
  using P = OnlyOperations;

 public:
  AsSteps() { invariant_.Start(cluster_); }

  Found Invoke(const Asked& asked) {
    Input<P> input;
    input.event = stampede::Invoke<P>{asked.operation, asked.call.number};
    return Step(asked.call.client, asked.at, input, {});
  }
  // Without a result the operation is given up.
  Found End(const Asked& asked, const Moment& at, const Result* result) {
    Input<P> input;
    input.event = Synced();
    Effects<P> effects;
    result != nullptr ? effects.Return(asked.call.number, *result)
                      : effects.GiveUp(asked.call.number);
    return Step(asked.call.client, at, input, effects);
  }
  Found Conclude(const Moment& at) {
    return invariant_.AtEnd(Seen(NodeId::Client(0), at, {}, {}), ghost_);
  }
  const Invariant* operator->() const { return &invariant_; }

 private:
  Observation<P> Seen(NodeId client, const Moment& at, const Input<P>& input,
                      const Effects<P>& effects) const {
    return {cluster_, at.step, at.now, client, input, effects, {}, {}, {}, {}, {}};
  }
  Found Step(NodeId client, const Moment& at, const Input<P>& input, const Effects<P>& effects) {
    const Observation<P> seen = Seen(client, at, input, effects);
    ghost_.history.Learn(seen);
    return invariant_.After(seen, ghost_);
  }

  Cluster<P> cluster_;
  GhostState<P> ghost_;
  Invariant invariant_;
};

template <class Derived, class Invariant>
class SearchedRule : public Cloneable<Derived> {
 public:
  Found Invoke(const Asked& asked) override { return search_.Invoke(asked); }
  Found Answer(const Asked& asked, const Moment& at, const Result& result) override {
    return search_.End(asked, at, &result);
  }
  Found Abandon(const Asked& asked, const Moment& at, bool) override {
    return search_.End(asked, at, nullptr);
  }
  Found Conclude(const Moment& at) override { return search_.Conclude(at); }
  bool undecided() const override { return search_->undecided(); }
  std::uint64_t Judged(std::uint64_t) const override { return search_->judged(); }

 private:
  AsSteps<Invariant> search_;
};

class CellsRule final : public SearchedRule<CellsRule, Linearizability<OnlyOperations>> {
 public:
  Found Answer(const Asked& asked, const Moment& at, const Result& result) override {
    Found found = SearchedRule::Answer(asked, at, result);
    return found.has_value() ? found : AnswerOfKey(asked, at, result);
  }
  bool is_beyond_history() const override { return denies_key_; }

 private:
  // The model of a cell knows only that a cas has failed. No operation removes a key, so a cas can
  // find none unless an answer has shown the key before the cas began: else all writes can follow.
  Found AnswerOfKey(const Asked& asked, const Moment& at, const Result& answer) {
    const Operation& operation = asked.operation;
    if (!operation.key.has_value()) return std::nullopt;
    const auto proof = exists_.find(*operation.key);
    if (proof == exists_.end()) {
      if (answer.outcome == Outcome::kOk && (!operation.ReadsOnly() || answer.value.has_value()))
        exists_[*operation.key] = {operation.ToString(), at.step};
      return std::nullopt;
    }
    const auto& [shown_by, step] = proof->second;
    denies_key_ = FindsNoKey(operation, answer) && step <= asked.at.step;
    if (!denies_key_) return std::nullopt;
    return WrongAnswerTo(
        asked, at, answer, kNotLinearizable,
        "the key exists: " + shown_by + " had succeeded by step " + std::to_string(step));
  }

  // By key: the first operation that has shown it, and the step of its answer.
  std::map<std::string, std::pair<std::string, std::uint64_t>> exists_;
  bool denies_key_ = false;
};

// Sums wrap around at 64 bits.
struct CounterModel {
  using State = std::uint64_t;
  struct Operation {
    bool reads = false;
    std::uint64_t delta = 0;
    friend bool operator==(const Operation&, const Operation&) = default;
  };
  using Observation = std::uint64_t;  // of a read

  static Operation ToOperation(const harness::Operation& operation) {
    return {operation.ReadsOnly(), static_cast<State>(operation.delta.value_or(0))};
  }
  static Observation ToObservation(const Operation& operation, const Result& result) {
    return operation.reads ? static_cast<State>(result.value.value_or(0)) : 0;
  }
  static State Initial() { return 0; }
  static std::optional<State> Step(State state, const Operation& operation,
                                   const Observation* seen) {
    if (operation.reads && seen != nullptr && *seen != state) return std::nullopt;
    return state + operation.delta;
  }
  static bool IsRead(const Operation& operation, const Observation*) { return operation.reads; }
  static std::optional<State> Pins(const Operation& operation, Observation seen) {
    return operation.reads ? std::optional(seen) : std::nullopt;
  }
};

class CounterRule final
    : public SearchedRule<CounterRule, LinearizableAs<OnlyOperations, CounterModel>> {};

}  // namespace

std::unique_ptr<Rule> NewCellsRule() {
  return std::make_unique<CellsRule>();
}
std::unique_ptr<Rule> NewCounterRule() {
  return std::make_unique<CounterRule>();
}

}  // namespace harness
}  // namespace stampede
