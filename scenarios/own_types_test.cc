// Scenarios of a protocol with roles, whose states have all kinds of types.
#include <cmath>
#include <fstream>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "stampede/core/parts/part.h"
#include "stampede/core/raft/raft_of.h"
#include "stampede/hunt/findings/scenario_files.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "stampede/scenarios/internal/field_probe.h"
#include "stampede/scenarios/internal/layout_json.h"

namespace stampede {
namespace {

using testing::HasSubstr;

// Its text shows only how many bytes it has.
struct Parcel {
  std::string bytes;
  bool operator==(const Parcel&) const = default;
  void AddTo(Hasher& hasher) const { hasher.Add(std::string_view(bytes)); }
  std::string ToString() const { return std::to_string(bytes.size()) + " bytes"; }
};

struct Till {
  static constexpr std::string_view kName = "till";
  std::int64_t coins = 4;
  STAMPEDE_FIELDS(Till, coins)
  std::string Apply(std::string_view) { return ""; }
};

struct Depot {
  static constexpr std::string_view kName = "depot";
  static constexpr Network kNetwork = Network::kOrdered;
  static constexpr LayoutRole kLayout[] = {{.name = "office", .restarts = false},
                                           {.name = "shed", .size = 2}};
  enum class Size : std::uint8_t { kSmall, kLarge };
  friend constexpr auto EnumNames(Size) { return Names("small", "large"); }
  struct Crate {
    std::uint64_t weight = 0;
    Size size = Size::kSmall;
    STAMPEDE_FIELDS(Crate, weight, size)
  };
  // With this member gcc too denies that Crate has a default constructor: see internal::HasDefault.
  struct Stack {
    std::pair<Crate, int> crates;
  };
  struct Order {
    std::optional<Crate> crate;
    STAMPEDE_FIELDS(Order, crate)
  };
  using Message = std::variant<Order>;

  struct Office {
    std::uint64_t orders = 0;
    std::optional<Crate> next;
    std::variant<std::monostate, Crate> desk;
    std::vector<Crate> queue;
    std::map<std::string, Crate> by_name;
    std::map<Size, std::uint64_t> by_size;
    std::map<NodeId, Crate> by_shed;
    std::map<std::pair<int, int>, int> grid = {{{0, 0}, 5}, {{0, 1}, 6}, {{1, 0}, 7}};
    std::pair<int, int> door;
    ServiceHandle till{std::make_unique<raft::MachineService<Till>>()};
    STAMPEDE_FIELDS(Office, orders, next, desk, queue, by_name, by_size, by_shed, grid, door, till)
  };
  struct Shed {
    Parcel parcel;
    STAMPEDE_FIELDS(Shed, parcel)
  };
  using Replica = std::variant<Office, Shed>;

  static Replica NewReplica(const Context<Depot>& context) {
    return context.group().Is("office") ? Replica(Office()) : Shed{{context.self.ToString()}};
  }
  static void Step(const Context<Depot>&, Replica&, const Input<Depot>&, Effects<Depot>&) {}
};

ScenarioFileResult RunInDepot(const std::string& steps, const std::string& head = "") {
  ProtocolRegistry protocols;
  protocols.Add(std::make_unique<TypedProtocolDriver<Depot>>());
  const std::string file = testing::TempDir() + "/depot_" + std::to_string(getpid()) + ".json";
  std::ofstream(file) << R"({"version": 2, "protocol": "depot", "cluster": {"clients": 0}, )"
                      << head << R"("steps": [)" << steps << R"(], "expect": "pass"})";
  ScenarioFileResult result = RunScenarioFile(file, protocols);
  std::remove(file.c_str());
  EXPECT_EQ(result.error, "") << steps;
  return result;
}

// Steps in which a term that is never true lets the scenario pass.
std::vector<std::string> StepsAround(const std::string& term) {
  const auto quoted = [](const std::string& text) { return JsonLine(Json(text)); };
  return {R"({"until": )" + quoted("not " + term) + "}",
          R"({"check": )" + quoted("office is up or " + term) + "}",
          R"({"crash": "office"}, {"until": )" + quoted("not " + term) + "}",
          R"({"when": )" + quoted(term) + R"(, "crash": "office"}, {"run": "5ms"})"};
}

TEST(OwnTypes, AFieldOrValueThatNoTypeHasFailsTheScenario) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"office.odrers > 1", "the state has no 'odrers', did you mean 'orders'?"},
      {"any.pracel == x", "did you mean 'parcel'?"},
      {"office.orders == shed.r0.odrers", "has no 'odrers'"},
      {"office.Ofice.orders > 1", "has no 'Ofice'"},
      {"office.next.wieght > 1", "next has no 'wieght'"},
      {"office.next.size == lagre", "it is never 'lagre'"},
      {R"(office.next == {"wieght":1})", "it has no 'wieght'"},
      {"office.desk.wieght > 1", "desk has no 'wieght'"},
      {"office.desk == Crat", "did you mean 'Crate'?"},
      {"office.queue.3.wieght > 1", "queue.3 has no 'wieght'"},
      {R"(office.queue contains {"wieght":1})", "it has no 'wieght'"},
      {R"(office.queue == [{},{"wieght":1}])", "it has no 'wieght'"},
      {"office.by_name.tea.wieght > 1", "by_name.tea has no 'wieght'"},
      {"office.by_size.lagre > 1", "did you mean 'large'?"},
      {"office.by_size contains lagre", "did you mean 'large'?"},
      {"office.by_shed.first.weight > 1", "its keys are nodes"},
      {"office.door.2 > 1", "it has 2 parts"},
      {"office.till.conis > 9", "till has no 'conis'"},
      {"received Order with crate.wieght > 1", "crate has no 'wieght'"}};
  for (const auto& [term, says] : cases) {
    for (const std::string& steps : StepsAround(term))
      EXPECT_THAT(RunInDepot(steps).failure, HasSubstr(says)) << steps;
  }
  EXPECT_THAT(RunInDepot(R"({"check": "no.odrers >= 0 and office is up"})").failure,
              HasSubstr("has no 'odrers'"));
  EXPECT_THAT(RunInDepot(R"({"until": "not any.odrers changes"})").failure,
              HasSubstr("has no 'odrers'"));
}

TEST(OwnTypes, AFieldThatMayComeDoesNot) {
  for (const char* term :
       {"office.next.weight > 1", "office.desk.size == large", "office.desk.Crate.weight > 1",
        "office.desk == Crate", "office.queue.3.weight > 1", "office.by_name.tea.weight > 1",
        "office.by_size.large > 1", "office.by_shed.r1.weight > 1", "office.parcel == x",
        R"(office.queue contains {"size":"large"})", "office.till.coins > 9",
        "received Order with crate.weight > 1"}) {
    for (const std::string& steps : StepsAround(term))
      EXPECT_EQ(RunInDepot(steps).failure, "") << steps;
  }
  EXPECT_THAT(RunInDepot(R"({"until": "not office.by_name.tae.weight > 1"})").not_checked,
              testing::Contains(HasSubstr("by_name.tae.weight did not exist")));
  EXPECT_EQ(RunInDepot(R"({"check": "office.grid.size == 3 and office.grid.2.1 == 7"})").failure,
            "");
}

struct Yard {
  std::vector<std::pair<Depot::Crate, int>> rows;
  std::vector<std::variant<Depot::Crate, Depot::Order>> goods;
  STAMPEDE_FIELDS(Yard, rows, goods)
};

TEST(OwnTypes, TheFieldsInAPairOrVariantWithoutADefaultAreKnown) {
  const auto may_exist = [](std::string_view path) {
    return internal::WhyNeverAField([](auto& out) { internal::WriteValue(out, Yard()); }, path, "",
                                    [](const auto&) { return absl::OkStatus(); })
        .empty();
  };
  for (const std::string crate : {"rows.0.0", "goods.0", "goods.0.crate"}) {
    EXPECT_TRUE(may_exist(crate + ".weight")) << crate;
    EXPECT_FALSE(may_exist(crate + ".wieght")) << crate;
  }
}

struct HostOfAPart {
  std::optional<Part<Raft, "log">::Member> member;
  STAMPEDE_FIELDS(HostOfAPart, member)
};

TEST(OwnTypes, TheFieldsOfAPartAreKnownToo) {
  const auto why_never = [](std::string_view path) {
    return internal::WhyNeverAField([](auto& out) { internal::WriteValue(out, HostOfAPart()); },
                                    path, "", [](const auto&) { return absl::OkStatus(); });
  };
  EXPECT_EQ(why_never("member.log.entries.7.term"), "");
  EXPECT_EQ(why_never("member.machine.coins"), "") << "no machine is there to ask";
  EXPECT_THAT(why_never("member.log.entries.7.trem"), HasSubstr("did you mean 'term'?"));
}

TEST(OwnTypes, AValueIsComparedWholeThoughItsTextIsNot) {
  EXPECT_THAT(RunInDepot(R"({"check": "shed.r0.parcel == shed.r1.parcel"})").failure,
              HasSubstr("does not hold"));
  EXPECT_EQ(RunInDepot(R"({"check": "shed.r0.parcel == shed.r0.parcel"})").failure, "");
}

TEST(OwnTypes, AStateMachineIsCheckedByItsFieldsOrByItsDigest) {
  const auto passes = [](const std::string& is) {
    const bool by_is =
        RunInDepot(R"({"check": "office", "is": {"Office": {"till": )" + is + "}}}").passed();
    EXPECT_EQ(RunInDepot(R"({"check": )" + JsonLine(Json("office.till == " + is)) + "}").passed(),
              by_is);
    return by_is;
  };
  EXPECT_TRUE(passes(R"({"coins":4})"));
  EXPECT_TRUE(passes("\"state " + std::to_string(Fingerprint(Till())) + "\""));
  EXPECT_FALSE(passes(R"({"coins":5})"));
  EXPECT_FALSE(passes("\"state " + std::to_string(Fingerprint(Till{5})) + "\""));
}

TEST(OwnTypes, AFailureNamesWhatARoleOrTheNetworkDoesNotPromise) {
  const auto failure = [](const std::string& node, const std::string& head = "") {
    return RunInDepot(R"({"crash": ")" + node + R"(", "for": "1ms"}, {"run": "2ms"},
                         {"check": "office.orders == 1"})",
                      head)
        .failure;
  };
  EXPECT_THAT(failure("office"), HasSubstr("; office restarts at "));
  EXPECT_THAT(
      failure("shed.r0"),
      testing::Not(testing::ContainsRegex("promises|is declared to survive|does not guarantee")));
  EXPECT_THAT(failure("shed.r0", R"("network": {"ordered": false}, )"),
              HasSubstr("the network is not \"ordered\""));
}

template <class T>
internal::FieldValue AsField(const T& value) {
  return *internal::ProbeField([&](auto& out) { internal::WriteValue(out, value); }, "", "").value;
}

// Each of the values differs from all others, also inside a long list and a map.
template <class T>
void ExpectAllDiffer(const std::vector<T>& values) {
  const auto wrapped = [](const T& value) {
    std::vector<T> list(300);
    list.front() = value;
    return std::vector{AsField(value), AsField(list),
                       AsField(std::map<std::string, T>{{"weight", value}})};
  };
  for (std::size_t a = 0; a < values.size(); ++a) {
    for (std::size_t b = 0; b < values.size(); ++b) {
      const auto left = wrapped(values[a]);
      const auto right = wrapped(values[b]);
      for (std::size_t i = 0; i < left.size(); ++i) {
        EXPECT_EQ(CompareFields(left[i], Condition::Relation::kEqual, right[i]).value(), a == b)
            << Show(values[a]) << " and " << Show(values[b]);
        EXPECT_EQ(IsUnchanged(left[i], right[i]), a == b);
      }
    }
  }
}

TEST(FieldValues, DifferIfTheirValuesDo) {
  constexpr std::uint64_t kWide = std::uint64_t{1} << 53;
  ExpectAllDiffer<std::uint64_t>({0, kWide, kWide + 1, UINT64_MAX - 1, UINT64_MAX});
  ExpectAllDiffer<std::int64_t>({INT64_MIN, INT64_MIN + 1, -1, INT64_MAX});
  ExpectAllDiffer<double>({0.1, std::nextafter(0.1, 1.0), 5e-324, INFINITY, -INFINITY, NAN});
  ExpectAllDiffer<Payload>({Payload(), Payload("\xfe"), Payload("\xff"), Payload("\uFFFD")});
  ExpectAllDiffer<Parcel>({{"ab"}, {"ba"}});
  ExpectAllDiffer<std::optional<std::string>>({std::nullopt, "", "null"});
  using Crates = std::map<std::string, std::optional<Depot::Crate>>;
  ExpectAllDiffer<Crates>({{},
                           {{"size", std::nullopt}},
                           {{"size", Depot::Crate()}},
                           {{"size", Depot::Crate()}, {"weight", Depot::Crate()}}});
  const auto snapshot = [](std::uint64_t request) {
    raft::Snapshot::State state;
    state.sessions.Set(0, {request, ""});
    return raft::Snapshot(state);
  };
  ExpectAllDiffer<raft::Snapshot>({snapshot(1), snapshot(2)});
}

TEST(NamesInSteps, LeaveTheValueOfATimerAsItIs) {
  static constexpr LayoutRole kOneMaster[] = {{.name = "master"}};
  const ClusterLayout layout(kOneMaster, {1}, 1);
  const Json step = {{"fire", R"(Retry{key "a"} r0 "b"} r0)"}};
  EXPECT_EQ(StepWithNames(step, layout)["fire"], R"(Retry{key "a"} r0 "b"} master)");
  EXPECT_EQ(StepWithNumbers(StepWithNames(step, layout), layout), step);
}

// As the data of an external node, it may be a number or a string.
struct Loose {
  bool is_number = false;
  void WriteData(internal::ValueWriter& out) const { is_number ? out.Signed(1) : out.String("1"); }
};

TEST(FieldValues, AreNotRoundedToMatchAWord) {
  const auto equals = [](const auto& value, const std::string& word) {
    const auto same = CompareWithWord(AsField(value), Condition::Relation::kEqual, word);
    return !same.ok() ? "refused" : *same ? "yes" : "no";
  };
  EXPECT_STREQ(equals(std::uint64_t{9007199254740993}, "9007199254740993"), "yes");
  EXPECT_STREQ(equals(std::uint64_t{9007199254740993}, "9007199254740992.0"), "refused");
  EXPECT_STREQ(equals(INT64_MIN, "-9223372036854775809"), "refused");
  EXPECT_STREQ(equals(9007199254740992.0, "9007199254740993"), "no");
  EXPECT_STREQ(equals(std::vector{-1}, "[18446744073709551615]"), "no");
  EXPECT_STREQ(equals(std::string("1.50"), "1.50"), "yes");
  EXPECT_STREQ(equals(std::string("1.5"), "1.50"), "no");
  EXPECT_STREQ(equals(std::string("5000"), "5ms"), "no");
  EXPECT_STREQ(equals(std::map<std::string, int>{{"tea", 1}}, "tea"), "refused");
  EXPECT_STREQ(equals(Loose{true}, "1"), "yes");
  EXPECT_STREQ(equals(Loose{true}, "\"1\""), "no");
  EXPECT_STREQ(equals(Loose{false}, "1"), "no");
  EXPECT_FALSE(*CompareFields(AsField(Loose{true}), Condition::Relation::kEqual, AsField(Loose())));
}

}  // namespace
}  // namespace stampede
