stampede_library(testing
  HEADERS
    declared_gtest.h gtest.h hunt.h hunt_options.h internal/test_support.h
  SOURCES
    hunt.cc internal/test_support.cc
  DEPENDS
    stampede::explore stampede::hunt)

stampede_library(main HEADERS main.h declared_main.h check_main.h DEPENDS stampede::cli stampede::replay)

stampede_test(testing_test SOURCES gtest_test.cc one_model_test.cc DEPENDS stampede::testing)
