// `stampede bench`: benchmarks. `bench hunting` measures how soon hunts find the planted defects.
#include <algorithm>
#include <array>
#include <filesystem>
#include <iostream>
#include <system_error>
#include <unistd.h>

#include "absl/strings/str_join.h"
#include "stampede/cli/internal/commands.h"
#include "stampede/cli/internal/in_child.h"
#include "stampede/cli/internal/progress.h"
#include "stampede/core/process/run_position.h"
#include "stampede/core/text/node_language.h"
#include "stampede/core/text/suggest.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/findings/without_defect.h"
#include "stampede/hunt/scoreboard/scoreboard.h"
#include "stampede/hunt/scoreboard/scoreboard_comparison.h"
#include "stampede/hunt/scoreboard/scoreboard_file.h"
#include "stampede/hunt/scoreboard/scoreboard_hunts.h"
#include "stampede/replay/process/usable_machine.h"

namespace stampede {
namespace {

// --- Output --------------------------------------------------------------------------------------

using Row = std::vector<std::string>;

std::string ShowValue(const Measured& measured, Measure measure) {
  const std::string least = measured.at_least ? ">=" : "";
  switch (measure) {
    case Measure::kRuns: return least + WithCommas(measured.value);
    case Measure::kEvents: return least + Rounded(static_cast<double>(measured.value));
    case Measure::kProcessorTime: break;
  }
  const double seconds = static_cast<double>(measured.value) / 1e6;
  return least + Decimal(seconds < 10 ? "%.3f" : "%.1f", seconds);
}

std::string ShowQuartiles(const std::optional<Quartiles>& quartiles, Measure measure) {
  if (!quartiles.has_value()) return "-";
  return ShowValue(quartiles->median, measure) + " (" + ShowValue(quartiles->lower, measure) +
         ".." + ShowValue(quartiles->upper, measure) + ")";
}

std::string ShowFoundBy(const DefectSummary& defect) {
  std::string text;
  for (const InvariantCount& count : defect.found_by) {
    text += (text.empty() ? "" : ", ") + count.invariant + " " + std::to_string(count.hunts);
  }
  return text;
}

Row RowOf(const DefectSummary& defect) {
  return {defect.defect,
          std::to_string(defect.found) + " of " + std::to_string(defect.hunts),
          ShowQuartiles(defect.runs, Measure::kRuns),
          ShowQuartiles(defect.events, Measure::kEvents),
          ShowQuartiles(defect.cpu_microseconds, Measure::kProcessorTime),
          ShowFoundBy(defect)};
}

// `number`, with ">=" or "<=" if it is only a bound; `unknown` if not even a bound is known.
std::string ShowKnown(Known known, const std::string& number, const std::string& unknown) {
  switch (known) {
    case Known::kExactly: return number;
    case Known::kAtLeast: return ">=" + number;
    case Known::kAtMost: return "<=" + number;
    case Known::kNothing: break;
  }
  return unknown;
}

std::vector<Row> RowsOf(const ScoreboardComparison& comparison) {
  std::vector<Row> rows;
  for (const DefectComparison& defect : comparison.defects) {
    Row& row = rows.emplace_back(Row{defect.defect});
    for (const Ratio& ratio : defect.ratios) {
      row.push_back(ShowKnown(ratio.known, Decimal("%.2f", ratio.value), "?"));
    }
  }
  return rows;
}

// The rows about the geometric mean: its value, interval, range of ratios and number of defects.
std::vector<Row> MeanRowsOf(const ScoreboardComparison& comparison) {
  Row means = {"geometric mean"};
  Row intervals = {"95% interval"};
  Row spreads = {"smallest..largest ratio"};
  Row counts = {"defects included"};
  const auto range = [](double low, double high) {
    return Decimal("%.2f", low) + ".." + Decimal("%.2f", high);
  };
  for (const auto& mean : comparison.means) {
    if (!mean.has_value()) {
      for (Row* row : {&means, &intervals, &spreads}) row->push_back("-");
      counts.push_back("0");
      continue;
    }
    const std::string number = Decimal("%.3f", mean->mean);
    const auto& interval = mean->interval;
    means.push_back(ShowKnown(mean->known, number, "about " + number));
    intervals.push_back(interval.has_value() ? range(interval->low, interval->high) : "-");
    spreads.push_back(range(mean->smallest, mean->largest));
    counts.push_back(std::to_string(mean->defects));
  }
  return {means, intervals, spreads, counts};
}

enum class LastColumn : std::uint8_t { kNumbers, kText };

// Formats the rows as a table. Text columns (the first, and the last if `last` says so) are aligned
// left, numbers right.
std::string Aligned(const std::vector<Row>& rows, LastColumn last) {
  std::vector<std::size_t> widths;
  for (const Row& row : rows) {
    widths.resize(std::max(widths.size(), row.size()));
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  std::string text;
  for (const Row& row : rows) {
    std::string line = " ";
    for (std::size_t i = 0; i < row.size(); ++i) {
      const std::string space(widths[i] - row[i].size(), ' ');
      const bool left = i == 0 || (i + 1 == row.size() && last == LastColumn::kText);
      line += (i == 0 ? " " : "  ") + (left ? row[i] + space : space + row[i]);
    }
    text += line.substr(0, line.find_last_not_of(' ') + 1) + "\n";
  }
  return text;
}

std::string MarkdownRow(const Row& row) {
  std::string line = "|";
  for (const std::string& cell : row) line += " " + MarkdownText(cell) + " |";
  return line + "\n";
}

std::string CsvTitles(bool compared) {
  constexpr std::array<std::string_view, kMeasures> kColumns = {"runs", "events", "cpu_seconds"};
  std::string text = "defect,hunts,found";
  for (const std::string_view column : kColumns) {
    for (const std::string_view quantile : {"lower_quartile", "median", "upper_quartile"}) {
      text += "," + std::string(column) + "_" + std::string(quantile);
    }
  }
  text += ",found_by";
  for (const std::string_view column : kColumns) {
    if (compared)
      text += "," + std::string(column) + "_ratio," + std::string(column) + "_ratio_known";
  }
  return text + "\n";
}

// The three quartiles as CSV cells, each preceded by a comma.
std::string CsvCells(const std::optional<Quartiles>& quartiles, Measure measure) {
  if (!quartiles.has_value()) return ",,,";
  std::string cells;
  for (const Measured& measured : {quartiles->lower, quartiles->median, quartiles->upper}) {
    cells += ",";
    if (measured.at_least) continue;
    cells += measure == Measure::kProcessorTime
                 ? Decimal("%.6f", static_cast<double>(measured.value) / 1e6)
                 : std::to_string(measured.value);
  }
  return cells;
}

std::string CsvRatios(const ScoreboardComparison& comparison, const std::string& defect) {
  for (const DefectComparison& compared : comparison.defects) {
    if (compared.defect != defect) continue;
    std::string cells;
    for (const Ratio& ratio : compared.ratios) {
      cells += ratio.known == Known::kNothing ? "," : "," + Decimal("%.6f", ratio.value);
      cells += "," + std::string(EnumNames(Known{})[static_cast<std::size_t>(ratio.known)]);
    }
    return cells;
  }
  return ",,,,,,";
}

const Row& Titles() {
  static const auto& titles = *new Row{"defect", "found", "runs", "events", "CPU s", "found by"};
  return titles;
}

std::string SubjectOf(const Scoreboard& board) {
  return board.protocol + ": " + std::to_string(board.repeats) +
         (board.repeats == 1 ? " hunt" : " hunts") + " for each of " +
         std::to_string(board.defects.size()) + " planted defects, seed " +
         std::to_string(board.seed) + ", each until the first violation or " +
         WithCommas(board.cap) + " events" +
         (board.options.empty() ? "" : ", with " + board.options);
}

std::string OriginOf(const Scoreboard& board) {
  return Show(board.machine) + "; " + Show(board.build) + "; stampede " + board.stampede;
}

constexpr std::string_view kMeaning =
    "Median (lower..upper quartile) cost of a hunt until it found the defect.";
constexpr std::string_view kBeyond = ">= means that too many hunts did not find it within the cap.";

// The notes that explain the ratios.
std::vector<std::string> RemarksOn(const ScoreboardComparison& comparison) {
  std::vector<std::string> remarks = {
      "Ratios of medians, now divided by before: below 1, the defect is found sooner.",
      "The interval shows the random variation of the mean, for these defects: the middle 95% of " +
          std::to_string(MeanRatio::kResamples) + " bootstrap resamples of the hunts; it needs " +
          std::to_string(MeanRatio::kLeastHunts) + " hunts of each defect."};
  std::vector<std::string> unknown;
  bool bounds = false;
  for (const DefectComparison& defect : comparison.defects) {
    const Known known = defect.ratios[0].known;
    if (known == Known::kNothing) unknown.push_back(defect.defect);
    bounds |= known == Known::kAtLeast || known == Known::kAtMost;
  }
  if (bounds) {
    remarks.emplace_back(
        "A hunt that did not find the defect counts with its actual cost, at least the cap: with "
        ">= or <=, one median lies beyond the cap, and so the ratio may be larger or smaller than "
        "that.");
  }
  if (!unknown.empty()) {
    remarks.push_back("Medians beyond the cap before and now, so excluded from the mean: " +
                      absl::StrJoin(unknown, ", ") + ".");
  }
  if (!comparison.only_before.empty()) {
    remarks.push_back("Measured only before: " + absl::StrJoin(comparison.only_before, ", ") + ".");
  }
  if (!comparison.only_now.empty()) {
    remarks.push_back("Measured only now: " + absl::StrJoin(comparison.only_now, ", ") + ".");
  }
  for (const std::string& difference : comparison.differences) {
    remarks.push_back("Beware, " + difference + ".");
  }
  return remarks;
}

// A table of the defects, with the machine and build that measured them.
std::string ShowScoreboard(const Scoreboard& scoreboard, const Style& style) {
  std::vector<Row> rows = {Titles()};
  std::vector<std::string> never;
  std::size_t always = 0;
  for (const DefectHunts& defect : scoreboard.defects) {
    const DefectSummary summary = SummaryOf(defect);
    rows.push_back(RowOf(summary));
    if (summary.hunts == 0) continue;
    always += summary.found == summary.hunts ? 1 : 0;
    if (summary.found == 0) never.push_back(summary.defect);
  }
  std::string text = SubjectOf(scoreboard) + "\n" + OriginOf(scoreboard) + "\n\n" +
                     Aligned(rows, LastColumn::kText) + "\n" + std::string(kMeaning) + "\n" +
                     std::string(kBeyond) + "\n" +
                     "Found by every hunt: " + std::to_string(always) + " of " +
                     std::to_string(scoreboard.defects.size()) + " defects.\n";
  if (!never.empty()) {
    text +=
        Colored(style.yellow, "Found by none: " + absl::StrJoin(never, ", ") + ".", style) + "\n";
  }
  if (scoreboard.interrupted) {
    text += Colored(style.yellow, "Interrupted: not all hunts were run.", style) + "\n";
  }
  return text;
}

// A table of the ratios, with notes. `before` is the file name of the earlier scoreboard.
std::string ShowComparison(const ScoreboardComparison& comparison, const std::string& before,
                           const Style& style) {
  std::vector<Row> rows = {{"defect", "runs", "events", "CPU"}};
  for (Row& row : RowsOf(comparison)) rows.push_back(std::move(row));
  rows.push_back({""});
  for (Row& row : MeanRowsOf(comparison)) rows.push_back(std::move(row));
  std::string text = std::string(style.bold) + "Against " + before + std::string(style.plain) +
                     "\n\n" + Aligned(rows, LastColumn::kNumbers) + "\n";
  for (const std::string& remark : RemarksOn(comparison)) text += remark + "\n";
  return text;
}

// The scoreboard and the comparison in Markdown. `comparison` may be null.
std::string ScoreboardToMarkdown(const Scoreboard& scoreboard,
                                 const ScoreboardComparison* comparison,
                                 const std::string& before) {
  std::string text = MarkdownText(SubjectOf(scoreboard)) +
                     ". Measured on: " + MarkdownText(OriginOf(scoreboard)) + ".\n\n" +
                     MarkdownRow(Titles()) + "|---|---|---|---|---|---|\n";
  for (const DefectHunts& defect : scoreboard.defects)
    text += MarkdownRow(RowOf(SummaryOf(defect)));
  text += "\n" + std::string(kMeaning) + " " + std::string(kBeyond) + "\n";
  if (scoreboard.interrupted) text += "Interrupted: not all hunts were run.\n";
  if (comparison == nullptr) return text;
  text += "\nAgainst " + MarkdownText(before) +
          ":\n\n| defect | runs | events | CPU |\n|---|---|---|---|\n";
  for (const Row& row : RowsOf(*comparison)) text += MarkdownRow(row);
  for (const Row& row : MeanRowsOf(*comparison)) text += MarkdownRow(row);
  text += "\n";
  for (const std::string& remark : RemarksOn(*comparison))
    text += "- " + MarkdownText(remark) + "\n";
  return text;
}

// A header line, then one line for each defect. A value beyond the cap is an empty cell.
// `comparison` may be null.
std::string ScoreboardToCsv(const Scoreboard& scoreboard, const ScoreboardComparison* comparison) {
  std::string text = CsvTitles(comparison != nullptr);
  for (const DefectHunts& defect : scoreboard.defects) {
    const DefectSummary summary = SummaryOf(defect);
    text += CsvCell(summary.defect) + "," + std::to_string(summary.hunts) + "," +
            std::to_string(summary.found) + CsvCells(summary.runs, Measure::kRuns) +
            CsvCells(summary.events, Measure::kEvents) +
            CsvCells(summary.cpu_microseconds, Measure::kProcessorTime) + "," +
            CsvCell(ShowFoundBy(summary));
    if (comparison != nullptr) text += CsvRatios(*comparison, defect.defect);
    text += "\n";
  }
  return text;
}

// One line: how many hunts are done, and which defects are being hunted.
std::string ShowScoreboardProgress(const ScoreboardProgress& progress, const ScoreboardPlan& plan,
                                   std::chrono::duration<double> elapsed) {
  std::vector<std::string> names;
  for (const std::uint64_t defect : progress.under_way) names.push_back(plan.defects[defect].name);
  return WithCommas(progress.hunts) + " of " + WithCommas(plan.defects.size() * plan.repeats) +
         " hunts, " + Rounded(static_cast<double>(progress.events)) + " events in " +
         ShowSpan(static_cast<std::int64_t>(elapsed.count() * 1e6)) +
         (names.empty() ? "" : "; now " + absl::StrJoin(names, ", "));
}

// --- Options -------------------------------------------------------------------------------------

constexpr std::string_view kHunting = "hunting";  // the only bench so far

struct BenchOptions {
  explicit BenchOptions(const ProtocolRegistry& protocols) : choices(protocols) {}

  std::string bench;
  ChoiceOptions choices;
  std::vector<std::string> defects;
  ScoreboardPlan plan;  // without the defects
  std::optional<std::uint64_t> jobs;
  ChildOptions children;
  std::string format;
  std::string out;
  std::string against;
};

// Checks early that the file can be written, so that the command does not fail after hours of work.
// Does not open a pipe or a device.
absl::Status CheckWritable(const std::string& path) {
  std::error_code error;
  if (std::filesystem::is_directory(path, error)) {
    return absl::InvalidArgumentError("cannot write " + path + ": it is a directory");
  }
  const bool exists = std::filesystem::exists(path, error);
  if (exists && !std::filesystem::is_regular_file(path, error)) return absl::OkStatus();
  return NewFile().Open(path);
}

absl::StatusOr<std::optional<Scoreboard>> ReadEarlier(const std::string& path) {
  if (path.empty()) return std::nullopt;
  const auto text = ReadFile(path);
  if (!text.ok()) return text.status();
  auto board = ReadScoreboard(*text);
  if (!board.ok()) return board.status();
  return *std::move(board);
}

// The format that the file's extension implies; otherwise `format`, or "json" if that is empty.
std::string_view FormatOf(std::string_view path, std::string_view format) {
  if (path.ends_with(".json")) return "json";
  if (path.ends_with(".csv")) return "csv";
  if (path.ends_with(".md")) return "markdown";
  if (path.ends_with(".txt")) return "text";
  return format.empty() ? "json" : format;
}

// --- The hunts -----------------------------------------------------------------------------------

// The plan and the result of a benchmark. `plan` points into `runs`.
struct Measurement {
  ScoreboardPlan plan;
  std::vector<std::unique_ptr<SeededRuns>> runs;
  Scoreboard board;                   // has no hunts until MakeHunts()
  std::vector<std::string> harmless;  // skipped defects, which violate no invariant
};

// The defects that --defects names; otherwise all but the harmless ones, which go to `harmless`.
absl::StatusOr<std::vector<std::string>> DefectsOf(const ProtocolDriver& protocol,
                                                   const BenchOptions& options,
                                                   std::vector<std::string>& harmless) {
  std::vector<std::string> known;
  std::vector<std::string> chosen;
  for (const DefectInfo& defect : protocol.defects()) {
    known.emplace_back(defect.name);
    // A defect without a description is not assumed to be harmless.
    const bool is_harmless = !defect.what.empty() && defect.invariant.empty();
    (is_harmless ? harmless : chosen).emplace_back(defect.name);
  }
  if (known.empty()) {
    return absl::InvalidArgumentError(
        std::string(protocol.name()) + " has no planted defects, so there is nothing to hunt: " +
        internal::Hint("a protocol declares them in an enum named Defect, see docs/contract.md",
                       "name them in {defects}"));
  }
  if (options.defects.empty()) return chosen;
  harmless.clear();
  chosen.clear();
  for (const std::string& name : Words(options.defects)) {
    if (std::find(known.begin(), known.end(), name) == known.end()) {
      return absl::InvalidArgumentError("--defects: there is no defect '" + name + "'" +
                                        Suggestion(name, known));
    }
    if (std::find(chosen.begin(), chosen.end(), name) == chosen.end()) chosen.push_back(name);
  }
  return chosen;
}

absl::StatusOr<Measurement> PrepareHunts(BenchOptions& options) {
  const auto protocol = options.choices.FindProtocol();
  if (!protocol.ok()) return protocol.status();
  Measurement measurement;
  const auto defects = DefectsOf(**protocol, options, measurement.harmless);
  if (!defects.ok()) return defects.status();
  OptionErrors errors;
  errors.RefuseIf(defects->size() * options.plan.repeats > kMostScoreboardHunts,
                  "--repeats: " + std::to_string(defects->size()) +
                      " defects with that many repeats exceed " + WithCommas(kMostScoreboardHunts) +
                      " hunts");
  errors.RefuseIf(options.plan.cap == 0, "--cap: a cap of 0 events allows no runs");
  errors.Note(options.children.Parse());
  if (!errors.first().ok()) return errors.first();
  ScoreboardPlan& plan = measurement.plan;
  plan = options.plan;
  plan.jobs = static_cast<unsigned>(options.jobs.value_or(UsableCores()));
  plan.in_process = options.children.runner().in_process();
  plan.limits = options.children.limits();
  Scoreboard& board = measurement.board;
  board.protocol = std::string((*protocol)->name());
  board.stampede = StampedeVersion();
  board.build = ThisBuild();
  board.machine = ThisMachine();
  board.seed = plan.seed;
  board.repeats = plan.repeats;
  board.cap = plan.cap;
  for (const std::string& name : *defects) {
    auto chosen = options.choices.OpenWithDefect(name);
    if (!chosen.ok()) return chosen.status();
    if (!chosen->idle.refusal.ok()) return chosen->idle.refusal;
    if (plan.defects.empty()) std::ranges::for_each(chosen->idle.notes, LogInfo);
    const std::string& run_options = chosen->run_options;
    board.options = run_options.empty() ? "" : run_options.substr(1);
    plan.defects.push_back({name, chosen->runs.get()});
    measurement.runs.push_back(std::move(chosen->runs));
  }
  return measurement;
}

// A hunt whose finding does not need its defect has not found that defect.
void DropFindingsOfOtherBugs(const ScoreboardPlan& plan, std::vector<DefectHunts>& defects) {
  const Runner runner = Runner::For(plan.limits, plan.in_process);
  for (std::size_t i = 0; i < defects.size(); ++i) {
    for (HuntSample& hunt : defects[i].hunts) {
      if (!hunt.found()) continue;
      const std::string text = internal::SayIfDefectIsNeedless(*plan.defects[i].runs, hunt.run_seed,
                                                               hunt.invariant, runner);
      if (text.empty()) continue;
      LogError(text);
      hunt.invariant.clear();
    }
  }
}

// Runs the hunts and returns an exit code, or an error if child processes cannot be started.
absl::StatusOr<int> MakeHunts(Measurement& measurement) {
  ProgressLine line;
  std::function<void(const ScoreboardProgress&)> progress;
  if (IsTerminal(STDERR_FILENO)) {
    progress = [&](const ScoreboardProgress& now) {
      line.Update(
          [&](auto elapsed) { return ShowScoreboardProgress(now, measurement.plan, elapsed); });
    };
  }
  constexpr std::chrono::milliseconds kInterval{200};
  auto hunts = MakeScoreboardHunts(measurement.plan, ListenForInterrupts(), progress, kInterval);
  line.Clear();
  if (!hunts.ok()) return hunts.status();
  internal::Evidence evidence{.checked = hunts->defects.size(), .interrupted = hunts->interrupted};
  for (const std::string& what : hunts->nondeterministic) {
    LogError("not deterministic, and does not count: " + what);
    ++evidence.contradictions;
  }
  for (const DefectHunts& defect : hunts->defects) {
    const bool internal =
        std::any_of(defect.hunts.begin(), defect.hunts.end(),
                    [](const HuntSample& hunt) { return hunt.invariant == kInternalErrorName; });
    if (!internal) continue;
    LogError(defect.defect + ": a hunt ended with " + std::string(kInternalErrorName) +
             ", a bug in Stampede or in an invariant");
    ++evidence.contradictions;
  }
  if (!hunts->interrupted) DropFindingsOfOtherBugs(measurement.plan, hunts->defects);
  measurement.board.interrupted = hunts->interrupted;
  measurement.board.defects = std::move(hunts->defects);
  return ExitCodeOf(std::move(evidence));
}

std::string BoardInFormat(std::string_view format, const Scoreboard& board,
                          const ScoreboardComparison* comparison, const std::string& against) {
  if (format == "json") return ScoreboardToJson(board, comparison);
  if (format == "csv") return ScoreboardToCsv(board, comparison);
  if (format == "markdown") return ScoreboardToMarkdown(board, comparison, against);
  return ShowScoreboard(board, Style()) +
         (comparison == nullptr ? "" : "\n" + ShowComparison(*comparison, against, Style()));
}

// Prints the scoreboard and writes it to the -o file. Fails if the file cannot be written.
absl::Status PrintBoard(const Measurement& measurement, const ScoreboardComparison* comparison,
                        const BenchOptions& options) {
  const Scoreboard& board = measurement.board;
  if (options.format.empty() || options.format == "text") {
    const Style style = StyleOfOutput();
    std::cout << ShowScoreboard(board, style);
    if (!measurement.harmless.empty()) {
      std::cout << "Skipped, because they are declared harmless: "
                << absl::StrJoin(measurement.harmless, " ") << ". Use --defects to include them.\n";
    }
    if (comparison != nullptr) {
      std::cout << "\n" << ShowComparison(*comparison, options.against, style);
    }
  } else {
    std::cout << BoardInFormat(options.format, board, comparison, options.against);
  }
  if (options.out.empty()) return absl::OkStatus();
  return WriteFile(options.out, BoardInFormat(FormatOf(options.out, options.format), board,
                                              comparison, options.against));
}

int BenchHunting(BenchOptions& options) {
  auto measurement = PrepareHunts(options);
  if (!measurement.ok()) return RefuseInput(measurement.status());
  const Scoreboard& board = measurement->board;
  const auto earlier = ReadEarlier(options.against);
  if (!earlier.ok()) return RefuseInput(earlier.status(), "--against " + options.against);
  if (earlier->has_value()) {
    // Check that the scoreboards are comparable before spending time on hunts.
    const auto comparison = Compare(**earlier, board);
    if (!comparison.ok()) return RefuseInput(comparison.status(), "--against " + options.against);
  }
  if (!options.out.empty()) {
    if (auto status = CheckWritable(options.out); !status.ok()) return RefuseInput(status, "-o");
  }
  const auto exit_code = MakeHunts(*measurement);
  if (!exit_code.ok()) return ReportFailure(exit_code.status());
  std::optional<ScoreboardComparison> comparison;
  if (earlier->has_value()) comparison = *Compare(**earlier, board);
  const auto status =
      PrintBoard(*measurement, comparison.has_value() ? &*comparison : nullptr, options);
  return status.ok() ? *exit_code : ExitCodeOf({.parts = {RefuseInput(status), *exit_code}});
}

int Bench(BenchOptions& options) {
  if (options.bench == kHunting) return BenchHunting(options);
  if (options.bench.empty()) {
    std::cout
        << "  " << kHunting
        << "   how soon hunts find each planted defect of a protocol: runs, events, CPU time\n";
    return kDone;
  }
  return RefuseInput(absl::InvalidArgumentError("there is no bench '" + options.bench + "'" +
                                                Suggestion(options.bench, std::array{kHunting})));
}

}  // namespace

CommandWork BenchCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<BenchOptions>(context.protocols);
  const Program& program = context.program;
  command
      .Add("bench", options->bench,
           "What to measure: hunting. Without it, the command lists what can be measured")
      .Offers({std::string(kHunting)});
  options->choices.AddWithoutDefect(
      command, program, "protocol,--protocol",
      "The protocol; `" + program.Typed("list protocols") + "` lists them");
  command.Group("Options");
  command
      .Add("--defects", options->defects,
           "Hunt these planted defects, such as a,b, see `" + program.Typed("list defects") +
               "`. Default: all but the harmless ones")
      .OffersByProtocol(DefectNames(context.protocols));
  command
      .Add("--repeats", options->plan.repeats,
           "Number of hunts per defect, each with its own hunt seed")
      .Between(1, 1'000);
  command.Add(
      "--cap", options->plan.cap,
      "After N events, a hunt starts no more runs and counts as not having found the defect");
  command
      .Add("--seed", options->plan.seed,
           "A number or commit hash from which the hunt seeds are derived. Every defect gets the "
           "same seeds, so adding a defect changes no results")
      .AcceptsCommitHash();
  command
      .Add("--jobs", options->jobs,
           "Number of parallel hunts, one process each. Default: one per core")
      .Between(1, 256);
  command.Add("--format", options->format, "How to print the result. Default: text")
      .OneOf({"text", "json", "csv", "markdown"});
  command
      .Add("-o,--out", options->out,
           "Also write the result to this file. The extension .json, .csv, .md or .txt sets the "
           "format; default: that of --format, or JSON. --against reads JSON")
      .IsOutputFile(options->out);
  command.Add("--against", options->against, "Compare with the scoreboard in this JSON file");
  options->children.AddTo(command);
  command.Usual({"--defects", "--repeats", "--cap", "--jobs", "--format", "--out", "--against"});
  command.AddExample("hunting -o before.json", "Measure, and save the result");
  command.AddExample("hunting --against before.json", "Has a change made hunts better?");
  return {.run = [options] { return Bench(*options); }};
}

}  // namespace stampede
