// The store of the table test, in Go. r0 forwards each change to its backups. When all have
// acknowledged it, r0 stores it and answers.
package main

import (
	"time"

	"stampede"
)

var defects = []stampede.Defect{
	{Name: "cas-skips-compare", What: "A cas succeeds whatever the key holds."},
	{Name: "cas-races", What: "A cas under way does not hold back the cas of another client."},
	{Name: "backups-serve-reads", What: "A backup answers reads from its own copy."},
	{Name: "reads-uncommitted", What: "A read sees a change that is neither synced nor acknowledged."},
	{Name: "answers-before-sync", What: "The answer leaves before the change is durable."},
	{Name: "forgets-clients", What: "The table of clients is not durable."},
	{Name: "executes-repeats", What: "A request that comes again is executed again."},
	{Name: "never-resends", What: "A change is forwarded only once."},
	{Name: "key-stuck", What: "After a restart, changes of k2 get no answer."},
	{Name: "expires", What: "Values vanish when nothing has changed for 20 s."},
	{Name: "gives-up", What: "A change is forwarded for 55 timeouts, and then no more."},
	{Name: "loses-zero", What: "A read takes the value 0 for none."},
	{Name: "wraps", What: "All changes after the first 1,024 are lost."},
	{Name: "trusts-wall-clock", What: "A change is lost if the wall clock shows less than before."},
}

const resend = 50 * time.Millisecond

// For the planted bugs.
const expiresAfter, mostResends, mostChanges = 20 * time.Second, 110, 1024

// A stamp orders the changes of all incarnations of the primary.
type stamp struct{ Incarnation, Number int }

func (s stamp) after(other stamp) bool {
	return s.Incarnation > other.Incarnation || s.Incarnation == other.Incarnation && s.Number > other.Number
}

type forward struct {
	Stamp stamp
	Key   string
	Value int64
}

type change struct {
	forward
	request      stampede.Request
	acknowledged map[int]bool
}

type answer struct {
	ID    int64
	Error stampede.Error
}

type store struct {
	env       *stampede.Env
	data      map[string]int64
	latest    map[int]answer   // by client
	stamps    map[string]stamp // a backup's newest change of each key
	waiting   []stampede.Request
	underWay  []*change
	changes   int
	resends   int
	changedAt time.Time
	onWall    time.Time // the same, by the wall clock
}

func (s *store) OnStart(env *stampede.Env) {
	*s = store{env: env, data: map[string]int64{}, latest: map[int]answer{}, stamps: map[string]stamp{}}
	s.changedAt = env.Now()
	env.Disk.Get("data", &s.data)
	env.Disk.Get("clients", &s.latest)
}

func (s *store) OnRequest(request stampede.Request) {
	reads := request.Type == "read"
	switch {
	case s.env.ID != 0 && !(reads && s.env.IsPlanted("backups-serve-reads")):
		s.env.ReplyError(request, stampede.TemporarilyUnavailable)
	case reads:
		s.env.Reply(request, s.read(request.Key))
	case s.env.IsPlanted("key-stuck") && s.env.Incarnation > 0 && request.Key == "k2":
	case !s.has(request):
		s.waiting = append(s.waiting, request)
		s.goOn()
	}
}

func (s *store) read(key string) any {
	for _, one := range s.underWay {
		if one.Key == key && s.env.IsPlanted("reads-uncommitted") {
			return one.Value
		}
	}
	if s.env.IsPlanted("expires") && s.env.Now().Sub(s.changedAt) > expiresAfter {
		return nil
	}
	if value, found := s.data[key]; found && !(value == 0 && s.env.IsPlanted("loses-zero")) {
		return value
	}
	return nil
}

func (s *store) has(request stampede.Request) bool {
	for _, one := range s.waiting {
		if one == request {
			return true
		}
	}
	for _, one := range s.underWay {
		if one.request == request {
			return true
		}
	}
	return false
}

func (s *store) goOn() {
	for len(s.waiting) > 0 && !s.mustWait(s.waiting[0]) {
		request := s.waiting[0]
		s.waiting = s.waiting[1:]
		s.begin(request)
	}
}

func (s *store) mustWait(request stampede.Request) bool {
	races := request.Type == "cas" && s.env.IsPlanted("cas-races")
	for _, other := range s.underWay {
		if !(races && other.request.Type == "cas" && other.request.Client != request.Client) {
			return true
		}
	}
	return false
}

func (s *store) begin(request stampede.Request) {
	if latest := s.latest[request.Client]; request.ID <= latest.ID && !s.env.IsPlanted("executes-repeats") {
		if request.ID == latest.ID {
			s.answer(request, latest.Error)
		}
		return
	}
	value := request.Value
	if request.Type == "cas" {
		value = request.To
		if held, found := s.data[request.Key]; (!found || held != request.From) && !s.env.IsPlanted("cas-skips-compare") {
			s.finish(request, stampede.PreconditionFailed)
			return
		}
	}
	s.changes++
	begun := &change{forward{stamp{s.env.Incarnation, s.changes}, request.Key, value}, request, map[int]bool{}}
	s.underWay = append(s.underWay, begun)
	s.forward(begun)
	s.commitIfAcknowledged(len(s.underWay) - 1)
}

func (s *store) forward(one *change) {
	for _, backup := range s.env.Peers {
		if !one.acknowledged[backup] {
			s.env.Send(backup, "Forward", one.forward)
		}
	}
	if !s.env.IsPlanted("never-resends") {
		s.env.SetKeyedTimer("resend", one.Stamp, resend)
	}
}

// find returns the place in underWay of the change with this stamp, or -1.
func (s *store) find(encoded stampede.JSON) int {
	var wanted stamp
	encoded.Decode(&wanted)
	for place, one := range s.underWay {
		if one.Stamp == wanted {
			return place
		}
	}
	return -1
}

func (s *store) OnTimer(timer stampede.Timer) {
	if s.resends++; !s.env.IsPlanted("gives-up") || s.resends <= mostResends {
		s.forward(s.underWay[s.find(timer.Key)])
	}
}

func (s *store) OnMessage(message stampede.Message) {
	if message.Type == "Forward" {
		var given forward
		message.Body.Decode(&given)
		s.backUp(given)
	} else if place := s.find(message.Body); place >= 0 {
		s.underWay[place].acknowledged[message.From] = true
		s.commitIfAcknowledged(place)
		s.goOn()
	}
}

func (s *store) backUp(given forward) {
	if given.Stamp.after(s.stamps[given.Key]) {
		s.stamps[given.Key], s.data[given.Key] = given.Stamp, given.Value
		s.env.Disk.Put("data", s.data)
		s.env.Disk.Sync()
	}
	s.env.Send(0, "Ack", given.Stamp)
}

func (s *store) commitIfAcknowledged(place int) {
	if one := s.underWay[place]; len(one.acknowledged) == len(s.env.Peers) {
		s.underWay = append(s.underWay[:place], s.underWay[place+1:]...)
		s.env.CancelKeyedTimer("resend", one.Stamp)
		wraps := s.env.IsPlanted("wraps") && one.Stamp.Number > mostChanges
		looksOld := s.env.IsPlanted("trusts-wall-clock") && s.env.WallClock().Before(s.onWall)
		if !wraps && !looksOld {
			s.data[one.Key] = one.Value
		}
		s.changedAt, s.onWall, s.resends = s.env.Now(), s.env.WallClock(), 0
		s.finish(one.request, "")
	}
}

func (s *store) finish(request stampede.Request, err stampede.Error) {
	s.latest[request.Client] = answer{request.ID, err}
	s.env.Disk.Batch(func() {
		s.env.Disk.Put("data", s.data)
		if !s.env.IsPlanted("forgets-clients") {
			s.env.Disk.Put("clients", s.latest)
		}
	})
	if s.env.IsPlanted("answers-before-sync") {
		defer s.env.Disk.Sync()
	} else {
		s.env.Disk.Sync()
	}
	s.answer(request, err)
}

func (s *store) answer(request stampede.Request, err stampede.Error) {
	if err == "" {
		s.env.Reply(request, nil)
	} else {
		s.env.ReplyError(request, err)
	}
}

func main() {
	stampede.Serve(stampede.Protocol[*store]{
		New:      func() *store { return &store{} },
		Name:     "store",
		Messages: []string{"Forward", "Ack"},
		Timers:   []string{"resend"},
		Defects:  defects,
		Workload: stampede.KV,
		Repeats:  true,
		Faults:   &stampede.Faults{Crashes: 0},
		Progress: stampede.WholeNetwork,
	})
}
