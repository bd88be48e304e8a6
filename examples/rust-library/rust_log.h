// Gives the Rust library a simulated network, timer and disk, and replicates a register with it.
#ifndef STAMPEDE_EXAMPLES_RUST_LIBRARY_RUST_LOG_H_
#define STAMPEDE_EXAMPLES_RUST_LIBRARY_RUST_LOG_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "glue/rust_node.h"
#include "stampede/hosted/hosted.h"
#include "stampede/hosted/register.h"
#include "stampede/replay/driver/new_protocol_driver.h"

namespace hosted = stampede::hosted;

class RustLog {
 public:
  static constexpr auto kMessages = stampede::Names("Append", "Ack");
  static constexpr bool kConverges = true;  // every follower learns of every commit
  enum class Defect { kNone, kAppendsOverlap, kSendsEarly };
  friend constexpr auto EnumNames(Defect) {
    return stampede::Names("none", "appends-overlap", "sends-early");
  }

  explicit RustLog(hosted::Env& env) : env_(env) {
    for (const std::string& entry : file_.Records()) Call(kRestore, 0, entry);
    Tick();
  }
  void OnMessage(const hosted::Message& message) { Call(kReceive, message.from, message.bytes); }
  void OnRequest(const hosted::Request& request, const hosted::Operation& operation) {
    Call(kPropose, 0, hosted::Register::CommandOf(request, operation));
  }
  stampede::ReplicaSummary Summary() const {
    return {.serving = true, .leading = IsPrimary(), .last = file_.last(), .committed = committed_};
  }

 private:
  // These match the constants in src/lib.rs.
  enum Input : std::uint32_t { kRestore, kPropose, kReceive, kSynced, kTick };
  enum Output : std::uint32_t { kSendAppend, kSendAck, kStore, kApply };

  bool IsPrimary() const { return env_.self() == 0; }
  Defect Planted() const {
    for (const Defect defect : {Defect::kAppendsOverlap, Defect::kSendsEarly}) {
      if (env_.IsPlanted(defect)) return defect;
    }
    return Defect::kNone;
  }

  void Tick() {
    Call(kTick);
    env_.SetTimer(stampede::Milliseconds(10), [this] { Tick(); });
  }
  void Call(Input input, std::size_t argument = 0, std::string_view data = {}) {
    for (const auto& [kind, number, bytes] : node_.Handle(input, argument, data)) {
      switch (kind) {
        case kSendAppend:
        case kSendAck: env_.Send(static_cast<std::uint16_t>(number), kMessages[kind], bytes); break;
        case kStore:
          file_.Append(bytes);
          env_.Sync([this, index = number] { Call(kSynced, index); });
          break;
        case kApply: Apply(number, bytes); break;
      }
    }
  }
  void Apply(std::size_t index, std::string_view command) {
    committed_ = index;
    env_.Execute(index, command);
    const std::uint64_t result = register_.Apply(command);
    if (IsPrimary()) env_.Answer(hosted::Register::RequestOf(command), result);
  }

  hosted::Env& env_;
  hosted::File& file_ = env_.OpenFile("log");
  hosted::Register register_;
  std::uint64_t committed_ = 0;
  RustNode node_{env_, static_cast<std::uint32_t>(Planted())};
};

// The primary is fixed and must not be lost, so every crash is followed by a restart.
struct RustCluster : stampede::Hosted<RustLog, RustCluster> {
  static stampede::FaultBudget Budget(const auto&) { return {.crashes = 0, .restarts = true}; }
};

STAMPEDE_DECLARE_DRIVER(RustCluster);

#endif  // STAMPEDE_EXAMPLES_RUST_LIBRARY_RUST_LOG_H_
