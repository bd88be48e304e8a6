package main

import (
	"time"

	"stampede"
)

// A streamer sends 1, 2, 3, ... to all others, and begins again when it restarts.
type streamer struct {
	quiet
	env    *stampede.Env
	sent   int
	latest map[int]int // on the connection to that peer
}

func (s *streamer) OnStart(env *stampede.Env) {
	s.env, s.latest = env, map[int]int{}
	env.SetTimer("next", time.Millisecond)
}

func (s *streamer) OnTimer(stampede.Timer) {
	s.sent++
	s.env.Broadcast("Number", s.sent)
	s.env.SetTimer("next", 20*time.Millisecond)
}

func (s *streamer) OnMessage(message stampede.Message) {
	if message.Type == "Number" {
		var number int
		message.Body.Decode(&number)
		latest, known := s.latest[message.From]
		s.env.Assert(!known || number == latest+1, "a connection has no gaps")
		s.latest[message.From] = number
	} else if !s.env.IsPlanted("does-not-listen") {
		delete(s.latest, message.From)
	}
}

func serveStreams() {
	stampede.Serve(stampede.Protocol[*streamer]{
		New: func() *streamer { return &streamer{} }, Name: "streams", Ordered: true,
		Messages: []string{"Number", stampede.ConnectionBroke}, Timers: []string{"next"},
		Defects: []stampede.Defect{{Name: "does-not-listen", What: "it ignores the notice"}},
	})
}
