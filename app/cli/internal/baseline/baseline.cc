#include "stampede/cli/internal/baseline/baseline.h"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "absl/strings/str_cat.h"
#include "stampede/cli/internal/baseline/builds.h"
#include "stampede/cli/internal/progress.h"
#include "stampede/core/text/node_language.h"
#include "stampede/hunt/baseline/checkouts.h"
#include "stampede/hunt/baseline/old_failures.h"
#include "stampede/replay/internal/json_difference.h"
#include "stampede/replay/internal/json_spans.h"

namespace stampede {
namespace {

class BaselineProcess final : public Baseline {
 public:
  BaselineProcess(internal::BuildSetup setup, const ChosenRuns* chosen, const Runner& runner)
      : old_(std::move(setup), runner), chosen_(chosen) {}

  absl::Status Check(const ProtocolRegistry& protocols) {
    absl::Status first;
    for (const auto& protocol : protocols.protocols()) {
      if (chosen_ != nullptr && &*protocol != chosen_->protocol) continue;
      const auto answer = old_.Ask({std::string(protocol->name())});
      if (answer.ok()) {
        introduction_ = IntroduceBaseline(old_.setup(), *protocol, answer->facts);
        id_ = answer->facts.id + answer->facts.defect;
        return internal::CheckSources(old_.setup().own, answer->facts);
      }
      if (!absl::IsInvalidArgument(answer.status())) return answer.status();
      first.Update(answer.status());
    }
    return first;
  }

  std::string id() const override { return id_; }
  std::string Introduction() const override { return introduction_; }

  absl::StatusOr<HuntResult> Hunt(const internal::BaselineHuntSetup& setup) override {
    return internal::HuntWithBaseline(old_, setup);
  }
  bool IsOld(const ProtocolDriver& protocol, const scenario::Scenario& failing,
             const Violation& violation) override {
    return old_.Examine(protocol, failing, violation).on_baseline.has_value();
  }
  bool FailsAlike(const ProtocolDriver& protocol, const scenario::Scenario& failing,
                  const Violation& violation) override {
    return old_.FailsAlike(protocol, WriteScenario(failing, protocol.vocabulary(), ""), violation);
  }

  std::vector<internal::Caveat> Caveats() const override {
    std::vector<internal::Caveat> caveats;
    if (old_.has_reduced()) {
      caveats.push_back(internal::HarmlessCaveat(
          "reduced failures",
          "Some failures show on the baseline only after reducing, which can slip from a new bug "
          "to an old one."));
    }
    if (!old_.error().ok()) {
      caveats.push_back(internal::ErrorCaveat(
          "baseline",
          "The baseline failed, so old failures may have counted as new: " +
              Replaced(std::string(old_.error().message()), {{"\n  |", ";"}, {"\n", ". "}})));
    }
    return caveats;
  }

  FirstDifference FirstDifferenceIn(const FindingReport& report) override {
    const auto compared = Compare(report);
    if (!compared.ok()) {
      return {{"The first difference from the baseline is not known: " +
               OneLine(std::string(compared.status().message()))},
              Json()};
    }
    if (!compared->difference.has_value()) {
      return {{"The baseline acts alike in this run, so there is no first difference."}, Json()};
    }
    FirstDifference first{ShowBothVersions(*compared->difference), ToJson(*compared->difference)};
    for (std::string& line : first.lines) line.insert(0, "  ");
    first.lines.insert(first.lines.begin(), "First difference from the baseline: " +
                                                OneLine(internal::Headline(*compared->difference)));
    return first;
  }

 private:
  absl::StatusOr<internal::ComparedRun> Compare(const FindingReport& report) const {
    auto pair = internal::BuildPair::Start(old_.setup(), *chosen_->protocol);
    if (!pair.ok()) return pair.status();
    std::string scenario = report.scenario;
    if (scenario.empty()) {
      auto recorded = pair->Record(report.outcome.seed);
      if (!recorded.ok()) return recorded.status();
      scenario = std::move(recorded->scenario);
    }
    constexpr std::uint64_t kSlack = 1'000;
    return pair->Compare(scenario, report.shown_violation().step + kSlack);
  }

  internal::OldFailures old_;
  const ChosenRuns* const chosen_;
  std::string introduction_;
  std::string id_;
};

}  // namespace

internal::ServedBuild ThisBuild(const CommandContext& context, const std::string& defect,
                                const ChildOptions& children) {
  const auto open = [&context, defect](const std::string& protocol, const std::string& options)
      -> absl::StatusOr<std::shared_ptr<const SeededRuns>> {
    if (const auto found = context.protocols.Find(protocol); !found.ok()) {
      return absl::InvalidArgumentError("it has another protocol: " +
                                        std::string(found.status().message()));
    }
    auto chosen = OpenRunsOf(context.program, context.protocols, protocol, options, defect);
    if (!chosen.ok()) return chosen.status();
    return std::shared_ptr<const SeededRuns>(std::move(chosen->runs));
  };
  std::error_code unknown;
  return {
      std::string(StampedeVersion()),
      BuildId() + context.node_build,
      defect,
      {std::filesystem::current_path(unknown), context.node_sources, !context.node_build.empty(),
       internal::NodesAreExternal() ? ""
                                    : std::filesystem::read_symlink("/proc/self/exe", unknown)},
      children.limits(),
      open};
}

internal::BuildSetup SetupOfBuilds(const std::string& command, const CommandContext& context,
                                   const ChosenRuns* chosen, const ChildOptions& children) {
  return {{command, absl::StrCat("compare ", kServeRuns, children.Arguments()),
           std::string(StampedeVersion()), [] { return ListenForInterrupts().load(); }},
          ThisBuild(context, chosen == nullptr ? "" : chosen->choices.defect, children),
          chosen == nullptr ? "" : chosen->run_options};
}

std::string IntroduceBaseline(const internal::BuildSetup& setup, const ProtocolDriver& protocol,
                              const internal::BuildFacts& baseline) {
  std::string text = "Baseline: " + OneLine(setup.baseline.shell);
  if (!baseline.defect.empty() || !setup.own.defect.empty())
    text += baseline.defect.empty() ? ", without a defect" : ", with " + OneLine(baseline.defect);
  text += "\n";
  if (baseline.id == setup.own.id && baseline.defect == setup.own.defect)
    text += "The baseline runs the same program as this build. Is it the earlier one?\n";
  if (!setup.own.sources.files.empty() && baseline.sources.files.empty()) {
    text +=
        "The baseline does not say which modules it imports. If they are those of this checkout, "
        "it suppresses each new bug.\n";
  }
  // A run that varies a setting has the same value on both builds.
  constexpr std::size_t kMaxSettings = 10;
  for (const FieldDifference& setting :
       FieldDifferences(ParseJson(baseline.usual_config).value_or(Json()),
                        *ParseJson(protocol.usual_config()), kMaxSettings)) {
    text += OneLine(absl::StrCat("The default of the setting ", setting.field.substr(1), " was ",
                                 setting.first, ", and is now ", setting.second, ".")) +
            "\n";
  }
  return text;
}

std::vector<std::string> ShowBothVersions(const internal::BehaviorDifference& difference) {
  std::vector<std::string> lines;
  if (difference.step != 0) {
    lines.push_back(absl::StrCat("In step ", difference.step, ", ", difference.node, " handles ",
                                 difference.input,
                                 difference.effects.empty() ? "" : " (- baseline, + this build):"));
  }
  // Effects that both have only give the context.
  constexpr std::size_t kMaxEffects = 12;
  std::vector<std::string> effects = difference.effects;
  if (effects.size() > kMaxEffects)
    std::erase_if(effects, [](const std::string& line) { return line.starts_with(' '); });
  effects.resize(std::min(effects.size(), kMaxEffects));
  for (const std::string& effect : effects) lines.push_back("  " + effect);
  if (const std::size_t more = difference.effects.size() - effects.size(); more > 0)
    lines.push_back("    and " + Counted(more, "more effect", "more effects"));
  const auto plain = [](const std::string& value) {
    return ParseJson(value).ok() ? report::PlainValue(value) : value;  // it may be abridged
  };
  for (const FieldDifference& field : difference.fields) {
    lines.push_back(absl::StrCat(field.field, " was ", plain(field.first), ", and is now ",
                                 plain(field.second)));
  }
  for (std::string& line : lines) line = OneLine(difference.layout.WithNames(line));
  return lines;
}

absl::StatusOr<std::unique_ptr<Baseline>> StartBaseline(const std::string& command,
                                                        const CommandContext& context,
                                                        const ChosenRuns* chosen,
                                                        const ChildOptions& children,
                                                        std::vector<internal::Caveat>& caveats) {
  if (command.empty()) return nullptr;
  auto baseline = std::make_unique<BaselineProcess>(
      SetupOfBuilds(command, context, chosen, children), chosen, children.runner());
  const absl::Status status = baseline->Check(context.protocols);
  if (status.ok()) return baseline;
  if (!absl::IsFailedPrecondition(status)) return status;
  caveats.push_back(
      internal::MakeCaveat(internal::CaveatKind::kOtherVersion, {std::string(status.message())}));
  return nullptr;
}

}  // namespace stampede
