// Compares what two builds do in the same step: their messages, timers, writes and responses.
// States, marks and log lines are not behavior. `compare`, `hunt --baseline` and `diff` use this.
#ifndef STAMPEDE_REPLAY_BEHAVIOR_DIFFERENCE_H_
#define STAMPEDE_REPLAY_BEHAVIOR_DIFFERENCE_H_

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/groups/layout.h"
#include "stampede/core/text/json.h"
#include "stampede/replay/internal/json_difference.h"
#include "stampede/replay/run_difference.h"
#include "stampede/sim/step_view.h"

namespace stampede::internal {

struct BehaviorDifference {
  std::uint64_t step = 0;
  std::string node;   // its name in the layout, or else "r1"
  std::string input;  // "Prepare#3 r0->r2"
  // These three have no data of the run, so they identify a group of differences.
  std::string role;
  std::string input_type;
  std::string what;  // "no longer sets the timer `silence`"
  // The first few that differ, named as for --ignore. `first` is the value before.
  std::vector<FieldDifference> fields = {};
  // Both versions of the step, one effect in a line. A line begins with "- " if only the earlier
  // build has it, with "+ " if only the later one, and otherwise with two spaces.
  std::vector<std::string> effects = {};
  ClusterLayout layout = {};  // names the nodes in the others, when they are printed
  STAMPEDE_FIELDS(BehaviorDifference, step, node, input, role, input_type, what, fields, effects)
  STAMPEDE_LEFT_OUT(layout)
};

// The step's line of a trace, with the text of its messages as a timeline shows them.
std::string LineToCompare(const StepView& step);

// Replaces each text in the step's effects that is a JSON object with that object, so that the
// messages and records of a library are compared by their fields. Bytes that `ignored` names stay.
void DecodeEffects(Json& step, const std::vector<std::string>& ignored = {});

// A difference at `step`, which is a step of a trace.
BehaviorDifference DifferenceAt(const Json& step, std::string what);

// "replica, on boot: no longer sets the timer `silence`".
std::string Headline(const BehaviorDifference& difference);

// All steps are lines of a trace, with whole values.
class StepComparer {
 public:
  enum Side : std::uint8_t { kBefore, kAfter };

  // A field has a name such as "Append.entries.term", "write.vote" or "election.delay". It is not
  // compared if one of `ignored` is a part of that name, such as "term" or "Append".
  explicit StepComparer(std::vector<std::string> ignored = {}) : ignored_(std::move(ignored)) {}

  // JSON does not tell a struct from a map. So a key counts as a field that only one build has if
  // the other never writes it, and this one never writes the other's set of keys at that place, in
  // all steps that were passed here. A field is still compared if it is no longer written to disk,
  // or is gone from a message's bytes.
  void Learn(Side side, const Json& step);

  // Whether the step has an ignored input, and only ignored effects.
  bool Skips(const Json& step);
  std::optional<BehaviorDifference> Compare(const Json& before, const Json& after);

  // Whether a difference was a key that one side lacks, which more Learn() might explain.
  bool has_met_lone_key() const { return has_met_lone_key_; }
  // The fields that were not compared because only this side has them.
  const std::set<std::string>& only(Side side) const { return only_[side]; }
  // Those of `ignored` that have applied to something.
  const std::set<std::string>& used() const { return used_; }

 private:
  struct Effect;

  std::vector<Effect> EffectsOf(const Json& step);
  bool IsIgnored(const std::string& name);
  void Count(Side side, const std::string& name, const Json& value);
  JsonWalk CompareAt(const std::string& effect, const JsonDifference& place,
                     std::vector<FieldDifference>& fields);
  void CompareValues(const std::string& name, const Json& before, const Json& after,
                     std::vector<FieldDifference>& fields);
  void CompareLoneKey(Side side, const std::string& owner, const std::string& key,
                      const Json& value, const Json& other, std::vector<FieldDifference>& fields);

  const std::vector<std::string> ignored_;
  // By side: the ShapeOf() each object, and the name of each key.
  std::array<std::set<std::string>, 2> shapes_;
  std::array<std::set<std::string>, 2> keys_;
  std::array<std::set<std::string>, 2> only_;
  std::set<std::string> used_;
  bool has_met_lone_key_ = false;
  bool compares_lost_keys_ = false;  // the values go to disk, or come from the user's bytes
};

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_BEHAVIOR_DIFFERENCE_H_
