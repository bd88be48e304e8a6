// Calls with retries, for pure steps: ids that survive restarts, timeouts, the matching of replies,
// and an outcome that may be unknown. docs/object-store.md has an example.
//
// A request and its reply are messages with a field `CallId call`. The callee copies it into the
// reply. The protocol's Timer is a variant with CallTimer in it, and the caller forwards three
// inputs:
//
//   self.calls.Start(boot);                                             // in OnStart
//   if (auto done = self.calls.OnReply(reply, out)) Continue(*done);    // in OnMessage
//   if (auto done = self.calls.OnTimer(timer, out)) Continue(*done);    // in OnTimer
//
// A node may have several Calls objects. It forwards each CallTimer to all of them.
#ifndef STAMPEDE_CORE_CALLS_CALLS_H_
#define STAMPEDE_CORE_CALLS_CALLS_H_

#include <algorithm>
#include <concepts>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/contract/input.h"
#include "stampede/core/effects.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/core/values/kinds.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/time.h"
#include "stampede/core/values/visit.h"

namespace stampede {

// No two attempts of one node have the same id, even across its restarts.
struct CallId {
  std::uint32_t start = 0;    // the caller's incarnation
  std::uint32_t number = 0;   // in each incarnation: from 1, for the node's first Calls object
  std::uint32_t attempt = 0;  // from 1
  STAMPEDE_FIELDS(CallId, start, number, attempt)

  // Equal for the attempts of one call, and higher for each later call of the same Calls object. A
  // callee that must execute a call only once remembers it with the caller's NodeId.
  std::uint64_t serial() const { return std::uint64_t{start} << 32 | number; }
};

struct CallTimer {
  std::uint32_t number = 0;  // of the call
  STAMPEDE_FIELDS(CallTimer, number)
};

// What a reply's `CallError error() const` says. Without that member each reply is an answer.
enum class CallError : std::uint8_t {
  kNone,      // the reply is an answer, and ends the call
  kRejected,  // this attempt has no effect, now or later
  kUnknown,   // this attempt may have had an effect
};

enum class CallOutcome : std::uint8_t {
  kAnswered,
  kFailed,   // every attempt was rejected
  kUnknown,  // some attempt may have taken effect, or still may
};
constexpr auto EnumNames(CallOutcome) {
  return Names("answered", "failed", "unknown");
}

struct RetryPolicy {
  std::uint32_t attempts = 3;  // 0: until there is an answer
  // Both double with each attempt, up to eight times their length.
  Duration timeout = Milliseconds(25);
  Duration backoff = Milliseconds(2);  // after an error
  STAMPEDE_FIELDS(RetryPolicy, attempts, timeout, backoff)
};

// Calls of one node. Request is a message type or a variant of several. Purpose is a field type
// that says how to continue when a call ends.
template <class Request, class Reply, class Purpose = std::monostate>
class Calls {
 public:
  struct Done {
    CallOutcome outcome = CallOutcome::kUnknown;
    // Another attempt than the answered one may have taken effect, or still may. So "it exists
    // already" may be the call's own doing. Also true if the outcome is unknown.
    bool in_doubt = false;
    std::optional<Reply> reply;  // only if it was answered
    Request request;
    Purpose purpose;
  };

  // The objects of a node get disjoint ranges of numbers, in the order in which they are started.
  // So they share no timer and no id. REQUIRES: all get the same `boot`, and not copies of it.
  template <class P>
  void Start(const Boot<P>& boot) {
    if (boot.started_calls > 0 && last_call_ == CallId{.start = boot.incarnation}) return;
    last_call_ = CallId{.start = boot.incarnation, .number = StartOfRange(boot.started_calls++)};
  }

  template <class P>
  void Send(NodeId to, Request request, Purpose purpose, Effects<P>& out, RetryPolicy policy = {}) {
    if (!last_call_.has_value()) return out.Assert(false, "OnStart calls Calls::Start");
    ++last_call_->number;
    pending_calls_.push_back({*last_call_, to, std::move(request), std::move(purpose), policy});
    Attempt(pending_calls_.back(), out);
  }

  // These return the call that the input has ended, if any. Each call ends once.
  template <class P>
  std::optional<Done> OnReply(const Reply& reply, Effects<P>& out) {
    const auto call = Find(reply.call.number);
    if (call == pending_calls_.end() || call->id.start != reply.call.start) return std::nullopt;
    CallError error = CallError::kNone;
    if constexpr (requires { reply.error(); }) error = reply.error();
    if (error == CallError::kNone) return End(call, reply, out);
    if (reply.call != call->id || std::exchange(call->backs_off, true)) return std::nullopt;
    if (error == CallError::kRejected) ++call->rejected;
    if (call->id.attempt == call->policy.attempts) return End(call, std::nullopt, out);
    out.SetTimer(CallTimer{call->id.number}, Scaled(call->policy.backoff, call->id));
    return std::nullopt;
  }
  template <class P>
  std::optional<Done> OnTimer(const CallTimer& timer, Effects<P>& out) {
    const auto call = Find(timer.number);
    if (call == pending_calls_.end()) return std::nullopt;
    if (call->id.attempt == call->policy.attempts) return End(call, std::nullopt, out);
    Attempt(*call, out);
    return std::nullopt;
  }

  // Forgets all calls. Their attempts may still take effect.
  template <class P>
  void CancelAll(Effects<P>& out) {
    for (const Pending& call : pending_calls_) out.CancelTimer(CallTimer{call.id.number});
    pending_calls_.clear();
  }
  bool empty() const { return pending_calls_.empty(); }

  // Timelines leave out the changes of fields with these names.
  STAMPEDE_FIELDS(Calls, last_call_, pending_calls_)

 private:
  struct Pending {
    CallId id;  // of the latest attempt
    NodeId to;
    Request request;
    Purpose purpose;
    RetryPolicy policy;
    std::uint32_t rejected = 0;  // attempts
    bool backs_off = false;
    STAMPEDE_FIELDS(Pending, id, to, request, purpose, policy, rejected, backs_off)
  };
  using Place = typename std::vector<Pending>::iterator;

  // Reverses the bits, so that each further object halves one of the largest ranges.
  static std::uint32_t StartOfRange(std::uint32_t object) {
    std::uint32_t start = 0;
    for (std::uint32_t half = 1u << 31; object != 0; object /= 2, half /= 2)
      start += object % 2 * half;
    return start;
  }
  static Duration Scaled(Duration span, CallId id) {
    return span * (std::int64_t{1} << std::min(id.attempt - 1, 3u));
  }
  Place Find(std::uint32_t number) {
    return std::find_if(pending_calls_.begin(), pending_calls_.end(),
                        [number](const Pending& call) { return call.id.number == number; });
  }

  template <class P>
  static void Attempt(Pending& call, Effects<P>& out) {
    static_assert(std::constructible_from<TimerOf<P>, CallTimer>,
                  "Timer must be a variant with stampede::CallTimer in it");
    ++call.id.attempt;
    call.backs_off = false;
    const auto send = [&](auto message) {
      message.call = call.id;
      out.Send(call.to, std::move(message));
    };
    if constexpr (kIsVariant<Request>) {
      internal::Visit(send, call.request);
    } else {
      send(call.request);
    }
    out.SetTimer(CallTimer{call.id.number}, Scaled(call.policy.timeout, call.id));
  }

  template <class P>
  Done End(Place call, std::optional<Reply> reply, Effects<P>& out) {
    const bool in_doubt = call->id.attempt > call->rejected + (reply.has_value() ? 1 : 0);
    const CallOutcome unanswered = in_doubt ? CallOutcome::kUnknown : CallOutcome::kFailed;
    Done done{reply.has_value() ? CallOutcome::kAnswered : unanswered, in_doubt, std::move(reply),
              std::move(call->request), std::move(call->purpose)};
    out.CancelTimer(CallTimer{call->id.number});
    pending_calls_.erase(call);
    return done;
  }

  std::optional<CallId> last_call_;
  std::vector<Pending> pending_calls_;
};

}  // namespace stampede

#endif  // STAMPEDE_CORE_CALLS_CALLS_H_
