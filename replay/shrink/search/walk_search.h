// Looks for the same failure in small worlds, mostly by walks (sim/adversaries/walks/walk.h).
// Taking steps away cannot turn a long way to a failure into another, short one. A search can.
#ifndef STAMPEDE_REPLAY_SHRINK_SEARCH_WALK_SEARCH_H_
#define STAMPEDE_REPLAY_SHRINK_SEARCH_WALK_SEARCH_H_

#include <cstddef>
#include <functional>
#include <vector>

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/replay/shrink/guard.h"
#include "stampede/scenarios/scenario.h"

namespace stampede {

// Whether a run shows the failure that is searched for. It sees every run.
using RunFilter = std::function<bool(const RunOutcome&)>;

// Up to `most` runs with the settings of `like` and few nodes that pass the filter, the shortest
// first. They have the setup and the kinds of crashes that
// the guard admits. `stop` is polled before each run.
std::vector<scenario::Scenario> FindByWalks(const ProtocolDriver& protocol,
                                            const scenario::Scenario& like,
                                            std::uint16_t min_replicas, const ShrinkGuard& guard,
                                            const RunFilter& filter, std::size_t most,
                                            const std::function<bool()>& stop);

// The same for nodes with files, which walks do not damage. Its runs are sprints with those
// crashes and faults of files that the guard admits, and with next to nothing else.
std::vector<scenario::Scenario> FindBySprints(const ProtocolDriver& protocol,
                                              const scenario::Scenario& like,
                                              std::uint16_t min_replicas, const ShrinkGuard& guard,
                                              const RunFilter& filter, std::size_t most,
                                              const std::function<bool()>& stop);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_SHRINK_SEARCH_WALK_SEARCH_H_
