// Translators turn the events of a history into the operations and answers of the models that are
// checked event by event.
#ifndef STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_TRANSLATORS_H_
#define STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_TRANSLATORS_H_

#include <cstdint>
#include <string>

#include "stampede/invariants/linearizability/history.h"
#include "stampede/invariants/linearizability/history_checker.h"
#include "stampede/invariants/linearizability/models.h"

namespace stampede::linearizability {

struct CellTranslator {
  using Model = CellModel;
  static constexpr bool kMayBeUnique = true;

  ValueId initial;
  ValueTable* values;
  bool appends;

  static CellTranslator Of(ModelKind kind, History& history) {
    return {InitialOf(kind, history), &history.values, kind == ModelKind::kKv};
  }
  CellModel MakeModel() const { return CellModel(initial, appends ? values : nullptr); }
  static CellModel::Operation OperationOf(const Event& event) {
    return {event.function, event.a, event.b};
  }
  static CellModel::Observation ObservationOf(const Event& event) { return {event.a, event.done}; }
  std::string Show(ValueId state) const { return values->Show(state); }
};

struct AccumulatorTranslator {
  using Model = AccumulatorModel;
  static constexpr bool kMayBeUnique = false;

  ValueId initial;
  ValueTable* values;

  static AccumulatorTranslator Of(ModelKind kind, History& history) {
    return {InitialOf(kind, history), &history.values};
  }
  AccumulatorModel MakeModel() const { return AccumulatorModel(values->NumberOrZero(initial)); }
  AccumulatorModel::Operation OperationOf(const Event& event) const {
    return {event.function == Function::kRead, values->NumberOrZero(event.a)};
  }
  AccumulatorModel::Observation ObservationOf(const Event& event) const {
    return {values->NumberOrZero(event.a)};
  }
  static std::string Show(std::int64_t state) { return std::to_string(state); }
};

// Calls `make` with the translator for `kind`; returns its result. REQUIRES: IsCheckedOnline(kind).
template <class Make>
auto WithTranslator(ModelKind kind, History& history, Make make) {
  if (kind == ModelKind::kAccumulator) return make(AccumulatorTranslator::Of(kind, history));
  return make(CellTranslator::Of(kind, history));
}

}  // namespace stampede::linearizability

#endif  // STAMPEDE_INVARIANTS_LINEARIZABILITY_INTERNAL_TRANSLATORS_H_
