#include "stampede/replay/internal/abridger.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/str_cat.h"
#include "stampede/core/fingerprint.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/json_writer.h"

namespace stampede::internal {
namespace abridging {

constexpr std::size_t kLongValue = 512;     // bytes. Shorter values are written whole
constexpr std::size_t kLeastRepeated = 48;  // bytes. Fewer are not worth a reference
constexpr std::size_t kLeastOfLog = 4;      // entries
// Tools find the fields of a struct where they always are. But an external node's table may have
// been written as a struct.
constexpr std::size_t kMostFieldsOfStruct = 64;
// Values of several shards or peers may take turns in one place.
constexpr std::size_t kVersionsOfPlace = 8;
// Each nests three levels deeper, and readers limit that.
constexpr int kMostNestedAbridgements = 4;

// `count` elements, members or bytes from `from` on.
struct Stretch {
  std::size_t from = 0;
  std::size_t count = 0;
};

// The units of a long value: its elements, its members, or pieces of a string.
struct Units {
  std::vector<std::uint64_t> hashes;
  std::vector<std::size_t> starts = {0};  // in bytes; one more than there are units
  // The hash of the first bytes from each unit on. A short unit alone would be found too often.
  std::vector<std::uint64_t> anchors;

  std::size_t size() const { return hashes.size(); }
  std::size_t Bytes(Stretch units) const {
    return starts[units.from + units.count] - starts[units.from];
  }
  void Add(std::string_view text) {
    hashes.push_back(Fingerprint(text));
    starts.push_back(starts.back() + text.size() + 1);
  }
  void FindAnchors() {
    for (std::size_t first = 0; first < size(); ++first) {
      std::uint64_t& anchor = anchors.emplace_back();
      for (std::size_t i = first; i < size() && starts[i] - starts[first] < kLeastRepeated; ++i)
        anchor = Mix(anchor, hashes[i]);
    }
  }
};

// Cuts where the last few bytes say so. An insertion then moves no later cut.
Units PiecesOf(std::string_view text) {
  Units pieces;
  std::uint32_t recent = 0;
  std::size_t begin = 0;
  for (std::size_t i = 0; i <= text.size(); ++i) {
    const auto byte = i < text.size() ? static_cast<unsigned char>(text[i]) : 0U;
    const bool begins_letter = (byte & 0xC0) != 0x80;
    const bool cuts = (i - begin >= 8 && recent * 0x9E3779B1U >> 28 == 0) || i - begin >= 256;
    if (i == text.size() || (cuts && begins_letter)) {
      pieces.hashes.push_back(Fingerprint(text.substr(begin, i - begin)));
      pieces.starts.push_back(begin = i);
    }
    recent = recent << 4 ^ byte;
  }
  return pieces;
}

// Units of a value that an earlier one has too.
struct Repetition {
  Stretch units;
  std::size_t earlier = 0;  // where they begin there
};

std::vector<Repetition> FindRepetitions(const Units& value, const Units& earlier) {
  absl::flat_hash_map<std::uint64_t, std::size_t> places;
  for (std::size_t i = 0; i < earlier.size(); ++i) places.try_emplace(earlier.anchors[i], i);
  const auto length = [&](std::size_t at, std::size_t there) {
    std::size_t count = 0;
    while (at + count < value.size() && there + count < earlier.size() &&
           value.hashes[at + count] == earlier.hashes[there + count])
      ++count;
    return count;
  };
  std::vector<Repetition> found;
  for (std::size_t at = 0; at < value.size();) {
    // Where units recur, the best place is often the one that continues the last repetition.
    const std::size_t in_line =
        found.empty() ? at : found.back().earlier + (at - found.back().units.from);
    Repetition best{{at, length(at, in_line)}, in_line};
    if (const auto place = places.find(value.anchors[at]); place != places.end()) {
      const std::size_t count = length(at, place->second);
      if (count > best.units.count) best = {{at, count}, place->second};
    }
    const bool is_worth = value.Bytes(best.units) >= kLeastRepeated;
    if (is_worth) found.push_back(best);
    at += is_worth ? best.units.count : 1;
  }
  return found;
}

// A value that later ones are compared with. The reader keeps it only once a repetition has shown
// that this is worth it, so values that never recur look as they are.
struct Remembered {
  std::uint64_t number = 0;  // under which the reader keeps it
  bool is_kept = false;
  char opener = 0;
  Units units = {};                       // unless it is a log
  std::uint64_t first = 0;                // of a log: the position of its first entry
  std::deque<std::uint64_t> chains = {};  // of a log: by entry
};

// The latest values of one place, the newest first.
using Versions = std::vector<std::unique_ptr<Remembered>>;

// A value of the line. Its parts follow it.
struct LinePart {
  std::size_t begin = 0;  // in the text, with its key
  std::size_t value = 0;  // without
  std::size_t end = 0;
  std::size_t next = 0;     // the first that is no part of it
  std::uint64_t place = 0;  // the node, its peer, and all keys and indices on the way
  std::uint64_t shape = 0;  // only the node and the names of fields
  bool stays_whole = false;
  bool has_marks = false;  // it or a part of it is printed with "$kept", however short it is
  // Of a log that the reader keeps. The text has only the entries after the `known` ones.
  std::uint64_t kept_as = 0;
  Stretch known = {};
};

struct Memory {
  // Makes room for another value of this place.
  Remembered& Add(Versions& versions) {
    if (versions.size() < kVersionsOfPlace)
      versions.push_back(std::make_unique<Remembered>(Remembered{.number = ++numbers}));
    std::rotate(versions.begin(), versions.end() - 1, versions.end());
    return *versions.front() = {.number = versions.front()->number};
  }

  absl::flat_hash_map<std::uint64_t, Versions> values;  // by place
  absl::flat_hash_map<std::uint64_t, Versions> logs;
  absl::flat_hash_map<std::uint64_t, const Remembered*> latest;  // by shape
  std::uint64_t numbers = 0;

  // Of the line that is being written.
  std::string text;
  std::vector<LinePart> parts;
};

// Writes the text of a line, and notes where its values are.
class Writer final : public ValueWriter {
 public:
  Writer(Memory& memory, const StepView& step) : memory_(memory), step_(step) {
    memory.text.clear();
    memory.parts.clear();
  }

  void Null() override { Leaf("null"); }
  void Bool(bool value) override { Leaf(value ? "true" : "false"); }
  void Signed(std::int64_t value) override { Leaf(TextOf(value)); }
  void Unsigned(std::uint64_t value) override { Leaf(TextOf(value)); }
  void Double(double value) override { Leaf(TextOf(value)); }
  void String(std::string_view value) override { Leaf(TextOf(value)); }
  void Node(NodeId value) override {
    const bool is_sender = key_ == "\"from\":";
    Leaf(TextOf(value));
    if (is_sender) open_.back().place = Mix(open_.back().place, value.code());
  }

  void BeginList() override { Begin('['); }
  void BeginObject() override { Begin('{'); }
  void BeginAlternative(std::string_view name, std::size_t index) override {
    BeginObject();
    name.empty() ? Key(std::to_string(index)) : Key(name);
  }
  void Key(std::string_view name) override {
    Open& top = open_.back();
    if (top.count == 0) top.is_edit = name == "put" || name == "set" || name == "append";
    top.is_struct = true;
    key_.assign(TextOf(name)) += ':';
    if (name == "$kept") MarkOpenParts();
  }
  void NextIsKey() override { next_is_key_ = true; }
  void End() override {
    const Open top = open_.back();
    open_.pop_back();
    LinePart& part = memory_.parts[top.part];
    memory_.text += memory_.text[part.value] == '[' ? ']' : '}';
    part.stays_whole |= top.is_effects || (top.is_struct && top.count <= kMostFieldsOfStruct);
    Finish(top.part);
  }

  std::uint64_t FirstWanted(std::uint64_t first, std::uint64_t last,
                            absl::FunctionRef<std::uint64_t(std::uint64_t)> chain_at) override {
    // A container around the log is compared by its text, which must be whole then.
    const auto is_fixed = [](const Open& open) { return open.is_struct || open.is_effects; };
    if (last + 1 - first < kLeastOfLog || !std::all_of(open_.begin(), open_.end() - 1, is_fixed))
      return first;
    LinePart& part = memory_.parts[open_.back().part];
    Versions& versions = memory_.logs[part.place];
    Remembered* log = nullptr;
    std::size_t known = 0;
    for (const auto& version : versions) {
      const std::size_t count = CountKnown(*version, first, last, chain_at);
      if (count > known) log = version.get();
      known = std::max(known, count);
    }
    if (log != nullptr) {
      for (const Open& open : open_) memory_.parts[open.part].stays_whole = true;
      MarkOpenParts();
      part.kept_as = log->number;
      if (std::exchange(log->is_kept, true)) part.known = {first - log->first, known};
      for (; log->first < first; ++log->first) log->chains.pop_front();
      log->chains.resize(known);
    } else {
      log = &memory_.Add(versions);
      log->first = first;
    }
    for (std::uint64_t at = first + known; at <= last; ++at) log->chains.push_back(chain_at(at));
    return first + part.known.count;
  }

 private:
  struct Open {
    std::size_t part = 0;
    std::uint64_t place = 0;
    std::size_t count = 0;
    bool is_struct = false;
    bool is_effects = false;
    bool is_edit = false;  // a write to a table or field, whose name and key come before its value
  };

  // Valid until the next call.
  template <class T>
  std::string_view TextOf(const T& leaf) {
    leaf_.Clear();
    WriteValue(leaf_, leaf);
    return leaf_.text();
  }

  // How many of the entries from `first` on `log` has.
  static std::size_t CountKnown(const Remembered& log, std::uint64_t first, std::uint64_t last,
                                absl::FunctionRef<std::uint64_t(std::uint64_t)> chain_at) {
    if (first < log.first) return 0;
    std::uint64_t low = first;
    std::uint64_t high = std::min<std::uint64_t>(last + 1, log.first + log.chains.size());
    while (low < high) {
      const std::uint64_t middle = low + (high - low) / 2;
      if (log.chains[middle - log.first] == chain_at(middle)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - first;
  }

  void MarkOpenParts() {
    for (const Open& open : open_) memory_.parts[open.part].has_marks = true;
  }

  // Only a value that may be abridged, or that has such parts, `needs_place`.
  std::size_t Start(bool needs_place) {
    std::string& text = memory_.text;
    LinePart part{.place = step_.node.code(), .shape = step_.node.code()};
    if (!open_.empty() && needs_place) {
      const Open& top = open_.back();
      const std::uint64_t name = top.is_effects ? step_.effects[top.count].to.code()
                                 : key_.empty() ? top.count
                                                : Fingerprint(key_);
      part.place = Mix(top.place + 1, name);
      part.shape = Mix(memory_.parts[top.part].shape + 1, top.is_struct ? name : 0);
    }
    if (!open_.empty() && open_.back().count++ > 0) text += ',';
    part.begin = text.size();
    text += key_;
    part.value = text.size();
    key_.clear();
    memory_.parts.push_back(part);
    return memory_.parts.size() - 1;
  }
  void Finish(std::size_t number) {
    LinePart& part = memory_.parts[number];
    part.end = memory_.text.size();
    part.next = memory_.parts.size();
    if (open_.empty() || !open_.back().is_edit) return;
    const std::string_view member = std::string_view(memory_.text).substr(part.begin);
    if (open_.back().count == 1 || member.starts_with("\"key\":"))
      open_.back().place = Mix(open_.back().place, Fingerprint(member));
  }
  void Begin(char opener) {
    const bool is_effects = open_.size() == 1 && key_ == "\"effects\":";
    const std::size_t part = Start(/*needs_place=*/true);
    memory_.text += opener;
    open_.push_back({.part = part, .place = memory_.parts[part].place, .is_effects = is_effects});
  }
  void Leaf(std::string_view text) {
    if (std::exchange(next_is_key_, false)) {
      const std::string_view quote = text.starts_with('"') ? "" : "\"";
      key_.assign(quote).append(text).append(quote) += ':';
      if (text == "\"$kept\"") MarkOpenParts();
      return;
    }
    const std::size_t part = Start(text.size() >= kLongValue);
    memory_.text += text;
    Finish(part);
  }

  Memory& memory_;
  const StepView& step_;
  JsonTextWriter leaf_;
  std::vector<Open> open_;
  std::string key_;  // of the next value, as it stands before it
  bool next_is_key_ = false;
};

// Prints what the Writer has noted, with references in place of repetitions.
class Printer {
 public:
  explicit Printer(Memory& memory) : memory_(memory) { line_.reserve(memory.text.size()); }

  std::string Take() && { return std::move(line_); }

  // Prints a value with its key.
  void Print(std::size_t number) {
    const LinePart& part = memory_.parts[number];
    line_ += Between(part.begin, part.value);
    const std::string_view text = Between(part.value, part.end);
    const bool is_long =
        text.size() >= kLongValue && !part.stays_whole && nested_ < kMostNestedAbridgements;
    if (text.size() < kLongValue && !part.has_marks) return void(line_ += text);
    Content content{text.front()};
    for (std::size_t i = number + 1; i < part.next; i = memory_.parts[i].next)
      content.parts.push_back(i);
    if (part.kept_as != 0) return PrintLog(part, content);
    if (is_long && Abridge(part, content)) return;
    if (content.opener == '"') return void(line_ += text);
    // A map may have the key that marks an abridgement.
    const bool is_escaped = text.starts_with("{\"$kept\":");
    if (is_escaped) BeginKept(0, 0);
    is_escaped ? PrintNew(content, {0, content.parts.size()})
               : PrintParts(content, {0, content.parts.size()});
    if (is_escaped) EndKept();
  }

 private:
  struct Content {
    char opener = 0;
    std::vector<std::size_t> parts = {};
    std::string string = {};
  };

  std::string_view Between(std::size_t begin, std::size_t end) const {
    return std::string_view(memory_.text).substr(begin, end - begin);
  }

  // Returns false, and prints nothing, if the value repeats no earlier one.
  bool Abridge(const LinePart& part, Content& content) {
    const bool is_string = content.opener == '"';
    Units units;
    if (is_string) {
      content.string = ParseJson(Between(part.value, part.end))->get<std::string>();
      units = PiecesOf(content.string);
    }
    for (const std::size_t i : content.parts)
      units.Add(Between(memory_.parts[i].begin, memory_.parts[i].end));
    units.FindAnchors();

    std::vector<const Remembered*> candidates;
    for (const auto& version : memory_.values[part.place]) candidates.push_back(version.get());
    const Remembered* alike = memory_.latest[part.shape];
    if (alike != nullptr && std::ranges::count(candidates, alike) == 0) candidates.push_back(alike);
    const Remembered* base = nullptr;
    std::vector<Repetition> repetitions;
    bool recurs = false;
    std::size_t most = kLongValue / 2;
    for (const Remembered* candidate : candidates) {
      if (candidate->opener != content.opener) continue;
      std::vector<Repetition> found = FindRepetitions(units, candidate->units);
      std::size_t saved = 0;
      for (const Repetition& one : found) saved += units.Bytes(one.units) - kLeastRepeated / 2;
      if (saved <= most) continue;
      recurs = true;
      if (!candidate->is_kept) continue;
      base = candidate;
      repetitions = std::move(found);
      most = saved;
      if (units.starts.back() - saved < kLongValue) break;
    }

    // The reader counts a string in bytes.
    const auto counted = [is_string](const Units& of, Stretch some) {
      return is_string ? Stretch{of.starts[some.from], of.Bytes(some)} : some;
    };
    std::vector<std::pair<Stretch, Stretch>> pieces;  // what is new, and what is repeated after it
    std::size_t done = 0;
    for (const Repetition& one : repetitions) {
      // NOLINTNEXTLINE(clang-analyzer-core.NonNullParamChecker): only a base has repetitions
      const Stretch repeated = counted(base->units, {one.earlier, one.units.count});
      pieces.emplace_back(counted(units, {done, one.units.from - done}), repeated);
      done = one.units.from + one.units.count;
    }
    pieces.emplace_back(counted(units, {done, units.size() - done}), Stretch());
    const std::uint64_t from = base == nullptr ? 0 : base->number;
    Remembered& value = memory_.Add(memory_.values[part.place]);  // it may replace `base`
    value = {value.number, recurs, content.opener, std::move(units)};
    memory_.latest[part.shape] = &value;
    if (!recurs) return false;
    BeginKept(value.number, from);
    for (const auto& [fresh, same] : pieces) {
      PrintNew(content, fresh);
      PrintSame(same);
    }
    EndKept();
    return true;
  }

  void PrintLog(const LinePart& part, const Content& content) {
    BeginKept(part.kept_as, part.known.count == 0 ? 0 : part.kept_as);
    PrintSame(part.known);
    PrintNew(content, {0, content.parts.size()});
    EndKept();
  }

  void BeginKept(std::uint64_t number, std::uint64_t from) {
    absl::StrAppend(&line_, "{\"$kept\":", number);
    if (from != 0) absl::StrAppend(&line_, ",\"from\":", from);
    line_ += ",\"parts\":[";
    ++nested_;
  }
  void EndKept() {
    line_.back() = ']';  // in place of the last comma
    line_ += '}';
    --nested_;
  }
  void PrintSame(Stretch same) {
    if (same.count > 0) absl::StrAppend(&line_, "{\"same\":[", same.from, ",", same.count, "]},");
  }
  void PrintNew(const Content& content, Stretch fresh) {
    if (fresh.count == 0) return;
    line_ += "{\"new\":";
    if (content.opener == '"') {
      line_ += JsonLine(Json(content.string.substr(fresh.from, fresh.count)));
    } else {
      PrintParts(content, fresh);
    }
    line_ += "},";
  }
  void PrintParts(const Content& content, Stretch some) {
    line_ += content.opener;
    for (std::size_t i = 0; i < some.count; ++i) {
      if (i > 0) line_ += ',';
      Print(content.parts[some.from + i]);
    }
    line_ += content.opener == '[' ? ']' : '}';
  }

  Memory& memory_;
  std::string line_;
  int nested_ = 0;
};

}  // namespace abridging

Abridger::Abridger() : memory_(std::make_unique<abridging::Memory>()) {}
Abridger::~Abridger() = default;

std::string Abridger::Line(const StepView& step, absl::FunctionRef<void(ValueWriter&)> write) {
  abridging::Writer writer(*memory_, step);
  write(writer);
  abridging::Printer printer(*memory_);
  printer.Print(0);
  return std::move(printer).Take();
}

}  // namespace stampede::internal
