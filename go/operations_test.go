package stampede

import "testing"

func TestAnAnswerIsComparedByContent(t *testing.T) {
	answer := Answer{Value: JSON(`{"a":null,"b":[1]}`)}
	if !answer.Is(map[string][]int{"a": {}, "b": {1}}) {
		t.Error("nil differs from an empty slice")
	}
	for _, other := range []any{nil, 1, map[string][]int{"b": {1}}, map[string][]int{"a": {0}, "b": {1}},
		map[string][]int{"a": nil, "b": nil}, map[string]any{"a": 0, "b": []int{1}}} {
		if answer.Is(other) {
			t.Errorf("it equals %v", other)
		}
	}
}

func TestAnAnswerWithAnUnexportedFieldIsRefused(t *testing.T) {
	for _, use := range []func(){
		func() { Answer{Value: JSON("{}")}.Is(lower{1}) },
		func() { (&Env{workload: UniqueIDs}).Reply(Request{}, []lower{{1}}) },
	} {
		func() {
			defer func() {
				current.effects = []byte("[")
				what, _ := recover().(refusal)
				expect(t, string(what), "its JSON leaves out")
			}()
			use()
		}()
	}
}

type generated struct {
	state     *int
	sizeCache int32
	Value     int
}

func (*generated) ProtoReflect() {}

func TestTheCachesOfAProtobufMessageAreNoPartOfIt(t *testing.T) {
	expect(t, string(encodeWhole(&generated{new(int), 2, 7}, carried)), `{"Value":7}`)
}

func TestStatesOfAModelAreComparedByContent(t *testing.T) {
	var known states
	for place, equal := range [][]any{
		{ringOf(1, 2), ringOf(1, 2)}, {ringOf(1, 3)}, {[]int(nil), []int{}}, {closed{&lower{1}}, closed{&lower{1}}},
	} {
		for _, state := range equal {
			if got := known.placeOf(state); got != place {
				t.Errorf("%#v has the place %d, not %d", state, got, place)
			}
		}
	}
}

func TestAnAnswerEqualsAValueWithOtherJSON(t *testing.T) {
	type tagged struct {
		Data []byte
		By   int `stampede:"-"`
	}
	for text, equal := range map[string]bool{
		`{"Data":null,"By":2}`: true, `{"Data":"","By":0}`: true, `{"Data":"AA==","By":0}`: false,
		`{"Data":null,"By":0,"More":1}`: false, `null`: false,
	} {
		if (Answer{Value: JSON(text)}).Is(tagged{}) != equal {
			t.Errorf("Is of %s is not %v", text, equal)
		}
	}
	if (Answer{Value: JSON("null")}).Is("") {
		t.Error("null equals an empty string")
	}
}
