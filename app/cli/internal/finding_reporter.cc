#include "stampede/cli/internal/finding_reporter.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/core/process/folders.h"
#include "stampede/hunt/files/files.h"
#include "stampede/hunt/folder/hunt_folder.h"

namespace stampede {

FindingReporter::FindingReporter(const Program& program, const ChosenRuns& chosen,
                                 const ChildOptions& children,
                                 const std::optional<ShrinkLimits>& shrink)
    : program_(program), chosen_(chosen), children_(children) {
  options_.replay_command = [this](std::uint64_t seed) {
    return CommandFor("replay", std::to_string(seed));
  };
  options_.recorded_command = [this](std::uint64_t seed) {
    return program_.Recorded(chosen_.ReplayArguments(seed));
  };
  options_.command_with = [this](const std::string& words) { return program_.Recorded(words); };
  options_.add_commands = [this](FindingReport& report) { AddCommands(report); };
  if (!shrink.has_value()) return;
  ShrinkLimits& limits = options_.shrink.emplace(ShrinkLimitsOf(shrink->time, progress_));
  limits.runs = shrink->runs;
  limits.is_old = shrink->is_old;
  limits.choices = chosen.choices;
}

std::string FindingReporter::CommandFor(const std::string& command, const std::string& seed) const {
  return program_.Typed(command + " " + seed + chosen_.command_options + children_.Arguments());
}

void FindingReporter::AddCommands(FindingReport& report) const {
  const std::string seed = std::to_string(report.outcome.seed);
  if (const auto& limits = options_.shrink; !report.scenario.empty() && !report.shortest) {
    // A file does not say which faults the user has ruled out. But a baseline has kept
    // shrinking away from other bugs, to which the seed alone could lead.
    const std::string more = " --for 10m -o shorter.json";
    if (!limits.has_value() || !limits->is_old) {
      report.shrink_command = CommandFor("shrink", seed + more);
    } else if (!report.scenario_file.empty()) {
      report.shrink_command = program_.Typed("shrink " + ShellWord(report.scenario_file) +
                                             children_.Arguments() + more);
    }
  }
  if (report.scenario.empty()) {
    report.save_command = CommandFor("save", seed);
  } else if (!report.scenario_file.empty()) {
    const std::string file = ShellWord(report.scenario_file) + children_.Arguments();
    report.shrunk_command = program_.Typed("replay " + file);
    report.save_command = program_.Typed("save " + file);
  } else if (const auto& limits = options_.shrink;
             limits.has_value() && !report.provisional && !limits->time && !limits->is_old) {
    const std::string runs =
        limits->runs == ShrinkLimits().runs ? "" : absl::StrCat(" --shrink-runs ", limits->runs);
    report.shrunk_command = CommandFor("replay", seed + " --shrunk" + runs);
    report.save_command = CommandFor("save", seed + runs);
  }
}

absl::StatusOr<FindingReport> FindingReporter::Report(const Finding& finding,
                                                      const std::string& folder) const {
  FindingReportOptions options = options_;
  options.folder = folder;
  options.file_name = kStoryName;
  auto report = ReportFinding(finding, *chosen_.runs, options, children_.runner(),
                              [] { return ListenForInterrupts().load(); });
  ClearProgress();
  if (report.ok()) AddCommands(*report);
  return report;
}

std::string FindingReporter::Show(FindingReport report, bool whole) const {
  const std::string trace = report.mismatch.empty() ? report.trace_file : "";
  if (!report.scenario.empty() && report.shrunk_command.empty()) {
    const auto folder = internal::MakeTemporaryFolder();
    const std::string file = folder.value_or("") + "/story.json";
    if (folder.ok() && WriteFile(file, report.scenario).ok()) report.scenario_file = file;
    AddCommands(report);
  }
  if (whole) return ShowFinding(report, StyleOfOutput());
  return ShowFindingOnScreen(report, StyleOfOutput(),
                             trace.empty() || !report.not_written.empty()
                                 ? "--whole"
                                 : trace.substr(0, trace.rfind("trace.jsonl")) + "txt");
}

std::string ShowOverview(const std::vector<internal::OverviewRow>& rows,
                         const std::string& replay) {
  if (rows.empty()) return "";
  const auto name_of = [](const internal::FailurePlace& place) {
    if (place.role.empty()) return std::string("in no particular step");
    return OneLine("at " + place.role + (place.input.empty() ? "" : ", on " + place.input));
  };
  const auto column = [](std::uint64_t runs, std::size_t size) {
    const std::string count = WithCommas(runs);
    return std::string(size - std::min(size, count.size()), ' ') + count + "  ";
  };
  std::size_t width = 0;
  for (const internal::OverviewRow& row : rows) {
    for (const auto& place : row.places) width = std::max(width, name_of(place).size());
  }
  std::string text = "\nFailing runs, by invariant and kind, and by where they failed:\n";
  for (const internal::OverviewRow& row : rows) {
    absl::StrAppend(&text, column(row.runs, 6), OneLine(row.failure), "\n");
    for (const internal::FailurePlace& place : row.places) {
      std::string name = name_of(place);
      name.resize(width, ' ');
      absl::StrAppend(&text, column(place.runs, 12), name, "  seed ", place.run_seed, "\n");
    }
  }
  if (rows.size() == 1 && rows[0].runs == 1) return text;
  return text +
         "One row may have several bugs, and one bug several rows.\nTo see another run: " + replay +
         "\n";
}

}  // namespace stampede
