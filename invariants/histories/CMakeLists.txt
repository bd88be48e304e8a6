stampede_library(histories
  HEADERS
    consistency.h datum.h explanation.h hints.h history_check.h history_reader.h history_text.h model_description.h
    offline_checker.h origins.h own_model.h shipped_types.h
    ask/column_names.h ask/questions.h ask/skipped_columns.h ask/survey.h
    internal/operation_text.h
    levels/level_checks.h levels/order_graph.h levels/sessions.h
    models/direct_calls.h models/direct_rules.h models/object_models.h models/own_calls.h models/unique_containers.h
    read/call_rows.h read/defaults.h read/outcome.h
    read/direct_types.h read/elements.h read/history_builder.h read/line_order.h read/notation.h read/readers.h read/record.h
    read/record_interpreter.h read/recorded_call.h read/ties.h read/transactions.h
  SOURCES
    consistency.cc datum.cc explanation.cc hints.cc history_check.cc history_reader.cc
    history_text.cc model_description.cc offline_checker.cc origins.cc shipped_types.cc
    ask/column_names.cc ask/questions.cc ask/skipped_columns.cc ask/survey.cc internal/operation_text.cc
    levels/causal.cc levels/order_graph.cc levels/sequential.cc levels/session_guarantees.cc levels/sessions.cc
    levels/unanswered_cas.cc
    models/direct_rules.cc models/object_models.cc models/own_calls.cc models/queue_and_stack_models.cc models/set_model.cc
    models/store_model.cc models/unique_containers.cc
    read/csv.cc read/direct_types.cc read/elements.cc read/history_builder.cc read/jepsen.cc read/json_history.cc
    read/call_rows.cc read/defaults.cc read/line_order.cc read/outcome.cc
    read/notation.cc read/object_interpreter.cc read/operations_json.cc read/own_interpreter.cc read/readers.cc
    read/record.cc read/record_interpreter.cc read/recorded_call.cc read/ties.cc read/tipocket.cc read/transactions.cc
  DEPENDS
    stampede::invariants absl::flat_hash_map absl::status absl::statusor Threads::Threads
  PRIVATE_DEPENDS
    stampede::json absl::time)

# Programs that link stampede::invariants include headers whose content is here.
target_link_libraries(stampede_invariants INTERFACE stampede_histories)

# A hunt asks this checker for a second opinion.
stampede_first_hunt(histories INCLUDE "^(offline_checker|models/)")

# It looks at which headers are included.
set_source_files_properties(history_check_test.cc PROPERTIES
                            SKIP_PRECOMPILE_HEADERS ON SKIP_UNITY_BUILD_INCLUSION ON)
stampede_test(histories_test
  SOURCES
    cases_test.cc levels/consistency_levels_test.cc read/every_model_test.cc read/formats_test.cc history_check_test.cc
    history_reader_test.cc own_model_test.cc read/json_record_test.cc read/notation_test.cc recorded_histories_test.cc
    models/direct_rules_test.cc transactions_test.cc
  LONG_CASES
    SetTest.IsDecidedThoughSeveralRemovalsRaceWithOneAddition
    Of/EveryModelTest.AgreesWithItsDefinitionWhereValuesDiffer/*
    # kv and set stay short.
    Of/EveryModelTest.HasTheVerdictOfItsDefinitionInEveryFormat/????*
  DEPENDS
    stampede::histories)

stampede_test(offline_checker_test
  SOURCES
    conflict_test.cc offline_checker_test.cc offline_memory_test.cc models/unique_stack_test.cc
  LONG_CASES
    OfflineMemoryTest.ASearchHoldsWhatItMayAndNoMore
    UniqueStack.AMillionOperationsAreDecided
  DEPENDS
    stampede::histories)

stampede_test(consistency_test
  SOURCES
    levels/consistency_test.cc
  LONG_CASES
    Consistency.EverySearchLooksAtTheClock
  DEPENDS
    stampede::histories)
