stampede_library(scenarios
  HEADERS
    condition.h run_values.h scenario.h scenario_driver.h scenario_result.h stored_limits.h
    internal/byzantine_effects.h internal/byzantine_json.h internal/condition_watch.h internal/continuation.h
    internal/earlier_wording.h internal/fault_choice_json.h internal/fault_json.h internal/field_changes.h
    internal/field_probe.h internal/field_value.h internal/finding_json.h internal/holds.h internal/layout_json.h
    internal/migrate.h internal/object_reader.h internal/roles.h internal/scenario_adversary.h
    internal/scenario_conditions.h internal/source_lines.h internal/state_check.h internal/step_effects.h
    internal/step_reader.h internal/updated_text.h internal/why_ineffective.h
  SOURCES
    condition.cc condition_parser.cc ending_faults.cc flexible_replay.cc run_values.cc scenario_actions.cc
    scenario_driver.cc scenario_ending.cc scenario_reader.cc scenario_result.cc scenario_writer.cc stored_limits.cc
    internal/byzantine_effects.cc internal/byzantine_json.cc internal/condition_watch.cc internal/continuation.cc
    internal/earlier_wording.cc internal/fault_choice_json.cc internal/fault_json.cc internal/field_changes.cc
    internal/field_probe.cc internal/field_value.cc internal/finding_json.cc internal/holds.cc internal/layout_json.cc
    internal/migrate.cc internal/roles.cc internal/scenario_conditions.cc internal/source_lines.cc
    internal/state_check.cc internal/step_effects.cc internal/step_reader.cc internal/updated_text.cc
    internal/why_ineffective.cc
  DEPENDS
    stampede::json stampede::sim absl::flat_hash_map)
