#include "stampede/hunt/scoreboard/scoreboard.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include "stampede/core/keyed_random.h"
#include "stampede/core/text/json.h"
#include "stampede/hunt/scoreboard/scoreboard_comparison.h"
#include "stampede/hunt/scoreboard/scoreboard_file.h"

namespace stampede {
namespace {

bool Precedes(const Measured& a, const Measured& b) {
  return a.at_least != b.at_least ? b.at_least : a.value < b.value;
}

// The index of the quantile `quarters` / 4 in a sorted list.
std::size_t PlaceOf(std::size_t quarters, std::size_t size) {
  return (size * quarters + 3) / 4 - 1;
}

}  // namespace

std::uint64_t ScoreboardHuntSeed(std::uint64_t seed, std::uint64_t number) {
  return Draw(SubKey(seed, "scoreboard hunt"), number);
}

Measured MeasuredIn(const HuntSample& hunt, Measure measure) {
  switch (measure) {
    case Measure::kRuns: return {hunt.runs, !hunt.found()};
    case Measure::kEvents: return {hunt.events, !hunt.found()};
    case Measure::kProcessorTime: return {hunt.cpu_microseconds, !hunt.found()};
  }
  return {};
}

std::vector<Measured> MeasuredIn(const std::vector<HuntSample>& hunts, Measure measure) {
  std::vector<Measured> values;
  values.reserve(hunts.size());
  for (const HuntSample& hunt : hunts) values.push_back(MeasuredIn(hunt, measure));
  return values;
}

Measured MedianOf(std::vector<Measured>& values) {
  const auto median = values.begin() + static_cast<std::ptrdiff_t>(PlaceOf(2, values.size()));
  std::nth_element(values.begin(), median, values.end(), Precedes);
  return *median;
}

Quartiles QuartilesOf(std::vector<Measured> values) {
  std::sort(values.begin(), values.end(), Precedes);
  const auto quantile = [&values](std::size_t quarters) {
    return values[PlaceOf(quarters, values.size())];
  };
  return {quantile(1), quantile(2), quantile(3)};
}

DefectSummary SummaryOf(const DefectHunts& defect) {
  DefectSummary summary;
  summary.defect = defect.defect;
  summary.hunts = defect.hunts.size();
  std::map<std::string, std::uint64_t> counts;
  for (const HuntSample& hunt : defect.hunts) {
    if (!hunt.found()) continue;
    ++summary.found;
    ++counts[hunt.invariant];
  }
  for (const auto& [invariant, hunts] : counts) summary.found_by.push_back({invariant, hunts});
  std::stable_sort(
      summary.found_by.begin(), summary.found_by.end(),
      [](const InvariantCount& a, const InvariantCount& b) { return a.hunts > b.hunts; });
  if (defect.hunts.empty()) return summary;
  summary.runs = QuartilesOf(MeasuredIn(defect.hunts, Measure::kRuns));
  summary.events = QuartilesOf(MeasuredIn(defect.hunts, Measure::kEvents));
  summary.cpu_microseconds = QuartilesOf(MeasuredIn(defect.hunts, Measure::kProcessorTime));
  return summary;
}

// --- Comparison ----------------------------------------------------------------------------------

namespace {

constexpr std::array<Measure, kMeasures> kAllMeasures = {Measure::kRuns, Measure::kEvents,
                                                         Measure::kProcessorTime};

// A defect that both scoreboards have.
struct Pair {
  const DefectHunts* before = nullptr;
  const DefectHunts* now = nullptr;
};

// The costs of the hunts, by measure.
using Values = std::array<std::vector<Measured>, kMeasures>;
Values ValuesOf(const DefectHunts& defect) {
  Values values;
  for (std::size_t m = 0; m < kMeasures; ++m) {
    values[m] = MeasuredIn(defect.hunts, kAllMeasures[m]);
  }
  return values;
}

// The medians of one bootstrap resample: the same number of hunts, drawn with replacement.
std::array<Measured, kMeasures> ResampledMedians(const Values& values, std::uint64_t key) {
  const std::size_t size = values[0].size();
  Values drawn;
  for (std::vector<Measured>& list : drawn) list.reserve(size);
  for (std::size_t i = 0; i < size; ++i) {
    const auto hunt = static_cast<std::size_t>(Below(Draw(key, i), size));
    for (std::size_t m = 0; m < kMeasures; ++m) drawn[m].push_back(values[m][hunt]);
  }
  std::array<Measured, kMeasures> medians;
  for (std::size_t m = 0; m < kMeasures; ++m) medians[m] = MedianOf(drawn[m]);
  return medians;
}

// Whether both sides have the same sequence of hunt seeds.
bool HaveSameSeeds(const Pair& pair) {
  const auto same = [](const HuntSample& a, const HuntSample& b) {
    return a.hunt_seed == b.hunt_seed;
  };
  return std::equal(pair.before->hunts.begin(), pair.before->hunts.end(), pair.now->hunts.begin(),
                    pair.now->hunts.end(), same);
}

// For each measure and resample, the sum of the log ratios of the defects that count in the mean.
std::array<std::vector<double>, kMeasures> Bootstrap(
    std::span<const Pair> pairs, const std::vector<DefectComparison>& compared) {
  std::array<std::vector<double>, kMeasures> sums;
  for (auto& list : sums) list.assign(MeanRatio::kResamples, 0);
  for (std::size_t d = 0; d < pairs.size(); ++d) {
    // Keyed by the defect's name, so that other defects do not change its draws.
    const std::uint64_t key = SubKey(SubKey(0, "scoreboard bootstrap"), compared[d].defect);
    const Values before = ValuesOf(*pairs[d].before);
    const Values now = ValuesOf(*pairs[d].now);
    const std::uint64_t key_before = SubKey(key, "before");
    const std::uint64_t key_now = HaveSameSeeds(pairs[d]) ? key_before : SubKey(key, "now");
    for (std::size_t r = 0; r < MeanRatio::kResamples; ++r) {
      const auto medians_before = ResampledMedians(before, Draw(key_before, r));
      const auto medians_now = ResampledMedians(now, Draw(key_now, r));
      for (std::size_t m = 0; m < kMeasures; ++m) {
        if (compared[d].ratios[m].known == Known::kNothing) continue;
        sums[m][r] += std::log(RatioOf(medians_before[m], medians_now[m]).value);
      }
    }
  }
  return sums;
}

Known Joined(Known a, Known b) {
  if (a == b || b == Known::kExactly) return a;
  return a == Known::kExactly ? b : Known::kNothing;
}

std::optional<MeanRatio> MeanOf(const std::vector<DefectComparison>& compared, std::size_t measure,
                                std::vector<double>* sums) {
  MeanRatio mean;
  double sum = 0;
  for (const DefectComparison& defect : compared) {
    const Ratio& ratio = defect.ratios[measure];
    if (ratio.known == Known::kNothing) continue;
    mean.smallest = mean.defects == 0 ? ratio.value : std::min(mean.smallest, ratio.value);
    mean.largest = mean.defects == 0 ? ratio.value : std::max(mean.largest, ratio.value);
    mean.known = Joined(mean.known, ratio.known);
    sum += std::log(ratio.value);
    ++mean.defects;
  }
  if (mean.defects == 0) return std::nullopt;
  const auto count = static_cast<double>(mean.defects);
  mean.mean = std::exp(sum / count);
  if (sums == nullptr) return mean;
  std::sort(sums->begin(), sums->end());
  constexpr std::size_t kTail = MeanRatio::kResamples / 40;  // 2.5%
  mean.interval = {std::exp((*sums)[kTail - 1] / count),
                   std::exp((*sums)[sums->size() - kTail] / count)};
  return mean;
}

std::string Quoted(const std::string& text) {
  return text.empty() ? "none" : "'" + text + "'";
}

std::vector<std::string> DifferencesOf(const Scoreboard& before, const Scoreboard& now) {
  std::vector<std::string> differences;
  const auto number = [&](const char* what, std::uint64_t a, std::uint64_t b) {
    if (a == b) return;
    differences.push_back(std::string(what) + " was " + std::to_string(a) + " and is " +
                          std::to_string(b));
  };
  const auto text = [&](const char* what, const std::string& a, const std::string& b) {
    if (a == b) return;
    differences.push_back(std::string(what) + ": " + Quoted(a) + " before, " + Quoted(b) + " now");
  };
  number("the cap on events", before.cap, now.cap);
  number("the seed", before.seed, now.seed);
  number("the number of hunts", before.repeats, now.repeats);
  text("options of runs", before.options, now.options);
  text("version", before.stampede, now.stampede);
  text("build", Show(before.build), Show(now.build));
  text("machine", Show(before.machine), Show(now.machine));
  if (before.interrupted) differences.emplace_back("the earlier benchmark was interrupted");
  return differences;
}

}  // namespace

Ratio RatioOf(const Measured& before, const Measured& now) {
  const auto value = [](const Measured& measured) {
    return static_cast<double>(std::max<std::uint64_t>(measured.value, 1));
  };
  Ratio ratio;
  ratio.value = value(now) / value(before);
  if (before.at_least && now.at_least) {
    ratio.known = Known::kNothing;
  } else if (now.at_least) {
    ratio.known = Known::kAtLeast;
  } else if (before.at_least) {
    ratio.known = Known::kAtMost;
  }
  return ratio;
}

absl::StatusOr<ScoreboardComparison> Compare(const Scoreboard& before, const Scoreboard& now) {
  if (before.protocol != now.protocol) {
    return absl::InvalidArgumentError("it is for the protocol " + Quoted(before.protocol) +
                                      ", not for " + Quoted(now.protocol));
  }
  ScoreboardComparison comparison;
  comparison.differences = DifferencesOf(before, now);
  std::map<std::string, const DefectHunts*> earlier;  // the defects that have hunts
  for (const DefectHunts& defect : before.defects) {
    if (!defect.hunts.empty()) earlier[defect.defect] = &defect;
  }
  std::vector<Pair> pairs;
  bool enough_hunts = true;
  for (const DefectHunts& defect : now.defects) {
    if (defect.hunts.empty()) continue;
    const auto found = earlier.find(defect.defect);
    if (found == earlier.end()) {
      comparison.only_now.push_back(defect.defect);
      continue;
    }
    const DefectHunts& other = *found->second;
    pairs.push_back({&other, &defect});
    enough_hunts &= std::min(other.hunts.size(), defect.hunts.size()) >= MeanRatio::kLeastHunts;
    DefectComparison compared;
    compared.defect = defect.defect;
    for (std::size_t m = 0; m < kMeasures; ++m) {
      compared.before[m] = QuartilesOf(MeasuredIn(other.hunts, kAllMeasures[m])).median;
      compared.now[m] = QuartilesOf(MeasuredIn(defect.hunts, kAllMeasures[m])).median;
      compared.ratios[m] = RatioOf(compared.before[m], compared.now[m]);
    }
    comparison.defects.push_back(std::move(compared));
    earlier.erase(found);
  }
  for (const DefectHunts& defect : before.defects) {
    if (earlier.contains(defect.defect)) comparison.only_before.push_back(defect.defect);
  }
  auto sums = enough_hunts ? Bootstrap(pairs, comparison.defects)
                           : std::array<std::vector<double>, kMeasures>();
  for (std::size_t m = 0; m < kMeasures; ++m) {
    comparison.means[m] = MeanOf(comparison.defects, m, enough_hunts ? &sums[m] : nullptr);
  }
  return comparison;
}

// --- Files ---------------------------------------------------------------------------------------

namespace {

constexpr std::string_view kFormat = "stampede-scoreboard";
constexpr int kVersion = 1;

constexpr std::array<std::string_view, kMeasures> kMeasureKeys = {"runs", "events",
                                                                  "cpu_microseconds"};

Json ComparisonToJson(const ScoreboardComparison& comparison) {
  Json json = Json::object();
  Json& defects = json["defects"] = Json::array();
  for (const DefectComparison& defect : comparison.defects) {
    Json& one = defects.emplace_back(Json::object());
    one["defect"] = defect.defect;
    for (std::size_t m = 0; m < kMeasures; ++m) {
      one[std::string(kMeasureKeys[m])] = {{"before", ToJson(defect.before[m])},
                                           {"now", ToJson(defect.now[m])},
                                           {"ratio", defect.ratios[m].value},
                                           {"known", ToJson(defect.ratios[m].known)}};
    }
  }
  Json& means = json["geometric_means"] = Json::object();
  for (std::size_t m = 0; m < kMeasures; ++m) {
    const auto& mean = comparison.means[m];
    Json& one = means[std::string(kMeasureKeys[m])];
    if (!mean.has_value()) continue;
    one = {{"ratio", mean->mean},
           {"known", ToJson(mean->known)},
           {"defects", mean->defects},
           {"smallest", mean->smallest},
           {"largest", mean->largest}};
    if (!mean->interval.has_value()) continue;
    one["bootstrap_95"] = {mean->interval->low, mean->interval->high};
  }
  json["only_before"] = comparison.only_before;
  json["only_now"] = comparison.only_now;
  json["differences"] = comparison.differences;
  return json;
}

absl::Status Check(const Scoreboard& scoreboard) {
  if (scoreboard.protocol.empty()) return absl::InvalidArgumentError("/protocol: it is missing");
  std::set<std::string> names;
  std::size_t hunts = 0;
  for (std::size_t i = 0; i < scoreboard.defects.size(); ++i) {
    const DefectHunts& defect = scoreboard.defects[i];
    if (!names.insert(defect.defect).second) {
      return absl::InvalidArgumentError("/defects/" + std::to_string(i) + "/defect: '" +
                                        defect.defect.substr(0, 60) + "' is listed twice");
    }
    hunts += defect.hunts.size();
  }
  if (hunts > kMostScoreboardHunts) {
    return absl::InvalidArgumentError("/defects: there are " + std::to_string(hunts) +
                                      " hunts, more than " + std::to_string(kMostScoreboardHunts));
  }
  return absl::OkStatus();
}

}  // namespace

std::string ScoreboardToJson(const Scoreboard& scoreboard, const ScoreboardComparison* comparison) {
  Json json = {{"format", kFormat}, {"version", kVersion}};
  json.update(ToJson(scoreboard));
  Json& summary = json["summary"] = Json::array();
  for (const DefectHunts& defect : scoreboard.defects) {
    summary.push_back(ToJson(SummaryOf(defect)));
  }
  if (comparison != nullptr) json["comparison"] = ComparisonToJson(*comparison);
  return json.dump(1, ' ', false, Json::error_handler_t::replace) + "\n";
}

absl::StatusOr<Scoreboard> ReadScoreboard(std::string_view text) {
  constexpr std::size_t kMostBytes = std::size_t{64} << 20;
  if (text.size() > kMostBytes) return absl::InvalidArgumentError("it is larger than 64 MiB");
  auto json = ParseJson(text);
  if (!json.ok()) return json.status();
  if (!json->is_object()) return JsonMisfit("", "a scoreboard, which is an object", *json);
  if (!json->contains("format") || (*json)["format"] != kFormat) {
    return absl::InvalidArgumentError("/format: it is not a scoreboard: expected \"" +
                                      std::string(kFormat) +
                                      "\", as `bench hunting --format json` writes it");
  }
  if (!json->contains("version") || (*json)["version"] != kVersion) {
    return JsonMisfit("/version", std::to_string(kVersion) + ", the only supported version",
                      json->contains("version") ? (*json)["version"] : Json());
  }
  for (const char* read_or_derived : {"format", "version", "summary", "comparison"}) {
    json->erase(read_or_derived);
  }
  Scoreboard scoreboard;
  if (auto status = FromJson(*json, scoreboard); !status.ok()) return status;
  if (auto status = Check(scoreboard); !status.ok()) return status;
  return scoreboard;
}

}  // namespace stampede
