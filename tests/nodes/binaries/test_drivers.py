"""Assertions, drivers, actions and own operations of binaries: docs/drivers.md."""

import json
import re
import sys
from pathlib import Path

import pytest

from conftest import count, stampede

IDLE = "exec sleep 1000000"


def cluster(folder, command=IDLE, role=None, **keys):
    roles = [{"name": "node", "command": command} | (role or {})]
    text = json.dumps({"name": "t", "timeout": "100ms", "roles": roles} | keys)
    (folder / "cluster.json").write_text(text)
    return f"--cluster={folder}/cluster.json"


def hunt(option, *options, runs=5):
    return stampede("hunt", option, "--runs", runs, "--seed=1", "--jobs=1", *options)


def play(folder, option, *steps, nodes=(1, 1), **keys):
    """Returns the exit code, and the story."""
    sizes = {"replicas": nodes[0], "clients": nodes[1]}
    scenario = {"version": 2, "protocol": "t", "cluster": sizes, "steps": steps, "expect": "pass"}
    (folder / "scenario.json").write_text(json.dumps(scenario | keys))
    return stampede("run", option, folder / "scenario.json", "--log=debug")


def line_of(kind, condition, message="the sum is right", **more):
    keys = {"assert_type": kind, "condition": condition, "message": message}
    return json.dumps({"antithesis_assert": keys | more})


def reports(line):
    return f"echo '{line}' >> $ANTITHESIS_OUTPUT_DIR/sdk.jsonl"


FENCE = {"name": "a", "command": "true", "fences": "node"}
FAILS = reports(line_of("always", False))


# --- Assertions


def test_a_failed_assertion_is_a_finding_with_its_place_and_details(tmp_path):
    place = {"file": "bank.go", "begin_line": 41, "function": "Sum"}
    line = line_of("always", False, location=place, details={"sum": -3})
    option = cluster(tmp_path, f"sleep 0.2; {reports(line)}; {IDLE}")
    code, said = hunt(option)
    assert code == 1
    assert "the sum is right" in said and "at bank.go:41, in Sum" in said and '"sum":-3' in said
    assert hunt(option, "--disable=the sum is right")[0] == 0


@pytest.mark.parametrize(
    "script",
    [
        reports(line_of("reachability", False)),
        reports(line_of("always", False, details={"ratio": float("nan")})),
        reports(line_of("always", False, "sum")),
        reports(line_of("always", False, details=[7]).replace("7", "1e999")),
        f"printf '{line_of('always', False)}' > $ANTITHESIS_SDK_LOCAL_OUTPUT",
        f"{reports(line_of('always', False, 'the other one'))}; {FAILS}",
        reports(line_of("always", True, "a } { b") + " " + line_of("always", False)),
    ],
)
def test_no_failure_goes_unheard(tmp_path, script):
    code, said = hunt(cluster(tmp_path, f"{script}; {IDLE}"), "--disable=the other one")
    assert code == 1 and "sum" in said, said


@pytest.mark.parametrize(
    "script",
    [
        reports(line_of("always", 0)),
        reports(line_of("always", True) + "," + line_of("always", False)),
        reports("{cut short"),
        "printf {unended > $ANTITHESIS_SDK_LOCAL_OUTPUT",
        f"exec 3> $ANTITHESIS_SDK_LOCAL_OUTPUT; printf '{line_of('always', 'no')}' >&3",
    ],
)
def test_an_assertion_that_cannot_be_read_is_undecided(tmp_path, script):
    option = cluster(tmp_path, f"{reports(line_of('always', True))}; {script}; {IDLE}")
    for code, said in (
        hunt(option, "--faults=none", runs=2),
        stampede("replay", 1, option, "--faults=none"),
        play(tmp_path, option, {"run": "1s"}, nodes=(1, 0)),
    ):
        assert code == 4 and "may have failed" in " ".join(said.split()), said


@pytest.mark.parametrize(
    ("whole", "expected"),
    [
        (line_of("always", True, details="long"), 0),
        (line_of("always", False, details="long"), 4),
        (line_of("always", False, hit=False, details="long"), 0),
        (line_of("sometimes", False, details="long"), 0),
        (json.dumps({"my_event": {"text": "long"}}), 0),
    ],
)
def test_a_line_that_is_cut_in_its_details(tmp_path, whole, expected):
    line = whole[:-5]
    option = cluster(tmp_path, f"printf '{line}' > $ANTITHESIS_SDK_LOCAL_OUTPUT; {IDLE}")
    code, said = hunt(option, runs=2)
    assert code == expected, said


def test_the_summary_names_what_never_came_true(tmp_path):
    lines = [
        line_of("sometimes", False, "a retry"),
        line_of("always", False, "only declared", hit=False),
        line_of("always", False, "optional rule", hit=False, must_hit=False),
        line_of("sometimes", False, "a late hit"),
        line_of("sometimes", True, "a late hit"),
    ]
    for more, expected in ([], 4), ([line_of("always", True, must_hit=False)], 0):
        code, said = hunt(cluster(tmp_path, "; ".join([*map(reports, lines + more), IDLE])))
        said = " ".join(said.split())
        assert code == expected and 'never were: "a retry", "only declared".' in said, said


def test_setup_complete_is_ready_and_a_hit_is_a_mark(tmp_path):
    complete = reports('{"antithesis_setup": {"status": "complete"}}')
    script = f"sleep 1; {complete}; sleep 1; {reports(line_of('sometimes', True, 'retried'))}"
    role = {"ready": {"line": "setup complete"}}
    option = cluster(tmp_path, f"{script}; {IDLE}", role, marks=["retried"])
    for within, wanted in (("3s", 0), ("1500ms", 1)):
        step = {"until": "reached retried", "within": within}
        code, said = play(tmp_path, option, step, nodes=(1, 0))
        assert code == wanted and "the cluster is ready" in said, said


# --- Drivers

KINDS = ["first", "parallel_driver", "serial_driver", "singleton_driver", "anytime"]
KINDS += ["eventually", "finally"]


@pytest.mark.parametrize("kind", KINDS)
def test_a_driver_of_a_template_that_fails_is_a_finding(tmp_path, kind):
    (tmp_path / "template").mkdir()
    for one in [*KINDS, "helper"]:
        fails = one in (kind, "helper")
        (tmp_path / f"template/{one}_a.sh").write_text(f"#!/bin/sh\necho why; exit {3 * fails}\n")
        (tmp_path / f"template/{one}_a.sh").chmod(0o755)
    code, said = hunt(cluster(tmp_path, drivers="template"), "--shrink-runs=10", runs=60)
    assert code == 1
    assert f"the driver {kind}_a.sh succeeds" in said and "| why" in said, said


def test_drivers_run_in_their_order_and_serial_ones_alone(tmp_path):
    """The drivers themselves hold the schedule against the rules, on their shared disk."""
    begun = "test -e first -a ! -e last"
    drivers = {
        "first_a": "sleep 0.3; mkdir first open",
        "parallel_driver_a": f"{begun} -a ! -e alone && mkdir open/$$ && sleep 0.3; rmdir open/$$",
        "serial_driver_a": f"{begun} && rmdir open && mkdir alone && sleep 0.2 && mv alone open",
        "singleton_driver_a": f"{begun} && rmdir open && sleep 0.2 && mkdir open once",
        "anytime_a": f"{begun} && sleep 0.1",
        "finally_a": "rmdir open && mkdir last",
    }
    code, said = hunt(cluster(tmp_path, drivers=drivers, client={"folder": "/data"}), runs=40)
    assert code == 0 and "never ran" not in said, said


def test_a_driver_that_never_ends(tmp_path):
    for drivers, expected in (
        ({"anytime_a": IDLE}, 4),
        ({"anytime_a": f"{reports(line_of('reachability', True))}; {IDLE}"}, 4),
        ({"anytime_a": f"{reports(line_of('always', True))}; {IDLE}"}, 0),
        ({"anytime_a": IDLE, "eventually_b": "true"}, 0),
    ):
        code, said = hunt(cluster(tmp_path, drivers=drivers))
        assert 'never ran to completion: "anytime_a"' in " ".join(said.split()), said
        assert code == expected, said
    code, said = hunt(cluster(tmp_path, drivers={"eventually_a": IDLE}), "--no-shrink")
    assert code == 1 and "it has not ended after" in said, said
    drivers = {"parallel_driver_a": IDLE, "finally_a": "true"}
    code, said = hunt(cluster(tmp_path, drivers=drivers), "--no-shrink")
    assert code == 1 and "after healing" in said, said


def test_a_script_of_a_template_is_not_passed_over(tmp_path):
    (tmp_path / "anytime_a.sh").write_text("#!/bin/sh\n")
    (tmp_path / "eventually_b.sh").write_text("exit 1\n")
    code, said = hunt(cluster(tmp_path, drivers="."))
    assert code == 2 and "eventually_b.sh is not a binary" in said, said


def test_a_last_driver_waits_for_a_restart(tmp_path):
    option = cluster(tmp_path, drivers={"eventually_a": "true"})
    steps = [{"run": "1s"}, {"crash": "r0", "for": "10s"}, {"heal": "all"}, {"run": "15s"}]
    code, said = play(tmp_path, option, *steps)
    assert code == 0 and said.rindex("node-0 starts") < said.index("eventually_a starts"), said


# --- Actions


def test_the_shrinker_keeps_the_actions_that_matter(tmp_path):
    actions = [
        {"name": "harmless", "command": "true"},
        {"name": "remove", "command": "touch removed"},
        {"name": "add", "command": f"test ! -e removed || {FAILS}"},
    ]
    option = cluster(tmp_path, actions=actions)
    code, said = hunt(option, "--out", tmp_path / "out", runs=50)
    assert code == 1, said
    (scenario,) = (tmp_path / "out").glob("groups/*/story.json")
    assert re.findall(r'"action": "(\w+)"', scenario.read_text()) == ["remove", "add"]
    assert stampede("run", option, scenario)[0] == 0
    assert hunt(option, "--no-faults=action", runs=20)[0] == 0


def test_actions_keep_to_their_node_count_and_order(tmp_path):
    actions = [
        {"name": "once", "command": f"mkdir once || {FAILS}", "on": "node-1", "most": 1},
        {"name": "out", "command": f"mkdir out || {FAILS}", "on": "node-1"},
        {"name": "in", "command": f"rmdir out || {FAILS}", "on": "node-1", "after": "out"},
        {"name": "here", "command": f"test {{{{index}}}} = 0 || {FAILS}", "on": "node-0"},
        {"name": "broken", "command": "false"},
    ]
    option = cluster(tmp_path, role={"count": 2}, actions=actions)
    code, said = hunt(option, "--faults=action", runs=40)
    assert code == 0 and 'never succeeded: "broken".' in " ".join(said.split()), said


def test_healing_closes_a_pair_of_actions_where_it_was_opened(tmp_path):
    actions = [
        {"name": "freeze", "command": "mkdir frozen"},
        {"name": "thaw", "command": "rmdir frozen", "after": "freeze"},
    ]
    option = cluster(tmp_path, role={"count": 2}, actions=actions)
    steps = [{"run": "1s"}, {"action": "freeze", "on": "r1"}, {"run": "1s"}]
    assert "thaw" not in play(tmp_path, option, *steps, nodes=(2, 0))[1]
    code, said = play(tmp_path, option, *steps, {"heal": "all"}, {"run": "1s"}, nodes=(2, 0))
    assert code == 0 and said.count("thaw begins") == said.count("thaw succeeds") == 1, said
    elsewhere = {"action": "thaw", "on": "r0"}, {"run": "1s"}
    assert "thaw succeeds" in play(tmp_path, option, *steps, *elsewhere, nodes=(2, 0))[1]
    down = {"crash": "r1", "for": "500ms"}, {"run": "100ms"}, {"heal": "all"}, {"run": "3s"}
    assert "thaw begins" in play(tmp_path, option, *steps, *down, nodes=(2, 0))[1]


@pytest.mark.parametrize(("refusals", "tries"), [(2, 3), (50, 10)])
def test_healing_tries_the_second_action_again(tmp_path, refusals, tries):
    thaw = f"echo >>tries; test $(wc -l <tries) -gt {refusals}"
    actions = [
        {"name": "freeze", "command": "true"},
        {"name": "thaw", "command": thaw, "after": "freeze"},
    ]
    steps = [{"run": "1s"}, {"action": "freeze", "on": "r0"}, {"run": "1s"}, {"heal": "all"}]
    said = play(tmp_path, cluster(tmp_path, actions=actions), *steps, {"run": "30s"})[1]
    assert said.count("thaw begins") == tries, said
    assert ("thaw succeeds" in said) == (refusals < tries), said


def test_the_end_of_a_run_waits_for_the_second_action(tmp_path):
    thaw = {"name": "thaw", "command": "sleep 1", "after": "freeze"}
    option = cluster(tmp_path, actions=[{"name": "freeze", "command": "true"}, thaw])
    steps = {"run": "1s"}, {"action": "freeze", "on": "r0"}, {"run": "1s"}, {"heal": "all"}
    code, said = play(tmp_path, option, *steps, {"settle": True}, nodes=(1, 0))
    assert code == 0 and "thaw succeeds" in said, said


@pytest.mark.parametrize("retries", [False, True])
@pytest.mark.parametrize("looks", ["false", "sleep 1; false"])
def test_a_retry_of_the_second_action_excuses_the_last_driver(tmp_path, retries, looks):
    slow = "test -e tried || ! touch tried || exit 1; sleep 2.8"
    thaw = {"name": "thaw", "command": slow, "after": "freeze", "retries": retries}
    actions = [{"name": "freeze", "command": "true"}, thaw]
    option = cluster(tmp_path, actions=actions, drivers={"eventually_thawed": looks})
    steps = {"run": "1s"}, {"action": "freeze", "on": "r0"}, {"run": "1s"}, {"heal": "all"}
    code, said = play(tmp_path, option, *steps, {"run": "30s"})
    assert code == 4 and "nothing undid freeze" in said, said


@pytest.mark.parametrize(("retries", "wanted"), [(False, 1), (True, 4)])
def test_only_the_last_try_of_a_second_action_is_a_refusal(tmp_path, retries, wanted):
    thaw = {"name": "thaw", "command": "false", "after": "freeze", "retries": retries}
    actions = [{"name": "freeze", "command": "true"}, thaw]
    option = cluster(tmp_path, actions=actions, drivers={"eventually_thawed": "false"})
    steps = {"run": "1s"}, {"action": "freeze", "on": "r0"}, {"run": "1s"}, {"heal": "all"}
    code, said = play(tmp_path, option, *steps, {"run": "30s"})
    assert code == wanted, said


def test_a_pair_that_a_crash_has_left_open_excuses_the_last_driver(tmp_path: Path) -> None:
    freeze = {"name": "freeze", "command": "sleep 1"}
    actions = [freeze, {"name": "thaw", "command": "true", "after": "freeze"}]
    option = cluster(tmp_path, actions=actions, drivers={"eventually_thawed": "false"})
    steps = [{"run": "1s"}, {"action": "freeze", "on": "r0"}, {"run": "300ms"}]
    end = {"run": "2s"}, {"heal": "all"}, {"run": "30s"}
    assert play(tmp_path, option, *steps, *end)[0] == 1
    code, said = play(tmp_path, option, *steps, {"crash": "r0", "for": "1ms"}, *end)
    assert code == 4 and "nothing undid freeze" in said, said


def test_a_pair_stays_open_if_its_first_action_keeps_failing_or_its_node_is_lost(tmp_path):
    def play_pair(first, *faults):
        freeze = {"name": "freeze", "command": first, "retries": True}
        actions = [freeze, {"name": "thaw", "command": "true", "after": "freeze"}]
        keys = {"drivers": {"eventually_thawed": "false"}, "faults": {"crashes": 1}}
        option = cluster(tmp_path, role={"count": 3}, actions=actions, **keys)
        steps = {"run": "1s"}, {"action": "freeze", "on": "r2"}, {"run": "1s"}, *faults
        return play(tmp_path, option, *steps, {"heal": "all"}, {"run": "30s"}, nodes=(3, 1))

    lost = {"crash": "r2"}
    for code, said in play_pair("false"), play_pair("true", lost), play_pair("sleep 5", lost):
        assert code == 4 and "nothing undid freeze" in said, said
    assert play_pair("true", {"crash": "r1"})[0] == 1
    assert play_pair("test -e /tmp/tried || ! touch /tmp/tried")[0] == 1


@pytest.mark.parametrize(
    ("first", "second", "paused", "wanted"),
    [
        ("true", "true", "r2", 4),
        ("true", "true", "r1", 1),
        ("sleep 5000", "true", "r1", 4),
        ("true", "sleep 5000", "r1", 4),
        ("true", "false", "r1", 1),
    ],
)
@pytest.mark.nightly(keep=1)
def test_a_pair_stays_open_on_a_paused_node_and_while_it_runs(
    tmp_path, first, second, paused, wanted
):
    actions = [
        {"name": "freeze", "command": first},
        {"name": "thaw", "command": second, "after": "freeze"},
    ]
    refuses = """while read a; do sleep 0.05; echo '{"error": "temporarily-unavailable"}'; done"""
    keys = {"client": {"command": refuses}, "workload": "echo", "progress": "connected-majority"}
    option = cluster(tmp_path, role={"count": 3}, actions=actions, faults={"crashes": 1}, **keys)
    steps = [{"run": "1s"}, {"action": "freeze", "on": "r2"}, {"run": "1s"}]
    steps += [{"pause": paused, "for": "ever"}, {"invoke": {"type": "echo", "value": 1}}]
    code, said = play(tmp_path, option, *steps, {"settle": True}, nodes=(3, 1))
    assert code == wanted and ("nothing undid freeze" in said) == (wanted == 4), said[-2000:]


@pytest.mark.parametrize("limit", [{}, {"most": 1}])
def test_healing_closes_a_chain_of_actions(tmp_path, limit):
    names = ["prepare", "freeze", "thaw"]
    actions = [{"name": name, "command": "true"} for name in names]
    actions[1]["after"], actions[2]["after"] = names[:2]
    steps = [{"run": "1s"}]
    actions[2] |= limit
    for name in "prepare", "freeze", "prepare":
        steps += [{"action": name, "on": "r0"}, {"run": "1s"}]
    option = cluster(tmp_path, actions=actions)
    said = play(tmp_path, option, *steps, {"heal": "all"}, {"run": "9s"}, nodes=(1, 0))[1]
    assert said.count("freeze succeeds") == said.count("thaw succeeds") == 2, said


def test_most_leaves_no_pair_open(tmp_path: Path) -> None:
    thaw = {"name": "thaw", "command": "sleep 1", "after": "freeze", "most": 1}
    option = cluster(tmp_path, actions=[{"name": "freeze", "command": "true"}, thaw])
    steps = [{"run": "1s"}, {"action": "freeze", "on": "r0"}, {"run": "1s"}]
    steps += [{"action": "thaw", "on": "r0"}, {"run": "300ms"}]
    end = {"run": "2s"}, {"heal": "all"}, {"run": "3s"}
    again = {"run": "2s"}, {"action": "freeze", "on": "r0"}
    said = play(tmp_path, option, *steps, *again, *end, nodes=(1, 0))[1].partition("FAIL")[0]
    assert said.count("freeze succeeds") == said.count("thaw succeeds") == 1, said
    said = play(tmp_path, option, *steps, {"crash": "r0", "for": "1ms"}, *end, nodes=(1, 0))[1]
    assert said.count("thaw begins") == 2 and said.count("thaw succeeds") == 1, said


def test_an_action_fences_and_is_retried_after_a_restart(tmp_path):
    action = {"name": "promote", "command": "sleep 1", "fences": "node", "retries": True}
    ticks = "while sleep 0.3; do echo tick; done"
    option = cluster(tmp_path, ticks, {"count": 2}, actions=[action])
    steps = [{"run": "1s"}, {"action": "promote", "on": "r1"}, {"run": "500ms"}]
    steps += [{"crash": "r0", "for": "100ms"}, {"crash": "r1", "for": "100ms"}, {"run": "3s"}]
    code, said = play(tmp_path, option, *steps, nodes=(2, 0))
    before, after = said.split("node-0 is switched off permanently")
    assert code == 0 and "node-0: tick" in before
    assert "node-0: tick" not in after and "node-0 starts" not in after and "node-1: tick" in after
    assert after.count("promote begins") == 2 and after.count("promote succeeds") == 1


# --- Own operations

MODEL = """import stampede
def step(total, type, operands, answer):
    total += operands if type == "add" else 0
    return answer == total, total
sums = stampede.Operations(lambda turn: 2, writes=["add"], reads=["look"], initial=0, step=step)
stampede.serve(stampede.Node, name="sums", workload=sums)
"""
SERVER = """import json, socket, sys
total, listener = 0, socket.create_server(("", 7000))
while True:
    with listener.accept()[0] as peer:
        total += int(peer.recv(9) or 0)
        peer.send(b"%d" % min(total, int(sys.argv[1])))
"""
CLIENT = """import json, socket, sys
for request in map(json.loads, sys.stdin):
    with socket.create_connection((request["host"], 7000)) as peer:
        peer.send(b"%d" % (request["operands"] if request["type"] == "add" else 0))
        print(json.dumps({"value": int(peer.recv(9))}), flush=True)
"""


@pytest.mark.parametrize(("largest", "wanted"), [(10**6, 0), (5, 1)])
def test_a_model_judges_own_operations(tmp_path, largest, wanted):
    for name, text in (("model", MODEL), ("server", SERVER), ("client", CLIENT)):
        (tmp_path / f"{name}.py").write_text(text)
    keys = {"workload": "own", "model": f"{sys.executable} model.py"}
    keys["client"] = {"command": ["python3", "-SI", "client.py"]}
    server = ["python3", "-SI", "/project/server.py", str(largest)]
    option = cluster(tmp_path, server, {"ready": {"port": 7000}}, **keys)
    code, said = hunt(option, "--faults=none", "--shrink-runs=10", runs=count(3, 20))
    assert code == wanted and ("VIOLATION model-linearizability" in said) == bool(wanted), said


def test_a_model_in_either_language_refuses_nonsense(tmp_path, either):
    client = {"command": """while read line; do echo '{"value": "nonsense"}'; done"""}
    option = cluster(tmp_path, workload="own", model=either("own"), client=client)
    code, said = hunt(option, "--faults=none", "--no-shrink")
    assert code == 1 and "VIOLATION model-linearizability" in said, said


@pytest.mark.parametrize(
    ("keys", "message"),
    [
        ({"drivers": {"test_a": "true"}}, "begin with one of first_"),
        ({"drivers": "nowhere"}, "cannot see any binary or #! script"),
        ({"actions": [{"name": "a", "command": "true", "on": "db"}]}, "no role or host 'db'"),
        ({"actions": [{"name": "a", "command": "true", "after": "a"}]}, "is listed before"),
        ({"actions": [FENCE], "progress": "connected-majority"}, "no other node may be lost"),
        ({"workload": "own", "client": {"command": "true"}}, "needs a model"),
    ],
)
def test_a_wrong_key_is_named(tmp_path, keys, message):
    code, said = hunt(cluster(tmp_path, **keys))
    assert code == 2 and message in said, said
