#include "stampede/hunt/findings/assumptions.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <variant>

#include "absl/strings/str_split.h"
#include "stampede/core/text/json.h"
#include "stampede/core/text/node_language.h"
#include "stampede/invariants/liveness.h"
#include "stampede/replay/shrink/reduce/scenario_faults.h"
#include "stampede/sim/engine/checked_run.h"
#include "stampede/sim/names.h"
#include "stampede/sim/traits_of_runs.h"

namespace stampede::internal {
namespace {

using scenario::Scenario;

// An experiment tells only about its run. The same bug may show in others without the assumption,
// so the line leaves the verdict on that to another hunt.
std::string Conclusion(const std::string& passes_if, const std::string& use_if,
                       const std::string& next) {
  return "This run passes " + passes_if + ", but another run may not. If " + use_if + ", " + next +
         ".";
}

// The setting of an adapter whose clients move between nodes, although those of the tool that it
// replaces do not.
constexpr char kClientsStay[] = "clients_stay";
bool CanKeepClients(const ProtocolDriver& protocol) {
  return StepsAreOpaque(protocol.vocabulary()) &&
         ParseJson(protocol.usual_config()).value_or(Json()).contains(kClientsStay);
}

class Experiments {
 public:
  Experiments(const ProtocolDriver& protocol, Scenario failing)
      : protocol_(protocol), failing_(std::move(failing)) {}

  // The narrowest change comes first, since the others would also stop the search for real bugs.
  std::string OfProgress() const {
    Scenario changed = failing_;
    changed.assumes_led_majority = true;
    if (protocol_.vocabulary().roles.empty() && HasLeaderAndLastingFault() && Passes(changed)) {
      return Conclusion(
          "if only a majority around the leader has to make progress",
          "your nodes keep a leader that reaches a majority, as with pre-vote and "
          "check-quorum",
          Hint("return LedMajority from CanProgress", "declare led-majority in {progress}") +
              " and repeat the hunt");
    }
    if (PassesWithChanged<scenario::Inject>(
            [](auto& inject) { return std::exchange(inject.lasts, false); })) {
      return Conclusion("if its permanent faults heal",
                        "your system promises progress only after all faults have healed",
                        "repeat the hunt with --no-faults lasting" +
                            Hint("", ", or declare whole-network in {progress}"));
    }
    if (PassesWithChanged<scenario::Crash>([this](auto& crash) { return Restarts(crash); })) {
      return Conclusion("if its crashed nodes restart",
                        "your system promises progress only when all its nodes are up",
                        "repeat the hunt with --no-faults crash, or allow 0 crashes in " +
                            Hint("Budget", "{faults}"));
    }
    return "";
  }

  // A program has these faults unless it says otherwise, so its author may not know of them.
  std::string OfDefaultFaults() const {
    const auto needs = [this](std::string_view cause) {
      const Scenario changed = WithoutCause(failing_, cause, protocol_);
      return changed != failing_ && Passes(changed);
    };
    const NodeLanguage language = LanguageOfNodes();
    if (language == NodeLanguage::kCpp && needs("sync-errors")) {
      return Conclusion("if no sync fails", "your system need not survive a failed sync",
                        "declare `static constexpr bool kSyncsFail = false;` in its class");
    }
    if (needs("store-short-pages") || needs("store-empty-pages") || needs("store-conflicts")) {
      return Conclusion("without the short pages and conflicts of S3", "your store has neither",
                        R"(declare ObjectStoreRole("store", StoreKind::kConsistent))");
    }
    if ((language == NodeLanguage::kCpp || language == NodeLanguage::kGo) && NeedsRestarts()) {
      return Conclusion("without restarts", "your nodes never return after a crash",
                        Hint("set .restarts = false in Budget", "set Restarts: false in {faults}"));
    }
    return "";
  }

  std::string OfNetwork(bool is_shrunk) const {
    if (failing_.ordered.value_or(protocol_.network() == Network::kOrdered)) return "";
    const std::string disorder = FindDisorder();
    if (disorder.empty()) return "";
    Scenario changed = failing_;
    changed.ordered = changed.connection_per_call = true;
    std::erase_if(changed.steps, [](const scenario::Step& step) {
      const auto* on = std::get_if<scenario::OnMessages>(&step.action);
      return on != nullptr && on->verb == scenario::OnMessages::Verb::kDuplicate;
    });
    if (!changed.flexible.has_value()) changed.flexible.emplace();
    // Order also shifts the timing, and a fragile run passes after any shift. So try to refute it.
    for (std::uint64_t variation = 0; variation < (is_shrunk ? 8 : 3); ++variation) {
      changed.flexible->variation = variation;
      changed.network_salt = failing_.network_salt + variation;
      if (!Passes(changed)) return "";
    }
    return Conclusion("without " + disorder, "each pair of nodes uses one TCP connection at a time",
                      "repeat the hunt with --ordered, or declare " +
                          Hint("kNetwork = Network::kOrdered", "ordered in {network}"));
  }

  std::string OfMovingClients(bool is_shrunk) const {
    Json options = ParseJson(failing_.options).value_or(Json::object());
    if (failing_.replicas == 1 || options[kClientsStay] == true) return "";
    options[kClientsStay] = true;
    Scenario moving = failing_;
    if (!moving.flexible.has_value()) moving.flexible.emplace();
    // Any other choice of nodes makes a fragile run pass. So a long run must still fail if its
    // clients move in other ways. A shrunk one has too few requests for that.
    for (std::uint64_t variation = 0; variation < 3; ++variation) {
      moving.entropy_salt = failing_.entropy_salt + variation;
      Scenario staying = moving;
      staying.options = JsonLine(options);
      if (!Passes(staying) || (variation > 0 && !is_shrunk && Passes(moving))) return "";
    }
    return Conclusion("if clients keep their nodes, as they do in Maelstrom",
                      "your program relies on that",
                      "repeat the hunt with --set " + std::string(kClientsStay) + "=true");
  }

  // Hunts also use sizes that tolerate no more liars than the smallest does.
  std::string OfSize() const {
    const std::vector<std::uint16_t> sizes = protocol_.byzantine_sizes();
    const std::uint16_t replicas = failing_.byzantine.WithoutTwins(failing_.replicas);
    if (sizes.empty() || replicas <= sizes.front() || replicas >= sizes.back()) return "";
    return "This run has " + std::to_string(replicas) +
           " replicas, which tolerate as many liars as " + std::to_string(sizes.front()) +
           ". To see whether the size matters, repeat the hunt with --replicas " +
           std::to_string(sizes.front()) +
           ". If it does, check your quorum sizes, or return an error from Validate for the sizes "
           "that your protocol does not support.";
  }

 private:
  bool Passes(const Scenario& changed) const {
    const auto ran = protocol_.RunScenario(changed, /*without_defect=*/false, {});
    return ran.ok() && !ran->run.violation.has_value() && !ran->run.undecided && ran->stuck.empty();
  }

  // `change` returns whether it has changed its action.
  template <class Action>
  bool PassesWithChanged(const auto& change) const {
    Scenario changed = failing_;
    bool has_changed = false;
    for (scenario::Step& step : changed.steps) {
      if (auto* action = std::get_if<Action>(&step.action)) has_changed |= change(*action);
    }
    return has_changed && Passes(changed);
  }

  // The crashes go too. If they lasted, the run might pass only because it promises nothing.
  bool NeedsRestarts() const {
    if (WithoutCause(failing_, "restart", protocol_) == failing_) return false;
    Scenario changed = failing_;
    std::erase_if(changed.steps, [](const scenario::Step& step) {
      if (const auto* crash = std::get_if<scenario::Crash>(&step.action))
        return !crash->node.is_client();
      const auto* restart = std::get_if<scenario::Restart>(&step.action);
      return restart != nullptr && !restart->node.is_client();
    });
    return Passes(changed);
  }

  bool Restarts(scenario::Crash& crash) const {
    const auto restarts_it = [&](const scenario::Step& step) {
      const auto* restart = std::get_if<scenario::Restart>(&step.action);
      return restart != nullptr && restart->node == crash.node;
    };
    if (crash.span.has_value() || crash.node.is_client() ||
        std::ranges::any_of(failing_.steps, restarts_it))
      return false;
    crash.span = Seconds(1);
    return true;
  }

  // Without a leader, LedMajority would promise nothing, and so allow every run.
  bool HasLeaderAndLastingFault() const {
    const auto lasts = [](const scenario::Step& step) {
      const auto* inject = std::get_if<scenario::Inject>(&step.action);
      return inject != nullptr && inject->lasts;
    };
    if (std::ranges::none_of(failing_.steps, lasts)) return false;
    bool has_leader = false;
    Watch([&](const StepView&, const CheckedRun& run) {
      has_leader = std::ranges::any_of(run.summaries(), &ReplicaSummary::leading);
    });
    return has_leader;
  }

  std::string FindDisorder() const {
    bool is_duplicated = false;
    bool is_reordered = false;
    std::map<std::pair<NodeId, NodeId>, std::uint64_t> newest;  // by link: when it was sent
    Watch([&](const StepView& step, const CheckedRun&) {
      if (!IsNameOfMessage(step.cause.packed_name)) return;
      const MessageName name = MessageName::Unpack(step.cause.packed_name);
      std::uint64_t& sent = newest[{name.from, name.to}];
      is_duplicated |= name.copy != 0;
      is_reordered |= name.copy == 0 && step.cause.step < sent;
      sent = std::max(sent, step.cause.step);
    });
    if (is_duplicated)
      return is_reordered ? "duplicated and reordered messages" : "duplicated messages";
    return is_reordered ? "reordered messages" : "";
  }

  void Watch(decltype(RunOutputs::on_step) on_step) const {
    RunOutputs outputs;
    outputs.on_step = std::move(on_step);
    protocol_.RunScenario(failing_, /*without_defect=*/false, outputs).status().IgnoreError();
  }

  const ProtocolDriver& protocol_;
  const Scenario failing_;
};

}  // namespace

bool CanFindAssumptions(const ProtocolDriver& protocol, const Violation& violation) {
  // Each experiment repeats the run. A step that ends its process is known only for the run itself.
  constexpr std::uint64_t kMaxSteps = 200'000;
  return violation.step <= kMaxSteps && !IsFatal(violation.invariant) &&
         (!RunsAreSlow(protocol.vocabulary()) || CanKeepClients(protocol));
}

std::vector<std::string> FindAssumptions(const ProtocolDriver& protocol, const Scenario& failing,
                                         const Violation& violation, bool is_shrunk,
                                         const Runner& runner) {
  if (!CanFindAssumptions(protocol, violation)) return {};
  const auto find = [&] {
    const Experiments experiments(protocol, failing);
    if (RunsAreSlow(protocol.vocabulary())) return experiments.OfMovingClients(is_shrunk);
    const std::string of_progress =
        IsOfLiveness(violation.invariant) ? experiments.OfProgress() : "";
    const bool has_messages = !protocol.has_sockets() && !StepsAreOpaque(protocol.vocabulary());
    return of_progress + "\n" + experiments.OfDefaultFaults() + "\n" + experiments.OfSize() + "\n" +
           (has_messages ? experiments.OfNetwork(is_shrunk) : "");
  };
  const auto called = runner.Call(find);
  if (!called.ok() || called->death.has_value()) return {};
  return absl::StrSplit(called->value, '\n', absl::SkipEmpty());
}

}  // namespace stampede::internal
