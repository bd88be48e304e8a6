"""CASPaxos (Rystsov 2018): each node proposes for its own clients, and no node leads."""

import random

import stampede

DEFECTS = {
    "promise-not-synced": "an acceptor answers a Prepare without a sync",
    "accepts-below-promise": "an acceptor takes each Accept",
}


def execute(cells, request):
    """Returns the value and the error of the answer."""
    key = request["key"]
    if request["type"] == "read":
        return cells.get(key), None
    if request["type"] == "cas" and cells.get(key) != request["from"]:
        return None, "precondition-failed"
    cells[key] = request.get("to", request.get("value"))
    return None, None


class Paxos(stampede.Node):
    def on_start(self):
        disk = self.env.disk
        self.accepted = disk.get("accepted", [[0, 0, 0], {}])
        self.promise = max(self.accepted[0], disk.get("promise", [0, 0, 0]))
        self.boot = disk.get("boot", 0) + 1
        disk.put("boot", self.boot)
        disk.sync()
        self.highest = 0
        self.requests = {}  # by client: what waits for a round
        self.answers = []  # what the round will answer
        self.ballot = None

    def on_request(self, request):
        self.requests[request["client"]] = request
        if self.ballot is None:
            self.begin()

    def on_timer(self, timer):
        for request, _, _ in self.answers:
            self.env.reply_error(request, "timeout")
        self.begin()

    def begin(self):
        self.ballot, self.answers = None, []
        if self.requests:
            self.highest = max(self.highest, self.promise[0]) + 1
            self.ballot = [self.highest, self.env.id, self.boot]
            self.ask("Prepare", None, awaited="Promise")
            self.env.set_timer("retry", random.uniform(0.04, 0.1))

    def ask(self, kind, cells, awaited):
        self.awaited, self.votes = awaited, {}
        for node in [self.env.id, *self.env.peers]:
            self.env.send(node, kind, [self.ballot, cells])

    def on_message(self, message):
        ballot, content = message.body
        if message.type in ("Prepare", "Accept"):
            self.env.send(message.sender, *self.vote(message.type, ballot, content))
        elif message.type == "Nack":
            self.highest = max(self.highest, ballot[0])
        elif ballot == self.ballot and message.type == self.awaited:
            self.votes[message.sender] = content
            if 2 * len(self.votes) > len(self.env.peers) + 1:
                self.propose() if message.type == "Promise" else self.finish()

    def vote(self, kind, ballot, cells):
        is_careless = kind == "Accept" and self.env.is_planted("accepts-below-promise")
        if ballot < self.promise and not is_careless:
            return "Nack", [self.promise, None]
        self.promise = max(self.promise, ballot)
        if kind == "Accept":
            self.accepted = max(self.accepted, [ballot, cells], key=lambda one: one[0])
            self.env.disk.put("accepted", self.accepted)
            self.env.disk.sync()
            return "Accepted", [ballot, None]
        self.env.disk.put("promise", ballot)
        if not self.env.is_planted("promise-not-synced"):
            self.env.disk.sync()
        return "Promise", [ballot, self.accepted]

    def propose(self):
        cells = dict(max(self.votes.values(), key=lambda one: one[0])[1])
        self.answers = [(one, *execute(cells, one)) for one in self.requests.values()]
        self.requests = {}
        self.ask("Accept", cells, awaited="Accepted")

    def finish(self):
        for request, value, error in self.answers:
            self.env.reply_error(request, error) if error else self.env.reply(request, value)
        self.env.cancel_timer("retry")
        self.begin()


stampede.serve(
    Paxos,
    name="caspaxos",
    messages=["Prepare", "Promise", "Accept", "Accepted", "Nack"],
    timers=["retry"],
    defects=DEFECTS,
    workload="kv",
)
