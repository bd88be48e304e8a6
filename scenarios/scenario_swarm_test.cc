// A swarm of scenarios: random steps, with every condition and trigger held against what the trace
// shows. Each trigger crashes a client of its own, its marker, so the trace tells when it came.
//
// STAMPEDE_RANDOM_SCENARIOS sets how many are drawn.
#include <cstdlib>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <sstream>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/text/json.h"
#include "stampede/scenarios/scenario.h"
#include "tests/command.h"

namespace stampede {
namespace scenario_swarm {

constexpr int kWorkers = 2;  // clients that are given operations; the others are markers
constexpr int kMarkers = 24;

// The run after one line of its trace, from the trace alone.
struct Facts {
  std::int64_t at = 0;
  std::string input;                      // of a step
  std::string crashed;                    // by a command
  std::map<std::string, Json> summaries;  // by replica
  std::set<std::string> down;
  std::map<std::string, int> unanswered;  // by client, with those that it has yet to invoke
  // "Prepare r0->r1". A message that a step emits may wait for a sync, and leave only later.
  std::set<std::string> emitted;
  std::set<std::string> arrived_or_lost;
};

std::string WithoutNumber(const std::string& message) {
  return message.substr(0, message.find('#')) + message.substr(message.find(' '));
}

void NoteStep(const Json& line, Facts& now) {
  const std::string node = line["node"];
  now.input = line["name"];
  if (line.contains("summary")) now.summaries[node] = line["summary"];
  if (now.input.starts_with("boot#") && !now.input.starts_with("boot#1 ")) now.down.erase(node);
  if (now.input.find("->") != std::string::npos)
    now.arrived_or_lost.insert(WithoutNumber(now.input));
  for (const Json& effect : line["effects"]) {
    if (effect.contains("return")) --now.unanswered[node];
    if (effect.contains("send")) {
      now.emitted.insert(effect["send"].begin().key() + " " + node + "->" +
                         effect["to"].get<std::string>());
    }
  }
}

// Also checks that a node starts again only when a step of the scenario says so.
std::vector<Facts> FactsOf(const std::string& trace) {
  std::vector<Facts> timeline;
  Facts now;
  std::map<std::string, std::int64_t> returns_at;
  std::istringstream lines(trace);
  for (std::string text; std::getline(lines, text);) {
    const Json line = *ParseJson(text);
    if (line.contains("lost")) now.arrived_or_lost.insert(WithoutNumber(line["lost"]));
    if (!line.contains("at")) continue;
    now.at = line["at"];
    now.input = now.crashed = "";
    const std::string command = line.value("do", "");
    const std::string node = line.value("node", "");
    if (line.contains("step")) NoteStep(line, now);
    if (command == "invoke") ++now.unanswered[line["client"]];
    if (command == "restart") returns_at[node] = now.at;
    if (command == "crash") {
      now.down.insert(now.crashed = node);
      returns_at[node] = line["down"] == 0 ? -1 : now.at + line["down"].get<std::int64_t>();
    }
    if (now.input.starts_with("boot#") && now.at > 0) {
      EXPECT_EQ(now.at, returns_at[node]) << now.input;
    }
    timeline.push_back(now);
  }
  return timeline;
}

// A trigger may come from the first moment at which `may` holds, and must come when `must` does.
struct Claim {
  using Predicate = std::function<bool(const Facts&)>;
  std::string text;
  Predicate may;
  Predicate must = may;
  std::int64_t plus = 0;
};

struct Probe {
  Claim claim;
  std::string marker;
  std::string since = {};  // for `until`: the marker of the moment at which the wait begins
};

class DrawnScenario {
 public:
  DrawnScenario(std::string protocol, std::uint64_t seed)
      : protocol_(std::move(protocol)), key_(SubKey(seed, protocol_)) {
    steps_.push_back({{"run", "1ms"}});
    for (int i = 0; i < 12; ++i) AddAction();
    settles_at_last_ = Pick(2) == 0;
    if (settles_at_last_) steps_.push_back({{"settle", true}});
    while (markers_ < kMarkers) AddTrigger();
    // A check that always holds, with the trigger of the last probe.
    Json check = steps_.back();
    check.erase("crash");
    check.update({{"check", "r0"}, {"is", Json::object()}});
    steps_.push_back(check);
  }

  std::string text() const {
    return JsonLine({{"version", 2},
                     {"protocol", protocol_},
                     {"cluster", {{"replicas", 3}, {"clients", kWorkers + kMarkers}}},
                     {"steps", steps_},
                     {"expect", "pass"}});
  }
  const std::vector<Probe>& probes() const { return probes_; }
  bool settles_at_last() const { return settles_at_last_; }

 private:
  std::uint64_t Pick(std::uint64_t bound) { return Below(Draw(key_, ++drawn_), bound); }
  std::string Replica() { return "r" + std::to_string(Pick(3)); }
  std::string Worker() { return "c" + std::to_string(Pick(kWorkers)); }
  std::string Span() { return std::to_string(1 + Pick(90)) + "ms"; }
  std::string Marker() { return "c" + std::to_string(kWorkers + markers_++); }
  std::string MessageType() {
    static const std::map<std::string, std::vector<std::string>> types = {
        {"vsr", {"Prepare", "PrepareOk", "Commit", "StartViewChange"}},
        {"raft", {"AppendEntries", "Appended", "RequestVote", "AppendEntries"}}};
    return types.at(protocol_)[Pick(4)];
  }

  // Only one replica crashes, so that the protocol promises to survive.
  void AddAction() {
    const std::uint64_t kind = Pick(12);
    if (kind < 4) {
      for (std::uint64_t i = Pick(3); i < 3; ++i)
        steps_.push_back({{"invoke", "put k " + std::to_string(++drawn_)}, {"client", Worker()}});
    } else if (kind < 6) {
      steps_.push_back({{"run", Span()}});
    } else if (kind == 6 && !healed_) {
      steps_.push_back({{"cut", Replica() + "->*"}, {"for", Span()}});
    } else if (kind == 7 && !crashed_) {
      AddCrashes();
    } else if (kind == 8) {
      healed_ = true;
      steps_.push_back(Pick(2) == 0 ? Json{{"heal", "all"}} : Json{{"settle", true}});
    } else if (kind == 9 && markers_ < 6) {
      Probe probe{DrawCondition(), Marker(), Marker()};
      steps_.push_back({{"crash", probe.since}});
      steps_.push_back({{"until", probe.claim.text}, {"within", "300ms"}});
      steps_.push_back({{"crash", probe.marker}});
      probes_.push_back(std::move(probe));
    }
  }
  void AddCrashes() {
    crashed_ = true;
    const std::string victim = Replica();
    steps_.push_back({{"crash", victim}, {"for", std::to_string(20 + Pick(40)) + "ms"}});
    if (Pick(2) == 0) return;
    steps_.insert(steps_.end(),
                  {{{"run", "2ms"}}, {{"restart", victim}}, {{"run", "9ms"}}, {{"crash", victim}}});
    if (Pick(2) == 0) steps_.back()["for"] = Span();
  }

  void AddTrigger() {
    Probe probe{DrawCondition(), Marker()};
    Json step = {{"when", probe.claim.text}};
    if (Pick(4) == 0) {
      const std::string number = std::to_string(1 + Pick(3));
      const std::string input = std::array{
          Worker() + "#" + number, "boot#" + number + " " + Replica(),
          "sync#" + number + " " + Replica(), MessageType() + "#" + number + " r0->r1"}[Pick(4)];
      probe.claim = {input, [input](const Facts& now) { return now.input == input; }};
      probe.claim.plus = static_cast<std::int64_t>(1 + Pick(2) * 3'000);
      step = {{"after", input}, {"plus", std::to_string(probe.claim.plus) + "us"}};
    }
    step["crash"] = probe.marker;
    steps_.push_back(std::move(step));
    probes_.push_back(std::move(probe));
  }

  Claim DrawCondition() {
    const std::string node = Replica();
    switch (Pick(7)) {
      case 0:
        return {"clients done", [](const Facts& now) {
                  return std::ranges::all_of(now.unanswered,
                                             [](const auto& one) { return one.second == 0; });
                }};
      case 1: {
        const std::string client = Worker();
        return Perhaps(client, "waiting", [client](const Facts& now) {
          return now.unanswered.contains(client) && now.unanswered.at(client) > 0;
        });
      }
      case 2:
        return Perhaps(node, "down", [node](const Facts& now) { return now.down.contains(node); });
      case 3: {
        const bool leads = Pick(2) == 0;
        return Perhaps(node, leads ? "primary" : "serving", [node, leads](const Facts& now) {
          return !now.down.contains(node) && now.summaries.contains(node) &&
                 now.summaries.at(node)[leads ? "leading" : "serving"] == true;
        });
      }
      case 4: return DrawSent(node);
      default: return DrawNumber(std::array<std::string, 3>{node, "all", "any"}[Pick(3)]);
    }
  }
  Claim Perhaps(const std::string& node, const std::string& state, const Claim::Predicate& is) {
    if (Pick(3) != 0) return {node + " is " + state, is};
    return {node + " is not " + state, [is](const Facts& now) { return !is(now); }};
  }
  Claim DrawSent(const std::string& from) {
    const std::string type = MessageType();
    const std::string sender = Pick(3) == 0 ? "*" : from;
    const std::string receiver = Pick(2) == 0 ? "*" : Replica();
    const auto among = [=](const std::set<std::string>& messages) {
      return std::ranges::any_of(messages, [&](const std::string& message) {
        return message.starts_with(type + " " + (sender == "*" ? "" : sender + "->")) &&
               (receiver == "*" || message.ends_with(">" + receiver));
      });
    };
    return {"sent " + type + " " + sender + "->" + receiver,
            [among](const Facts& now) { return among(now.emitted); },
            [among](const Facts& now) { return among(now.arrived_or_lost); }};
  }
  Claim DrawNumber(const std::string& whose) {
    const std::string field = std::array{"term", "last", "committed"}[Pick(3)];
    const std::string relation = std::array{">=", "==", ">", "<"}[Pick(4)];
    const std::uint64_t number = 1 + Pick(field == "term" ? 2 : 4);
    const auto holds = [=](const Facts& now) {
      int up = 0;
      int fitting = 0;
      for (const std::string node : {"r0", "r1", "r2"}) {
        if (whose[0] == 'r' ? node != whose : now.down.contains(node)) continue;
        const std::uint64_t value =
            now.summaries.contains(node) ? now.summaries.at(node)[field].get<std::uint64_t>() : 0;
        ++up;
        fitting += (value > number && relation[0] == '>') || (value < number && relation == "<") ||
                   (value == number && relation.ends_with('='));
      }
      return whose == "all" ? fitting == up : fitting > 0;
    };
    return {whose + " " + field + " " + relation + " " + std::to_string(number), holds};
  }

  const std::string protocol_;
  const std::uint64_t key_;
  std::uint64_t drawn_ = 0;
  int markers_ = 0;
  bool healed_ = false;
  bool crashed_ = false;
  bool settles_at_last_ = false;
  std::vector<Json> steps_;
  std::vector<Probe> probes_;
};

struct Tally {
  int came = 0;
  int never_came = 0;
};

// Returns whether the probe's marker has crashed.
bool ExpectInTime(const Probe& probe, const std::vector<Facts>& timeline, Tally& tally) {
  const auto crash_of = [&](const std::string& marker) {
    return std::ranges::find(timeline, marker, &Facts::crashed);
  };
  const auto from = probe.since.empty() ? timeline.begin() : crash_of(probe.since);
  if (from == timeline.end()) return false;  // an earlier wait has failed
  const auto came = crash_of(probe.marker);
  const auto may = std::find_if(from, timeline.end(), probe.claim.may);
  const auto must = std::find_if(from, timeline.end(), probe.claim.must);
  constexpr std::int64_t kSlack = 1;  // an `invoke` in order lets one microsecond pass
  if (came == timeline.end()) {
    ++tally.never_came;
    EXPECT_TRUE(must == timeline.end() ||
                must->at + probe.claim.plus + kSlack >= timeline.back().at)
        << probe.claim.text << " held at " << must->at << ", and " << probe.marker
        << " did not crash";
    return false;
  }
  ++tally.came;
  EXPECT_TRUE(may <= came && may->at + probe.claim.plus <= came->at)
      << probe.claim.text << " came too soon, at " << came->at;
  EXPECT_TRUE(must == timeline.end() || came->at <= must->at + probe.claim.plus + kSlack)
      << probe.claim.text << " came at " << came->at << ", but held at " << must->at;
  return true;
}

void ExpectAsItsTraceShows(const ProtocolDriver& protocol, const DrawnScenario& drawn,
                           Tally& tally) {
  const auto scenario = ParseScenario(drawn.text(), protocol.vocabulary());
  ASSERT_TRUE(scenario.ok()) << scenario.status();
  std::ostringstream trace;
  RunOutputs outputs;
  outputs.trace = &trace;
  const auto result = protocol.RunScenario(*scenario, false, outputs);
  ASSERT_TRUE(result.ok()) << result.status();
  ASSERT_FALSE(result->run.violation.has_value()) << Show(result->run.violation);

  const std::vector<Facts> timeline = FactsOf(trace.str());
  bool waits_ended = true;
  bool check_made = false;
  for (const Probe& probe : drawn.probes()) {
    check_made = ExpectInTime(probe, timeline, tally);
    waits_ended = waits_ended && (check_made || probe.since.empty());
  }
  EXPECT_EQ(Disagreement(scenario->expect, *result).empty(), waits_ended && check_made)
      << result->stuck;
  if (waits_ended && drawn.settles_at_last() && !result->run.halted()) {
    for (const auto& [client, count] : timeline.back().unanswered) EXPECT_EQ(count, 0) << client;
  }
  const auto replayed = protocol.Replay(trace.str(), {}, {});
  ASSERT_TRUE(replayed.ok()) << replayed.status();
  EXPECT_EQ(replayed->difference, "");
}

TEST(ScenarioSwarm, ConditionsAndTriggersAgreeWithTheTrace) {
  const char* asked = std::getenv("STAMPEDE_RANDOM_SCENARIOS");
  const int count = asked == nullptr ? 100 : std::atoi(asked);
  Tally tally;
  for (int seed = 0; seed < count && !testing::Test::HasFailure(); ++seed) {
    const std::string name = seed % 2 == 0 ? "vsr" : "raft";
    const DrawnScenario drawn(name, static_cast<std::uint64_t>(seed));
    SCOPED_TRACE(drawn.text());
    ExpectAsItsTraceShows(**Shipped().Find(name), drawn, tally);
  }
  EXPECT_GT(tally.came, 8 * count);
  EXPECT_GT(tally.never_came, 2 * count);
}

}  // namespace scenario_swarm
}  // namespace stampede
