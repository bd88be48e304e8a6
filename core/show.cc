#include "stampede/core/show.h"

namespace stampede::internal {

void AddFieldText(std::string& text, std::string_view name, std::string_view value) {
  if (!text.empty()) text += ", ";
  text.append(name).append(" ").append(value);
}

std::string StructText(std::string_view type, std::string_view fields) {
  return std::string(type).append("{").append(fields).append("}");
}

}  // namespace stampede::internal
