# Runs the tests of an example that projects.cmake has built.
#
# cmake -DEXAMPLE=<its folder in examples/> -DBUILD=<our build> -DSOURCE=<our tree> -P example.cmake
cmake_minimum_required(VERSION 3.25)
include(${CMAKE_CURRENT_LIST_DIR}/common.cmake)
run(${CMAKE_CTEST_COMMAND} --test-dir ${projects}/build/examples/${EXAMPLE} --no-tests=error --verbose)
set(tests_output "${output}")

# The adapters and fault types that `stampede` itself lacks: see tests/nodes/commands/test_round_trips.py.
set(round_trip_hosted hosted_log --defect=sends-early)
set(round_trip_asio asio --defect=one-read-one-frame)
# Its CanProgress needs every link, so hunts cannot leave one of these faults in place.
set(round_trip_object-store lsm --defect=no-fence --no-faults=lasting-pause,lasting-isolation,lasting-one-way-isolation,lasting-cuts)
set(round_trip_pbft pbft --defect=votes-twice)
set(round_trip_upgrade upgrade --defect=sends-only-text)
if(DEFINED round_trip_${EXAMPLE})
  if(EXAMPLE STREQUAL pbft)
    set(required --require=twin,lie)
  elseif(EXAMPLE STREQUAL object-store)
    set(required --require=store-errors-before,store-errors-after,store-throttling,store-short-pages,store-empty-pages,store-conflicts)
  elseif(EXAMPLE STREQUAL upgrade)
    set(required --require=upgrade)
  endif()
  list(POP_FRONT round_trip_${EXAMPLE} program)
  run(python3 -B ${SOURCE}/tests/round_trip.py ${required} ${projects}/build/examples/${EXAMPLE}/${program}
      ${round_trip_${EXAMPLE}})
endif()

# Turns a scenario of the example into a saved finding with these defects, and with `old` replaced by `new`.
function(expect_of_saved_finding exit_code program name defects old new)
  new_folder(saved-${EXAMPLE})
  file(READ ${SOURCE}/examples/${EXAMPLE}/scenarios/${name}.json scenario)
  string(JSON scenario REMOVE "${scenario}" without_defect)
  string(JSON scenario SET "${scenario}" expect [["pass"]])
  string(JSON scenario SET "${scenario}" flexible true)
  string(JSON scenario SET "${scenario}" finding [[{"violates": "linearizability"}]])
  string(JSON scenario SET "${scenario}" defect "\"${defects}\"")
  string(REPLACE "${old}" "${new}" scenario "${scenario}")
  file(WRITE ${work}/saved.json "${scenario}")
  execute_process(COMMAND ${projects}/build/examples/${EXAMPLE}/${program} run ${work}/saved.json
                  RESULT_VARIABLE result OUTPUT_VARIABLE output ERROR_VARIABLE output)
  if(NOT result EQUAL exit_code)
    message(FATAL_ERROR "a saved finding with ${defects} ${new}: ${result}\n${output}")
  endif()
endfunction()
if(EXAMPLE STREQUAL object-store)
  # It fails while one of its defects causes it, whatever has become of the others.
  expect_of_saved_finding(1 lsm stalled-write trusts-free-slot,collects-new-tables "" "")
  expect_of_saved_finding(1 lsm stalled-write deleted,trusts-free-slot "" "")
elseif(EXAMPLE STREQUAL pbft)
  # It passes once the bug is fixed, and is stale if the field of its lie has been renamed.
  expect_of_saved_finding(0 pbft unchecked-request none "" "")
  expect_of_saved_finding(4 pbft unchecked-request none request.add request.amount)
endif()

if(tests_output MATCHES "[^\n]* is skipped[^\n]*|[^\n]*\\((Skipped|Disabled)\\)")
  message("A test is skipped: ${CMAKE_MATCH_0}")
endif()
