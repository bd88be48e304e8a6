# Finds every library that the build uses, and names all missing ones in one message.

list(APPEND CMAKE_MODULE_PATH ${CMAKE_CURRENT_LIST_DIR})

# Finds a package, unless an enclosing project has brought it. Adds `description` to `list` if it is missing.
macro(stampede_dependency list package target description)
  if(NOT TARGET ${target})
    find_package(${package} QUIET ${ARGN})
  endif()
  if(NOT TARGET ${target})
    list(APPEND ${list} "${description}")
  endif()
endmacro()

# conda's compilers have their own C library, which does not mix with the system's headers.
if(PROJECT_IS_TOP_LEVEL AND CMAKE_CXX_IMPLICIT_INCLUDE_DIRECTORIES MATCHES "-conda-linux-gnu")
  list(APPEND CMAKE_IGNORE_PREFIX_PATH / /usr /usr/local)
endif()

set(missing "")
if((CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 12) OR
   (CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 14))
  message(WARNING "Stampede needs gcc 12 or clang 14 or later, and ${CMAKE_CXX_COMPILER} is "
                  "${CMAKE_CXX_COMPILER_VERSION}. Set CXX to a newer compiler, and remove the build directory.")
endif()
stampede_dependency(missing Threads Threads::Threads "POSIX threads")
stampede_dependency(missing absl absl::status "Abseil (libabsl-dev)")
stampede_dependency(missing nlohmann_json nlohmann_json::nlohmann_json "nlohmann/json (nlohmann-json3-dev)")
stampede_dependency(missing spdlog spdlog::spdlog "spdlog (libspdlog-dev)")
stampede_dependency(missing CLI11 CLI11::CLI11 "CLI11 (libcli11-dev)")
stampede_dependency(missing ZLIB ZLIB::ZLIB "zlib (zlib1g-dev)")
stampede_dependency(missing zstd zstd::libzstd_shared "Zstandard (libzstd-dev)")
stampede_dependency(missing libedit libedit::edit "libedit (libedit-dev)")

set(missing_for_TESTS "")
if(STAMPEDE_BUILD_TESTS)
  stampede_dependency(missing_for_TESTS GTest GTest::gmock "GoogleTest and GoogleMock, for tests (libgmock-dev)")
endif()
set(missing_for_BENCHMARKS "")
if(STAMPEDE_BUILD_BENCHMARKS)
  stampede_dependency(missing_for_BENCHMARKS benchmark benchmark::benchmark
                      "Google Benchmark, for benchmarks (libbenchmark-dev)")
endif()
# AUTO keeps the tests configured where it can: Ninja forgets the objects of a target that was switched off.
foreach(part TESTS BENCHMARKS)
  if(missing_for_${part} AND STAMPEDE_BUILD_${part} STREQUAL "AUTO")
    set(STAMPEDE_BUILD_${part} OFF)
  else()
    list(APPEND missing ${missing_for_${part}})
  endif()
endforeach()

set(left_out "")
if(STAMPEDE_BUILD_TESTS)
  find_path(VALIJSON_INCLUDE_DIR valijson/schema.hpp)
  if(NOT VALIJSON_INCLUDE_DIR)
    list(APPEND left_out "the tests of the scenario schema: they need valijson (libvalijson-dev)")
  endif()
endif()
find_path(STAMPEDE_ASIO_INCLUDE_DIR asio/io_context.hpp)
if(NOT STAMPEDE_ASIO_INCLUDE_DIR)
  list(APPEND left_out "real servers (stampede::node): they need asio (libasio-dev)")
endif()
find_package(Boost QUIET CONFIG COMPONENTS context)
set(STAMPEDE_HAS_KERNEL ON)
if(NOT TARGET Boost::context OR NOT CMAKE_SYSTEM_PROCESSOR MATCHES "^(x86_64|aarch64)$")
  set(STAMPEDE_HAS_KERNEL OFF)
  list(APPEND left_out
       "unmodified C sources (stampede::posix): they need Boost.Context (libboost-context-dev) on x86-64 or ARM64")
endif()
find_library(STAMPEDE_ZYDIS Zydis)
find_library(STAMPEDE_DW dw)
find_library(STAMPEDE_ELF elf)
set(STAMPEDE_HAS_BINARIES ON)
if(NOT (STAMPEDE_HAS_KERNEL AND STAMPEDE_ZYDIS AND STAMPEDE_DW AND STAMPEDE_ELF AND
        CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64"))
  set(STAMPEDE_HAS_BINARIES OFF)
  list(APPEND left_out
       "binaries (--cluster, --maelstrom): they need x86-64, Boost.Context, Zydis (libzydis-dev) and elfutils (libdw-dev)")
endif()

if(left_out)
  list(JOIN left_out "\n  " left_out)
  set(level STATUS)
  if(PROJECT_IS_TOP_LEVEL)
    set(level NOTICE)
  endif()
  message(${level} "These optional features of Stampede are left out:\n  ${left_out}")
endif()
if(missing)
  list(JOIN missing "\n  " missing)
  message(FATAL_ERROR "Stampede needs these libraries (Debian's package names are in parentheses):\n  ${missing}\n"
                      "Install them, or use environment.yml, which needs no root: see docs/installing.md.")
endif()
