#include "stampede/histories/read/defaults.h"

#include <algorithm>
#include <array>
#include <string>

#include "stampede/histories/datum.h"

namespace stampede {
namespace {

// Indexed by Words. Do not add to it.
constexpr std::array<std::string_view, static_cast<std::size_t>(Words::kUnreachable) + 1> kWords = {
    "call|call_time|start|start_time|invoke|invoke_time|invoked|begin",
    "return|return_time|end|end_time|complete|completed|finish|ret_time",
    "client_id|client|process|clientid|pid|proc|thread|worker",
    "op|f|operation|function|method|action",
    "key|object",
    "value|input|arg|argument|args|in",
    "output|result|response|answer|out|ret",
    "status|type|outcome",
    "ok|success",
    "error|err",
    "from|expected|old",
    "to|new",
    "version",
    "failed|aborted|rejected",
    // kKeyName
    ("*key*|k|reg|register|var|variable|item|obj|path|row|addr|address|location|queue|counter|lock|"
     "name|account|topic|bucket|file|table|resource|entity|document|doc|cell|slot|field"),
    "amount|delta|by|n|step|increment|count|quantity|diff",
    ("commit|committed|ok|success|succeeded|successful|ack|acked|acknowledged|applied|done|passed|"
     "accepted|confirmed|status|state|outcome|result|decision|"
     "err*|*error*|*fail*|*abort*|*exception*|*reject*|*refus*|*cancel*|*rollback*|*rolledback*|"
     "sqlstate|rc|retcode|returncode|exitcode|statuscode"),
    "*count*|*attempts*|*retries*|*failover*|*noerr*",
    // kNull
    "|nil|null|NULL|None|NaN|nan|<NA>",
    "-|none|null|nil|<nil>|na|n/a|nan|\\N|[]",
    "true|1|1.0|yes|y|t|on",
    "false|0|0.0|no|n|f|off",
    "ok|success|succeeded|done",
    "pass|passed|ack|acked",
    "done|complete|completed|finished|returned",
    // kFail
    "fail|failed|false|failure",
    "info|unknown|timeout|timed-out|timed_out|timed out|error",
    "commit|committed",
    "abort|aborted|rollback|rolled back",
    "*timeout*|*timed out*|*timed_out*|*timed-out*|*timedout*|*deadline*",
    ("500|502|504|104|110|*unknown*|*indetermin*|*undetermin*|*uncertain*|*ambiguous*|*maybe*|"
     "*reset*|*broken pipe*|*eof*|*gateway*|*unavailable*|*hang up*|*disconnect*|*context cancel*|"
     "*no response*|*lost connection*|*connection lost*|*connection closed*|"
     "*closed the connection*"),
    // kAbsent
    "404|*empty|*missing|redis:nil|*notfound*|*nosuch*|*nokey*|*keyerror*|*enoent*|*notexist*",
    "*host*|*leader*|*route*|*session*|*peer*",
    ("*connect*|*refused*|*unavailable*|*unreachable*|*leader*|*nosuchhost*|*quorum*|*replica*|"
     "*busy*|*overload*|*throttl*"),
};

bool MatchesWord(std::string_view word, std::string_view text) {
  const bool open_start = word.starts_with('*');
  const bool open_end = word.ends_with('*');
  if (!open_start && !open_end) return SameWord(word, text);
  word = word.substr(open_start ? 1 : 0, word.size() - (open_start && open_end ? 2 : 1));
  for (std::size_t at = 0; at + word.size() <= text.size() && (open_start || at == 0); ++at) {
    if (SameWord(word, text.substr(at, open_end ? word.size() : text.size()))) return true;
  }
  return false;
}

bool AnyWord(std::string_view words, const auto& matches) {
  for (std::size_t at = 0, end = 0; at <= words.size(); at = end + 1) {
    for (end = at; end < words.size() && words[end] != '|';) ++end;
    if (matches(words.substr(at, end - at))) return true;
  }
  return false;
}

}  // namespace

bool Matches(std::string_view words, std::string_view text) {
  return AnyWord(words, [text](std::string_view word) { return MatchesWord(word, text); });
}

bool IsOneOf(Words row, std::string_view text) {
  const std::string_view words = kWords[static_cast<std::size_t>(row)];
  if (row != Words::kNull) return Matches(words, text);
  return AnyWord(words, [text](std::string_view word) { return word == text; });
}

bool Resembles(Words row, std::string_view text) {
  std::string word(text);
  std::erase_if(word, [](char c) { return c == '_' || c == '-' || c == ' ' || c == '?'; });
  return IsOneOf(row, word);
}

bool SaysAbsent(std::string_view error) {
  return Resembles(Words::kAbsent, error) && !Resembles(Words::kNotAbsent, error);
}

}  // namespace stampede
