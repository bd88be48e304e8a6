// Warm runs still allocate for operations, logs and snapshots. The bounds keep that from growing.
#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <gtest/gtest.h>
#include <malloc.h>
#include <new>
#include <string_view>

#include "stampede/protocols/shipped.h"

namespace {
std::uint64_t allocations = 0;
std::uint64_t allocated_bytes = 0;
std::size_t bytes_in_use = 0;
std::size_t most_bytes_in_use = 0;
}  // namespace

// Not inlined: gcc 12 would take what they do for a mistake.
[[gnu::noinline]] void* operator new(std::size_t size) {
  ++allocations;
  allocated_bytes += size;
  void* memory = std::malloc(size);
  if (memory == nullptr) throw std::bad_alloc();
  bytes_in_use += malloc_usable_size(memory);
  most_bytes_in_use = std::max(most_bytes_in_use, bytes_in_use);
  return memory;
}
[[gnu::noinline]] void operator delete(void* memory) noexcept {
  bytes_in_use -= malloc_usable_size(memory);
  std::free(memory);
}
[[gnu::noinline]] void operator delete(void* memory, std::size_t) noexcept {
  operator delete(memory);
}

namespace stampede {
namespace {

std::uint64_t AllocationsIn1000Events(std::string_view protocol) {
  const ProtocolRegistry protocols = ShippedProtocols();
  RunChoices choices;
  choices.replicas = {5};
  choices.clients = {4};
  const auto runs = protocols.Find(protocol).value()->Open(choices).value();
  const auto worker = runs->NewWorker();
  for (std::uint64_t seed = 0; seed < 20; ++seed) worker->Run(seed);
  allocations = 0;
  std::uint64_t events = 0;
  for (std::uint64_t seed = 20; events < 200'000; ++seed) events += worker->Run(seed).steps;
  return allocations * 1'000 / events;
}

TEST(Allocations, AreFewerThanEvents) {
  EXPECT_LE(AllocationsIn1000Events("vsr"), 260u);
  EXPECT_LE(AllocationsIn1000Events("abd"), 65u);
  EXPECT_LE(AllocationsIn1000Events("raft"), 520u);
}

std::uint64_t BytesAnEvent(std::string_view protocol, std::uint64_t fault_events) {
  const ProtocolRegistry protocols = ShippedProtocols();
  RunChoices choices;
  choices.clients = {4};
  choices.fault_events = fault_events;
  choices.settings = {{protocol == "vsr" ? "checkpoint_interval" : "snapshot_interval", "1"}};
  const auto runs = protocols.Find(protocol).value()->Open(choices).value();
  const auto worker = runs->NewWorker();
  allocated_bytes = 0;
  std::uint64_t events = 0;
  for (std::uint64_t seed = 0; seed < 12; ++seed) events += worker->Run(seed).steps;
  return allocated_bytes / events;
}

// Each restart of a client adds a row to a table that every checkpoint holds.
TEST(Allocations, DoNotGrowWithTheLengthOfARun) {
  for (const std::string_view protocol : {"vsr", "raft"}) {
    EXPECT_LE(BytesAnEvent(protocol, 150'000), BytesAnEvent(protocol, 10'000) * 3 / 2) << protocol;
  }
}

class LongRunTest : public testing::TestWithParam<const char*> {};

TEST_P(LongRunTest, IsDecidedInLittleMemory) {
  const ProtocolRegistry protocols = ShippedProtocols();
  RunChoices choices;
  choices.replicas = {5};
  choices.clients = {4};
  choices.fault_events = 10'000'000;
  const auto runs = protocols.Find(GetParam()).value()->Open(choices).value();
  const auto worker = runs->NewWorker();
  const std::size_t before = most_bytes_in_use = bytes_in_use;
  const RunOutcome outcome = worker->Run(1);
  EXPECT_GE(outcome.steps, 10'000'000u);
  EXPECT_FALSE(outcome.violation.has_value());
  EXPECT_FALSE(outcome.undecided);
  EXPECT_LE((most_bytes_in_use - before) >> 20, 30u) << "MiB";
}

INSTANTIATE_TEST_SUITE_P(Shipped, LongRunTest, testing::Values("vsr", "abd", "raft"));

}  // namespace
}  // namespace stampede
