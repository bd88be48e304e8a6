// Prints a timeline as a table, and counts what it leaves out.
#include <algorithm>
#include <iterator>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_split.h"
#include "stampede/core/text/message_text.h"
#include "stampede/replay/report/internal/timeline.h"

namespace stampede::report {
namespace {

constexpr std::size_t kTableWidth = 98;  // a finding indents it by two
constexpr std::size_t kMinColumn = 24;

// Adds "12 steps" to `counts`, unless there are none.
void AddCount(std::uint64_t count, const char* one, const char* many,
              std::vector<std::string>& counts) {
  if (count > 0)
    counts.push_back(stampede::internal::WithCommas(count) + " " + (count == 1 ? one : many));
}

std::size_t LettersIn(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count_if(
      text, [](char byte) { return (static_cast<unsigned char>(byte) & 0xC0) != 0x80; }));
}

void PadTo(std::size_t column, std::string& line) {
  line.append(column - std::min(column, LettersIn(line)), ' ');
}

// Joins `items`. It breaks lines between them, and indents all but the first.
std::vector<std::string> Wrapped(const std::vector<std::string>& items, std::size_t width) {
  std::vector<std::string> lines;
  for (const std::string& item : items) {
    const std::string text = EscapeControls(item);
    if (lines.empty()) {
      lines.push_back(text);
    } else if (LettersIn(lines.back()) + 1 + LettersIn(text) > width) {
      lines.push_back("  " + text);
    } else {
      lines.back() += " " + text;
    }
  }
  return lines;
}

// As Wrapped() with commas. An item that is wider than a line is broken at its own commas, and
// then at spaces.
std::vector<std::string> WrappedState(const std::vector<std::string>& items, const char* label,
                                      std::size_t width) {
  std::vector<std::string> pieces;
  for (const std::string& item : items)
    pieces.push_back(item + (&item == &items.back() ? "" : ","));
  if (!pieces.empty()) pieces[0].insert(0, label);
  for (const absl::string_view separator : {", ", " "}) {
    for (const std::string& piece : std::exchange(pieces, {})) {
      std::vector<std::string> parts = {piece};
      if (LettersIn(piece) + 2 > width) parts = absl::StrSplit(piece, separator);
      for (const std::string& part : parts)
        pieces.push_back(part + (separator == ", " && &part != &parts.back() ? "," : ""));
    }
  }
  return Wrapped(pieces, width);
}

// Keeps what a step sends in one line, unless that takes another.
std::vector<std::string> WrappedEvent(const std::string& event, std::size_t width) {
  std::vector<std::string> lines = Wrapped(absl::StrSplit(event, ' '), width);
  const std::size_t arrow = event.rfind(" -> ");
  if (lines.size() < 2 || arrow == std::string::npos || LettersIn(event.substr(arrow)) >= width)
    return lines;
  std::vector<std::string> words = absl::StrSplit(event.substr(0, arrow), ' ');
  words.push_back(event.substr(arrow + 1));
  std::vector<std::string> whole = Wrapped(words, width);
  return whole.size() <= lines.size() ? whole : lines;
}

class Table {
 public:
  Table(const std::vector<Row>& rows, bool whole) : whole_(whole) {
    std::size_t widest = 0;  // of the events that have a state beside them
    for (const Row& row : rows) {
      node_width_ = std::max(node_width_, LettersIn(row.node));
      if (!CellsOf(row).state.empty() || !CellsOf(row).unchanged.empty())
        widest = std::max({widest, LettersIn(CellsOf(row).event), sizeof("event") - 1});
    }
    const bool has_state = widest > 0;
    step_width_ = std::max<std::size_t>(4, std::to_string(rows.back().step).size());
    // In an exact schedule only the order matters.
    if (whole || rows.back().at >= Time() + Milliseconds(10))
      time_width_ = TimeOf(rows.back()).size() + 1;
    std::string head = Head(' ', "step", "ms", "node");
    event_column_ = head.size();
    event_width_ = BestEventWidth(rows, widest);
    head += "event";
    if (has_state) PadTo(state_column(), head);
    lines_.push_back({head + (has_state ? "state" : "")});
    for (const Row& row : rows) Add(row);
  }

  std::vector<TableLine> Take() && { return std::move(lines_); }

 private:
  const Cells& CellsOf(const Row& row) const { return whole_ ? row.whole : row.brief; }
  std::size_t state_column() const { return event_column_ + event_width_ + 2; }
  std::string TimeOf(const Row& row) const {
    return absl::StrFormat("%.*f", whole_ ? 3 : 1,
                           static_cast<double>(row.at.microseconds()) / 1e3);
  }

  std::string Head(char mark, const std::string& step, const std::string& time,
                   const std::string& node) const {
    std::string head = absl::StrFormat("%c %*s", mark, static_cast<int>(step_width_), step);
    if (time_width_ > 0) absl::StrAppendFormat(&head, " %*s", static_cast<int>(time_width_), time);
    const std::size_t end = head.size() + node_width_ + 2;
    head += " " + EscapeControls(node);
    PadTo(end, head);
    return head;
  }

  std::size_t room() const {
    return std::max(kTableWidth - std::min(event_column_, kTableWidth), 3 * kMinColumn);
  }

  // The lines of the event column and of the state column.
  std::pair<std::vector<std::string>, std::vector<std::string>> Columns(
      const Row& row, std::size_t event_width) const {
    const Cells& cells = CellsOf(row);
    const std::size_t width = room() - event_width - 2;
    std::vector<std::string> state = WrappedState(cells.state, "", width);
    for (std::string& line : WrappedState(cells.unchanged, "unchanged: ", width))
      state.push_back(std::move(line));
    // What a program has printed stays in one line, so that grep finds it.
    if (state.empty() && (whole_ || row.kind == RowKind::kOutput))
      return {{EscapeControls(cells.event)}, {}};
    return {WrappedEvent(cells.event, state.empty() ? room() : event_width), state};
  }

  // The width that needs the fewest lines. A sample of the rows decides.
  std::size_t BestEventWidth(const std::vector<Row>& rows, std::size_t widest) const {
    constexpr std::size_t kMaxSamples = 100;
    std::pair best(SIZE_MAX, std::size_t{0});
    for (std::size_t width = std::min(widest, kMinColumn);
         width <= std::min(widest, room() - kMinColumn); ++width) {
      std::size_t cost = 0;
      for (std::size_t i = 0; i < rows.size(); i += 1 + rows.size() / kMaxSamples) {
        const auto [events, state] = Columns(rows[i], width);
        cost += std::max(events.size(), state.size());
        // A word is never broken. If it is too long, the terminal gives it another line.
        for (const std::string& line : state) cost += width + 2 + LettersIn(line) > room() ? 2U : 0;
      }
      if (cost <= best.first) best = {cost, width};
    }
    return best.second;
  }

  void Add(const Row& row) {
    const Cells& cells = CellsOf(row);
    if (row.kind == RowKind::kGap)
      return lines_.push_back({Head(' ', "...", "", "") + EscapeControls(cells.event), true});
    const bool is_between = row.kind == RowKind::kFault || row.kind == RowKind::kNote;
    const char mark = row.is_violation ? 'x' : row.faults > 0 ? '!' : ' ';
    const auto [events, state] = Columns(row, event_width_);
    for (std::size_t i = 0; i < std::max(events.size(), state.size()); ++i) {
      std::string line =
          i > 0 ? std::string(event_column_, ' ')
                : Head(mark, is_between ? "" : std::to_string(row.step), TimeOf(row), row.node);
      if (i < events.size()) line += events[i];
      if (i < state.size()) {
        line += "  ";
        PadTo(state_column(), line);
        line += state[i];
      }
      lines_.push_back({std::move(line)});
    }
    for (const std::string& text : cells.log)
      lines_.push_back({std::string(event_column_, ' ') + "| " + EscapeControls(text), true});
  }

  const bool whole_;
  std::size_t step_width_ = 0;
  std::size_t time_width_ = 0;
  std::size_t node_width_ = 4;
  std::size_t event_width_ = 0;
  std::size_t event_column_ = 0;
  std::vector<TableLine> lines_;
};

}  // namespace

std::vector<Row> BriefRows(const Timeline& timeline) {
  std::vector<Row> rows;
  std::ranges::copy_if(timeline.rows, std::back_inserter(rows),
                       [](const Row& row) { return row.omitted == Omitted::kNo; });
  return rows;
}

std::string CountOmitted(const Timeline& timeline) {
  std::map<Omitted, std::uint64_t> steps;
  std::uint64_t lines = 0;
  std::uint64_t faults = 0;
  for (const Row& row : timeline.rows) {
    if (row.omitted == Omitted::kMerged ||
        (row.omitted == Omitted::kNo && row.kind != RowKind::kGap))
      continue;
    steps[row.omitted] += row.steps;
    lines += row.kind == RowKind::kOutput ? 1 : 0;
    faults += row.faults;
  }
  std::vector<std::string> counts;
  AddCount(steps[Omitted::kRoutine], "boot or sync", "boots and syncs", counts);
  AddCount(steps[Omitted::kNo] + steps[Omitted::kLowRank], "other step", "other steps", counts);
  AddCount(lines, "line of output", "lines of output", counts);
  AddCount(faults, "fault", "faults", counts);
  return counts.empty() ? "" : "Not shown: " + stampede::internal::ListOf(counts, ", ") + ".";
}

std::vector<TableLine> ShowTimeline(const Timeline& timeline, bool whole, std::string_view rest) {
  using stampede::internal::WithCommas;
  const std::vector<Row> brief = whole ? std::vector<Row>() : BriefRows(timeline);
  const std::vector<Row>& rows = whole ? timeline.rows : brief;
  std::vector<TableLine> lines;
  if (!rows.empty()) lines = Table(rows, whole).Take();
  for (const std::string& note : timeline.notes) lines.push_back({EscapeControls(note)});
  if (timeline.opaque_steps > 0) {
    lines.push_back({"The run has " + WithCommas(timeline.opaque_steps) +
                         (timeline.opaque_steps == 1 ? " step" : " steps") +
                         ", which `replay --log debug` lists.",
                     true});
  } else if (whole) {
    std::uint64_t all = 0;
    std::uint64_t shown = 0;
    for (const Row& row : rows) {
      all += row.steps;
      shown += row.kind == RowKind::kGap ? 0 : row.steps;
    }
    lines.push_back(
        {absl::StrCat("Shown: ", WithCommas(shown), " of ", WithCommas(all), " steps."), true});
  }
  if (whole) return lines;
  const std::string omitted = CountOmitted(timeline);
  lines.push_back(
      {absl::StrCat(omitted, omitted.empty() ? "" : " ", EscapeControls(rest),
                    omitted.empty() ? " has all fields." : " has them, and all fields."),
       true});
  return lines;
}

std::string EscapeControls(std::string_view text) {
  std::string escaped;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto byte = static_cast<unsigned char>(text[i]);
    const unsigned next = i + 1 < text.size() ? static_cast<unsigned char>(text[i + 1]) : 0;
    if (byte == 0xC2 && next >= 0x80 && next <= 0x9F) {  // the C1 controls, in UTF-8
      absl::StrAppendFormat(&escaped, "\\u%04x", next);
      ++i;
    } else if (byte == '\n' || byte == '\t') {
      escaped += byte == '\n' ? "\\n" : " ";
    } else if (byte < ' ' || byte == 0x7F) {
      absl::StrAppendFormat(&escaped, "\\x%02x", byte);
    } else {
      escaped += text[i];
    }
  }
  return escaped;
}

}  // namespace stampede::report
