// Node: one incarnation of a server or a client. It joins the World's steps to a kernel.
#ifndef STAMPEDE_BINARIES_NODE_H_
#define STAMPEDE_BINARIES_NODE_H_

#include <memory>
#include <optional>
#include <string>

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
  ~Node();

  // Calls `act`, and lets the programs run until they wait. A step may do this several times.
  void Run(const Input<Binaries>& input, FileFaults faults, Effects<Binaries>& out,
           absl::FunctionRef<void()> act);

  // Takes its own of these. Random stalls wait until the cluster `is_ready`.
  void SetStalls(const StallsOfRun& stalls, bool is_ready);

  // These are for `act`. The first takes segments, syncs and the kernel's timers.
  void Take(const Input<Binaries>& input);
  // Starts the program, or kills it and starts it again.
  void StartProgram();
  // Of a server: goes on towards readiness and with the commands of the setup.
  void Prepare();
  // Of a server: takes a step now and then, since faults strike only while nodes take steps.
  void Tick();
  // Of a node with pipes: writes to the standard input of its program.
  void Feed(const std::string& bytes);

  // Empties the pipe of its standard output. Returns whether the program may have more.
  bool DrainOutput();
  // A whole line of that.
  std::optional<std::string> TakeLine();
  // Adds a line to the story, and marks the step.
  static void Tell(Effects<Binaries>& out, const std::string& line);
  bool has_program() const { return kernel_.has_value(); }
  std::uint64_t calls() const { return machine() == nullptr ? 0 : machine()->digest(); }
  Startup& startup() const { return *startup_; }
  kernel::Machine* machine() const;

 private:
  std::unique_ptr<kernel::Process> NewMachine(kernel::System& system);
  void OnLine(const std::string& line);
  void SetUp();

  const NodePlan& plan_;
  const std::shared_ptr<Startup> startup_;
  kernel::Traits traits_;
  const bool varies_threads_;
  kernel::StallPlan stalls_;
  hosted::internal::Host host_;
  std::uint64_t runs_ = 0;  // of Run()
  int starts_ = 0;

  std::optional<LocalTime> began_;
  bool has_printed_ready_ = false;
  bool will_prepare_ = false;  // a timer is set
  std::size_t commands_done_ = 0;
  std::shared_ptr<const kernel::Task> command_;  // of the setup

  std::shared_ptr<kernel::Pipe> input_;
  std::shared_ptr<kernel::Pipe> output_;
  std::string printed_;

  std::optional<kernel::Kernel> kernel_;
};

}  // namespace stampede::binaries

#endif  // STAMPEDE_BINARIES_NODE_H_
