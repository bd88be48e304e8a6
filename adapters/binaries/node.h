// Node: one incarnation of a server or a client. It joins the World's steps to a kernel.
#ifndef STAMPEDE_BINARIES_NODE_H_
#define STAMPEDE_BINARIES_NODE_H_

#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/functional/function_ref.h"
#include "stampede/binaries/protocol.h"
#include "stampede/hosted/internal/host.h"
#include "stampede/kernel/kernel.h"
#include "stampede/kernel/tasks/machine.h"

namespace stampede::binaries {

class Node {
 public:
  Node(const Context<Binaries>& context, const Boot<Binaries>& boot);
  Node(const Node&) = delete;
  Node& operator=(const Node&) = delete;
  virtual ~Node();

  // Calls `act`, and lets the programs run until they wait. A step may do this several times.
  void Run(const Input<Binaries>& input, FileFaults faults, Effects<Binaries>& out,
           absl::FunctionRef<void()> act);
  // Call it at the end of a step. It goes on with the commands that run beside the program.
  virtual void GoOn(const Input<Binaries>&, FileFaults, Effects<Binaries>&) {}

  // No action can begin here any more.
  void Withdraw(Effects<Binaries>& out) { Offer(0, out); }

  // Takes its own of these. Random stalls wait until the cluster `is_ready`.
  void SetStalls(const StallsOfRun& stalls, bool is_ready);
  // A node of a shared start becomes one of this run. `synced` is what its disk has made durable.
  virtual void Join(const Context<Binaries>& context, const hosted::internal::Disk& synced);

  // These are for `act`. The first takes segments, syncs and timers.
  void Take(const Input<Binaries>& input);
  // Starts the program, or kills it and starts it again.
  void StartProgram() { Start(kernel_); }
  // Takes a step now and then, since faults strike only while nodes take steps.
  void Tick();
  // Of a node with pipes: writes to the standard input of its program.
  void Feed(const std::string& bytes);

  // Empties the pipe of its standard output. Returns whether the program may have more.
  bool DrainOutput();
  // A whole line of that.
  std::optional<std::string> TakeLine();
  // Adds a line to the story, and marks the step.
  static void Tell(Effects<Binaries>& out, const std::string& line,
                   LineKind kind = LineKind::kOther);
  // Whether some claim has failed that no step has reported yet.
  bool has_failures() const { return !failures_.empty(); }
  bool has_program() const { return kernel_.has_value(); }
  std::uint32_t incarnation() { return host_.env().incarnation(); }
  // A hash of the system calls of its programs, and their number.
  std::uint64_t calls() const;
  std::uint64_t CountCalls() const;
  Startup& startup() const { return *startup_; }
  kernel::Machine* machine() const { return MachineOf(kernel_); }
  std::vector<kernel::Machine*> machines() const;

 protected:
  using Command = std::shared_ptr<const kernel::Task>;

  // What the program is at this start. Without a path, the machine waits for commands.
  virtual kernel::Launch LaunchOfProgram();
  virtual void OnLine(const std::string& line);
  // Whether the program has yet to meet the conditions of `ready`.
  virtual bool IsStarting(const kernel::Machine&) const { return false; }
  // The timer of an action or a driver was fired. `place` is among those of the plan, actions
  // first.
  virtual void Begin(std::size_t /*place*/) {}
  // Sets the timers of these places, and cancels the others.
  void Offer(std::uint64_t places, Effects<Binaries>& out);

  static kernel::Machine* MachineOf(const std::optional<kernel::Kernel>& kernel);
  void Start(std::optional<kernel::Kernel>& kernel);
  // REQUIRES: the kernel has a machine.
  static Command Spawn(std::optional<kernel::Kernel>& kernel, const kernel::Launch& launch);
  void Say(const std::string& line, LineKind kind = LineKind::kOther);
  // The node goes on, so that the claim can be disabled.
  void Fail(Failure failure) {
    if (failed_claims_.insert(failure.claim).second) failures_.push_back(std::move(failure));
  }
  // Call it when the servers are set up and the first driver has ended.
  void EndSetup();

  const NodePlan& plan_;
  hosted::internal::Host host_;
  std::optional<kernel::Kernel> kernel_;
  std::optional<kernel::Kernel> for_drivers_;  // it outlasts the starts of a client's program

 private:
  std::unique_ptr<kernel::Process> NewMachine(kernel::System& system, bool is_for_drivers);
  void Report(Effects<Binaries>& out);
  void FollowStop(bool is_stopped);
  bool MayAbort() const;
  bool MayExit() const { return plan_.may_exit || MayAbort(); }

  std::shared_ptr<Startup> startup_;
  kernel::Traits traits_;
  const bool varies_threads_;
  kernel::StallPlan stalls_;
  const Assertions assertions_;
  hosted::internal::Disk synced_before_;
  std::uint64_t runs_ = 0;  // of Run()
  int starts_ = 0;
  bool was_stopped_ = false;
  bool awaits_end_of_stop_ = false;
  std::uint64_t offered_ = 0;
  std::set<std::string> failed_claims_;
  std::deque<Failure> failures_;  // a step reports one

  std::shared_ptr<kernel::Pipe> input_;
  std::shared_ptr<kernel::Pipe> output_;
  std::string printed_;
};

}  // namespace stampede::binaries

#endif  // STAMPEDE_BINARIES_NODE_H_
