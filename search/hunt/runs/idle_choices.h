// Finds the user's choices that cannot change a run of the protocol.
#ifndef STAMPEDE_HUNT_RUNS_IDLE_CHOICES_H_
#define STAMPEDE_HUNT_RUNS_IDLE_CHOICES_H_

#include <span>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "stampede/replay/driver/protocol_driver.h"

namespace stampede::internal {

struct IdleChoices {
  std::vector<std::string> notes;  // one sentence each, with the option and the reason
  // An error if no operation can be drawn, or faults were asked for and none of them can occur.
  absl::Status refusal;
};

// `named` are the faults that the user has listed. Where it is empty, they follow from `choices`.
IdleChoices FindIdleChoices(const RunChoices& choices, const SeededRuns& runs,
                            std::span<const FaultKind> named = {});

// The shapes of enough runs to have every number of replicas and most settings.
std::vector<SwarmShape> SampleShapes(const SeededRuns& runs);

// The faults that could reach the protocol, but that its declarations leave off. Those that the
// hunt's own choice turns off are not among them.
std::vector<std::string> FaultsThatAreOff(const SeededRuns& runs, const FaultChoice& chosen);

// Why no run of these shapes can have this kind of fault; "" if some can.
std::string WhyImpossible(FaultKind kind, std::span<const SwarmShape> shapes,
                          const ProtocolDriver& protocol);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_RUNS_IDLE_CHOICES_H_
