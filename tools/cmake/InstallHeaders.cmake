# Installs the headers that docs/API.md lists, and all that they include. `cmake --install` runs it with:
#
#   STAMPEDE_ROOMS               the modules that were built. One whose optional dependency is missing is not among them
#   STAMPEDE_HEADER_DESTINATION  the folder that receives stampede/
cmake_policy(VERSION 3.25)

function(stampede_public_headers tree result)
  set(header_pattern "stampede/[A-Za-z0-9_/]+\\.h")
  file(READ ${tree}/docs/API.md text)
  string(REGEX MATCHALL ${header_pattern} pending "${text}")
  list(JOIN STAMPEDE_ROOMS "|" rooms)
  list(FILTER pending INCLUDE REGEX "^stampede/(${rooms})/")
  set(headers "")
  while(pending)
    list(POP_BACK pending header)
    if(NOT header IN_LIST headers)
      list(APPEND headers ${header})
      file(READ ${tree}/include/${header} text)
      string(REGEX MATCHALL "\n *# *include *[\"<]${header_pattern}" directives "${text}")
      string(REGEX MATCHALL ${header_pattern} included "${directives}")
      list(APPEND pending ${included})
    endif()
  endwhile()
  list(SORT headers)
  set(${result} ${headers} PARENT_SCOPE)
endfunction()

cmake_path(SET stampede_tree NORMALIZE ${CMAKE_CURRENT_LIST_DIR}/../..)
stampede_public_headers(${stampede_tree} stampede_headers)
# Not in a function: file(INSTALL) collects install_manifest.txt in a variable of its scope.
foreach(stampede_header IN LISTS stampede_headers)
  cmake_path(GET stampede_header PARENT_PATH stampede_folder)
  file(INSTALL ${stampede_tree}/include/${stampede_header} DESTINATION ${STAMPEDE_HEADER_DESTINATION}/${stampede_folder})
endforeach()
