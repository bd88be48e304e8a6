// The text that `stampede check` prints: verdicts, their reasons, and questions for the user.
#include <algorithm>

#include "absl/strings/str_join.h"
#include "stampede/cli/internal/check/check_options.h"
#include "stampede/cli/internal/check/isolation_report.h"
#include "stampede/cli/internal/inputs.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/text/message_text.h"
#include "stampede/core/text/number_text.h"
#include "stampede/core/text/plain_text.h"
#include "stampede/histories/history_check.h"
#include "stampede/histories/history_text.h"
#include "stampede/histories/read/elements.h"

namespace stampede {
namespace {

using linearizability::HitLimit;
using linearizability::Verdict;

constexpr std::size_t kMostStates = 8;    // states shown for a key in text output
constexpr std::size_t kMostAnswers = 12;  // conflicting answers shown in text output
constexpr std::size_t kMostKeys = 20;     // keys shown in text output
constexpr std::size_t kMostValue = 200;   // characters of a value shown in text output

std::string Shortened(std::string_view text, std::size_t most) {
  return internal::WithoutControls(internal::Clipped(text, most));
}

std::string ShowPlace(const SourceLine& line, const CheckReport& report) {
  return std::string(PlaceWord(report.counts_elements)) + " " + std::to_string(line.number);
}

std::string ShowLine(const SourceLine& line, const CheckReport& report) {
  return ShowPlace(line, report) + ": " + line.text + "\n";
}

std::string ShowStates(const linearizability::FinalStates& finals) {
  std::string shown;
  for (std::size_t i = 0; i < finals.states.size() && i < kMostStates; ++i) {
    shown += (i == 0 ? "" : " or ") + Shortened(finals.states[i], kMostValue);
  }
  if (finals.states.size() > kMostStates) {
    shown += " or " + std::to_string(finals.states.size() - kMostStates) + " others";
  }
  if (!finals.complete) shown += finals.states.empty() ? "not known" : ", perhaps others";
  return shown;
}

std::string ShowKeys(const CheckReport& report) {
  std::string shown;
  for (std::size_t i = 0; i < report.keys.size() && i < kMostKeys; ++i) {
    const KeyReport& key = report.keys[i];
    shown += "    " + (key.key.empty() ? "the object" : "key " + Shortened(key.key, 40)) + ": " +
             ShowStates(key.finals) + "\n";
  }
  if (report.keys.size() > kMostKeys) {
    shown += "    and " + std::to_string(report.keys.size() - kMostKeys) + " more keys\n";
  }
  return shown;
}

// The answers that the failing one contradicts.
std::string ShowConflict(const CheckReport& report) {
  std::vector<std::string> others;
  for (const SourceLine& line : report.conflict) {
    if (line.number != report.answered.number) others.push_back(std::to_string(line.number));
  }
  if (others.empty()) return "";
  return "  it contradicts " + std::string(PlaceWord(report.counts_elements)) +
         (others.size() == 1 ? " " : "s ") + internal::ListOf(others, " and ", kMostAnswers) + "\n";
}

std::string ShowWarnings(const CheckReport& report) {
  std::string shown;
  for (const std::string& warning : report.warnings) shown += "  " + warning + "\n";
  return shown;
}

std::string ShowViolation(const CheckReport& report, bool brief) {
  const std::optional<Explanation>& explanation = report.explanation;
  std::string shown = "  no order explains " + ShowPlace(report.answered, report) + ": " +
                      (explanation.has_value() ? internal::WithoutControls(explanation->headline)
                                               : report.answered.text) +
                      "\n" + ShowConflict(report);
  if (!report.key.empty()) shown += "  key: " + Shortened(report.key, 40) + "\n";
  if (!report.finding.exact) shown += "  an earlier violation is possible: it was not ruled out\n";
  shown += ShowWarnings(report);
  return brief || !explanation.has_value()
             ? shown
             : shown + DrawOperations(*explanation, std::string(PlaceWord(report.counts_elements)));
}

// Which limit ended the check, where, and what to try.
std::string ShowReached(const CheckReport& report, const CheckSettings& settings) {
  const ReachedReport& reached = report.reached;
  if (reached.has_own_reason) return "";
  std::string shown = "  undecided: ";
  const bool linearizable = report.level == consistency::Level::kLinearizable;
  switch (reached.limit) {
    case HitLimit::kConfigurations:
      shown += "the search tried " + WithCommas(reached.configurations) +
               " configurations; try --max-configurations " +
               std::to_string(settings.limits.configurations * 10);
      break;
    case HitLimit::kMemory: {
      const std::uint64_t megabytes = std::max<std::uint64_t>(settings.limits.bytes >> 20, 64);
      shown += "the search needs more memory than --memory allows; try --memory " +
               std::to_string(megabytes * 4) + "MiB";
      break;
    }
    case HitLimit::kTime:
      shown += "--timeout expired after " + WithCommas(reached.configurations) +
               " configurations; try ten times as long";
      break;
    case HitLimit::kUnsupported:
    case HitLimit::kNone:
      shown += linearizable
                   ? "the object has too many possible states"
                   : "where strings are appended, this is decided only if a stronger level holds";
      break;
  }
  shown += "\n";
  if (!reached.key.empty()) shown += "  key: " + Shortened(reached.key, 40) + "\n";
  if (reached.line.number > 0) {
    shown += linearizable ? "  all answers before " + ShowPlace(reached.line, report) +
                                " can be explained: " + reached.line.text + "\n"
                          : "  the longest order lacks " + ShowLine(reached.line, report);
  }
  return shown;
}

// Explains the verdict for a consistency level weaker than linearizability.
std::string ShowLevel(const CheckReport& report, bool brief) {
  if (!report.explanation.has_value()) return "";
  const std::vector<std::string>& why = report.explanation->why;
  std::string shown = "  " + why.front() + "\n";
  if (brief) return shown;
  for (std::size_t i = 1; i < why.size(); ++i) shown += "    " + why[i] + "\n";
  shown += "  The lines:\n";
  for (const SourceLine& line : report.conflict) shown += "    " + ShowLine(line, report);
  return shown +
         DrawOperations(*report.explanation, std::string(PlaceWord(report.counts_elements)));
}

std::string CommandFor(const ReadOptions& answered, const ReadOptions& given, std::string command) {
  const auto add = [&command](const std::string& flag, const std::string& value) {
    command += " " + flag + (value.starts_with('-') ? "=" : " ") + ShellWord(value);
  };
  for (const auto& [column, meaning] : answered.columns) {
    const std::string* const unit = UnitFor(meaning, answered);
    const bool adds_unit = unit != nullptr && *unit != *UnitFor(meaning, given);
    if (!given.columns.contains(column) || adds_unit)
      add("--column", column + "=" + std::string(EnumName(meaning)) + (adds_unit ? *unit : ""));
  }
  for (const auto& [word, outcome] : answered.outcomes) {
    if (!given.outcomes.contains(word))
      add("--outcome", word + "=" + std::string(EnumName(outcome)));
  }
  if (answered.initial.has_value() && !given.initial.has_value()) add("--initial", "null");
  if (answered.absent != given.absent) add("--absent", *answered.absent);
  if (answered.failed_cas != given.failed_cas)
    add("--failed-cas", std::string(EnumName(answered.failed_cas)));
  return command;
}

}  // namespace

std::string_view ColorOf(Verdict verdict, const Style& style) {
  if (verdict == Verdict::kOk) return style.green;
  return verdict == Verdict::kViolation ? style.red : style.yellow;
}

std::string ShowCheck(const CheckReport& report, const CheckSettings& settings, const Style& style,
                      bool brief) {
  const linearizability::Finding& finding = report.finding;
  std::string shown = report.file + ": " + std::string(ColorOf(finding.verdict, style)) +
                      std::string(EnumName(finding.verdict)) + std::string(style.plain) + ", " +
                      Counted(report.operations, "operation", "operations") + ", " + report.model;
  const bool linearizable = report.level == consistency::Level::kLinearizable;
  if (!linearizable) shown += ", " + std::string(EnumName(report.level));
  shown += ShowSkippedReads(report.skipped_reads) + "\n";
  if (finding.verdict == Verdict::kUnknown) {
    return shown + ShowReached(report, settings) + ShowWarnings(report);
  }
  if (report.verdict_only) return shown + ShowWarnings(report);
  if (!linearizable) return shown + ShowLevel(report, brief) + ShowWarnings(report);
  if (finding.verdict == Verdict::kViolation) return shown + ShowViolation(report, brief);
  const std::string keys = brief ? "" : ShowKeys(report);
  return shown + ShowWarnings(report) +
         (keys.empty() ? "" : "  The values could then have been:\n" + keys);
}

std::string ShowQuestions(const internal::Inquiry& inquiry, const ReadOptions& given,
                          const std::string& command) {
  std::string text = "no verdict yet, because the file can be read in several ways.\n";
  for (const std::string& question : inquiry.questions) text += question + "\n";
  if (inquiry.answers.empty()) return text.substr(0, text.size() - 1);
  text +=
      "Only you know your client. Run the reading that is true of it, and correct any flag that is "
      "not:";
  for (const internal::Answer& answer : inquiry.answers) {
    text += "\n- If " +
            (answer.assumes.empty() ? "the columns are as above"
                                    : absl::StrJoin(answer.assumes, "; ")) +
            ":\n    " + CommandFor(answer.options, given, command);
  }
  return text;
}

std::string AskAboutMerging(const std::vector<std::string>& files, const std::string& command,
                            bool are_all) {
  return "no verdict yet, because it depends on whether these files are one history: " +
         internal::ListOf(files, " and ", kMostAnswers) +
         "\n- If they are the logs of one run's clients" +
         (are_all ? ":\n    " + command + " --merge" : ", check only them, with --merge.") +
         "\n- If they are independent tests:\n    " + command + " --separate";
}

std::string ShowPassedOver(const std::vector<std::string>& files) {
  constexpr std::size_t kMost = 8;
  std::string shown = "Skipped " + std::to_string(files.size()) +
                      (files.size() == 1 ? " other file: " : " other files: ");
  for (std::size_t i = 0; i < files.size() && i < kMost; ++i) {
    shown += (i == 0 ? "" : ", ") + files[i];
  }
  return shown + (files.size() > kMost ? ", ...\n" : "\n");
}

}  // namespace stampede
