#include "stampede/replay/shrink/reduce/fewer_liars.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/strings/numbers.h"
#include "stampede/replay/shrink/reduce/scenario_edits.h"

namespace stampede::scenario::edits {
namespace {

using TryCandidate = absl::FunctionRef<bool(Scenario)>;

// A long value is probably a digest or a signature, which the hook derives from the short ones.
constexpr std::size_t kMaxPlainSize = 6;
// Each further lie costs several runs here. The others have not gone yet, because runs were few.
constexpr std::size_t kFewLies = 8;

std::set<std::string> SelectingFields(const Scenario& scenario) {
  std::set<std::string> paths;
  for (const MessageLie& lie : scenario.byzantine.lies) {
    for (const auto& [path, value] : lie.with) paths.insert(path);
  }
  return paths;
}

// A lie about "the order with place 25" keeps the 24 operations before it, and one about "the order
// with value 777" does not. So look for a field that selects the message without the first
// operation.
bool SelectByOneField(const Scenario& best, TryCandidate try_candidate) {
  constexpr std::size_t kMaxFields = 24;
  const std::set<std::string> paths = SelectingFields(best);
  const auto first = std::ranges::find_if(
      best.steps, [](const Step& step) { return std::holds_alternative<Invoke>(step.action); });
  if (paths.size() < 2 || paths.size() > kMaxFields || first == best.steps.end()) return false;
  Scenario shorter = best;
  EraseStep(static_cast<std::size_t>(first - best.steps.begin()), shorter);
  return std::ranges::any_of(paths, [&](const std::string& path) {
    Scenario candidate = shorter;
    for (MessageLie& lie : candidate.byzantine.lies)
      std::erase_if(lie.with, [&path](const auto& field) { return field.first != path; });
    return try_candidate(std::move(candidate));
  });
}

// A lie that states fewer fields survives the removal of operations, and later edits of the code.
bool RemoveFieldsOfLies(const Scenario& best, TryCandidate try_candidate) {
  const auto is_long = [](const auto& field) { return field.second.size() > kMaxPlainSize; };
  bool better = false;
  const auto try_with = [&](std::size_t i, const auto& change) {
    Scenario candidate = best;
    change(candidate.byzantine.lies[i]);
    better |= try_candidate(std::move(candidate));
  };
  const std::vector<MessageLie>& lies = best.byzantine.lies;
  for (std::size_t i = 0; i < lies.size(); ++i) {
    if (!lies[i].adds.empty() || !std::ranges::all_of(lies[i].says, is_long))
      try_with(i, [&](MessageLie& lie) { std::erase_if(lie.says, is_long); });
    try_with(i, [&](MessageLie& lie) { lie.with.clear(); });
  }
  better |= SelectByOneField(best, try_candidate);
  for (std::size_t i = 0; i < lies.size(); ++i) {
    try_with(i, [&](MessageLie& lie) { std::erase_if(lie.with, is_long); });
    for (const auto& field : FlatFields(lies[i].with))
      try_with(i, [&](MessageLie& lie) { lie.with.erase(field.first); });
  }
  return better;
}

// Tells the lies in an earlier view or slot, all by the same distance.
bool MoveLiesUp(const Scenario& best, const std::string& path, TryCandidate try_candidate) {
  // Leaders rotate, so a liar leads only one of this many views.
  constexpr std::uint64_t kMaxTries = 12;
  std::optional<std::uint64_t> earliest;
  for (const MessageLie& lie : best.byzantine.lies) {
    if (const auto position =
            lie.with.contains(path) ? PositionIn(lie.with.at(path)) : std::nullopt)
      earliest = std::min(*position, earliest.value_or(*position));
  }
  for (std::uint64_t to = 0; to < std::min(earliest.value_or(0), kMaxTries); ++to) {
    Scenario candidate = best;
    for (MessageLie& lie : candidate.byzantine.lies) {
      if (const auto position = lie.with.contains(path) ? PositionIn(lie.with[path]) : std::nullopt)
        lie.with[path] = std::to_string(*position - *earliest + to);
    }
    if (try_candidate(std::move(candidate))) return true;
  }
  return false;
}

}  // namespace

std::optional<std::uint64_t> PositionIn(const std::string& value) {
  std::uint64_t number = 0;
  if (value.size() > kMaxPlainSize || !absl::SimpleAtoi(value, &number)) return std::nullopt;
  return number;
}

bool RemoveByzantineFaults(const Scenario& best, absl::FunctionRef<bool(Scenario)> try_candidate) {
  bool better = false;
  const auto try_with = [&](const auto& change) {
    Scenario candidate = best;
    change(candidate.byzantine);
    better |= try_candidate(std::move(candidate));
  };
  const ByzantineOptions& byzantine = best.byzantine;
  if (byzantine.replicas.empty()) return false;
  // A liar often needs no other fault, and all later tries are then much cheaper.
  Scenario quiet = best;
  const auto is_of_schedule = [](const Step& step) {
    return !std::holds_alternative<Invoke>(step.action) &&
           !std::holds_alternative<Run>(step.action) &&
           !std::holds_alternative<Settle>(step.action);
  };
  if (!best.manual_delivery && std::erase_if(quiet.steps, is_of_schedule) > 0)
    better = try_candidate(std::move(quiet));
  for (auto size = std::ssize(byzantine.lies); size > 0; size /= 2) {
    for (auto end = std::ssize(byzantine.lies); end > 0; end -= size) {
      try_with([&](ByzantineOptions& fewer) {
        fewer.lies.erase(fewer.lies.begin() + (end - std::min(end, size)),
                         fewer.lies.begin() + end);
      });
    }
  }
  const std::uint16_t identities = byzantine.WithoutTwins(best.replicas);
  for (std::uint16_t index = best.replicas; index-- > identities;) {
    const NodeId twin = NodeId::Replica(index);
    Scenario alone = best;  // the replica itself takes over the lies of its twin
    for (MessageLie& lie : alone.byzantine.lies) {
      if (lie.from == twin) lie.from = byzantine.IdentityOf(twin, identities);
    }
    better |= try_candidate(WithoutNodes(alone, twin, 1));
  }
  for (const NodeId id : ReplicaSet(byzantine.replicas)) {
    if (std::ranges::count(byzantine.twins, id) +
            std::ranges::count(byzantine.lies, id, &MessageLie::from) ==
        0)
      try_with([id](ByzantineOptions& fewer) { fewer.replicas.Remove(id); });
  }
  // One lie to all replaces the same lie to several.
  for (std::size_t i = 0; i < byzantine.lies.size(); ++i) {
    MessageLie to_all = byzantine.lies[i];
    to_all.to.reset();
    const auto is_covered = [&to_all](MessageLie lie) {
      lie.to.reset();
      return lie == to_all;
    };
    if (std::ranges::count_if(byzantine.lies, is_covered) < 2) continue;
    try_with([&](ByzantineOptions& fewer) {
      std::erase_if(fewer.lies, is_covered);
      fewer.lies.insert(fewer.lies.begin(), to_all);
    });
  }
  if (byzantine.lies.size() > kFewLies) return better;
  better |= RemoveFieldsOfLies(best, try_candidate);
  for (const std::string& path : SelectingFields(best))
    better |= MoveLiesUp(best, path, try_candidate);
  return better;
}

}  // namespace stampede::scenario::edits
