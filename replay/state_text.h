// Formats the states of nodes, and their changes, as readable text.
#ifndef STAMPEDE_REPLAY_STATE_TEXT_H_
#define STAMPEDE_REPLAY_STATE_TEXT_H_

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace stampede {

// Compares two JSON states. Returns a line such as "log.size: 1 -> 2" for each changed field. After
// `most` lines, a last line says that there are more.
std::vector<std::string> StateChanges(const std::string& before, const std::string& after,
                                      std::size_t most = 20, std::size_t width = 120);

// Formats a JSON state as indented lines. A non-empty `path`, such as "log.entries.0", selects one
// field. If that field is missing, the error lists the existing fields.
absl::StatusOr<std::string> ShowState(const std::string& state, std::string_view path = "");

// The value of the field at `path`, as one line of JSON.
absl::StatusOr<std::string> FieldOf(const std::string& state, std::string_view path);

}  // namespace stampede

#endif  // STAMPEDE_REPLAY_STATE_TEXT_H_
