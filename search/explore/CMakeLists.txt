stampede_library(explore
  HEADERS
    explore.h explorer.h internal/memories.h internal/nodes.h internal/schedule.h internal/search.h
    internal/limits.h internal/networks.h internal/progress_check.h internal/tables.h
    internal/checkpoint.h internal/death.h internal/evidence.h internal/spill.h internal/transitions.h
    internal/bounds.h internal/budgets.h internal/node_stepper.h internal/probe.h internal/typed_nodes.h
    internal/part_memories.h internal/timer_set.h new_explorer.h typed_explorer.h
  SOURCES
    internal/checkpoint.cc internal/death.cc explore.cc internal/limits.cc internal/networks.cc internal/progress_check.cc internal/schedule.cc internal/search.cc
    internal/set_search.cc internal/spill.cc internal/transitions.cc internal/bounds.cc internal/budgets.cc
    internal/report_text.cc
  DEPENDS
    absl::str_format stampede::replay Threads::Threads)

stampede_test(networks_test SOURCES networks_test.cc DEPENDS stampede::explore)
