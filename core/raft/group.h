// The voters and learners of a Raft group (the thesis, chapter 4).
#ifndef STAMPEDE_CORE_RAFT_GROUP_H_
#define STAMPEDE_CORE_RAFT_GROUP_H_

#include <optional>
#include <string>
#include <string_view>

#include "stampede/core/fields.h"
#include "stampede/core/values/node_id.h"

namespace stampede::raft {

struct Group {
  ReplicaSet voters;
  ReplicaSet next;      // of a joint group: the voters that take over
  ReplicaSet learners;  // receive the log and do not vote
  STAMPEDE_FIELDS(Group, voters, next, learners)

  bool joint() const { return !next.empty(); }
  ReplicaSet all_voters() const { return voters | next; }
  ReplicaSet all() const { return voters | next | learners; }
  // Whether `some` holds a majority of the voters; in a joint group, of both sets (section 4.3).
  bool IsMajority(ReplicaSet some) const {
    return IsMajorityOf(voters, some) && (!joint() || IsMajorityOf(next, some));
  }
  std::string ToString() const;  // {r0 r1 r2} to {r0 r3}, learners {r4}

 private:
  static bool IsMajorityOf(ReplicaSet voters, ReplicaSet some) {
    return 2 * (voters & some).size() > voters.size();
  }
};

// The members that an operation asks for: "members r0 r1 r3".
std::optional<ReplicaSet> MembersIn(std::string_view operation);
// The leader that an operation asks for: "lead r1".
std::optional<NodeId> LeaderIn(std::string_view operation);

}  // namespace stampede::raft

#endif  // STAMPEDE_CORE_RAFT_GROUP_H_
