#include "stampede/scenarios/internal/layout_json.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

namespace stampede {
namespace {

bool IsCondition(const std::string& key) {
  return key == "with" || key == "when" || key == "until" || key == "check" || key == "never";
}

Json Numbered(const Json& value, const ClusterLayout& layout, bool has_content) {
  if (value.is_string()) {
    const auto& text = value.get_ref<const std::string&>();
    const ReplicaSet members = layout.MembersOf(text);
    // The field that identifies a message may be named like a role.
    const std::size_t end = has_content ? std::min(text.find(" with "), text.size()) : text.size();
    if (members.empty() || layout.Parse(text).has_value())
      return layout.WithNumbers(text.substr(0, end)) + text.substr(end);
    return members.size() == 1 ? ToJson(*members.begin()) : ToJson(members);
  }
  if (!value.is_array()) return value;
  Json list = Json::array();
  for (const Json& element : value) {
    const Json numbered = Numbered(element, layout, has_content);
    if (element.is_string() && numbered.is_array()) {
      list.insert(list.end(), numbered.begin(), numbered.end());
    } else {
      list.push_back(numbered);
    }
  }
  return list;
}

void Name(Json& value, const ClusterLayout& layout) {
  if (value.is_string()) {
    const std::string text = value.get<std::string>();
    const std::size_t end = std::min(text.find(" with "), text.size());
    value = layout.WithNames(text.substr(0, end)) + text.substr(end);
  }
  if (!value.is_array()) return;
  for (Json& element : value) Name(element, layout);
}

}  // namespace

bool IsWithoutNodes(const std::string& key, const Json& value) {
  constexpr std::array<std::string_view, 10> kKeys = {
      "name", "note", "invoke", "answers", "is", "loss", "which", "in_flight", "end", "copy"};
  if (key == "after")
    return value.is_string() && value.get<std::string>().find('#') == std::string::npos;
  return std::ranges::find(kKeys, key) != kKeys.end();
}

Json GroupSizesToJson(const ClusterLayout& layout) {
  Json json = Json::object();
  for (const ReplicaGroup group : layout) {
    if (layout.is_declared() && group.role->size.most > 1) json[group.name()] = group.size;
  }
  return json;
}

absl::Status ReadGroupSizes(const Json& json, std::span<const LayoutRole> roles,
                            GroupSizes& sizes) {
  const std::string where = "/cluster/groups";
  if (!json.is_object()) return JsonMisfit(where, "sizes such as {\"shard0\": 3}", json);
  for (const auto& [name, value] : json.items()) {
    std::uint64_t size = 0;
    if (auto status = FromJson(value, size, where + "/" + name.substr(0, 64)); !status.ok())
      return status;
    if (auto status = SetGroupSize(roles, name, size, sizes); !status.ok())
      return absl::InvalidArgumentError(where + ": " + std::string(status.message()));
  }
  return absl::OkStatus();
}

Json StepWithNumbers(Json step, const ClusterLayout& layout) {
  if (!step.is_object() || !layout.is_declared()) return step;
  for (const auto& item : step.items()) {
    if (IsWithoutNodes(item.key(), item.value())) continue;
    if (item.key() == "fire" && item.value().is_string()) {  // a timer may be named like a role
      const std::string text = item.value().get<std::string>();
      const std::size_t node = text.rfind(' ') + 1;
      item.value() = text.substr(0, node) + layout.WithNumbers(text.substr(node));
    } else if ((item.key() == "crash" || item.key() == "restart" || item.key() == "sync" ||
                item.key() == "clock" || item.key() == "upgrade") &&
               item.value().is_string()) {
      item.value() = layout.WithNumbers(item.value().get<std::string>());  // one node, no group
    } else {
      item.value() = Numbered(item.value(), layout, !IsCondition(item.key()));
    }
  }
  return step;
}

// A condition keeps its numbers: "r1.leader == master" would compare with a word.
std::vector<std::string> ShowStepsOf(const scenario::Scenario& scenario, const Vocabulary& words) {
  const ClusterLayout layout(words.roles, scenario.groups, scenario.replicas);
  std::vector<std::string> lines;
  for (const scenario::Step& step : scenario.steps) {
    lines.push_back(ShowStepOf(step, words));
    if (layout.is_declared())
      lines.back() = JsonLine(StepWithNames(*ParseJson(lines.back()), layout));
  }
  return lines;
}

Json StepWithNames(Json step, const ClusterLayout& layout) {
  for (const auto& item : step.items()) {
    if (item.key() == "fire" && item.value().is_string()) {  // the timer's value is any text
      const std::string text = item.value().get<std::string>();
      const std::size_t node = text.rfind(' ') + 1;
      item.value() = text.substr(0, node) + layout.WithNames(text.substr(node));
    } else if (!IsWithoutNodes(item.key(), item.value()) && !IsCondition(item.key())) {
      Name(item.value(), layout);
    }
  }
  return step;
}

bool HasDefectOfPart(const Json& config, const std::string& part) {
  return config.contains(part) && config[part].is_object() && config[part].contains("defect") &&
         config[part]["defect"].is_string();
}

std::pair<std::string, std::string> SettingOfDefect(const Json& config, const std::string& defect) {
  const std::size_t dot = defect.find('.');
  if (dot == std::string::npos || !HasDefectOfPart(config, defect.substr(0, dot)))
    return {"defect", defect};
  return {defect.substr(0, dot) + ".defect", defect.substr(dot + 1)};
}

}  // namespace stampede
