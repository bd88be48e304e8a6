#include "stampede/histories/levels/sessions.h"

#include <algorithm>
#include <tuple>

namespace stampede::consistency {

using linearizability::Event;

namespace {

// The answer event of each operation; kNoIndex if it is unanswered.
std::vector<std::uint32_t> AnswersOf(const History& history) {
  std::vector<std::uint32_t> answers;
  for (std::uint32_t i = 0; i < history.events.size(); ++i) {
    const Event& event = history.events[i];
    if (event.operation >= answers.size())
      answers.resize(event.operation + std::size_t{1}, kNoIndex);
    if (event.kind == Event::Kind::kReturn) answers[event.operation] = i;
  }
  return answers;
}

void DescribeEffect(const Event& asked, const Event* answer, SessionOperation& operation) {
  operation.key = asked.key;
  operation.answered = answer != nullptr;
  switch (asked.function) {
    case Function::kRead:
      operation.reads = true;
      if (answer != nullptr) operation.read = answer->a;
      break;
    case Function::kCas:
      operation.read = asked.a;
      operation.written = asked.b;
      operation.differs = answer != nullptr && !answer->done;
      operation.reads = operation.writes = !operation.differs;
      break;
    case Function::kAppend:
      operation.appends = true;
      operation.written = asked.a;
      break;
    case Function::kDelete:
      operation.writes = true;
      operation.written = ValueTable::kEmpty;
      break;
    default: operation.writes = true; operation.written = asked.a;
  }
}

// Tracks the sessions of each client, and which of them are busy.
class Lanes {
 public:
  // Picks the session for a client's new operation. Only an answered operation makes it busy.
  std::uint32_t Enter(std::uint32_t client, bool answered,
                      std::vector<std::vector<OperationId>>& of_session) {
    if (client >= clients_.size()) clients_.resize(client + std::size_t{1});
    std::vector<std::uint32_t>& own = clients_[client];
    std::uint32_t best = kNoIndex;
    for (const std::uint32_t session : own) {
      if (busy_[session] && answered) continue;
      if (best == kNoIndex || ended_[session] > ended_[best]) best = session;
    }
    if (best == kNoIndex) {
      best = static_cast<std::uint32_t>(busy_.size());
      own.push_back(best);
      busy_.push_back(false);
      ended_.push_back(0);
      of_session.emplace_back();
    }
    if (answered) busy_[best] = true;
    return best;
  }
  void Leave(std::uint32_t session, std::uint32_t event) {
    busy_[session] = false;
    ended_[session] = event;
  }
  bool IsBusy(std::uint32_t session) const { return busy_[session]; }

 private:
  std::vector<std::vector<std::uint32_t>> clients_;  // by client: its sessions
  std::vector<bool> busy_;
  std::vector<std::uint32_t> ended_;  // by session: the event that ended its last operation
};

}  // namespace

Sessions::Sessions(linearizability::ModelKind kind, const History& history)
    : model(kind),
      initial(linearizability::InitialOf(kind, history)),
      any_initial(history.any_initial) {
  const std::vector<std::uint32_t> answers = AnswersOf(history);
  std::vector<std::uint32_t> session_of(answers.size(), kNoIndex);
  Lanes lanes;
  operations.reserve(answers.size());
  for (std::uint32_t i = 0; i < history.events.size(); ++i) {
    const Event& event = history.events[i];
    const std::uint32_t number = event.operation;
    if (event.kind == Event::Kind::kReturn) lanes.Leave(session_of[number], i);
    if (event.kind != Event::Kind::kInvoke) continue;
    const Event* answer = answers[number] == kNoIndex ? nullptr : &history.events[answers[number]];
    if (answer == nullptr && event.function == Function::kRead) continue;
    SessionOperation operation;
    DescribeEffect(event, answer, operation);
    const std::uint32_t client = number < history.invokers.size() ? history.invokers[number] : 0;
    operation.session = lanes.Enter(client, operation.answered, of_session);
    operation.call = i;
    operation.end = answers[number];
    session_of[number] = operation.session;
    std::vector<OperationId>& own = of_session[operation.session];
    operation.position = static_cast<std::uint32_t>(own.size());
    if (operation.answered) {
      own.push_back(static_cast<OperationId>(operations.size()));
    } else if (lanes.IsBusy(operation.session)) {
      --operation.position;  // the session's open operation does not precede this one
    }
    appends = appends || operation.appends;
    operations.push_back(operation);
  }
}

Writers::Writers(const Sessions& sessions) {
  for (OperationId id = 0; id < sessions.size(); ++id) {
    if (sessions[id].writes) by_value_.push_back(id);
  }
  const auto place = [&](OperationId id) {
    const SessionOperation& its = sessions[id];
    return std::tuple(its.key, its.written, !its.answered, its.session, its.position, id);
  };
  std::sort(by_value_.begin(), by_value_.end(),
            [&](OperationId a, OperationId b) { return place(a) < place(b); });
  for (const OperationId& id : by_value_) {
    const Range one{&id, &id + 1};
    const SessionOperation& its = sessions[id];
    values_.try_emplace(Packed(its.key, its.written), one).first->second.last = &id + 1;
    keys_.try_emplace(its.key, one).first->second.last = &id + 1;
  }
}

Writers::Range Writers::Of(std::uint32_t key, ValueId value) const {
  const auto found = values_.find(Packed(key, value));
  return found == values_.end() ? Range() : found->second;
}

Writers::Range Writers::OfKey(std::uint32_t key) const {
  const auto found = keys_.find(key);
  return found == keys_.end() ? Range() : found->second;
}

Sources::Sources(const Sessions& sessions, const Writers& writers, std::uint64_t most_bytes)
    : sessions_(sessions),
      writers_(writers),
      sources_(sessions.size()),
      impossible_(sessions.size(), false) {
  // An unanswered compare-and-set without a source cannot have taken effect. That can leave another
  // one without a source, so repeat until nothing changes.
  std::vector<OperationId> conditional;
  for (OperationId id = 0; id < sessions.size(); ++id) {
    if (!sessions[id].answered && sessions[id].reads) conditional.push_back(id);
  }
  for (bool changed = true; changed;) {
    changed = false;
    for (const OperationId id : conditional) {
      if (impossible_[id] || !Find(id).empty()) continue;
      impossible_[id] = changed = true;
    }
  }
  for (OperationId id = 0; id < sessions.size(); ++id) {
    const SessionOperation& its = sessions[id];
    if (!its.reads && !its.differs) continue;
    sources_[id] = Find(id);
    bytes_ += sources_[id].capacity() * sizeof(OperationId) + sizeof(std::vector<OperationId>);
    is_choice_ = is_choice_ || sources_[id].size() > 1;
    if (bytes_ > most_bytes) {
      too_many_ = true;
      return;
    }
    if (sources_[id].empty() && its.answered && hopeless_ == kNoIndex) hopeless_ = id;
  }
}

std::vector<OperationId> Sources::Find(OperationId reader) const {
  const SessionOperation& its = sessions_[reader];
  std::vector<OperationId> found;
  for (const OperationId writer :
       its.differs ? writers_.OfKey(its.key) : writers_.Of(its.key, its.read)) {
    const bool fits = !its.differs || sessions_[writer].written != its.read;
    if (!fits || writer == reader || impossible_[writer]) continue;
    if (!sessions_.Precedes(reader, writer)) found.push_back(writer);
  }
  const bool initial = sessions_.any_initial || (its.differs ? sessions_.initial != its.read
                                                             : sessions_.initial == its.read);
  const auto later = [&](OperationId writer) { return sessions_[writer].call > its.end; };
  std::sort(found.begin(), found.end(), [&](OperationId a, OperationId b) {
    if (later(a) != later(b)) return later(b);
    return later(a) ? a < b : a > b;
  });
  if (initial) found.insert(std::find_if(found.begin(), found.end(), later), kInitialWrite);
  return found;
}

void Sources::Prefer(OperationId reader, OperationId source) {
  std::vector<OperationId>& its = sources_[reader];
  const auto place = std::find(its.begin(), its.end(), source);
  std::rotate(its.begin(), place, place + 1);
}

LevelFinding Sources::ExplainNone() const {
  LevelFinding finding;
  finding.verdict = Verdict::kViolation;
  finding.operations.push_back(sessions_[hopeless_].call);
  const SessionOperation& its = sessions_[hopeless_];
  finding.reason = its.differs ? Reason::kNoOrder : Reason::kThinAir;
  if (its.differs) return finding;
  for (const OperationId writer : writers_.Of(its.key, its.read)) {
    if (writer == hopeless_ || impossible_[writer]) continue;
    finding.reason = Reason::kOwnLaterWrite;
    finding.operations.push_back(sessions_[writer].call);
    break;
  }
  return finding;
}

}  // namespace stampede::consistency
