"""Single-decree Paxos, for bench.py. BUG and EDIT stand for versions of this source."""

import os
import random
from typing import Any

import stampede

BUG, EDIT = os.environ.get("BUG", ""), os.environ.get("EDIT", "")
TIMEOUT = {"longer": 0.12, "shorter": 0.08}.get(EDIT, 0.1)


class Synod(stampede.Node):
    def on_start(self) -> None:
        self.saved = self.env.disk.get("state") or {"round": 0, "promised": 0, "accepted": [0, 0]}
        if BUG == "forgets-accepted":
            self.saved["accepted"] = [0, 0]
        if BUG == "second-restart":
            self.env.disk.put("state", self.saved | {"accepted": [0, 0]})
            self.env.disk.sync()
        self.ballot, self.value, self.awaits = 0, 0, ""
        self.replies: dict[int, list[int]] = {}
        self.ticks = 0
        if EDIT != "moved" or self.env.id != 0:
            self.env.set_timer("propose", TIMEOUT * random.uniform(0.1, 1))
        if EDIT == "heartbeat":
            self.env.set_timer("beat", 0.03)

    def save(self, syncs: bool = True) -> None:
        self.env.disk.put("state", self.saved)
        if syncs:
            self.env.disk.sync()

    def broadcast(self, kind: str, **body: Any) -> None:
        extra = {"origin": self.env.id} if EDIT == "field" else {}
        for node in sorted(self.env.nodes, reverse=EDIT == "reordered"):
            self.env.send(node, kind, {**extra, "ballot": self.ballot, **body})

    def on_timer(self, timer: stampede.Timer) -> None:
        if self.awaits == "nothing":
            return
        if timer.name == "beat":
            self.env.set_timer("beat", 0.03)
            return self.broadcast("Beat")
        self.ticks += 1
        if EDIT == "more-ticks" and self.ticks % 3 != 0:
            return self.env.set_timer("propose", TIMEOUT / 10)
        self.saved["round"] += 1
        self.save()
        self.ballot = self.saved["round"] * 10 + self.env.id
        self.awaits, self.replies = "Promise", {}
        self.broadcast("Hello" if EDIT == "round-trip" else "Prepare")
        self.env.set_timer("propose", TIMEOUT * random.uniform(1, 2))

    def on_message(self, message: stampede.Message) -> None:
        sender, kind, body = message
        ballot = body["ballot"]
        age = (self.ballot - ballot) % 20 if BUG == "round-wraps" else self.ballot - ballot
        kind = "Promise" if kind == "Report" else kind
        if kind in ("Hello", "Welcome"):
            self.env.send(sender, "Welcome" if kind == "Hello" else "Prepare", body)
        elif kind == "Prepare" and (ballot > self.saved["promised"] or BUG == "promises-all"):
            self.saved["promised"] = ballot
            self.save()
            reply = "Report" if EDIT == "split-reply" and self.saved["accepted"][0] else "Promise"
            self.env.send(sender, reply, {"ballot": ballot, "had": self.saved["accepted"]})
        elif kind == "Accept" and (ballot >= self.saved["promised"] or BUG == "accepts-all"):
            self.saved["accepted"] = [ballot, body["value"]]
            if BUG != "accept-keeps-promise":
                self.saved["promised"] = ballot
            self.save(syncs=BUG != "no-sync")
            self.env.send(sender, "Accepted", {"ballot": ballot})
        elif kind == self.awaits and (age == 0 or BUG == "old-reply"):
            self.replies[sender] = body.get("had")
            if 2 * len(self.replies) > len(self.env.nodes):
                self.on_majority()

    def on_majority(self) -> None:
        if self.awaits == "Promise":
            pick = min if BUG == "lowest-ballot" else max
            self.value = pick(self.replies.values())[1] or self.ballot
            self.awaits, self.replies = "Accepted", {}
            self.broadcast("Accept", value=self.value)
        else:
            self.awaits = "nothing"
            self.env.execute(1, self.value)


NEW_MESSAGES = {
    "heartbeat": ["Beat"],
    "round-trip": ["Hello", "Welcome"],
    "split-reply": ["Report"],
}
stampede.serve(
    Synod,
    name="synod",
    messages=[*NEW_MESSAGES.get(EDIT, []), "Prepare", "Promise", "Accept", "Accepted"],
    timers=["beat", "propose"] if EDIT == "heartbeat" else ["propose"],
    checks=["same-commands"],
)
