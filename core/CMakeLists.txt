stampede_library(core PIC
  HEADERS
    aim.h check.h clock_bounds.h cluster.h connectivity.h defect.h disk.h disk_faults.h effects.h enum_names.h
    field_type.h fields.h fingerprint.h hash.h input.h keyed_random.h liveness_bound.h network.h
    node_id.h number.h observation.h payload.h progress.h protocol.h ref.h replica_summary.h
    run_position.h sabotage.h shared_map.h show.h time.h versions.h violation.h
    calls/calls.h calls/object_store.h groups/layout.h
    contract/adapter_traits.h contract/check.h contract/handler_check.h contract/literal.h
    contract/protocol_members.h contract/table.h contract/unlisted_member.h
    internal/caveats.h internal/disk_edit.h internal/judged.h internal/message_text.h internal/step_rules.h
    internal/faults/hits.h internal/inherited_state.h internal/node_language.h internal/system_call.h internal/timer.h
    internal/group_promises.h internal/handlers.h internal/kinds.h internal/log_line.h
    internal/number_text.h internal/plain_text.h internal/protocol_access.h
    internal/protocol_types.h internal/readable.h
    internal/same_bits.h internal/shared_rows.h internal/slips.h internal/suggest.h internal/time_text.h
    internal/type_name.h internal/unnamed.h internal/value_reader.h internal/value_writer.h internal/visit.h
    kv/service.h lies/change_one_field.h log/shared_log.h
    parts/composed.h parts/composed_promises.h parts/composed_step.h parts/composed_types.h parts/defects_with_parts.h
    parts/forward.h parts/part.h parts/part_members.h parts/part_names.h
    reports/guarantees.h settings/setting_info.h
    wire/bytes.h wire/frame.h wire/older.h wire/record.h wire/schema.h wire/wire.h
  SOURCES
    check.cc connectivity.cc liveness_bound.cc node_id.cc progress.cc run_position.cc show.cc
    groups/layout.cc groups/layout_text.cc
    internal/group_promises.cc internal/log_line.cc internal/plain_text.cc internal/slips.cc internal/time_text.cc
    internal/faults/hits.cc internal/node_language.cc internal/unnamed.cc
    parts/defects_with_parts.cc
  DEPENDS
    absl::inlined_vector absl::status absl::statusor absl::strings)

# Where a processor has fused multiply-add, compilers differ in where they use it. It rounds once, not twice.
target_compile_options(stampede_core INTERFACE $<$<COMPILE_LANG_AND_ID:CXX,GNU,Clang,AppleClang>:-ffp-contract=off>)

# Apart from core, so that a library user who reads and writes no files does not get nlohmann/json.
stampede_library(json PIC
  HEADERS json.h internal/json_scanner.h internal/json_value.h settings/setting_text.h
    wire/same_cluster.h
  SOURCES json.cc internal/json_reader.cc internal/json_scanner.cc internal/json_writer.cc settings/setting_text.cc
  DEPENDS stampede::core nlohmann_json::nlohmann_json)
# A project that asks for the component `invariants` links this library, through `histories`, but includes
# none of its headers and has not looked for nlohmann/json.
set_property(TARGET stampede_json PROPERTY INTERFACE_LINK_LIBRARIES
  stampede::core $<BUILD_INTERFACE:nlohmann_json::nlohmann_json>
  $<INSTALL_INTERFACE:$<TARGET_NAME_IF_EXISTS:nlohmann_json::nlohmann_json>>)

stampede_test(core_test
  SOURCES
    calls/calls_test.cc calls/object_store_test.cc settings/defect_set_test.cc
    effects_test.cc internal/shared_rows_test.cc internal/visit_test.cc
    connectivity_test.cc field_types_test.cc fields_test.cc json_test.cc keyed_random_test.cc log/shared_log_test.cc
    groups/layout_test.cc node_id_test.cc internal/same_bits_test.cc internal/shared_map_test.cc
    internal/plain_text_test.cc protocol_test.cc internal/slips_test.cc wire/older_test.cc wire/wire_test.cc
  DEPENDS
    stampede::json absl::btree absl::inlined_vector)

# Values that protocols share, and the protocols: a library each, declared in its folder.
add_subdirectory(kv)
add_subdirectory(abd)
add_subdirectory(raft)
add_subdirectory(vsr)
