"""Small systems for the guarantees about requests, and for the assumptions of findings."""

import random
import sys

import stampede

KIND, *WORDS = sys.argv[1:]


class Batches(stampede.Node):
    """Hands out ids in batches."""

    def on_start(self):
        self.waiting = []

    def on_request(self, request):
        if self.env.is_planted("one-node-is-stuck") and self.env.id == 1:
            return
        self.waiting.append(request)
        if len(self.waiting) == 2:
            self.on_timer(None)
        elif not self.env.is_planted("never-flushes"):
            self.env.set_timer("tick", 0.005)

    def on_timer(self, timer):
        for request in self.waiting:
            self.env.reply(request, random.getrandbits(50))
        self.waiting = []


class Follows(stampede.Node):
    """Node 0 leads while it lives, and the others learn its count only from itself."""

    def on_start(self):
        self.count = 0
        self.on_timer(None)

    def on_timer(self, timer):
        if self.env.id == 0:
            self.count += 1
            self.env.broadcast("Count", self.count)
            self.env.set_timer("tick", 0.05)
        if KIND in ("led", "progress"):
            self.env.report(
                term=1, leading=self.env.id == 0 and KIND == "led", committed=self.count
            )
        if KIND == "diverges":
            is_wrong = self.env.id == 1 and self.count == 2
            self.env.report(committed=self.count, data=self.count + is_wrong)

    def on_message(self, message):
        if KIND == "order":
            self.env.check(message.body > self.count, "counts grow")
        if KIND == "loss":
            self.env.check(message.body < 3, "counts stay small")
        self.count = max(self.count, message.body)
        self.on_timer(None)


if KIND == "batches":
    stampede.serve(
        Batches,
        name="t",
        timers=["tick"],
        workload="unique-ids",
        defects=dict.fromkeys(["never-flushes", "one-node-is-stuck"], "a defect"),
        guarantees=WORDS,
    )
else:
    stampede.serve(
        Follows,
        name="t",
        messages=["Count"],
        timers=["tick"],
        checks={
            "led": ["election-safety", "convergence"],
            "progress": ["convergence"],
            "stateless": ["same-states"],
            "diverges": ["same-states"],
        }.get(KIND, []),
        faults=stampede.Faults(crashes=1, restarts=False),
        progress=WORDS[0] if WORDS else "connected-majority",
    )
