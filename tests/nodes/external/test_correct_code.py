"""What Stampede itself adds, orders or limits never decides a verdict."""

import json
import re

import pytest

from conftest import hunt, python, stampede

QUEUE = """import stampede

class Log(stampede.Node):
    def on_start(self):
        self.elements = []

    def on_request(self, request):
        if request["type"] == "read":
            return self.env.reply(request, self.elements)
        self.elements.append(request["element"])
        self.env.reply(request)

stampede.serve(Log, name="t", workload="set", faults=stampede.Faults(crashes=0, restarts=False))
"""
REPORTS = """import itertools, stampede
starts = itertools.count()

class Table(stampede.Node):
    def on_start(self):
        turn = next(starts)
        table = {f"k{(i + turn) % 97}": VALUE for i in range(97)}
        self.env.report(data=table, state={"nested": table})
        self.env.send(0, "Table", table)

    def on_message(self, message):
        pass

stampede.serve(Table, name="t", messages=["Table"], checks=["convergence"], shared=["starts"])
"""
LEASE = """import stampede

class Lease(stampede.Node):
    def on_start(self):
        self.env.set_timer("expiry", SECONDS)

    def on_timer(self, timer):
        raise ValueError("expired")

stampede.serve(Lease, name="t", timers=["expiry"], timeout=TIMEOUT, clocks=stampede.Clocks(jump=0))
"""


def node(folder, source):
    (folder / "node.py").write_text(source)
    return python(folder / "node.py")


def scenario(folder, *steps, **keys):
    whole = {"version": 3, "protocol": "t", "cluster": {"replicas": 1}, "expect": "pass"}
    (folder / "scenario.json").write_text(json.dumps(whole | {"steps": steps} | keys))
    return folder / "scenario.json"


ADD = {"invoke": {"type": "add", "element": 41}}


@pytest.mark.parametrize(
    "steps",
    [
        [ADD, {"until": "clients done"}],
        [ADD, {"run": "5ms"}, {"settle": True}],
        [ADD, {"until": "clients done"}, {"heal": "all"}, {"until": "clients done"}, {"run": "1s"}],
    ],
)
def test_the_operation_that_follows_an_abandoned_one_is_new(tmp_path, steps):
    file = scenario(tmp_path, {"drop": "Reply r0->c0"}, *steps)
    code, said = stampede("replay", file, "--trace", tmp_path / "trace", node=node(tmp_path, QUEUE))
    lines = [json.loads(line) for line in (tmp_path / "trace").read_text().splitlines()]
    invoked = [
        line["input"]["event"]["Invoke"]
        for line in lines
        if "Invoke" in line.get("input", {}).get("event", {})
    ]
    added = [one["operation"]["element"] for one in invoked if one["operation"]["type"] == "add"]
    assert code == 0 and added[0] == 41 and len(set(added)) == len(added) == 2, said
    assert stampede("replay", tmp_path / "trace", node=node(tmp_path, QUEUE))[0] == 0


STUCK = """import stampede

class Stuck(stampede.Node):
    def on_request(self, request):
        if all(key != "hot" for _, key, _ in request["txn"]):
            self.env.reply(request, [[f, k, [] if f == "r" else v] for f, k, v in request["txn"]])

stampede.serve(Stuck, name="t", workload="txn-list-append", promise="unchecked")
"""


def test_that_operation_keeps_its_keys(tmp_path):
    append = {"invoke": {"type": "txn", "txn": [["append", "hot", 1]]}}
    code, said = stampede("run", scenario(tmp_path, append), node=node(tmp_path, STUCK))
    assert code == 1 and "progress" in said, said


def test_traces_do_not_differ_in_the_order_of_keys(tmp_path):
    for name, first in ("a", 0), ("b", 5):
        source = REPORTS.replace("VALUE", "1").replace("count()", f"count({first})")
        stampede(
            "run",
            scenario(tmp_path, {"run": "1s"}),
            "--trace",
            tmp_path / name,
            node=node(tmp_path, source),
        )
    code, said = stampede("diff", tmp_path / "a", tmp_path / "b")
    assert code == 0, said


@pytest.mark.parametrize(("value", "code"), [("1", 0), ("turn", 3)])
def test_only_content_counts_as_nondeterminism_and_its_field_is_named(tmp_path, value, code):
    found, said = hunt(
        node(tmp_path, REPORTS.replace("VALUE", value)), "--replicas=2", "--no-shrink"
    )
    assert found == code and bool(re.search(r"/k\d+: first", said)) == (code == 3), said


def test_a_finding_after_years_can_be_saved(tmp_path):
    lease = node(
        tmp_path, LEASE.replace("SECONDS", "2 * 365 * 86400").replace("TIMEOUT", "20 * 86400")
    )
    options = "--replicas=1", "--faults=none", "--strategy=swarm", "--out=found"
    code, said = hunt(lease, *options, runs=3, cwd=tmp_path)
    assert code == 1, said
    (story,) = tmp_path.glob("found/groups/*/story.json")
    (trace,) = tmp_path.glob("found/groups/*/story.trace*")
    for words in ("replay", story), ("replay", trace):
        code, said = stampede(*words, node=lease, cwd=tmp_path)
        assert "expired" in said and code in (0, 1), said
    assert stampede("save", story, "--name=late", node=lease, cwd=tmp_path)[0] == 0
    assert stampede("run", "scenarios", node=lease, cwd=tmp_path)[0] == 1


@pytest.mark.parametrize(("span", "code"), [("89m", 0), ("1.5h", 1), ("1d", 1), ("365001d", 2)])
def test_a_span_has_units_up_to_days(tmp_path, span, code):
    lease = node(tmp_path, LEASE.replace("SECONDS", "5399").replace("TIMEOUT", "0.1"))
    file = scenario(tmp_path, {"run": span}, ends_exactly=True)
    found, said = stampede("run", file, node=lease)
    assert found == code, said


def test_faults_go_on_after_a_long_silence(tmp_path):
    steps = (
        {"run": "400d"},
        {"pause": "r0", "for": "20ms"},
        ADD,
        {"until": "clients done", "within": "50ms"},
    )
    file = scenario(tmp_path, *steps)
    code, said = stampede("run", file, "--trace", tmp_path / "trace", node=node(tmp_path, QUEUE))
    assert code == 0, said
    code, said = stampede("replay", tmp_path / "trace", node=node(tmp_path, QUEUE))
    assert code == 0, said


def test_a_bound_that_no_run_can_wait_for_is_refused():
    code, said = stampede("hunt", "abd", "--set=client_retry=300d", "--runs=1")
    assert code == 2 and "10 years" in said, said


@pytest.mark.parametrize(("last", "hint"), [(9, "the violation rests on"), (8, "then in line 8")])
def test_check_says_when_the_initial_value_changes_the_blamed_line(tmp_path, last, hint):
    operations = [("read", 5), ("write", 8), ("write", 9), ("read", last)]
    events = [
        {"process": 0, "type": type, "f": f, "value": value}
        for f, value in operations
        for type in ("invoke", "ok")
    ]
    (tmp_path / "history.jsonl").write_text("".join(json.dumps(event) + "\n" for event in events))
    code, said = stampede("check", tmp_path / "history.jsonl")
    assert code == 1 and "--initial" in said and hint in " ".join(said.split()), said
