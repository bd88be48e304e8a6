package stampede

import (
	"fmt"
	"math/rand"
	"reflect"
)

// Operations are a workload of your own.
//
// The model is Initial and Step, as in Porcupine. Step returns whether the answer is possible in that
// state, and the next state. It must not change the state that it gets, and the next state must not
// depend on the answer, which may be lost. States are compared by reflect.DeepEqual. Without Step,
// only your invariants judge the answers.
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

// Is says whether the answer is lost, or has the JSON of value.
func (a Answer) Is(value any) bool { return a.Lost || sameJSON(a.Value, encode(value)) }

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
	operands := encode(o.Draw(Draw{given.Type, given.Client, given.Unique, given.Recent, current.rand}))
	current.begin("return").raw("value", operands)
}

// states are those of the model in one run. Stampede knows them by their places.
type states struct {
	all    []any
	texts  []string
	places map[string][]int // by text
}

// textOf shows all fields, exported or not. A pointer inside the state shows as its address.
func textOf(state any) string { return fmt.Sprintf("%T %#v", state, state) }

func (s *states) placeOf(state any) int {
	text := textOf(state)
	for _, place := range s.places[text] {
		if reflect.DeepEqual(s.all[place], state) {
			return place
		}
	}
	if s.places == nil {
		s.places = map[string][]int{}
	}
	s.places[text] = append(s.places[text], len(s.all))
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
			current.refuse("the model's Step has changed the state that it got", "Return a changed copy.")
		}
	}
	if possible {
		place := known.placeOf(next)
		current.begin("return").number("value", int64(place))
	}
}
