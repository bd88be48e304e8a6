# stampede_add_program(<name> SOURCES ... [LIBRARIES ...])
#
# Makes <name>_program of the unchanged sources of a server: a shared object for stampede::Posix (posix/posix.h).
# Link it to the protocol, where STAMPEDE_DECLARE_PROGRAM(<name>) declares its main function. Static LIBRARIES must be
# position-independent.
function(stampede_add_program name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LIBRARIES" ${ARGN})
  if(ARG_UNPARSED_ARGUMENTS OR NOT ARG_SOURCES OR NOT name MATCHES "^[A-Za-z_][A-Za-z0-9_]*$")
    message(FATAL_ERROR "stampede_add_program(<name> SOURCES ... [LIBRARIES ...]), where the name is an identifier of C")
  endif()
  if(NOT TARGET stampede::posix)
    message(FATAL_ERROR "This Stampede has no stampede::posix. Install Boost.Context (Debian's libboost-context-dev), "
                        "and build Stampede again.")
  endif()
  set(scripts ${CMAKE_CURRENT_BINARY_DIR}/${name}_program)
  # Each simulated process runs the constructors and the destructors. Those with a priority below 100 are a sanitizer's,
  # and stay: posix/internal/loader.h. gcc writes a priority with five digits, and clang with as few as it can.
  file(CONFIGURE OUTPUT ${scripts}.ld CONTENT [[
SECTIONS {
  .stampede_constructors : ALIGN(8) {
    stampede_constructors_begin = .;
    KEEP(*(SORT_BY_INIT_PRIORITY(.init_array.[1-9]??*) SORT_BY_INIT_PRIORITY(.init_array.0[1-9]???)
           SORT_BY_INIT_PRIORITY(.init_array.00[1-9]??) SORT_BY_INIT_PRIORITY(.ctors.*)))
    KEEP(*(.init_array EXCLUDE_FILE(*crtbegin*.o *crtend*.o) .ctors))
    stampede_constructors_end = .;
    stampede_destructors_begin = .;
    KEEP(*(SORT_BY_INIT_PRIORITY(.fini_array.[1-9]??*) SORT_BY_INIT_PRIORITY(.fini_array.0[1-9]???)
           SORT_BY_INIT_PRIORITY(.fini_array.00[1-9]??) SORT_BY_INIT_PRIORITY(.dtors.*)))
    KEEP(*(EXCLUDE_FILE(*crtbegin*.o) .fini_array EXCLUDE_FILE(*crtbegin*.o *crtend*.o) .dtors))
    stampede_destructors_end = .;
  }
}
INSERT AFTER .data;
]])
  # No variable of the program may be shared with the hunt, not even that of an inline function.
  file(CONFIGURE OUTPUT ${scripts}.exports @ONLY
    CONTENT "{ global: stampede_main_@name@; stampede_constructors_*; stampede_destructors_*; local: *; };\n")

  add_library(${name}_program SHARED ${ARG_SOURCES})
  target_link_libraries(${name}_program PRIVATE ${ARG_LIBRARIES} INTERFACE stampede::posix)
  stampede_optimization(optimization)
  target_compile_options(${name}_program PRIVATE ${optimization} -fno-semantic-interposition -ftls-model=initial-exec)
  # The padding of a struct on the stack would hold what an earlier run has left there, and reach files and peers.
  target_compile_options(${name}_program PRIVATE $<$<COMPILE_LANGUAGE:C,CXX>:-ftrivial-auto-var-init=pattern>)
  target_link_options(${name}_program PRIVATE -fuse-ld=bfd LINKER:-T,${scripts}.ld LINKER:--version-script=${scripts}.exports
    LINKER:--defsym=stampede_main_${name}=main LINKER:-z,now LINKER:-z,relro LINKER:--as-needed)
  set_property(TARGET ${name}_program APPEND PROPERTY LINK_DEPENDS ${scripts}.ld ${scripts}.exports)
endfunction()
