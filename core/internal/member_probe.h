// Detects whether a class has a member of a given name: a type, a function with any signature or a
// constant. This distinguishes a member with the wrong signature from an omitted one.
#ifndef STAMPEDE_CORE_INTERNAL_MEMBER_PROBE_H_
#define STAMPEDE_CORE_INTERNAL_MEMBER_PROBE_H_

#include <type_traits>

// After STAMPEDE_MEMBER_PROBE(Vary), kNames_Vary<P> is true if P has a member Vary. It is always
// false for a final class.
//
// The probe inherits from P and from a class that has the name. If the name is ambiguous, P has it.
#define STAMPEDE_MEMBER_PROBE(Name)                            \
  struct Probe_##Name {                                        \
    int Name;                                                  \
  };                                                           \
  template <class P>                                           \
  struct Probed_##Name : P, Probe_##Name {};                   \
  template <class P>                                           \
  constexpr bool Names_##Name() {                              \
    if constexpr (!std::is_class_v<P> || std::is_final_v<P>) { \
      return false;                                            \
    } else {                                                   \
      return !requires {                                       \
        &Probed_##Name<P>::Name;                               \
      };                                                       \
    }                                                          \
  }                                                            \
  template <class P>                                           \
  inline constexpr bool kNames_##Name = Names_##Name<P>()

#endif  // STAMPEDE_CORE_INTERNAL_MEMBER_PROBE_H_
