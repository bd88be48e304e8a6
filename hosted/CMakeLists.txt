stampede_library(hosted
  HEADERS
    bytes.h coroutines.h env.h file.h file_system.h heap.h hosted.h internal/host.h internal/journal.h
    internal/node_traits.h internal/real_calls.h real_world.h register.h task.h text.h timer.h
  SOURCES
    bytes.cc coroutines.cc env.cc file.cc file_system.cc heap.cc internal/journal.cc
  DEPENDS
    stampede::invariants absl::flat_hash_map absl::statusor)

stampede_test(host_test SOURCES coroutines_test.cc file_system_test.cc DEPENDS stampede::hosted)
