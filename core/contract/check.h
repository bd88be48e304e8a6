// Checks a protocol against the table of the contract, and against the rules between its members.
#ifndef STAMPEDE_CORE_CONTRACT_CHECK_H_
#define STAMPEDE_CORE_CONTRACT_CHECK_H_

#include <tuple>
#include <type_traits>
#include <variant>

#include "stampede/core/contract/adapter_traits.h"
#include "stampede/core/contract/handler_check.h"
#include "stampede/core/contract/protocol_members.h"
#include "stampede/core/contract/table.h"
#include "stampede/core/values/field_type.h"

namespace stampede::internal {

// All types of P that carry data.
template <class P>
using DataOf = std::tuple<typename P::Message, typename P::Replica, ClientOf<P>, ConfigOf<P>,
                          DurableOf<P>, OperationOf<P>, ResultOf<P>,
                          std::conditional_t<kHasTimerValues<P>, TimerOf<P>, bool>>;

template <class Bad>
constexpr bool CheckListed() {
  if constexpr (Bad::kFault == FieldFault::kUnlisted)
    return ListsAllMembers<typename Bad::Field>::kValue;
  return true;
}

// The compiler's message shows `Bad`, which names the struct and the type of its field.
template <class Bad>
constexpr bool CheckFields() {
  using enum FieldFault;
  static_assert(Bad::kFault != kPointer,
                "a field must not be a pointer, a copy or a file has nothing to point at: hold "
                "the value (core/fields.h)");
  static_assert(Bad::kFault != kView,
                "a field must not be a view, a copy or a file has nothing to look at: hold the "
                "value (core/fields.h)");
  static_assert(Bad::kFault != kFloating,
                "a field must not be a long double, whose width differs from machine to "
                "machine: use double (core/fields.h)");
  static_assert(Bad::kFault != kUnordered,
                "a field must not be unordered, its order differs from process to process: use "
                "std::map or absl::btree_map (core/fields.h)");
  static_assert(Bad::kFault != kNamelessEnum,
                "an enum that is a field needs EnumNames beside it (core/enum_names.h)");
  static_assert(Bad::kFault != kNoFieldList,
                "a struct that is a field, message or state needs STAMPEDE_FIELDS (core/fields.h)");
  return CheckListed<Bad>() && Bad::kFault == kNone;
}

template <class T>
inline constexpr bool kAllHaveFields = false;
template <class... Ts>
inline constexpr bool kAllHaveFields<std::variant<Ts...>> = (HasFields<Ts> && ...);

// If `kCondition` holds, a compile error for each of these members that T lacks.
template <bool kCondition, class T, class P, class... Needed>
constexpr bool RequireIf() {
  if constexpr (kCondition) return (Require<Needed, T, P>() && ...);
  return true;
}

template <class P>
constexpr bool HasNeededMembers() {
  using namespace protocol_rows;  // NOLINT(google-build-using-namespace)
  bool is_right = RequireIf<has::Client<P>, P, P, OperationRow, ResultRow>() &&
                  RequireIf<has::Status<P>, P, P, StatusOfRow>() &&
                  RequireIf<has::ObservableState<P>, P, P, ObserveRow>() &&
                  RequireIf<has::GivenDisk<P>, P, P, MakeDisksRow>() &&
                  RequireIf<has::BoundsOfLeaders<P>, P, P, SummarizeRow>() &&
                  RequireIf < !kHasParts<P> && (has::GroupBudget<P> || has::GroupCanProgress<P>),
       P, P, kLayoutRow > ();
  if constexpr (has::LoggedOperation<P>) {
    namespace log = log_rows;
    is_right = is_right && CheckMembers<P, P>(log_rows::Table()) &&
               RequireIf<true, P, P, log::RequestIdRow, log::ChainAtRow, log::FirstHeldRow,
                         StateDigestRow, log::OperationAtRow, log::RequestAtRow>() &&
               RequireIf<has::Client<P>, P, P, log::RequestOfRow, ReadsOnlyRow>();
  }
  if constexpr (has::Aim<P>) {
    is_right = is_right && CheckMembers<typename P::Aim, P>(aim_rows::Table()) &&
               RequireIf<true, typename P::Aim, P, aim_rows::StartRow, aim_rows::PointRow,
                         aim_rows::LearnRow>();
  }
  return is_right;
}

template <class P>
constexpr bool KeepsRules() {
  static_assert(!std::is_final_v<P>,
                "a protocol must not be final: its members are checked by deriving from it");
  static_assert(
      kAllHaveFields<typename P::Message>,
      "each alternative of Message must be a struct with STAMPEDE_FIELDS (core/fields.h)");
  static_assert(declared::kMostOutstanding<P> >= 1 && declared::kMostOutstanding<P> <= 64,
                "kMostOutstanding must be from 1 to 64");
  static_assert(
      !kHasLayout<P> || AreValidRoles(RolesOf<P>()),
      "kLayout has 1 to 16 groups with at most 64 replicas in all, sizes from 1 on, and "
      "names in lower case that are no node or word of a condition (core/groups/layout.h)");
  static_assert(!has::BoundsOfLeaders<P> || !kHasLayout<P>,
                "BoundsOfLeaders needs a protocol without kLayout");
  static_assert(
      kHasParts<P> || !(has::Defect<P> || has::Defects<P>) ||
          requires { requires NamedEnum<DefectEnumOf<ConfigOf<P>>>; },
      "a protocol with planted defects needs a field `defect` of Config, an enum with EnumNames");
  static_assert(kHearsOfBreaks<typename P::Message> ||
                    kTakesMessage<P, typename P::Replica, MissingType> ||
                    !kTakesMessage<P, typename P::Replica, ConnectionBroke>,
                "the handler of ConnectionBroke is never called: add that type to Message");
  return kAllHaveFields<typename P::Message>;
}

template <class P, bool kNever = false>
constexpr bool HandlesAllInputs() {
  using Client = ClientOf<P>;
  if constexpr (!kTakesSteps<P, typename P::Replica>) {
    static_assert(kNever,
                  "a protocol needs static void Step(const Context<P>&, Replica&, const Input<P>&, "
                  "Effects<P>&), or handlers such as OnMessage (docs/contract.md)");
  } else if constexpr (has::Client<P> && !StepsNode<P, Client> && !HandlesInvoke<P, Client>) {
    static_assert(kNever,
                  "a Client needs static void Step(const Context<P>&, Client&, const Input<P>&, "
                  "Effects<P>&), or static void OnInvoke(const StepContext<P>&, Client&, const "
                  "Invoke<P>&, Effects<P>&)");
  } else if constexpr (!kTimersAreTaken<P, TimerOf<P>>) {
    static_assert(kNever,
                  "no OnTimer handler: a Timer needs static void OnTimer(const StepContext<P>&, "
                  "Replica&, Timer, Effects<P>&)");
  } else {
    return kAllAreTaken<P, typename P::Message>;
  }
  return false;
}

// Each stage runs only if those before it have passed, so that one mistake gives one error.
template <class P>
constexpr bool MeetsContract() {
  // NOLINTBEGIN(bugprone-branch-clone)
  if constexpr (!RequireIf<true, P, P, protocol_rows::MessageRow, protocol_rows::ReplicaRow>()) {
    return false;
  } else if constexpr (!kAdapterOf<P>.meets_contract) {
    return false;
  } else if constexpr (!CheckMembers<P, P>(protocol_rows::Table())) {
    return false;
  } else if constexpr (!HasNeededMembers<P>()) {
    return false;
  } else if constexpr (!CheckFields<BadFieldOf<DataOf<P>>>()) {
    return false;
  } else if constexpr (!KeepsRules<P>()) {
    return false;
  } else {
    return HandlesAllInputs<P>();
  }
  // NOLINTEND(bugprone-branch-clone)
}

}  // namespace stampede::internal

#endif  // STAMPEDE_CORE_CONTRACT_CHECK_H_
