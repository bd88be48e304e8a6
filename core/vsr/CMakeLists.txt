stampede_library(vsr PIC
  HEADERS
    checkpoint.h client.h client_table.h config.h crash_vector.h defects.h group.h log.h messages.h
    replica.h replica_step.h types.h vsr.h
  SOURCES
    checkpoint.cc checkpointing.cc client.cc client_table.cc defects.cc group.cc log.cc
    normal_operation.cc reconfiguration.cc recovery.cc replica_step.cc state_transfer.cc timers.cc
    view_change.cc vsr.cc
  DEPENDS
    stampede::core stampede::kv absl::inlined_vector)

stampede_test(vsr_test
  SOURCES reconfiguration_test.cc recovery_test.cc replica_test.cc
  DEPENDS stampede::vsr)
