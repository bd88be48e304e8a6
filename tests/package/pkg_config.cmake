# Builds the user's programs by hand, with the flags that pkg-config names.
#
# cmake -DBUILD=<our build> -DVERSION=... -DCOMPILER=...
#       -P pkg_config.cmake
cmake_minimum_required(VERSION 3.25)
include(${CMAKE_CURRENT_LIST_DIR}/common.cmake)
copy_user_project(pkg_config)
file(GLOB_RECURSE file ${PREFIX}/*/stampede.pc)
cmake_path(GET file PARENT_PATH folder)
set(pkg_config ${CMAKE_COMMAND} -E env PKG_CONFIG_PATH=${folder} pkg-config)

run(${pkg_config} --modversion stampede)
if(NOT output STREQUAL "${VERSION}\n")
  message(FATAL_ERROR "version ${output} instead of ${VERSION}")
endif()
run(${pkg_config} --cflags stampede)
separate_arguments(compile UNIX_COMMAND "${output}")
if(NOT "-ffp-contract=off" IN_LIST compile)
  message(FATAL_ERROR "these flags let the compiler fuse arithmetic: ${output}")
endif()
run(${pkg_config} --libs stampede)
separate_arguments(link UNIX_COMMAND "${output}")

# build(PROGRAM SOURCE...)
macro(build program)
  set(objects "")
  foreach(source ${ARGN})
    list(APPEND objects ${work}/user/${source}.o)
    run(${CMAKE_COMMAND} -E chdir ${work} ${cached} ${COMPILER} -std=c++20 -Wall -Werror -Iuser ${compile}
        -c user/${source} -o user/${source}.o)
  endforeach()
  run(${COMPILER} ${objects} ${link} -o ${work}/${program})
endmacro()

build(world_user main.cc core/time.cc)
run(${work}/world_user)
build(command command.cc)
run(${work}/command hunt abd --runs 20 --seed 1)
