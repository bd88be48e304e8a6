// The messages of PBFT. Section numbers are those of Castro and Liskov, "Practical Byzantine Fault
// Tolerance" (OSDI 1999).
#ifndef STAMPEDE_EXAMPLES_PBFT_MESSAGES_H_
#define STAMPEDE_EXAMPLES_PBFT_MESSAGES_H_

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

#include "stampede/core/fingerprint.h"
#include "stampede/core/protocol.h"

namespace pbft {

using stampede::NodeId;
using View = std::uint64_t;
using Seq = std::uint64_t;
using Digest = std::uint32_t;

// Links are authenticated, so only what is passed on needs a signature. It is a hash of the signer
// and the content. Nothing here ever signs in another node's name, and that is all the
// cryptography.
template <class Signed>
Digest SignatureOf(const Signed& value) {
  return static_cast<Digest>(stampede::Fingerprint(value.Content()));
}
template <class Signed>
Signed Sign(Signed value) {
  value.signature = SignatureOf(value);
  return value;
}
template <class Signed>
bool IsSigned(const Signed& value) {
  return value.signature == SignatureOf(value);
}

// Adds to a replicated sum. Request() is the null request, which fills gaps.
struct Request {
  NodeId client;
  std::uint64_t number = 0;
  std::int64_t add = 0;
  Digest signature = 0;
  STAMPEDE_FIELDS(Request, client, number, add, signature)
  auto Content() const { return std::tuple(client, number, add); }
  Digest digest() const { return SignatureOf(*this); }
  std::string ToString() const {
    return number == 0
               ? "null"
               : client.ToString() + "#" + std::to_string(number) + " add " + std::to_string(add);
  }
};

struct Reply {
  std::uint64_t number = 0;
  std::int64_t sum = 0;
  STAMPEDE_FIELDS(Reply, number, sum)
};

// A replica accepts this request at this place. The primary's vote is its pre-prepare.
struct Prepare {
  NodeId by;
  View view = 0;
  Seq seq = 0;
  Digest digest = 0;
  Digest signature = 0;
  STAMPEDE_FIELDS(Prepare, by, view, seq, digest, signature)
  auto Content() const { return std::tuple(by, view, seq, digest); }
};

struct PrePrepare {
  Prepare vote;
  Request request;
  STAMPEDE_FIELDS(PrePrepare, vote, request)
};

struct Commit {
  View view = 0;
  Seq seq = 0;
  Digest digest = 0;
  STAMPEDE_FIELDS(Commit, view, seq, digest)
};

// Proves that a request was prepared: the votes of a quorum.
struct Certificate {
  View view = 0;
  Seq seq = 0;
  Request request;
  std::vector<Prepare> votes;
  STAMPEDE_FIELDS(Certificate, view, seq, request, votes)
};

struct ViewChange {
  NodeId by;
  View view = 0;
  std::vector<Certificate> prepared;
  Digest signature = 0;
  STAMPEDE_FIELDS(ViewChange, by, view, prepared, signature)
  auto Content() const { return std::tuple(by, view, stampede::Fingerprint(prepared)); }
};

struct NewView {
  View view = 0;
  std::vector<ViewChange> proof;
  std::vector<Request> requests;  // from sequence number 1 on
  STAMPEDE_FIELDS(NewView, view, proof, requests)
};

// The paper assumes retransmission. As in Castro's thesis (section 5.2), a replica says from time
// to time where it is, and the others send what it lacks.
struct Status {
  View view = 0;
  bool is_active = false;
  Seq executed = 0;
  STAMPEDE_FIELDS(Status, view, is_active, executed)
};

struct Executed {
  Seq after = 0;
  std::vector<Request> requests;
  STAMPEDE_FIELDS(Executed, after, requests)
};

}  // namespace pbft

#endif  // STAMPEDE_EXAMPLES_PBFT_MESSAGES_H_
