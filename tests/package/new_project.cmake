# Does with a project of `stampede new` what that tells its user to do. With ALONE it writes and builds the project as a
# user does, and tries the build too. Otherwise projects.cmake has built it.
#
# cmake -DKIND=... [-DALONE=ON] -DBUILD=<our build> -DCOMPILER=... -P new_project.cmake
cmake_minimum_required(VERSION 3.25)
include(${CMAKE_CURRENT_LIST_DIR}/common.cmake)
new_folder(new-${KIND})
if(ALONE)
  run(${CMAKE_COMMAND} -E chdir ${work} ${PREFIX}/bin/stampede new My-store --protocol ${KIND})
  set(project ${work}/My-store)
  set(build ${project}/build)
  set(program ${build}/my_store)
  run(${CMAKE_COMMAND} -S ${project} -B ${build} -G Ninja -DCMAKE_PREFIX_PATH=${PREFIX}
      -DCMAKE_CXX_COMPILER=${COMPILER} "-DCMAKE_CXX_FLAGS=-Wall -Wextra -Werror")
  run(${CMAKE_COMMAND} --build ${build} -j 2)
else()
  set(project ${projects}/My-${KIND})
  set(build ${projects}/build/My-${KIND})
  string(REPLACE "-" "_" name my_${KIND})
  set(program ${build}/${name})
endif()
file(GLOB DEFECT RELATIVE ${project}/scenarios ${project}/scenarios/*.json)
cmake_path(REMOVE_EXTENSION DEFECT)

# One run in 500 times a failover, and a hunt in which none did says so.
run(${program} hunt --runs 3000 --seed 1)
if(NOT output MATCHES "\nNothing found\\.")
  message(FATAL_ERROR "a hunt of a new project: ${output}")
endif()
execute_process(COMMAND ${program} hunt --runs 300 --seed 1 --defect ${DEFECT}
                WORKING_DIRECTORY ${work} RESULT_VARIABLE result OUTPUT_VARIABLE output)
if(NOT result EQUAL 1 OR NOT output MATCHES "\nVIOLATION ")
  message(FATAL_ERROR "a hunt with the defect ${DEFECT}: ${result}\n${output}")
endif()
if(NOT KIND STREQUAL "gossip")  # it has no clients
  run(${program} hunt --sabotage --runs 1000 --seed 1)
endif()
if(KIND STREQUAL "request-reply")
  run(${program}_explore explore --operations 1 --budget timer=0)
endif()
# One process with a replica and a client is a whole cluster. The second start finds the first one's write.
if(KIND STREQUAL "raft" AND EXISTS ${PREFIX}/include/stampede/node/serve.h)
  string(RANDOM LENGTH 4 ALPHABET 0123456789 port)
  foreach(sum 2 4)
    run(${program}_server --id r0,c0 --peers 2${port} --data ${work}/data --record ${work}/records --invoke "add 2")
    if(NOT output STREQUAL "${sum}\n")
      message(FATAL_ERROR "the server of a new project answers ${output}, not ${sum}")
    endif()
  endforeach()
  run(${program} replay ${work}/records)
endif()
run(ctest --test-dir ${build} --output-on-failure)
if(NOT output MATCHES "100% tests passed, 0 tests failed out of 3")
  message(FATAL_ERROR "the tests of a new project: ${output}")
endif()

# No source that an edit compiles again includes nlohmann/json, and one of an invariant compiles only the checks.
if(ALONE)
  set(top ${build})
  set(name my_store)
else()
  set(top ${projects}/build)
endif()
run(ninja -C ${top} -t deps)
string(REGEX MATCHALL "CMakeFiles/(${name}|${name}_protocol|headers)\\.dir/[^\n]*(\n +[^\n]*)*" output "${output}")
if(output MATCHES "nlohmann/json.hpp" OR NOT output MATCHES "define_checks.h" OR NOT output MATCHES "/${name}.h")
  message(FATAL_ERROR "a source of the protocol includes nlohmann/json")
endif()
string(REGEX MATCHALL "${name}_invariants.h" includers "${output}")
list(LENGTH includers includers)
if(includers GREATER 1)
  message(FATAL_ERROR "${includers} sources include the invariants")
endif()
if(NOT ALONE)
  return()
endif()

# --- The build, which all kinds share ------------------------------------------------------------

# A scenario that is kept becomes a test at the next build.
run(${CMAKE_COMMAND} -E copy ${project}/scenarios/${DEFECT}.json ${project}/scenarios/kept.json)
run(${CMAKE_COMMAND} --build ${build})
run(ctest --test-dir ${build} --output-on-failure)
if(NOT output MATCHES "100% tests passed, 0 tests failed out of 4")
  message(FATAL_ERROR "the tests with another scenario: ${output}")
endif()

if(EXISTS ${program}_explore)
  message(FATAL_ERROR "the search was built, though nobody asked for it")
endif()
file(TOUCH ${program}_explore)
file(APPEND ${project}/my_store_invariants.h "// An edit.\n")
run(${CMAKE_COMMAND} --build ${build} --target my_store)
if(EXISTS ${program}_explore)
  message(FATAL_ERROR "the search of the protocol before the edit is still there")
endif()

# A main() that compiles the protocol again, but without its invariants, must not replace them by none.
file(WRITE ${project}/main.cc [[
#include "my_store.h"
#include "stampede/testing/main.h"
int main(int argc, char** argv) { return stampede::Main<MyStore>(argc, argv); }
]])
run(${program} list invariants)
set(before "${output}")
run(${CMAKE_COMMAND} --build ${build} --target my_store)
run(${program} list invariants)
if(NOT output STREQUAL before)
  message(FATAL_ERROR "the invariants were\n${before}and are\n${output}")
endif()

file(READ ${project}/CMakeLists.txt build_file)
foreach(mistake "INVARIANTS=INVARIANTS names no file" "INVARIANT my_store_invariants.h=INVARIANT is no keyword")
  string(REPLACE "=" ";" mistake "${mistake}")
  list(POP_FRONT mistake written said)
  string(REPLACE "INVARIANTS my_store_invariants.h" "${written}" spoiled "${build_file}")
  file(WRITE ${project}/CMakeLists.txt "${spoiled}")
  execute_process(COMMAND ${CMAKE_COMMAND} ${build} OUTPUT_QUIET ERROR_VARIABLE errors)
  if(NOT errors MATCHES "${said}")
    message(FATAL_ERROR "with ${written}: ${errors}")
  endif()
endforeach()
