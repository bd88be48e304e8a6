# The page is built from page/ by `make report-page`, and is checked in: a build of ours needs no
# tools of the web.
add_custom_command(
  OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/page_template.cc
  COMMAND ${CMAKE_COMMAND} -DFILE=${CMAKE_CURRENT_SOURCE_DIR}/page.html
          -DHEADER=stampede/replay/report/page.h -DNAMESPACE=stampede::report
          -DFUNCTION=PageTemplate -DOUTPUT=${CMAKE_CURRENT_BINARY_DIR}/page_template.cc
          -P ${PROJECT_SOURCE_DIR}/tools/cmake/EmbedText.cmake
  DEPENDS page.html ${PROJECT_SOURCE_DIR}/tools/cmake/EmbedText.cmake
  VERBATIM)
# For clang-tidy, which needs the source and none of the libraries.
add_custom_target(stampede_page_template DEPENDS ${CMAKE_CURRENT_BINARY_DIR}/page_template.cc)

stampede_library(report
  HEADERS
    causal_past.h facts.h markup.h named_in_text.h operations.h other_formats.h page.h page_data.h
    plain_words.h recorded_run.h report_of_run.h report_recorder.h scenario_in_run.h svg_picture.h
    internal/change_text.h internal/line_chooser.h internal/run_events.h internal/state_differences.h
    internal/text_width.h internal/timeline.h internal/timeline_recorder.h
    internal/timeline_calls.h internal/timeline_rule.h
  SOURCES
    causal_past.cc facts.cc markup.cc named_in_text.cc operations.cc other_formats.cc page.cc
    page_data.cc plain_words.cc report_of_run.cc report_recorder.cc scenario_in_run.cc svg_picture.cc
    ${CMAKE_CURRENT_BINARY_DIR}/page_template.cc
    internal/change_text.cc internal/line_chooser.cc internal/state_differences.cc
    internal/text_width.cc internal/timeline_recorder.cc internal/timeline_rows.cc internal/timeline_rule.cc
    internal/timeline_calls.cc
    internal/timeline_text.cc
  DEPENDS
    stampede::replay)

# The text of a finding has its timeline.
stampede_first_hunt(report INCLUDE "^(causal_past|named_in_text|internal/(change|line|state|timeline))")

stampede_test(report_unit_test SOURCES state_changes_test.cc svg_picture_test.cc timeline_test.cc DEPENDS stampede::report)
