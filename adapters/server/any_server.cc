#include "stampede/node/any_server.h"

#include <algorithm>
#include <asio/io_context.hpp>
#include <asio/post.hpp>
#include <asio/signal_set.hpp>
#include <asio/steady_timer.hpp>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <optional>
#include <set>
#include <utility>

#include "stampede/core/internal/time_text.h"
#include "stampede/node/internal/disks.h"
#include "stampede/node/internal/links.h"
#include "stampede/node/internal/recorder.h"
#include "stampede/node/internal/steps.h"

namespace stampede {

// Works in turns. Messages are steps as they arrive, and a turn follows when all that were ready
// have been read. So the busier a process is, the more syncs share one sync of its log.
class AnyServer::Process final : internal::Links::Owner {
 public:
  Process(ServerOptions options, internal::HostFacts facts, internal::AnyHost& host,
          std::uint64_t seed)
      : options_(std::move(options)),
        facts_(std::move(facts)),
        seed_(seed),
        disks_(options_, facts_, host),
        recorder_([this](const std::string& text) { Warn(text); }),
        links_(loop_, options_, facts_, *this),
        steps_({options_, facts_, clock_, host, disks_, recorder_, links_}, seed) {}
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;
  ~Process() { recorder_.End(""); }

  // The boot steps are recorded before the log knows the incarnation, and the log knows it before
  // any peer does. So whenever the process is killed, no incarnation is used twice or skipped.
  absl::Status Start() {
    absl::Status status = links_.Listen();
    if (status.ok()) status = disks_.Open(seed_);
    if (status.ok() && !options_.record.empty())
      status =
          recorder_.Open(options_, {facts_.cluster, disks_.incarnation(), seed_, clock_.start()});
    if (!status.ok()) return status;
    if (disks_.dropped() > 0) {
      Warn(
          "the last " + std::to_string(disks_.dropped()) +
          " bytes of the log are dropped, as a write that a crash has torn; see \"A lost disk\" in "
          "docs/serving.md");
    }
    links_.Start(disks_.incarnation());
    steps_.Boot();
    recorder_.Flush();
    status = disks_.Sync();
    if (!status.ok()) return status;
    recorder_.Add(internal::RecordedStart());
    Wake();
    return steps_.status();
  }

  absl::Status RunUntil(absl::FunctionRef<bool()> done, std::optional<Duration> timeout) {
    const auto end = std::chrono::steady_clock::now() +
                     std::chrono::microseconds(timeout.value_or(Duration()).microseconds());
    loop_.restart();
    if (status_.ok() && !timeout.has_value()) loop_.run();
    while (status_.ok() && !loop_.stopped() && !done()) {
      if (loop_.run_one_until(end) > 0 || loop_.stopped()) continue;
      return absl::DeadlineExceededError("no answer within " + ShowDuration(*timeout) +
                                         (latest_warning_.empty() ? "" : "; ") + latest_warning_);
    }
    return status_;
  }
  void StopOnSignals() {
    recorder_.WatchForCrashes();
    signals_.emplace(loop_, SIGINT, SIGTERM);
    signals_->async_wait([this](const asio::error_code& error, int) {
      if (!error) loop_.stop();
    });
  }
  absl::Status Invoke(std::string operation, Done done) {
    if (!status_.ok()) return status_;
    Wake();
    return steps_.Invoke(std::move(operation), std::move(done));
  }
  asio::io_context& loop() { return loop_; }

 private:
  void OnPeer(const internal::Incarnation& peer) override {
    recorder_.Add(internal::RecordedPeer{peer});
    warned_.clear();
    Say("connected with " + ShowNodes(peer.nodes) + ", incarnation " + std::to_string(peer.number));
  }
  bool OnMessage(const internal::MessageHead& head, std::uint32_t incarnation,
                 std::string_view bytes) override {
    Wake();
    return steps_.Receive(head, incarnation, bytes);
  }
  void Wake() override {
    if (!std::exchange(is_awake_, true)) asio::post(loop_, [this] { TakeTurn(); });
  }
  // A peer that is down is dialed many times a second, and reported once.
  void Warn(const std::string& text) override {
    constexpr std::size_t kMostRemembered = 100;
    if (warned_.size() == kMostRemembered) warned_.clear();
    latest_warning_ = text;
    if (warned_.insert(text).second) Say(text);
  }
  void Say(const std::string& text) const {
    if (options_.quiet) return;
    std::fputs((options_.nodes.front().ToString() + ": " + text + "\n").c_str(), stderr);
  }

  void TakeTurn() {
    steps_.ExpireTimers();
    steps_.TakeLocalSteps();
    // What need not wait leaves before the sync, so that peers sync at the same time.
    LetLeave();
    if (status_.ok() && (steps_.has_syncs() || disks_.is_full())) {
      status_ = disks_.Sync();
      if (status_.ok()) {
        steps_.FinishSyncs();
        steps_.TakeLocalSteps();
        LetLeave();
      }
    }
    if (!status_.ok()) return loop_.stop();
    is_awake_ = false;
    if (steps_.has_work()) Wake();
    SetAlarm();
  }
  void LetLeave() {
    recorder_.Flush();
    status_.Update(steps_.status());
    if (!status_.ok()) return;
    links_.Flush();
    steps_.Answer();
  }
  // Most timers are put off again and again. An alarm that comes too early costs less than moving
  // it each time.
  void SetAlarm() {
    const auto next = steps_.next_deadline();
    if (!next.has_value() || (alarm_at_.has_value() && *alarm_at_ <= *next)) return;
    const LocalTime now = clock_.Now();
    alarm_at_ = std::min(*next, now + Seconds(3600));
    alarm_.expires_after(std::chrono::microseconds((*alarm_at_ - now).microseconds()));
    alarm_.async_wait([this](const asio::error_code& error) {
      if (error) return;
      alarm_at_.reset();
      Wake();
    });
  }

  const ServerOptions options_;
  const internal::HostFacts facts_;
  const std::uint64_t seed_;
  const internal::ProcessClock clock_;
  std::set<std::string> warned_;
  std::string latest_warning_;
  asio::io_context loop_{1};
  internal::Disks disks_;
  internal::Recorder recorder_;
  internal::Links links_;
  internal::Steps steps_;
  asio::steady_timer alarm_{loop_};
  std::optional<LocalTime> alarm_at_;
  std::optional<asio::signal_set> signals_;
  bool is_awake_ = false;  // a turn is posted, or under way
  absl::Status status_;
};

AnyServer::AnyServer(std::unique_ptr<internal::AnyHost> host) : host_(std::move(host)) {}
AnyServer::~AnyServer() = default;

absl::Status AnyServer::Open(ServerOptions options) {
  if (auto status = ValidateOptions(options); !status.ok()) return status;
  std::sort(options.nodes.begin(), options.nodes.end());
  if (options.data.empty()) options.data = "data/" + options.nodes.front().ToString();
  auto facts = host_->Configure(options);
  if (!facts.ok()) return facts.status();
  facts->cluster.name = options.cluster;
  const auto seed = internal::RandomBits();
  if (!seed.ok()) return seed.status();
  process_ = std::make_unique<Process>(std::move(options), *std::move(facts), *host_, *seed);
  return process_->Start();
}

absl::Status AnyServer::Run() {
  return process_->RunUntil([] { return false; }, std::nullopt);
}
absl::Status AnyServer::RunUntil(absl::FunctionRef<bool()> done, Duration timeout) {
  return process_->RunUntil(done, timeout);
}
void AnyServer::Stop() {
  process_->loop().stop();
}
void AnyServer::StopOnSignals() {
  process_->StopOnSignals();
}
asio::io_context& AnyServer::loop() {
  return process_->loop();
}

absl::Status AnyServer::InvokeBytes(std::string operation, Done done) {
  return process_->Invoke(std::move(operation), std::move(done));
}

absl::StatusOr<std::string> AnyServer::CallBytes(std::string operation, Duration timeout) {
  // The answer may come after this call has given up.
  const auto answer = std::make_shared<std::optional<absl::StatusOr<std::string>>>();
  absl::Status status = InvokeBytes(
      std::move(operation), [answer](const absl::StatusOr<std::string>& got) { *answer = got; });
  if (status.ok()) status = RunUntil([&answer] { return answer->has_value(); }, timeout);
  if (answer->has_value()) return **answer;
  return status.ok() ? absl::CancelledError("the server was stopped") : status;
}

}  // namespace stampede
