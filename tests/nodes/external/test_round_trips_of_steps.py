"""A step and its invariants take one round trip, and a hunt starts its program twice."""

import itertools
import json
import shlex
import sys

from test_external_checks import OWN, program  # noqa: F401
from test_misbehaving import raw, says

from conftest import failures, hunt

# It notes what each evaluation of its invariant has seen.
NOTES = """
notes = open({path!r}, "w", buffering=1)
def note(given, node, nodes, waiting):
    seen = [given["input"], state["steps"], node, nodes, waiting, given["clocks"]]
    print(json.dumps(seen), file=notes)
def check(given):
    state["nodes"] = given["nodes"]
    note(given, state["node"], given["nodes"], given["waiting"])
def step(given):
    state["steps"], state["node"] = state.get("steps", 0) + 1, given["node"]
    effects = [{{"do": "set-timer", "name": "a", "after": 1 + given["random"] % 9000}}]
    syncs = given["random"] % 3 == 0
    effects += [{{"do": "append", "value": 1}}, {{"do": "sync"}}] * syncs
    if "recheck" in given:
        waiting = sorted({{*given["waiting"], *[given["node"]] * syncs}})
        note(given, given["node"], state["nodes"], waiting)
        effects.append({{"do": "checked", "momentary": True}})
    return effects
"""


def test_a_recheck_sees_what_a_check_would(program, tmp_path):  # noqa: F811
    def notes(rechecks):
        path = tmp_path / "notes"
        node = program(NOTES.format(path=str(path)), timers=["a"], rechecks=rechecks, **OWN)
        code, said = hunt(node, "--events", 300, "--repeat-every", 0, runs=12)
        assert code == 0, said
        return [json.loads(line) for line in path.read_text().splitlines()]

    def views(noted):
        """A step that the program does not see may repeat a view, which needs no evaluation."""
        return [view for view, _ in itertools.groupby(one[1:] for one in noted)]

    separate, together = notes(False), notes(True)
    assert sum(one[0] == "check" for one in together) < len(separate) / 2
    expected, seen = views(separate), views(together)
    # No check follows a step in which its node crashes.
    checked = {step for step, node, nodes, *_ in expected if node in nodes}
    assert [one for one in seen if one[0] in checked] == [
        one for one in expected if one[0] in checked
    ]
    assert len({tuple(one[2]) for one in seen}) > 3 and any(one[3] for one in seen)


def test_checked_needs_a_recheck():
    code, said = hunt(raw(says('[{"do":"checked"}]')), runs=1)
    assert code == 1 and "only in a step with `recheck`" in said, said


def test_a_project_is_seldom_asked_to_check(python_project, tmp_path):
    inputs = tmp_path / "inputs"
    node = f"tee {shlex.quote(str(inputs))} <&3 | {shlex.quote(sys.executable)} node.py 3<&0"
    hunt(node, "--repeat-every", 0, "--events", 500, runs=2, cwd=python_project)
    kinds = [json.loads(line)["input"] for line in inputs.read_text().splitlines()]
    assert 0 < kinds.count("check") < len(kinds) / 4


SEES_THE_MOMENT = """
import stampede

class Node(stampede.Node):
    def on_start(self):
        self.ticked, self.synced = None, False
        self.env.set_timer("tick", 0.1 + self.env.id)

    def on_timer(self, timer):
        self.ticked = self.env.now
        if self.env.is_planted("syncs"):
            self.env.disk.put("k", 1)
            self.env.disk.sync()

def sees(nodes):
    if 0 in nodes and nodes[0].ticked is not None:
        env = nodes[0].env
        if env.is_planted("syncs") and env.syncing:
            raise KeyError("it syncs")
        assert env.is_planted("syncs") or env.now != nodes[0].ticked, "it has just ticked"

stampede.serve(Node, name="t", timers=["tick"], defects={"syncs": "a case"}, invariants=[sees])
"""


def test_a_python_invariant_sees_the_moment_after_a_step(tmp_path):
    found = failures(tmp_path, SEES_THE_MOMENT, {"clock": {}, "sync": {"defect": "syncs"}})
    assert "it has just ticked" in str(found["clock"]), found
    assert "an invariant threw KeyError: 'it syncs'" in str(found["sync"]), found


def test_a_hunt_starts_its_program_twice(tmp_path):
    node = "echo >>starts; " + raw("echo []").replace('"kv"', '"none"')
    code, said = hunt(node, runs=2, cwd=tmp_path)
    assert code == 0 and (tmp_path / "starts").read_text() == "\n\n", said
