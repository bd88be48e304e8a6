#include "stampede/replay/report/named_in_text.h"

#include <algorithm>
#include <cctype>
#include <string_view>

#include "stampede/core/text/number_text.h"

namespace stampede::report {
namespace {

template <class T>
void AddOnce(std::vector<T>& list, const T& value) {
  if (std::find(list.begin(), list.end(), value) == list.end()) list.push_back(value);
}

bool IsWordPart(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_';
}

void FindNames(std::string_view text, std::uint64_t steps, const NodeSlots& nodes,
               NamedInText& named) {
  std::string_view before;
  bool in_range = false;  // "steps 23 to 45"
  for (std::size_t i = 0; i < text.size();) {
    if (!IsWordPart(text[i])) {
      ++i;
      continue;
    }
    std::size_t end = i;
    while (end < text.size() && IsWordPart(text[end])) ++end;
    const std::string_view word = text.substr(i, end - i);
    if (before == "step" || before == "steps" || (before == "to" && in_range)) {
      const std::uint64_t step = internal::ParseNumber<std::uint64_t>(word).value_or(0);
      if (0 < step && step <= steps) AddOnce(named.steps, step);
    } else if (word.size() > 1 && (word[0] == 'r' || word[0] == 'c')) {
      const auto index = internal::ParseNumber<std::uint64_t>(word.substr(1)).value_or(~0u);
      const bool replica = word[0] == 'r';
      // "c0#4" is an operation and "c0.4" a written value. Neither counts as a mention of c0.
      const bool operation = end + 1 < text.size() && (text[end] == '#' || text[end] == '.') &&
                             std::isdigit(static_cast<unsigned char>(text[end + 1])) != 0;
      if (!operation && index < (replica ? nodes.replicas : nodes.clients)) {
        const auto place = static_cast<std::uint16_t>(index);
        AddOnce(named.nodes, replica ? NodeId::Replica(place) : NodeId::Client(place));
      }
    }
    in_range = before == "steps" || (in_range && word == "to");
    before = word;
    i = end;
  }
}

}  // namespace

NamedInText NamedIn(const Violation& violation, const RecordedRun& run) {
  return NamedIn(violation, run.steps.size(), {run.spec.replicas, run.spec.clients},
                 run.spec.layout(run.vocabulary));
}

NamedInText NamedIn(const Violation& violation, std::uint64_t steps, const NodeSlots& nodes,
                    const ClusterLayout& layout) {
  NamedInText named{{violation.node}, {violation.step}};
  FindNames(layout.WithNumbers(violation.summary), steps, nodes, named);
  for (const std::string& detail : violation.details)
    FindNames(layout.WithNumbers(detail), steps, nodes, named);
  if (!violation.nodes.empty()) named.nodes.resize(1);
  for (const NodeId node : violation.nodes) {
    if (nodes.Exists(node)) AddOnce(named.nodes, node);
  }
  for (const std::uint64_t step : violation.steps) {
    if (0 < step && step <= steps) AddOnce(named.steps, step);
  }
  return named;
}

}  // namespace stampede::report
