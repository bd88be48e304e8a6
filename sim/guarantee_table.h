// Which violations depend on which guarantees (core/reports/guarantees.h).
#ifndef STAMPEDE_SIM_GUARANTEE_TABLE_H_
#define STAMPEDE_SIM_GUARANTEE_TABLE_H_

#include <span>
#include <string_view>
#include <vector>

#include "stampede/core/reports/guarantees.h"

namespace stampede::internal {

// The guarantees without which a run may not show this violation. An empty `kind` stands for all.
std::vector<Guarantee> GuaranteesBehind(std::string_view invariant, std::string_view kind = "");

// Whether an older file that fails only with this guarantee was probably saved for that failure.
// An earlier release made its check without a declaration, and few correct systems break it.
bool LikelyFoundOlderFile(Guarantee guarantee);

Guarantees AsSet(std::span<const Guarantee> list);
std::vector<Guarantee> AsList(Guarantees set);

}  // namespace stampede::internal

#endif  // STAMPEDE_SIM_GUARANTEE_TABLE_H_
