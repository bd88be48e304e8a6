# Stampede as its users get it. Projects outside this tree are built with it, each by its script.
if(NOT STAMPEDE_BUILD_TESTS OR NOT STAMPEDE_INSTALL OR STAMPEDE_SANITIZE)
  return()
endif()
get_property(libraries GLOBAL PROPERTY STAMPEDE_LIBRARIES)
list(JOIN libraries "," libraries)

# package_test(<name> <script> <fixture that it needs> [-D...])
function(package_test name script fixture)
  add_test(NAME package.${name}
    COMMAND ${CMAKE_COMMAND} -DBUILD=${PROJECT_BINARY_DIR} -DSOURCE=${PROJECT_SOURCE_DIR} -DVERSION=${PROJECT_VERSION}
            -DLIBRARIES=${libraries} -DCOMPILER=${CMAKE_CXX_COMPILER} ${ARGN}
            -P ${CMAKE_CURRENT_SOURCE_DIR}/${script}.cmake)
  set_tests_properties(package.${name} PROPERTIES FIXTURES_REQUIRED "${fixture}" LABELS package TIMEOUT 1800)
endfunction()

package_test(Install install "")
set_tests_properties(package.Install PROPERTIES FIXTURES_SETUP installed)
package_test(Headers headers installed)
package_test(PkgConfig pkg_config installed)
package_test(Coverage coverage installed)
package_test(Components components installed)
package_test(FindPackage user_project installed -DBY=find_package)
package_test(AddSubdirectory user_project "" -DBY=add_subdirectory)
package_test(FetchContent user_project "" -DBY=fetch_content)
set_tests_properties(package.FetchContent PROPERTIES DEPENDS package.AddSubdirectory)
foreach(document your-own-protocol groups-and-parts object-store)
  package_test(Document.${document} document installed -DDOCUMENT=${PROJECT_SOURCE_DIR}/docs/${document}.md)
endforeach()

# The README's project is built as a user builds it. All other projects are built together.
package_test(New.replicated-log new_project installed -DKIND=replicated-log -DALONE=ON)
file(GLOB kinds RELATIVE ${PROJECT_SOURCE_DIR}/app/cli/templates ${PROJECT_SOURCE_DIR}/app/cli/templates/*/*.h)
list(TRANSFORM kinds REPLACE "/.*" "")
list(REMOVE_DUPLICATES kinds)
list(REMOVE_ITEM kinds common replicated-log library-c)
foreach(kind IN LISTS kinds)
  package_test(New.${kind} new_project projects -DKIND=${kind})
endforeach()
foreach(language c rust)
  package_test(Library.${language} library installed -DLANGUAGE=${language})
  set_tests_properties(package.Library.${language} PROPERTIES SKIP_REGULAR_EXPRESSION "is skipped")
endforeach()

file(GLOB examples RELATIVE ${PROJECT_SOURCE_DIR}/examples
     ${PROJECT_SOURCE_DIR}/examples/*/CMakeLists.txt ${PROJECT_SOURCE_DIR}/examples/*/*/CMakeLists.txt)
list(TRANSFORM examples REPLACE "/CMakeLists.txt" "")
# Our own build has these two.
list(FILTER examples EXCLUDE REGEX "^(accumulator|cluster)$|/build$")
if(NOT TARGET stampede::posix OR NOT TARGET stampede::node)
  list(REMOVE_ITEM examples asio cluster/hunt sqlite)
endif()
foreach(example IN LISTS examples)
  package_test(Example.${example} example projects -DEXAMPLE=${example})
  set_tests_properties(package.Example.${example} PROPERTIES SKIP_REGULAR_EXPRESSION "is skipped")
endforeach()
# It takes longest, so it starts first.
set_tests_properties(package.Example.shards PROPERTIES COST 200)

list(JOIN kinds "," kinds)
list(JOIN examples "," examples)
package_test(Projects projects installed -DKINDS=${kinds} -DEXAMPLES=${examples})
set_tests_properties(package.Projects PROPERTIES FIXTURES_SETUP projects RUN_SERIAL ON TIMEOUT 3600)
