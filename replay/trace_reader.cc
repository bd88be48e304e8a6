#include <algorithm>
#include <array>
#include <streambuf>
#include <utility>

#include "stampede/core/text/json.h"
#include "stampede/core/text/json_scanner.h"
#include "stampede/core/text/number_text.h"
#include "stampede/core/text/plain_text.h"
#include "stampede/core/text/suggest.h"
#include "stampede/core/text/time_text.h"
#include "stampede/replay/internal/expander.h"
#include "stampede/replay/trace.h"
#include "stampede/replay/trace_check.h"
#include "stampede/scenarios/internal/fault_json.h"
#include "stampede/scenarios/internal/finding_json.h"
#include "stampede/scenarios/internal/layout_json.h"
#include "stampede/scenarios/internal/migrate.h"
#include "stampede/sim/engine/event_queue.h"
#include "stampede/sim/names.h"
#include "stampede/sim/run_options.h"

namespace stampede {
namespace {

// Splits off the first line of `text`; false when there is none left.
bool TakeLine(std::string_view& text, std::string_view& line) {
  if (text.empty()) return false;
  const std::size_t end = text.find('\n');
  line = text.substr(0, end);
  text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
  return true;
}

absl::Status AtLine(std::size_t number, const absl::Status& status) {
  return absl::InvalidArgumentError("line " + std::to_string(number) + ": " +
                                    std::string(status.message()));
}

absl::StatusOr<TracedFailure> ReadTracedFailure(const Json& line) {
  TracedFailure failure;
  ObjectReader fields(line, "");
  fields.Get("violation", failure.violation);
  fields.Get("guarantees", failure.guarantees);
  internal::ReadLimits(fields, failure.limits);
  fields.Get("scenario", failure.scenario);
  fields.Find("node_name");  // only for people
  if (auto status = fields.Finish(); !status.ok()) return status;
  return failure;
}

// Most of a trace is the inputs, effects and states of its steps, which a replay does not read.
// This checks a step's line without building their trees.
class StepSkimmer {
 public:
  // The fields that TraceReader needs. Nothing if it is no step, or if ParseJson() has to say what
  // is wrong with it.
  std::optional<Json> Skim(std::string_view line) {
    if (!line.starts_with(R"({"step":)")) return std::nullopt;
    JsonScanner scanner(line);

    if (!SkipValue(scanner, 0) || !scanner.End()) return std::nullopt;
    return std::move(fields_);
  }

 private:
  bool SkipValue(JsonScanner& scanner, int depth) {
    const std::string_view rest = scanner.Rest();
    if (!rest.starts_with('{') && !rest.starts_with('[')) return !scanner.Value().empty();
    if (depth == JsonScanner::kDeepest) return false;
    const auto first = std::ssize(keys_);
    for (bool more = scanner.Enter(rest[0]); more; more = scanner.Next(rest[0])) {
      const std::string_view key = rest[0] == '{' ? keys_.emplace_back(scanner.Key()) : "";
      const bool is_needed =
          depth == 0 && (key == R"("step")" || key == R"("at")" || key == R"("fingerprint")");
      if (!(is_needed ? Take(key, scanner.Value()) : SkipValue(scanner, depth + 1))) return false;
    }
    std::sort(keys_.begin() + first, keys_.end(), [](std::string_view a, std::string_view b) {
      return a.size() != b.size() ? a.size() < b.size() : a < b;
    });
    const bool has_duplicate =
        std::adjacent_find(keys_.begin() + first, keys_.end()) != keys_.end();
    keys_.erase(keys_.begin() + first, keys_.end());
    return !has_duplicate;
  }

  bool Take(std::string_view key, std::string_view value) {
    Json& field = fields_[Unquoted(key)];
    if (value.starts_with('"')) field = Unquoted(value);
    if (const auto number = internal::ParseNumber<std::uint64_t>(value)) field = *number;
    return !field.is_null();
  }

  std::vector<std::string_view> keys_;  // of the objects that are open
  Json fields_ = Json::object();
};

// Parses a command line of a trace, and keeps the first error.
class CommandReader {
 public:
  CommandReader(const Json& json, const NodeSlots& slots, const Vocabulary& vocabulary)
      : json_(json), slots_(slots), vocabulary_(vocabulary) {}

  absl::StatusOr<Command> Read() {
    Command command = ReadVerb();
    if (!status_.ok()) return status_;
    return command;
  }

 private:
  Command ReadVerb() {
    const std::string verb = Text("do");
    if (verb == "invoke") {
      const Json operation = json_.value("operation", Json());
      InvokeOperation invoke{Node("client"), JsonLine(operation)};
      if (json_.contains("to")) invoke.to = Node("to");
      return invoke;
    }
    if (verb == "invoke-drawn") {
      InvokeDrawn invoke{Node("client")};
      if (json_.contains("kind")) Keep(FromJson(json_["kind"], invoke.kind, "/kind"));
      return invoke;
    }
    if (verb == "fire") return ReadFire();
    if (verb == "deliver") return DeliverMessage{Message()};
    if (verb == "release") return ReleaseMessage{Message()};
    if (verb == "drop") return DropMessage{Message()};
    if (verb == "crash") return CrashNode{Node("node"), Loss(), Down(), Tear()};
    if (verb == "restart") return RestartNode{Node("node")};
    if (verb == "sync") return FinishSync{Node("node")};
    if (verb == "automatic") return MakeAutomatic{};
    if (verb == "exam") return BeginExam{};
    if (verb == "upgrade") {
      UpgradeNode upgrade{Node("node")};
      Keep(FromJson(json_.value("version", Json()), upgrade.version, "/version"));
      Keep(ValidateVersion(upgrade.version, vocabulary_.versions));
      return upgrade;
    }
    if (verb == "hold-sync") {
      HoldSync hold{Node("node")};
      Keep(FromJson(json_.value("number", Json()), hold.number, "/number"));
      return hold;
    }
    if (verb == "set-clock") {
      SetClock clock{Node("node"), {}};
      Keep(FromJson(json_.value("reads", Json()), clock.reads, "/reads"));
      return clock;
    }
    if (verb == "crash-during-step") {
      CrashDuringStep crash{Input(), Node("node"), 0, Loss(), Down(), Tear()};
      Keep(FromJson(json_.value("effect", Json()), crash.effect, "/effect"));
      return crash;
    }
    if (verb == "change-faults") {
      auto faults = FaultsFromJson(json_.value("faults", Json()), "/faults", slots_);
      Keep(faults.status());
      return faults.ok() ? ChangeFaults{*std::move(faults)} : ChangeFaults();
    }
    if (verb != "heal") {
      constexpr std::array<std::string_view, 16> kVerbs = {
          "invoke",        "fire",    "deliver",           "release",
          "drop",          "crash",   "crash-during-step", "restart",
          "change-faults", "heal",    "invoke-drawn",      "sync",
          "set-clock",     "upgrade", "hold-sync",         "automatic"};
      Error("/do: there is no command '" + verb.substr(0, 32) + "'" + Suggestion(verb, kVerbs));
    }
    HealAll heal;
    if (json_.contains("how")) Keep(FromJson(json_["how"], heal.how, "/how"));
    return heal;
  }

  Command ReadFire() {
    const std::string name = Text("timer");
    FireTimer fire{Node("node"), 0};
    while (fire.timer < vocabulary_.timers.size() && vocabulary_.timers[fire.timer] != name) {
      ++fire.timer;
    }
    if (fire.timer == vocabulary_.timers.size()) {
      Error("/timer: there is no timer '" + name.substr(0, 32) + "'" +
            Suggestion(name, vocabulary_.timers));
    }
    if (json_.contains("value")) fire.value = Text("value");
    return fire;
  }

  void Keep(const absl::Status& status) {
    if (status_.ok()) status_ = status;
  }
  void Error(const std::string& message) { Keep(absl::InvalidArgumentError(message)); }

  std::string Text(const std::string& key) {
    if (json_.contains(key) && json_[key].is_string()) return json_[key].get<std::string>();
    Error("/" + key + " is missing or not a string");
    return "";
  }
  NodeId Node(const std::string& key) {
    const auto id = NodeId::Parse(Text(key));
    if (id.has_value() && slots_.Exists(*id)) return *id;
    Error("/" + key + ": there is no such node");
    return NodeId();
  }
  MessageName Message() {
    const auto name = ParseMessageName(Text("message"), vocabulary_);
    if (!name.has_value()) Error("/message: not the name of a message");
    return name.value_or(MessageName());
  }
  std::uint64_t Input() {
    const auto input = ParseInputName(Text("input"), vocabulary_);
    if (!input.has_value()) Error("/input: not the name of an input");
    return input.value_or(0);
  }
  DiskLoss Loss() {
    const auto parsed = ParseEnum<DiskLoss>(Text("loss"));
    if (!parsed.has_value()) {
      Error("/loss: expected unsynced, nothing, everything, torn, stale or corrupted");
    }
    return parsed.value_or(DiskLoss::kUnsynced);
  }
  std::uint64_t Tear() {
    std::uint64_t tear = 0;
    if (json_.contains("tear")) Keep(FromJson(json_["tear"], tear, "/tear"));
    return tear;
  }
  Duration Down() {
    Duration span;
    Keep(FromJson(json_.value("down", Json()), span, "/down"));
    if (span < Duration() || span > kMaxDuration) Error("/down: must be between 0 and 1,000 years");
    return span;
  }

  const Json& json_;
  const NodeSlots& slots_;
  const Vocabulary& vocabulary_;
  absl::Status status_;
};

}  // namespace

namespace internal {

// Parses a trace line by line. After an error, it finishes the current line and returns the first
// error.
class TraceReader {
 public:
  TraceReader(const Vocabulary& vocabulary, bool lines) : vocabulary_(vocabulary), lines_(lines) {}

  // `is_last`: the text ends with this line.
  absl::Status Add(std::string_view line, bool is_last) {
    if (++number_ > 1 && line.find_first_not_of(" \t\r") == std::string_view::npos)
      return absl::OkStatus();  // an editor's
    if (ended_)
      return AtLine(number_, absl::InvalidArgumentError("there is more after the end line"));
    std::optional<Json> step = StepSkimmer().Skim(line);
    absl::StatusOr<Json> json =
        step.has_value() ? absl::StatusOr<Json>(*std::move(step)) : ParseJson(line);
    if (!json.ok() && is_last && number_ > 1) {
      return absl::InvalidArgumentError("the trace is truncated in line " +
                                        std::to_string(number_) +
                                        "; was the run that wrote it interrupted?");
    }
    if (!json.ok()) return AtLine(number_, json.status());
    if (!json->is_object()) return AtLine(number_, JsonMisfit("", "an object", *json));
    if (number_ == 1) version_1_ = (*json)["stampede_trace"] == 1;
    if (version_1_) MigrateTraceLine(*json);
    number_ == 1 ? ReadHeader(*json) : ReadLine(line, *json);
    if (!status_.ok()) return AtLine(number_, status_);
    digest_.Add(line);
    return absl::OkStatus();
  }

  absl::StatusOr<Trace> Finish() {
    if (!ended_) {
      return absl::InvalidArgumentError(
          "the trace is truncated: it has no end line; was the run that wrote it interrupted?");
    }
    return std::move(trace_);
  }

 private:
  void Keep(const absl::Status& status) {
    if (status_.ok()) status_ = status;
  }
  void Error(const std::string& message) { Keep(absl::InvalidArgumentError(message)); }

  void ReadHeader(const Json& json) {
    trace_.protocol = json["protocol"].get<std::string>();
    const Json cluster = json.value("cluster", Json());
    if (!cluster.is_object() || !cluster.contains("config") || !cluster["config"].is_object()) {
      return Error("/cluster is missing: an object with replicas, clients and config");
    }
    RunSpec& spec = trace_.spec;
    Json config = cluster["config"];
    const bool had_older_kernel = MigrateSettingsOfTrace(config, vocabulary_);
    spec.config = JsonLine(config);
    const Json behaviour = json.value("behaviour", Json());
    if (!behaviour.is_null() && !had_older_kernel) {
      Keep(FromJson(behaviour, trace_.behaviour.emplace(), "/behaviour"));
    }
    Keep(FromJson(cluster.value("replicas", Json()), spec.replicas, "/cluster/replicas"));
    Keep(FromJson(cluster.value("clients", Json()), spec.clients, "/cluster/clients"));
    Keep(FromJson(cluster.value("knobs", Json::array()), spec.knobs, "/cluster/knobs"));
    Keep(ReadGroupSizes(cluster.value("groups", Json::object()), vocabulary_.roles, spec.groups));
    spec.groups = spec.layout(vocabulary_).sizes();
    if (json.contains("disks")) spec.disks = JsonLine(json["disks"]);
    // The clients of a trace without these keys did not.
    spec.settings.insist = spec.settings.insist_alike = spec.settings.aims = false;
    spec.settings.network.connection_per_call = !HasObjectStore(vocabulary_.roles);
    Keep(FromJson(json.value("settings", Json()), spec.settings, "/settings"));
    Keep(FromJson(json.value("disable", Json::array()), spec.disabled, "/disable"));
    Keep(ValidateSettings(spec.settings, spec.replicas, spec.clients));
    slots_ = {spec.replicas, spec.clients};
  }

  void ReadLine(std::string_view line, const Json& json) {
    Decisions& decisions = trace_.decisions;
    if (json.contains("step")) return ReadStep(line, json);
    if (json.contains("do")) return ReadCommand(json);
    if (json.contains("message")) return ReadMessageFault(json);
    if (json.contains("release")) return ReadRelease(json);
    if (json.contains("crash")) return ReadCrash(json);
    if (json.contains("entropy")) {
      const std::uint64_t input = Input(json["entropy"], "/entropy");
      return Keep(FromJson(json.value("bits", Json()), decisions.entropy[input], "/bits"));
    }
    if (json.contains("end")) return ReadEnd(json["end"]);
    if (json.contains("lost")) return;
    if (json.contains("heal")) {
      if (json.contains("lasting")) decisions.lasting = Faults(json["lasting"], "/lasting");
      return;
    }
    if (json.contains("violation")) return ReadViolation(json);
    if (json.contains("window")) {
      std::uint64_t window = 0;
      Keep(FromJson(json["window"], window, "/window"));
      decisions.windows[window] = Faults(json.value("faults", Json()), "/faults");
      return;
    }
    Error("not a line that a trace can hold: " + std::string(line.substr(0, 60)));
  }

  void ReadViolation(const Json& json) {
    auto failure = ReadTracedFailure(json);
    if (!failure.ok()) return Keep(failure.status());
    trace_.violation = std::move(failure->violation);
    trace_.scenario = std::move(failure->scenario);
    for (const Guarantee one : failure->guarantees.value_or(std::vector<Guarantee>()))
      trace_.spec.settings.guarantees.push_back(one);
  }

  void ReadStep(std::string_view line, const Json& json) {
    std::uint64_t number = 0;
    Keep(FromJson(json["step"], number, "/step"));
    if (number != trace_.steps.size() + 1) {
      Error("expected step " + std::to_string(trace_.steps.size() + 1) + ", found step " +
            std::to_string(number));
    }
    auto& step = trace_.steps.emplace_back();
    if (lines_) step.line = line;
    if (!json.contains("fingerprint")) return Error("/fingerprint is missing");
    const bool says_when = json.contains("at") && FromJson(json["at"], trace_.last_step).ok();
    if (!says_when || trace_.last_step > Time(Scheduled::kMostTime)) trace_.last_step = Time();
    Keep(FromJson(json["fingerprint"], step.fingerprint, "/fingerprint"));
  }

  void ReadMessageFault(const Json& json) {
    const MessageName name = Message(json["message"]);
    Json fields = json;
    for (const char* key : {"message", "from_name", "to_name"}) fields.erase(key);
    MessageFault fault;
    Keep(FromJson(fields, fault));
    if (fault.delay < Duration() || fault.copy_delay < Duration() || fault.delay > kMaxDuration ||
        fault.copy_delay > kMaxDuration) {
      Error("a delay must be between 0 and 1,000 years");
    }
    trace_.decisions.message_faults[name.Packed()] = fault;
  }

  void ReadRelease(const Json& json) {
    const MessageName name = Message(json["release"]);
    Release release;
    release.role_change = json.contains("after");
    if (release.role_change) {
      release.input = Input(json["after"], "/after");
    } else if (json.contains("in_window")) {
      Keep(FromJson(json["in_window"], release.window, "/in_window"));
    } else {
      Error("a release must name the input that it follows, or have in_window");
    }
    trace_.decisions.releases[name.Packed()] = release;
  }

  void ReadCrash(const Json& json) {
    CrashPoint crash;
    std::uint64_t window = 0;
    Keep(FromJson(json["crash"], crash, "/crash"));
    Keep(FromJson(json.value("in_window", Json(0)), window, "/in_window"));
    if (!slots_.Exists(crash.node)) Error("/crash/node: there is no " + crash.node.ToString());
    trace_.decisions.crashes[window].push_back(crash);
  }

  void ReadCommand(const Json& json) {
    RecordedCommand recorded;
    Keep(FromJson(json.value("at", Json()), recorded.at, "/at"));
    Keep(FromJson(json.value("after_step", Json()), recorded.after_step, "/after_step"));
    const bool in_order = trace_.commands.empty() || trace_.commands.back().at <= recorded.at;
    if (!in_order || recorded.at > Time(Scheduled::kMostTime)) {
      Error("/at: commands must be sorted by time");
    }
    auto command = CommandReader(json, slots_, vocabulary_).Read();
    if (!command.ok()) return Keep(command.status());
    recorded.line = number_;
    recorded.command = *std::move(command);
    trace_.commands.push_back(std::move(recorded));
  }

  void ReadEnd(const Json& end) {
    if (!end.is_object() || !end.contains("digest") || !end.contains("steps") ||
        !end.contains("fingerprint")) {
      return Error("the end line must have steps, fingerprint and digest");
    }
    std::uint64_t digest = 0;
    std::uint64_t steps = 0;
    Keep(FromJson(end["digest"], digest, "/end/digest"));
    Keep(FromJson(end["steps"], steps, "/end/steps"));
    Keep(FromJson(end["fingerprint"], trace_.fingerprint, "/end/fingerprint"));
    if (steps != trace_.steps.size() || digest != digest_.value()) {
      Error(
          "the trace was altered since it was written: its lines do not match the digest in its "
          "end line");
    }
    ended_ = true;
  }

  FaultState Faults(const Json& json, const std::string& where) {
    auto faults = FaultsFromJson(json, where, slots_);
    Keep(faults.status());
    return faults.ok() ? *std::move(faults) : FaultState();
  }
  MessageName Message(const Json& json) {
    const auto name =
        json.is_string() ? ParseMessageName(json.get<std::string>(), vocabulary_) : std::nullopt;
    if (!name.has_value()) {
      Keep(JsonMisfit("", "the name of a message, such as \"Prepare#3 r0->r2\"", json));
    }
    return name.value_or(MessageName());
  }
  std::uint64_t Input(const Json& json, const std::string& where) {
    const auto input =
        json.is_string() ? ParseInputName(json.get<std::string>(), vocabulary_) : std::nullopt;
    if (!input.has_value()) Keep(JsonMisfit(where, "the name of an input", json));
    return input.value_or(0);
  }

  const Vocabulary vocabulary_;
  const bool lines_;  // whether to keep the text of step lines
  Trace trace_;
  NodeSlots slots_;
  std::size_t number_ = 0;  // the current line number
  Hasher digest_;           // of all lines before the end line
  bool version_1_ = false;
  bool ended_ = false;
  absl::Status status_;
};

}  // namespace internal

absl::StatusOr<std::string> TraceProtocol(std::string_view text) {
  std::string copy;
  const auto plain = PlainText(text, copy);
  if (!plain.ok()) return plain.status();
  text = *plain;
  std::string_view line;
  if (!TakeLine(text, line)) return absl::InvalidArgumentError("the file is empty");
  const auto json = ParseJson(line);
  if (!json.ok() || !json->is_object() || !json->contains("stampede_trace")) {
    return absl::InvalidArgumentError(
        "line 1: not a stampede trace; its first line begins {\"stampede_trace\": ...}");
  }
  const auto version = CheckVersion((*json)["stampede_trace"], kTraceVersion, "", "trace");
  if (!version.ok()) return AtLine(1, version);
  std::string protocol;
  if (!json->contains("protocol"))
    return absl::InvalidArgumentError("line 1: no protocol is named");
  if (auto status = FromJson((*json)["protocol"], protocol, "/protocol"); !status.ok()) {
    return AtLine(1, status);
  }
  return protocol;
}

absl::StatusOr<Trace> ParseTrace(std::string_view text, const Vocabulary& vocabulary, bool lines) {
  std::string copy;
  const auto plain = PlainText(text, copy);  // the digest ignores the style of line endings
  if (!plain.ok()) return plain.status();
  if (const auto protocol = TraceProtocol(*plain); !protocol.ok()) return protocol.status();
  internal::TraceReader reader(vocabulary, lines);
  text = *plain;
  for (std::string_view line; TakeLine(text, line);) {
    if (auto status = reader.Add(line, text.empty()); !status.ok()) return status;
  }
  return reader.Finish();
}

namespace {

// The last line is number 0. An editor may have added empty lines.
Json LineFromEnd(std::string_view text, int number) {
  std::string copy;
  text = PlainText(text, copy).value_or("");
  for (; number >= 0; --number) {
    text = text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
    const std::size_t begin = text.rfind('\n') + 1;
    text = number > 0 ? text.substr(0, begin) : text.substr(begin);
  }
  return ParseJson(text).value_or(Json());
}

}  // namespace

std::uint64_t StepsOfTrace(std::string_view text) {
  const Json line = LineFromEnd(text, 0);
  std::uint64_t steps = 0;
  if (line.contains("end") && line["end"].contains("steps"))
    FromJson(line["end"]["steps"], steps).IgnoreError();
  return steps;
}

std::optional<TracedFailure> FailureOfTrace(std::string_view text) {
  const Json line = LineFromEnd(text, 1);
  if (!line.is_object() || !line.contains("violation")) return std::nullopt;
  auto failure = ReadTracedFailure(line);
  return failure.ok() ? std::optional(*std::move(failure)) : std::nullopt;
}

std::string StepLine(std::string_view text, std::uint64_t step) {
  const std::string number = "\"step\":" + std::to_string(step);
  std::string_view line;
  TakeLine(text, line);
  internal::Expander expander(ParseJson(line).value_or(Json()));
  while (TakeLine(text, line)) {
    const bool keeps = line.find("\"$kept\"") != std::string_view::npos;
    if (!keeps && line.find(number) == std::string_view::npos) continue;
    const auto json = ParseJson(line);
    if (!json.ok() || !json->is_object() || !json->contains("step")) continue;
    const auto whole = expander.Expand(*json);
    if ((*json)["step"] == step)
      return keeps && whole.ok() ? (*whole)->ToText() : std::string(line);
  }
  return "";
}

class internal::TraceCheck::Buffer final : public std::streambuf {
 public:
  Buffer(std::ostream& out, const Vocabulary& vocabulary, std::size_t most_bytes)
      : out_(out), reader_(vocabulary, /*lines=*/false), most_bytes_(most_bytes) {}

  absl::Status Finish() {
    if (bytes_ <= most_bytes_) return status_.ok() ? reader_.Finish().status() : status_;
    return absl::InvalidArgumentError("it has " + std::to_string(bytes_) + " bytes, and at most " +
                                      std::to_string(most_bytes_) +
                                      " are read; leave out --states, or shorten the run");
  }

 private:
  std::streamsize xsputn(const char* bytes, std::streamsize count) override {
    out_.write(bytes, count);
    std::string_view text(bytes, static_cast<std::size_t>(count));
    bytes_ += text.size();
    while (status_.ok() && bytes_ <= most_bytes_ && !text.empty()) {
      const std::size_t end = text.find('\n');
      line_ += text.substr(0, end);
      if (end == std::string_view::npos) break;
      status_ = reader_.Add(line_, /*is_last=*/false);
      line_.clear();
      text.remove_prefix(end + 1);
    }
    return count;
  }
  int_type overflow(int_type letter) override {
    const char byte = traits_type::to_char_type(letter);
    if (letter != traits_type::eof()) xsputn(&byte, 1);
    return traits_type::not_eof(letter);
  }
  int sync() override { return out_.flush() ? 0 : -1; }

  std::ostream& out_;
  TraceReader reader_;
  const std::size_t most_bytes_;
  std::size_t bytes_ = 0;
  std::string line_;
  absl::Status status_;
};

internal::TraceCheck::TraceCheck(std::ostream& out, const Vocabulary& vocabulary,
                                 std::size_t most_bytes)
    : buffer_(std::make_unique<Buffer>(out, vocabulary, most_bytes)), stream_(buffer_.get()) {}
internal::TraceCheck::~TraceCheck() = default;

absl::Status internal::TraceCheck::Finish(const std::string& file) {
  const absl::Status status = buffer_->Finish();
  if (status.ok()) return status;
  return absl::InvalidArgumentError("the trace " + file + " was written, but cannot be replayed: " +
                                    std::string(status.message()));
}

}  // namespace stampede
