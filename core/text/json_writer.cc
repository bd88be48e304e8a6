// The ValueWriters that make JSON: as a tree, and as text.
#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/show.h"
#include "stampede/core/text/json.h"

namespace stampede::internal {
namespace {

// Other readers keep numbers as doubles, so integers beyond this are written as strings.
constexpr std::int64_t kExact = std::int64_t{1} << 53;

// JSON has no number for these: "inf", "-inf", "nan" and "-nan" are strings.
Json JsonOfDouble(double value) {
  return std::isfinite(value) ? Json(value) : Json(RealText(value));
}

class JsonWriter final : public ValueWriter {
 public:
  Json Take() && { return std::move(root_); }

  void Null() override { Put(nullptr); }
  void Bool(bool value) override { Put(value); }
  void Signed(std::int64_t value) override {
    Put(value < -kExact || value > kExact ? Json(std::to_string(value)) : Json(value));
  }
  void Unsigned(std::uint64_t value) override {
    Put(value > std::uint64_t{kExact} ? Json(std::to_string(value)) : Json(value));
  }
  void Double(double value) override { Put(JsonOfDouble(value)); }
  void String(std::string_view value) override { Put(std::string(value)); }
  void Node(NodeId value) override { Put(value.ToString()); }

  void BeginList() override { open_.push_back(Put(Json::array())); }
  void BeginObject() override { open_.push_back(Put(Json::object())); }
  void Key(std::string_view name) override { key_ = name; }
  void NextIsKey() override { next_is_key_ = true; }
  void BeginAlternative(std::string_view name, std::size_t index) override {
    BeginObject();
    key_ = name.empty() ? std::to_string(index) : std::string(name);
  }
  void End() override { open_.pop_back(); }

 private:
  // Returns where the value is now. It stays there until its container gets another.
  Json* Put(Json value) {
    if (std::exchange(next_is_key_, false)) {
      key_ = value.is_string() ? value.get<std::string>() : JsonLine(value);
      return nullptr;
    }
    if (open_.empty()) return &(root_ = std::move(value));
    Json& container = *open_.back();
    if (container.is_object()) return &(container[key_] = std::move(value));
    container.push_back(std::move(value));
    return &container.back();
  }

  Json root_;
  std::vector<Json*> open_;
  std::string key_;
  bool next_is_key_ = false;
};

// Writes what JsonLine() makes of a JsonWriter's tree. Traces and reports write every state of a
// run, and a tree takes ten times as long.
class JsonTextWriter final : public ValueWriter {
 public:
  std::string Take() && { return std::move(text_); }

  void Null() override { Put("null", false); }
  void Bool(bool value) override { Put(value ? "true" : "false", false); }
  void Signed(std::int64_t value) override { PutNumber(value, value < -kExact || value > kExact); }
  void Unsigned(std::uint64_t value) override { PutNumber(value, value > std::uint64_t{kExact}); }
  void Double(double value) override { Put(JsonLine(JsonOfDouble(value)), false); }
  void String(std::string_view value) override {
    const auto is_plain = [](char letter) {
      const auto byte = static_cast<unsigned char>(letter);
      return byte >= 0x20 && byte < 0x7F && letter != '"' && letter != '\\';
    };
    if (std::all_of(value.begin(), value.end(), is_plain)) return Put(value, true);
    const std::string quoted = JsonLine(Json(std::string(value)));
    Put(std::string_view(quoted).substr(1, quoted.size() - 2), true);
  }
  void Node(NodeId value) override { Put(value.ToString(), true); }

  void BeginList() override { Begin("[", ']'); }
  void BeginObject() override { Begin("{", '}'); }
  void Key(std::string_view name) override {
    NextIsKey();
    String(name);
  }
  void NextIsKey() override { next_is_key_ = true; }
  void BeginAlternative(std::string_view name, std::size_t index) override {
    BeginObject();
    name.empty() ? Key(std::to_string(index)) : Key(name);
  }
  void End() override {
    text_ += closers_.back();
    closers_.pop_back();
    needs_comma_ = true;
  }

 private:
  template <class Number>
  void PutNumber(Number value, bool quoted) {
    std::array<char, 24> digits{};
    const char* end = std::to_chars(digits.data(), digits.data() + digits.size(), value).ptr;
    Put({digits.data(), static_cast<std::size_t>(end - digits.data())}, quoted);
  }
  void Put(std::string_view value, bool quoted) {
    const bool is_key = std::exchange(next_is_key_, false);
    if (std::exchange(needs_comma_, !is_key)) text_ += ',';
    if (quoted || is_key) text_ += '"';
    text_ += value;
    if (quoted || is_key) text_ += '"';
    if (is_key) text_ += ':';
  }
  void Begin(std::string_view opener, char closer) {
    Put(opener, false);
    closers_ += closer;
    needs_comma_ = false;
  }

  std::string text_;
  std::string closers_;  // of the lists and objects that are open
  bool needs_comma_ = false;
  bool next_is_key_ = false;
};

}  // namespace

Json WrittenJson(absl::FunctionRef<void(ValueWriter&)> write) {
  JsonWriter writer;
  write(writer);
  return std::move(writer).Take();
}

std::string WrittenAsText(absl::FunctionRef<void(ValueWriter&)> write) {
  JsonTextWriter writer;
  write(writer);
  return std::move(writer).Take();
}

}  // namespace stampede::internal
