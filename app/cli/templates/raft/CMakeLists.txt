cmake_minimum_required(VERSION 3.25)

# The quick build is quickest with clang.
if(STAMPEDE_QUICK_BUILD AND NOT CMAKE_CXX_COMPILER AND NOT DEFINED ENV{CXX})
  find_program(CLANG clang++)
  if(CLANG)
    set(CMAKE_CXX_COMPILER ${CLANG} CACHE FILEPATH "The C++ compiler")
  endif()
endif()
project(protocol_name LANGUAGES CXX)

# A hunt executes thousands of runs, so use an optimized build by default.
if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE Release)
endif()

find_package(stampede REQUIRED)

# Builds protocol_name and its tests. protocol_name_explore and protocol_name_server are built on request.
stampede_add_protocol(protocol_name
  TYPE stampede::RaftOf<ProtocolName> HEADER protocol_name.h INVARIANTS stampede/invariants/raft/invariants.h
  SOURCES protocol_name.cc
  MAIN main.cc
  TESTS protocol_name_test.cc
  LIBRARIES stampede::raft_invariants)
