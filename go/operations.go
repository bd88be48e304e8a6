package stampede

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand"
	"reflect"
	"strconv"
	"strings"
)

// Operations are a workload of your own.
//
// The model is Initial and Step, as in Porcupine. Step returns whether the answer is possible in that
// state, and the next state. It must not change the state that it gets, and the next state must not
// depend on the answer, which may be lost. States are compared by content, through pointers, and a nil
// slice or map equals an empty one. Without Step, only your invariants judge the answers.
type Operations struct {
	Writes  []string            // the types of operation that may change the state
	Reads   []string            // and those that never do
	Draw    func(draw Draw) any // returns the operands
	Initial func() any
	Step    func(state any, operation Operation, answer Answer) (possible bool, next any)
}

// A Draw says that a client is about to invoke an own operation.
type Draw struct {
	Type   string
	Client int
	Unique int64   // no other operation of the run has this number
	Recent []*Call // the latest answered operations of all clients; the newest is last
	Rand   *rand.Rand
}

// An Operation is an own one, as the model gets it.
type Operation struct {
	Type     string  `json:"type"`
	Operands Encoded `json:"operands"`
}

// An Answer is what a node has given to [Env.Reply].
type Answer struct {
	Lost  bool // the client has heard none
	Value JSON
}

// Is says whether the answer is lost, or has the JSON of value. A nil slice or map equals an empty one.
func (a Answer) Is(value any) bool {
	if a.Lost {
		return true
	}
	text := orNull(string(a.Value))
	return sameAnswer(decoded(text), decoded(encodeWhole(value, judged))) || decodesTo(text, value)
}

// decodesTo finds the equal values whose JSON differs: in nil and empty bytes, or in a field with the
// tag `stampede:"-"`.
func decodesTo(text []byte, value any) bool {
	if value == nil {
		return false
	}
	other := reflect.New(reflect.TypeOf(value))
	if json.Unmarshal(text, other.Interface()) != nil {
		return false
	}
	var c comparer
	same := c.same(shapes{}.of(other.Elem()), shapes{}.of(reflect.ValueOf(value)), false) && !c.unsure
	// Unmarshal skips null and unknown keys.
	return same && sameJSON(text, encode(other.Interface()))
}

func decoded(text []byte) (value any) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(&value); err != nil {
		panic(err)
	}
	return value
}

// sameAnswer compares decoded JSON. It takes null for an empty list or object too.
func sameAnswer(a, b any) bool {
	if a == nil {
		a, b = b, a
	}
	switch a := a.(type) {
	case []any:
		other, same := b.([]any)
		same = (same || b == nil) && len(a) == len(other)
		for i := 0; same && i < len(a); i++ {
			same = sameAnswer(a[i], other[i])
		}
		return same
	case map[string]any:
		other, same := b.(map[string]any)
		for key, part := range a {
			otherPart, found := other[key]
			if !found || !sameAnswer(part, otherPart) {
				return false
			}
		}
		return (same || b == nil) && len(a) == len(other)
	}
	return a == b
}

func (o *Operations) declare(hello map[string]any) {
	types := []map[string]any{}
	for i, name := range append(o.Writes[:len(o.Writes):len(o.Writes)], o.Reads...) {
		types = append(types, map[string]any{"name": name, "reads": i >= len(o.Writes)})
	}
	hello["workload"], hello["operations"] = "own", types
	if o.Step == nil {
		hello["promise"] = Unchecked
	}
}

func (o *Operations) draw(given *input) {
	current.rand.Seed(int64(given.Random))
	rand.Seed(int64(given.Random))
	operands := encodeWhole(o.Draw(Draw{given.Type, given.Client, given.Unique, given.Recent, current.rand}), judged)
	current.begin("return").raw("value", operands)
}

// states are those of the model in one run. Stampede knows them by their places.
type states struct {
	all    []any
	texts  []string
	places map[string]int // by text
}

// textOf shows all fields, exported or not, and what pointers point at. A nil slice or map shows as an
// empty one.
func textOf(state any) string {
	var text strings.Builder
	depths := map[*shape]int{} // of the shapes that are being written, to end a cycle
	var write func(s *shape)
	write = func(s *shape) {
		if depth, isOpen := depths[s]; isOpen {
			fmt.Fprint(&text, "^", depth)
			return
		}
		depths[s] = len(depths)
		fmt.Fprintf(&text, "(%s %v %q", s.kind, s.named, s.text)
		for _, one := range s.parts {
			text.WriteString(strconv.Quote(one.name))
			write(one.shape)
		}
		text.WriteByte(')')
		delete(depths, s)
	}
	write(shapes{}.of(reflect.ValueOf(state)))
	return text.String()
}

func (s *states) placeOf(state any) int {
	text := textOf(state)
	if place, known := s.places[text]; known {
		return place
	}
	if s.places == nil {
		s.places = map[string]int{}
	}
	s.places[text] = len(s.all)
	s.all, s.texts = append(s.all, state), append(s.texts, text)
	return len(s.all) - 1
}

func (o *Operations) step(given *input, known *states) {
	var possible bool
	var next any
	if given.Operation == nil {
		possible, next = true, o.Initial()
	} else {
		state := known.all[given.State]
		possible, next = o.Step(state, *given.Operation, Answer{len(given.Answer) == 0, given.Answer})
		if textOf(state) != known.texts[given.State] {
			current.refuse("the model's Step has changed the state that it got",
				"Return a changed copy. Copy a slice before an append too, since states would share its array.")
		}
	}
	if possible {
		place := known.placeOf(next)
		current.begin("return").number("value", int64(place))
	}
}
