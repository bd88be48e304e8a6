stampede_library(explore
  HEADERS
    explore.h explorer.h internal/memories.h internal/nodes.h internal/schedule.h internal/search.h
    internal/limits.h internal/networks.h internal/progress_check.h internal/tables.h
    internal/checkpoint.h internal/spill.h internal/transitions.h typed_explorer.h
  SOURCES
    checkpoint.cc explore.cc limits.cc networks.cc progress_check.cc schedule.cc search.cc
    set_search.cc spill.cc transitions.cc
  DEPENDS
    stampede::replay Threads::Threads)

stampede_test(networks_test SOURCES networks_test.cc DEPENDS stampede::explore)
