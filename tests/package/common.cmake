# run(COMMAND...) or the script fails with what the command said.
function(run)
  execute_process(COMMAND ${ARGV} RESULT_VARIABLE result OUTPUT_VARIABLE output
                  ERROR_VARIABLE output)
  if(NOT result EQUAL 0)
    message(FATAL_ERROR "${ARGV}: ${result}\n${output}")
  endif()
  set(output "${output}" PARENT_SCOPE)
endfunction()

# Each build of ours has a folder outside our tree, the same one each time.
set(outside $ENV{TMPDIR})
if(NOT outside)
  set(outside /tmp)
endif()
string(SHA1 hash ${BUILD})
string(SUBSTRING ${hash} 0 8 hash)
set(outside ${outside}/stampede-package-${hash})
# Where package.Install installs, and where package.Projects builds.
set(PREFIX ${outside}/prefix)
set(projects ${outside}/projects)

set(cached ${CMAKE_CURRENT_LIST_DIR}/cached.sh)
set(ENV{CMAKE_CXX_COMPILER_LAUNCHER} ${cached})
set(ENV{CCACHE_BASEDIR} ${outside})

# Sets `work` to a new folder there.
function(new_folder name)
  set(work ${outside}/${name})
  file(REMOVE_RECURSE ${work})
  file(MAKE_DIRECTORY ${work})
  set(work ${work} PARENT_SCOPE)
endfunction()

# A copy of the user's project in such a folder.
macro(copy_user_project name)
  new_folder(${name})
  file(COPY ${CMAKE_CURRENT_LIST_DIR}/user DESTINATION ${work})
endmacro()
