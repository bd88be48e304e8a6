#include "stampede/hosted/internal/host.h"

#include <algorithm>
#include <utility>

namespace stampede::hosted::internal {

Host::Host(const Start& start)
    : kind_(start.file_system),
      node_(start.is_client ? NodeId::Client(start.self) : NodeId::Replica(start.self)),
      socket_clients_(start.socket_clients),
      written_(start.disk) {
  env_.host_ = this;
  env_.self_ = start.self;
  env_.nodes_ = start.nodes;
  env_.incarnation_ = start.incarnation;
  env_.version_ = start.version;
  env_.knobs_ = start.knobs;
  env_.defect_ = start.defect;
  env_.message_names_ = start.message_names;
  env_.timer_names_ = start.timer_names;
  env_.timers_.resize(start.timer_names.size());
  env_.files_.insert(start.disk.files().begin(), start.disk.files().end());
  env_.volume_.Mount(start.disk.journal());
  env_.has_sockets_ = start.has_sockets;
  env_.transport_ = Transport(node_, start.incarnation);
  if (!start.has_sockets || !start.disk.was_killed()) return;
  for (std::uint16_t node = 0; node < start.nodes; ++node) {
    if (node != start.self) env_.transport_.TellOfKill(NodeId::Replica(node));
  }
  for (std::uint16_t client = 0; client < start.socket_clients; ++client)
    env_.transport_.TellOfKill(NodeId::Client(client));
}

void Host::Begin(Outlet& outlet, LocalTime now, std::uint64_t entropy, FileFaults faults) {
  heap_.Use();
  env_.volume_.SetFaults(faults);
  env_.outlet_ = &outlet;
  env_.now_ = now + env_.ahead_;
  env_.entropy_ = entropy;
  env_.draws_ = 0;
  env_.failed_claim_.clear();
  if (env_.has_sockets_) env_.transport_.BeginStep(env_.now_, entropy, faults);
  if (std::exchange(has_begun_, true) || !env_.Logs()) return;
  for (const std::string& line : written_.TellCrash()) outlet.LogCrash(line);
}

// Runs one callback. Timers that are due at the same time get a step each.
void Host::Expire(std::size_t timer_kind) {
  if (timer_kind == resend_timer()) {
    resend_at_.reset();
    return env_.transport_.Expire();
  }
  auto& [set, next] = env_.timers_[timer_kind];
  next.reset();
  if (set.empty()) return;
  const auto first = set.begin();
  if (const Duration early = first->first.first - env_.now_; early > Duration()) {
    env_.ahead_ = env_.ahead_ + early;  // the timer was fired early, by a command
    env_.now_ = env_.now_ + early;
  }
  const Env::Callback callback = std::move(first->second);
  set.erase(first);
  callback();
}

void Host::Synced(std::uint64_t number) {
  env_.synced_ = number;
  env_.volume_.Synced(number);
  IssueWantedSync();
  while (!env_.syncs_.empty() && env_.syncs_.front().first <= number) {
    const Env::Callback done = std::move(env_.syncs_.front().second);
    env_.syncs_.pop_front();
    done();
  }
}

void Host::RunPosted() {
  while (!env_.posted_.empty()) {
    const Env::Callback callback = std::move(env_.posted_.front());
    env_.posted_.pop_front();
    callback();
  }
}

void Host::End(absl::FunctionRef<void(Transport::Id)> on_news) {
  RunPosted();
  while (const Transport::Id id = env_.transport_.TakeNews()) {
    on_news(id);
    RunPosted();
  }
  env_.FlushSockets();
  IssueWantedSync();
  if (!env_.sync_wanted_) WriteChanges();  // unsynced writes may still survive a crash
  TellTimers();
  env_.outlet_ = nullptr;
}

void Host::WriteChanges() {
  const Journal& journal = env_.volume_.journal();
  if (written_.Holds(env_.files_) && written_.journal().size() == journal.size()) return;
  env_.outlet_->Write(written_ = written_.ChangedTo(env_.files_, journal, kind_));
}

void Host::IssueWantedSync() {
  if (env_.sync_wanted_ && env_.issued_ - env_.synced_ < kMostSyncs) IssueSync();
}

// Syncs all writes so far. Then hands the held messages and answers to the World, which delays them
// until the sync is done.
void Host::IssueSync() {
  env_.sync_wanted_ = false;
  WriteChanges();
  env_.outlet_->Sync(++env_.issued_);
  for (Env::Held& held : std::exchange(env_.held_, {})) env_.Leave(std::move(held));
}

// The World has one timer per name. Sets it to the earliest of the node's timers with that name.
void Host::TellTimers() {
  if (const auto at = env_.transport_.deadline(); at != std::exchange(resend_at_, at)) {
    at.has_value() ? env_.outlet_->SetTimer(resend_timer(), std::max(*at - env_.now_, Duration()))
                   : env_.outlet_->CancelTimer(resend_timer());
  }
  for (std::size_t kind = 0; kind < env_.timers_.size(); ++kind) {
    auto& [set, next] = env_.timers_[kind];
    if (set.empty() || set.begin()->first.first - env_.now_ > kLongestTimer) {
      if (next.has_value()) env_.outlet_->CancelTimer(kind);
      next.reset();
    } else if (next != set.begin()->first.first) {
      next = set.begin()->first.first;
      env_.outlet_->SetTimer(kind, std::max(*next - env_.now_, Duration()));
    }
  }
}

void Host::DropCallbacks() {
  heap_.Use();
  env_.outlet_ = nullptr;
  const auto timers = std::exchange(env_.timers_, {});
  const auto posted = std::exchange(env_.posted_, {});
  const auto syncs = std::exchange(env_.syncs_, {});
}

}  // namespace stampede::hosted::internal
