// `stampede report`: writes one run, two runs or a hunt as a page, or a run for another viewer.
#include <algorithm>
#include <filesystem>
#include <iostream>

#include "absl/strings/ascii.h"
#include "stampede/cli/internal/inputs.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/findings/finding_page.h"
#include "stampede/hunt/findings/history_page.h"
#include "stampede/hunt/folder/hunt_page.h"
#include "stampede/hunt/folder/hunt_records.h"
#include "stampede/hunt/folder/merge.h"
#include "stampede/hunt/internal/evidence.h"
#include "stampede/replay/compression.h"
#include "stampede/replay/report/causal_past.h"
#include "stampede/replay/report/other_formats.h"
#include "stampede/replay/report/page.h"
#include "stampede/replay/report/report_of_run.h"
#include "stampede/replay/report/svg_picture.h"

namespace stampede {
namespace {

namespace fs = std::filesystem;

// The most steps in a picture. Nobody would read a larger one.
constexpr std::uint64_t kMostInPicture = 2'000;

// Mermaid's default maxTextSize. Code hosts keep it and show an error for a longer diagram.
constexpr std::ptrdiff_t kMostForMermaid = 50'000;

void WarnIfTooLongForMermaid(const std::string& diagram) {
  const auto characters = std::count_if(diagram.begin(), diagram.end(),
                                        [](char byte) { return (byte & 0xC0) != 0x80; });
  if (characters <= kMostForMermaid) return;
  LogInfo("warning: the diagram has " + WithCommas(static_cast<std::uint64_t>(characters)) +
          " characters, and Mermaid draws at most " + WithCommas(kMostForMermaid) +
          " unless maxTextSize is raised: shrink the run first, or use --why or --format svg");
}

bool IsFolder(const std::string& path) {
  std::error_code error;
  return fs::is_directory(path, error);
}

absl::Status TooManySteps(const std::string& format, bool why) {
  return absl::InvalidArgumentError("--format " + format + ": more than " +
                                    std::to_string(kMostInPicture) +
                                    " steps do not fit into a picture: shrink the run first" +
                                    (why ? "" : ", or show only --why"));
}

struct ReportOptions : RunsOptions {
  using RunsOptions::RunsOptions;

  bool is_hunt() const { return records.empty() && runs.size() == 1 && IsFolder(runs.front()); }
  bool is_picture() const { return format == "svg" || format == "mermaid"; }

  std::string out;  // "-": standard output
  std::string format;
  bool why = false;
  bool without_defect = false;
};

std::string FormatOfEnding(const std::string& file) {
  const std::string ending =
      absl::AsciiStrToLower(fs::path(WithoutCompression(file)).extension().string());
  if (ending == ".svg") return "svg";
  if (ending == ".mmd" || ending == ".mermaid") return "mermaid";
  return ending == ".json" ? "perfetto" : "html";
}

absl::Status CheckReportOptions(ReportOptions& options) {
  options.GatherRecords();
  const std::vector<std::string>& runs = options.runs;
  for (const char* ending : {".png", ".jpg", ".jpeg", ".gif", ".pdf"}) {
    if (options.format.empty() && options.out.ends_with(ending)) {
      return absl::InvalidArgumentError("--out: there is no format " + std::string(ending) +
                                        "; use .svg for a diagram or .html for a report");
    }
  }
  if (options.format.empty()) options.format = FormatOfEnding(options.out);
  const bool html = options.format == "html";
  const bool two = runs.size() == 2;
  if (options.out.empty()) options.out = html ? "report.html" : "-";
  OptionErrors errors;
  errors.Note(options.children.Parse());
  errors.Note(CheckInputs(runs));
  errors.RefuseIf(runs.size() > 2,
                  "an HTML report shows one or two runs, not " + std::to_string(runs.size()));
  errors.RefuseIf(
      !html && (two || options.without_defect),
      "--format " + options.format + ": only an HTML report shows two runs side by side");
  errors.RefuseIf(options.without_defect && two,
                  "--without-defect: the report already shows two runs");
  errors.RefuseIf(
      options.why && !options.is_picture(),
      "--why: only for --format svg and mermaid; the HTML report has a control for this");
  errors.RefuseIf(options.is_hunt() && (!html || options.without_defect),
                  runs.front() + " is a directory: a hunt can only be shown as HTML");
  for (const std::string& run : runs) {
    errors.RefuseIf(two && IsFolder(run),
                    run + " is a directory: only runs are shown side by side");
  }
  if (!options.is_hunt()) options.chosen = errors.Take(options.choices.OpenForSeeds(runs));
  return errors.first();
}

// Makes `run` and records it for the report.
absl::StatusOr<report::ReportedRun> Report(const NamedRun& run, const ReportOptions& options) {
  auto made = report::ReportOfSource(
      *run.source, options.is_picture() && !options.why ? kMostInPicture : report::kAnySteps);
  if (!made.ok()) return made;
  made->run.label = options.without_defect ? "with the defect" : run.name;
  const auto add = [&](const char* what, const std::string& command) {
    made->run.commands.push_back(
        {what, options.context.program.Recorded(command + " " + run.words +
                                                options.children.Arguments())});
  };
  const bool is_piped = run.name == "-";
  add(is_piped ? "Replay it, with the same standard input" : "Replay it",
      made->is_outdated ? "replay --tolerant" : "replay");
  // The debugger reads its commands from standard input.
  if (!is_piped) add("Step through it", "debug");
  if (!run.is_shrunk && made->run.outcome.violation.has_value()) add("Shrink it", "shrink");
  return made;
}

absl::StatusOr<scenario::Scenario> RecordedScenario(const internal::RunSource& source) {
  scenario::Scenario recorded;
  RunOutputs outputs;
  outputs.scenario = &recorded;
  const auto made = source.MakeWhole(outputs);
  if (!made.ok()) return made.status();
  return recorded;
}

// Gives the operations and faults of `run` to the protocol without its planted defect. No file or
// seed names the resulting run, so this shows its recorded scenario, which the command includes.
absl::StatusOr<report::ReportedRun> ReportWithoutDefect(const NamedRun& run,
                                                        const ReportOptions& options) {
  const ProtocolDriver& protocol = run.source->protocol();
  const scenario::Scenario* written = run.source->scenario();
  const bool is_written = written != nullptr && !written->defect.empty();
  absl::StatusOr<scenario::Scenario> with = is_written ? *written : RecordedScenario(*run.source);
  if (!with.ok()) return with.status();
  if (with->defect.empty() || with->defect == "none")
    return absl::InvalidArgumentError("--without-defect: this run has no planted defect");
  // Correct code sends other messages than those that the recording names.
  if (!is_written) with->flexible.emplace();
  const auto without = RecordedScenario(
      *internal::SourceOfScenario(protocol, *std::move(with), /*without_defect=*/true));
  if (!without.ok()) return without.status();
  const std::string text = WriteScenario(*without, protocol.vocabulary(), "");
  auto made = report::ReportOfScenario(protocol, text);
  if (!made.ok()) return made;
  made->run.label = "without the defect";
  made->run.commands.push_back(
      {"Replay it", options.context.program.Recorded("replay -" + options.children.Arguments()) +
                        " <<'END'\n" + text + "END"});
  return made;
}

absl::StatusOr<std::string> ReportInFormat(std::vector<report::ReportedRun> made,
                                           const ReportOptions& options) {
  report::RecordedRun& first = made.front().run;
  if (options.format == "perfetto") return report::PerfettoTrace(first);
  if (options.format == "shiviz") return report::ShivizLog(first);
  if (options.format != "html") {
    std::vector<std::uint64_t> steps;
    if (options.why) steps = report::CausalPast(first);
    if (steps.size() > kMostInPicture) return TooManySteps(options.format, options.why);
    if (options.format == "svg") return report::SvgPicture(first, {.steps = steps});
    std::string diagram = report::MermaidDiagram(first, steps);
    WarnIfTooLongForMermaid(diagram);
    return diagram;
  }
  report::PageContents contents;
  contents.title = TitleOf(first);
  contents.history = HistoryOfRun(made.front());
  for (report::ReportedRun& one : made) contents.runs.push_back(std::move(one.run));
  return report::WritePage(contents);
}

// Writes `text` to --out and returns an exit code.
int WriteReport(const std::string& text, const ReportOptions& options) {
  if (options.out == "-") {
    std::cout << text;
    return kDone;
  }
  const auto status = WriteFile(options.out, text);
  if (!status.ok()) return RefuseInput(status);
  LogInfo("wrote " + options.out + ", " + WithCommas(text.size() / 1024) + " KiB");
  return kDone;
}

int ReportRuns(const ReportOptions& options) {
  std::vector<NamedRun> runs;
  for (const std::string& name : options.runs) {
    auto run = options.Read(name);
    if (!run.ok()) return RefuseInput(run.status(), name);
    runs.push_back(*std::move(run));
  }
  const auto report = [&] {
    std::vector<report::ReportedRun> made;
    for (std::size_t i = 0; i < runs.size() + (options.without_defect ? 1 : 0); ++i) {
      const NamedRun& run = runs[i % runs.size()];
      auto one = i < runs.size() ? Report(run, options) : ReportWithoutDefect(run, options);
      if (absl::IsOutOfRange(one.status())) one = TooManySteps(options.format, options.why);
      if (!one.ok()) return RefuseInput(one.status(), run.name);
      if (!one->remark.empty()) LogInfo(run.name + ": " + one->remark);
      made.push_back(*std::move(one));
    }
    // Scripts rely on this exit code to notice that a trace is out of date.
    const bool differs = std::ranges::any_of(made, [](const auto& one) { return one.is_outdated; });
    const auto text = ReportInFormat(std::move(made), options);
    if (!text.ok()) return RefuseInput(text.status());
    return ExitCodeOf({.refused = differs ? 1U : 0U, .parts = {WriteReport(*text, options)}});
  };
  // One child makes both runs.
  const bool second_has_limits = runs.back().source->check().limits.has_value();
  return (second_has_limits ? runs.back() : runs.front()).children.Call(report);
}

int ReportHunt(const ReportOptions& options) {
  const ProtocolRegistry& protocols = options.context.protocols;
  const auto folders = FindHunts(options.runs);
  if (!folders.ok()) return RefuseInput(folders.status());
  auto merged = ReadHunts(options.runs, protocols, options.context.program);
  if (!merged.ok()) return RefuseInput(merged.status());
  const bool has_outline = internal::CompleteSummary(*merged, protocols).ok();
  const std::string title =
      "Hunt of " + (has_outline ? merged->outline().title : merged->hunt.protocol);
  const std::string folder = options.out == "-" ? "" : fs::path(options.out).parent_path().string();
  const std::string text = HuntPage(
      *merged, folders->size() == 1 ? ReadProgress(folders->front()) : std::vector<HuntState>(),
      title, folder, internal::VerdictOn(*merged));
  return ExitCodeOf({.refused = merged->damaged.size(), .parts = {WriteReport(text, options)}});
}

}  // namespace

CommandWork ReportCommand(Subcommand& command, const CommandContext& context) {
  const auto options = std::make_shared<ReportOptions>(context);
  options->AddRuns(command,
                   "A run seed, a trace or a scenario, compressed (.gz, .zst) or not; or two, to "
                   "be shown side by side; or the directory of a hunt or of its shards; or the "
                   "record directories of a cluster. - is standard input");
  command
      .Add("-o,--out", options->out,
           "The file to write; - is standard output. The extension .html, .svg, .mmd or .json "
           "chooses the format. Default: report.html; other formats are printed")
      .IsOutput();
  command
      .Add("--format", options->format,
           "html: a self-contained page; svg: the diagram alone; mermaid: a sequence diagram; "
           "perfetto: for Perfetto and chrome://tracing; shiviz: for ShiViz")
      .OneOf({"html", "svg", "mermaid", "perfetto", "shiviz"});
  command.AddFlag("--why", options->why,
                  "For svg and mermaid: only the steps that led to the violation");
  command.AddFlag("--without-defect", options->without_defect,
                  "Also show the run without its planted defect, side by side");
  options->AddShrunk(command);
  options->children.AddTo(command);
  command.Usual({"--out", "--why", "--without-defect"});
  command.AddExample("finding.json -o finding.html", "A page to step through in a browser");
  command.AddExample("finding.json --why -o finding.svg",
                     "A picture of the steps that led to the violation");
  return {
      .run = [options] { return options->is_hunt() ? ReportHunt(*options) : ReportRuns(*options); },
      .check = [options] { return CheckReportOptions(*options); },
      .chosen = &options->chosen};
}

}  // namespace stampede
