stampede_benchmark(simulation_benchmark
  SOURCES simulation_benchmark.cc
  DEPENDS stampede::hunt stampede::vsr_driver)
stampede_benchmark(linearizability_benchmark
  SOURCES linearizability_benchmark.cc
  DEPENDS stampede::histories)
if(TARGET linearizability_benchmark)
  target_include_directories(linearizability_benchmark PRIVATE ${PROJECT_SOURCE_DIR})
  target_compile_definitions(linearizability_benchmark
    PRIVATE STAMPEDE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
endif()
stampede_benchmark(witness_benchmark
  SOURCES witness_benchmark.cc
  DEPENDS stampede::invariants stampede::kv)
add_subdirectory(stateright)
