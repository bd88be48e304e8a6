#include "stampede/replay/report/svg_picture.h"

#include <algorithm>
#include <cmath>
#include <cstdarg>
#include <cstdio>
#include <map>
#include <numeric>
#include <string_view>
#include <utility>

#include "stampede/core/text/time_text.h"
#include "stampede/replay/report/internal/text_width.h"
#include "stampede/replay/report/markup.h"
#include "stampede/replay/report/named_in_text.h"
#include "stampede/replay/same_finding.h"

namespace stampede::report {
namespace {

// Colours have a contrast of at least 4.5 with the background, in both schemes. They are no CSS
// variables, for which librsvg paints black.
constexpr std::string_view kColours[][3] = {
    {"$ground", "#fff", "#16181d"},     {"$ink", "#1c1f24", "#e6e8ec"},
    {"$faint", "#c9ced6", "#3a404a"},   {"$muted", "#5a6270", "#a2aab8"},
    {"$message", "#35558a", "#8fb0e8"}, {"$bad", "#a3341f", "#ff9a86"},
    {"$shade", "#8a6d1f", "#d9b65a"}};
constexpr const char* kStyle = R"(
.ground{fill:$ground}.lane{stroke:$faint;stroke-width:1}.head{fill:$ink;font-weight:600;text-anchor:middle}
.label{fill:$muted;font-size:10.5px;paint-order:stroke;stroke:$ground;stroke-width:3px;stroke-linejoin:round}
.time{fill:$muted;font-size:10px;text-anchor:end}.note{fill:$ink;font-size:10.5px}
.step{fill:$ink}.timer{fill:$ground;stroke:$ink;stroke-width:1.4}.arrow{stroke:$message;stroke-width:1.2;fill:none}
.tip{fill:$message}.lost{stroke:$bad;stroke-width:1.4;stroke-dasharray:4 3;fill:none}.cross{stroke:$bad;stroke-width:1.8}
.late{stroke-dasharray:7 3}.bad{fill:none;stroke:$bad;stroke-width:2}.badtext{fill:$bad;font-weight:600}
.down{stroke:$bad;stroke-width:5;opacity:.35}.fault{stroke:$shade;stroke-width:5;opacity:.35}.cut{fill:$shade;opacity:.16}
)";

std::string StyleSheet() {
  const auto painted = [](std::size_t scheme) {
    std::string rules = kStyle;
    for (const auto& colour : kColours) {
      for (std::size_t at = 0; (at = rules.find(colour[0], at)) != std::string::npos;)
        rules.replace(at, colour[0].size(), colour[scheme]);
    }
    return rules;
  };
  return "<style>\nsvg{font-size:12px;font-family:ui-sans-serif,system-ui,sans-serif}" +
         painted(1) + "@media(prefers-color-scheme:dark){" + painted(2) + "}\n</style>\n";
}

// The fonts of kStyle, and the distances between their lines.
constexpr internal::Font kTimeFont = {.size = 10};
constexpr internal::Font kNoteFont = {.size = 10.5};  // and of the labels of faults
constexpr internal::Font kViolationFont = {.size = 12, .bold = true};
constexpr double kNoteLine = 14;
constexpr double kViolationLine = 17;

constexpr double kMargin = 8;  // between text and the picture's edge
constexpr double kNoteWidth = 420;

// Attributes that replace kStyle in a preview, because the page forbids other style sheets. The
// colours are mid-tones, with a contrast of at least 3 on both white and dark backgrounds.
constexpr std::pair<std::string_view, std::string_view> kPlainPaint[] = {
    {"lane", R"(stroke="currentColor" stroke-opacity="0.25")"},
    {"head", R"(fill="currentColor" font-size="9" text-anchor="middle")"},
    {"step", R"(fill="currentColor")"},
    {"timer", R"(fill="none" stroke="currentColor")"},
    {"arrow", R"(stroke="#5b7db8" fill="none")"},
    {"arrow late", R"(stroke="#5b7db8" stroke-dasharray="4 2" fill="none")"},
    {"lost", R"(stroke="#c4452d" stroke-dasharray="3 2" fill="none")"},
    {"cross", R"(stroke="#c4452d" stroke-width="1.4")"},
    {"bad", R"(fill="none" stroke="#c4452d" stroke-width="2")"},
    {"down", R"(stroke="#c4452d" stroke-width="5" stroke-opacity="0.4")"},
    {"fault", R"(stroke="#b8913a" stroke-width="5" stroke-opacity="0.4")"},
    {"cut", R"(fill="#b8913a" fill-opacity="0.18")"},
};

std::string Format(const char* format, ...) __attribute__((format(printf, 1, 2)));
std::string Format(const char* format, ...) {
  char text[256];
  va_list arguments;
  va_start(arguments, format);
  std::vsnprintf(text, sizeof(text), format, arguments);
  va_end(arguments);
  return text;
}

class Picture {
 public:
  Picture(const RecordedRun& run, const SvgOptions& options) : run_(run), small_(options.small) {
    rows_ = options.steps;
    if (rows_.empty()) {
      rows_.resize(run.steps.size());
      std::iota(rows_.begin(), rows_.end(), std::uint64_t{1});
    }
    for (std::size_t i = 0; i < rows_.size(); ++i) row_of_[rows_[i]] = i;
    if (run.outcome.violation.has_value()) named_ = NamedIn(*run.outcome.violation, run);
    if (!small_) PlaceText();
  }

  std::string Draw() {
    out_ = Format(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %.0f %.0f\" "
        "width=\"%.0f\" height=\"%.0f\"",
        Width(), Height(), Width(), Height());
    out_ += std::string(small_ ? "" : " role=\"img\"") + ">\n<title>" + EscapedForMarkup(Title()) +
            "</title>\n";
    if (!small_) {
      out_ += StyleSheet();
      Rect("ground", 0, 0, Width(), Height());
    }
    DrawLanes();
    DrawSpans();
    for (const Message& message : run_.messages) DrawMessage(message);
    for (std::size_t row = 0; row < rows_.size(); ++row) DrawStep(row);
    for (const Label& label : labels_) Text(label.paint, label.x, label.y, label.text, label.whole);
    out_ += "</svg>\n";
    return std::move(out_);
  }

 private:
  // A line of text; `y` is its baseline.
  struct Label {
    std::string_view paint;
    double x;
    double y;
    std::string text;
    std::string whole = "";  // the tooltip of a text that was cut
  };

  double Left() const { return left_; }
  double LaneWidth() const { return small_ ? 26 : 112; }
  double RowHeight() const { return small_ ? 4 : 22; }
  double Top() const { return small_ ? 16 : 40; }
  double Width() const {
    return Left() + LaneWidth() * static_cast<double>(run_.nodes() - 1) + right_;
  }
  // Where the lanes end.
  double Bottom() const {
    return Top() + RowHeight() * static_cast<double>(rows_.size()) + (small_ ? 2 : 12);
  }
  double Height() const { return std::max(Bottom(), text_bottom_) + 6; }
  double X(NodeId node) const {
    return Left() + LaneWidth() * static_cast<double>(run_.IndexOf(node));
  }
  double Y(std::size_t row) const { return Top() + RowHeight() * (static_cast<double>(row) + 0.5); }
  // The y of time `at`: the top of the first row whose step is at that time or later.
  double Y(Time at) const {
    const auto row = std::lower_bound(
        rows_.begin(), rows_.end(), at,
        [this](std::uint64_t step, Time time) { return run_.steps[step - 1].at < time; });
    return Top() + RowHeight() * static_cast<double>(row - rows_.begin());
  }

  // The y of a span's start and end. They are equal if it lies between two rows.
  std::pair<double, double> Reach(const Span& span) const {
    return {Y(span.start), span.end.has_value() ? Y(*span.end) : Bottom()};
  }
  static std::string NameOf(const Span& span) {
    return span.kind + (span.amount.empty() ? "" : " " + span.amount);
  }

  // Each kind of text has columns of its own, and the picture grows until they hold it.
  void PlaceText() {
    PlaceTimes();
    const double last_lane = X(run_.NodeAt(run_.nodes() - 1));
    const double notes = std::max(PlaceFaults() + kMargin, last_lane + 22);
    right_ = notes - last_lane + kNoteWidth + kMargin;
    PlaceNotes(notes);
    if (!run_.outcome.violation.has_value()) return;
    double y = std::max(Bottom(), text_bottom_);
    for (std::string& line :
         internal::WrapToWidth(Title(), kViolationFont, Width() - 2 * kMargin)) {
      Place({"badtext", kMargin, y += kViolationLine, std::move(line)});
    }
  }

  void Place(Label label) {
    text_bottom_ = std::max(text_bottom_, label.y + 4);
    labels_.push_back(std::move(label));
  }

  void PlaceTimes() {
    const auto at = [this](std::size_t row) { return run_.steps[rows_[row] - 1].at; };
    // The last time has the most digits.
    const std::string last = rows_.empty() ? "" : ShowMilliseconds(at(rows_.size() - 1));
    const double end = kMargin + std::ceil(internal::TextWidth(last, kTimeFont));
    left_ = end + 24;
    for (std::size_t row = 0; row < rows_.size(); ++row) {
      if (row > 0 && at(row - 1) == at(row)) continue;
      Place({"time", end, Y(row) + 3.5, ShowMilliseconds(at(row))});
    }
  }

  // Names the faults of each node to the right of its lane, one below the other if they begin
  // together. Returns the x at which the rightmost name ends.
  double PlaceFaults() {
    constexpr double kBeside = 11;  // clears the ring around a step
    std::multimap<double, const Span*> by_start;
    for (const Span& span : run_.spans) {
      const auto [from, to] = Reach(span);
      if (span.node.has_value() && from < to) by_start.emplace(from, &span);
    }
    std::vector<double> next_line(run_.nodes());
    double end = 0;
    for (const auto& [from, span] : by_start) {
      const double x = X(*span->node) + kBeside;
      double& y = next_line[run_.IndexOf(*span->node)];
      y = std::max(y, from + 9);
      for (std::string& line :
           internal::WrapToWidth(NameOf(*span), kNoteFont, LaneWidth() - 2 * kBeside)) {
        end = std::max(end, x + internal::TextWidth(line, kNoteFont));
        Place({"label", x, y, std::move(line)});
        y += kNoteLine;
      }
    }
    return std::ceil(end);
  }

  void PlaceNotes(double x) {
    constexpr double kTooltipWidth = 6 * kNoteWidth;  // a message may hold a whole log
    for (std::size_t row = 0; row < rows_.size(); ++row) {
      const std::string& text = run_.steps[rows_[row] - 1].text;
      double y = Y(row) + 3.5;
      // The violation's step is the last, so there is room below it.
      if (row + 1 == rows_.size() && run_.outcome.violation.has_value()) {
        for (std::string& line : internal::WrapToWidth(text, kNoteFont, kNoteWidth)) {
          Place({"note", x, y, std::move(line)});
          y += kNoteLine;
        }
      } else {
        const std::string cut = internal::CutToWidth(text, kNoteFont, kNoteWidth);
        Place({"note", x, y, cut,
               cut == text ? "" : internal::CutToWidth(text, kNoteFont, kTooltipWidth)});
      }
    }
  }

  std::string Title() const {
    if (!run_.outcome.violation.has_value()) return run_.title + ": a run without a violation";
    return stampede::internal::HeadlineOf(*run_.outcome.violation);
  }

  // The attributes that style an element: a class, or inline attributes in a preview.
  std::string Paint(std::string_view name) const {
    if (!small_) return " class=\"" + std::string(name) + "\"";
    for (const auto& [known, attributes] : kPlainPaint) {
      if (known == name) return " " + std::string(attributes);
    }
    return "";
  }
  void Element(const char* type, std::string_view paint, const std::string& place,
               const std::string& title = "") {
    out_ += "<" + std::string(type) + Paint(paint) + place;
    out_ += title.empty()
                ? "/>\n"
                : "><title>" + EscapedForMarkup(title) + "</title></" + std::string(type) + ">\n";
  }
  void Line(std::string_view paint, double x1, double y1, double x2, double y2,
            const std::string& title = "") {
    Element("line", paint,
            Format(" x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\"", x1, y1, x2, y2), title);
  }
  void Rect(std::string_view paint, double x, double y, double width, double height,
            const std::string& title = "") {
    Element("rect", paint,
            Format(" x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\"", x, y, width, height),
            title);
  }
  void Circle(std::string_view paint, double x, double y, double r) {
    Element("circle", paint, Format(" cx=\"%.1f\" cy=\"%.1f\" r=\"%.1f\"", x, y, r));
  }
  void Text(std::string_view paint, double x, double y, const std::string& text,
            const std::string& title = "") {
    out_ +=
        "<text" + Paint(paint) + Format(" x=\"%.1f\" y=\"%.1f\">", x, y) + EscapedForMarkup(text);
    if (!title.empty()) out_ += "<title>" + EscapedForMarkup(title) + "</title>";
    out_ += "</text>\n";
  }

  void DrawLanes() {
    for (std::size_t i = 0; i < run_.nodes(); ++i) {
      const NodeId node = run_.NodeAt(i);
      Line("lane", X(node), Top() - 4, X(node), Bottom());
      Text("head", X(node), small_ ? 10 : 24, run_.NameOf(node));
    }
  }

  void DrawSpans() {
    for (const Span& span : run_.spans) {
      const auto [from, to] = Reach(span);
      if (to <= from) continue;
      const std::string what = NameOf(span);
      if (span.node.has_value()) {
        const double x = X(*span.node);
        Line(span.kind == "down" ? "down" : "fault", x, from, x, to,
             span.node->ToString() + " " + what);
      } else if (span.link.has_value()) {
        const double one = X(span.link->first);
        const double other = X(span.link->second);
        const double a = std::min(one, other);
        const double b = std::max(one, other);
        Rect("cut", a + 3, from, b - a - 6, to - from,
             what + " " + span.link->first.ToString() + "->" + span.link->second.ToString());
      }
    }
  }

  void DrawMessage(const Message& message) {
    const auto sent = row_of_.find(message.sent_in);
    if (sent == row_of_.end()) return;
    const double x1 = X(message.name.from);
    const double y1 = Y(sent->second);
    const double x2 = X(message.name.to);
    const std::string name = ShowName(message.name, run_.vocabulary);
    switch (message.end) {
      case MessageEnd::kReceived: {
        const auto received = row_of_.find(message.received);
        if (received == row_of_.end()) return;
        const bool late = message.delay != Duration() || message.held;
        const double y2 = Y(received->second);
        Line(late ? "arrow late" : "arrow", x1, y1, x2, y2, name + (late ? ", late" : ""));
        if (!small_) DrawTip(x1, y1, x2, y2);
        return;
      }
      case MessageEnd::kUnderWay:
      case MessageEnd::kHeld: return;
      case MessageEnd::kDropped: return DrawLost(x1, y1, x2, name + " is lost");
      case MessageEnd::kCut: return DrawLost(x1, y1, x2, name + " is lost: the link is cut");
      case MessageEnd::kReceiverDown:
        return DrawLost(x1, y1, x2, name + " is lost: the receiver is down");
      case MessageEnd::kConnectionBroken:
        return DrawLost(x1, y1, x2, name + " is lost: the connection broke");
    }
  }

  // The line of a lost message ends partway, with a cross.
  void DrawLost(double x1, double y1, double to, const std::string& title) {
    const double x2 = x1 + (to - x1) * 0.55;
    const double y2 = y1 + RowHeight() * 0.8;
    Line("lost", x1, y1, x2, y2, title);
    const double r = small_ ? 2 : 4;
    Element("path", "cross",
            Format(" d=\"M%.1f %.1fl%.1f %.1fm0 %.1fl%.1f %.1f\"", x2 - r, y2 - r, 2 * r, 2 * r,
                   -2 * r, -2 * r, 2 * r));
  }

  void DrawTip(double x1, double y1, double x2, double y2) {
    const double length = std::max(1.0, std::hypot(x2 - x1, y2 - y1));
    const double dx = (x2 - x1) / length;
    const double dy = (y2 - y1) / length;
    const double x = x2 - dx * 5;
    const double y = y2 - dy * 5;
    Element("path", "tip",
            Format(" d=\"M%.1f %.1fL%.1f %.1fL%.1f %.1fz\"", x, y, x - dx * 7 - dy * 3.2,
                   y - dy * 7 + dx * 3.2, x - dx * 7 + dy * 3.2, y - dy * 7 - dx * 3.2));
  }

  void DrawStep(std::size_t row) {
    const std::uint64_t number = rows_[row];
    const Step& step = run_.steps[number - 1];
    const double x = X(step.node);
    const double y = Y(row);
    const double r = small_ ? 1.6 : 4;
    if (step.input == InputKind::kExpire) {
      Rect("timer", x - r, y - r, 2 * r, 2 * r);
    } else {
      Circle("step", x, y, r);
    }
    if (std::find(named_.steps.begin(), named_.steps.end(), number) != named_.steps.end()) {
      Circle("bad", x, y, small_ ? 4 : 9);
    }
  }

  const RecordedRun& run_;
  const bool small_;
  std::vector<std::uint64_t> rows_;  // steps
  std::map<std::uint64_t, std::size_t> row_of_;
  NamedInText named_;
  // The room beside the outer lanes. A preview has no text there.
  double left_ = 14;
  double right_ = 14;
  std::vector<Label> labels_;
  double text_bottom_ = 0;
  std::string out_;
};

}  // namespace

std::string SvgPicture(const RecordedRun& run, const SvgOptions& options) {
  return Picture(run, options).Draw();
}

}  // namespace stampede::report
