#include "stampede/isolation/internal/repeated_values.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

namespace stampede::isolation {
namespace {

// Each try checks the whole history, so a long history gets fewer.
constexpr std::size_t kMaxTries = 4'096;
constexpr std::size_t kMinTries = 32;
constexpr std::size_t kMaxStepsChecked = 20'000'000;
constexpr std::size_t kMaxCandidates = 1'000'000;

struct Choice {
  Doubt doubt;
  Index read = 0;
  std::vector<Index> writes;  // the likeliest first
};

std::string DescribeRead(const History& history, Index read) {
  const Step& step = history.steps[read];
  return absl::StrCat(History::NameOf(step.transaction), " read ", history.keys[step.key], " = ",
                      history.ShowValues(step));
}

// Empty if there are too many to list.
std::vector<Choice> ListChoices(const History& history, const std::map<Doubt, Index>& doubts) {
  std::map<std::pair<Index, Value>, std::vector<Index>> writes;
  for (const auto& [doubt, read] : doubts) writes.try_emplace({doubt.key, doubt.value});
  for (Index i = 0; i < history.steps.size(); ++i) {
    const Step& step = history.steps[i];
    if (!step.writes || history.transactions[step.transaction].end == Transaction::End::kAborted)
      continue;
    const auto found = writes.find({step.key, history.values[step.begin]});
    if (found != writes.end()) found->second.push_back(i);
  }
  std::vector<Choice> choices;
  std::size_t candidates = 0;
  for (const auto& [doubt, read] : doubts) {
    std::vector<Index> all = writes.at({doubt.key, doubt.value});
    if ((candidates += all.size()) > kMaxCandidates) return {};
    if (doubt.value == history.initial) all.insert(all.begin(), kNone);
    // A register usually holds the write that began last before the read.
    if (!history.has_lists) {
      std::reverse(all.begin(), std::ranges::find_if(all, [&, at = read](Index write) {
                     return write != kNone && write > at;
                   }));
    }
    choices.push_back({doubt, read, std::move(all)});
  }
  return choices;
}

// Searches for writers under which one level holds.
class WriterSearch {
 public:
  WriterSearch(const History& history, Level level, std::size_t tries,
               const std::function<bool()>& must_stop, CheckWithWrites check)
      : history_(history), level_(level), tries_(tries), must_stop_(must_stop), check_(check) {}

  Verdict Run(std::vector<Choice> choices) {
    for (const Choice& choice : choices) assumed_[choice.doubt] = choice.writes.front();
    if (const Verdict likeliest = Try(); likeliest != Verdict::kViolation) return likeliest;
    assumed_.clear();
    // One read often has no writer at all. A search would try all others before it came to that.
    for (Choice& choice : choices) {
      std::erase_if(choice.writes,
                    [&](Index write) { return TryWith(choice, write) == Verdict::kViolation; });
      assumed_.erase(choice.doubt);
      if (choice.writes.empty()) return Verdict::kViolation;
      if (choice.writes.size() == 1) assumed_[choice.doubt] = choice.writes.front();
    }
    std::erase_if(choices, [](const Choice& choice) { return choice.writes.size() == 1; });
    return choices.empty() ? Try() : Extend(choices);
  }

  // That of the last try. REQUIRES: Run() has returned kViolation.
  const Anomaly& anomaly() const { return anomaly_; }

 private:
  // A violation stays one, whatever else is assumed. kUnknown ends the search.
  Verdict Try() {
    if (tries_ == 0 || (must_stop_ && must_stop_())) return Verdict::kUnknown;
    --tries_;
    const Report report = check_(assumed_, level_);
    if (const Anomaly* const found = report.Against(level_)) {
      anomaly_ = *found;
      return Verdict::kViolation;
    }
    if (std::ranges::count(report.met, DemandOf(level_)) > 0) return Verdict::kOk;
    tries_ = 0;
    return Verdict::kUnknown;
  }

  Verdict TryWith(const Choice& choice, Index write) {
    assumed_[choice.doubt] = write;
    const Verdict verdict = Try();
    if (verdict == Verdict::kViolation) {
      anomaly_.orders.insert(
          anomaly_.orders.begin(),
          absl::StrCat(
              DescribeRead(history_, choice.read), ". Here it has ",
              history_.ShowValue(choice.doubt.value),
              write == kNone ? " from the start"
                             : " from " + History::NameOf(history_.steps[write].transaction),
              ". Each other choice among the writers of one value gives a violation too."));
    }
    return verdict;
  }

  Verdict Extend(std::span<const Choice> choices) {
    if (choices.empty()) return Verdict::kOk;
    for (const Index write : choices.front().writes) {
      Verdict verdict = TryWith(choices.front(), write);
      if (verdict == Verdict::kOk) verdict = Extend(choices.subspan(1));
      if (verdict != Verdict::kViolation) return verdict;
    }
    assumed_.erase(choices.front().doubt);
    return Verdict::kViolation;
  }

  const History& history_;
  const Level level_;
  std::size_t tries_;
  const std::function<bool()>& must_stop_;
  const CheckWithWrites check_;
  AssumedWrites assumed_;
  Anomaly anomaly_;
};

}  // namespace

void TryEachWriter(const History& history, const std::map<Doubt, Index>& doubts, Level asked,
                   bool alone, const std::function<bool()>& must_stop, CheckWithWrites check,
                   Report& report) {
  const std::vector<Choice> choices = ListChoices(history, doubts);
  const std::size_t tries =
      std::clamp(kMaxStepsChecked / history.steps.size(), kMinTries, kMaxTries);
  std::vector<Level> levels = {asked};
  for (std::size_t i = 0; i < EnumCount<Level>() && !alone; ++i) {
    if (static_cast<Level>(i) != asked) levels.push_back(static_cast<Level>(i));
  }
  for (const Level level : levels) {
    const Demand demand = DemandOf(level);
    if (choices.empty() || report.VerdictFor(level) != Verdict::kUnknown ||
        (demand.order == Order::kRealTime && !history.has_real_time))
      continue;
    WriterSearch search(history, level, level == asked ? tries : tries / 16, must_stop, check);
    const Verdict verdict = search.Run(choices);
    if (verdict == Verdict::kOk) report.met_by_all.push_back(demand);
    if (verdict != Verdict::kUnknown && level == asked) report.open_pairs = 0;
    // Dirty reads of a list need not agree on who wrote at a position, as the search assumes.
    if (verdict != Verdict::kViolation || (history.has_lists && level == Level::kReadUncommitted))
      continue;
    Anomaly found = search.anomaly();
    found.breaks = demand;  // other writers may meet a weaker level
    std::erase_if(report.anomalies, [&](const Anomaly& old) {
      return old.name == found.name && Forbids(old.breaks, demand);
    });
    report.anomalies.push_back(std::move(found));
  }
  if (report.VerdictFor(asked) != Verdict::kUnknown) return;
  const Index first =
      std::ranges::min_element(doubts, {}, [](const auto& one) { return one.second; })->second;
  report.limits.insert(
      report.limits.begin(),
      absl::StrCat(
          "A read of a value that its key got twice does not tell its writer, and is not checked: ",
          DescribeRead(history, first),
          report.doubtful_reads > 1 ? absl::StrCat(", and ", report.doubtful_reads - 1, " more.")
                                    : "."));
}

}  // namespace stampede::isolation
