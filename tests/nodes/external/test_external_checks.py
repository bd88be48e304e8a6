"""What the command makes of effects and verdicts, whichever package wrote them."""

import json
import shlex
import sys

import pytest

from conftest import hunt, stampede

# It speaks the node protocol itself. A test adds `step(given)`, and perhaps `check(given)`.
PROGRAM = """
import json, sys
state = {{}}
{source}
with open(3) as inputs, open(4, "w", buffering=1) as output:
    print({hello!r}, file=output)
    for line in inputs:
        given = json.loads(line)
        answer = (check if given["input"] == "check" else step)(given) or []
        print(answer if isinstance(answer, str) else json.dumps(answer), file=output)
"""
OWN = {"invariants": [{"name": "own", "what": "it holds"}]}
ONE_SERVER = {"faults": {"crashes": 0}, "progress": "whole-network"}


@pytest.fixture
def program(tmp_path):
    def write(source, **hello):
        text = json.dumps({"version": 1, "name": "raw", **hello})
        (tmp_path / "raw.py").write_text(PROGRAM.format(source=source, hello=text))
        return shlex.join([sys.executable, "-S", str(tmp_path / "raw.py")])

    return write


@pytest.fixture
def play(tmp_path):
    def run(node, steps, replicas=1, clients=0):
        cluster = {"replicas": replicas, "clients": clients}
        scenario = {"version": 2, "protocol": "raw", "cluster": cluster, "expect": "pass"}
        (tmp_path / "s.json").write_text(json.dumps({**scenario, "steps": steps}))
        return stampede("run", tmp_path / "s.json", node=node)

    return run


def quick(node, *options, runs=3):
    return hunt(node, "--events", 200, "--replicas", 3, "--no-shrink", *options, runs=runs)


def test_an_invariant_sees_a_node_that_always_waits_for_a_sync(program):
    source = """
def step(given):
    return given["node"] == 2 and [{"do": "sync", "token": 1}]
def check(given):
    assert given["waiting"] == [2] * (2 in given["nodes"])
    return 2 in given["nodes"] and [{"do": "violate", "name": "own", "what": "it sees r2"}]
"""
    code, said = quick(program(source, **OWN))
    assert code == 1 and "it sees r2" in said and "while r2 waited for a sync" in said, said


# From its first tick to its second, r0 is in a wrong state. `waits` begins a sync just before.
WRONG_FOR_A_MOMENT = """
def step(given):
    node = given["node"]
    if given["input"] == "start":
        state[node] = "fine"
        after = 1000 if node == 0 else 900
        return given["incarnation"] == 0 and [{{"do": "set-timer", "name": "a", "after": after}}]
    syncs = [{{"do": "sync"}}] * (node == {waits} and given["name"] == "a")
    if node == 0:
        state[0] = "wrong" if given["name"] == "a" else "fine"
    return syncs + [{{"do": "set-timer", "name": "b", "after": 5}}] * (given["name"] == "a")
def check(given):
    wrong = 0 in given["nodes"] and state[0] == "wrong"
    return wrong and [{{"do": "violate", "name": "own", "what": "r0 is wrong"}}]
"""


@pytest.mark.parametrize(
    ("waits", "then", "expected"),
    [
        (0, [{"run": "1s"}], 1),
        (0, [], 1),  # the run ends before the sync does
        (0, [{"crash": "r0", "for": "ever"}, {"run": "1s"}], 0),
        (0, [{"crash": "r0", "for": "1ms"}, {"run": "1s"}], 0),
        (0, [{"crash": "r1", "for": "ever"}, {"run": "1s"}], 1),
        (1, [{"crash": "r1", "for": "ever"}, {"run": "1s"}], 1),
    ],
)
def test_only_its_own_crash_undoes_what_a_node_did_behind_a_sync(
    program, play, waits, then, expected
):
    node = program(WRONG_FOR_A_MOMENT.format(waits=waits), timers=["a", "b"], **OWN)
    slow = [{"slow-disk": f"r{waits}", "by": "100ms"}, {"run": "10ms"}]
    code, said = play(node, slow + then, replicas=3)
    assert code == expected and ("r0 is wrong" in said) == (expected == 1), said


def test_an_invariant_gets_each_clock_as_it_is_now(program):
    # Only r0 takes steps. Without faults, each clock keeps its distance from that of r0.
    source = """
def step(given):
    if given["input"] == "start":
        state[given["node"]] = given["now"]
    state["now"] = given["node"], given["now"]
    return given["node"] == 0 and [{"do": "set-timer", "name": "a", "after": 7000}]
def check(given):
    clocks = dict(zip(given["nodes"], given["clocks"], strict=True))
    node, now = state["now"]
    ran = {clocks[one] - state[one] for one in clocks}
    assert clocks[node] == now and len(ran) == 1
    far = len(set(clocks.values())) == 3 and ran.pop() > 20000
    return far and [{"do": "violate", "name": "own", "what": "three clocks have run"}]
"""
    code, said = quick(program(source, timers=["a"], **OWN), "--faults", "none", runs=20)
    assert code == 1 and "three clocks have run" in said, said


@pytest.mark.parametrize(
    ("first", "others", "expected"),
    [
        (
            "[340282366920938463463374607431768211456]",
            "[340282366920938463463374607431768211457]",
            1,
        ),
        ("0.30000000000000000001", "0.30000000000000000002", 1),
        ('{"a":1,"a":2}', '{"a":2}', 1),
        ('{"a":1e30,"b":1.0}', '{"b":1,"a":1000000000000000000000000000000}', 0),
    ],
)
@pytest.mark.parametrize(
    ("check", "effect"),
    [("same-commands", '"execute","index":4,"command"'), ("convergence", '"report","data"')],
)
def test_values_are_compared_exactly(program, check, effect, first, others, expected):
    lines = [f'[{{"do":{effect}:{value}}}]' for value in (first, others)]
    source = f"def step(given): return {lines!r}[given['node'] > 0]"
    code, said = quick(program(source, checks=[check]), "--faults", "none")
    assert code == expected and (f"VIOLATION {check}" in said) == (expected == 1), said
    assert expected == 0 or others.strip('{["a:]}') in said, said


@pytest.mark.parametrize(("reporters", "expected"), [(3, 0), (1, 1)])
def test_null_is_data_and_no_report_is_not(program, reporters, expected):
    source = (
        f"def step(given): return given['node'] < {reporters} and [dict(do='report', data=None)]"
    )
    code, said = quick(program(source, checks=["convergence"]), "--faults", "none")
    assert code == expected and ("data not reported" in said) == (expected == 1), said


def test_a_node_that_contradicts_itself_is_shown_earlier_and_now(program):
    source = "def step(given): return [dict(do='execute', index=1, command=n) for n in (5, 6)]"
    said = quick(program(source, checks=["same-commands"]))[1]
    assert ", earlier: 5\n" in said and ", now: 6\n" in said, said


# It answers the requests with ANSWERS, in the order in which they come. None is no answer.
ANSWERS = """
answers = {answers!r}
def step(given):
    if given["input"] == "start":
        state["asked"] = 0
    elif given["input"] == "request":
        state["asked"] += 1
        keys, request = answers[state["asked"] - 1], given["request"]
        reply = dict(do="reply", client=request["client"], id=request["id"])
        return keys is not None and [reply | keys]
"""
WRITE, READ = {"type": "write", "key": "a", "value": 3}, {"type": "read", "key": "a"}
CAS = {"type": "cas", "key": "a", "from": 8, "to": 9}
MISSING, REFUSED = {"error": "key-does-not-exist"}, {"error": "abort"}
ADD = {"type": "add", "delta": 2}


@pytest.mark.parametrize(
    ("workload", "exchanges", "violation"),
    [
        ("kv", [(WRITE, {}), (CAS, MISSING)], "linearizability"),
        ("kv", [(WRITE, None), (READ, {"value": 3}), (CAS, MISSING)], "linearizability"),
        ("kv", [(WRITE, None), (CAS, MISSING), (READ, {"value": 3})], None),
        ("kv", [(WRITE, {}), ({**CAS, "key": "b"}, MISSING)], None),
        ("kv", [(CAS, {"error": "precondition-failed"}), (CAS, MISSING)], None),
        ("kv", [(WRITE, REFUSED), ({**CAS, "from": 3}, {})], "failed-operations"),
        (
            "counter",
            [(ADD, {}), (ADD, REFUSED), ({"type": "read"}, {"value": 4})],
            "failed-operations",
        ),
        ("counter", [(ADD, None), (ADD, REFUSED), ({"type": "read"}, {"value": 2})], None),
    ],
)
def test_each_answer_is_held_against_the_others(program, play, workload, exchanges, violation):
    source = ANSWERS.format(answers=[answer for _, answer in exchanges])
    node = program(source, workload=workload, **ONE_SERVER)
    steps = []
    for operation, _ in exchanges:
        steps += [{"invoke": operation, "client": "c0"}, {"run": "1s"}]
    code, said = play(node, steps, clients=1)
    assert (code, (violation or "") in said) == (1 if violation else 0, True), said


def test_a_cas_may_miss_a_key_whose_first_write_is_answered_meanwhile(program, play):
    source = """
def step(given):
    if given["input"] == "timer":
        return [dict(do="reply", client=0, id=1, error="key-does-not-exist")]
    if given["input"] == "request" and given["request"]["type"] == "write":
        return [dict(do="reply", client=1, id=1), dict(do="set-timer", name="a", after=20000)]
"""
    steps = [
        {"invoke": CAS, "client": "c0", "answers": "key-does-not-exist"},
        {"run": "5ms"},
        {"invoke": WRITE, "client": "c1", "answers": "ok"},
        {"run": "100ms"},
    ]
    code, said = play(program(source, workload="kv", timers=["a"], **ONE_SERVER), steps, clients=2)
    assert code == 0, said


@pytest.mark.parametrize(("denies", "expected"), [("old is None", 0), ("True", 1)])
def test_the_checker_of_histories_agrees_on_missing_keys(program, denies, expected):
    source = f"""
def step(given):
    if given["input"] != "request":
        return []
    request, data = given["request"], state.setdefault(given["run"], dict())
    old = data.get(request["key"])
    reply = dict(do="reply", client=request["client"], id=request["id"])
    if request["type"] == "read":
        reply["value"] = old
    elif request["type"] == "write" or old == request["from"]:
        data[request["key"]] = request.get("value", request.get("to"))
    else:
        reply["error"] = "key-does-not-exist" if {denies} else "precondition-failed"
    return [reply]
"""
    code, said = quick(program(source, workload="kv"), "--repeat-every", 1, "--coverage", runs=10)
    assert code == expected and "disagree" not in said, said
    assert ("the key exists: " if expected else " and agrees.") in said, said


def test_a_guard_that_is_off_is_said_first(program):
    said = quick(program("def step(given): pass", unguarded="the clock is real"), runs=1)[1]
    assert said.splitlines()[1] == "Not guarded: the clock is real", said
    assert "but a determinism guard was off" in said


def test_a_timer_that_never_runs_out_is_named(program, tmp_path):
    source = """
def step(given):
    return [{"do": "set-timer", "name": name, "after": after}
            for name, after in [("tick", 1000), ("compact", 300_000_000)]]
"""
    node = program(source, timers=["unused", "tick", "compact"])
    for code, said in (
        hunt(node, "--out", tmp_path / "hunt", runs=3),
        stampede("status", tmp_path / "hunt", node=node),
    ):
        assert code == 0 and said.count("never fired") == 1 and "timer compact" in said, said
        assert ", clients" not in said


def test_a_finding_that_is_not_shrunk_names_the_role(program):
    source = 'def step(given): return [{"do": "fail", "claim": "it holds"}]'
    code, said = hunt(program(source, layout=[{"name": "master"}]), "--no-shrink")
    assert code == 1 and "taken by master" in said, said


def test_a_store_whose_cas_can_only_fail_does_not_pass(program):
    source = """
def step(given):
    if not (request := given.get("request")): return
    key, answer = (given["run"], request["key"]), {}
    if request["type"] == "write": state[key] = request["value"]
    elif request["type"] == "read": answer["value"] = state.get(key)
    else: answer["error"] = "abort" if state.get(key) == request["from"] else "precondition-failed"
    return [{"do": "reply", "client": request["client"], "id": request["id"], **answer}]
"""
    node = program(source, workload="kv", **ONE_SERVER)
    calm = "--replicas", 1, "--faults", "none", "--strategy", "swarm", "--no-shrink"
    code, said = hunt(node, *calm, runs=3)
    assert code == 1 and "is waiting for a response to cas" in said, said
    code, said = hunt(node, *calm, "--disable", "exam", runs=3)
    assert code == 5 and "successful-cas" in said, said
