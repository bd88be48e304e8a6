# One fuzzer for each reader. With STAMPEDE_BUILD_FUZZERS (clang) they are libFuzzer's, our libraries
# are instrumented as they are (tools/cmake/StampedeTargets.cmake), and a test fuzzes for
# STAMPEDE_FUZZ_SECONDS: `make fuzz`. Elsewhere a test gives them their seeds, whole and damaged.
if(STAMPEDE_BUILD_FUZZERS AND NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  message(FATAL_ERROR "STAMPEDE_BUILD_FUZZERS needs clang")
endif()
set(STAMPEDE_FUZZ_SECONDS 3600 CACHE STRING "How long a test of STAMPEDE_BUILD_FUZZERS fuzzes")

# stampede_fuzzer(<name> SEEDS folders... DEPENDS ...)
function(stampede_fuzzer name)
  cmake_parse_arguments(ARG "" "" "SEEDS;DEPENDS" ${ARGN})
  list(TRANSFORM ARG_SEEDS PREPEND ${PROJECT_SOURCE_DIR}/)
  if(STAMPEDE_BUILD_FUZZERS)
    stampede_executable(${name} SOURCES ${name}.cc libfuzzer.cc DEPENDS ${ARG_DEPENDS})
    target_link_options(${name} PRIVATE -fsanitize=fuzzer)
    set(options -max_total_time=${STAMPEDE_FUZZ_SECONDS} -print_final_stats=1)
    # What it learns stays there. No -max_len: it would cut seeds; without it inputs grow to the length
    # of the longest, or to 4,096 bytes.
    set(corpus ${PROJECT_BINARY_DIR}/corpus/${name})
    file(MAKE_DIRECTORY ${corpus})
    add_test(NAME ${name} COMMAND ${name} ${options} ${corpus} ${ARG_SEEDS})
    set_tests_properties(${name} PROPERTIES TIMEOUT 1000000)
  else()
    stampede_executable(${name} SOURCES ${name}.cc seeds_test.cc DEPENDS ${ARG_DEPENDS})
    add_test(NAME ${name} COMMAND ${name} ${ARG_SEEDS})
    set_tests_properties(${name} PROPERTIES TIMEOUT ${STAMPEDE_TEST_TIMEOUT} LABELS long)
  endif()
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR})
endfunction()

stampede_fuzzer(scenario_reader_fuzz SEEDS scenarios/vsr scenarios/raft scenarios/abd
                tests/data/stored/scenarios-3 tests/data/stored/findings-447b0c78
                DEPENDS stampede::scenarios stampede::vsr stampede::raft stampede::abd)
stampede_fuzzer(trace_reader_fuzz SEEDS tests/data/traces
                DEPENDS stampede::replay stampede::vsr stampede::raft stampede::abd)
stampede_fuzzer(history_reader_fuzz SEEDS tests/data/histories/register tests/data/histories/kv tests/data/fuzz/tables
                DEPENDS stampede::histories)
stampede_fuzzer(compressed_file_fuzz SEEDS tests/data/compressed
                DEPENDS stampede::replay)
stampede_fuzzer(profile_reader_fuzz SEEDS search/hunt/profiles DEPENDS stampede::hunt)
stampede_fuzzer(hunt_folder_fuzz SEEDS tests/data/hunt_folders
                DEPENDS stampede::hunt)
stampede_fuzzer(command_line_fuzz SEEDS tests/data/command_lines
                DEPENDS stampede::cli stampede::abd_driver)
if(TARGET stampede::node)
  stampede_fuzzer(server_decoders_fuzz SEEDS tests/data/serving tests/data/serving/records
                  DEPENDS stampede::node stampede::replay stampede::raft stampede::vsr)
endif()
stampede_fuzzer(checkpoint_fuzz SEEDS tests/data/stored/checkpoints-1/vsr DEPENDS stampede::explore)
stampede_fuzzer(transactions_fuzz SEEDS tests/data/fuzz/transactions DEPENDS stampede::isolation)
stampede_fuzzer(node_protocol_fuzz SEEDS tests/data/fuzz/nodes DEPENDS stampede_external)
stampede_fuzzer(resp_fuzz SEEDS tests/data/fuzz/resp DEPENDS stampede::core)
target_sources(resp_fuzz PRIVATE ${PROJECT_SOURCE_DIR}/examples/cluster/resp.cc)
if(TARGET stampede_binaries)
  stampede_fuzzer(assertion_lines_fuzz SEEDS tests/data/fuzz/assertions DEPENDS stampede_binaries)
  stampede_fuzzer(cluster_file_fuzz SEEDS tests/data/fuzz/clusters DEPENDS stampede_binaries)
  stampede_fuzzer(program_loader_fuzz SEEDS tests/data/fuzz/programs DEPENDS stampede_tasks)
  stampede_fuzzer(maelstrom_lines_fuzz SEEDS tests/data/fuzz/maelstrom DEPENDS stampede_maelstrom)
endif()
