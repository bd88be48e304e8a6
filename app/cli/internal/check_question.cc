#include "stampede/cli/internal/check_question.h"

#include "stampede/cli/internal/text.h"
#include "stampede/core/enum_names.h"

namespace stampede {

std::string ShowQuestions(const internal::Inquiry& inquiry, const ReadOptions& given,
                          std::string command) {
  const ReadOptions answered = inquiry.options.value_or(given);
  const auto add = [&command](const std::string& flag, const std::string& value) {
    command += " " + flag + (value.starts_with('-') ? "=" : " ") + ShellWord(value);
  };
  for (const auto& [column, meaning] : answered.columns) {
    if (!given.columns.contains(column))
      add("--column", column + "=" + std::string(EnumName(meaning)));
  }
  for (const auto& [word, outcome] : answered.outcomes) {
    if (!given.outcomes.contains(word))
      add("--outcome", word + "=" + std::string(EnumName(outcome)));
  }
  if (answered.initial.has_value() && !given.initial.has_value()) {
    const InitialValue& initial = *answered.initial;
    add("--initial", initial.kind == InitialValue::Kind::kText ? '"' + initial.text + '"'
                                                               : std::to_string(initial.number));
  }
  if (answered.failed_cas != given.failed_cas)
    add("--failed-cas", std::string(EnumName(answered.failed_cas)));
  std::string text = "no verdict yet, because the file can be read in several ways.\n";
  for (const std::string& question : inquiry.questions) text += question + "\n";
  return text + "Review the suggested flags, and run:\n  " + command;
}

}  // namespace stampede
