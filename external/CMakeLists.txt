# Only the command `stampede` links it. Its headers are not public.
stampede_library(external
  HEADERS
    checks.h driver.h growing_set.h hello.h json_scanner.h operations.h program.h protocol.h reader.h session.h
    value.h
  SOURCES
    checks.cc client.cc driver.cc growing_set.cc hello.cc json_scanner.cc operations.cc program.cc protocol.cc
    reader.cc replica.cc value.cc
  DEPENDS
    stampede::hunt)

# The command finds the packages below ../share/stampede, in the build folder as when installed.
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/share/stampede)
foreach(language python go)
  file(CREATE_LINK ${PROJECT_SOURCE_DIR}/${language} ${PROJECT_BINARY_DIR}/share/stampede/${language}
       SYMBOLIC)
endforeach()

stampede_test(external_test SOURCES external_test.cc DEPENDS stampede::external)
