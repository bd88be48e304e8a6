stampede_library(harness
  HEADERS
    checks.h
    client.h
    final_reads.h
    judge.h
    operation.h
    same_commands.h
    workload.h
  SOURCES
    client.cc
    final_reads.cc
    operation.cc
    workload.cc
  DEPENDS
    stampede::histories stampede::invariants absl::statusor
  PRIVATE_DEPENDS
    stampede::json)
