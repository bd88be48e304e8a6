package main

import (
	"os"

	"stampede"
)

// A server of any workload. Its slices and maps stay nil as long as they can.
type server struct {
	quiet
	env          *stampede.Env
	cells        map[string]int64
	logs         map[string][][2]int64
	stored       map[string]any
	items        []int64
	count, fence int64
}

func (s *server) OnStart(env *stampede.Env) {
	s.env, s.cells, s.logs = env, map[string]int64{}, map[string][][2]int64{}
	s.stored = map[string]any{}
	entries, _ := env.Disk.Entries()
	for _, entry := range entries {
		var request stampede.Request
		entry.Decode(&request)
		s.execute(request)
	}
}

func (s *server) OnRequest(request stampede.Request) {
	if s.env.ID != 0 {
		s.env.ReplyError(request, stampede.TemporarilyUnavailable)
		return
	}
	if quirk != "forgets" {
		s.env.Disk.Append(request)
		s.env.Disk.Sync()
	}
	answer := s.execute(request)
	if err, failed := answer.(stampede.Error); failed {
		s.env.ReplyError(request, err)
	} else {
		s.env.Reply(request, answer)
	}
}

func (s *server) execute(r stampede.Request) any {
	workload := stampede.Workload(os.Args[2])
	held, found := s.cells[r.Key]
	switch hasCells := workload == stampede.Register || workload == stampede.KV; {
	case workload == stampede.Kafka:
		return s.executeOnLogs(r)
	case r.Type == "txn":
		return s.executeSteps(r)
	case hasCells && r.Type == "read" && !found:
		return stampede.KeyDoesNotExist
	case hasCells && r.Type == "read":
		return held
	case r.Type == "cas" && (!found || held != r.From), workload == stampede.Lock && r.Type == "write" && r.Token < s.fence:
		return stampede.PreconditionFailed
	case hasCells:
		s.cells[r.Key] = r.Value + r.To
	case r.Type == "write":
		s.fence = r.Token
	case r.Type == "generate", r.Type == "acquire":
		s.count++
		return s.count
	case r.Type == "read" && workload == stampede.Counter:
		return s.count
	case r.Type == "read":
		return s.items
	case r.Type == "dequeue" && len(s.items) == 0:
		return stampede.Empty
	case r.Type == "dequeue":
		first := s.items[0]
		s.items = s.items[1:]
		return first
	default:
		s.count += r.Delta
		s.items = append(s.items, r.Element+r.Message+r.Value)
	}
	return nil
}

func (s *server) executeSteps(r stampede.Request) any {
	var steps [][3]any
	r.Txn.Decode(&steps)
	for i, step := range steps {
		switch key := step[1].(string); step[0] {
		case "r":
			steps[i][2] = s.stored[key]
		case "w":
			s.stored[key] = step[2]
		default:
			list, _ := s.stored[key].([]any)
			s.stored[key] = append(list, step[2])
		}
	}
	return steps
}

func (s *server) executeOnLogs(r stampede.Request) any {
	var offsets, listed map[string]int64
	var keys []string
	r.Offsets.Decode(&offsets)
	r.Keys.Decode(&keys)
	switch r.Type {
	case "send":
		s.logs[r.Key] = append(s.logs[r.Key], [2]int64{int64(len(s.logs[r.Key])), r.Msg})
		return len(s.logs[r.Key]) - 1
	case "poll":
		polled := map[string][][2]int64{}
		for key, offset := range offsets {
			if polled[key] = nil; int(offset) < len(s.logs[key]) {
				polled[key] = s.logs[key][offset:]
			}
		}
		return polled
	case "commit_offsets":
		for key, offset := range offsets {
			if offset >= s.cells[key] {
				s.cells[key] = offset
			}
		}
		return nil
	}
	for _, key := range keys {
		if offset, found := s.cells[key]; found {
			if listed == nil {
				listed = map[string]int64{}
			}
			listed[key] = offset
		}
	}
	return listed
}

func serveWorkload() {
	p := stampede.Protocol[*server]{
		New: func() *server { return &server{} }, Name: "workloads", Workload: stampede.Workload(os.Args[2]),
		Faults: oneServer, Progress: stampede.WholeNetwork,
	}
	if p.NotLinearizable = os.Args[3] == "not-linearizable"; !p.NotLinearizable && os.Args[3] != "default" {
		p.Promise = stampede.Consistency(os.Args[3])
	}
	stampede.Serve(p)
}
