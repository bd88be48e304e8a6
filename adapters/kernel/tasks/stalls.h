// Stalls: chooses where the threads of one node stall, and keeps breakpoints there. Code takes no
// time, so without stalls two requests would never overlap.
//
// Random stalls begin with a breakpoint on each of some thousand sites. A hit takes it away, and
// may stall the thread. Now and then one site that has run gets its breakpoint back. So a cold site
// gets as much attention as a hot one, and a hot one costs one trap.
//
// Some races also need the other threads to do something rare during the stall. So in some runs a
// few sites that have run stall again and again. If the program maps a file, those are the sites
// that access it: few do, and others can change it under them.
//
// A breakpoint that stalls nobody must leave no mark on the run: then named stalls can repeat the
// random ones exactly.
#ifndef STAMPEDE_KERNEL_TASKS_STALLS_H_
#define STAMPEDE_KERNEL_TASKS_STALLS_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/functional/function_ref.h"
#include "stampede/kernel/tasks/task.h"

namespace stampede::kernel {

// Stalls at a site, as a scenario names them; without a site, random ones. With `by`, there is only
// one random stall, of that length and at one of the next sites that run.
struct StallRule {
  std::int64_t salt = 0;
  std::string site = {};
  Duration by = {};
  std::optional<std::int64_t> hit = {};
  friend bool operator==(const StallRule&, const StallRule&) = default;
};

// What the World asks of one node.
struct StallPlan {
  std::vector<StallRule> rules;
  bool is_healed = false;
};

class Stalls {
 public:
  // Without a file it is a system call: twice its number, and 1 more for the moment after it.
  using Site = std::pair<CodeFile*, Address>;
  static Site SiteOfCall(std::int64_t number, bool is_after) {
    return {nullptr, 2 * static_cast<Address>(number) + (is_after ? 1 : 0)};
  }
  // "before write", or as CodeFile::NameOfSite() has it.
  static std::string NameOf(Site site);

  struct Settings {
    std::uint64_t start = 0;  // differs for each node and each of its starts
    Duration tick;            // a random stall takes whole ones
    Duration timeout;
    // It gets the rule of each stall. For a random one that is the rule that repeats it, with the
    // salt; and only if `names_random`, since names take the program's symbols.
    std::function<void(StallRule)> on_stall;
    bool names_random = false;
    std::function<void(const std::string& path)> on_file_without_sites;
  };
  explicit Stalls(Settings settings) : settings_(std::move(settings)) {}

  // Call it whenever the node goes on.
  void Follow(const StallPlan& plan, LocalTime now);
  bool are_on() const { return random_.salt != 0 || !named_.empty(); }
  // Call it before a thread of the task runs. Random stalls spare a thread that is alone.
  void Plant(Task& task, bool is_alone);

  // The byte under the breakpoint; nothing if that is the program's own.
  std::optional<char> ByteUnder(Site site) const;
  bool NeedsBreakpoint(Site site) const;
  // A thread has come to the site. Returns for how long it stalls; then call End() when it goes on.
  std::optional<Duration> Reach(Site site, bool is_alone,
                                absl::FunctionRef<bool()> touches_mapped_file);
  void End(Site site);

 private:
  struct State {
    char byte = 0;
    bool is_armed = false;  // for a random stall
    bool has_run = false;
    int passes = 0;   // of threads, before one stalls
    int repeats = 0;  // how often it will yet be armed again at the next moment
    int stalled = 0;  // threads
    LocalTime latest;
    std::int64_t hits = 0;  // at that time
  };
  struct File {
    std::shared_ptr<CodeFile> code;
    bool has_random_sites = false;
    std::vector<Patch> breakpoints;  // in the order in which they were asked for
  };
  struct Named {
    bool Names(Site site) const;
    bool Waits(Site site) const { return !is_busy && Names(site); }

    StallRule fault;
    std::vector<CodeFile*> files = {};  // that were searched for it
    std::vector<Site> sites = {};
    std::int64_t hits = 0;
    bool is_busy = false;
  };

  bool Repeats() const;
  std::uint64_t Next(std::uint64_t count);
  void AskForBreakpoint(Site site);
  void Arm(Site site);
  void ChooseSites(File& file, bool is_program);
  std::optional<Duration> ReachAtRandom(Site site, State& state, bool stalls);
  std::optional<Duration> ReachForSingleStall(Site site, State& state, bool stalls);
  std::optional<Duration> DrawLength(bool prefers_short);

  const Settings settings_;
  std::optional<LocalTime> now_;
  std::uint64_t version_ = 1;  // grows with all that Plant() must see
  absl::flat_hash_map<Site, State> states_;
  std::map<CodeFile*, File> files_;
  std::vector<Named> named_;

  StallRule random_;
  std::uint64_t key_ = 0;
  std::uint64_t draws_ = 0;
  std::int64_t sites_to_pass_ = 0;  // before the one stall of a rule that gives its length
  std::vector<Site> spent_;
  std::vector<Site> to_repeat_;
  bool aims_at_mapped_file_ = false;
  LocalTime stalled_until_;
  std::optional<LocalTime> paid_until_;
};

}  // namespace stampede::kernel

#endif  // STAMPEDE_KERNEL_TASKS_STALLS_H_
