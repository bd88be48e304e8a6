#include "tests/paths.h"

namespace stampede {

std::string InTree(const std::string& below) {
  return STAMPEDE_SOURCE_DIR + below;
}

std::string CommandPath() {
  return STAMPEDE_BINARY;
}

}  // namespace stampede
