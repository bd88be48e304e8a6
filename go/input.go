package stampede

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
)

// An inputReader decodes the lines that Stampede writes. Nearly all are messages and timers, and
// encoding/json would take longer for those than a typical node takes for its step.
type inputReader struct {
	names map[string]string // of inputs, messages and timers, so that each is allocated once
}

func (r *inputReader) read(line []byte, given *input) error {
	if *given = (input{}); r.readStep(line, given) {
		return nil
	}
	*given = input{}
	return json.Unmarshal(line, given)
}

// readStep returns false for a line with another key, or with spaces or escapes outside of the
// node's own values.
func (r *inputReader) readStep(line []byte, given *input) bool {
	for separator := byte('{'); len(line) > 1 && line[0] == separator; separator = ',' {
		key, rest, _ := bytes.Cut(line[1:], []byte(":"))
		size := sizeOfValue(rest)
		if size == 0 || !r.readKey(key, rest[:size], given) {
			return false
		}
		line = rest[size:]
	}
	return given.Input != "" && string(line) == "}"
}

func (r *inputReader) readKey(key, value []byte, given *input) bool {
	switch string(key) {
	case `"input"`:
		return r.readName(value, &given.Input)
	case `"type"`:
		return r.readName(value, &given.Type)
	case `"name"`:
		return r.readName(value, &given.Name)
	case `"run"`:
		return readNumber(value, &given.Run)
	case `"node"`:
		return readNumber(value, &given.Node)
	case `"from"`:
		return readNumber(value, &given.From)
	case `"now"`:
		return readNumber(value, &given.Now)
	case `"random"`:
		return readNumber(value, &given.Random)
	case `"recheck"`:
		given.Recheck = true
		return string(value) == "true"
	case `"waiting"`:
		return readNumbers(value, &given.Waiting)
	case `"clocks"`:
		return readNumbers(value, &given.Clocks)
	case `"request"`:
		return json.Unmarshal(value, &given.Request) == nil
	case `"body"`:
		return given.Body.UnmarshalJSON(bytes.TrimSpace(value)) == nil
	case `"key"`:
		return given.Key.UnmarshalJSON(bytes.TrimSpace(value)) == nil
	case `"bytes"`:
		given.Bytes = make([]byte, len(value))
		size, err := base64.StdEncoding.Decode(given.Bytes, bytes.Trim(value, `"`))
		given.Bytes = given.Bytes[:size]
		return err == nil && value[0] == '"'
	}
	return false
}

func (r *inputReader) readName(value []byte, name *string) bool {
	if known, found := r.names[string(value)]; found {
		*name = known
		return true
	}
	if json.Unmarshal(value, name) != nil {
		return false
	}
	r.names[string(value)] = *name
	return true
}

func readNumber[T int | int64 | uint64](digits []byte, number *T) bool {
	for _, digit := range digits {
		if digit < '0' || digit > '9' {
			return false
		}
		*number = *number*10 + T(digit-'0')
	}
	return len(digits) <= 18 // more might overflow
}

func readNumbers[T int | int64](list []byte, numbers *[]T) bool {
	if list[0] != '[' {
		return false
	}
	*numbers = make([]T, 0, len(list)/10) // a clock has ten digits
	for rest := list[1 : len(list)-1]; len(rest) > 0; {
		var digits []byte
		var number T
		if digits, rest, _ = bytes.Cut(rest, []byte(",")); !readNumber(digits, &number) {
			return false
		}
		*numbers = append(*numbers, number)
	}
	return true
}

// sizeOfValue returns how many bytes the first value of an object's remaining text has, or 0.
func sizeOfValue(text []byte) int {
	depth, inString := 0, false
	for i := 0; i < len(text); i++ {
		switch letter := text[i]; {
		case letter == '\\':
			i++
		case letter == '"':
			inString = !inString
		case inString:
		case depth == 0 && (letter == ',' || letter == '}'):
			return i
		case letter == '{' || letter == '[':
			depth++
		case letter == '}' || letter == ']':
			depth--
		}
	}
	return 0
}
