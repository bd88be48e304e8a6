"""Invariants of the whole run, conditions and bounds on leaders: whole_run.py CASE [QUIRK]."""

import sys

import stampede

CASE, QUIRK = sys.argv[1], sys.argv[-1]


class Node(stampede.Node):
    def on_start(self):
        self.count = self.env.disk.get("count", 0)
        self.started = self.env.now
        self.is_ready = False
        if CASE == "ready":
            self.env.set_timer("tick", {"late": 3, "never": 0.001}.get(QUIRK, 0.2))
        if CASE == "leaders":
            self.env.set_timer("tick", 2 if QUIRK == "late" else 0.1)
        if CASE == "turns":
            self.env.set_timer("tick", 0.03)

    def on_timer(self, timer):
        self.is_ready = QUIRK != "never"
        if CASE == "leaders":
            self.env.report(term=1, leading=self.env.id == 0)
        if CASE == "turns":
            self.env.set_timer("tick", 0.03)

    def on_request(self, request):
        self.count += 1
        self.env.disk.put("count", self.count)
        if QUIRK != "never-syncs":
            self.env.disk.sync()
        self.env.reply(request, [self.env.id, self.count])

    def holds(self):
        """Nodes take turns by their clocks, with a gap that is wider than the offsets."""
        turn, into = divmod(round(self.env.now * 1000), 100)
        return turn % len(self.env.nodes) == self.env.id and into < 70


def never_twice(nodes, run):
    """An id is never given twice."""
    for call in run.answered:
        first = run.memory.setdefault(tuple(call.value), call)
        assert first is call, f"{call.value} is given twice"


def count_grows(nodes, run):
    """No crash lowers a count that a node has synced."""
    for number, node in nodes.items():
        if number not in run.waiting or QUIRK == "remembers-too-much":
            assert node.count >= run.memory.get(number, 0), "a count has gone back"
            run.memory[number] = node.count


def sees_all(nodes, run):
    """What an invariant is told fits together."""
    assert run.time >= run.memory.get("time", 0) and run.healed >= run.memory.get("healed", False)
    run.memory.update(time=run.time, healed=run.healed)
    assert run.down == set(range(3)) - set(nodes)
    assert run.waiting == {number for number, node in nodes.items() if node.env.syncing}
    for call in run.history[-3:]:
        assert call.request["type"] == "generate" and call.invoked <= (call.ended or run.time)
        assert (call.outcome == "open") == (call.ended is None)
        run.memory[call.outcome] = True
    run.memory["down"] = run.memory.get("down") or bool(run.down and run.history)
    if run.healed and all(run.memory.get(key) for key in ("open", "ok", "unknown", "down")):
        return "it has seen all"


def one_holder(nodes, run):
    """At most one node holds the lock, by true time."""
    assert sum(node.holds() for node in nodes.values()) <= 1, "two hold the lock"


def all_ready(nodes):
    """All nodes get ready."""
    if QUIRK == "by-clock":
        return all(node.env.now > node.started + 0.5 for node in nodes.values())
    return all(node.is_ready for node in nodes.values())


IDS = {"workload": "unique-ids", "promise": "unchecked"}
DECLARED = {
    "ids": {**IDS, "invariants": [never_twice]},
    "counts": {**IDS, "invariants": [count_grows]},
    "sees": {**IDS, "invariants": [sees_all]},
    "turns": {
        "invariants": [one_holder],
        "clocks": stampede.Clocks(offset=0.01, drift=0.5 * (QUIRK == "drifts"), jump=0),
    },
    "ready": {"eventually": {all_ready: 10}},
    "leaders": {
        "checks": ["election-safety"],
        "leaders": stampede.Leaders(leaderless=5),
        "faults": stampede.Faults(crashes=0),
    },
}
stampede.serve(Node, name="whole-run", timers=["tick"], **DECLARED[CASE])
