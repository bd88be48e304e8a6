// Finds the possible initial states of an object, and creates its model for the offline search.
#ifndef STAMPEDE_HISTORIES_MODELS_OBJECT_MODELS_H_
#define STAMPEDE_HISTORIES_MODELS_OBJECT_MODELS_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "stampede/invariants/linearizability/history.h"
#include "stampede/invariants/linearizability/history_checker.h"
#include "stampede/invariants/linearizability/internal/offline_model.h"

namespace stampede::linearizability {

// An initial state. Each model uses only the member that applies to it.
struct FirstState {
  ValueId value = ValueTable::kNil;  // an id beyond the table is a value that never occurs
  std::int64_t sum = 0;
  std::vector<std::pair<ValueId, std::int64_t>> balances;  // by account
  // The state can be anything. The search learns it from the first answer that reveals it.
  bool unknown = false;
};

// The initial states worth trying: just one, unless the initial state is unknown. Returns nullopt
// if there may be too many, or the model does not support an unknown initial state.
std::optional<std::vector<FirstState>> FirstStates(ModelKind model, const History& history,
                                                   const std::vector<ObjectCall>& calls);

std::string ShowInitial(const History& history, ValueId value);

// Creates the model of one object with the operations `calls` and the initial state `first`.
// `history` and `calls` must outlive the model; neither is changed.
std::unique_ptr<OfflineModel> NewOfflineModel(ModelKind model, const History& history,
                                              const std::vector<ObjectCall>& calls,
                                              const FirstState& first);

// NewOfflineModel for sets, queues, stacks, lists, locks and banks. The models that are also
// checked online are in invariants/linearizability/internal/offline_models.h.
std::unique_ptr<OfflineModel> NewContainerModel(ModelKind model, const History& history,
                                                const std::vector<ObjectCall>& calls,
                                                const FirstState& first);
std::unique_ptr<OfflineModel> NewSetModel(const History& history,
                                          const std::vector<ObjectCall>& calls);
// NewOfflineModel for the keys of a store that transactions access together.
std::unique_ptr<OfflineModel> NewStoreModel(const History& history,
                                            const std::vector<ObjectCall>& calls, ValueId initial);

}  // namespace stampede::linearizability

#endif  // STAMPEDE_HISTORIES_MODELS_OBJECT_MODELS_H_
