// The isolation of transactions. Its checker begins again each time. So it is asked after each
// answer only while the history is short, then whenever that has grown by a quarter, and at the
// end.
#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <utility>

#include "stampede/harness/internal/rule.h"
#include "stampede/isolation/checker.h"

namespace stampede::harness {
namespace {

using isolation::Index;
using End = isolation::Transaction::End;

class IsolationRule final : public Cloneable<IsolationRule> {
 public:
  explicit IsolationRule(const WorkloadSpec& workload)
      : level_(ParseEnum<isolation::Level>(EnumName(workload.promise))
                   .value_or(isolation::Level::kStrictSerializable)) {
    history_.has_lists = workload.kind == WorkloadKind::kTxnListAppend;
  }

  Found Invoke(const Asked& asked) override {
    const std::uint16_t client = asked.call.client.index();
    if (history_.sessions.size() <= client) history_.sessions.resize(client + 1);
    history_.sessions[client] = asked.call.client.ToString();
    history_.Begin(client, static_cast<std::uint32_t>(asked.at.step));
    for (const TxnStep& step : asked.operation.txn.value_or(Txn())) {
      const auto [key, is_new] = keys_.emplace(step.key, static_cast<Index>(keys_.size()));
      if (is_new) history_.keys.push_back(step.key);
      step.reads() ? history_.AddRead(key->second)
                   : history_.AddWrite(key->second, step.value.value_or(0));
    }
    return std::nullopt;
  }
  Found Answer(const Asked& asked, const Moment& at, const Result& result) override {
    Index place = history_.transactions[asked.serial].first_step;
    for (const TxnStep& step : result.txn.value_or(Txn())) {
      if (step.reads())
        history_.SetSeen(place, step.value.has_value() ? std::span(&*step.value, 1) : step.list);
      ++place;
    }
    return EndWith(End::kCommitted, asked, at);
  }
  Found Abandon(const Asked& asked, const Moment& at, bool has_failed) override {
    return has_failed ? EndWith(End::kAborted, asked, at) : std::nullopt;
  }

  Found Conclude(const Moment&) override {
    if (!std::exchange(put_off_, false)) return std::nullopt;
    decide_at_ = history_.transactions.size() * 5 / 4;
    const isolation::Report report = isolation::Check(history_, level_, /*alone=*/true);
    gave_up_ = report.VerdictFor(level_) == isolation::Verdict::kUnknown;
    if (!gave_up_) judged_ = history_.commits.size();
    const isolation::Anomaly* const anomaly = report.Against(level_);
    if (anomaly == nullptr) return std::nullopt;
    // The summary leaves out the anomaly, so that shrinking may arrive at a simpler one.
    Violation violation =
        Finding("the transactions violate the isolation level " + std::string(EnumName(level_)),
                {anomaly->name + ": " + anomaly->what}, "isolation-anomaly");
    for (std::string& line : ShowAnomaly(history_, *anomaly, "step"))
      violation.details.push_back(std::move(line));
    return violation;
  }
  bool undecided() const override { return gave_up_ || put_off_; }
  std::uint64_t Judged(std::uint64_t) const override { return judged_; }

 private:
  Found EndWith(End end, const Asked& asked, const Moment& at) {
    history_.End(asked.serial, end, static_cast<std::uint32_t>(at.step));
    put_off_ = true;
    constexpr std::size_t kShort = 16;
    const std::size_t size = history_.transactions.size();
    return size <= kShort || size >= decide_at_ ? Conclude(at) : std::nullopt;
  }

  isolation::Level level_;
  isolation::History history_;
  std::map<std::string, Index> keys_;
  std::size_t decide_at_ = 0;  // transactions
  std::uint64_t judged_ = 0;
  bool put_off_ = false;
  bool gave_up_ = false;
};

}  // namespace

std::unique_ptr<Rule> NewIsolationRule(const WorkloadSpec& workload) {
  return std::make_unique<IsolationRule>(workload);
}

}  // namespace stampede::harness
