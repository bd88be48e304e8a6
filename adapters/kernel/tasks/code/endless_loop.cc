#include "stampede/kernel/tasks/code/endless_loop.h"

#include <Zydis/Zydis.h>
#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <memory>
#include <set>
#include <span>
#include <sys/ucontext.h>
#include <vector>

namespace stampede::kernel {
namespace {

// A set of registers and flags. The first 16 bits are kGeneralRegisters.
using RegisterSet = std::uint64_t;
constexpr int kFirstVector = 16;
constexpr RegisterSet kOtherRegisters = RegisterSet{1} << 32;  // x87, masks, the vectors from 16 on
constexpr int kFirstFlag = 40;
constexpr std::uint64_t kArithmeticFlags = 0xCD5;  // with the direction flag

RegisterSet SetOf(ZydisRegister one) {
  const ZydisRegister whole = ZydisRegisterGetLargestEnclosing(ZYDIS_MACHINE_MODE_LONG_64, one);
  if (ZYDIS_REGISTER_RAX <= whole && whole <= ZYDIS_REGISTER_R15)
    return RegisterSet{1} << (whole - ZYDIS_REGISTER_RAX);
  if (ZYDIS_REGISTER_ZMM0 <= whole && whole <= ZYDIS_REGISTER_ZMM15)
    return RegisterSet{1} << (whole - ZYDIS_REGISTER_ZMM0 + kFirstVector);
  const ZydisRegisterClass kind = ZydisRegisterGetClass(one);
  return one == ZYDIS_REGISTER_NONE || kind == ZYDIS_REGCLASS_IP || kind == ZYDIS_REGCLASS_FLAGS
             ? 0
             : kOtherRegisters;
}

// Up to eight bytes of memory. Below 16 the address is the number of a general register.
struct Cell {
  Address at = 0;
  std::size_t size = 0;
  friend auto operator<=>(const Cell&, const Cell&) = default;
};

// What one instruction of a round does.
struct Flow {
  RegisterSet reads = 0;
  RegisterSet writes = 0;
  RegisterSet replaces = 0;   // those of `writes` of which nothing old stays
  RegisterSet addresses = 0;  // of the memory that it uses
  std::vector<Cell> loads;
  std::vector<Cell> stores;
  bool jumps = false;
  friend bool operator==(const Flow&, const Flow&) = default;
};

class LoopFinder {
 public:
  LoopFinder(const Guest& guest, Registers& registers, Stepper step)
      : guest_(guest), registers_(registers), step_(step) {
    ZydisDecoderInit(&decoder_, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
  }

  EndlessLoop Find(std::size_t steps) {
    std::vector<Flow> first;
    std::vector<Flow> second;
    if (!FindRound(steps) || !DecodeRound(first)) return {};
    EndlessLoop loop = {false, path_.front(), path_.size(), {}};
    for (const Flow& flow : first) cells_.insert(flow.stores.begin(), flow.stores.end());
    for (std::size_t i = 0; i < widths_.size(); ++i) cells_.insert({i, widths_[i]});
    const auto before = std::make_unique<Registers>(registers_);
    const Values old = Look();
    if (!DecodeRound(second) || first != second) return loop;
    const Values now = Look();
    if (!KeepsItsPath(second, *before, old, now) || !RunRound()) return loop;
    SettleCounters(old, now);
    // Two more rounds overwrite the copies of the counters' old values.
    if (!RunRound() || !RunRound()) return loop;
    loop.is_proven = true;
    for (const Flow& flow : second) {
      for (const Cell& cell : flow.loads) {
        if (now.contains(cell) && now.at(cell) != old.at(cell)) continue;
        loop.reads[cell.at] = std::max(loop.reads[cell.at], cell.size);
      }
    }
    constexpr Address kTop = 16 << 10;
    loop.shares = std::ranges::any_of(cells_, [&](const Cell& cell) {
      return cell.at >= kPageBytes && cell.at + kTop - registers_.general[REG_RSP] > 2 * kTop;
    });
    return loop;
  }

 private:
  using Values = std::map<Cell, std::uint64_t>;

  Address instruction() const { return registers_.general[REG_RIP]; }
  std::uint64_t& General(std::size_t number) const {
    return registers_.general[kGeneralRegisters[number]];
  }
  static std::uint64_t Cut(std::uint64_t value, std::size_t size) {
    return size >= 8 ? value : value & ((std::uint64_t{1} << (8 * size)) - 1);
  }

  // Takes the shortest period of the path (Knuth, Morris and Pratt), and steps to the beginning of
  // its least rotation.
  bool FindRound(std::size_t steps) {
    if (!step_(steps - 1, path_)) return false;
    path_.push_back(instruction());
    std::vector<std::size_t> border = {0};
    for (const Address at : std::span(path_).subspan(1, steps - 1)) {
      std::size_t length = border.back();
      while (length > 0 && path_[length] != at) length = border[length - 1];
      border.push_back(length + (path_[length] == at ? 1 : 0));
    }
    const std::size_t period = steps - border.back();
    if (2 * period > steps) return false;
    const auto from = [&](std::size_t begin) { return std::span(path_).subspan(begin, period); };
    std::size_t head = 0;
    for (std::size_t i = 1; i < period; ++i) {
      if (std::ranges::lexicographical_compare(from(i), from(head))) head = i;
    }
    if (!step_((head + period - (steps - 1) % period) % period, latest_path_)) return false;
    path_ = std::vector(from(head).begin(), from(head).end());
    return true;
  }

  bool RunRound() { return step_(path_.size(), latest_path_) && latest_path_ == path_; }
  bool DecodeRound(std::vector<Flow>& flows) {
    return std::ranges::all_of(path_, [&](Address at) {
      return instruction() == at && Decode(flows.emplace_back()) && step_(1, latest_path_);
    });
  }

  // Returns false for what the stub does by itself, such as pause and munmap.
  bool Decode(Flow& flow) {
    std::array<char, ZYDIS_MAX_INSTRUCTION_LENGTH> code{};
    guest_.Read(instruction(), code);
    ZydisDecodedInstruction one;
    ZydisDecodedOperand operands[ZYDIS_MAX_OPERAND_COUNT];
    if (!ZYAN_SUCCESS(
            ZydisDecoderDecodeFull(&decoder_, code.data(), code.size(), &one, operands)) ||
        one.mnemonic == ZYDIS_MNEMONIC_INT || one.mnemonic == ZYDIS_MNEMONIC_SYSCALL)
      return false;
    if (one.mnemonic == ZYDIS_MNEMONIC_NOP) return true;
    for (const ZydisDecodedOperand& operand : std::span(operands, one.operand_count)) {
      if (operand.type == ZYDIS_OPERAND_TYPE_REGISTER) AddRegister(operand, flow);
      if (operand.type == ZYDIS_OPERAND_TYPE_MEMORY) AddMemory(one, operand, flow);
    }
    const bool clears =
        (one.mnemonic == ZYDIS_MNEMONIC_XOR || one.mnemonic == ZYDIS_MNEMONIC_PXOR ||
         one.mnemonic == ZYDIS_MNEMONIC_XORPS) &&
        flow.loads.empty() && operands[1].type == ZYDIS_OPERAND_TYPE_REGISTER &&
        operands[0].reg.value == operands[1].reg.value;
    if (clears) flow.reads = 0;
    const ZydisAccessedFlags& flags = *one.cpu_flags;
    const RegisterSet set =
        RegisterSet{flags.modified | flags.set_0 | flags.set_1 | flags.undefined};
    flow.reads |= RegisterSet{flags.tested} << kFirstFlag;
    flow.writes |= set << kFirstFlag;
    flow.replaces |= set << kFirstFlag;
    return true;
  }

  void AddRegister(const ZydisDecodedOperand& operand, Flow& flow) {
    const bool writes = (operand.actions & ZYDIS_OPERAND_ACTION_MASK_WRITE) != 0;
    flow.jumps |= writes && ZydisRegisterGetClass(operand.reg.value) == ZYDIS_REGCLASS_IP;
    // What push pushes does not get into the stack pointer.
    if (operand.reg.value == ZYDIS_REGISTER_RSP &&
        operand.visibility == ZYDIS_OPERAND_VISIBILITY_HIDDEN)
      return;
    const RegisterSet set = SetOf(operand.reg.value);
    if ((operand.actions & ZYDIS_OPERAND_ACTION_MASK_READ) != 0) flow.reads |= set;
    if (!writes || set == 0) return;
    flow.writes |= set;
    const auto number = static_cast<std::size_t>(std::countr_zero(set));
    const bool is_general = number < widths_.size();
    if (is_general) widths_[number] = operand.size == 32 ? 4 : 8;
    if ((operand.actions & ZYDIS_OPERAND_ACTION_WRITE) != 0 && set != kOtherRegisters &&
        operand.size >= (is_general ? 32 : 128))
      flow.replaces |= set;
  }

  void AddMemory(const ZydisDecodedInstruction& one, const ZydisDecodedOperand& operand,
                 Flow& flow) {
    const ZydisDecodedOperandMem& memory = operand.mem;
    const RegisterSet parts = SetOf(memory.base) | SetOf(memory.index);
    (memory.type == ZYDIS_MEMOP_TYPE_AGEN ? flow.reads : flow.addresses) |= parts;
    if (memory.type != ZYDIS_MEMOP_TYPE_MEM) return;
    const auto value = [&](ZydisRegister part) -> std::uint64_t {
      if (part == ZYDIS_REGISTER_RIP) return instruction() + one.length;
      const auto number = static_cast<std::size_t>(std::countr_zero(SetOf(part)));
      return number < widths_.size() ? General(number) : 0;
    };
    const bool writes = (operand.actions & ZYDIS_OPERAND_ACTION_MASK_WRITE) != 0;
    const std::size_t size = operand.size / 8U;
    const bool pushes = writes && memory.base == ZYDIS_REGISTER_RSP &&
                        operand.visibility == ZYDIS_OPERAND_VISIBILITY_HIDDEN;
    const Address at = value(memory.base) + value(memory.index) * memory.scale +
                       static_cast<Address>(memory.disp.value) - (pushes ? size : 0) +
                       (memory.segment == ZYDIS_REGISTER_FS ? registers_.tls : 0);
    for (std::size_t done = 0; done < size && at >= kPageBytes; done += 8) {
      const Cell cell = {at + done, std::min<std::size_t>(size - done, 8)};
      if (writes) flow.stores.push_back(cell);
      if (operand.actions != ZYDIS_OPERAND_ACTION_WRITE) flow.loads.push_back(cell);
    }
  }

  Values Look() const {
    Values values;
    for (const Cell& cell : cells_) {
      std::uint64_t& value = values[cell];
      if (cell.at < widths_.size()) {
        value = Cut(General(cell.at), cell.size);
      } else {
        guest_.Read(cell.at, {reinterpret_cast<char*>(&value), cell.size});
      }
    }
    return values;
  }

  RegisterSet ChangedSince(const Registers& before) const {
    // The Intel manual, volume 1, table 10-2: x87 lies before the 16 registers of SSE.
    constexpr std::size_t kSse = 160;
    constexpr std::size_t kExtensions = 576;
    const auto differs = [&](std::size_t at, std::size_t size) {
      return std::memcmp(before.vectors + at, registers_.vectors + at, size) != 0;
    };
    RegisterSet set = ((before.general[REG_EFL] ^ registers_.general[REG_EFL]) & kArithmeticFlags)
                      << kFirstFlag;
    const bool are_all = before.vector_bytes > kExtensions &&
                         differs(kExtensions, before.vector_bytes - kExtensions);
    if (are_all || differs(32, kSse - 32)) set |= kOtherRegisters;
    for (std::size_t i = 0; i < widths_.size(); ++i) {
      set |= RegisterSet{before.general[kGeneralRegisters[i]] != General(i)} << i;
      set |= RegisterSet{are_all || differs(kSse + 16 * i, 16)} << (i + kFirstVector);
    }
    return set;
  }

  // Follows all that differs between two rounds through further rounds. If it never reaches a jump
  // or an address, each later round is like these.
  bool KeepsItsPath(const std::vector<Flow>& round, const Registers& before, const Values& old,
                    const Values& now) const {
    std::pair<RegisterSet, std::set<Address>> at_head = {ChangedSince(before), {}};
    const auto mark = [](const Cell& cell, bool varies, std::set<Address>& bytes) {
      for (Address at = cell.at; at < cell.at + cell.size; ++at)
        varies ? static_cast<void>(bytes.insert(at)) : static_cast<void>(bytes.erase(at));
    };
    for (const auto& [cell, value] : now) {
      if (value != old.at(cell)) mark(cell, true, at_head.second);
    }
    while (true) {
      RegisterSet varying = at_head.first;
      std::set<Address> bytes = at_head.second;
      for (const Flow& flow : round) {
        const bool varies =
            (flow.reads & varying) != 0 || std::ranges::any_of(flow.loads, [&](const Cell& cell) {
              return bytes.lower_bound(cell.at) != bytes.lower_bound(cell.at + cell.size);
            });
        if ((flow.addresses & varying) != 0 || (flow.jumps && varies)) return false;
        varying = varies ? varying | flow.writes : varying & ~flow.replaces;
        for (const Cell& cell : flow.stores) mark(cell, varies, bytes);
      }
      if ((varying & ~at_head.first) == 0 && std::ranges::includes(at_head.second, bytes))
        return true;
      at_head.first |= varying;
      at_head.second.merge(bytes);
    }
  }

  // Skips as many rounds as bring the widest counter to a round value. On a real machine a spin may
  // have any number of rounds. MongoDB counts how often it has taken the mutex round which it
  // spins.
  void SettleCounters(const Values& first, const Values& second) const {
    const Values third = Look();
    Values strides;
    for (const auto& [cell, value] : third) {
      const std::uint64_t stride = Cut(value - second.at(cell), cell.size);
      if (stride != 0 && stride == Cut(second.at(cell) - first.at(cell), cell.size))
        strides[cell] = stride;
    }
    if (strides.empty()) return;
    const auto [widest, stride] = *std::ranges::max_element(strides, {}, [](const auto& one) {
      return 8 * static_cast<int>(one.first.size) - std::countr_zero(one.second);
    });
    const std::uint64_t rounds = RoundsToSkip(third.at(widest), stride, widest.size);
    for (const auto& [cell, each] : strides) {
      const std::uint64_t value = Cut(third.at(cell) + rounds * each, cell.size);
      if (cell.at < widths_.size()) {
        General(cell.at) = value;
      } else {
        guest_.Write(cell.at, {reinterpret_cast<const char*>(&value), cell.size});
      }
    }
  }

  // A counter of 64 bits never wraps, so it goes on to a multiple of more rounds than a thread can
  // make before it is found. A shorter one wraps within seconds, and goes on to a quarter of its
  // range.
  static std::uint64_t RoundsToSkip(std::uint64_t value, std::uint64_t stride, std::size_t size) {
    constexpr std::uint64_t kMany = std::uint64_t{1} << 36;
    if (size == 8) {
      const bool falls = static_cast<std::int64_t>(stride) < 0;
      return kMany - (falls ? -value / -stride : value / stride) % kMany;
    }
    const int zeros = std::countr_zero(stride);
    const std::uint64_t odd = stride >> zeros;
    std::uint64_t inverse = odd;  // Newton's method doubles the bits that are right
    for (int i = 0; i < 5; ++i) inverse *= 2 - odd * inverse;
    return -((value - (std::uint64_t{1} << (8 * size - 2))) >> zeros) * inverse;
  }

  const Guest& guest_;
  Registers& registers_;
  const Stepper step_;
  ZydisDecoder decoder_{};
  std::vector<Address> path_;
  std::vector<Address> latest_path_;
  std::set<Cell> cells_;                                        // that the loop writes
  std::array<std::size_t, kGeneralRegisters.size()> widths_{};  // of the latest write of each, or 0
};

}  // namespace

EndlessLoop FindEndlessLoop(const Guest& guest, Registers& registers, Stepper step,
                            std::size_t steps) {
  return LoopFinder(guest, registers, step).Find(steps);
}

}  // namespace stampede::kernel
