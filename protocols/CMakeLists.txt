# One driver for each protocol that we ship. Each is a library of its own and is compiled once, in
# three files: what makes runs, what searches all schedules, and all else.
stampede_library(vsr_driver
  HEADERS vsr_driver.h vsr_runs.h
  SOURCES vsr_driver.cc vsr_explorer.cc vsr_runs.cc
  DEPENDS stampede::explore stampede::vsr_invariants)
stampede_library(abd_driver
  HEADERS abd_driver.h abd_runs.h
  SOURCES abd_driver.cc abd_explorer.cc abd_runs.cc
  DEPENDS stampede::explore stampede::abd_invariants)
stampede_library(raft_driver
  HEADERS raft_driver.h raft_runs.h
  SOURCES raft_driver.cc raft_explorer.cc raft_runs.cc
  DEPENDS stampede::explore stampede::raft_invariants)
# JSON and text run for moments. A unity build joins the other two, which share the invariants.
set_source_files_properties(vsr_driver.cc abd_driver.cc raft_driver.cc
                            PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O1>)
stampede_library(shipped_protocols
  HEADERS shipped.h
  SOURCES shipped.cc
  DEPENDS stampede::vsr_driver stampede::abd_driver stampede::raft_driver)
