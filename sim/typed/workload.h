// The workload of one protocol: AnyWorkload, and the values of the operations.
#ifndef STAMPEDE_SIM_TYPED_WORKLOAD_H_
#define STAMPEDE_SIM_TYPED_WORKLOAD_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "stampede/core/effects.h"
#include "stampede/core/fingerprint.h"
#include "stampede/core/hash.h"
#include "stampede/core/keyed_random.h"
#include "stampede/core/show.h"
#include "stampede/sim/engine/any_workload.h"
#include "stampede/sim/post_recovery/roll_call.h"

namespace stampede {

namespace internal {

struct NoAim {};
template <class P>
auto ChooseAim() {
  if constexpr (has::Aim<P>) {
    return std::type_identity<typename P::Aim>();
  } else {
    return std::type_identity<NoAim>();
  }
}

}  // namespace internal

template <class P>
class Workload : public AnyWorkload {
 public:
  void Start(const RunOptions<P>& options) {
    cluster_ = options.cluster;
    scripts_.clear();
    AnyWorkload::Start(options, cluster_.clients, kFactsOf<P>);
    if constexpr (kAims) aim_.Start(cluster_, SubKey(salt(), "aim"), options.aims);
    aimed_.assign(cluster_.clients, {});
    if constexpr (kExamines) {
      aim_.Configure({options.workload.values, options.workload.spares_checkers,
                      options.exam.timeouts > 0, options.exam.operations,
                      internal::RollCall::QuestionsFor(cluster_.replicas)});
    }
  }

  // Appends an operation to the client's script. REQUIRES: scripted().
  void Enqueue(std::uint16_t client, OperationOf<P> operation) {
    AnyWorkload::Enqueue(client, scripts_.size());
    scripts_.push_back(std::move(operation));
  }
  // Begin(), with the operation.
  stampede::Invoke<P> Invoke(std::uint16_t client) {
    const OperationNumber number = Begin(client);
    return {TakeOperation(client), number};
  }
  // The operation that the client has just begun. Call it once.
  OperationOf<P> TakeOperation(std::uint16_t client) {
    OperationOf<P> operation = OperationAt(client, invoked(client));
    if constexpr (kTellsReads) {
      if (const InvokeDrawn::Kind kind = TakeRequestedKind(); kind != InvokeDrawn::Kind::kAny)
        DrawAsRequested(client, kind == InvokeDrawn::Kind::kRead, operation);
    }
    if constexpr (kAims) {
      const bool is_drawn =
          kRenews ? invoked(client) > enqueued(client) : !IsFromScript(client, invoked(client));
      if (is_drawn && !IsQuestion(client, invoked(client)))
        aim_.Point(client, invoked(client), operation);
      if constexpr (kRedraws) {
        if (IsFromScript(client, invoked(client))) aim_.Redraw(client, operation);
      }
      aimed_[client] = {invoked(client), operation};
    }
    if constexpr (kTellsReads) NoteReads(client, P::ReadsOnly(operation));
    return operation;
  }
  // An operation to append to the client's script, in place of its last. REQUIRES: there is one.
  OperationOf<P> NextRetry(std::uint16_t client) {
    const std::uint64_t index = enqueued(client) + 1;
    OperationOf<P> operation = DrawRetry(scripts_[ScriptAt(client, index - 1)], client, index);
    if constexpr (kAims && !kRenews) aim_.Point(client, index, operation);
    return operation;
  }
  // See AnyNodes.
  Question NextQuestion([[maybe_unused]] bool has_copies) {
    if constexpr (kExamines) return aim_.Examine(has_copies, question_.emplace());
    return {};
  }
  // Call it after each step of a client.
  void Learn([[maybe_unused]] std::uint16_t client, [[maybe_unused]] const Input<P>& input,
             [[maybe_unused]] const Effects<P>& effects) {
    if constexpr (kAims) aim_.Learn(client, input, effects);
  }

  // The index-th operation of the client, from its script or drawn.
  OperationOf<P> OperationAt(std::uint16_t client, std::uint64_t index) const {
    if (kExamines && question_.has_value() && IsQuestion(client, index)) return *question_;
    if (IsFromScript(client, index)) return scripts_[ScriptAt(client, index)];
    if (index <= enqueued(client))
      return DrawRetry(scripts_[ScriptAt(client, index)], client, index);
    const std::uint64_t first = FirstAttempt(client, index);
    return first == index ? DrawOperation(client, index) : DrawLike(first, client, index);
  }
  OperationOf<P> DrawOperation(std::uint16_t client, std::uint64_t index) const {
    return DrawWith(salt(), client, index, KindOf(client, index));
  }

  // What the client waits for, as a sentence; "" if it is done or need not get an answer.
  std::string DescribeWait(std::uint16_t client) const {
    return AnyWorkload::DescribeWait(client,
                                     [&](std::uint64_t index) { return ShowBegun(client, index); });
  }

 private:
  using Aim = typename decltype(internal::ChooseAim<P>())::type;
  static constexpr bool kAims = !std::is_same_v<Aim, internal::NoAim>;
  // The Aim can build a scripted operation anew, from the answers of this run.
  static constexpr bool kRedraws = requires { &Aim::Redraw; };
  // The Aim can give an operation new values, and keep all else.
  static constexpr bool kRenews = requires { &Aim::Renew; };
  static constexpr bool kExamines = internal::kExamines<P>;
  static constexpr bool kTellsReads = internal::has::ReadsOnly<P>;

  OperationOf<P> DrawWith([[maybe_unused]] std::uint64_t key, [[maybe_unused]] std::uint16_t client,
                          [[maybe_unused]] std::uint64_t index,
                          [[maybe_unused]] std::optional<std::size_t> kind) const {
    if constexpr (kHasOperationKinds<P>) {
      if (kind.has_value())
        return P::DrawOperation(cluster_, key, client, IndexToDraw(index),
                                static_cast<OperationKindOf<P>>(*kind));
    }
    if constexpr (kDrawsOperations<P>) {
      return P::DrawOperation(cluster_, key, client, IndexToDraw(index));
    } else {
      return {};
    }
  }

  [[gnu::cold]] std::string ShowBegun(std::uint16_t client, std::uint64_t index) const {
    return Show(aimed_[client].first == index ? aimed_[client].second : OperationAt(client, index));
  }

  // See InvokeDrawn::Kind.
  [[gnu::cold]] void DrawAsRequested(std::uint16_t client, bool reads, OperationOf<P>& operation) {
    const std::uint64_t index = invoked(client);
    if (IsFromScript(client, index)) return;
    const std::string like = reads && acknowledged_writes() > 0
                                 ? ShowBegun(latest_write().first, latest_write().second)
                                 : "";
    operation = DrawNearest(like, reads, client, index, /*first=*/std::nullopt);
    aimed_[client] = {index, operation};
  }

  // A new operation that is like the client's `first`. That one will not do: it may have taken
  // effect, and a protocol's checks may count on values that are written once.
  [[gnu::cold]] OperationOf<P> DrawLike(std::uint64_t first, std::uint16_t client,
                                        std::uint64_t index) const {
    const std::optional<std::size_t> kind = KindOf(client, first);
    if constexpr (!kExamines) {
      if (insists_on_key()) {
        const OperationOf<P> given_up = DrawOperation(client, first);
        return DrawNearest(Show(given_up), ReadsOnly(given_up), client, index, first);
      }
    }
    if constexpr (kTellsReads) {
      constexpr std::uint64_t kMostDraws = 256;
      const OperationOf<P> given_up = DrawOperation(client, first);
      for (std::uint64_t i = 0; i < kMostDraws; ++i) {
        OperationOf<P> operation = DrawWith(i == 0 ? salt() : Mix(salt(), i), client, index, kind);
        if (P::ReadsOnly(operation) != P::ReadsOnly(given_up)) continue;
        // Else an answered enqueue would stand in for a dequeue that never gets an answer.
        if constexpr (internal::aim_rows::has::AreAlike<Aim, P>) {
          if (!aim_.AreAlike(operation, given_up)) continue;
        }
        if constexpr (requires { Aim::KeepKey(given_up, operation); }) {
          if (insists_on_key()) Aim::KeepKey(given_up, operation);
        }
        return operation;
      }
    }
    return DrawWith(salt(), client, index, kind);
  }

  // The same for an operation of a script, whose values need not follow from its index. The new
  // values come from an index that no run reaches. That index depends on `given_up`, because the
  // script may be a shrunk recording of such retries.
  [[gnu::cold]] OperationOf<P> DrawRetry(const OperationOf<P>& given_up, std::uint16_t client,
                                         std::uint64_t index) const {
    if (ReadsOnly(given_up)) return given_up;
    index += 10'000 * (2 + Fingerprint(given_up) % 64);
    if constexpr (kRenews) {
      return Nearest(Show(given_up),
                     [&](std::uint64_t i) {
                       return std::optional(aim_.Renew(given_up, client, index, i));
                     })
          .value();
    } else if constexpr (kDrawsOperations<P> || kHasOperationKinds<P>) {
      return Nearest(Show(given_up),
                     [&](std::uint64_t i) {
                       OperationOf<P> drawn =
                           DrawWith(Mix(salt(), i), client, index, CandidateKind(client, index, i));
                       return ReadsOnly(drawn) ? std::nullopt : std::optional(std::move(drawn));
                     })
          .value_or(given_up);
    } else {
      return given_up;
    }
  }

  // Of some candidates, the first whose text is most like `like`. `draw` may leave one out.
  static std::optional<OperationOf<P>> Nearest(
      const std::string& like,
      absl::FunctionRef<std::optional<OperationOf<P>>(std::uint64_t)> draw) {
    constexpr std::uint64_t kDraws = 64;
    std::optional<OperationOf<P>> best;
    int most_common = -1;
    for (std::uint64_t i = 0; i < kDraws; ++i) {
      std::optional<OperationOf<P>> operation = draw(i);
      if (!operation.has_value()) continue;
      if (like.empty()) return operation;
      if (const int common = CountCommonWords(Show(*operation), like); common > most_common) {
        most_common = common;
        best = std::move(operation);
      }
    }
    return best;
  }

  // Nobody knows which field of an operation is its key. The draw whose text is most like `like`
  // has the same one, so a shard that answers cannot stand in for one that is stuck. All draws have
  // the kind of the client's operation `first`, if there is one.
  [[gnu::cold]] OperationOf<P> DrawNearest(const std::string& like, bool reads,
                                           std::uint16_t client, std::uint64_t index,
                                           std::optional<std::uint64_t> first) const {
    const auto draw = [&](std::uint64_t i) {
      // A workload may take a choice for the whole run from its key, such as the only writer. A
      // write under another key would break that, unless it repeats one of this client.
      const bool keeps_key = i == 0 || (!reads && !first.has_value());
      return DrawWith(keeps_key ? salt() : Mix(salt(), i), client, index,
                      first.has_value() ? KindOf(client, *first) : CandidateKind(client, index, i));
    };
    auto nearest = Nearest(like, [&](std::uint64_t i) {
      OperationOf<P> drawn = draw(i);
      return ReadsOnly(drawn) == reads ? std::optional(std::move(drawn)) : std::nullopt;
    });
    return nearest.has_value() ? *std::move(nearest) : draw(0);
  }
  static bool ReadsOnly([[maybe_unused]] const OperationOf<P>& operation) {
    if constexpr (kTellsReads) return P::ReadsOnly(operation);
    return false;
  }

  Cluster<P> cluster_;
  std::vector<OperationOf<P>> scripts_;  // of all clients
  Aim aim_;

  std::optional<OperationOf<P>> question_;
  std::vector<std::pair<std::uint64_t, OperationOf<P>>> aimed_;  // by client: its latest, and index
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_TYPED_WORKLOAD_H_
