cmake_minimum_required(VERSION 3.25)
project(servers LANGUAGES CXX)
find_package(stampede REQUIRED)
find_package(stampede REQUIRED COMPONENTS node)
stampede_add_program(redis SOURCES ../redis_main.cc ../front_end.cc ../resp.cc ../store.cc
  LIBRARIES stampede::node stampede::raft)
set_target_properties(redis_program PROPERTIES UNITY_BUILD ON)
stampede_add_protocol(servers SOURCES driver.cc MAIN main.cc LIBRARIES redis_program)

add_test(NAME Survives COMMAND servers hunt --runs 1500 --seed 1 --replicas 3)
add_test(NAME Scenarios COMMAND servers run ${PROJECT_SOURCE_DIR}/scenarios)
add_test(NAME NoSync COMMAND servers hunt --runs 20000 --seed 1 --replicas 3 --defect no-sync --no-shrink)
set_tests_properties(NoSync PROPERTIES PASS_REGULAR_EXPRESSION VIOLATION)
