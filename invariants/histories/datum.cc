#include "stampede/histories/datum.h"

#include <algorithm>
#include <cstddef>
#include <system_error>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "stampede/core/text/message_text.h"
#include "stampede/core/text/number_text.h"
#include "stampede/histories/read/notation.h"

namespace stampede {

bool SameWord(std::string_view a, std::string_view b) {
  return a.size() == b.size() &&
         (a == b || absl::EqualsIgnoreCase({a.data(), a.size()}, {b.data(), b.size()}));
}

std::string LowerCase(std::string_view text) {
  return absl::AsciiStrToLower({text.data(), text.size()});
}

std::optional<std::int64_t> Datum::AsNumber() const {
  if (is_number()) return number;
  if (!is_text()) return std::nullopt;
  return internal::ParseNumber(text);
}

std::optional<bool> Datum::AsBool() const {
  if (is_bool()) return truth;
  if (is_word() && SameWord(text, "true")) return true;
  if (is_word() && SameWord(text, "false")) return false;
  return std::nullopt;
}

const Datum* Datum::Find(std::string_view key) const {
  if (kind != Kind::kMap) return nullptr;
  for (std::size_t i = 0; i + 1 < items.size(); i += 2) {
    if (items[i].is_word() && SameWord(items[i].text, key)) return &items[i + 1];
  }
  return nullptr;
}

namespace {

std::string Quoted(std::string_view text, bool json) {
  return json ? JsonQuoted(text) : internal::Quoted(text);
}

std::string Write(const Datum& datum, bool json) {
  switch (datum.kind) {
    case Datum::Kind::kNil: return "null";
    case Datum::Kind::kBool: return datum.truth ? "true" : "false";
    case Datum::Kind::kNumber: return std::to_string(datum.number);
    case Datum::Kind::kOther: return json ? Quoted(datum.text, json) : datum.text;
    case Datum::Kind::kKeyword: return json ? Quoted(datum.text, json) : ":" + datum.text;
    case Datum::Kind::kText: break;
    case Datum::Kind::kList:
    case Datum::Kind::kMap: {
      const bool map = datum.is_map();
      std::string shown = map ? "{" : "[";
      for (std::size_t i = 0; i < datum.items.size(); ++i) {
        const bool key = map && i % 2 == 0;
        if (i > 0) shown += map && !key ? ":" : ",";
        // JSON keys must be strings.
        const bool bare = json && key && !datum.items[i].is_word();
        shown += bare ? Quoted(Write(datum.items[i], json), json) : Write(datum.items[i], json);
      }
      return shown + (map ? "}" : "]");
    }
  }
  return Quoted(datum.text, json);
}

}  // namespace

const Datum& OrNil(const Datum* datum) {
  static const auto& nil = *new Datum();
  return datum == nullptr ? nil : *datum;
}

std::string ShowDatum(const Datum& datum) {
  return Write(datum, /*json=*/false);
}

std::string DatumToJson(const Datum& datum) {
  return Write(datum, /*json=*/true);
}

std::string NameOf(const Datum& datum) {
  return datum.is_text() ? datum.text : ShowDatum(datum);
}

}  // namespace stampede
