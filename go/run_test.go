package stampede

import (
	"fmt"
	"io"
	"strings"
	"testing"
)

func TestACheckThatWouldNeverRunIsRefused(t *testing.T) {
	for text, protocol := range map[string]Protocol[*scripted]{
		"either Check or CheckRun": {Invariants: []Invariant[*scripted]{{Name: "a"}}},
		"has no Check":             {Eventually: []Condition[*scripted]{{Name: "a"}}},
		"need a Draw":              {Operations: &Operations{}},
	} {
		expect(t, serve(protocol, "", strings.NewReader(""), io.Discard).Error(), text)
	}
}

func TestAViolationKeepsItsFactsWhenWrapped(t *testing.T) {
	facts := Violation{What: "two lead", Kind: "split", Nodes: []int{0, 2}}
	for _, err := range []error{facts, &facts, fmt.Errorf("term 3: %w", facts)} {
		violate("a", err)
		expect(t, string(current.effects), `two lead","kind":"split","nodes":[0,2],"steps":[]`)
		current.effects = []byte("[")
	}
}

func TestARecheckSeesTheMomentAfterItsStep(t *testing.T) {
	const check = `{"input":"check","run":1,"nodes":[1],"waiting":[],"clocks":[5],"names":["a"]}`
	recheck := strings.Replace(timer, "}", `,"recheck":true,"waiting":[],"clocks":[7]}`, 1)
	answer := func(do func(*Env), holds func(*Env) error) string {
		protocol := Protocol[*scripted]{
			New:        func() *scripted { return &scripted{do: do} },
			Invariants: []Invariant[*scripted]{{Name: "a", Check: func(nodes []*scripted) error { return holds(nodes[1].env) }}},
		}
		var out strings.Builder
		if err := serve(protocol, "", strings.NewReader(start+"\n"+check+"\n"+recheck), &out); err != nil {
			t.Fatal(err)
		}
		return strings.Split(out.String(), "\n")[3]
	}
	syncs := func(env *Env) { env.Disk.Sync() }
	expect(t, answer(syncs, func(*Env) error { return nil }), `[{"do":"sync"},{"do":"checked"}]`)
	expect(t, answer(syncs, func(env *Env) error { return fmt.Errorf("%v %d", env.Syncing(), env.Now().Nanosecond()) }),
		`{"do":"checked","verdicts":[{"do":"violate","name":"a","what":"true 7000"}],"momentary":true}]`)
	expect(t, answer(syncs, func(*Env) error { panic("broken") }), `"verdicts":[{"do":"exception","what":"panic: broken"`)
}
