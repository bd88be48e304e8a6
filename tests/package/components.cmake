# A project may ask for any one library as a component, and link it.
#
# cmake -DLIBRARIES=core,sim,... -DBUILD=<our build>
#       -DCOMPILER=... -P components.cmake
cmake_minimum_required(VERSION 3.25)
include(${CMAKE_CURRENT_LIST_DIR}/common.cmake)
new_folder(components)
file(WRITE ${work}/CMakeLists.txt "cmake_minimum_required(VERSION 3.25)\nproject(components CXX)\n")
string(REPLACE "," ";" libraries ${LIBRARIES})
# Imported targets belong to their folder, so that none helps another.
foreach(library IN LISTS libraries)
  file(APPEND ${work}/CMakeLists.txt "add_subdirectory(${library})\n")
  file(WRITE ${work}/${library}/CMakeLists.txt "
    find_package(stampede REQUIRED COMPONENTS ${library})
    add_executable(link_${library} \"${CMAKE_CURRENT_LIST_DIR}/user/empty.cc\")
    target_link_libraries(link_${library} stampede::${library})\n")
endforeach()
run(${CMAKE_COMMAND} -S ${work} -B ${work}/build -G Ninja -DCMAKE_PREFIX_PATH=${PREFIX}
    -DCMAKE_CXX_COMPILER=${COMPILER})
run(${CMAKE_COMMAND} --build ${work}/build)
