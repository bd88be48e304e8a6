#include "stampede/kernel/tasks/stacks.h"

#include <algorithm>
#include <array>
#include <linux/futex.h>
#include <map>
#include <optional>
#include <pthread.h>
#include <sys/syscall.h>
#include <tuple>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "stampede/core/text/message_text.h"
#include "stampede/kernel/net/socket.h"

namespace stampede::kernel {
namespace {

constexpr std::size_t kMostFrames = 16;

struct StackFrame {
  const Mapping* mapping = nullptr;
  Address at = 0;  // in its file; for a caller, within the call
};

std::optional<Address> WordAt(const Task& task, Address at) {
  Address word = 0;
  if (task.guest->Read(at, {reinterpret_cast<char*>(&word), sizeof(word)}) == 0)
    return std::nullopt;
  return word;
}

// The first byte of a call may be a breakpoint.
bool FollowsCall(const Task& task, Address at) {
  std::array<char, 8> code{};
  task.guest->Read(at - code.size(), code);
  const auto begins = [&code](std::size_t size, char opcode) {
    return code[code.size() - size] == opcode || code[code.size() - size] == kBreakpoint;
  };
  return begins(5, '\xE8') ||
         std::ranges::any_of(std::array<std::size_t, 5>{2, 3, 4, 6, 7}, [&](std::size_t size) {
           return begins(size, '\xFF') && (code[code.size() - size + 1] & 0x38) == 0x10;
         });
}

// Follows the rules for unwinding as far as they go. Code of a JIT and the frames of signals have
// none that we know. From there on it takes each word of the stack that points behind a call, as
// the kernel does in its own reports. Some of those are left from earlier calls.
std::vector<StackFrame> FramesOf(const Task& task, Address at, Address stack, Address base) {
  std::vector<StackFrame> frames;
  while (const Mapping* const mapping = frames.size() < kMostFrames ? task.CodeAt(at) : nullptr) {
    frames.push_back({mapping, at - mapping->bias});
    const std::optional<FrameRule> rule = mapping->code->RuleAt(frames.back().at);
    if (!rule.has_value()) break;
    if (rule->is_outermost) return frames;
    const Address caller = (rule->is_from_base ? base : stack) + static_cast<Address>(rule->offset);
    const std::optional<Address> behind = WordAt(task, caller - sizeof(Address));
    if (!behind.has_value() || task.CodeAt(*behind) == nullptr) break;
    if (rule->base_at.has_value())
      base = WordAt(task, caller + static_cast<Address>(*rule->base_at)).value_or(0);
    at = *behind - 1;
    stack = caller;
  }
  constexpr Address kMostBytes = 32 << 10;
  for (Address from = stack; from < stack + kMostBytes && frames.size() < kMostFrames;
       from += sizeof(Address)) {
    const std::optional<Address> word = WordAt(task, from);
    if (!word.has_value()) break;
    const Mapping* const mapping = task.CodeAt(*word);
    if (mapping != nullptr && FollowsCall(task, *word))
      frames.push_back({mapping, *word - 1 - mapping->bias});
  }
  return frames;
}

// Without those of the C library and of Go itself.
std::vector<StackFrame> OwnFramesOf(const Thread& thread) {
  std::vector<StackFrame> frames = FramesOf(*thread.task, thread.general(REG_RIP),
                                            thread.general(REG_RSP), thread.general(REG_RBP));
  std::erase_if(frames, [](const StackFrame& frame) {
    CodeFile& code = *frame.mapping->code;
    const CodeFile::Function* const function = code.FunctionAt(frame.at);
    if (code.IsOfRuntime() || function == nullptr) return true;
    // The standard libraries of C++ and Rust, where they were not inlined.
    const std::string symbol = code.SymbolOf(*function);
    return code.IsOfGoItself(*function) || symbol.find("__gthread_") != symbol.npos ||
           std::ranges::any_of(std::array{"_ZNSt", "_ZSt", "_ZN3std", "_ZN4core"},
                               [&](const char* one) { return symbol.starts_with(one); });
  });
  return frames;
}

std::string ShowFrame(const StackFrame& frame) {
  constexpr std::size_t kLongestName = 70;
  CodeFile& code = *frame.mapping->code;
  const SourcePlace place = code.PlaceAt(frame.at);
  const std::string at = place.line.empty() ? code.NameOfSite(frame.at) : place.line;
  if (place.function.empty()) return "at " + at;
  const std::string function = "in `" + internal::Clipped(place.function, kLongestName) + "`";
  return at.size() > kLongestName ? function : function + ", at " + at;
}

bool WaitsWithoutTimeout(const Thread& thread) {
  return !thread.has_ended && thread.futex != 0 && thread.arguments[3] == 0;
}

// Of the mutex for which the thread waits; or null. A contended mutex of glibc holds 2, and a
// robust one its holder and FUTEX_WAITERS.
const Thread* HolderFor(const Thread& thread, Threads threads) {
  pthread_mutex_t mutex{};
  const auto expected = static_cast<unsigned>(thread.arguments[2]);
  if (!WaitsWithoutTimeout(thread) || (expected != 2 && (expected & FUTEX_WAITERS) == 0))
    return nullptr;
  thread.task->guest->Read(thread.futex, {reinterpret_cast<char*>(&mutex), sizeof(mutex)});
  const auto& fields = mutex.__data;
  const auto holder =
      std::ranges::find(threads, fields.__owner, [](const auto& one) { return one->id; });
  constexpr int kRobust = 16;
  const unsigned contended =
      (fields.__kind & kRobust) != 0 ? static_cast<unsigned>(fields.__owner) | FUTEX_WAITERS : 2;
  const bool is_mutex = expected == contended &&
                        static_cast<unsigned>(fields.__lock) == contended && fields.__nusers > 0 &&
                        fields.__nusers <= threads.size() && (fields.__kind & ~0x3FF) == 0;
  return is_mutex && holder != threads.end() ? holder->get() : nullptr;
}

// The address of the peer, if the thread waits for room in a connection; or "".
std::string ReceiverThatBlocks(const Thread& one) {
  constexpr std::int64_t kSends[] = {SYS_write, SYS_writev, SYS_sendto, SYS_sendmsg, SYS_sendfile};
  const auto* const socket = dynamic_cast<const Socket*>(one.used.get());
  if (socket == nullptr || one.deadline.has_value() || std::ranges::count(kSends, one.number) == 0)
    return "";
  Endpoint peer;
  return socket->PeerName().value_or(SocketName()).Read(peer) == 0 ? peer.ToString() : "";
}

}  // namespace

std::string NameOfThread(const Thread& thread) {
  const std::string number = absl::StrCat("thread ", thread.number_in_node);
  return thread.name.empty() ? number : number + " (" + internal::AsAscii(thread.name) + ")";
}

std::string WhereIs(const Thread& thread, bool is_in_call) {
  const Address at = thread.general(REG_RIP);
  const Mapping* const mapping = thread.task->CodeAt(at);
  if (mapping == nullptr) return "in code of no file";
  const std::string here = ShowFrame({mapping, at - mapping->bias});
  const std::vector<StackFrame> own = OwnFramesOf(thread);
  if (own.empty() || own[0].at == at - mapping->bias) return here;
  return is_in_call ? ShowFrame(own[0]) : here + ", called " + ShowFrame(own[0]);
}

std::vector<std::string> Backtrace(const Task& task, Address instruction, Address stack,
                                   Address base) {
  std::vector<std::string> lines;
  for (const auto& [mapping, at] : FramesOf(task, instruction, stack, base)) {
    const std::string line = mapping->code->PlaceAt(at).line;
    lines.push_back(absl::StrCat("#", lines.size(), " ", mapping->code->SymbolAt(at), " in ",
                                 mapping->path, line.empty() ? "" : ", at ", line));
  }
  return lines;
}

// Some programs let one thread lock a mutex twice and another unlock it, so that cycle is no proof.
bool ClosesDeadlock(const Thread& thread, Threads threads) {
  const Thread* next = HolderFor(thread, threads);
  if (next == &thread) return false;
  for (std::size_t i = 0; i < threads.size() && next != nullptr && next != &thread; ++i)
    next = HolderFor(*next, threads);
  return next == &thread;
}

std::vector<std::string> DescribeWaits(Threads threads) {
  // By rank, and by what is said after the names.
  std::map<std::pair<int, std::string>, std::vector<const Thread*>> groups;
  for (const auto& one : threads) {
    if (one->has_ended) continue;
    const std::string receiver = ReceiverThatBlocks(*one);
    if (receiver.empty() && !WaitsWithoutTimeout(*one) && !one->spin.waits && !one->spin.pauses)
      continue;
    const std::vector<StackFrame> own = OwnFramesOf(*one);
    if (own.empty()) continue;
    const std::string place =
        ShowFrame(own[0]) + (own.size() > 1 ? ", called " + ShowFrame(own[1]) : "");
    const Thread* const holder = HolderFor(*one, threads);
    if (!receiver.empty()) {
      groups[{0, absl::StrCat("is blocked in a write to ", receiver, ", ", place)}].push_back(
          one.get());
    } else if (holder != nullptr) {
      const bool is_last = HolderFor(*holder, threads) == nullptr;
      const std::string who = holder == one.get() ? "it" : NameOfThread(*holder);
      const int rank = holder == one.get() || ClosesDeadlock(*one, threads) ? 0 : is_last ? 1 : 2;
      groups[{rank, "waits for a mutex that " + who + " holds, " + place}].push_back(one.get());
    } else {
      groups[{one->futex == 0 ? 1 : 3, (one->futex == 0 ? "spins " : "waits ") + place}].push_back(
          one.get());
    }
  }
  std::vector<std::string> lines;
  for (const auto& [what, members] : groups) {
    const std::size_t more = members.size() - 1;
    lines.push_back(absl::StrCat(NameOfThread(*members[0]), " ", what.second,
                                 more == 0 ? "" : absl::StrCat(" (and ", more, " more like it)")));
  }
  return lines;
}

}  // namespace stampede::kernel
