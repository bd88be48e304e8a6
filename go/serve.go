package stampede

import (
	"bufio"
	"fmt"
	"hash/crc32"
	"io"
	"math/rand"
	"os"
	"path"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"unsafe"
)

// input has the keys of all inputs of the node protocol, version 1.
type input struct {
	Input   string  `json:"input"`
	Run     int64   `json:"run"`
	Node    int     `json:"node"`
	Now     int64   `json:"now"`
	SetBack int64   `json:"clock_set_back"`
	Random  uint64  `json:"random"`
	Verbose bool    `json:"verbose"`
	Recheck bool    `json:"recheck"`
	From    int     `json:"from"`
	Type    string  `json:"type"`
	Body    JSON    `json:"body"`
	Bytes   []byte  `json:"bytes"`
	Name    string  `json:"name"`
	Key     JSON    `json:"key"`
	Request Request `json:"request"`
	Token   JSON    `json:"token"`
	Nodes   JSON    `json:"nodes"`
	Waiting []int   `json:"waiting"`
	Clocks  []int64 `json:"clocks"`
	up      []int   // Nodes, in a check

	Names  []string `json:"names"`
	Down   []int    `json:"down"`
	Time   int64    `json:"time"`
	Step   int64    `json:"step"`
	Healed bool     `json:"healed"`
	Events []event  `json:"events"`

	Client    int        `json:"client"`
	Unique    int64      `json:"unique"`
	Recent    []*Call    `json:"recent"`
	State     int        `json:"state"`
	Operation *Operation `json:"operation"`
	Answer    JSON       `json:"answer"`

	Incarnation int              `json:"incarnation"`
	Version     int              `json:"version"`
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

type run[N Node] struct {
	nodes    []N
	envs     []*Env
	compared comparisons
	record   record
	states   states
	check    *input // the latest such input
}

type server[N Node] struct {
	protocol Protocol[N]
	runs     map[int64]*run[N]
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
	enterSimulation()
	defer leaveSimulation()
	if err := serve(protocol, build(), pipe(3), pipe(4)); err != nil {
		fmt.Fprintln(os.Stderr, "stampede:", err)
		os.Exit(2)
	}
}

func serve[N Node](protocol Protocol[N], build string, in io.Reader, out io.Writer) error {
	if err := protocol.validate(); err != nil {
		return err
	}
	s := &server[N]{protocol: protocol, runs: map[int64]*run[N]{}}
	current.rand = rand.New(&current)
	lines := bufio.NewScanner(in)
	lines.Buffer(make([]byte, 1<<16), 1<<31-1)
	_, err := out.Write(protocol.hello(build))
	reader, given := inputReader{map[string]string{}}, input{}
	for err == nil && lines.Scan() {
		if err := reader.read(lines.Bytes(), &given); err != nil {
			return err
		}
		if s.take(&given) && given.Recheck {
			s.recheck(&given)
		}
		current.effects = append(current.closeList(), '\n')
		_, err = out.Write(current.effects)
		current.effects = current.effects[:1]
	}
	if err != nil {
		return err
	}
	return lines.Err()
}

// take returns false after a panic.
func (s *server[N]) take(given *input) (returned bool) {
	defer func() {
		cause := recover() // nil after panic(nil) too
		if _, isRecorded := cause.(refusal); !returned && !isRecorded {
			current.recordPanic(withoutAddresses(fmt.Sprint(cause)), "")
		}
		current.node, current.checking = nil, false
	}()
	switch given.Input {
	case "check", "eventually":
		current.beginChecking()
		s.check(given)
	case "draw":
		current.beginChecking()
		s.protocol.Operations.draw(given)
	case "model":
		current.beginChecking()
		if s.runs[given.Run] == nil { // a model of binaries has no node
			s.runs[given.Run] = &run[N]{}
		}
		s.protocol.Operations.step(given, &s.runs[given.Run].states)
	default:
		s.step(given)
	}
	return true
}

func (s *server[N]) step(given *input) {
	current.now, current.setBack, current.verbose = given.Now, given.SetBack, given.Verbose
	current.hasSynced = false
	current.rand.Seed(int64(given.Random))
	if given.Input == "start" {
		s.start(given)
		return
	}
	node := s.runs[given.Run].nodes[given.Node]
	current.node = s.runs[given.Run].envs[given.Node]
	switch given.Input {
	case "message":
		node.OnMessage(Message{given.From, given.Type, given.Body, given.Bytes})
	case "timer":
		delete(current.node.keys, [2]string{given.Name, string(given.Key)})
		node.OnTimer(Timer{given.Name, given.Key})
	case "request":
		node.OnRequest(given.Request)
	case "synced":
		if string(given.Token) != nilToken {
			any(node).(Syncer).OnSynced(given.Token)
		} else if syncer, ok := any(node).(Syncer); ok {
			syncer.OnSynced(JSON("null"))
		}
	}
}

func (s *server[N]) start(given *input) {
	for _, number := range given.Forget {
		delete(s.runs, number)
	}
	env := &Env{ID: given.Node, Groups: given.Groups, Incarnation: given.Incarnation, workload: s.protocol.Workload,
		knobs: map[string]bool{}, defects: map[string]bool{}, keys: map[[2]string]*compared{}}
	env.Version = 1
	if given.Version != 0 {
		env.Version = given.Version
	}
	given.Nodes.Decode(&env.Nodes)
	env.Disk = Disk{&diskState{env: env, records: given.Disk.Records, log: given.Disk.Log, dropped: given.Disk.Dropped}}
	for name, members := range given.Groups {
		for i, member := range members {
			if member == env.ID {
				env.Group, env.Peers = name, append(append([]int{}, members[:i]...), members[i+1:]...)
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
	r := s.runs[given.Run]
	if r == nil {
		r = &run[N]{nodes: make([]N, env.Nodes), envs: make([]*Env, env.Nodes), record: newRecord(),
			compared: comparisons{make([]*compared, env.Nodes), map[place][]*compared{}}}
		s.runs[given.Run] = r
	}
	env.compared, r.compared.data[env.ID] = &r.compared, nil
	// The functions of math/rand then repeat too, though they shrink less well than Env.Rand.
	rand.Seed(int64(given.Random))
	current.node = env
	node := s.protocol.New()
	r.nodes[env.ID], r.envs[env.ID] = node, env
	node.OnStart(env)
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

// callers returns the frames of this goroutine, up to the loop of steps if it is in that.
func callers() (all []runtime.Frame, inStep bool) {
	counters := make([]uintptr, 1<<10)
	count := runtime.Callers(2, counters)
	frames := runtime.CallersFrames(counters[:count])
	for more := true; more; {
		var frame runtime.Frame
		if frame, more = frames.Next(); strings.HasPrefix(frame.Function, ourPrefix+"serve") {
			return all, true
		}
		all = append(all, frame)
	}
	return all, count == len(counters)
}

var heapAddress = regexp.MustCompile(`0x[0-9a-f]{10,12}\b`)

// withoutAddresses hides what %v prints for a pointer, which differs when the run is made again.
func withoutAddresses(text string) string { return heapAddress.ReplaceAllLiteralString(text, "0x...") }

// recordPanic writes the finding. Its stack has no addresses and no arguments, which would differ
// from process to process.
func (s *step) recordPanic(what, advice string) {
	frames, _ := callers()
	var own []runtime.Frame
	var lines []string
	for _, frame := range frames {
		isOurs := strings.HasPrefix(frame.Function, ourPrefix) && !strings.HasSuffix(frame.File, "_test.go")
		if !strings.HasPrefix(frame.Function, "runtime.") && !isOurs && len(lines) < 40 {
			lines = append(lines, fmt.Sprintf("%s:%d in %s", frame.File, frame.Line, frame.Function))
			own = append(own, frame)
		}
	}
	// The outermost frame is a handler of the node. Libraries are in other directories.
	location := ""
	for _, frame := range own {
		if directory, _ := path.Split(own[len(own)-1].File); location == "" && strings.HasPrefix(frame.File, directory) {
			location = fmt.Sprintf("%s:%d in %s", path.Base(frame.File), frame.Line, frame.Function)
		}
	}
	s.begin("exception").text("what", "panic: "+what).text("details", advice+strings.Join(lines, "\n")).
		text("type", "panic").text("location", location)
}

// A pipe is a descriptor that blocks its thread. An os.File would wake other threads at each step.
type pipe int

// If Go's scheduler knows that a thread waits, it wakes another to look for work. That is needed only
// if the program has other goroutines.
func (p pipe) call(number uintptr, buffer []byte) (int, error) {
	var count uintptr
	var errno syscall.Errno
	if hasBackground {
		count, _, errno = syscall.Syscall(number, uintptr(p), uintptr(unsafe.Pointer(&buffer[0])), uintptr(len(buffer)))
	} else {
		count, _, errno = syscall.RawSyscall(number, uintptr(p), uintptr(unsafe.Pointer(&buffer[0])), uintptr(len(buffer)))
	}
	if errno != 0 {
		return 0, errno
	}
	return int(count), nil
}

func (p pipe) Read(buffer []byte) (int, error) {
	for {
		count, err := p.call(syscall.SYS_READ, buffer)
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
		count, err := p.call(syscall.SYS_WRITE, line[written:])
		if err == nil {
			written += count
		} else if err != syscall.EINTR {
			return written, err
		}
	}
	return len(line), nil
}
