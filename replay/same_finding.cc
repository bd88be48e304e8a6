#include "stampede/replay/same_finding.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "stampede/core/hash.h"
#include "stampede/core/process/run_position.h"

namespace stampede {
namespace {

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

std::string_view LocationOf(const Violation& violation) {
  std::string_view kind = violation.kind;
  if (const std::size_t type = kind.find(": at "); type != kind.npos) kind.remove_prefix(type + 2);
  return kind.starts_with("at ") && kind.find(':') != kind.npos ? kind.substr(3) : "";
}

bool IsClaim(const Violation& violation) {
  if (!violation.kind.empty() && violation.kind != kAssertionKind && LocationOf(violation).empty())
    return false;
  return violation.summary.starts_with(stampede::internal::kClaimPrefix) &&
         violation.summary.ends_with(": " + violation.invariant);
}

std::string NameOfKind(const Violation& violation) {
  return IsClaim(violation) ? WithoutData(violation.invariant) : violation.invariant;
}

bool ViolatesSameInvariant(const RunOutcome& run, const Violation& like) {
  return run.violation.has_value() && NameOfKind(*run.violation) == NameOfKind(like);
}

std::string HeadlineOf(const Violation& violation) {
  return IsClaim(violation) ? violation.summary : violation.invariant + ": " + violation.summary;
}

}  // namespace internal

std::string SignatureOf(const Violation& violation) {
  const std::string head = internal::NameOfKind(violation) + ": ";
  const std::string_view summary = violation.summary;
  if (violation.kind.empty() || violation.kind == internal::kAssertionKind)
    return head + internal::WithoutData(summary);
  const std::string_view location = internal::LocationOf(violation);
  const std::size_t at = location.empty() ? summary.npos : summary.find(location);
  if (!IsFatal(violation.invariant) || at == summary.npos) return head + violation.kind;
  // The words before the location say how the process ended.
  return head + internal::WithoutData(summary.substr(0, summary.rfind(' ', at) + 1)) +
         std::string(location);
}

bool FailsAlike(const RunOutcome& run, const Violation& like) {
  if (!run.violation.has_value()) return false;
  if (SignatureOf(*run.violation) == SignatureOf(like)) return true;
  std::string_view duty = like.kind;  // what follows the kind of the deadline
  if (run.violation->invariant != like.invariant ||
      !duty.starts_with(internal::kDeadlineWithFaultsKind))
    return false;
  duty.remove_prefix(std::string_view(internal::kDeadlineWithFaultsKind).size());
  // Without the fault, the run may fall silent before its deadline.
  return run.violation->kind == std::string(internal::kDeadlineKind).append(duty) ||
         run.violation->kind == std::string(internal::kIdleKind).append(duty);
}

std::string GroupId(const std::string& signature) {
  std::uint64_t hash = 0;
  for (const char letter : signature) hash = Mix(hash, static_cast<unsigned char>(letter));
  return absl::StrCat(absl::Hex(hash >> 16, absl::kZeroPad12));
}

}  // namespace stampede
