package stampede

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"math/rand"
	"reflect"
	"sort"
	"strconv"
	"time"
	"unicode/utf8"
)

// step is the step that is being taken. All nodes of the process share it.
type step struct {
	effects  []byte
	now      int64
	setBack  int64 // microseconds by which the wall clock of the node lags behind
	verbose  bool
	node     *Env   // that takes the step
	checking bool   // an invariant, a draw or the model is asked instead
	checks   uint64 // how often they were
	state    uint64 // of SplitMix64: seeding Go's own generator takes as long as a step
	rand     *rand.Rand

	hasSynced     bool
	hasReadMoment bool // an invariant has called Env.Now or Env.Syncing
}

var current = step{now: 1e9, effects: []byte("[")}

// A refusal is a panic that is a finding already.
type refusal string

func (r refusal) Error() string { return string(r) }

// refuse records a finding before it panics, so that no recover can swallow it.
func (s *step) refuse(what, advice string) {
	s.recordPanic(what, advice+"\n")
	panic(refusal(what))
}

func (s *step) beginChecking() {
	s.checking, s.hasReadMoment = true, false
	s.checks++
}

func (s *step) Uint64() uint64 {
	s.state += 0x9E3779B97F4A7C15
	bits := (s.state ^ s.state>>30) * 0xBF58476D1CE4E5B9
	bits = (bits ^ bits>>27) * 0x94D049BB133111EB
	return bits ^ bits>>31
}
func (s *step) Int63() int64    { return int64(s.Uint64() >> 1) }
func (s *step) Seed(seed int64) { s.state = uint64(seed) }

// effect writes the keys of one effect into the step.
type effect struct{ *step }

func (s *step) begin(verb string) effect {
	if len(s.effects) > 1 {
		s.effects = append(s.effects, "},"...)
	}
	s.effects = append(append(append(s.effects, `{"do":"`...), verb...), '"')
	return effect{s}
}

// closeList ends the latest effect, and the list.
func (s *step) closeList() []byte {
	if len(s.effects) > 1 {
		s.effects = append(s.effects, '}')
	}
	s.effects = append(s.effects, ']')
	return s.effects
}

// collect returns the list of the effects that write makes, and leaves them out of the step.
func (s *step) collect(write func()) []byte {
	before := s.effects
	s.effects = []byte("[")
	write()
	list := s.closeList()
	s.effects = before
	return list
}

func (e effect) raw(key string, text []byte) effect {
	e.effects = append(append(append(append(e.effects, `,"`...), key...), `":`...), text...)
	return e
}

func (e effect) number(key string, number int64) effect {
	e.raw(key, nil)
	e.effects = strconv.AppendInt(e.effects, number, 10)
	return e
}

func (e effect) text(key, text string) effect {
	for i := 0; i < len(text); i++ {
		if text[i] < ' ' || text[i] > '~' || text[i] == '"' || text[i] == '\\' {
			return e.raw(key, encode(text))
		}
	}
	e.raw(key, nil)
	e.effects = append(append(append(e.effects, '"'), text...), '"')
	return e
}

// An Env is the world of one node. Values are encoded as by json.Marshal, at once. An
// unexported field that is not zero in a message, on the disk or in a sync's token is a finding,
// unless it has the tag `stampede:"-"` or `json:"-"`.
type Env struct {
	ID          int
	Nodes       int              // they are numbered from 0
	Groups      map[string][]int // by name
	Group       string           // that of this node
	Peers       []int            // the other nodes of that group
	Incarnation int              // counts the node's starts from 0
	Version     int              // of this start
	Disk        Disk

	compared *comparisons
	workload Workload
	knobs    map[string]bool
	defects  map[string]bool
	role     *role
	position [2]uint64
	keys     map[[2]string]*compared // of the timers that are set, by name and JSON

	// As the invariants see the node, when they are asked for that time.
	check   uint64
	clock   int64
	syncing bool
}

type role struct {
	term             uint64
	leading, serving bool
}

func (e *Env) begin(verb string) effect {
	if current.node != e {
		current.refuse(fmt.Sprintf("the Env of node %d is used outside of that node's step", e.ID), "")
	}
	return current.begin(verb)
}

// Now is the time on the node's clock, also in an invariant. It stands still during a step.
func (e *Env) Now() time.Time {
	if !current.checking {
		return timeOf(current.now)
	}
	e.mustBeChecked("Now")
	return timeOf(e.clock)
}

// WallClock is Now as a wall clock shows it: it steps back under the fault clock-set-back. Use it
// wherever the real program sends, stores or compares what its wall clock says.
func (e *Env) WallClock() time.Time {
	if current.checking {
		current.refuse("an invariant calls Env.WallClock, which only a step can read", "Call Now.")
	}
	return timeOf(current.now - current.setBack)
}

func timeOf(clock int64) time.Time { return time.UnixMicro(1_700_000_000e6 + clock).UTC() }

// Syncing tells an invariant whether the node waits for a sync, and so is ahead of its disk.
func (e *Env) Syncing() bool {
	if !current.checking {
		current.refuse("only an invariant may call Env.Syncing", "Disk.SyncThen tells a node when a sync is done.")
	}
	e.mustBeChecked("Syncing")
	return e.syncing
}

func (e *Env) mustBeChecked(method string) {
	current.hasReadMoment = true
	if e.check != current.checks {
		current.refuse(fmt.Sprintf("an invariant calls Env.%s of node %d, which Stampede has not told", method, e.ID),
			"The Env is that of a node that has crashed.")
	}
}

// Rand follows from the bits of the current step. A library may keep it.
func (e *Env) Rand() *rand.Rand { return current.rand }

// Verbose says whether somebody reads the log lines of this step. Use it for nothing else.
func (e *Env) Verbose() bool { return current.verbose }

// IsOn says whether this run has the knob on. It panics unless the knob is declared.
func (e *Env) IsOn(knob string) bool { return declared(e.knobs, "knob", knob) }

// IsPlanted says whether this run has the defect. It panics unless the defect is declared.
func (e *Env) IsPlanted(defect string) bool { return declared(e.defects, "defect", defect) }

func declared(all map[string]bool, what, name string) bool {
	on, known := all[name]
	if !known {
		current.refuse(fmt.Sprintf("the protocol declares no %s %q", what, name), "")
	}
	return on
}

// Send sends a message. It leaves when the syncs before it are done.
func (e *Env) Send(to int, messageType string, body any) {
	e.send(to, messageType, encodeWhole(body, carried))
}

// SendAtOnce sends a message that does not wait for a sync.
func (e *Env) SendAtOnce(to int, messageType string, body any) {
	e.send(to, messageType, encodeWhole(body, carried)).raw("at_once", []byte("true"))
}

// Broadcast sends to all Peers.
func (e *Env) Broadcast(messageType string, body any) {
	text := encodeWhole(body, carried)
	for _, peer := range e.Peers {
		e.send(peer, messageType, text)
	}
}

// SendBytes sends a message in another encoding. Reports show the result of describe, if that is not
// nil. It is called only in verbose steps.
func (e *Env) SendBytes(to int, messageType string, bytes []byte, describe func() any) {
	body := []byte("null")
	if describe != nil && current.verbose {
		body = encode(describe())
	}
	e.send(to, messageType, body).text("bytes", base64.StdEncoding.EncodeToString(bytes))
}

func (e *Env) send(to int, messageType string, body []byte) effect {
	if messageType == ConnectionBroke {
		current.refuse("only Stampede sends "+ConnectionBroke, "")
	}
	return e.begin("send").number("to", int64(to)).text("type", messageType).raw("body", body)
}

// SetTimer sets a timer, in place of one with the same name.
func (e *Env) SetTimer(name string, after time.Duration) { e.setTimer(name, after) }

// SetKeyedTimer sets a timer, in place of one with the same name and key.
func (e *Env) SetKeyedTimer(name string, key any, after time.Duration) {
	text := e.timerKey(name, key)
	e.setTimer(name, after).raw("key", text)
}

// timerKey gives the JSON by which keys are compared. It refuses two different structs of which JSON
// shows no field, since each timer would replace the one before.
func (e *Env) timerKey(name string, key any) []byte {
	text := encode(key)
	if string(text) == "{}" {
		at := [2]string{name, string(text)}
		e.keys[at], _ = compare(key, []*compared{e.keys[at]})
	}
	return text
}

// The node protocol has no larger number. Programs write math.MaxInt64 for a timer that never expires.
const longestDelay = (1 << 53) * time.Microsecond

func (e *Env) setTimer(name string, after time.Duration) effect {
	if after < 0 {
		after = 0
	} else if after > longestDelay {
		return e.begin("cancel-timer").text("name", name)
	}
	microseconds := after.Microseconds()
	if after%time.Microsecond != 0 { // rounding down would wake the node before its deadline
		microseconds++
	}
	return e.begin("set-timer").text("name", name).number("after", microseconds)
}

// CancelTimer does nothing if the timer is not set.
func (e *Env) CancelTimer(name string) { e.begin("cancel-timer").text("name", name) }

// CancelKeyedTimer does nothing if the timer is not set.
func (e *Env) CancelKeyedTimer(name string, key any) {
	text := e.timerKey(name, key)
	delete(e.keys, [2]string{name, string(text)})
	e.begin("cancel-timer").text("name", name).raw("key", text)
}

// Reply answers ok, with the value that the workload asks for. nil says that a key was never written,
// or that a queue is empty. A set is a slice of numbers, or a map from numbers to struct{} or bool. A
// poll is answered with a map[string][][2]int64. Any slice or map of a workload may be nil.
func (e *Env) Reply(request Request, value any) {
	switch e.workload {
	case Set, Broadcast, "g-set":
		if request.Type != "add" && request.Type != "broadcast" {
			value = elements(value)
		}
	case Kafka:
		value = withoutNil(value)
	case UniqueIDs, "": // any JSON is an id, or the answer of an own operation
		value = JSON(encodeWhole(value, judged))
	}
	text := encode(value)
	e.reply(request).raw("value", text)
}

// elements returns a set as what JSON writes as a list of numbers, and any other value as it is.
func elements(value any) any {
	set, list := reflect.Indirect(reflect.ValueOf(value)), []json.Number{}
	isWhole := func(of reflect.Type) bool { return reflect.Zero(of).CanInt() || reflect.Zero(of).CanUint() }
	switch kind := set.Kind(); {
	case (kind == reflect.Slice || kind == reflect.Map) && set.Len() == 0:
	case !set.IsValid() || hasOwnJSON(set.Type()):
		return value
	case kind == reflect.Slice && isWhole(set.Type().Elem()):
		for i := 0; i < set.Len(); i++ {
			list = append(list, json.Number(digits(set.Index(i))))
		}
	case kind == reflect.Map && isWhole(set.Type().Key()) &&
		(set.Type().Elem().Kind() == reflect.Bool || set.Type().Elem().Size() == 0):
		for entry := set.MapRange(); entry.Next(); {
			if entry.Value().Kind() != reflect.Bool || entry.Value().Bool() {
				list = append(list, json.Number(digits(entry.Key())))
			}
		}
		sort.Slice(list, func(i, j int) bool { return list[i] < list[j] })
	default:
		return value
	}
	return list
}

// withoutNil returns a map in which nothing is nil, and any other value as it is.
func withoutNil(value any) any {
	logs := reflect.ValueOf(value)
	if logs.Kind() != reflect.Map || logs.Type().Key().Kind() != reflect.String {
		return value
	}
	all := map[string]any{}
	for entry := logs.MapRange(); entry.Next(); {
		log := entry.Value().Interface()
		if list := reflect.ValueOf(log); list.Kind() == reflect.Slice && list.IsNil() {
			log = []int{}
		}
		all[entry.Key().String()] = log
	}
	return all
}

// ReplyError answers that the operation had no effect, or with Timeout and Crash perhaps.
func (e *Env) ReplyError(request Request, err Error) { e.reply(request).text("error", string(err)) }

func (e *Env) reply(request Request) effect {
	return e.begin("reply").number("client", int64(request.Client)).number("id", request.ID)
}

// ReportRole tells checks and strategies who leads. A candidate does not serve.
func (e *Env) ReportRole(term uint64, leading, serving bool) {
	if now := (role{term, leading, serving}); e.role == nil || *e.role != now {
		report := e.begin("report")
		// Leaders that take turns without terms can only pass 0.
		if term > 0 || (e.role != nil && e.role.term > 0) {
			report = report.number("term", int64(term))
		}
		report.raw("leading", encode(leading)).raw("serving", encode(serving))
		e.role = &now
	}
}

// Ballot is the term of a Paxos ballot, for [Env.ReportRole]: round 3 of node 2 is term 302.
func Ballot(round uint64, node int) uint64 {
	const nodesPerRound = 100
	if node < 0 || node >= nodesPerRound {
		panic("stampede: the node of a ballot must be from 0 to 99")
	}
	return round*nodesPerRound + uint64(node)
}

// NoVote is the candidate of a node that has not voted in its term.
const NoVote = -1

// ReportVote tells the check DurableTerm whom this node has voted for. Call it after ReportRole,
// because a new term clears the vote. A pre-vote is no vote.
func (e *Env) ReportVote(candidate int) {
	if candidate == NoVote {
		e.begin("report").raw("vote", []byte("null"))
	} else {
		e.begin("report").number("vote", int64(candidate))
	}
}

// ReportVoters gives the newest configuration that this node knows to be committed, and one that may
// replace it, or nil. Progress is required only while a majority of each is left.
func (e *Env) ReportVoters(committed, pending []int) {
	e.begin("report").raw("voters", encode(append([]int{}, committed...))).
		raw("pending_voters", encode(append([]int{}, pending...)))
}

// ReportEpoch is for protocols whose terms start over with each configuration.
func (e *Env) ReportEpoch(epoch uint64) { e.begin("report").number("epoch", int64(epoch)) }

// ReportRecovering says whether the node has lost its memory, and needs its peers to get it back.
func (e *Env) ReportRecovering(recovering bool) {
	e.begin("report").raw("recovering", encode(recovering))
}

// ReportLog tells checks and strategies the length of the node's log, and how much of it is executed.
func (e *Env) ReportLog(last, committed uint64) {
	if now := [2]uint64{last, committed}; now != e.position {
		e.position = now
		e.begin("report").number("last", int64(last)).number("committed", int64(committed))
	}
}

// ReportState gives reports, scenarios and the debugger something to show of this node.
func (e *Env) ReportState(state any) {
	text := encode(state)
	e.begin("report").raw("state", text)
}

// ReportData gives what must become the same at all nodes of a group. It is compared as the commands
// of [Env.Execute] are.
func (e *Env) ReportData(data any) {
	others := make([]*compared, len(e.Peers))
	for i, peer := range e.Peers {
		others[i] = e.compared.data[peer]
	}
	result, _ := compare(data, others)
	e.begin("report").raw("data", result.text)
	e.compared.data[e.ID] = result
}

// Execute says that this node executes command at place index of its log.
//
// A nil slice or map equals an empty one. Two commands that differ although their JSON is the same,
// as in an unexported field or in their types, are a finding that names the difference. A field
// with the tag `stampede:"-"` is not compared.
func (e *Env) Execute(index uint64, command any) {
	at := place{e.Group, index}
	result, isNew := compare(command, e.compared.commands[at])
	e.begin("execute").number("index", int64(index)).raw("command", result.text)
	if isNew {
		e.compared.commands[at] = append(e.compared.commands[at], result)
	}
}

// Mark says that the run has reached this point. Hunts list the marks that no run reached.
func (e *Env) Mark(name string) { e.begin("mark").text("name", name) }

// Assert makes a finding with the name claim, unless the condition holds.
func (e *Env) Assert(condition bool, claim string) {
	if !condition {
		e.begin("fail").text("claim", claim)
	}
}

// Logf adds a line to this step in timelines and reports, as fmt.Printf does.
func (e *Env) Logf(format string, values ...any) {
	if current.verbose {
		text := fmt.Sprintf(format, values...)
		e.begin("log").text("text", text)
	}
}

// A Disk has keyed records and one log. A crash may lose the writes that no sync has covered.
// A copy of a Disk is the same disk.
type Disk struct{ *diskState }

type diskState struct {
	env     *Env
	records map[string]JSON
	log     []JSON
	dropped int
	batch   *[]func() // the writes of the open batch
}

// Get decodes the record into value, and says whether there is one.
func (d *Disk) Get(key string, value any) bool {
	record, found := d.records[key]
	if found {
		record.Decode(value)
	}
	return found
}

// Keys returns the keys of the records, sorted.
func (d *Disk) Keys() []string {
	keys := make([]string, 0, len(d.records))
	for key := range d.records {
		keys = append(keys, key)
	}
	sort.Strings(keys)
	return keys
}

// Entries returns the log, and the number of entries before it that were dropped.
func (d *Disk) Entries() (entries []JSON, dropped int) {
	return append([]JSON(nil), d.log...), d.dropped
}

// Put writes a record.
func (d *Disk) Put(key string, value any) {
	if !utf8.ValidString(key) {
		current.refuse("the key of a record is not UTF-8, so a restart would find another", "Encode it, as with hex.EncodeToString.")
	}
	text := encodeWhole(value, carried)
	d.write(func() {
		d.env.begin("put").text("key", key).raw("value", text)
		d.records[key] = text
	})
}

// Erase removes a record.
func (d *Disk) Erase(key string) {
	d.write(func() {
		d.env.begin("erase").text("key", key)
		delete(d.records, key)
	})
}

// Append adds an entry to the log.
func (d *Disk) Append(entry any) {
	text := encodeWhole(entry, carried)
	d.write(func() {
		d.env.begin("append").raw("value", text)
		d.log = append(d.log, text)
	})
}

// Truncate keeps the first size entries of the log. Dropped entries count.
func (d *Disk) Truncate(size int) {
	d.write(func() {
		d.env.begin("truncate").number("size", int64(size))
		d.log = d.log[:d.held(size)]
	})
}

// Drop lets go of the first count entries of the log. Dropped entries count.
func (d *Disk) Drop(count int) {
	d.write(func() {
		d.env.begin("drop").number("count", int64(count))
		more := d.held(count)
		d.log, d.dropped = d.log[more:], d.dropped+more
	})
}

func (d *Disk) write(do func()) {
	if d.batch == nil {
		do()
	} else {
		*d.batch = append(*d.batch, do)
	}
}

// Batch makes one write of all that write does to the disk. A crash keeps the whole of it, or nothing.
// As with a WriteBatch of RocksDB, reads see the writes only afterwards, and a panic discards them.
func (d *Disk) Batch(write func()) {
	outer, writes := d.batch, []func(){}
	d.batch = &writes
	defer func() { d.batch = outer }()
	write()
	if outer != nil {
		*outer = append(*outer, writes...)
		return
	}
	d.env.begin("batch").raw("writes", current.collect(func() {
		for _, do := range writes {
			do()
		}
	}))
}

// held returns how many of the first count entries are in d.log.
func (d *Disk) held(count int) int {
	if count -= d.dropped; count < 0 {
		return 0
	} else if count < len(d.log) {
		return count
	}
	return len(d.log)
}

// Sync makes all writes so far durable. Later messages and replies wait for that.
func (d *Disk) Sync() { d.sync() }

// SyncThen is like Sync. The node, which must be a [Syncer], gets the token when the sync is done.
func (d *Disk) SyncThen(token any) {
	text := encodeWhole(token, carried)
	if string(text) == "null" {
		text = []byte(nilToken)
	}
	d.sync().raw("token", text)
}

// nilToken stands for the token null, which Stampede does not send back.
const nilToken = `"<nil>"`

func (d *Disk) sync() effect {
	if d.batch != nil {
		current.refuse("a sync would not cover its batch", "Call it after Batch.")
	}
	current.hasSynced = true
	return d.env.begin("sync")
}
