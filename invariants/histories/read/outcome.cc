#include "stampede/histories/read/outcome.h"

#include <algorithm>
#include <array>
#include <string>

#include "stampede/core/enum_names.h"
#include "stampede/histories/read/defaults.h"

namespace stampede {
namespace {

std::optional<Outcome> Listed(std::string_view text, const decltype(ReadOptions::outcomes)& table) {
  // "KeyError*" stands for the errors of all keys.
  std::optional<Outcome> of_prefix;
  for (const auto& [known, outcome] : table) {
    if (SameWord(known, text)) return outcome;
    const std::size_t size = known.size() - 1;
    if (known.size() > 1 && known.back() == '*' &&
        SameWord(std::string_view(known).substr(0, size), text.substr(0, size)))
      of_prefix = outcome;
  }
  return of_prefix;
}

// What the user, or the reading that is being tried, says of the word.
std::optional<Outcome> SettledOutcome(std::string_view word, const ReadOptions& options) {
  if (const auto given = GivenOutcome(word, options)) return given;
  if (const auto listed = Listed(word, options.outcomes_of_statuses)) return listed;
  if (!options.assumed.has_value()) return std::nullopt;
  const auto assumed = options.assumed->find(word);
  return assumed == options.assumed->end() ? std::nullopt : std::optional(assumed->second);
}

absl::Status UnknownOutcome(std::string_view word) {
  const std::string shown(word.substr(0, kShownOfWord));
  return absl::InvalidArgumentError(
      "'" + shown + "' does not say whether the operation happened: give " +
      Advice("--outcome", shown + (word.size() > kShownOfWord ? "*" : ""), "ok") +
      ", =fail or =info (it may have)");
}

bool FlagIs(Words truth, const Datum* field) {
  return field != nullptr && IsOneOf(truth, CellText(field));
}

// A field for errors may only say whether there was one.
std::string ErrorIn(const Datum* field, const ReadOptions& options) {
  std::string error = CellText(field);
  if (error.empty() || SameWord(error, "false")) return "";
  if (SettledOutcome(error, options).has_value()) return error;
  if (error == "<nil>" || error == "None") return "";  // as Go and Python print it
  return SameWord(error, "true") ? "error" : error;
}

bool IsNoError(std::string_view error) {
  return error.empty() || error == "0" || IsOneOf(Words::kNothing, error);
}

// For a row whose flag says that it is not ok.
absl::Status SetFailure(const std::string& status, const std::string& error, bool error_is_flag,
                        const ReadOptions& options, bool versions, Record& end) {
  // A client that stops waiting does not know what the server did.
  const auto is_uncertain = [&](const std::string& word, bool may_repeat_flag) {
    if (word.empty() || (may_repeat_flag && SameWord(word, "error"))) return false;
    const auto outcome = OutcomeOf(word, options);
    return outcome.has_value() ? outcome == Outcome::kInfo : IsOneOf(Words::kTimeout, word);
  };
  end.type = is_uncertain(status, true) || is_uncertain(error, error_is_flag) ? "info" : "fail";
  end.has_error = !error.empty();
  end.error = !error.empty() ? error : !status.empty() ? status : std::string(kNoError);
  const bool status_tells_more = SaysAbsent(status) || status == "ErrMaybe";
  const std::string reason = status_tells_more ? status : end.error;
  auto result = ApplyReason(reason, options, versions, end);
  const bool repeats_flag = error_is_flag || (error.empty() && OutcomeOf(status).has_value());
  if (end.doubt == Doubt::kMayHaveHappened && repeats_flag && reason != kNoError)
    end.doubt = Doubt::kMayBeAbsent;
  return result;
}

}  // namespace

std::optional<Outcome> GivenOutcome(std::string_view word, const ReadOptions& options) {
  return Listed(word, options.outcomes);
}

bool IsComparison(std::string_view word, const ReadOptions& options) {
  return Listed(word, options.compared).has_value();
}

std::optional<Outcome> OutcomeOf(std::string_view word, const ReadOptions& options) {
  if (const auto settled = SettledOutcome(word, options)) return settled;
  if (word.empty() || SameWord(word, "true") || SaysOk(word)) return Outcome::kOk;
  if (IsOneOf(Words::kFail, word)) return Outcome::kFail;
  if (IsOneOf(Words::kInfo, word)) return Outcome::kInfo;
  for (const auto* table : {&options.outcomes, &options.outcomes_of_statuses}) {
    if (const auto others = table->find("*"); others != table->end()) return others->second;
  }
  return std::nullopt;
}

bool HasStatus(const CallFields& fields) {
  using enum CallField;
  return std::ranges::any_of(std::array{kStatus, kOk, kFailed},
                             [&](CallField field) { return !CellText(fields[field]).empty(); });
}

bool ShowsSuccess(const Record& end) {
  return HasAnswer(end) && (IsAnswered(end.function) || SaysOk(CellText(&end.value)));
}

std::string OtherWordIn(const Datum* field) {
  if (field == nullptr || FlagIs(Words::kTrue, field) || FlagIs(Words::kFalse, field)) return "";
  // A number that may be an HTTP error is not taken for a count.
  if (const auto number = field->AsNumber().value_or(-1);
      number >= 0 && (number < 400 || number >= 600))
    return "";
  return FlagIs(Words::kNothing, field) ? "" : CellText(field);
}

absl::Status ApplyWord(std::string_view word, bool is_status, const ReadOptions& options,
                       Record& end) {
  auto outcome = OutcomeOf(word, options);
  if (!outcome.has_value() && is_status && (end.call == 0 || SameWord(end.function, "txn"))) {
    if (IsOneOf(Words::kCommitted, word)) outcome = Outcome::kOk;
    if (IsOneOf(Words::kAborted, word)) outcome = Outcome::kFail;
  }
  if (!outcome.has_value()) {
    if (!options.assumed.has_value()) return UnknownOutcome(word);
    end.SetDoubt(is_status ? Doubt::kAnyOutcome : Doubt::kUnknownError, word);
  } else if (outcome == Outcome::kFail && !SettledOutcome(word, options).has_value()) {
    end.SetDoubt(Doubt::kMayBeAbsent, word);
  }
  if (outcome != Outcome::kOk) end.type = EnumName(outcome.value_or(Outcome::kInfo));
  return absl::OkStatus();
}

absl::Status ApplyReason(std::string_view reason, const ReadOptions& options, bool versions,
                         Record& end) {
  if (reason.empty()) return absl::OkStatus();
  const bool reads = IsAnswered(end.function);
  const bool is_ok = SameWord(end.type, "ok");
  if (is_ok && (IsNoError(reason) || Matches("no_error|no-error|no error|noerror", reason)))
    return absl::OkStatus();
  auto outcome = SettledOutcome(reason, options);
  if (!is_ok && !outcome.has_value()) {
    const bool is_of_lab = reason == "ErrMaybe" || (reason == "ErrNoKey" && reads);
    if (is_of_lab && SetLabAnswer(reason, reads, versions, end)) return absl::OkStatus();
    if (reads && SaysAbsent(reason)) {
      outcome = OutcomeOf(reason, options);
      if (!outcome.has_value() && !options.assumed.has_value()) return UnknownOutcome(reason);
    } else if (reason != kNoError && !OutcomeOf(reason).has_value() &&
               OutcomeOf(reason, options) == Outcome::kInfo) {
      outcome = Outcome::kInfo;  // by "*"
    }
  }
  if (outcome.has_value()) {
    // Beside a failed write, a word for ok means "no error", and the status still holds.
    if (outcome != Outcome::kOk || (reads && reason != "0")) end.type = EnumName(*outcome);
    if (end.doubt == Doubt::kMayBeAbsent) end.doubt = Doubt::kNone;
  } else if (is_ok) {  // the status may say only that the server has answered
    if (OutcomeOf(reason) != Outcome::kOk) end.SetDoubt(Doubt::kAnyOutcome, reason);
  } else if (end.doubt != Doubt::kAnyOutcome) {
    const bool is_sure = end.type == "info" || OutcomeOf(reason, options) == Outcome::kFail ||
                         (end.has_error && SaysCompared(reason));
    end.SetDoubt(is_sure ? Doubt::kMayBeAbsent : Doubt::kMayHaveHappened, reason);
  }
  return absl::OkStatus();
}

void ApplyDetail(const std::string& word, const ReadOptions& options, Record& end) {
  Outcome outcome = SettledOutcome(word, options).value_or(Outcome::kOk);
  if (outcome == Outcome::kOk || (outcome == Outcome::kFail && end.type == "fail")) return;
  // After a timeout, "applied: false" means nothing, but "sent: false" still does.
  if (outcome == Outcome::kFail && end.type == "info") {
    const auto both = SettledOutcome(word + "+info", options);
    if (!both.has_value()) return end.SetDoubt(Doubt::kUnknownError, word + "+info");
    outcome = *both;
  }
  end.type = EnumName(outcome);
  end.error = word;
  end.doubt = Doubt::kNone;
}

absl::Status SetOutcome(const CallFields& fields, const ReadOptions& options, bool versions,
                        Record& end) {
  using enum CallField;
  if (fields[kUnknown] != nullptr && fields[kUnknown]->truth) {
    end.type = "info";
    return absl::OkStatus();
  }
  std::string status = CellText(fields[kStatus]);
  const std::string error =
      IsComparison(status, options) ? status : ErrorIn(fields[kError], options);
  // "done" beside an error says only that the client has stopped waiting.
  if (!IsNoError(error) && IsOneOf(Words::kEnded, status)) status.clear();
  const bool is_transaction = SameWord(end.function, "txn");
  const bool has_failed = FlagIs(Words::kTrue, fields[kFailed]);
  if (has_failed || FlagIs(Words::kFalse, fields[kOk])) {
    auto result =
        SetFailure(status, error, FlagIs(Words::kTrue, fields[kError]), options, versions, end);
    // A false `ok` alone is also how clients record a timeout, but for a transaction it is an
    // abort.
    if (end.doubted == kNoError && (has_failed || is_transaction)) end.doubt = Doubt::kMayBeAbsent;
    return result;
  }
  std::string word = status.empty() ? error : status;
  if (word.empty() && FlagIs(Words::kPassed, fields[kOk])) word = "ok";
  if (word.empty()) word = OtherWordIn(fields[kOk]);
  if (word.empty()) word = OtherWordIn(fields[kFailed]);
  // Other operations may leave the field empty, because it is meant for a compare-and-set.
  if (word.empty() && is_transaction && fields[kOk] != nullptr &&
      !FlagIs(Words::kTrue, fields[kOk]) && !fields[kOk]->AsNumber().has_value())
    word = CellText(fields[kOk]).empty() ? "null" : CellText(fields[kOk]);
  if (word.empty() && (HasStatus(fields) || ShowsSuccess(end))) return absl::OkStatus();
  if (SetLabAnswer(word, IsAnswered(end.function), versions, end)) return absl::OkStatus();
  const bool has_both = !status.empty() && !error.empty();
  auto result = ApplyWord(word, !status.empty() || error.empty(), options, end);
  end.has_error = has_both;
  end.error = error.empty() && end.type == "fail" ? word : error;
  return result.ok() && has_both ? ApplyReason(error, options, versions, end) : result;
}

bool SetLabAnswer(std::string_view error, bool reads, bool versions, Record& end) {
  const auto answer = [&end](std::string_view type, std::string_view value) {
    end.type = type;
    end.has_value = !value.empty();
    end.value = value.empty() ? Datum() : Datum::Text(std::string(value));
    return true;
  };
  if (error == "ErrNoKey" && reads) {
    end.type = "ok";
    end.has_value = true;
    end.has_version = false;
    end.value.Clear();
    return true;
  }
  if (reads) return false;
  if (error == "ErrNoKey") return answer("fail", versions ? "no key" : "");
  if (error == "ErrVersion") return answer("fail", "");
  // ErrMaybe: the put was resent, and the retry found another version on the server.
  if (error == "ErrMaybe") return versions ? answer("ok", "maybe") : answer("info", "");
  return false;
}

}  // namespace stampede
