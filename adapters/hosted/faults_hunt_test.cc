// Each fault of sockets and files breaks the belief that it should break, and only that fault does.
// Under all of them a stream carries a prefix of what was written.
#include <gmock/gmock.h>
#include <map>

#include "stampede/hosted/hosted.h"
#include "stampede/replay/driver/typed_protocol_driver.h"
#include "stampede/testing/hunt.h"

namespace stampede {

// Each node streams the alphabet to the next, again and again, and appends to a file.
class Courier {
 public:
  static constexpr bool kSyncsFail = true;
  enum class Defect {
    kNone,
    kWholeWrites,
    kNoEnds,
    kNoRepeats,
    kOnlyZeros,
    kNoRot,
    kSyncsSucceed,
    kReceives
  };
  friend constexpr auto EnumNames(Defect) {
    return Names("none", "whole-writes", "no-ends", "no-repeats", "only-zeros", "no-rot",
                 "syncs-succeed", "receives");
  }

  explicit Courier(hosted::Env& env) : env_(env) {
    env.sockets().Listen(kPort);
    hosted::FileSystem& files = env.file_system();
    const std::string log = files.Read("log").value_or("");
    Believes(Defect::kOnlyZeros, log.find_first_not_of(std::string("x\0", 2)) == log.npos);
    Believes(Defect::kNoRot, files.Read("one").value_or("") != "9");  // one bit from "1"
    if (!files.Exists("one") && files.Write("one", 0, "1").ok()) env.SyncNow();
    Tick();
  }

  void OnStream(hosted::Stream stream) {
    if (!stream.was_accepted()) return;
    std::size_t& place = received_[stream];
    for (const char letter : stream.Read()) {
      if (letter != LetterAt(place++)) env_.Fail("a stream keeps its order");
    }
    Believes(Defect::kReceives, place < 100);
    Believes(Defect::kNoEnds, !stream.at_end());
    if (stream.at_end() || stream.state() != hosted::StreamState::kOpen) stream.Close();
  }
  void OnDatagram(const hosted::Datagram& datagram) {
    Believes(Defect::kNoRepeats, ++datagrams_[std::string(datagram.bytes)] == 1);
  }

 private:
  static constexpr std::uint16_t kPort = 80;
  static char LetterAt(std::size_t place) { return static_cast<char>('a' + place % 26); }

  void Believes(Defect belief, bool holds) {
    if (!holds && env_.IsPlanted(belief)) env_.Fail("the belief holds");
  }
  void Tick() {
    env_.SetTimer(Milliseconds(10), [this] { Tick(); });
    const auto next = static_cast<std::uint16_t>((env_.self() + 1) % env_.nodes());
    env_.sockets().SendDatagram(next, kPort, std::to_string(env_.Random()));
    if (out_.state() > hosted::StreamState::kOpen) {
      out_.Reset();
      out_ = env_.sockets().Connect(next, kPort);
      written_ = 0;
    }
    std::string letters;
    while (letters.size() < 7) letters += LetterAt(written_ + letters.size());
    const std::size_t taken = out_.Write(letters);
    Believes(Defect::kWholeWrites, taken == letters.size());
    written_ += taken;
    if (env_.file_system().Append("log", "xx").ok() && written_ % 3 == 0) {
      Believes(Defect::kSyncsSucceed, env_.file_system().SyncFile("log", [] {}).ok());
      env_.file_system().SyncFolder("", [] {});
    }
  }

  hosted::Env& env_;
  hosted::Stream out_;
  std::size_t written_ = 0;
  std::map<hosted::Stream, std::size_t> received_;
  std::map<std::string, int> datagrams_;
};

struct Couriers : Hosted<Courier, Couriers> {
  static FaultBudget Budget(const auto&) { return {.crashes = 0, .restarts = true, .rots = 1}; }
};

namespace {

// What a hunt finds first; "" for nothing.
std::string FoundInCouriers(const std::string& defect, std::uint64_t runs,
                            std::vector<FaultKind> off = {}) {
  HuntOptions options;
  options.runs = runs;
  options.shrink_for = std::chrono::milliseconds(0);
  options.choices.replicas = {2};
  options.choices.defect = defect;
  options.choices.profile.faults.off = std::move(off);
  const auto hunt = Hunt<Couriers>(options);
  if (!hunt.ok()) return hunt.status().ToString();
  if (!hunt->nondeterministic.empty()) return ShowHunt(hunt);
  return hunt->findings.empty() ? "" : hunt->findings[0].outcome.violation->invariant;
}

TEST(HostedFaults, LeaveStreamsInOrder) {
  EXPECT_EQ(FoundInCouriers("receives", 100), "the belief holds");
  EXPECT_EQ(FoundInCouriers("", 500), "");
}

TEST(HostedFaults, BreakTheirBeliefs) {
  using enum FaultKind;
  for (const auto& [belief, faults] :
       std::map<std::string, std::vector<FaultKind>>{{"whole-writes", {kFullBuffers}},
                                                     {"no-ends", {kKill}},
                                                     {"no-repeats", {kDuplicate}},
                                                     {"only-zeros", {kGarbage, kRot}},
                                                     {"no-rot", {kRot}},
                                                     {"syncs-succeed", {kSyncErrors}}}) {
    const std::vector<FaultKind> others(faults.begin() + 1, faults.end());
    EXPECT_EQ(FoundInCouriers(belief, 20'000, others), "the belief holds") << belief;
    EXPECT_EQ(FoundInCouriers(belief, 200, faults), "") << belief;
  }
}

}  // namespace
}  // namespace stampede
