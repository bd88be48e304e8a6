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

}  // namespace stampede

#endif  // STAMPEDE_HISTORIES_READ_ELEMENTS_H_
