cmake_minimum_required(VERSION 3.25)
project(protocol_name LANGUAGES CXX)

# A hunt makes thousands of runs: it is worth an optimized build.
if(NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CONFIGURATION_TYPES)
  set(CMAKE_BUILD_TYPE Release)
endif()

find_package(stampede REQUIRED)

# Makes the command protocol_name, its tests, and on request protocol_name_explore and protocol_name_server.
stampede_add_protocol(protocol_name
  TYPE ProtocolName HEADER protocol_name.h INVARIANTS protocol_name_invariants.h
  SOURCES protocol_name.cc
  MAIN main.cc
  TESTS protocol_name_test.cc)
