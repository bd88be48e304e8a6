#include "stampede/replay/trace_writer.h"

#include <typeinfo>
#include <variant>

#include "stampede/core/keyed_random.h"
#include "stampede/core/text/json.h"
#include "stampede/core/values/visit.h"
#include "stampede/replay/driver/step_text.h"
#include "stampede/replay/trace.h"
#include "stampede/scenarios/internal/fault_json.h"
#include "stampede/scenarios/internal/finding_json.h"
#include "stampede/scenarios/internal/layout_json.h"

namespace stampede {
namespace {

// Converts each kind of command to the JSON of its trace line.
class CommandWriter {
 public:
  explicit CommandWriter(const Vocabulary& vocabulary) : vocabulary_(vocabulary) {}

  Json operator()(const InvokeOperation& command) const {
    Json json = {{"do", "invoke"},
                 {"client", ToJson(command.client)},
                 {"operation", *ParseJson(command.operation)}};
    if (command.to.has_value()) json["to"] = ToJson(*command.to);
    return json;
  }
  Json operator()(const FireTimer& command) const {
    Json json = {{"do", "fire"},
                 {"timer", std::string(vocabulary_.timers[command.timer])},
                 {"node", ToJson(command.node)}};
    if (!command.value.empty()) json["value"] = command.value;
    return json;
  }
  Json operator()(const DeliverMessage& command) const { return About("deliver", command.message); }
  Json operator()(const ReleaseMessage& command) const { return About("release", command.message); }
  Json operator()(const DropMessage& command) const { return About("drop", command.message); }
  Json operator()(const CrashNode& command) const {
    return WithTear(command.tear, {{"do", "crash"},
                                   {"node", ToJson(command.node)},
                                   {"loss", ToJson(command.loss)},
                                   {"down", ToJson(command.down)}});
  }
  Json operator()(const RestartNode& command) const {
    return {{"do", "restart"}, {"node", ToJson(command.node)}};
  }
  Json operator()(const CrashDuringStep& command) const {
    return WithTear(command.tear, {{"do", "crash-during-step"},
                                   {"node", ToJson(command.node)},
                                   {"input", ShowInputName(command.input, vocabulary_)},
                                   {"effect", command.effect},
                                   {"loss", ToJson(command.loss)},
                                   {"down", ToJson(command.down)}});
  }
  Json operator()(const ChangeFaults& command) const {
    return {{"do", "change-faults"}, {"faults", FaultsToJson(command.faults)}};
  }
  Json operator()(const FinishSync& command) const {
    return {{"do", "sync"}, {"node", ToJson(command.node)}};
  }
  Json operator()(const SetClock& command) const {
    return {{"do", "set-clock"}, {"node", ToJson(command.node)}, {"reads", ToJson(command.reads)}};
  }
  Json operator()(const HealAll& command) const {
    Json json = {{"do", "heal"}};
    if (command.how != HealAll::How::kNow) json["how"] = ToJson(command.how);
    return json;
  }
  Json operator()(const InvokeDrawn& command) const {
    Json json = {{"do", "invoke-drawn"}, {"client", ToJson(command.client)}};
    if (command.kind != InvokeDrawn::Kind::kAny) json["kind"] = ToJson(command.kind);
    return json;
  }
  Json operator()(const UpgradeNode& command) const {
    return {{"do", "upgrade"}, {"node", ToJson(command.node)}, {"version", command.version}};
  }
  Json operator()(const HoldSync& command) const {
    return {{"do", "hold-sync"}, {"node", ToJson(command.node)}, {"number", command.number}};
  }
  Json operator()(const MakeAutomatic&) const { return {{"do", "automatic"}}; }
  Json operator()(const BeginExam&) const { return {{"do", "exam"}}; }

 private:
  static Json WithTear(std::uint64_t tear, Json json) {
    if (tear != 0) json["tear"] = ToJson(tear);
    return json;
  }
  Json About(const char* verb, const MessageName& name) const {
    return {{"do", verb}, {"message", ShowName(name, vocabulary_)}};
  }
  const Vocabulary& vocabulary_;
};

}  // namespace

void TraceWriter::Begin(const RunSpec& spec, const TraceOrigin& origin) {
  Json header = Json::object();
  header["stampede_trace"] = kTraceVersion;
  if (whole_values_) header["whole_values"] = true;
  header["protocol"] = origin.protocol;
  header["behaviour"] = ToJson(Behaviour{kWorldBehaviour, origin.behaviour});
  header["strategy"] = origin.strategy;
  header["seed"] = std::to_string(origin.seed);
  if (!origin.command.empty()) header["command"] = origin.command;
  header["compiler"] = __VERSION__;
  if (!spec.disabled.empty()) header["disable"] = spec.disabled;
  header["cluster"] = {
      {"replicas", spec.replicas}, {"clients", spec.clients}, {"config", *ParseJson(spec.config)}};
  layout_ = spec.layout(vocabulary_);
  if (Json groups = GroupSizesToJson(layout_); !groups.empty())
    header["cluster"]["groups"] = groups;
  for (std::uint16_t i = 0; layout_.is_declared() && i < spec.replicas; ++i)
    header["node_names"][NodeId::Replica(i).ToString()] = layout_.NameOf(NodeId::Replica(i));
  if (!spec.knobs.empty()) header["cluster"]["knobs"] = spec.knobs;
  if (!spec.disks.empty()) header["disks"] = *ParseJson(spec.disks);
  header["settings"] = ToJson(spec.settings);
  if (spec.settings.byzantine.replicas.empty()) header["settings"].erase("byzantine");
  if (!HasObjectStore(vocabulary_.roles))
    header["settings"]["network"].erase("connection_per_call");
  entropy_salt_ = spec.settings.entropy_salt;
  Write(JsonLine(header));
}

void TraceWriter::OnStep(const StepView& step) {
  step_ = step.step;
  if (step.entropy != Draw(entropy_salt_, step.cause.packed_name)) {
    Write(JsonLine(Json{{"entropy", ShowInputName(step.cause.packed_name, vocabulary_)},
                        {"bits", ToJson(step.entropy)}}));
  }
  const auto write = [&](internal::ValueWriter& out) {
    StepText(step).Write(states_, layout_.is_declared(), out);
  };
  Write(whole_values_ ? internal::WrittenAsText(write) : abridger_.Line(step, write));
}

void TraceWriter::OnSent(const MessageName& name, const MessageFault& fault, Time) {
  if (fault.quiet()) return;
  Json json = {{"message", ShowName(name, vocabulary_)}};
  if (fault.drop) json["drop"] = true;
  if (fault.hold) json["hold"] = true;
  if (fault.duplicate) json["duplicate"] = true;
  if (fault.delay != Duration()) json["delay"] = ToJson(fault.delay);
  if (fault.copy_delay != Duration()) json["copy_delay"] = ToJson(fault.copy_delay);
  WriteAbout(name, std::move(json));
}

void TraceWriter::OnLost(const MessageName& name, Loss why) {
  if (why == Loss::kDropped) return;
  WriteAbout(name, {{"lost", ShowName(name, vocabulary_)}, {"why", std::string(EnumName(why))}});
}

void TraceWriter::OnReleased(const MessageName& name, const ReleasePoint& point) {
  if (idles_) return;
  Json json = {{"release", ShowName(name, vocabulary_)}};
  if (point.role_change) {
    json["after"] = ShowInputName(point.input, vocabulary_);
  } else {
    json["in_window"] = ToJson(point.window);
  }
  WriteAbout(name, std::move(json));
}

void TraceWriter::OnWindow(std::uint64_t window, const FaultState& faults) {
  window_ = window;
  Json list = FaultsToJson(faults);
  if (list.empty() || idles_) return;
  Write(JsonLine(Json{{"window", ToJson(window)}, {"faults", std::move(list)}}));
}

void TraceWriter::OnCrashPlanned(const CrashPoint& crash) {
  Json json = {{"crash", ToJson(crash)}, {"in_window", ToJson(window_)}};
  AddName("node_name", crash.node, json);
  Write(JsonLine(json));
}

void TraceWriter::OnCommand(const Command& command, Time now) {
  if (const auto* heal = std::get_if<HealAll>(&command))
    idles_ = heal->how == HealAll::How::kAfterIdling;
  Json json = internal::Visit(CommandWriter(vocabulary_), command);
  json["at"] = ToJson(now);
  json["after_step"] = ToJson(step_);
  internal::Visit(
      [&](const auto& one) {
        if constexpr (requires { one.node; }) AddName("node_name", one.node, json);
        if constexpr (requires { one.message; }) return WriteAbout(one.message, std::move(json));
        Write(JsonLine(json));
      },
      command);
}

void TraceWriter::OnHeal(const FaultState& lasting) {
  Json json = {{"heal", true}, {"after_step", ToJson(step_)}};
  if (Json list = FaultsToJson(lasting); !list.empty()) json["lasting"] = std::move(list);
  Write(JsonLine(json));
}

void TraceWriter::End(const RunOutcome& outcome, const std::string& scenario) {
  if (outcome.violation.has_value()) {
    Json line = {{"violation", ToJson(*outcome.violation)}};
    AddName("node_name", outcome.violation->node, line);
    if (outcome.guarantees.has_value()) line["guarantees"] = ToJson(*outcome.guarantees);
    internal::WriteLimits(internal::LimitsToStore(outcome.violation->invariant), line);
    if (!scenario.empty()) line["scenario"] = scenario;
    Write(JsonLine(line));
  }
  Json end = Json::object();
  end["steps"] = ToJson(outcome.steps);
  end["fingerprint"] = std::to_string(outcome.fingerprint);
  end["digest"] = std::to_string(digest_.value());
  Write(JsonLine(Json{{"end", end}}));
  out_.flush();
}

void TraceWriter::AddName(const char* key, NodeId node, Json& line) const {
  if (layout_.is_declared()) line[key] = layout_.NameOf(node);
}

void TraceWriter::WriteAbout(const MessageName& message, Json line) {
  AddName("from_name", message.from, line);
  AddName("to_name", message.to, line);
  Write(JsonLine(line));
}

void TraceWriter::Write(const std::string& line) {
  digest_.Add(std::string_view(line));
  out_ << line << '\n';
}

}  // namespace stampede
