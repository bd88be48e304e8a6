stampede_library(hosted
  HEADERS
    bytes.h coroutines.h env.h file.h file_system.h file_system_kind.h heap.h hosted.h real_world.h register.h sockets.h
    stream_state.h task.h text.h timer.h
    internal/call_list.h internal/calls.h internal/content.h internal/crash.h internal/disk.h internal/host.h internal/journal.h
    internal/node_members.h internal/node_traits.h internal/real_calls.h internal/sanitizers.h internal/segment.h internal/system_calls.h
    internal/transport.h internal/volume.h
  SOURCES
    bytes.cc coroutines.cc env.cc file.cc file_system.cc heap.cc real_world.cc sockets.cc
    internal/calls.cc internal/content.cc internal/crash.cc internal/disk.cc internal/host.cc internal/journal.cc
    internal/sanitizers.cc internal/system_calls.cc internal/transport.cc internal/volume.cc
  DEPENDS
    stampede::harness stampede::invariants absl::flat_hash_map absl::statusor absl::symbolize)
# A sanitizer calls them before it is set up, or while it holds its locks. They also read a seventh argument that the
# caller may not have passed.
set_source_files_properties(real_world.cc internal/calls.cc internal/sanitizers.cc internal/system_calls.cc
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON SKIP_PRECOMPILE_HEADERS ON COMPILE_OPTIONS "-fno-sanitize=all;-O2")

add_subdirectory(library)

stampede_test(host_test LONG SOURCES ../harness/client_test.cc coroutines_test.cc file_system_test.cc internal/transport_test.cc
              library/replicated_map_test.cc
              DEPENDS stampede::hosted_library)

if(STAMPEDE_BUILD_TESTS)
  include(CheckLinkerFlag)
  check_linker_flag(CXX -fsanitize=undefined STAMPEDE_HAS_SANITIZERS)
  if(STAMPEDE_HAS_SANITIZERS)
    stampede_test(sanitizers_test LONG SOURCES sanitizers_test.cc DEPENDS stampede::hosted)
    set_target_properties(sanitizers_test PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
    target_compile_options(sanitizers_test PRIVATE -fsanitize=undefined -fno-sanitize-recover=all)
    target_link_options(sanitizers_test PRIVATE -fsanitize=undefined)
  endif()
endif()
