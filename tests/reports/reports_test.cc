// What nodes report gives the same verdicts in pure steps, hosted classes and external nodes.
#include <cstdlib>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <memory>
#include <string>
#include <tuple>
#include <variant>

#include "stampede/external/driver.h"
#include "stampede/hosted/hosted.h"
#include "stampede/replay/regression/regression.h"
#include "stampede/testing/hunt.h"
#include "tests/paths.h"
#include "tests/reports/system.h"

namespace stampede::reporting {
namespace {

constexpr Duration kTick = Milliseconds(100);

FaultBudget WithWipes(int replicas) {
  return {.crashes = (replicas - 1) / 2, .restarts = true, .wipes = true};
}

struct Pure;
struct HostedNodes;

}  // namespace
}  // namespace stampede::reporting

// Variables, so that one build runs with and without guarantees.
// NOLINTBEGIN(readability-identifier-naming): the name is that of the primary template
template <>
stampede::StatedGuarantees stampede::kGuaranteesOf<stampede::reporting::Pure> = {};
template <>
stampede::StatedGuarantees stampede::kGuaranteesOf<stampede::reporting::HostedNodes> = {};
// NOLINTEND(readability-identifier-naming)

namespace stampede::reporting {
namespace {

struct Pure {
  using Defect = Case;
  struct Ask {
    bool is_recovering = false;
    std::uint64_t committed = 0;
    STAMPEDE_FIELDS(Ask, is_recovering, committed)
  };
  struct Answer {
    STAMPEDE_NO_FIELDS(Answer)
  };
  using Message = std::variant<Ask, Answer>;
  enum class Timer : std::uint8_t { kTimer };
  friend constexpr auto EnumNames(Timer) { return Names("timer"); }
  struct Durable {
    std::optional<NodeId> vote;
    STAMPEDE_FIELDS(Durable, vote)
  };
  using Replica = System;
  using Invariants = InvariantSet<Pure, DurableTerm<Pure>, ElectionSafety<Pure>, SameStates<Pure>>;
  static constexpr bool kConverges = true;

  struct Io {
    const Context<Pure>& context;
    Effects<Pure>& out;
    void AskAll(const ReplicaSummary& own) const {
      for (const NodeId to : context.all_replicas()) {
        if (to != context.self) out.Send(to, Ask{own.recovering, own.committed});
      }
    }
    void AnswerTo(NodeId to) const { out.Send(to, Answer{}); }
    void SetTimer() const { out.SetTimer(Timer::kTimer, kTick); }
    void Fail(std::string_view claim) const { out.Assert(false, claim); }
    void Save(NodeId vote) const {
      out.Write({vote});
      out.Sync(SyncToken());
    }
  };
  static void Step(const Context<Pure>& context, System& self, const Input<Pure>& input,
                   Effects<Pure>& out) {
    const Io io{context, out};
    if (const auto* boot = std::get_if<Boot<Pure>>(&input.event)) {
      self = {context.config.defect, context.self, {}, {}};
      self.Start(boot->incarnation > 0, boot->disk.vote, io);
    } else if (const auto* receive = std::get_if<Receive<Pure>>(&input.event)) {
      const auto* ask = std::get_if<Ask>(&receive->message);
      ask != nullptr ? self.OnAsk(receive->from, ask->is_recovering, ask->committed, io)
                     : self.OnAnswer(receive->from);
    } else if (std::holds_alternative<Expire<Pure>>(input.event)) {
      self.OnTimer(io);
    }
  }
  static ReplicaSummary Summarize(const Context<Pure>&, const System& self) { return self.summary; }
  static std::uint64_t StateDigest(const System& self) { return self.Digest(); }
  static FaultBudget Budget(const Cluster<Pure>& cluster) { return WithWipes(cluster.replicas); }
};

class Node {
 public:
  using Defect = Case;
  static constexpr auto kMessages = Names("Ask", "Answer");
  static constexpr bool kConverges = true;
  static constexpr bool kKeepsTerm = true;
  static constexpr bool kSameStates = true;
  static constexpr Guarantees kGuarantees = {Guarantee::kStableVotes};

  explicit Node(hosted::Env& env) : env_(env) {
    for (std::size_t i = 0; i < EnumCount<Case>(); ++i) {
      if (env.IsPlanted(static_cast<Case>(i))) system_.which = static_cast<Case>(i);
    }
    system_.self = NodeId::Replica(env.self());
    const hosted::File& file = env.OpenFile("vote");
    system_.Start(env.incarnation() > 0, NodeId::Parse(file.empty() ? "" : file.At(1)),
                  Io{env_, system_});
  }
  void OnMessage(const hosted::Message& message) {
    const NodeId from = NodeId::Replica(message.from);
    message.name == "Ask"
        ? system_.OnAsk(from, message.bytes[0] == 'r',
                        std::stoull(std::string(message.bytes.substr(1))), Io{env_, system_})
        : system_.OnAnswer(from);
  }
  ReplicaSummary Summary() const { return system_.summary; }
  std::uint64_t StateDigest() const { return system_.Digest(); }

 private:
  struct Io {
    hosted::Env& env;
    System& system;
    void AskAll(const ReplicaSummary& own) const {
      for (std::uint16_t to = 0; to < env.nodes(); ++to) {
        if (to != env.self())
          env.Send(to, "Ask", (own.recovering ? "r" : "-") + std::to_string(own.committed));
      }
    }
    void AnswerTo(NodeId to) const { env.Send(to.index(), "Answer", ""); }
    void SetTimer() const {
      env.SetTimer(kTick, [io = *this] { io.system.OnTimer(io); });
    }
    void Fail(std::string_view claim) const { env.Fail(claim); }
    void Save(NodeId vote) const {
      env.OpenFile("vote").Replace(vote.ToString());
      env.SyncNow();
    }
  };

  hosted::Env& env_;
  System system_;
};

struct HostedNodes : Hosted<Node, HostedNodes> {
  static FaultBudget Budget(const Cluster<HostedNodes>& cluster) {
    return WithWipes(cluster.replicas);
  }
};

static_assert(HostedNodes::kGuarantees.Has(Guarantee::kStableVotes));

struct Row {
  std::string name;
  std::string invariant;       // "": the hunt passes
  std::string says = {};       // in the violation, or else in a caveat
  Guarantees undeclared = {};  // that runs violate, so that the hunt is undecided
};

class ReportsTest : public testing::TestWithParam<std::string> {
 protected:
  static bool IsExternal() { return GetParam() == "external"; }

  static std::unique_ptr<ProtocolDriver> NewDriver(std::initializer_list<Guarantee> guarantees) {
    kGuaranteesOf<Pure> = kGuaranteesOf<HostedNodes> = {guarantees};
    if (GetParam() == "pure") return NewProtocolDriver<Pure>();
    if (GetParam() == "hosted") return NewProtocolDriver<HostedNodes>();
    std::string command = "PYTHONPATH='" + InTree("/python") + "' python3 -B '" +
                          InTree("/tests/reports/node.py") + "' " +
                          std::to_string(static_cast<int>(variant.shape)) + " " +
                          std::to_string(variant.reports) + " ";
    for (const Guarantee one : guarantees) command.append(EnumName(one)).append(",");
    command += ",";
    for (const std::string_view name : EnumNames(Case{})) {
      if (name != "none") command.append(" ").append(name);
    }
    return external::NewDriver(command).value();
  }

  static void Expect(const ProtocolDriver& driver, const Row& row, std::uint64_t passing_runs,
                     const std::vector<Guarantee>& waives = {}) {
    SCOPED_TRACE(row.name);
    HuntOptions options{.runs = row.invariant.empty() ? passing_runs : 500U, .shrink_for = {}};
    options.choices.defect = row.name;
    options.choices.waives = waives;
    options.choices.replicas = {static_cast<std::uint16_t>(row.name.starts_with("voters") ? 5 : 3)};
    if (row.name.starts_with("disk")) {  // no late message may feign a restart of all nodes
      options.choices.profile.faults.DrawOnly({FaultKind::kRestart});
    }
    const HuntReport report = Hunt(driver, options).value();
    const Violation found = report.findings.empty()
                                ? Violation()
                                : report.findings[0].outcome.violation.value_or(Violation());
    EXPECT_EQ(found.invariant, row.invariant) << Show(found);
    EXPECT_EQ(report.exit_code, !row.invariant.empty()   ? 1
                                : row.undeclared.empty() ? 0
                                                         : 4)
        << report.blind;
    if (row.invariant.empty()) {
      EXPECT_EQ(report.totals.notes.UndeclaredViolations(), row.undeclared) << report.blind;
      EXPECT_EQ(report.undeclared.size(), row.undeclared.List().size());
    }
    EXPECT_THAT(row.invariant.empty() ? report.warnings : Show(found),
                testing::HasSubstr(row.says));
    EXPECT_LT(report.totals.halted * 4, report.totals.runs + 8);
  }
};

TEST_P(ReportsTest, BrokenSystemsFailAndTheirTwinsPass) {
  using enum Guarantee;
  const Row rows[] = {
      {"recovery", "", "because more nodes were recovering or lost"},
      {"recovery", "", "was skipped because nodes report `recovering`"},
      {"recovery-hangs", "convergence", "is still recovering"},
      {"disk", ""},
      {"disk-needs-a-peer", "some node stays up"},
      {"log", "", GetParam() == "hosted" ? "same-commands had nothing to check" : ""},
      {"log-asks-once", "convergence", "is still behind, with 0 committed"},
      {"voters", ""},
      {"voters-must-all-answer", "convergence", "pending {r0 r3 r4}"},
      {"voters-are-not-reported", "convergence"},
      {"term", ""},
      {"term-falls", "durable-term", "goes back to term 2"},
      {"vote", ""},
      {"vote-is-not-saved", "durable-term", "has forgotten it"},
      {"vote-changes", "durable-term", "now votes for"}};
  variant = {};
  const auto driver = NewDriver({kMonotonicTerms, kStableVotes, kFinishesRecovery});
  for (const Row& row : rows) Expect(*driver, row, IsExternal() ? 40 : 500);
}

TEST_P(ReportsTest, AGuaranteeIsDeclaredWaivedOrUndecided) {
  using enum Guarantee;
  const Row rows[] = {{"recovery-hangs", "", "", {kFinishesRecovery}},
                      {"term-falls", "", "", {kMonotonicTerms}},
                      {"vote", ""},
                      {"vote-is-not-saved", "durable-term", "has forgotten it"},
                      {"vote-changes", "durable-term", "now votes for"}};
  variant = {};
  const auto driver = NewDriver({});
  for (const Row& row : rows) {
    Expect(*driver, row, 40);
    if (!row.undeclared.empty()) Expect(*driver, {row.name, ""}, 40, row.undeclared.List());
  }
  variant = {Variant::Shape::kRaft, Variant::kEpoch | Variant::kVote};
  Expect(*NewDriver({kTermsSpanEpochs}), {"busy", "", "", {kStableVotes}}, 20, {kFinishesRecovery});
  Expect(*NewDriver({Guarantee::kStableVotes}), {"busy", "durable-term", "now votes for"}, 0);
  variant = {Variant::Shape::kRaft, Variant::kEpoch};
  Expect(*NewDriver({Guarantee::kTermsSpanEpochs}), {"busy-has-two-leaders", "election-safety"}, 0);
}

TEST_P(ReportsTest, AFindingKeepsTheGuaranteeThatFoundIt) {
  using enum Guarantee;
  const std::tuple<Guarantee, const char*, Variant> rows[] = {
      {kMonotonicTerms, "term-falls", {}},
      {kFinishesRecovery, "recovery-hangs", {}},
      {kStableVotes, "busy", {Variant::Shape::kRaft, Variant::kEpoch | Variant::kVote}},
      {kTermsSpanEpochs, "busy-has-two-leaders", {Variant::Shape::kRaft, Variant::kEpoch}}};
  for (const auto& [guarantee, defect, its_variant] : rows) {
    SCOPED_TRACE(defect);
    variant = its_variant;
    HuntOptions options{.runs = 500, .shrink_for = std::chrono::milliseconds(1)};
    options.choices.defect = defect;
    options.choices.replicas = {3};
    const FindingReport found = Hunt(*NewDriver({guarantee}), options).value().findings.at(0);

    const auto driver = NewDriver({});
    auto saved = ParseScenario(found.scenario, driver->vocabulary()).value();
    EXPECT_EQ(saved.guarantees, StatedGuarantees{{guarantee}});
    const auto again = driver->RunScenario(saved, false, {}).value().run.violation;
    EXPECT_EQ(again.value_or(Violation()).invariant, found.outcome.violation->invariant);

    saved.guarantees = {};  // as in a file of an earlier release
    const RunOutcome undecided = internal::RunAttempt(*driver, saved).value().result.run;
    EXPECT_FALSE(undecided.violation.has_value());
    EXPECT_TRUE(undecided.undeclared().Has(guarantee));
  }
}

// The verdict of the system that reports nothing more is the reference.
TEST_P(ReportsTest, NoCombinationOfReportsHidesABugOrBlamesACorrectSystem) {
  using enum Variant::Shape;
  constexpr unsigned kAll = 31;
  const bool is_night = std::getenv("STAMPEDE_NIGHT") != nullptr;  // NOLINT(concurrency-mt-unsafe)
  const std::uint64_t one_in = is_night ? 1 : IsExternal() ? 32 : 4;
  std::uint64_t drawn = 0;
  for (const Variant::Shape shape : {kRaft, kPaxos, kPrimaryAndBackup, kLeaderless}) {
    for (unsigned reports = 0; reports <= kAll; ++reports) {
      if (reports != kAll && Below(Draw(1, ++drawn), one_in) != 0) continue;
      variant = {shape, reports};
      SCOPED_TRACE(testing::Message()
                   << "shape " << static_cast<int>(shape) << ", reports " << reports);
      // The stuck node has the same data as the others.
      const auto driver = NewDriver({Guarantee::kCommitsConverge});
      // Some shape violates each of these.
      const std::vector waives = {Guarantee::kMonotonicTerms, Guarantee::kStableVotes,
                                  Guarantee::kFinishesRecovery, Guarantee::kTermsRestartWithEpochs};
      Expect(*driver, {"busy", ""}, IsExternal() ? 6 : 30, waives);
      Expect(*driver, {"busy-has-a-stuck-node", "convergence", "r2 is still behind"}, 0, waives);
      if (variant.Has(Variant::kData))
        Expect(*driver, {"busy-loses-state", "same-states"}, 0, waives);
      if (shape != kRaft && shape != kPrimaryAndBackup) continue;
      Expect(*driver,
             variant.Has(Variant::kEpoch)
                 ? Row{"busy-has-two-leaders", "", "", {Guarantee::kTermsSpanEpochs}}
                 : Row{"busy-has-two-leaders", "election-safety"},
             6, waives);
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Adapters, ReportsTest, testing::Values("pure", "hosted", "external"),
                         [](const auto& adapter) { return adapter.param; });

}  // namespace
}  // namespace stampede::reporting
