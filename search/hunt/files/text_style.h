#ifndef STAMPEDE_HUNT_FILES_TEXT_STYLE_H_
#define STAMPEDE_HUNT_FILES_TEXT_STYLE_H_

#include <string_view>

namespace stampede {

// The escape sequences of a terminal; all empty if the output is not a terminal.
struct TextStyle {
  std::string_view bold, red, green, yellow, dim, plain;
};

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FILES_TEXT_STYLE_H_
