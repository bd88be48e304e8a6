// One history has one verdict: for every built-in model, in each format with its own conventions.
#include <array>
#include <functional>
#include <gtest/gtest.h>
#include <string>
#include <vector>

#include "stampede/core/enum_names.h"
#include "stampede/histories/history_check.h"
#include "stampede/histories/history_text.h"
#include "tests/simulated_object.h"

namespace stampede {
namespace {

using Calls = std::vector<ObjectTestCall>;

std::string ValueIn(const Datum& value, bool edn) {
  if (!edn || (!value.is_nil() && !value.is_list())) return DatumToJson(value);
  if (value.is_nil()) return "nil";
  std::string text;
  for (const Datum& item : value.items) text += (text.empty() ? "" : " ") + ValueIn(item, edn);
  return "[" + text + "]";
}

bool HasAnswer(const ObjectTestShape& shape, const ObjectTestCall& call) {
  return call.argument.is_nil() || call.f == "contains" || shape.model == "accumulator";
}

// Jepsen's `ok` repeats the arguments, and a value names its key.
Datum ValueOfJepsen(const ObjectTestShape& shape, const ObjectTestCall& call, bool ends) {
  const Datum& value = ends && HasAnswer(shape, call) ? call.answer : call.argument;
  return shape.keys == 1 ? value : Datum::List({Datum::Number(call.key), value});
}

std::string TypeOfEvent(const ObjectTestCall& call, bool ends) {
  return !ends ? "invoke" : call.failed ? "fail" : "ok";
}

std::string AsEdn(const ObjectTestShape& shape, const Calls& calls) {
  std::string text;
  for (const auto& [call, ends] : EventsOfCalls(calls)) {
    text += "{:type :" + TypeOfEvent(*call, ends) + ", :f :" + call->f + ", :value " +
            ValueIn(ValueOfJepsen(shape, *call, ends), true) + ", :process " +
            std::to_string(call->process) +
            (ends && call->failed ? ", :error :precondition-failed}\n" : "}\n");
  }
  return text;
}

std::string AsPrinted(const ObjectTestShape& shape, const Calls& calls) {
  std::string text;
  for (const auto& [call, ends] : EventsOfCalls(calls)) {
    text += std::to_string(call->process) + "\t:" + TypeOfEvent(*call, ends) + "\t:" + call->f +
            "\t" + ValueIn(ValueOfJepsen(shape, *call, ends), true) +
            (ends && call->failed ? "\t:precondition-failed\n" : "\n");
  }
  return text;
}

std::string AsJepsensJson(const ObjectTestShape& shape, const Calls& calls) {
  std::string text;
  for (const auto& [call, ends] : EventsOfCalls(calls)) {
    text += (text.empty() ? "[" : ", ") + (R"({"type": ")" + TypeOfEvent(*call, ends)) +
            R"(", "f": ")" + call->f + R"(", "value": )" +
            DatumToJson(ValueOfJepsen(shape, *call, ends)) + R"(, "process": )" +
            std::to_string(call->process) + "}";
  }
  return text + "]";
}

std::string AsCell(const Datum& value) {
  return value.is_nil() ? "" : "\"" + DatumToJson(value) + "\"";
}

std::string AsTableOfEvents(const ObjectTestShape&, const Calls& calls) {
  std::string text = "process,type,f,key,value\n";
  for (const auto& [call, ends] : EventsOfCalls(calls)) {
    text += std::to_string(call->process) + "," + TypeOfEvent(*call, ends) + "," + call->f + "," +
            std::to_string(call->key) + "," + AsCell(ends ? call->answer : call->argument) + "\n";
  }
  return text;
}

enum class Outputs : std::uint8_t { kAnswers, kAnswersOrOk, kStatuses };

std::string AsTable(const ObjectTestShape& shape, const Calls& calls, Outputs outputs) {
  std::string text = outputs == Outputs::kStatuses
                         ? "client,op,key,start,end,value,result\n"
                         : "client,op,key,start,end,value,result,status\n";
  for (const ObjectTestCall& call : calls) {
    const bool ends = call.returned != ObjectTestCall::kNever;
    const std::string status = !ends ? "timeout" : call.failed ? "fail" : "OK";
    const bool says_ok =
        outputs == Outputs::kAnswersOrOk && !HasAnswer(shape, call) && !call.failed;
    text += std::to_string(call.process) + "," + call.f + "," + std::to_string(call.key) + "," +
            std::to_string(call.invoked) + "," + (ends ? std::to_string(call.returned) : "") + ",";
    if (outputs == Outputs::kStatuses) {
      text += AsCell(call.argument.is_nil() && ends ? call.answer : call.argument);
    } else {
      text += AsCell(call.argument) + "," + (!ends ? "" : says_ok ? "OK" : AsCell(call.answer));
    }
    text += "," + status + "\n";
  }
  return text;
}

std::string AsOperations(const ObjectTestShape&, const Calls& calls) {
  std::string text;
  for (const ObjectTestCall& call : calls) {
    const bool ends = call.returned != ObjectTestCall::kNever;
    text +=
        R"({"client": )" + std::to_string(call.process) + R"(, "op": ")" + call.f +
        R"(", "key": )" + std::to_string(call.key) + R"(, "input": )" + DatumToJson(call.argument) +
        R"(, "output": )" + DatumToJson(ends ? call.answer : Datum()) + R"(, "ok": )" +
        (ends && call.failed ? "false" : "true") + R"(, "call": )" + std::to_string(call.invoked) +
        R"(, "return": )" + (ends ? std::to_string(call.returned) : "null") + "}\n";
  }
  return text;
}

struct Written {
  std::string format;
  std::string text;
};

std::vector<Written> InEveryFormat(const ObjectTestShape& shape, const Calls& calls) {
  std::vector<Written> all = {{"our own", AsJsonLines(shape, calls)},
                              {"EDN", AsEdn(shape, calls)},
                              {"history.txt", AsPrinted(shape, calls)},
                              {"Jepsen's JSON", AsJepsensJson(shape, calls)},
                              {"a table of events", AsTableOfEvents(shape, calls)},
                              {"a table", AsTable(shape, calls, Outputs::kAnswers)},
                              {"a table with OK", AsTable(shape, calls, Outputs::kAnswersOrOk)},
                              {"operations", AsOperations(shape, calls)}};
  // One column cannot hold both an argument and an answer.
  if (shape.model != "set" && shape.model != "accumulator")
    all.push_back({"a table of statuses", AsTable(shape, calls, Outputs::kStatuses)});
  return all;
}

std::string VerdictOfText(const std::string& text, const ReadOptions& options,
                          bool converted = false) {
  const auto recorded = ReadHistory(text, options);
  if (!recorded.ok()) return std::string(recorded.status().message());
  if (converted) return VerdictOfText(HistoryToText(*recorded), {});
  return std::string(EnumName(CheckRecorded("", text, *recorded).finding.verdict));
}

// Whether the operations say which model it is. A mutex reads as a lease does.
bool ShowsItsModel(const ObjectTestShape& shape) {
  return shape.model != "unordered-queue" && shape.model != "accumulator" &&
         shape.model != "lease" && shape.model != "set";
}

class EveryModelTest : public testing::TestWithParam<std::string> {};

TEST_P(EveryModelTest, HasTheVerdictOfItsDefinitionInEveryFormat) {
  std::array<int, 2> seen = {0, 0};
  for (std::uint64_t seed = 1; seed <= 200 && !HasFailure(); ++seed) {
    const bool is_bank = GetParam() == "bank";
    const ObjectTestShape shape{.model = GetParam(),
                                .operations = 10,
                                .keys = is_bank ? 1 : 1 + seed % 2,
                                .timeouts = seed % 3 * 10,
                                .forgotten = 25};
    const Calls calls = CallsOnObjects(shape, seed);
    ReadOptions named;
    named.model = ParseEnum<linearizability::ModelKind>(shape.model);
    // A bank may have begun with any balances, which the definition here does not try.
    const bool fits = FitsModel(shape, calls) ||
                      (is_bank && VerdictOfText(AsJsonLines(shape, calls), named) == "ok");
    ++seen[fits ? 1 : 0];
    for (const auto& [format, text] : InEveryFormat(shape, calls)) {
      EXPECT_EQ(VerdictOfText(text, named), fits ? "ok" : "violation") << format << "\n" << text;
      EXPECT_EQ(VerdictOfText(text, named, true), fits ? "ok" : "violation")
          << "converted from " << format << "\n"
          << text;
      if (ShowsItsModel(shape)) {
        EXPECT_EQ(VerdictOfText(text, {}), fits ? "ok" : "violation")
            << "guessed from " << format << "\n"
            << text;
      }
    }
  }
  EXPECT_GT(seen[0], 5);
  EXPECT_GT(seen[1], 5);
}

// More histories, in one format: the shortcuts for unique values get cases of every kind.
TEST_P(EveryModelTest, AgreesWithItsDefinitionWhereValuesDiffer) {
  if (GetParam() == "bank") return;  // it may have begun with any balances
  for (std::uint64_t seed = 1; seed <= 2'000 && !HasFailure(); ++seed) {
    const ObjectTestShape shape{.model = GetParam(),
                                .operations = 11,
                                .clients = 2 + seed % 3,
                                .timeouts = seed % 4 * 10,
                                .forgotten = 15};
    const Calls calls = CallsOnObjects(shape, seed);
    const std::string text = AsJsonLines(shape, calls);
    const auto recorded =
        ReadHistory(text, std::nullopt, ParseEnum<linearizability::ModelKind>(shape.model));
    ASSERT_TRUE(recorded.ok()) << recorded.status();
    CheckSettings settings;
    settings.verdict_only = true;  // so no search has a say where a shortcut decides
    EXPECT_EQ(EnumName(CheckRecorded("", text, *recorded, settings).finding.verdict),
              FitsModel(shape, calls) ? "ok" : "violation")
        << text;
  }
}

TEST_P(EveryModelTest, IsDecidedWithFewConfigurationsForEachOperation) {
  const ObjectTestShape shape{
      .model = GetParam(), .operations = 10'000, .clients = 5, .whole_reads = 10};
  const std::string text = AsJsonLines(shape, CallsOnObjects(shape, 1));
  const auto recorded =
      ReadHistory(text, std::nullopt, ParseEnum<linearizability::ModelKind>(shape.model));
  ASSERT_TRUE(recorded.ok()) << recorded.status();
  CheckSettings settings;
  settings.limits.configurations = 20 * shape.operations;
  settings.limits.bytes = 64 << 20;
  EXPECT_EQ(EnumName(CheckRecorded("", text, *recorded, settings).finding.verdict), "ok");
}

// In a long history, some addition overlaps two removals, and only a much later read tells.
TEST(SetTest, IsDecidedThoughSeveralRemovalsRaceWithOneAddition) {
  const ObjectTestShape shape{
      .model = "set", .operations = 200'000, .clients = 5, .whole_reads = 10};
  const std::string text = AsJsonLines(shape, CallsOnObjects(shape, 1));
  const auto recorded = ReadHistory(text, std::nullopt, linearizability::ModelKind::kSet);
  ASSERT_TRUE(recorded.ok()) << recorded.status();
  EXPECT_EQ(EnumName(CheckRecorded("", text, *recorded).finding.verdict), "ok");
}

INSTANTIATE_TEST_SUITE_P(Of, EveryModelTest, testing::ValuesIn(TestModels()), [](const auto& test) {
  std::string name = test.param;
  std::erase(name, '-');
  return name;
});

}  // namespace

}  // namespace stampede
