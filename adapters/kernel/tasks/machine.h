// Machine: all processes and threads of a program on one node, from its start to its end or the
// node's crash. Only one thread runs at a time. Threads change at calls, stalls and spins, as the
// seed chooses. Each has a fiber in the simulator, on which the handlers of its calls wait.
#ifndef STAMPEDE_KERNEL_TASKS_MACHINE_H_
#define STAMPEDE_KERNEL_TASKS_MACHINE_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "stampede/kernel/net/pipe.h"
#include "stampede/kernel/process.h"
#include "stampede/kernel/tasks/host_files.h"
#include "stampede/kernel/tasks/proc_files.h"
#include "stampede/kernel/tasks/record_locks.h"
#include "stampede/kernel/tasks/run_record.h"
#include "stampede/kernel/tasks/sanitizer_report.h"
#include "stampede/kernel/tasks/shared_mappings.h"
#include "stampede/kernel/tasks/stalls.h"
#include "stampede/kernel/tasks/system_v.h"
#include "stampede/kernel/tasks/task.h"

namespace stampede::kernel {

// How a process is started.
struct Launch {
  std::string path;
  std::vector<std::string> arguments;  // with the program's name
  std::vector<std::string> environment;
  std::string folder;
};

// "it exits with status 1". `status` is as wait(2) gives it.
std::string HowItEnds(int status);

class Machine final : public Process {
 public:
  struct Settings {
    const HostFiles& files;
    Duration slack;  // timers expire at multiples of it, because each wake-up is a step of the run
    Duration timeout;
    const StallPlan& stalls;
    std::function<RunRecord&()> record;  // a machine of a shared start gets that of its run later
    std::function<void(StallRule)> on_stall = {};  // this and the next as in Stalls::Settings
    bool names_random_stalls = false;
    // The seed also chooses whom a futex wakes, and who goes on at a sleep of a few microseconds.
    bool varies_threads = false;
    // With these, the program's standard input and output are pipes.
    std::shared_ptr<Pipe> input = {};
    std::shared_ptr<Pipe> output = {};
    // The program may begin as it has in other runs, with the same random numbers: start.cc.
    bool starts_alike = false;
    std::function<void(const std::string& line)> on_line = {};
    // It gets a line of our own for the story. That is whole only if the run keeps one.
    std::function<void(const std::string& line, LineKind)> on_note = {};
    // It gets the name of a call that every Linux has, and this kernel lacks. It returns whether
    // the user has said that the program can do without.
    std::function<bool(const std::string& call)> on_lack = {};
    bool may_exit = false;
    bool may_abort = false;  // otherwise an abort under `may_exit` leaves the run undecided
    const Mount* also_mounted = nullptr;
    std::function<bool(const Machine&)> is_starting = {};  // the server is not ready yet
  };

  // If `launch` has no path, the machine only runs what Spawn() starts.
  Machine(System& system, Settings settings, const Launch& launch);
  ~Machine() override;

  // Starts another process, whose end is no finding. It runs from the next Resume() on.
  std::shared_ptr<const Task> Spawn(const Launch& launch);
  // Ends such a process, and its group.
  void Kill(const Task& spawned);
  // A hash of all calls and their results.
  std::uint64_t digest() const { return digest_; }

  // What there is to say about the finding that has ended it.
  const std::vector<std::string>& details() const { return details_; }

  void Resume() override;
  const char* latest_call() const override;
  bool WaitUntil(absl::FunctionRef<bool()> holds, std::optional<LocalTime> deadline) override;
  bool WaitForDisk(absl::FunctionRef<bool(std::function<void()>)> sync) override;
  void NotePolling() override;
  bool is_alone() const override { return false; }
  Result BrokenPipe() override;
  Result Refuse(std::string_view what, int error) override;
  void Ignore(std::string_view what) override { OnLack(what, 0); }
  void BeforeClose(const Description& description) override;
  int own_id() const override { return task().id; }
  void BeforeUseOf(std::uint64_t inode) override { shared_mappings_.WriteBack(inode); }
  void AfterChangeOf(std::uint64_t inode, std::int64_t offset, std::string_view bytes) override {
    shared_mappings_.Follow(inode, offset, bytes);
  }

  // --- For calls.

  Thread& thread() const { return *thread_; }
  Task& task() const { return *thread_->task; }
  Guest& guest() const { return *thread_->task->guest; }
  const std::vector<std::shared_ptr<Thread>>& threads() const { return threads_; }
  std::vector<std::shared_ptr<Task>>& tasks() { return tasks_; }
  SharedMappings& shared_mappings() { return shared_mappings_; }
  RecordLocks& locks() { return locks_; }
  SystemV& system_v() { return system_v_; }
  const HostFiles& host_files() const { return settings_.files; }
  // The hard limit. If the user has lowered the soft one, it is that.
  int MostDescriptors() const;
  std::uint64_t Random();
  // In nanoseconds, as the vDSO would say.
  std::int64_t ReadClock(bool is_wall);
  // Lets another thread run, if one can.
  void Yield();
  // The same, but time passes after a few of these.
  void GiveWay();
  bool varies_threads() const { return settings_.varies_threads; }
  // Moves the program's clocks on by a span that is too short for a step of the run.
  void PassTime(Duration span) { clocks_.uptime += span.microseconds() * 1'000; }
  // Call it before the current thread waits for its futex.
  void CheckForDeadlock();

  void Note(CaveatKind kind, std::string_view subject) const {
    settings_.record().notes.Note(kind, subject);
  }
  // As Lacks(), for a limit of the host or of this kernel.
  Result HostLacks(std::string_view what, int error);
  // See Doubt. Refuse() calls this unless the error is EPERM.
  void NoteDoubt(std::string_view what);

  // Opens a file of the host or of the disk, in order to map it.
  Result OpenExecutable(const std::string& path, Executable& opened);

  // A copy of the current thread, in `owner`. With no owner it is the first thread of a fork.
  Thread* Clone(std::shared_ptr<Task> owner);
  // On success the thread stands at the start of the new program.
  Result Exec(Launch launch);
  [[noreturn]] void EndThread(int status);
  // `status` is as wait(2) gives it. Does not return if the current thread belongs to the task.
  void EndTask(Task& ended, int status);
  // Returns how many threads it has woken.
  int WakeFutex(Address futex, int most, bool is_shared);

  // Without `to`, any thread of the task may take the signal. signals.cc has these.
  void Signal(Task& target, Thread* to, const siginfo_t& info);
  // Takes one of these signals that is pending for the current thread.
  std::optional<siginfo_t> TakeSignal(Signals wanted);
  static Signals PendingFor(const Thread& one);
  void ReturnFromHandler();

 private:
  static void Serve(void* machine);
  Thread& AddThread(std::shared_ptr<Task> owner, int thread_id);
  void Enter(Thread& next);
  bool MayGoOn(const Thread& one) const;
  void Sleep(std::optional<LocalTime> deadline);
  void RunProgram();
  void TakeTurn();
  bool FollowRemap();
  void HandleTrap();
  void MakeCall();
  void WatchForReport();
  void EndAtReport();
  bool Emulate();
  bool EmulateRandom(std::string_view code);
  void RingAlarms();
  void UseProcessor(std::int64_t nanoseconds);
  Result NoteLack(const std::string& call, const std::string& what, int error);
  void SettleDoubts(const Task* succeeded = nullptr);
  void WeighDoubt();
  void ReleaseRobustLocks(const Thread& owner);
  Result OnLack(std::string_view what, int error) override;
  void Abandon() override;
  void OnLine(const std::string& line) override;

  // certificates.cc
  void LookForCertificate(int opened);
  void NoteFutureCertificates();
  // turns.cc
  void RunUntilTrap();
  bool StepOnce();
  bool StepThrough(std::size_t count, std::vector<Address>& path);
  bool PassBreakpoint();
  bool PerhapsStall(Stalls::Site site);
  std::optional<Update> UpdateAt(Stalls::Site site);
  std::string CodeAt(Stalls::Site site);
  void TellStallsOfOthers();

  // spins.cc
  bool SkipPause();
  bool LookForSpin(std::size_t steps, std::chrono::nanoseconds computed);
  bool IsEndless(const Thread& one) const;
  bool HasInput() const;
  void SleepInSpin(LocalTime until);
  bool MoveOnInSpin();
  void WaitInSpin();
  void WaitInGuessedSpin();
  void NoteOpenSpins() const;

  // signals.cc
  siginfo_t* QueuedBy(Task& owner, int timer) const;
  void Fault(const Trap& trap);
  void DieOfStoreWithoutRoom();
  void LookForMissedSigio();
  // `restarts`: the thread's call was interrupted, and SA_RESTART would repeat it.
  void DeliverSignals(bool restarts);
  bool EnterHandler(const siginfo_t& info, const Action& action, Signals blocked);
  void JudgeEndOfChild(int signal, const siginfo_t& info);
  void NoteAbort(const Task& aborted, const std::string& how);
  void TellWhereItHangs(Address instruction, Address stack);

  // start.cc
  struct Loaded;
  std::shared_ptr<Task> Start(const Launch& launch, bool is_first);
  absl::Status Load(const Launch& launch, bool starts_alike, Loaded& loaded);
  bool IsOnlyLoading(bool starts_alike);
  bool LoadOn(bool starts_alike, bool& may_read_random);

  const Settings settings_;
  const OnOneCore on_one_core_;
  SharedMappings shared_mappings_;
  RecordLocks locks_;
  SystemV system_v_;
  Stalls stalls_;
  SanitizerReport report_;
  int resumes_of_report_ = 0;
  std::vector<std::string> details_;
  ProcFiles proc_files_{*this};
  std::vector<std::shared_ptr<Task>> tasks_;  // until they are waited for
  std::vector<std::shared_ptr<Thread>> threads_;
  Thread* thread_ = nullptr;  // the current one
  int latest_id_ = 0;
  int threads_made_ = 0;
  std::map<std::uint64_t, std::uint64_t> pinned_turns_;  // by Thread::processors with one bit
  std::uint64_t changes_ = 1;                            // grows with all that may end a wait
  int calls_left_ = 0;                                   // until time has passed
  std::optional<LocalTime> latest_resume_;
  std::uint64_t all_calls_ = 0;
  std::vector<std::string> doubts_;  // those of RunRecord::doubts that are open here
  std::uint64_t switch_one_in_ = 1;
  ClockPage clocks_{};
  bool is_loading_ = false;
  std::uint64_t draws_ = 0;  // while it loads
  std::int64_t latest_number_ = -1;
  std::uint64_t digest_ = 0;
  std::vector<std::string> last_lines_;  // kept only for TellWhereItHangs()
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_MACHINE_H_
