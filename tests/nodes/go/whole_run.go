package main

import (
	"errors"
	"fmt"
	"os"
	"time"

	"stampede"
)

type watched struct {
	quiet
	env     *stampede.Env
	count   int
	started time.Time
	isReady bool
}

func (w *watched) OnStart(env *stampede.Env) {
	w.env, w.started = env, env.Now()
	env.Disk.Get("count", &w.count)
	switch {
	case quirk == "late":
		env.SetTimer("tick", 3*time.Second)
	case os.Args[2] == "turns":
		env.SetTimer("tick", 30*time.Millisecond)
	default:
		env.SetTimer("tick", 100*time.Millisecond)
	}
}

func (w *watched) OnTimer(stampede.Timer) {
	w.isReady = quirk != "never"
	switch os.Args[2] {
	case "leaders":
		w.env.ReportRole(1, w.env.ID == 0, true)
	case "turns":
		w.env.SetTimer("tick", 30*time.Millisecond)
	}
}

func (w *watched) OnRequest(request stampede.Request) {
	w.count++
	w.env.Disk.Put("count", w.count)
	if quirk != "never-syncs" {
		w.env.Disk.Sync()
	}
	w.env.Reply(request, []int{w.env.ID, w.count})
}

func neverTwice(_ []*watched, run *stampede.Run) error {
	for _, call := range run.Answered {
		if run.Memory[string(call.Value)] != nil {
			return fmt.Errorf("%s is given twice", call.Value)
		}
		run.Memory[string(call.Value)] = call
	}
	return nil
}

func countGrows(nodes []*watched, run *stampede.Run) error {
	for id, node := range nodes {
		if node == nil || node.env.Syncing() && quirk != "remembers-too-much" {
			continue
		}
		if before, _ := run.Memory[id].(int); node.count < before {
			return errors.New("a count has gone back")
		}
		run.Memory[id] = node.count
	}
	return nil
}

func seesAll(nodes []*watched, run *stampede.Run) error {
	for _, id := range run.Down {
		if nodes[id] != nil {
			return errors.New("a node is down and runs")
		}
		if len(run.History) > 0 {
			run.Memory["down"] = true
		}
	}
	for _, id := range run.Waiting {
		run.Memory["waits"] = nodes[id].env.Syncing()
	}
	for _, call := range run.History {
		if call.Request.Type != "generate" || call.Invoked > run.Time || call.Ended > run.Time ||
			(call.Outcome == stampede.Open) != (call.Ended == 0) {
			return fmt.Errorf("a wrong call: %v", *call)
		}
		run.Memory[call.Outcome] = true
	}
	for _, key := range []any{"down", "waits", stampede.Open, stampede.OK, stampede.Unknown} {
		if run.Memory[key] != true || !run.Healed {
			return nil
		}
	}
	return errors.New("it has seen all")
}

func oneHolder(nodes []*watched, _ *stampede.Run) error {
	holders := 0
	for id, node := range nodes {
		if node == nil {
			continue
		}
		if now := node.env.Now().UnixMilli(); int(now/100)%len(nodes) == id && now%100 < 70 {
			holders++
		}
	}
	if holders > 1 {
		return errors.New("two hold the lock")
	}
	return nil
}

func allReady(nodes []*watched, _ *stampede.Run) error {
	for id, node := range nodes {
		if node == nil {
			continue
		}
		isReady := node.isReady
		if quirk == "by-clock" {
			isReady = node.env.Now().Sub(node.started) > 500*time.Millisecond
		}
		if !isReady {
			return fmt.Errorf("r%d is not ready", id)
		}
	}
	return nil
}

func serveWholeRun() {
	p := stampede.Protocol[*watched]{New: func() *watched { return &watched{} }, Name: "whole-run", Timers: []string{"tick"}}
	invariants := map[string]stampede.Invariant[*watched]{
		"ids":    {Name: "never-twice", CheckRun: neverTwice},
		"counts": {Name: "count-grows", CheckRun: countGrows},
		"sees":   {Name: "sees-all", CheckRun: seesAll},
		"turns":  {Name: "one-holder", CheckRun: oneHolder},
	}
	if one, found := invariants[os.Args[2]]; found {
		p.Invariants = append(p.Invariants, one)
	}
	switch os.Args[2] {
	case "turns":
		p.Clocks = &stampede.Clocks{Offset: 10 * time.Millisecond, Drift: 0, Jump: 0}
		if quirk == "drifts" {
			p.Clocks.Drift = 0.5
		}
	case "ready":
		p.Eventually = []stampede.Condition[*watched]{{Name: "all-ready", Within: 10, Check: allReady}}
	case "leaders":
		p.Checks, p.Faults = []stampede.Check{stampede.ElectionSafety}, oneServer
		p.Leaders = &stampede.Leaders{Leaderless: 5}
	default:
		p.Workload, p.Promise = stampede.UniqueIDs, stampede.Unchecked
	}
	stampede.Serve(p)
}
