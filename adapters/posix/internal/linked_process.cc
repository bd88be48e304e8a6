#include "stampede/posix/internal/linked_process.h"

#include <algorithm>
#include <cstring>
#include <cxxabi.h>
#include <exception>
#include <sys/mman.h>
#include <typeinfo>
#include <unistd.h>

#include "stampede/kernel/calls/call_table.h"
#include "stampede/posix/internal/kernel_names.h"
#include "stampede/posix/internal/library_heap.h"
#include "stampede/posix/internal/linked_service.h"

namespace stampede::posix::internal {
namespace {

thread_local LinkedProcess* running_process = nullptr;

const CallTable& AllCalls() {
  static const CallTable table = [] {
    CallTable all = CallTable::OfKernel();
    for (const auto add : {AddLibraryCalls, AddLookupCalls, AddProcessCalls, AddStdioCalls})
      add(all);
    return all;
  }();
  return table;
}

std::string NameOfType(const std::type_info* type) {
  int status = 0;
  char* const plain =
      type == nullptr ? nullptr : abi::__cxa_demangle(type->name(), nullptr, nullptr, &status);
  std::string name = plain == nullptr ? "something" : plain;
  std::free(plain);
  return name;
}

// Destructors that run for an exception leave AddressSanitizer's marks in their frames.
void ForgetFrames(std::span<char> stack) {
  Unpoison(stack.data(),
           static_cast<std::size_t>(static_cast<char*>(__builtin_frame_address(0)) - stack.data()));
}

}  // namespace

bool IsLinkedProgram(MainFunction main) {
  return Image::Of(main) != nullptr;
}

Kernel::Service LinkedService(MainFunction main, std::string_view name, Command command,
                              bool may_exit) {
  const auto start = [main, name](System& system, const Command& given) {
    return std::make_unique<LinkedProcess>(system, main, name, given);
  };
  return {start, std::move(command), may_exit};
}

LinkedProcess::LinkedProcess(System& system, MainFunction main, std::string_view name,
                             const Command& command)
    : Process(system),
      main_(main),
      image_(Image::Of(main)),
      arena_(env().self()),
      globals_(image_),
      fiber_(arena_.stack(), Run, this) {
  own_ = &table_;
  gathered_ = &room_;
  arena_.has_junk = command.hazards.junk_memory;
  LinkComposedCalls();
  LinkOverrides();
  id = static_cast<int>(env().Random(2, 32'767));
  initstate_r(1, reinterpret_cast<char*>(random_state.data()), sizeof(random_state), &random);
  arguments_.push_back(Copy(name));
  for (const std::string& argument : command.arguments) arguments_.push_back(Copy(argument));
  arguments_.push_back(nullptr);
  for (const std::string& entry : command.environment) environment_.push_back(Copy(entry));
  environment_.push_back(nullptr);
  library.Start(arguments_[0], environment_.data());
  OpenStandardStreams();
}

// The descriptions close their connections, as the kernel does for a process that ends.
LinkedProcess::~LinkedProcess() {
  resources.clear();
  while (!table_.descriptors.empty()) {
    table_.descriptors.back().description.reset();
    table_.descriptors.pop_back();
  }
  for (const auto& [begin, end] : mappings) munmap(begin, static_cast<std::size_t>(end - begin));
  FreeLibraryBlocksOf(arena_);
}

char* LinkedProcess::Copy(std::string_view text) {
  return static_cast<char*>(
      std::memcpy(arena_.Allocate(text.size() + 1), text.data(), text.size()));
}

void LinkedProcess::SetVariable(std::string_view entry, bool overwrites) {
  const std::string_view name = entry.substr(0, entry.find('=') + 1);
  std::vector<char*> entries;
  for (char** each = environ; each != nullptr && *each != nullptr; ++each) entries.push_back(*each);
  environment_ = std::move(entries);
  const auto found = std::ranges::find_if(
      environment_, [name](std::string_view one) { return one.starts_with(name); });
  if (found == environment_.end()) {
    environment_.push_back(Copy(entry));
  } else if (overwrites) {
    *found = Copy(entry);
  }
  environment_.push_back(nullptr);
  environ = environment_.data();
}

void LinkedProcess::Keep(const void* held, std::unique_ptr<Resource> resource) {
  resource->age = resources_kept_++;
  resources[held] = std::move(resource);
}

// A flush may wait, so the loop owns no memory.
Result LinkedProcess::FlushResources() {
  Result error = 0;
  for (std::uint64_t below = resources_kept_;;) {
    Resource* newest = nullptr;
    for (const auto& [held, resource] : resources) {
      if (resource->age < below && (newest == nullptr || resource->age > newest->age))
        newest = resource.get();
    }
    if (newest == nullptr) return error;
    below = newest->age;
    if (const Result failed = newest->Flush()) error = failed;
  }
}

// --- Running -------------------------------------------------------------------------------------

LinkedProcess& LinkedProcess::Running() {
  return *running_process;
}

bool LinkedProcess::AnyRuns() {
  return running_process != nullptr;
}

void LinkedProcess::Resume() {
  if (end_.has_value() || syncs_) return;
  globals_.Enter();
  library.Exchange();
  console_.Enter();
  running_process = this;
  fiber_.Resume();
  running_process = nullptr;
  console_.Leave();
  library.Exchange();
  globals_.Leave();
}

void LinkedProcess::CallBack(absl::FunctionRef<void()> code) {
  const Outside afterwards;
  hosted::internal::current_simulator = Simulate;
  current_arena = &arena_;
  code();
}

void LinkedProcess::Run(void* process) {
  LinkedProcess& self = *static_cast<LinkedProcess*>(process);
  const int count = static_cast<int>(self.arguments_.size()) - 1;
  if (self.image_ != nullptr) {
    for (const Image::Destructor destruct : self.image_->destructors)
      self.at_exit.push_back({destruct});
  }
  errno = 0;
  self.CallBack([&] {
    try {
      if (self.image_ != nullptr) {
        for (const Image::Constructor construct : self.image_->constructors)
          construct(count, self.arguments_.data(), environ);
      }
      const int status = self.main_(count, self.arguments_.data(), environ);
      const Outside outside;
      self.Exit(status, Exits::kNormally);
    } catch (const std::exception& exception) {
      ForgetFrames(self.arena_.stack());
      const char* const what = exception.what();
      const Outside outside;
      self.env().Log("uncaught: {}", std::string(what));
      self.Abort("it throws " + NameOfType(&typeid(exception)));
    } catch (...) {
      ForgetFrames(self.arena_.stack());
      const Outside outside;
      self.Abort("it throws " + NameOfType(abi::__cxa_current_exception_type()));
    }
  });
}

Result LinkedProcess::Simulate(hosted::internal::Call call,
                               const hosted::internal::Arguments& arguments) {
  const Outside outside;
  LinkedProcess& self = Running();
  self.latest_call_ = call;
  if (const auto handler = AllCalls().HandlerOf(call)) {
    const int before = errno;  // other nodes may run before the call returns
    const Result result = handler(self, arguments);
    const Fails how = AllCalls().FailureOf(call);
    constexpr Result kMostError = 4'095;
    const bool fails = how != Fails::kNever && -kMostError <= result && result < 0;
    errno = fails ? static_cast<int>(-result) : before;
    return !fails ? result : how == Fails::kWithNull ? 0 : -1;
  }
  using enum hosted::internal::CallKind;
  if (const auto kind = KindOf(call);
      kind == kThread || kind == kProcess || kind == kProcessPointer)
    self.Fail(ClaimOf(call));
  self.Fail("the program makes only calls that are simulated: " + std::string(self.latest_call()) +
            "()");
}

// --- Waiting -------------------------------------------------------------------------------------

bool LinkedProcess::WaitUntil(absl::FunctionRef<bool()> holds, std::optional<LocalTime> deadline) {
  while (!holds()) {
    if (deadline.has_value() && *deadline <= env().Now()) return false;
    wake_at_ = EarliestOf(deadline);
    polls_ = 0;
    fiber_.Suspend();
  }
  return true;
}

void LinkedProcess::Print(std::string_view text) {
  if (env().Logs()) Process::Print(text);
}

bool LinkedProcess::WaitForDisk(absl::FunctionRef<bool(std::function<void()>)> sync) {
  const auto done = [this] {
    syncs_ = false;
    system().resume();
  };
  if (!sync(done)) return false;
  syncs_ = true;
  wake_at_.reset();
  polls_ = 0;
  fiber_.Suspend();
  return true;
}

// Time stands still within a step, so a loop that waits by looking would never end.
void LinkedProcess::NotePolling() {
  constexpr int kMostPolls = 1'000;
  ++all_polls_;
  if (++polls_ >= kMostPolls) WaitUntil([] { return false; }, env().Now() + Milliseconds(1));
}

// A poll takes a microsecond, as above. Programs seed random numbers with clock(), so each process
// begins at another value.
std::optional<Duration> LinkedProcess::processor_time() const {
  return Microseconds(id + all_polls_);
}

// --- Ending --------------------------------------------------------------------------------------

void LinkedProcess::Abandon() {
  while (true) fiber_.Suspend();
}

void LinkedProcess::RunHandlers(ExitHandlers& handlers, int status) {
  while (!handlers.empty()) {
    const ExitHandler handler = handlers.back();
    handlers.pop_back();
    CallBack([&] {
      handler.plain != nullptr ? handler.plain(handler.argument)
                               : handler.with_status(status, handler.argument);
    });
  }
}

void LinkedProcess::Exit(int status, Exits how) {
  if (how == Exits::kQuickly) RunHandlers(at_quick_exit, status);
  if (how == Exits::kNormally) {
    RunHandlers(at_exit_of_thread, status);
    RunHandlers(at_exit, status);
    FlushResources();
  }
  Die("it exits with status " + std::to_string(status & 255));
}

void LinkedProcess::Abort(const std::string& how) {
  if (allowed_exits.AllowAt(env().Now())) Die(how);
  Fail("the program keeps running: " + how);
}

bool LinkedProcess::Handle(int signal) {
  const struct sigaction action = signal_actions[signal];
  if (action.sa_handler == SIG_DFL) return false;
  if (action.sa_handler == SIG_IGN) return true;
  if ((static_cast<unsigned>(action.sa_flags) & SA_RESETHAND) != 0) signal_actions[signal] = {};
  siginfo_t info{};
  info.si_signo = signal;
  CallBack([&] {
    (action.sa_flags & SA_SIGINFO) != 0 ? action.sa_sigaction(signal, &info, nullptr)
                                        : action.sa_handler(signal);
  });
  return true;
}

Result LinkedProcess::BrokenPipe() {
  if (sigismember(&blocked_signals, SIGPIPE) != 1 && !Handle(SIGPIPE))
    Fail("the program survives a peer that is gone: SIGPIPE ends it");
  return -EPIPE;
}

}  // namespace stampede::posix::internal
