# Runs the tests of an example that projects.cmake has built.
#
# cmake -DEXAMPLE=<its folder in examples/> -DBUILD=<our build> -DSOURCE=<our tree> -P example.cmake
cmake_minimum_required(VERSION 3.25)
include(${CMAKE_CURRENT_LIST_DIR}/common.cmake)
run(${CMAKE_CTEST_COMMAND} --test-dir ${projects}/build/examples/${EXAMPLE} --no-tests=error --verbose)
set(tests_output "${output}")

# The adapters and fault types that `stampede` itself lacks: see tests/nodes/test_round_trips.py.
set(round_trip_hosted hosted_log --defect=sends-early)
set(round_trip_asio asio --defect=one-read-one-frame)
set(round_trip_pbft pbft --defect=votes-twice)
set(round_trip_upgrade upgrade --defect=sends-only-text)
if(DEFINED round_trip_${EXAMPLE})
  if(EXAMPLE STREQUAL pbft)
    set(required --require=twin,lie)
  elseif(EXAMPLE STREQUAL upgrade)
    set(required --require=upgrade)
  endif()
  list(POP_FRONT round_trip_${EXAMPLE} program)
  run(python3 -B ${SOURCE}/tests/round_trip.py ${required} ${projects}/build/examples/${EXAMPLE}/${program}
      ${round_trip_${EXAMPLE}})
endif()

if(tests_output MATCHES "[^\n]* is skipped[^\n]*|[^\n]*\\((Skipped|Disabled)\\)")
  message("A test is skipped: ${CMAKE_MATCH_0}")
endif()
