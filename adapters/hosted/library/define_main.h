// The program of `stampede new --library`. One C++ source includes the project's configuration and
// then this header. The templates in app/cli/templates/library-c and library-rust describe the
// macros. Without them the header defines nothing.
#ifndef STAMPEDE_HOSTED_LIBRARY_DEFINE_MAIN_H_
#define STAMPEDE_HOSTED_LIBRARY_DEFINE_MAIN_H_
#ifdef STAMPEDE_MESSAGES

#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <tuple>
#include <utility>

#include "stampede/core/text/node_language.h"
#include "stampede/hosted/hosted.h"
#include "stampede/hosted/library/answers.h"
#include "stampede/hosted/library/applies_once.h"
#include "stampede/hosted/library/library_node.h"
#include "stampede/testing/main.h"

// A library must opt in. One in Rust cannot, because its node is borrowed during a call.
#ifndef STAMPEDE_STATUS_IS_REENTRANT
#define STAMPEDE_STATUS_IS_REENTRANT false
#endif

#ifndef STAMPEDE_WAIVES
#define STAMPEDE_WAIVES ""
#endif
#ifndef STAMPEDE_OPTIONS
#define STAMPEDE_OPTIONS ""
#endif
#ifdef STAMPEDE_ACTIONS
#define STAMPEDE_ACTIONS_OR_NONE STAMPEDE_ACTIONS
#else
#define STAMPEDE_ACTIONS_OR_NONE ""
#endif

#define STAMPEDE_TEXT_OF(...) #__VA_ARGS__
#define STAMPEDE_EXPANDED_TEXT_OF(...) STAMPEDE_TEXT_OF(__VA_ARGS__)

namespace stampede::hosted::internal {

inline LibraryFunctions library_functions;
inline OptionalFunctions optional_functions;

// The words of "a, b", after `kFirst` empty ones.
template <std::size_t kFirst, std::size_t kCount>
constexpr auto WordsIn(std::string_view list) {
  std::array<std::string_view, kFirst + kCount> words{};
  std::ranges::copy(SplitFieldNames<kCount>(list), words.begin() + kFirst);
  return words;
}
#define STAMPEDE_WORDS(first, list) WordsIn<first, CountFieldNames(list)>(list)

constexpr bool AreGuarantees(const auto& names) {
  return std::ranges::all_of(names, [](auto name) { return !!ParseEnum<Guarantee>(name); });
}
static_assert(AreGuarantees(STAMPEDE_WORDS(0, STAMPEDE_GUARANTEES)) &&
                  AreGuarantees(STAMPEDE_WORDS(0, STAMPEDE_WAIVES)),
              "an unknown guarantee: docs/guarantees.md lists them");
constexpr Guarantees GuaranteesNamed(const auto& names) {
  Guarantees all;
  for (const std::string_view name : names)
    all.Add(ParseEnum<Guarantee>(name).value_or(Guarantee()));
  return all;
}

inline constexpr auto kLibraryDefects = [] {
  auto names = STAMPEDE_WORDS(1, STAMPEDE_DEFECTS);
  names[0] = "none";
  return names;
}();
enum class LibraryDefect : std::uint8_t {};
constexpr auto EnumNames(LibraryDefect) {
  return kLibraryDefects;
}

inline constexpr auto kLibraryOptions = Converted<LibraryOption>(
    STAMPEDE_WORDS(0, STAMPEDE_OPTIONS), [](std::string_view one) { return LibraryOption(one); });
static_assert(
    std::ranges::all_of(kLibraryOptions, &LibraryOption::is_valid),
    "an option is written as batch=false|true or max_size=256|1|2: its name has a-z, 0-9 and _");
static_assert(AreDistinct(kLibraryOptions, &LibraryOption::name), "an option is declared twice");

inline constexpr auto kDeclaredActions = STAMPEDE_WORDS(0, STAMPEDE_ACTIONS_OR_NONE);
static_assert(
    kDeclaredActions.size() <= 24 && std::ranges::all_of(kDeclaredActions, LibraryAction::IsValid),
    "there are at most 24 actions, written as `compact` or `add-node NODE`: a name has a-z and -");
static_assert(AreDistinct(kDeclaredActions, LibraryAction::NameIn), "an action is declared twice");
inline constexpr auto kLibraryActions = ExpandActions<kDeclaredActions>();

// The settings of a run: the planted defects, and a field for each option.
template <class Places>
struct ConfigWithOptions;
template <std::size_t... kPlaces>
struct ConfigWithOptions<std::index_sequence<kPlaces...>> {
  template <std::size_t kPlace>
  using Value = std::conditional_t<kLibraryOptions[kPlace].is_bool, bool, std::int64_t>;

  std::conditional_t<kLibraryDefects.size() <= 64, DefectSet<LibraryDefect>, LibraryDefect>
      defect{};
  std::tuple<Value<kPlaces>...> values{
      static_cast<Value<kPlaces>>(kLibraryOptions[kPlaces].values[0])...};
  // Hunts set it. Older files lack it, and their ticks depend on what the library draws.
  bool draws_tick_first = false;

  static constexpr std::string_view kTypeName = "Config";
  STAMPEDE_LEFT_OUT(values)  // its elements are fields
  static constexpr std::array<std::string_view, sizeof...(kPlaces) + 2> FieldNames() {
    return {"defect", kLibraryOptions[kPlaces].name..., "draws_tick_first"};
  }
  constexpr auto Fields() {
    return std::tie(defect, std::get<kPlaces>(values)..., draws_tick_first);
  }
  constexpr auto Fields() const {
    return std::tie(defect, std::get<kPlaces>(values)..., draws_tick_first);
  }
  friend bool operator==(const ConfigWithOptions&, const ConfigWithOptions&) = default;

  void Vary([[maybe_unused]] std::uint64_t key) {
    [[maybe_unused]] const auto draw = [key](const LibraryOption& option) {
      return option.values[Below(SubKey(key, option.name), option.count)];
    };
    values = std::tuple(static_cast<Value<kPlaces>>(draw(kLibraryOptions[kPlaces]))...);
    draws_tick_first = true;
  }
  std::vector<std::pair<std::string_view, std::int64_t>> Options() const {
    return {{kLibraryOptions[kPlaces].name, std::get<kPlaces>(values)}...};
  }
  std::vector<std::string_view> Planted() const {
    std::vector<std::string_view> planted;
    for (std::size_t i = 0; i < kLibraryDefects.size(); ++i) {
      if (Has(defect, static_cast<LibraryDefect>(i))) planted.push_back(kLibraryDefects[i]);
    }
    return planted;
  }

 private:
  static bool Has(LibraryDefect planted, LibraryDefect one) { return planted == one; }
  static bool Has(const auto& planted, LibraryDefect one) { return planted.Has(one); }
};
using LibraryConfig = ConfigWithOptions<std::make_index_sequence<kLibraryOptions.size()>>;

struct DeclaredLibrary : LibraryNode {
  static constexpr std::string_view kName = STAMPEDE_NAME;
  static constexpr auto kMessages = STAMPEDE_WORDS(0, STAMPEDE_EXPANDED_TEXT_OF(STAMPEDE_MESSAGES));
  static constexpr auto kTimers = Names("tick");
  static constexpr harness::WorkloadSpec kWorkload = {harness::WorkloadKind::kKv};
  static constexpr Network kNetwork = STAMPEDE_ORDERED ? Network::kOrdered : Network::kUnordered;
  static constexpr bool kConverges = true;
  static constexpr bool kSameStates = true;
  static constexpr bool kKeepsTerm = STAMPEDE_KEEPS_TERM;
  static constexpr bool kSummaryIsReentrant = STAMPEDE_STATUS_IS_REENTRANT;

  static constexpr bool kSyncsFail = false;  // its journal has no way to report that
  static constexpr Guarantees kGuarantees = GuaranteesNamed(STAMPEDE_WORDS(0, STAMPEDE_GUARANTEES));
  static constexpr Guarantees kWaives = GuaranteesNamed(STAMPEDE_WORDS(0, STAMPEDE_WAIVES));

  using Defect = LibraryDefect;
  static constexpr bool kDescribesMessages = true;
  static constexpr bool kTakesConfig = true;

  static constexpr auto kActions =
      Converted<std::string_view>(kLibraryActions, [](const auto& one) { return one.name(); });
  // Each declared action has one, so the summary names those that were never accepted.
  enum class Mark : std::uint8_t {};
  friend constexpr auto EnumNames(Mark) {
    return Converted<std::string_view>(kDeclaredActions, LibraryAction::NameIn);
  }
  void OnOperatorAction(std::size_t index) {
    const LibraryAction& action = std::span(kLibraryActions)[index];
    if (Act(LibraryAction::NameIn(std::span(kDeclaredActions)[action.declared]), action.target))
      env().Note(action.declared);
  }

  static_assert(STAMPEDE_TICK_MS > 0 && STAMPEDE_TIMEOUT_MS >= STAMPEDE_TICK_MS,
                "a tick takes at least 1 ms, and the timeout at least one tick");
  DeclaredLibrary(Env& env, const LibraryConfig& config)
      : LibraryNode(env, {library_functions, kMessages.size(), kLibraryDefects,
                          Milliseconds(STAMPEDE_TICK_MS), kKeepsTerm && kSummaryIsReentrant,
                          optional_functions, config.Planted(), config.Options(),
                          config.draws_tick_first}) {}
};

struct LibraryCluster : Hosted<DeclaredLibrary, LibraryCluster> {
  static constexpr std::string_view kProgress = STAMPEDE_PROGRESS;
  static_assert(kProgress == "connected-majority" || kProgress == "led-majority" ||
                    kProgress == "whole-network",
                "progress is connected-majority, led-majority or whole-network");

  using Config = LibraryConfig;
  static void Vary(std::uint64_t key, Cluster<LibraryCluster>& cluster) {
    cluster.config.Vary(key);
  }
  static Duration Timeout(const Cluster<LibraryCluster>&) {
    return Milliseconds(STAMPEDE_TIMEOUT_MS);
  }
  static FaultBudget Budget(const Cluster<LibraryCluster>& cluster) {
    return {.crashes = (STAMPEDE_LASTING_FAULTS) ? (cluster.replicas - 1) / 2 : 0};
  }
  static ReplicaSet CanProgress(const Cluster<LibraryCluster>&, ReplicaSet members,
                                const Connectivity& links,
                                std::span<const ReplicaSummary> summaries) {
    if (!(STAMPEDE_LASTING_FAULTS) && links.anything_lasts()) return {};
    // Not links.whole(), for which a node that has stopped for ever has broken links.
    for (const NodeId node : links.running()) {
      const bool is_whole = links.InTouchWith(node) == links.running() && !links.loses();
      if (kProgress == "whole-network" && !is_whole) return {};
    }
    return kProgress == "led-majority" ? LedMajority(members, links, summaries)
                                       : ConnectedMajority(members, links);
  }
};

}  // namespace stampede::hosted::internal

template <>
struct stampede::InvariantsOf<stampede::hosted::internal::LibraryCluster> {
  using P = hosted::internal::LibraryCluster;
  using Terms = DurableTerm<P, P::kKeepsTerm>;
  using Elections = ElectionSafety<P, !P::kWaives.Has(Guarantee::kElectionSafety)>;
  using Type = InvariantSet<P, hosted::SameCommands<P>, Elections, Terms, SameStates<P>,
                            hosted::internal::AppliesOnce<P>>;
};

// NOLINTBEGIN(readability-identifier-naming,bugprone-reserved-identifier,misc-definitions-in-headers)

// A failed assert() of the library is a finding, and does not end the process.
extern "C" void __assert_fail(const char* assertion, const char* file, unsigned line,
                              const char* function) noexcept {
  auto* const node = stampede::hosted::internal::LibraryNode::Running();
  if (node == nullptr) {
    std::fprintf(stderr, "%s:%u: %s: Assertion `%s' failed.\n", file, line, function, assertion);
    std::abort();
  }
  const char* const slash = std::strrchr(file, '/');
  node->Fail(std::string("assert(") + assertion + ") holds in " + function + ", at " +
             (slash == nullptr ? file : slash + 1) + ":" + std::to_string(line));
  node->Abandon();
}

#ifdef STAMPEDE_RUST
extern "C" __thread char stampede_end_of_rust_data, stampede_end_of_rust_zeros;
extern "C" void stampede_set_optional_functions(
    const stampede::hosted::internal::OptionalFunctions* functions) {
  stampede::hosted::internal::optional_functions = *functions;
}
extern "C" int stampede_library_main(
    int argc, char** argv, const stampede::hosted::internal::LibraryFunctions* functions) {
  stampede::hosted::internal::library_functions = *functions;
  stampede::hosted::internal::GiveNodesThreadLocalsBefore(&stampede_end_of_rust_data,
                                                          &stampede_end_of_rust_zeros);
  stampede::internal::SetLanguageOfNodes(stampede::internal::NodeLanguage::kRustLibrary);
#else
// Weak, so that main sees a function whose macro is missing. It would never be called.
#ifndef STAMPEDE_READS
#pragma weak node_read
#endif
#ifndef STAMPEDE_ACTIONS
#pragma weak node_act
#endif
int main(int argc, char** argv) {
  [[maybe_unused]] const auto refuse = [](const char* function, const char* macro) {
    std::fprintf(stderr, "stampede: %s is never called: #define %s in config.h\n", function, macro);
    return 2;
  };
  stampede::hosted::internal::library_functions = {node_start,   node_receive, node_tick,
                                                   node_propose, node_status,  node_free};
#ifdef STAMPEDE_READS
  stampede::hosted::internal::optional_functions.read = node_read;
#else
  if (node_read != nullptr) return refuse("node_read", "STAMPEDE_READS");
#endif
#ifdef STAMPEDE_ACTIONS
  stampede::hosted::internal::optional_functions.act = node_act;
#else
  if (node_act != nullptr) return refuse("node_act", "STAMPEDE_ACTIONS");
#endif
  stampede::internal::SetLanguageOfNodes(stampede::internal::NodeLanguage::kCLibrary);
#endif
  return stampede::Main<stampede::hosted::internal::LibraryCluster>(argc, argv);
}

// NOLINTEND(readability-identifier-naming,bugprone-reserved-identifier,misc-definitions-in-headers)

#endif  // STAMPEDE_MESSAGES
#endif  // STAMPEDE_HOSTED_LIBRARY_DEFINE_MAIN_H_
