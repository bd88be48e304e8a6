#include "stampede/kernel/tasks/code/code_file.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>
#include <cxxabi.h>
#include <functional>
#include <sys/stat.h>
#include <tuple>

#include "absl/strings/str_cat.h"

namespace stampede::kernel {
namespace {

std::string Demangled(const std::string& name) {
  int status = 0;
  char* const plain = abi::__cxa_demangle(name.c_str(), nullptr, nullptr, &status);
  std::string text = plain != nullptr && name.starts_with("_Z") ? plain : name;
  std::free(plain);
  return text;
}

// Calls `found` with each offset in this part of the file at which one of the texts begins.
void Search(const RealFile& file, std::uint64_t begin, std::uint64_t size,
            std::initializer_list<std::string_view> texts,
            const std::function<void(std::uint64_t)>& found) {
  constexpr std::uint64_t kPiece = 1 << 20;
  constexpr std::uint64_t kOverlap = 32;
  for (std::uint64_t done = 0; done < size; done += kPiece) {
    const auto piece = ReadAll<char>(file, begin + done, std::min(kPiece + kOverlap, size - done));
    if (piece.empty()) return;
    const std::string_view all(piece.data(), piece.size());
    for (const std::string_view text : texts) {
      for (std::size_t at = all.find(text); at < kPiece; at = all.find(text, at + 1))
        found(begin + done + at);
    }
  }
}

// Calls visit(symbol, names) for each function in the tables of symbols.
void ForEachSymbol(const RealFile& file, const Elf& elf,
                   const std::function<void(const Elf64_Sym&, const Elf64_Shdr&)>& visit) {
  for (const Elf64_Shdr& table : elf.sections) {
    if ((table.sh_type != SHT_SYMTAB && table.sh_type != SHT_DYNSYM) ||
        table.sh_link >= elf.sections.size())
      continue;
    for (const Elf64_Sym& symbol :
         ReadAll<Elf64_Sym>(file, table.sh_offset, table.sh_size / sizeof(Elf64_Sym))) {
      if (ELF64_ST_TYPE(symbol.st_info) == STT_FUNC && symbol.st_size > 0)
        visit(symbol, elf.sections[table.sh_link]);
    }
  }
}

// Splits "bank.c:41" at the last `mark`. Returns false unless a number follows it.
template <class T>
bool Split(std::string_view& name, std::string_view mark, int base, T& number) {
  const std::size_t at = name.rfind(mark);
  if (at == name.npos) return false;
  const auto [end, error] =
      std::from_chars(name.begin() + at + mark.size(), name.end(), number, base);
  if (error != std::errc() || end != name.end()) return false;
  name = name.substr(0, at);
  return true;
}

}  // namespace

std::shared_ptr<CodeFile> CodeFile::Of(const Executable& executable) {
  thread_local auto& known =
      *new std::map<std::tuple<std::string, dev_t, ino_t>, std::shared_ptr<CodeFile>>();
  struct stat status = {};
  if (!executable.is_of_host || fstat(executable.file->number(), &status) != 0)
    return std::make_shared<CodeFile>(executable);
  std::shared_ptr<CodeFile>& code = known[{executable.path, status.st_dev, status.st_ino}];
  if (code == nullptr) code = std::make_shared<CodeFile>(executable);
  return code;
}

CodeFile::CodeFile(const Executable& executable)
    : file_(executable.file), path_(executable.path), elf_(*file_) {}

bool CodeFile::IsOfRuntime() const {
  constexpr std::string_view kBeginnings[] = {
      "[vdso]",  "ld-",     "libc.",    "libc-",      "libm.",      "libm-",
      "libdl",   "librt.",  "libgcc_s", "libpthread", "libstdc++",  "libc++",
      "libasan", "libtsan", "libubsan", "liblsan",    "libclang_rt"};
  const std::string_view name = std::string_view(path_).substr(path_.rfind('/') + 1);
  return std::ranges::any_of(kBeginnings, [name](auto one) { return name.starts_with(one); });
}

// All sanitizers share the code that holds the first of these texts, Go's race detector too.
bool CodeFile::HasSanitizer() {
  if (has_sanitizer_.has_value()) return *has_sanitizer_;
  has_sanitizer_ = false;
  const auto found = [this](std::uint64_t) { has_sanitizer_ = true; };
  const Elf64_Shdr constants = elf_.Section(".rodata");
  const Elf64_Shdr imports = elf_.Section(".dynstr");
  Search(*file_, constants.sh_offset, constants.sh_size, {"SanitizerTool"}, found);
  Search(*file_, imports.sh_offset, imports.sh_size, {"san.so.", "libclang_rt."}, found);
  return *has_sanitizer_;
}

std::optional<Address> CodeFile::AddressOfCode(std::uint64_t offset) const {
  for (const Elf64_Phdr& part : elf_.segments) {
    if (part.p_type == PT_LOAD && (part.p_flags & PF_X) != 0 &&
        (part.p_offset & -kPageBytes) <= offset && offset < part.p_offset + part.p_filesz)
      return offset - part.p_offset + part.p_vaddr;
  }
  return std::nullopt;
}

const Elf64_Phdr* CodeFile::SegmentOfCode(Address begin, Address end) const {
  for (const Elf64_Phdr& part : elf_.segments) {
    if (part.p_type == PT_LOAD && (part.p_flags & PF_X) != 0 && part.p_vaddr <= begin &&
        begin < end && end <= part.p_vaddr + part.p_filesz)
      return &part;
  }
  return nullptr;
}

// --- Functions -----------------------------------------------------------------------------------

// A stripped file still has .eh_frame. On x86-64 each of its entries begins with four words: its
// length, its CIE, the function's distance and its size. See the Linux Standard Base, 10.6.1.
void CodeFile::AddFunctionsOfUnwinding(std::vector<Function>& all) const {
  const Elf64_Shdr section = elf_.Section(".eh_frame");
  const auto bytes = ReadAll<char>(*file_, section.sh_offset, section.sh_size);
  std::array<std::int32_t, 4> words{};
  for (std::uint64_t at = 0; at + sizeof(words) <= bytes.size();
       at += 4 + std::uint64_t{static_cast<std::uint32_t>(words[0])}) {
    std::memcpy(words.data(), &bytes[at], sizeof(words));
    const Address begin = section.sh_addr + at + 8 + static_cast<Address>(words[2]);
    if (words[0] != 0 && words[1] != 0)
      all.push_back({begin, begin + static_cast<Address>(words[3])});
  }
}

const std::vector<CodeFile::Function>& CodeFile::functions() {
  if (functions_.has_value()) return *functions_;
  std::vector<Function> all;
  go_.emplace(*file_, elf_);
  for (std::size_t i = 0; i < go_->size(); ++i)
    all.push_back({go_->BeginOf(i), go_->BeginOf(i + 1), i});
  ForEachSymbol(*file_, elf_, [&all](const Elf64_Sym& symbol, const Elf64_Shdr& names) {
    all.push_back({symbol.st_value, symbol.st_value + symbol.st_size, std::nullopt,
                   names.sh_offset + symbol.st_name});
  });
  // The entry of a signal's return begins one byte early, in the middle of an instruction.
  std::vector<Function> unnamed;
  AddFunctionsOfUnwinding(unnamed);
  std::ranges::copy_if(unnamed, std::back_inserter(all), [](const Function& one) {
    return one.begin % 16 != 15 || one.end - one.begin > 16;
  });
  std::ranges::stable_sort(all, {}, &Function::begin);
  functions_.emplace();
  for (const Function& one : all) {
    if (SegmentOfCode(one.begin, one.end) != nullptr &&
        (functions_->empty() || functions_->back().end <= one.begin))
      functions_->push_back(one);
  }
  return *functions_;
}

const CodeFile::Function* CodeFile::FunctionAt(Address at) {
  const auto found = std::ranges::upper_bound(functions(), at, {}, &Function::end);
  return found != functions().end() && found->begin <= at ? &*found : nullptr;
}

std::string CodeFile::SymbolOf(const Function& function) const {
  if (function.in_go.has_value()) return std::string(go_->NameOf(*function.in_go));
  std::array<char, 1'024> name{};
  if (function.name_at == 0 || pread(file_->number(), name.data(), name.size() - 1,
                                     static_cast<off_t>(function.name_at)) < 0)
    return "";
  return name.data();
}

bool CodeFile::IsOfLinker(const Function& function) const {
  return function.name_at == 0 && !function.in_go.has_value() &&
         std::ranges::any_of(std::array{".plt", ".plt.sec", ".plt.got"}, [&](const char* name) {
           return elf_.Section(name).sh_addr == function.begin;
         });
}

bool CodeFile::IsOfSanitizer(const Function& function) {
  const std::string symbol = HasSanitizer() ? SymbolOf(function) : "";
  return std::ranges::any_of(
      std::array{"__tsan", "__asan", "__lsan", "__ubsan", "__sanitizer", "__interceptor"},
      [&](const char* part) { return symbol.find(part) != symbol.npos; });
}

// The C library's _start loads its address with `lea main(%rip), %rdi` or `mov $main, %rdi`.
bool CodeFile::HidesMain() {
  constexpr std::size_t kStart = 40;
  constexpr std::size_t kLoad = 7;
  const Address entry = elf_.header.e_entry;
  const Elf64_Phdr* const part = SegmentOfCode(entry, entry + kStart);
  if (part == nullptr) return false;
  const auto bytes = ReadAll<char>(*file_, entry - part->p_vaddr + part->p_offset, kStart);
  const std::string_view code(bytes.data(), bytes.size());
  const std::size_t relative = code.find("\x48\x8D\x3D");
  const std::size_t at = std::min(relative, code.find("\x48\xC7\xC7"));
  if (at == code.npos || at + kLoad > code.size()) return false;
  std::int32_t operand = 0;
  std::memcpy(&operand, &code[at + 3], sizeof(operand));
  const Address main = static_cast<Address>(operand) + (at == relative ? entry + at + kLoad : 0);
  return SegmentOfCode(main, main + 1) != nullptr && FunctionAt(main) == nullptr;
}

bool CodeFile::IsOfGoItself(const Function& function) const {
  return function.in_go.has_value() && kernel::IsOfGoItself(go_->NameOf(*function.in_go));
}

const std::vector<Instruction>& CodeFile::InstructionsOf(const Function& function) {
  constexpr std::size_t kMostKept = 2 << 20;
  if (kept_instructions_ > kMostKept) instructions_.clear();
  if (instructions_.empty()) kept_instructions_ = 0;
  const auto [entry, is_new] = instructions_.try_emplace(function.begin);
  if (!is_new) return entry->second;
  const Elf64_Phdr& part = *SegmentOfCode(function.begin, function.end);
  const auto bytes = ReadAll<char>(*file_, function.begin - part.p_vaddr + part.p_offset,
                                   function.end - function.begin);
  entry->second = InstructionsIn({bytes.data(), bytes.size()}, function.in_go.has_value());
  kept_instructions_ += entry->second.size();
  return entry->second;
}

// To decode all of MongoDB would take seconds, so only functions that hold the opcodes are decoded.
const std::vector<Patch>& CodeFile::EmulationPatches() {
  if (patches_.has_value()) return *patches_;
  std::vector<Address> candidates;
  for (const Elf64_Phdr& part : elf_.segments) {
    if (part.p_type != PT_LOAD || (part.p_flags & PF_X) == 0) continue;
    Search(
        *file_, part.p_offset, part.p_filesz, {"\xF3\x90", "\x0F\xC7"},
        [&](std::uint64_t offset) { candidates.push_back(offset - part.p_offset + part.p_vaddr); });
  }
  std::ranges::sort(candidates);
  patches_.emplace();
  const Function* latest = nullptr;
  for (const Address candidate : candidates) {
    const Function* const function = FunctionAt(candidate);
    if (function == nullptr || std::exchange(latest, function) == function) continue;
    for (const Instruction& one : InstructionsOf(*function)) {
      const Address end = function->begin + one.offset + one.length;
      if (one.kind == Instruction::Kind::kRandom) patches_->push_back({end - 3, '\x0F', '\xCD'});
      if (one.kind != Instruction::Kind::kPause || one.length != 2) continue;
      patches_->push_back({end - 2, '\xF3', '\xCD'});
      patches_->push_back({end - 1, '\x90', kIntOfPause});
    }
  }
  return *patches_;
}

// --- Names ---------------------------------------------------------------------------------------

std::vector<Address> CodeFile::AddressesOfSymbol(std::string_view name) {
  const std::hash<std::string_view> hash;
  if (!by_hash_of_symbol_.has_value()) {
    auto& all = by_hash_of_symbol_.emplace();
    for (const Function& one : functions()) {
      if (one.in_go.has_value()) all.emplace_back(hash(go_->NameOf(*one.in_go)), one.begin);
    }
    std::pair<const Elf64_Shdr*, std::vector<char>> table;
    ForEachSymbol(*file_, elf_, [&](const Elf64_Sym& symbol, const Elf64_Shdr& names) {
      if (table.first != &names) {
        table = {&names, ReadAll<char>(*file_, names.sh_offset, names.sh_size)};
        table.second.push_back(0);
      }
      if (symbol.st_name < table.second.size())
        all.emplace_back(hash(&table.second[symbol.st_name]), symbol.st_value);
    });
    std::ranges::sort(all);
    all.erase(std::unique(all.begin(), all.end()), all.end());
  }
  std::vector<Address> addresses;
  const auto& all = *by_hash_of_symbol_;
  for (auto at = std::lower_bound(all.begin(), all.end(), std::pair(hash(name), Address{0}));
       at != all.end() && at->first == hash(name); ++at)
    addresses.push_back(at->second);
  return addresses;
}

std::string CodeFile::NameOfSite(Address at) {
  const Function* const function = FunctionAt(at);
  const std::string symbol = function == nullptr ? "" : SymbolOf(*function);
  if (!symbol.empty() && AddressesOfSymbol(symbol) == std::vector{function->begin})
    return absl::StrCat(symbol, "+0x", absl::Hex(at - function->begin));
  return absl::StrCat(path_.substr(path_.rfind('/') + 1), "+0x", absl::Hex(at));
}

// After a new build a name may lead into the middle of an instruction. It then names nothing.
const std::vector<Patch>& CodeFile::SitesNamed(const std::string& name) {
  const auto [entry, is_new] = sites_.try_emplace(name);
  if (!is_new) return entry->second;
  std::string_view rest = name;
  std::vector<Address> addresses;
  Address offset = 0;
  const bool is_whole_function = rest.ends_with("+*");
  if (is_whole_function) {
    rest.remove_suffix(2);
  } else if (int line = 0; Split(rest, ":", 10, line)) {
    addresses = debug_info().AddressesOf(rest.substr(rest.rfind('/') + 1), line);
  } else if (Split(rest, "+0x", 16, offset) && rest == path_.substr(path_.rfind('/') + 1)) {
    addresses = {0};
  }
  std::ranges::copy(AddressesOfSymbol(rest), std::back_inserter(addresses));
  for (const Address begin : addresses) {
    const Function* const function = FunctionAt(begin + offset);
    if (function == nullptr || (begin != 0 && function->begin > begin)) continue;
    for (const Instruction& one : InstructionsOf(*function)) {
      // A thread would have to step through each round of rep.
      const bool repeats = one.length <= 3 && (one.first == '\xF2' || one.first == '\xF3');
      const Address at = function->begin + one.offset;
      const bool is_named =
          is_whole_function ? one.kind != Instruction::Kind::kOther : at == begin + offset;
      if (is_named && !repeats && one.kind < Instruction::Kind::kPause && one.first != kBreakpoint)
        entry->second.push_back({at, one.first, kBreakpoint});
    }
  }
  return entry->second;
}

std::string CodeFile::SymbolAt(Address at) {
  std::string place = absl::StrCat("0x", absl::Hex(at));
  const Function* const function = FunctionAt(at);
  const std::string symbol = function == nullptr ? "" : SymbolOf(*function);
  if (symbol.empty()) return place;
  return absl::StrCat(Demangled(symbol), "+0x", absl::Hex(at - function->begin), " (", place, ")");
}

DebugInfo& CodeFile::debug_info() {
  return debug_info_.has_value() ? *debug_info_ : debug_info_.emplace(*file_);
}

SourcePlace CodeFile::PlaceAt(Address at) {
  SourcePlace place = debug_info().PlaceAt(at);
  const Function* const function = FunctionAt(at);
  if (function == nullptr) return place;
  if (place.function.empty()) place.function = Demangled(SymbolOf(*function));
  if (place.line.empty() && function->in_go.has_value())
    place.line = go_->LineAt(*function->in_go, at);
  return place;
}

// Go has no .eh_frame, but keeps frame pointers.
std::optional<FrameRule> CodeFile::RuleAt(Address at) {
  const Function* const function = FunctionAt(at);
  if (function == nullptr || !function->in_go.has_value()) return debug_info().RuleAt(at);
  const std::string_view name = go_->NameOf(*function->in_go);
  return FrameRule{name == "runtime.goexit" || name == "runtime.mstart", true, 16, -16};
}

}  // namespace stampede::kernel
