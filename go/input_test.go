package stampede

import (
	"encoding/json"
	"fmt"
	"math/rand"
	"reflect"
	"testing"
)

func randomValue(random *rand.Rand, depth int) any {
	texts := []string{"", `"`, `\`, `\"`, "},", "[{", ":", "é\n"}
	switch random.Intn(3 + depth) {
	case 0:
		return texts[random.Intn(len(texts))]
	case 1:
		return random.NormFloat64()
	case 2:
		return nil
	case 3, 4:
		return []any{randomValue(random, depth-1), randomValue(random, depth-1)}
	}
	return map[string]any{texts[random.Intn(len(texts))]: randomValue(random, depth-1), "run": 7}
}

func TestStepsAreReadAsByEncodingJSON(t *testing.T) {
	random, reader, fast := rand.New(rand.NewSource(1)), inputReader{map[string]string{}}, 0
	endings := []string{"", `,"bytes":"AAEC"`, `,"bytes":""`, `,"recheck":true,"waiting":[],"clocks":[7,1000000000]`,
		`,"request":{"id":3,"keys":["a"]}`, `,"verbose":true`, `, "from": 2`, `,"now":-5`, `,"clocks":[1, 2]`, `,"waiting":null`}
	for i := 0; i < 3000; i++ {
		line := []byte(fmt.Sprintf(`{"input":"message","run":%d,"type":"T%d","body":%s,"key":%s,"random":%d%s}`,
			i, i%7, encode(randomValue(random, 4)), encode(randomValue(random, 2)), random.Int63()>>10, endings[i%10]))
		var got, want input
		if reader.readStep(line, &got) {
			fast++
		}
		if reader.read(line, &got) != nil || json.Unmarshal(line, &want) != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("%s\ngot  %+v\nwant %+v", line, got, want)
		}
	}
	if fast != 1500 {
		t.Errorf("%d lines took the fast path, not those with the first five endings", fast)
	}
}
