// Package stampede runs the nodes of a distributed protocol under Stampede, which finds bugs by
// simulation.
//
// Implement [Node], and call [Serve] in main. The command
//
//	stampede hunt --node "go run ."
//
// then hunts it, and so does stampedetest.Hunt in a test.
//
// A step must depend only on its node and its input. So it takes time from [Env.Now] and chance
// from [Env.Rand], starts no goroutines, and lets no order of a map reach its effects. All nodes
// live in one process, so they keep nothing in global variables.
//
// Under Stampede, math/rand and crypto/rand follow the simulation too. On linux/amd64 so do time.Now
// and math/rand/v2, and time.Sleep and the timers of package time are findings.
package stampede

import (
	"encoding/json"
	"fmt"
	"math"
	"reflect"
	"time"
)

// A Node lives from its start to its crash. A restart makes a new one.
type Node interface {
	// OnStart is called first. The disk of env holds what has survived.
	OnStart(env *Env)
	OnMessage(message Message)
	OnTimer(timer Timer)
	// OnRequest answers with Env.Reply or Env.ReplyError, in this step or a later one.
	OnRequest(request Request)
}

// A Syncer is a Node that calls [Disk.SyncThen].
type Syncer interface {
	OnSynced(token JSON)
}

// JSON is a value that a node has encoded earlier.
type JSON json.RawMessage

// Decode fills in value as json.Unmarshal does. It panics if the value does not fit.
func (j JSON) Decode(value any) {
	if len(j) == 0 {
		j = JSON("null")
	}
	if err := json.Unmarshal(j, value); err != nil {
		panic(err)
	}
}

// MarshalJSON lets a value be passed on as it came.
func (j JSON) MarshalJSON() ([]byte, error) {
	if len(j) == 0 {
		return []byte("null"), nil
	}
	return j, nil
}

// UnmarshalJSON keeps a copy of data.
func (j *JSON) UnmarshalJSON(data []byte) error {
	*j = append((*j)[:0], data...)
	return nil
}

// Encoded is JSON in a string, so that a [Request] can be compared with ==.
type Encoded string

// Decode fills in value as json.Unmarshal does. It panics if the value does not fit.
func (e Encoded) Decode(value any) { JSON(e).Decode(value) }

// MarshalJSON writes the JSON that e holds.
func (e Encoded) MarshalJSON() ([]byte, error) { return JSON(e).MarshalJSON() }

// UnmarshalJSON keeps a copy of data.
func (e *Encoded) UnmarshalJSON(data []byte) error {
	*e = Encoded(data)
	return nil
}

// A Message comes from another node. It has Bytes if it was sent with [Env.SendBytes].
type Message struct {
	From  int
	Type  string
	Body  JSON
	Bytes []byte
}

// ConnectionBroke is a type of message without a body. List it in Protocol.Messages, and a node on an
// ordered network receives it from a peer when their connection breaks.
const ConnectionBroke = "ConnectionBroke"

// A Timer has expired. It has a Key if it was set with [Env.SetKeyedTimer].
type Timer struct {
	Name string
	Key  JSON
}

// A Request is a client's operation. It can go into messages, logs and the disk.
type Request struct {
	Client  int    `json:"client"`
	ID      int64  `json:"id"`   // grows with each operation of the client
	Type    string `json:"type"` // docs/node-protocol.md lists those of each workload
	Key     string `json:"key,omitempty"`
	Value   int64  `json:"value,omitempty"`
	From    int64  `json:"from,omitempty"`
	To      int64  `json:"to,omitempty"`
	Delta   int64  `json:"delta,omitempty"`
	Element int64  `json:"element,omitempty"`
	Message int64  `json:"message,omitempty"`
	Msg     int64  `json:"msg,omitempty"`
	Token   int64  `json:"token,omitempty"`

	Offsets  Encoded `json:"offsets,omitempty"`  // a map[string]int64
	Keys     Encoded `json:"keys,omitempty"`     // a []string
	Operands Encoded `json:"operands,omitempty"` // of an own operation
	Txn      Encoded `json:"txn,omitempty"`      // a [][3]any: ["append", "k0", 12], ["r", "k0", null]
}

// An Error is an answer other than ok.
type Error string

// After the first six, the operation certainly had no effect.
const (
	KeyDoesNotExist        Error = "key-does-not-exist"
	PreconditionFailed     Error = "precondition-failed"
	Empty                  Error = "empty"
	TemporarilyUnavailable Error = "temporarily-unavailable"
	Abort                  Error = "abort"
	TxnConflict            Error = "txn-conflict"
	Timeout                Error = "timeout"
	Crash                  Error = "crash"
)

// A Workload says what clients ask.
type Workload string

// The workloads. Without one there are no clients.
const (
	Register  Workload = "register"
	KV        Workload = "kv"
	Counter   Workload = "counter"
	Set       Workload = "set"
	Broadcast Workload = "broadcast"
	UniqueIDs Workload = "unique-ids"
	Queue     Workload = "queue"
	Kafka     Workload = "kafka"
	Lock      Workload = "lock"
	Echo      Workload = "echo"

	TxnListAppend Workload = "txn-list-append"
	TxnRWRegister Workload = "txn-rw-register"
)

// A Consistency is what a workload promises of the answers.
type Consistency string

// Without one, a workload has its own default.
const (
	Linearizable   Consistency = "linearizable"
	Sequential     Consistency = "sequential"
	Causal         Consistency = "causal"
	ReadYourWrites Consistency = "read-your-writes"
	Monotonic      Consistency = "monotonic"
	Eventual       Consistency = "eventual"
	Unchecked      Consistency = "unchecked"

	// Of transactions.
	ReadUncommitted                Consistency = "read-uncommitted"
	ReadCommitted                  Consistency = "read-committed"
	ReadAtomic                     Consistency = "read-atomic"
	RepeatableRead                 Consistency = "repeatable-read"
	SnapshotIsolation              Consistency = "snapshot-isolation"
	Serializable                   Consistency = "serializable"
	StrongSessionSnapshotIsolation Consistency = "strong-session-snapshot-isolation"
	StrongSessionSerializable      Consistency = "strong-session-serializable"
	StrongSnapshotIsolation        Consistency = "strong-snapshot-isolation"
	StrictSerializable             Consistency = "strict-serializable"
)

// A Check rests on what nodes report.
type Check string

// They read [Env.ReportRole], [Env.Execute], [Env.ReportData] and [Env.ReportRole] again.
// SameStates compares the data of nodes that have reported the same committed to [Env.ReportLog].
const (
	ElectionSafety Check = "election-safety"
	SameCommands   Check = "same-commands"
	Convergence    Check = "convergence"
	DurableTerm    Check = "durable-term"
	SameStates     Check = "same-states"
)

// A Guarantee is something that most systems promise. Violating one of Protocol.Guarantees fails a
// run, those of Protocol.Waives are not checked, and violating any other makes the hunt undecided.
type Guarantee string

// docs/guarantees.md describes them, and the others.
const (
	MonotonicTerms         Guarantee = "monotonic-terms"
	StableVotes            Guarantee = "stable-votes"
	FinishesRecovery       Guarantee = "finishes-recovery"
	TermsSpanEpochs        Guarantee = "terms-span-epochs"
	TermsRestartWithEpochs Guarantee = "terms-restart-with-epochs"
	LoneRequests           Guarantee = "lone-requests"
	EveryNodeResponds      Guarantee = "every-node-responds"
	ConvergesWhenIdle      Guarantee = "converges-when-idle"
	CommitsConverge        Guarantee = "commits-converge"
)

// A Promise says who must make progress while faults last.
type Promise string

// The first is the default.
const (
	ConnectedMajority Promise = "connected-majority"
	LedMajority       Promise = "led-majority"
	WholeNetwork      Promise = "whole-network"
)

// A Defect can be planted with --defect.
type Defect struct {
	Name string `json:"name"`
	What string `json:"what"`
}

// Leaders says what the protocol promises while there is no fault, in timeouts. 0 promises nothing.
type Leaders struct {
	Failover   int  `json:"failover"`   // from the loss of a leader that had settled in, until another one leads
	Leaderless int  `json:"leaderless"` // the longest time without a leader after any faults
	Stays      bool `json:"stays"`      // a leader that has settled in stays
}

// Versions are those that the node can act as. Env.Version is that of its start.
type Versions struct {
	Oldest    int  `json:"oldest"`
	Newest    int  `json:"newest"`
	RollsBack bool `json:"rolls_back"` // a node may go back to the version before
}

// AnyMinority is a value of Faults.Crashes.
const AnyMinority = -1

// Faults are those of machines that the protocol promises to survive. A field that is left out keeps
// its default. Only nil can tell that from 0 or false, so two fields have the type any.
type Faults struct {
	Crashes  any  // an int: how many nodes may crash for ever. Default: AnyMinority
	Restarts any  // a bool: any node may crash and restart with its disk. Default: true
	Wipes    bool // or with an empty disk
}

// MarshalJSON writes the faults as the hello has them. Stampede refuses a value of another type.
func (f Faults) MarshalJSON() ([]byte, error) {
	all := map[string]any{"wipes": f.Wipes}
	if f.Crashes != nil && f.Crashes != AnyMinority {
		all["crashes"] = f.Crashes
	}
	if f.Restarts != nil {
		all["restarts"] = f.Restarts
	}
	return json.Marshal(all)
}

// Clocks are the largest errors of clocks that the protocol allows. As in [Faults], a field that is
// left out keeps its default.
type Clocks struct {
	Offset any // a time.Duration. Default: 1s
	Drift  any // a number. Default: 1, from half to twice the true speed
	Jump   any // a time.Duration. Default: 400ms
}

func (c Clocks) declare(all map[string]any) {
	clocks := map[string]any{}
	add := func(key string, value any, scale float64) {
		if number := reflect.ValueOf(value); number.CanInt() || number.CanFloat() {
			clocks[key] = int64(math.Round(number.Convert(reflect.TypeOf(scale)).Float() * scale))
		} else if value != nil {
			clocks[key] = value // Stampede names the key
		}
	}
	add("offset", c.Offset, 1e-3)
	add("drift_per_million", c.Drift, 1e6)
	add("jump", c.Jump, 1e-3)
	all["clocks"] = clocks
}

// A Role has groups of nodes with one task, such as shards.
type Role struct {
	Name          string  `json:"name"`
	Groups        int     `json:"groups,omitempty"` // 0: one
	Least         int     `json:"least,omitempty"`  // nodes in each group; 0: one
	Most          int     `json:"most,omitempty"`   // 0: as Least
	Faults        *Faults `json:"faults,omitempty"` // of each group; nil: those of the protocol
	Zone          string  `json:"zone,omitempty"`   // the groups of a zone fail together
	ServesClients bool    `json:"serves_clients"`   // false unless it is set, unlike in the hello
}

// A Protocol declares what its nodes do. docs/node-protocol.md describes each field as a key of the
// hello. Only New and Name are required.
type Protocol[N Node] struct {
	New             func() N       `json:"-"`
	Name            string         `json:"name"`
	Messages        []string       `json:"messages,omitempty"`
	Timers          []string       `json:"timers,omitempty"`
	Marks           []string       `json:"marks,omitempty"`
	Knobs           []string       `json:"knobs,omitempty"`
	Defects         []Defect       `json:"defects,omitempty"`
	Workload        Workload       `json:"workload,omitempty"`
	Operations      *Operations    `json:"-"` // in place of a Workload
	Promise         Consistency    `json:"promise,omitempty"`
	Lease           time.Duration  `json:"-"`
	Repeats         bool           `json:"repeats"`
	RepeatsValues   bool           `json:"repeats_values,omitempty"`
	AllServeReads   bool           `json:"all_serve_reads,omitempty"`
	NotLinearizable bool           `json:"-"` // the same as the promise Eventual
	Checks          []Check        `json:"checks,omitempty"`
	Guarantees      []Guarantee    `json:"guarantees,omitempty"`
	Waives          []Guarantee    `json:"waives,omitempty"`
	Invariants      []Invariant[N] `json:"invariants,omitempty"`
	Eventually      []Condition[N] `json:"eventually,omitempty"`
	Leaders         *Leaders       `json:"leaders,omitempty"`
	Versions        *Versions      `json:"versions,omitempty"`
	Layout          []Role         `json:"layout,omitempty"`
	Faults          *Faults        `json:"faults,omitempty"` // nil: any minority, and restarts
	Clocks          *Clocks        `json:"-"`
	Ordered         bool           `json:"-"` // the network keeps the order of messages, as TCP does
	Progress        Promise        `json:"progress,omitempty"`
	Timeout         time.Duration  `json:"-"`
	Behaviour       int            `json:"behaviour"`
}

func (p Protocol[N]) hello(build string) []byte {
	var all map[string]any
	JSON(encode(p)).Decode(&all)
	all["version"] = 1
	all["build"] = build
	all["linearizable"] = !p.NotLinearizable
	if len(p.Invariants) > 0 {
		all["rechecks"] = true
	}
	if unguarded != "" {
		all["unguarded"] = unguarded
	}
	if p.Operations != nil {
		p.Operations.declare(all)
	}
	if p.Lease != 0 {
		all["lease"] = p.Lease.Microseconds()
	}
	if p.Ordered {
		all["network"] = "ordered"
	}
	if p.Timeout != 0 {
		all["timeout"] = p.Timeout.Microseconds()
	}
	if p.Clocks != nil {
		p.Clocks.declare(all)
	}
	return append(encode(all), '\n')
}

func encode(value any) []byte {
	text, err := json.Marshal(value)
	if err != nil {
		current.refuse(fmt.Sprintf("a %T has no JSON: %v", value, err), "")
	}
	return text
}
