#include "stampede/invariants/linearizability/log_states.h"

#include <algorithm>
#include <iterator>

#include "stampede/invariants/linearizability/internal/translators.h"

namespace stampede::linearizability {

void LogStates::Start(ModelKind model) {
  model_ = model;
  history_.keys.clear();
  history_.values.Truncate(0);
  for (std::vector<Version>& versions : objects_) versions.clear();
}

std::vector<LogStates::Version>& LogStates::VersionsOf(std::uint32_t key) {
  if (key >= objects_.size()) objects_.resize(key + std::size_t{1});
  std::vector<Version>& versions = objects_[key];
  if (versions.empty()) {
    WithTranslator(model_, history_, [&]<class Translator>(const Translator& translator) {
      versions.emplace_back().state<Translator>() = translator.MakeModel().Initial();
    });
  }
  return versions;
}

void LogStates::Execute(const Event& invocation, std::uint64_t place) {
  std::vector<Version>& versions = VersionsOf(invocation.key);
  if (versions.size() >= 2 * kKept) {
    versions.erase(versions.begin(), versions.end() - static_cast<std::ptrdiff_t>(kKept));
  }
  WithTranslator(model_, history_, [&]<class Translator>(const Translator& translator) {
    const auto before = versions.back().state<Translator>();
    const auto after =
        translator.MakeModel().Step(before, translator.OperationOf(invocation), nullptr);
    if (after.has_value() && *after != before) {
      versions.emplace_back(Version{.place = place}).state<Translator>() = *after;
    }
  });
}

std::optional<std::uint64_t> LogStates::PlaceOf(const Event& invocation, const Event& answer,
                                                std::uint64_t floor) {
  std::vector<Version>& versions = VersionsOf(invocation.key);
  auto at = std::upper_bound(
      versions.begin(), versions.end(), floor,
      [](std::uint64_t place, const Version& version) { return place < version.place; });
  if (at != versions.begin()) --at;
  return WithTranslator(
      model_, history_,
      [&]<class Translator>(const Translator& translator) -> std::optional<std::uint64_t> {
        const auto model = translator.MakeModel();
        const auto operation = translator.OperationOf(invocation);
        const auto seen = translator.ObservationOf(answer);
        for (; at != versions.end(); ++at) {
          if (model.Step(at->state<Translator>(), operation, &seen).has_value()) {
            return std::max(floor, at->place);
          }
        }
        return std::nullopt;
      });
}

void LogStates::ForgetValues(std::vector<ValueId*> in_use) {
  if (history_.initial.has_value()) in_use.push_back(&*history_.initial);
  for (std::vector<Version>& versions : objects_) {
    for (Version& version : versions) in_use.push_back(&version.value);
  }
  history_.values.KeepOnly(in_use);
}

}  // namespace stampede::linearizability
