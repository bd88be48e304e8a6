// Checks causal memory (CheckCausal in level_checks.h).
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "stampede/histories/levels/level_checks.h"
#include "stampede/histories/levels/order_graph.h"
#include "stampede/histories/levels/sessions.h"

namespace stampede::consistency {
namespace {

// --- Choosing one source for each reader, avoiding all known conflicts ---------------------------

// Dynamic backtracking (Ginsberg 1993). A conflict rules out the value of its most recently set
// variable, for as long as its other variables keep their values. If a variable has no value left,
// the reasons form a new conflict. The search terminates, and finds a valid choice if one exists.
class SourceChoice {
 public:
  using Variable = std::uint32_t;

  // `values[i]` is the number of values of variable i, at least 1. All variables start at value 0.
  explicit SourceChoice(const std::vector<std::uint32_t>& values) {
    for (const std::uint32_t count : values) {
      State& state = variables_.emplace_back();
      state.values = count;
      state.set_at = now_++;
    }
    bytes_ = variables_.size() * sizeof(State);
  }

  std::uint32_t value(Variable variable) const { return variables_[variable].value; }

  // Rules out this combination of values and makes a new choice. Returns false if none is left.
  bool Refuse(std::vector<Variable> conflict) {
    std::vector<Variable> unset;
    if (!RuleOut(conflict, unset)) return false;
    while (!unset.empty()) {
      const Variable variable = unset.back();
      if (Set(variable)) {
        unset.pop_back();
        continue;
      }
      conflict = WhyNone(variable);
      if (!RuleOut(conflict, unset)) return false;
    }
    return true;
  }

  std::size_t bytes() const { return bytes_; }

 private:
  struct RuledOut {
    std::uint32_t value = 0;
    std::vector<Variable> because;
  };
  struct State {
    std::uint32_t values = 1;
    std::uint32_t value = 0;
    std::uint64_t set_at = 0;
    std::vector<RuledOut> ruled_out;
    std::vector<Variable> mentioned_by;  // variables whose `because` names this one, or did
  };

  // Rules out the value of the most recently set variable in `conflict`, and adds it to `unset`.
  bool RuleOut(std::vector<Variable>& conflict, std::vector<Variable>& unset) {
    if (conflict.empty()) return false;
    const auto last = std::max_element(
        conflict.begin(), conflict.end(),
        [&](Variable a, Variable b) { return variables_[a].set_at < variables_[b].set_at; });
    const Variable culprit = *last;
    conflict.erase(last);
    State& state = variables_[culprit];
    // Values that were ruled out because of the culprit's value become possible again.
    for (const Variable other : state.mentioned_by) {
      std::erase_if(variables_[other].ruled_out, [&](const RuledOut& entry) {
        const bool mentions =
            std::find(entry.because.begin(), entry.because.end(), culprit) != entry.because.end();
        if (mentions) bytes_ -= sizeof(RuledOut) + entry.because.size() * sizeof(Variable);
        return mentions;
      });
    }
    state.mentioned_by.clear();
    for (const Variable other : conflict) {
      std::vector<Variable>& mentions = variables_[other].mentioned_by;
      if (std::find(mentions.begin(), mentions.end(), culprit) == mentions.end()) {
        mentions.push_back(culprit);
      }
    }
    bytes_ += sizeof(RuledOut) + conflict.size() * sizeof(Variable);
    state.ruled_out.push_back({state.value, std::move(conflict)});
    unset.push_back(culprit);
    return true;
  }

  // Gives the variable its first value that is not ruled out, if any.
  bool Set(Variable variable) {
    State& state = variables_[variable];
    for (std::uint32_t value = 0; value < state.values; ++value) {
      const bool out = std::any_of(state.ruled_out.begin(), state.ruled_out.end(),
                                   [&](const RuledOut& entry) { return entry.value == value; });
      if (out) continue;
      state.value = value;
      state.set_at = now_++;
      return true;
    }
    return false;
  }

  std::vector<Variable> WhyNone(Variable variable) const {
    std::vector<Variable> because;
    for (const RuledOut& entry : variables_[variable].ruled_out) {
      because.insert(because.end(), entry.because.begin(), entry.because.end());
    }
    std::sort(because.begin(), because.end());
    because.erase(std::unique(because.begin(), because.end()), because.end());
    return because;
  }

  std::vector<State> variables_;
  std::uint64_t now_ = 0;
  std::size_t bytes_ = 0;
};

// --- The initial choice of sources ---------------------------------------------------------------

// Replays the history in real-time order, with a vector clock (Mattern 1989) for each session.
class LikelySources {
 public:
  LikelySources(const Sessions& sessions, Sources& sources)
      : sessions_(sessions),
        sources_(sources),
        count_(sessions.of_session.size()),
        known_(count_ * count_, 0),
        clocks_(sessions.size() * count_, 0) {}

  void Run() {
    std::vector<std::pair<std::uint32_t, OperationId>> events;
    for (OperationId id = 0; id < sessions_.size(); ++id) {
      events.emplace_back(sessions_[id].call, id);
      if (sessions_[id].answered) events.emplace_back(sessions_[id].end, id);
    }
    std::sort(events.begin(), events.end());
    for (const auto& [event, id] : events) {
      if (event == sessions_[id].call) {
        Begin(id);
      } else {
        End(id);
      }
    }
  }

 private:
  struct Score {
    int hidden = 0;          // overwritten by a write the client knows: 2 surely, 1 perhaps
    std::uint64_t news = 0;  // the number of operations that the client would learn of
    auto operator<=>(const Score&) const = default;
  };

  std::uint32_t* Known(std::uint32_t session) { return &known_[session * count_]; }
  std::uint32_t* Clock(OperationId id) { return &clocks_[id * count_]; }
  bool IsBefore(OperationId first, OperationId second) {
    const SessionOperation& its = sessions_[first];
    return its.answered && Clock(second)[its.session] > its.position;
  }

  void Begin(OperationId id) {
    const SessionOperation& its = sessions_[id];
    std::copy_n(Known(its.session), count_, Clock(id));
    if (!its.writes || !its.answered) return;
    if (its.key >= writes_.size()) writes_.resize(its.key + std::size_t{1});
    std::vector<std::vector<OperationId>>& of_key = writes_[its.key];
    of_key.resize(count_);
    of_key[its.session].push_back(id);
  }

  void End(OperationId id) {
    const SessionOperation& its = sessions_[id];
    std::uint32_t* known = Known(its.session);
    const std::vector<OperationId>& possible = sources_.Of(id);
    if (!possible.empty()) {
      const OperationId source = possible.size() == 1 ? possible.front() : Choose(id, possible);
      if (source != kInitialWrite) Learn(source, known);
      sources_.Prefer(id, source);
    }
    known[its.session] = its.position + 1;
  }

  void Learn(OperationId source, std::uint32_t* known) {
    const std::uint32_t* clock = Clock(source);
    for (std::size_t i = 0; i < count_; ++i) known[i] = std::max(known[i], clock[i]);
    const SessionOperation& its = sessions_[source];
    if (its.answered) known[its.session] = std::max(known[its.session], its.position + 1);
  }

  OperationId Choose(OperationId reader, const std::vector<OperationId>& possible) {
    constexpr std::size_t kMost = 64;
    // For each session, its last write to the key that the reader's client knows of.
    const SessionOperation& its = sessions_[reader];
    std::vector<OperationId> last;
    if (its.key < writes_.size()) {
      for (const std::vector<OperationId>& writes : writes_[its.key]) {
        const auto behind = std::partition_point(writes.begin(), writes.end(), [&](OperationId id) {
          return sessions_[id].position < Known(its.session)[sessions_[id].session];
        });
        if (behind != writes.begin()) last.push_back(*(behind - 1));
      }
    }
    OperationId best = possible.front();
    Score least{3, 0};
    for (std::size_t i = 0; i < possible.size() && i < kMost; ++i) {
      const Score score = Judge(reader, possible[i], last);
      if (score < least) {
        least = score;
        best = possible[i];
      }
    }
    return best;
  }

  Score Judge(OperationId reader, OperationId source, const std::vector<OperationId>& last) {
    Score score;
    if (source == kInitialWrite) {
      score.hidden = last.empty() ? 0 : 2;
      return score;
    }
    if (sessions_[source].call > sessions_[reader].end) return {3, 0};
    for (const OperationId write : last) {
      if (write == source || IsBefore(write, source)) continue;
      score.hidden = std::max(score.hidden, IsBefore(source, write) ? 2 : 1);
    }
    const std::uint32_t* known = Known(sessions_[reader].session);
    const std::uint32_t* clock = Clock(source);
    for (std::size_t i = 0; i < count_; ++i)
      score.news += clock[i] > known[i] ? clock[i] - known[i] : 0;
    const SessionOperation& its = sessions_[source];
    score.news += known[its.session] <= its.position ? 1 : 0;
    return score;
  }

  const Sessions& sessions_;
  Sources& sources_;
  const std::size_t count_;                                    // the number of sessions
  std::vector<std::uint32_t> known_;                           // by session: its clock
  std::vector<std::uint32_t> clocks_;                          // by operation: clock at invocation
  std::vector<std::vector<std::vector<OperationId>>> writes_;  // by key and session
};

// Moves each reader's most likely source to the front. It prefers a source not overwritten by any
// write that the reader's client knows of, and then the source that adds the fewest operations to
// the client's knowledge. This only sets the search's starting point.
void PreferLikely(const Sessions& sessions, Sources& sources) {
  LikelySources(sessions, sources).Run();
}

// --- Checking a choice of sources, and searching for a valid one ---------------------------------

using Edge = OrderGraph::Edge;

// A contradiction in a choice of sources, and the readers whose sources cause it.
struct Conflict {
  LevelFinding finding;
  std::vector<OperationId> readers;
};

// Checks whether a choice of one source for each reader satisfies causal memory.
class CausalViews {
 public:
  CausalViews(const Sessions& sessions, const Limits& limits)
      : sessions_(sessions), limits_(limits) {}

  // `sources` is indexed by operation.
  std::optional<Conflict> Check(const std::vector<OperationId>& sources) {
    // Poll here too: most choices fail before the loop over the views.
    if (MustStop()) return std::nullopt;
    sources_ = &sources;
    const std::vector<bool> present = FindPresent();
    if (auto conflict = CheckInitials(present)) return conflict;
    OrderGraph graph(sessions_, present);
    if (2 * std::uint64_t{4} * sessions_.size() * graph.chains() > limits_.bytes) {
      limit_ = HitLimit::kMemory;
      return std::nullopt;
    }
    for (OperationId id = 0; id < sessions_.size(); ++id) {
      if (!graph.IsPresent(id) || !Returns(id) || sources[id] == kInitialWrite) continue;
      graph.Add({sources[id], id, Link::Why::kReadsFrom, kNoIndex, 0});
    }
    work_ += sessions_.size();
    if (!graph.FindClocks(causal_)) return Cycle(graph);
    const KeyWrites writes(sessions_, graph);
    for (const std::vector<OperationId>& session : sessions_.of_session) {
      if (MustStop()) return std::nullopt;
      if (auto conflict = CheckView(session, writes, graph)) return conflict;
    }
    return std::nullopt;
  }

  HitLimit limit() const { return limit_; }
  std::uint64_t work() const { return work_; }  // the number of operations visited

 private:
  bool MustStop() {
    if (!limits_.must_stop || !limits_.must_stop()) return false;
    limit_ = HitLimit::kTime;
    return true;
  }
  bool Returns(OperationId id) const { return sessions_[id].reads || sessions_[id].differs; }

  // Marks the operations that took effect: the answered ones, and unanswered ones that were read.
  std::vector<bool> FindPresent() {
    std::vector<bool> present(sessions_.size(), false);
    read_by_.assign(sessions_.size(), kNoIndex);
    std::vector<OperationId> readers;
    for (OperationId id = 0; id < sessions_.size(); ++id) {
      present[id] = sessions_[id].answered;
      if (present[id] && Returns(id)) readers.push_back(id);
    }
    while (!readers.empty()) {
      const OperationId reader = readers.back();
      const OperationId source = (*sources_)[reader];
      readers.pop_back();
      if (source == kInitialWrite || present[source]) continue;
      present[source] = true;
      read_by_[source] = reader;
      if (Returns(source)) readers.push_back(source);
    }
    return present;
  }

  // If the initial value is unknown, all operations that read it must agree on it.
  std::optional<Conflict> CheckInitials(const std::vector<bool>& present) const {
    if (!sessions_.any_initial) return std::nullopt;
    absl::flat_hash_map<std::uint32_t, OperationId> held;  // by key; never iterated
    for (const bool differing : {false, true}) {
      for (OperationId id = 0; id < sessions_.size(); ++id) {
        const SessionOperation& its = sessions_[id];
        if (!present[id] || !(differing ? its.differs : its.reads)) continue;
        if ((*sources_)[id] != kInitialWrite) continue;
        const auto known = held.find(its.key);
        if (known == held.end()) {
          if (!differing) held[its.key] = id;
          continue;
        }
        if ((sessions_[known->second].read == its.read) != differing) continue;
        Conflict conflict;
        conflict.finding.reason = Reason::kTwoInitials;
        conflict.finding.operations = {its.call, sessions_[known->second].call};
        for (OperationId reader : {id, known->second}) {
          // An unanswered operation is present only because it was read, so blame its reader too.
          for (; reader != kNoIndex; reader = read_by_[reader]) conflict.readers.push_back(reader);
        }
        return conflict;
      }
    }
    return std::nullopt;
  }

  std::optional<Conflict> CheckView(const std::vector<OperationId>& session,
                                    const KeyWrites& writes, OrderGraph& graph) {
    const std::size_t causal_edges = graph.edges();
    const OrderGraph::Clocks* clocks = &causal_;
    std::optional<Conflict> conflict;
    for (std::uint32_t round = 1; !conflict.has_value(); ++round) {
      const std::size_t before = graph.edges();
      for (const OperationId reader : session) {
        if (!Returns(reader)) continue;
        conflict = Complete(reader, round, *clocks, writes, graph);
        if (conflict.has_value()) break;
      }
      if (conflict.has_value() || graph.edges() == before) break;
      work_ += sessions_.size();
      if (!graph.FindClocks(view_)) conflict = Cycle(graph);
      clocks = &view_;
    }
    graph.Truncate(causal_edges);
    return conflict;
  }

  // Adds edges: each write to the reader's key that precedes the reader precedes its source.
  std::optional<Conflict> Complete(OperationId reader, std::uint32_t round,
                                   const OrderGraph::Clocks& clocks, const KeyWrites& writes,
                                   OrderGraph& graph) const {
    const OperationId source = (*sources_)[reader];
    for (const KeyWrites::Chain& chain : writes.Of(sessions_[reader].key)) {
      const OperationId write =
          writes.LastBefore(chain, graph, graph.At(clocks, reader, chain.chain));
      if (write == kNoIndex || write == source) continue;
      if (source == kInitialWrite) return Hidden(reader, write, graph);
      if (graph.IsBefore(clocks, write, source)) continue;
      graph.Add({write, source, Link::Why::kOverwritten, reader, round});
    }
    return std::nullopt;
  }

  // The conflict of a reader that returns the initial value although `write` precedes it.
  Conflict Hidden(OperationId reader, OperationId write, const OrderGraph& graph) const {
    Conflict conflict;
    AddReaders(graph.Explain(graph.FindPath(write, reader, kNoIndex), conflict.finding), conflict);
    conflict.finding.reason = Reason::kOverwritten;
    conflict.finding.operations = {sessions_[reader].call, sessions_[write].call};
    conflict.readers.push_back(reader);
    return conflict;
  }
  static Conflict Cycle(const OrderGraph& graph) {
    Conflict conflict;
    AddReaders(graph.ExplainCycle(conflict.finding), conflict);
    return conflict;
  }
  static void AddReaders(const std::vector<Edge>& edges, Conflict& conflict) {
    for (const Edge& edge : edges) {
      if (edge.why == Link::Why::kReadsFrom) conflict.readers.push_back(edge.to);
      if (edge.why == Link::Why::kOverwritten) conflict.readers.push_back(edge.witness);
    }
  }

  const Sessions& sessions_;
  const Limits& limits_;
  const std::vector<OperationId>* sources_ = nullptr;
  std::vector<OperationId> read_by_;  // by unanswered operation: the reader that made it present
  OrderGraph::Clocks causal_;
  OrderGraph::Clocks view_;
  HitLimit limit_ = HitLimit::kNone;
  std::uint64_t work_ = 0;
};

class Causal {
 public:
  Causal(const Sessions& sessions, const Writers& writers, const Limits& limits)
      : sessions_(sessions), limits_(limits), possible_(sessions, writers, limits.bytes) {}

  LevelFinding Run() {
    if (possible_.are_too_many()) return Unknown(HitLimit::kMemory);
    if (possible_.SomeAnswerHasNone()) return possible_.ExplainNone();
    const std::uint64_t clocks = std::uint64_t{4} * sessions_.size() * sessions_.of_session.size();
    if (possible_.IsChoice() && clocks <= limits_.bytes) PreferLikely(sessions_, possible_);
    std::vector<std::uint32_t> values;
    std::vector<OperationId> sources(sessions_.size(), kNoIndex);
    variable_.assign(sessions_.size(), kNoIndex);
    for (OperationId id = 0; id < sessions_.size(); ++id) {
      const std::vector<OperationId>& possible = possible_.Of(id);
      if (!possible.empty()) sources[id] = possible.front();
      if (possible.size() < 2) continue;
      variable_[id] = static_cast<std::uint32_t>(readers_.size());
      readers_.push_back(id);
      values.push_back(static_cast<std::uint32_t>(possible.size()));
    }
    SourceChoice choice(values);
    CausalViews views(sessions_, limits_);
    // The first check does not count toward the configuration limit.
    std::uint64_t free = 0;
    while (true) {
      std::optional<Conflict> conflict = views.Check(sources);
      if (free == 0) free = views.work();
      const std::uint64_t spent = views.work() - free;
      if (views.limit() != HitLimit::kNone) return Unknown(views.limit(), spent);
      LevelFinding finding;
      finding.configurations = spent;
      if (!conflict.has_value()) return finding;
      std::vector<SourceChoice::Variable> variables = VariablesOf(*conflict);
      if (variables.empty()) {
        conflict->finding.verdict = Verdict::kViolation;
        conflict->finding.configurations = spent;
        return std::move(conflict->finding);
      }
      if (!choice.Refuse(std::move(variables))) return NoChoice(spent);
      if (spent > limits_.configurations) return Unknown(HitLimit::kConfigurations, spent);
      if (choice.bytes() > limits_.bytes) return Unknown(HitLimit::kMemory, spent);
      for (std::uint32_t i = 0; i < readers_.size(); ++i) {
        sources[readers_[i]] = possible_.Of(readers_[i])[choice.value(i)];
      }
    }
  }

 private:
  std::vector<SourceChoice::Variable> VariablesOf(const Conflict& conflict) {
    std::vector<SourceChoice::Variable> variables;
    for (const OperationId reader : conflict.readers) {
      if (variable_[reader] != kNoIndex) variables.push_back(variable_[reader]);
    }
    std::sort(variables.begin(), variables.end());
    variables.erase(std::unique(variables.begin(), variables.end()), variables.end());
    if (blamed_.empty()) {
      for (const SourceChoice::Variable variable : variables) blamed_.push_back(readers_[variable]);
    }
    return variables;
  }

  LevelFinding NoChoice(std::uint64_t spent) const {
    LevelFinding finding;
    finding.verdict = Verdict::kViolation;
    finding.reason = Reason::kNoOrder;
    finding.configurations = spent;
    for (const OperationId reader : blamed_) finding.operations.push_back(sessions_[reader].call);
    return finding;
  }

  const Sessions& sessions_;
  const Limits& limits_;
  Sources possible_;
  std::vector<OperationId> readers_;     // by variable
  std::vector<std::uint32_t> variable_;  // by operation
  std::vector<OperationId> blamed_;      // the readers of the first conflict
};

}  // namespace

LevelFinding CheckCausal(const Sessions& sessions, const Writers& writers, const Limits& limits) {
  return Causal(sessions, writers, limits).Run();
}

}  // namespace stampede::consistency
