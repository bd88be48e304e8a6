# Builds examples and new projects outside our tree against an installed Stampede, all as one project: hardly optimized,
# and with one precompiled header. Each by itself would take twice as long.
#
# cmake -DEXAMPLES=chain,... -DKINDS=gossip,... -DBUILD=<our build> -DSOURCE=<our tree> -DCOMPILER=... -P projects.cmake
cmake_minimum_required(VERSION 3.25)
include(${CMAKE_CURRENT_LIST_DIR}/common.cmake)
new_folder(projects)
file(COPY ${CMAKE_CURRENT_LIST_DIR}/projects/ DESTINATION ${work})
file(COPY ${SOURCE}/examples DESTINATION ${work} PATTERN build EXCLUDE)
string(REPLACE "," ";" folders ${EXAMPLES})
list(TRANSFORM folders PREPEND examples/)
string(REPLACE "," ";" kinds ${KINDS})
foreach(kind IN LISTS kinds)
  run(${CMAKE_COMMAND} -E chdir ${work} ${PREFIX}/bin/stampede new My-${kind} --protocol ${kind})
  list(APPEND folders My-${kind})
endforeach()
list(JOIN folders "," folders)

run(${CMAKE_COMMAND} -S ${work} -B ${work}/build -G Ninja -DCMAKE_PREFIX_PATH=${PREFIX} -DFOLDERS=${folders}
    -DCMAKE_BUILD_TYPE=None -DCMAKE_CXX_COMPILER=${COMPILER} "-DCMAKE_CXX_FLAGS=-Og -Wall -Wextra -Werror")
cmake_host_system_information(RESULT cores QUERY NUMBER_OF_LOGICAL_CORES)
run(${CMAKE_COMMAND} --build ${work}/build -j ${cores} --target all on_request)
