// `hunt --sabotage`: hunts with each kind of sabotage, and prints which invariant noticed it.
#ifndef STAMPEDE_CLI_INTERNAL_SABOTAGE_TEXT_H_
#define STAMPEDE_CLI_INTERNAL_SABOTAGE_TEXT_H_

#include <string>

#include "stampede/cli/internal/choices.h"
#include "stampede/cli/internal/text.h"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/replay/process/runner.h"

namespace stampede {

// `format` is human, json or junit. Returns the exit code.
int ShowSabotageAudit(const ChosenRuns& chosen, const HuntPlan& plan, const Runner& runner,
                      const std::string& format, const Program& program);

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_SABOTAGE_TEXT_H_
