// A rule is what a Judge holds one workload to. The Judge pairs each answer with its invocation,
// and names and dates the violations.
#ifndef STAMPEDE_HARNESS_INTERNAL_RULE_H_
#define STAMPEDE_HARNESS_INTERNAL_RULE_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "stampede/harness/judge.h"

namespace stampede::harness {

using Found = std::optional<Violation>;  // without its name, time and node
inline Violation Finding(std::string summary, std::vector<std::string> details, std::string kind) {
  Violation violation;
  violation.kind = std::move(kind);
  violation.summary = std::move(summary);
  violation.details = std::move(details);
  return violation;
}

// An operation that a client has invoked, or a final read.
struct Asked {
  Call call;
  Operation operation;
  Moment at;
  std::uint32_t serial = 0;              // how many were invoked before it in the run
  std::optional<NodeId> node_read = {};  // of a final read: the node that it reads

  // "c0's write k0 12"
  std::string Name() const { return call.client.ToString() + "'s " + operation.ToString(); }
};

// What is wrong with a response. `what` completes "c0: read returned 3, which".
struct Flaw {
  const char* kind;
  const char* what;
};
inline constexpr Flaw kNotLinearizable = {"not-linearizable", "is not linearizable"};
Violation WrongAnswerTo(const Asked& asked, const Moment& at, const Result& answer, Flaw flaw,
                        std::string why);

class Rule {
 public:
  virtual ~Rule() = default;
  virtual std::unique_ptr<Rule> Clone() const = 0;

  virtual Found Invoke(const Asked&) { return std::nullopt; }
  virtual Found Answer(const Asked& asked, const Moment& at, const Result& result) = 0;
  virtual Found Abandon(const Asked&, const Moment&, bool /*has_failed*/) { return std::nullopt; }
  virtual Found Conclude(const Moment&) { return std::nullopt; }

  virtual bool undecided() const { return false; }
  // How many of the `answers` that it was given are known to fit.
  virtual std::uint64_t Judged(std::uint64_t answers) const { return answers; }
  virtual bool is_beyond_history() const { return false; }
};

template <class Derived>
class Cloneable : public Rule {
 public:
  std::unique_ptr<Rule> Clone() const final {
    return std::make_unique<Derived>(static_cast<const Derived&>(*this));
  }
};

// online_rules.cc: linearizability by the searches of invariants/linearizability.
std::unique_ptr<Rule> NewCellsRule();
std::unique_ptr<Rule> NewCounterRule();
// offline_rules.cc: by the checker of recorded histories.
std::unique_ptr<Rule> NewQueueRule();
std::unique_ptr<Rule> NewLevelRule(Promise promise);
// isolation_rule.cc
std::unique_ptr<Rule> NewIsolationRule(const WorkloadSpec& workload);
// searchless_rules.cc
std::unique_ptr<Rule> NewSetRule();
std::unique_ptr<Rule> NewIdsRule();
std::unique_ptr<Rule> NewEchoRule();
std::unique_ptr<Rule> NewLogRule(const WorkloadSpec& workload);
std::unique_ptr<Rule> NewLockRule(Duration lease);
// origin_rules.cc: where the values in answers come from.
std::unique_ptr<Rule> NewFailuresRule(WorkloadKind workload);
std::unique_ptr<Rule> NewInventionsRule(const WorkloadSpec& workload);

}  // namespace stampede::harness

#endif  // STAMPEDE_HARNESS_INTERNAL_RULE_H_
