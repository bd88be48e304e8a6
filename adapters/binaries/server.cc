// The replicas: how a server starts, and the actions that an operator runs on it.
#include <algorithm>
#include <map>

#include "absl/strings/str_join.h"
#include "stampede/binaries/node.h"
#include "stampede/binaries/ready_cluster.h"
#include "stampede/core/values/visit.h"
#include "stampede/kernel/disk/paths.h"
#include "stampede/kernel/net/socket.h"

namespace stampede::binaries {
namespace {

// A cluster must be ready and set up within so many timeouts.
constexpr int kTimeoutsToStart = 100;
// A disk that has this file has been through `init`.
constexpr char kMarkOfInit[] = "/etc/initialized";

class Server final : public Node {
 public:
  Server(const Context<Binaries>& context, const Boot<Binaries>& boot)
      : Node(context, boot), strikes_start_(context.config.strikes_start) {}

  // For `act`.
  void PowerOn() {
    startup().restarting.Remove(host_.node());
    needs_init_ = plan_.init.has_value() && !HasMarkOfInit();
    for (auto& [place, action] : startup().actions) {
      // The node may have been down when the run healed, and nobody would begin the action again.
      if (action.owed_by.Contains(host_.node()) && !action.was_begun_by_healing) OnFailureOf(place);
    }
    StartProgram();
    Prepare();
    Tick();
  }

  void GoOn(const Input<Binaries>& input, FileFaults faults, Effects<Binaries>& out) override {
    if (startup().restarting.Contains(host_.node()) && startup().is_healed)
      Run(input, faults, out, [this] { WatchRestart(); });
    if (!needs_init_ && plan_.actions.empty()) return;
    Run(input, faults, out, [this] { needs_init_ ? Initialize() : FollowActions(); });
    std::uint64_t places = 0;
    for (const auto& [place, launch] : plan_.actions)
      places |= std::uint64_t{MayBegin(place)} << place;
    Offer(places, out);
  }

  auto SegmentsOfKill() { return host_.transport().SegmentsOfKill(); }

 private:
  static Duration Timeouts(double count) {
    return Duration(
        static_cast<std::int64_t>(static_cast<double>(ThePlan().timeout.microseconds()) * count));
  }

  kernel::Launch LaunchOfProgram() override {
    if (needs_init_) return {};
    if (startup().ready.Contains(host_.node()) && plan_.ready != Readiness()) {
      has_printed_ready_ = false;
      probe_ = nullptr;
      if (!has_given_up_ && !startup().damaged.Contains(host_.node()))
        startup().restarting.Add(host_.node());
    }
    const bool is_first = plan_.first.has_value() && !startup().ready.Contains(host_.node());
    return is_first ? *plan_.first : Node::LaunchOfProgram();
  }
  void OnLine(const std::string& line) override {
    has_printed_ready_ |= !needs_init_ && line.find(plan_.ready.line) != std::string::npos;
    Node::OnLine(line);
  }

  // --- The first disk

  bool HasMarkOfInit() {
    const hosted::internal::Image& image = host_.volume().image();
    return std::ranges::any_of(image.inodes, [&](const auto& one) {
      return one.first.ends_with("initialized") && "/" + image.PathOf(one.first) == kMarkOfInit;
    });
  }

  // An operator repeats a command that has failed or was cut short on a clean disk. What it leaves
  // is durable, since it would have run long before.
  void Initialize() {
    hosted::internal::Volume& volume = host_.volume();
    if (init_ == nullptr && host_.env().Now() >= next_try_.value_or(host_.env().Now())) {
      if (next_try_.has_value() || host_.env().incarnation() > 0) {
        for (const auto& [name, inode] : std::map(volume.image().inodes))
          volume.Rename(inode, name, "");
        kernel::GiveFiles(volume, plan_.command);
        StartProgram();
      }
      Say("init: " + absl::StrJoin(plan_.init->arguments, " "));
      init_ = Spawn(kernel_, *plan_.init);
    }
    if (init_ == nullptr || !init_->has_ended()) return;
    next_try_ = host_.env().Now() + Timeouts(1);
    if (const int status = std::exchange(init_, nullptr)->status; status != 0)
      return Say("init fails: " + kernel::HowItEnds(status));
    needs_init_ = false;
    kernel::GiveFiles(volume, {.arguments = {}, .files = {{kMarkOfInit, ""}}});
    StartProgram();
  }

  // --- The start of the cluster

  bool IsStarting(const kernel::Machine& own) const override {
    if (plan_.ready == Readiness()) return false;
    return !WhyNotUp(&own).empty() ||
           (plan_.probe.has_value() && !startup().ready.Contains(host_.node()));
  }

  // For the guarantee ready-after-restart. A server may print its line only at its first start.
  void WatchRestart() {
    constexpr int kTimeoutsToRestart = 40;
    const LocalTime now = host_.env().Now();
    if (now < next_look_.value_or(now)) return;
    next_look_ = now + Timeouts(0.25);
    watched_since_ = watched_since_.value_or(now);
    const std::string why = WhyNotReady();
    has_given_up_ = !why.empty() && now - *watched_since_ > Timeouts(kTimeoutsToRestart);
    if (why.empty() || has_given_up_) startup().restarting.Remove(host_.node());
    if (has_given_up_ && !startup().do_faults_last)
      startup().not_ready[host_.node()] = plan_.host + " " + why;
  }

  // What it has yet to do in order to be ready, apart from the command; "" if nothing.
  std::string WhyNotUp(const kernel::Machine* own) const {
    const auto listens = [this](const kernel::Socket& one) {
      return (one.is_listening() || one.type == SOCK_DGRAM) && one.own.port == plan_.ready.port &&
             !one.own.is_ipv6_only();
    };
    if (needs_init_) return "does not get through `init`";
    if (!plan_.ready.line.empty() && !has_printed_ready_)
      return "prints no line that has the text of `ready`";
    if (own == nullptr ||
        (plan_.ready.port != 0 && own->FindAny<kernel::Socket>(listens) == nullptr))
      return "does not listen on port " + std::to_string(plan_.ready.port);
    return "";
  }
  std::string WhyNotReady() {
    if (std::string why = WhyNotUp(machine()); !why.empty()) return why;
    if (!plan_.probe.has_value() ||
        (probe_ != nullptr && probe_->has_ended() && probe_->status == 0))
      return "";
    if (probe_ == nullptr || probe_->has_ended()) probe_ = Spawn(kernel_, *plan_.probe);
    return "does not let the command of `ready` succeed";
  }

  // Goes on towards readiness, and with the commands of the setup.
  void Prepare() {
    hosted::Env& env = host_.env();
    Startup& run = startup();
    if (run.servers_are_set_up) return;
    const std::string why = run.ready.Contains(host_.node()) ? "" : WhyNotReady();
    if (why.empty()) run.ready.Add(host_.node());
    if (why.empty() && env.self() != 0) return;
    const bool are_ready = run.ready == ReplicaSet::First(env.nodes());
    if (are_ready && machine() != nullptr && !needs_init_) SetUp();
    if (run.servers_are_set_up) return;

    if (!began_.has_value() || (strikes_start_ && !run.is_healed)) began_ = env.Now();
    if (env.Now() - *began_ > Timeouts(kTimeoutsToStart)) {
      if (!why.empty() || are_ready) NoteOpenDoubts();
      if (!why.empty())
        return env.Fail("each node becomes ready within 100 timeouts: " + plan_.host + " " + why);
      if (are_ready)
        return env.Fail("the setup ends within 100 timeouts: its command " +
                        std::to_string(run.commands_done + 1) + " does not succeed");
    }
    env.SetTimer(Timeouts(0.25), [this] { Prepare(); });
  }

  // The start may have failed for lack of a call, also on another node.
  void NoteOpenDoubts() {
    const auto has_port = [this](bool is_ipv6_only) {
      return machine() != nullptr &&
             machine()->FindAny<kernel::Socket>([&](const kernel::Socket& one) {
               return one.own.port == plan_.ready.port && one.own.is_ipv6_only() == is_ipv6_only;
             }) != nullptr;
    };
    if (has_port(true) && !has_port(false))
      startup().notes.Note(CaveatKind::kMissingCall, "IPv6 peers for a listener with IPV6_V6ONLY");
    for (const auto& [where, doubt] : startup().doubts) {
      if (!doubt.has_fallen_back && std::ranges::count(ThePlan().optional_calls, doubt.call) == 0)
        startup().notes.Note(CaveatKind::kMissingCall, where.second);
    }
  }

  // Each command is repeated until it succeeds, so it can also wait for something.
  void SetUp() {
    const std::vector<kernel::Launch>& setup = ThePlan().setup;
    Startup& run = startup();
    if (of_setup_ != nullptr && !of_setup_->has_ended()) return;
    if (of_setup_ != nullptr && std::exchange(of_setup_, nullptr)->status == 0) ++run.commands_done;
    run.servers_are_set_up = run.commands_done == setup.size();
    if (run.servers_are_set_up) return ThePlan().drivers.empty() ? EndSetup() : void();
    Say("setup: " + absl::StrJoin(setup[run.commands_done].arguments, " "));
    of_setup_ = Spawn(kernel_, setup[run.commands_done]);
  }

  // --- Actions

  // One that comes `after` another takes turns with it, as "add" with "remove".
  bool MayBegin(std::size_t place) const {
    const ActionPlan& plan = ThePlan().actions[place];
    const Startup::Action& action = startup().actions[place];
    // Healing closes a pair or a chain even if `most` is used up.
    const bool closes = plan.after.has_value() && startup().is_healed;
    const bool awaits_next = std::ranges::any_of(ThePlan().actions, [&](const ActionPlan& next) {
      const auto of_next = static_cast<std::size_t>(&next - ThePlan().actions.data());
      const Startup::Action& second = startup().actions[of_next];
      return next.after == place && (second.succeeded < action.succeeded ||
                                     (!closes && second.begun >= next.most.value_or(~0U)));
    });
    const std::uint32_t most = closes ? ~0U : plan.most.value_or(~0U);
    return action.owed_by.empty() && action.begun < most && !awaits_next &&
           (!plan.after.has_value() || action.succeeded < startup().actions[*plan.after].succeeded);
  }

  // A "remove" that has failed may have had its effect. Another one could take a second member.
  void OnFailureOf(std::size_t place) {
    const std::vector<ActionPlan>& all = ThePlan().actions;
    Startup::Action& action = startup().actions[place];
    action.has_failed = true;
    if (all[place].retries) return;
    const bool opens = std::ranges::count(all, std::optional(place), &ActionPlan::after) > 0;
    // A server that healing has just restarted may refuse "thaw" until it has a leader.
    constexpr std::uint32_t kTriesOfHealing = 10;
    constexpr std::uint32_t kTriesOfRestart = 30;  // they outlast the 40 timeouts that it may take
    if (all[place].after.has_value() && !opens && startup().is_healed) {
      const bool is_restarting = !(startup().restarting - startup().fenced).empty();
      if (is_restarting && ++action.failures_in_restart < kTriesOfRestart) return;
      if (++action.failures_since_healing < kTriesOfHealing) return;
    }
    action.owed_by.Remove(host_.node());
    if (opens) action.begun = ~0U;
  }

  void OnSuccessOf(std::size_t place) {
    Startup::Action& action = startup().actions[place];
    ++action.succeeded;
    action.has_failed = false;
    action.latest = host_.node();
    action.owed_by.Remove(host_.node());
    // In a chain of three, healing may open the second pair after it has closed it.
    for (auto& [next, second] : startup().actions)
      second.was_begun_by_healing &= ThePlan().actions[next].after != place;
  }

  void Begin(std::size_t place) override {
    if (!MayBegin(place))
      return Say("the action " + ThePlan().actions[place].name + " may no longer begin",
                 LineKind::kAction);
    Startup::Action& action = startup().actions[place];
    ++action.begun;
    action.has_failed = false;
    action.node = NodeFor(place);
    action.owed_by.Add(action.node);
    next_try_.reset();
  }

  // The second action of a pair runs where the first has, if it may: "thaw" where "freeze" did.
  NodeId NodeFor(std::size_t place) const {
    const std::optional<std::size_t> first = ThePlan().actions[place].after;
    const NodeId opened = first.has_value() ? startup().actions[*first].latest : host_.node();
    return ThePlan().servers[opened.index()].actions.contains(place) ? opened : host_.node();
  }

  // Healing ends the operator's faults too: no zone stays frozen.
  bool MustClosePair(std::size_t place) const {
    return ThePlan().actions[place].after.has_value() && startup().is_healed &&
           !startup().actions[place].was_begun_by_healing && MayBegin(place);
  }

  void FollowActions() {
    for (const auto& [place, launch] : plan_.actions) {
      const ActionPlan& plan = ThePlan().actions[place];
      Startup::Action& action = startup().actions[place];
      const auto running = running_.find(place);
      if (running != running_.end() && running->second->has_ended()) {
        const int status = running->second->status;
        Say("the action " + plan.name +
                (status == 0 ? " succeeds" : " fails: " + kernel::HowItEnds(status)),
            LineKind::kAction);
        startup().notes.Note(CaveatKind::kAction, plan.name, status == 0);
        status == 0 ? OnSuccessOf(place) : OnFailureOf(place);
        running_.erase(running);
        next_try_ = host_.env().Now() + Timeouts(1);
      }
      if (MustClosePair(place)) {
        action.was_begun_by_healing = true;
        Begin(place);
      }
      if (!action.owed_by.Contains(host_.node()) || running_.contains(place) ||
          !startup().is_set_up || machine() == nullptr ||
          host_.env().Now() < next_try_.value_or(host_.env().Now()))
        continue;
      for (const NodeId other : plan.fences - startup().fenced) {
        if (other == host_.node()) continue;
        startup().fenced.Add(other);
        Say(ThePlan().servers[other.index()].host + " is switched off permanently",
            LineKind::kAction);
      }
      Say("the action " + plan.name + " begins", LineKind::kAction);
      startup().notes.Note(CaveatKind::kAction, plan.name, false);
      running_[place] = Spawn(kernel_, launch);
    }
  }

  const bool strikes_start_;
  bool needs_init_ = false;
  Command init_;
  std::optional<LocalTime> next_try_;  // of `init`, or of an action

  std::optional<LocalTime> began_;
  bool has_printed_ready_ = false;
  Command probe_;
  std::optional<LocalTime> watched_since_;  // these three are for WatchRestart()
  std::optional<LocalTime> next_look_;
  bool has_given_up_ = false;
  Command of_setup_;
  std::map<std::size_t, Command> running_;  // actions, by their places
};

// The kernel closes the sockets of the dead processes, and resets whatever arrives after that.
void StepWithoutProcesses(const Context<Binaries>& context, Binaries::Replica& self,
                          const Input<Binaries>& input, Effects<Binaries>& out) {
  using hosted::internal::SegmentKind;
  hosted::internal::Transport transport(context.self, self.node->incarnation() + 1);
  if (const auto* const receive = std::get_if<Receive<Binaries>>(&input.event)) {
    const auto take = [&](const auto& message) {
      if (message.kKind != SegmentKind::kDatagram)
        transport.Take(receive->from, message.kKind, message.segment);
    };
    internal::Visit(take, receive->message);
  } else {
    transport.outgoing() = static_cast<Server&>(*self.node).SegmentsOfKill();
  }
  for (auto& segment : transport.outgoing())
    hosted::internal::WithMessageOf(
        segment, [&](auto message) { out.SendNow(segment.to, std::move(message)); });
}

}  // namespace

// A second action whose last try has failed on a sound node leaves no pair open: the cluster has
// refused it.
std::string OpenPair(const Startup& run, ReplicaSet sound) {
  const std::vector<ActionPlan>& all = ThePlan().actions;
  const auto state = [&run](std::size_t place) {
    return run.actions.contains(place) ? run.actions.at(place) : Startup::Action();
  };
  for (std::size_t place = 0; place < all.size(); ++place) {
    if (!all[place].after.has_value()) continue;
    const Startup::Action first = state(*all[place].after);
    const Startup::Action second = state(place);
    const bool is_due =
        second.succeeded < first.succeeded && (run.is_healed || !second.owed_by.empty());
    const bool is_refused =
        second.has_failed && second.owed_by.empty() && (sound - run.fenced).Contains(second.node);
    if (first.has_failed || !first.owed_by.empty() || (is_due && !is_refused))
      return all[*all[place].after].name;
  }
  return run.open_at_closing;
}

bool Binaries::KillProcesses(Replica& replica) {
  if (replica.node == nullptr) return false;
  replica.is_killed = true;
  return true;
}

// A node that is fenced takes its next step only after that, so it does nothing more.
void Binaries::Step(const Context<Binaries>& context, Replica& self, const Input<Binaries>& input,
                    Effects<Binaries>& out) {
  Startup& run = *context.config.startup.get();
  run.is_healed = self.stalls.is_healed;
  if (run.fenced.Contains(context.self)) {
    if (self.node != nullptr) self.node->Withdraw(out);
    self.node.reset();
    self.has_started = true;
    return;
  }
  if (self.is_killed) return StepWithoutProcesses(context, self, input, out);
  const auto* const boot = std::get_if<Boot<Binaries>>(&input.event);
  const bool has_joined = boot != nullptr && JoinReadyCluster(context, input, self.node, out);
  if (boot != nullptr && !has_joined) self.node.reset(new Server(context, *boot));
  auto& node = static_cast<Server&>(*self.node);
  node.SetStalls(self.stalls, run.is_set_up || context.config.strikes_start);
  node.Run(input, self.faults, out, [&] {
    if (boot == nullptr) return node.Take(input);
    if (!has_joined) node.PowerOn();
  });
  node.GoOn(input, self.faults, out);
  self.calls = node.calls();
  self.is_damaged = run.damaged.Contains(context.self);
  self.has_started = context.config.strikes_start ||
                     (context.self.index() == 0 ? run.is_set_up : run.ready.Contains(context.self));
}

}  // namespace stampede::binaries
