// A history has one verdict, however it was saved: random histories in every format, in the forms
// that systems, spreadsheets and people give to files. The verdict follows from the definition.
#include <array>
#include <fstream>
#include <functional>
#include <gtest/gtest.h>
#include <string>
#include <utility>
#include <vector>

#include "stampede/histories/history_check.h"
#include "stampede/hunt/files/files.h"
#include "stampede/replay/compression.h"
#include "tests/simulated_store.h"

namespace stampede {
namespace {

// Draws in which forms a file is written, and remembers their names.
class Forms {
 public:
  explicit Forms(std::uint64_t seed) : draws_(seed) {}

  bool Has(const std::string& name) { return Choose({"", name}) != 0; }
  // One of these; the first has no name, since it is the usual one.
  std::size_t Choose(const std::vector<std::string>& names) {
    const std::size_t chosen = draws_.OneIn(3) ? draws_.Below(names.size()) : 0;
    if (chosen != 0) names_ += (names_.empty() ? "" : ", ") + names[chosen];
    return chosen;
  }
  template <class T>
  void Shuffle(std::vector<T>& items) {
    for (std::size_t i = items.size(); i > 1; --i) std::swap(items[i - 1], items[draws_.Below(i)]);
  }
  const std::string& names() const { return names_; }

 private:
  Draws draws_;
  std::string names_;
};

std::string Quoted(const std::string& text) {
  return "\"" + text + "\"";
}

std::string Joined(const std::vector<std::string>& parts, const std::string& between) {
  std::string all;
  for (const std::string& part : parts) all += (all.empty() ? "" : between) + part;
  return all;
}

// A call and its end in the words of JSON and of EDN, whose difference is small.
class Words {
 public:
  explicit Words(bool edn) : edn_(edn) {}

  std::string Nil() const { return edn_ ? "nil" : "null"; }
  std::string Name(const std::string& name) const { return edn_ ? ":" + name : Quoted(name); }
  // A value: a number in a register, where nothing is nil, and a text in a store.
  std::string Value(const TestCall& call, const std::string& value) const {
    if (!call.key.empty()) return Quoted(value);
    return value.empty() ? Nil() : value;
  }
  std::string ValueOf(const TestEvent& event) const {
    const TestCall& call = *event.call;
    if (call.reads()) return event.type == "ok" ? Value(call, call.answer) : Nil();
    return call.f == "cas" ? "[" + call.a + (edn_ ? " " : ",") + call.b + "]" : Value(call, call.a);
  }
  std::string Map(const std::vector<std::pair<std::string, std::string>>& fields, bool wide) const {
    std::vector<std::string> parts;
    for (const auto& [name, value] : fields) {
      parts.push_back(Name(name) + (edn_ ? " " : wide ? " : " : ":") + value);
    }
    return "{" + Joined(parts, wide ? ", " : edn_ ? " " : ",") + "}";
  }

 private:
  bool edn_;
};

// The events as maps.
std::vector<std::string> MapsOf(const std::vector<TestCall>& calls, const Words& words,
                                Forms& forms) {
  const bool wide = forms.Has("wide");
  const bool ordered = !forms.Has("keys in any order");
  const bool has_index = forms.Has("index");
  const bool has_time = forms.Has("time");
  const bool leaves_out = forms.Has("answers without what is known");
  std::vector<std::string> maps;
  for (const TestEvent& event : EventsOf(calls)) {
    const TestCall& call = *event.call;
    std::vector<std::pair<std::string, std::string>> fields = {
        {"process", std::to_string(call.process)},
        {"type", words.Name(std::string(event.type))},
        {"f", words.Name(call.f)}};
    if (!call.key.empty()) fields.emplace_back("key", Quoted(call.key));
    if (!leaves_out || event.type == "invoke" || call.reads()) {
      fields.emplace_back("value", words.ValueOf(event));
    }
    if (event.timed_out()) fields.emplace_back("error", words.Name("timeout"));
    if (!call.done && event.type == "fail") {
      fields.emplace_back("error", words.Name("precondition-failed"));
    }
    if (has_index) fields.emplace_back("index", std::to_string(maps.size()));
    if (has_time) fields.emplace_back("time", std::to_string(1'000'000 + 1500 * event.place));
    if (!ordered) forms.Shuffle(fields);
    maps.push_back(words.Map(fields, wide));
  }
  return maps;
}

std::string JsonLines(const std::vector<TestCall>& calls, Forms& forms) {
  const std::string header = "{\"stampede_history\": 1}\n";
  const std::string between = forms.Has("blank lines") ? "\n\n" : "\n";
  return (forms.Has("a header") ? header : "") +
         Joined(MapsOf(calls, Words(false), forms), between) + "\n";
}

std::string JsonArray(const std::vector<TestCall>& calls, Forms& forms) {
  const std::string between = forms.Has("one line") ? "," : ",\n  ";
  return "[" + Joined(MapsOf(calls, Words(false), forms), between) + "]\n";
}

std::string Edn(const std::vector<TestCall>& calls, Forms& forms) {
  std::vector<std::string> maps = MapsOf(calls, Words(true), forms);
  if (forms.Has("records")) {
    for (std::string& map : maps) map.insert(0, "#jepsen.history.Op");
  }
  const std::string all = Joined(maps, "\n");
  switch (forms.Choose({"", "in a vector", "in a list", "behind a comment"})) {
    case 1: return "[" + all + "]\n";
    case 2: return "(" + all + ")\n";
    case 3: return "; a history\n" + all + "\n";
    default: return all + "\n";
  }
}

// The lines that Jepsen prints.
std::string Printed(const std::vector<TestCall>& calls, const std::string& prefix, Forms& forms) {
  const std::string between = forms.Has("blanks for tabs") ? "   " : "\t";
  const bool has_nemesis = forms.Has("a nemesis");
  std::string text;
  for (const TestEvent& event : EventsOf(calls)) {
    const TestCall& call = *event.call;
    std::string value = event.timed_out() ? ":timed-out" : Words(true).ValueOf(event);
    if (!call.done && event.type == "fail") value += between + ":precondition-failed";
    text +=
        prefix +
        Joined({std::to_string(call.process), ":" + std::string(event.type), ":" + call.f, value},
               between) +
        "\n";
    if (has_nemesis && event.place == 3) {
      text += prefix + Joined({":nemesis", ":info", ":start", "nil"}, between) + "\n";
    }
  }
  return text;
}

std::string HistoryTxt(const std::vector<TestCall>& calls, Forms& forms) {
  return Printed(calls, "", forms);
}

std::string JepsenLog(const std::vector<TestCall>& calls, Forms& forms) {
  const std::string newer = "2026-12-18 10:00:00,123{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ";
  const bool is_newer = forms.Has("as newer versions log");
  const std::string text = Printed(calls, is_newer ? newer : "INFO  jepsen.util - ", forms);
  return forms.Has("other lines") ? "INFO  jepsen.core - Running 5\" test\n" + text : text;
}

// The times of calls and returns in a file that has an operation a line.
class Times {
 public:
  explicit Times(std::size_t form) : form_(form) {}
  std::string At(std::size_t place) const {
    const std::string digits = std::to_string(100 + place);  // up to 999
    switch (form_) {
      case 1: return "0." + digits;
      default: return digits;
    }
  }

 private:
  std::size_t form_;
};

std::string Csv(const std::vector<TestCall>& calls, Forms& forms) {
  enum { kCall, kReturn, kClient, kOp, kKey, kValue, kOutput, kStatus };
  std::vector<std::pair<int, std::string>> columns = {
      {kCall, "call"}, {kReturn, "return"}, {kClient, "client_id"}, {kOp, "op"},
      {kKey, "key"},   {kValue, "value"},   {kOutput, "output"},    {kStatus, "status"}};
  if (forms.Has("other titles")) {
    columns = {
        {kCall, "Start_Time"}, {kReturn, "End_Time"}, {kClient, "Process"}, {kOp, "F"},
        {kKey, "Key"},         {kValue, "Input"},     {kOutput, "Result"},  {kStatus, "Type"}};
  }
  if (forms.Has("columns in any order")) forms.Shuffle(columns);
  const Times times(forms.Choose({"", "fractions"}));
  const bool quotes = forms.Has("quotes");
  const bool ends = forms.Has("times of timeouts");
  const auto line = [&](std::vector<std::string> cells) {
    if (quotes) std::transform(cells.begin(), cells.end(), cells.begin(), Quoted);
    // Joined would leave out the comma behind empty cells at the beginning.
    std::string text = cells[0];
    for (std::size_t i = 1; i < cells.size(); ++i) text += "," + cells[i];
    return text;
  };
  std::vector<std::string> rows;
  for (const TestCall& call : calls) {
    const bool is_open = call.returned == TestCall::kNever;
    std::vector<std::string> cells;
    for (const auto& [column, title] : columns) {
      switch (column) {
        case kCall: cells.push_back(times.At(call.invoked)); break;
        case kReturn:
          cells.push_back(!is_open ? times.At(call.returned)
                          : ends   ? times.At(call.timed_out)
                                   : "");
          break;
        case kClient: cells.push_back(std::to_string(call.process)); break;
        case kOp: cells.push_back(call.f); break;
        case kKey: cells.push_back(call.key); break;
        case kValue:
          cells.push_back(call.f == "cas" ? "[" + call.a + " " + call.b + "]" : call.a);
          break;
        case kOutput: cells.push_back(is_open ? "" : call.answer); break;
        default: cells.emplace_back(is_open ? "timeout" : call.done ? "ok" : "fail");
      }
    }
    rows.push_back(line(std::move(cells)));
  }
  if (forms.Has("rows in any order")) forms.Shuffle(rows);
  std::vector<std::string> titles;
  for (const auto& [column, title] : columns) titles.push_back(title);
  return line(std::move(titles)) + "\n" + Joined(rows, "\n") + "\n";
}

std::string Operations(const std::vector<TestCall>& calls, Forms& forms) {
  const Words json(false);
  const bool plain_output = forms.Has("outputs that are values");
  std::vector<std::string> operations;
  for (const TestCall& call : calls) {
    const char* number = call.reads() ? "0" : call.f == "write" || call.f == "put" ? "1" : "2";
    std::vector<std::pair<std::string, std::string>> input = {{"Op", number}};
    if (!call.key.empty()) input.emplace_back("Key", Quoted(call.key));
    if (call.f == "cas") {
      input.emplace_back("Arg1", call.a);
      input.emplace_back("Arg2", call.b);
    } else if (!call.reads()) {
      input.emplace_back("Value", json.Value(call, call.a));
    }
    std::string output = json.Value(call, call.answer);
    if (call.f == "cas") output = call.done ? "true" : "false";
    if (!plain_output) output = json.Map({{call.f == "cas" ? "Ok" : "Value", output}}, false);
    std::vector<std::pair<std::string, std::string>> fields = {
        {"ClientId", std::to_string(call.process)},
        {"Input", json.Map(input, false)},
        {"Call", std::to_string(call.invoked)}};
    if (call.returned != TestCall::kNever) {
      fields.emplace_back("Output", output);
      fields.emplace_back("Return", std::to_string(call.returned));
    }
    operations.push_back(json.Map(fields, false));
  }
  if (forms.Has("in any order")) forms.Shuffle(operations);
  if (forms.Has("in an array")) return "[" + Joined(operations, ",\n") + "]\n";
  return Joined(operations, "\n") + "\n";
}

std::string Tipocket(const std::vector<TestCall>& calls, Forms&) {
  const Words json(false);
  std::string text;
  for (const TestEvent& event : EventsOf(calls)) {
    const TestCall& call = *event.call;
    const bool is_call = event.type == "invoke";
    const bool exists = !call.answer.empty();
    const std::string data = is_call ? json.Map({{"Op", call.reads()        ? "0"
                                                        : call.f == "write" ? "1"
                                                                            : "2"},
                                                 {"Arg1", call.a.empty() ? "0" : call.a},
                                                 {"Arg2", call.b.empty() ? "0" : call.b}},
                                                false)
                                     : json.Map({{"Ok", call.done ? "true" : "false"},
                                                 {"Exists", exists ? "true" : "false"},
                                                 {"Value", exists ? call.answer : "0"},
                                                 {"Unknown", event.timed_out() ? "true" : "false"}},
                                                false);
    text += json.Map({{"action", Quoted(is_call ? "call" : "return")},
                      {"proc", std::to_string(call.process)},
                      {"data", data}},
                     false) +
            "\n";
  }
  return text;
}

std::string Replaced(std::string text, const std::string& from, const std::string& to) {
  for (std::size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += to.size()) {
    text.replace(at, from.size(), to);
  }
  return text;
}

// The bytes of the file.
std::string Saved(std::string text, Forms& forms) {
  if (forms.Has("no last line end")) text.pop_back();
  const std::size_t line_ends = forms.Choose({"", "CRLF", "CR", "CR CR LF"});
  const std::array<std::string, 4> ends = {"\n", "\r\n", "\r", "\r\r\n"};
  text = Replaced(text, "\n", ends[line_ends]);
  const auto wide = [&text](bool big_endian) {
    std::string bytes;
    for (const char letter : text) {
      if (big_endian) bytes += '\0';
      bytes += letter;
      if (!big_endian) bytes += '\0';
    }
    return bytes;
  };
  switch (forms.Choose(
      {"", "a byte-order mark", "UTF-16", "UTF-16, big endian", "a Ctrl-Z", "NULs at the end"})) {
    case 1: text.insert(0, "\xEF\xBB\xBF"); break;
    case 2: text = "\xFF\xFE" + wide(false); break;
    case 3: text = "\xFE\xFF" + wide(true); break;
    case 4: text += '\x1A'; break;
    case 5: text.append(100, '\0'); break;
    default: break;
  }
  switch (forms.Choose({"", "gzip", "Zstandard", "gzip filled up with zeros"})) {
    case 1: return Compress(text, Compression::kGzip);
    case 2: return Compress(text, Compression::kZstandard);
    case 3: return Compress(text, Compression::kGzip) + std::string(512, '\0');
    default: return text;
  }
}

struct Format {
  std::string name;
  std::function<std::string(const std::vector<TestCall>&, Forms&)> write;
  bool has_registers = true;
  bool has_stores = true;
};

class HistoryFormsTest : public testing::TestWithParam<Format> {};

TEST_P(HistoryFormsTest, HaveTheVerdictOfTheHistory) {
  const std::string file = testing::TempDir() + "/history_forms_" + GetParam().name;
  std::array<int, 2> seen = {0, 0};
  int wrong = 0;
  for (std::uint64_t seed = 1; seed <= 300 && wrong < 5; ++seed) {
    TestStore store;
    store.keys = GetParam().has_stores && (seed % 2 == 0 || !GetParam().has_registers) ? 2 : 0;
    store.clients = 3;
    store.operations = 14;
    store.defect = static_cast<TestStore::Defect>(seed % 3);
    const std::vector<TestCall> calls = CallsOf(store, Mix(seed, 1));
    const bool good = IsLinearizable(calls);
    ++seen[good ? 1 : 0];

    Forms forms(Mix(seed, 2));
    const std::string text = GetParam().write(calls, forms);
    std::ofstream(file, std::ios::binary) << Saved(text, forms);
    const auto read = ReadFile(file);
    auto recorded = read.ok() ? ReadHistory(*read) : absl::StatusOr<RecordedHistory>(read.status());
    std::string found = std::string(recorded.status().message());
    if (recorded.ok()) {
      found = EnumName(
          linearizability::CheckWholeHistory(recorded->model, recorded->history).finding.verdict);
    }
    const std::string expected = good ? "ok" : "violation";
    if (found == expected) continue;
    ++wrong;
    ADD_FAILURE() << "in the form: " << forms.names() << "\nexpected " << expected << ", found "
                  << found << "\n"
                  << text;
  }
  EXPECT_GT(seen[0], 20);
  EXPECT_GT(seen[1], 20);
}

INSTANTIATE_TEST_SUITE_P(Every, HistoryFormsTest,
                         testing::Values(Format{"JsonLines", JsonLines},
                                         Format{"JsonArray", JsonArray}, Format{"Edn", Edn},
                                         Format{"HistoryTxt", HistoryTxt, true, false},
                                         Format{"JepsenLog", JepsenLog, true, false},
                                         Format{"Csv", Csv}, Format{"Operations", Operations},
                                         Format{"Tipocket", Tipocket, true, false}),
                         [](const auto& test) { return test.param.name; });

}  // namespace
}  // namespace stampede
