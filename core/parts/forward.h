// Takes the step of one protocol inside the step of another.
#ifndef STAMPEDE_CORE_PARTS_FORWARD_H_
#define STAMPEDE_CORE_PARTS_FORWARD_H_

#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/contract/input.h"
#include "stampede/core/effects.h"
#include "stampede/core/protocol.h"
#include "stampede/core/values/visit.h"

namespace stampede::internal {

// Passes what `done` holds on to `out`. `into` converts and emits: it has the functions of
// SameTypes.
template <class Inner, class Outer, class Into>
void ForwardEffects(Effects<Inner>& done, Effects<Outer>& out, Into& into) {
  for (const auto& item : done.items()) {
    switch (item.kind) {
      case EffectKind::kSend:
        if (item.at_once) {
          out.SendNow(into.Receiver(item.to), into.MessageTo(item.to, done.message(item)));
        } else {
          out.Send(into.Receiver(item.to), into.MessageTo(item.to, done.message(item)));
        }
        break;
      case EffectKind::kSetTimer: out.SetTimer(into.Timer(item.timer), item.delay); break;
      case EffectKind::kCancelTimer: out.CancelTimer(into.Timer(item.timer)); break;
      case EffectKind::kWrite: into.Write(done.record(item), done.edit(item), out); break;
      case EffectKind::kSync: into.Sync(item.token, out); break;
      case EffectKind::kReturn: into.Finish(done.operation(item), &done.result(item), out); break;
      case EffectKind::kGiveUp: into.Finish(done.operation(item), nullptr, out); break;
    }
  }
  for (const auto mark : done.marks()) out.Note(into.Mark(mark));
  for (const auto& measure : done.measures())
    out.AddMeasure({into.Mark(measure.mark), measure.value, measure.least});
  for (const std::string& line : done.log()) out.Log("{}", into.Line(line));
  if (!done.failed_claim().empty()) out.Assert(false, done.failed_claim());
}

// One step of `Inner`, whose effects go to `done`, and from there to `out`.
template <class Inner, class Node, class Outer, class Into>
void StepInside(const Context<Inner>& context, Node& self, const Input<Inner>& input,
                Effects<Inner>& done, Effects<Outer>& out, Into& into) {
  std::vector<std::string> lines;
  done.Clear();
  if (out.logs()) done.LogTo(&lines);
  StepNode<Inner>(context, self, input, done);
  ForwardEffects(done, out, into);
  done.LogTo(nullptr);
}

// For a protocol that has all the types of the one inside it.
template <class Outer>
struct SameTypes {
  static NodeId Receiver(NodeId to) { return to; }
  static typename Outer::Message&& MessageTo(NodeId, typename Outer::Message& message) {
    return std::move(message);
  }
  static TimerOf<Outer> Timer(const TimerOf<Outer>& timer) { return timer; }
  static MarkOf<Outer> Mark(MarkOf<Outer> mark) { return mark; }
  static const std::string& Line(const std::string& line) { return line; }
  static void Write(DurableOf<Outer>& record, const DiskEdit<DurableOf<Outer>>* edit,
                    Effects<Outer>& out) {
    edit != nullptr ? out.Edit(*edit) : out.Write(std::move(record));
  }
  static void Sync(SyncToken token, Effects<Outer>& out) { out.Sync(token); }
  // `result` is null for an operation that was given up.
  static void Finish(OperationNumber number, const ResultOf<Outer>* result, Effects<Outer>& out) {
    result != nullptr ? out.Return(number, *result) : out.GiveUp(number);
  }

  template <class Inner>
  static Input<Inner> InputFor(const Input<Outer>& input) {
    return {input.now, input.entropy, Visit(EventFor<Inner>(), input.event)};
  }

 private:
  template <class Inner>
  struct EventFor {
    using Event = typename Input<Inner>::Event;
    Event operator()(const Boot<Outer>& boot) const {
      return Boot<Inner>{boot.disk, boot.incarnation};
    }
    Event operator()(const Receive<Outer>& receive) const {
      return Receive<Inner>{receive.from, receive.message};
    }
    Event operator()(const Expire<Outer>& expire) const { return Expire<Inner>{expire.timer}; }
    Event operator()(const Synced& synced) const { return synced; }
    Event operator()(const Invoke<Outer>& invoke) const {
      return Invoke<Inner>{invoke.operation, invoke.number};
    }
  };
};

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_PARTS_FORWARD_H_
