#include "stampede/kernel/tasks/stalls.h"

#include <algorithm>
#include <bit>
#include <numeric>

#include "stampede/core/keyed_random.h"
#include "stampede/core/process/fault_hits.h"
#include "stampede/kernel/tasks/dispatch.h"

namespace stampede::kernel {

using ::stampede::internal::FaultHit;
using ::stampede::internal::ReportHitInStep;

namespace {

// Each run has a style of its own, as in swarm testing. These are the names of its draws.
enum Style : std::uint8_t {
  kAtAccesses,
  kAtCalls,
  kInGoItself,
  kAtFirstHit,
  kAgain,
  kInFront,
  kRepeats,
  kOfSharedSites
};

// A hot site soon uses these up, and leaves the budget to the cold ones.
constexpr int kMaxRepeats = 24;

std::uint64_t StyleOf(std::uint64_t key, Style what, std::uint64_t count) {
  return Below(Draw(~key, what), count);
}

// Only symbols and tables for unwinding tell where functions are. The start-up code of the compiler
// has neither in a stripped file.
bool HidesMostCode(CodeFile& code) {
  constexpr std::uint64_t kOfStartUp = 256;
  Elf64_Shdr text = code.elf().Section(".text");
  for (const Elf64_Phdr& segment : code.elf().segments) {
    if (text.sh_size > 0 || segment.p_type != PT_LOAD || (segment.p_flags & PF_X) == 0) continue;
    text.sh_addr = segment.p_vaddr;
    text.sh_size = segment.p_filesz;
  }
  std::uint64_t known = 0;
  for (const CodeFile::Function& function : code.functions())
    known += function.begin - text.sh_addr < text.sh_size ? function.end - function.begin : 0;
  return text.sh_size > 2 * known + kOfStartUp;
}

}  // namespace

std::string Stalls::NameOf(Site site) {
  if (site.first != nullptr) return site.first->NameOfSite(site.second);
  return (site.second % 2 == 0 ? "before " : "after ") +
         std::string(NameOfCall(static_cast<std::int64_t>(site.second / 2)));
}

bool Stalls::Named::Names(Site site) const {
  return site.first == nullptr ? fault.site == NameOf(site) : std::ranges::count(sites, site) > 0;
}

bool Stalls::Repeats() const {
  return random_.salt != 0 && StyleOf(key_, kRepeats, 4) == 0;
}

std::uint64_t Stalls::Next(std::uint64_t count) {
  return Below(Draw(key_, ++draws_), count);
}

void Stalls::Follow(const StallPlan& plan, LocalTime now) {
  const bool is_later = std::exchange(now_, now) != now;
  std::erase_if(named_,
                [&](const Named& one) { return std::ranges::count(plan.rules, one.fault) == 0; });
  const std::int64_t old_salt = std::exchange(random_.salt, 0);
  for (const StallRule& one : plan.rules) {
    if (one.site.empty()) {
      random_ = one;
    } else if (std::ranges::count(named_, one, &Named::fault) == 0) {
      named_.push_back({one});
      ++version_;
    }
  }
  if (random_.salt == 0) return;
  if (old_salt == 0) ++version_;
  key_ = Mix(settings_.start, static_cast<std::uint64_t>(random_.salt));
  if (random_.by > Duration()) {
    if (random_.salt == old_salt) return;
    // The decision whether to accept a request comes early in the work that it causes.
    constexpr std::int64_t kMaxSitesToPass = 127;
    sites_to_pass_ = LogBetween(key_, 8, kMaxSitesToPass);
    spent_.clear();
    for (auto& [code, file] : files_) file.has_random_sites = false;
    ++version_;
    return;
  }
  if (!is_later) return;
  for (const Site& site : std::exchange(to_repeat_, {})) Arm(site);
  // A stall makes a later moment, so a moment must bring back less than one site.
  if (spent_.empty() || Next(std::uint64_t{2} << StyleOf(key_, kAgain, 3) / 2) != 0) return;
  std::swap(spent_[Next(spent_.size())], spent_.back());
  if (Repeats() && Next(kMaxRepeats) == 0) states_[spent_.back()].repeats = kMaxRepeats;
  Arm(spent_.back());
  spent_.pop_back();
}

// --- Breakpoints ---------------------------------------------------------------------------------

void Stalls::AskForBreakpoint(Site site) {
  if (site.first == nullptr) return;
  files_[site.first].breakpoints.push_back({site.second, states_[site].byte, kBreakpoint});
  ++version_;
}

// Several threads may pass a site at one moment, and the race may be that of the second.
void Stalls::Arm(Site site) {
  State& state = states_[site];
  state.is_armed = true;
  state.passes =
      state.has_run && state.repeats == 0 && Next(3) == 0 ? 1 + static_cast<int>(Next(3)) : 0;
  AskForBreakpoint(site);
}

// A race lies in the program's own code far more often than in what all programs share. And between
// two calls of pthread_mutex_lock the program has a call of its own, which names the place better.
void Stalls::ChooseSites(File& file, bool is_program) {
  constexpr std::size_t kNeighbours = 16;
  CodeFile& code = *file.code;
  if (!is_program && code.IsOfRuntime()) return;
  const bool is_own = is_program || code.path().starts_with("/project/");
  if (is_own && (HidesMostCode(code) || (is_program && code.HidesMain())))
    settings_.on_file_without_sites(code.path());
  // A single stall counts the calls that run, so it needs them all.
  const bool is_single = random_.by > Duration();
  const std::size_t most = aims_at_mapped_file_ || is_single ? 32'000 : is_own ? 8'000 : 1'000;
  const bool takes_accesses =
      !is_single && (aims_at_mapped_file_ || StyleOf(key_, kAtAccesses, 2) == 0);
  const bool takes_go = !is_single && StyleOf(key_, kInGoItself, 8) == 0;
  const auto is_taken = [&](const CodeFile::Function& function) {
    if (code.IsOfLinker(function) || code.IsOfSanitizer(function)) return false;
    if (!code.IsOfGoItself(function)) return true;
    // The maps of the program are changed there.
    const std::string name = code.SymbolOf(function);
    if (name.starts_with("runtime.map") || name.starts_with("internal/runtime/maps."))
      return takes_accesses;
    return takes_go && !name.starts_with("runtime") && !name.starts_with("go") &&
           name.find('.') != name.npos;
  };
  const std::span<const CodeFile::Function> functions = code.functions();
  std::vector<std::size_t> groups((functions.size() + kNeighbours - 1) / kNeighbours);
  // A linker puts the program's own objects before those of static libraries, the C library too.
  constexpr std::size_t kLeastGroups = 8;
  if (const std::uint64_t front = StyleOf(key_, kInFront, 6);
      front > 2 && !aims_at_mapped_file_ && !is_single && groups.size() > kLeastGroups &&
      !functions.back().in_go.has_value())
    groups.resize(std::max(groups.size() >> front, kLeastGroups));
  std::iota(groups.begin(), groups.end(), 0);
  for (std::size_t sites = 0, seen = 0; !groups.empty() && sites < most && seen < 16 * most;
       groups.pop_back()) {
    std::swap(groups[Next(groups.size())], groups.back());
    const auto rest = functions.subspan(groups.back() * kNeighbours);
    for (const CodeFile::Function& function : rest.first(std::min(rest.size(), kNeighbours))) {
      if (!is_taken(function)) continue;
      for (const Instruction& one : code.InstructionsOf(function)) {
        using enum Instruction::Kind;
        ++seen;
        if (one.kind != kCall && one.kind != kLock && (one.kind != kAccess || !takes_accesses))
          continue;
        if (one.kind == kCall && aims_at_mapped_file_ && !is_single) continue;
        const Site site = {&code, function.begin + one.offset};
        states_[site].byte = one.first;
        Arm(site);
        ++sites;
      }
    }
  }
}

void Stalls::Plant(Task& task, bool is_alone) {
  Task::Program& program = task.program;
  if (!program.mapped_files.empty() && Repeats() && !std::exchange(aims_at_mapped_file_, true)) {
    for (auto& [code, file] : files_) file.has_random_sites = false;
    ++version_;
  }
  if (!are_on() || (is_alone && named_.empty()) ||
      program.planted == std::pair(version_, program.mappings.size()))
    return;
  for (Mapping& mapping : program.mappings) {
    CodeFile* const code = mapping.code.get();
    // A program on the simulated disk is a new file at each of its starts.
    constexpr std::size_t kMostFiles = 200;
    if (code == nullptr || (files_.size() == kMostFiles && !files_.contains(code))) continue;
    File& file = files_[code];
    file.code = mapping.code;
    if (random_.salt != 0 && !is_alone && !std::exchange(file.has_random_sites, true))
      ChooseSites(file, mapping.path == program.path);
    for (Named& one : named_) {
      if (std::ranges::count(one.files, code) > 0) continue;
      one.files.push_back(code);
      for (const Patch& found : code->SitesNamed(one.fault.site)) {
        states_[one.sites.emplace_back(code, found.at)].byte = found.from;
        AskForBreakpoint(one.sites.back());
      }
    }
    std::vector<Patch> patches;
    for (; mapping.planted < file.breakpoints.size(); ++mapping.planted) {
      const Patch& one = file.breakpoints[mapping.planted];
      if (mapping.Holds(one.at + mapping.bias) && NeedsBreakpoint({code, one.at}))
        patches.push_back(one);
    }
    std::ranges::sort(patches, {}, &Patch::at);
    task.guest->Apply(patches, mapping.bias);
  }
  if (!is_alone || random_.salt == 0) program.planted = {version_, program.mappings.size()};
}

std::optional<char> Stalls::ByteUnder(Site site) const {
  const auto state = states_.find(site);
  return state == states_.end() ? std::nullopt : std::optional(state->second.byte);
}

bool Stalls::NeedsBreakpoint(Site site) const {
  return (random_.salt != 0 && states_.at(site).is_armed) ||
         std::ranges::any_of(named_, [site](const Named& one) { return one.Waits(site); });
}

// --- Stalls --------------------------------------------------------------------------------------

std::optional<Duration> Stalls::Reach(Site site, bool is_alone,
                                      absl::FunctionRef<bool()> touches_mapped_file) {
  const auto [entry, is_new] = states_.try_emplace(site);
  State& state = entry->second;
  if (is_new) state.is_armed = StyleOf(key_, kAtCalls, 3) != 0;
  state.hits = std::exchange(state.latest, *now_) == *now_ ? state.hits + 1 : 1;
  std::optional<Duration> length;
  for (Named& one : named_) {
    if (!one.Waits(site) || ++one.hits < one.fault.hit.value_or(1)) continue;
    one.is_busy = one.fault.hit.has_value();
    length = std::max(length.value_or(Duration()), one.fault.by);
    settings_.on_stall(one.fault);
    ReportHitInStep(FaultHit::kStall, one.fault.site);
    if (!one.fault.site.ends_with("+*")) continue;
    // Each site of the function stalls once, and tells its own name.
    one.is_busy = false;
    std::erase(one.sites, site);
    settings_.on_stall({0, NameOf(site), one.fault.by});
  }
  if (!length.has_value() && random_.salt != 0 && state.is_armed) {
    if (aims_at_mapped_file_ && !std::exchange(state.has_run, true)) {
      state.is_armed =
          Next(std::uint64_t{1} << StyleOf(key_, kOfSharedSites, 3)) == 0 && touches_mapped_file();
      state.repeats = kMaxRepeats;
    }
    if (state.is_armed) {
      length = random_.by > Duration() ? ReachForSingleStall(site, state, !is_alone)
                                       : ReachAtRandom(site, state, !is_alone);
    }
    if (length.has_value()) ReportHitInStep(FaultHit::kStall);
    if (length.has_value() && settings_.names_random)
      settings_.on_stall({random_.salt, NameOf(site), *length, state.hits});
  }
  state.stalled += length.has_value() ? 1 : 0;
  return length;
}

std::optional<Duration> Stalls::ReachAtRandom(Site site, State& state, bool stalls) {
  if (!std::exchange(state.has_run, true) && stalls) {
    stalls = Next(std::uint64_t{2} << StyleOf(key_, kAtFirstHit, 5)) == 0;
    if (stalls && Next(3) == 0) state.passes = 1 + static_cast<int>(Next(3));
  }
  if (state.passes-- > 0) return std::nullopt;
  state.is_armed = false;
  const bool repeats = state.repeats > 0;
  state.repeats -= repeats ? 1 : 0;
  (repeats ? to_repeat_ : spent_).push_back(site);
  return stalls && state.stalled == 0 ? DrawLength(/*prefers_short=*/!repeats) : std::nullopt;
}

std::optional<Duration> Stalls::ReachForSingleStall(Site site, State& state, bool stalls) {
  state.has_run = true;
  state.is_armed = false;
  spent_.push_back(site);
  if (!stalls || site.first == nullptr || --sites_to_pass_ != 0) return std::nullopt;
  return random_.by;
}

// Some thread stalls for at most a third of the time, after a first timeout that is free. Without
// such a budget etcd never gets anything done.
std::optional<Duration> Stalls::DrawLength(bool prefers_short) {
  constexpr std::int64_t kPrice = 3;
  const auto doublings = static_cast<std::uint64_t>(std::bit_width(static_cast<std::uint64_t>(
      settings_.timeout.microseconds() / settings_.tick.microseconds() / 3)));
  const std::uint64_t first = Next(doublings);
  const Duration length =
      settings_.tick *
      (std::int64_t{1} << (prefers_short ? std::min(first, Next(doublings)) : first));
  const LocalTime now = *now_;
  const LocalTime busy_until = paid_until_.has_value() ? std::max(stalled_until_, now) : now;
  const LocalTime least = now + settings_.timeout * -kPrice;
  const LocalTime paid_until = std::max(paid_until_.value_or(least), least) +
                               std::max(now + length - busy_until, Duration()) * kPrice;
  if (paid_until > now) return std::nullopt;
  paid_until_ = paid_until;
  stalled_until_ = std::max(busy_until, now + length);
  return length;
}

void Stalls::End(Site site) {
  --states_[site].stalled;
  for (Named& one : named_) {
    if (!one.Names(site) || !std::exchange(one.is_busy, false)) continue;
    one.hits = 0;
    for (const Site& each : one.sites) AskForBreakpoint(each);
  }
}

}  // namespace stampede::kernel
