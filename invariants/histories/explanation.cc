#include "stampede/histories/explanation.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "stampede/core/text/message_text.h"
#include "stampede/histories/internal/operation_text.h"
#include "stampede/histories/models/direct_calls.h"
#include "stampede/histories/read/history_builder.h"

namespace stampede {

using consistency::LevelFinding;
using consistency::Link;
using consistency::Reason;
using linearizability::CheckObject;
using linearizability::Event;
using linearizability::Function;
using linearizability::History;
using linearizability::ModelKind;
using linearizability::ObjectFinding;
using linearizability::OfflineLimits;
using linearizability::ValueId;
using linearizability::ValueTable;
using linearizability::Verdict;

namespace {

// `call` and `end` are the numbers of events.
ExplainedOperation DescribeOperation(const RecordedHistory& recorded, std::uint32_t call,
                                     std::optional<std::uint32_t> end) {
  const History& history = recorded.history;
  const std::uint32_t operation = history.events[call].operation;
  const bool has_lines = !history.lines.empty();
  ExplainedOperation shown;
  if (operation < history.invokers.size()) {
    shown.client = history.clients[history.invokers[operation]];
  }
  shown.call = call;
  shown.end = end;
  if (has_lines) shown.call_line = history.lines[call];
  if (has_lines && end.has_value()) shown.end_line = history.lines[*end];
  shown.text = ShowOperation(history, history.events[call]);
  shown.answer =
      end.has_value() ? ShowAnswer(recorded.model, history, history.events[*end]) : "unknown";
  return shown;
}

constexpr std::size_t kMostOfOrder = 150;  // operations shown of the longest order
constexpr std::size_t kMostOperations = 400;
constexpr std::size_t kMostAnswers = 12;  // alternatives tried for the violating answer
constexpr std::size_t kMostDrawn = 14;

struct Span {
  std::uint32_t call = 0;
  std::optional<std::uint32_t> end;  // the event of the answer
};

// The spans of all operations on the object, by operation number.
std::map<std::uint32_t, Span> SpansOf(const History& history,
                                      const std::vector<std::uint32_t>& events) {
  std::map<std::uint32_t, Span> spans;
  for (const std::uint32_t number : events) {
    const Event& event = history.events[number];
    if (event.kind == Event::Kind::kInvoke) spans[event.operation].call = number;
    if (event.kind == Event::Kind::kReturn) spans[event.operation].end = number;
  }
  return spans;
}

// Candidates for the violating answer: the initial value, and all values `chosen` read or write.
std::vector<ValueId> ValuesAround(const History& history, const std::set<std::uint32_t>& chosen,
                                  const std::map<std::uint32_t, Span>& spans) {
  std::set<ValueId> values;
  for (const std::uint32_t operation : chosen) {
    const Span& span = spans.at(operation);
    const Event& call = history.events[span.call];
    if (call.function == Function::kWrite) values.insert(call.a);
    if (call.function == Function::kCas) values.insert(call.b);
    if (call.function == Function::kRead && span.end.has_value()) {
      values.insert(history.events[*span.end].a);
    }
  }
  values.insert(history.initial.value_or(ValueTable::kNil));
  return {values.begin(), values.end()};
}

// Whether the history up to `violation` would be linearizable with the answer `seen` and `done`.
bool CouldBe(const RecordedHistory& recorded, const std::vector<std::uint32_t>& events,
             std::uint32_t violation, ValueId seen, bool done,
             const std::function<bool()>& must_stop) {
  History history = WithoutEvents(recorded.history);
  history.keys.emplace_back();
  std::vector<std::uint32_t> numbers;
  for (const std::uint32_t number : events) {
    if (number > violation) break;
    numbers.push_back(static_cast<std::uint32_t>(history.events.size()));
    history.events.push_back(recorded.history.events[number]);
    history.events.back().key = 0;
  }
  history.events.back().a = seen;
  history.events.back().done = done;
  OfflineLimits limits;
  limits.configurations = 50'000;
  limits.must_stop = must_stop;
  limits.verdict_only = true;
  return CheckObject(recorded.model, history, numbers, limits, false).verdict == Verdict::kOk;
}

void FindWhatItCouldBe(const RecordedHistory& recorded, const std::vector<std::uint32_t>& events,
                       std::uint32_t violation, const std::set<std::uint32_t>& chosen,
                       const std::map<std::uint32_t, Span>& spans,
                       const std::function<bool()>& must_stop, Explanation& explanation) {
  constexpr std::size_t kMostEvents = 20'000;  // keeps the user's wait short
  const History& history = recorded.history;
  const Event& answer = history.events[violation];
  if (events.size() > kMostEvents || recorded.history.values.size() > 10 * kMostEvents) return;
  if (answer.function == Function::kCas) {
    if (CouldBe(recorded, events, violation, answer.a, !answer.done, must_stop)) {
      explanation.could.emplace_back(answer.done ? "no match" : "ok");
    }
    return;
  }
  if (answer.function != Function::kRead || recorded.model > ModelKind::kKv) return;
  std::vector<ValueId> values = ValuesAround(history, chosen, spans);
  // The values seen last are the likeliest.
  if (values.size() > kMostAnswers) values.erase(values.begin(), values.end() - kMostAnswers);
  for (const ValueId value : values) {
    if (value == answer.a || !CouldBe(recorded, events, violation, value, true, must_stop))
      continue;
    Event other = answer;
    other.a = value;
    explanation.could.push_back(ShowAnswer(recorded.model, history, other));
  }
}

// Truncates a long value to keep sentences readable.
std::string Begun(const std::string& word) {
  constexpr std::size_t kMostLetters = 200;
  std::size_t letters = std::min(word.size(), kMostLetters);
  while (letters > 0 && letters < word.size() && (word[letters] & 0xC0) == 0x80)
    --letters;  // UTF-8
  return word.substr(0, letters) + (letters < word.size() ? "..." : "");
}

std::vector<std::string> Begun(std::vector<std::string> words) {
  for (std::string& word : words) word = Begun(word);
  return words;
}

std::string AtLine(const ExplainedOperation& operation) {
  return operation.end_line == 0 ? "" : " of line " + std::to_string(operation.end_line);
}

// `rule` is the rule that the answer breaks, or "" if a search has decided.
void AddSentences(const ObjectFinding& finding, const std::string& rule, Explanation& explanation) {
  const ExplainedOperation& misfit = explanation.operations[explanation.misfit];
  const std::vector<std::string>& states = finding.finals.states;
  std::string reason = "after the earlier operations, it would have been another one";
  std::string expected;
  if (!rule.empty()) {
    reason = Begun(rule);
  } else if (explanation.conflict.size() == 1) {
    reason = "no order gives it, whatever the other answers were";
  } else if (!explanation.could.empty()) {
    expected = internal::ListOf(Begun(explanation.could), " or ");
    if (explanation.could.size() > 1 &&
        (!finding.finals.complete || states.size() > explanation.could.size()))
      expected.insert(0, "for example ");
    reason = "after the earlier operations, it would have been " + expected;
  } else if (finding.finals.complete && !states.empty() && states.size() <= 4) {
    reason = "after the earlier operations, the value must be " +
             internal::ListOf(Begun(states), " or ");
  }
  explanation.why.push_back("The answer" + AtLine(misfit) + ", " + Begun(misfit.text) + " -> " +
                            Begun(misfit.answer) + ", is impossible: " + reason + ".");
  explanation.headline = Begun(misfit.text) + " returned " + Begun(misfit.answer) +
                         (expected.empty() ? "; " + reason : ", expected " + expected);
  if (explanation.conflict.size() < 2) return;
  std::vector<std::string> lines;
  for (const std::uint32_t index : explanation.conflict) {
    const ExplainedOperation& operation = explanation.operations[index];
    lines.push_back(operation.end_line == 0 ? operation.text : std::to_string(operation.end_line));
  }
  explanation.why.push_back("The answers of lines " + internal::ListOf(Begun(lines), " and ") +
                            " contradict each other: without any one of them there is an order.");
}

}  // namespace

Explanation Explain(const RecordedHistory& recorded,
                    const std::vector<std::uint32_t>& events_of_key, const ObjectFinding& finding,
                    const std::vector<std::uint32_t>& conflict,
                    const std::function<bool()>& must_stop) {
  const History& history = recorded.history;
  const std::uint32_t violation = *finding.violation;
  const std::map<std::uint32_t, Span> spans = SpansOf(history, events_of_key);
  Explanation explanation;
  explanation.key = history.keys[history.events[violation].key];
  explanation.total = spans.size();
  const std::uint32_t misfit = history.events[violation].operation;

  const linearizability::FoundOrder& found = finding.order;
  const std::size_t from =
      found.invocations.size() - std::min(found.invocations.size(), kMostOfOrder);
  std::set<std::uint32_t> chosen = {misfit};
  for (const std::uint32_t event : conflict) chosen.insert(history.events[event].operation);
  for (std::size_t i = from; i < found.invocations.size(); ++i) {
    chosen.insert(history.events[found.invocations[i]].operation);
  }
  for (const auto& [operation, span] : spans) {  // add the operations concurrent with the misfit
    if (chosen.size() >= kMostOperations) break;
    const bool overlaps =
        span.call < violation && (!span.end.has_value() || *span.end > spans.at(misfit).call);
    if (overlaps) chosen.insert(operation);
  }

  std::map<std::uint32_t, std::uint32_t> places;
  for (const std::uint32_t operation : chosen) {
    const Span& span = spans.at(operation);
    places[operation] = static_cast<std::uint32_t>(explanation.operations.size());
    explanation.operations.push_back(DescribeOperation(recorded, span.call, span.end));
  }
  explanation.misfit = places[misfit];
  explanation.before = from == 0 ? found.before : found.states[from - 1];
  for (std::size_t i = from; i < found.invocations.size(); ++i) {
    explanation.order.push_back(places[history.events[found.invocations[i]].operation]);
    explanation.states.push_back(found.states[i]);
  }
  for (const std::uint32_t event : conflict) {
    explanation.conflict.push_back(places[history.events[event].operation]);
  }
  FindWhatItCouldBe(recorded, events_of_key, violation, chosen, spans, must_stop, explanation);
  const auto* direct = linearizability::DirectCalls::Of(history);
  const std::string rule =
      direct == nullptr ? "" : direct->Decide(linearizability::CallsOf(history, events_of_key)).why;
  AddSentences(finding, rule, explanation);
  return explanation;
}

// --- Levels below linearizability ----------------------------------------------------------------

namespace {

constexpr std::size_t kMostLinks = 16;    // links explained in sentences
constexpr std::size_t kMostOfLevel = 40;  // operations shown

// Explains a LevelFinding in sentences. Operations are identified by their invocation events.
class LevelText {
 public:
  LevelText(const RecordedHistory& recorded, const LevelFinding& finding)
      : recorded_(recorded), history_(recorded.history), finding_(finding) {
    for (std::uint32_t i = 0; i < history_.events.size(); ++i) {
      if (history_.events[i].kind == Event::Kind::kReturn) {
        answers_[history_.events[i].operation] = i;
      }
    }
    CollectOperations();
  }

  // The operations that the sentences mention, in history order; at most kMostOfLevel.
  const std::vector<std::uint32_t>& operations() const { return operations_; }
  // The operation to blame: the finding's first, or for kCycle and kNoOrder the reader that was
  // answered last.
  std::uint32_t misfit() const { return misfit_; }
  std::optional<std::uint32_t> AnswerOf(std::uint32_t call) const {
    const auto answer = answers_.find(history_.events[call].operation);
    return answer == answers_.end() ? std::nullopt : std::optional(answer->second);
  }
  bool OfOneKey() const { return keys_.size() == 1; }

  ExplainedOperation Show(std::uint32_t call) const {
    ExplainedOperation shown = DescribeOperation(recorded_, call, AnswerOf(call));
    if (!OfOneKey()) shown.text.insert(0, history_.keys[history_.events[call].key] + ": ");
    return shown;
  }

  std::vector<std::string> Sentences() const {
    const std::vector<std::uint32_t>& its = finding_.operations;
    switch (finding_.reason) {
      case Reason::kThinAir: return {Name(its[0]) + ": nobody wrote that."};
      case Reason::kOwnLaterWrite:
        return {Name(its[0]) + ": its client wrote that only later, by " + Name(its[1]) + "."};
      case Reason::kOwnOlderWrite:
        return {Name(its[0]) + ": that is older than what the same client wrote before, by " +
                Name(its[1]) + "."};
      case Reason::kReturned:
        return {Name(its[0]) + ": the client has read that before, by " + Name(its[1]) +
                ", and then what replaced it, by " + Name(its[2]) + "."};
      case Reason::kOlderOfWriter:
        return {Name(its[0]) + ": the client has read before, by " + Name(its[1]) +
                ", what the same writer wrote later: " + Name(its[2]) + " came before " +
                Name(its[3]) + "."};
      case Reason::kInitialAgain:
        return {Name(its[0]) +
                ": that was there at first, and the client has read another value "
                "before, by " +
                Name(its[1]) + "."};
      case Reason::kTwoInitials:
        return {Name(its[0]) + " and " + Name(its[1]) + ": both must have seen the initial value."};
      case Reason::kOverwritten: return Hidden();
      case Reason::kCycle: return Cycle();
      case Reason::kNoOrder:
      case Reason::kHolds: break;
    }
    if (its.size() < 2) return {"No order explains " + Name(its[0]) + "."};
    return {"No order explains these answers, whatever the others were: " + Names(its) + "."};
  }

 private:
  void CollectOperations() {
    std::set<std::uint32_t> all(finding_.operations.begin(), finding_.operations.end());
    for (const Link& link : finding_.links) {
      all.insert({link.first, link.second});
      const bool has_witness =
          link.why == Link::Why::kOverwritten || link.why == Link::Why::kOverwrites;
      if (has_witness && link.witness < history_.events.size()) all.insert(link.witness);
    }
    std::optional<std::uint32_t> last;
    for (const std::uint32_t call : all) {
      if (operations_.size() < kMostOfLevel) operations_.push_back(call);
      keys_.insert(history_.events[call].key);
      const auto answer = AnswerOf(call);
      if (!answer.has_value() || !Observes(history_, history_.events[*answer])) continue;
      if (last.has_value() && *AnswerOf(*last) > *answer) continue;
      last = call;
    }
    const bool has_main = finding_.reason != Reason::kCycle && finding_.reason != Reason::kNoOrder;
    misfit_ = has_main && !finding_.operations.empty() ? finding_.operations[0]
                                                       : last.value_or(operations_.front());
    if (std::find(operations_.begin(), operations_.end(), misfit_) == operations_.end()) {
      operations_.back() = misfit_;
    }
  }

  // "read -> 2 (line 7)"
  std::string Name(std::uint32_t call) const {
    const ExplainedOperation shown = Show(call);
    const bool tells = shown.answer != "ok" && shown.answer != "unknown";
    return shown.text + (tells ? " -> " + shown.answer : "") + " (line " +
           std::to_string(shown.end.has_value() ? shown.end_line : shown.call_line) + ")";
  }
  std::string Names(const std::vector<std::uint32_t>& calls) const {
    std::vector<std::string> names;
    for (const std::uint32_t call : calls) names.push_back(Name(call));
    return internal::ListOf(names, " and ");
  }

  std::string Explain(const Link& link) const {
    const std::string first = Name(link.first);
    const std::string second = Name(link.second);
    switch (link.why) {
      case Link::Why::kClient:
        return first + " comes before " + second + ": client " + Show(link.first).client +
               " made it first.";
      case Link::Why::kReadsFrom:
        return first + " comes before " + second + ", which saw its value.";
      case Link::Why::kOverwritten:
        return first + " comes before " + second + ": the first precedes " + Name(link.witness) +
               ", which saw the value of the second.";
      case Link::Why::kOverwrites: break;
    }
    const bool initial = link.witness >= history_.events.size();
    return first + " comes before " + second +
           ": the second overwrites the value that the first saw, " +
           (initial ? "which is the initial value."
                    : "which comes from " + Name(link.witness) + ".");
  }
  void AddLinks(std::vector<std::string>& sentences) const {
    for (std::size_t i = 0; i < finding_.links.size() && i < kMostLinks; ++i) {
      sentences.push_back(Explain(finding_.links[i]));
    }
    if (finding_.links.size() > kMostLinks) {
      sentences.push_back("And so on, " + std::to_string(finding_.links.size() - kMostLinks) +
                          " more.");
    }
  }

  std::vector<std::string> Hidden() const {
    std::vector<std::string> sentences = {Name(finding_.operations[0]) +
                                          ": that was there at first, but " +
                                          Name(finding_.operations[1]) + " comes before it."};
    AddLinks(sentences);
    return sentences;
  }
  std::vector<std::string> Cycle() const {
    std::string round = Name(finding_.links[0].first);
    for (std::size_t i = 0; i < finding_.in_cycle && i < kMostLinks; ++i) {
      round += " before " + Name(finding_.links[i].second);
    }
    std::vector<std::string> sentences = {
        "An operation would have to come before itself: " + round + "."};
    AddLinks(sentences);
    return sentences;
  }

  const RecordedHistory& recorded_;
  const History& history_;
  const LevelFinding& finding_;
  std::map<std::uint32_t, std::uint32_t> answers_;  // by operation
  std::vector<std::uint32_t> operations_;
  std::set<std::uint32_t> keys_;
  std::uint32_t misfit_ = 0;
};

}  // namespace

Explanation ExplainLevel(const RecordedHistory& recorded, const LevelFinding& finding) {
  const LevelText described(recorded, finding);
  Explanation explanation;
  for (const std::uint32_t call : described.operations()) {
    const auto place = static_cast<std::uint32_t>(explanation.operations.size());
    if (call == described.misfit()) explanation.misfit = place;
    explanation.conflict.push_back(place);
    explanation.operations.push_back(described.Show(call));
  }
  if (described.OfOneKey()) {
    explanation.key = recorded.history.keys[recorded.history.events[described.misfit()].key];
  }
  explanation.why = described.Sentences();
  return explanation;
}

std::string DrawOperations(const Explanation& explanation, const std::string& place) {
  // Draw the contradicting operations, plus the last ones invoked before the misfit's answer.
  std::set<std::uint32_t> drawn(explanation.conflict.begin(), explanation.conflict.end());
  drawn.insert(explanation.misfit);
  for (auto i = static_cast<std::uint32_t>(explanation.operations.size());
       i-- > 0 && drawn.size() < kMostDrawn;) {
    const ExplainedOperation& misfit = explanation.operations[explanation.misfit];
    if (explanation.operations[i].call < misfit.end.value_or(misfit.call)) drawn.insert(i);
  }
  while (drawn.size() > kMostDrawn) {
    drawn.erase(*drawn.begin() == explanation.misfit ? std::next(drawn.begin()) : drawn.begin());
  }
  std::set<std::uint32_t> times;
  std::size_t widest = 0;
  for (const std::uint32_t i : drawn) {
    const ExplainedOperation& operation = explanation.operations[i];
    times.insert(operation.call);
    if (operation.end.has_value()) times.insert(*operation.end);
    widest = std::max(widest, operation.client.size());
  }
  const auto column = [&](std::uint32_t time) {
    return 2 * static_cast<std::size_t>(std::distance(times.begin(), times.find(time)));
  };
  const std::size_t width = 2 * times.size();
  std::string picture;
  for (const std::uint32_t i : drawn) {
    const ExplainedOperation& operation = explanation.operations[i];
    const std::size_t start = column(operation.call);
    const std::size_t end = operation.end.has_value() ? column(*operation.end) : width;
    std::string bar(start, ' ');
    bar += '|' + std::string(end - start - 1, '-') + (operation.end.has_value() ? '|' : '>');
    bar.resize(width + 1, ' ');
    const std::string client = operation.client.substr(0, 20) +
                               std::string(std::min<std::size_t>(widest, 20) -
                                               std::min<std::size_t>(operation.client.size(), 20),
                                           ' ');
    const bool conflicts =
        operation.end_line != 0 && std::ranges::count(explanation.conflict, i) > 0;
    const std::string mark =
        conflicts ? "   (" + place + " " + std::to_string(operation.end_line) + ")" : "";
    picture += "    " + client + "  " + bar + "  " + operation.text + " -> " + operation.answer +
               (i == explanation.misfit ? "   <- fits nowhere" : mark) + "\n";
  }
  return picture;
}

}  // namespace stampede
