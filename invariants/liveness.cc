#include "stampede/invariants/liveness.h"

#include <string>

#include "stampede/core/text/node_language.h"

namespace stampede {

std::string ShowSummary(const ReplicaSummary& summary, bool has_log) {
  std::string text = summary.epoch == 0 ? "" : "epoch " + std::to_string(summary.epoch) + ", ";
  text += "term " + std::to_string(summary.term);
  text += summary.recovering ? ", recovering"
          : !summary.member  ? ", not a group member"
          : summary.leading  ? ", leading"
          : summary.serving  ? ", serving"
                             : ", not serving";
  if (!summary.voters.empty()) text += ", voters " + Show(summary.voters);
  if (!summary.pending_voters.empty()) text += ", pending " + Show(summary.pending_voters);
  if (!has_log && summary.last == 0)
    return summary.committed == 0 ? text
                                  : text + ", " + std::to_string(summary.committed) + " committed";
  return text + ", log of " + std::to_string(summary.last) + ", " +
         std::to_string(summary.committed) + " executed";
}

std::string ShowPromise(ReplicaSet replicas, bool has_groups) {
  return "the protocol promises that " + Show(replicas) + " make progress; " +
         internal::Hint(has_groups ? "its CanProgress or GroupCanProgress" : "its CanProgress",
                        "{progress}") +
         " says which replicas must";
}

}  // namespace stampede
