#include "stampede/scenarios/internal/condition_watch.h"

#include <algorithm>
#include <utility>

#include "stampede/scenarios/internal/field_probe.h"
#include "stampede/scenarios/internal/holds.h"
#include "stampede/scenarios/run_values.h"
#include "stampede/sim/engine/checked_run.h"

namespace stampede::internal {
namespace {

using TermKind = Condition::Kind;

bool IsEvent(const Condition& term) {
  return term.kind == TermKind::kSent || term.kind == TermKind::kReached ||
         term.kind == TermKind::kReceived || term.kind == TermKind::kInput;
}

// Whether the term could hold only because a node has yet to boot: "r0 is follower".
bool NeedsBoots(const Condition& term) {
  return term.kind == TermKind::kStatus || term.kind == TermKind::kField || term.inverted ||
         term.relation == Condition::Relation::kChanges || term.other.has_value();
}

bool HaveAllBooted(const CheckedRun& run) {
  return run.now() > Time() || run.steps() >= run.slots().nodes();
}

ProbedField FieldOfNode(const CheckedRun& run, NodeId node, const std::string& path,
                        bool as_state_digest = false) {
  const auto write = [&](ValueWriter& out) {
    run.values().WriteState(run.world().nodes(), node, out);
  };
  ProbedField field = ProbeField(write, path, "the state");
  // A service without fields may have a text of its own.
  const bool is_text = field.value.has_value() && field.value->kind == FieldValue::Kind::kString;
  return as_state_digest && !is_text ? ProbeField(write, path, "the state", true) : field;
}

bool NamesStateDigest(const Condition& term) {
  std::string_view word = term.value;
  if (word.size() >= 2 && word.front() == '"') word = word.substr(1, word.size() - 2);
  return !term.other.has_value() && IsStateDigest(word);
}

std::vector<NodeId> SubjectsOf(const Condition& term, const CheckedRun& run) {
  if (term.node.has_value()) return {*term.node};
  std::vector<NodeId> subjects;
  for (const NodeId replica : ReplicaSet::First(run.slots().replicas)) subjects.push_back(replica);
  return subjects;
}

// "all" means all replicas of the roles that have the field.
bool IsOfOtherRole(const ProbedField& field, const CheckedRun& run) {
  return field.is_of_other_kind && run.layout().is_declared();
}

std::string DescribeReplica(NodeId id, const CheckedRun& run, const Vocabulary& vocabulary) {
  if (!run.IsUp(id)) return "down";
  const ReplicaSummary& summary = run.summaries()[id.index()];
  std::string role =
      !vocabulary.statuses.empty()
          ? std::string(vocabulary.statuses[run.world().nodes().StatusOf(id.index())])
      : !vocabulary.summarizes ? "up"
      : summary.serving        ? "serving"
                               : "not serving";
  if (!vocabulary.summarizes) return role;
  if (summary.leading && role != "leader" && role != "primary") role += ", primary";
  return role + ", term " + std::to_string(summary.term) + ", last " +
         std::to_string(summary.last) + ", committed " + std::to_string(summary.committed);
}

}  // namespace

ConditionWatch::ConditionWatch(Condition condition, const Vocabulary& vocabulary, Counts counts)
    : condition_(std::make_shared<const Condition>(std::move(condition))),
      vocabulary_(vocabulary),
      counts_(counts),
      memories_(size()) {}

bool ConditionWatch::CountsSteps(const Condition& condition) {
  return (IsEvent(condition) && condition.kind != TermKind::kSent) ||
         std::ranges::any_of(condition.rest, CountsSteps);
}

void ConditionWatch::NoticeStep(const CheckedRun& run) {
  const std::uint64_t input = run.world().cause().packed_name;
  for (std::size_t i = 0; i < size(); ++i) {
    const Condition& term = TermAt(i);
    Memory& memory = memories_[i];
    if (term.kind == TermKind::kSent) CountSentBy(run.world().latest_node(), term, memory, run);
    if (term.kind == TermKind::kInput && input == term.input) ++memory.events;
    if (term.kind == TermKind::kReceived && IsNameOfMessage(input) &&
        term.message.Matches(MessageName::Unpack(input)) &&
        MessageFits(term, run, /*of_example=*/false)) {
      ++memory.events;
    }
    if (term.kind != TermKind::kReached ||
        term.node.value_or(run.world().latest_node()) != run.world().latest_node())
      continue;
    memory.events += static_cast<std::uint64_t>(std::ranges::count(LatestMarks(run), term.number));
  }
}

void ConditionWatch::Begin(const CheckedRun& run) {
  awaits_boots_ = !HaveAllBooted(run) &&
                  (NeedsBoots(*condition_) || std::ranges::any_of(condition_->rest, NeedsBoots));
  for (std::size_t i = 0; i < size(); ++i) {
    const Condition& term = TermAt(i);
    Memory& memory = memories_[i];
    if (term.kind == TermKind::kSent) {
      memory.sent.assign(run.slots().nodes(), 0);
      memory.events = 0;
      for (std::size_t slot = 0; slot < memory.sent.size(); ++slot)
        CountSentBy(run.slots().IdOf(slot), term, memory, run);
    }
    if (!has_begun_) CheckTypes(term, run);
    if (term.again || counts_ == Counts::kFromBegin) memory.events_before = memory.events;
    if (term.relation == Condition::Relation::kChanges) memory.values = ValuesOf(term, memory, run);
  }
  has_begun_ = true;
}

// A misspelt field must not wait for a message or a value that may never come.
void ConditionWatch::CheckTypes(const Condition& term, const CheckedRun& run) {
  if (!term.tests.empty()) MessageFits(term, run, /*of_example=*/true);
  for (const Condition::Test& test : term.tests) {
    Fail(WhyNeverAField(
        [&](ValueWriter& out) { run.values().WriteExample(*term.message.type, out); }, test.path,
        vocabulary_.messages[*term.message.type],
        [&](const FieldValue& field) {
          return CompareWithWord(field, test.relation, test.value).status();
        }));
  }
  if (term.kind != TermKind::kField) return;
  const auto why_never = [&](NodeId node, const std::string& path, bool compares) {
    return WhyNeverAField(
        [&](ValueWriter& out) { run.values().WriteState(run.world().nodes(), node, out); }, path,
        "the state",
        [&](const FieldValue& field) {
          return compares ? CompareWithWord(field, term.relation, term.value).status()
                          : absl::OkStatus();
        });
  };
  if (!term.other.has_value()) CheckReplica(term.value, run);
  const bool has_word = !term.other.has_value() && !NamesStateDigest(term) &&
                        term.relation != Condition::Relation::kChanges;
  std::string why;
  for (const NodeId node : SubjectsOf(term, run)) {
    why = why_never(node, term.path, has_word);
    if (why.empty()) break;
  }
  Fail(why);
  if (term.other.has_value()) Fail(why_never(*term.other, term.value, false));
}

// Asks every term, so that each reports its errors.
bool ConditionWatch::Holds(const CheckedRun& run) {
  if (awaits_boots_ && HaveAllBooted(run)) {
    awaits_boots_ = false;
    for (std::size_t i = 0; i < size(); ++i) {
      if (TermAt(i).relation == Condition::Relation::kChanges)
        memories_[i].values = ValuesOf(TermAt(i), memories_[i], run);
    }
  }
  bool some = false;
  bool all = true;
  for (std::size_t i = 0; i < size(); ++i) {
    const Condition& term = TermAt(i);
    if (term.after_or) some = std::exchange(all, true) || some;
    all = TermHolds(term, memories_[i], run) != term.inverted && all;
  }
  return (some || all) && error_.empty() && !awaits_boots_;
}

bool ConditionWatch::TermHolds(const Condition& term, Memory& memory, const CheckedRun& run) {
  if (IsEvent(term)) return memory.events - memory.events_before >= term.times;
  if (term.relation == Condition::Relation::kChanges) return HasChanged(term, memory, run);
  if (term.kind == TermKind::kField) return FieldFits(term, memory, run);
  if (term.kind != TermKind::kViolation) return HoldsNow(term, run);
  return run.ended() && run.outcome().violation.has_value();
}

// Only the node that takes a step sends, so the counts of the others stay.
void ConditionWatch::CountSentBy(NodeId sender, const Condition& term, Memory& memory,
                                 const CheckedRun& run) const {
  MessagePattern pattern = term.message;
  if (memory.sent.empty() || pattern.from.value_or(sender) != sender) return;
  pattern.from = sender;
  std::uint64_t& known = memory.sent[run.slots().SlotOf(sender)];
  const std::uint64_t now = std::max(known, CountSent(pattern, run, vocabulary_.messages.size()));
  memory.events += now - std::exchange(known, now);
}

// A node that is down has lost its memory, so none of its fields fits.
bool ConditionWatch::FieldFits(const Condition& term, Memory& memory, const CheckedRun& run) {
  std::optional<FieldValue> right;
  if (term.other.has_value()) {
    ProbedField other = FieldOfNode(run, *term.other, term.value);
    if (!other.error.empty()) Fail(other.error);
    if (run.IsUp(*term.other)) right = std::move(other.value);
  }
  bool some = false;
  bool all = true;
  bool may_exist = false;  // replicas may be of different types
  std::string missing;
  for (const NodeId node : SubjectsOf(term, run)) {
    const ProbedField field = FieldOfNode(run, node, term.path, NamesStateDigest(term));
    may_exist = may_exist || field.error.empty();
    missing = field.error;
    const bool exists = field.value.has_value() && (right.has_value() || !term.other.has_value());
    const absl::StatusOr<bool> fits =
        !exists             ? false
        : right.has_value() ? CompareFields(*field.value, term.relation, *right)
                            : CompareWithWord(*field.value, term.relation, term.value);
    if (!fits.ok()) Fail(term.path + ": " + std::string(fits.status().message()));
    if (!run.IsUp(node) || IsOfOtherRole(field, run)) continue;
    memory.existed = memory.existed || exists;
    some = some || fits.value_or(false);
    all = all && fits.value_or(false);
  }
  if (!may_exist) Fail(missing);
  return some && (all || !term.all);
}

bool ConditionWatch::MessageFits(const Condition& term, const CheckedRun& run, bool of_example) {
  bool all = true;
  for (const Condition::Test& test : term.tests) {
    const std::string type(vocabulary_.messages[*term.message.type]);
    // A path cannot name a part's message, which has a dot. The example has checked its fields.
    const bool is_of_part = type.find('.') != std::string::npos;
    const std::string message =
        of_example ? "" : "event.Receive.message." + (is_of_part ? "" : type);
    const auto write = [&](ValueWriter& out) {
      of_example ? run.values().WriteExample(*term.message.type, out)
                 : run.values().WriteInput(run.world().nodes(), out);
    };
    ProbedField field = ProbeField(write, message + "." + test.path, type);
    CheckReplica(test.value, run);
    if (!field.error.empty())
      Fail(field.error.erase(0, of_example ? 0 : message.size() - type.size()));
    const absl::StatusOr<bool> fits =
        field.value.has_value() ? CompareWithWord(*field.value, test.relation, test.value) : false;
    if (!fits.ok()) Fail(test.path + ": " + std::string(fits.status().message()));
    all = all && fits.value_or(false);
  }
  return all;
}

bool ConditionWatch::HasChanged(const Condition& term, Memory& memory, const CheckedRun& run) {
  const Values now = ValuesOf(term, memory, run);
  bool some = false;
  bool all = true;
  for (std::size_t i = 0; i < now.size() && i < memory.values.size(); ++i) {
    const NodeId replica = NodeId::Replica(static_cast<std::uint16_t>(i));
    if (term.all && !run.IsUp(replica)) continue;
    if (term.all && term.kind == TermKind::kField && !now[i].has_value() &&
        IsOfOtherRole(FieldOfNode(run, replica, term.path), run))
      continue;
    const std::optional<FieldValue>& before = memory.values[i];
    const bool changed = before.has_value() != now[i].has_value() ||
                         (before.has_value() && !IsUnchanged(*before, *now[i]));
    some = some || changed;
    all = all && changed;
  }
  return some && (all || !term.all);
}

void ConditionWatch::CheckReplica(const std::string& word, const CheckedRun& run) {
  const auto node = NodeId::Parse(word);
  if (!node.has_value() || node->is_client() || run.slots().Exists(*node)) return;
  Fail("there is no " + word + " among " + std::to_string(run.slots().replicas) +
       " replicas; put it in quotes if it is a string");
}

ConditionWatch::Values ConditionWatch::ValuesOf(const Condition& term, Memory& memory,
                                                const CheckedRun& run) {
  Values values;
  if (term.kind == TermKind::kFact) {
    std::string known;
    for (const auto& [about, text] : run.checks().Describe()) {
      if (about == term.path) values.push_back(FieldValue{FieldValue::Kind::kString, 0, text});
      known += " " + about;
    }
    if (values.empty())
      Fail("the invariants have no state called '" + term.path + "'; they have:" + known);
    return values;
  }
  for (const NodeId node : SubjectsOf(term, run)) {
    if (term.kind == TermKind::kNumber) {
      const std::uint64_t number = NumberOf(run.summaries()[node.index()], term.field);
      values.push_back(FieldValue{FieldValue::Kind::kWhole, static_cast<ExactNumber>(number)});
      continue;
    }
    ProbedField field = FieldOfNode(run, node, term.path);
    if (!field.error.empty()) Fail(field.error);
    memory.existed = memory.existed || field.value.has_value();
    values.push_back(std::move(field.value));
  }
  return values;
}

void ConditionWatch::Fail(const std::string& error) {
  if (error_.empty()) error_ = error;
}

std::string ConditionWatch::Unseen(bool after_not) const {
  for (std::size_t i = 0; i < size(); ++i) {
    const Condition& term = TermAt(i);
    if (term.kind != TermKind::kField || memories_[i].existed || (after_not && !term.inverted))
      continue;
    return (term.node.has_value() ? term.node->ToString() + "." : "") + term.path +
           (term.other.has_value() ? " or " + term.other->ToString() + "." + term.value : "");
  }
  return "";
}

std::string ConditionWatch::Describe(const CheckedRun& run) const {
  std::string text;
  for (std::size_t i = 0; i < size(); ++i) {
    const std::string term = DescribeTerm(TermAt(i), memories_[i], run);
    if (!term.empty()) text += term + "; ";
  }
  return text + DescribeReplicas(run, vocabulary_);
}

std::string ConditionWatch::DescribeTerm(const Condition& term, const Memory& memory,
                                         const CheckedRun& run) const {
  if (IsEvent(term)) {
    Condition event = term;
    event.rest.clear();
    event.times = 1;
    event.inverted = event.again = false;
    const std::uint64_t count = memory.events - memory.events_before;
    return ShowCondition(event, vocabulary_) +
           (count == 1 ? " once" : " " + std::to_string(count) + " times");
  }
  if (term.kind != TermKind::kField) return "";
  std::string text;
  const auto add = [&](NodeId node, const std::string& path) {
    const ProbedField field = FieldOfNode(run, node, path, NamesStateDigest(term));
    const std::string value = field.value.has_value() ? ShowFieldValue(*field.value) : "not there";
    text += (text.empty() ? "" : ", ") + node.ToString() +
            (run.IsUp(node) ? "." + path + " is " + value : " is down");
  };
  for (const NodeId node : SubjectsOf(term, run)) add(node, term.path);
  if (term.other.has_value()) add(*term.other, term.value);
  return text;
}

bool PassesTests(const std::vector<Condition::Test>& tests, std::string_view type,
                 std::optional<MessageName> name, const CheckedRun& run) {
  // A path cannot name a part's message, which has a dot.
  const std::string message(type.find('.') == std::string_view::npos ? type : "");
  return std::ranges::all_of(tests, [&](const Condition::Test& test) {
    const ProbedField field = ProbeField([&](ValueWriter& out) { WriteMessage(run, name, out); },
                                         message + "." + test.path, type);
    return field.value.has_value() &&
           CompareWithWord(*field.value, test.relation, test.value).value_or(false);
  });
}

std::string DescribeReplicas(const CheckedRun& run, const Vocabulary& vocabulary) {
  std::string text;
  for (const NodeId id : ReplicaSet::First(run.slots().replicas))
    text += (text.empty() ? "now " : "; ") + id.ToString() + ": " +
            DescribeReplica(id, run, vocabulary);
  return text;
}

}  // namespace stampede::internal
