package stampede

import (
	"encoding/json"
	"math"
	"math/big"
	"math/rand"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"
)

type (
	lower  struct{ writer int }
	dashed struct {
		Key   string
		Local int `json:"-"`
	}
	excused struct {
		sync.Mutex
		Key   string
		cache int `stampede:"-"`
	}
	optional struct {
		Count *int  `json:",omitempty"`
		List  []int `json:",omitempty"`
	}
	inner    struct{ N int }
	shadowed struct {
		inner
		N int
	}
	put struct{ Key, Value string }
	get struct{ Value, Key string }
	// Its JSON has only the whole part.
	rounded float64
	ring    struct {
		value int
		next  *ring
	}
	boxed  struct{ Shown, Other any }
	closed struct{ held any }
)

func (r rounded) MarshalJSON() ([]byte, error) { return json.Marshal(int(r)) }

func ringOf(a, b int) *ring {
	first := &ring{value: a}
	first.next = &ring{b, first}
	return first
}

// The values of a row are equal. Those of different rows are not.
func rowsOfValues() [][]any {
	zero, instant := 0, time.Unix(5, 6)
	return [][]any{
		{1, 1.0, uint8(1), float32(1)}, {0, math.Copysign(0, -1), &zero}, {0.1}, {math.Nextafter(0.1, 1)},
		{int64(1<<62 + 1)}, {int64(1 << 62)}, {uint64(math.MaxUint64)}, {true}, {"1"},
		{new(big.Int).Lsh(big.NewInt(1), 80)}, {new(big.Int).SetBit(big.NewInt(1), 80, 1)},
		{lower{1}, &lower{1}}, {lower{2}},
		{dashed{"k", 1}}, {dashed{"k", 2}},
		{&excused{Key: "k", cache: 1}, &excused{Key: "k", cache: 2}}, {&excused{Key: "l"}},
		{optional{}, optional{List: []int{}}}, {optional{Count: &zero}},
		{shadowed{inner{1}, 3}}, {shadowed{inner{2}, 3}},
		{put{"a", "b"}}, {get{"b", "a"}},
		{rounded(7.25)}, {rounded(7.5)},
		{[]byte("a")}, {"YQ=="}, {"a"}, {"\xff"}, {"\xfe"}, {"\ufffd"},
		{map[string]int{"\xff": 1}}, {map[string]int{"\xfe": 1}}, {map[string]int{"2": 1}}, {map[int]int{2: 1}},
		{[]int(nil), []int{}, [0]int{}}, {map[string]int(nil), map[string]int{}}, {[]byte(nil), []byte{}},
		{[]int{1, 2}, []any{1.0, 2}, [2]int64{1, 2}}, {[]int{2, 1}},
		{instant.UTC(), instant.In(time.FixedZone("east", 3600))}, {instant.Add(1).UTC()},
		{ringOf(1, 2), ringOf(1, 2)}, {ringOf(1, 3)},
	}
}

var containers = []func(any) any{
	func(value any) any { return []any{0, value} },
	func(value any) any { return map[string]any{"a": value, "b": 0} },
	func(value any) any { return boxed{Shown: value} },
	func(value any) any { return &boxed{Other: value} },
	func(value any) any { return closed{value} },
}

// outcome gives one value to each of two nodes. It returns "same" or "different", as Stampede would
// judge what they wrote, or else the finding.
func outcome(t *testing.T, give func(*Env, any), a, b any) string {
	t.Helper()
	values := map[int]any{1: a, 2: b}
	lines := answers(t, func(env *Env) { give(env, values[env.ID]) },
		strings.Replace(start, `"node":1`, `"node":2`, 1), timer, strings.Replace(timer, `"node":1`, `"node":2`, 1))
	var effects [2][]map[string]any
	for i, line := range lines[1:3] {
		decoder := json.NewDecoder(strings.NewReader(line))
		decoder.UseNumber()
		if err := decoder.Decode(&effects[i]); err != nil {
			t.Fatal(err, line)
		}
		if what, isFinding := effects[i][0]["what"].(string); isFinding {
			return what
		}
	}
	if reflect.DeepEqual(effects[0], effects[1]) {
		return "same"
	}
	return "different"
}

func execute(env *Env, value any) { env.Execute(1, value) }

func TestDrawnPairsCompareExactly(t *testing.T) {
	random, rows, counts := rand.New(rand.NewSource(1)), rowsOfValues(), map[string]int{}
	for i, row := range rows {
		for j, other := range rows {
			draws := 2
			if i == j {
				draws = 30
			}
			for draw := 0; draw < draws; draw++ {
				a, b := row[random.Intn(len(row))], other[random.Intn(len(other))]
				for depth := draw % 2 * (1 + random.Intn(3)); depth > 0; depth-- {
					wrap := containers[random.Intn(len(containers))]
					a, b = wrap(a), wrap(b)
				}
				got := outcome(t, []func(*Env, any){execute, (*Env).ReportData}[random.Intn(2)], a, b)
				if strings.HasPrefix(got, "panic: two values differ in ") {
					got = "refused"
				}
				if counts[got]++; (got == "same") != (i == j) {
					t.Errorf("%s: %#v and %#v", got, a, b)
				}
			}
		}
	}
	if len(counts) != 3 || counts["refused"] < 100 {
		t.Error(counts)
	}
}

func TestARefusalNamesTheDifference(t *testing.T) {
	expect(t, outcome(t, execute, boxed{Other: []lower{{1}}}, boxed{Other: []lower{{2}}}), "stampede.boxed.Other[].writer")
	expect(t, outcome(t, execute, put{}, get{}), "the types stampede.get and stampede.put")
	expect(t, outcome(t, execute, closed{func() {}}, closed{func() {}}), ".held (a func or channel)")
	expect(t, outcome(t, execute, closed{JSON("1")}, closed{JSON("2")}), ".held (its value)")
	expect(t, outcome(t, execute, math.Inf(1), 0), "a float64 has no JSON")
}

func TestAValueEqualsWhatAMessageMakesOfIt(t *testing.T) {
	type command struct {
		Key  string
		List []int
	}
	sent := command{Key: "k"}
	var decoded any
	JSON(encode(sent)).Decode(&decoded)
	for _, received := range []any{JSON(encode(sent)), json.RawMessage(`{"List": null, "Key": "k"}`), decoded} {
		if got := outcome(t, execute, sent, received); got != "same" {
			t.Errorf("%s: %#v", got, received)
		}
	}
	if got := outcome(t, execute, sent, JSON(`{"Key":"l","List":null}`)); got != "different" {
		t.Error(got)
	}
}

var encodings int

type counted struct{ N int }

func (c counted) MarshalJSON() ([]byte, error) {
	encodings++
	return json.Marshal(c.N)
}

func TestACommandThatAllNodesExecuteIsEncodedOnce(t *testing.T) {
	encodings = 0
	if got := outcome(t, execute, counted{1}, counted{1}); got != "same" || encodings != 1 {
		t.Error(got, encodings)
	}
}

func TestAValueIsComparedAsItWasWhenGiven(t *testing.T) {
	count := 0
	changes := func(env *Env, value any) { count++; execute(env, value) }
	if got := outcome(t, changes, [1]struct{ N *int }{{&count}}, [1]struct{ N *int }{{&count}}); got != "different" {
		t.Error(got)
	}
}
