// Computes the changes between two JSON states of a node.
#ifndef STAMPEDE_REPLAY_REPORT_STATE_CHANGES_H_
#define STAMPEDE_REPLAY_REPORT_STATE_CHANGES_H_

#include "nlohmann/json_fwd.hpp"

namespace stampede::report {

// Returns a list of changes: [path, value] sets a value, and [path] removes one. A path is a list
// of keys and indices. Objects are compared by field, and lists by index. Removals from a list are
// ordered from its end.
nlohmann::ordered_json StateChanges(const nlohmann::ordered_json& before,
                                    const nlohmann::ordered_json& now);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_STATE_CHANGES_H_
