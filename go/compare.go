package stampede

// Stampede compares commands and data as JSON, which is not exact for values of Go. It drops
// unexported fields, types and invalid UTF-8, and it tells a nil slice from an empty one. So this
// file compares the values themselves too. Equal values get the same JSON, and different values
// with the same JSON are refused.

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"sort"
	"strconv"
	"sync"
	"time"
)

// A compared value is a command or the data of a node.
type compared struct {
	text  []byte
	shape *shape
	flat  any // the value itself, if == compares all of it
}

// comparisons has the values of one run.
type comparisons struct {
	data     []*compared // the latest of each node, or nil
	commands map[place][]*compared
}

type place struct {
	group string
	index uint64
}

// compare prepares value for a check that holds it against others, of which some may be nil.
func compare(value any, others []*compared) (result *compared, isNew bool) {
	var flat any
	// Each node executes each command, and again after each restart. That needs no second encoding.
	if value != nil && isFlat(reflect.TypeOf(value)) {
		flat = value
		for _, other := range others {
			if other != nil && other.flat == flat {
				return other, false
			}
		}
	}
	result = &compared{encode(value), shapes{}.of(reflect.ValueOf(value)), flat}
	for _, other := range others {
		if other != nil {
			var c comparer
			if c.same(result.shape, other.shape, false) && !c.unsure {
				return other, false
			}
		}
	}
	for _, other := range others {
		var c comparer
		if other != nil && sameJSON(result.text, other.text) && !c.same(result.shape, other.shape, false) {
			current.refuse(fmt.Sprintf("two values differ in %T%s (%s), and their JSON does not show it", value, c.path, c.how),
				"Pass a value whose JSON shows the difference, or tag a field that does not matter with `stampede:\"-\"`.")
		}
	}
	return result, true
}

var flatTypes = map[reflect.Type]bool{}

// isFlat says whether the type is made only of bools, numbers and strings, so that a copy is deep.
func isFlat(of reflect.Type) bool {
	flat, known := flatTypes[of]
	if !known {
		kind := of.Kind()
		flat = kind <= reflect.Complex128 || kind == reflect.String || kind == reflect.Struct ||
			kind == reflect.Array && isFlat(of.Elem())
		for i := 0; kind == reflect.Struct && i < of.NumField(); i++ {
			flat = flat && isFlat(of.Field(i).Type)
		}
		flatTypes[of] = flat
	}
	return flat
}

// sameJSON ignores escapes and the order of keys.
func sameJSON(a, b []byte) bool {
	if bytes.Equal(a, b) {
		return true
	}
	// Decoding is slow. Without escapes and spaces, the same content has the same bytes in another order.
	if !bytes.ContainsAny(a, "\\ \t\r\n") && !bytes.ContainsAny(b, "\\ \t\r\n") && sum(a) != sum(b) {
		return false
	}
	var values [2]any
	for i, text := range [][]byte{a, b} {
		decoder := json.NewDecoder(bytes.NewReader(text))
		decoder.UseNumber()
		if decoder.Decode(&values[i]) != nil {
			return false
		}
	}
	return reflect.DeepEqual(values[0], values[1])
}

func sum(text []byte) (total int) {
	for _, letter := range text {
		total += int(letter) * int(letter)
	}
	return total
}

// The kinds of shapes, as a refusal names them.
const (
	isNil     = "nil"
	isBool    = "a bool"
	isNumber  = "a number"
	isString  = "a string"
	isBytes   = "bytes"
	isJSON    = "JSON"
	isList    = "a slice"
	isMap     = "a map"
	isStruct  = "a struct"
	isPointer = "a pointer"
	isOpaque  = "a func or channel"
)

// A shape is a deep copy of a value. Numbers of all predeclared types are alike, and so are arrays
// and slices.
type shape struct {
	kind   string
	named  reflect.Type // nil for predeclared and unnamed types
	text   string       // of a leaf
	parts  []part
	hides  bool // a field that JSON leaves out is not zero, here or in a part
	shared bool // it is a part of several shapes, and perhaps of itself
}

type part struct {
	name   string // of a field or key
	hidden bool   // JSON leaves it out
	*shape
}

type address struct {
	pointer uintptr
	length  int
	of      reflect.Type
}

// shapes has those that were made of pointers, maps and slices.
type shapes map[address]*shape

func (made shapes) of(value reflect.Value) *shape {
	switch value.Kind() {
	case reflect.Invalid:
		return &shape{kind: isNil}
	case reflect.Interface:
		return made.of(value.Elem())
	}
	s := &shape{}
	if kind := value.Kind(); (kind == reflect.Pointer || kind == reflect.Map || kind == reflect.Slice) && !value.IsNil() {
		at := address{pointer: value.Pointer(), of: value.Type()}
		if kind == reflect.Slice {
			at.length = value.Len()
		}
		if earlier := made[at]; earlier != nil {
			earlier.shared = true
			return earlier
		}
		made[at] = s
	}
	made.fill(s, value)
	for _, one := range s.parts {
		s.hides = s.hides || one.hides
	}
	s.hides = s.hides && !hasOwnJSON(value.Type())
	return s
}

func (made shapes) fill(s *shape, value reflect.Value) {
	of := value.Type()
	if of.PkgPath() != "" {
		s.named = of
	}
	switch kind := value.Kind(); {
	case of == reflect.TypeOf(JSON{}) || of == reflect.TypeOf(json.RawMessage{}):
		s.kind, s.named, s.text = isJSON, nil, string(value.Bytes())
	case of == reflect.TypeOf(json.Number("")):
		s.kind, s.named, s.text = isJSON, nil, value.String()
	case kind == reflect.Bool:
		s.kind, s.text = isBool, strconv.FormatBool(value.Bool())
	case value.CanInt() || value.CanUint() || value.CanFloat() || value.CanComplex():
		s.kind, s.text = isNumber, digits(value)
	case kind == reflect.String:
		s.kind, s.text = isString, value.String()
	case kind == reflect.Slice && of.Elem().Kind() == reflect.Uint8:
		s.kind, s.text = isBytes, string(value.Bytes())
	case kind == reflect.Slice || kind == reflect.Array:
		s.kind, s.parts = isList, make([]part, value.Len())
		for i := range s.parts {
			s.parts[i].shape = made.of(value.Index(i))
		}
	case kind == reflect.Map:
		s.kind = isMap
		for entry := value.MapRange(); entry.Next(); {
			s.parts = append(s.parts, part{name: keyName(entry.Key()), shape: made.of(entry.Value())})
		}
		sort.Slice(s.parts, func(i, j int) bool { return s.parts[i].name < s.parts[j].name })
	case kind == reflect.Struct:
		s.kind = isStruct
		for _, field := range fieldsOf(of) {
			s.parts = append(s.parts, part{field.name, field.hidden, made.of(value.Field(field.index))})
			s.hides = s.hides || field.hidden && !value.Field(field.index).IsZero()
		}
	case value.IsZero():
		s.kind = isNil
	case kind == reflect.Pointer:
		s.kind, s.parts = isPointer, []part{{shape: made.of(value.Elem())}}
	default:
		s.kind = isOpaque
	}
}

func hasOwnJSON(of reflect.Type) bool { return isMarshaler(reflect.PointerTo(of)) }

func digits(number reflect.Value) string {
	switch {
	case number.CanInt():
		return strconv.FormatInt(number.Int(), 10)
	case number.CanUint():
		return strconv.FormatUint(number.Uint(), 10)
	case number.CanComplex():
		return fmt.Sprint(number.Complex())
	case number.Float() == 0: // also -0
		return "0"
	case number.Float() == math.Trunc(number.Float()):
		return strconv.FormatFloat(number.Float(), 'f', 0, 64)
	}
	return strconv.FormatFloat(number.Float(), 'g', -1, number.Type().Bits())
}

func keyName(key reflect.Value) string {
	switch {
	case key.Kind() == reflect.String:
		return `"` + key.String()
	case key.CanInt() || key.CanUint():
		return digits(key)
	case key.Kind() == reflect.Interface && !key.IsNil():
		return key.Elem().Type().String() + " " + keyName(key.Elem())
	}
	return fmt.Sprintf("%#v", key)
}

type field struct {
	index  int
	name   string
	hidden bool
	tagged bool // with `json:"-"`
}

var fields = map[reflect.Type][]field{}

// fieldsOf returns the fields that belong to a value. A time is its instant, in whichever zone.
func fieldsOf(of reflect.Type) []field {
	all, known := fields[of]
	for i := 0; !known && i < of.NumField(); i++ {
		one := of.Field(i)
		switch {
		case one.Tag.Get("stampede") == "-" || one.Name == "_":
		case one.Type == reflect.TypeOf(&Env{}) || one.PkgPath == "time" && one.Type == reflect.TypeOf(time.UTC):
		case one.Type == reflect.TypeOf(&sync.Mutex{}).Elem() || one.Type == reflect.TypeOf(&sync.RWMutex{}).Elem():
		case isProtobuf(of) && (one.Name == "state" || one.Name == "sizeCache"): // its runtime's caches
		default:
			tagged := one.Tag.Get("json") == "-"
			all = append(all, field{i, one.Name, !one.IsExported() && !one.Anonymous || tagged, tagged})
		}
	}
	if !known {
		fields[of] = all
	}
	return all
}

func isProtobuf(of reflect.Type) bool {
	_, has := reflect.PointerTo(of).MethodByName("ProtoReflect")
	return has
}

// A comparer compares two shapes once.
type comparer struct {
	path, how string // of the first difference. They have no keys or indexes, so one cause is one finding
	unsure    bool   // one side has been through JSON, so only the JSON of both can be compared
	begun     map[[2]*shape]bool
}

func (c *comparer) differ(how string) bool {
	c.how = how
	return false
}

func (c *comparer) same(a, b *shape, hidden bool) bool {
	if a.shared || b.shared {
		if c.begun[[2]*shape{a, b}] {
			return true
		} else if c.begun == nil {
			c.begun = map[[2]*shape]bool{}
		}
		c.begun[[2]*shape{a, b}] = true
	}
	switch {
	case a.kind == isPointer && b.kind == isPointer:
		return c.same(a.parts[0].shape, b.parts[0].shape, hidden)
	case a.kind == isPointer && b.kind != isNil:
		return c.same(a.parts[0].shape, b, hidden)
	case b.kind == isPointer && a.kind != isNil:
		return c.same(a, b.parts[0].shape, hidden)
	case a.named != nil && b.named != nil && a.named != b.named:
		return c.differ(fmt.Sprint("the types ", a.named, " and ", b.named))
	case a.kind != b.kind && !hidden && (isDecoded(a, b) || isDecoded(b, a)):
		c.unsure = true
		return true
	case a.kind != b.kind:
		return c.differ(a.kind + " and " + b.kind)
	case a.kind == isOpaque:
		return c.differ(isOpaque)
	case a.kind == isJSON:
		return sameJSON(orNull(a.text), orNull(b.text)) || c.differ("its value")
	case a.text != b.text || len(a.parts) != len(b.parts):
		return c.differ("its value")
	}
	for i, one := range a.parts {
		if one.name != b.parts[i].name {
			return c.differ("its keys")
		}
		if !c.same(one.shape, b.parts[i].shape, hidden || one.hidden) {
			if a.kind == isStruct {
				c.path = "." + one.name + c.path
			} else {
				c.path = "[]" + c.path
			}
			return false
		}
	}
	return true
}

// isDecoded says whether a may be what has become of b in a message or on the disk.
func isDecoded(a, b *shape) bool {
	isEmpty := (b.kind == isList || b.kind == isMap || b.kind == isBytes) && b.text == "" && len(b.parts) == 0
	fits := a.kind == isJSON || a.named == nil && (a.kind == isMap && b.kind == isStruct || a.kind == isNil && isEmpty)
	return fits && !b.hides
}

func orNull(text string) []byte {
	if text == "" {
		return []byte("null")
	}
	return []byte(text)
}
