"""The system of system.h, as external nodes."""

import sys

import stampede

VOTERS, PENDING = {0, 1, 2}, {0, 3, 4}
SHAPE = ["raft", "paxos", "primary and backup", "leaderless"][int(sys.argv[1])]
ALL_REPORTS = ["recovering", "data", "epoch", "vote", "voters"]
REPORTS = {name for bit, name in enumerate(ALL_REPORTS) if int(sys.argv[2]) >> bit & 1}
GUARANTEES = [name for name in sys.argv[3].split(",") if name]
CASES = sys.argv[4:]


class Node(stampede.Node):
    def on_start(self):
        self.case = next(name for name in CASES if self.env.is_planted(name))
        self.topic = self.case.split("-")[0]
        self.term, self.vote = 5, self.env.disk.get("vote")
        self.recovering = self.topic in ("recovery", "disk") and self.env.incarnation > 0
        self.committed = int(self.env.id == 0 or self.topic not in ("log", "voters"))
        self.heard = set()
        if self.topic == "busy":
            self.term = {"raft": 5, "paxos": (3, self.env.id)}.get(SHAPE, 0)
            self.recovering = "recovering" in REPORTS and self.env.incarnation > 0
            self.vote = self.env.id if "vote" in REPORTS else None
            self.committed = 0
        self.tick()

    def on_timer(self, timer):
        self.recovering &= self.topic not in ("disk", "busy")
        if self.topic == "busy" and (self.env.id == 0 or SHAPE == "leaderless"):
            self.commit(self.committed + 1)
        self.tick()

    def commit(self, index):
        if self.case == "busy-has-a-stuck-node" and self.env.id == 2:
            index = min(index, 3)
        self.committed = max(self.committed, index)

    def follow(self, sender, committed):
        if sender == 0 and SHAPE == "paxos":
            self.term = (3, 0)
        if sender == 0 and self.vote is not None:
            self.vote = None if SHAPE == "leaderless" else sender
        self.commit(committed)

    def tick(self):
        self.report()  # first, so that the term of the message is known
        self.env.broadcast("Ask", [self.recovering, self.committed])
        if self.case != "log-asks-once":
            self.env.set_timer("timer", 0.1)

    def on_message(self, message):
        if self.topic == "busy":
            self.follow(message.sender, message.body[1])
        elif message.type == "Ask":
            self.on_ask(message.sender, message.body[0])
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
        is_late = self.committed >= 4
        leader = int(is_late and self.case == "busy-has-two-leaders")
        leading = self.env.id == leader and SHAPE != "leaderless"
        self.env.report(term=self.term, vote=self.vote, leading=leading)
        if "epoch" in REPORTS:
            self.env.report(epoch=int(is_late))
        if "voters" in REPORTS:
            self.env.report(voters=VOTERS)
        if "data" in REPORTS:
            loses = (self.case, self.env.id, self.committed) == ("busy-loses-state", 2, 5)
            self.env.report(data=0 if loses else min(self.committed, 3))
        self.env.report(recovering=self.recovering)
        self.env.report(committed=self.committed)
        if self.topic == "voters" and self.case != "voters-are-not-reported":
            self.env.report(voters=VOTERS, pending_voters=PENDING)


stampede.serve(
    Node,
    name="reporter",
    messages=["Ask", "Answer"],
    timers=["timer"],
    defects={name: name for name in CASES},
    checks=["convergence"]
    + ["election-safety", "durable-term"] * (SHAPE != "leaderless" or "vote" in REPORTS)
    + ["same-states"] * ("data" in REPORTS),
    guarantees=GUARANTEES,
    faults=stampede.Faults(wipes=True),
)
