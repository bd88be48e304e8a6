stampede_library(invariants
  HEADERS
    answers.h at_most_once.h client_history.h commit_order_witness.h converged.h decided_log.h durable_max.h
    durable_term.h election_safety.h functions.h invariant.h invariant_set.h invariants_of.h key_value_history.h
    key_value_invariants.h liveness.h log_agreement.h monotone_numbers.h outstanding_requests.h service_history.h
    same_states.h state_agreement.h timeliness.h
    internal/catch_up.h internal/eventually_watch.h internal/invariant_members.h internal/request_id.h internal/response_text.h
    internal/first_index.h internal/leader_watch.h internal/part_checks.h
    linearizability/history.h linearizability/history_checker.h linearizability/history_of.h
    linearizability/linearizability.h linearizability/linearizable_as.h linearizability/log_states.h
    linearizability/log_witness.h linearizability/model.h linearizability/models.h linearizability/online_checker.h
    linearizability/search_progress.h linearizability/value_table.h
    linearizability/internal/conflict_search.h linearizability/internal/foresight.h
    linearizability/internal/hash_slots.h linearizability/internal/modelled_clients.h
    linearizability/internal/offline_model.h linearizability/internal/offline_models.h
    linearizability/internal/offline_search.h linearizability/internal/own_search.h
    linearizability/internal/run_search.h linearizability/internal/timeline.h linearizability/internal/translators.h
    linearizability/internal/unique_register.h linearizability/internal/wrong_answer.h
  SOURCES
    liveness.cc
    internal/catch_up.cc internal/eventually_watch.cc internal/first_index.cc internal/leader_watch.cc
    linearizability/history_checker.cc linearizability/log_states.cc linearizability/value_table.cc
    linearizability/internal/conflict_search.cc linearizability/internal/offline_models.cc
    linearizability/internal/offline_search.cc linearizability/internal/own_search.cc
    linearizability/internal/run_search.cc linearizability/internal/unique_register.cc
  DEPENDS
    absl::flat_hash_map stampede::core stampede::kv)

stampede_test(invariants_test
  SOURCES
    durable_max_test.cc
  DEPENDS
    stampede::invariants stampede::vsr)

stampede_test(linearizability_test
  SOURCES
    linearizability/history_checker_test.cc linearizability/linearizability_test.cc
    linearizability/linearizable_as_test.cc
    linearizability/log_states_test.cc linearizability/online_checker_test.cc
    linearizability/run_search_test.cc linearizability/value_table_test.cc
  LONG_CASES
    LinearizableAs.ALongRunIsDecided LinearizableAs.AgreesWithCheck?*
    OnlineChecker.AgreesWithTheDefinitionWhenThePastIsCollected OnlineChecker.AgreesWithTheDefinitionOnAccumulators
    OnlineChecker.AgreesWithTheDefinitionOnRegistersWithCas OnlineChecker.AgreesWithTheDefinitionOnTexts*
  DEPENDS
    stampede::abd_invariants)

# A protocol's own, a library each, declared in its folder.
add_subdirectory(abd)
add_subdirectory(raft)
add_subdirectory(vsr)
