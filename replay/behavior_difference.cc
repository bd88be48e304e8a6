#include "stampede/replay/behavior_difference.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "stampede/core/text/json_scanner.h"
#include "stampede/core/text/message_text.h"
#include "stampede/replay/driver/step_text.h"
#include "stampede/replay/internal/json_difference.h"
#include "stampede/replay/internal/json_spans.h"

namespace stampede::internal {
namespace {

constexpr std::size_t kMaxChangedFields = 6;

std::string StringAt(const Json& object, const char* key) {
  const auto value = object.find(key);
  return value != object.end() && value->is_string() ? value->get<std::string>() : "";
}

std::string InputTypeOf(const Json& step) {
  const std::string name = StringAt(step, "name");
  return name.find(' ') == std::string::npos ? "invoke" : name.substr(0, name.find('#'));
}

// A message with a description has this key. It shows a change that the description omits, and says
// nothing if one of its fields has changed, which may be ignored.
constexpr const char* kBytesDigest = "bytes_digest";
// A step has this key if fields of its effects come from the user's bytes or description.
constexpr const char* kHasDecodedBytes = "has_decoded_bytes";

Json WithoutDigest(Json message) {
  message.erase(kBytesDigest);
  return message;
}

std::string ShortJson(const Json& value) {
  return Clipped(JsonLine(value), 80);
}

// Long values are shown from shortly before the place where they differ.
FieldDifference ChangeOfField(const std::string& name, const Json& before, const Json& after) {
  constexpr std::size_t kContext = 30;
  const std::string first = JsonLine(before);
  const std::string second = JsonLine(after);
  const auto same =
      static_cast<std::size_t>(std::ranges::mismatch(first, second).in1 - first.begin());
  if (same < 2 * kContext) return {name, ShortJson(before), ShortJson(after)};
  std::size_t from = same - kContext;
  while (!absl::ascii_isascii(static_cast<unsigned char>(first[from])) && from > 0) --from;
  return {name, "..." + Clipped(first.substr(from), 2 * kContext),
          "..." + Clipped(second.substr(from), 2 * kContext)};
}

// The elements of a list share its name.
std::string FieldNameOf(const std::string& effect, const JsonDifference& place) {
  if (place.parent == nullptr) return effect;
  return FieldNameOf(effect, *place.parent) + (place.key.empty() ? "" : "." + Unquoted(place.key));
}

std::string ShapeOf(const std::string& name, const Json& object) {
  std::vector<std::string> keys;
  for (const auto& [key, value] : object.items()) keys.push_back(key);
  std::ranges::sort(keys);
  return name + "{" + absl::StrJoin(keys, ",");
}

// The keys of a map with numbers would make a group of each.
std::string WithoutNumericKeys(const std::string& name) {
  std::vector<std::string> parts = absl::StrSplit(name, '.');
  for (std::string& part : parts) {
    if (!part.empty() && absl::ascii_isdigit(static_cast<unsigned char>(part[0]))) part = "*";
  }
  return absl::StrJoin(parts, ".");
}

// Undoes hosted::Bytes::AsData(). A C program may send the end of its string too.
std::string BytesOf(const std::string& text) {
  std::string bytes;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto is_hex = [&](std::size_t at) {
      return at < text.size() && absl::ascii_isxdigit(static_cast<unsigned char>(text[at]));
    };
    if (text.compare(i, 2, "\\\\") == 0) {  // an escape of JSON
      bytes += text.substr(i++, 2);
    } else if (text.compare(i, 2, "\\x") == 0 && is_hex(i + 2) && is_hex(i + 3)) {
      bytes += absl::HexStringToBytes(text.substr(i + 2, 2));
      i += 3;
    } else {
      bytes += text[i];
    }
  }
  if (bytes.ends_with('\0')) bytes.pop_back();
  return bytes;
}

// A parser rounds an id of 128 bits, and takes 1.0 for 1. So all numbers but small integers become
// a list that holds their text, which adds nothing to the name of the field.
std::string WithExactNumbers(const std::string& json) {
  constexpr std::size_t kExactDigits = 18;
  std::string exact;
  for (std::size_t i = 0, end = 0; i < json.size(); i = end) {
    end = i + 1;
    const bool is_number =
        json[i] == '-' || absl::ascii_isdigit(static_cast<unsigned char>(json[i]));
    if (is_number) end = std::min(json.find_first_not_of("0123456789+-.eE", i), json.size());
    while (json[i] == '"' && end < json.size() && json[end++] != '"')
      end += json[end - 1] == '\\' ? 1U : 0U;
    const std::string token = json.substr(i, end - i);
    const bool is_inexact =
        is_number && (token.size() > kExactDigits || token.find_first_of(".eE") != token.npos);
    exact += is_inexact ? "[\"" + token + "\"]" : token;
  }
  return exact;
}

// The value of a hosted message or record that has no fields.
bool WrapsBytes(const Json& value) {
  return value.is_object() && value.size() == 1 && !StringAt(value, "bytes").empty();
}

// `name` is the key of `value`. Returns whether it has decoded something.
bool Decode(const std::string& name, const std::vector<std::string>& ignored, Json& value) {
  if (value.is_string()) {
    const auto& text = value.get_ref<const std::string&>();
    if (!text.starts_with('{')) return false;
    auto object = ParseJson(WithExactNumbers(BytesOf(text))).value_or(Json());
    if (object.is_object()) value = std::move(object);
    return value.is_object();
  }
  const bool wraps_bytes = WrapsBytes(value);
  const auto names_bytes = [&](const std::string& part) {
    return part == "bytes" || part == name + ".bytes";
  };
  if (!value.is_structured() || (wraps_bytes && std::ranges::any_of(ignored, names_bytes)))
    return false;
  bool has_decoded = value.contains(kBytesDigest);
  for (const auto& part : value.items()) has_decoded |= Decode(part.key(), ignored, part.value());
  if (wraps_bytes && value.front().is_object()) value = Json(value.front());
  return has_decoded;
}

}  // namespace

std::string LineToCompare(const StepView& step) {
  const StepText text(step);
  Json shown = Json::array();
  for (std::size_t i = 0; i < step.effects.size(); ++i)
    shown.push_back(step.effects[i].kind == EffectKind::kSend ? Clipped(text.Answer(i), 400) : "");
  abridges_with_digests = true;
  std::string line = StepText(step).TraceLine();
  abridges_with_digests = false;
  return line.insert(line.size() - 1, ",\"shown\":" + JsonLine(shown));
}

void DecodeEffects(Json& step, const std::vector<std::string>& ignored) {
  const auto effects = step.find("effects");
  if (effects != step.end() && Decode("", ignored, *effects)) step[kHasDecodedBytes] = true;
}

struct StepComparer::Effect {
  std::string verb;     // "send", "set-timer", ...
  std::string subject;  // the message type, the timer or the table; may be empty
  std::string to;
  const Json* whole = nullptr;
  const Json* content = nullptr;  // what has the fields
  std::string shown = {};         // see LineToCompare(); a trace does not have it

  const std::string& name() const { return subject.empty() ? verb : subject; }
  bool IsLike(const Effect& other) const {
    return verb == other.verb && subject == other.subject && to == other.to;
  }
  // Completes "The node now".
  std::string Does() const {
    if (verb == "send") return "sends `" + subject + "`";
    if (verb == "set-timer") return "sets the timer `" + subject + "`";
    if (verb == "cancel-timer") return "cancels the timer `" + subject + "`";
    if (verb == "return") return "returns a result";
    if (verb == "give-up") return "gives up";
    return verb + (subject.empty() ? "s" : "s `" + subject + "`");
  }
  std::string Line(const char* mark) const {
    Json rest = *content;
    if (content == whole && !subject.empty()) rest.erase(verb);
    std::string fields = rest.is_null() ? "" : report::PlainValue(JsonLine(rest));
    if (!shown.empty())
      fields = report::PlainJson(shown.substr(shown.starts_with(subject) ? subject.size() : 0));
    return absl::StrCat(mark, verb, subject.empty() ? "" : " ", subject, to.empty() ? "" : " to ",
                        to, fields.empty() || fields == "{}" ? "" : " " + Clipped(fields, 80));
  }
};

BehaviorDifference DifferenceAt(const Json& step, std::string what) {
  BehaviorDifference difference;
  FromJson(step.value("step", Json(0)), difference.step).IgnoreError();
  const std::string name = StringAt(step, "node_name");
  difference.node = name.empty() ? StringAt(step, "node") : name;
  difference.input = StringAt(step, "name");
  difference.role = StringAt(step, "node").starts_with('c') ? "client"
                    : name.empty()                          ? "replica"
                                   : name.substr(0, name.find_first_of(".["));
  difference.input_type = InputTypeOf(step);
  difference.what = std::move(what);
  return difference;
}

std::string Headline(const BehaviorDifference& difference) {
  if (difference.role.empty()) return difference.what;
  return absl::StrCat(difference.role, ", on ", difference.input_type, ": ", difference.what);
}

bool StepComparer::IsIgnored(const std::string& name) {
  for (const std::string& part : ignored_) {
    if (("." + name + ".").find("." + part + ".") == std::string::npos) continue;
    used_.insert(part);
    return true;
  }
  return false;
}

std::vector<StepComparer::Effect> StepComparer::EffectsOf(const Json& step) {
  std::vector<Effect> effects;
  const auto list = step.find("effects");
  if (list == step.end() || !list->is_array()) return effects;
  const auto shown = step.find("shown");
  for (std::size_t i = 0; i < list->size(); ++i) {
    const Json& json = (*list)[i];
    if (!json.is_object() || json.empty()) continue;
    Effect effect{json.begin().key(), "", StringAt(json, "to"), &json, &json.front()};
    if (effect.verb == "send" && effect.content->is_object() && effect.content->size() == 1) {
      effect.subject = effect.content->begin().key();
      effect.content = &effect.content->front();
    } else if (json.size() > 1 || effect.verb == "cancel-timer") {
      if (effect.verb != "return" && effect.content->is_string())
        effect.subject = effect.content->get<std::string>();
      effect.content = &json;
    }
    if (shown != step.end() && shown->is_array() && i < shown->size() && (*shown)[i].is_string())
      effect.shown = (*shown)[i].get<std::string>();
    if (!IsIgnored(effect.name())) effects.push_back(std::move(effect));
  }
  return effects;
}

void StepComparer::Count(Side side, const std::string& name, const Json& value) {
  if (value.is_array()) {
    for (const Json& element : value) Count(side, name, element);
  } else if (value.is_object()) {
    shapes_[side].insert(ShapeOf(name, value));
    for (const auto& [key, field] : value.items()) {
      const std::string inner = name + "." + key;
      keys_[side].insert(inner);
      Count(side, inner, field);
    }
  }
}

void StepComparer::Learn(Side side, const Json& step) {
  for (const Effect& effect : EffectsOf(step)) Count(side, effect.name(), *effect.content);
}

bool StepComparer::Skips(const Json& step) {
  return !ignored_.empty() && IsIgnored(InputTypeOf(step)) && EffectsOf(step).empty();
}

void StepComparer::CompareLoneKey(Side side, const std::string& owner, const std::string& key,
                                  const Json& value, const Json& other,
                                  std::vector<FieldDifference>& fields) {
  const std::string name = owner + "." + key;
  if (IsIgnored(name)) return;
  // A message may have had no field yet. An empty object within one is more likely a map.
  const bool may_be_struct = !other.empty() || owner.find('.') == std::string::npos;
  const bool is_lost = compares_lost_keys_ && side == kBefore;
  if (may_be_struct && !is_lost && keys_[side].contains(name) &&
      !shapes_[side].contains(ShapeOf(owner, other)) &&
      !keys_[side == kBefore ? kAfter : kBefore].contains(name)) {
    only_[side].insert(name);
    return;
  }
  has_met_lone_key_ |= !is_lost;
  fields.push_back({name, side == kBefore ? ShortJson(value) : "nothing",
                    side == kAfter ? ShortJson(value) : "nothing"});
}

JsonWalk StepComparer::CompareAt(const std::string& effect, const JsonDifference& place,
                                 std::vector<FieldDifference>& fields) {
  const auto parse = [](std::string_view json) { return ParseJson(json).value_or(Json()); };
  if (fields.size() >= kMaxChangedFields) return JsonWalk::kStop;
  if (place.name() == kBytesDigest && !place.before.empty() &&
      WithoutDigest(parse(place.parent->before)) != WithoutDigest(parse(place.parent->after)))
    return JsonWalk::kPast;
  if (place.before.empty() || place.after.empty()) {
    const Side side = place.after.empty() ? kBefore : kAfter;
    CompareLoneKey(side, FieldNameOf(effect, *place.parent), Unquoted(place.key),
                   parse(side == kBefore ? place.before : place.after),
                   parse(side == kBefore ? place.parent->after : place.parent->before), fields);
    return JsonWalk::kPast;
  }
  const std::string name = FieldNameOf(effect, place);
  const Json before = parse(place.before);
  const Json after = parse(place.after);
  if (before == after || IsIgnored(name)) return JsonWalk::kPast;
  // A variant is an object with one key, the name of its type.
  const bool are_objects = before.is_object() && after.is_object();
  const bool are_other_types = are_objects && before.size() == 1 && after.size() == 1 &&
                               before.begin().key() != after.begin().key();
  // If only one side has fields, those are not new: nothing would be left to compare.
  if (are_objects && (WrapsBytes(before) || WrapsBytes(after)) &&
      before.contains("bytes") != after.contains("bytes")) {
    if (!IsIgnored(name + ".bytes"))
      fields.push_back(ChangeOfField(name + ".bytes", before, after));
  } else if (!place.has_parts() || are_other_types) {
    fields.push_back(ChangeOfField(name, before, after));
  } else if (!are_objects && before.size() != after.size()) {
    fields.push_back({name + ".size", std::to_string(before.size()), std::to_string(after.size())});
  } else {
    return JsonWalk::kInto;
  }
  return JsonWalk::kPast;
}

void StepComparer::CompareValues(const std::string& name, const Json& before, const Json& after,
                                 std::vector<FieldDifference>& fields) {
  if (before == after) return;
  WalkDifferences(JsonLine(before), JsonLine(after),
                  [&](const JsonDifference& place) { return CompareAt(name, place, fields); });
}

std::optional<BehaviorDifference> StepComparer::Compare(const Json& before, const Json& after) {
  if (StringAt(before, "name") != StringAt(after, "name")) {
    BehaviorDifference difference = DifferenceAt(after, "gets this input at another point");
    difference.fields = {{"input", StringAt(before, "name"), difference.input}};
    return difference;
  }
  const std::vector<Effect> old = EffectsOf(before);
  const std::vector<Effect> now = EffectsOf(after);
  // For each effect of `now`, its counterpart in `old`, and whether their fields differ.
  std::vector<std::optional<std::size_t>> partners(now.size());
  std::vector<bool> is_changed(now.size());
  std::vector<FieldDifference> fields;
  std::string added;
  std::string changed;
  for (std::size_t i = 0; i < now.size(); ++i) {
    for (std::size_t j = 0; j < old.size() && !partners[i].has_value(); ++j) {
      if (old[j].IsLike(now[i]) && std::ranges::count(partners, std::optional(j)) == 0)
        partners[i] = j;
    }
    if (!partners[i].has_value()) {
      if (added.empty()) added = now[i].Does();
      continue;
    }
    const Effect& partner = old[*partners[i]];
    std::vector<FieldDifference> own;
    compares_lost_keys_ = now[i].verb == "write" || before.contains(kHasDecodedBytes);
    CompareValues(now[i].name(), *partner.content, *now[i].content, own);
    if (now[i].whole->contains("at_once") != partner.whole->contains("at_once"))
      own.push_back({"at_once", ShortJson(partner.whole->contains("at_once")),
                     ShortJson(now[i].whole->contains("at_once"))});
    is_changed[i] = !own.empty();
    if (changed.empty() && !own.empty())
      changed =
          absl::StrCat(now[i].Does(), " with another `", WithoutNumericKeys(own[0].field), "`");
    for (FieldDifference& field : own) {
      if (fields.size() < kMaxChangedFields && std::ranges::count(fields, field) == 0)
        fields.push_back(std::move(field));
    }
  }
  std::vector<const Effect*> removed;
  for (std::size_t j = 0; j < old.size(); ++j) {
    if (std::ranges::count(partners, std::optional(j)) == 0) removed.push_back(&old[j]);
  }
  std::string what = changed;
  if (!removed.empty() && added == removed[0]->Does()) {
    what = added + " to another node";
  } else if (!removed.empty()) {
    what = "no longer " + removed[0]->Does() + (added.empty() ? "" : ", but " + added);
  } else if (!added.empty()) {
    what = "now " + added;
  }
  // The order decides what waits for a sync, and what a crash in the step leaves undone.
  const bool is_reordered = what.empty() && !std::ranges::is_sorted(partners);
  if (is_reordered) what = "does the same in another order";
  if (what.empty()) return std::nullopt;

  BehaviorDifference difference = DifferenceAt(after, std::move(what));
  difference.fields = std::move(fields);
  for (const Effect& effect : old) {
    if (is_reordered || std::ranges::count(removed, &effect) > 0)
      difference.effects.push_back(effect.Line("- "));
  }
  for (std::size_t i = 0; i < now.size(); ++i) {
    if (is_changed[i]) difference.effects.push_back(old[*partners[i]].Line("- "));
    const bool is_same = partners[i].has_value() && !is_changed[i] && !is_reordered;
    difference.effects.push_back(now[i].Line(is_same ? "  " : "+ "));
  }
  return difference;
}

}  // namespace stampede::internal
