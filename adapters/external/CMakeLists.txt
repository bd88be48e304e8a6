# Only the command `stampede` links it. It is no part of the package, so no project of a user compiles it.
add_library(stampede_external STATIC
  checks.cc client.cc driver.cc hello.cc own_invariants.cc own_operations.cc program.cc
  protocol.cc reader.cc replica.cc term_check.cc value.cc whole_run.cc)
set_target_properties(stampede_external PROPERTIES CXX_EXTENSIONS OFF)
target_link_libraries(stampede_external PUBLIC stampede::harness stampede::hunt
                      PRIVATE stampede_build_flags)

# The command finds the packages below ../share/stampede, in the build folder as when installed.
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/share/stampede)
foreach(language python go)
  file(CREATE_LINK ${PROJECT_SOURCE_DIR}/${language} ${PROJECT_BINARY_DIR}/share/stampede/${language}
       SYMBOLIC)
endforeach()
file(CREATE_LINK ${PROJECT_SOURCE_DIR}/adapters/hosted/library/rust ${PROJECT_BINARY_DIR}/share/stampede/rust SYMBOLIC)

stampede_test(external_test LONG SOURCES external_test.cc DEPENDS stampede_external)
