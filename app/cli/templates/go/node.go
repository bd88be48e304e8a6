// A key-value store. Node 0 is the primary: it orders all operations in a log, which the others copy.
package main

import (
	"fmt"
	"time"

	"stampede.invalid/stampede"
)

const primary = 0

type node struct {
	env  *stampede.Env
	log  []stampede.Request
	data map[string]int64
}

// batch is the body of both message types.
type batch struct {
	Have    int                `json:"have"`
	Entries []stampede.Request `json:"entries,omitempty"`
}

func (n *node) OnStart(env *stampede.Env) {
	n.env, n.data = env, map[string]int64{}
	entries, _ := env.Disk.Entries()
	for _, entry := range entries {
		var request stampede.Request
		entry.Decode(&request)
		n.execute(request)
	}
	n.report()
	if env.ID != primary {
		env.SetTimer("fetch", 50*time.Millisecond)
	}
}

func (n *node) OnRequest(request stampede.Request) {
	if n.env.ID != primary {
		n.env.ReplyError(request, stampede.TemporarilyUnavailable) // the client tries the next node
		return
	}
	n.env.Disk.Append(request)
	// Messages and replies sent after a sync are held back until the sync completes.
	if n.env.IsPlanted("planted-defect") {
		defer n.env.Disk.Sync()
	} else {
		n.env.Disk.Sync()
	}
	old, exists := n.data[request.Key]
	n.execute(request)
	n.report()
	switch {
	case request.Type != "write" && !exists:
		n.env.ReplyError(request, stampede.KeyDoesNotExist)
	case request.Type == "read":
		n.env.Reply(request, old)
	case request.Type == "cas" && old != request.From:
		n.env.ReplyError(request, stampede.PreconditionFailed)
	default:
		n.env.Reply(request, nil)
	}
}

func (n *node) OnTimer(stampede.Timer) {
	n.env.Send(primary, "Fetch", batch{Have: len(n.log)})
	n.env.SetTimer("fetch", 50*time.Millisecond)
}

func (n *node) OnMessage(message stampede.Message) {
	var body batch
	message.Body.Decode(&body)
	if message.Type == "Fetch" && body.Have < len(n.log) {
		n.env.Send(message.From, "Entries", batch{body.Have, n.log[body.Have:]})
	} else if message.Type == "Entries" && body.Have == len(n.log) {
		for _, request := range body.Entries {
			n.env.Disk.Append(request) // no sync: it can be fetched again
			n.execute(request)
		}
		n.report()
		n.env.Mark("a backup catches up")
	}
}

func (n *node) execute(request stampede.Request) {
	n.log = append(n.log, request)
	n.env.Execute(uint64(len(n.log)), request)
	if old, exists := n.data[request.Key]; request.Type == "write" {
		n.data[request.Key] = request.Value
	} else if request.Type == "cas" && exists && old == request.From {
		n.data[request.Key] = request.To
	}
}

func (n *node) report() {
	n.env.ReportLog(uint64(len(n.log)), uint64(len(n.log)))
	n.env.ReportData(n.data)
}

// A node that is down is nil. A node that is waiting for a sync is included, and is ahead of its disk.
func primaryIsAhead(nodes []*node) error {
	for id, n := range nodes {
		if n != nil && nodes[primary] != nil && len(n.log) > len(nodes[primary].log) {
			return fmt.Errorf("r%d is ahead of the primary", id)
		}
	}
	return nil
}

func main() {
	stampede.Serve(stampede.Protocol[*node]{
		New:      func() *node { return &node{} },
		Name:     "protocol_name",
		Messages: []string{"Fetch", "Entries"},
		Timers:   []string{"fetch"},
		Marks:    []string{"a backup catches up"},
		Defects: []stampede.Defect{
			{Name: "planted-defect", What: "the primary answers before the operation is durable"},
		},
		Workload:      stampede.KV,
		RepeatsValues: true,
		Checks:        []stampede.Check{stampede.SameCommands, stampede.SameStates, stampede.Convergence},
		// Neither a request nor a backup that is behind waits for another request.
		Guarantees: []stampede.Guarantee{stampede.LoneRequests, stampede.EveryNodeResponds, stampede.ConvergesWhenIdle},
		Invariants: []stampede.Invariant[*node]{
			{Name: "primary-is-ahead", What: "no backup has a longer log than the primary", Check: primaryIsAhead},
		},
		// Nobody replaces the primary, so no node may be lost or cut off permanently. Delete these two
		// lines if your nodes fail over.
		Faults:   &stampede.Faults{Crashes: 0},
		Progress: stampede.WholeNetwork,
	})
}
