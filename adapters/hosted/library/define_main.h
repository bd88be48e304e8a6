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

#include "stampede/hosted/hosted.h"
#include "stampede/hosted/library/library_node.h"
#include "stampede/testing/main.h"

#define STAMPEDE_TEXT_OF(...) #__VA_ARGS__
#define STAMPEDE_EXPANDED_TEXT_OF(...) STAMPEDE_TEXT_OF(__VA_ARGS__)

namespace stampede::hosted::internal {

inline LibraryFunctions library_functions;

// The words of "a, b", after `kFirst` empty ones.
template <std::size_t kFirst, std::size_t kCount>
constexpr auto WordsIn(std::string_view list) {
  std::array<std::string_view, kFirst + kCount> words{};
  std::ranges::copy(SplitFieldNames<kCount>(list), words.begin() + kFirst);
  return words;
}
#define STAMPEDE_WORDS(first, list) WordsIn<first, CountFieldNames(list)>(list)

struct DeclaredLibrary : LibraryNode {
  static constexpr std::string_view kName = STAMPEDE_NAME;
  static constexpr auto kMessages = STAMPEDE_WORDS(0, STAMPEDE_EXPANDED_TEXT_OF(STAMPEDE_MESSAGES));
  static constexpr auto kTimers = Names("tick");
  static constexpr harness::WorkloadSpec kWorkload = {harness::WorkloadKind::kKv};
  static constexpr Network kNetwork = STAMPEDE_ORDERED ? Network::kOrdered : Network::kUnordered;
  static constexpr bool kConverges = true;
  static constexpr bool kSameStates = true;
  static constexpr bool kKeepsTerm = STAMPEDE_KEEPS_TERM;

  static constexpr auto kGuaranteeNames = STAMPEDE_WORDS(0, STAMPEDE_GUARANTEES);
  static_assert(std::ranges::all_of(kGuaranteeNames,
                                    [](auto name) { return !!ParseEnum<Guarantee>(name); }),
                "an unknown guarantee: docs/node-reports.md lists them");
  static constexpr Guarantees kGuarantees = [] {
    Guarantees all;
    for (const std::string_view name : kGuaranteeNames) all.Add(*ParseEnum<Guarantee>(name));
    return all;
  }();

  static constexpr auto kDefects = [] {
    auto names = STAMPEDE_WORDS(1, STAMPEDE_DEFECTS);
    names[0] = "none";
    return names;
  }();
  enum class Defect : std::uint8_t {};
  friend constexpr auto EnumNames(Defect) { return kDefects; }

  static_assert(STAMPEDE_TICK_MS > 0 && STAMPEDE_TIMEOUT_MS >= STAMPEDE_TICK_MS,
                "a tick takes at least 1 ms, and the timeout at least one tick");
  explicit DeclaredLibrary(Env& env)
      : LibraryNode(
            env, {library_functions, kMessages.size(), kDefects, Milliseconds(STAMPEDE_TICK_MS)}) {}
};

struct LibraryCluster : Hosted<DeclaredLibrary, LibraryCluster> {
  static constexpr std::string_view kProgress = STAMPEDE_PROGRESS;
  static_assert(kProgress == "connected-majority" || kProgress == "led-majority" ||
                    kProgress == "whole-network",
                "progress is connected-majority, led-majority or whole-network");

  static Duration Timeout(const Cluster<LibraryCluster>&) {
    return Milliseconds(STAMPEDE_TIMEOUT_MS);
  }
  static FaultBudget Budget(const Cluster<LibraryCluster>& cluster) {
    return {.crashes = STAMPEDE_LASTING_FAULTS ? (cluster.replicas - 1) / 2 : 0, .restarts = true};
  }
  static ReplicaSet CanProgress(const Cluster<LibraryCluster>&, ReplicaSet members,
                                const Connectivity& links,
                                std::span<const ReplicaSummary> summaries) {
    if (!STAMPEDE_LASTING_FAULTS && links.anything_lasts()) return {};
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
extern "C" int stampede_library_main(
    int argc, char** argv, const stampede::hosted::internal::LibraryFunctions* functions) {
  stampede::hosted::internal::library_functions = *functions;
  stampede::hosted::internal::GiveNodesThreadLocalsBefore(&stampede_end_of_rust_data,
                                                          &stampede_end_of_rust_zeros);
#else
int main(int argc, char** argv) {
  stampede::hosted::internal::library_functions = {node_start,   node_receive, node_tick,
                                                   node_propose, node_status,  node_free};
#endif
  return stampede::Main<stampede::hosted::internal::LibraryCluster>(argc, argv);
}

// NOLINTEND(readability-identifier-naming,bugprone-reserved-identifier,misc-definitions-in-headers)

#endif  // STAMPEDE_MESSAGES
#endif  // STAMPEDE_HOSTED_LIBRARY_DEFINE_MAIN_H_
