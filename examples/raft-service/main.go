// A linearizable key-value service on hashicorp/raft, with ten mistakes that can be switched on.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb"
)

// README.md explains the mistakes.
const (
	readWithoutQuorum = iota + 1
	readWithoutBarrier
	sharedSnapshot
	lostLeadershipAsRejection
	snapshotWithoutSessions
	compareOutsideLog
	replyBeforeCommit
	logWithoutSync
	termInMemory
	clockInApply
)

const timeout = 200 * time.Millisecond

var (
	address = flag.String("address", "127.0.0.1", "the IP address of this server")
	peers   = flag.String("peers", "127.0.0.1", "the IP addresses of all servers, separated by commas")
	mistake = flag.Int("mistake", 0, "the number of a mistake to switch on")
)

type server struct {
	raft     *raft.Raft
	store    *store
	caughtUp atomic.Bool // a barrier has succeeded since leadership last changed
}

// barrier returns nil once the store has every write that was acknowledged before the call.
func (s *server) barrier() error {
	if *mistake == readWithoutQuorum && s.caughtUp.Load() && s.raft.State() == raft.Leader {
		return nil
	}
	if *mistake == readWithoutBarrier {
		return s.raft.VerifyLeader().Error()
	}
	err := s.raft.Barrier(timeout).Error()
	s.caughtUp.Store(err == nil)
	return err
}

func (s *server) execute(r request) response {
	rejected := response{Error: "temporarily-unavailable"}
	if r.Type == "read" {
		if s.barrier() != nil {
			return rejected
		}
		return s.store.read(r.Key)
	}
	if *mistake == compareOutsideLog && r.Type == "cas" {
		if s.barrier() != nil {
			return rejected
		}
		if held := s.store.read(r.Key).Value; held == nil || *held != r.From {
			return response{Error: "precondition-failed"}
		}
		r.Type, r.Value = "write", r.To
	}
	r.Received, r.Seen = time.Now(), s.store.applied()
	entry, err := json.Marshal(r)
	must(err)
	future := s.raft.Apply(entry, timeout)
	if *mistake == replyBeforeCommit && r.Type == "write" && s.raft.State() == raft.Leader {
		return response{}
	}
	switch future.Error() {
	case nil:
		return future.Response().(response)
	case raft.ErrNotLeader, raft.ErrEnqueueTimeout: // the entry is in no log
		return rejected
	case raft.ErrLeadershipLost:
		mark("leadership lost during write")
		if *mistake == lostLeadershipAsRejection {
			return rejected
		}
	}
	return response{Error: "timeout"} // the entry may still be committed
}

func (s *server) ServeHTTP(w http.ResponseWriter, message *http.Request) {
	// A client may reach only followers. To avoid loops, a request is forwarded at most once.
	leader, _, _ := strings.Cut(string(s.raft.Leader()), ":")
	if leader != "" && leader != *address && message.Header.Get("X-Forwarded-For") == "" {
		httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: leader + ":8000"}).ServeHTTP(w, message)
		return
	}
	var r request
	err := json.NewDecoder(message.Body).Decode(&r)
	if err != nil || r.Number == 0 || (r.Type != "read" && r.Type != "write" && r.Type != "cas") {
		http.Error(w, "expected a numbered read, write or cas", http.StatusBadRequest)
		return
	}
	json.NewEncoder(w).Encode(s.execute(r)) // if this fails, the client retries
}

func main() {
	flag.Parse()
	leadership := make(chan bool, 1)
	config := raft.DefaultConfig()
	config.LocalID, config.NotifyCh, config.LogLevel = raft.ServerID(*address), leadership, "INFO"
	// The defaults are 1 s, and a snapshot after 8,192 entries, which no run would reach.
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = timeout, timeout, timeout/2
	config.SnapshotInterval, config.SnapshotThreshold, config.TrailingLogs = timeout, 8, 4

	logs, err := raftboltdb.New(raftboltdb.Options{Path: "raft.db", NoSync: *mistake == logWithoutSync})
	must(err)
	var stable raft.StableStore = logs
	if *mistake == termInMemory {
		stable = raft.NewInmemStore()
	}
	snapshots, err := raft.NewFileSnapshotStore(".", 2, os.Stderr)
	must(err)
	transport, err := raft.NewTCPTransport(*address+":7000", nil, 3, 2*timeout, os.Stderr)
	must(err)

	var members raft.Configuration
	for _, peer := range strings.Split(*peers, ",") {
		member := raft.Server{ID: raft.ServerID(peer), Address: raft.ServerAddress(peer + ":7000")}
		members.Servers = append(members.Servers, member)
	}
	if err := raft.BootstrapCluster(config, logs, stable, snapshots, transport, members); err != raft.ErrCantBootstrap {
		must(err)
	}
	s := &server{store: &store{state: state{map[string]int64{}, map[string]session{}, point{}}, digests: map[uint64]uint32{}}}
	s.raft, err = raft.NewRaft(config, s.store, logs, stable, snapshots, transport)
	must(err)
	go func() {
		for isLeader := range leadership {
			s.caughtUp.Store(false)
			if isLeader {
				mark("became leader")
			} else {
				mark("stepped down")
			}
		}
	}()
	must(http.ListenAndServe(*address+":8000", s))
}

// Outside Stampede the variable is not set, so the file is nil and writes to it do nothing.
var marks, _ = os.OpenFile(os.Getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)

// report sends an assertion to Stampede.
func report(kind string, condition bool, message string) {
	fmt.Fprintf(marks, `{"antithesis_assert": {"assert_type": %q, "condition": %t, "message": %q}}`+"\n", kind, condition, message)
}

// mark tells Stampede that a rare event has happened.
func mark(event string) { report("sometimes", true, event) }

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
