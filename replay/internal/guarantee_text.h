// What users are told about a guarantee that a run has violated, and that is neither declared nor
// waived (core/contract/guarantees.h).
#ifndef STAMPEDE_REPLAY_INTERNAL_GUARANTEE_TEXT_H_
#define STAMPEDE_REPLAY_INTERNAL_GUARANTEE_TEXT_H_

#include <string>
#include <string_view>
#include <vector>

#include "stampede/core/contract/guarantees.h"

namespace stampede::internal {

// What must hold, as a clause.
std::string_view ClaimOf(Guarantee guarantee);

// The line that declares them and the line that waives them, in the language of this process's
// nodes, each below a line that says when and where to paste it.
std::vector<std::string> LinesToPaste(Guarantees guarantees);

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_INTERNAL_GUARANTEE_TEXT_H_
