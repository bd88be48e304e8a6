// What `stampede check` says about the isolation of a history: as text, as JSON and as a page.
#ifndef STAMPEDE_CLI_INTERNAL_CHECK_ISOLATION_REPORT_H_
#define STAMPEDE_CLI_INTERNAL_CHECK_ISOLATION_REPORT_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "stampede/isolation/checker.h"
#include "stampede/isolation/reader.h"

namespace stampede {

// Unknown if the search gave up before it found an order or an anomaly.
isolation::Verdict VerdictOf(const isolation::Report& found, isolation::Level level);

// The end of the line with the verdict: ", 3 reads skipped", or "".
std::string ShowSkippedReads(std::uint64_t reads);

struct IsolationReport {
  isolation::Verdict verdict() const {
    return has_own_reason ? isolation::Verdict::kUnknown : VerdictOf(found, level);
  }
  // The verdict stands between `color` and `plain`. With `brief`, a clean history takes one line.
  std::string Text(std::string_view color, std::string_view plain, bool brief) const;
  std::string Json() const;
  std::string Page() const;

  std::string file;
  const isolation::Recorded& recorded;
  isolation::Report found;
  isolation::Level level;
  bool verdict_only = false;
  bool has_own_reason = false;  // a warning says why there is no verdict
};

}  // namespace stampede

#endif  // STAMPEDE_CLI_INTERNAL_CHECK_ISOLATION_REPORT_H_
