#include "stampede/sim/byzantine/liar.h"

#include <algorithm>
#include <set>
#include <utility>

#include "absl/numeric/int128.h"
#include "absl/strings/escaping.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "stampede/core/show.h"
#include "stampede/core/values/value_writer.h"
#include "stampede/sim/adversaries/named_draws.h"

namespace stampede::internal {
namespace {

// The hook only ever gets this many different bits, so that a stated lie can be searched for.
constexpr std::uint64_t kLieVariants = 1024;

std::uint64_t BitsOfVariant(std::uint64_t variant) {
  return Draw(SubKey(0, "lie"), variant);
}

class FlatWriter final : public ValueWriter {
 public:
  static FlatFields Of(std::string_view type, absl::FunctionRef<void(ValueWriter&)> write) {
    FlatWriter writer;
    writer.type_ = type;
    write(writer);
    return std::move(writer.fields_);
  }
  static FlatFields Of(const Liar::Message& message) { return Of(message.type, message.write); }

  // The paths of `lie` that lead into a struct of the message, to a field that it lacks. An absent
  // element, key or alternative may be in another message of this type.
  static std::vector<std::string> UnknownPaths(const Liar::Message& message,
                                               const MessageLie& lie) {
    FlatWriter writer;
    writer.type_ = message.type;
    writer.notes_structs_ = true;
    message.write(writer);
    std::vector<std::string> unknown;
    for (const FlatFields* fields : {&lie.with, &lie.says}) {
      for (const auto& [path, value] : *fields) {
        if (writer.Lacks(path)) unknown.push_back(path);
      }
    }
    for (const auto& [path, change] : lie.adds) {
      if (writer.Lacks(path)) unknown.push_back(path);
    }
    return unknown;
  }

  void Null() override { Add("null"); }
  void Bool(bool value) override { Add(Show(value)); }
  void Signed(std::int64_t value) override { Add(std::to_string(value)); }
  void Unsigned(std::uint64_t value) override { Add(std::to_string(value)); }
  void Double(double value) override { Add(Show(value)); }
  void String(std::string_view value) override { Add(absl::CEscape({value.data(), value.size()})); }
  void Node(NodeId value) override { Add(value.ToString()); }
  void BeginList() override { open_.push_back({NextPath(), true}); }
  void BeginObject() override { open_.push_back({NextPath(), false}); }
  void Key(std::string_view name) override {
    key_ = name;
    if (notes_structs_) structs_[open_.back().path].insert(key_);
  }
  void NextIsKey() override { is_key_ = open_.back().is_map = true; }
  void BeginAlternative(std::string_view name, std::size_t index) override {
    const bool is_own_type = open_.empty() && name == type_;
    BeginObject();
    key_ = is_own_type ? "" : name.empty() ? std::to_string(index) : std::string(name);
  }
  void End() override {
    const Container& done = open_.back();
    if (done.is_list || done.is_map || done.size == 0)
      fields_[Joined(done.path, "size")] = std::to_string(done.size);
    open_.pop_back();
  }

 private:
  struct Container {
    std::string path;
    bool is_list = false;
    bool is_map = false;
    std::size_t size = 0;
  };

  static std::string Joined(const std::string& path, const std::string& name) {
    return path.empty() ? name : path + "." + name;
  }
  bool Lacks(const std::string& path) const {
    std::string parent;
    for (const absl::string_view part : absl::StrSplit(path, '.')) {
      const std::string name(part);
      const auto names = structs_.find(parent);
      if (names != structs_.end() && !names->second.contains(name)) return true;
      parent = Joined(parent, name);
    }
    return false;
  }
  std::string NextPath() {
    if (open_.empty()) return "";
    const std::size_t index = open_.back().size++;
    return Joined(open_.back().path, open_.back().is_list ? std::to_string(index) : key_);
  }
  void Add(std::string text) {
    (std::exchange(is_key_, false) ? key_ : fields_[NextPath()]) = std::move(text);
  }

  std::string_view type_;
  FlatFields fields_;
  std::map<std::string, std::set<std::string>> structs_;  // the names of their fields, by path
  std::vector<Container> open_;
  std::string key_;
  bool is_key_ = false;
  bool notes_structs_ = false;
};

FlatFields ChangedFields(FlatFields now, const FlatFields& before) {
  std::erase_if(now, [&](const auto& field) {
    const auto old = before.find(field.first);
    return old != before.end() && old->second == field.second;
  });
  return now;
}

// Nothing unless both are whole numbers that differ a little. Others are probably digests.
std::optional<std::int64_t> SmallChange(const std::string& from, const std::string& to) {
  constexpr std::size_t kMaxDigits = 20;
  constexpr int kMaxChange = 1'000;
  absl::int128 before;
  absl::int128 after;
  if (std::max(from.size(), to.size()) > kMaxDigits || !absl::SimpleAtoi(from, &before) ||
      !absl::SimpleAtoi(to, &after))
    return std::nullopt;
  const absl::int128 change = after - before;
  if (change == 0 || change < -kMaxChange || change > kMaxChange) return std::nullopt;
  return static_cast<std::int64_t>(change);
}

}  // namespace

FlatFields FlatFieldsOf(std::string_view type, absl::FunctionRef<void(ValueWriter&)> write) {
  return FlatWriter::Of(type, write);
}

Liar::Liar() = default;
Liar::Liar(const Liar&) = default;
Liar& Liar::operator=(const Liar&) = default;
Liar::~Liar() = default;

std::string Liar::Consider(const ByzantineOptions& options, const Message& message) {
  for (const MessageLie& lie : options.lies) {
    if (lie.type != message.type || lie.from != message.from ||
        lie.to.value_or(message.to) != message.to)
      continue;
    if (checked_.insert(&lie - options.lies.data()).second) CheckFields(lie, message);
    if (std::string sentence = Tell(lie, message); !sentence.empty()) return sentence;
  }
  if (options.lie_salt == 0) return "";
  const std::uint64_t content = message.change(std::nullopt);
  const auto [entry, is_new] =
      decided_.try_emplace(Mix(Mix(content, message.from.code()), message.to.code()));
  if (const auto place = entry->second) return Tell(told_[*place].lie, message);
  const auto bits = is_new ? DrawBits(options.lie_salt, message, content) : std::nullopt;
  if (!bits.has_value() || message.change(bits) == content) return "";
  FlatFields changed = FlatWriter::Of(message);
  message.change(std::nullopt);
  MessageLie lie{std::string(message.type), message.from, message.to, FlatWriter::Of(message), {}};
  lie.says = ChangedFields(std::move(changed), lie.with);
  if (lie.says.empty()) return "";  // a scenario could not state it
  message.change(bits);
  std::string sentence = Note(lie, lie.with, message);
  entry->second = told_.size() - 1;
  return sentence;
}

// As in ByzzFuzz (Winter et al., OOPSLA 2023), a lie belongs to a round, so that a quorum can hear
// the same one.
std::optional<std::uint64_t> Liar::DrawBits(std::uint64_t salt, const Message& message,
                                            std::uint64_t content) const {
  // Each type has its own limit, or the normal case would leave no lie for a view change.
  constexpr int kMaxLiesOfType = 12;
  const NamedDraws type(SubKey(salt, message.type));
  const NamedDraws round = type.At(type.Flip("by term", kMillion / 2) ? message.term : content);
  const bool lies =
      type.Flip("on", kMillion / 2) &&
      round.Flip("lies", type.Rate("rate", kMillion / 4, kMillion)) &&
      (round.Flip("to all", kMillion / 2) || round.At(message.to.code()).Flip("to", kMillion / 2));
  const auto is_of_type = [&](const Told& one) { return one.lie.type == message.type; };
  if (!lies || std::ranges::count_if(told_, is_of_type) >= kMaxLiesOfType) return std::nullopt;
  return BitsOfVariant(Below(round.Bits("variant"), kLieVariants));
}

void Liar::CheckFields(const MessageLie& lie, const Message& message) {
  for (const std::string& path : FlatWriter::UnknownPaths(message, lie)) {
    const std::string field = lie.type + "." + path;
    if (std::ranges::count(unknown_fields_, field) == 0) unknown_fields_.push_back(field);
  }
}

// The hook may change more than the lie states, such as a signature. The fewest changes win.
std::string Liar::Tell(const MessageLie& lie, const Message& message) {
  const FlatFields truth = FlatWriter::Of(message);
  const std::optional<FlatFields> says = lie.ValuesFor(truth);
  if (!says.has_value() || std::ranges::includes(truth, *says)) return "";
  std::set<std::uint64_t> tried;
  std::optional<std::uint64_t> best;
  std::size_t fewest = SIZE_MAX;
  for (std::uint64_t variant = 0; variant < kLieVariants && fewest > 0; ++variant) {
    if (!tried.insert(message.change(BitsOfVariant(variant))).second) continue;
    FlatFields changed = FlatWriter::Of(message);
    if (!std::ranges::includes(changed, *says)) continue;
    const std::size_t others =
        ChangedFields(ChangedFields(std::move(changed), truth), *says).size();
    if (others >= fewest) continue;
    fewest = others;
    best = BitsOfVariant(variant);
  }
  message.change(best);
  return best.has_value() ? Note(lie, truth, message) : "";
}

std::string Liar::Note(const MessageLie& lie, const FlatFields& truth, const Message& message) {
  // Outer fields say most: removing one element of a list moves all later ones.
  std::multimap<std::ptrdiff_t, std::string> changes;
  for (const auto& [path, value] : ChangedFields(lie.ValuesFor(truth).value_or(lie.says), truth)) {
    const auto old = truth.find(path);
    changes.emplace(std::ranges::count(path, '.'),
                    path + " " + value + (old == truth.end() ? "" : " instead of " + old->second));
  }
  constexpr std::size_t kMaxShown = 4;
  std::string sentence = message.from.ToString() + " lies to " +
                         (lie.to.has_value() ? lie.to->ToString() : "all") + " in " + lie.type;
  std::size_t shown = 0;
  for (const auto& [depth, change] : changes) {
    if (shown++ < kMaxShown) sentence += (shown == 1 ? ": " : ", ") + change;
  }
  if (shown > kMaxShown) sentence += ", and " + std::to_string(shown - kMaxShown) + " more";
  if (const auto earlier = std::ranges::find(told_, lie, &Told::lie); earlier != told_.end()) {
    earlier->truth = truth;
  } else {
    told_.push_back({lie, sentence, message.step, truth});
  }
  return sentence;
}

std::vector<MessageLie> Liar::told() const {
  std::vector<MessageLie> lies;
  for (const Told& one : told_) lies.push_back(one.lie);
  return lies;
}

std::vector<MessageLie> Liar::AsChanges() const {
  std::vector<MessageLie> lies;
  for (const Told& one : told_) {
    MessageLie& lie = lies.emplace_back(one.lie);
    lie.with = one.truth;
    std::erase_if(lie.says, [&lie](const auto& field) {
      const auto truth = lie.with.find(field.first);
      const auto change =
          truth == lie.with.end() ? std::nullopt : SmallChange(truth->second, field.second);
      if (change.has_value()) lie.adds[field.first] = *change;
      return change.has_value();
    });
  }
  return lies;
}

void Liar::Explain(Violation& violation) const {
  constexpr std::size_t kMaxShown = 3;
  if (told_.size() > kMaxShown)
    violation.details.push_back("the last of " + std::to_string(told_.size()) + " lies:");
  for (const Told& one : std::span(told_).last(std::min(told_.size(), kMaxShown))) {
    violation.details.push_back("in step " + std::to_string(one.step) + ", " + one.sentence);
    violation.steps.push_back(one.step);
  }
}

}  // namespace stampede::internal
