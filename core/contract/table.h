// The table of the contract has a row for each member that Stampede looks for in a user's class:
// its name, signature and default. This header turns a row into
//
//   has::Timeout<P>         whether P has the member, with that signature
//   declared::kNetwork<P>   for a constant: its value, or the default
//   a compile error, in CheckMembers(), if P has the name with another signature
//   a line of `hunt --dry-run`, in ListMembers()
//
// tools/contract.py reads the rows and their comments, for docs/contract.md and for a test of each.
// The rows of one kind of class are in one namespace, in a header whose name ends in _members.h.
#ifndef STAMPEDE_CORE_CONTRACT_TABLE_H_
#define STAMPEDE_CORE_CONTRACT_TABLE_H_

#include <algorithm>
#include <concepts>
#include <cstddef>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

namespace stampede::internal {

// --- Calls ---

// Calls the member of a row: with an object if `Object` is a reference, and else statically.
template <class Row, class Object>
struct MemberCall {
  template <class... Args>
  static auto With(Args&&... args)
      -> decltype(Row::template CallStatic<Object>(std::forward<Args>(args)...));
};
template <class Row, class Object>
struct MemberCall<Row, Object&> {
  template <class... Args>
  static auto With(Args&&... args)
      -> decltype(Row::template CallMethod<Object>(std::forward<Args>(args)...));
};
template <class Call, class... Args>
using ResultOfCall = decltype(Call::With(std::declval<Args>()...));
template <class Call, class... Args>
concept Takes = requires {
  typename ResultOfCall<Call, Args...>;
};

// An argument for any parameter.
struct AnyArgument {
  template <class T>
  operator T&() const;  // NOLINT(google-explicit-constructor)
};
// An argument for a reference to T. For a parameter of type T its conversions are ambiguous.
template <class T>
struct OnlyReference {
  operator T&() const;  // NOLINT(google-explicit-constructor)
  operator T() const;   // NOLINT(google-explicit-constructor)
};
template <class T, class Old, class New>
using Swapped = std::conditional_t<std::is_same_v<T, Old>, New, T>;

// Whether the function gets a copy of an argument that it is meant to change.
template <class Call, class Arg, class... Args>
concept TakesCopyOf =
    !std::is_const_v<std::remove_reference_t<Arg>> &&
    Takes<Call, Swapped<Args, Arg, std::remove_reference_t<Arg>>...> &&
    !Takes<Call, Swapped<Args, Arg, OnlyReference<std::remove_reference_t<Arg>>>...>;

template <class Call, class Result, class... Args>
constexpr bool Returns() {
  if constexpr (Takes<Call, Args...>) {
    using Actual = ResultOfCall<Call, Args...>;
    constexpr bool kDangles =
        std::is_same_v<Result, std::string_view> && std::is_same_v<Actual, std::string>;
    // It returns the new value of what it should change, and nobody would look at that.
    constexpr bool kIsDiscarded =
        std::is_void_v<Result> && (std::is_same_v<Actual, std::remove_reference_t<Args>> || ...);
    return (std::is_void_v<Result> || std::is_convertible_v<Actual, Result>)&&!kDangles &&
           !kIsDiscarded && !(TakesCopyOf<Call, Args, Args...> || ...);
  } else {
    return false;
  }
}

// Whether the member can stand for a function of this signature. `const Param&` is the type of the
// argument: a reference keeps its own constness.
template <class Row, class Object, class Signature>
inline constexpr bool kFits = false;
template <class Row, class Object, class Result, class... Params>
inline constexpr bool kFits<Row, Object, Result(Params...)> =
    !Row::template kIsPublicType<std::remove_cvref_t<Object>> &&
    Returns<MemberCall<Row, Object>, Result, const Params&...>();
template <class Row, class Object, class Result, class... Params>
inline constexpr bool kFits<Row, Object&, Result(Params...) const> =
    kFits<Row, const Object&, Result(Params...)>;

// --- Names ---

// A name is ambiguous in this class if T has it, whatever its signature and access.
template <class T, class Probe>
struct Probed : T, Probe {};

template <class Call, class... Args>
constexpr bool TakesAnything() {
  if constexpr (sizeof...(Args) <= 6)
    return Takes<Call, Args...> || TakesAnything<Call, Args..., AnyArgument&>();
  return false;
}

// A type never counts as a function or constant of its name, nor the reverse. So a message can be
// called End.
template <class Row, class T>
constexpr bool HasName() {
  if constexpr (std::is_final_v<T>) {
    // Nothing derives from it, so its private members stay unseen.
    if constexpr (Row::kIsType || Row::template kIsPublicType<T>) {
      return Row::kIsType && Row::template kIsPublicType<T>;
    } else {
      return Row::template kIsUnambiguous<T> || TakesAnything<MemberCall<Row, T&>>();
    }
  } else if constexpr (Row::template kIsUnambiguous<Probed<T, typename Row::Value>>) {
    return false;
  } else {
    return Row::kIsType != Row::template kIsUnambiguousType<Probed<T, typename Row::Type>>;
  }
}

// A type only has to exist: its condition may need the class to be complete.
template <class Row, class T, class P>
constexpr bool Has() {
  if constexpr (Row::kIsType) {
    return Row::template kIsPublicType<T>;
  } else {
    return Row::template In<T, P>::kValue;
  }
}

// --- Tables ---

// Each row declares an overload of RowsSoFar with a higher rank, which returns a longer list.
template <std::size_t kRank>
struct Rank : Rank<kRank - 1> {};
template <>
struct Rank<0> {};
template <class... All>
struct Rows {
  template <class Row>
  using With = Rows<All..., Row>;
  using NextRank = Rank<sizeof...(All) + 1>;
};
using TopRank = Rank<80>;

// A compile error unless T has the member. P is the protocol that T is, or belongs to.
template <class Row, class T, class P = T>
constexpr bool Require() {
  constexpr bool kHas = Row::template In<T, P>::kValue;
  return sizeof(typename Row::template Expected<T, kHas>) > 0 && kHas;
}

template <class Row, class T, class P>
constexpr bool IsMistyped() {
  if constexpr (HasName<Row, T>()) return !Row::template In<T, P>::kValue;
  return false;
}
// Its result points to the first such row, or is void* if there is none.
template <class T, class P, class... All>
auto* FirstMistyped(Rows<All...>) {
  constexpr bool kIsMistyped[] = {IsMistyped<All, T, P>()..., true};
  constexpr auto kPlace =
      std::find(std::begin(kIsMistyped), std::end(kIsMistyped), true) - std::begin(kIsMistyped);
  return static_cast<std::tuple_element_t<kPlace, std::tuple<All..., void>>*>(nullptr);
}
// A compile error if a member of T has the name of a row, but does not fit it. The error arises
// here, and not in the search, so that the compiler prints few lines before it.
template <class T, class P, class Table>
constexpr bool CheckMembers(Table table) {
  using Row = std::remove_pointer_t<decltype(FirstMistyped<T, P>(table))>;
  if constexpr (!std::is_void_v<Row>)
    static_cast<void>(typename Row::template Expected<T, false>());
  return std::is_void_v<Row>;
}

struct ListedMember {
  std::string_view name;
  std::string_view otherwise;  // the default; empty if there is nothing to say of it
  bool is_found = false;
};
struct ListedClass {
  std::string title;
  std::vector<ListedMember> members;
};
template <class T, class... All>
ListedClass ListMembers(std::string_view title, Rows<All...>) {
  static constexpr ListedMember kMembers[] = {{All::kName, All::kOtherwise, HasName<All, T>()}...};
  return {std::string(title), {std::begin(kMembers), std::end(kMembers)}};
}

}  // namespace stampede::internal

// NOLINTBEGIN(bugprone-macro-parentheses): the arguments are names and types

#define STAMPEDE_BEGIN_TABLE() ::stampede::internal::Rows<> RowsSoFar(::stampede::internal::Rank<0>)
#define STAMPEDE_ROWS_SO_FAR() decltype(RowsSoFar(::stampede::internal::TopRank()))
// Adds a row that is defined already, such as one of another table.
#define STAMPEDE_ADD_ROW(Row) \
  STAMPEDE_ROWS_SO_FAR()::With<Row> RowsSoFar(STAMPEDE_ROWS_SO_FAR()::NextRank)

// The condition `...` sees the class as T, its protocol as P, the row as Row, and the aliases of
// `scope`. Each table defines STAMPEDE_SCOPE, so that signatures read as users write them.
#define STAMPEDE_ROW(Name, is_type, signature, otherwise, scope, ...)                          \
  struct Name##Row {                                                                           \
    using Row = Name##Row;                                                                     \
    static constexpr std::string_view kName = #Name;                                           \
    static constexpr std::string_view kOtherwise = otherwise;                                  \
    static constexpr bool kIsType = is_type;                                                   \
    struct Value {                                                                             \
      int Name;                                                                                \
    };                                                                                         \
    struct Type {                                                                              \
      struct Name {                                                                            \
        using Tag = void;                                                                      \
      };                                                                                       \
    };                                                                                         \
    template <class T>                                                                         \
    static constexpr bool kIsUnambiguous = requires {                                          \
      &T::Name;                                                                                \
    };                                                                                         \
    /* The lookup of a name before :: ignores all but types. */                                \
    template <class T>                                                                         \
    static constexpr bool kIsUnambiguousType = requires {                                      \
      typename T::Name::Tag;                                                                   \
    };                                                                                         \
    template <class T>                                                                         \
    static constexpr bool kIsPublicType = requires {                                           \
      typename T::Name;                                                                        \
    };                                                                                         \
    template <class T, class... Args>                                                          \
    static auto CallStatic(Args&&... args) -> decltype(T::Name(static_cast<Args&&>(args)...)); \
    template <class T, class... Args>                                                          \
    static auto CallMethod(Args&&... args)                                                     \
        -> decltype(std::declval<T&>().Name(static_cast<Args&&>(args)...));                    \
    template <class T, class P>                                                                \
    struct In {                                                                                \
      scope static constexpr bool kValue = __VA_ARGS__;                                        \
    };                                                                                         \
    template <class T, bool kIsRight>                                                          \
    struct Expected {                                                                          \
      static_assert(kIsRight, #Name " must be this public member: " signature);                \
    };                                                                                         \
  };                                                                                           \
  namespace has {                                                                              \
  template <class T, class P = T>                                                              \
  inline constexpr bool Name = ::stampede::internal::Has<Name##Row, T, P>();                   \
  }                                                                                            \
  STAMPEDE_ADD_ROW(Name##Row)

#define STAMPEDE_FUNCTION(Result, Name, parameters, otherwise)                                  \
  STAMPEDE_ROW(Name, false, "static " #Result " " #Name #parameters, otherwise, STAMPEDE_SCOPE, \
               ::stampede::internal::kFits<Row, T, Result parameters>)
#define STAMPEDE_METHOD(Result, Name, parameters, otherwise)                          \
  STAMPEDE_ROW(Name, false, #Result " " #Name #parameters, otherwise, STAMPEDE_SCOPE, \
               ::stampede::internal::kFits<Row, T&, Result parameters>)
// Braces reject what only happens to convert, such as a function to bool.
#define STAMPEDE_CONSTANT(Kind, Name, otherwise)                                 \
  STAMPEDE_ROW(                                                                  \
      Name, false, "static constexpr " #Kind " " #Name, #otherwise, , requires { \
        requires std::is_convertible_v<decltype(*&T::Name), Kind>;               \
        typename std::bool_constant<(static_cast<void>(Kind{T::Name}), true)>;   \
      });                                                                        \
  namespace declared {                                                           \
  template <class T>                                                             \
  inline constexpr Kind Name = [] {                                              \
    if constexpr (has::Name<T>) {                                                \
      return Kind{T::Name};                                                      \
    } else {                                                                     \
      return Kind{otherwise};                                                    \
    }                                                                            \
  }();                                                                           \
  }                                                                              \
  static_assert(true)
// A function or constant that fits if the condition `...` holds.
#define STAMPEDE_MEMBER(Name, signature, otherwise, ...) \
  STAMPEDE_ROW(Name, false, signature, otherwise, STAMPEDE_SCOPE, __VA_ARGS__)
// A type that fits if the requirement `...` holds.
#define STAMPEDE_TYPE(Name, signature, otherwise, ...) \
  STAMPEDE_ROW(                                        \
      Name, true, signature, otherwise, , requires {   \
        typename T::Name;                              \
        requires(__VA_ARGS__);                         \
      })

// NOLINTEND(bugprone-macro-parentheses)

#endif  // STAMPEDE_CORE_CONTRACT_TABLE_H_
