#include "stampede/scenarios/internal/field_probe.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "stampede/core/text/number_text.h"

namespace stampede::internal {
namespace {

using PartKind = FieldValue::Kind;

// Which type each variant on the way to a field is to have.
struct TypeChoice {
  std::size_t taken = 0;
  std::size_t count = 0;
};

// Why a path leads to no field.
struct DeadEnd {
  std::size_t at = 0;  // the part of the path that is wrong
  std::string why;     // unless it is no field of a struct
  std::vector<std::string> fields = {};
};

// Follows a path, and builds the value at its end.
class Probe final : public ValueWriter {
 public:
  // With `choices` it looks at the type: it asks for examples of what the value lacks, and adds a
  // choice for each further variant that it meets.
  Probe(std::string_view path, std::vector<TypeChoice>* choices, bool as_state_digest)
      : ValueWriter(/*picks=*/true),
        path_(absl::StrSplit(std::string(path), '.', absl::SkipEmpty())),
        choices_(choices),
        as_state_digest_(as_state_digest) {}

  std::optional<FieldValue>& field() { return field_; }
  const std::optional<DeadEnd>& dead_end() const { return dead_end_; }
  bool is_of_other_kind() const { return is_of_other_kind_; }
  std::string Show(const DeadEnd& end, std::string_view whole) const {
    std::string owner(end.at == 0 ? whole : "");
    for (std::size_t i = 0; i < end.at; ++i) owner += (i == 0 ? "" : ".") + path_[i];
    return owner + " has no '" + path_[end.at].substr(0, 64) + "'" +
           (end.why.empty() ? Suggestion(path_[end.at], end.fields) : end.why);
  }

  void Null() override { Leaf({}, "null"); }
  void Bool(bool value) override { Leaf({PartKind::kBool, value ? 1.0L : 0.0L}, "true or false"); }
  void Signed(std::int64_t value) override { Whole(value); }
  void Unsigned(std::uint64_t value) override { Whole(value); }
  void Double(double value) override { Leaf({PartKind::kReal, value}, "a number"); }
  void String(std::string_view value) override {
    Leaf({PartKind::kString, 0, std::string(value)}, "a string");
  }
  void Node(NodeId value) override { Leaf({PartKind::kNode, 0, value.ToString()}, "a node"); }
  void Enumerator(std::span<const std::string_view> all, std::string_view name) override {
    Leaf({PartKind::kName, 0, std::string(name), all}, "a name");
  }

  void BeginList() override { Begin(PartKind::kList); }
  void BeginObject() override { Begin(PartKind::kMap); }
  void BeginAlternative(std::string_view name, std::size_t index) override {
    Begin(PartKind::kVariant);
    open_.back().value.names = std::exchange(alternatives_, {});
    key_ = name.empty() ? std::to_string(index) : std::string(name);
  }
  void Key(std::string_view name) override {
    Open& top = open_.back();
    top.value.kind = PartKind::kStruct;
    if (top.place == Place::kOnTheWay) top.fields.push_back(name);
    key_ = name;
  }
  void NextIsKey() override { next_is_key_ = true; }
  void End() override {
    Open top = std::move(open_.back());
    open_.pop_back();
    if (top.place == Place::kInField) Keep(std::move(top.value));
    if (top.place == Place::kOnTheWay && !top.entered) Miss(top);
  }

  bool Wants() override {
    writes_itself_ = false;
    if (next_is_key_ || chosen_) return true;
    Open& top = open_.back();
    if (top.place != Place::kOnTheWay) return chosen_ = top.place == Place::kInField;
    const std::string& wanted = path_[top.at];
    const bool is_list = top.value.kind == PartKind::kList;
    if (is_list) key_ = std::to_string(top.parts);
    ++top.parts;
    const bool named = !top.is_at_example ? key_ == wanted
                       : is_list          ? ParseNumber<std::size_t>(wanted).has_value()
                                          : WhyNoSuchKey(top.value, wanted).empty();
    if (!named && top.value.kind != PartKind::kVariant) return false;
    may_change_ = may_change_ || !named;
    at_ = top.at + (named ? 1 : 0);
    return top.entered = chosen_ = true;
  }
  void Digest(std::uint64_t digest) override { digest_ = digest; }
  bool WantsStateDigest() override { return as_state_digest_ && at_ == path_.size(); }
  void WritesItself() override { writes_itself_ = true; }

  std::size_t Choose(std::span<const std::string_view> names, std::size_t held) override {
    alternatives_ = names;
    if (choices_ == nullptr || at_ == path_.size()) return held;
    if (next_choice_ == choices_->size()) choices_->push_back({0, names.size()});
    return (held + (*choices_)[next_choice_++].taken) % names.size();
  }
  bool WantsExample() override {
    // A type may contain itself, so examples inside the field end somewhere.
    constexpr std::size_t kDeepest = 6;
    const auto depth = std::ranges::count(open_, Place::kInField, &Open::place);
    const bool wants = choices_ != nullptr && std::cmp_less(depth, kDeepest);
    if (chosen_) return wants;  // of an optional
    Open& top = open_.back();
    top.can_grow = true;
    top.value.is_untyped = false;
    if (top.place != Place::kOnTheWay) return wants && top.place == Place::kInField;
    return top.is_at_example = wants && !top.entered && !AsksForSizeAt(top.at);
  }

 private:
  enum class Place : std::uint8_t { kAside, kOnTheWay, kInField };
  struct Open {
    Place place{};
    FieldValue value;    // has parts only in the field
    std::size_t at = 0;  // the part of the path that names one of its parts
    std::size_t parts = 0;
    bool entered = false;
    bool can_grow = false;  // it is no tuple
    bool is_at_example = false;
    std::vector<std::string_view> fields = {};
  };

  // Called as a value begins. The pairs of a map begin without asking.
  Place Arrive(FieldValue& value) {
    if (!chosen_ && !Wants()) return Place::kAside;
    chosen_ = false;
    value.digest = std::exchange(digest_, std::nullopt);
    value.is_untyped = std::exchange(writes_itself_, false);
    if (at_ != path_.size()) return Place::kOnTheWay;
    if (!open_.empty() && open_.back().place == Place::kInField &&
        open_.back().value.kind != PartKind::kList)
      value.key = key_;
    return Place::kInField;
  }
  void Begin(PartKind kind) {
    FieldValue value{kind};
    const Place place = Arrive(value);
    open_.push_back({place, std::move(value), at_});
  }
  template <class Integer>
  void Whole(Integer number) {
    Leaf({PartKind::kWhole, static_cast<ExactNumber>(number),
          next_is_key_ ? std::to_string(number) : ""},
         "a number");
  }
  void Leaf(FieldValue value, std::string_view what) {
    if (std::exchange(next_is_key_, false)) {
      open_.back().value.kind_of_keys = value.kind;
      open_.back().value.names = value.names;
      key_ = std::move(value.text);
      return;
    }
    const Place place = Arrive(value);
    if (place == Place::kInField) return Keep(std::move(value));
    if (place != Place::kOnTheWay) return;
    if (value.kind == PartKind::kString && AsksForSizeAt(at_)) return KeepSize(value.text.size());
    // A null may become a value, unless the type was asked for one.
    if (value.kind != PartKind::kNull || choices_ != nullptr)
      Fail(value, {at_, ": it is " + std::string(what)});
  }

  void Keep(FieldValue value) {
    // An example of such a value says nothing about its type, and null is compared with anything.
    if (choices_ != nullptr && value.is_untyped) value = {.key = std::move(value.key)};
    if (!open_.empty() && open_.back().place == Place::kInField) {
      open_.back().value.parts.push_back(std::move(value));
    } else {
      field_ = std::move(value);
    }
  }
  void KeepSize(std::size_t size) { field_ = {PartKind::kWhole, static_cast<ExactNumber>(size)}; }
  bool AsksForSizeAt(std::size_t at) const {
    return at + 1 == path_.size() && (path_[at] == "size" || path_[at] == "length");
  }

  void Miss(const Open& open) {
    const FieldValue& value = open.value;
    const std::string& wanted = path_[open.at];
    if (value.kind == PartKind::kStruct)
      return Fail(value, {open.at, "", {open.fields.begin(), open.fields.end()}});
    if (AsksForSizeAt(open.at)) return KeepSize(open.parts);
    std::string why = WhyNoSuchKey(value, wanted);
    if (value.kind == PartKind::kList && !ParseNumber<std::size_t>(wanted).has_value()) {
      why = ": it is a list, with a size and elements 0, 1, ...";
    } else if (!open.can_grow && !value.is_untyped) {  // a tuple, or a struct without fields
      why = ": it has " + std::to_string(open.parts) + (open.parts == 1 ? " part" : " parts");
    }
    if (!why.empty()) Fail(value, {open.at, std::move(why)});
  }
  void Fail(const FieldValue& owner, DeadEnd end) {
    is_of_other_kind_ = may_change_ && end.at == 0;
    if (choices_ != nullptr ? !owner.is_untyped : !may_change_) dead_end_ = std::move(end);
  }

  const std::vector<std::string> path_;
  std::vector<TypeChoice>* const choices_;
  const bool as_state_digest_;
  std::size_t next_choice_ = 0;
  std::vector<Open> open_;
  std::size_t at_ = 0;       // how much of the path leads to the chosen value
  bool may_change_ = false;  // another type of a variant on the way may have the field

  // Of the next value.
  bool chosen_ = true;
  bool next_is_key_ = false;
  bool writes_itself_ = false;
  std::string key_;
  std::optional<std::uint64_t> digest_;
  std::span<const std::string_view> alternatives_;

  std::optional<FieldValue> field_;
  std::optional<DeadEnd> dead_end_;
  bool is_of_other_kind_ = false;
};

// Keeps the end that lies furthest along the path. Structs at the same place all lend their fields.
void KeepFurthest(const DeadEnd& end, std::optional<DeadEnd>& furthest) {
  if (!furthest.has_value() || end.at > furthest->at) return void(furthest = end);
  if (end.at < furthest->at || end.fields.empty()) return;
  furthest->why.clear();
  for (const std::string& field : end.fields) {
    if (std::ranges::count(furthest->fields, field) == 0) furthest->fields.push_back(field);
  }
}

}  // namespace

ProbedField ProbeField(absl::FunctionRef<void(ValueWriter&)> write, std::string_view path,
                       std::string_view whole, bool as_state_digest) {
  Probe probe(path, nullptr, as_state_digest);
  write(probe);
  return {std::move(probe.field()), probe.is_of_other_kind(),
          probe.dead_end().has_value() ? probe.Show(*probe.dead_end(), whole) : ""};
}

std::string WhyNeverAField(absl::FunctionRef<void(ValueWriter&)> write, std::string_view path,
                           std::string_view whole,
                           absl::FunctionRef<absl::Status(const FieldValue&)> accepts) {
  constexpr int kMostTries = 10'000;  // a type that contains itself may have very many ways
  std::vector<TypeChoice> choices;
  std::optional<DeadEnd> furthest;
  absl::Status refused;
  for (int tries = 0; tries < kMostTries; ++tries) {
    Probe probe(path, &choices, /*as_state_digest=*/false);
    write(probe);
    if (probe.field().has_value()) {
      const absl::Status status = accepts(*probe.field());
      if (status.ok()) break;
      refused.Update(status);
    } else if (probe.dead_end().has_value()) {
      KeepFurthest(*probe.dead_end(), furthest);
    } else {
      break;
    }
    while (!choices.empty() && ++choices.back().taken == choices.back().count) choices.pop_back();
    if (!choices.empty()) continue;
    return refused.ok() ? probe.Show(*furthest, whole)
                        : std::string(path) + ": " + std::string(refused.message());
  }
  return "";
}

}  // namespace stampede::internal
