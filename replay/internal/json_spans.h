// Takes apart one line of JSON that we wrote ourselves, without parsing its values. States are
// long, and a step changes little of them.
#ifndef STAMPEDE_REPLAY_INTERNAL_JSON_SPANS_H_
#define STAMPEDE_REPLAY_INTERNAL_JSON_SPANS_H_

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace stampede::report {

// A member of an object, or an element of a list.
struct JsonSpan {
  std::string_view key;  // with its quotes; empty in a list
  std::string_view value;
};

// REQUIRES: `json` is an object or a list as JsonLine() writes it.
std::vector<JsonSpan> PartsOfJson(std::string_view json);
// The value of the object's member `key`, or `otherwise`.
std::string_view PartOfJson(const std::vector<JsonSpan>& parts, std::string_view key,
                            std::string_view otherwise = "null");

// Whether it is an object or a list that is not empty.
bool HasParts(std::string_view json);
// The parts of an object or list by key or index, in their order.
std::vector<std::pair<std::string, std::string_view>> NamedParts(std::string_view json);

// JSON as JsonLine() writes it, with few quotes: {view 1, status normal}.
std::string PlainValue(std::string_view json);
// The same for any JSON object or list. Other text is returned as it is.
std::string PlainJson(std::string_view json);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_INTERNAL_JSON_SPANS_H_
