// What found a stored failure: its check, the guarantees behind that check, and the hunt's limits.
// Whatever repeats the failure turns them on again. A run without them proves nothing.
#ifndef STAMPEDE_REPLAY_REGRESSION_STORED_CHECK_H_
#define STAMPEDE_REPLAY_REGRESSION_STORED_CHECK_H_

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "stampede/replay/driver/protocol_driver.h"
#include "stampede/scenarios/stored_limits.h"

namespace stampede::internal {

struct StoredCheck {
  std::string invariant = {};  // empty: no failure is stored
  std::string kind = {};       // empty: not known
  bool is_assertion = false;   // `invariant` may be none of the protocol's list
  Guarantees guarantees = {};
  std::optional<StoredLimits> limits = {};  // files of earlier releases lack them
};

StoredCheck CheckOf(const scenario::Scenario& scenario);
StoredCheck CheckOf(const Violation& violation,
                    const std::optional<std::vector<Guarantee>>& guarantees,
                    std::optional<StoredLimits> limits = {});
// Of the text of a trace or a scenario. Finds no failure in an invalid file.
StoredCheck CheckOfFile(std::string_view text);

// Whether the protocol no longer has the invariant.
bool HasLostInvariant(const ProtocolDriver& protocol, const StoredCheck& check);
// Why a run under `limits` cannot violate the check, and what to do; "" if it can.
std::string WhyCheckIsOff(const ProtocolDriver& protocol, const StoredCheck& check,
                          const std::optional<ProcessLimits>& limits = LimitsOfThisProcess());

// A file of an earlier release may not store the limit that it exceeded, so its run may pass for
// the wrong reason. Says so, or returns "".
std::string DoubtAboutLimit(const StoredCheck& check,
                            const std::optional<ProcessLimits>& limits = LimitsOfThisProcess());

}  // namespace stampede::internal

#endif  // STAMPEDE_REPLAY_REGRESSION_STORED_CHECK_H_
