# The installed headers are those of API.md and what the compiler reads for them, and no others.
#
# cmake -DLIBRARIES=core,sim,... -DBUILD=<our build> -DSOURCE=<our tree> -DCOMPILER=... -P headers.cmake
cmake_minimum_required(VERSION 3.25)
include(${CMAKE_CURRENT_LIST_DIR}/common.cmake)
new_folder(headers)
set(header_pattern "stampede/[A-Za-z0-9_/]+\\.h")

file(READ ${SOURCE}/docs/API.md text)
string(REGEX MATCHALL ${header_pattern} listed "${text}")
string(REPLACE "," ";" libraries ${LIBRARIES})
foreach(optional node posix)
  if(NOT optional IN_LIST libraries)
    list(FILTER listed EXCLUDE REGEX "^stampede/${optional}/")
  endif()
endforeach()
list(TRANSFORM listed REPLACE ".+" "#include \"\\0\"\n")
file(WRITE ${work}/all.cc ${listed})

# -MG also names the headers that are missing, so other libraries need not be found.
# hosted/library/define_main.h is empty without the macro.
run(${CMAKE_COMMAND} -E chdir ${PREFIX}/include ${COMPILER} -std=c++20 -I. -DSTAMPEDE_MESSAGES -M -MG ${work}/all.cc)
string(REGEX MATCHALL " (\\./)?${header_pattern}" needed "${output}")
string(REGEX MATCHALL ${header_pattern} needed "${needed}")
file(GLOB_RECURSE installed RELATIVE ${PREFIX}/include ${PREFIX}/include/*)

set(missing ${needed})
list(REMOVE_ITEM missing "" ${installed})
set(needless ${installed})
list(REMOVE_ITEM needless "" ${needed})
if(missing OR needless)
  message(FATAL_ERROR "not installed: ${missing}\ninstalled, but neither public nor included: ${needless}")
endif()
