// Decides whether a verdict holds however the open parts of a file are read.
//
// An operation with an unknown outcome may have happened, or it did not; a read may have found
// nothing, and an unknown status may also mean success. A violation under the mildest reading is
// real. If every reading passes, the history passes. Otherwise the user must say which is meant.
#ifndef STAMPEDE_HISTORIES_ASK_QUESTIONS_H_
#define STAMPEDE_HISTORIES_ASK_QUESTIONS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "stampede/histories/history_reader.h"

namespace stampede::internal {

// One reading of a file, of objects or of transactions, and its verdict.
struct Interpretation {
  RecordedHistory file;
  linearizability::Verdict verdict = linearizability::Verdict::kUnknown;
};
using Judge = absl::FunctionRef<absl::StatusOr<Interpretation>(const ReadOptions&)>;

// One way to read a file.
struct Answer {
  std::vector<std::string> assumes;
  ReadOptions options;
};

struct Inquiry {
  // If there are any, there is no verdict. Each may have several lines.
  std::vector<std::string> questions = {};
  std::vector<Answer> answers = {};
  std::optional<ReadOptions> options = {};  // the reading to report; unset: the first one
  std::vector<std::string> notes = {};      // how that reading differs from the first
};

// `first` is the result of `judge(options)`. REQUIRES: `options.assumed` is set.
Inquiry Inquire(std::string_view text, const ReadOptions& options,
                const absl::StatusOr<Interpretation>& first, Judge judge);

// Whether the order of events with equal times decides the verdict (read/ties.h). The file suggests
// such an order, but only the user knows that it is true, and says so with ReadOptions::order.
struct TieReading {
  std::optional<ReadOptions> options = {};  // the reading to report; unset: the first one
  bool is_undecided = false;                // it passes in one order, and may fail in another
  std::string note = {};                    // empty if ties do not matter
};
// `first` is the result of `judge(options)`. `has_real_time`: the level compares times across
// clients.
TieReading SettleTies(const ReadOptions& options, const Interpretation& first, bool has_real_time,
                      Judge judge);
// The same for lines that lack a time or an index, and for times that the format does not use.
TieReading SettleOrder(const ReadOptions& options, const Interpretation& first, Judge judge);

}  // namespace stampede::internal

#endif  // STAMPEDE_HISTORIES_ASK_QUESTIONS_H_
