// The changes that shrinking makes to a scenario.
#ifndef STAMPEDE_REPLAY_SHRINK_REDUCE_SCENARIO_EDITS_H_
#define STAMPEDE_REPLAY_SHRINK_REDUCE_SCENARIO_EDITS_H_

#include <vector>

#include "stampede/scenarios/scenario.h"

namespace stampede::scenario::edits {

// Whether the action injects a fault, which includes an upgrade and an operator's action.
bool IsFault(const Action& action, const Vocabulary& vocabulary);
// Whether the action makes a clock jump, forward or back.
bool MovesClock(const Action& action);
// The duration of the action's fault or crash; null if it has none.
Duration* LengthOf(Action& action);
// The action's delay or clock jump, which can be shortened or rounded; null if it has none.
Duration* AmountOf(Action& action);
// The time that the action waits; null if it is no `run`.
Duration* WaitOf(Action& action);
bool Settles(const Scenario& scenario);
// The clock rate that the action sets; null if it sets none.
std::int64_t* RateOf(Action& action);
// How many nodes, links or groups a fault affects; 0 if the action injects no fault.
std::size_t CountStruck(const Action& action);
// Removes the fault's targets [begin, end). Returns false and changes nothing if none would remain.
bool Spare(Action& action, std::size_t begin, std::size_t end);
void EraseStep(std::size_t step, Scenario& scenario);
// Merges the clock jump of step `j` into that of step `i`, with the time and amount of `i`. Returns
// nullopt unless both steps are clock jumps, of different nodes, and that of `i` is no longer.
std::optional<Scenario> JumpingTogether(const Scenario& scenario, std::size_t i, std::size_t j);
// Merges steps `i` and `j`, faults of the same kind, into one fault from the start of `i` to the
// later end. Returns nullopt if they cannot be merged.
std::optional<Scenario> Merged(const Scenario& scenario, std::size_t i, std::size_t j);
// Removes `count` replicas or clients from `first` on, with their steps. Those behind move up. A
// fault keeps its other targets.
Scenario WithoutNodes(const Scenario& from, NodeId first, int count);
// Keeps `size` replicas, and gives the steps of the others to replicas that have none. Returns
// nullopt if there is nothing to give, or too few can take it.
std::optional<Scenario> OnFewerReplicas(const Scenario& from, std::uint16_t size);
// Gives the steps of each replica `i` to `replicas[i]`.
Scenario OnOtherReplicas(const Scenario& from, const std::vector<NodeId>& replicas);

}  // namespace stampede::scenario::edits

#endif  // STAMPEDE_REPLAY_SHRINK_REDUCE_SCENARIO_EDITS_H_
