#include "stampede/core/json.h"

#include <set>
#include <utility>
#include <vector>

#include "stampede/core/internal/number_text.h"

namespace stampede {
namespace {

// A SAX handler that rejects input which the library would accept. It stops at the first error.
class Strictness final : public nlohmann::json_sax<Json> {
 public:
  // The error message; empty if the text is valid.
  const std::string& complaint() const { return complaint_; }

  bool null() override { return true; }
  bool boolean(bool) override { return true; }
  bool number_integer(number_integer_t) override { return true; }
  bool number_unsigned(number_unsigned_t) override { return true; }
  bool number_float(number_float_t, const string_t&) override { return true; }
  bool string(string_t&) override { return true; }
  bool binary(binary_t&) override { return true; }
  bool start_object(std::size_t) override {
    keys_.emplace_back();
    return Deeper();
  }
  bool key(string_t& key) override {
    return keys_.back().insert(key).second ||
           Refuse("the key '" + key + "' stands twice in one object");
  }
  bool end_object() override {
    keys_.pop_back();
    --depth_;
    return true;
  }
  bool start_array(std::size_t) override { return Deeper(); }
  bool end_array() override {
    --depth_;
    return true;
  }
  bool parse_error(std::size_t, const std::string&,
                   const nlohmann::detail::exception& error) override {
    std::string message = error.what();
    const std::size_t prefix = message.find("] ");
    if (prefix != std::string::npos) message.erase(0, prefix + 2);
    if (message.find("ill-formed UTF-8") != std::string::npos) {
      const std::size_t line = message.find("line ");
      return Refuse("not UTF-8 in " + message.substr(line, message.find(':') - line) +
                    ": was the file saved in Windows-1252? Save it as UTF-8");
    }
    return Refuse("not JSON: " + message.substr(0, 200));
  }

 private:
  bool Deeper() {
    constexpr int kDeepest = 64;
    return ++depth_ <= kDeepest || Refuse("it nests more than 64 deep");
  }
  bool Refuse(std::string complaint) {
    complaint_ = std::move(complaint);
    return false;
  }

  int depth_ = 0;
  std::vector<std::set<std::string>> keys_;
  std::string complaint_;
};

}  // namespace

absl::StatusOr<Json> ParseJson(std::string_view text, bool comments) {
  // Parses twice, because the library's parser takes quadratic time when it is given a callback.
  Strictness strictness;
  Json::sax_parse(text.begin(), text.end(), &strictness, nlohmann::detail::input_format_t::json,
                  /*strict=*/true, /*ignore_comments=*/comments);
  if (!strictness.complaint().empty()) return absl::InvalidArgumentError(strictness.complaint());
  return Json::parse(text.begin(), text.end(), nullptr, /*allow_exceptions=*/false,
                     /*ignore_comments=*/comments);
}

std::string JsonLine(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

std::string JsonPlace(const std::string& where) {
  return where.empty() ? "" : where + ": ";
}

absl::Status JsonMisfit(const std::string& where, std::string_view expected, const Json& found) {
  return absl::InvalidArgumentError(JsonPlace(where) + "expected " + std::string(expected) +
                                    ", found " + JsonLine(found).substr(0, 60));
}

namespace internal {

void SetKey(Json& object, std::string_view key, Json&& value) {
  object[std::string(key)] = std::move(value);
}

absl::Status ReadInteger(const Json& json, const std::string& where, std::int64_t least,
                         std::uint64_t most, std::uint64_t& value) {
  std::string text;
  if (json.is_number_integer()) text = json.dump();
  if (json.is_string()) text = json.get<std::string>();
  if (ParseNumber(text, value) && value <= most) return absl::OkStatus();
  if (std::int64_t negative = 0;
      least < 0 && ParseNumber(text, negative) && least <= negative && negative <= 0) {
    value = static_cast<std::uint64_t>(negative);
    return absl::OkStatus();
  }
  return JsonMisfit(
      where, "a whole number between " + std::to_string(least) + " and " + std::to_string(most),
      json);
}

absl::Status ReadName(const Json& json, const std::string& where,
                      std::span<const std::string_view> names, std::size_t& index) {
  if (!json.is_string()) return JsonMisfit(where, "a name" + OneOf(names), json);
  const std::string name = json.get<std::string>();
  index = static_cast<std::size_t>(std::find(names.begin(), names.end(), name) - names.begin());
  if (index < names.size()) return absl::OkStatus();
  return absl::InvalidArgumentError(JsonPlace(where) + "there is no '" + name.substr(0, 64) + "'" +
                                    Suggestion(name, names));
}

absl::Status CheckKeys(const Json& json, const std::string& where,
                       std::span<const std::string_view> names) {
  if (!json.is_object()) return JsonMisfit(where, "an object", json);
  for (const auto& [key, unused] : json.items()) {
    if (std::find(names.begin(), names.end(), key) != names.end()) continue;
    return absl::InvalidArgumentError(JsonPlace(where) + "unknown key '" + key.substr(0, 64) + "'" +
                                      Suggestion(key, names));
  }
  return absl::OkStatus();
}

const Json* FindKey(const Json& object, std::string_view key) {
  const auto found = object.find(std::string(key));
  return found == object.end() ? nullptr : &*found;
}

std::string PlaceOfKey(const std::string& where, std::string_view key) {
  return where + "/" + std::string(key);
}

}  // namespace internal
}  // namespace stampede
