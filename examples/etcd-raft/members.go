package main

import (
	"flag"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
)

var changesMembers = flag.Bool("change-members", false, "let leaders add and remove voters")

// proposeChange lets a leader add or remove another node now and then. It stops when the log has
// grown, so that a run comes to rest.
func (n *node) proposeChange() {
	const lastIndex = 24
	last, _ := n.storage.LastIndex()
	if n.raft.BasicStatus().RaftState != raft.StateLeader || last > lastIndex || last > n.applied ||
		len(n.env.Peers) == 0 || n.env.Rand().Intn(3) != 0 {
		return
	}
	change := pb.ConfChange{Type: pb.ConfChangeRemoveNode, NodeID: uint64(n.env.Peers[n.env.Rand().Intn(len(n.env.Peers))] + 1)}
	if left := len(changed(n.members.Voters, change)); left == len(n.members.Voters) {
		change.Type = pb.ConfChangeAddNode
	} else if left < 2 {
		return
	}
	must(n.raft.ProposeConfChange(change))
}

func changeIn(entry pb.Entry) (change pb.ConfChange) {
	must(change.Unmarshal(entry.Data))
	return change
}

func changed(voters []uint64, change pb.ConfChange) (after []uint64) {
	for _, id := range voters {
		if id != change.NodeID {
			after = append(after, id)
		}
	}
	if change.Type == pb.ConfChangeAddNode {
		after = append(after, change.NodeID)
	}
	return after
}

// applyChange also takes a snapshot, because a new voter rejects one that does not name it.
func (n *node) applyChange(entry pb.Entry) {
	n.members = *n.raft.ApplyConfChange(changeIn(entry))
	n.env.Mark("the voters change")
	_, err := n.storage.CreateSnapshot(entry.Index, &n.members, encode(n.data))
	must(err)
}

// A new leader may commit its own removal, which its predecessor proposed. The library then keeps
// sending heartbeats but drops all proposals, so the application must stop it.
func (n *node) stepDownIfRemoved() {
	isVoter := false
	for _, id := range nodesOf(n.members.Voters) {
		isVoter = isVoter || id == n.env.ID
	}
	if !isVoter && n.raft.BasicStatus().RaftState == raft.StateLeader && !n.env.IsPlanted("removed-leader-stays") {
		n.startRaft()
	}
}

// reportVoters is all that Stampede needs to know when it may demand progress.
func (n *node) reportVoters() {
	pending := n.members.Voters
	last, _ := n.storage.LastIndex()
	entries, _ := n.storage.Entries(n.applied+1, last+1, 1<<30)
	for _, entry := range entries {
		if entry.Type == pb.EntryConfChange {
			pending = changed(pending, changeIn(entry))
		}
	}
	n.env.ReportVoters(nodesOf(n.members.Voters), nodesOf(pending))
}

func nodesOf(ids []uint64) (nodes []int) {
	for _, id := range ids {
		nodes = append(nodes, int(id)-1)
	}
	return nodes
}
