#include "stampede/replay/same_finding.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "stampede/core/hash.h"
#include "stampede/core/run_position.h"
#include "stampede/sim/run_control.h"

namespace stampede {
namespace {

// That of the node protocol: the summary is "NODE threw TYPE: TEXT".
constexpr std::string_view kNameOfException = "exception";

bool IsDigitChar(char letter) {
  return absl::ascii_isdigit(static_cast<unsigned char>(letter));
}
bool IsAlphanumeric(char letter) {
  return absl::ascii_isalnum(static_cast<unsigned char>(letter));
}
// These letters join the parts of one token: 1.5, c0#4, 550e8400-e29b.
bool IsOfToken(char letter) {
  return IsAlphanumeric(letter) || std::string_view("_-.#+").find(letter) != std::string_view::npos;
}

// The end of the string that begins at `begin`, if one does. An apostrophe begins none.
std::optional<std::size_t> EndOfQuoted(std::string_view text, std::size_t begin) {
  const char quote = text[begin];
  if (quote != '"' && (quote != '\'' || (begin > 0 && IsAlphanumeric(text[begin - 1]))))
    return std::nullopt;
  for (std::size_t i = begin + 1; i < text.size(); i += text[i] == '\\' ? 2 : 1) {
    if (text[i] == quote) return i + 1;
  }
  return std::nullopt;
}

// The end of the first "NAME.EXTENSION:LINE" in the text.
std::optional<std::size_t> EndOfPlace(std::string_view text) {
  for (std::size_t colon = text.find(':'); colon != text.npos; colon = text.find(':', colon + 1)) {
    const std::size_t dot = text.find_last_not_of("abcdefghijklmnopqrstuvwxyz", colon - 1);
    const std::size_t end = std::min(text.find_first_not_of("0123456789", colon + 1), text.size());
    if (dot < colon && dot + 1 < colon && text[dot] == '.' && end > colon + 1) return end;
  }
  return std::nullopt;
}

// "node.py:12 in on_timer": the innermost frame of the program itself; "" if there is no stack. A
// frame is "FILE:LINE in FUNCTION". Python adds ": CODE", and lists the innermost frame last.
std::string PlaceIn(const std::vector<std::string>& details) {
  struct Frame {
    std::string folder;
    std::string place;
  };
  std::vector<Frame> frames;
  bool has_code = false;
  for (const std::string& line : details) {
    const auto end = EndOfPlace(line);
    if (!end.has_value() || line.compare(*end, 4, " in ") != 0) continue;
    const std::size_t name = line.rfind('/', *end) + 1;
    const std::size_t code = line.find(": ", *end);
    has_code |= code != line.npos;
    frames.push_back({line.substr(0, name), line.substr(name, code - name)});
  }
  if (frames.empty()) return "";
  if (has_code) std::reverse(frames.begin(), frames.end());
  const auto is_installed = [](const Frame& frame) {
    return frame.folder.find("/lib/python") != std::string::npos;
  };
  if (!std::ranges::all_of(frames, is_installed)) std::erase_if(frames, is_installed);
  // The outermost frame is a handler of the node. Libraries are in other folders.
  const auto is_own = [&](const Frame& frame) {
    return frame.folder.starts_with(frames.back().folder);
  };
  return std::ranges::find_if(frames, is_own)->place;
}

}  // namespace

namespace internal {

std::string WithoutData(std::string_view text) {
  std::string plain;
  for (std::size_t i = 0, end = 0; i < text.size(); i = end) {
    const auto quoted = EndOfQuoted(text, i);
    for (end = quoted.value_or(i + 1); !quoted && end < text.size(); ++end) {
      if (!IsOfToken(text[i]) || !IsOfToken(text[end])) break;
    }
    const std::string_view word = text.substr(i, end - i);
    if (!quoted && std::ranges::none_of(word, IsDigitChar)) {
      plain += word;
      continue;
    }
    const std::string mask = NodeId::Parse(word).has_value() ? std::string{word[0], '#'} : "#";
    if (plain.ends_with(mask + ", ")) {
      plain.resize(plain.size() - 2);
    } else if (plain.ends_with(mask + " ")) {
      plain.pop_back();
    } else {
      plain += mask;
    }
  }
  return plain;
}

bool IsClaim(const Violation& violation) {
  if (!violation.kind.empty() && violation.kind != kAssertionKind) return false;
  return violation.summary.starts_with(stampede::internal::kClaimPrefix) &&
         violation.summary.ends_with(": " + violation.invariant);
}

std::string NameOfKind(const Violation& violation) {
  return IsClaim(violation) ? WithoutData(violation.invariant) : violation.invariant;
}

std::string FailureOf(const Violation& violation) {
  return SignatureOf(violation) + (IsKnownByPlace(violation) ? "" : " in " + violation.handler);
}

std::string HeadlineOf(const Violation& violation) {
  return IsClaim(violation) ? violation.summary : violation.invariant + ": " + violation.summary;
}

}  // namespace internal

std::string SignatureOf(const Violation& violation) {
  using internal::WithoutData;
  const std::string head = internal::NameOfKind(violation) + ": ";
  // Two assertions with one claim differ in their places.
  if (!violation.kind.empty() && violation.kind != internal::kAssertionKind)
    return head + violation.kind;
  const std::string_view summary = violation.summary;
  if (IsFatal(violation.invariant)) {
    // A failed check names its place first, and then its values.
    const auto end = EndOfPlace(summary);
    if (!end.has_value()) return head + WithoutData(summary);
    const std::size_t name = summary.find_last_of("/ ", *end - 1) + 1;
    const std::size_t path = summary.rfind(' ', *end - 1) + 1;
    return head + WithoutData(summary.substr(0, path)) +
           std::string(summary.substr(name, *end - name));
  }
  const std::string place = PlaceIn(violation.details);
  if (place.empty()) return head + WithoutData(summary);
  if (violation.invariant != kNameOfException) return head + "at " + place;
  const std::string_view thrown = summary.substr(0, summary.find(": "));
  return head + std::string(thrown.substr(thrown.rfind(' ') + 1)) + ": at " + place;
}

bool IsKnownByPlace(const Violation& violation) {
  return IsFatal(violation.invariant) ||
         (violation.invariant == kNameOfException && !PlaceIn(violation.details).empty());
}

std::map<std::string, std::string> FirstsButForKeys(const std::vector<Violation>& violations) {
  constexpr std::size_t kManyValues = 4;
  using Words = std::vector<std::string>;
  using Shape = std::pair<std::string, std::size_t>;  // the invariant, and the number of words
  std::map<Shape, std::vector<std::set<std::string>>> values;  // by word
  std::map<std::string, std::string> firsts;
  std::vector<std::pair<std::string, std::string>> in_order;  // invariants and signatures
  for (const Violation& violation : violations) {
    std::string signature = SignatureOf(violation);
    if (!firsts.emplace(signature, signature).second) continue;
    if (!violation.kind.empty() && violation.kind != internal::kAssertionKind) continue;
    const Words words = absl::StrSplit(signature, ' ');
    auto& of_shape = values[{violation.invariant, words.size()}];
    of_shape.resize(words.size());
    for (std::size_t i = 0; i < words.size(); ++i) {
      // Types and places have a colon, and signals have no small letter.
      const std::string& word = words[i];
      if (word.find(':') == word.npos && word != absl::AsciiStrToUpper(word))
        of_shape[i].insert(word);
    }
    in_order.emplace_back(violation.invariant, std::move(signature));
  }
  std::map<Words, std::string> first_of;
  for (const auto& [invariant, signature] : in_order) {
    Words words = absl::StrSplit(signature, ' ');
    const auto& of_shape = values[{invariant, words.size()}];
    for (std::size_t i = 0; i < words.size(); ++i) {
      if (of_shape[i].size() >= kManyValues && of_shape[i].contains(words[i])) words[i] = "#";
    }
    firsts[signature] = first_of.emplace(std::move(words), signature).first->second;
  }
  return firsts;
}

std::string GroupId(const std::string& signature) {
  std::uint64_t hash = 0;
  for (const char letter : signature) hash = Mix(hash, static_cast<unsigned char>(letter));
  return absl::StrCat(absl::Hex(hash >> 16, absl::kZeroPad12));
}

}  // namespace stampede
