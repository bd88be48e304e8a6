# The C++ subject of test_failure_matrix.py.
add_executable(beats main.cc)
target_link_libraries(beats PRIVATE stampede_build_flags stampede_test_flags stampede::main stampede::harness)
