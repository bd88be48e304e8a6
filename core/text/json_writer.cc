// The ValueWriters that make JSON: as a tree, and as text.
#include "stampede/core/text/json_writer.h"

#include <cmath>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/show.h"
#include "stampede/core/text/json.h"

namespace stampede::internal {
namespace {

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
    Put(value < -kExactInJson || value > kExactInJson ? Json(std::to_string(value)) : Json(value));
  }
  void Unsigned(std::uint64_t value) override {
    Put(value > std::uint64_t{kExactInJson} ? Json(std::to_string(value)) : Json(value));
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

}  // namespace

void JsonTextWriter::Double(double value) {
  Put(JsonLine(JsonOfDouble(value)), false);
}

void JsonTextWriter::PutEscaped(std::string_view value) {
  const std::string quoted = JsonLine(Json(std::string(value)));
  Put(std::string_view(quoted).substr(1, quoted.size() - 2), true);
}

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
