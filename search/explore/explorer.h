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
#include "stampede/explore/new_explorer.h"  // IWYU pragma: export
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

}  // namespace stampede

#endif  // STAMPEDE_EXPLORE_EXPLORER_H_
