// Hunts on a hosted node with a workload of the harness, whose clients do not repeat requests.
#include <gmock/gmock.h>

#include "stampede/hosted/hosted.h"
#include "stampede/testing/hunt.h"

namespace stampede {

// r0 keeps a sum, and has no table of clients.
class SumKeeper {
 public:
  static constexpr auto kMessages = Names("Unused");
  static constexpr harness::WorkloadSpec kWorkload = {harness::WorkloadKind::kCounter};
  enum class Defect : std::uint8_t { kNone, kRefusesAndAdds, kAddsAndDoubts };
  friend constexpr auto EnumNames(Defect) {
    return Names("none", "refuses-and-adds", "adds-and-doubts");
  }

  explicit SumKeeper(hosted::Env& env) : env_(env) {
    for (const std::string& record : log_.Records()) sum_ += std::stoll(record);
  }
  void OnMessage(const hosted::Message&) {}
  void OnRequest(const hosted::Request& request, const harness::Operation& operation) {
    using enum harness::Outcome;
    if (env_.self() != 0) return env_.Answer(request, harness::Result{kTemporarilyUnavailable});
    if (operation.ReadsOnly()) return env_.Answer(request, harness::Result{.value = sum_});
    sum_ += *operation.delta;
    log_.Append(std::to_string(*operation.delta));
    env_.SyncNow();
    harness::Result result;
    if (request.number % 3 == 0 && env_.IsPlanted(Defect::kRefusesAndAdds)) result = {kAbort};
    if (request.number % 3 == 0 && env_.IsPlanted(Defect::kAddsAndDoubts)) result = {kCrash};
    env_.Answer(request, result);
  }

 private:
  hosted::Env& env_;
  hosted::File& log_ = env_.OpenFile("log");
  std::int64_t sum_ = 0;
};
struct SumKeepers : Hosted<SumKeeper, SumKeepers> {
  static FaultBudget Budget(const auto&) { return {.crashes = 0, .restarts = true}; }
};

namespace {

absl::StatusOr<HuntReport> HuntSumKeepers(const std::string& defect, std::uint64_t runs) {
  return Hunt<SumKeepers>({.runs = runs,
                           .choices = {.replicas = {2}, .clients = {2}, .defect = defect},
                           .shrink_for = std::chrono::seconds(0)});
}

TEST(NodeWithWorkload, GetsARequestOnceThoughTheNetworkCopiesIt) {
  const auto hunt = HuntSumKeepers("", 500);
  EXPECT_TRUE(hunt.ok() && hunt->survived()) << ShowHunt(hunt);
}

TEST(NodeWithWorkload, MayLeaveAnOutcomeUnknown) {
  const auto hunt = HuntSumKeepers("adds-and-doubts", 30);
  EXPECT_TRUE(hunt.ok() && hunt->findings.empty()) << ShowHunt(hunt);
}

TEST(NodeWithWorkload, IsHeldToItsRefusals) {
  EXPECT_THAT(ShowHunt(HuntSumKeepers("refuses-and-adds", 100)),
              testing::HasSubstr("failed-operations"));
}

}  // namespace
}  // namespace stampede
