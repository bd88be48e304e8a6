"""A replicated register whose leader is picked by a separate controller, node 0."""

import stampede


class Node(stampede.Node):
    def on_start(self):
        self.epoch, self.leader = self.env.disk.get("metadata") or (0, None)
        self.stored = self.env.disk.get("stored") or [0, 0, None]  # epoch, number, value
        self.alive, self.rounds, self.latest, self.leads = [], {}, None, False
        self.env.set_timer(*(("tick", 0.01) if self.env.id else ("check", 0.05)))

    def persist(self):
        with self.env.disk.batch():
            self.env.disk.put("metadata", [self.epoch, self.leader])
            self.env.disk.put("stored", self.stored)
        self.env.disk.sync()

    def on_timer(self, *timer):
        if self.env.id:
            self.env.send(0, "heartbeat", {})
            return self.env.set_timer("tick", 0.01)
        if self.alive and self.leader not in self.alive:
            self.epoch, self.leader = self.epoch + 1, self.alive[0]
            self.persist()
        self.alive = []
        self.env.set_timer("check", 0.05)

    def replicate(self, number, request, entry):
        self.rounds[number] = request, entry, {}
        for node in self.env.nodes[1:]:
            self.env.send(node, "store", {"epoch": self.epoch, "number": number, "entry": entry})

    def on_request(self, request):
        if not self.leads:
            return self.env.reply_error(request, "temporarily-unavailable")
        value = self.latest[2] if request["type"] == "read" else request["value"]
        self.latest = [self.epoch, self.latest[1] + 1, value]
        self.replicate(self.latest[1], request, self.latest)

    def on_message(self, message):
        sender, kind, body = message
        if kind == "heartbeat":
            self.alive.append(sender)
            return self.env.send(sender, "metadata", {"epoch": self.epoch, "leader": self.leader})
        if body["epoch"] > self.epoch:
            self.epoch, self.rounds, self.leads = body["epoch"], {}, False
            self.persist()
            if body.get("leader") == self.env.id:
                self.replicate(0, None, None)
        if body["epoch"] == self.epoch and kind == "store":
            if body["entry"] and body["entry"][:2] > self.stored[:2]:
                self.stored = body["entry"]
                self.persist()
            self.env.send(sender, "stored", {**body, "entry": self.stored})
        elif body["epoch"] == self.epoch and kind == "stored" and body["number"] in self.rounds:
            self.count(sender, body)
        self.env.report(term=self.epoch, leading=self.leads, last=self.stored[1])

    def count(self, sender, body):
        request, entry, votes = self.rounds[body["number"]]
        votes[sender] = body["entry"]
        if 2 * len(votes) < len(self.env.nodes):
            return
        del self.rounds[body["number"]]
        if request:
            return self.env.reply(request, entry[2] if request["type"] == "read" else None)
        self.leads = True
        if not (self.latest and self.env.is_planted("trusts-first-term")):
            self.latest = max(votes.values(), key=lambda entry: entry[:2])


stampede.serve(
    Node,
    name="controller",
    workload="register",
    messages=["heartbeat", "metadata", "store", "stored"],
    timers=["tick", "check"],
    faults=stampede.Faults(crashes=0),
    progress="whole-network",
    checks=["election-safety"],
    waives=["durable-term"],  # only the controller stores the term
    defects={"trusts-first-term": "a node that leads again keeps the value of its first term"},
)
