#include "stampede/posix/internal/process.h"

#include <algorithm>
#include <cstring>
#include <cxxabi.h>
#include <exception>
#include <sys/mman.h>
#include <typeinfo>
#include <unistd.h>

#include "stampede/posix/internal/call_table.h"
#include "stampede/posix/internal/devices.h"
#include "stampede/posix/internal/library_heap.h"
#include "stampede/posix/internal/sanitizer.h"

namespace stampede::posix::internal {
namespace {

thread_local Process* running_process = nullptr;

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

Process::Process(hosted::internal::Host& host, MainFunction main, std::string_view name,
                 const Command& command, std::function<void()> resume)
    : host_(host),
      resume_(std::move(resume)),
      main_(main),
      image_(Image::Of(main)),
      arena_(host.env().self()),
      globals_(image_),
      console_(host.env()),
      fiber_(arena_.stack(), Run, this) {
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
  Open(NewDevice(*this, Device::kNull, O_RDONLY), false);
  for (int i = 0; i < 2; ++i) Open(NewDevice(*this, Device::kConsole, O_WRONLY), false);
}

// The descriptions close their connections, as the kernel does for a process that ends.
Process::~Process() {
  resources.clear();
  while (!descriptors_.empty()) {
    descriptors_.back().description.reset();
    descriptors_.pop_back();
  }
  for (const auto& [begin, end] : mappings) munmap(begin, static_cast<std::size_t>(end - begin));
  FreeLibraryBlocksOf(arena_);
}

char* Process::Copy(std::string_view text) {
  return static_cast<char*>(
      std::memcpy(arena_.Allocate(text.size() + 1), text.data(), text.size()));
}

void Process::SetVariable(std::string_view entry, bool overwrites) {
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

void Process::Keep(const void* held, std::unique_ptr<Resource> resource) {
  resource->age = resources_kept_++;
  resources[held] = std::move(resource);
}

// A flush may wait, so the loop owns no memory.
void Process::FlushResources() {
  for (std::uint64_t below = resources_kept_;;) {
    Resource* newest = nullptr;
    for (const auto& [held, resource] : resources) {
      if (resource->age < below && (newest == nullptr || resource->age > newest->age))
        newest = resource.get();
    }
    if (newest == nullptr) return;
    below = newest->age;
    newest->Flush();
  }
}

// --- Running -------------------------------------------------------------------------------------

Process& Process::Running() {
  return *running_process;
}

bool Process::AnyRuns() {
  return running_process != nullptr;
}

bool Process::is_running() const {
  return running_process == this;
}

void Process::Resume() {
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

void Process::CallBack(absl::FunctionRef<void()> code) {
  const Outside afterwards;
  hosted::internal::current_simulator = Simulate;
  current_arena = &arena_;
  code();
}

void Process::Run(void* process) {
  Process& self = *static_cast<Process*>(process);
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
      self.Die("it throws " + NameOfType(&typeid(exception)));
    } catch (...) {
      ForgetFrames(self.arena_.stack());
      const Outside outside;
      self.Die("it throws " + NameOfType(abi::__cxa_current_exception_type()));
    }
  });
}

Result Process::Simulate(hosted::internal::Call call,
                         const hosted::internal::Arguments& arguments) {
  const Outside outside;
  Process& self = Running();
  self.latest_call_ = call;
  if (const auto handler = CallTable::Get().HandlerOf(call)) return handler(self, arguments);
  using enum hosted::internal::CallKind;
  if (const auto kind = KindOf(call);
      kind == kThread || kind == kProcess || kind == kProcessPointer)
    self.Fail(ClaimOf(call));
  self.Fail("the program makes only calls that are simulated: " + std::string(self.latest_call()) +
            "()");
}

// --- Waiting -------------------------------------------------------------------------------------

bool Process::WaitUntil(absl::FunctionRef<bool()> holds, std::optional<LocalTime> deadline) {
  while (!holds()) {
    if (deadline.has_value() && *deadline <= env().Now()) return false;
    wake_at_ = deadline;
    for (const Descriptor& each : descriptors_) {
      const auto at = each.description == nullptr ? std::nullopt : each.description->deadline();
      if (at.has_value()) wake_at_ = std::min(wake_at_.value_or(*at), *at);
    }
    polls_ = 0;
    fiber_.Suspend();
  }
  return true;
}

bool Process::Await(absl::FunctionRef<bool()> holds, bool waits,
                    std::optional<LocalTime> deadline) {
  if (waits) return WaitUntil(holds, deadline);
  if (holds()) return true;
  NotePolling();
  return false;
}

bool Process::WaitForDisk(absl::FunctionRef<bool(std::function<void()>)> sync) {
  const auto done = [this] {
    syncs_ = false;
    resume_();
  };
  if (!sync(done)) return false;
  syncs_ = true;
  wake_at_.reset();
  polls_ = 0;
  fiber_.Suspend();
  return true;
}

// Time stands still within a step, so a loop that waits by looking would never end.
void Process::NotePolling() {
  constexpr int kMostPolls = 1'000;
  if (++polls_ >= kMostPolls) WaitUntil([] { return false; }, env().Now() + Milliseconds(1));
}

// --- Ending --------------------------------------------------------------------------------------

void Process::Stop(End end) {
  console_.EndLine();
  end_ = std::move(end);
  wake_at_.reset();
  while (true) fiber_.Suspend();
}

void Process::RunHandlers(ExitHandlers& handlers, int status) {
  while (!handlers.empty()) {
    const ExitHandler handler = handlers.back();
    handlers.pop_back();
    CallBack([&] {
      handler.plain != nullptr ? handler.plain(handler.argument)
                               : handler.with_status(status, handler.argument);
    });
  }
}

void Process::Exit(int status, Exits how) {
  if (how == Exits::kQuickly) RunHandlers(at_quick_exit, status);
  if (how == Exits::kNormally) {
    RunHandlers(at_exit_of_thread, status);
    RunHandlers(at_exit, status);
    FlushResources();
  }
  Die("it exits with status " + std::to_string(status & 255));
}

void Process::Die(std::string how) {
  Stop({std::move(how), false});
}

void Process::Fail(std::string claim) {
  Stop({std::move(claim), true});
}

void Process::Lacks(std::string_view what) {
  Fail("the program makes only calls that are simulated: " + std::string(latest_call()) + "() " +
       std::string(what));
}

Result Process::BrokenPipe() {
  if (sigismember(&blocked_signals, SIGPIPE) == 1) return -EPIPE;
  const struct sigaction action = signal_actions[SIGPIPE];
  if (action.sa_handler == SIG_DFL)
    Fail("the program survives a peer that is gone: SIGPIPE ends it");
  if (action.sa_handler == SIG_IGN) return -EPIPE;
  if ((static_cast<unsigned>(action.sa_flags) & SA_RESETHAND) != 0) signal_actions[SIGPIPE] = {};
  siginfo_t info{};
  info.si_signo = SIGPIPE;
  CallBack([&] {
    (action.sa_flags & SA_SIGINFO) != 0 ? action.sa_sigaction(SIGPIPE, &info, nullptr)
                                        : action.sa_handler(SIGPIPE);
  });
  return -EPIPE;
}

// --- Descriptors ---------------------------------------------------------------------------------

Process::Descriptor& Process::descriptor(int number) {
  if (number >= descriptors()) descriptors_.resize(static_cast<std::size_t>(number) + 1);
  return descriptors_[static_cast<std::size_t>(number)];
}

Result Process::Open(std::shared_ptr<Description> description, bool closes_on_exec, int least) {
  int number = least;
  while (IsOpen(number)) ++number;
  if (number >= kMostDescriptors) return -EMFILE;
  descriptor(number) = {std::move(description), closes_on_exec};
  return number;
}

}  // namespace stampede::posix::internal
