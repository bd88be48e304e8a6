#include "stampede/replay/report/internal/line_chooser.h"

#include <algorithm>
#include <initializer_list>
#include <set>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "stampede/core/text/time_text.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/report/named_in_text.h"
#include "stampede/replay/same_finding.h"

namespace stampede::report {
namespace {

bool HasAnyOf(const std::string& text, std::initializer_list<const char*> words) {
  return std::ranges::any_of(words, [&](const char* word) { return text.find(word) != text.npos; });
}

// The values in a text: its words that begin with a digit, but for the numbers of steps.
std::set<std::string> NumbersIn(const std::string& text) {
  std::set<std::string> numbers;
  std::string before;
  for (const absl::string_view word :
       absl::StrSplit(text, absl::ByAnyChar(" ,:[]{}()\""), absl::SkipEmpty())) {
    if (absl::ascii_isdigit(static_cast<unsigned char>(word[0])) && !before.starts_with("step") &&
        before != "to") {
      numbers.emplace(word);
    }
    before = std::string(word);
  }
  return numbers;
}

constexpr int kWorthOfError = 160;

// Programs give their lines no kind, so only their words can rank them.
int WorthOfOutput(const std::string& text) {
  // The name of its host comes first.
  const std::size_t host = text.find(' ');
  const std::string lower = absl::AsciiStrToLower(text.substr(host == text.npos ? 0 : host));
  if (HasAnyOf(lower, {"fatal", "panic", "assert", "exception", "traceback", "corrupt"}))
    return 190;
  if (HasAnyOf(lower, {"error", "\"s\":\"e\"", "\"s\":\"f\"", " e | "})) return kWorthOfError;
  if (HasAnyOf(lower, {"switch", "elected", "became", "becom", "promot", "demot", "convert"}))
    return 150;
  if (HasAnyOf(lower, {"leader", "master", "primary", "elect", "failover", "down"})) return 105;
  if (HasAnyOf(lower, {"fail", "warn", "cannot", "lost"})) return 90;
  return 40;
}

int WorthOfLine(NodeId node, LineKind kind, const std::string& text) {
  if (node.is_client()) return kind == LineKind::kStart || kind == LineKind::kRoutine ? 60 : 115;
  switch (kind) {
    case LineKind::kAction: return 215;
    case LineKind::kStackFrame: return 205;
    case LineKind::kLostInCrash:
    case LineKind::kStaleAnswer:
    case LineKind::kRace: return 200;
    case LineKind::kKeptInCrash: return 100;
    case LineKind::kStart: return 90;
    case LineKind::kStall: return 80;
    default: return WorthOfOutput(text);
  }
}

}  // namespace

// Only steps with a mark have something to tell.
void LineChooser::OnStep(const StepView& step) {
  step_ = step.step;
  for (const EffectView& effect : step.effects) {
    if (effect.kind != EffectKind::kReturn && effect.kind != EffectKind::kGiveUp) continue;
    if (const auto open = open_.extract(step.node)) operations_[open.mapped()].last = step_;
  }
  if (step.input == InputKind::kInvoke) {
    open_[step.node] = operations_.size();
    operations_.push_back({step.node, step_});
  }
  if (step.marks.empty() &&
      std::ranges::count(step.effects, EffectKind::kWrite, &EffectView::kind) == 0)
    return;
  for (const std::string& line : step.log) {
    const LineKind kind = KindOfLine(line);
    std::string text = Untagged(line);
    if (kind == LineKind::kDiskWrite)
      latest_write_[step.node] = {step_, step.at, step.node, text.substr(2), 195};
    if (kind == LineKind::kDiskWrite || kind == LineKind::kDetail) continue;
    // The write that no sync has followed is the guilty step.
    if (const auto write = latest_write_.find(step.node);
        write != latest_write_.end() && kind == LineKind::kLostInCrash) {
      lines_.insert(std::ranges::upper_bound(lines_, write->second.step, {}, &ToldLine::step),
                    write->second);
      latest_write_.erase(write);
    }
    const int worth = WorthOfLine(step.node, kind, text);
    lines_.push_back({step_, step.at, step.node, std::move(text), worth, kind});
  }
}

std::optional<LineChooser::Lifetime> LineChooser::FailingOperation(
    const Violation& violation, const std::vector<std::uint64_t>& named) const {
  const auto latest_ending_in = [this](auto&& has_step) {
    std::optional<Lifetime> found;
    for (const Lifetime& one : operations_) {
      if (has_step(one.last) && (!found.has_value() || one.last > found->last)) found = one;
    }
    return found;
  };
  if (auto own = latest_ending_in([&](std::uint64_t step) { return step == violation.step; }))
    return own;
  // Of the operations that get no response, the oldest.
  for (const auto& one : operations_) {
    const bool is_open = one.last == UINT64_MAX;
    if (is_open && violation.invariant == kProgressName) return one;
  }
  // A final read is no operation, but its client says when it asks.
  const bool is_answer = violation.node.is_client() && !open_.contains(violation.node);
  for (auto line = lines_.rbegin(); is_answer && line != lines_.rend(); ++line) {
    if (line->node == violation.node && line->kind == LineKind::kRoutine &&
        line->step < violation.step)
      return Lifetime{violation.node, line->step, violation.step};
  }
  // A check may find a wrong response only later.
  return latest_ending_in([&](std::uint64_t step) { return std::ranges::count(named, step) > 0; });
}

// A server's "election won" may be routine elsewhere, and the cause just before a stale read. So
// during the failing operation only adjacent repeats are folded. Returns false, and pins only the
// request, if that leaves too many lines.
bool LineChooser::PinLifetime(const Lifetime& lifetime, std::vector<ToldLine>& lines) {
  constexpr std::size_t kMaxRuns = 30;
  std::vector<std::vector<ToldLine*>> runs;  // of lines that differ only in their data
  std::map<NodeId, std::pair<std::string, std::size_t>> latest;  // by node: a shape, and its run
  bool has_request = false;
  for (ToldLine& line : lines) {
    if (line.step < lifetime.first || line.step > lifetime.last || !line.node.has_value()) continue;
    const bool is_own = line.node == lifetime.client && line.kind != LineKind::kStart;
    if (is_own && !std::exchange(has_request, true)) line.is_pinned = true;
    if ((line.node->is_client() && !is_own) || line.kind == LineKind::kStall) continue;
    const std::string shape = stampede::internal::WithoutData(line.text);
    auto& [before, run] = latest[*line.node];
    if (std::exchange(before, shape) != shape || runs.empty()) {
      run = runs.size();
      runs.emplace_back();
    }
    runs[run].push_back(&line);
  }
  if (runs.size() > kMaxRuns) return false;
  for (const std::vector<ToldLine*>& run : runs) {
    // The last may be the one that matters, as `won=1` after `won=0`.
    const std::size_t folded = run.size() < 4 ? 0 : run.size() - 2;
    for (ToldLine* line : run)
      line->is_pinned = folded == 0 || line == run.front() || line == run.back();
    if (folded > 0) run[0]->text += " (and " + std::to_string(folded) + " more like it)";
  }
  return true;
}

std::vector<ToldLine> LineChooser::Ranked(const std::optional<Violation>& violation,
                                          const NodeSlots& nodes) const {
  const NamedInText named =
      violation.has_value() ? NamedIn(*violation, step_, nodes) : NamedInText();
  std::set<std::string> values;
  for (const std::string& detail : violation.value_or(Violation()).details)
    values.merge(NumbersIn(detail));
  values.merge(NumbersIn(violation.value_or(Violation()).summary));
  // Whatever servers print until they are ready, they print in good runs too.
  const auto begins = std::ranges::find_if(lines_, [](const ToldLine& line) {
    return line.kind == LineKind::kReady ||
           (line.node.has_value() && line.node->is_client() && line.kind != LineKind::kStart);
  });
  const auto first = static_cast<std::size_t>(begins == lines_.end() ? 0 : begins - lines_.begin());

  std::vector<ToldLine> lines = lines_;
  const Lifetime lifetime =
      (violation.has_value() ? FailingOperation(*violation, named.steps) : std::nullopt)
          .value_or(Lifetime{{}, UINT64_MAX});
  const bool has_lifetime = PinLifetime(lifetime, lines);
  bool is_in_lifetime = false;
  std::map<std::string, int> times_seen;                                       // on any node
  std::map<std::pair<NodeId, std::string>, std::vector<std::size_t>> repeats;  // since `first`
  std::map<std::string, int> times_said;  // by a client, with the same data
  for (std::size_t i = 0; i < lines.size(); ++i) {
    ToldLine& line = lines[i];
    if (!line.node.has_value()) continue;
    if (line.step >= lifetime.first && !std::exchange(is_in_lifetime, true)) times_seen.clear();
    if (has_lifetime && is_in_lifetime && line.step <= lifetime.last && !line.node->is_client()) {
      if (!line.is_pinned) line.worth = 0;
      continue;
    }
    const std::string shape = stampede::internal::WithoutData(line.text);
    const int seen = times_seen[line.node->is_client()
                                    ? shape
                                    : shape.substr(std::min(shape.find(' '), shape.size()))]++;
    const bool is_named = std::ranges::count(named.steps, line.step) > 0;
    if (line.node->is_client()) {
      const bool has_value = std::ranges::any_of(
          NumbersIn(line.text), [&](const std::string& number) { return values.contains(number); });
      // Final reads come again and again. Each round says less, but for the last.
      const int again = times_said[line.text]++;
      const bool is_last = i + 2 * std::size_t{nodes.replicas} >= lines.size();
      line.worth += (is_named ? 100 : 0) + (has_value ? 60 : 0) + (is_last ? 70 : 0) -
                    std::min(8 * seen, 50) - (is_last ? 0 : std::min(60 * again, 120));
      continue;
    }
    line.worth += i < first ? -120 : static_cast<int>(10 * i / lines.size());
    if (line.kind != LineKind::kStackFrame) line.worth -= std::min(30 * seen, 120);
    if (std::ranges::count(named.nodes, *line.node) > 0) line.worth += is_named ? 30 : 10;
    if (i >= first) repeats[{*line.node, shape + (is_in_lifetime ? "+" : "")}].push_back(i);
  }
  for (const auto& [what, places] : repeats) {
    if (places.size() < 3 || lines[places[0]].kind == LineKind::kStackFrame) continue;
    lines[places[0]].text += " (and " + std::to_string(places.size() - 1) + " more like it)";
    for (const std::size_t place : std::span(places).subspan(1)) lines[place].worth -= 60;
  }
  // A shrunk run has only the stalls that matter. Of a hundred, none says anything.
  constexpr int kFewStalls = 8;
  const bool has_many_stalls =
      std::ranges::count(lines, LineKind::kRace, &ToldLine::kind) > kFewStalls;
  // A process that fails says why in its last lines, or in its last error before a long shutdown.
  int last_words = violation.has_value() && stampede::internal::IsClaim(*violation) ? 250 : 0;
  bool has_error = last_words == 0;
  for (int i = static_cast<int>(lines.size()), bonus = 100; i-- > 0;) {
    ToldLine& line = lines[static_cast<std::size_t>(i)];
    const bool is_stall = line.kind == LineKind::kRace || line.kind == LineKind::kStall;
    if (is_stall && has_many_stalls) line.worth = std::min(line.worth, 30);
    if (is_stall || !violation.has_value() || line.node != violation->node) continue;
    if (!violation->node.is_client()) line.worth += std::exchange(bonus, std::max(bonus - 15, 0));
    if (line.kind != LineKind::kOutput) continue;
    line.worth = std::max(line.worth, std::exchange(last_words, last_words - 12));
    if (WorthOfOutput(line.text) >= kWorthOfError && !std::exchange(has_error, true))
      line.worth = std::max(line.worth, 260);
  }
  return lines;
}

std::map<NodeId, std::string> LineChooser::Hosts() const {
  std::map<NodeId, std::string> hosts;
  for (const ToldLine& line : lines_) {
    // A server's first such line is "HOST starts". Test drivers start after it.
    if (line.kind == LineKind::kStart && line.node.has_value() && !line.node->is_client())
      hosts.try_emplace(*line.node, line.text.substr(0, line.text.find(' ')));
  }
  return hosts;
}

std::map<NodeId, std::string> LineChooser::Logs() const {
  std::map<NodeId, std::string> logs;
  for (const ToldLine& line : lines_) {
    if (line.node.has_value())
      logs[*line.node] += ShowMilliseconds(line.at) + "  " + line.text + "\n";
  }
  return logs;
}

}  // namespace stampede::report
