#include "stampede/hosted/library/library_node.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"

namespace stampede::hosted::internal {
namespace {

thread_local LibraryNode* running = nullptr;

stampede_bytes BytesOf(std::string_view text) {
  return {text.data(), text.size()};
}

std::uint64_t TermIn(const stampede_status& status) {
  return status.ballot_node < 0
             ? status.term
             : TermOfBallot(status.term, static_cast<std::uint64_t>(status.ballot_node));
}

}  // namespace

LibraryNode* LibraryNode::Running() {
  return running;
}

// Each message, record and command is copied into a string of its own, so that it is aligned for
// any struct of the library.
LibraryNode::LibraryNode(Env& env, const Declared& declared)
    : env_(env), declared_(declared), journal_(env.OpenFile("journal")), redirects_(env) {
  const std::vector<std::string> records = journal_.Records();
  std::vector<stampede_bytes> all;
  all.reserve(records.size());
  for (const std::string& record : records) all.push_back(BytesOf(record));
  // Drawn after the library's own numbers, the first tick would move if it drew one more.
  const auto draw_phase = [this] {
    return Duration(env_.Random(1, declared_.tick.microseconds()));
  };
  const Duration phase = declared_.draws_tick_first ? draw_phase() : Duration();
  Step([&] { node_ = declared_.functions.start(all.data(), all.size()); });
  env_.SetTimer(declared_.draws_tick_first ? phase : draw_phase(), [this] { Tick(); });
}

LibraryNode::~LibraryNode() {
  CallLibrary([this] {
    declared_.functions.free(node_);
    redirects_.DestroyThreadLocals();
  });
}

void LibraryNode::OnMessage(const Message& message) {
  const std::string bytes(message.bytes);
  Step([&] {
    declared_.functions.receive(node_, message.from, static_cast<int>(message.type),
                                BytesOf(bytes));
  });
}

void LibraryNode::OnRequest(const Request& request, const harness::Operation& operation) {
  const std::string command = ReplicatedMap::CommandOf(request, operation);
  std::uint64_t& latest = proposed_[request.client];
  latest = std::max(latest, request.number);
  bool is_taken = true;
  const bool bypasses_log = operation.ReadsOnly() && declared_.optional.read != nullptr;
  const auto take = bypasses_log ? declared_.optional.read : declared_.functions.propose;
  Step([&] { is_taken = take(node_, BytesOf(command)); });
  if (!is_taken) env_.Answer(request, harness::Result{harness::Outcome::kTemporarilyUnavailable});
}

bool LibraryNode::Act(std::string_view action, int target) {
  const std::string name(action);
  bool is_accepted = false;
  Step([&] { is_accepted = declared_.optional.act(node_, name.c_str(), target); });
  if (!is_accepted && !has_failed_) env_.Log("the action is refused");
  return is_accepted;
}

void LibraryNode::Tick() {
  env_.SetTimer(declared_.tick, [this] { Tick(); });
  Step([this] { declared_.functions.tick(node_); });
}

void LibraryNode::CallLibrary(absl::FunctionRef<void()> call) {
  if (has_failed_) return;
  running = this;
  redirects_.Enter();
  if (setjmp(caller_) == 0) call();  // NOLINT(cert-err52-cpp): C code has no destructors to skip
  redirects_.Leave();
  running = nullptr;
  redirects_.Flush();
}

void LibraryNode::Abandon() {
  has_failed_ = true;
  std::longjmp(caller_, 1);  // NOLINT(cert-err52-cpp)
}

void LibraryNode::Step(absl::FunctionRef<void()> call) {
  stampede_status status{};
  CallLibrary([&] {
    call();
    status = ReadStatus();
  });
  SyncIfChanged();
  if (!has_failed_) Report(status);
}

stampede_status LibraryNode::ReadStatus() {
  stampede_status status{};
  status.ballot_node = status.vote = -1;
  status.serving = true;
  status.committed = applied_;
  status.digest = map_.rows().digest();
  if (!has_failed_) declared_.functions.status(node_, &status);
  return status;
}

void LibraryNode::Report(const stampede_status& status) {
  const ReplicaSet all = ReplicaSet::First(env_.nodes());
  if (status.vote >= env_.nodes() || status.ballot_node >= env_.nodes() ||
      ((status.voters | status.pending_voters) & ~all.bits()) != 0)
    return Fail("a status names only nodes that exist, and those are numbered from 0");
  summary_ = {.epoch = status.epoch,
              .term = TermIn(status),
              .serving = status.serving,
              .leading = status.leading,
              .recovering = status.recovering,
              .last = std::max(status.last, status.committed),
              .committed = status.committed,
              .voters = ReplicaSet::OfBits(status.voters),
              .pending_voters = ReplicaSet::OfBits(status.pending_voters)};
  if (status.vote >= 0) summary_.vote = NodeId::Replica(static_cast<std::uint16_t>(status.vote));
  digest_ = status.digest;
}

void LibraryNode::SyncIfChanged() {
  if (!std::exchange(is_synced_, true)) env_.SyncNow();
}

File& LibraryNode::ChangeJournal() {
  is_synced_ = false;
  return journal_;
}

void LibraryNode::Sync(void (*synced)(void*, std::uint64_t), std::uint64_t token) {
  is_synced_ = true;
  env_.Sync([this, synced, token] {
    if (synced != nullptr) Step([&] { synced(node_, token); });
  });
}

void LibraryNode::Send(int to, int type, std::string_view bytes, std::string_view description) {
  if (to < 0 || to >= env_.nodes())
    return Fail(
        absl::StrCat("a message goes to one of the nodes 0 to ", env_.nodes() - 1, ", not ", to));
  if (type < 0 || static_cast<std::size_t>(type) >= declared_.message_types)
    return Fail(absl::StrCat("a message has a declared type, not ", type));
  // The host asks Summary() for the message's term. The rest of the status may be half updated.
  if (declared_.reads_term_at_sends && node_ != nullptr) {
    const stampede_status status = ReadStatus();
    summary_.epoch = status.epoch;
    summary_.term = TermIn(status);
  }
  SyncIfChanged();
  env_.Send(static_cast<std::uint16_t>(to), static_cast<std::size_t>(type), std::string(bytes),
            std::string(description));
}

void LibraryNode::Apply(std::uint64_t index, std::string_view command) {
  if (index <= applied_) {
    return Fail(absl::StrCat("the library applies rising indexes, from 1: ", index,
                             " is not after ", applied_));
  }
  applied_ = index;
  env_.Execute(index, command);
  if (!command.empty()) {
    const std::optional<ReplicatedMap::Executed> executed = map_.Execute(command);
    if (!executed.has_value()) return Fail("the library applies only commands that were proposed");
    Respond(*executed);
  }
  ServeDueReads();
}

void LibraryNode::Respond(const ReplicatedMap::Executed& executed) {
  const auto proposed = proposed_.find(executed.request.client);
  if (!executed.result.has_value() || proposed == proposed_.end() ||
      proposed->second != executed.request.number)
    return;
  SyncIfChanged();
  env_.Answer(executed.request, *executed.result);
}

void LibraryNode::ServeRead(std::uint64_t index, std::string_view command) {
  if (!map_.Read(command).has_value()) return Fail("the library serves only reads that were asked");
  reads_.emplace(index, command);
  ServeDueReads();
}

void LibraryNode::ServeDueReads() {
  while (!reads_.empty() && reads_.begin()->first <= applied_) {
    if (const auto read = map_.Read(reads_.extract(reads_.begin()).mapped())) Respond(*read);
  }
}

std::string_view LibraryNode::Snapshot() {
  return snapshot_ = map_.Save(applied_);
}

void LibraryNode::Restore(std::string_view snapshot) {
  const std::optional<std::uint64_t> index = map_.Load(snapshot);
  if (!index.has_value()) return Fail("the library restores only snapshots that were taken");
  applied_ = *index;
  ServeDueReads();
}

std::int64_t LibraryNode::Option(std::string_view name) {
  for (const auto& [declared, value] : declared_.options) {
    if (declared == name) return value;
  }
  Fail("the configuration declares the option " + std::string(name));
  return 0;
}

bool LibraryNode::IsPlanted(std::string_view defect) {
  if (std::ranges::count(declared_.defects, defect) == 0)
    Fail("the configuration declares the defect " + std::string(defect));
  return std::ranges::count(declared_.planted, defect) > 0;
}

void LibraryNode::Fail(std::string_view claim) {
  if (!std::exchange(has_failed_, true)) env_.Fail(claim);
}

}  // namespace stampede::hosted::internal
