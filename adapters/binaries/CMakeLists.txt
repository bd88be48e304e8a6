# Only the command `stampede` links it. It is no part of the package, so no project of a user compiles it.
if(NOT TARGET stampede::kernel OR NOT CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
  return()
endif()

# These two run in the processes of programs, without a C library and without our flags. embedded.cc holds their bytes.
set(bare -std=c++20 -O2 -Wall -Wextra -I${STAMPEDE_INCLUDE_DIR} -fno-builtin -nostdlib -fno-exceptions
    -fno-stack-protector -fcf-protection=none -fno-asynchronous-unwind-tables -mgeneral-regs-only -fpie -s)
set(stub ${CMAKE_CURRENT_SOURCE_DIR}/stub)
add_custom_command(OUTPUT stub vdso
  COMMAND ${CMAKE_CXX_COMPILER} ${bare} -static -Wl,-Ttext-segment=0x500000000000,--no-relax ${stub}/stub.cc -o stub
  COMMAND ${CMAKE_CXX_COMPILER} ${bare} -shared -Wl,-T,${stub}/vdso.ld,--hash-style=both,-soname=linux-vdso.so.1
          ${stub}/vdso.cc -o vdso
  DEPENDS stub/stub.cc stub/vdso.cc stub/vdso.ld stub/channel.h
  VERBATIM)
add_custom_target(stampede_stub DEPENDS ${CMAKE_CURRENT_BINARY_DIR}/stub ${CMAKE_CURRENT_BINARY_DIR}/vdso)

add_library(stampede_binaries STATIC
  cluster_file.cc elf_file.cc embedded.cc guest.cc host_files.cc machine.cc marshal.cc mirrors.cc record_locks.cc
  signals.cc start.cc
  calls/file_calls.cc calls/signal_calls.cc calls/task_calls.cc calls/wait_calls.cc
  client.cc driver.cc node.cc)
set_target_properties(stampede_binaries PROPERTIES CXX_EXTENSIONS OFF UNITY_BUILD_MODE GROUP)
add_dependencies(stampede_binaries stampede_stub)
target_link_libraries(stampede_binaries PUBLIC stampede::hunt
                      PRIVATE stampede::kernel stampede_external stampede_build_flags)
target_compile_definitions(stampede_binaries INTERFACE STAMPEDE_HAS_BINARIES)
set_source_files_properties(embedded.cc PROPERTIES
  COMPILE_DEFINITIONS "STAMPEDE_STUB_FOLDER=\"${CMAKE_CURRENT_BINARY_DIR}\""
  OBJECT_DEPENDS "${CMAKE_CURRENT_BINARY_DIR}/stub;${CMAKE_CURRENT_BINARY_DIR}/vdso")
set_source_files_properties(
  elf_file.cc guest.cc host_files.cc machine.cc marshal.cc mirrors.cc record_locks.cc
  signals.cc start.cc
  calls/file_calls.cc calls/signal_calls.cc calls/task_calls.cc calls/wait_calls.cc PROPERTIES UNITY_GROUP machine)
set_source_files_properties(client.cc cluster_file.cc node.cc PROPERTIES UNITY_GROUP protocol)
