#include "stampede/replay/internal/guarantee_text.h"

#include "absl/strings/ascii.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "absl/strings/substitute.h"
#include "stampede/core/text/node_language.h"

namespace stampede::internal {
namespace {

// In the lines, $0 is the list of names, $1 the same with quotes, and $2 their enumerators.
struct GuaranteeSyntax {
  const char* place;
  const char* declares;
  const char* waives;
};

GuaranteeSyntax SyntaxOfNodes() {
  switch (LanguageOfNodes()) {
    case NodeLanguage::kCpp:
      return {"the protocol or hosted class",
              "static constexpr stampede::Guarantees kGuarantees = {$2};",
              "static constexpr stampede::Guarantees kWaives = {$2};"};
    case NodeLanguage::kPython: return {"serve()", "guarantees=[$1],", "waives=[$1],"};
    case NodeLanguage::kGo:
      return {"the Protocol", "Guarantees: []stampede.Guarantee{$1},",
              "Waives: []stampede.Guarantee{$1},"};
    case NodeLanguage::kCLibrary:
      return {"config.h", R"(#define STAMPEDE_GUARANTEES "$0")", R"(#define STAMPEDE_WAIVES "$0")"};
    case NodeLanguage::kRustLibrary:
      return {"the Config in build.rs", "guarantees: &[$1],",
              ".waives(&[$1]) // before .compile()"};
    case NodeLanguage::kMaelstrom: return {"the command", "--guarantees $0", "--waive $0"};
    case NodeLanguage::kOther: break;
  }
  return {"the cluster file or the handshake", R"("guarantees": [$1],)", R"("waives": [$1],)"};
}

std::string EnumeratorOf(const std::string& name) {
  std::string enumerator = "stampede::Guarantee::k";
  for (std::string word : std::vector<std::string>(absl::StrSplit(name, '-'))) {
    word[0] = absl::ascii_toupper(static_cast<unsigned char>(word[0]));
    enumerator += word;
  }
  return enumerator;
}

}  // namespace

std::string_view ClaimOf(Guarantee guarantee) {
  using enum Guarantee;
  switch (guarantee) {
    case kMonotonicTerms: return "no step lowers a term that the node has sent";
    case kStableVotes: return "a vote that was sent stays for its term";
    case kFinishesRecovery: return "no member stays `recovering` after healing";
    case kTermsSpanEpochs: return "a term has one leader in all epochs";
    case kTermsRestartWithEpochs: return "no restart lowers the epoch";
    case kLoneRequests: return "a node that responds does so without a further request";
    case kEveryNodeResponds: return "each node responds to a request, if only to refuse it";
    case kConvergesWhenIdle: return "replicas converge without a further request";
    case kCommitsConverge: return "`committed` converges even if the states already agree";
    case kAppliesOnce: return "a command that was proposed once is applied at one log index";
    case kAllServeReads: return "each running node serves reads after healing";
    case kReadyAfterRestart: return "a server becomes ready again after a restart";
    case kSurvivesCrashes:
      return "the cluster recovers after losing a minority of a role's servers";
    case kElectionSafety: return "no term has two leaders";
    case kDurableTerm: return "no restart takes back a term or a vote that was sent";
    case kConvergence: break;
  }
  return "after healing, all replicas reach the same `committed` and `data`";
}

std::vector<std::string> LinesToPaste(Guarantees guarantees) {
  std::vector<std::string> names;
  std::vector<std::string> enumerators;
  for (const Guarantee one : guarantees.List())
    enumerators.push_back(EnumeratorOf(names.emplace_back(EnumName(one))));
  const auto line = [&](const char* pattern) {
    return "  " + absl::Substitute(pattern, absl::StrJoin(names, ","),
                                   '"' + absl::StrJoin(names, R"(", ")") + '"',
                                   absl::StrJoin(enumerators, ", "));
  };
  const GuaranteeSyntax syntax = SyntaxOfNodes();
  const char* const it = names.size() == 1 ? "it" : "them";
  return {absl::Substitute("If your system promises $0, this is a bug. To fail on it, add to $1, "
                           "or to the list there:",
                           it, syntax.place),
          line(syntax.declares), absl::Substitute("If it does not promise $0, add instead:", it),
          line(syntax.waives)};
}

}  // namespace stampede::internal
