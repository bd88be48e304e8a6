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

#include "stampede/core/text/time_text.h"
#include "stampede/node/internal/disks.h"
#include "stampede/node/internal/links.h"
#include "stampede/node/internal/recorder.h"
#include "stampede/node/internal/standing.h"
#include "stampede/node/internal/steps.h"

namespace stampede {
namespace {

// A field of a version that the protocol does not have would never be sent or stored.
absl::Status CheckThatAllFieldsTravel(const internal::HostFacts& facts) {
  const internal::HostFacts::Schemas& newest = facts.schemas[facts.versions.newest - 1];
  for (const auto list :
       {&internal::HostFacts::Schemas::messages, &internal::HostFacts::Schemas::disks}) {
    const std::vector<WireType>& all = facts.schemas.back().*list;
    const auto other = std::ranges::mismatch(all, newest.*list).in1;
    if (other == all.end()) continue;
    return absl::FailedPreconditionError(
        "the type " + other->name + " has a field of a version after " +
        std::to_string(facts.versions.newest) + ": raise `newest` in the protocol's kVersions");
  }
  return absl::OkStatus();
}

}  // namespace

// Works in turns. Messages are steps as they arrive, and a turn follows when all that were ready
// have been read. So the busier a process is, the more syncs share one sync of its log.
class AnyServer::Process final : internal::Links::Owner {
 public:
  Process(ServerOptions options, internal::HostFacts facts, internal::AnyHost& host,
          std::uint64_t seed)
      : options_(std::move(options)),
        facts_(std::move(facts)),
        seed_(seed),
        host_(host),
        standing_(options_.nodes.front(), facts_.cluster.replicas),
        disks_(options_, facts_, host),
        recorder_([this](const std::string& text) { Warn(text); }),
        links_(loop_, options_, facts_, *this),
        steps_({options_, facts_, clock_, host, disks_, recorder_, links_}, seed) {}
  Process(const Process&) = delete;
  Process& operator=(const Process&) = delete;
  ~Process() {
    recorder_.End("");
    if (const absl::Status closed = status_.ok() ? disks_.Close() : absl::OkStatus(); !closed.ok())
      Say(std::string(closed.message()));
  }

  absl::Status Start(bool needs_folder) {
    status_ = links_.Listen();
    if (status_.ok()) status_ = disks_.Open(seed_, needs_folder);
    if (!status_.ok()) return status_;
    if (disks_.dropped() > 0) {
      Print("the last " + std::to_string(disks_.dropped()) +
            " bytes of the log are dropped, as a write that a crash has torn; the old log is " +
            disks_.torn_copy() + "; see \"A lost disk\" in docs/serving.md");
    }
    // Only peers can tell a new replica from one that has lost its folder, and which incarnations
    // a client has had.
    if (options_.boots_at_once || standing_.is_accepted() ||
        (self().has_replica() && disks_.is_used())) {
      Boot();
    } else if (self().has_replica()) {
      Say("its data directory is new, so it boots when a majority of the replicas has accepted it");
      status_ = disks_.Sync();  // peers will remember this folder
    }
    if (status_.ok()) links_.Start();
    return status_;
  }

  absl::Status RunUntil(absl::FunctionRef<bool()> done, std::optional<Duration> timeout) {
    const auto end = std::chrono::steady_clock::now() +
                     std::chrono::microseconds(timeout.value_or(Duration()).microseconds());
    loop_.restart();
    if (status_.ok() && !timeout.has_value()) loop_.run();
    while (status_.ok() && !loop_.stopped() && !done()) {
      if (loop_.run_one_until(end) > 0 || loop_.stopped()) continue;
      return absl::DeadlineExceededError(
          "no answer within " + ShowDuration(*timeout) + (latest_warning_.empty() ? "" : "; ") +
          latest_warning_ +
          (has_booted() ? "" : "; no majority of the replicas has accepted this process"));
    }
    return status_;
  }
  void RecordCrashes() {
    records_crashes_ = true;
    recorder_.WatchForCrashes();
  }
  void StopOnSignals() {
    RecordCrashes();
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
  bool has_booted() const { return self().has_booted; }

 private:
  // The boot steps are recorded before the log knows the incarnation, and the log knows it before
  // any peer hears of a step. So whenever the process is killed, no incarnation is used twice, and
  // a replica skips none.
  void Boot() {
    if (!options_.record.empty()) {
      status_ = recorder_.Open(options_, {facts_.cluster,
                                          disks_.incarnation(),
                                          seed_,
                                          clock_.start(),
                                          {facts_.version, facts_.versions.newest}});
      if (!status_.ok()) return;
    }
    // A used folder boots within Start(), before anybody can call RecordCrashes().
    recorder_.WatchForCrashes();
    disks_.NoteBoot();
    steps_.Boot();
    if (!records_crashes_) recorder_.StopWatching();
    recorder_.Flush();
    status_ = disks_.Sync();
    if (!status_.ok()) return;
    recorder_.Add(internal::RecordedStart());
    status_ = steps_.status();
    links_.Resume();
    Wake();
  }
  void Fail(const absl::Status& status) {
    status_.Update(status);
    if (!status_.ok()) loop_.stop();
  }

  const internal::Identity& self() const override { return disks_.self(); }
  internal::Admission Judge(const internal::Identity& peer) override {
    internal::Admission admission = disks_.met().Judge(peer);
    if (!admission.refusal.empty()) return admission;
    if (status_.ok() && disks_.Meet(peer)) {
      recorder_.Flush();
      Fail(disks_.Sync());
    }
    return status_.ok() ? admission : internal::Admission{internal::kPeerHasFailed, 0};
  }
  void OnAccepted(const internal::Identity& peer) override {
    standing_.NoteAccepted(peer.process.nodes.front());
    warned_.clear();
    Say("connected with " + ShowNodes(peer.process.nodes) + ", incarnation " +
        std::to_string(peer.process.number));
    Wake();
  }
  void OnBooted(const internal::Identity& peer) override {
    disks_.Meet(peer);
    recorder_.Add(internal::RecordedPeer{peer.process});
  }
  void OnRefused(NodeId peer, const internal::Admission& admission, bool was_claim) override {
    // A client's memory may be of an earlier cluster at the same addresses.
    if (peer.is_client()) return;
    const std::string refused = peer.ToString() + " refuses this process: " + admission.refusal;
    if (self().has_replica()) {
      const std::string text =
          refused +
          ". Start it with its latest data directory. If that is lost, and the protocol survives" +
          " lost writes, pass --first-incarnation " +
          std::to_string(std::max(admission.next, self().process.number + 1)) +
          "; see \"A lost disk\" in docs/serving.md";
      if (const absl::Status kept = disks_.KeepRefusal(text); !kept.ok())
        Warn(std::string(kept.message()));
      return Fail(absl::FailedPreconditionError(text));
    }
    if (!was_claim) {
      return Fail(absl::FailedPreconditionError(
          refused + ". Another process runs this client, or has run it: give each its own --id"));
    }
    // One that has booted meanwhile says so on its next connection.
    if (has_booted() || admission.next <= self().process.number) return;
    disks_.Renumber(admission.next);
    standing_ = internal::Standing(options_.nodes.front(), facts_.cluster.replicas);
    links_.StartOver();
  }
  void OnMisfit(NodeId peer, const std::string& why) override { standing_.NoteMisfit(peer, why); }
  void OnLook() override { Fail(standing_.status()); }
  bool OnMessage(const internal::MessageHead& head, std::uint32_t incarnation,
                 std::string_view bytes, std::uint32_t version) override {
    Wake();
    return steps_.Receive(head, incarnation, bytes, version);
  }
  std::string InVersion(std::string_view message, std::uint32_t version) const override {
    return host_.InVersion(message, version);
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
    if (!options_.quiet) Print(text);
  }
  void Print(const std::string& text) const {
    std::fputs((options_.nodes.front().ToString() + ": " + text + "\n").c_str(), stderr);
  }

  void TakeTurn() {
    if (status_.ok() && !has_booted() && standing_.is_accepted()) Boot();
    if (!status_.ok()) return loop_.stop();
    if (!has_booted()) {
      is_awake_ = false;
      return links_.Flush();
    }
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
  internal::AnyHost& host_;
  internal::Standing standing_;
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
  bool records_crashes_ = false;
  bool is_awake_ = false;  // a turn is posted, or under way
  absl::Status status_;
};

AnyServer::AnyServer(std::unique_ptr<internal::AnyHost> host) : host_(std::move(host)) {}
AnyServer::~AnyServer() = default;

absl::Status AnyServer::Open(ServerOptions options) {
  if (auto status = ValidateOptions(options); !status.ok()) return status;
  std::sort(options.nodes.begin(), options.nodes.end());
  options.boots_at_once = options.boots_at_once || options.first_incarnation > 0;
  const bool needs_folder =
      !options.nodes.front().is_client() || !options.data.empty() || options.boots_at_once;
  if (options.data.empty()) options.data = "data/" + options.nodes.front().ToString();
  auto facts = host_->Configure(options);
  if (!facts.ok()) return facts.status();
  if (auto status = CheckThatAllFieldsTravel(*facts); !status.ok()) return status;
  facts->cluster.name = options.cluster;
  const auto seed = internal::RandomBits();
  if (!seed.ok()) return seed.status();
  process_ = std::make_unique<Process>(std::move(options), *std::move(facts), *host_, *seed);
  return process_->Start(needs_folder);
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
void AnyServer::RecordCrashes() {
  process_->RecordCrashes();
}
void AnyServer::StopOnSignals() {
  process_->StopOnSignals();
}
bool AnyServer::has_booted() const {
  return process_->has_booted();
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
