// Writes a report as one self-contained HTML file.
#ifndef STAMPEDE_REPLAY_REPORT_PAGE_H_
#define STAMPEDE_REPLAY_REPORT_PAGE_H_

#include <string>
#include <string_view>

#include "stampede/replay/report/page_data.h"

namespace stampede::report {

// The page loads no resources and runs only its own script. The run's texts cannot inject markup:
// they are stored as compressed data, and the script shows them as plain text.
std::string WritePage(const PageContents& contents);

// The template built from page/, with the placeholders @TITLE@ and @DATA@.
std::string_view PageTemplate();

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_PAGE_H_
