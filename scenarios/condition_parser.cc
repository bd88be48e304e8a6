// Reads the text of a condition.
#include <algorithm>
#include <cstddef>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "stampede/core/text/number_text.h"
#include "stampede/core/text/suggest.h"
#include "stampede/scenarios/condition.h"

namespace stampede {
namespace {

using Kind = Condition::Kind;
using Relation = Condition::Relation;
using State = Condition::State;

constexpr std::size_t kLongestCondition = 10'000;  // bytes

// The length of the relation that begins `text`, or 0.
std::size_t SignAt(std::string_view text) {
  for (const std::string_view sign : {">=", "<=", "==", "!=", ">", "<", "="}) {
    if (text.starts_with(sign)) return sign.size();
  }
  return 0;
}

// The length of the word that begins `text`. Quotes and brackets hold a word together.
std::size_t WordAt(std::string_view text) {
  int depth = 0;
  bool quoted = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (quoted && text[i] == '\\') {
      ++i;
    } else if (quoted || text[i] == '"') {
      quoted = quoted != (text[i] == '"');
    } else if (text[i] == '[' || text[i] == '{' || text[i] == ']' || text[i] == '}') {
      depth += text[i] == '[' || text[i] == '{' ? 1 : -1;
    } else if (text.substr(i).starts_with("->")) {
      ++i;
    } else if (depth <= 0 && (text[i] == ' ' || text[i] == '\t' || SignAt(text.substr(i)) > 0)) {
      return i;
    }
  }
  return text.size();
}

std::vector<std::string> SplitWords(std::string_view text) {
  std::vector<std::string> words;
  while (!text.empty()) {
    const std::size_t length = SignAt(text) > 0 ? SignAt(text) : WordAt(text);
    if (length > 0) words.emplace_back(text.substr(0, length));
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return words;
}

std::vector<std::string> AsWords(std::span<const std::string_view> names) {
  std::vector<std::string> words;
  for (const std::string_view name : names) words.push_back(AsOneWord(name));
  return words;
}

// "log.entries[2].term" and "log.entries.2.term" are one path.
std::string PlainPath(std::string path) {
  std::replace(path.begin(), path.end(), '[', '.');
  std::erase(path, ']');
  return path;
}

std::optional<Condition::Field> SummaryField(const std::string& word) {
  return ParseEnum<Condition::Field>(word == "view" ? "term" : word);
}

// Each function that reads returns false after an error.
class ConditionParser {
 public:
  ConditionParser(std::string_view text, const Vocabulary& vocabulary)
      : text_(text), words_(SplitWords(text)), vocabulary_(vocabulary) {}

  absl::StatusOr<Condition> Parse() {
    Condition first;
    for (bool sound = ReadTerm(first); sound && !AtEnd();) {
      const bool after_or = Take("or") || Take("||");
      if (!after_or && !Take("and") && !Take("&&"))
        return absl::InvalidArgumentError(
            "expected \"and\", \"or\" or the end of the condition, found '" + Peek().substr(0, 64) +
            "'");
      first.rest.emplace_back().after_or = after_or;
      sound = ReadTerm(first.rest.back());
    }
    if (!status_.ok()) return status_;
    return first;
  }

 private:
  bool ReadTerm(Condition& term) {
    while (Take("not")) term.inverted = !term.inverted;
    if (Peek().starts_with('('))
      return Refuse("a condition cannot contain parentheses; \"and\" binds tighter than \"or\"");
    if (Take("quiet")) return true;
    if (Take("clients")) {
      term.kind = Kind::kClientsDone;
      Take("are");
      return Take("done") || RefuseForm();
    }
    if (Take("sent")) return ReadMessage(Kind::kSent, term);
    if (Take("received") || Take("message")) return ReadMessage(Kind::kReceived, term);
    if (Take("input")) return ReadInput(term);
    if (Take("invariant")) return ReadInvariant(term);
    std::string path;
    const bool has_subject = ReadSubject(term, path);
    if (!path.empty()) return ReadComparison(term, path, /*dotted=*/true);
    if (Take("reached") || Take("mark")) return ReadMark(term);
    if (has_subject && (Take("is") || Take("are"))) return ReadState(term);
    return !AtEnd() ? ReadComparison(term, Next(), /*dotted=*/false) : RefuseForm();
  }

  // Reads `r1`, `all`, `any` or `no`, if one comes next. `path` gets what follows its dot.
  bool ReadSubject(Condition& term, std::string& path) {
    const std::string word = Peek().substr(0, Peek().find('.'));
    const bool none = word == "no" || word == "none";
    term.node = NodeId::Parse(word);
    term.all = word == "all" || word == "every";
    if (!term.node.has_value() && !term.all && !none && word != "any" && word != "some")
      return false;
    term.inverted = term.inverted != none;
    path = Next().substr(word.size());
    path.erase(0, 1);
    if (!term.node.has_value() && path.empty() && !Take("replica")) Take("replicas");
    return true;
  }

  bool ReadState(Condition& term) {
    // A status may begin with "not".
    if (ReadStatus(term)) return true;
    term.negated = Take("not");
    if (term.negated && ReadStatus(term)) return true;
    const std::string word = Next();
    term.kind = Kind::kState;
    const auto state = word == "leader" || word == "leading" ? State::kPrimary
                       : word == "follower"                  ? State::kBackup
                                                             : ParseEnum<State>(word);
    if (state.has_value() && IsStateOf(*state, term)) {
      term.state = *state;
      return true;
    }
    std::vector<std::string> fitting =
        IsOfClient(term) ? std::vector<std::string>() : AsWords(vocabulary_.statuses);
    for (const std::string_view name : EnumNames(State{})) {
      if (IsStateOf(*ParseEnum<State>(name), term)) fitting.emplace_back(name);
    }
    return Refuse((IsOfClient(term) ? "a client cannot be '" : "a replica cannot be '") +
                  word.substr(0, 64) + "'" + Suggestion(word, fitting));
  }
  static bool IsOfClient(const Condition& term) {
    return term.node.has_value() && term.node->is_client();
  }
  bool IsStateOf(State state, const Condition& term) const {
    if (state == State::kUp || state == State::kDown) return true;
    if (IsOfClient(term) || state == State::kWaiting)
      return IsOfClient(term) && state == State::kWaiting;
    return vocabulary_.summarizes || state == State::kServing;
  }
  // Stored scenarios mean the summary by "primary" and "serving", and the World by "up" and "down".
  bool ReadStatus(Condition& term) {
    const std::size_t begin = at_;
    const auto status = IsOfClient(term) ? std::nullopt : TakeName(vocabulary_.statuses);
    if (!status.has_value()) return false;
    const std::string word = AsOneWord(vocabulary_.statuses[*status]);
    if (word == "up" || word == "down" ||
        (vocabulary_.summarizes && (word == "primary" || word == "serving"))) {
      at_ = begin;
      return false;
    }
    term.kind = Kind::kStatus;
    term.number = *status;
    return true;
  }

  bool ReadComparison(Condition& term, const std::string& left, bool dotted) {
    if (!ReadRelation(term.relation)) return RefuseForm();
    const auto field =
        dotted || !vocabulary_.summarizes || IsOfClient(term) ? std::nullopt : SummaryField(left);
    term.kind = field.has_value() ? Kind::kNumber : Kind::kField;
    term.field = field.value_or(term.field);
    if (!field.has_value()) term.path = PlainPath(left);
    if (term.relation == Relation::kChanges) return true;
    if (field.has_value()) return ReadNumber(term, left);
    const std::size_t dot = Peek().find('.');
    if (dot != std::string::npos) term.other = NodeId::Parse(Peek().substr(0, dot));
    if (!term.other.has_value()) return ReadValue(term.value);
    term.value = PlainPath(Next().substr(dot + 1));
    return true;
  }
  bool ReadRelation(Relation& relation) {
    const std::string word = Next();
    const auto parsed = word == "=" || word == "is" ? Relation::kEqual : ParseEnum<Relation>(word);
    relation = word == "is" && Take("not") ? Relation::kUnequal : parsed.value_or(relation);
    return parsed.has_value();
  }
  // The right side of `r1 term == 3`, `r1 term == r0 term` or `r1 term == r0.term`.
  bool ReadNumber(Condition& term, const std::string& left) {
    const std::string word = Next();
    if (term.relation != Relation::kContains && internal::ParseNumber(word, term.number))
      return true;
    const std::size_t dot = word.find('.');
    term.other = NodeId::Parse(word.substr(0, dot));
    term.value = dot == std::string::npos ? Next() : word.substr(dot + 1);
    if (term.value == "view") term.value = "term";
    if (term.relation != Relation::kContains && term.other.has_value() &&
        !term.other->is_client() && SummaryField(term.value).has_value())
      return true;
    return Refuse(
        "'" + left +
        "' must be compared with an integer or with that of another replica, as in \"r1 " + left +
        " >= 2\" and \"r1 " + left + " == r0 " + left + "\"");
  }
  bool ReadValue(std::string& value) {
    const auto ends = [this] {
      const auto words = {"and", "or", "&&", "||", "with", "again", "twice"};
      return AtEnd() || std::ranges::count(words, Peek()) > 0 || Peek(1) == "times";
    };
    for (value = Next(); !value.empty() && !ends();) value += " " + Next();
    return !value.empty() || RefuseForm();
  }

  bool ReadMark(Condition& term) {
    term.kind = Kind::kReached;
    if (term.all)
      return Refuse(
          "a mark is reached by one replica or by any: write \"r0 reached MARK and r1 reached "
          "MARK\"");
    if (const auto mark = TakeName(vocabulary_.marks)) {
      term.number = *mark;
      return ReadCount(term);
    }
    std::string name;
    ReadValue(name);
    status_ = absl::OkStatus();
    return Refuse("the protocol has no mark '" + name.substr(0, 64) + "'" +
                  Suggestion(AsOneWord(name), AsWords(vocabulary_.marks)));
  }

  bool ReadMessage(Kind kind, Condition& term) {
    term.kind = kind;
    std::string text = Next();
    text += Peek().find("->") == std::string::npos ? " *->*" : " " + Next();
    const auto pattern = ParseMessagePattern(text, vocabulary_);
    if (!pattern.ok()) return Refuse(std::string(pattern.status().message()));
    term.message = *pattern;
    while (Take("with")) {
      if (kind == Kind::kSent)
        return Refuse(
            "\"with\" only applies to a message that has arrived: write \"received\" instead of "
            "\"sent\"");
      if (!term.message.type.has_value())
        return Refuse("\"with\" needs the type of the message, not *");
      Condition::Test& test = term.tests.emplace_back();
      test.path = PlainPath(Next());
      if (!ReadRelation(test.relation) || test.relation == Relation::kChanges) return RefuseForm();
      if (!ReadValue(test.value)) return false;
    }
    return ReadCount(term);
  }
  bool ReadCount(Condition& term) {
    if (Take("twice")) term.times = 2;
    if (Peek(1) == "times") {
      if (!internal::ParseNumber(Next(), term.times) || term.times == 0)
        return Refuse("\"times\" must follow a positive integer");
      Next();
    }
    term.again = Take("again");
    return true;
  }

  bool ReadInput(Condition& term) {
    term.kind = Kind::kInput;
    std::string name = Next();
    if (!ParseInputName(name, vocabulary_).has_value() && !AtEnd()) name += " " + Next();
    const auto input = ParseInputName(name, vocabulary_);
    term.input = input.value_or(0);
    return input.has_value() || Refuse("'" + name.substr(0, 64) +
                                       "' is not the name of an input, such as \"view#2 r1\", "
                                       "\"Prepare#1 r0->r1\", \"boot#2 r1\" or \"c0#4\"");
  }

  bool ReadInvariant(Condition& term) {
    const bool of_fact = Peek(1) == "changes";
    term.kind = of_fact ? Kind::kFact : Kind::kViolation;
    if (!of_fact) return true;
    term.path = Next();
    term.relation = Relation::kChanges;
    return Take("changes");
  }

  // Takes the most words that spell one of `names`, and returns its number.
  std::optional<std::size_t> TakeName(std::span<const std::string_view> names) {
    constexpr std::size_t kMostWords = 32;
    const std::vector<std::string> known = AsWords(names);
    std::optional<std::size_t> found;
    std::string spelt;
    for (std::size_t i = at_, end = std::min(words_.size(), at_ + kMostWords); i < end; ++i) {
      if (AsOneWord(words_[i]).empty()) break;
      spelt = AsOneWord(spelt + " " + words_[i]);
      const auto name = std::find(known.begin(), known.end(), spelt);
      if (name == known.end()) continue;
      found = static_cast<std::size_t>(name - known.begin());
      at_ = i + 1;
    }
    return found;
  }

  bool AtEnd() const { return at_ >= words_.size(); }
  std::string Peek(std::size_t ahead = 0) const {
    return at_ + ahead < words_.size() ? words_[at_ + ahead] : "";
  }
  std::string Next() { return AtEnd() ? "" : words_[at_++]; }
  bool Take(std::string_view word) {
    if (Peek() != word) return false;
    ++at_;
    return true;
  }
  bool Refuse(const std::string& why) {
    status_.Update(absl::InvalidArgumentError(why));
    return false;
  }
  bool RefuseForm() {
    return Refuse(
        "expected a condition such as \"r1 is up\", \"any is primary\", \"r1.log.size >= 3\", "
        "\"all committed >= 2\", \"r1 term changes\", \"reached MARK\", \"sent TYPE r0->*\", "
        "\"received TYPE *->r1\", \"clients done\" or \"quiet\", joined by \"and\", \"or\" and "
        "\"not\"; not \"" +
        std::string(text_.substr(0, 64)) + "\"");
  }

  std::string_view text_;
  std::vector<std::string> words_;
  const Vocabulary& vocabulary_;
  std::size_t at_ = 0;
  absl::Status status_;
};

}  // namespace

absl::StatusOr<Condition> ParseCondition(std::string_view text, const Vocabulary& vocabulary) {
  if (text.size() > kLongestCondition)
    return absl::InvalidArgumentError("a condition can be at most 10000 bytes long");
  return ConditionParser(text, vocabulary).Parse();
}

}  // namespace stampede
