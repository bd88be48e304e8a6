// Writes the trace of one run while it happens. Only for runs that are recorded: a hunt's hot loop
// never sees it.
#ifndef STAMPEDE_REPLAY_TRACE_WRITER_H_
#define STAMPEDE_REPLAY_TRACE_WRITER_H_

#include <cstdint>
#include <ostream>
#include <string>
#include <string_view>

#include "nlohmann/json_fwd.hpp"
#include "stampede/core/hash.h"
#include "stampede/replay/driver/run_spec.h"
#include "stampede/replay/internal/abridger.h"
#include "stampede/sim/run_outcome.h"
#include "stampede/sim/step_view.h"

namespace stampede {

// The origin of a run, for the trace's header.
struct TraceOrigin {
  std::string protocol;
  std::uint64_t seed = 0;
  std::string strategy;         // "swarm", "scenario", "recorded"
  std::string command;          // the command that repeats the run, if any
  std::uint32_t behaviour = 0;  // of the protocol
};

class TraceWriter final : public RunObserver {
 public:
  // With `states`, each step's line holds its node's state after the step. With `whole_values`, no
  // value is abridged. REQUIRES: `out` outlives this.
  TraceWriter(std::ostream& out, const Vocabulary& vocabulary, bool states,
              bool whole_values = false)
      : out_(out), vocabulary_(vocabulary), states_(states), whole_values_(whole_values) {}

  void Begin(const RunSpec& spec, const TraceOrigin& origin);
  // For `scenario`, see TracedFailure.
  void End(const RunOutcome& outcome, const std::string& scenario = "");

  void OnStep(const StepView& step) override;
  void OnSent(const MessageName& name, const MessageFault& fault, Time) override;
  void OnLost(const MessageName& name, Loss why) override;
  void OnReleased(const MessageName& name, const ReleasePoint& point) override;
  void OnWindow(std::uint64_t window, const FaultState& faults) override;
  void OnCrashPlanned(const CrashPoint& crash) override;
  void OnCommand(const Command& command, Time now) override;
  void OnHeal(const FaultState& lasting) override;

 private:
  void Write(const std::string& line);
  // With a layout, these add the names that nodes have in it.
  void AddName(const char* key, NodeId node, nlohmann::ordered_json& line) const;
  void WriteAbout(const MessageName& message, nlohmann::ordered_json line);

  std::ostream& out_;
  const Vocabulary vocabulary_;
  const bool states_;
  const bool whole_values_;
  ClusterLayout layout_;
  std::uint64_t step_ = 0;
  bool idles_ = false;  // what the World then does follows from its settings, and is no decision
  std::uint64_t window_ = 0;
  std::uint64_t entropy_salt_ = 0;
  Hasher digest_;  // of all lines
  internal::Abridger abridger_;
};

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_TRACE_WRITER_H_
