// Lists that hold several events on one line, as most programs write JSON.
#ifndef STAMPEDE_HISTORIES_READ_ELEMENTS_H_
#define STAMPEDE_HISTORIES_READ_ELEMENTS_H_

#include <optional>
#include <string>
#include <string_view>

namespace stampede {

// `text` with element N of its list on line N; nothing unless it is such a list of JSON or EDN.
std::optional<std::string> WithElementsAsLines(std::string_view text);

// `message` with "element 7" for each "line 7" that stands outside of quotes.
std::string AboutElements(std::string_view message);

// If the text is one JSON object around an array of objects, {"run": 7, "ops": [{...}, ...]},
// returns the longest such array. Its lines keep their numbers.
std::optional<std::string> Unwrapped(std::string_view text);

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_READ_ELEMENTS_H_
