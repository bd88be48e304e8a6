// Chooses among the lines that binaries print those that a finding shows. Segments and wake-ups say
// nothing to a reader, and a server may log thousands of lines around its only error.
#ifndef STAMPEDE_REPLAY_REPORT_INTERNAL_LINE_CHOOSER_H_
#define STAMPEDE_REPLAY_REPORT_INTERNAL_LINE_CHOOSER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "stampede/core/violation.h"
#include "stampede/sim/line_kind.h"
#include "stampede/sim/run_control.h"

namespace stampede::report {

using stampede::internal::KindOfLine;
using stampede::internal::LineKind;
using stampede::internal::Untagged;

struct ToldLine {
  std::uint64_t step = 0;  // of a fault: the step before it
  Time at;
  std::optional<NodeId> node;  // none: a line of StoryWriter, which says its time and node itself
  std::string text;
  int worth = 0;  // see Causes
  LineKind kind = LineKind::kOther;
};

class LineChooser {
 public:
  void OnStep(const StepView& step);
  void OnFault(LineKind kind, const std::string& line);

  // The most telling lines in their order. One that repeats says how often.
  std::vector<ToldLine> Choose(const std::optional<Violation>& violation,
                               const NodeSlots& nodes) const;
  std::size_t size() const { return lines_.size(); }
  // All lines of each node, with their times.
  std::map<NodeId, std::string> Logs() const;
  // The host name of each server that has started, such as "worker-0".
  std::map<NodeId, std::string> Hosts() const;

 private:
  std::vector<ToldLine> lines_;
  std::map<NodeId, ToldLine> latest_write_;
  std::uint64_t step_ = 0;
  std::size_t drops_ = 0;
};

}  // namespace stampede::report

#endif  // STAMPEDE_REPLAY_REPORT_INTERNAL_LINE_CHOOSER_H_
