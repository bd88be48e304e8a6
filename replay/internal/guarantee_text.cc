#include "stampede/replay/internal/guarantee_text.h"

#include "absl/strings/ascii.h"
#include "absl/strings/str_split.h"
#include "absl/strings/substitute.h"
#include "stampede/core/internal/node_language.h"

namespace stampede::internal {
namespace {

// In the lines, $0 is the name of the guarantee and $1 its enumerator.
struct GuaranteeSyntax {
  const char* place;
  const char* declares;
  const char* waives;
};

GuaranteeSyntax SyntaxOf(Guarantee guarantee) {
  if (guarantee == Guarantee::kSurvivesCrashes)
    return {R"("faults" in the cluster file)", R"("crashes": 1,)", R"("crashes": 0,)"};
  switch (LanguageOfNodes()) {
    case NodeLanguage::kCpp:
      return {"the protocol or hosted class",
              "static constexpr stampede::Guarantees kGuarantees = {stampede::Guarantee::$1};",
              "static constexpr stampede::Guarantees kWaives = {stampede::Guarantee::$1};"};
    case NodeLanguage::kPython: return {"serve()", R"(guarantees=["$0"],)", R"(waives=["$0"],)"};
    case NodeLanguage::kGo:
      return {"the Protocol", R"(Guarantees: []stampede.Guarantee{"$0"},)",
              R"(Waives: []stampede.Guarantee{"$0"},)"};
    case NodeLanguage::kCLibrary:
      return {"config.h", R"(#define STAMPEDE_GUARANTEES "$0")", R"(#define STAMPEDE_WAIVES "$0")"};
    case NodeLanguage::kRustLibrary:
      return {"the Config in build.rs", R"(guarantees: &["$0"],)",
              R"(.waives(&["$0"]) // before .compile())"};
    case NodeLanguage::kMaelstrom: return {"the hunt's options", "--guarantees $0", "--waive $0"};
    case NodeLanguage::kOther: break;
  }
  return {"the cluster file or the hello", R"("guarantees": ["$0"],)", R"("waives": ["$0"],)"};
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

std::vector<std::string> LinesToPaste(Guarantee guarantee) {
  const std::string name(EnumName(guarantee));
  std::string enumerator = "k";
  for (std::string word : std::vector<std::string>(absl::StrSplit(name, '-'))) {
    word[0] = absl::ascii_toupper(static_cast<unsigned char>(word[0]));
    enumerator += word;
  }
  const GuaranteeSyntax syntax = SyntaxOf(guarantee);
  return {
      std::string("If it should hold, this is a bug. To fail on it, add to ") + syntax.place + ":",
      "  " + absl::Substitute(syntax.declares, name, enumerator),
      "If your system does not promise it, add instead:",
      "  " + absl::Substitute(syntax.waives, name, enumerator)};
}

}  // namespace stampede::internal
