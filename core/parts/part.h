// A part: a protocol that another one embeds. core/parts/composed.h puts them together.
#ifndef STAMPEDE_CORE_PARTS_PART_H_
#define STAMPEDE_CORE_PARTS_PART_H_

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "stampede/core/contract/literal.h"
#include "stampede/core/parts/part_names.h"
#include "stampede/core/process/check.h"
#include "stampede/core/protocol.h"
#include "stampede/core/show.h"

namespace stampede {

// The Message of a protocol that sends nothing but what its parts send.
struct NoMessage {
  static constexpr bool kIsNeverSent = true;
  STAMPEDE_NO_FIELDS(NoMessage)
};
using NoMessages = std::variant<NoMessage>;

// The protocol `Inner`, as a part. `kNameText` begins the names of its messages, timers, knobs,
// marks, defects and invariants. The embedding protocol's Config has a field of that name with the
// part's Config.
template <class Inner, internal::Literal kNameText>
struct Part {
  using Protocol = Inner;
  using Config = ConfigOf<Inner>;
  static constexpr std::string_view kName = kNameText.view();

  // A field of a replica: it is a replica of the part. Each group whose replicas have this field
  // runs the part by itself. Inside, the group's replicas are r0, r1, ... Steps only read it.
  struct Member {
    using MemberOfPart = Part;
    const typename Inner::Replica& operator*() const { return state; }
    const typename Inner::Replica* operator->() const { return &state; }
    void WriteData(internal::ValueWriter& out) const { internal::WriteShifted(out, shift, state); }
    std::string ToString() const { return internal::RenameNodesIn(Show(state), shift); }

    typename Inner::Replica state;
    internal::NodeShift shift;
    STAMPEDE_FIELDS(Member, state, shift)
  };

  // A field of a replica or a client: it is a client of the part, in any group that runs it. A
  // restart forgets all that was asked; an operation that was under way may still take effect.
  struct Sessions {
    // Asks after the step's other effects, and after the group has answered all that was asked of
    // it before. OnAnswer gets the answer.
    void Ask(const ReplicaGroup& group, OperationOf<Inner> operation) {
      with[group.number].asked.push_back(std::move(operation));
    }
    // How many operations the group has yet to answer.
    std::size_t waiting(const ReplicaGroup& group) const {
      const auto session = with.find(group.number);
      return session == with.end() ? 0 : session->second.asked.size();
    }

    struct Client {
      void WriteData(internal::ValueWriter& out) const {
        internal::WriteShifted(out, shift, state);
      }
      std::string ToString() const { return internal::RenameNodesIn(Show(state), shift); }

      ClientOf<Inner> state;
      internal::NodeShift shift;
      STAMPEDE_FIELDS(Client, state, shift)
    };
    struct Session {
      Client client;
      std::vector<OperationOf<Inner>> asked;
      bool open = false;          // the client has the first of them
      std::uint32_t invoked = 0;  // so far
      STAMPEDE_FIELDS(Session, client, asked, open, invoked)
    };
    std::map<std::uint8_t, Session> with;  // by the number of the group
    std::uint32_t incarnation = 0;
    STAMPEDE_FIELDS(Sessions, with, incarnation)
  };

  // For OnAnswer(context, self, const Answer&, out), and for OnGiveUp, which has no result.
  struct Answer {
    ReplicaGroup group;
    OperationOf<Inner> operation;
    ResultOf<Inner> result;
  };

  // The cluster that the part's replicas in `group` see. `scene` is a Context or a Cluster of the
  // embedding protocol; the part's knobs are off.
  template <class Scene>
  static Cluster<Inner> ClusterOf(const Scene& scene, const ReplicaGroup& group) {
    Cluster<Inner> cluster;
    if constexpr (!std::same_as<ConfigOf<Inner>, NoConfig>)
      cluster.config = SettingsIn(scene.config);
    if constexpr (requires { scene.config.Configure(group, cluster.config); })
      scene.config.Configure(group, cluster.config);
    cluster.replicas = group.size;
    // Every replica may have sessions. They come after the clients.
    cluster.clients =
        static_cast<std::uint16_t>(kHasClients<Inner> ? scene.clients + scene.replicas : 0);
    if constexpr (requires {
                    scene.config.defect_in.empty() &&
                        cluster.config.defect == decltype(cluster.config.defect)();
                  }) {
      const std::string& only = scene.config.defect_in;
      if (cluster.config.defect != decltype(cluster.config.defect)() && !only.empty() &&
          !group.IsCalled(only)) {
        cluster.config.defect = {};
      }
    }
    return cluster;
  }

  // The part's field of the embedding protocol's Config.
  template <class Whole>
  static auto& SettingsIn(Whole& config) {
    constexpr auto kNames = Whole::FieldNames();
    constexpr auto kPlace =
        static_cast<std::size_t>(std::find(kNames.begin(), kNames.end(), kName) - kNames.begin());
    static_assert(
        kPlace < kNames.size(),
        "Config needs a field with the name of the part, whose type is the part's Config");
    auto& settings = std::get<kPlace>(config.Fields());
    static_assert(std::same_as<std::remove_cvref_t<decltype(settings)>, ConfigOf<Inner>>,
                  "the field of Config with the name of a part has the type of the part's Config");
    return settings;
  }
};

namespace internal {

template <class Node>
using FieldTypesOf = decltype(WithFields(std::declval<const Node&>(), ListTypes()));

template <class Field>
concept MemberOfSomePart = requires {
  typename Field::MemberOfPart;
};
template <class... Fields>
constexpr std::size_t CountMembers(TypeList<Fields...>) {
  return (std::size_t{MemberOfSomePart<Fields>} + ... + 0);
}

template <HasFields Node>
inline constexpr bool kIsSteppedByPart<Node> = CountMembers(FieldTypesOf<Node>()) > 0;

// How many fields of this type a node has. Of a variant: the most that a kind has.
template <class Field, class Node>
inline constexpr std::size_t kCountFields = 0;
template <class Field, HasFields Node>
inline constexpr std::size_t kCountFields<Field, Node> = []<class... Fields>(TypeList<Fields...>) {
  return (std::size_t{std::same_as<Field, Fields>} + ... + 0);
}(FieldTypesOf<Node>());
template <class Field, class... Kinds>
inline constexpr std::size_t kCountFields<Field, std::variant<Kinds...>> =
    std::max({kCountFields<Field, Kinds>...});

// Whether a T is a Field, or holds one at most `kDepth` levels down.
template <class Field, int kDepth, class T>
constexpr bool IsOrHolds();
template <class Field, int kDepth, template <class...> class List, class... Types>
constexpr bool AnyIsOrHolds(const List<Types...>*) {
  return (IsOrHolds<Field, kDepth, Types>() || ...);
}
template <class Field, int kDepth, class T>
constexpr bool IsOrHolds() {
  if constexpr (std::same_as<Field, std::remove_const_t<T>>) {
    return true;
  } else if constexpr (kDepth == 0 || MemberOfSomePart<T>) {
    return false;
  } else if constexpr (HasFields<T>) {
    return AnyIsOrHolds<Field, kDepth - 1>(static_cast<const FieldTypesOf<T>*>(nullptr));
  } else if constexpr (kIsVariant<T> || kIsTuple<T>) {
    return AnyIsOrHolds<Field, kDepth - 1>(static_cast<const T*>(nullptr));
  } else if constexpr (requires { typename T::value_type; }) {
    return IsOrHolds<Field, kDepth - 1, typename T::value_type>();
  } else {
    return false;
  }
}
// Whether a Field is inside another field of the node, where no step would find it.
template <class Field, class Node>
inline constexpr bool kHidesField = false;
template <class Field, HasFields Node>
inline constexpr bool kHidesField<Field, Node> = []<class... Fields>(TypeList<Fields...>) {
  return ((!std::same_as<Field, Fields> && IsOrHolds<Field, 5, Fields>()) || ...);
}(FieldTypesOf<Node>());
template <class Field, class... Kinds>
inline constexpr bool kHidesField<Field, std::variant<Kinds...>> = (kHidesField<Field, Kinds> ||
                                                                    ...);

// The node's field of this type, or null. It is const if the node is.
template <class Field, class Node>
auto* FindField([[maybe_unused]] Node& node) {
  using Found = std::conditional_t<std::is_const_v<Node>, const Field, Field>;
  Found* found = nullptr;
  if constexpr (kCountFields<Field, std::remove_const_t<Node>> == 0) {
    return found;
  } else if constexpr (kIsVariant<std::remove_const_t<Node>>) {
    return Visit([](auto& kind) -> Found* { return FindField<Field>(kind); }, node);
  } else {
    const auto look = [&found]<class Other>([[maybe_unused]] Other& field) {
      if constexpr (std::same_as<Other, Found>) found = &field;
    };
    WithFields(node, [&](auto&... field) { (look(field), ...); });
    return found;
  }
}

template <class Part, class Replica>
const typename Part::Protocol::Replica& StateOfMember(const Replica& replica) {
  const auto* member = FindField<typename Part::Member>(replica);
  STAMPEDE_CHECK(member != nullptr, "a member of a part stays one");
  return member->state;
}

// Whether the replica is nothing but a member of parts.
template <class Node>
bool IsOnlyMember([[maybe_unused]] const Node& node) {
  if constexpr (kIsVariant<Node>) {
    return Visit([](const auto& kind) { return IsOnlyMember(kind); }, node);
  } else if constexpr (kIsSteppedByPart<Node>) {
    return CountMembers(FieldTypesOf<Node>()) == Node::FieldNames().size();
  } else {
    return false;
  }
}

}  // namespace internal

}  // namespace stampede

#endif  // STAMPEDE_CORE_PARTS_PART_H_
