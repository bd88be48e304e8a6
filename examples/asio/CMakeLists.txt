cmake_minimum_required(VERSION 3.25)
project(asio_store LANGUAGES CXX)
find_path(ASIO_INCLUDE_DIR asio.hpp REQUIRED)  # Debian's libasio-dev
include_directories(SYSTEM ${ASIO_INCLUDE_DIR})
set(CMAKE_CXX_STANDARD 20)

# The program as it is shipped. It knows nothing of Stampede.
add_library(store_objects OBJECT store/log.cc store/main.cc store/server.cc)
set_target_properties(store_objects PROPERTIES POSITION_INDEPENDENT_CODE ON)
target_compile_options(store_objects PRIVATE -O2)
option(ASAN "Check the program's use of memory" OFF)
if(ASAN)
  target_compile_options(store_objects PRIVATE -fsanitize=address -g1)
  add_link_options(-fsanitize=address)
endif()
add_executable(store $<TARGET_OBJECTS:store_objects>)

# The same objects, under the simulator.
find_package(stampede REQUIRED)
stampede_add_program(store SOURCES $<TARGET_OBJECTS:store_objects>)
stampede_add_protocol(asio SOURCES driver.cc MAIN main.cc TESTS store_test.cc LIBRARIES store_program)
add_test(NAME Loopback COMMAND ${PROJECT_SOURCE_DIR}/loopback_test.sh $<TARGET_FILE:store>)
