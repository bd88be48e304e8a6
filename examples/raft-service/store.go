package main

import (
	"encoding/json"
	"hash/crc32"
	"io"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// A request is also a log entry. A client numbers its requests, and keeps the number in a retry.
type request struct {
	Client, Type, Key string
	Number            uint64
	Value, From, To   int64
	Received          time.Time
	Seen              point // what the leader had applied when it accepted the request
}

// A point in the log, with a digest of all entries that were applied up to there.
type point struct {
	Index  uint64
	Digest uint32
}

type response struct {
	Value *int64 `json:"value,omitempty"`
	Error string `json:"error,omitempty"`
}

// A session holds a client's latest write, so that a retry is not executed again.
type session struct {
	Number   uint64
	Response response
}

type state struct {
	Values   map[string]int64
	Sessions map[string]session
	Applied  point
}

// store is the replicated state machine.
type store struct {
	mutex   sync.Mutex
	state   state
	digests map[uint64]uint32 // by index, since this process started
}

func (s *store) read(key string) response {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if value, found := s.state.Values[key]; found {
		return response{Value: &value}
	}
	return response{Error: "key-does-not-exist"}
}

func (s *store) applied() point {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.state.Applied
}

// compare asserts that this replica has applied the same entries as the leader of a request.
// Clients see such a difference only by chance, because their retries repair most of it.
func (s *store) compare(entry *raft.Log, seen point) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if digest, known := s.digests[seen.Index]; known && digest != seen.Digest {
		report("always", false, "replicas apply the same entries")
	}
	s.state.Applied = point{entry.Index, crc32.Update(s.state.Applied.Digest, crc32.IEEETable, entry.Data)}
	s.digests[entry.Index] = s.state.Applied.Digest
}

func (s *store) Apply(entry *raft.Log) any {
	var r request
	must(json.Unmarshal(entry.Data, &r))
	s.compare(entry, r.Seen)
	if *mistake == clockInApply && time.Since(r.Received) > 10*timeout {
		return response{Error: "timeout"} // the client has given up
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if latest := s.state.Sessions[r.Client]; r.Number <= latest.Number {
		mark("duplicate request")
		return latest.Response // nobody waits for the response to an older request
	}
	var result response
	if r.Type == "write" {
		s.state.Values[r.Key] = r.Value
	} else if value, found := s.state.Values[r.Key]; found && value == r.From {
		s.state.Values[r.Key] = r.To
	} else {
		result.Error = "precondition-failed"
	}
	s.state.Sessions[r.Client] = session{r.Number, result}
	return result
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	snapshot := state{clone(s.state.Values), clone(s.state.Sessions), s.state.Applied}
	if *mistake == sharedSnapshot {
		snapshot.Values = s.state.Values
	}
	if *mistake == snapshotWithoutSessions {
		snapshot.Sessions = map[string]session{}
	}
	mark("snapshot taken")
	return snapshot, nil
}

func (s *store) Restore(source io.ReadCloser) error {
	var restored state
	if err := json.NewDecoder(source).Decode(&restored); err != nil {
		return err
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if len(s.state.Values) > 0 {
		mark("snapshot replaced state")
	}
	s.state = restored
	mark("snapshot restored")
	return nil
}

// Persist runs concurrently with Apply. The library cancels the sink after an error.
func (s state) Persist(sink raft.SnapshotSink) error {
	if err := json.NewEncoder(sink).Encode(s); err != nil {
		return err
	}
	return sink.Close()
}

func (state) Release() {}

func clone[V any](original map[string]V) map[string]V {
	result := make(map[string]V, len(original))
	for key, value := range original {
		result[key] = value
	}
	return result
}
