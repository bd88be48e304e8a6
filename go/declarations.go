package stampede

// Mistakes that Go's compiler accepts.

import (
	"encoding"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
)

// validate finds the functions that are missing or would never be called.
func (p Protocol[N]) validate() error {
	for _, one := range p.Invariants {
		if (one.Check == nil) == (one.CheckRun == nil) {
			return fmt.Errorf("the invariant %q needs either Check or CheckRun", one.Name)
		}
	}
	for _, one := range p.Eventually {
		if one.Check == nil {
			return fmt.Errorf("the condition %q has no Check", one.Name)
		}
	}
	if p.Lease != 0 && p.Lease.Microseconds() == 0 {
		return fmt.Errorf("the Lease is %v: multiply it by a unit, such as time.Millisecond", p.Lease)
	}
	if p.Operations != nil && (p.Operations.Draw == nil || p.Workload != "") {
		return fmt.Errorf("Operations need a Draw function, and cannot be combined with a Workload")
	}
	if p.Operations != nil && (p.Operations.Initial == nil) != (p.Operations.Step == nil) {
		return fmt.Errorf("a model needs both Initial and Step")
	}
	if p.New == nil && p.Operations == nil { // a model of binaries has no node
		return fmt.Errorf("the Protocol has no New")
	}
	return p.validateSyncer()
}

// validateSyncer finds a method that was meant to implement Syncer, the only optional interface.
func (p Protocol[N]) validateSyncer() error {
	node := reflect.TypeOf(new(N)).Elem()
	if node.Implements(reflect.TypeOf(new(Syncer)).Elem()) || node.Kind() == reflect.Interface {
		return nil
	}
	if node.Kind() == reflect.Pointer {
		node = node.Elem()
	}
	stem := func(name string) string { return strings.ToLower(strings.NewReplacer("-", "", "_", "").Replace(name)) }
	isHelper := map[string]bool{} // named after a message or timer
	for _, name := range append(append([]string{}, p.Messages...), p.Timers...) {
		isHelper["on"+stem(name)] = true
	}
	for i, methods := 0, reflect.PointerTo(node); i < methods.NumMethod(); i++ {
		method := methods.Method(i)
		fits := method.Type.NumIn() == 2 && method.Type.In(1) == reflect.TypeOf(JSON{}) && method.Type.NumOut() == 0
		name := stem(method.Name)
		if !isHelper[name] && (name == "onsynced" || fits && strings.HasPrefix(name, "onsync")) {
			return fmt.Errorf("%v.%s is never called: a Syncer has OnSynced(token stampede.JSON),"+
				" and if its receiver is a pointer, New must return a pointer", node, method.Name)
		}
	}
	return nil
}

// A use says whether a value may leave out a field with the tag `json:"-"`.
type use bool

const (
	carried use = true  // it comes back to a node, in a message or from the disk
	judged  use = false // a check must see all of it
)

// encodeWhole refuses a value whose JSON would lose a field that is not zero.
func encodeWhole(value any, how use) []byte {
	text := encode(value)
	if name := lostField(reflect.ValueOf(value), how); name != "" {
		current.refuse(fmt.Sprintf("a %T has a field that its JSON leaves out: %s", value, name),
			"Export the field, or tag it with `stampede:\"-\"` if it does not matter."+
				" Wrap a library's type in one with MarshalJSON. If MarshalJSON has a pointer receiver, pass a pointer.")
	}
	return text
}

// lostField visits what json.Marshal has visited, so it meets no cycle. It returns the greatest
// name, which does not depend on the order of a map.
func lostField(value reflect.Value, how use) (name string) {
	found := func(other string) {
		if other > name {
			name = other
		}
	}
	switch kind := value.Kind(); {
	case kind < reflect.Array || kind == reflect.String || marshalsItself(value):
	case kind == reflect.Pointer || kind == reflect.Interface:
		return lostField(value.Elem(), how)
	case (kind == reflect.Slice || kind == reflect.Array) && value.Type().Elem().Kind() >= reflect.Array:
		for i := 0; i < value.Len(); i++ {
			found(lostField(value.Index(i), how))
		}
	case kind == reflect.Map:
		for entry := value.MapRange(); entry.Next(); {
			found(lostField(entry.Value(), how))
		}
	case kind == reflect.Struct:
		for _, field := range fieldsOf(value.Type()) {
			if part := value.Field(field.index); !field.hidden {
				found(lostField(part, how))
			} else if !part.IsZero() && !(field.tagged && how == carried) {
				found(value.Type().String() + "." + field.name)
			}
		}
	}
	return name
}

var marshalers = map[reflect.Type]bool{}

// As in json.Marshal, a method with a pointer receiver counts only if the value has an address.
func marshalsItself(value reflect.Value) bool {
	if value.CanAddr() && value.Kind() != reflect.Pointer {
		value = value.Addr()
	}
	return isMarshaler(value.Type())
}

func isMarshaler(of reflect.Type) bool {
	is, known := marshalers[of]
	if !known {
		is = of.Implements(reflect.TypeOf(new(json.Marshaler)).Elem()) ||
			of.Implements(reflect.TypeOf(new(encoding.TextMarshaler)).Elem())
		marshalers[of] = is
	}
	return is
}
