// The clients' invocations and answers, as the clients saw them. Linearizability checks them.
#ifndef STAMPEDE_INVARIANTS_CLIENT_HISTORY_H_
#define STAMPEDE_INVARIANTS_CLIENT_HISTORY_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/fields.h"
#include "stampede/core/observation.h"

namespace stampede {

// Records one event for each invocation, each answer and each operation that will never be
// answered, in the order in which they happened. A very long run keeps only its latest events.
template <class P>
class ClientHistory {
 public:
  struct Invocation {
    OperationOf<P> operation;
    STAMPEDE_FIELDS(Invocation, operation)
  };
  struct Answer {
    ResultOf<P> result;
    STAMPEDE_FIELDS(Answer, result)
  };
  // The operation was given up, or forgotten when the client crashed.
  struct Abandoned {
    STAMPEDE_NO_FIELDS(Abandoned)
  };
  struct Event {
    NodeId client;
    OperationNumber operation;
    std::uint64_t step = 0;  // step number in the run
    Time at;
    std::variant<Invocation, Answer, Abandoned> what;
    STAMPEDE_FIELDS(Event, client, operation, step, at, what)
  };

  void Start() {
    events_.clear();
    open_.clear();
    dropped_ = 0;
    asked_for_all_ = false;
    dropped_early_ = false;
  }

  // A brief history keeps far fewer events, until somebody calls events() or complete(). If that
  // comes too late, missed() is true, and the run must be made again with a history that is not
  // brief. Runs are deterministic, so a hunt can do that, and it hardly ever has to.
  void SetBrief(bool brief) { brief_ = brief; }
  bool missed() const { return asked_for_all_ && dropped_early_; }

  // REQUIRES: a client took the step.
  void Learn(const Observation<P>& seen) {
    const std::size_t most = brief_ && !asked_for_all_ ? kMostIfBrief : kMost;
    if (events_.size() >= most) {
      events_.erase(events_.begin(), events_.begin() + static_cast<std::ptrdiff_t>(most / 2));
      dropped_ += most / 2;
      dropped_early_ = dropped_early_ || most < kMost;
    }
    // Built in place: in some protocols gcc 12 wrongly warns that a temporary is uninitialized.
    const auto add = [&]<class What>(OperationNumber operation, What what) {
      Event& event = events_.emplace_back();
      event.client = seen.node;
      event.operation = operation;
      event.step = seen.step;
      event.at = seen.now;
      event.what.template emplace<What>(std::move(what));
    };
    if (const auto* invoke = std::get_if<Invoke<P>>(&seen.input.event)) {
      add(invoke->number, Invocation{invoke->operation});
      open_.push_back({seen.node, invoke->number});
    } else if (std::holds_alternative<Boot<P>>(seen.input.event)) {
      for (const Open& open : open_) {
        if (open.client == seen.node) add(open.operation, Abandoned());
      }
      std::erase_if(open_, [&](const Open& open) { return open.client == seen.node; });
    }
    for (const auto& item : seen.effects.items()) {
      if (item.kind != EffectKind::kReturn && item.kind != EffectKind::kGiveUp) continue;
      const OperationNumber operation = seen.effects.operation(item);
      if (item.kind == EffectKind::kReturn) {
        add(operation, Answer{seen.effects.result(item)});
      } else {
        add(operation, Abandoned());
      }
      std::erase(open_, Open{seen.node, operation});
    }
  }

  const std::vector<Event>& events() const {
    asked_for_all_ = true;
    return events_;
  }
  // Whether events() goes back to the beginning of the run.
  bool complete() const {
    asked_for_all_ = true;
    return dropped_ == 0;
  }

  // For those who follow the history as it grows. Events are numbered from the beginning of the
  // run; those from dropped() up to size() are there.
  std::size_t dropped() const { return dropped_; }
  std::size_t size() const { return dropped_ + events_.size(); }
  const Event& at(std::size_t number) const { return events_[number - dropped_]; }

  // "7 asked, 5 done, open: c0#3 c1#4".
  std::string Describe() const {
    std::string text;
    if (complete()) {  // a finished operation has two events
      const std::size_t done = (events_.size() - open_.size()) / 2;
      text = std::to_string(done + open_.size()) + " asked, " + std::to_string(done) + " done, ";
    }
    text += open_.empty() ? "none open" : "open:";
    for (const Open& open : open_) {
      text.append(" ").append(open.client.ToString());
      text.append("#").append(std::to_string(open.operation.value()));
    }
    return text;
  }

 private:
  struct Open {
    NodeId client;
    OperationNumber operation;
    friend bool operator==(const Open&, const Open&) = default;
  };

  static constexpr std::size_t kMost = std::size_t{1} << 19;
  static constexpr std::size_t kMostIfBrief = std::size_t{1} << 14;

  std::vector<Event> events_;
  std::vector<Open> open_;  // invoked, and neither answered nor abandoned
  std::size_t dropped_ = 0;
  bool brief_ = false;
  bool dropped_early_ = false;
  mutable bool asked_for_all_ = false;
};

}  // namespace stampede

#endif  // STAMPEDE_INVARIANTS_CLIENT_HISTORY_H_
