stampede_library(raft PIC
  HEADERS
    config.h defects.h given_disk.h group.h log.h messages.h raft.h raft_of.h replica.h replica_step.h types.h
  SOURCES
    clients.cc committing.cc defects.cc elections.cc given_disk.cc group.cc log.cc membership.cc raft.cc reads.cc
    replica_step.cc replication.cc snapshots.cc
  DEPENDS
    stampede::core stampede::kv absl::inlined_vector)

stampede_test(raft_test
  SOURCES group_test.cc log_test.cc
  DEPENDS stampede::raft)
