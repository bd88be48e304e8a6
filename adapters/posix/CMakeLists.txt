if(NOT TARGET stampede::kernel)
  return()
endif()

# Only what hunts a program that is linked in links this library: it overrides malloc and much of libc.
stampede_library(posix APART
  HEADERS
    client.h posix.h command.h internal/carrier.h internal/linked_service.h internal/program_members.h internal/verbs.h
  SOURCES
    client.cc
    internal/arena.cc internal/carrier.cc internal/console.cc internal/image.cc internal/library_heap.cc
    internal/library_state.cc internal/linked_process.cc internal/loader.cc internal/overrides.cc internal/verbs.cc
    internal/calls/composed_calls.cc internal/calls/library_calls.cc internal/calls/lookup_calls.cc
    internal/calls/process_calls.cc internal/calls/stdio_calls.cc
  DEPENDS
    stampede::kernel stampede::kv)
# They define functions that the other sources call as the headers of the C library declare them.
set_source_files_properties(internal/calls/composed_calls.cc internal/overrides.cc
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON COMPILE_OPTIONS -fno-builtin)
