// The members of a protocol that embeds parts, as rows of the table of the contract
// (core/contract/table.h). T is that protocol, and P the list of its parts.
#ifndef STAMPEDE_CORE_PARTS_PART_MEMBERS_H_
#define STAMPEDE_CORE_PARTS_PART_MEMBERS_H_

#include <cstddef>
#include <string>
#include <variant>
#include <vector>

#include "stampede/core/parts/part.h"

namespace stampede::internal {

template <class Own, class... Parts>
struct PartsOf {
  using Answers = std::variant<typename Parts::Answer...>;
  using Members = std::variant<typename Parts::Member...>;
  template <class Row>
  static constexpr bool kConfigures =
      (kFits<Row, const ConfigOf<Own>&, void(const ReplicaGroup&, typename Parts::Config&)> || ...);
};

#define STAMPEDE_SCOPE

namespace part_rows {

STAMPEDE_BEGIN_TABLE();

// A group has answered what the node's Sessions asked. Required for a node with Sessions.
STAMPEDE_MEMBER(
    OnAnswer,
    "static void OnAnswer(const StepContext<P>&, Node&, const Part::Answer&, Effects<P>&)", "",
    kHandles<Row, T, HandlerKind::kOfPart, typename P::Answers>);
// The part's client has given up the operation. Required if it ever does.
STAMPEDE_MEMBER(
    OnGiveUp,
    "static void OnGiveUp(const StepContext<P>&, Node&, const Part::Answer&, Effects<P>&)", "",
    kHandles<Row, T, HandlerKind::kOfPart, typename P::Answers>);
// The node's member of the part has taken a step.
STAMPEDE_MEMBER(
    AfterPart,
    "static void AfterPart(const StepContext<P>&, Node&, const Part::Member&, Effects<P>&)", "",
    kHandles<Row, T, HandlerKind::kOfPart, typename P::Members>);

struct Table : STAMPEDE_ROWS_SO_FAR() {};

}  // namespace part_rows

namespace config_rows {

STAMPEDE_BEGIN_TABLE();

// A member of Config, not of the protocol. It changes the settings that one group of a part gets.
STAMPEDE_MEMBER(Configure, "void Configure(const ReplicaGroup&, Part::Config&) const", "",
                P::template kConfigures<Row>);

struct Table : STAMPEDE_ROWS_SO_FAR() {};

}  // namespace config_rows

#undef STAMPEDE_SCOPE

template <class Own, class... Parts>
constexpr bool CheckMembersForParts() {
  return CheckMembers<Own, PartsOf<Own, Parts...>>(part_rows::Table()) &&
         CheckMembers<ConfigOf<Own>, PartsOf<Own, Parts...>>(config_rows::Table());
}

// `Base`, the Composed, has most members. Only those of Own and of the derived struct are the
// user's.
template <class Base, class Own, class... Parts>
void ListMembersWithParts(std::vector<ListedClass>& classes) {
  const ListedClass base = ListMembers<Base>("", protocol_rows::Table());
  const ListedClass own = ListMembers<Own>("", protocol_rows::Table());
  for (std::size_t i = 0; i < own.members.size(); ++i) {
    bool& is_found = classes[0].members[i].is_found;
    is_found = own.members[i].is_found || (is_found && !base.members[i].is_found);
  }
  classes.push_back(ListMembers<Own>("handlers for parts", part_rows::Table()));
  (classes.push_back(ListMembers<typename Parts::Protocol>("part " + std::string(Parts::kName),
                                                           protocol_rows::Table())),
   ...);
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_PARTS_PART_MEMBERS_H_
