// Decides which unanswered compare-and-sets took effect (CheckUnansweredCas in level_checks.h).
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "stampede/histories/levels/level_checks.h"

namespace stampede::consistency {
namespace {

using linearizability::Event;

class CasSearch {
 public:
  CasSearch(const History& history, const Sessions& sessions, const Limits& limits,
            HistoryCheck check)
      : history_(history), limits_(limits), check_(check) {
    std::set<std::pair<std::uint32_t, ValueId>> read;
    std::set<std::uint32_t> compared;  // keys with a failed compare-and-set, which saw any value
    for (const SessionOperation& its : sessions.operations) {
      if (its.reads) read.emplace(its.key, its.read);
      if (its.differs) compared.insert(its.key);
    }
    for (const SessionOperation& its : sessions.operations) {
      const bool matters = read.contains({its.key, its.written}) || compared.contains(its.key);
      if (!its.answered && its.reads && matters) calls_.push_back(its.call);
    }
  }

  // Depth first. The operations behind `took_effect_` are still plain writes that may happen.
  LevelFinding Search() {
    if (took_effect_.size() == calls_.size()) return {};
    // One of these fits if each value is written once, or if other writes explain all reads.
    for (const bool all : {true, false}) {
      std::vector<bool> guess = took_effect_;
      guess.resize(calls_.size(), all);
      if (Check(guess).verdict == Verdict::kOk) return {};
    }
    LevelFinding worst;
    for (const bool effect : {false, true}) {
      took_effect_.push_back(effect);
      LevelFinding finding = Check(took_effect_);
      if (finding.verdict == Verdict::kOk) finding = Search();
      took_effect_.pop_back();
      if (finding.verdict == Verdict::kOk) return finding;
      if (worst.verdict != Verdict::kUnknown) worst = std::move(finding);
    }
    return worst;
  }

  const std::vector<std::uint32_t>& calls() const { return calls_; }

 private:
  LevelFinding Check(const std::vector<bool>& took_effect) {
    if (limits_.must_stop && limits_.must_stop()) return Unknown(HitLimit::kTime, spent_);
    if (spent_ >= limits_.configurations) return Unknown(HitLimit::kConfigurations, spent_);
    History history = history_;
    std::set<std::uint32_t> effective;
    for (std::size_t i = 0; i < took_effect.size(); ++i) {
      if (took_effect[i]) effective.insert(calls_[i]);
      if (!took_effect[i]) history.events[calls_[i]].function = Function::kRead;  // left out
    }
    LevelFinding finding = Spend(history);
    if (finding.verdict != Verdict::kOk || effective.empty()) return finding;

    // It may take effect after its client's later operations, so those go to a new client.
    history.invokers.resize(history.events.size(), 0);
    std::map<std::uint32_t, std::uint32_t> successors;
    auto clients = static_cast<std::uint32_t>(history.clients.size());
    for (const std::uint32_t client : history.invokers) clients = std::max(clients, client + 1);
    for (std::uint32_t i = 0; i < history_.events.size(); ++i) {
      Event event = history.events[i];
      if (event.kind != Event::Kind::kInvoke) continue;
      const std::uint32_t client = history.invokers[event.operation];
      history.invokers[event.operation] = successors.try_emplace(client, client).first->second;
      if (!effective.contains(i)) continue;
      successors[client] = clients++;
      event.kind = Event::Kind::kReturn;
      event.done = true;
      history.events.push_back(event);
    }
    return Spend(history);
  }
  LevelFinding Spend(const History& history) {
    LevelFinding finding = check_(history);
    spent_ += finding.configurations + history.events.size();
    return finding;
  }

  const History& history_;
  const Limits& limits_;
  HistoryCheck check_;
  std::vector<std::uint32_t> calls_;  // the invocations of those whose value may have been seen
  std::vector<bool> took_effect_;     // of the first of them
  std::uint64_t spent_ = 0;
};

}  // namespace

LevelFinding CheckUnansweredCas(const History& history, const Sessions& sessions,
                                const Limits& limits, HistoryCheck check) {
  CasSearch search(history, sessions, limits, check);
  LevelFinding finding = search.Search();
  if (finding.verdict != Verdict::kViolation) return finding;
  // The finding holds for one choice only.
  finding = LevelFinding();
  finding.verdict = Verdict::kViolation;
  finding.reason = Reason::kNoOrder;
  finding.operations = search.calls();
  return finding;
}

}  // namespace stampede::consistency
