#include "stampede/cli/internal/sabotage_text.h"

#include <algorithm>
#include <iostream>
#include <vector>

#include "stampede/cli/internal/hunt_text.h"
#include "stampede/cli/internal/log.h"
#include "stampede/cli/internal/progress.h"
#include "stampede/hunt/internal/evidence.h"
#include "stampede/hunt/internal/sabotage_audit.h"

namespace stampede {
namespace {

using internal::SabotageHunt;

std::string ReplayOf(const SabotageHunt& hunt, const ChosenRuns& chosen, const Program& program) {
  const bool is_named = chosen.choices.sabotage != Sabotage::kNone;
  return program.Typed(chosen.ReplayArguments(hunt.run_seed) +
                       (is_named ? "" : " --saboteur " + std::string(EnumName(hunt.kind))));
}

std::string Padded(std::string_view text, std::size_t width) {
  return std::string(text) + std::string(width - std::min(width - 1, text.size()), ' ');
}

Json AuditToJson(const std::vector<SabotageHunt>& hunts, const ChosenRuns& chosen,
                 const Program& program) {
  Json kinds = Json::array();
  for (const SabotageHunt& hunt : hunts) {
    Json json = {
        {"saboteur", ToJson(hunt.kind)}, {"noticed", hunt.noticed()}, {"runs", ToJson(hunt.runs)}};
    if (hunt.is_allowed) json["allowed"] = true;
    if (hunt.noticed()) {
      json["invariant"] = hunt.invariant;
      json["replay"] = ReplayOf(hunt, chosen, program);
    }
    kinds.push_back(std::move(json));
  }
  return kinds;
}

}  // namespace

int ShowSabotageAudit(const ChosenRuns& chosen, const HuntPlan& plan, const Runner& runner,
                      const std::string& format, const Program& program) {
  const Style style = StyleOfOutput();
  const auto show = [&](const SabotageHunt& hunt) {
    if (format != "human") return;
    std::cout << "  " << Padded(EnumName(hunt.kind), 17) << Padded(Describe(hunt.kind), 29)
              << Colored(hunt.noticed() || hunt.is_allowed ? style.green : style.red,
                         OneLine(ShowOutcome(hunt)), style)
              << "\n";
    if (hunt.noticed())
      std::cout << style.dim << "    " << ReplayOf(hunt, chosen, program) << style.plain << "\n";
    std::cout << std::flush;
  };
  if (format == "human" && chosen.protocol->has_clients()) {
    std::cout << ShowStart(plan, *chosen.protocol, chosen.choices)
              << ShowCaveats(internal::CaveatsOf(*chosen.runs), style);
  }
  const auto hunts = internal::AuditWithSabotage(*chosen.protocol, chosen.choices, plan, runner,
                                                 ListenForInterrupts(), show);
  if (!hunts.ok()) return RefuseInput(hunts.status(), "--sabotage");
  const internal::Verdict verdict = internal::Decide(internal::EvidenceOf(*hunts));
  if (format == "json") {
    Json json = {{"hunt_seed", std::to_string(plan.seed)},
                 {"saboteurs", AuditToJson(*hunts, chosen, program)}};
    internal::AddKeys(verdict, json);
    std::cout << JsonLine(Json{{"sabotage", json}}) << "\n";
  } else if (format == "junit") {
    const std::string group = "sabotage " + std::string(chosen.protocol->name());
    std::vector<JunitCase> cases;
    for (const SabotageHunt& hunt : *hunts) {
      if (hunt.noticed()) cases.push_back({group, std::string(EnumName(hunt.kind))});
    }
    internal::AddCases(verdict, group, cases);
    WriteJunit(program.name() + " hunt", cases, std::cout);
  } else {
    std::cout << "The invariants noticed " << std::ranges::count_if(*hunts, &SabotageHunt::noticed)
              << " of "
              << Counted(static_cast<std::uint64_t>(
                             std::ranges::count(*hunts, false, &SabotageHunt::is_allowed)),
                         "kind", "kinds")
              << " of sabotage.\n";
  }
  return verdict.code;
}

}  // namespace stampede
