package stampede

import (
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
