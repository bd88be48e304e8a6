// `small WORKLOAD`: the systems of ../../small/system.h, in Go.
package main

import (
	"os"
	"time"

	"stampede"
)

const lease, gossipEvery = 300 * time.Millisecond, 200 * time.Millisecond

var workload = stampede.Workload(os.Args[1])

type gossip struct {
	Version, Writer, Value int64
	Sums                   [3]int64
}

type kept struct {
	Gossip       gossip
	Token, Fence int64
	IsHeld       bool
	Queue        []int64
}

type add struct {
	request stampede.Request
	sum     int64
}

type small struct {
	kept
	env       *stampede.Env
	grantedAt time.Time
	waiting   []add
}

func (s *small) OnStart(env *stampede.Env) {
	*s = small{env: env, grantedAt: env.Now()}
	env.Disk.Get("kept", &s.kept)
	s.OnTimer(stampede.Timer{})
}

func (s *small) OnTimer(stampede.Timer) {
	s.env.Broadcast("News", s.Gossip)
	s.env.SetTimer("gossip", gossipEvery)
}

func (s *small) keep() {
	s.env.Disk.Put("kept", s.kept)
	s.env.Disk.Sync()
	s.env.Broadcast("News", s.Gossip)
}

func (s *small) OnMessage(message stampede.Message) {
	var heard gossip
	message.Body.Decode(&heard)
	before, own := s.Gossip, &s.Gossip
	if heard.Version > own.Version || heard.Version == own.Version && heard.Writer > own.Writer {
		own.Version, own.Writer, own.Value = heard.Version, heard.Writer, heard.Value
	}
	for i, sum := range heard.Sums {
		if sum > own.Sums[i] {
			own.Sums[i] = sum
		}
	}
	if before != *own {
		s.keep()
	}
	for len(s.waiting) > 0 && heard.Sums[s.env.ID] >= s.waiting[0].sum {
		s.env.Reply(s.waiting[0].request, nil)
		s.waiting = s.waiting[1:]
	}
}

func (s *small) OnRequest(request stampede.Request) {
	own, hasBug := &s.Gossip, s.env.IsPlanted("planted")
	var answer any
	switch kind := request.Type; {
	case (workload == stampede.Lock || workload == stampede.Queue) && s.env.ID != 0:
		s.env.ReplyError(request, stampede.TemporarilyUnavailable)
		return
	case kind == "read":
		if workload == stampede.Counter {
			answer = own.Sums[0] + own.Sums[1] + own.Sums[2]
		} else if own.Version > 0 {
			answer = own.Value
		}
		s.env.Reply(request, answer)
		return
	case kind == "add":
		own.Sums[s.env.ID] += request.Delta
		if !hasBug {
			s.waiting = append(s.waiting, add{request, own.Sums[s.env.ID]})
			s.keep()
			return
		}
	case workload == stampede.Register:
		if own.Version == 0 || !hasBug {
			own.Version, own.Writer, own.Value = own.Version+1, int64(s.env.ID), request.Value
		}
	case kind == "enqueue":
		s.Queue = append(s.Queue, request.Value)
	case kind == "dequeue" && len(s.Queue) == 0:
		s.env.ReplyError(request, stampede.Empty)
		return
	case kind == "dequeue":
		answer = s.Queue[0]
		if hasBug {
			s.Queue = append(s.Queue, s.Queue[0])
		}
		s.Queue = s.Queue[1:]
	case kind == "acquire" && (!s.IsHeld || !hasBug && s.env.Now().Sub(s.grantedAt) > lease):
		s.Token, s.IsHeld, s.grantedAt = s.Token+1, true, s.env.Now()
		answer = s.Token
	case kind == "release" && request.Token == s.Token:
		s.IsHeld = false
	case kind == "write" && request.Token >= s.Fence:
		s.Fence = request.Token
	default:
		s.env.ReplyError(request, stampede.PreconditionFailed)
		return
	}
	s.keep()
	s.env.Reply(request, answer)
}

func main() {
	protocol := stampede.Protocol[*small]{
		New:      func() *small { return &small{} },
		Name:     "small",
		Messages: []string{"News"},
		Timers:   []string{"gossip"},
		Defects:  []stampede.Defect{{Name: "planted", What: "The bug of this workload."}},
		Workload: workload,
		Promise:  stampede.Eventual,
		Faults:   &stampede.Faults{Crashes: 0},
		Progress: stampede.WholeNetwork,
	}
	switch workload {
	case stampede.Lock:
		protocol.Promise, protocol.Lease = stampede.Linearizable, lease
		protocol.Clocks = &stampede.Clocks{Offset: time.Second, Drift: 0, Jump: 0}
	case stampede.Counter:
		protocol.Faults.Crashes, protocol.Progress = 1, stampede.ConnectedMajority
	}
	stampede.Serve(protocol)
}
