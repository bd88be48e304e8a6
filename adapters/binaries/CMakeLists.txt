# Only the command `stampede` links it. It is no part of the package, so no project of a user compiles it.
if(NOT TARGET stampede_tasks)
  return()
endif()

add_library(stampede_binaries STATIC
  assertions.cc checks.cc client.cc cluster_file.cc cluster_keys.cc driver.cc drivers.cc excuses.cc
  fault_plan.cc interpreters.cc node.cc ready_cluster.cc server.cc)
set_target_properties(stampede_binaries PROPERTIES CXX_EXTENSIONS OFF UNITY_BUILD_MODE GROUP)
target_link_libraries(stampede_binaries PUBLIC stampede_external stampede_tasks PRIVATE absl::time stampede_build_flags)
target_compile_definitions(stampede_binaries INTERFACE STAMPEDE_HAS_BINARIES)
set_source_files_properties(client.cc drivers.cc excuses.cc node.cc ready_cluster.cc server.cc PROPERTIES UNITY_GROUP protocol)
set_source_files_properties(assertions.cc cluster_file.cc cluster_keys.cc fault_plan.cc interpreters.cc
                            PROPERTIES UNITY_GROUP files)
