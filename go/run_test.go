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
