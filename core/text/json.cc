#include "stampede/core/text/json.h"

#include <iterator>
#include <map>
#include <utility>
#include <vector>

namespace stampede {
namespace {

// Builds a value, and rejects input which the library would accept. It stops at the first error.
// The library's own builder takes quadratic time: an ordered object searches its keys one by one.
class StrictBuilder final : public nlohmann::json_sax<Json> {
 public:
  absl::StatusOr<Json> Result() && {
    if (!complaint_.empty()) return absl::InvalidArgumentError(complaint_);
    return std::move(values_.back());
  }

  bool null() override { return Add(nullptr); }
  bool boolean(bool value) override { return Add(value); }
  bool number_integer(number_integer_t value) override { return Add(value); }
  bool number_unsigned(number_unsigned_t value) override { return Add(value); }
  bool number_float(number_float_t value, const string_t&) override { return Add(value); }
  bool string(string_t& value) override { return Add(value); }
  bool binary(binary_t& value) override { return Add(value); }
  bool start_object(std::size_t) override { return Deeper(); }
  bool key(string_t& key) override {
    Open& object = open_.back();
    return object.keys.try_emplace(key, object.keys.size()).second ||
           Refuse("the key '" + key + "' stands twice in one object");
  }
  bool end_object() override {
    const Open& object = open_.back();
    in_order_.resize(object.keys.size());
    for (const auto& [key, index] : object.keys) in_order_[index] = &key;
    Json::object_t members;
    members.reserve(in_order_.size());
    for (const std::string* key : in_order_) {
      members.emplace_back(*key, std::move(values_[object.first + members.size()]));
    }
    return Close(std::move(members));
  }
  bool start_array(std::size_t) override { return Deeper(); }
  bool end_array() override {
    const auto first = values_.begin() + static_cast<std::ptrdiff_t>(open_.back().first);
    return Close(Json::array_t(std::move_iterator(first), std::move_iterator(values_.end())));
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
  // An object or a list whose end has not come yet.
  struct Open {
    std::size_t first = 0;                    // of its members, in values_
    std::map<std::string, std::size_t> keys;  // each with its position in the object
  };

  bool Add(Json value) {
    values_.push_back(std::move(value));
    return true;
  }
  bool Deeper() {
    constexpr std::size_t kDeepest = 64;
    open_.push_back({values_.size(), {}});
    return open_.size() <= kDeepest || Refuse("it nests more than 64 deep");
  }
  bool Close(Json whole) {
    values_.resize(open_.back().first);
    open_.pop_back();
    return Add(std::move(whole));
  }
  bool Refuse(std::string complaint) {
    complaint_ = std::move(complaint);
    return false;
  }

  std::vector<Open> open_;
  std::vector<Json> values_;
  std::vector<const std::string*> in_order_;  // a member, so that its memory is used again
  std::string complaint_;
};

}  // namespace

absl::StatusOr<Json> ParseJson(std::string_view text, bool comments) {
  StrictBuilder builder;
  Json::sax_parse(text.begin(), text.end(), &builder, nlohmann::detail::input_format_t::json,
                  /*strict=*/true, /*ignore_comments=*/comments);
  return std::move(builder).Result();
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

}  // namespace stampede
