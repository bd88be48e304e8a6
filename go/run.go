package stampede

import (
	"errors"
	"time"
)

// An Invariant is asked after each step of a node. It gets the running nodes by number, with nil for
// the others, and returns an error if it does not hold. Some may wait for a sync: see [Env.Syncing].
//
// It has Check or CheckRun. CheckRun is also asked when a client has invoked or ended an operation.
type Invariant[N Node] struct {
	Name     string                          `json:"name"`
	What     string                          `json:"what"`
	Check    func(nodes []N) error           `json:"-"`
	CheckRun func(nodes []N, run *Run) error `json:"-"`
}

// MarshalJSON writes the invariant as the hello has it.
func (i Invariant[N]) MarshalJSON() ([]byte, error) {
	all := map[string]any{"name": i.Name, "what": i.What}
	if i.CheckRun != nil {
		all["whole_run"] = true
	}
	return encode(all), nil
}

// A Condition must come true within some timeouts after healing. Check returns an error until then.
type Condition[N Node] struct {
	Name   string                          `json:"name"`
	What   string                          `json:"what"`
	Within int                             `json:"within"` // timeouts
	Check  func(nodes []N, run *Run) error `json:"-"`
}

// A Run is what an invariant or condition sees beside the nodes. Change nothing but Memory.
type Run struct {
	Time     time.Duration // true time since the run began
	Healed   bool
	Down     []int       // the nodes that are nil
	Waiting  []int       // for a sync: a crash may set them back, so remember nothing of them
	History  []*Call     // all operations so far, in the order of their invocations
	Answered []*Call     // those with OK since this function was last asked
	Memory   map[any]any // this function's own. It lasts for the run, also across crashes
	Step     int64       // the number of the latest step
}

// A Call is a client's operation, and what has become of it.
type Call struct {
	Request        Request       `json:"request"`
	Outcome        Outcome       `json:"outcome"`
	Value          JSON          `json:"value"` // of the answer
	Invoked, Ended time.Duration // true times. A draw does not see them
}

// An Outcome is one of these constants, or the [Error] that is the answer.
type Outcome string

// An operation that every node has Refused had no effect. After Unknown it may have one.
const (
	Open    Outcome = "open"
	OK      Outcome = "ok"
	Refused Outcome = "refused"
	Unknown Outcome = "unknown"
)

// An event begins a call if it has no outcome, and else ends the latest call of its client.
type event struct {
	Call
	Client int   `json:"client"`
	Time   int64 `json:"time"`
}

// A record is what the checks know of one run.
type record struct {
	history, answered []*Call
	latest            map[int]*Call  // by client
	shown             map[string]int // by check: how many answered calls it has seen
	memories          map[string]map[any]any
}

func newRecord() record {
	return record{latest: map[int]*Call{}, shown: map[string]int{}, memories: map[string]map[any]any{}}
}

func (r *record) learn(e event) {
	at := time.Duration(e.Time) * time.Microsecond
	if e.Outcome == "" {
		r.latest[e.Client] = &Call{Request: e.Request, Outcome: Open, Invoked: at}
		r.history = append(r.history, r.latest[e.Client])
		return
	}
	call := r.latest[e.Client]
	call.Outcome, call.Value, call.Ended = e.Outcome, e.Value, at
	if call.Outcome == OK {
		r.answered = append(r.answered, call)
	}
}

func (r *record) runFor(name string, given *input) *Run {
	if r.memories[name] == nil {
		r.memories[name] = map[any]any{}
	}
	answered := r.answered[r.shown[name]:]
	r.shown[name] = len(r.answered)
	return &Run{time.Duration(given.Time) * time.Microsecond, given.Healed, given.Down, given.Waiting,
		r.history, answered, r.memories[name], given.Step}
}

// check answers the inputs check and eventually.
func (s *server[N]) check(given *input) {
	r := s.runs[given.Run]
	if given != r.check {
		given.Nodes.Decode(&given.up)
		if given.Input == "check" {
			again := *given
			again.Events, r.check = nil, &again
		}
	}
	nodes := make([]N, len(r.nodes))
	for _, id := range given.up {
		nodes[id] = r.nodes[id]
	}
	for i, clock := range given.Clocks {
		env := r.envs[given.up[i]]
		env.check, env.clock, env.syncing = current.checks, clock, false
	}
	for _, id := range given.Waiting {
		r.envs[id].syncing = true
	}
	for _, e := range given.Events {
		r.record.learn(e)
	}
	for _, one := range s.protocol.Invariants {
		if given.asks(one.Name) && one.CheckRun != nil {
			violate(one.Name, one.CheckRun(nodes, r.record.runFor(one.Name, given)))
		} else if given.asks(one.Name) {
			violate(one.Name, one.Check(nodes))
		}
	}
	for _, one := range s.protocol.Eventually {
		if given.asks(one.Name) {
			violate(one.Name, one.Check(nodes, r.record.runFor(one.Name, given)))
		}
	}
}

// recheck answers the check that would follow this step, which saves a round trip.
func (s *server[N]) recheck(step *input) {
	check := s.runs[step.Run].check
	if check.Clocks, check.Waiting = step.Clocks, step.Waiting; current.hasSynced {
		check.Waiting = append(check.Waiting, step.Node)
	}
	verdicts := current.collect(func() { s.take(check) })
	checked := current.begin("checked")
	if string(verdicts) != "[]" {
		checked.raw("verdicts", verdicts)
	}
	if current.hasReadMoment {
		checked.raw("momentary", []byte("true"))
	}
}

func (given *input) asks(name string) bool {
	for _, asked := range given.Names {
		if asked == name {
			return true
		}
	}
	return given.Names == nil
}

// Violation is an error that an invariant or condition may return, also wrapped. Only What is required.
type Violation struct {
	What  string
	Kind  string  // a stable name for the way in which it failed; different kinds are different findings
	Nodes []int   // whose states are at fault
	Steps []int64 // earlier values of Run.Step that the explanation must show
}

func (v Violation) Error() string { return v.What }

func violate(name string, err error) {
	if err == nil {
		return
	}
	out := current.begin("violate").text("name", name).text("what", withoutAddresses(err.Error()))
	if facts := new(Violation); errors.As(err, facts) || errors.As(err, &facts) {
		out.text("kind", facts.Kind).
			raw("nodes", encode(append([]int{}, facts.Nodes...))).
			raw("steps", encode(append([]int64{}, facts.Steps...)))
	}
}
