#include "stampede/hunt/folder/hunt_state.h"

#include <algorithm>
#include <cstddef>
#include <ctime>
#include <string_view>
#include <type_traits>

#include "stampede/core/text/json.h"
#include "stampede/hunt/folder/upgrade.h"
#include "stampede/sim/faults/struck_by.h"

namespace stampede {
namespace {

void Add(NamedTally& sum, const NamedTally& other) {
  sum.tally.Add(other.tally);
}
void Add(NamedMeasure& sum, const NamedMeasure& other) {
  sum.measure.Add(other.measure);
}

template <class Named>
void AddTo(std::vector<Named>& sums, const std::vector<Named>& others) {
  for (std::size_t i = 0; i < others.size(); ++i) {
    const Named& other = others[i];
    // Lists of the same protocol have the same order, but may omit names that did not occur.
    auto place = i < sums.size() && sums[i].name == other.name
                     ? sums.begin() + static_cast<std::ptrdiff_t>(i)
                     : std::find_if(sums.begin(), sums.end(),
                                    [&](const Named& sum) { return sum.name == other.name; });
    if (place == sums.end()) {
      sums.push_back(other);
    } else {
      Add(*place, other);
    }
  }
}

// Sets `tally` to the entry of `named` with this name, if there is one.
void Find(const std::vector<NamedTally>& named, std::string_view name, Tally& tally) {
  const auto place = std::find_if(named.begin(), named.end(),
                                  [name](const NamedTally& each) { return each.name == name; });
  if (place != named.end()) tally = place->tally;
}

enum class May : std::uint8_t { kNotBeMissing, kBeMissing };
template <class Named>
absl::Status ReadTallies(const Json& json, const char* key, std::vector<Named>& tallies,
                         May may = May::kNotBeMissing) {
  const auto object = json.find(key);
  if (object == json.end() && may == May::kBeMissing) return absl::OkStatus();
  if (object == json.end() || !object->is_object()) {
    return absl::InvalidArgumentError(std::string("/") + key + " is not an object");
  }
  for (const auto& [name, value] : object->items()) {
    auto& [its_name, number] = tallies.emplace_back();
    its_name = name;
    const std::string where = std::string("/") + key + "/" + name;
    if (auto status = FromJson(value, number, where); !status.ok()) return status;
  }
  return absl::OkStatus();
}

// Calls f(key, field) for each field that needs no special conversion to or from JSON.
template <class State, class F>
void ForEachField(State& state, const F& f) {
  f("time", state.time);
  f("seconds", state.seconds);
  f("core_seconds", state.core_seconds);
  f("shrink_seconds", state.shrink_seconds);
  f("runs", state.counts.runs);
  f("findings", state.findings);
  f("hunt", state.hunt);
  f("recorded", state.recorded);
  f("events", state.counts.events);
  f("fewest_events", state.counts.fewest_events);
  f("virtual_microseconds", state.counts.virtual_time);
  f("fingerprint", state.counts.fingerprint);
  f("undecided", state.counts.undecided);
  f("undecided_run_seed", state.counts.undecided_seed);
  f("halted", state.counts.halted);
  f("repeated_runs", state.repeated_runs);
  f("repeated_in_second_process", state.repeated_in_second_process);
  f("repetition_seconds", state.repetition_seconds);
  f("growth", state.growth);
  f("ended", state.ended);
  f("unfinished", state.unfinished);
  f("required", state.required);
  f("possible_faults", state.possible_faults);
  f("cuts", state.counts.cuts);
  f("answers", state.counts.answers);
  f("second_opinions", state.second_opinions);
  f("disabled", state.disabled);
  f("brief", state.counts.brief);
  f("checks", state.counts.checks);
  f("notes", state.counts.notes.all);
  f("performance", state.counts.performance);
  f("conditions", state.conditions);
  f("no_second_process", state.no_second_process);
  f("same_in_second_process", state.same_in_second_process);
}

}  // namespace

void HuntConditions::Add(const HuntConditions& other) {
  for (const internal::Caveat& caveat : other.caveats) {
    if (std::ranges::count(caveats, caveat) == 0) caveats.push_back(caveat);
  }
  is_shard = true;
  was_interrupted |= other.was_interrupted;
  has_time_limit |= other.has_time_limit;
  if (faults_off.empty()) faults_off = other.faults_off;
  expects_finding &= other.expects_finding;  // a shard may have stored no conditions
  findings_without_defect += other.findings_without_defect;
  rows.insert(rows.end(), other.rows.begin(), other.rows.end());
  // Each shard runs the whole corpus.
  corpus.entries_run = std::max(corpus.entries_run, other.corpus.entries_run);
  for (const CorpusResults::FailingEntry& entry : other.corpus.failing) {
    if (std::ranges::count(corpus.failing, entry) == 0) corpus.failing.push_back(entry);
  }
}

void NamedCounts::Add(const NamedCounts& other) {
  internal::AddCommonTotals(*this, other);
  AddTo(named.faults, other.named.faults);
  AddTo(named.marks, other.named.marks);
  AddTo(named.measures, other.named.measures);
  AddTo(named.received, other.named.received);
  AddTo(named.transitions, other.named.transitions);
  AddTo(named.struck, other.named.struck);
  AddTo(named.by_role, other.named.by_role);
  AddTo(named.crash_points, other.named.crash_points);
  AddTo(named.timers, other.named.timers);
}

NamedCounts CountsOf(const RunTotals& totals, const ProtocolDriver& protocol) {
  NamedCounts counts;
  internal::AddCommonTotals(counts, totals);
  counts.named = NameTotals(totals, protocol);
  return counts;
}

RunTotals TotalsOf(const NamedCounts& counts, const ProtocolDriver& protocol) {
  RunTotals totals;
  internal::AddCommonTotals(totals, counts);
  const auto fill = [](const std::vector<NamedTally>& named, const auto& names, auto& tallies) {
    for (std::size_t i = 0; i < names.size(); ++i) Find(named, names[i], tallies[i]);
  };
  fill(counts.named.faults, EnumNames(FaultKind{}), totals.faults);
  totals.marks.resize(protocol.marks().size());
  fill(counts.named.marks, protocol.marks(), totals.marks);
  totals.measures.resize(totals.marks.size());
  for (std::size_t i = 0; i < totals.marks.size(); ++i) {
    for (const NamedMeasure& each : counts.named.measures) {
      if (each.name == protocol.marks()[i]) totals.measures[i] = each.measure;
    }
  }
  const Vocabulary vocabulary = protocol.vocabulary();
  totals.received.resize(vocabulary.messages.size());
  fill(counts.named.received, vocabulary.messages, totals.received);
  const auto statuses = protocol.statuses();
  totals.transitions.resize(statuses.size() * statuses.size());
  for (std::size_t i = 0; i < totals.transitions.size(); ++i) {
    Find(counts.named.transitions, TransitionName(statuses, i), totals.transitions[i]);
  }
  totals.struck.resize(StruckCells(statuses.size()));
  for (std::size_t i = 0; i < totals.struck.size(); ++i) {
    Find(counts.named.struck, StruckName(statuses, i), totals.struck[i]);
  }
  totals.crash_points.resize(CrashPointCells(vocabulary));
  for (std::size_t i = 0; i < totals.crash_points.size(); ++i) {
    Find(counts.named.crash_points, CrashPointName(vocabulary, i), totals.crash_points[i]);
  }
  totals.timers.resize(2 * vocabulary.timers.size());
  for (std::size_t i = 0; i < totals.timers.size(); ++i) {
    Find(counts.named.timers, TimerTallyName(vocabulary, i), totals.timers[i]);
  }
  totals.by_role.resize(RoleCells(vocabulary.roles.size()));
  for (std::size_t i = 0; i < totals.by_role.size(); ++i) {
    Find(counts.named.by_role, RoleFaultName(vocabulary.roles, i), totals.by_role[i]);
  }
  return totals;
}

NamedTotals CoveredTotals(const NamedCounts& counts) {
  NamedTotals named = counts.named;
  for (const internal::RunNote& note : counts.notes.Of(internal::CaveatKind::kNoSymptom)) {
    const auto fault = std::ranges::find(named.faults, note.subject, &NamedTally::name);
    if (note.met == 0 && fault != named.faults.end()) fault->tally = {};
  }
  return named;
}

std::uint64_t CoveredBy(const NamedCounts& counts) {
  return CoveredBy(CoveredTotals(counts));
}

std::uint64_t CoveredBy(const NamedTotals& named) {
  std::uint64_t covered = 0;
  for (const auto* tallies : {&named.faults, &named.marks, &named.received, &named.transitions}) {
    for (const NamedTally& each : *tallies) covered += each.tally.times > 0 ? 1 : 0;
  }
  return covered;
}

std::uint64_t CoveredBy(const RunTotals& totals) {
  std::uint64_t covered = 0;
  const auto count = [&covered](const auto& tallies) {
    for (const Tally& tally : tallies) covered += tally.times > 0 ? 1 : 0;
  };
  count(totals.faults);
  count(totals.marks);
  count(totals.received);
  count(totals.transitions);
  for (const internal::RunNote& note : totals.notes.Of(internal::CaveatKind::kNoSymptom))
    covered -= note.met == 0 ? 1 : 0;
  return covered;
}

Json StateToJson(const HuntState& state) {
  Json json = Json::object();
  json["made"] = RangesToJson(state.made);
  ForEachField(state, [&](const char* name, const auto& value) {
    if constexpr (std::is_floating_point_v<std::decay_t<decltype(value)>>) {
      json[name] = value;
    } else {
      json[name] = ToJson(value);
    }
  });
  json["faults"] = NamedToJson(state.counts.named.faults);
  json["marks"] = NamedToJson(state.counts.named.marks);
  json["measures"] = NamedToJson(state.counts.named.measures);
  json["received"] = NamedToJson(state.counts.named.received);
  json["transitions"] = NamedToJson(state.counts.named.transitions);
  json["struck"] = NamedToJson(state.counts.named.struck);
  json["faults_by_role"] = NamedToJson(state.counts.named.by_role);
  json["crash_points"] = NamedToJson(state.counts.named.crash_points);
  json["timers"] = NamedToJson(state.counts.named.timers);
  return json;
}

absl::StatusOr<HuntState> StateFromJson(Json json) {
  HuntState state;
  if (!json.is_object() || !json.contains("made")) {
    return absl::InvalidArgumentError("it does not list the completed runs");
  }
  internal::UpgradeProgress(json);
  auto made = RangesFromJson(json["made"]);
  if (!made.ok()) return made.status();
  state.made = *std::move(made);
  absl::Status status;
  ForEachField(state, [&](const char* name, auto& value) {
    if (!status.ok() || !json.contains(name)) return;
    if constexpr (std::is_floating_point_v<std::decay_t<decltype(value)>>) {
      if (json[name].is_number()) value = json[name].template get<double>();
    } else {
      status = FromJson(json[name], value, std::string("/") + name);
    }
  });
  NamedTotals& named = state.counts.named;
  if (status.ok()) status = ReadTallies(json, "faults", named.faults);
  if (status.ok()) status = ReadTallies(json, "marks", named.marks);
  if (status.ok()) status = ReadTallies(json, "measures", named.measures, May::kBeMissing);
  if (status.ok()) status = ReadTallies(json, "received", named.received);
  if (status.ok()) status = ReadTallies(json, "transitions", named.transitions);
  if (status.ok()) status = ReadTallies(json, "struck", named.struck, May::kBeMissing);
  if (status.ok()) status = ReadTallies(json, "faults_by_role", named.by_role, May::kBeMissing);
  if (status.ok()) status = ReadTallies(json, "crash_points", named.crash_points, May::kBeMissing);
  if (status.ok()) status = ReadTallies(json, "timers", named.timers, May::kBeMissing);
  if (!status.ok()) return status;
  return state;
}

std::string UtcNow() {
  const std::time_t now = std::time(nullptr);
  std::tm parts{};
  gmtime_r(&now, &parts);
  char text[32];
  std::strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%SZ", &parts);
  return text;
}

}  // namespace stampede
