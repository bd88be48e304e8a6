// A read of a value that its key got twice does not tell its writer. A level holds if it does for
// some choice of the writers, and is violated if it is for each.
#ifndef STAMPEDE_ISOLATION_INTERNAL_REPEATED_VALUES_H_
#define STAMPEDE_ISOLATION_INTERNAL_REPEATED_VALUES_H_

#include <functional>
#include <map>

#include "absl/functional/function_ref.h"
#include "stampede/isolation/checker.h"
#include "stampede/isolation/internal/graph.h"

namespace stampede::isolation {

// Checks one level, without the reads that have a doubt with no assumed write.
using CheckWithWrites = absl::FunctionRef<Report(const AssumedWrites&, Level)>;

// Decides the levels that `report` leaves open, as far as a budget allows. `doubts` are those of
// Dependencies, and the arguments after them are those of Check().
void TryEachWriter(const History& history, const std::map<Doubt, Index>& doubts, Level asked,
                   bool alone, const std::function<bool()>& must_stop, CheckWithWrites check,
                   Report& report);

}  // namespace stampede::isolation

#endif  // STAMPEDE_ISOLATION_INTERNAL_REPEATED_VALUES_H_
