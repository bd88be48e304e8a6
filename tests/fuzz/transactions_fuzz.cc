// Fuzzes the way from a file of transactions to a verdict: whatever the bytes, a message, or
// verdicts in which a stronger level allows no more than a weaker one.
#include <string_view>

#include "stampede/core/process/check.h"
#include "stampede/isolation/checker.h"
#include "stampede/isolation/reader.h"
#include "tests/fuzz/fuzz_input.h"

bool stampede::ReadFuzzInput(std::string_view text) {
  const auto recorded = isolation::ReadTransactions(text);
  if (!recorded.ok()) {
    STAMPEDE_CHECK(recorded.status().message().size() < 1000, "a message fits a screen");
    return false;
  }
  const isolation::Report report = isolation::Check(recorded->history);
  using enum isolation::Level;
  bool forbidden = false;
  for (const auto level :
       {kReadUncommitted, kReadCommitted, kSnapshotIsolation, kSerializable, kStrictSerializable}) {
    STAMPEDE_CHECK(!forbidden || report.Against(level) != nullptr,
                   "a stronger level allows no more");
    forbidden = report.Against(level) != nullptr;
  }
  for (const isolation::Anomaly& anomaly : report.anomalies) {
    for (const isolation::Index index : anomaly.transactions)
      STAMPEDE_CHECK(!ShowTransaction(recorded->history, index, "line").empty(),
                     "an anomaly can be shown");
  }
  return true;
}
