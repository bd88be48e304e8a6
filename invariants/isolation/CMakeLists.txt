stampede_library(isolation
  HEADERS checker.h history.h levels.h reader.h internal/event_order.h internal/graph.h internal/polygraph.h
    internal/repeated_values.h
  SOURCES checker.cc history.cc reader.cc internal/dependencies.cc internal/event_order.cc internal/graph.cc
    internal/polygraph.cc internal/repeated_values.cc internal/search.cc internal/visibility.cc
  DEPENDS stampede::histories absl::btree absl::flat_hash_map absl::statusor)

stampede_test(isolation_test SOURCES checker_test.cc DEPENDS stampede::isolation)
