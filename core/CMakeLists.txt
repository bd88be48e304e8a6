stampede_library(core PIC
  HEADERS
    connectivity.h disk.h effects.h enum_names.h fields.h fingerprint.h hash.h keyed_random.h observation.h protocol.h
    replica_summary.h shared_map.h show.h versions.h calls/calls.h calls/object_store.h contract/adapter_traits.h
    contract/aim.h contract/check.h contract/clock_bounds.h contract/cluster.h contract/defect.h
    contract/disk_faults.h contract/group_promises.h contract/guarantees.h contract/handler_check.h
    contract/handlers.h contract/input.h contract/judged.h contract/literal.h contract/liveness_bound.h
    contract/network.h contract/progress.h contract/protocol_access.h contract/protocol_members.h
    contract/protocol_types.h contract/slips.h contract/step_rules.h contract/table.h contract/timer.h
    contract/unlisted_member.h contract/violation.h groups/layout.h kv/service.h lies/change_one_field.h
    log/shared_log.h parts/composed.h parts/composed_promises.h parts/composed_step.h parts/composed_types.h
    parts/defects_with_parts.h parts/forward.h parts/part.h parts/part_members.h parts/part_names.h process/caveats.h
    process/check.h process/fault_hits.h process/folders.h process/inherited_state.h process/run_position.h
    process/sabotage.h process/system_call.h text/log_line.h text/message_text.h text/node_language.h
    text/number_text.h text/plain_text.h text/setting_info.h text/suggest.h text/time_text.h text/unnamed.h
    values/disk_edit.h values/field_type.h values/kinds.h values/node_id.h values/number.h values/payload.h
    values/readable.h values/ref.h values/same_bits.h values/shared_rows.h values/time.h values/type_name.h
    values/value_reader.h values/value_writer.h values/visit.h wire/bytes.h wire/frame.h wire/older.h wire/record.h
    wire/schema.h wire/wire.h
  SOURCES
    connectivity.cc show.cc contract/group_promises.cc contract/liveness_bound.cc contract/progress.cc
    contract/slips.cc groups/layout.cc groups/layout_text.cc parts/defects_with_parts.cc process/check.cc
    process/fault_hits.cc process/folders.cc process/run_position.cc text/log_line.cc text/node_language.cc
    text/plain_text.cc text/time_text.cc text/unnamed.cc values/node_id.cc
  DEPENDS
    absl::inlined_vector absl::status absl::statusor absl::strings)

# Where a processor has fused multiply-add, compilers differ in where they use it. It rounds once, not twice.
target_compile_options(stampede_core INTERFACE $<$<COMPILE_LANG_AND_ID:CXX,GNU,Clang,AppleClang>:-ffp-contract=off>)

# Apart from core, so that a library user who reads and writes no files does not get nlohmann/json.
stampede_library(json PIC
  HEADERS
    text/json.h text/json_scanner.h text/json_value.h text/json_writer.h text/setting_text.h wire/same_cluster.h
  SOURCES
    text/json.cc text/json_reader.cc text/json_scanner.cc text/json_writer.cc text/setting_text.cc
  DEPENDS stampede::core nlohmann_json::nlohmann_json)
# A project that asks for the component `invariants` links this library, through `histories`, but includes
# none of its headers and has not looked for nlohmann/json.
set_property(TARGET stampede_json PROPERTY INTERFACE_LINK_LIBRARIES
  stampede::core $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>
  $<INSTALL_INTERFACE:$<TARGET_NAME_IF_EXISTS:nlohmann_json::nlohmann_json>>)

stampede_test(core_test
  SOURCES
    connectivity_test.cc effects_test.cc fields_test.cc keyed_random_test.cc protocol_test.cc shared_map_test.cc
    calls/calls_test.cc calls/object_store_test.cc contract/defect_set_test.cc contract/slips_test.cc
    groups/layout_test.cc log/shared_log_test.cc process/folders_test.cc text/json_test.cc text/plain_text_test.cc
    values/field_types_test.cc values/node_id_test.cc values/same_bits_test.cc values/shared_rows_test.cc
    values/visit_test.cc wire/older_test.cc wire/wire_test.cc
  DEPENDS
    stampede::json absl::btree absl::inlined_vector)

# Values that protocols share, and the protocols: a library each, declared in its folder.
add_subdirectory(kv)
add_subdirectory(abd)
add_subdirectory(raft)
add_subdirectory(vsr)
