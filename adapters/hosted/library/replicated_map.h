// The state that a library replicates in hunts: the map of the workload `kv`. Commands and
// snapshots are text, so that findings can show them and any library can carry them.
#ifndef STAMPEDE_HOSTED_LIBRARY_REPLICATED_MAP_H_
#define STAMPEDE_HOSTED_LIBRARY_REPLICATED_MAP_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "stampede/core/shared_map.h"
#include "stampede/harness/operation.h"
#include "stampede/hosted/env.h"

namespace stampede::hosted::internal {

class ReplicatedMap {
 public:
  struct Executed {
    Request request;
    // None if the client has had this or a later request executed. A library may commit a
    // forwarded command twice.
    std::optional<harness::Result> result;
  };

  // "c0#4 cas 3 7 k1"
  static std::string CommandOf(const Request& request, const harness::Operation& operation);
  // Returns nothing if CommandOf() has not made the command.
  std::optional<Executed> Execute(std::string_view command);
  // Executes a read outside the log. Returns nothing for any other command.
  std::optional<Executed> Read(std::string_view command) const;

  std::string Save(std::uint64_t index) const;
  // Returns the index, or nothing if Save() has not made the snapshot.
  std::optional<std::uint64_t> Load(std::string_view snapshot);

  const SharedMap<std::string, std::int64_t>& rows() const { return rows_; }

 private:
  SharedMap<std::string, std::int64_t> rows_;
  std::map<std::uint16_t, std::uint64_t> latest_;  // by client: the number of its request
};

}  // namespace stampede::hosted::internal

#endif  // STAMPEDE_HOSTED_LIBRARY_REPLICATED_MAP_H_
