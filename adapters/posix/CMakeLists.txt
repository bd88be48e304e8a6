find_package(Boost QUIET CONFIG COMPONENTS context)
if(NOT TARGET Boost::context OR NOT CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|aarch64)$")
  message(STATUS "stampede::posix is left out: it needs Boost.Context (Debian's libboost-context-dev) on x86-64 or ARM64")
  return()
endif()

# The simulated kernel, for programs that are linked in and for binaries.
stampede_library(kernel APART
  HEADERS
    command.h internal/kernel.h
  SOURCES
    internal/datagram_socket.cc internal/devices.cc internal/excuses.cc internal/fiber.cc internal/kernel.cc
    internal/open_file.cc internal/paths.cc internal/pipe.cc internal/process.cc internal/shared_calls.cc
    internal/socket.cc internal/stream_socket.cc internal/unix_socket.cc
    internal/calls/descriptor_calls.cc internal/calls/event_calls.cc internal/calls/file_calls.cc
    internal/calls/machine_calls.cc internal/calls/poll_calls.cc internal/calls/socket_calls.cc
    internal/calls/time_calls.cc
  DEPENDS
    stampede::hosted
  PRIVATE_DEPENDS
    $<BUILD_INTERFACE:Boost::context> $<INSTALL_INTERFACE:boost_context>)

# Only what hunts a program that is linked in links this library: it overrides malloc and much of libc.
stampede_library(posix APART
  HEADERS
    client.h posix.h internal/carrier.h internal/verbs.h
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
