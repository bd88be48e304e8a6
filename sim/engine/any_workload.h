// The workload says when clients invoke their operations, and what they still wait for. It knows an
// operation by its number; sim/typed/workload.h has its value.
#ifndef STAMPEDE_SIM_ENGINE_ANY_WORKLOAD_H_
#define STAMPEDE_SIM_ENGINE_ANY_WORKLOAD_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "stampede/core/contract/input.h"
#include "stampede/core/values/time.h"
#include "stampede/sim/command.h"
#include "stampede/sim/engine/protocol_facts.h"
#include "stampede/sim/run_options.h"

namespace stampede {

// Tracks the progress of every client. Operation c#n is the same in every run with the same salt,
// whatever happened before.
class AnyWorkload {
 public:
  // Not inline, so that the source of a protocol does not compile them.
  AnyWorkload();
  AnyWorkload(const AnyWorkload&);
  AnyWorkload& operator=(const AnyWorkload&);
  ~AnyWorkload();

  void Start(const RunSettings& settings, std::uint16_t clients, const ProtocolFacts& facts);

  // Whether the clients do the operations of their scripts and no others.
  bool scripted() const { return !options_.scripted.empty() && !goes_on_; }
  // If the options say so, clients draw operations from now on, after those of their scripts.
  void GoOnAfterScripts() {
    if (!options_.goes_on || finished_) return;
    goes_on_ = true;
    for (Progress& client : clients_) client.limit = Progress().limit;
  }

  // Marks the client as thinking about its next operation. Returns false if it is already thinking,
  // has the maximum of outstanding operations, or has nothing more to do.
  bool Claim(std::uint16_t client);
  // Whether the client may have one more outstanding operation.
  bool HasRoom(std::uint16_t client) const {
    return clients_[client].outstanding.size() < most_outstanding_;
  }
  // The time of the client's next invocation. REQUIRES: Claim() returned true.
  Time NextInvocation(std::uint16_t client, Time now);
  // The client invokes its next operation, which becomes its invoked()-th. Returns its number.
  OperationNumber Begin(std::uint16_t client, Time now = Time());
  // Uses up the client's next operation number. The saboteur takes some for itself.
  OperationNumber NextNumber(std::uint16_t client) {
    return OperationNumber(++clients_[client].numbered);
  }

  // Marks an operation as answered and returns its number, or nothing if no such operation is open.
  // Number 0 means the only open one. Returned() follows when the effect leaves the client.
  std::optional<OperationNumber> Answered(std::uint16_t client, OperationNumber number);
  // An operation that is given up shows no progress. So if that happens to the client's last one
  // after healing, the client asks again.
  void Returned(std::uint16_t client, OperationNumber number, bool given_up = false,
                Time now = Time());

  // The client has crashed, so its outstanding operations will never be answered. After a crash
  // `for_good`, AllDone() no longer waits for it.
  void Crashed(std::uint16_t client, bool for_good) {
    clients_[client].returned = clients_[client].invoked;
    clients_[client].outstanding.clear();
    clients_[client].gone = for_good;
  }
  // A scripted client that was expected to retry before `now`, and has not, is done.
  void EndMissedRetries(Time now);
  void Restarted(std::uint16_t client) { clients_[client].gone = false; }
  void NumberAfter(std::uint16_t client, std::uint64_t last) { clients_[client].numbered = last; }
  // Cancels Claim(): the client was down when its next invocation was due.
  void Forget(std::uint16_t client) { clients_[client].thinking = false; }

  // The client's next operation is the exam's question, which it has asked `attempts` times
  // before. It invokes that at `at`.
  void Ask(std::uint16_t client, Time at, std::int64_t attempts);
  // A fault has struck in this step. Returns whether the clients begin a burst.
  bool BeginBurst(std::uint64_t step);
  // Whether the client's latest operation only reads, as far as the protocol tells.
  bool Reads(std::uint16_t client) const { return clients_[client].reads; }

  // An excused client need not get an answer.
  void Excuse(std::uint16_t client, bool excused = true) { clients_[client].excused = excused; }
  bool IsExcused(std::uint16_t client) const { return clients_[client].excused; }

  bool IsThinking(std::uint16_t client) const { return clients_[client].thinking; }
  bool IsWaiting(std::uint16_t client) const { return !clients_[client].outstanding.empty(); }
  // Whether the client's next operation is another attempt to get any answer.
  bool KeepsGivingUp(std::uint16_t client) const {
    return insists_ && client < clients_.size() && clients_[client].given_up_in_a_row > 1;
  }
  // Whether the client waits for an answer, or has yet to invoke an operation of its script.
  bool HasWork(std::uint16_t client) const {
    const Progress& progress = clients_[client];
    return IsWaiting(client) ||
           (!progress.gone && progress.invoked < Given(progress) && scripted());
  }
  // Whether the client has given up its latest operation.
  bool HasGivenUp(std::uint16_t client) const {
    return clients_[client].has_given_up && !clients_[client].gone;
  }
  // How many operations all clients have invoked, and how many were answered.
  std::uint64_t operations() const { return operations_; }
  std::uint64_t answers() const { return answers_; }
  // How long the answers took. Empty unless the workload is one of the harness.
  const std::vector<Duration>& latencies() const { return latencies_; }
  std::uint64_t enqueued(std::uint16_t client) const { return clients_[client].script.size(); }
  std::uint64_t invoked(std::uint16_t client) const { return clients_[client].invoked; }

  // The next operation that any client begins is of this kind.
  void Request(InvokeDrawn::Kind kind) { requested_ = kind; }
  // How many operations that do not only read were answered.
  std::uint64_t acknowledged_writes() const { return acknowledged_writes_; }

  // No client begins an operation until Finish().
  void Stop();
  // From now on every client does one operation more, if `requests`, after the one it may be
  // waiting for. Scripted clients do the rest of their scripts.
  void Finish(bool requests = true);
  bool is_idle_since_healing() const {
    return finished_ && !clients_.empty() && operations_ == operations_at_healing_;
  }
  // After Finish(): whether every client that is not gone or excused has done its last operation.
  // A script counts as far as it has been enqueued.
  bool AllDone() const {
    for (const Progress& client : clients_) {
      if (!client.gone && !client.excused && client.returned < Given(client)) return false;
    }
    return true;
  }

 protected:
  std::uint64_t salt() const { return options_.salt; }
  bool insists_on_key() const { return insists_on_key_; }
  InvokeDrawn::Kind TakeRequestedKind() {
    return std::exchange(requested_, InvokeDrawn::Kind::kAny);
  }
  // Its client and index. REQUIRES: acknowledged_writes() > 0.
  std::pair<std::uint16_t, std::uint64_t> latest_write() const { return latest_write_; }
  // How many words the texts of two operations have in the same place.
  static int CountCommonWords(const std::string& one, const std::string& other);
  bool IsQuestion(std::uint16_t client, std::uint64_t index) const {
    return index == clients_[client].question;
  }
  void NoteReads(std::uint16_t client, bool reads) { clients_[client].reads = reads; }
  // Appends an operation to the client's script. `stored` is the caller's number for it.
  void Enqueue(std::uint16_t client, std::size_t stored) {
    clients_[client].script.push_back(stored);
  }
  bool IsFromScript(std::uint16_t client, std::uint64_t index) const {
    return index <= enqueued(client) && clients_[client].script[index - 1] != kRetry;
  }
  // Values follow from the index of an operation. Those of a script, which may be from another run,
  // must not come again.
  std::uint64_t IndexToDraw(std::uint64_t index) const { return goes_on_ ? index + 10'000 : index; }
  // That number of the client's index-th operation, or of the one that it retries.
  // REQUIRES: index <= enqueued().
  std::size_t ScriptAt(std::uint16_t client, std::uint64_t index) const;
  // The index of the operation that the index-th one stands in for, because it was given up after
  // healing. Otherwise `index`.
  std::uint64_t FirstAttempt(std::uint16_t client, std::uint64_t index) const {
    const Progress& progress = clients_[client];
    return insists_alike_ && progress.asked_again > 0 ? std::min(index, progress.first_attempt)
                                                      : index;
  }
  // The kind of the client's index-th operation; nothing where the protocol draws kinds by itself.
  std::optional<std::size_t> KindOf(std::uint16_t client, std::uint64_t index) const;
  // The same for one of several draws, among which an operation of a requested kind is chosen.
  std::optional<std::size_t> CandidateKind(std::uint16_t client, std::uint64_t index,
                                           std::uint64_t candidate) const;
  // What the client waits for, as a sentence; "" if it is done or need not get an answer. `show`
  // gives the text of its index-th operation.
  std::string DescribeWait(std::uint16_t client,
                           absl::FunctionRef<std::string(std::uint64_t index)> show) const;

 private:
  // In a script: a new operation that is like the one before it.
  static constexpr std::size_t kRetry = std::numeric_limits<std::size_t>::max();

  struct Outstanding {
    OperationNumber number;
    bool answered = false;    // the answer waits for the client's disk
    bool is_last = false;     // the client has no operation after it
    std::uint64_t index = 0;  // among the client's operations, from 1
    Time invoked_at;
  };
  struct Progress {
    std::uint64_t invoked = 0;
    std::uint64_t numbered = 0;
    std::uint64_t returned = 0;
    std::int64_t given_up_in_a_row = 0;    // after healing
    std::int64_t asked_again = 0;          // last operations that were given up
    std::uint64_t first_attempt = 0;       // the index of the first of those
    std::vector<Outstanding> outstanding;  // in the order of their invocations
    bool thinking = false;
    bool gone = false;
    bool excused = false;
    bool reads = false;
    bool has_given_up = false;
    std::uint64_t burst_until = 0;  // the index of the last operation of its latest burst
    std::uint64_t question = 0;     // the index of its latest operation for the exam
    std::uint64_t arrived = 0;      // operations that have arrived, in an open loop
    Time latest_arrival;
    Time retry_at;  // if scripted: an operation that begins just then counts as a retry
    std::uint64_t limit = std::numeric_limits<std::uint64_t>::max();
    std::vector<std::size_t> script;  // if scripted: all operations enqueued so far
  };

  std::uint64_t Given(const Progress& client) const {
    if (client.question > 0) return client.question;
    return scripted() ? std::min<std::uint64_t>(client.limit, client.script.size()) : client.limit;
  }

  Time NextArrival(std::uint16_t client, std::uint64_t draw);
  void StartMix(const ProtocolFacts& facts);

  WorkloadOptions options_;
  std::uint64_t think_key_ = 0;
  std::uint64_t kind_key_ = 0;
  std::vector<std::uint64_t> weights_;  // by kind; empty where the protocol draws kinds by itself
  std::uint64_t total_weight_ = 0;
  std::vector<Progress> clients_;
  std::size_t most_outstanding_ = 1;
  bool insists_ = true;
  bool insists_alike_ = true;
  bool insists_on_key_ = false;
  bool insists_on_last_ = false;
  bool finished_ = false;
  bool is_stopped_ = false;
  InvokeDrawn::Kind requested_ = InvokeDrawn::Kind::kAny;
  std::uint64_t acknowledged_writes_ = 0;
  std::pair<std::uint16_t, std::uint64_t> latest_write_;
  bool goes_on_ = false;
  int bursts_ = 0;  // after faults
  Time question_at_;
  std::uint64_t operations_ = 0;
  std::uint64_t operations_at_healing_ = 0;
  std::uint64_t answers_ = 0;
  bool keeps_latencies_ = false;
  std::vector<Duration> latencies_;
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_ANY_WORKLOAD_H_
