// Interfaces for observing a run: its messages, faults and commands.
#ifndef STAMPEDE_SIM_OBSERVER_H_
#define STAMPEDE_SIM_OBSERVER_H_

#include <cstdint>
#include <string_view>

#include "stampede/core/enum_names.h"
#include "stampede/core/values/time.h"
#include "stampede/sim/adversaries/adversary.h"
#include "stampede/sim/command.h"
#include "stampede/sim/faults/decisions.h"
#include "stampede/sim/names.h"

namespace stampede {

// Why a message never arrived.
enum class Loss : std::uint8_t { kDropped, kCut, kReceiverDown, kConnectionBroken };
constexpr auto EnumNames(Loss) {
  return std::to_array<std::string_view>(
      {"dropped", "link cut", "receiver down", "connection broken"});
}

// The cause of a step.
struct Cause {
  std::uint64_t packed_name = 0;  // of the input
  std::uint64_t step = 0;         // the step that sent the message or set the timer; 0: none
};

// Observes the events between steps. The recorders of traces and scenarios implement it.
class WorldObserver {
 public:
  virtual ~WorldObserver() = default;
  // A message left its node. It will arrive at `arrival` unless it is dropped or held.
  virtual void OnSent(const MessageName&, const MessageFault&, Time /*arrival*/) {}
  virtual void OnLost(const MessageName&, Loss) {}
  // The adversary released a held message. Not called for releases by healing.
  virtual void OnReleased(const MessageName&, const ReleasePoint&) {}
  virtual void OnWindow(std::uint64_t /*window*/, const FaultState&) {}
  virtual void OnCrashPlanned(const CrashPoint&) {}
  // A node crashes in the step that it is taking. Not called for CrashNode, which is a command.
  virtual void OnCrash(const CrashPoint&) {}
  virtual void OnHeal(const FaultState& /*lasting*/) {}
  // A command is about to be carried out.
  virtual void OnCommand(const Command&, Time /*now*/) {}
};

// Forwards calls to an observer, if one is set. A copy starts without an observer, so a fork does
// not write into the recording of the original run.
class ObserverRef {
 public:
  ObserverRef() = default;
  explicit ObserverRef(WorldObserver* observer) : observer_(observer) {}
  ObserverRef(const ObserverRef&) {}
  ObserverRef& operator=(const ObserverRef& other) {
    if (this != &other) observer_ = nullptr;
    return *this;
  }
  ~ObserverRef() = default;
  void Set(WorldObserver* observer) { observer_ = observer; }
  bool observes() const { return observer_ != nullptr; }

  void OnSent(const MessageName& name, const MessageFault& fault, Time arrival) {
    if (observer_ != nullptr) observer_->OnSent(name, fault, arrival);
  }
  void OnLost(const MessageName& name, Loss why) {
    if (observer_ != nullptr) observer_->OnLost(name, why);
  }
  void OnReleased(const MessageName& name, const ReleasePoint& point) {
    if (observer_ != nullptr) observer_->OnReleased(name, point);
  }
  void OnWindow(std::uint64_t window, const FaultState& faults) {
    if (observer_ != nullptr) observer_->OnWindow(window, faults);
  }
  void OnCrashPlanned(const CrashPoint& crash) {
    if (observer_ != nullptr) observer_->OnCrashPlanned(crash);
  }
  void OnCrash(const CrashPoint& crash) {
    if (observer_ != nullptr) observer_->OnCrash(crash);
  }
  void OnHeal(const FaultState& lasting) {
    if (observer_ != nullptr) observer_->OnHeal(lasting);
  }
  void OnCommand(const Command& command, Time now) {
    if (observer_ != nullptr) observer_->OnCommand(command, now);
  }

 private:
  WorldObserver* observer_ = nullptr;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_OBSERVER_H_
