// How quickly hunts find the planted defects of a protocol.
#ifndef STAMPEDE_HUNT_SCOREBOARD_SCOREBOARD_H_
#define STAMPEDE_HUNT_SCOREBOARD_SCOREBOARD_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/replay/process/machine.h"

namespace stampede {

// One hunt for one defect, until its first violation or until the cap.
struct HuntSample {
  std::uint64_t hunt_seed = 0;
  std::string invariant;       // the violated invariant; empty: not found
  std::uint64_t run_seed = 0;  // of the run that violated it
  std::uint64_t runs = 0;      // runs made, including that run
  std::uint64_t events = 0;    // in these runs
  // Processor time of the process that made the runs, from its start. If a step ended the process,
  // includes the time to repeat that run alone.
  std::uint64_t cpu_microseconds = 0;
  STAMPEDE_FIELDS(HuntSample, hunt_seed, invariant, run_seed, runs, events, cpu_microseconds)

  bool found() const { return !invariant.empty(); }
};

struct DefectHunts {
  std::string defect;
  std::vector<HuntSample> hunts;  // by number; fewer than planned after an interrupt
  STAMPEDE_FIELDS(DefectHunts, defect, hunts)
};

// All measurements, and the conditions under which they were made.
struct Scoreboard {
  std::string protocol;
  std::string stampede;  // Stampede's version
  BuildInfo build;
  MachineInfo machine;
  std::string options;        // the runs' command-line options; empty: the defaults
  std::uint64_t seed = 0;     // every hunt seed is derived from this seed
  std::uint64_t repeats = 0;  // hunts that were planned for each defect
  std::uint64_t cap = 0;      // a hunt starts no run after so many events
  bool interrupted = false;
  std::vector<DefectHunts> defects;
  STAMPEDE_FIELDS(Scoreboard, protocol, stampede, build, machine, options, seed, repeats, cap,
                  interrupted, defects)
};

// Limits a scoreboard, so that a saved one can be read and compared in little time and memory.
inline constexpr std::size_t kMostScoreboardHunts = 100'000;

// The hunt seed of hunt `number` (from 0). It is the same for every defect.
std::uint64_t ScoreboardHuntSeed(std::uint64_t seed, std::uint64_t number);

// --- Statistics ----------------------------------------------------------------------------------

// The cost of a hunt until it found the defect. If it did not, `value` is only a lower bound.
struct Measured {
  std::uint64_t value = 0;
  bool at_least = false;
  STAMPEDE_FIELDS(Measured, value, at_least)
};

enum class Measure : std::uint8_t { kRuns, kEvents, kProcessorTime };
inline constexpr std::size_t kMeasures = 3;

Measured MeasuredIn(const HuntSample& hunt, Measure measure);
std::vector<Measured> MeasuredIn(const std::vector<HuntSample>& hunts, Measure measure);

// A quantile is the smallest measured value that at least this share of the hunts do not exceed
// (the inverse of the empirical distribution function). For 1, 2, 3, 4, the median is 2 and the
// quartiles are 1 and 3. Quantiles are not interpolated, so each is the cost of a real hunt. Hunts
// that did not find the defect sort after all that did.
struct Quartiles {
  Measured lower;
  Measured median;
  Measured upper;
  STAMPEDE_FIELDS(Quartiles, lower, median, upper)
};

// REQUIRES: `values` is not empty. MedianOf may reorder them.
Measured MedianOf(std::vector<Measured>& values);
Quartiles QuartilesOf(std::vector<Measured> values);

struct InvariantCount {
  std::string invariant;
  std::uint64_t hunts = 0;
  STAMPEDE_FIELDS(InvariantCount, invariant, hunts)
};

struct DefectSummary {
  std::string defect;
  std::uint64_t hunts = 0;
  std::uint64_t found = 0;
  std::vector<InvariantCount> found_by;  // the most frequent first
  // Nullopt if no hunt was made.
  std::optional<Quartiles> runs;
  std::optional<Quartiles> events;
  std::optional<Quartiles> cpu_microseconds;
  STAMPEDE_FIELDS(DefectSummary, defect, hunts, found, found_by, runs, events, cpu_microseconds)
};

DefectSummary SummaryOf(const DefectHunts& defect);

}  // namespace stampede

#endif  // STAMPEDE_HUNT_SCOREBOARD_SCOREBOARD_H_
