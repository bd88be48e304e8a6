// Converts the hunt directories and corpora of earlier releases. The readers call
// Upgrade(), so other code sees only today's form. No file is changed.
#ifndef STAMPEDE_HUNT_FOLDER_UPGRADE_H_
#define STAMPEDE_HUNT_FOLDER_UPGRADE_H_

#include "absl/status/status.h"
#include "nlohmann/json_fwd.hpp"
#include "stampede/hunt/folder/hunt_records.h"
#include "stampede/hunt/folder/summary.h"

namespace stampede::internal {

void Upgrade(HuntFolderContents& contents);
// Adds what only all shards together, or the protocol, can tell. Fails if the directories have no
// outline and `protocols` lacks their protocol.
absl::Status Upgrade(HuntSummary& summary, const ProtocolRegistry& protocols);
// For the contents of a report.json, an entry.json and a line of progress, before they are decoded.
void UpgradeReport(nlohmann::ordered_json& report);
void UpgradeEntry(nlohmann::ordered_json& entry);
void UpgradeProgress(nlohmann::ordered_json& progress);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_FOLDER_UPGRADE_H_
