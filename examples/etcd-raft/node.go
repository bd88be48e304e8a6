// A key-value store on etcd's raft library, with the classic misuses of its Ready loop as planted
// defects. This file connects the library to Stampede; ready.go has the loop.
package main

import (
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand"
	"strings"
	"sync"
	"time"
	"unsafe"

	"go.etcd.io/etcd/raft"
	pb "go.etcd.io/etcd/raft/raftpb"
	"stampede"
)

const (
	tick          = 20 * time.Millisecond
	electionTicks = 5
)

// The library draws election timeouts from a private generator, which it seeds with the real time.
//
//go:linkname libraryRand go.etcd.io/etcd/raft.globalRand
var libraryRand unsafe.Pointer

type lockedRand struct {
	mutex sync.Mutex
	rand  *rand.Rand
}

// A read waits for its index, and then until that is applied.
type read struct {
	request stampede.Request
	context string
	index   uint64 // 0: not known yet
	ticks   int
}

type node struct {
	env     *stampede.Env
	raft    *raft.RawNode
	storage *raft.MemoryStorage
	members pb.ConfState
	applied uint64
	data    map[string]int64

	proposed map[int]int64 // by client: the request that this node must answer
	reads    []read
	contexts map[string]bool // of the reads that other nodes have forwarded
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// The library numbers nodes from 1.
func (n *node) OnStart(env *stampede.Env) {
	(*lockedRand)(libraryRand).rand = env.Rand()
	*n = node{env: env, storage: raft.NewMemoryStorage(), data: map[string]int64{},
		proposed: map[int]int64{}, contexts: map[string]bool{}}
	for id := 1; id <= env.Nodes; id++ {
		n.members.Voters = append(n.members.Voters, uint64(id))
	}
	n.recover()
	n.startRaft()
	env.SetTimer("tick", tick)
	env.ReportData(n.data)
	n.handleReady()
}

func (n *node) startRaft() {
	config := raft.Config{
		ID: uint64(n.env.ID + 1), Storage: n.storage, Applied: n.applied,
		ElectionTick: electionTicks, HeartbeatTick: 1, PreVote: true, CheckQuorum: true,
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256,
		// The network may copy a forwarded proposal, which would then be executed twice.
		DisableProposalForwarding: true,
		Logger:                    &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}
	if n.env.Verbose() {
		config.Logger = &raft.DefaultLogger{Logger: log.New(n, "", 0)}
	}
	if n.env.IsOn("small-batches") {
		config.MaxSizePerMsg, config.MaxInflightMsgs = 1, 2
	}
	var err error
	n.raft, err = raft.NewRawNode(&config)
	must(err)
}

// Write takes the library's log.
func (n *node) Write(line []byte) (int, error) {
	n.env.Logf("%s", strings.TrimSpace(string(line)))
	return len(line), nil
}

func (n *node) OnTimer(stampede.Timer) {
	n.env.SetTimer("tick", tick)
	n.raft.Tick()
	if *changesMembers {
		n.proposeChange()
	}
	waiting := n.reads[:0]
	for _, one := range n.reads {
		if one.ticks++; one.ticks > 4*electionTicks {
			continue // its client has given up
		}
		if one.index == 0 && n.env.IsPlanted("read-index-retried") {
			n.raft.ReadIndex([]byte(one.context))
		}
		waiting = append(waiting, one)
	}
	n.reads = waiting
	n.handleReady()
}

func (n *node) OnMessage(message stampede.Message) {
	var m pb.Message
	must(m.Unmarshal(message.Bytes))
	// The library must see the context of a read only once: README.md, "The stale read".
	if m.Type == pb.MsgReadIndex && !n.env.IsPlanted("read-index-retried") {
		context := string(m.Entries[0].Data)
		if n.contexts[context] {
			return
		}
		n.contexts[context] = true
	}
	if err := n.raft.Step(m); err != raft.ErrStepPeerNotFound { // the sender was removed
		must(err)
	}
	n.handleReady()
}

func (n *node) OnRequest(request stampede.Request) {
	status := n.raft.BasicStatus()
	reads := request.Type == "read"
	switch {
	case reads && status.RaftState == raft.StateLeader && n.env.IsPlanted("read-at-leader"):
		n.env.Reply(request, n.valueOf(request.Key))
	case reads && status.Lead != raft.None && !n.env.IsOn("reads-in-log"):
		context := fmt.Sprintf("c%d#%d at r%d", request.Client, request.ID, n.env.ID)
		n.reads = append(n.reads, read{request: request, context: context})
		n.raft.ReadIndex([]byte(context))
	case n.raft.Propose(encode(request)) == nil:
		n.proposed[request.Client] = request.ID
	default:
		n.env.ReplyError(request, stampede.TemporarilyUnavailable)
	}
	n.handleReady()
}

// describe is what reports show of a message.
func describe(m pb.Message) map[string]any {
	all := map[string]any{}
	for name, number := range map[string]uint64{"term": m.Term, "index": m.Index, "log_term": m.LogTerm,
		"commit": m.Commit, "entries": uint64(len(m.Entries)), "snapshot": m.Snapshot.Metadata.Index} {
		if number != 0 {
			all[name] = number
		}
	}
	if m.Reject {
		all["reject"] = true
	}
	if len(m.Context) > 0 {
		all["context"] = string(m.Context)
	}
	return all
}

func main() {
	flag.Parse()
	protocol := stampede.Protocol[*node]{
		New:  func() *node { return &node{} },
		Name: "etcd-raft",
		Messages: []string{"MsgPreVote", "MsgPreVoteResp", "MsgVote", "MsgVoteResp", "MsgApp", "MsgAppResp",
			"MsgHeartbeat", "MsgHeartbeatResp", "MsgSnap", "MsgReadIndex", "MsgReadIndexResp"},
		Timers: []string{"tick"},
		Marks:  []string{"a snapshot is installed", "a read waits for its index to be applied"},
		Knobs:  []string{"snapshots", "small-batches", "reads-in-log", "leader-sends-early"},
		Defects: []stampede.Defect{
			{Name: "send-before-persist", What: "every node sends a Ready's messages before it is durable"},
			{Name: "never-sync", What: "MustSync is ignored"},
			{Name: "sync-only-entries", What: "a new term or vote alone is not synced"},
			{Name: "vote-not-saved", What: "the vote is left out of the saved HardState"},
			{Name: "apply-before-persist", What: "committed entries are applied before the Ready is durable"},
			{Name: "read-at-leader", What: "a leader answers reads without ReadIndex"},
			{Name: "read-before-applied", What: "a read is answered before its index is applied"},
			{Name: "snapshot-not-saved", What: "a snapshot from the leader does not go to the disk"},
			{Name: "snapshot-not-reported", What: "ReportSnapshot is never called"},
			{Name: "snapshot-not-restored", What: "a snapshot from the leader does not replace the data"},
			{Name: "read-index-retried", What: "ReadIndex is retried with the same context, as etcd did"},
		},
		Workload: stampede.KV,
		Checks:   []stampede.Check{stampede.ElectionSafety, stampede.SameCommands, stampede.Convergence},
		// With pre-vote and check-quorum, followers keep a leader that others do not hear.
		Progress: stampede.LedMajority,
		Timeout:  2 * electionTicks * tick,
	}
	if *changesMembers {
		protocol.Marks = append(protocol.Marks, "the voters change")
		protocol.Checks = append(protocol.Checks, stampede.DurableTerm)
		protocol.Guarantees = []stampede.Guarantee{stampede.MonotonicTerms, stampede.StableVotes}
		protocol.Defects = append(protocol.Defects,
			stampede.Defect{Name: "removed-leader-stays", What: "a leader that has been removed keeps running"})
	}
	stampede.Serve(protocol)
}
