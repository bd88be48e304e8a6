// The totals of a hunt with named tallies, and their JSON form.
#ifndef STAMPEDE_HUNT_RUNS_HUNT_SUMMARY_H_
#define STAMPEDE_HUNT_RUNS_HUNT_SUMMARY_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "nlohmann/json_fwd.hpp"
#include "stampede/hunt/runs/hunt.h"
#include "stampede/replay/driver/protocol_driver.h"

namespace stampede {

struct NamedTally {
  std::string name;
  Tally tally;
  STAMPEDE_FIELDS(NamedTally, name, tally)
};

struct NamedMeasure {
  std::string name;
  MarkMeasure measure;
  STAMPEDE_FIELDS(NamedMeasure, name, measure)
};

// The tallies of RunTotals by name, including those that are zero.
struct NamedTotals {
  std::vector<NamedTally> faults;
  std::vector<NamedTally> marks;
  std::vector<NamedMeasure> measures;    // of the marks that are noted with a number
  std::vector<NamedTally> received;      // by message type
  std::vector<NamedTally> transitions;   // "from -> to", only those that occurred
  std::vector<NamedTally> struck;        // "crash in normal"; has leaders only if a fault hit one
  std::vector<NamedTally> by_role;       // "wipe of cache"
  std::vector<NamedTally> crash_points;  // "Prepare, after a write", only those that occurred
  std::vector<NamedTally> timers;  // "election, set" and "election, ran out", if a replica set it
  STAMPEDE_FIELDS(NamedTotals, faults, marks, measures, received, transitions, struck, by_role,
                  crash_points, timers)
};
NamedTotals NameTotals(const RunTotals& totals, const ProtocolDriver& protocol);
// The change of status whose tally is at `index` in RunTotals::transitions.
std::string TransitionName(const std::vector<std::string_view>& statuses, std::size_t index);
// The pair of fault and status whose tally is at `index` in RunTotals::struck.
std::string StruckName(const std::vector<std::string_view>& statuses, std::size_t index);
// What the tally at `index` in RunTotals::timers counts.
std::string TimerTallyName(const Vocabulary& vocabulary, std::size_t index);
// The pair of fault and role whose tally is at `index` in RunTotals::by_role; empty if that is not
// counted.
std::string RoleFaultName(std::span<const LayoutRole> roles, std::size_t index);
// NamedTotals::struck as a table. The last column may count leaders, whatever their status. The
// table has no rows if the protocol has no statuses.
struct StruckTable {
  struct Row {
    std::string fault;
    std::vector<Tally> tallies;  // by status
  };
  std::vector<std::string> statuses;
  std::vector<Row> rows;
};
StruckTable TableOf(const std::vector<NamedTally>& struck);
nlohmann::ordered_json NamedToJson(const std::vector<NamedTally>& tallies);
nlohmann::ordered_json NamedToJson(const std::vector<NamedMeasure>& measures);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_RUNS_HUNT_SUMMARY_H_
