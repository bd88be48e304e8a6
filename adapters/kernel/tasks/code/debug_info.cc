#include "stampede/kernel/tasks/code/debug_info.h"

#include <dwarf.h>
#include <elfutils/libdw.h>
#include <set>

#include "absl/strings/str_cat.h"

namespace stampede::kernel {
namespace {

// The numbers of registers: the System V ABI for x86-64, figure 3.36.
constexpr int kDwarfBase = 6;
constexpr int kDwarfStack = 7;
constexpr int kDwarfReturn = 16;

std::string_view WithoutFolder(std::string_view path) {
  return path.substr(path.rfind('/') + 1);
}

// The function at the address, and then each that was inlined there.
bool AddFunctionsAt(Dwarf_Die* parent, Address at, int depth, std::vector<Dwarf_Die>& functions) {
  constexpr int kMostDepth = 200;
  Dwarf_Die child;
  for (int end = dwarf_child(parent, &child); end == 0 && depth < kMostDepth;
       end = dwarf_siblingof(&child, &child)) {
    const int tag = dwarf_tag(&child);
    const bool holds = dwarf_haspc(&child, at) == 1;
    if (holds && (tag == DW_TAG_subprogram || tag == DW_TAG_inlined_subroutine))
      functions.push_back(child);
    if (holds || tag == DW_TAG_namespace || tag == DW_TAG_structure_type) {
      if (AddFunctionsAt(&child, at, depth + 1, functions) || holds) return true;
    }
  }
  return false;
}

Dwarf_Word NumberOf(Dwarf_Die& die, unsigned name) {
  Dwarf_Attribute attribute;
  Dwarf_Word number = 0;
  dwarf_formudata(dwarf_attr(&die, name, &attribute), &number);
  return number;
}

}  // namespace

struct DebugInfo::Handles {
  // Lines may take a hundred megabytes, so they are read only if somebody asks.
  std::vector<Dwarf_Die>& Units() {
    if (units.has_value()) return *units;
    units.emplace();
    dwarf = elf == nullptr ? nullptr : dwarf_begin_elf(elf, DWARF_C_READ, nullptr);
    Dwarf_CU* unit = nullptr;
    for (Dwarf_Die die; dwarf_get_units(dwarf, unit, &unit, nullptr, nullptr, &die, nullptr) == 0;)
      units->push_back(die);
    return *units;
  }

  ::Elf* elf = nullptr;
  Dwarf_CFI* rules = nullptr;
  Dwarf* dwarf = nullptr;
  std::optional<std::vector<Dwarf_Die>> units;
};

DebugInfo::DebugInfo(const RealFile& file) : handles_(std::make_unique<Handles>()) {
  elf_version(EV_CURRENT);
  handles_->elf = elf_begin(file.number(), ELF_C_READ, nullptr);
  if (handles_->elf != nullptr) handles_->rules = dwarf_getcfi_elf(handles_->elf);
}

DebugInfo::~DebugInfo() {
  dwarf_cfi_end(handles_->rules);
  dwarf_end(handles_->dwarf);
  elf_end(handles_->elf);
}

SourcePlace DebugInfo::PlaceAt(Address at) {
  for (Dwarf_Die& unit : handles_->Units()) {
    Dwarf_Line* const row = dwarf_haspc(&unit, at) == 1 ? dwarf_getsrc_die(&unit, at) : nullptr;
    const char* path = dwarf_linesrc(row, nullptr, nullptr);
    Dwarf_Files* files = nullptr;
    int line = 0;
    if (path == nullptr || dwarf_lineno(row, &line) != 0 ||
        dwarf_getsrcfiles(&unit, &files, nullptr) != 0)
      continue;
    std::vector<Dwarf_Die> functions;
    AddFunctionsAt(&unit, at, 0, functions);
    const auto is_of_system = [](std::string_view name) {
      return name.starts_with("/usr/") || name.starts_with("/rustc/");
    };
    for (; functions.size() > 1 && is_of_system(path); functions.pop_back()) {
      const char* const caller =
          dwarf_filesrc(files, NumberOf(functions.back(), DW_AT_call_file), nullptr, nullptr);
      if (caller == nullptr) break;
      path = caller;
      line = static_cast<int>(NumberOf(functions.back(), DW_AT_call_line));
    }
    const char* const name = functions.empty() ? nullptr : dwarf_diename(&functions.back());
    return {name == nullptr ? "" : name, absl::StrCat(std::string(WithoutFolder(path)), ":", line)};
  }
  return {};
}

std::vector<Address> DebugInfo::AddressesOf(std::string_view file, int line) {
  std::vector<Address> addresses;
  std::set<Dwarf_Off> holders;
  for (Dwarf_Die& unit : handles_->Units()) {
    Dwarf_Lines* rows = nullptr;
    std::size_t count = 0;
    if (dwarf_getsrclines(&unit, &rows, &count) != 0) continue;
    for (std::size_t i = 0; i < count; ++i) {
      Dwarf_Line* const row = dwarf_onesrcline(rows, i);
      const char* const path = dwarf_linesrc(row, nullptr, nullptr);
      int number = 0;
      bool begins = false;
      bool ends = false;
      Dwarf_Addr at = 0;
      dwarf_lineno(row, &number);
      dwarf_linebeginstatement(row, &begins);
      dwarf_lineendsequence(row, &ends);
      dwarf_lineaddr(row, &at);
      if (number != line || !begins || ends || path == nullptr || WithoutFolder(path) != file)
        continue;
      std::vector<Dwarf_Die> functions = {unit};
      AddFunctionsAt(&unit, at, 0, functions);
      // What the line has inlined is still the line.
      while (functions.size() > 2 &&
             NumberOf(functions.back(), DW_AT_call_line) == static_cast<Dwarf_Word>(line))
        functions.pop_back();
      if (holders.insert(dwarf_dieoffset(&functions.back())).second) addresses.push_back(at);
    }
  }
  return addresses;
}

std::optional<FrameRule> DebugInfo::RuleAt(Address at) const {
  Dwarf_Frame* found = nullptr;
  if (dwarf_cfi_addrframe(handles_->rules, at, &found) != 0) return std::nullopt;
  const std::unique_ptr<Dwarf_Frame, decltype(&std::free)> frame(found, std::free);
  Dwarf_Op room[3];
  Dwarf_Op* steps = nullptr;
  std::size_t count = 0;
  if (dwarf_frame_register(found, kDwarfReturn, room, &steps, &count) == 0 && count == 0)
    return FrameRule{.is_outermost = true};
  if (dwarf_frame_cfa(found, &steps, &count) != 0 || count != 1 || steps[0].atom != DW_OP_bregx ||
      (steps[0].number != kDwarfBase && steps[0].number != kDwarfStack))
    return std::nullopt;
  FrameRule rule = {false, steps[0].number == kDwarfBase,
                    static_cast<std::int64_t>(steps[0].number2)};
  if (dwarf_frame_register(found, kDwarfBase, room, &steps, &count) == 0 && count == 2 &&
      steps[1].atom == DW_OP_plus_uconst)
    rule.base_at = static_cast<std::int64_t>(steps[1].number);
  return rule;
}

}  // namespace stampede::kernel
