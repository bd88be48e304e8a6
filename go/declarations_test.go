package stampede

import (
	"fmt"
	"math/big"
	"strings"
	"sync"
	"testing"
	"time"
)

type idle struct{}

func (idle) OnStart(*Env)      {}
func (idle) OnMessage(Message) {}
func (idle) OnTimer(Timer)     {}
func (idle) OnRequest(Request) {}

type (
	wrongParameter  struct{ idle }
	pointerReceiver struct{ idle }
	misspelt        struct{ idle }
	withHelpers     struct{ idle }
)

func (wrongParameter) OnSynced(int)      {}
func (*pointerReceiver) OnSynced(JSON)   {}
func (misspelt) OnSyncDone(JSON)         {}
func (withHelpers) OnSyncRequest(JSON)   {}
func (withHelpers) OnSyncReply(Message)  {}
func (withHelpers) OnSnapshot(body JSON) {}

func startError[N Node]() string {
	protocol := Protocol[N]{New: func() (node N) { return }, Messages: []string{"sync-request"}}
	return fmt.Sprint(protocol.validate())
}

func TestASlipIsRefusedByName(t *testing.T) {
	expect(t, startError[*wrongParameter](), "wrongParameter.OnSynced is never called", "OnSynced(token stampede.JSON)")
	expect(t, startError[pointerReceiver](), "pointerReceiver.OnSynced is never called", "New must return a pointer")
	expect(t, startError[misspelt](), "misspelt.OnSyncDone is never called")
	expect(t, fmt.Sprint(Protocol[idle]{}.validate()), "New")
	expect(t, startError[*pointerReceiver]()+startError[withHelpers]()+startError[Node](), "<nil><nil><nil>")
}

func TestAnUnexportedFieldIsNotLostSilently(t *testing.T) {
	type vote struct{ Term, candidate int }
	lossy := map[string]any{"votes": []*vote{{1, 2}}}
	for _, do := range []func(env *Env){
		func(env *Env) { env.Send(0, "Hi", lossy) },
		func(env *Env) { env.SendAtOnce(0, "Hi", lossy) },
		func(env *Env) { env.Broadcast("Hi", lossy) },
		func(env *Env) { env.Disk.Put("k", lossy) },
		func(env *Env) { env.Disk.Append(lossy) },
		func(env *Env) { env.Disk.SyncThen(lossy) },
	} {
		expect(t, answers(t, do, timer)[0], `[{"do":"exception"`, "vote.candidate")
	}
	// Its MarshalJSON has a pointer receiver.
	expect(t, answers(t, func(env *Env) { env.Disk.Put("k", *big.NewInt(1)) }, timer)[0], "big.Int.abs")
}

func TestAFieldMayBeLeftOutOnPurpose(t *testing.T) {
	type record struct {
		Time   time.Time
		Number *big.Int
		Cache  int `json:"-"`
		tries  int `stampede:"-"`
		unused int
		lock   sync.Mutex
	}
	value := &record{Time: time.Unix(1, 0), Number: big.NewInt(1), Cache: 1, tries: 1}
	value.lock.Lock()
	if got := answers(t, func(env *Env) { env.Disk.Put("k", value) }, timer)[0]; strings.Contains(got, "exception") {
		t.Error(got)
	}
}

func TestANodeCannotSendTheNotice(t *testing.T) {
	got := answers(t, func(env *Env) { env.Broadcast("ConnectionBroke", nil) }, timer)[0]
	expect(t, got, `[{"do":"exception"`, "only Stampede sends ConnectionBroke")
}
