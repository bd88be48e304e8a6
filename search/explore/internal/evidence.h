// What a search has checked and left out, for Decide() in replay/internal/verdict.h.
#ifndef STAMPEDE_EXPLORE_INTERNAL_EVIDENCE_H_
#define STAMPEDE_EXPLORE_INTERNAL_EVIDENCE_H_

#include <nlohmann/json_fwd.hpp>

#include "stampede/explore/explore.h"
#include "stampede/replay/internal/verdict.h"

namespace stampede::internal {

Evidence EvidenceOf(const ExploreReport& report);
nlohmann::ordered_json ReportToJson(const ExploreReport& report, const ProtocolDriver& protocol);

}  // namespace stampede::internal

#endif  // STAMPEDE_EXPLORE_INTERNAL_EVIDENCE_H_
