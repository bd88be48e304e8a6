"""The system of system.h, as external nodes."""

import sys

import stampede

VOTERS, PENDING = {0, 1, 2}, {0, 3, 4}


class Node(stampede.Node):
    def on_start(self):
        self.case = next(name for name in sys.argv[1:] if self.env.is_planted(name))
        self.topic = self.case.split("-")[0]
        self.term, self.vote = 5, self.env.disk.get("vote")
        self.recovering = self.topic in ("recovery", "disk") and self.env.incarnation > 0
        self.committed = int(self.env.id == 0 or self.topic not in ("log", "voters"))
        self.heard = set()
        self.tick()

    def on_timer(self, timer):
        self.recovering &= self.topic != "disk"
        self.tick()

    def tick(self):
        self.env.broadcast("Ask", self.recovering)
        if self.case != "log-asks-once":
            self.env.set_timer("timer", 0.1)
        self.report()

    def on_message(self, message):
        if message.type == "Ask":
            self.on_ask(message.sender, message.body)
        elif self.topic != "disk":
            self.on_answer(message.sender)
        self.report()

    def on_ask(self, sender, is_recovering):
        if self.case == "disk-needs-a-peer" and self.recovering and is_recovering:
            self.heard.add(sender)
            self.env.check(len(self.heard) < 2, "some node stays up")
        if self.topic == "vote" and (self.vote is None or self.case == "vote-changes"):
            self.vote = sender
            if self.case != "vote-is-not-saved":
                self.env.disk.put("vote", sender)
                self.env.disk.sync()
        if not self.recovering:
            self.env.send(sender, "Answer")

    def on_answer(self, sender):
        self.heard.add(sender)
        if self.case == "term-falls":
            self.term = 2
        if self.case == "recovery" and len(self.heard) >= 2:
            self.recovering = False
        needed = 3 if self.case == "voters-must-all-answer" else 2
        with_self = self.heard | {self.env.id}
        if self.topic == "log" or all(len(with_self & one) >= needed for one in (VOTERS, PENDING)):
            self.committed = 1

    def report(self):
        self.env.report(term=self.term, vote=self.vote, leading=self.env.id == 0)
        self.env.report(recovering=self.recovering)
        self.env.report(committed=self.committed)
        if self.topic == "voters" and self.case != "voters-are-not-reported":
            self.env.report(voters=VOTERS, pending_voters=PENDING)


stampede.serve(
    Node,
    name="reporter",
    messages=["Ask", "Answer"],
    timers=["timer"],
    defects={name: name for name in sys.argv[1:]},
    checks=["election-safety", "durable-term", "convergence"],
    faults=stampede.Faults(wipes=True),
)
