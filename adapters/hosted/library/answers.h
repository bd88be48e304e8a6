// Parses, at compile time, the options and actions that a library project declares.
#ifndef STAMPEDE_HOSTED_LIBRARY_ANSWERS_H_
#define STAMPEDE_HOSTED_LIBRARY_ANSWERS_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>

namespace stampede::hosted::internal {

constexpr bool IsMadeOf(std::string_view text, std::string_view letters) {
  return !text.empty() && std::ranges::all_of(text, [letters](char one) {
    return std::ranges::count(letters, one) > 0;
  });
}

// "batch=false|true", or "window=256|1|2". The first value is the default.
struct LibraryOption {
  static constexpr std::size_t kMaxValues = 16;

  constexpr LibraryOption() = default;
  constexpr explicit LibraryOption(std::string_view text) : name(text.substr(0, text.find('='))) {
    is_valid = IsMadeOf(name, "abcdefghijklmnopqrstuvwxyz0123456789_") && name != text &&
               name != "defect" && name != "draws_tick_first";
    for (text.remove_prefix(name.size()); is_valid && !text.empty();) {
      const std::string_view word = text.substr(1, text.find('|', 1) - 1);
      text.remove_prefix(1 + word.size());
      Add(word);
    }
  }

  std::string_view name;
  std::array<std::int64_t, kMaxValues> values = {};
  std::size_t count = 0;
  bool is_bool = false;
  bool is_valid = false;

 private:
  constexpr void Add(std::string_view word) {
    const bool is_truth = word == "false" || word == "true";
    if (count == 0) is_bool = is_truth;
    const std::string_view digits = word.substr(word.starts_with('-') ? 1 : 0);
    is_valid = count < kMaxValues &&
               (is_bool ? is_truth : IsMadeOf(digits, "0123456789") && digits.size() <= 18);
    if (!is_valid) return;
    std::int64_t value = word == "true" ? 1 : 0;
    for (const char digit : is_bool ? "" : digits) value = 10 * value + (digit - '0');
    values[count++] = digits == word ? value : -value;
  }
};

// An action as a scenario names it. "add-node NODE" stands for add-node-r0 to add-node-r8.
struct LibraryAction {
  static constexpr std::string_view kWithTarget = " NODE";
  static constexpr int kMaxTargets = 9;
  static constexpr std::size_t kMaxName = 40;

  static constexpr std::string_view NameIn(std::string_view declared) {
    if (declared.ends_with(kWithTarget)) declared.remove_suffix(kWithTarget.size());
    return declared;
  }
  static constexpr bool IsValid(std::string_view declared) {
    return IsMadeOf(NameIn(declared), "abcdefghijklmnopqrstuvwxyz-") &&
           NameIn(declared).size() <= kMaxName && declared != "tick" && declared != "ask-again";
  }

  constexpr std::string_view name() const { return {letters.data(), size}; }

  std::size_t declared = 0;  // its place among the declarations
  int target = -1;
  std::array<char, kMaxName + 3> letters = {};
  std::size_t size = 0;
};

template <const auto& kDeclared>
constexpr auto ExpandActions() {
  constexpr auto kTargeted = static_cast<std::size_t>(std::ranges::count_if(
      kDeclared, [](std::string_view one) { return one.ends_with(LibraryAction::kWithTarget); }));
  std::array<LibraryAction, kDeclared.size() + kTargeted*(LibraryAction::kMaxTargets - 1)> all;
  auto next = all.begin();
  for (std::size_t declared = 0; const std::string_view one : kDeclared) {
    const std::string_view name = LibraryAction::NameIn(one).substr(0, LibraryAction::kMaxName);
    const bool has_target = one.ends_with(LibraryAction::kWithTarget);
    for (int target = has_target ? 0 : -1; target < (has_target ? LibraryAction::kMaxTargets : 0);
         ++target) {
      LibraryAction& action = *next++ = {declared, target};
      const std::array<char, 3> suffix = {'-', 'r', static_cast<char>('0' + target)};
      std::ranges::copy(suffix, std::ranges::copy(name, action.letters.begin()).out);
      action.size = name.size() + (has_target ? suffix.size() : 0);
    }
    ++declared;
  }
  return all;
}

constexpr bool AreDistinct(const auto& all, auto name_of) {
  return std::ranges::all_of(all, [&](const auto& one) {
    return std::ranges::count(all, std::invoke(name_of, one), name_of) == 1;
  });
}

// An array of `convert(one)` for each of `all`.
template <class To, class From, std::size_t kCount, class Convert>
constexpr std::array<To, kCount> Converted(const std::array<From, kCount>& all, Convert convert) {
  std::array<To, kCount> converted = {};
  std::ranges::transform(all, converted.begin(), convert);
  return converted;
}

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_LIBRARY_ANSWERS_H_
