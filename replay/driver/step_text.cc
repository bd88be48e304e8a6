#include "stampede/replay/driver/step_text.h"

#include <cstddef>
#include <cstdio>
#include <string_view>
#include <utility>

#include "stampede/core/text/json.h"
#include "stampede/core/text/time_text.h"
#include "stampede/core/values/value_writer.h"
#include "stampede/sim/check_marks.h"
#include "stampede/sim/line_kind.h"
#include "stampede/sim/names.h"

namespace stampede {

using internal::ValueWriter;
using internal::WrittenAsText;

namespace {

template <class T>
void WriteField(ValueWriter& out, std::string_view name, const T& value) {
  out.Key(name);
  WriteValue(out, value);
}

// Every step has one, so it leaves out the voters and the vote unless they are reported.
void WriteSummary(ValueWriter& out, const ReplicaSummary& summary) {
  out.Key("summary");
  out.BeginObject();
  const std::string_view* name = internal::kFieldNames<ReplicaSummary>.data();
  const auto write = [&]<class T>(const T& field) {
    if (std::integral<T> || field != T()) WriteField(out, *name, field);
    ++name;
  };
  WithFields(summary, [&](const auto&... field) { (write(field), ...); });
  out.End();
}

void WriteEffectOfStep(const internal::AnyValues& values, const AnyNodes& nodes, std::size_t number,
                       bool with_names, ValueWriter& out) {
  const Effect& effect = nodes.turn().effects()[number];
  out.BeginObject();
  out.Key(EnumName(effect.kind));
  switch (effect.kind) {
    case EffectKind::kSend:
      values.WriteEffect(nodes, number, out);
      WriteField(out, "to", effect.to);
      if (with_names && nodes.slots().Exists(effect.to))
        WriteField(out, "to_name", nodes.layout().NameOf(effect.to));
      if (effect.at_once) WriteField(out, "at_once", true);
      break;
    case EffectKind::kSetTimer:
    case EffectKind::kCancelTimer:
      out.String(nodes.facts().vocabulary.timers[effect.which]);
      if (nodes.facts().has_timer_values) {
        out.Key("value");
        values.WriteTimer(nodes, number, out);
      }
      if (effect.kind == EffectKind::kSetTimer) WriteField(out, "delay", effect.delay());
      break;
    case EffectKind::kWrite: values.WriteEffect(nodes, number, out); break;
    case EffectKind::kSync: WriteValue(out, effect.token()); break;
    case EffectKind::kReturn:
    case EffectKind::kGiveUp:
      effect.kind == EffectKind::kReturn ? values.WriteEffect(nodes, number, out) : out.Bool(true);
      if (nodes.facts().most_outstanding > 1) WriteField(out, "operation", effect.operation());
      break;
  }
  out.End();
}

}  // namespace

void StepText::Write(bool with_state, bool with_names, ValueWriter& out) const {
  out.BeginObject();
  WriteField(out, "step", step_.step);
  WriteField(out, "at", step_.at);
  WriteField(out, "node", step_.node);
  if (nodes_.layout().is_declared())
    WriteField(out, "node_name", nodes_.layout().NameOf(step_.node));
  WriteField(out, "name", ShowInputName(step_.cause.packed_name, nodes_.facts().vocabulary));
  if (with_names && step_.input == InputKind::kReceive)
    WriteField(out, "from_name",
               nodes_.layout().NameOf(MessageName::Unpack(step_.cause.packed_name).from));
  if (step_.cause.step != 0) WriteField(out, "because", step_.cause.step);
  out.Key("input");
  values_.WriteInput(nodes_, out);
  out.Key("effects");
  out.BeginList();
  for (std::size_t i = 0; i < step_.effects.size(); ++i)
    WriteEffectOfStep(values_, nodes_, i, with_names, out);
  out.End();
  std::vector<std::string_view> marks;
  for (const std::uint8_t mark : step_.marks) marks.push_back(nodes_.facts().marks[mark]);
  if (!marks.empty()) WriteField(out, "marks", marks);
  std::vector<std::string> lines;
  for (const std::string& line : step_.log) lines.push_back(internal::Untagged(line));
  if (!lines.empty()) WriteField(out, "log", lines);
  if (!step_.node.is_client()) WriteSummary(out, nodes_.summaries()[step_.node.index()]);
  WriteField(out, "fingerprint", std::to_string(step_.fingerprint));
  if (with_state) {
    out.Key("state");
    values_.WriteState(nodes_, nodes_.turn().node, out);
  }
  out.End();
}

std::string StepText::TraceLine() const {
  return WrittenAsText(
      [&](ValueWriter& out) { Write(/*with_state=*/false, /*with_names=*/false, out); });
}

std::string StepText::Show() const {
  const Vocabulary& vocabulary = nodes_.facts().vocabulary;
  char head[64];
  std::snprintf(head, sizeof(head), "%7s  %12s  %-3s ", std::to_string(step_.step).c_str(),
                ShowMilliseconds(step_.at).c_str(), step_.node.ToString().c_str());
  std::string line = head + ShowInputName(step_.cause.packed_name, vocabulary);
  if (const std::string input = Input(); !input.empty()) line += " " + input;
  if (const std::string done = ShowEffects(); !done.empty()) line += "  =>  " + done;
  for (const std::string& text : step_.log) {
    line += "\n" + std::string(sizeof("    123      0.000 ms  ") - 1, ' ') + "| " +
            internal::Untagged(text);
  }
  return nodes_.layout().WithNames(line);
}

std::string StepText::Input() const {
  if (step_.input == InputKind::kBoot || step_.input == InputKind::kSynced) return "";
  std::string text = values_.ShowInput(nodes_);
  if (step_.input != InputKind::kReceive) return text;
  // A custom ToString() may omit the type.
  const std::string_view type =
      nodes_.facts().vocabulary.messages[MessageName::Unpack(step_.cause.packed_name).type];
  return text.starts_with(type) ? text.substr(type.size()) : text;
}

std::string StepText::ShowEffects() const {
  const ProtocolFacts& facts = nodes_.facts();
  std::string done;
  const auto add = [&done](const std::string& what) { done += (done.empty() ? "" : ", ") + what; };
  std::string_view previous;
  bool syncs = false;
  for (std::size_t i = 0; i < step_.effects.size(); ++i) {
    const EffectView& effect = step_.effects[i];
    // The operation's number, such as " #3", if a client can have several outstanding.
    const std::string number =
        facts.most_outstanding == 1 ? "" : " #" + std::to_string(effect.operation.value());
    if (effect.kind == EffectKind::kReturn)
      add("answers" + number + " " + values_.ShowAnswer(nodes_, i));
    if (effect.kind == EffectKind::kGiveUp) add("gives up" + number);
    if (const bool writes = effect.kind == EffectKind::kWrite;
        !facts.has_files && (writes || effect.kind == EffectKind::kSync)) {
      const std::string_view verb = writes ? "writes" : "syncs";
      syncs |= !writes;
      if (std::exchange(previous, verb) != verb) add(std::string(verb));
    }
    if (effect.kind != EffectKind::kSend) continue;
    const std::string_view type = facts.vocabulary.messages[effect.type];
    if (std::exchange(previous, type) == type) {
      done += " " + effect.to.ToString();
    } else {
      const bool overtakes = effect.at_once && syncs;
      add(std::string(type) + (overtakes ? " at once to " : " to ") + effect.to.ToString());
    }
  }
  for (const std::uint8_t mark : step_.marks) {
    if (!internal::IsMarkOfCheck(facts.marks[mark])) add(std::string(facts.marks[mark]));
  }
  if (step_.crashed) add("crashes");
  return done;
}

std::string StepText::Operation() const {
  return WrittenAsText([this](ValueWriter& out) { values_.WriteOperation(nodes_, out); });
}

std::string StepText::State() const {
  return WrittenAsText(
      [this](ValueWriter& out) { values_.WriteState(nodes_, nodes_.turn().node, out); });
}

void EraseNamesOfPeers(Json& step) {
  if (!step.is_object()) return;
  step.erase("from_name");
  if (!step.contains("effects") || !step["effects"].is_array()) return;
  for (Json& effect : step["effects"]) {
    if (effect.is_object()) effect.erase("to_name");
  }
}

}  // namespace stampede
