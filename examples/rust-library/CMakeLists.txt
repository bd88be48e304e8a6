cmake_minimum_required(VERSION 3.25)
project(rust_log LANGUAGES CXX)
find_program(CARGO cargo)
if(NOT CARGO)
  set(skipped "examples/rust-library is skipped: cargo is not installed")
  message(STATUS "${skipped}")
  enable_testing()
  add_test(NAME skipped COMMAND ${CMAKE_COMMAND} -E echo ${skipped})
  return()
endif()
find_package(stampede REQUIRED)
find_package(Threads REQUIRED)

# Cargo runs in every build, and decides what is out of date.
set(archive ${PROJECT_BINARY_DIR}/cargo/release/libreplog_ffi.a)
add_custom_target(rust_log_cargo
  COMMAND ${CARGO} build --quiet --release --locked --target-dir ${PROJECT_BINARY_DIR}/cargo
  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR} BYPRODUCTS ${archive} VERBATIM)
stampede_add_protocol(rust_log SOURCES driver.cc MAIN main.cc
  LIBRARIES stampede::hosted ${archive} Threads::Threads ${CMAKE_DL_LIBS})
add_dependencies(rust_log_protocol rust_log_cargo)

add_test(NAME hunt COMMAND rust_log hunt --runs 500 --seed 1 --jobs 1)
add_test(NAME saved_tests COMMAND rust_log run --search near --jobs 1 ${PROJECT_SOURCE_DIR}/scenarios)

# Plants the defect in a copy of its saved test, which must then fail with this message.
function(add_defect_test defect message)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS scenarios/${defect}.json)
  file(READ scenarios/${defect}.json scenario)
  string(JSON scenario SET "${scenario}" defect "\"${defect}\"")
  file(WRITE ${PROJECT_BINARY_DIR}/${defect}.json "${scenario}")
  add_test(NAME ${defect} COMMAND rust_log run ${defect}.json)
  set_tests_properties(${defect} PROPERTIES PASS_REGULAR_EXPRESSION "FAIL.*${message}")
endfunction()
add_defect_test(sends-early "different commands at log index")
add_defect_test(appends-overlap
  "panic at replog/src/lib.rs:[0-9]+:[0-9]+: a follower is ahead of the primary. follower: 3, primary: 2")
