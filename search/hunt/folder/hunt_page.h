// The HTML page of a hunt: its findings, coverage and progress.
#ifndef STAMPEDE_HUNT_FOLDER_HUNT_PAGE_H_
#define STAMPEDE_HUNT_FOLDER_HUNT_PAGE_H_

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/hunt/folder/hunt_state.h"
#include "stampede/hunt/folder/merge.h"
#include "stampede/replay/internal/verdict.h"

namespace stampede {

// The readable lines of progress of the hunt in `folder`.
std::vector<HuntState> ReadProgress(const std::string& folder);

// Returns the page. Links to the groups' pages are relative to `page_folder`, the page's folder.
std::string HuntPage(const HuntSummary& merged, const std::vector<HuntState>& progress,
                     const std::string& title, const std::string& page_folder,
                     const internal::Verdict& verdict = {});

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FOLDER_HUNT_PAGE_H_
