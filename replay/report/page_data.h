// Serializes the data of a report's page. page/src/data.ts documents every field.
#ifndef STAMPEDE_REPLAY_REPORT_PAGE_DATA_H_
#define STAMPEDE_REPLAY_REPORT_PAGE_DATA_H_

#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "nlohmann/json_fwd.hpp"
#include "stampede/replay/report/recorded_run.h"

namespace stampede::report {

// `runs` holds at most two runs. `history` and `hunt` are JSON as in data.ts, or `null`.
struct PageContents {
  std::string title;
  std::vector<RecordedRun> runs;
  std::string history = "null";
  std::string hunt = "null";
};

// JSON Lines: the Page object, then one line for each block of step details. They come in
// pieces, because the text of a long run is many times as large as the compressed page.
void WritePageData(const PageContents& contents, absl::FunctionRef<void(std::string_view)> write);

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_PAGE_DATA_H_
