# Only what hunts an unchanged program links this library: it overrides malloc and much of libc.
find_package(Boost QUIET CONFIG COMPONENTS context)
if(NOT TARGET Boost::context OR NOT CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|aarch64)$")
  message(STATUS "stampede::posix is left out: it needs Boost.Context (Debian's libboost-context-dev) on x86-64 or ARM64")
  return()
endif()

stampede_library(posix APART
  HEADERS
    client.h command.h posix.h
    internal/carrier.h internal/kernel.h internal/verbs.h
  SOURCES
    client.cc
    internal/arena.cc internal/carrier.cc internal/composed_calls.cc
    internal/console.cc internal/datagram_socket.cc internal/descriptor_calls.cc internal/devices.cc
    internal/event_calls.cc internal/excuses.cc internal/fiber.cc internal/file_calls.cc internal/image.cc
    internal/kernel.cc internal/library_calls.cc internal/library_heap.cc internal/library_state.cc internal/loader.cc
    internal/machine_calls.cc
    internal/open_file.cc internal/overrides.cc internal/paths.cc internal/pipe.cc internal/poll_calls.cc
    internal/process.cc internal/process_calls.cc internal/socket.cc internal/socket_calls.cc internal/stdio_calls.cc
    internal/stream_socket.cc internal/time_calls.cc internal/verbs.cc
  DEPENDS
    stampede::hosted stampede::kv
  PRIVATE_DEPENDS
    $<BUILD_INTERFACE:Boost::context> $<INSTALL_INTERFACE:boost_context>)
# They define functions that the other sources call as the headers of the C library declare them.
set_source_files_properties(internal/composed_calls.cc internal/overrides.cc
  PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON COMPILE_OPTIONS -fno-builtin)
