package main

import (
	"fmt"

	"stampede"
)

type balances map[string]int

type transfer struct {
	From   string `json:"from"`
	To     string `json:"to"`
	Amount int    `json:"amount"`
	Note   uint64 `json:"note"`
}

type bank struct {
	quiet
	env      *stampede.Env
	balances balances
}

func (b *bank) OnStart(env *stampede.Env) {
	b.env, b.balances = env, balances{}
	for _, name := range []string{"ann", "bob"} {
		balance := 5
		env.Disk.Get(name, &balance)
		b.balances[name] = balance
	}
}

func (b *bank) OnRequest(request stampede.Request) {
	var t transfer
	request.Operands.Decode(&t)
	switch disk := &b.env.Disk; {
	case b.env.ID != 0:
		b.env.ReplyError(request, stampede.TemporarilyUnavailable)
	case request.Type == "audit":
		b.env.Reply(request, b.balances)
	case b.balances[t.From] < t.Amount && quirk != "overdraws":
		b.env.Reply(request, "too little")
	default:
		b.balances[t.From] -= t.Amount
		b.balances[t.To] += t.Amount
		write := func() {
			disk.Put(t.From, b.balances[t.From])
			disk.Put(t.To, b.balances[t.To])
		}
		if quirk == "tears" {
			write()
		} else {
			disk.Batch(write)
		}
		disk.Sync()
		if quirk == "denies" && request.ID == 3 {
			b.env.ReplyError(request, stampede.Abort)
		} else {
			b.env.Reply(request, "done")
		}
	}
}

func drawOperands(draw stampede.Draw) any {
	for _, call := range draw.Recent {
		if call.Request.Type == "audit" && quirk == "draw-throws" {
			var seen balances
			call.Value.Decode(&seen)
			panic(fmt.Sprint("it has seen ", seen))
		}
	}
	if draw.Type == "audit" {
		return nil
	}
	names, first := []string{"ann", "bob"}, draw.Rand.Intn(2)
	return transfer{names[first], names[1-first], 1 + draw.Rand.Intn(6), 1 << 63}
}

func stepBank(state any, operation stampede.Operation, answer stampede.Answer) (bool, any) {
	before := state.(balances)
	if operation.Type == "audit" {
		return answer.Is(before), before
	}
	var t transfer
	operation.Operands.Decode(&t)
	if quirk == "model-mutates" {
		before[t.From]++
	}
	if before[t.From] < t.Amount {
		return answer.Is("too little"), before
	}
	return answer.Is("done"), balances{t.From: before[t.From] - t.Amount, t.To: before[t.To] + t.Amount}
}

func serveBank() {
	stampede.Serve(stampede.Protocol[*bank]{
		New:  func() *bank { return &bank{} },
		Name: "bank",
		Operations: &stampede.Operations{
			Writes: []string{"transfer"}, Reads: []string{"audit"}, Draw: drawOperands,
			Initial: func() any { return balances{"ann": 5, "bob": 5} }, Step: stepBank,
		},
		Faults:   oneServer,
		Progress: stampede.WholeNetwork,
	})
}
