#include "stampede/maelstrom/type_names.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <vector>

#include "absl/strings/ascii.h"
#include "stampede/replay/process/shared_memory.h"

namespace stampede::maelstrom {
namespace {

constexpr std::string_view kOther = "other";
// A swarm has one bit for each type.
constexpr std::size_t kMostTypes = 64;
constexpr std::size_t kLongestName = 40;

struct Notes {
  std::atomic<std::size_t> count = 0;
  std::array<std::array<char, kLongestName + 1>, kMostTypes> names{};
};
struct Types {
  std::set<std::string> names;
  std::vector<std::string_view> declared;
  SharedMemory<Notes> notes;
};
Types& TheTypes() {
  static auto& types = *new Types();
  return types;
}

}  // namespace

bool IsNameOfType(std::string_view name) {
  const auto fits = [](unsigned char letter) {
    return absl::ascii_isalnum(letter) || letter == '-' || letter == '_';
  };
  return !name.empty() && name.size() <= kLongestName && std::ranges::all_of(name, fits);
}

void DeclareTypes(const std::set<std::string>& names) {
  Types& types = TheTypes();
  types.names = names;
  types.declared = {kOther};
  for (const std::string& name : types.names) {
    if (name != kOther && types.declared.size() < kMostTypes) types.declared.emplace_back(name);
  }
  types.notes->count = 0;
  types.notes->names = {};
}

std::span<const std::string_view> DeclaredTypes() {
  return TheTypes().declared;
}

std::uint8_t PlaceOfType(std::string_view name) {
  Types& types = TheTypes();
  const auto found = std::ranges::find(types.declared, name);
  if (found != types.declared.end())
    return static_cast<std::uint8_t>(found - types.declared.begin());
  if (IsNameOfType(name) && !NotedTypes().contains(std::string(name))) {
    const std::size_t place = types.notes->count++;
    if (place < kMostTypes) name.copy(types.notes->names[place].data(), kLongestName);
  }
  return 0;
}

std::set<std::string> NotedTypes() {
  std::set<std::string> noted;
  for (const auto& name : TheTypes().notes->names) {
    if (name[0] != 0) noted.emplace(name.data());
  }
  return noted;
}

}  // namespace stampede::maelstrom
