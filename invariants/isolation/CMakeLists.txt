stampede_library(isolation
  HEADERS checker.h history.h levels.h reader.h internal/graph.h
  SOURCES checker.cc history.cc reader.cc internal/dependencies.cc internal/graph.cc
  DEPENDS stampede::histories absl::flat_hash_map absl::statusor)

stampede_test(isolation_test SOURCES checker_test.cc DEPENDS stampede::isolation)
