#include "searches.h"

#include "protocols.h"
#include "stampede/explore/typed_explorer.h"
#include "stampede/replay/driver/typed_protocol_driver.h"

namespace stampede::bench {

ExploreReport ExploreCommit(const ExploreOptions& options) {
  return Explore(*NewProtocolDriver<Commit>(), *NewExplorer<Commit>(), options).value();
}

ExploreReport ExplorePaxos(const ExploreOptions& options) {
  return Explore(*NewProtocolDriver<Paxos>(), *NewExplorer<Paxos>(), options).value();
}

}  // namespace stampede::bench
