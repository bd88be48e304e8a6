// Turns records into a history: finds each record's operation, object, arguments and answer. The
// base class has the rules common to all models; subclasses interpret arguments and answers.
#ifndef STAMPEDE_HISTORIES_READ_RECORD_INTERPRETER_H_
#define STAMPEDE_HISTORIES_READ_RECORD_INTERPRETER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "stampede/histories/history_reader.h"
#include "stampede/histories/read/history_builder.h"
#include "stampede/histories/read/record.h"

namespace stampede {

// The conventions of a format, beyond the syntax of its lines.
struct Dialect {
  // A `fail` without an error means that a compare-and-set compared the values and they differed.
  bool silent_fail_is_compared = true;
  // In a line without a key, a value [KEY, VALUE] names the key, as in jepsen.independent.
  bool values_name_keys = true;
};

class RecordInterpreter {
 public:
  virtual ~RecordInterpreter() = default;

  // Errors do not name the line.
  absl::Status Add(const Record& record, PassedOver& passed_over);

  // Errors name the line.
  virtual absl::StatusOr<linearizability::History> Finish() { return builder_.Finish(); }

  // Whether some invocations have a value [KEY, VALUE] while others have no key at all. Such values
  // are then plain lists, and the records must be read again without Dialect::values_name_keys.
  bool mixes_keys() const { return some_tuple_ && some_plain_ && !MustBeTuple(); }

  // Sentences on how the answers were understood. Call after Finish().
  const std::vector<std::string>& notes() const { return notes_; }
  std::vector<FailedCall> TakeFailed() { return builder_.TakeFailed(); }

 protected:
  using Event = linearizability::Event;
  using ValueId = linearizability::ValueId;
  using Open = HistoryBuilder::Open;

  // A record with its key and value separated.
  struct Part {
    const Record& record;
    std::string_view thread;  // as in HistoryBuilder::Invoke
    std::string_view key;
    const Datum* value;  // null where there is none
    bool tuple;          // the value named the key
    PassedOver& passed_over;
  };

  RecordInterpreter(linearizability::ModelKind model, FailedCas failed_cas, Dialect dialect)
      : builder_(model), failed_cas_(failed_cas), dialect_(dialect) {}

  // Whether a `fail` means that the operation compared values and they differed, or reports the
  // current value. Otherwise the failure reveals nothing.
  bool FailureTells(const Part& part) const;
  // Whether a failure's value is the object's current value. A list only repeats the arguments.
  static bool TellsValue(const Datum* value);

  HistoryBuilder builder_;
  std::vector<std::string> notes_;

 private:
  // Selects the operation for the calls below. For an unknown name, the error lists the valid ones.
  virtual absl::Status Choose(const std::string& function) = 0;
  // The name of an operation that was invoked.
  virtual std::string FunctionOf(const Event& invocation) const = 0;
  // Whether a record with this function name may hold transaction steps (see WithoutSteps).
  virtual bool TakesSteps(const std::string& /*function*/) const { return true; }
  // Handles the record if it involves several keys. Returns whether it did.
  virtual absl::StatusOr<bool> TakeSeveral(const Record&, std::string_view /*thread*/) {
    return false;
  }

  // Whether the value of a line without a key is [KEY, VALUE], and whether it must be.
  virtual bool IsTuple(const Datum& value) const = 0;
  virtual bool MustBeTuple() const { return false; }

  virtual absl::Status Invoke(const Part& part) = 0;
  // Finds the open operation that `part` ends. Fails unless it is the operation from Choose.
  virtual absl::Status FindOpen(const Part& part, Open& open) const = 0;
  virtual absl::Status Answer(const Part& part, const Open& open) = 0;
  virtual absl::Status Fail(const Part& part, const Open& open) = 0;
  virtual absl::Status Abandon(const Part& part, const Open& open);

  absl::Status Begin(const Record& record, std::string_view thread, PassedOver& passed_over);
  absl::Status End(const Record& record, std::string_view thread, PassedOver& passed_over);

  const FailedCas failed_cas_;
  const Dialect dialect_;
  bool some_tuple_ = false;
  bool some_plain_ = false;
  std::string thread_;
  Datum split_;
};

// Creates the interpreter for a built-in model.
std::unique_ptr<RecordInterpreter> NewInterpreter(linearizability::ModelKind model,
                                                  FailedCas failed_cas, const Dialect& dialect);
// Creates the interpreter for a user-defined model. `type` must outlive the interpreter.
std::unique_ptr<RecordInterpreter> NewInterpreter(const OwnType& type, FailedCas failed_cas,
                                                  const Dialect& dialect);

// Guesses the model from the function names in a file; kCasRegister if no name suggests another.
// `lists`: some read returns a list.
std::optional<linearizability::ModelKind> ModelOfFunctions(const PassedOver& names, bool lists);

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_READ_RECORD_INTERPRETER_H_
