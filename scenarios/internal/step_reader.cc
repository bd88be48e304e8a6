#include "stampede/scenarios/internal/step_reader.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/text/number_text.h"
#include "stampede/scenarios/internal/fault_json.h"
#include "stampede/scenarios/internal/object_reader.h"
#include "stampede/sim/run_options.h"

namespace stampede {
namespace {

using namespace scenario;  // NOLINT(google-build-using-namespace): the vocabulary of the format

// Reads one step. The keys that are present determine its action.
class StepReader {
 public:
  StepReader(const Json& json, std::string where, const Vocabulary& vocabulary)
      : fields_(json, std::move(where)), vocabulary_(vocabulary) {}

  absl::StatusOr<Step> Read() {
    fields_.Get("name", step_.name);
    fields_.Get("note", step_.note);
    ReadTrigger();
    ReadAction();
    if (fields_.Get("optional", step_.is_optional) && std::holds_alternative<Until>(step_.action))
      Refuse("optional", R"("until" cannot be optional; use "run" to wait without a condition)");
    if (auto status = fields_.Finish(); !status.ok()) return status;
    if (actions_.size() == 1) return std::move(step_);
    std::string found;
    for (const std::string_view action : actions_) found += " " + std::string(action);
    return absl::InvalidArgumentError(
        fields_.where() + ": a step must do exactly one thing, but this one does " +
        (actions_.empty()
             ? "nothing; it needs one of invoke, fire, deliver, drop, duplicate, delay, hold, "
               "release, crash, entropy, restart, upgrade, resume, heal, end, run, until, check, "
               "never, settle, action, driver, or a fault: " +
                   FaultNames()
             : std::to_string(actions_.size()) + ":" + found));
  }

 private:
  auto ConditionParser() const {
    return [this](const std::string& text) { return ParseCondition(text, vocabulary_); };
  }

  void ReadTrigger() {
    int triggers = 0;
    Duration at;
    if (fields_.Get("at", at)) {
      step_.trigger = AtTime{Time(at.microseconds())};
      ++triggers;
    }
    Duration plus;
    const bool has_plus = fields_.Get("plus", plus);
    std::string after;
    if (fields_.Get("after", after)) {
      const auto input = ParseInputName(after, vocabulary_);
      if (input.has_value()) {
        step_.trigger = AfterInput{*input, plus};
      } else {
        step_.trigger = AfterStep{after, plus};
      }
      ++triggers;
    } else if (has_plus) {
      fields_.ReportError(absl::InvalidArgumentError(fields_.where() +
                                                     ": \"plus\" can only be used with \"after\""));
    }
    Condition condition;
    if (fields_.Get("when", condition, ConditionParser())) {
      step_.trigger = When{condition};
      ++triggers;
    }
    if (triggers > 1) {
      fields_.ReportError(absl::InvalidArgumentError(
          fields_.where() + ": a step can have only one trigger: \"at\", \"after\" or \"when\""));
    }
  }

  void ReadAction() {
    if (scenario::Invoke invoke; Is("invoke")) {
      const Json* operation = fields_.Find("invoke");
      invoke.operation = JsonLine(*operation);
      invoke.client = NodeId::Client(0);
      fields_.Get("client", invoke.client, ParseNode);
      if (NodeId to; fields_.Get("to", to, ParseNode)) invoke.to = to;
      if (const Json* answers = fields_.Find("answers")) invoke.answers = JsonLine(*answers);
      step_.action = invoke;
    }
    if (Is("fire")) ReadFire();
    if (Is("action")) ReadCommand("action");
    if (Is("driver")) ReadCommand("driver");
    ReadOnMessages();
    ReadInject();
    if (Resume resume; Is("resume")) {
      fields_.GetAll("resume", resume.nodes, ParseNode);
      step_.action = resume;
    }
    if (Is("crash")) ReadCrash();
    if (Entropy entropy; Is("entropy")) {
      fields_.Get("entropy", entropy.bits);
      Need(ReadIn(entropy.input), "in", "the input whose step is given these bits");
      step_.action = entropy;
    }
    if (Restart restart; Is("restart")) {
      fields_.Get("restart", restart.node, ParseNode);
      step_.action = restart;
    }
    if (Sync sync; Is("sync")) {
      fields_.Get("sync", sync.node, ParseNode);
      step_.action = sync;
    }
    if (Upgrade upgrade; Is("upgrade")) {
      fields_.Get("upgrade", upgrade.node, ParseNode);
      upgrade.version = vocabulary_.versions.newest;
      const bool is_clear = vocabulary_.versions.oldest + 1 >= upgrade.version;
      Need(fields_.Get("version", upgrade.version) || is_clear, "version",
           "the protocol has more than two");
      if (auto status = ValidateVersion(upgrade.version, vocabulary_.versions); !status.ok())
        Refuse("version", std::string(status.message()));
      if (!vocabulary_.versions.are_several())
        Refuse("upgrade", "the protocol declares only one version");
      step_.action = upgrade;
    }
    if (Is("automatic")) {
      const Json& json = *fields_.Find("automatic");
      if (json != true) fields_.ReportError(JsonMisfit(fields_.At("automatic"), "true", json));
      step_.action = Automatic{};
    }
    if (Clock clock; Is("clock")) {
      fields_.Get("clock", clock.node, ParseNode);
      fields_.Get("reads", clock.reads);
      step_.action = clock;
    }
    if (Is("heal")) ReadHeal();
    if (EndRule end; Is("end")) {
      fields_.Get("end", end.name);
      step_.action = end;
    }
    if (scenario::Run run; Is("run")) {
      fields_.Get("run", run.span);
      step_.action = run;
    }
    if (Until until; Is("until")) {
      fields_.Get("until", until.condition, ConditionParser());
      until.within = Seconds(10);
      fields_.Get("within", until.within);
      step_.action = until;
    }
    if (Is("check")) ReadCheck();
    if (Never never; Is("never")) {
      fields_.Get("never", never.condition, ConditionParser());
      ReadSpan(never.span);
      step_.action = never;
    }
    if (bool settle = true; Is("settle")) {
      fields_.Get("settle", settle);
      if (!settle) fields_.ReportError(JsonMisfit(fields_.At("settle"), "true", Json(false)));
      step_.action = Settle{};
    }
  }

  void ReadFire() {
    fields_.Get("fire", step_.action, [this](const std::string& text) -> absl::StatusOr<Action> {
      if (vocabulary_.timers.empty()) {
        return absl::InvalidArgumentError("the protocol has no timers");
      }
      const TimerText parts = SplitTimerText(text);
      const auto node = NodeId::Parse(parts.node);
      if (!node.has_value()) {
        return absl::InvalidArgumentError("a timer is written \"" +
                                          std::string(vocabulary_.timers[0]) + " r0\", not \"" +
                                          text.substr(0, 64) + "\"");
      }
      const std::string& timer = parts.kind;
      for (std::size_t i = 0; i < vocabulary_.timers.size(); ++i) {
        if (vocabulary_.timers[i] == timer)
          return Fire{*node, static_cast<std::uint8_t>(i), parts.value};
      }
      return absl::InvalidArgumentError("there is no timer '" + timer.substr(0, 64) + "'" +
                                        Suggestion(timer, vocabulary_.timers));
    });
  }

  void ReadCommand(std::string_view key) {
    const bool is_driver = key == "driver";
    NodeId node = is_driver ? NodeId::Client(0) : NodeId::Replica(0);
    if (!is_driver)
      Need(fields_.Get("on", node, ParseNode), "on", "the node that runs the command");
    fields_.Get(key, step_.action, [&](const std::string& name) -> absl::StatusOr<Action> {
      std::vector<std::string_view> names;
      for (std::size_t i = 0; i < vocabulary_.timers.size(); ++i) {
        if (is_driver ? !vocabulary_.IsDriver(i) : !vocabulary_.IsAction(i)) continue;
        if (vocabulary_.timers[i] == name) return Fire{node, static_cast<std::uint8_t>(i)};
        names.push_back(vocabulary_.timers[i]);
      }
      return absl::InvalidArgumentError("no " + std::string(key) +
                                        " that a step can start is called '" + name.substr(0, 64) +
                                        "'" + Suggestion(name, names));
    });
  }

  void ReadOnMessages() {
    using Verb = OnMessages::Verb;
    constexpr std::array<std::pair<std::string_view, Verb>, 6> kVerbs = {
        {{"drop", Verb::kDrop},
         {"duplicate", Verb::kDuplicate},
         {"delay", Verb::kDelay},
         {"hold", Verb::kHold},
         {"release", Verb::kRelease},
         {"deliver", Verb::kDeliver}}};
    for (const auto& [key, verb] : kVerbs) {
      if (!Is(key)) continue;
      if ((verb == Verb::kHold || verb == Verb::kRelease) && ReadSync(key)) continue;
      OnMessages on;
      on.verb = verb;
      ReadMessages(key, on);
      const bool has_by =
          (verb == Verb::kDelay || verb == Verb::kDuplicate) && fields_.Get("by", on.by);
      if (verb == Verb::kDelay) Need(has_by, "by", "how much later the message arrives");
      if (verb == Verb::kDuplicate) ReadCopy(on);
      fields_.Get("which", on.which,
                  [](const std::string& which) -> absl::StatusOr<OnMessages::Which> {
                    if (which == "oldest") return OnMessages::Which::kOldest;
                    if (which == "all") return OnMessages::Which::kAll;
                    if (which == "every") return OnMessages::Which::kEvery;
                    return absl::InvalidArgumentError("expected oldest, all or every, not \"" +
                                                      which.substr(0, 32) + "\"");
                  });
      const bool now = verb == Verb::kRelease || verb == Verb::kDeliver;
      if (now && on.which == OnMessages::Which::kEvery) {
        fields_.ReportError(absl::InvalidArgumentError(
            fields_.At("which") + ": messages that are not sent yet cannot be " +
            (verb == Verb::kRelease ? "released" : "delivered") + "; use oldest or all"));
      }
      ReadTests(on);
      if (on.which == OnMessages::Which::kEvery) fields_.Get("for", on.span);
      step_.action = std::move(on);
    }
  }

  void ReadCopy(OnMessages& on) {
    const Json* copy = fields_.Find("copy");
    if (copy == nullptr) return;
    if (*copy != "held") fields_.ReportError(JsonMisfit(fields_.At("copy"), R"("held")", *copy));
    if (on.by != Duration()) Refuse("by", "a held copy arrives when a step releases it");
    on.holds_copy = true;
  }

  // Whether the key names a sync: "sync r1", or for `hold` also "sync#3 r1". A message has an
  // arrow.
  bool ReadSync(std::string_view key) {
    const Json& json = *fields_.Find(key);
    const std::string text = json.is_string() ? json.get<std::string>() : "";
    if (!text.starts_with("sync") || text.find("->") != std::string::npos) return false;
    const std::size_t blank = std::min(text.find(' '), text.size() - 1);
    const auto node = NodeId::Parse(text.substr(blank + 1));
    std::uint64_t number = 0;
    const bool is_counted = key == "hold" && text.starts_with("sync#") &&
                            internal::ParseNumber(text.substr(5, blank - 5), number) && number > 0;
    if (!node.has_value() || (!is_counted && !text.starts_with("sync "))) {
      Refuse(key, "a sync is written \"sync r1\", not \"" + text.substr(0, 64) + "\"");
    } else {
      step_.action = key == "hold" ? Action(Hold{*node, number}) : Action(Sync{*node});
    }
    return true;
  }

  using Tests = std::vector<Condition::Test>;
  absl::StatusOr<Tests> ParseTests(std::span<const MessagePattern> of,
                                   const std::string& text) const {
    const auto has_type = [](const MessagePattern& one) { return one.type.has_value(); };
    if (of.empty() || !std::ranges::all_of(of, has_type))
      return absl::InvalidArgumentError("it needs the type of the message, not *");
    const auto parsed = ParseCondition(
        "received " + ShowPattern(of[0], vocabulary_) + " with " + text, vocabulary_);
    if (parsed.ok() && parsed->rest.empty() && parsed->times == 1 && !parsed->again)
      return parsed->tests;
    return absl::InvalidArgumentError(
        "expected a comparison of one field, such as \"term >= 2\", or a list of them, not \"" +
        text.substr(0, 64) + "\"");
  }

  void ReadMessages(std::string_view key, OnMessages& on) {
    fields_.GetAll(key, on.messages,
                   [&](const std::string& text) -> absl::StatusOr<MessagePattern> {
                     constexpr std::string_view kWith = " with ";
                     const std::size_t with = text.find(kWith);
                     auto pattern = ParseMessagePattern(text.substr(0, with), vocabulary_);
                     if (!pattern.ok() || with == std::string::npos) return pattern;
                     auto tests = ParseTests({&*pattern, 1}, text.substr(with + kWith.size()));
                     if (!tests.ok()) return tests.status();
                     on.contents.resize(on.messages.size());
                     on.contents.back() = *std::move(tests);
                     return pattern;
                   });
    if (!on.contents.empty()) on.contents.resize(on.messages.size());
  }

  void ReadTests(OnMessages& on) {
    std::vector<Tests> lists;
    fields_.GetAll("with", lists,
                   [&](const std::string& text) { return ParseTests(on.messages, text); });
    for (const Tests& tests : lists) on.with.insert(on.with.end(), tests.begin(), tests.end());
  }

  void ReadInject() {
    Inject inject;
    const auto names = ReadFaults(fields_, inject.fault);
    actions_.insert(actions_.end(), names.begin(), names.end());
    if (names.empty()) return;
    inject.lasts = ReadSpan(inject.span);
    if (fields_.Find("for") != nullptr && IsInstant(inject.fault)) {
      fields_.ReportError(
          absl::InvalidArgumentError(fields_.At("for") + ": a clock jump has no duration"));
    }
    if (const Json* json = fields_.Find("in_flight")) {
      inject.takes_in_flight = *json == "lost";
      if (!inject.takes_in_flight && *json != "arrives")
        fields_.ReportError(JsonMisfit(fields_.At("in_flight"), R"("lost" or "arrives")", *json));
      if (!std::holds_alternative<fault::Cut>(inject.fault) &&
          !std::holds_alternative<fault::Partition>(inject.fault))
        Refuse("in_flight", R"(it can only be used with "cut" and "partition")");
    }
    step_.action = std::move(inject);
  }

  // Reads "for". Returns whether it is "ever", which leaves `span` empty.
  bool ReadSpan(std::optional<Duration>& span) {
    const Json* json = fields_.Find("for");
    if (json != nullptr && *json == "ever") return true;
    fields_.Get("for", span);
    return false;
  }

  void ReadCrash() {
    Crash crash;
    fields_.Get("crash", crash.node, ParseNode);
    if (std::uint64_t input = 0; ReadIn(input)) {
      crash.input = input;
      if (const Json* effects = fields_.Find("effects"); effects != nullptr && *effects == "all") {
        crash.effects = scenario::kAllEffects;
      } else {
        fields_.Get("effects", crash.effects);
      }
    }
    fields_.Get("loss", crash.loss);
    ReadTear(crash);
    ReadSpan(crash.span);
    step_.action = crash;
  }

  void ReadTear(scenario::Crash& crash) {
    const Json* tear = fields_.Find("tear");
    if (tear == nullptr || !tear->is_array()) return void(fields_.Get("tear", crash.tear));
    if (fields_.Find("loss") == nullptr) crash.loss = DiskLoss::kTorn;
    if (crash.loss != DiskLoss::kTorn && crash.loss != DiskLoss::kGarbled) {
      fields_.ReportError(JsonMisfit(
          fields_.At("tear"), R"(a number, since the loss is not "torn" or "garbled")", *tear));
    }
    crash.tear = internal::kNamedTear;
    for (const Json& write : *tear) {
      if (!write.is_number_integer() || write < 1 || write > 32) {
        return fields_.ReportError(
            JsonMisfit(fields_.At("tear"), "a list of unsynced writes, from 1 to 32", write));
      }
      crash.tear |= std::uint64_t{1} << (write.get<int>() - 1);
    }
  }

  // Whether the step names an input.
  bool ReadIn(std::uint64_t& input) {
    return fields_.Get("in", input, [this](const std::string& text) {
      const auto parsed = ParseInputName(text, vocabulary_);
      return parsed.has_value() ? absl::StatusOr<std::uint64_t>(*parsed)
                                : absl::InvalidArgumentError(
                                      "the name of an input, such as \"Prepare#3 r0->r1\" or "
                                      "\"view#1 r2\", not \"" +
                                      text.substr(0, 64) + "\"");
    });
  }

  void ReadHeal() {
    Heal heal;
    const Json* json = fields_.Find("heal");
    heal.is_permanent = *json == "permanently";
    if (*json != "all" && !heal.is_permanent) {
      fields_.GetAll("heal", heal.links, ParseLinkPattern);
      if (heal.links.empty()) {
        fields_.ReportError(
            JsonMisfit(fields_.At("heal"), R"("all", "permanently" or links)", *json));
      }
    }
    step_.action = std::move(heal);
  }

  void ReadCheck() {
    const Json* is = fields_.Find("is");
    const Json& what = *fields_.Find("check");
    if (CheckThat that;
        is == nullptr && what.is_string() && !NodeId::Parse(what.get<std::string>()).has_value()) {
      fields_.Get("check", that.condition, ConditionParser());
      step_.action = std::move(that);
      return;
    }
    Check check;
    fields_.Get("check", check.node, ParseNode);
    if (is == nullptr || !is->is_object()) {
      fields_.ReportError(absl::InvalidArgumentError(
          fields_.where() + ": \"is\" must list the node's fields and their expected values"));
    } else {
      check.fields = JsonLine(*is);
    }
    step_.action = std::move(check);
  }

  // Whether the step has the key `action`. If so, records the action in actions_.
  bool Is(std::string_view action) {
    if (fields_.Find(action) == nullptr) return false;
    actions_.push_back(action);
    return true;
  }
  void Refuse(std::string_view key, const std::string& why) {
    fields_.ReportError(absl::InvalidArgumentError(fields_.At(key) + ": " + why));
  }
  void Need(bool has, std::string_view key, std::string_view what) {
    if (has) return;
    fields_.ReportError(absl::InvalidArgumentError(fields_.where() + ": \"" + std::string(key) +
                                                   "\" is missing: " + std::string(what)));
  }

  ObjectReader fields_;
  const Vocabulary& vocabulary_;
  Step step_;
  std::vector<std::string_view> actions_;
};

}  // namespace

absl::StatusOr<Step> internal::ReadStep(const Json& json, std::string where,
                                        const Vocabulary& vocabulary) {
  return StepReader(json, std::move(where), vocabulary).Read();
}

}  // namespace stampede
