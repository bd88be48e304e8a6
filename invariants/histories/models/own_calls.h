// Stores the operations of a user-defined model.
#ifndef STAMPEDE_HISTORIES_MODELS_OWN_CALLS_H_
#define STAMPEDE_HISTORIES_MODELS_OWN_CALLS_H_

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "stampede/histories/datum.h"
#include "stampede/invariants/linearizability/internal/offline_model.h"

namespace stampede::linearizability {

// Interns the operations and answers of a user-defined model; events refer to them by number. Equal
// operations share a number, and so do equal answers to the same operation.
class OwnCalls {
 public:
  // An operation or answer as written in the file. `value` is JSON, or empty if there was none.
  struct Text {
    std::string function;
    std::string value;
  };

  explicit OwnCalls(std::string_view name) : name_(name) {}
  virtual ~OwnCalls() = default;

  // The model's name.
  const std::string& name() const { return name_; }
  const Text& operation(ValueId number) const { return operations_[number]; }
  const Text& answer(ValueId number) const { return answers_[number]; }

  // Interns an invocation. `value` is null if the line has none. Nullopt if the model rejects it.
  std::optional<ValueId> Operation(std::string_view name, const Datum* value);
  // Likewise interns an answer. `failed`: the line is of type `fail`.
  std::optional<ValueId> Answer(ValueId operation, const Datum* value, bool failed = false);

  // Creates the model of one object. `calls` and this table must outlive the model.
  virtual std::unique_ptr<OfflineModel> NewModel(const std::vector<ObjectCall>& calls) const = 0;

  std::size_t bytes() const { return bytes_; }

 private:
  // Each parses and stores one operation or answer, or returns false if the model rejects it.
  virtual bool Take(std::string_view name, const Datum& value) = 0;
  virtual bool TakeAnswer(ValueId operation, const Datum& value, bool failed) = 0;

  ValueId Add(Text text, std::vector<Text>& texts);

  std::string name_;
  std::vector<Text> operations_;
  std::vector<Text> answers_;
  std::size_t bytes_ = 0;
  // Operation numbers by name and value. The map is never iterated.
  absl::flat_hash_map<std::pair<std::string, std::string>, ValueId> operation_numbers_;
  // Answer numbers by operation, value and `failed`. The map is never iterated.
  absl::flat_hash_map<std::tuple<ValueId, std::string, bool>, ValueId> answer_numbers_;
};

}  // namespace stampede::linearizability

#endif  // STAMPEDE_HISTORIES_MODELS_OWN_CALLS_H_
