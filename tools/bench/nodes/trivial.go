// The nodes of trivial.py, in Go.
package main

import (
	"time"

	"stampede"
)

type player struct{ env *stampede.Env }

type ball struct {
	Hits int `json:"hits"`
}

func (p *player) OnStart(env *stampede.Env) {
	p.env = env
	env.SetTimer("serve", time.Millisecond)
}

func (p *player) OnTimer(stampede.Timer) {
	p.env.Send(p.env.Peers[0], "Ball", ball{})
	p.env.SetTimer("serve", 50*time.Millisecond)
}

func (p *player) OnMessage(message stampede.Message) {
	var got ball
	if message.Body.Decode(&got); got.Hits < 20 {
		p.env.Send(message.From, "Ball", ball{got.Hits + 1})
	}
}

func (p *player) OnRequest(stampede.Request) {}

func main() {
	stampede.Serve(stampede.Protocol[*player]{New: func() *player { return &player{} },
		Name: "trivial", Messages: []string{"Ball"}, Timers: []string{"serve"}})
}
