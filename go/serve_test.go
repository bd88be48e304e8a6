package stampede

import (
	"errors"
	"fmt"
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
		New: func() *scripted { return &scripted{do: do} }, Knobs: []string{"on", "off"},
		Invariants: []Invariant[*scripted]{{Name: "up", Check: func(nodes []*scripted) error {
			if nodes[1] == nil {
				return errors.New("r1 is down")
			}
			return nil
		}}},
	}
	var out strings.Builder
	if err := serve(protocol, strings.NewReader(start+"\n"+strings.Join(inputs, "\n")), &out); err != nil {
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
		"serve_test.go:")
}

func TestInvariantsSeeOnlyRunningNodes(t *testing.T) {
	got := answers(t, nil, `{"input":"check","run":1,"nodes":[1]}`, `{"input":"check","run":1,"nodes":[]}`)
	expect(t, got[0]+got[1], `[][{"do":"violate","name":"up","what":"r1 is down"}]`)
}
