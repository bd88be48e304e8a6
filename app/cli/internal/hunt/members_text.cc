#include "stampede/cli/internal/hunt/members_text.h"

#include <cstddef>
#include <string_view>
#include <utility>
#include <vector>

namespace stampede {
namespace {

// Commas separate the names, and lines break between them.
std::string ShowNamesOfMembers(std::string_view label, const std::vector<std::string_view>& names) {
  constexpr std::size_t kWidth = 98;
  if (names.empty()) return "";
  std::string text;
  std::string line = "  " + std::string(label);
  for (const std::string_view name : names) {
    if (line.size() + name.size() >= kWidth) text += std::exchange(line, "   ") + "\n";
    line.append(" ").append(name).append(",");
  }
  line.back() = '\n';
  return text + line;
}

}  // namespace

std::string ShowMembers(std::span<const internal::ListedClass> classes) {
  std::string text;
  for (const internal::ListedClass& listed : classes) {
    std::vector<std::string_view> found;
    std::vector<std::string_view> absent;
    std::string defaults;
    for (const internal::ListedMember& member : listed.members) {
      if (member.is_found || member.otherwise.empty()) {
        (member.is_found ? found : absent).push_back(member.name);
      } else {
        defaults.append("  default for ")
            .append(member.name)
            .append(": ")
            .append(member.otherwise) += '\n';
      }
    }
    text += "Members of " + listed.title + "\n" + ShowNamesOfMembers("found:", found) + defaults +
            ShowNamesOfMembers("also absent:", absent) + "\n";
  }
  return text;
}

Json MembersAsJson(std::span<const internal::ListedClass> classes) {
  Json all = Json::array();
  for (const internal::ListedClass& listed : classes) {
    Json one = {{"of", listed.title}, {"found", Json::array()}, {"defaults", Json::object()}};
    for (const internal::ListedMember& member : listed.members) {
      if (member.is_found) {
        one["found"].push_back(member.name);
      } else {
        one["defaults"][std::string(member.name)] =
            member.otherwise.empty() ? Json() : Json(member.otherwise);
      }
    }
    all.push_back(std::move(one));
  }
  return all;
}

}  // namespace stampede
