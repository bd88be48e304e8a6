#include "stampede/kernel/tasks/code/instructions.h"

#include <Zydis/Zydis.h>
#include <algorithm>
#include <memory>
#include <optional>
#include <span>

namespace stampede::kernel {
namespace {

struct Decoded {
  Instruction instruction;
  bool goes_on = true;
  std::optional<std::uint64_t> target;
  bool is_reached = false;
};

// `own` is another register that leads only to what is the thread's own.
Instruction::Kind KindOf(const ZydisDecodedInstruction& one,
                         std::span<const ZydisDecodedOperand> operands, ZydisRegister own) {
  using enum Instruction::Kind;
  if (one.mnemonic == ZYDIS_MNEMONIC_PAUSE) return kPause;
  if (one.mnemonic == ZYDIS_MNEMONIC_RDRAND || one.mnemonic == ZYDIS_MNEMONIC_RDSEED ||
      one.mnemonic == ZYDIS_MNEMONIC_RDPID)
    return kRandom;
  if (one.meta.category == ZYDIS_CATEGORY_CALL) return kCall;
  const bool is_shared = std::ranges::any_of(operands, [own](const ZydisDecodedOperand& operand) {
    return operand.type == ZYDIS_OPERAND_TYPE_MEMORY && operand.mem.type == ZYDIS_MEMOP_TYPE_MEM &&
           operand.mem.base != ZYDIS_REGISTER_RSP && operand.mem.base != own &&
           operand.mem.segment != ZYDIS_REGISTER_FS;
  });
  if (!is_shared || one.mnemonic == ZYDIS_MNEMONIC_NOP) return kOther;
  return (one.attributes & ZYDIS_ATTRIB_HAS_LOCK) != 0 || one.mnemonic == ZYDIS_MNEMONIC_XCHG
             ? kLock
             : kAccess;
}

// Returns false if a jump leads into the middle of an instruction.
bool MarkReached(std::vector<Decoded>& all, std::uint64_t size) {
  bool is_aligned = true;
  for (std::vector<std::uint64_t> open = {0}; !open.empty();) {
    const std::uint64_t offset = open.back();
    open.pop_back();
    auto at = std::ranges::lower_bound(
        all, offset, {}, [](const Decoded& one) { return std::uint64_t{one.instruction.offset}; });
    const bool is_found = at != all.end() && at->instruction.offset == offset;
    is_aligned &= is_found || offset >= size;
    for (; is_found && at != all.end() && !at->is_reached; ++at) {
      at->is_reached = true;
      if (at->target.has_value()) open.push_back(*at->target);
      if (!at->goes_on) break;
    }
  }
  return is_aligned;
}

bool DecodeFirst(std::string_view code, ZydisDecodedInstruction& one,
                 ZydisDecodedOperand* operands) {
  ZydisDecoder decoder;
  ZydisDecoderInit(&decoder, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
  return ZYAN_SUCCESS(ZydisDecoderDecodeFull(&decoder, code.data(), code.size(), &one, operands));
}

std::optional<Address> AddressOfOperand(const ZydisDecodedInstruction& one,
                                        const ZydisDecodedOperand& target,
                                        const Registers& registers) {
  const auto context = std::make_unique<ZydisRegisterContext>();
  for (std::size_t i = 0; i < kGeneralRegisters.size(); ++i)
    context->values[ZYDIS_REGISTER_RAX + i] = registers.general[kGeneralRegisters[i]];
  ZyanU64 at = 0;
  if (!ZYAN_SUCCESS(ZydisCalcAbsoluteAddressEx(&one, &target, registers.general[REG_RIP],
                                               context.get(), &at)))
    return std::nullopt;
  return at;
}

}  // namespace

std::vector<Instruction> InstructionsIn(std::string_view function, bool is_go) {
  ZydisDecoder decoder;
  ZydisDecoderInit(&decoder, ZYDIS_MACHINE_MODE_LONG_64, ZYDIS_STACK_WIDTH_64);
  // push %rbp; mov %rsp, %rbp, perhaps after endbr64. Go keeps its goroutine in r14.
  const bool has_frame = function.substr(0, 8).find("\x55\x48\x89\xE5") != function.npos;
  const ZydisRegister own = is_go       ? ZYDIS_REGISTER_R14
                            : has_frame ? ZYDIS_REGISTER_RBP
                                        : ZYDIS_REGISTER_RSP;
  std::vector<Decoded> all;
  bool has_table = false;
  std::uint32_t offset = 0;
  ZydisDecodedInstruction one;
  ZydisDecodedOperand operands[ZYDIS_MAX_OPERAND_COUNT];
  for (; ZYAN_SUCCESS(ZydisDecoderDecodeFull(&decoder, function.data() + offset,
                                             function.size() - offset, &one, operands));
       offset += one.length) {
    Decoded& added = all.emplace_back();
    added.instruction = {offset, one.length, function[offset],
                         KindOf(one, {operands, one.operand_count_visible}, own)};
    const bool jumps = one.meta.category == ZYDIS_CATEGORY_UNCOND_BR;
    added.goes_on = !jumps && one.meta.category != ZYDIS_CATEGORY_RET &&
                    one.mnemonic != ZYDIS_MNEMONIC_UD2 && one.mnemonic != ZYDIS_MNEMONIC_HLT &&
                    one.mnemonic != ZYDIS_MNEMONIC_INT3;
    const bool is_direct = one.raw.imm[0].is_relative != 0;
    if (is_direct) added.target = offset + one.length + one.raw.imm[0].value.u;
    has_table |= jumps && !is_direct;
  }
  // The cases of a switch are reached through a table. Data would hardly decode without a flaw.
  const bool takes_all =
      MarkReached(all, function.size()) && has_table && offset == function.size();
  std::vector<Instruction> reached;
  for (const Decoded& each : all) {
    if (each.is_reached || takes_all) reached.push_back(each.instruction);
  }
  return reached;
}

std::optional<Update> UnlockedUpdateIn(std::string_view code, const Registers& registers) {
  ZydisDecodedInstruction one;
  ZydisDecodedOperand all[ZYDIS_MAX_OPERAND_COUNT];
  if (!DecodeFirst(code, one, all)) return std::nullopt;
  // The address of bts and its like depends on the number of the bit.
  const std::span<const ZydisDecodedOperand> operands(all, one.operand_count_visible);
  if (KindOf(one, operands, ZYDIS_REGISTER_RSP) != Instruction::Kind::kAccess ||
      one.address_width != 64 || one.meta.category == ZYDIS_CATEGORY_BITBYTE)
    return std::nullopt;
  const ZydisDecodedOperand& target = operands.front();
  if (target.type != ZYDIS_OPERAND_TYPE_MEMORY ||
      target.actions != ZYDIS_OPERAND_ACTION_READWRITE || target.mem.segment == ZYDIS_REGISTER_GS)
    return std::nullopt;
  const std::optional<Address> at = AddressOfOperand(one, target, registers);
  return at.has_value() ? std::optional(Update{*at, target.size / 8U}) : std::nullopt;
}

std::optional<Address> AddressAccessedIn(std::string_view code, const Registers& registers) {
  ZydisDecodedInstruction one;
  ZydisDecodedOperand all[ZYDIS_MAX_OPERAND_COUNT];
  if (!DecodeFirst(code, one, all)) return std::nullopt;
  for (const ZydisDecodedOperand& operand : std::span(all, one.operand_count_visible)) {
    if (operand.type == ZYDIS_OPERAND_TYPE_MEMORY) return AddressOfOperand(one, operand, registers);
  }
  return std::nullopt;
}

}  // namespace stampede::kernel
