"""A bank with own operations: own.py [QUIRK]. ../go/own.go is the same in Go."""

import os
import random
import sys

import stampede

QUIRK = sys.argv[-1]
ACCOUNTS = ["ann", "bob"]
OPENING = {"ann": 5, "bob": 5}


class Bank(stampede.Node):
    def on_start(self):
        self.balances = {name: self.env.disk.get(name, OPENING[name]) for name in ACCOUNTS}

    def on_request(self, request):
        if self.env.id != 0:
            return self.env.reply_error(request)
        if request["type"] == "audit" and QUIRK == "rich-answers":
            return self.env.reply(request, {1: tuple(self.balances.items())})
        if request["type"] == "audit":
            return self.env.reply(request, self.balances)
        source, target, amount = (request["operands"][key] for key in ("from", "to", "amount"))
        if self.balances[source] < amount and QUIRK != "overdraws":
            return self.env.reply(request, "too little")
        self.balances[source] -= amount
        self.balances[target] += amount
        with self.env.disk.batch():
            self.env.disk.put(source, self.balances[source])
            if QUIRK != "tears":
                self.env.disk.put(target, self.balances[target])
        if QUIRK == "tears":
            self.env.disk.put(target, self.balances[target])
        self.env.disk.sync()
        if QUIRK == "denies" and request["id"] == 3:
            return self.env.reply_error(request, "abort")
        self.env.reply(request, "done")


def draw(turn):
    audits = [call.value for call in turn.recent if call.request["type"] == "audit"]
    if QUIRK == "draw-throws" and audits:
        raise ValueError(f"it has seen {sorted(audits[-1])}")
    if QUIRK == "draw-exits" and audits:
        os._exit(3)
    if turn.type == "audit":
        return None
    source, target = random.sample(ACCOUNTS, 2)
    return {"from": source, "to": target, "amount": random.randint(1, 6), "note": 2**70}


def step(balances, type, operands, answer):
    if type == "audit":
        if QUIRK == "rich-answers":
            assert answer is stampede.LOST or answer != {1: (("ann", -1), ("bob", 11))}
            return answer == {1: set(balances.items())}, balances
        if QUIRK == "read-writes":
            balances["ann"] += 1
        shown = {name: balances[name] for name in ACCOUNTS}
        return answer == shown or QUIRK == "read-writes", balances
    if QUIRK == "model-throws":
        raise ValueError("no such account")
    if QUIRK == "model-returns-state":
        return balances
    if "model-follows-answer" in sys.argv:
        balances["latest"] = repr(answer)
    if balances[operands["from"]] < operands["amount"]:
        return answer == "too little", balances
    balances[operands["from"]] -= operands["amount"]
    balances[operands["to"]] += operands["amount"]
    return answer == "done", balances


stampede.serve(
    Bank,
    name="bank",
    workload=stampede.Operations(
        draw, ["transfer"], ["audit"], OPENING, None if QUIRK == "no-model" else step
    ),
    faults=stampede.Faults(crashes=0),
    progress="whole-network",
)
