// The interface, without templates, through which an exhaustive search uses one protocol.
//
//   chain_driver.h:   STAMPEDE_DECLARE_EXPLORER(Chain);   // this header; Chain may be incomplete
//   chain_driver.cc:  STAMPEDE_DEFINE_EXPLORER(Chain);    // explore/typed_explorer.h
//
// With these two lines, the program built from Main<Chain> supports `explore` for the protocol.
#ifndef STAMPEDE_EXPLORE_EXPLORER_H_
#define STAMPEDE_EXPLORE_EXPLORER_H_

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "stampede/sim/run_options.h"

namespace stampede {

namespace internal {
class Nodes;
}  // namespace internal

class Explorer {
 public:
  virtual ~Explorer() = default;
  virtual std::string_view protocol() const = 0;
  // The names of the invariants that the search was compiled with.
  virtual std::vector<std::string_view> invariants() const = 0;

  // The operations of each client, as JSON. For an empty string the protocol draws an operation.
  using Operations = std::vector<std::vector<std::string>>;

  // Creates the nodes of a world that has not started. `options` are run options of this protocol,
  // and `disabled` names the invariants to skip. An error explains why the world cannot be
  // searched.
  virtual absl::StatusOr<std::unique_ptr<internal::Nodes>> Open(
      const RunSettings& options, const std::vector<std::string>& disabled,
      const Operations& operations) const = 0;
};
using Explorers = std::vector<std::unique_ptr<Explorer>>;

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

#endif  // STAMPEDE_EXPLORE_EXPLORER_H_
