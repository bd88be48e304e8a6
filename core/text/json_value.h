// Definitions shared by the JSON reader and writer.
#ifndef STAMPEDE_CORE_TEXT_JSON_VALUE_H_
#define STAMPEDE_CORE_TEXT_JSON_VALUE_H_

#include <concepts>
#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "absl/status/status.h"
#include "nlohmann/json.hpp"
#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/core/values/kinds.h"
#include "stampede/core/values/node_id.h"

namespace stampede {

using Json = nlohmann::ordered_json;

// One line of JSON. Bytes that are not UTF-8 are replaced: operations may hold anything.
std::string JsonLine(const Json& json);

// The prefix of an error message at this JSON pointer: "/a/b: ", or "" for the root.
std::string JsonPlace(const std::string& where);

// "WHERE: expected EXPECTED, found FOUND". `where` is a JSON pointer.
absl::Status JsonMisfit(const std::string& where, std::string_view expected, const Json& found);

}  // namespace stampede

#endif  // STAMPEDE_CORE_TEXT_JSON_VALUE_H_
