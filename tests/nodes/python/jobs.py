"""A broker leases one job at a time to its workers. BUG and EDIT stand for versions of this source.

BUG lists some of:
  twice    a repeated report finishes its job again
  late     a report counts although the next lease has begun
  skips    a job is skipped after its lease has expired three times
  forgets  the number of the lease is not synced
  hoards   a worker keeps its job when it is granted another
  exits    the broker ends its process when a lease has expired three times
EDIT is one harmless change:
  type     declares a message type and a timer in front of the others, and uses neither
  field    adds a field to a message
  slower   workers take longer
  ping     workers also send a new message, whose type is declared first
"""

import os

import stampede

BUGS, EDIT = os.environ.get("BUG", "").split(","), os.environ.get("EDIT", "")
BROKER = 0


class Jobs(stampede.Node):
    def on_start(self) -> None:
        self.saved = self.env.disk.get("state") or {"lease": 0, "next": 0, "wrong": None}
        self.is_leased, self.expired = False, 0
        self.held: list[dict[str, int]] = []
        if self.env.id != BROKER:
            self.env.set_timer("poll", 0.03)

    def save(self, syncs: bool = True) -> None:
        self.env.disk.put("state", self.saved)
        if syncs:
            self.env.disk.sync()

    def on_timer(self, timer: stampede.Timer) -> None:
        if timer.name == "poll":
            self.env.send(BROKER, "Ask", None)
            if EDIT == "ping":
                self.env.send(BROKER, "Ping", None)
            self.env.set_timer("poll", 0.03)
        elif timer.name == "work":
            extra = {"worker": self.env.id} if EDIT == "field" else {}
            self.env.send(BROKER, "Done", self.held.pop() | extra)
        elif self.is_leased:
            self.is_leased = False
            self.expired += 1
            if self.expired == 3 and "exits" in BUGS:
                os._exit(1)
            if self.expired == 3 and "skips" in BUGS:
                self.finish(self.saved["next"] + 1)

    def on_message(self, message: stampede.Message) -> None:
        sender, kind, body = message
        if kind == "Ask" and not self.is_leased:
            self.is_leased = True
            self.saved["lease"] += 1
            self.save(syncs="forgets" not in BUGS)
            self.env.send(
                sender, "Grant", {"job": self.saved["next"], "lease": self.saved["lease"]}
            )
            self.env.set_timer("expire", 0.05)
        elif kind == "Grant":
            self.held = [*self.held, body] if "hoards" in BUGS else [body]
            self.env.set_timer("work", 0.012 if EDIT == "slower" else 0.01)
        elif kind == "Done" and (self.is_leased or "twice" in BUGS):
            if self.saved["lease"] - body["lease"] in ((0, 1) if "late" in BUGS else (0,)):
                self.finish(body["job"])

    def finish(self, job: int) -> None:
        if job != self.saved["next"]:
            self.saved["wrong"] = job
        self.saved["next"] += 1
        self.is_leased, self.expired = False, 0
        self.save(syncs="forgets" not in BUGS)


def jobs_in_order(nodes: dict[int, Jobs]) -> None:
    """The broker finishes each job once, in order."""
    assert BROKER not in nodes or nodes[BROKER].saved["wrong"] is None, "a job is out of order"


def one_job_each(nodes: dict[int, Jobs]) -> None:
    """No worker holds two jobs."""
    assert all(len(node.held) < 2 for node in nodes.values()), "a worker holds two jobs"


stampede.serve(
    Jobs,
    name="jobs",
    messages=[*(["Ping"] if EDIT in ("type", "ping") else []), "Ask", "Grant", "Done"],
    timers=[*(["idle"] if EDIT == "type" else []), "poll", "work", "expire"],
    layout=[stampede.Role("broker"), stampede.Role("worker", least=2, most=2)],
    invariants=[jobs_in_order, one_job_each],
)
