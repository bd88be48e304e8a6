#include "stampede/binaries/drivers.h"

#include <algorithm>

#include "stampede/core/text/message_text.h"
#include "stampede/core/text/time_text.h"

namespace stampede::binaries {
namespace {

// Of a driver that must end. Those of test templates often sleep for minutes.
Duration LongestDriver() {
  return std::max(ThePlan().timeout * 120, Seconds(300));
}

}  // namespace

void Drivers::PowerOn() {
  for (const DriverPlan& driver : ThePlan().drivers)
    startup().notes.Note(CaveatKind::kDriver, driver.name, false);
  if (!ThePlan().drivers.empty()) startup().notes.Note(CaveatKind::kNothingJudged);
  Start(for_drivers_);
  Tick();
}

void Drivers::Join(const Context<Binaries>& context, const hosted::internal::Disk& synced) {
  Node::Join(context, synced);
  last_driver_ = context.config.last_driver;
}

void Drivers::OnLine(const std::string& line) {
  constexpr std::size_t kLastLines = 6;
  Node::OnLine(line);
  if (last_lines_.size() == kLastLines) last_lines_.pop_front();
  last_lines_.push_back(internal::AsAscii(internal::Clipped(line, 200)));
}

std::size_t Drivers::CountRunning(Kind kind) const {
  return static_cast<std::size_t>(
      std::ranges::count(running_, kind, [](const Running& one) { return one.driver->kind; }));
}

bool Drivers::MayBegin(const DriverPlan& driver) const {
  constexpr std::size_t kMostOfAKind = 4;
  if (closes_from_.has_value() || driver.kind > Kind::kAnytime ||
      CountRunning(driver.kind) == kMostOfAKind)
    return false;
  if (driver.kind == Kind::kAnytime)
    return std::ranges::count(running_, &driver, &Running::driver) == 0;
  if (begun_.contains(Kind::kSingleton) || CountRunning(Kind::kSerial) > 0) return false;
  if (driver.kind == Kind::kSingleton)
    return !begun_.contains(Kind::kSerial) && !begun_.contains(Kind::kParallel);
  return driver.kind == Kind::kParallel || CountRunning(Kind::kParallel) == 0;
}

void Drivers::Begin(std::size_t place) {
  const DriverPlan& driver = ThePlan().drivers[place - ThePlan().actions.size()];
  running_.push_back({&driver});
  begun_.insert(driver.kind);
}

void Drivers::Follow(Running& one) {
  const DriverPlan& driver = *one.driver;
  const LocalTime now = host_.env().Now();
  if (one.command == nullptr) {
    if (!startup().is_set_up && driver.kind != Kind::kFirst) return;
    Say(driver.name + " starts", LineKind::kStart);
    last_lines_.clear();
    one = {&driver, Spawn(for_drivers_, driver.launch), now};
  }
  const bool is_late = driver.kind > Kind::kAnytime && now - one.began > LongestDriver();
  if (!one.command->has_ended() && !is_late) return;
  const std::string how = one.command->has_ended()
                              ? kernel::HowItEnds(one.command->status)
                              : "it has not ended after " + ShowDuration(LongestDriver());
  const bool succeeds = one.command->has_ended() && one.command->status == 0;
  Say(driver.name + (succeeds ? " succeeds" : " fails: " + how),
      succeeds ? LineKind::kRoutine : LineKind::kOther);
  startup().notes.Note(CaveatKind::kDriver, driver.name, true);
  startup().notes.Note(CaveatKind::kNothingJudged, "", true);
  if (!succeeds) {
    Failure failure = {"the driver " + driver.name + " succeeds", {how}, Failure::Kind::kDriver};
    for (const std::string& line : last_lines_) failure.details.push_back("| " + line);
    Fail(std::move(failure));
    MachineOf(for_drivers_)->Kill(*one.command);
  }
  one.driver = nullptr;
}

void Drivers::FollowAll() {
  for (Running& one : running_) Follow(one);
  std::erase_if(running_, [](const Running& one) { return one.driver == nullptr; });
}

// A `finally_` counts on drivers that have all ended by themselves, so it waits for them. The
// others wait only as long as the cluster needs to settle, since a driver may go on for ever.
void Drivers::Close() {
  constexpr int kTimeoutsToSettle = 12;
  const LocalTime now = host_.env().Now();
  if (!closes_from_.has_value()) closes_from_ = now;
  if (!last_.has_value()) {
    std::deque<const DriverPlan*> last;
    for (const DriverPlan& driver : ThePlan().drivers) {
      if (driver.kind >= Kind::kEventually && startup().closing == Startup::Closing::kDue &&
          (last_driver_.empty() || last_driver_ == driver.name))
        last.push_back(&driver);
    }
    const auto is_final = [](const DriverPlan* driver) { return driver->kind == Kind::kFinally; };
    const bool has_open_drivers = running_.size() > CountRunning(Kind::kAnytime);
    const bool waits_long = has_open_drivers && (std::ranges::any_of(last, is_final) ||
                                                 CountRunning(Kind::kSingleton) > 0);
    if ((!last.empty() || !running_.empty()) &&
        now - *closes_from_ <
            (waits_long ? LongestDriver() : ThePlan().timeout * kTimeoutsToSettle) +
                (running_.empty() || !startup().is_calm ? Duration() : startup().quiet_period))
      return;
    if (has_open_drivers) std::erase_if(last, is_final);
    std::stable_partition(last.begin(), last.end(), is_final);
    for (const Running& one : std::exchange(running_, {})) {
      Say(one.driver->name + " is killed, since the run ends");
      if (waits_long && one.driver->kind != Kind::kAnytime &&
          startup().closing == Startup::Closing::kDue)
        Fail({"the driver " + one.driver->name + " succeeds",
              {"it has not ended " + ShowDuration(LongestDriver()) + " after healing"},
              Failure::Kind::kDriver});
      MachineOf(for_drivers_)->Kill(*one.command);
    }
    last_ = std::move(last);
  }
  while (running_.empty() && !last_->empty()) {
    running_.push_back({last_->front()});
    last_->pop_front();
    FollowAll();
  }
  if (running_.empty()) startup().closing = Startup::Closing::kDone;
}

// As in a test template, one of several first drivers runs.
void Drivers::GoOn(const Input<Binaries>& input, FileFaults faults, Effects<Binaries>& out) {
  const std::vector<DriverPlan>& all = ThePlan().drivers;
  Run(input, faults, out, [&] {
    Startup& run = startup();
    if (MachineOf(for_drivers_) == nullptr || MachineOf(for_drivers_)->end().has_value()) return;
    const auto firsts = std::ranges::count(all, Kind::kFirst, &DriverPlan::kind);
    const bool is_first_due = run.servers_are_set_up && !run.is_set_up &&
                              (firsts == 0 || !strikes_start_ || run.is_healed);
    if (is_first_due && firsts > 0 && begun_.insert(Kind::kFirst).second)
      running_.push_back(
          {&std::ranges::find(all, Kind::kFirst, &DriverPlan::kind)[start_ % firsts]});
    FollowAll();
    if (is_first_due && CountRunning(Kind::kFirst) == 0) {
      EndSetup();
      FollowAll();
    }
    if (run.is_set_up && run.closing != Startup::Closing::kNotYet &&
        run.closing != Startup::Closing::kDone)
      Close();
  });
  std::uint64_t places = 0;
  for (std::size_t i = 0; i < all.size(); ++i)
    places |= std::uint64_t{MayBegin(all[i])} << (ThePlan().actions.size() + i);
  Offer(places, out);
}

}  // namespace stampede::binaries
