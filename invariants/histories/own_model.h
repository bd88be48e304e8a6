// Lets `check` read histories of a model of your own. invariants/linearizability/model.h describes
// the members of a model, and testing/check_main.h turns it into a program.
#ifndef STAMPEDE_HISTORIES_OWN_MODEL_H_
#define STAMPEDE_HISTORIES_OWN_MODEL_H_

#include <concepts>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/histories/datum.h"
#include "stampede/histories/model_description.h"
#include "stampede/histories/models/own_calls.h"
#include "stampede/invariants/linearizability/internal/own_search.h"
#include "stampede/invariants/linearizability/model.h"

namespace stampede {

// A model that also reads its operations from files.
template <class M>
concept OwnModel = linearizability::Model<M> &&
    requires(const M& model, const typename M::Operation& operation, std::string_view name,
             const Datum& value) {
  { M::kName } -> std::convertible_to<std::string_view>;
  std::span<const OperationDescription>(M::kOperations);
  { model.ReadOperation(name, value) } -> std::same_as<std::optional<typename M::Operation>>;
  { model.ReadAnswer(operation, value) } -> std::same_as<std::optional<typename M::Observation>>;
};

namespace internal {

template <OwnModel M>
class OwnCallsOf final : public linearizability::OwnCalls {
 public:
  explicit OwnCallsOf(const M& model) : OwnCalls(M::kName), model_(model) {}

  std::unique_ptr<linearizability::OfflineModel> NewModel(
      const std::vector<linearizability::ObjectCall>& calls) const override {
    return std::make_unique<linearizability::OwnOfflineModel<M>>(model_, operations_, observations_,
                                                                 calls);
  }

 private:
  bool Take(std::string_view name, const Datum& value) override {
    return Keep(model_.ReadOperation(name, value), operations_);
  }
  bool TakeAnswer(linearizability::ValueId operation, const Datum& value, bool failed) override {
    if (!failed) return Keep(model_.ReadAnswer(operations_[operation], value), observations_);
    if constexpr (requires { model_.ReadFailure(operations_[operation], value); }) {
      return Keep(model_.ReadFailure(operations_[operation], value), observations_);
    } else {
      return false;
    }
  }
  template <class T>
  static bool Keep(std::optional<T> read, std::deque<T>& all) {
    if (!read.has_value()) return false;
    all.push_back(*std::move(read));
    return true;
  }

  const M model_;
  std::deque<typename M::Operation> operations_;  // not vectors: either type may be bool
  std::deque<typename M::Observation> observations_;
};

}  // namespace internal

// A type-erased OwnModel.
struct OwnType {
  template <OwnModel M>
  static OwnType Of(M model) {
    OwnType type;
    type.name = M::kName;
    const std::span<const OperationDescription> operations(M::kOperations);
    type.operations.assign(operations.begin(), operations.end());
    if constexpr (requires { M::kValueNamesKey; }) type.value_names_key = M::kValueNamesKey;
    if constexpr (requires { M::kTakesVersion; }) type.takes_version = M::kTakesVersion;
    type.new_history = [model = std::move(model)] {
      return std::make_shared<internal::OwnCallsOf<M>>(model);
    };
    return type;
  }

  std::string_view name;
  std::vector<OperationDescription> operations;
  bool value_names_key = false;
  bool takes_version = false;
  std::function<std::shared_ptr<linearizability::OwnCalls>()> new_history;  // makes an empty table
};

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_OWN_MODEL_H_
