package stampede

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"
	"time"
)

// A scripted node does one thing when its timer expires.
type scripted struct {
	env *Env
	do  func(env *Env)
}

func (s *scripted) OnStart(env *Env)    { s.env = env }
func (s *scripted) OnMessage(m Message) { s.env.Logf("%s %q", m.Body, m.Bytes) }
func (s *scripted) OnSynced(token JSON) { s.env.ReportState(token) }
func (s *scripted) OnRequest(Request)   {}
func (s *scripted) OnTimer(Timer)       { s.do(s.env) }

const (
	start = `{"input":"start","run":1,"node":1,"nodes":3,"groups":{"replicas":[0,1,2]},"knobs":["on"],` +
		`"disk":{"records":{"k":7},"dropped":2,"log":[3,4,5]}}`
	timer = `{"input":"timer","run":1,"node":1,"name":"t","now":5,"random":9}`
)

// answers returns the lines that follow those of the hello and the start.
func answers(t *testing.T, do func(env *Env), inputs ...string) []string {
	t.Helper()
	protocol := Protocol[*scripted]{
		New: func() *scripted { return &scripted{do: do} }, Knobs: []string{"on", "off"}, Workload: Set,
		Invariants: []Invariant[*scripted]{{Name: "up", Check: func(nodes []*scripted) error {
			if nodes[1] == nil {
				return errors.New("r1 is down")
			}
			return nil
		}}},
	}
	var out strings.Builder
	if err := serve(protocol, "", strings.NewReader(start+"\n"+strings.Join(inputs, "\n")), &out); err != nil {
		t.Fatal(err)
	}
	return strings.Split(out.String(), "\n")[2:]
}

func expect(t *testing.T, got string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(got, part) {
			t.Errorf("no %s in %s", part, got)
		}
	}
}

func TestAFieldThatIsLeftOutIsNotInTheHello(t *testing.T) {
	hello := func(p Protocol[*scripted]) string { return string(p.hello("")) }
	expect(t, hello(Protocol[*scripted]{Faults: &Faults{Crashes: 0}}), `"faults":{"crashes":0,"wipes":false}`)
	expect(t, hello(Protocol[*scripted]{Faults: &Faults{Restarts: false}}), `"faults":{"restarts":false,"wipes":false}`)
	expect(t, hello(Protocol[*scripted]{Clocks: &Clocks{Drift: 0.01}}), `"clocks":{"drift_per_million":10000}`)
	expect(t, hello(Protocol[*scripted]{Clocks: &Clocks{Offset: 0, Jump: time.Second}}), `"clocks":{"jump":1000000,"offset":0}`)
	expect(t, hello(Protocol[*scripted]{Waives: []Guarantee{LoneRequests}}), `"waives":["lone-requests"]`)
}

func TestEffects(t *testing.T) {
	got := answers(t, func(env *Env) {
		env.Broadcast("Hi", map[string]int{"a": 1})
		env.SendBytes(0, "Raw", []byte{0, 255}, func() any { panic("the step is not verbose") })
		env.SetKeyedTimer("t", 4, time.Second)
		env.Reply(Request{Client: 1, ID: 2}, []int64(nil))
		env.Assert(env.IsOn("on") == env.IsOn("off"), "a \"claim\"")
	}, timer)[0]
	expect(t, got, `[{"do":"send","to":0,"type":"Hi","body":{"a":1}},{"do":"send","to":2,`, `"bytes":"AP8="`,
		`"after":1000000,"key":4}`, `"client":1,"id":2,"value":[]}`, `{"do":"fail","claim":"a \"claim\""}]`)
}

func TestBodiesArriveAsTheyWere(t *testing.T) {
	const message = `{"input":"message","run":1,"node":1,"verbose":true,`
	got := answers(t, nil, message+`"body":[18446744073709551615]}`, message+`"bytes":"aGk="}`)
	expect(t, got[0], "[18446744073709551615]")
	expect(t, got[1], `\"hi\"`)
}

func TestDiskFollowsItsWrites(t *testing.T) {
	answers(t, func(env *Env) {
		env.Disk.Truncate(4)
		env.Disk.Append(9)
		env.Disk.Drop(3)
		var value int
		entries, dropped := env.Disk.Entries()
		if !env.Disk.Get("k", &value) || value != 7 || env.Disk.Get("other", &value) {
			t.Error("the records are wrong")
		}
		expect(t, fmt.Sprintf("%s %d", entries, dropped), "[4 9] 3")
	}, timer)
}

func TestChanceFollowsTheStep(t *testing.T) {
	got := answers(t, func(env *Env) { env.ReportState(env.Rand().Int63()) },
		timer, timer, strings.Replace(timer, `"random":9`, `"random":8`, 1))
	if got[0] != got[1] || got[0] == got[2] {
		t.Error(got)
	}
}

func TestAPanicIsAFindingWithItsStack(t *testing.T) {
	got := answers(t, func(env *Env) { env.Mark("before"); env.IsOn("of") }, timer)[0]
	expect(t, got, `"name":"before"},{"do":"exception","what":"panic: the protocol declares no knob \"of\""`,
		`"type":"panic","location":"serve_test.go:`)
}

func TestInvariantsSeeOnlyRunningNodes(t *testing.T) {
	got := answers(t, nil, `{"input":"check","run":1,"nodes":[1]}`, `{"input":"check","run":1,"nodes":[]}`)
	expect(t, got[0]+got[1], `[][{"do":"violate","name":"up","what":"r1 is down"}]`)
}

func TestNoRecoverSwallowsAFinding(t *testing.T) {
	for what, do := range map[string]func(env *Env){
		"declares no defect":         func(env *Env) { env.IsPlanted("none") },
		"a float64 has no JSON":      func(env *Env) { env.Send(0, "Hi", math.NaN()) },
		"outside of that node's":     func(*Env) { (&Env{}).Mark("m") },
		"is not UTF-8":               func(env *Env) { env.Disk.Put("\xff", 1) },
		"only an invariant may call": func(env *Env) { env.Syncing() },
	} {
		got := answers(t, func(env *Env) {
			defer func() { _ = recover() }()
			do(env)
		}, timer)[0]
		expect(t, got, `[{"do":"exception"`, what, "serve_test.go:")
		if got := answers(t, do, timer)[0]; strings.Count(got, `"exception"`) != 1 {
			t.Error("not one finding:", got)
		}
	}
}

func TestAPanicWithNilIsAFinding(t *testing.T) {
	expect(t, answers(t, func(*Env) { panic(nil) }, timer)[0], `"do":"exception"`)
}

func TestEachFormOfASetIsAList(t *testing.T) {
	type members []uint16
	for _, one := range []struct {
		set  any
		list string
	}{
		{[]int(nil), "[]"}, {members(nil), "[]"}, {new([]int32), "[]"}, {[]any(nil), "[]"}, {map[int]bool(nil), "[]"},
		{[]byte{3, 1}, "[3,1]"}, {map[int64]struct{}{2: {}, 1: {}}, "[1,2]"}, {map[int]bool{1: false, 2: true}, "[2]"},
		{map[int]int{1: 0}, `{"1":0}`}, {nil, "null"}, // Stampede refuses these two
	} {
		got := answers(t, func(env *Env) { env.Reply(Request{Type: "read"}, one.set) }, timer)[0]
		expect(t, got, `"value":`+one.list+"}")
	}
	got := answers(t, func(env *Env) { env.Reply(Request{Type: "add"}, []int(nil)) }, timer)[0]
	expect(t, got, `"value":null`)
}

func TestInvariantsSeeTheClockAndSyncsOfEachNode(t *testing.T) {
	protocol := Protocol[*scripted]{
		New: func() *scripted { return &scripted{} },
		Invariants: []Invariant[*scripted]{{Name: "tells", Check: func(nodes []*scripted) error {
			a, b := nodes[1].env, nodes[2].env
			return fmt.Errorf("%v %v %v", b.Now().Sub(a.Now()), a.Syncing(), b.Syncing())
		}}},
	}
	var out strings.Builder
	lines := []string{start, strings.Replace(start, `"node":1`, `"node":2`, 1),
		`{"input":"check","run":1,"nodes":[1,2],"waiting":[2],"clocks":[10,3010]}`,
		`{"input":"check","run":1,"nodes":[1,2]}`}
	if err := serve(protocol, "", strings.NewReader(strings.Join(lines, "\n")), &out); err != nil {
		t.Fatal(err)
	}
	got := strings.Split(out.String(), "\n")[3:]
	expect(t, got[0], `"what":"3ms false true"`)
	expect(t, got[1], `"do":"exception"`, "a node that has crashed")
}

func TestATimerIsNeverEarly(t *testing.T) {
	got := answers(t, func(env *Env) { env.SetTimer("a", 1); env.SetTimer("b", 2001) }, timer)[0]
	expect(t, got, `"a","after":1}`, `"b","after":3}`)
}

func TestDifferentKeysOfTimersNeedDifferentJSON(t *testing.T) {
	got := answers(t, func(env *Env) {
		env.SetKeyedTimer("t", lower{1}, 0)
		env.CancelKeyedTimer("t", lower{1})
		env.SetKeyedTimer("t", lower{1}, 0)
		env.SetKeyedTimer("t", lower{2}, 0)
	}, timer)[0]
	expect(t, got, "cancel-timer", "their JSON does not show it")
}

func TestKeysOfTimersAreComparedByTheirExportedFields(t *testing.T) {
	type attempt struct {
		ID    int
		tries int
	}
	got := answers(t, func(env *Env) {
		env.SetKeyedTimer("t", attempt{7, 0}, 0)
		env.SetKeyedTimer("t", attempt{7, 1}, time.Millisecond)
		env.CancelKeyedTimer("t", attempt{7, 2})
	}, timer)[0]
	expect(t, got, `"after":1000`, "cancel-timer")
}

func TestTheKeyOfACancelledOrExpiredTimerIsFree(t *testing.T) {
	expired := strings.Replace(timer, `"now"`, `"key":{},"now"`, 1)
	got := answers(t, func(env *Env) {
		env.SetKeyedTimer("t", lower{1}, 0)
		env.CancelKeyedTimer("t", lower{1})
		env.SetKeyedTimer("t", lower{2}, time.Millisecond)
	}, timer, expired)
	expect(t, got[1], `"after":1000`)
}

func TestATimerOfTheLongestDurationNeverExpires(t *testing.T) {
	expect(t, answers(t, func(env *Env) { env.SetTimer("t", 1<<63-1) }, timer)[0], "cancel-timer")
}

func TestANilTokenComesBack(t *testing.T) {
	synced := `{"input":"synced","run":1,"node":1,"token":` + nilToken + "}"
	got := answers(t, func(env *Env) { env.Disk.SyncThen([]int(nil)) }, timer, synced)
	expect(t, got[0], nilToken)
	expect(t, got[1], `"state":null`)
}

func TestACopyOfADiskIsTheSameDisk(t *testing.T) {
	got := answers(t, func(env *Env) {
		disk := env.Disk
		env.Disk.Batch(func() { disk.Append(6) })
	}, timer)[0]
	expect(t, got, `"writes":[{"do":"append"`)
}

func TestAChangeOfPeersLeavesTheGroup(t *testing.T) {
	atLast := strings.NewReplacer(`"node":1`, `"node":2`).Replace
	got := answers(t, func(env *Env) { env.Peers[0] = 1; env.ReportState(env.Groups) }, atLast(start), atLast(timer))
	expect(t, got[1], "[0,1,2]")
}

func TestAFindingHasNoAddress(t *testing.T) {
	expect(t, answers(t, func(env *Env) { panic([]*Env{env}) }, timer)[0], "panic: [0x...]")
}

func TestALeaseNeedsAUnit(t *testing.T) {
	expect(t, fmt.Sprint(Protocol[*scripted]{Lease: 30}.validate()), "30ns")
}
