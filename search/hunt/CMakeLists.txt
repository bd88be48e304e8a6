# The profiles that come with Stampede, as text in the library.
set(STAMPEDE_PROFILES chaos flaky-disk lan wan)
set(profile_texts "")
foreach(profile ${STAMPEDE_PROFILES})
  set(file ${CMAKE_CURRENT_SOURCE_DIR}/profiles/${profile}.json)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${file})
  file(READ ${file} text)
  string(APPEND profile_texts "    {\"${profile}\", R\"json(${text})json\"},\n")
endforeach()
configure_file(runs/shipped_profiles.cc.in ${CMAKE_CURRENT_BINARY_DIR}/shipped_profiles.cc @ONLY)

stampede_library(hunt
  HEADERS
    finding_groups.h baseline/baseline_hunt.h baseline/build_pair.h baseline/build_process.h baseline/checkouts.h
    baseline/comparison.h baseline/failure_rates.h baseline/old_failures.h files/figures.h files/files.h
    files/folder_lock.h files/json_text.h files/junit.h files/output_file.h files/report_folder.h files/text_style.h
    findings/assumptions.h findings/explain_run.h findings/finding_page.h findings/finding_report.h
    findings/history_page.h findings/ineffective_steps.h findings/last_events.h findings/overview.h
    findings/scenario_files.h findings/shrink_within.h findings/without_defect.h folder/corpus.h
    folder/hunt_description.h folder/hunt_folder.h folder/hunt_page.h folder/hunt_recorder.h folder/hunt_records.h
    folder/hunt_state.h folder/merge.h folder/protocol_outline.h folder/resume.h folder/summary.h folder/upgrade.h
    internal/evidence.h internal/sabotage_audit.h internal/summary_formats.h runs/demands.h runs/determinism.h
    runs/hunt.h runs/hunt_job.h runs/hunt_summary.h runs/idle_choices.h runs/process_hunt.h runs/profiles.h
    runs/run_ranges.h runs/second_opinion.h runs/second_process.h scoreboard/scoreboard.h
    scoreboard/scoreboard_comparison.h scoreboard/scoreboard_file.h scoreboard/scoreboard_hunts.h
  SOURCES
    finding_groups.cc baseline/baseline_hunt.cc baseline/build_pair.cc baseline/build_process.cc baseline/checkouts.cc
    baseline/comparison.cc baseline/failure_rates.cc baseline/old_failures.cc files/figures.cc files/files.cc
    files/folder_lock.cc files/junit.cc files/output_file.cc files/report_folder.cc findings/assumptions.cc
    findings/explain_run.cc findings/finding_page.cc findings/finding_report.cc findings/finding_text.cc
    findings/history_page.cc findings/ineffective_steps.cc findings/overview.cc findings/report_finding.cc
    findings/scenario_files.cc findings/shrink_within.cc findings/without_defect.cc folder/corpus.cc
    folder/hunt_description.cc folder/hunt_folder.cc folder/hunt_page.cc folder/hunt_recorder.cc
    folder/hunt_records.cc folder/hunt_state.cc folder/merge.cc folder/protocol_outline.cc folder/resume.cc
    folder/summary.cc folder/upgrade.cc internal/evidence.cc internal/sabotage_audit.cc internal/summary_formats.cc
    runs/demands.cc runs/determinism.cc runs/hunt.cc runs/hunt_job.cc runs/hunt_summary.cc runs/idle_choices.cc
    runs/process_hunt.cc runs/profiles.cc runs/run_ranges.cc runs/second_opinion.cc runs/second_process.cc
    scoreboard/scoreboard.cc scoreboard/scoreboard_hunts.cc ${CMAKE_CURRENT_BINARY_DIR}/shipped_profiles.cc
  DEPENDS
    stampede::histories stampede::report Threads::Threads
  PRIVATE_DEPENDS
    absl::hash absl::time)

stampede_first_hunt(hunt EXCLUDE "^(baseline/|scoreboard/|folder/(merge|resume))|_page[.]cc$")

stampede_test(hunt_test
  SOURCES
    ../../replay/compression_test.cc baseline/failure_rates_test.cc findings/overview_test.cc folder/upgrade_test.cc
    runs/hunt_test.cc runs/profiles_test.cc runs/run_ranges_test.cc scoreboard/scoreboard_hunts_test.cc
    scoreboard/scoreboard_test.cc DEPENDS stampede::hunt
  LONG_CASES
    ScoreboardFile.OfTooManyHuntsIsRefused)
