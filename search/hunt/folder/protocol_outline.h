// What a hunt's directory keeps of its protocol: enough to judge and summarize the stored runs. A
// CI job that merges shards has not built the programs under test.
#ifndef STAMPEDE_HUNT_FOLDER_PROTOCOL_OUTLINE_H_
#define STAMPEDE_HUNT_FOLDER_PROTOCOL_OUTLINE_H_

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "stampede/core/fields.h"

namespace stampede {

class ProtocolDriver;

struct ProtocolOutline {
  std::string title;
  std::uint8_t language = 0;  // a NodeLanguage
  std::vector<std::string> messages;
  std::vector<std::string> timers;
  std::vector<std::string> marks;
  std::vector<std::string> statuses;
  std::vector<std::pair<std::string, bool>> roles;  // each with whether its disks may be wiped
  std::vector<std::string> features;                // such as "files" or "threads"
  STAMPEDE_FIELDS(ProtocolOutline, title, language, messages, timers, marks, statuses, roles,
                  features)

  bool Has(std::string_view feature) const { return std::ranges::count(features, feature) > 0; }
};

namespace internal {

ProtocolOutline OutlineOf(const ProtocolDriver& protocol);

}  // namespace internal
}  // namespace stampede

#endif  // STAMPEDE_HUNT_FOLDER_PROTOCOL_OUTLINE_H_
