// Prints Stampede's side of the table in README.md.
#include <cinttypes>
#include <cstdint>
#include <cstdio>
#include <ctime>
#include <initializer_list>

#include "searches.h"

namespace stampede::bench {
namespace {

// Prints a row for each size and search. False if a search is not complete.
bool PrintRows(const char* name, Search search, std::initializer_list<std::uint16_t> sizes) {
  for (const std::uint16_t replicas : sizes) {
    for (const bool one_by_one : {true, false}) {
      const std::clock_t start = std::clock();
      const ExploreReport report =
          search({.replicas = replicas, .jobs = 1, .one_by_one = one_by_one});
      const double seconds = static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC;
      if (!report.complete()) {
        std::fprintf(stderr, "The search of %s %d is not complete.\n", name, replicas);
        return false;
      }
      const ExploreCounts& counts = report.counts;
      std::printf("%-6s %d  %-10s %10" PRIu64 " %10" PRIu64 " %8.3f %10.0f\n", name, replicas,
                  one_by_one ? "one by one" : "by sets", counts.states, counts.edges, seconds,
                  static_cast<double>(counts.edges) / seconds);
    }
  }
  return true;
}

bool PrintTable() {
  std::printf("%-9s %-10s %10s %10s %8s %10s\n", "world", "search", "states", "edges", "CPU s",
              "edges/s");
  return PrintRows("commit", ExploreCommit, {4, 6, 8}) &&
         PrintRows("paxos", ExplorePaxos, {4, 5, 6});
}

}  // namespace
}  // namespace stampede::bench

int main() {
  return stampede::bench::PrintTable() ? 0 : 1;
}
