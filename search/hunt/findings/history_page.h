// Converts a checked history into the data that a report's page shows.
#ifndef STAMPEDE_HUNT_FINDINGS_HISTORY_PAGE_H_
#define STAMPEDE_HUNT_FINDINGS_HISTORY_PAGE_H_

#include <string>

#include "stampede/histories/history_check.h"

namespace stampede {

namespace report {
struct ReportedRun;
}  // namespace report

// The whole page of a recorded history.
std::string HistoryPage(const CheckReport& report);

// The clients' history of a run, as data for the page. If an answer breaks linearizability, the
// data includes the longest order found and the reason why the answer fits nowhere.
std::string HistoryOfRun(const report::ReportedRun& reported);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_FINDINGS_HISTORY_PAGE_H_
