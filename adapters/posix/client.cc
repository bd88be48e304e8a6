#include "stampede/posix/client.h"

#include <cstddef>

namespace stampede::posix {

Reply Reply::Answer(harness::Result answer) {
  if (IsAnswer(answer.outcome)) return {Kind::kResult, "", {}, std::move(answer)};
  return IsUnknown(answer.outcome) ? Unknown() : Refused();
}

std::optional<std::string> TakeLine(std::string& received) {
  const std::size_t end = received.find('\n');
  if (end == std::string::npos) return std::nullopt;
  std::string line = received.substr(0, end);
  received.erase(0, end + 1);
  if (line.ends_with('\r')) line.pop_back();
  return line;
}

}  // namespace stampede::posix
