package main

import (
	"encoding/json"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"stampede"
)

// handleReady is the Ready loop: persist, send, apply, advance.
func (n *node) handleReady() {
	for n.raft.HasReady() {
		ready := n.raft.Ready()
		// A leader may write and send at once (Ongaro's thesis, 10.2.1). Nobody else may.
		leads := n.raft.BasicStatus().RaftState == raft.StateLeader
		sendsFirst := leads && n.env.IsOn("leader-sends-early") || n.env.IsPlanted("send-before-persist")
		appliesFirst := n.env.IsPlanted("apply-before-persist")
		if sendsFirst {
			n.send(ready.Messages)
		}
		if appliesFirst {
			n.apply(ready)
		}
		n.persist(ready)
		if !sendsFirst {
			n.send(ready.Messages)
		}
		if !appliesFirst {
			n.apply(ready)
		}
		n.raft.Advance(ready)
	}
	if first, _ := n.storage.FirstIndex(); n.env.IsOn("snapshots") && n.applied > first+3 {
		if _, err := n.storage.CreateSnapshot(n.applied, &n.members, encode(n.data)); err != raft.ErrSnapOutOfDate {
			must(err)
		}
		must(n.storage.Compact(n.applied - 1))
	}
	if *changesMembers {
		n.stepDownIfRemoved()
	}
	status := n.raft.BasicStatus()
	leads := status.RaftState == raft.StateLeader
	n.env.ReportRole(status.Term, leads, leads || status.RaftState == raft.StateFollower)
	last, _ := n.storage.LastIndex()
	n.env.ReportLog(last, n.applied)
	if *changesMembers {
		n.reportVoters()
		n.env.ReportVote(int(status.Vote) - 1)
	}
}

// A record is what one Ready puts on the disk. A crash keeps all of it or nothing.
type record struct {
	Snapshot *pb.Snapshot  `json:"snapshot,omitempty"`
	State    *pb.HardState `json:"state,omitempty"`
	Entries  []pb.Entry    `json:"entries,omitempty"`
}

func (n *node) persist(ready raft.Ready) {
	saved := record{Entries: ready.Entries}
	if !raft.IsEmptySnap(ready.Snapshot) {
		saved.Snapshot = &ready.Snapshot
	}
	if !raft.IsEmptyHardState(ready.HardState) {
		saved.State = &ready.HardState
	}
	n.store(saved)
	if n.env.IsPlanted("vote-not-saved") {
		ready.HardState.Vote = raft.None
	}
	if n.env.IsPlanted("snapshot-not-saved") {
		saved.Snapshot = nil
	}
	if saved.Snapshot != nil || saved.State != nil || len(saved.Entries) > 0 {
		n.env.Disk.Append(saved)
	}
	mustSync := ready.MustSync
	if n.env.IsPlanted("sync-only-entries") {
		mustSync = len(ready.Entries) > 0
	}
	if (mustSync || saved.Snapshot != nil) && !n.env.IsPlanted("never-sync") {
		n.env.Disk.Sync()
	}
}

func (n *node) store(saved record) {
	if saved.Snapshot != nil {
		must(n.storage.ApplySnapshot(*saved.Snapshot))
	}
	if saved.State != nil {
		must(n.storage.SetHardState(*saved.State))
	}
	must(n.storage.Append(saved.Entries))
}

// recover reads the disk. All nodes begin from the same snapshot, which names the members.
func (n *node) recover() {
	n.store(record{
		Snapshot: &pb.Snapshot{Data: encode(n.data),
			Metadata: pb.SnapshotMetadata{Index: 1, Term: 1, ConfState: n.members}},
		State: &pb.HardState{Term: 1, Commit: 1},
	})
	entries, _ := n.env.Disk.Entries()
	for _, entry := range entries {
		var saved record
		entry.Decode(&saved)
		n.store(saved)
	}
	snapshot, err := n.storage.Snapshot()
	must(err)
	n.restore(snapshot)
}

func (n *node) restore(snapshot pb.Snapshot) {
	n.applied, n.data = snapshot.Metadata.Index, map[string]int64{}
	n.members = snapshot.Metadata.ConfState
	stampede.JSON(snapshot.Data).Decode(&n.data)
}

func (n *node) send(messages []pb.Message) {
	for _, m := range messages {
		bytes, err := m.Marshal()
		must(err)
		n.env.SendBytes(int(m.To)-1, m.Type.String(), bytes, func() any { return describe(m) })
		// Until this call or an answer, the leader sends that follower no entries.
		if m.Type == pb.MsgSnap && !n.env.IsPlanted("snapshot-not-reported") {
			n.raft.ReportSnapshot(m.To, raft.SnapshotFinish)
		}
	}
}

func (n *node) apply(ready raft.Ready) {
	before := n.applied
	if !raft.IsEmptySnap(ready.Snapshot) {
		n.env.Mark("a snapshot is installed")
		if n.applied = ready.Snapshot.Metadata.Index; !n.env.IsPlanted("snapshot-not-restored") {
			n.restore(ready.Snapshot)
		}
	}
	for _, entry := range ready.CommittedEntries {
		n.applied = entry.Index
		if entry.Type == pb.EntryConfChange {
			n.env.Execute(entry.Index, entry.Data)
			n.applyChange(entry)
			continue
		}
		n.env.Execute(entry.Index, stampede.JSON(entry.Data))
		if len(entry.Data) > 0 { // a new leader appends an empty entry
			var request stampede.Request
			stampede.JSON(entry.Data).Decode(&request)
			n.execute(request)
		}
	}
	if n.applied != before {
		n.env.ReportData(n.data)
	}
	n.answerReads(ready.ReadStates)
}

func (n *node) execute(request stampede.Request) {
	var answer any
	old, exists := n.data[request.Key]
	swaps := request.Type == "cas" && exists && old == request.From
	switch {
	case request.Type == "read":
		answer = n.valueOf(request.Key)
	case request.Type == "write":
		n.data[request.Key] = request.Value
	case swaps:
		n.data[request.Key] = request.To
	}
	switch {
	case n.proposed[request.Client] != request.ID:
	case request.Type == "cas" && !swaps:
		n.env.ReplyError(request, stampede.PreconditionFailed)
	default:
		n.env.Reply(request, answer)
	}
}

func (n *node) answerReads(states []raft.ReadState) {
	waiting := n.reads[:0]
	for _, one := range n.reads {
		for _, state := range states {
			if one.index == 0 && string(state.RequestCtx) == one.context {
				if one.index = state.Index; one.index > n.applied {
					n.env.Mark("a read waits for its index to be applied")
				}
			}
		}
		if one.index != 0 && (one.index <= n.applied || n.env.IsPlanted("read-before-applied")) {
			n.env.Reply(one.request, n.valueOf(one.request.Key))
		} else {
			waiting = append(waiting, one)
		}
	}
	n.reads = waiting
}

// valueOf returns nil for a key that was never written.
func (n *node) valueOf(key string) any {
	if value, exists := n.data[key]; exists {
		return value
	}
	return nil
}

func encode(value any) []byte {
	text, err := json.Marshal(value)
	must(err)
	return text
}
