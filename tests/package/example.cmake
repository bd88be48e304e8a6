# Runs the tests of an example that projects.cmake has built.
#
# cmake -DEXAMPLE=<its folder in examples/> -DBUILD=<our build> -P example.cmake
cmake_minimum_required(VERSION 3.25)
include(${CMAKE_CURRENT_LIST_DIR}/common.cmake)
run(${CMAKE_CTEST_COMMAND} --test-dir ${projects}/build/examples/${EXAMPLE} --no-tests=error --verbose)
if(output MATCHES "[^\n]* is skipped[^\n]*|[^\n]*\\((Skipped|Disabled)\\)")
  message("A test is skipped: ${CMAKE_MATCH_0}")
endif()
