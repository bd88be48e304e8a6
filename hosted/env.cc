#include "stampede/hosted/env.h"

#include <algorithm>

#include "stampede/core/fingerprint.h"
#include "stampede/core/keyed_random.h"
#include "stampede/hosted/internal/host.h"

namespace stampede::hosted {

namespace {

// The most syncs that may be pending at the disk. Further requests are merged into one sync.
constexpr std::uint64_t kMostSyncs = 4;

// The index of `name` in `names`, or names.size() if it is missing.
std::size_t PlaceOf(std::string_view name, std::span<const std::string_view> names) {
  return static_cast<std::size_t>(std::find(names.begin(), names.end(), name) - names.begin());
}

}  // namespace

// ------------------------------------------------------------------------------------- For nodes

std::uint64_t Env::Random() {
  return Draw(entropy_, ++draws_);
}

std::int64_t Env::Random(std::int64_t low, std::int64_t high) {
  return Between(Random(), low, high);
}

void Env::Send(std::uint16_t to, std::string_view name, std::string bytes) {
  Send(to, PlaceOf(name, message_names_), std::move(bytes));
}

void Env::Send(std::uint16_t to, std::size_t type, std::string bytes) {
  if (to >= nodes_) return Fail("messages go to nodes that exist");
  if (type >= message_names_.size()) return Fail("kMessages names all messages");
  Leave({.to = to, .type = type, .bytes = Bytes(std::move(bytes)), .request = {}, .result = {}});
}

void Env::AnswerWith(const Request& request, std::any result) {
  Leave({.to = 0, .type = 0, .bytes = {}, .request = request, .result = std::move(result)});
}

void Env::Leave(Held held) {
  if (outlet_ == nullptr) return;
  if (barrier_ > issued_) {
    held_.push_back(std::move(held));
    return;
  }
  const bool at_once = barrier_ <= synced_;
  if (held.result.has_value()) {
    outlet_->Answer(held.request, held.result, at_once);
  } else {
    outlet_->Send(held.to, held.type, std::move(held.bytes), at_once);
  }
}

void Env::Post(Callback callback) {
  if (outlet_ != nullptr) posted_.push_back(std::move(callback));
}

Env::TimerId Env::SetTimer(std::string_view name, Duration after, Callback callback) {
  const std::size_t kind = PlaceOf(name, timer_names_);
  if (outlet_ == nullptr) return {};
  if (kind >= timers_.size()) {
    Fail("kTimers names all timers");
    return {};
  }
  const TimerId id{kind, now_ + std::max(after, Duration()), ++timers_set_};
  timers_[kind].set.emplace(std::pair(id.at, id.number), std::move(callback));
  return id;
}

Env::TimerId Env::SetTimer(Duration after, Callback callback) {
  return SetTimer(timer_names_.front(), after, std::move(callback));
}

void Env::CancelTimer(const TimerId& timer) {
  if (outlet_ == nullptr || timer.number == 0) return;
  timers_[timer.kind].set.erase({timer.at, timer.number});
}

void Env::Sync(Callback done) {
  if (!done) done = [] {};
  file_system_.Sync({internal::Change::Kind::kSyncAll}, std::move(done));
}

void Env::SyncNow() {
  file_system_.Sync({internal::Change::Kind::kSyncAll}, nullptr);
}

void Env::AfterDisk(Callback done) {
  if (outlet_ == nullptr) return;
  sync_wanted_ = true;
  syncs_.emplace_back(issued_ + 1, std::move(done));
}

void Env::WaitForDisk() {
  if (outlet_ == nullptr) return;
  sync_wanted_ = true;
  barrier_ = issued_ + 1;
  if (issued_ - synced_ < kMostSyncs) host_->IssueSync();
}

void Env::Execute(std::uint64_t index, std::string_view command) {
  if (outlet_ != nullptr) executed_.push_back({index, Bytes(std::string(command))});
}

void Env::Fail(std::string_view claim) {
  if (outlet_ != nullptr && failed_claim_.empty()) failed_claim_ = claim;
}

bool Env::Logs() const {
  return outlet_ != nullptr && outlet_->Logs();
}

void Env::AddLine(const std::string& line) {
  outlet_->Log(line);
}

void Env::NoteMark(std::size_t mark) {
  if (outlet_ != nullptr) outlet_->Note(mark);
}

namespace internal {

// ------------------------------------------------------------------------------------------ Disk

Disk::Disk(const std::map<std::string, File>& files, Journal journal)
    : journal_(std::move(journal)) {
  auto* body = new Body{0, {files.begin(), files.end()}, 0};
  body->digest = Fingerprint(body->files);
  body_ = Ref<const Body>(body);
}

const Disk::Files& Disk::files() const {
  static const auto& none = *new Files();
  return body_ ? body_->files : none;
}

// Files are never removed, so an equal number of files implies equal names.
bool Disk::Holds(const std::map<std::string, File>& files) const {
  return std::equal(files.begin(), files.end(), this->files().begin(), this->files().end(),
                    [](const auto& a, const auto& b) { return a.second == b.second; });
}

void Disk::KeepParts(const Disk& synced, const Disk& latest, DiskLoss loss, std::uint64_t key) {
  const bool keeps_synced =
      loss == DiskLoss::kUnsynced || loss == DiskLoss::kNothing || loss == DiskLoss::kTorn;
  journal_ = keeps_synced ? AfterCrash(latest.journal_, synced.journal_.size(), loss, key)
                          : AfterCrash(journal_, journal_.size(), loss, key);
}

std::string Disk::ToString() const {
  std::string text;
  for (const auto& [name, file] : files()) {
    text += (text.empty() ? "" : "; ") + name + ": " + file.ToString();
  }
  const Image image = ImageOf(journal_);
  for (const auto& [path, inode] : image.inodes) {
    text += (text.empty() ? "" : "; ") + path + ": " + Bytes(image.contents.at(inode)).ToString();
  }
  return text.empty() ? "no files" : text;
}

// ------------------------------------------------------------------------------------------ Host

Host::Host(const Start& start) : written_(start.disk) {
  env_.host_ = this;
  env_.self_ = start.self;
  env_.nodes_ = start.nodes;
  env_.incarnation_ = start.incarnation;
  env_.knobs_ = start.knobs;
  env_.defect_ = start.defect;
  env_.message_names_ = start.message_names;
  env_.timer_names_ = start.timer_names;
  env_.timers_.resize(start.timer_names.size());
  env_.files_.insert(start.disk.files().begin(), start.disk.files().end());
  env_.file_system_.journal_ = start.disk.journal();
  env_.file_system_.image_ = ImageOf(start.disk.journal());
}

void Host::Begin(Outlet& outlet, LocalTime now, std::uint64_t entropy, FileFaults faults) {
  heap_.Use();
  env_.file_system_.faults_ = faults;
  env_.outlet_ = &outlet;
  env_.now_ = now + env_.ahead_;
  env_.entropy_ = entropy;
  env_.draws_ = 0;
  env_.failed_claim_.clear();
}

// Runs one callback. Timers that are due at the same time get a step each.
void Host::Expire(std::size_t timer_kind) {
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
  IssueWantedSync();
  while (!env_.syncs_.empty() && env_.syncs_.front().first <= number) {
    const Env::Callback done = std::move(env_.syncs_.front().second);
    env_.syncs_.pop_front();
    done();
  }
}

void Host::End() {
  while (!env_.posted_.empty()) {
    const Env::Callback callback = std::move(env_.posted_.front());
    env_.posted_.pop_front();
    callback();
  }
  IssueWantedSync();
  if (!env_.sync_wanted_) WriteChanges();  // unsynced writes may still survive a crash
  TellTimers();
  env_.outlet_ = nullptr;
}

void Host::WriteChanges() {
  const Journal& journal = env_.file_system_.journal_;
  if (written_.Holds(env_.files_) && written_.journal().size() == journal.size()) return;
  env_.outlet_->Write(written_ = Disk(env_.files_, journal));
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
  for (std::size_t kind = 0; kind < env_.timers_.size(); ++kind) {
    auto& [set, next] = env_.timers_[kind];
    if (set.empty()) {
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

}  // namespace internal
}  // namespace stampede::hosted
