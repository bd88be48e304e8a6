#include "stampede/hosted/bytes.h"

#include <cstddef>
#include <cstdint>

#include "absl/strings/str_cat.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/message_text.h"
#include "stampede/core/values/value_writer.h"

namespace stampede::hosted {
namespace {

// Null unless the text is a JSON object or list.
Json StructureIn(std::string_view text) {
  const bool may_be_json = text.starts_with('{') || text.starts_with('[');
  return may_be_json ? ParseJson(text).value_or(Json()) : Json();
}

void WriteJson(const Json& json, stampede::internal::ValueWriter& out) {
  if (out.Skips()) return;
  if (json.is_structured()) {
    json.is_object() ? out.BeginObject() : out.BeginList();
    for (const auto& [key, value] : json.items()) {
      if (json.is_object()) out.Key(key);
      WriteJson(value, out);
    }
    return out.End();
  }
  if (json.is_string()) return out.String(json.get_ref<const std::string&>());
  if (json.is_boolean()) return out.Bool(json.get<bool>());
  if (json.is_number_unsigned()) return out.Unsigned(json.get<std::uint64_t>());
  if (json.is_number_integer()) return out.Signed(json.get<std::int64_t>());
  json.is_number() ? out.Double(json.get<double>()) : out.Null();
}

}  // namespace

std::string Bytes::AsData() const {
  constexpr std::size_t kShownBytes = 240;
  // `compare` reads the fields of a JSON object from this text.
  const std::size_t most_shown =
      view().size() > kShownBytes && view().starts_with('{') &&
              StructureIn(view().substr(0, view().find('\0'))).is_object()
          ? SIZE_MAX
          : kShownBytes;
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string text;
  for (const char letter : view().substr(0, most_shown)) {
    if (letter >= ' ' && letter <= '~') {
      text += letter;
    } else {
      const auto byte = static_cast<unsigned char>(letter);
      text += {'\\', 'x', kDigits[byte >> 4], kDigits[byte & 15]};
    }
  }
  if (view().size() <= most_shown) return text;
  return absl::StrCat(text, "... ", view().size(), " bytes",
                      stampede::internal::DigestOfAbridged(payload_.digest()));
}

std::string Bytes::AsFields() const {
  const std::string_view description = description_.bytes();
  const Json json = StructureIn(description.empty() ? view() : description);
  if (json.is_object()) return JsonLine(json);
  if (!description.empty()) return "{" + Bytes(std::string(description)).AsData() + "}";
  return "{" + (json.is_array() ? JsonLine(json) : ToString()) + "}";
}

bool Bytes::WriteDescription(stampede::internal::ValueWriter& out) const {
  if (description_.bytes().empty()) return false;
  Json json = StructureIn(description_.bytes());
  if (!json.is_object()) json = {{"text", Bytes(std::string(description_.bytes())).AsData()}};
  json.erase("bytes_digest");
  out.BeginObject();
  for (const auto& [key, value] : json.items()) {
    out.Key(key);
    WriteJson(value, out);
  }
  out.Key("bytes_digest");  // see StepComparer::CompareValues()
  if (!out.Skips()) out.String(absl::StrCat(absl::Hex(payload_.digest())));
  out.End();
  return true;
}

}  // namespace stampede::hosted
