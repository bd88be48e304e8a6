#include "stampede/scenarios/internal/field_changes.h"

#include <algorithm>
#include <utility>

#include "stampede/scenarios/internal/field_probe.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {

std::size_t FieldChanges::NumberOf(NodeId node, const std::string& path) {
  const auto known = std::ranges::find_if(
      fields_, [&](const Field& field) { return field.node == node && field.path == path; });
  if (known != fields_.end()) return static_cast<std::size_t>(known - fields_.begin());
  fields_.push_back({node, path});
  return fields_.size() - 1;
}

FieldChanges::Reader FieldChanges::ReaderOf(const Condition& condition, const CheckedRun& run) {
  std::vector<Condition> terms = condition.rest;
  terms.push_back(condition);
  // The digest of a state machine may change while its fields stay. So may the role of a replica
  // that lacks the field, which "all" leaves out.
  const auto is_of_fields = [](const Condition& term) {
    return term.kind == Condition::Kind::kField && !term.all &&
           term.value.find("state ") == std::string::npos;
  };
  Reader reader;
  if (!std::ranges::all_of(terms, is_of_fields)) return reader;
  for (const Condition& term : terms) {
    if (term.other.has_value()) reader.fields.push_back(NumberOf(*term.other, term.value));
    if (term.node.has_value()) reader.fields.push_back(NumberOf(*term.node, term.path));
    for (const NodeId replica : ReplicaSet::First(term.node.has_value() ? 0 : run.slots().replicas))
      reader.fields.push_back(NumberOf(replica, term.path));
  }
  return reader;
}

void FieldChanges::Look(const CheckedRun& run) {
  ++looks_;
  const std::uint64_t steps = run.steps() - std::exchange(steps_, run.steps());
  const bool boots = std::exchange(boots_, run.now() == Time());
  for (Field& field : fields_) {
    const bool is_other =
        !std::exchange(field.is_read, true) || boots || field.is_up != run.IsUp(field.node);
    if (!is_other && (steps == 0 || (steps == 1 && field.node != run.world().latest_node())))
      continue;
    std::optional<FieldValue> value =
        ProbeField(
            [&](ValueWriter& out) {
              run.values().WriteState(run.world().nodes(), field.node, out);
            },
            field.path, "")
            .value;
    if (is_other || value.has_value() != field.value.has_value() ||
        (value.has_value() && !IsUnchanged(*field.value, *value)))
      field.changed_at = looks_;
    field.value = std::move(value);
    field.is_up = run.IsUp(field.node);
  }
}

bool FieldChanges::MayDiffer(Reader& reader) const {
  const std::optional<std::uint64_t> asked_at = std::exchange(reader.asked_at, looks_);
  return reader.fields.empty() || !asked_at.has_value() ||
         std::ranges::any_of(reader.fields,
                             [&](std::size_t i) { return fields_[i].changed_at > *asked_at; });
}

}  // namespace stampede::internal
