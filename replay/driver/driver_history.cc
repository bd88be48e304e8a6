#include "stampede/replay/driver/driver_history.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>

#include "stampede/invariants/linearizability/history_of.h"
#include "stampede/replay/driver/client_history_text.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {

std::string HistoryText(const CheckedRun& run) {
  const auto& checks = static_cast<const AnyDriverChecks&>(run.checks());
  using Kind = AnyDriverChecks::Event::Kind;
  const auto model = checks.Model(run.world().nodes());
  const auto events = checks.CountEvents();
  if (!events.has_value()) return "";
  if (!model.has_value()) return checks.HistoryOfWorkload();
  ClientHistoryText text(*model);
  for (std::size_t place = 0; place < *events; ++place) {
    const AnyDriverChecks::Event event = checks.EventAt(place);
    const ClientHistoryText::Name name(event.client, event.operation);
    const auto translate = [&](auto& values, auto& translated) {
      return checks.Translate(place, values, translated);
    };
    switch (event.kind) {
      case Kind::kInvocation: text.Invoke(name, translate); break;
      case Kind::kAnswer: text.Answer(name, translate); break;
      case Kind::kAbandoned: text.Abandon(name); break;
    }
  }
  return text.text();
}

std::optional<ModelledHistory> HistoryForChecker(const CheckedRun& run) {
  const auto& checks = static_cast<const AnyDriverChecks&>(run.checks());
  using Kind = AnyDriverChecks::Event::Kind;
  const auto model = checks.Model(run.world().nodes());
  if (!model.has_value() || !IsCheckedOnline(*model) || !checks.IsChecked(kLinearizabilityName))
    return std::nullopt;
  const std::optional<std::size_t> events = checks.CountEvents();
  if (!events.has_value()) return std::nullopt;

  linearizability::History whole;
  std::map<std::pair<NodeId, OperationNumber>, linearizability::Event> invocations;
  std::size_t objects = 0;
  for (std::size_t place = 0; place < *events; ++place) {
    const AnyDriverChecks::Event event = checks.EventAt(place);
    const std::pair name(event.client, event.operation);
    if (event.kind == Kind::kInvocation) {
      linearizability::Event invocation;
      if (!checks.Translate(place, whole, invocation)) continue;
      invocation.operation = static_cast<std::uint32_t>(invocations.size());
      objects = std::max(objects, invocation.key + std::size_t{1});
      invocations[name] = whole.events.emplace_back(invocation);
    } else if (const auto asked = invocations.find(name);
               event.kind == Kind::kAnswer && asked != invocations.end()) {
      linearizability::Event answer{.kind = linearizability::Event::Kind::kReturn,
                                    .function = asked->second.function,
                                    .operation = asked->second.operation,
                                    .key = asked->second.key};
      checks.Translate(place, whole, answer);
      whole.events.push_back(answer);
    }
  }
  // HistoryOf may number its objects without naming them.
  whole.keys.resize(std::max(objects, whole.keys.size()));
  return ModelledHistory{*model, std::move(whole)};
}

}  // namespace stampede::internal
