stampede_library(kv PIC
  HEADERS accumulator.h operation.h store.h
  SOURCES accumulator.cc operation.cc store.cc
  DEPENDS stampede::core)

stampede_test(kv_test SOURCES service_test.cc DEPENDS stampede::kv)
