// The counters of gcov and llvm-cov, in a program that was compiled for them. Their libraries write
// them in exit handlers, which a forked child must not run.
#ifndef STAMPEDE_REPLAY_PROCESS_LINE_COUNTS_H_
#define STAMPEDE_REPLAY_PROCESS_LINE_COUNTS_H_

namespace stampede::internal {

bool CountsLines();

// Call these at the beginning and the end of a forked child.
void ResetLineCounts();
void WriteLineCounts();

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_PROCESS_LINE_COUNTS_H_
