#include "stampede/replay/report/state_changes.h"

#include "stampede/core/json.h"
#include "stampede/replay/internal/json_spans.h"

namespace stampede::report {

Json StateChanges(const Json& before, const Json& now) {
  return Json::parse(StateChangesText(JsonLine(before), JsonLine(now)));
}

}  // namespace stampede::report
