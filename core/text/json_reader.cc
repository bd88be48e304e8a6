// The ValueReader that reads JSON.
#include <algorithm>
#include <cstdint>
#include <limits>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/number_text.h"
#include "stampede/core/text/suggest.h"
#include "stampede/core/text/time_text.h"

namespace stampede::internal {
namespace {

class JsonReader final : public ValueReader {
 public:
  JsonReader(const Json& json, const std::string& where) : where_(where), path_{{&json, {}, 0}} {}

  absl::Status status() && { return std::move(status_); }

  bool IsNull() const override { return here().is_null(); }
  void Null() override { Expect(here().is_null(), "null"); }
  void Bool(bool& value) override {
    if (Expect(here().is_boolean(), "true or false")) value = here().get<bool>();
  }
  bool Integer(std::int64_t least, std::uint64_t most, std::uint64_t& value) override {
    if (here().is_number_unsigned() && here().get<std::uint64_t>() <= most) {
      value = here().get<std::uint64_t>();
      return status_.ok();
    }
    std::string text;
    if (here().is_number_integer()) text = here().dump();
    if (here().is_string()) text = here().get<std::string>();
    if (ParseNumber(text, value) && value <= most) return status_.ok();
    if (std::int64_t negative = 0;
        least < 0 && ParseNumber(text, negative) && least <= negative && negative <= 0) {
      value = static_cast<std::uint64_t>(negative);
      return status_.ok();
    }
    return Expect(
        false, "a whole number between " + std::to_string(least) + " and " + std::to_string(most));
  }
  bool Double(double& value) override {
    if (here().is_number()) value = here().get<double>();
    return Expect(
        here().is_number() || (here().is_string() && ParseNumber(here().get<std::string>(), value)),
        "a number such as 0.25");
  }
  bool Span(Duration& value) override {
    const auto span = here().is_string() ? ParseDuration(here().get<std::string>()) : std::nullopt;
    std::int64_t microseconds = span.value_or(value).microseconds();
    if (!span.has_value()) ReadValue(*this, microseconds);
    value = Duration(microseconds);
    return status_.ok();
  }
  bool Name(Names names, std::size_t& index) override {
    if (!here().is_string()) return Expect(false, "a name" + OneOf(names));
    return FindName(here().get_ref<const std::string&>(), names, index);
  }
  void NameList(Names names, std::uint64_t& bits) override {
    if (!Expect(here().is_string(), "names with commas between them")) return;
    bits = 0;
    for (const absl::string_view name : absl::StrSplit(here().get_ref<const std::string&>(), ',')) {
      if (std::size_t index = 0; FindName(std::string(name), names, index))
        bits |= std::uint64_t{1} << index;
    }
  }
  bool String(std::string& value) override {
    if (!Expect(here().is_string(), "a string")) return false;
    value = here().get<std::string>();
    return true;
  }
  void Node(NodeId& value) override {
    const auto id = NodeId::Parse(here().is_string() ? here().get<std::string>() : "");
    if (Expect(id.has_value(), "a node such as r0 or c1")) value = *id;
  }
  void Replicas(ReplicaSet& value) override {
    std::vector<NodeId> replicas;
    ReadValue(*this, replicas);
    value.Clear();
    for (const NodeId replica : replicas) {
      if (Expect(!replica.is_client() && replica.index() < 64, "replicas r0 to r63"))
        value.Add(replica);
    }
  }

  void Fields(Names names) override {
    if (!Expect(here().is_object(), "an object")) return;
    for (const auto& [key, unused] : members()) {
      if (std::ranges::find(names, key) != names.end()) continue;
      Refuse("unknown key '" + key.substr(0, 64) + "'" + Suggestion(key, names));
      return;
    }
  }
  void Parts(std::size_t count) override {
    if (!here().is_array() || here().size() != count)
      Expect(false, "a list of " + std::to_string(count));
  }
  std::size_t List() override { return Expect(here().is_array(), "a list") ? here().size() : 0; }
  std::size_t Map(bool is_object) override {
    const bool fits = is_object ? Expect(here().is_object(), "an object")
                                : Expect(here().is_array(), "a list of [key, value]");
    return fits ? here().size() : 0;
  }

  bool EnterField(std::string_view name) override {
    if (!status_.ok()) return false;
    const auto found = std::ranges::find_if(
        members(), [name](const auto& member) { return member.first == name; });
    return found != members().end() && Enter({&found->second, &found->first, 0});
  }
  bool EnterElement(std::size_t index) override {
    if (!status_.ok()) return false;
    if (here().is_array()) return Enter({&here()[index], nullptr, index});
    return Enter({&MemberAt(index).second, &MemberAt(index).first, 0});
  }
  bool EnterKey(std::size_t index) override {
    if (!status_.ok()) return false;
    key_ = MemberAt(index).first;
    return Enter({&key_, &MemberAt(index).first, 0});
  }
  bool EnterAlternative(Names names, std::size_t& index) override {
    if (!Expect(here().is_object() && here().size() == 1,
                "an object with one key, the name of a type"))
      return false;
    std::vector<std::string> all;
    for (const std::string_view name : names)
      all.push_back(name.empty() ? std::to_string(all.size()) : std::string(name));
    const std::string& name = MemberAt(0).first;
    index = static_cast<std::size_t>(std::ranges::find(all, name) - all.begin());
    if (index < all.size()) return EnterElement(0);
    return Refuse("there is no type '" + name.substr(0, 64) + "'" + Suggestion(name, all));
  }
  void Leave() override { path_.pop_back(); }

  void StandsTwice(std::size_t index, bool is_map) override {
    if (!status_.ok()) return;
    const Json which = here().is_object() ? Json(MemberAt(index).first)
                       : is_map           ? here()[index][0]
                                          : here()[index];
    Refuse(JsonLine(which).substr(0, 60) + " stands twice");
  }

 private:
  bool FindName(const std::string& name, Names names, std::size_t& index) {
    index = static_cast<std::size_t>(std::ranges::find(names, name) - names.begin());
    if (index < names.size()) return status_.ok();
    return Refuse("there is no '" + name.substr(0, 64) + "'" + Suggestion(name, names));
  }

  struct Place {
    const Json* json;
    const std::string* key;  // in an object; null in a list
    std::size_t index;
  };

  const Json& here() const { return *path_.back().json; }
  const Json::object_t& members() const { return here().get_ref<const Json::object_t&>(); }
  const Json::object_t::value_type& MemberAt(std::size_t index) const {
    return members().begin()[static_cast<std::ptrdiff_t>(index)];
  }
  bool Enter(const Place& place) {
    path_.push_back(place);
    return true;
  }

  // The JSON pointer of here().
  std::string Where() const {
    std::string where = where_;
    for (std::size_t i = 1; i < path_.size(); ++i) {
      const Place& place = path_[i];
      where += '/';
      where += place.key == nullptr ? std::to_string(place.index) : place.key->substr(0, 64);
    }
    return where;
  }
  bool Expect(bool fits, std::string_view expected) {
    if (!fits && status_.ok()) status_ = JsonMisfit(Where(), expected, here());
    return status_.ok();
  }
  bool Refuse(const std::string& why) {
    if (status_.ok()) status_ = absl::InvalidArgumentError(JsonPlace(Where()) + why);
    return false;
  }

  const std::string& where_;
  std::vector<Place> path_;
  Json key_;  // the key that EnterKey() went to
  absl::Status status_;
};

}  // namespace

absl::Status ReadFromJson(const Json& json, const std::string& where,
                          absl::FunctionRef<void(ValueReader&)> read) {
  JsonReader reader(json, where);
  read(reader);
  return std::move(reader).status();
}

absl::Status ReadFromText(std::string_view json, const std::string& where,
                          absl::FunctionRef<void(ValueReader&)> read) {
  const auto parsed = ParseJson(json);
  return parsed.ok() ? ReadFromJson(*parsed, where, read) : parsed.status();
}

}  // namespace stampede::internal
