// Declares the Explorer of a protocol type, without what explorer.h includes.
#ifndef STAMPEDE_EXPLORE_NEW_EXPLORER_H_
#define STAMPEDE_EXPLORE_NEW_EXPLORER_H_

#include <memory>

namespace stampede {

class Explorer;

// Defined in typed_explorer.h, or instantiated in one of P's own source files.
template <class P>
std::unique_ptr<Explorer> NewExplorer();

// Whether STAMPEDE_DECLARE_EXPLORER(P) was seen.
template <class P>
inline constexpr bool kHasExplorer = false;

}  // namespace stampede

// Declares that another file has STAMPEDE_DEFINE_EXPLORER(P). Use at global scope.
#define STAMPEDE_DECLARE_EXPLORER(P)                      \
  template <>                                             \
  inline constexpr bool stampede::kHasExplorer<P> = true; \
  extern template std::unique_ptr<stampede::Explorer> stampede::NewExplorer<P>()

#endif  // STAMPEDE_EXPLORE_NEW_EXPLORER_H_
