// Ranks the lines that binaries print, for a finding to show the best. Segments and wake-ups say
// nothing to a reader, and a server may log thousands of lines around its only error.
#ifndef STAMPEDE_REPLAY_REPORT_INTERNAL_LINE_CHOOSER_H_
#define STAMPEDE_REPLAY_REPORT_INTERNAL_LINE_CHOOSER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "stampede/core/contract/violation.h"
#include "stampede/sim/line_kind.h"
#include "stampede/sim/step_view.h"

namespace stampede::report {

using stampede::internal::KindOfLine;
using stampede::internal::LineKind;
using stampede::internal::Untagged;

struct ToldLine {
  std::uint64_t step = 0;
  Time at;
  std::optional<NodeId> node;
  std::string text;
  int worth = 0;  // the lines of most worth are shown
  LineKind kind = LineKind::kOther;
  bool is_pinned = false;  // it is shown whatever its worth
};

class LineChooser {
 public:
  void OnStep(const StepView& step);

  // All lines in their order, each with its worth. One that repeats says how often.
  std::vector<ToldLine> Ranked(const std::optional<Violation>& violation,
                               const NodeSlots& nodes) const;
  // All lines of each node, with their times.
  std::map<NodeId, std::string> Logs() const;
  // The host name of each server that has started, such as "worker-0".
  std::map<NodeId, std::string> Hosts() const;

 private:
  // The steps in which a client's operation begins and ends.
  struct Lifetime {
    NodeId client;
    std::uint64_t first = 0;
    std::uint64_t last = UINT64_MAX;
  };

  std::optional<Lifetime> FailingOperation(const Violation& violation,
                                           const std::vector<std::uint64_t>& named) const;
  static bool PinLifetime(const Lifetime& lifetime, std::vector<ToldLine>& lines);

  std::vector<Lifetime> operations_;
  std::map<NodeId, std::size_t> open_;  // by client: the index of its operation
  std::vector<ToldLine> lines_;
  std::map<NodeId, ToldLine> latest_write_;
  std::uint64_t step_ = 0;
};

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_INTERNAL_LINE_CHOOSER_H_
