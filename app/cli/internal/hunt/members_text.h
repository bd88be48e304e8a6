// For `hunt --dry-run`: the members that a protocol's classes have, and the defaults of the others.
// A member with a misspelt name is among those.
#ifndef STAMPEDE_CLI_INTERNAL_HUNT_MEMBERS_TEXT_H_
#define STAMPEDE_CLI_INTERNAL_HUNT_MEMBERS_TEXT_H_

#include <span>
#include <string>

#include "stampede/core/contract/table.h"
#include "stampede/core/text/json.h"

namespace stampede {

std::string ShowMembers(std::span<const internal::ListedClass> classes);
Json MembersAsJson(std::span<const internal::ListedClass> classes);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_HUNT_MEMBERS_TEXT_H_
