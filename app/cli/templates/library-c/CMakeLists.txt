cmake_minimum_required(VERSION 3.25)
project(protocol_name LANGUAGES C CXX)
find_package(stampede REQUIRED)

# Replace this by your library. Without NDEBUG, hunts check its assertions too.
add_library(standin STATIC standin/standin.c)
target_include_directories(standin PUBLIC standin)
target_compile_options(standin PRIVATE -O2 -g -UNDEBUG)

stampede_add_library_node(protocol_name CONFIG config.h SOURCES node.c LIBRARIES standin)

enable_testing()
add_test(NAME survives COMMAND protocol_name hunt --runs 300 --seed 1)
# A hunt that finds nothing is only convincing if it can also find a known bug.
add_test(NAME finds_the_defect COMMAND protocol_name hunt --runs 300 --seed 1 --defect planted-defect)
set_tests_properties(finds_the_defect PROPERTIES PASS_REGULAR_EXPRESSION "VIOLATION")
# `protocol_name save` writes findings to this folder.
file(GLOB scenarios CONFIGURE_DEPENDS scenarios/*.json)
if(scenarios)
  add_test(NAME saved_findings COMMAND protocol_name run ${PROJECT_SOURCE_DIR}/scenarios)
endif()
