// Converts the hunt directories and corpora of earlier releases. The readers call
// Upgrade(), so other code sees only today's form. No file is changed.
#ifndef STAMPEDE_HUNT_FOLDER_UPGRADE_H_
#define STAMPEDE_HUNT_FOLDER_UPGRADE_H_

#include "absl/status/status.h"
#include "nlohmann/json_fwd.hpp"
#include "stampede/hunt/folder/corpus.h"
#include "stampede/hunt/folder/hunt_records.h"
#include "stampede/hunt/folder/summary.h"

namespace stampede::internal {

void Upgrade(HuntFolderContents& contents);
// Adds what only all shards together, or the protocol, can tell. Fails if the directories have no
// outline and `protocols` lacks their protocol.
absl::Status Upgrade(HuntSummary& summary, const ProtocolRegistry& protocols);
// For the contents of a report.json, before they are decoded.
void UpgradeReport(nlohmann::ordered_json& report);

// Whether an earlier release would have stored the report as this entry. Only the report
// tells which translation of the entry's wording is right.
// REQUIRES: both have the same invariant.
bool MatchesOldEntry(const CorpusEntry& entry, const FindingReport& report);

}  // namespace stampede::internal

#endif  // STAMPEDE_HUNT_FOLDER_UPGRADE_H_
