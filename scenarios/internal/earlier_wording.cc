#include "stampede/scenarios/internal/earlier_wording.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"

namespace stampede::internal {

std::string EarlierWording(const std::string& line) {
  // {later phrase, earlier phrase}. Of two phrases at one position, the longer one is replaced.
  return absl::StrReplaceAll(
      line, {
                {"never ends: messages and timers keep triggering each other",
                 "does not come to an end: steps bring about steps for ever"},
                {"messages and timers keep triggering each other with no delay",
                 "steps bring about steps at the same moment for ever"},
                {"no node or link fault is active", "no fault of nodes or links lasts"},
                {"faults still active: ", "these faults last: "},
                {" has abandoned an operation once", " has given up 1 times"},
                {" has abandoned an operation ", " has given up "},
                {" has not retried yet", " has yet to ask again"},
                {" is waiting for a response to ", " waits for the answer to "},
                {"although no fault is being injected", "although no fault strikes"},
                {": its server has started", ": term 0, serving"},
                {": its server has not started", ": term 0, not serving"},
                {"its CanProgress or GroupCanProgress", "its CanProgress"},
                {", not a group member", ", no member"},
                {"the leader keeps changing, although no fault is injected",
                 "no leader stays, though no fault strikes"},
                {"deposes a leader, although no fault is injected",
                 "ends the term of a leader, though no fault strikes"},
                {"no fault has been injected", "no fault has struck"},
                {"leader-election bounds allow", "bounds on leaders allow"},
                {" made this final read ", " read that "},
                {"a running node does not respond to final reads",
                 "a node that runs answers no final read"},
                {" without success, ", " in vain, "},
                {"The fault model says that the system survives this",
                 "The system's faults say that it survives that"},
                {"contains an invented value", "holds something invented"},
                {", and abandoned in step ", ", and given up in step "},
                {"does not echo the request", "is no echo"},
                {"the condition became true after healing", "it came true after healing"},
                {"the condition did not become true within ", "it has not come true within "},
                {"the run used more memory than ", "the run came to take more memory than "},
                {" of CPU time", " of processor time"},
            });
}

Violation BeforeValuesInSummaries(Violation violation) {
  constexpr absl::string_view kReturned = " returned ";
  const std::string now = violation.summary;
  const std::size_t colon = now.find(": ");
  const std::size_t returned = now.find(kReturned.data());
  const bool is_response = now.starts_with('c') && colon < returned && returned != now.npos;
  const auto reword = [&](const std::string& line) {
    return absl::StrReplaceAll(
        line,
        {{kReturned, is_response ? " was answered " : kReturned},
         {"these operations conflict:",
          "no order gives all of these answers, whatever the other answers were:"},
         {"no order of the operations gives that result",
          "no order gives that answer, whatever the other answers were"},
         {"an acknowledged write was lost", "final reads lack something that was acknowledged"},
         {"agree for a while, and then lose a write again",
          "agree only for a while, and then lack something again"},
         {" executed two different commands at log index ",
          " now and " + now.substr(0, now.find(' ')) +
              " earlier execute different commands at place "},
         {" executed different commands at log index ", " execute different commands at place "},
         {"an operation has no response", "an operation is still without an answer"},
         {"becomes leader again", "leads anew"},
         {"no message or timer is pending", "nothing will ever happen any more"}});
  };
  for (std::string& line : violation.details) line = reword(line);
  violation.summary = reword(now);
  if (violation.kind.starts_with(kDeadlineKind)) {
    absl::StrReplaceAll({{" after healing, with permanent faults",
                          " of virtual time after all but lasting faults ended"},
                         {" after healing", " of virtual time after everything healed"}},
                        &violation.summary);
  }
  if (!is_response) return violation;
  const std::string operation = now.substr(colon + 2, returned - colon - 2);
  const std::string answer = reword(now.substr(returned));
  for (const std::string& form : {"its " + operation + ",", "the operation " + operation,
                                  "the operation \"" + operation + "\""})
    violation.details.push_back(form + answer);
  const std::size_t which = now.rfind(", which ");
  violation.summary = "the response to " + now.substr(0, colon) +
                      (violation.kind == "not-linearizable" || which == now.npos
                           ? " is not linearizable"
                           : now.substr(which + sizeof(", which") - 1));
  return violation;
}

std::string SummaryBeforeKinds(const Violation& violation) {
  // Each # is the summary's next word with a digit, and $ is its last word.
  constexpr std::pair<std::string_view, std::string_view> kByKind[] = {
      {"not-linearizable", "# got an answer that no order of the operations gives"},
      {"inconsistent-response", "# got an answer that breaks the promise $"},
      {"inconsistent-log", "# got an answer that no single log gives"},
      {"invented-value", "# got an answer that contains an invented value"},
      {"repeated-id", "# got an answer that repeats an id"},
      {"stale-write", "# got an answer that accepts a stale write"},
      {"two-holders", "# got an answer that makes two clients hold the lock"},
      {"wrong-echo", "# got an answer that does not echo the request"},
      {"wrong-type", "# got an answer that does not fit its operation"},
      {"isolation-anomaly", "the transactions break the promise $"},
      {"replaced-operation", "# executed another operation # than it did earlier"},
      {"different-operation", "# executed another operation # than #"},
      {"wrong-result", "# answers # otherwise than its place in the log does"},
      {"wrong-result", "# got another answer than its place in the log gives"}};
  const std::vector<std::string> words = absl::StrSplit(violation.summary, ' ');
  std::vector<std::string> data = words;
  std::erase_if(data, [](const std::string& word) {
    return word.find_first_of("0123456789") == std::string::npos;
  });
  for (const auto& [kind, form] : kByKind) {
    if (kind != violation.kind || std::ranges::count(form, '#') != std::ssize(data)) continue;
    std::string summary;
    auto next = data.begin();
    for (const char letter : form)
      summary += letter == '#' ? *next++ : letter == '$' ? words.back() : std::string(1, letter);
    return summary;
  }
  return "";
}

}  // namespace stampede::internal
