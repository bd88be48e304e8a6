package stampede

import (
	"bufio"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"math/rand"
	"os"
	"runtime"
	"strings"
	"syscall"
)

// input has the keys of all inputs of the node protocol, version 1.
type input struct {
	Input   string  `json:"input"`
	Run     int64   `json:"run"`
	Node    int     `json:"node"`
	Now     int64   `json:"now"`
	Random  uint64  `json:"random"`
	Verbose bool    `json:"verbose"`
	From    int     `json:"from"`
	Type    string  `json:"type"`
	Body    JSON    `json:"body"`
	Bytes   []byte  `json:"bytes"`
	Name    string  `json:"name"`
	Key     JSON    `json:"key"`
	Request Request `json:"request"`
	Token   JSON    `json:"token"`
	Nodes   JSON    `json:"nodes"`

	Incarnation int              `json:"incarnation"`
	Groups      map[string][]int `json:"groups"`
	Knobs       []string         `json:"knobs"`
	Defect      string           `json:"defect"`
	Forget      []int64          `json:"forget"`
	Disk        struct {
		Records map[string]JSON `json:"records"`
		Log     []JSON          `json:"log"`
		Dropped int             `json:"dropped"`
	} `json:"disk"`
}

type running[N Node] struct {
	node N
	env  *Env
}

type server[N Node] struct {
	protocol Protocol[N]
	step     step
	runs     map[int64][]running[N]
}

// Serve takes the steps that Stampede asks for, until it closes the pipe. A panic in a step becomes
// a finding with its stack.
func Serve[N Node](protocol Protocol[N]) {
	if os.Getenv("STAMPEDE_NODE") == "" {
		fmt.Fprintln(os.Stderr, `This is a node. Hunt it: stampede hunt --node "go run ."`)
		os.Exit(2)
	}
	// Steps come one at a time. Idle threads would only spin.
	runtime.GOMAXPROCS(1)
	if err := serve(protocol, pipe(3), pipe(4)); err != nil {
		fmt.Fprintln(os.Stderr, "stampede:", err)
		os.Exit(2)
	}
}

func serve[N Node](protocol Protocol[N], in io.Reader, out io.Writer) error {
	s := &server[N]{protocol: protocol, runs: map[int64][]running[N]{}}
	s.step.rand = rand.New(&s.step)
	lines := bufio.NewScanner(in)
	lines.Buffer(make([]byte, 1<<16), 1<<31-1)
	_, err := out.Write(protocol.hello())
	for err == nil && lines.Scan() {
		var given input
		if err := json.Unmarshal(lines.Bytes(), &given); err != nil {
			return err
		}
		s.step.effects = append(s.step.effects[:0], '[')
		s.take(&given)
		if len(s.step.effects) > 1 {
			s.step.effects = append(s.step.effects, '}')
		}
		s.step.effects = append(s.step.effects, "]\n"...)
		_, err = out.Write(s.step.effects)
	}
	if err != nil {
		return err
	}
	return lines.Err()
}

func (s *server[N]) take(given *input) {
	defer func() {
		if cause := recover(); cause != nil {
			s.step.begin("exception").text("what", fmt.Sprint("panic: ", cause)).text("details", stack())
		}
	}()
	s.step.node = nil
	if given.Input == "check" {
		s.check(given)
		return
	}
	s.step.now, s.step.verbose = given.Now, given.Verbose
	s.step.rand.Seed(int64(given.Random))
	if given.Input == "start" {
		s.start(given)
		return
	}
	one := s.runs[given.Run][given.Node]
	s.step.node = one.env
	switch given.Input {
	case "message":
		one.node.OnMessage(Message{given.From, given.Type, given.Body, given.Bytes})
	case "timer":
		one.node.OnTimer(Timer{given.Name, given.Key})
	case "request":
		one.node.OnRequest(given.Request)
	case "synced":
		any(one.node).(Syncer).OnSynced(given.Token)
	}
}

func (s *server[N]) start(given *input) {
	for _, run := range given.Forget {
		delete(s.runs, run)
	}
	env := &Env{ID: given.Node, Groups: given.Groups, Incarnation: given.Incarnation, step: &s.step,
		knobs: map[string]bool{}, defects: map[string]bool{}}
	given.Nodes.Decode(&env.Nodes)
	env.Disk = Disk{env, given.Disk.Records, given.Disk.Log, given.Disk.Dropped}
	for name, members := range given.Groups {
		for i, member := range members {
			if member == env.ID {
				env.Group, env.Peers = name, append(members[:i:i], members[i+1:]...)
			}
		}
	}
	for _, knob := range s.protocol.Knobs {
		env.knobs[knob] = false
	}
	for _, knob := range given.Knobs {
		env.knobs[knob] = true
	}
	for _, defect := range s.protocol.Defects {
		env.defects[defect.Name] = defect.Name == given.Defect
	}
	if s.runs[given.Run] == nil {
		s.runs[given.Run] = make([]running[N], env.Nodes)
	}
	// The functions of math/rand then repeat too, though they shrink less well than Env.Rand.
	rand.Seed(int64(given.Random))
	s.step.node = env
	node := s.protocol.New()
	s.runs[given.Run][env.ID] = running[N]{node, env}
	node.OnStart(env)
}

func (s *server[N]) check(given *input) {
	var ids []int
	given.Nodes.Decode(&ids)
	run := s.runs[given.Run]
	nodes := make([]N, len(run))
	for _, id := range ids {
		nodes[id] = run[id].node
	}
	for _, invariant := range s.protocol.Invariants {
		if err := invariant.Check(nodes); err != nil {
			what := err.Error()
			s.step.begin("violate").text("name", invariant.Name).text("what", what)
		}
	}
}

// build returns a checksum of this program, or "" if that cannot be read.
func build() string {
	program, err := os.Open("/proc/self/exe")
	if err != nil {
		return ""
	}
	defer program.Close()
	checksum := crc32.NewIEEE()
	if _, err := io.Copy(checksum, program); err != nil {
		return ""
	}
	return fmt.Sprintf("go-%08x", checksum.Sum32())
}

// stack has no addresses and no arguments, which would differ from process to process.
func stack() string {
	counters := make([]uintptr, 40)
	frames := runtime.CallersFrames(counters[:runtime.Callers(1, counters)])
	_, thisFile, _, _ := runtime.Caller(0)
	var lines []string
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		if strings.HasPrefix(frame.Function, "stampede.serve") {
			break
		}
		if !strings.HasPrefix(frame.Function, "runtime.") && frame.File != thisFile {
			lines = append(lines, fmt.Sprintf("%s:%d in %s", frame.File, frame.Line, frame.Function))
		}
	}
	return strings.Join(lines, "\n")
}

// A pipe is a descriptor that blocks its thread. An os.File would wake other threads at each step.
type pipe int

func (p pipe) Read(buffer []byte) (int, error) {
	for {
		count, err := syscall.Read(int(p), buffer)
		switch {
		case err == syscall.EINTR:
		case err != nil:
			return 0, err
		case count == 0:
			return 0, io.EOF
		default:
			return count, nil
		}
	}
}

func (p pipe) Write(line []byte) (int, error) {
	for written := 0; written < len(line); {
		count, err := syscall.Write(int(p), line[written:])
		if err == nil {
			written += count
		} else if err != syscall.EINTR {
			return written, err
		}
	}
	return len(line), nil
}
