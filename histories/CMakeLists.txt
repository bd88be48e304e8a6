stampede_library(histories
  HEADERS
    consistency.h datum.h explanation.h history_check.h history_reader.h history_text.h
    internal/history_builder.h internal/level_checks.h internal/line_order.h internal/notation.h
    internal/object_models.h internal/operation_text.h internal/order_graph.h internal/own_calls.h
    internal/readers.h internal/record.h internal/record_interpreter.h internal/recorded_call.h
    internal/sessions.h internal/transactions.h internal/unique_containers.h model_description.h
    offline_checker.h own_model.h shipped_types.h
  SOURCES
    consistency.cc datum.cc explanation.cc history_check.cc history_reader.cc history_text.cc
    internal/causal.cc internal/container_models.cc internal/csv.cc internal/history_builder.cc
    internal/jepsen.cc internal/json_history.cc internal/line_order.cc internal/notation.cc
    internal/object_models.cc internal/operation_text.cc internal/operations_json.cc
    internal/order_graph.cc internal/own_calls.cc internal/readers.cc internal/record.cc
    internal/record_interpreter.cc internal/recorded_call.cc internal/sequential.cc
    internal/session_guarantees.cc internal/sessions.cc internal/store_model.cc
    internal/tipocket.cc internal/transactions.cc internal/unique_containers.cc
    model_description.cc offline_checker.cc shipped_types.cc
  DEPENDS
    stampede::invariants absl::flat_hash_map absl::status absl::statusor Threads::Threads
  PRIVATE_DEPENDS
    stampede::json)

# Programs that link stampede::invariants include headers whose content is here.
target_link_libraries(stampede_invariants INTERFACE stampede_histories)

# It looks at which headers are included.
set_source_files_properties(history_check_test.cc PROPERTIES
                            SKIP_PRECOMPILE_HEADERS ON SKIP_UNITY_BUILD_INCLUSION ON)
stampede_test(histories_test
  SOURCES
    cases_test.cc consistency_levels_test.cc formats_test.cc history_check_test.cc
    history_reader_test.cc own_model_test.cc json_record_test.cc recorded_histories_test.cc
    transactions_test.cc
  DEPENDS
    stampede::histories)

stampede_test(offline_checker_test
  SOURCES
    conflict_test.cc offline_checker_test.cc offline_memory_test.cc unique_stack_test.cc
  LONG_CASES
    UniqueStack.AMillionOperationsAreDecided
  DEPENDS
    stampede::histories)

stampede_test(consistency_test
  SOURCES
    consistency_test.cc
  DEPENDS
    stampede::histories)
