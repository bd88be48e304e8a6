"""A mistake in a declaration stops a Python program at its start, and the error has the name."""

import pytest

from conftest import hunt, python

PROGRAM = """
import functools, stampede
def two(nodes, run): return True
def three(nodes, run, more): return True
def none(): return True
async def later(nodes): return True
class Node(stampede.Node):
    {member}
stampede.serve(Node, name="t", messages=["Sync"], {declared})
"""
OWN = "workload=stampede.Operations({}, writes=['add'], step={})"
MEMBERS = {
    "def on_start(self, env): pass": "Node.on_start must take (self)",
    "def on_timer(self): pass": "Node.on_timer must take (self, timer)",
    "def on_synced(token): pass": "Node.on_synced must take (self, token)",
    "def __init__(self, env): pass": "Node.__init__ must take (self)",
    "def on_message(self, message): yield": "Node.on_message is async or yields",
    "on_request = property(lambda self: 1)": "Node.on_request must be a function",
    "on_timer = None": "Node.on_timer must be a function",
    "def on_strat(self): pass": "Node.on_strat is never called. Did you mean on_start?",
    "def OnStart(self): pass": "Node.OnStart is never called. Did you mean on_start?",
    "def on_restart(self): pass": "Node.on_restart is never called",
}
DECLARED = {
    "invariants=[none]": "the invariant none must take (nodes) or (nodes, run)",
    "invariants=[two(1, 2)]": "the invariant bool must be a function",
    "eventually={three: 5}": "the condition three must take (nodes) or (nodes, run)",
    "eventually={later: 5}": "the condition later is async or yields",
    OWN.format(None, None): "Operations.draw must be a function",
    OWN.format("none", None): "Operations.draw must take (draw)",
    OWN.format("id", "three"): "Operations.step must take (state, type, operands, answer)",
}


def hunt_program(folder, source, *options, runs=1):
    (folder / "node.py").write_text(source)
    return hunt(python(folder / "node.py"), "--no-shrink", *options, runs=runs)


@pytest.mark.parametrize("slip", [*MEMBERS, *DECLARED])
def test_a_slip_is_refused_by_name(tmp_path, slip):
    member, declared = (slip, "") if slip in MEMBERS else ("pass", slip)
    code, said = hunt_program(tmp_path, PROGRAM.format(member=member, declared=declared))
    assert code == 2 and (MEMBERS | DECLARED)[slip] in said, said


HELPERS = """
    def on_start(self, unused=None): self.on_started()
    def on_started(self): pass  # the program calls it
    def on_sync(self, sender): pass  # for getattr, by the type of a message
    def on_write(self, request): pass  # for getattr, by the type of a request
    def on_timers(self): pass  # for getattr, by a field of a message
    def start(self): pass
    on_timer = staticmethod(lambda timer: None)
    on_synced = classmethod(lambda cls, token: None)
    on_message = functools.partialmethod(lambda self, more, message: None, 1)
    @functools.wraps(none)
    def on_request(self, request): pass
"""


def test_helpers_and_other_forms_of_handlers_are_accepted(tmp_path):
    source = PROGRAM.format(member=HELPERS, declared="invariants=[two]")
    said = hunt_program(tmp_path, source)[1]
    assert "1 run" in said and "stampede: Node" not in said, said


# Each node sends 1, 2, 3, ... to all others, and begins again when it restarts.
STREAMS = """
import stampede
class Node(stampede.Node):
    def on_start(self):
        self.sent, self.latest = 0, {}
        self.env.set_timer("next", 0.001)
    def on_timer(self, timer):
        self.sent += 1
        forges = self.env.is_planted("forges")
        self.env.broadcast(stampede.CONNECTION_BROKE if forges else "Number", self.sent)
        self.env.set_timer("next", 0.02)
    def on_message(self, message):
        if message.type == "Number":
            expected = self.latest.get(message.sender, message.body - 1) + 1
            self.env.check(message.body == expected, "a connection has no gaps")
            self.latest[message.sender] = message.body
        elif not self.env.is_planted("does-not-listen"):
            self.latest.pop(message.sender, None)
stampede.serve(Node, name="t", messages=["Number", stampede.CONNECTION_BROKE], timers=["next"],
               network="ordered", defects=dict.fromkeys(["does-not-listen", "forges"], "a bug"))
"""


def test_a_python_node_is_told_of_each_broken_connection(tmp_path):
    options = ["--events", 300, "--faults", "drop,restart"]
    code, said = hunt_program(tmp_path, STREAMS, *options, "--defect", "does-not-listen", runs=10)
    assert code == 1 and "a connection has no gaps" in said, said
    code, said = hunt_program(tmp_path, STREAMS, *options, runs=10)
    assert code == 0, said


def test_a_node_cannot_send_the_notice(tmp_path):
    code, said = hunt_program(tmp_path, STREAMS, "--defect", "forges")
    assert code == 1 and "only Stampede sends ConnectionBroke" in said, said
