// The ValueWriter behind WrittenAsText(), for writers that build on it. Link stampede::json.
#ifndef STAMPEDE_CORE_TEXT_JSON_WRITER_H_
#define STAMPEDE_CORE_TEXT_JSON_WRITER_H_

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "stampede/core/values/value_writer.h"

namespace stampede::internal {

// Other readers keep numbers as doubles, so integers beyond this are written as strings.
inline constexpr std::int64_t kExactInJson = std::int64_t{1} << 53;

// Writes what JsonLine() makes of the tree of WrittenJson(). Traces and reports write every state
// of a run, and a tree takes ten times as long.
class JsonTextWriter : public ValueWriter {
 public:
  virtual ~JsonTextWriter() = default;

  std::string Take() && { return std::move(text_); }
  const std::string& text() const { return text_; }
  // Begins another text. REQUIRES: no list or object is open.
  void Clear() {
    text_.clear();
    needs_comma_ = false;
  }

  void Null() override { Put("null", false); }
  void Bool(bool value) override { Put(value ? "true" : "false", false); }
  void Signed(std::int64_t value) override {
    PutNumber(value, value < -kExactInJson || value > kExactInJson);
  }
  void Unsigned(std::uint64_t value) override {
    PutNumber(value, value > std::uint64_t{kExactInJson});
  }
  void Double(double value) override;
  void String(std::string_view value) override {
    const auto is_plain = [](char letter) {
      const auto byte = static_cast<unsigned char>(letter);
      return byte >= 0x20 && byte < 0x7F && letter != '"' && letter != '\\';
    };
    std::all_of(value.begin(), value.end(), is_plain) ? Put(value, true) : PutEscaped(value);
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
  void PutEscaped(std::string_view value);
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

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_TEXT_JSON_WRITER_H_
