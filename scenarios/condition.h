// Conditions on a run, in the protocol's words: `r1 is leader and r1.log.size >= 3`. Scenarios and
// the debugger share them; README.md here has the language.
#ifndef STAMPEDE_SCENARIOS_CONDITION_H_
#define STAMPEDE_SCENARIOS_CONDITION_H_

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/core/values/node_id.h"
#include "stampede/sim/faults/patterns.h"

namespace stampede {

// One term, and those that `and` or `or` join to it.
struct Condition {
  enum class Kind : std::uint8_t {
    kQuiet,        // no message is in flight except held ones
    kClientsDone,  // no client waits for an answer
    kState,        // the subject is in `state`
    kNumber,   // `field` of the subject's summary has `relation` to `number`, or to that of `other`
    kSent,     // a message that matches `message` has been sent
    kStatus,   // the subject has the protocol's status `number`
    kField,    // `path` of the subject has `relation` to `value`, or to that path of `other`
    kReached,  // the subject has reached the protocol's mark `number`
    kReceived,   // a node has taken a message that matches `message` and all `tests`
    kInput,      // a node has taken `input`
    kViolation,  // an invariant is violated
    kFact,       // what the invariants know under the name `path` changes
  };
  enum class State : std::uint8_t {
    kPrimary,
    kServing,
    kUp,
    kDown,
    kWaiting,
    kBackup,
    kMember,
    kRecovering
  };
  enum class Field : std::uint8_t { kTerm, kLast, kCommitted, kEpoch };
  enum class Relation : std::uint8_t {
    kAtLeast,
    kAtMost,
    kEqual,
    kMore,
    kLess,
    kUnequal,
    kContains,
    kChanges
  };
  // A comparison of one field of a message.
  struct Test {
    std::string path;
    Relation relation = Relation::kEqual;
    std::string value;
    STAMPEDE_FIELDS(Test, path, relation, value)
  };

  Kind kind = Kind::kQuiet;
  std::optional<NodeId> node;  // the subject
  bool all = false;            // without `node`: true means every replica that is up, false any
  bool negated = false;        // "is not"
  State state = State::kPrimary;
  Field field = Field::kTerm;
  Relation relation = Relation::kAtLeast;
  std::uint64_t number = 0;
  MessagePattern message;

  std::string path = {};   // "log.entries.0.term"
  std::string value = {};  // as it was written; with `other`, a path
  std::optional<NodeId> other = {};
  std::vector<Test> tests = {};
  std::uint64_t input = 0;  // packed name
  std::uint64_t times = 1;  // how often an event must have happened
  bool again = false;       // earlier events do not count

  bool inverted = false;  // "not" stands before the term
  bool after_or = false;  // "or" joins the term to the one before, else "and", which binds closer
  std::vector<Condition> rest = {};  // the later terms; they have no `rest`
  STAMPEDE_FIELDS(Condition, kind, node, all, negated, state, field, relation, number, message,
                  path, value, other, tests, input, times, again, inverted, after_or, rest)
};
constexpr auto EnumNames(Condition::State) {
  return std::to_array<std::string_view>(
      {"primary", "serving", "up", "down", "waiting", "backup", "member", "recovering"});
}
constexpr auto EnumNames(Condition::Field) {
  return std::to_array<std::string_view>({"term", "last", "committed", "epoch"});
}
constexpr auto EnumNames(Condition::Relation) {
  return std::to_array<std::string_view>({">=", "<=", "==", ">", "<", "!=", "contains", "changes"});
}

// An error lists the words that would fit. Whether a field exists shows only in a run.
absl::StatusOr<Condition> ParseCondition(std::string_view text, const Vocabulary& vocabulary);
std::string ShowCondition(const Condition& condition, const Vocabulary& vocabulary);
// The nodes that the condition names.
std::vector<NodeId> NodesOf(const Condition& condition);

// A name of the protocol as conditions write it: "Vote refused, log behind" is
// vote-refused-log-behind.
std::string AsOneWord(std::string_view name);

// `order` is negative if the left side is the lesser one.
constexpr bool FitsOrder(Condition::Relation relation, int order) {
  switch (relation) {
    case Condition::Relation::kAtLeast: return order >= 0;
    case Condition::Relation::kAtMost: return order <= 0;
    case Condition::Relation::kEqual: return order == 0;
    case Condition::Relation::kMore: return order > 0;
    case Condition::Relation::kLess: return order < 0;
    case Condition::Relation::kUnequal: return order != 0;
    case Condition::Relation::kContains:
    case Condition::Relation::kChanges: break;
  }
  return false;
}
constexpr bool Compares(Condition::Relation relation, std::uint64_t a, std::uint64_t b) {
  return FitsOrder(relation, int{a > b} - int{a < b});
}

}  // namespace stampede

#endif  // STAMPEDE_SCENARIOS_CONDITION_H_
