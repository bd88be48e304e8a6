#include "stampede/replay/internal/expander.h"

#include <algorithm>
#include <utility>

#include "stampede/core/fingerprint.h"

namespace stampede::internal {
namespace {

// A few references can stand for a value of any size.
constexpr std::size_t kMostExpandedBytes = std::size_t{1} << 30;
constexpr int kDeepestExpanded = 64;

absl::Status TooLargeWhenExpanded() {
  return absl::InvalidArgumentError("a value is larger than 1 GiB, or nests more than 64 deep");
}

Expanded::Kind KindOfExpanded(const Json& json) {
  return json.is_string()   ? Expanded::Kind::kString
         : json.is_array()  ? Expanded::Kind::kList
         : json.is_object() ? Expanded::Kind::kObject
                            : Expanded::Kind::kLeaf;
}

}  // namespace

std::string Expanded::ToText() const {
  if (kind == Kind::kLeaf) return text;
  if (kind == Kind::kString) return JsonLine(Json(text));
  std::string all(1, kind == Kind::kList ? '[' : '{');
  for (const auto& part : parts) {
    if (all.size() > 1) all += ',';
    if (kind == Kind::kObject) all += JsonLine(Json(part->key)) + ':';
    all += part->ToText();
  }
  return all += kind == Kind::kList ? ']' : '}';
}

Expander::Expander(const Json& header)
    : is_abridged_(header.is_object() && header.value("stampede_trace", Json()) >= 3 &&
                   !header.contains("whole_values")) {}

absl::StatusOr<std::shared_ptr<const Expanded>> Expander::Expand(const Json& json,
                                                                 const std::string& key) {
  const auto value = std::make_shared<Expanded>();
  const bool abridges =
      is_abridged_ && json.is_object() && !json.empty() && json.begin().key() == "$kept";
  std::uint64_t number = 0;
  absl::Status status = abridges ? FromJson(json.front(), number, "$kept") : absl::OkStatus();
  if (status.ok()) status = abridges ? AddAbridged(json, *value) : AddWhole(json, *value);
  if (!status.ok()) return status;
  value->key = key;
  value->hash =
      Mix(Fingerprint(key) + static_cast<std::uint64_t>(value->kind), Fingerprint(value->text));
  value->bytes = key.size() + value->text.size() + 1;
  for (const auto& part : value->parts) {
    // The order of an object's keys does not count.
    value->hash = value->kind == Expanded::Kind::kObject ? value->hash + Mix(0, part->hash)
                                                         : Mix(value->hash, part->hash);
    value->bytes += part->bytes;
    value->depth = std::max(value->depth, part->depth + 1);
  }
  if (value->bytes > kMostExpandedBytes || value->depth > kDeepestExpanded)
    return TooLargeWhenExpanded();
  if (number != 0) kept_[number] = value;
  return value;
}

absl::Status Expander::AddWhole(const Json& json, Expanded& value) {
  value.kind = KindOfExpanded(json);
  if (!json.is_structured()) {
    value.text += json.is_string() ? json.get<std::string>() : JsonLine(json);
    return absl::OkStatus();
  }
  for (auto member = json.begin(); member != json.end(); ++member) {
    auto part = Expand(*member, json.is_object() ? member.key() : "");
    if (!part.ok()) return part.status();
    value.parts.push_back(*std::move(part));
  }
  return absl::OkStatus();
}

absl::Status Expander::AddAbridged(const Json& json, Expanded& value) {
  std::shared_ptr<const Expanded> base;
  if (json.contains("from")) {
    std::uint64_t from = 0;
    if (!FromJson(json["from"], from).ok() || !kept_.contains(from))
      return JsonMisfit("from", "the number of a value that was kept", json["from"]);
    base = kept_[from];
    value.kind = base->kind;
  }
  if (!json.contains("parts") || !json["parts"].is_array() || json["parts"].empty())
    return JsonMisfit("", "the \"parts\" of a value that is kept", json);
  const std::size_t size = base == nullptr ? 0 : base->text.size() + base->parts.size();
  std::size_t repeated = 0;
  for (const Json& piece : json["parts"]) {
    std::pair<std::size_t, std::size_t> same;
    const auto& [from, count] = same;
    if (piece.contains("new") && KindOfExpanded(piece["new"]) != Expanded::Kind::kLeaf &&
        (value.kind == Expanded::Kind::kLeaf || value.kind == KindOfExpanded(piece["new"]))) {
      if (auto status = AddWhole(piece["new"], value); !status.ok()) return status;
      continue;
    }
    if (base == nullptr || !piece.contains("same") || !FromJson(piece["same"], same).ok() ||
        from > size || count > size - from)
      return JsonMisfit("parts", R"("new" parts, or the "same" as in the earlier value)", piece);
    // A part takes more memory here than its shortest text.
    repeated += base->kind == Expanded::Kind::kString ? count : count * sizeof(base);
    if (repeated > kMostExpandedBytes) return TooLargeWhenExpanded();
    if (base->kind == Expanded::Kind::kString) {
      value.text.append(base->text, from, count);
    } else {
      const auto first = base->parts.begin() + static_cast<std::ptrdiff_t>(from);
      value.parts.insert(value.parts.end(), first, first + static_cast<std::ptrdiff_t>(count));
    }
  }
  return absl::OkStatus();
}

}  // namespace stampede::internal
