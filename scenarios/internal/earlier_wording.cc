#include "stampede/scenarios/internal/earlier_wording.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "stampede/core/contract/violation.h"

namespace stampede::internal {
namespace {

// Each # of `before` stands for any text, which the next # of `after` repeats. A * is any text. A
// row with a # or a kind describes a summary.
struct Rewording {
  std::string_view before;
  std::string_view after;
  std::string_view kind = {};  // only violations of this kind were reworded so
};

// The oldest come first, because a later row may reword their result again.
constexpr Rewording kRewordings[] = {
    {"does not come to an end: steps bring about steps for ever",
     "never ends: messages and timers keep triggering each other"},
    {"steps bring about steps at the same moment for ever",
     "messages and timers keep triggering each other with no delay"},
    {"no fault of nodes or links lasts", "no node or link fault is active"},
    {"these faults last: ", "faults still active: "},
    {" has given up 1 times", " has abandoned an operation once"},
    {" has given up ", " has abandoned an operation "},
    {" has yet to ask again", " has not retried yet"},
    {" waits for the answer to ", " is waiting for a response to "},
    {"although no fault strikes", "although no fault is being injected"},
    {": term 0, serving", ": its server has started"},
    {": term 0, not serving", ": its server has not started"},
    {"its CanProgress", "its CanProgress or GroupCanProgress"},
    {", no member", ", not a group member"},
    {"no leader stays, though no fault strikes",
     "the leader keeps changing, although no fault is injected"},
    {"ends the term of a leader, though no fault strikes",
     "deposes a leader, although no fault is injected"},
    {"no fault has struck", "no fault has been injected"},
    {"bounds on leaders allow", "leader-election bounds allow"},
    {" read that ", " made this final read "},
    {"a node that runs answers no final read", "a running node does not respond to final reads"},
    {" in vain, ", " without success, "},
    {"The system's faults say that it survives that",
     "The fault model says that the system survives this"},
    {"holds something invented", "contains an invented value"},
    {", and given up in step ", ", and abandoned in step "},
    {"is no echo", "does not echo the request"},
    {"it came true after healing", "the condition became true after healing"},
    {"it has not come true within ", "the condition did not become true within "},
    {"the run came to take more memory than ", "the run used more memory than "},
    {" of processor time", " of CPU time"},

    {"# got an answer that no order of the operations gives", "#: *", "not-linearizable"},
    {"# got an answer that breaks the promise ", "# violates the consistency model "},
    {"# got an answer that no single log gives", "#: *", "inconsistent-log"},
    {"# got an answer that ", "#: * returned *, which "},
    {"the transactions break the promise ", "the transactions violate the isolation level "},
    {"# executed another operation # than it did earlier",
     "# executed two different operations at log index #"},
    {"# executed another operation # than ",
     "# executed a different operation at log index # than "},
    {"# answers # otherwise than its place in the log does",
     "# answers # with a result that contradicts the committed log"},
    {"# got another answer than its place in the log gives",
     "# got a result that contradicts the committed log"},

    {"the response to # ", "#: * returned *, which "},
    {"the response to # is not linearizable", "#: *", "not-linearizable"},
    {"its #, was answered ", ": # returned "},
    {"the operation # was answered ", ": # returned "},
    {"the operation \"#\" was answered ", ": # returned "},
    {"no order gives all of these answers, whatever the other answers were:",
     "these operations conflict:"},
    {"no order gives that answer, whatever the other answers were",
     "no order of the operations gives that result"},
    {"final reads lack something that was acknowledged", "an acknowledged write was lost"},
    {"agree only for a while, and then lack something again",
     "agree for a while, and then lose a write again"},
    {"# now and # earlier execute different commands at place ",
     "# executed two different commands at log index "},
    {" execute different commands at place ", " executed different commands at log index "},
    {"an operation is still without an answer", "an operation has no response"},
    {"leads anew", "becomes leader again"},
    {"nothing will ever happen any more", "no message or timer is pending"},
    {" of virtual time after all but lasting faults ended", " after healing, with permanent faults",
     kDeadlineKind},
    {" of virtual time after everything healed", " after healing", kDeadlineKind},
};

// Stands for any text in a translation. A quotation is part of one line, so it has none.
constexpr char kGap = '\n';

// Where a phrase and a text agree, until one of them ends.
struct Overlap {
  std::vector<std::string> values;  // of the phrase's #, in order
  std::size_t letters = 0;          // that are the same in both
  std::string_view rest;            // of the text
};

std::optional<Overlap> OverlapOf(std::string_view phrase, std::string_view text) {
  const std::size_t same = static_cast<std::size_t>(
      std::ranges::mismatch(phrase.substr(0, phrase.find('#')), text).in2 - text.begin());
  phrase.remove_prefix(same);
  text.remove_prefix(same);
  if (phrase.empty() || text.empty()) return Overlap{{}, same, text};
  if (phrase.front() != '#') return std::nullopt;
  for (std::size_t length = 1;; ++length) {  // it ends with the text at the latest
    auto overlap = OverlapOf(phrase.substr(1), text.substr(length));
    if (!overlap.has_value()) continue;
    const std::string value(text.substr(0, length));
    overlap->values.insert(overlap->values.begin(), length == text.size() ? value + kGap : value);
    overlap->letters += same;
    return overlap;
  }
}

// The text with the new phrase, if the old one from `in_phrase` on agrees with it at `in_text`.
std::optional<std::string> Reworded(const std::string& text, std::size_t in_text,
                                    const Rewording& rule, std::size_t in_phrase) {
  auto overlap = OverlapOf(rule.before.substr(in_phrase), std::string_view(text).substr(in_text));
  if (!overlap.has_value()) return std::nullopt;
  // Most phrases share a letter or two with an end of any text.
  const bool has_more = in_text == 0 && (overlap->rest.empty() || !overlap->values.empty());
  if (overlap->letters < (has_more ? 1U : 3U)) return std::nullopt;
  if (rule.before[in_phrase] == '#') overlap->values.front().insert(0, 1, kGap);
  // The text has nothing for a # that lies before it or after it. A phrase that has lost a # said
  // one value twice, so either serves.
  const auto count = [](std::string_view phrase) { return std::ranges::count(phrase, '#'); };
  std::ptrdiff_t value = std::min<std::ptrdiff_t>(
      0, count(rule.before) - count(rule.after) - count(rule.before.substr(0, in_phrase)));
  std::string result = text.substr(0, in_text);
  for (const char letter : rule.after) {
    const bool is_known = letter == '#' && value >= 0 && value < std::ssize(overlap->values);
    if (is_known) {
      result += overlap->values[static_cast<std::size_t>(value)];
    } else {
      result += letter == '#' || letter == '*' ? kGap : letter;
    }
    if (letter == '#') ++value;
  }
  return result.append(overlap->rest);
}

}  // namespace

std::vector<scenario::Quotation> InCurrentWording(const std::string& says) {
  // No message had that many reworded phrases, or that many characters.
  constexpr std::size_t kMaxTranslations = 1000;
  constexpr std::size_t kMaxLength = 1000;
  if (says.empty() || says.size() > kMaxLength || says.find(kGap) != std::string::npos) return {};
  using Translation = std::tuple<std::string_view, std::string, bool>;  // as in a Quotation
  std::set<Translation> translations = {{"", says, false}};
  for (const Rewording& rule : kRewordings) {
    const bool is_of_summary = !rule.kind.empty() || rule.before.find('#') != std::string::npos;
    for (const Translation& old : std::set<Translation>(translations)) {
      if (std::get<2>(old)) continue;  // such a row gives today's words at once
      const std::string& text = std::get<1>(old);
      const auto add = [&](std::size_t in_text, std::size_t in_phrase) {
        auto reworded = Reworded(text, in_text, rule, in_phrase);
        if (reworded.has_value() && translations.size() < kMaxTranslations)
          translations.emplace(rule.kind, *std::move(reworded), is_of_summary);
      };
      for (std::size_t i = 0; i < rule.before.size(); ++i) add(0, i);
      for (std::size_t i = 1; i < text.size() && rule.before.front() != '#'; ++i) add(i, 0);
    }
  }
  std::vector<scenario::Quotation> quotations;
  quotations.reserve(translations.size());
  for (const auto& [kind, text, is_of_summary] : translations)
    quotations.push_back({std::string(kind), absl::StrSplit(text, kGap), is_of_summary});
  return quotations;
}

}  // namespace stampede::internal
