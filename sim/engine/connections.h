// The connections of an ordered network, each with its messages in flight in the order of sending.
#ifndef STAMPEDE_SIM_ENGINE_CONNECTIONS_H_
#define STAMPEDE_SIM_ENGINE_CONNECTIONS_H_

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "stampede/core/values/time.h"

namespace stampede {

class Connections {
 public:
  // One direction of a connection. Messages are identified by their slab indices.
  struct Link {
    std::vector<std::uint32_t> in_flight;  // oldest first; held messages come last
    Time last_arrival;                     // the latest scheduled arrival
    bool is_open = false;                  // it has carried a message

    std::size_t PlaceOf(std::uint32_t message) const {
      return static_cast<std::size_t>(std::find(in_flight.begin(), in_flight.end(), message) -
                                      in_flight.begin());
    }
  };

  void Start(std::size_t nodes) {
    links_.resize(nodes);
    for (std::vector<Link>& row : links_) row.clear();
  }

  // A row grows when it is needed: most of a thousand clients never send to each other.
  Link& operator()(std::size_t from, std::size_t to) {
    if (to >= links_[from].size()) links_[from].resize(to + 1);
    return links_[from][to];
  }
  const Link& operator()(std::size_t from, std::size_t to) const { return links_[from][to]; }
  bool Has(std::size_t from, std::size_t to) const { return to < links_[from].size(); }

 private:
  std::vector<std::vector<Link>> links_;  // by sender and receiver
};

}  // namespace stampede

#endif  // STAMPEDE_SIM_ENGINE_CONNECTIONS_H_
