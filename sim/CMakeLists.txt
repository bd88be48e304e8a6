stampede_library(sim
  HEADERS
    caveat_kind.h check_marks.h command.h line_kind.h names.h node_slots.h observer.h performance.h run.h run_driver.h
    run_notes.h run_options.h run_outcome.h run_totals.h step_view.h traits_of_runs.h workload_choice.h world.h
    adversaries/adversary.h adversaries/crash_points.h adversaries/exile_adversary.h adversaries/failover_adversary.h
    adversaries/fault_plan.h adversaries/group_view.h adversaries/groups_adversary.h adversaries/lasting_faults.h
    adversaries/lossy_elections.h adversaries/named_draws.h adversaries/paced_adversary.h
    adversaries/partition_shapes.h adversaries/planned_adversary.h adversaries/priority_adversary.h
    adversaries/quorum_adversary.h adversaries/seeded_adversary.h adversaries/strategy.h
    adversaries/strategy_names.h adversaries/swarm_adversary.h
    adversaries/swarm_plan.h adversaries/twisted_adversary.h adversaries/wrapping_adversary.h
    adversaries/turns/fault_pairs.h adversaries/turns/load_adversary.h adversaries/turns/long_runs.h
    adversaries/turns/loss_adversary.h adversaries/turns/operator.h adversaries/turns/server_faults.h
    adversaries/turns/straggler_adversary.h adversaries/walks/walk.h adversaries/walks/walk_adversary.h
    adversaries/walks/walk_style.h byzantine/liar.h byzantine/options.h byzantine/rounds_adversary.h byzantine/steps.h
    engine/any_checks.h engine/any_network.h engine/any_nodes.h engine/any_options.h engine/any_swarm_worker.h
    engine/any_values.h engine/any_workload.h engine/any_world.h engine/calm.h engine/checked_run.h engine/clocks.h
    engine/connections.h engine/count_runs.h engine/coverage.h engine/crash_rules.h engine/disks.h
    engine/draw_options.h engine/event_queue.h engine/explain.h engine/fatal_kind.h engine/protocol_facts.h
    engine/role_guess.h engine/send_counters.h engine/storm_watch.h engine/timers.h engine/turn.h
    engine/type_numbers.h engine/who_must_progress.h faults/crash_gaps.h faults/decisions.h faults/fault_choice.h
    faults/fault_kinds.h faults/fault_spans.h faults/fault_state.h faults/fault_table.h faults/faults.h
    faults/patterns.h faults/profile.h faults/spare.h faults/stalls.h faults/struck_by.h post_recovery/idle_check.h
    post_recovery/lone_requests.h post_recovery/post_recovery_check.h post_recovery/roll_call.h typed/network.h
    typed/node_disk.h typed/protocol_checks.h typed/protocol_nodes.h typed/protocol_options.h typed/record_size.h
    typed/saboteur.h typed/spoil.h typed/workload.h
  SOURCES
    names.cc performance.cc run_notes.cc run_options.cc run_totals.cc workload_choice.cc adversaries/actions.cc
    adversaries/crash_points.cc adversaries/exile_adversary.cc adversaries/failover_adversary.cc
    adversaries/fault_plan.cc adversaries/group_view.cc adversaries/groups_adversary.cc adversaries/lasting_faults.cc
    adversaries/lossy_elections.cc adversaries/paced_adversary.cc adversaries/partition_shapes.cc
    adversaries/planned_adversary.cc adversaries/priority_adversary.cc adversaries/quorum_adversary.cc
    adversaries/seeded_adversary.cc adversaries/store_faults.cc adversaries/strategy.cc adversaries/swarm_adversary.cc
    adversaries/swarm_plan.cc adversaries/twisted_adversary.cc adversaries/upgrades.cc
    adversaries/wrapping_adversary.cc adversaries/turns/fault_pairs.cc adversaries/turns/load_adversary.cc
    adversaries/turns/long_runs.cc adversaries/turns/loss_adversary.cc adversaries/turns/operator.cc
    adversaries/turns/server_faults.cc adversaries/turns/straggler_adversary.cc adversaries/walks/walk.cc
    adversaries/walks/walk_adversary.cc adversaries/walks/walk_habits.cc adversaries/walks/walk_loose.cc
    adversaries/walks/walk_phases.cc adversaries/walks/walk_probes.cc adversaries/walks/walk_style.cc
    adversaries/walks/walk_bridge.cc adversaries/walks/walk_last_words.cc
    byzantine/liar.cc byzantine/options.cc byzantine/rounds_adversary.cc engine/any_network.cc engine/any_nodes.cc
    engine/any_options.cc engine/any_swarm_worker.cc engine/any_workload.cc engine/any_world.cc engine/calm.cc
    engine/checked_run.cc engine/count_runs.cc engine/coverage.cc engine/draw_options.cc engine/explain.cc
    engine/role_guess.cc engine/send_counters.cc engine/storm_watch.cc engine/timers.cc engine/type_numbers.cc
    engine/who_must_progress.cc engine/world_commands.cc engine/world_faults.cc faults/fault_choice.cc
    faults/fault_spans.cc faults/faults.cc faults/patterns.cc faults/profile.cc faults/spare.cc
    post_recovery/idle_check.cc post_recovery/lone_requests.cc post_recovery/post_recovery_check.cc
  DEPENDS
    stampede::core absl::flat_hash_map absl::strings)

stampede_test(sim_test
  SOURCES
    barrier_test.cc ordered_network_test.cc workload_test.cc world_test.cc adversaries/lasting_faults_test.cc
    adversaries/planned_adversary_test.cc adversaries/strategy_test.cc adversaries/turns/fault_pairs_test.cc
    byzantine/byzantine_test.cc disk_test.cc engine/parts_test.cc faults/fault_choice_test.cc
    faults/struck_test.cc faults/tear_test.cc post_recovery/roll_call_test.cc typed/node_disk_test.cc
    typed/record_size_test.cc
  DEPENDS
    stampede::sim)
