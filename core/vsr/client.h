// The client's side of the protocol (the paper, section 4.1, steps 1 and 7; sections 4.5 and 7.4).
#ifndef STAMPEDE_CORE_VSR_CLIENT_H_
#define STAMPEDE_CORE_VSR_CLIENT_H_

#include <cstdint>

#include "stampede/core/fields.h"
#include "stampede/core/values/payload.h"
#include "stampede/core/vsr/group.h"
#include "stampede/core/vsr/types.h"

namespace stampede::vsr {

// A client has at most one operation outstanding.
struct Client {
  ClientId id;  // of this incarnation
  Epoch epoch;  // the latest epoch that the client knows of, and its members
  Members members;
  View view;                    // the latest view of that epoch named in a reply
  OpNumber session;             // the latest session; 0: none yet, or none needed
  bool registered = false;      // whether it has a session and has not heard that it is gone
  RequestNumber request;        // of the latest operation
  bool waiting = false;         // whether the answer to that operation is outstanding
  Payload operation;            // the operation itself
  std::uint16_t retries = 0;    // how often the client has sent it again; the wait doubles
  std::uint16_t evictions = 0;  // since the latest answer
  STAMPEDE_FIELDS(Client, id, epoch, members, view, session, registered, request, waiting,
                  operation, retries, evictions)
};

}  // namespace stampede::vsr

#endif  // STAMPEDE_CORE_VSR_CLIENT_H_
