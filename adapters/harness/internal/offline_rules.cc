// The rules that only the checker of recorded histories knows: a queue, and the levels below
// linearizability. That checker begins again each time. So it is asked after each answer only while
// the history is short, then whenever the history has grown by half, and at the end of the run.
#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "stampede/harness/internal/rule.h"
#include "stampede/histories/consistency.h"
#include "stampede/histories/explanation.h"
#include "stampede/histories/offline_checker.h"
#include "stampede/invariants/internal/response_text.h"

namespace stampede::harness {
namespace {

using linearizability::Event;
using linearizability::Function;
using linearizability::History;
using linearizability::ModelKind;
using linearizability::Verdict;

template <class Derived>
class OfflineRule : public Cloneable<Derived> {
 public:
  Found Invoke(const Asked& asked) final {
    Event event{.operation = asked.serial};
    Derived::Translate(asked.operation, history_, event);
    if (history_.keys.empty()) history_.keys.emplace_back();
    while (history_.clients.size() <= asked.call.client.index()) {
      const auto client = static_cast<std::uint16_t>(history_.clients.size());
      history_.clients.push_back(NodeId::Client(client).ToString());
    }
    history_.invokers.push_back(asked.call.client.index());
    invocations_.push_back(history_.events.size());
    Add(event, asked.at);
    return std::nullopt;
  }
  Found Answer(const Asked& asked, const Moment& at, const Result& result) final {
    Event& invocation = history_.events[invocations_[asked.serial]];
    if (FindsNoKey(asked.operation, result))
      invocation = {.operation = invocation.operation, .key = invocation.key};
    Event event{Event::Kind::kReturn, invocation.function, true, asked.serial, invocation.key};
    AnsweredOfCell(result, history_, event);
    if (event.function == Function::kDequeue && result.value.has_value())
      event.a = history_.values.Number(*result.value);
    Add(event, at);
    ++answers_;
    put_off_ = true;
    constexpr std::size_t kShort = 48;  // events
    const std::size_t size = history_.events.size();
    return size <= kShort || size >= decide_at_ ? Conclude(at) : std::nullopt;
  }
  // A refused dequeue must not excuse a lost element. Only the first object is a queue's.
  Found Abandon(const Asked& asked, const Moment&, bool has_failed) final {
    if (!has_failed || asked.operation.type != OperationType::kDequeue) return std::nullopt;
    history_.events[invocations_[asked.serial]].key = KeyNumber(history_, "refused");
    put_off_ = true;
    return std::nullopt;
  }
  Found Conclude(const Moment&) final {
    if (!std::exchange(put_off_, false)) return std::nullopt;
    decide_at_ = history_.events.size() * 3 / 2;
    linearizability::OfflineLimits limits;
    limits.configurations = 200'000 + 4 * history_.events.size();
    limits.bytes = std::uint64_t{64} << 20;
    Found found;
    gave_up_ = static_cast<Derived*>(this)->Decide(history_, limits, found) == Verdict::kUnknown;
    if (!gave_up_) judged_ = answers_;
    return found;
  }
  bool undecided() const final { return gave_up_ || put_off_; }
  std::uint64_t Judged(std::uint64_t) const final { return judged_; }

 private:
  // Explanations name lines. Here those are steps.
  void Add(const Event& event, const Moment& at) {
    history_.events.push_back(event);
    history_.lines.push_back(static_cast<std::uint32_t>(at.step));
  }

  History history_;
  std::vector<std::size_t> invocations_;  // by serial: the number of the event
  std::size_t decide_at_ = 0;             // events
  std::uint64_t answers_ = 0;
  std::uint64_t judged_ = 0;
  bool put_off_ = false;
  bool gave_up_ = false;
};

RecordedHistory AsRecorded(ModelKind model, const History& history) {
  RecordedHistory recorded;
  recorded.model = model;
  recorded.history = history;
  return recorded;
}

// "  c1: dequeue returned 12, steps 40 to 52", for each answer of the conflict.
void AddConflict(const Explanation& explanation, std::vector<std::string>& details) {
  constexpr std::size_t kMostShown = 12;
  for (std::size_t i = 0; i < std::min(explanation.conflict.size(), kMostShown); ++i) {
    const ExplainedOperation& one = explanation.operations[explanation.conflict[i]];
    details.push_back(absl::StrCat(
        "  ", one.client, ": ", one.text,
        one.end.has_value() ? absl::StrCat(" returned ", one.answer, ", steps ", one.call_line,
                                           " to ", one.end_line)
                            : absl::StrCat(" has no answer, from step ", one.call_line)));
  }
}

class QueueRule final : public OfflineRule<QueueRule> {
 public:
  static void Translate(const Operation& operation, History& history, Event& event) {
    event.function = operation.value.has_value() ? Function::kEnqueue : Function::kDequeue;
    if (operation.value.has_value()) event.a = history.values.Number(*operation.value);
  }
  static Verdict Decide(const History& history, linearizability::OfflineLimits limits,
                        Found& found) {
    const std::vector<std::uint32_t> events = linearizability::EventsByKey(history).front();
    const auto check = [&] {
      return CheckObject(ModelKind::kQueue, history, events, limits, false);
    };
    limits.verdict_only = true;
    if (const Verdict verdict = check().verdict; verdict != Verdict::kViolation) return verdict;
    limits.verdict_only = false;
    const linearizability::ObjectFinding finding = check();
    const std::uint32_t wrong = finding.violation.value_or(0);
    const Explanation explanation = Explain(AsRecorded(ModelKind::kQueue, history), events, finding,
                                            ConflictingAnswers(ModelKind::kQueue, history, wrong));
    const ExplainedOperation& misfit = explanation.operations[explanation.misfit];
    found = Finding(stampede::internal::ShowResponse(misfit.client, misfit.text, misfit.answer) +
                        ", which " + kNotLinearizable.what,
                    {absl::StrCat("it was invoked in step ", misfit.call_line,
                                  " and answered in step ", misfit.end_line)},
                    kNotLinearizable.kind);
    if (explanation.conflict.size() > 1) {
      found->details.emplace_back("these operations conflict:");
      AddConflict(explanation, found->details);
    }
    return Verdict::kViolation;
  }
};

class LevelRule final : public OfflineRule<LevelRule> {
 public:
  explicit LevelRule(consistency::Level level) : level_(level) {}

  static void Translate(const Operation& operation, History& history, Event& event) {
    AskedOfCell(operation, history, event);
  }
  Verdict Decide(const History& history, const linearizability::OfflineLimits& limits,
                 Found& found) const {
    const consistency::LevelFinding finding =
        consistency::CheckLevel(level_, ModelKind::kCasRegister, history, limits);
    if (finding.verdict != Verdict::kViolation) return finding.verdict;
    const Explanation explanation =
        ExplainLevel(AsRecorded(ModelKind::kCasRegister, history), finding);
    found = Finding("the response to " + explanation.operations[explanation.misfit].client +
                        " violates the consistency model " + std::string(EnumName(level_)),
                    {}, "inconsistent-response");
    for (const std::string& sentence : explanation.why)
      found->details.push_back(absl::StrReplaceAll(sentence, {{"(line ", "(step "}}));
    AddConflict(explanation, found->details);
    return Verdict::kViolation;
  }

 private:
  consistency::Level level_;
};

}  // namespace

std::unique_ptr<Rule> NewQueueRule() {
  return std::make_unique<QueueRule>();
}
std::unique_ptr<Rule> NewLevelRule(Promise promise) {
  static_assert(static_cast<int>(Promise::kMonotonic) ==
                static_cast<int>(consistency::Level::kMonotonic));
  return std::make_unique<LevelRule>(static_cast<consistency::Level>(promise));
}

}  // namespace stampede::harness
