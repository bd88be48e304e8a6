#include "stampede/hosted/bytes.h"

#include <cstddef>

#include "stampede/core/json.h"

namespace stampede::hosted {

std::string Bytes::AsData() const {
  constexpr std::size_t kMostShown = 240;
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string text;
  for (const char letter : view().substr(0, kMostShown)) {
    if (letter >= ' ' && letter <= '~') {
      text += letter;
    } else {
      const auto byte = static_cast<unsigned char>(letter);
      text += {'\\', 'x', kDigits[byte >> 4], kDigits[byte & 15]};
    }
  }
  if (view().size() > kMostShown) text += "... " + std::to_string(view().size()) + " bytes";
  return text;
}

std::string Bytes::AsFields() const {
  const bool may_be_json = view().starts_with('{') || view().starts_with('[');
  const Json json = may_be_json ? ParseJson(view()).value_or(Json()) : Json();
  if (json.is_object()) return JsonLine(json);
  return "{" + (json.is_array() ? JsonLine(json) : ToString()) + "}";
}

}  // namespace stampede::hosted
