#include "stampede/scenarios/internal/state_check.h"

#include <cstdint>
#include <utility>
#include <vector>

#include "stampede/scenarios/internal/field_value.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {
namespace {

// Passes a value on to another writer, with null for the fields of structs that `is` does not name.
class NamedFields final : public ValueWriter {
 public:
  NamedFields(const Json& is, bool state_digests, ValueWriter& out)
      : ValueWriter(/*picks=*/true), out_(out), state_digests_(state_digests), next_(&is) {}

  void Null() override { out_.Null(); }
  void Bool(bool value) override { out_.Bool(value); }
  void Signed(std::int64_t value) override { out_.Signed(value); }
  void Unsigned(std::uint64_t value) override { out_.Unsigned(value); }
  void Double(double value) override { out_.Double(value); }
  void String(std::string_view value) override { out_.String(value); }
  void Node(NodeId value) override { out_.Node(value); }
  void BeginList() override {
    out_.BeginList();
    open_.push_back(nullptr);
    next_ = nullptr;
  }
  void BeginObject() override {
    out_.BeginObject();
    open_.push_back(std::exchange(next_, nullptr));
  }
  void BeginAlternative(std::string_view name, std::size_t index) override {
    out_.BeginAlternative(name, index);
    open_.push_back(next_);
    next_ = Part(name);
  }
  void Key(std::string_view name) override {
    out_.Key(name);
    next_ = Part(name);
    skips_next_ = next_ == nullptr && open_.back() != nullptr && open_.back()->is_object();
  }
  void NextIsKey() override { out_.NextIsKey(); }
  void End() override {
    out_.End();
    open_.pop_back();
    next_ = nullptr;
  }
  bool WantsStateDigest() override {
    return state_digests_ && next_ != nullptr && next_->is_string() &&
           IsStateDigest(next_->get<std::string>());
  }

 private:
  bool Wants() override {
    if (!std::exchange(skips_next_, false)) return true;
    out_.Null();
    return false;
  }
  const Json* Part(std::string_view name) const {
    const Json* is = open_.back();
    const std::string key(name);
    return is != nullptr && is->is_object() && is->contains(key) ? &(*is)[key] : nullptr;
  }

  ValueWriter& out_;
  const bool state_digests_;
  std::vector<const Json*> open_;  // what is expected of each open value; null: all of it counts
  const Json* next_;
  bool skips_next_ = false;
};

std::vector<std::string> KeysOf(const Json& object) {
  std::vector<std::string> keys;
  for (const auto& [key, value] : object.items()) keys.push_back(key);
  return keys;
}

}  // namespace

Json StateAsFarAs(const Json& is, NodeId node, const CheckedRun& run) {
  const auto state = [&](bool state_digests) {
    return WrittenJson([&](ValueWriter& out) {
      NamedFields named(is, state_digests, out);
      run.values().WriteState(run.world().nodes(), node, named);
    });
  };
  // A service without fields may have a text of its own.
  const Json found = state(false);
  return Misfits(is, found, "").empty() ? found : state(true);
}

std::string Misfits(const Json& is, const Json& found, const std::string& where) {
  std::string text;
  const auto add = [&text](const std::string& misfit) {
    if (!misfit.empty()) text += (text.empty() ? "" : "; ") + misfit;
  };
  if (is.is_array() && found.is_array() && is.size() == found.size()) {
    for (std::size_t i = 0; i < is.size(); ++i) {
      add(Misfits(is[i], found[i], where + "/" + std::to_string(i)));
    }
    return text;
  }
  if (!is.is_object() || !found.is_object()) {
    // The library's == would round a wide integer, and take 2^64 - 1 for -1.
    const bool same = is.is_number() && found.is_number()
                          ? ExactNumberOf(is) == ExactNumberOf(found)
                          : is == found;
    return same ? "" : where + " is " + JsonLine(found) + ", not " + JsonLine(is);
  }
  for (const auto& [key, value] : is.items()) {
    add(found.contains(key) ? Misfits(value, found[key], where + "/" + key)
                            : where + " has no '" + key + "'" + Suggestion(key, KeysOf(found)));
  }
  return text;
}

Json FoundFor(const Json& is, const Json& found) {
  if (is.is_array() && found.is_array() && is.size() == found.size()) {
    Json json = Json::array();
    for (std::size_t i = 0; i < is.size(); ++i) json.push_back(FoundFor(is[i], found[i]));
    return json;
  }
  if (!is.is_object() || !found.is_object()) return found;
  Json::object_t members;  // operator[] would compare each key with all earlier ones
  for (const auto& [key, value] : is.items())
    members.emplace_back(key, found.contains(key) ? FoundFor(value, found[key]) : value);
  return members;
}

}  // namespace stampede::internal
