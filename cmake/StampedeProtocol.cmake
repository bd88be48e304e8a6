# stampede_add_protocol(<name> SOURCES ... [MAIN ...] [TESTS ...] [LIBRARIES ...])
#
# For a project with protocols of its own. SOURCES have the protocol and its STAMPEDE_DEFINE_DRIVER:
# the library <name>_protocol. MAIN calls stampede::Main: the command <name>. TESTS are of
# GoogleTest: <name>_test, whose tests ctest knows by their names. LIBRARIES are what SOURCES need.
#
# stampede_find_scenarios_again(<test>)
#
# Lets ctest know of a new file below scenarios/ at the next build: a program's tests are found when
# it is linked.
macro(stampede_add_protocol)
  enable_testing()  # counts in the caller's scope only: so this is a macro
  stampede_add_protocol_targets(${ARGN})
endmacro()

function(stampede_add_protocol_targets name)
  cmake_parse_arguments(ARG "" "" "SOURCES;MAIN;TESTS;LIBRARIES" ${ARGN})
  if(ARG_UNPARSED_ARGUMENTS OR NOT ARG_SOURCES)
    message(FATAL_ERROR "stampede_add_protocol(<name> SOURCES ... [MAIN ...] [TESTS ...] "
                        "[LIBRARIES ...])")
  endif()
  add_library(${name}_protocol STATIC ${ARG_SOURCES})
  target_link_libraries(${name}_protocol PUBLIC stampede::replay ${ARG_LIBRARIES})
  # gcc collects its garbage from 128 MB on, which is a quarter of the time that a driver takes.
  target_compile_options(${name}_protocol PRIVATE
    $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=800000>)
  # With -O3, gcc 12 sees overlapping copies in "a" + std::string, wherever it inlines that.
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
    target_compile_options(${name}_protocol PUBLIC -Wno-restrict)
  endif()
  if(ARG_MAIN)
    add_executable(${name} ${ARG_MAIN})
    target_link_libraries(${name} PRIVATE ${name}_protocol stampede::main)
  endif()
  if(ARG_TESTS)
    find_package(GTest REQUIRED)
    include(GoogleTest)
    add_executable(${name}_test ${ARG_TESTS})
    target_link_libraries(${name}_test PRIVATE
      ${name}_protocol stampede::testing GTest::gtest_main)
    gtest_discover_tests(${name}_test)
    stampede_find_scenarios_again(${name}_test)
  endif()
endfunction()

function(stampede_find_scenarios_again test)
  file(GLOB_RECURSE scenarios CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/scenarios/*.json)
  set_property(TARGET ${test} APPEND PROPERTY LINK_DEPENDS ${scenarios})
endfunction()
