// `hunt`, `status` and `merge` report each kind of caveat alike, in each format.
#include <csignal>
#include <functional>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <set>
#include <string>

#include "stampede/cli/internal/hunt/one_hunt.h"
#include "stampede/cli/internal/progress.h"
#include "stampede/core/text/json.h"
#include "stampede/hunt/runs/demands.h"
#include "stampede/hunt/runs/hunt_summary.h"
#include "stampede/sim/engine/checked_run.h"
#include "tests/command.h"

namespace stampede {
namespace {

using internal::CaveatKind;
using EditTotals = std::function<void(RunTotals&)>;

// Real runs, whose totals are edited so that a caveat is due.
class EditedRuns final : public SeededRuns {
 public:
  EditedRuns(std::unique_ptr<SeededRuns> real, EditTotals edit)
      : real_(std::move(real)), edit_(std::move(edit)) {}

  std::unique_ptr<RunWorker> NewWorker() const override { return std::make_unique<Worker>(*this); }
  RunSpec SpecOf(std::uint64_t seed) const override { return real_->SpecOf(seed); }
  std::unique_ptr<Adversary> AdversaryOf(std::uint64_t seed) const override {
    return real_->AdversaryOf(seed);
  }
  const ProtocolDriver& protocol() const override { return real_->protocol(); }

 private:
  class Worker final : public RunWorker {
   public:
    explicit Worker(const EditedRuns& runs) : real_(runs.real_->NewWorker()), edit_(runs.edit_) {
      edit_(totals_);  // a hunt takes the list of checks from a new worker
    }
    RunOutcome Run(std::uint64_t seed) override {
      RunOutcome outcome = real_->Run(seed);
      totals_ = real_->totals();
      edit_(totals_);
      return outcome;
    }
    const RunTotals& totals() const override { return totals_; }
    std::uint64_t StateFingerprint() const override { return real_->StateFingerprint(); }

   private:
    const std::unique_ptr<RunWorker> real_;
    const EditTotals edit_;
    RunTotals totals_ = real_->totals();
  };

  const std::unique_ptr<SeededRuns> real_;
  const EditTotals edit_;
};

// A real protocol that also claims a load, Byzantine replicas and a role whose disks may be wiped.
class WithAllFeatures final : public ProtocolDriver {
 public:
  explicit WithAllFeatures(const ProtocolDriver& real) : real_(real) {}

  bool has_load() const override { return true; }
  std::vector<std::uint16_t> byzantine_sizes() const override { return {4}; }
  bool has_lie_hook() const override { return true; }
  Vocabulary vocabulary() const override {
    Vocabulary words = real_.vocabulary();
    words.roles = roles_;
    return words;
  }

  std::string_view name() const override { return real_.name(); }
  std::string_view title() const override { return real_.title(); }
  std::vector<std::string_view> marks() const override { return real_.marks(); }
  std::vector<std::string_view> statuses() const override { return real_.statuses(); }
  bool has_files() const override { return false; }
  bool has_clients() const override { return true; }
  std::span<const DefectInfo> defects() const override { return {}; }
  std::vector<InvariantInfo> invariants() const override { return {}; }
  std::vector<std::pair<std::size_t, std::string_view>> highlights() const override { return {}; }
  std::vector<SettingInfo> settings() const override { return {}; }
  std::vector<std::string_view> knobs() const override { return {}; }
  Network network() const override { return {}; }
  std::string usual_config() const override { return real_.usual_config(); }
  SwarmShape ShapeOf(const RunSpec& spec) const override { return real_.ShapeOf(spec); }
  absl::StatusOr<std::unique_ptr<SeededRuns>> Open(const RunChoices& choices) const override {
    return real_.Open(choices);
  }
  absl::StatusOr<std::unique_ptr<CheckedRun>> Begin(const RunSpec&, RunStart,
                                                    const std::string&) const override {
    return absl::UnimplementedError("only the real protocol runs");
  }
  absl::Status CheckOperation(const RunSpec&, const std::string&,
                              const std::string&) const override {
    return absl::OkStatus();
  }

 private:
  const ProtocolDriver& real_;
  const std::vector<LayoutRole> roles_ = {
      {.name = "cache", .wipes = true, .store = StoreKind::kConsistent}};
};

// How to make a hunt that has a caveat.
struct Recipe {
  EditTotals edit = [](RunTotals&) {};
  std::function<void(HuntArguments&)> prepare = [](HuntArguments&) {};
  std::uint64_t runs = 10;
  bool has_all_features = false;
  std::vector<internal::Caveat> standing = {};
  std::optional<FailureRow::Status> row = {};  // the hunt has a baseline, and one such failure
};

class BaselineWithRow final : public Baseline {
 public:
  explicit BaselineWithRow(FailureRow::Status status) : status_(status) {}

  absl::StatusOr<HuntResult> Hunt(const internal::BaselineHuntSetup& setup) override {
    setup.rows = {{.name = "subject", .status = status_, .failures = 1, .runs = setup.plan.runs}};
    return setup.make_runs(setup.plan, setup.progress);
  }
  std::string Introduction() const override { return ""; }
  std::string id() const override { return ""; }
  bool IsOld(const ProtocolDriver&, const scenario::Scenario&, const Violation&) override {
    return false;
  }
  bool FailsAlike(const ProtocolDriver&, const scenario::Scenario&, const Violation&) override {
    return false;
  }
  std::vector<internal::Caveat> Caveats() const override { return {}; }
  FirstDifference FirstDifferenceIn(const FindingReport&) override { return {}; }

 private:
  const FailureRow::Status status_;
};

// A real signal would leave the flag set for the following tests.
void SetInterrupted(bool value) {
  const_cast<std::atomic<bool>&>(ListenForInterrupts()) = value;
}

EditTotals NoteInEachRun(CaveatKind kind, const char* subject = "subject") {
  return [=](RunTotals& totals) {
    totals.notes.all = {{std::string(EnumName(kind)), subject, totals.runs, 0, 7}};
  };
}

EditTotals HaveFault(FaultKind kind) {
  return [kind](RunTotals& totals) { totals.faults[static_cast<std::size_t>(kind)] = {1, 1}; };
}

// The caveats that a hunt derives from its runs. Those without a case are noted by the runs.
Recipe RecipeOf(CaveatKind kind) {
  using enum CaveatKind;
  using Hunt = HuntArguments;
  switch (kind) {
    case kChecksOff: return {};
    case kNothingChecked: return {.runs = 0};
    case kExpectedFinding: return {.prepare = [](Hunt& hunt) { hunt.expect_finding = true; }};
    case kRequired: return {.prepare = [](Hunt& hunt) { hunt.required = {"twin"}; }};
    case kInterrupted: return {.prepare = [](Hunt&) { SetInterrupted(true); }};
    case kTooFewRuns:
      return {.prepare = [](Hunt& hunt) {
        hunt.plan.time = std::chrono::hours(1);
        hunt.whole.to = 1000;  // as if the time had run out before the others
      }};
    case kKilledRun:
      return {[](RunTotals& sum) {
        if (sum.runs > 0) std::raise(SIGKILL);
      }};
    case kUndecidedRuns: return {[](RunTotals& sum) { sum.undecided = sum.runs; }};
    case kNoAnswers: return {[](RunTotals& sum) { sum.answers = {5, 0}; }};
    case kAnswersLeftOut: return {[](RunTotals& sum) { sum.answers = {5, 5, 0}; }};
    case kNoReads: return {[](RunTotals& sum) { sum.answers = {5, 5, 5, 0, 5}; }};
    case kFewAnswers: return {[](RunTotals& sum) { sum.answers = {200, 5, 5}; }};
    case kBriefRuns: return {[](RunTotals& sum) { sum.brief = sum.runs; }};
    case kHaltedRuns: return {[](RunTotals& sum) { sum.halted = sum.runs; }};
    case kIdleCheck: return {[](RunTotals& sum) { sum.checks = {{"audit", "sums", {}, 9}}; }};
    case kUnaskedCheck: return {[](RunTotals& sum) { sum.checks = {{"audit", "", {}, 9, true}}; }};
    case kIdleTimer:
      return {[](RunTotals& sum) {
        sum.timers.at(0) = {1, 1};
        sum.timers.at(1) = {};
      }};
    case kNoRestarts: return {.edit = [](RunTotals& sum) { sum.faults = {}; }, .runs = 100};
    case kOldFailure: return {.row = FailureRow::Status::kOld};
    case kOnlyOldFailures: return {.runs = 1, .row = FailureRow::Status::kOld};
    case kCannotTell: return {.row = FailureRow::Status::kCannotTell};
    case kNotCompared: return {.row = FailureRow::Status::kNotCompared};
    case kNoLoad:
    case kNoLiars: return {.has_all_features = true};
    case kLiesEnd: return {.edit = HaveFault(FaultKind::kLie), .has_all_features = true};
    case kNoWipe: return {.edit = HaveFault(FaultKind::kRestart), .has_all_features = true};
    case kNothingJudged:
      return {[kind](RunTotals& sum) {
        NoteInEachRun(kind)(sum);
        sum.answers = {};
      }};
    case kUndeclaredViolation: return {NoteInEachRun(kind, "lone-requests")};
    default: return {NoteInEachRun(kind)};
  }
}

// Whether the totals of runs cannot give the caveat, or not in all three commands.
bool IsNotOfRuns(CaveatKind kind) {
  using enum CaveatKind;
  return kind < kChecksOff ||
         std::set{kNeedlessDefect, kOtherVersion, kUnfinishedRun, kUnfinishedShard,
                  kNotCovered,     kDamaged,      kStale,         kFailingStart}
             .contains(kind);
}

Result HuntInto(const std::string& folder, const std::string& format, const Recipe& recipe) {
  const CommandContext context{Program("stampede"), Shipped()};
  HuntArguments hunt(context);
  hunt.chosen =
      OpenRunsOf(context.program, Shipped(), "abd", "--replicas 3 --events 100", "").value();
  hunt.chosen->runs = std::make_unique<EditedRuns>(std::move(hunt.chosen->runs), recipe.edit);
  const WithAllFeatures with_all(*hunt.chosen->protocol);
  if (recipe.has_all_features) hunt.chosen->protocol = &with_all;
  hunt.possible_faults = PossibleFaults(*hunt.chosen->runs);
  hunt.out = folder;
  hunt.format = format;
  hunt.seed = hunt.plan.seed = 1;
  hunt.whole.to = hunt.plan.runs = recipe.runs;
  hunt.plan.repeat_every = 0;
  recipe.prepare(hunt);
  const auto baseline =
      recipe.row.has_value() ? std::make_unique<BaselineWithRow>(*recipe.row) : nullptr;
  testing::internal::CaptureStdout();
  testing::internal::CaptureStderr();
  Result result{.code = RunOneHunt(hunt, baseline.get(), recipe.standing), .out = "", .err = ""};
  result.out = testing::internal::GetCapturedStdout();
  result.err = testing::internal::GetCapturedStderr();
  SetInterrupted(false);
  return result;
}

Json VerdictIn(const Result& result) {
  const Json hunt = ParseJson(result.out).value()["hunt"];
  return {{"exit_code", hunt["exit_code"]},
          {"not_checked", hunt["not_checked"]},
          {"remarks", hunt.value("remarks", Json::array())},
          {"interrupted", hunt["interrupted"]}};
}

// What the text says of each caveat of `verdict`, and its line that says whether anything was
// found.
std::vector<std::string> VerdictIn(const Result& result, const Json& verdict) {
  std::vector<std::string> said;
  for (const Json& caveat : verdict["not_checked"]) {
    const std::string text = caveat["text"];
    if ((result.out + result.err).find(text) != std::string::npos) said.push_back(text);
  }
  std::istringstream lines(result.out);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("Nothing found") || line.starts_with("No run f")) said.push_back(line);
  }
  return said;
}

void ExpectCommandsAgree(CaveatKind kind, const Recipe& recipe) {
  const std::string root = testing::TempDir() + "/stampede_summary_" + std::to_string(getpid());
  for (const std::string format : {"json", "junit", "human"}) {
    SCOPED_TRACE(format);
    std::filesystem::remove_all(root);
    const Result hunt = HuntInto(root + "/hunt", format, recipe);
    const Result merge = Stampede("merge " + root + "/hunt -o " + root + "/all --format " + format);
    const Json verdict = VerdictIn(Stampede("status --format json " + root + "/hunt"));
    EXPECT_THAT(verdict.dump(),
                testing::HasSubstr(R"("kind":")" + std::string(EnumName(kind)) + "\""))
        << "a new kind may need a case in RecipeOf()";
    EXPECT_EQ(hunt.code, verdict["exit_code"]);
    EXPECT_EQ(merge.code, verdict["exit_code"]);
    EXPECT_EQ(VerdictIn(Stampede("status --format json " + root + "/all")), verdict);
    if (format == "json") {
      EXPECT_EQ(VerdictIn(hunt), verdict);
      EXPECT_EQ(VerdictIn(merge), verdict);
    } else if (format == "junit") {
      EXPECT_EQ(merge.out, hunt.out);
    } else {
      EXPECT_EQ(VerdictIn(merge, verdict), VerdictIn(hunt, verdict));
      EXPECT_EQ(VerdictIn(Stampede("status " + root + "/hunt"), verdict), VerdictIn(hunt, verdict));
    }
  }
  std::filesystem::remove_all(root);
}

class EachCaveat : public testing::TestWithParam<std::size_t> {
 protected:
  // The first command of a process sets up the log.
  static void SetUpTestSuite() { Stampede("list protocols"); }
};

TEST_P(EachCaveat, IsTheSameInHuntStatusAndMerge) {
  const auto kind = static_cast<CaveatKind>(GetParam());
  ExpectCommandsAgree(kind, IsNotOfRuns(kind)
                                ? Recipe{.standing = {internal::MakeCaveat(kind, {"a", "b", "c"})}}
                                : RecipeOf(kind));
}

INSTANTIATE_TEST_SUITE_P(Summary, EachCaveat,
                         testing::Range(std::size_t{0}, EnumCount<CaveatKind>()),
                         [](const testing::TestParamInfo<std::size_t>& each) {
                           std::string name(EnumName(static_cast<CaveatKind>(each.param)));
                           std::ranges::replace(name, '-', '_');
                           return name;
                         });

}  // namespace
}  // namespace stampede
