// The instructions whose results would differ from run to run.
#include <array>
#include <cpuid.h>
#include <map>
#include <string_view>

#include "stampede/kernel/tasks/machine.h"
#include "stampede/kernel/tasks/trap_flags.h"

namespace stampede::kernel {
namespace {

// Transactions cannot be made to fault, nor can rdrand, rdseed and rdpid in the code of a JIT. So
// cpuid denies that they exist.
std::array<unsigned, 4> Cpuid(unsigned leaf, unsigned part, unsigned core) {
  thread_local std::map<std::array<unsigned, 3>, std::array<unsigned, 4>> known;
  const auto [entry, is_new] = known.try_emplace({leaf, part, core});
  auto& [a, b, c, d] = entry->second;
  if (!is_new) return entry->second;
  ClearTrapFlags();
  __cpuid_count(leaf, part, a, b, c, d);
  if (leaf == 1) b = (b & 0xFFFFFF) | core << 24;
  if (leaf == 1) c &= ~unsigned{bit_RDRND};
  if (leaf == 7 && part == 0) b &= ~unsigned{bit_RDSEED | bit_RTM | bit_HLE};
  if (leaf == 7 && part == 0) c &= ~unsigned{bit_RDPID};
  if (leaf == 0xB || leaf == 0x1F || leaf == 0x8000'0026) d = core;
  if (leaf == 0x8000'001E) entry->second = {core, core, 0, d};
  return entry->second;
}

}  // namespace

// rdrand, rdseed or rdpid, with `int` in the place of their first opcode: the Intel manual,
// volume 2.
bool Machine::EmulateRandom(std::string_view code) {
  constexpr std::uint64_t kArithmeticFlags = 0x8D5;
  const bool is_short = code[0] == '\x66';
  const bool tells_core = code[0] == '\xF3';
  std::size_t at = is_short || tells_core ? 1 : 0;
  const auto rex = static_cast<std::size_t>((code[at] & 0xF0) == 0x40 ? code[at++] : 0);
  if (code[at] != '\xCD' || code[at + 1] != kIntOfRandom) return false;
  Thread& self = *thread_;
  std::uint64_t& target =
      self.general(kGeneralRegisters[static_cast<std::size_t>(code[at + 2] & 7) + 8 * (rex & 1)]);
  self.general(REG_RIP) += at + 3;
  const std::uint64_t bits = tells_core ? self.processor() : Random();
  target = tells_core || (rex & 8) != 0 ? bits
           : is_short                   ? (target >> 16 << 16) | (bits >> 48)
                                        : bits >> 32;
  if (!tells_core) self.general(REG_EFL) = (self.general(REG_EFL) & ~kArithmeticFlags) | 1;
  return true;
}

// cpuid, rdtsc and rdtscp fault, and so do the instructions that CodeFile has patched.
bool Machine::Emulate() {
  Thread& self = *thread_;
  std::array<char, 5> code{};
  guest().Read(self.general(REG_RIP), code);
  const std::string_view bytes(code.data(), code.size());
  if (EmulateRandom(bytes)) return true;
  if (bytes.starts_with("\x0F\xA2")) {
    const auto [a, b, c, d] = Cpuid(static_cast<unsigned>(self.general(REG_RAX)),
                                    static_cast<unsigned>(self.general(REG_RCX)), self.processor());
    self.general(REG_RAX) = a;
    self.general(REG_RBX) = b;
    self.general(REG_RCX) = c;
    self.general(REG_RDX) = d;
    self.general(REG_RIP) += 2;
    if (!is_loading_) ++calls_left_;
    return true;
  }
  const bool tells_core = bytes.starts_with("\x0F\x01\xF9");
  if (!tells_core && !bytes.starts_with("\x0F\x31")) return false;
  const auto ticks = static_cast<std::uint64_t>(ReadClock(false));
  self.general(REG_RAX) = ticks & 0xFFFF'FFFF;
  self.general(REG_RDX) = ticks >> 32;
  if (tells_core) self.general(REG_RCX) = self.processor();
  self.general(REG_RIP) += tells_core ? 3 : 2;
  return true;
}

}  // namespace stampede::kernel
