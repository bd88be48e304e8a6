#include "stampede/invariants/liveness.h"

#include <string>

namespace stampede {

std::string ShowSummary(const ReplicaSummary& summary, bool has_log) {
  std::string text = summary.epoch == 0 ? "" : "epoch " + std::to_string(summary.epoch) + ", ";
  text += "term " + std::to_string(summary.term);
  text += summary.recovering ? ", recovering"
          : !summary.member  ? ", not a group member"
          : summary.leading  ? ", leading"
          : summary.serving  ? ", serving"
                             : ", not serving";
  if (!has_log && summary.last == 0) return text;
  return text + ", log of " + std::to_string(summary.last) + ", " +
         std::to_string(summary.committed) + " executed";
}

}  // namespace stampede
