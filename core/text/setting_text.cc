#include "stampede/core/text/setting_text.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "stampede/core/text/json.h"
#include "stampede/core/text/time_text.h"

namespace stampede::internal {
namespace {

// Describes the valid values for the user.
std::string ValuesText(const ValueShape& shape) {
  switch (shape.kind) {
    case ValueShape::Kind::kBool: return "true or false";
    case ValueShape::Kind::kName: {
      std::string names;
      for (const std::string_view name : shape.names)
        names += (names.empty() ? "" : ", ") + std::string(name);
      return names;
    }
    case ValueShape::Kind::kNumber: return "a whole number";
    case ValueShape::Kind::kReal: return "a number such as 0.25";
    case ValueShape::Kind::kDuration:
    case ValueShape::Kind::kTime: return "a duration such as 5ms";
    case ValueShape::Kind::kNode: return "a node such as r0";
    case ValueShape::Kind::kString: return "a string";
    case ValueShape::Kind::kOptional: return "null, or " + ValuesText(*shape.inner);
    case ValueShape::Kind::kList: return "a list with commas; each: " + ValuesText(*shape.inner);
    case ValueShape::Kind::kJson: break;
  }
  return "JSON";
}

// Converts the text to JSON of that shape. Invalid text stays a JSON string, so that the reader
// reports the error.
Json MeantBy(const ValueShape& shape, const std::string& text) {
  using Kind = ValueShape::Kind;
  if (shape.kind == Kind::kBool && (text == "true" || text == "false")) return text == "true";
  if (shape.kind == Kind::kOptional) return text == "null" ? Json() : MeantBy(*shape.inner, text);
  if (shape.kind != Kind::kList && shape.kind != Kind::kJson) return text;
  if (auto json = ParseJson(text); json.ok() && json->is_structured()) return *std::move(json);
  if (shape.kind == Kind::kJson) return text;
  Json list = Json::array();
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t comma = std::min(text.find(',', begin), text.size());
    list.push_back(MeantBy(*shape.inner, text.substr(begin, comma - begin)));
    begin = comma + 1;
  }
  return list;
}

// Whether the text is a number without a unit. "0" does not count, because it needs none.
bool IsBareNumber(std::string_view text) {
  return !text.empty() && text != "0" && text.find_first_not_of("0123456789") == text.npos;
}

// Formats a value in the syntax of --set.
std::string SettingText(const ValueShape& shape, const Json& json) {
  if (Duration span; shape.kind == ValueShape::Kind::kDuration && FromJson(json, span).ok())
    return ShowDuration(span);
  if (shape.kind != ValueShape::Kind::kList || !json.is_array()) {
    return json.is_string() ? json.get<std::string>() : JsonLine(json);
  }
  std::string list;
  for (std::size_t i = 0; i < json.size(); ++i)
    list += (i > 0 ? "," : "") + SettingText(*shape.inner, json[i]);
  return list;
}

// An object that sets the field at `path`, the end of `name`. The reader reports an unknown field.
absl::StatusOr<Json> ObjectThatSets(const ConfigShape& shape, std::string_view path,
                                    std::string_view name, const std::string& text) {
  const std::string key(path.substr(0, path.find('.')));
  const auto place = std::ranges::find(shape.names, key);
  if (place == shape.names.end()) return Json{{key, text}};
  const ValueShape& field = *shape.fields[static_cast<std::size_t>(place - shape.names.begin())];
  if (key.size() < path.size()) {
    if (field.fields == nullptr)
      return absl::InvalidArgumentError("/" + std::string(name) + ": " + key + " has no fields");
    auto inner = ObjectThatSets(field.fields(), path.substr(key.size() + 1), name, text);
    if (!inner.ok()) return inner;
    return Json{{key, *std::move(inner)}};
  }
  if (field.kind == ValueShape::Kind::kDuration && IsBareNumber(text)) {
    return absl::InvalidArgumentError("/" + std::string(name) + ": '" + text.substr(0, 64) +
                                      "' has no unit: a duration such as 5ms or 60000us");
  }
  return Json{{key, MeantBy(field, text)}};
}

void AddSettings(const ConfigShape& shape, const Json& json, const std::string& prefix,
                 std::vector<SettingInfo>& settings) {
  for (std::size_t i = 0; i < shape.names.size(); ++i) {
    const std::string name(shape.names[i]);
    const ValueShape& field = *shape.fields[i];
    if (!json.contains(name)) continue;  // the type writes itself in another form
    settings.push_back({prefix + name, SettingText(field, json[name]), ValuesText(field)});
    if (field.fields != nullptr)
      AddSettings(field.fields(), json[name], prefix + name + ".", settings);
  }
}

}  // namespace

absl::Status SetFieldOf(const ConfigShape& shape, std::string_view name, const std::string& text,
                        absl::FunctionRef<void(ValueReader&)> read) {
  const auto json = ObjectThatSets(shape, name, name, text);
  return json.ok() ? ReadFromJson(*json, "", read) : json.status();
}

std::vector<SettingInfo> DescribeSettings(const ConfigShape& shape,
                                          absl::FunctionRef<void(ValueWriter&)> write) {
  std::vector<SettingInfo> settings;
  AddSettings(shape, WrittenJson(write), "", settings);
  return settings;
}

}  // namespace stampede::internal
