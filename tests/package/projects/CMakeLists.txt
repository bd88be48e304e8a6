# The projects in FOLDERS as one. See ../projects.cmake.
cmake_minimum_required(VERSION 3.25)
project(projects LANGUAGES C CXX)
find_package(stampede REQUIRED)
enable_testing()
# A precompiled header fits only sources with its flags, so all get those of stampede_add_protocol.
add_compile_options($<$<STREQUAL:${CMAKE_SYSTEM_PROCESSOR},x86_64>:-mpopcnt>
                    $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=800000>)

file(WRITE ${PROJECT_BINARY_DIR}/headers.cc "")
add_library(headers OBJECT ${PROJECT_BINARY_DIR}/headers.cc)
target_link_libraries(headers PRIVATE stampede::replay)
stampede_precompile_protocol_headers(headers)

string(REPLACE "," ";" folders ${FOLDERS})
foreach(folder IN LISTS folders)
  add_subdirectory(${folder})
  # ccache makes __FILE__ relative to the top of the build, so a test finds its scenarios by its working folder.
  file(CREATE_LINK ${PROJECT_SOURCE_DIR}/${folder}/scenarios ${PROJECT_BINARY_DIR}/${folder}/scenarios SYMBOLIC)
  get_directory_property(targets DIRECTORY ${folder} BUILDSYSTEM_TARGETS)
  list(FILTER targets INCLUDE REGEX "_(protocol|test|explore)$")
  foreach(target IN LISTS targets)
    set_property(TARGET ${target} PROPERTY PRECOMPILE_HEADERS)
    target_precompile_headers(${target} REUSE_FROM headers)
  endforeach()
endforeach()

# A main() that compiles the protocol again, but without its invariants.
file(WRITE ${PROJECT_SOURCE_DIR}/My-gossip/again.cc [[
#include "my_gossip.h"
#include "stampede/testing/main.h"
int main(int argc, char** argv) { return stampede::Main<MyGossip>(argc, argv); }
]])
add_executable(my_gossip_again My-gossip/again.cc)
target_link_libraries(my_gossip_again PRIVATE my_gossip_protocol stampede::main)
target_precompile_headers(my_gossip_again REUSE_FROM headers)

add_custom_target(on_request)
add_dependencies(on_request my_request_reply_explore)
if(TARGET my_raft_server)
  add_dependencies(on_request my_raft_server)
endif()
