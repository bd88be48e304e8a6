find_package(Boost QUIET CONFIG COMPONENTS context)
if(NOT TARGET Boost::context OR NOT CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|aarch64)$")
  message(STATUS "stampede::posix and binaries are left out: they need Boost.Context (Debian's libboost-context-dev) on x86-64 or ARM64")
  return()
endif()

# What programs that are linked in and binaries share.
stampede_library(kernel APART
  HEADERS
    command.h kernel.h
  SOURCES
    allowed_exits.cc fiber.cc kernel.cc process.cc
    calls/descriptor_calls.cc calls/event_calls.cc calls/file_calls.cc calls/machine_calls.cc calls/poll_calls.cc
    calls/name_calls.cc calls/socket_calls.cc calls/time_calls.cc
    disk/devices.cc disk/mount.cc disk/open_file.cc disk/paths.cc
    net/datagram_socket.cc net/interfaces.cc net/pipe.cc net/socket.cc net/stream_socket.cc net/unix_socket.cc
  DEPENDS
    stampede::hosted
  PRIVATE_DEPENDS
    absl::str_format $<BUILD_INTERFACE:Boost::context> $<INSTALL_INTERFACE:boost_context>)

if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  add_subdirectory(tasks)
endif()
