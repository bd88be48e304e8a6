// Interprets the records of a user's model.
#include <memory>
#include <optional>
#include <string>

#include "absl/strings/str_join.h"
#include "stampede/histories/own_model.h"
#include "stampede/histories/read/record_interpreter.h"

namespace stampede {

using linearizability::Function;
using linearizability::History;
using linearizability::ModelKind;
using linearizability::ValueTable;

namespace {

std::string_view FirstWordOf(const OperationDescription& operation) {
  return operation.name.substr(0, operation.name.find(' '));
}

class OwnInterpreter final : public RecordInterpreter {
 public:
  OwnInterpreter(const OwnType& type, FailedCas failed_cas, const Dialect& dialect)
      : RecordInterpreter(ModelKind::kOwn, failed_cas, dialect),
        type_(type),
        own_(type.new_history()) {}

  absl::StatusOr<History> Finish() override {
    History history = builder_.Finish();
    history.own = own_;
    return history;
  }

 private:
  // The description of the operation called `function`, or null.
  const OperationDescription* Describe(std::string_view function) const {
    for (const OperationDescription& operation : type_.operations) {
      if (SameWord(FirstWordOf(operation), function)) return &operation;
    }
    return nullptr;
  }

  absl::Status Choose(const std::string& function) override {
    chosen_ = Describe(function);
    if (chosen_ != nullptr) return absl::OkStatus();
    return absl::InvalidArgumentError(
        "/f: the model " + std::string(type_.name) + " has no '" + function.substr(0, 64) +
        "'; it has " + absl::StrJoin(type_.operations, ", ", [](std::string* out, const auto& one) {
          out->append(one.name);
        }));
  }
  std::string FunctionOf(const Event& invocation) const override {
    return own_->operation(invocation.a).function;
  }
  bool TakesSteps(const std::string& function) const override {
    return Describe(function) == nullptr;
  }
  bool IsTuple(const Datum& value) const override {
    if (!type_.value_names_key) return false;
    if (value.is_list()) return value.items.size() == 2;
    return value.Find("key") != nullptr && value.Find("value") != nullptr;
  }
  bool MustBeTuple() const override { return type_.value_names_key; }

  // The record's value, or [VALUE, VERSION] if it has a version and the model takes one.
  const Datum* ValueOf(const Part& part) {
    if (!part.record.has_version) return part.value;
    if (!type_.takes_version) {
      Count("key version", part.passed_over);
      return part.value;
    }
    versioned_ = Datum::List({OrNil(part.value), Datum::Number(part.record.version)});
    return &versioned_;
  }

  absl::Status Invoke(const Part& part) override {
    const std::string_view name = FirstWordOf(*chosen_);
    const Datum* const value = ValueOf(part);
    const auto operation = own_->Operation(name, value);
    if (!operation.has_value()) {
      return Expected(chosen_->name,
                      std::string(name) + (value == nullptr ? "" : " " + ShowDatum(*value)),
                      "/value: ");
    }
    return builder_.Invoke(part.record.process, part.thread, Function::kOwn, part.key, part.tuple,
                           *operation, ValueTable::kNil);
  }
  absl::Status FindOpen(const Part& part, Open& open) const override {
    if (auto status = builder_.FindOpen(part.thread, Function::kOwn, open); !status.ok()) {
      return status;
    }
    const std::string began = FunctionOf(builder_.invocation(open));
    if (began == FirstWordOf(*chosen_)) return absl::OkStatus();
    return absl::InvalidArgumentError("process " + part.record.process + " ends '" +
                                      std::string(FirstWordOf(*chosen_)) + "', but began '" +
                                      began + "' in line " + std::to_string(open.line));
  }
  absl::Status Answer(const Part& part, const Open& open) override {
    const Datum* const value = ValueOf(part);
    const auto answer = own_->Answer(builder_.invocation(open).a, value);
    if (!answer.has_value()) {
      return Expected("the answer to " + std::string(FirstWordOf(*chosen_)) + ", " +
                          std::string(chosen_->answers),
                      value == nullptr ? "nothing" : ShowDatum(*value), "/value: ");
    }
    builder_.Answer(part.thread, *answer);
    return absl::OkStatus();
  }
  absl::Status Fail(const Part& part, const Open& open) override {
    std::optional<ValueId> failure;
    if (FailureTells(part))
      failure = own_->Answer(builder_.invocation(open).a, part.value, /*failed=*/true);
    if (failure.has_value()) {
      builder_.Answer(part.thread, *failure, /*done=*/false);
    } else {
      builder_.LeaveOut(part.thread);
    }
    return absl::OkStatus();
  }

  const OwnType& type_;
  const std::shared_ptr<linearizability::OwnCalls> own_;
  const OperationDescription* chosen_ = nullptr;
  Datum versioned_;
};

}  // namespace

std::unique_ptr<RecordInterpreter> NewInterpreter(const OwnType& type, FailedCas failed_cas,
                                                  const Dialect& dialect) {
  return std::make_unique<OwnInterpreter>(type, failed_cas, dialect);
}

}  // namespace stampede
