// The types of a protocol that follow from the members of a hosted class.
#ifndef STAMPEDE_HOSTED_INTERNAL_NODE_TRAITS_H_
#define STAMPEDE_HOSTED_INTERNAL_NODE_TRAITS_H_

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>

#include "stampede/core/contract/input.h"
#include "stampede/core/enum_names.h"
#include "stampede/core/fields.h"
#include "stampede/core/protocol.h"
#include "stampede/core/replica_summary.h"
#include "stampede/core/values/node_id.h"
#include "stampede/core/values/value_writer.h"
#include "stampede/harness/protocol.h"
#include "stampede/hosted/env.h"
#include "stampede/hosted/internal/node_members.h"

namespace stampede::hosted::internal {

namespace has = node_rows::has;
namespace declared = node_rows::declared;

template <class Node>
concept TakesRequests = has::OnRequest<Node>;
// The node of the simulated libc, which works on the Host itself.
template <class Node>
concept IsKernel = Node::kIsKernel;
template <class Node>
concept HasSockets = has::OnStream<Node> || has::OnDatagram<Node> || IsKernel<Node>;

// --- Types that the protocol defines only if the node does ---

template <class Node>
struct KnobOf {};
template <class Node>
requires ::stampede::internal::has::Knob<Node>
struct KnobOf<Node> {
  using Knob = typename Node::Knob;
};
template <class Node>
struct DefectOf {};
template <class Node>
requires ::stampede::internal::has::Defect<Node>
struct DefectOf<Node> {
  using Defect = typename Node::Defect;
};
template <class Node>
struct MarkOf {};
template <class Node>
requires ::stampede::internal::has::Mark<Node>
struct MarkOf<Node> {
  using Mark = typename Node::Mark;
};

// Nothing is known of the roles of an unchanged program, so strategies guess them.
template <class Node>
struct SummaryOf {
  static ReplicaSummary Summarize(const auto& /*context*/, const auto& replica) {
    return replica.summary;
  }
};
template <IsKernel Node>
struct SummaryOf<Node> {};

// --- Names ---

template <class Node>
constexpr auto MessageNames() {
  if constexpr (!has::kMessages<Node>) {
    return Names();
  } else {
    return Node::kMessages;
  }
}

template <class Node>
constexpr auto TimerNames() {
  if constexpr (has::kTimers<Node>) {
    return Node::kTimers;
  } else {
    return Names("timer");
  }
}

template <class Node>
constexpr auto ActionNames() {
  if constexpr (has::kActions<Node> && has::OnOperatorAction<Node>) {
    return Node::kActions;
  } else {
    return Names();
  }
}

// A compile error for each member of the class that is mistyped, or missing although it is needed.
template <class Node>
constexpr bool CheckNode() {
  using namespace node_rows;  // NOLINT(google-build-using-namespace)
  using ::stampede::internal::RequireIf;
  constexpr bool kHasOwnOperations = !harness::ChoosesWorkload<Node> && requires {
    typename Node::Operation;
  };
  static_assert(
      !requires { typename Node::Invariants; } && !requires { &Node::Summarize; },
      "a hosted class reports with Summary(), and its Invariants belong in a struct that derives "
      "from Hosted");
  if constexpr (IsKernel<Node>) {
    return true;
  } else if constexpr (::stampede::internal::CheckMembers<Node, Node>(Table())) {
    return RequireIf<!HasSockets<Node>, Node, Node, kMessagesRow>() &&
                   RequireIf<!MessageNames<Node>().empty(), Node, Node, OnMessageRow>() &&
                   RequireIf < harness::ChoosesWorkload<Node> ||
               has::DrawOperation<Node>,
           Node, Node, OnRequestRow > () && RequireIf < kHasOwnOperations && TakesRequests<Node>,
           Node, Node,
           DrawOperationRow > () &&
               RequireIf<declared::kSameStates<Node>, Node, Node, StateDigestRow>() &&
               RequireIf<has::kActions<Node>, Node, Node, OnOperatorActionRow>() &&
               RequireIf<has::OnOperatorAction<Node>, Node, Node, kActionsRow>();
  }
  return false;
}

// A message type that holds bytes and is named Node::kMessages[kType].
template <class Node, std::size_t kType>
struct Named {
  Bytes bytes;

  static constexpr std::string_view kTypeName = Node::kMessages[kType];
  static constexpr auto FieldNames() { return Names("bytes"); }
  constexpr auto Fields() { return std::tie(bytes); }
  constexpr auto Fields() const { return std::tie(bytes); }
  friend bool operator==(const Named&, const Named&) = default;

  void WriteData(stampede::internal::ValueWriter& out) const requires requires {
    requires Node::kDescribesMessages;
  }
  {
    if (bytes.WriteDescription(out)) return;
    out.BeginObject();
    out.Key("bytes");
    stampede::internal::WriteValue(out, bytes);
    out.End();
  }

  std::string ToString() const {
    if constexpr (has::ShowMessage<Node>) {
      try {
        const std::string text(Node::ShowMessage(kTypeName, bytes.view()));
        if (!text.empty()) return std::string(kTypeName) + "{" + text + "}";
      } catch (const std::exception& error) {  // a slip in the decoder must not hide the finding
        return std::string(kTypeName) + "{" + bytes.ToString() +
               ", ShowMessage threw: " + error.what() + "}";
      }
    }
    return std::string(kTypeName) + bytes.AsFields();
  }
};

// --- Clients ---

template <class Node>
struct Asking {
  using Operation = typename OperationsOf<Node>::Operation;
  using Result = typename OperationsOf<Node>::Result;

  struct Ask {
    std::uint64_t number = 0;
    Operation operation;
    // The network's copies share it, so that a node takes only one. Null if requests may repeat.
    std::shared_ptr<bool> is_taken = {};
    STAMPEDE_FIELDS(Ask, number, operation)
    STAMPEDE_LEFT_OUT(is_taken)
  };
  struct Answer {
    std::uint64_t number = 0;
    Result result{};
    STAMPEDE_FIELDS(Answer, number, result)
  };
  using Client = std::conditional_t<harness::ChoosesWorkload<Node>, harness::WorkloadClient,
                                    harness::Client<Operation>>;

  // See harness::StepClient.
  template <class Timer>
  struct Carrier {
    Timer timer;

    static Ask RequestOf(const harness::Client<Operation>& client) {
      Ask ask{client.number, client.operation};
      if constexpr (harness::ChoosesWorkload<Node>) {
        if (!Node::kWorkload.repeats) ask.is_taken = std::make_shared<bool>();
      }
      return ask;
    }
    static std::optional<harness::Heard<Result>> ReplyIn(const auto& message) {
      const auto* answer = std::get_if<Answer>(&message);
      if (answer == nullptr) return std::nullopt;
      if constexpr (harness::ChoosesWorkload<Node>) {
        return harness::HeardOf(answer->number, answer->result);
      } else {
        return harness::Heard<Result>{answer->number, &answer->result};
      }
    }
    Timer TimerOf(harness::Wait) const { return timer; }
  };
};

template <class C, class Node>
concept IsClientOf = TakesRequests<Node> && std::same_as<C, typename Asking<Node>::Client>;

// The members of a protocol whose nodes take requests.
template <class P, class Node>
struct ClientsOf {};
template <class P, TakesRequests Node>
requires harness::ChoosesWorkload<Node>
struct ClientsOf<P, Node> : harness::WorkloadMembers<P, Node> {
  using Client = typename Asking<Node>::Client;
};
template <class P, TakesRequests Node>
struct ClientsOf<P, Node> {
  using Operation = typename Asking<Node>::Operation;
  using Result = typename Asking<Node>::Result;
  using Client = typename Asking<Node>::Client;

  static Operation DrawOperation(const auto& /*cluster*/, std::uint64_t key, std::uint16_t client,
                                 std::uint64_t index) {
    return OperationsOf<Node>::Draw(key, client, index);
  }
};

template <class... Types>
struct WithSegments {
  using Type =
      std::variant<Types..., SegmentOf<SegmentKind::kConnect>, SegmentOf<SegmentKind::kAccept>,
                   SegmentOf<SegmentKind::kData>, SegmentOf<SegmentKind::kAck>,
                   SegmentOf<SegmentKind::kClose>, SegmentOf<SegmentKind::kReset>,
                   SegmentOf<SegmentKind::kDatagram>, SegmentOf<SegmentKind::kKilled>>;
};
template <class... Types>
struct WithoutSegments {
  using Type = std::variant<Types...>;
};
template <class Node, class... Types>
using VariantOf = typename std::conditional_t<HasSockets<Node>, WithSegments<Types...>,
                                              WithoutSegments<Types...>>::Type;

template <class Node, class Types>
struct MessageOf;
template <class Node, std::size_t... kTypes>
struct MessageOf<Node, std::index_sequence<kTypes...>> {
  using Type = VariantOf<Node, Named<Node, kTypes>...>;
};
template <TakesRequests Node, std::size_t... kTypes>
struct MessageOf<Node, std::index_sequence<kTypes...>> {
  using Type = VariantOf<Node, Named<Node, kTypes>..., typename Asking<Node>::Ask,
                         typename Asking<Node>::Answer>;
};

// Calls send(message) with the segment as a message of its kind.
template <class Send>
void WithMessageOf(Transport::Outgoing& outgoing, const Send& send) {
  [&]<std::size_t... kKinds>(std::index_sequence<kKinds...>) {
    ((static_cast<std::size_t>(outgoing.kind) == kKinds
          ? send(SegmentOf<static_cast<SegmentKind>(kKinds)>{std::move(outgoing.segment)})
          : void()),
     ...);
  }
  (std::make_index_sequence<EnumCount<SegmentKind>()>());
}

// --- Invariants ---

template <class P>
concept IsHosted = requires {
  typename P::HostedNode;
};
template <class P>
concept HasDefaultInvariants = IsHosted<P> && !NamesInvariants<P>;

// --- Observable state of a node ---

struct NoState {
  STAMPEDE_NO_FIELDS(NoState)
};
template <class Node>
struct StateOf {
  using Type = NoState;
};
template <class Node>
requires has::State<Node>
struct StateOf<Node> {
  using Type = std::remove_cvref_t<decltype(std::declval<Node&>().State())>;
};

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_INTERNAL_NODE_TRAITS_H_
