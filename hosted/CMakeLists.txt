stampede_library(hosted
  HEADERS
    bytes.h coroutines.h env.h file.h file_system.h file_system_kind.h heap.h hosted.h real_world.h register.h sockets.h
    stream_state.h task.h text.h timer.h
    internal/call_list.h internal/calls.h internal/crash.h internal/disk.h internal/host.h internal/journal.h
    internal/node_traits.h internal/real_calls.h internal/segment.h internal/system_calls.h internal/transport.h
    internal/volume.h
  SOURCES
    bytes.cc coroutines.cc env.cc file.cc file_system.cc heap.cc real_world.cc sockets.cc
    internal/calls.cc internal/crash.cc internal/disk.cc internal/host.cc internal/journal.cc internal/system_calls.cc
    internal/transport.cc internal/volume.cc
  DEPENDS
    stampede::invariants absl::flat_hash_map absl::statusor)

stampede_test(host_test SOURCES coroutines_test.cc file_system_test.cc DEPENDS stampede::hosted)
