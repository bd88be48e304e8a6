#include "stampede/hosted/env.h"

#include <algorithm>

#include "stampede/core/keyed_random.h"
#include "stampede/hosted/internal/host.h"

namespace stampede::hosted {

namespace {

// The index of `name` in `names`, or names.size() if it is missing.
std::size_t PlaceOf(std::string_view name, std::span<const std::string_view> names) {
  return static_cast<std::size_t>(std::find(names.begin(), names.end(), name) - names.begin());
}

}  // namespace

std::uint64_t Env::Random() {
  return Draw(entropy_, ++draws_);
}

std::int64_t Env::Random(std::int64_t low, std::int64_t high) {
  // Unsigned, because the range may have more than 2^63 numbers.
  const auto first = static_cast<std::uint64_t>(low);
  const std::uint64_t count = static_cast<std::uint64_t>(high) - first + 1;
  const bool is_any = count == 0 && low < high;
  return static_cast<std::int64_t>(first + (is_any ? Random() : Below(Random(), count)));
}

void Env::Send(std::uint16_t to, std::string_view name, std::string bytes) {
  Send(to, PlaceOf(name, message_names_), std::move(bytes));
}

void Env::Send(std::uint16_t to, std::size_t type, std::string bytes) {
  Send(to, type, std::move(bytes), "");
}

void Env::Send(std::uint16_t to, std::size_t type, std::string bytes, std::string description) {
  if (to >= nodes_) return Fail("messages go to nodes that exist");
  if (type >= message_names_.size()) return Fail("kMessages names all messages");
  Leave({.to = to,
         .type = type,
         .bytes = Bytes(std::move(bytes), std::move(description)),
         .request = {},
         .result = {}});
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
  if (held.segment.has_value()) {
    outlet_->SendSegment(*std::move(held.segment), at_once);
  } else if (held.result.has_value()) {
    outlet_->Answer(held.request, held.result, at_once);
  } else {
    outlet_->Send(held.to, held.type, std::move(held.bytes), at_once);
  }
}

Sockets& Env::sockets() {
  if (!has_sockets_) Fail("a node that uses sockets has OnStream or OnDatagram");
  return sockets_;
}

void Env::FlushSockets() {
  if (!has_sockets_ || outlet_ == nullptr) return;
  transport_.Flush();
  for (internal::Transport::Outgoing& segment : transport_.outgoing())
    Leave({.bytes = {}, .request = {}, .result = {}, .segment = std::move(segment)});
  transport_.outgoing().clear();
}

// With sockets, bytes and changes of files leave in the order of their calls, so that a crash can
// fall between any two. Other nodes write once a step: their stored scenarios count effects.
void Env::BeforeChangeOfFile() {
  FlushSockets();
}

void Env::AfterChangeOfFile() {
  if (has_sockets_ && outlet_ != nullptr && !sync_wanted_) host_->WriteChanges();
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
  const TimerId id{kind, now_ + std::clamp(after, Duration(), internal::kLongestWait),
                   ++timers_set_};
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
  volume_.SyncAll(std::move(done));
}

void Env::SyncNow() {
  volume_.SyncAll(nullptr);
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
  if (issued_ - synced_ < internal::Host::kMostSyncs) host_->IssueSync();
}

void Env::Execute(std::uint64_t index, std::string_view command) {
  if (outlet_ != nullptr) executed_.push_back({index, Bytes(std::string(command))});
}

void Env::Fail(std::string_view claim) {
  if (claim.empty()) claim = "the node does not call Fail";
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

}  // namespace stampede::hosted
