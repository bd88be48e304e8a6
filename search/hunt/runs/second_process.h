// Peers that repeat runs in a second process, and the main loop of that process.
#ifndef STAMPEDE_HUNT_RUNS_SECOND_PROCESS_H_
#define STAMPEDE_HUNT_RUNS_SECOND_PROCESS_H_

#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/hunt/runs/determinism.h"
#include "stampede/replay/driver/protocol_driver.h"

namespace stampede {

// On the first request, the peer starts this program's binary again with `arguments` (the first is
// its name). That process must call ServeRepetitions(runs, 0, 1) for the same runs. Its addresses
// and hash salts differ if the system randomizes addresses.
std::unique_ptr<DeterminismPeer> StartPeer(std::vector<std::string> arguments);

// Forks the peer at once, for a program that cannot be started again, such as a test. The child
// displaces its heap, so allocated objects get other addresses. The binary's addresses and hash
// salts stay the same, which unseen() reports. `runs` must outlive the peer.
//
// REQUIRES: no other thread runs yet.
absl::StatusOr<std::unique_ptr<DeterminismPeer>> ForkPeer(const SeededRuns& runs);

// The second process: reads requests from `in`, one per line, until its end, and answers on `out`.
// Discards the protocol's standard output. Displaces the heap.
void ServeRepetitions(const SeededRuns& runs, int in, int out);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_RUNS_SECOND_PROCESS_H_
