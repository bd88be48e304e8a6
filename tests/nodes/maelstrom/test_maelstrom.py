"""Programs that were written for Maelstrom, with --maelstrom. node.py is ours."""

import json
import re
import shlex
import shutil
import subprocess
from pathlib import Path

import pytest

from conftest import HERE, count, stampede

WORKLOADS = [
    "echo",
    "unique-ids",
    "broadcast",
    "g-set",
    "g-counter",
    "pn-counter",
    "lin-kv",
    "kafka",
    "txn-rw-register",
    "txn-list-append",
]


def node(workload, bug="", nodes=2):
    command = f"python3 -S {HERE}/maelstrom/node.py {workload} {bug}"
    return "--maelstrom", command, "--workload", workload, "--node-count", nodes


def hunt(program, *options, runs=20):
    usual = ["--runs", runs, "--seed", 1, "--jobs", 1, "--repeat-every", 0]
    return stampede("hunt", *program, *usual, *options)


def violated(program, *options):
    code, said = hunt(program, "--no-shrink", *options)
    assert code == 1, said
    return re.search(r"^VIOLATION(?: by \S+ it broke the rule that)? (.*)", said, re.M)[1]


def play(folder, program, *steps, replicas=2, expect="pass"):
    scenario = {
        "version": 2,
        "protocol": "maelstrom-" + program[3],
        "cluster": {"replicas": replicas, "clients": 1},
        "steps": steps,
        "expect": expect,
    }
    (folder / "scenario.json").write_text(json.dumps(scenario))
    return stampede("run", *program, folder / "scenario.json", "--log", "debug")


# --- Verdicts


@pytest.mark.parametrize("runs", [count(2, 40)])
@pytest.mark.parametrize("workload", WORKLOADS)
@pytest.mark.nightly(keep=4)
def test_a_correct_node_passes_and_its_answers_are_judged(workload, runs):
    code, said = hunt(node(workload), "--coverage", runs=runs)
    assert code == 0, said
    assert re.search(r": answers +[1-9]", said), said
    if workload in ("broadcast", "g-set", "g-counter", "pn-counter", "kafka"):
        assert re.search(r"convergence: final reads +[1-9]", said), said


@pytest.mark.parametrize(
    ("workload", "bug", "invariant"),
    [
        ("echo", "parrots", "linearizability"),
        ("unique-ids", "counts", "unique-ids"),
        ("broadcast", "sends-once", "convergence"),
        ("g-set", "invents", "eventual-consistency"),
        ("g-set", "one-reader", "convergence"),
        ("g-counter", "overwrites", "convergence"),
        ("pn-counter", "only-adds", "eventual-consistency"),
        ("lin-kv", "seq-kv", "linearizability"),
        ("kafka", "skips", "eventual-consistency"),
        ("kafka", "commits-ahead", "eventual-consistency"),
        ("txn-rw-register", "lww-kv", "consistency"),
        ("txn-list-append", "seq-kv", "consistency"),
        ("broadcast", "refuses-reads", "progress"),
        ("g-set", "sends-once", "convergence"),
        ("pn-counter", "sends-once", "convergence"),
        ("g-counter", "lww-kv", "convergence"),
        ("lin-kv", "denies", "linearizability"),
        ("lin-kv", "eight-slots", "linearizability"),
        ("kafka", "one-index", "convergence"),
    ],
)
@pytest.mark.nightly(keep=6)
def test_a_planted_bug_is_found(workload, bug, invariant):
    assert violated(node(workload, bug)) == invariant


@pytest.mark.parametrize(
    ("workload", "bug", "check"),
    [
        ("lin-kv", "never-swaps", "successful-cas"),
        ("txn-rw-register", "aborts-mixed", "successful-read-write-txn"),
        ("echo", "one-server", "answers-of-r1"),
    ],
)
def test_what_never_succeeds_does_not_pass(workload: str, bug: str, check: str) -> None:
    code, said = hunt(node(workload, bug), "--disable", "exam", runs=3)
    assert code == 5 and f"The check {check} " in said, said


def test_the_exam_finds_an_operation_that_is_always_aborted() -> None:
    code, said = hunt(node("txn-rw-register", "aborts-mixed"), "--no-shrink", runs=3)
    assert code == 1 and "the post-recovery check found this" in said, said


def test_a_store_may_have_a_node_that_serves_nobody() -> None:
    code, said = hunt(node("lin-kv", "one-server"), "--waive=every-node-responds", runs=3)
    assert code == 0 and "answers-of-r1 had nothing to check" in said, said


def test_a_waiver_settles_scenarios_too(tmp_path):
    program = node("lin-kv", "one-server")
    scenario = {"version": 3, "protocol": "maelstrom-lin-kv", "post_recovery": True}
    scenario |= {"cluster": {"replicas": 2, "clients": 1}, "expect": "pass"}
    scenario |= {"steps": [{"run": "1s"}, {"settle": True}]}
    file = tmp_path / "s.json"
    file.write_text(json.dumps(scenario))
    for options, expected in [([], 4), (["--waive"], 0), (["--guarantees"], 1)]:
        line = [f"{option}=every-node-responds" for option in options]
        line += [f"{option}=all-serve-reads" for option in options]
        code, said = stampede("run", *program, *line, file)
        assert code == expected, said
    code, said = stampede("run", *program, "--waive=every-node-respond", file)
    assert code == 2 and "every-node-responds" in said, said

    out = "--out", tmp_path / "hunt"
    assert hunt(program, *out, "--waive=every-node-responds", runs=1)[0] == 0
    assert hunt(program, *out, "--guarantees=every-node-responds", "--resume", runs=1)[0] == 2


def test_total_availability_demands_every_answer() -> None:
    total = "--set", "availability=total"
    assert violated(node("unique-ids", "gets-stuck"), *total) == "availability"
    assert violated(node("txn-rw-register", "aborts-mixed"), *total) == "availability"
    code, said = hunt(node("echo"), *total, "--nemesis", "partition,kill", runs=3)
    assert code == 0, said


@pytest.mark.parametrize("model", ["serializable", "strong-session-serializable"])
@pytest.mark.nightly
def test_seq_kv_is_no_weaker_than_sequential(model):
    code, said = hunt(node("txn-list-append", "seq-kv"), "--consistency-models", model)
    assert code == 0, said


def test_one_client_of_seq_kv_sees_its_writes_and_one_of_lww_kv_need_not():
    assert hunt(node("lin-kv", "seq-kv", nodes=1))[0] == 0
    assert violated(node("lin-kv", "lww-kv", nodes=1)) == "linearizability"


@pytest.mark.nightly
def test_kills_are_a_choice():
    assert violated(node("broadcast"), "--nemesis", "kill,partition") == "convergence"
    code, said = hunt(node("broadcast", "survives-kills"), "--nemesis", "kill,partition")
    assert code == 0, said


def test_clients_and_services_neither_lose_nor_repeat_messages():
    faults = ["--nemesis", "drop,duplicate", "--fault-rate", "drop=0.3,duplicate=0.3"]
    code, said = hunt(node("g-counter"), *faults, runs=5)
    assert code == 0, said


# --- Scenarios and tools


def test_a_scenario_names_messages_by_their_type(tmp_path):
    code, said = play(
        tmp_path,
        node("broadcast", "sends-once"),
        {"drop": "gossip#1 r0->r1"},
        {"invoke": {"type": "broadcast", "message": 7}, "client": "c0"},
        {"until": "received broadcast_ok r0->c0 with in_reply_to == 1"},
        {"settle": True},
        expect={"violation": "convergence"},
    )
    assert code == 0, said


@pytest.mark.parametrize(
    ("topology", "of_n1"),
    [
        ("grid", "n0 n2 n4"),
        ("line", "n0 n2"),
        ("tree", "n0 n3 n4"),
        ("tree3", "n0 n4"),
        ("total", "n0 n2 n3 n4"),
    ],
)
def test_nodes_get_the_topology_and_standard_error_is_their_log(tmp_path, topology, of_n1):
    program = *node("broadcast"), "--topology", topology
    said = play(tmp_path, program, {"run": "100ms"}, replicas=5)[1]
    assert f"n1: neighbours {of_n1}\n" in said


@pytest.mark.nightly
def test_a_finding_shrinks_and_every_tool_takes_it(tmp_path):
    program = node("broadcast", "sends-once", nodes=5)
    code, said = hunt(program, "--no-shrink")
    assert code == 1, said
    replay = shlex.split(re.search(r"Replay it: +(.*)", said)[1])[1:]
    assert stampede(*replay)[0] == 1

    shrunk = tmp_path / "shrunk.json"
    stampede("shrink", *program, replay[-1], "-o", shrunk)
    assert len(json.loads(shrunk.read_text())["steps"]) <= 10
    assert stampede("run", *program, shrunk)[0] == 0
    stampede("report", *program, shrunk, "--out", tmp_path / "picture.svg")
    assert "gossip#1" in (tmp_path / "picture.svg").read_text()
    assert "gossip#1" in stampede("debug", *program, shrunk, stdin="run\nlist 1000\n")[1]


@pytest.mark.nightly
def test_runs_repeat():
    code, said = stampede(
        "hunt", *node("kafka"), "--runs", 5, "--jobs", 2, "--check-determinism", "--coverage"
    )
    assert code == 0 and "All repetitions gave the same result" in said, said


# --- Programs that break the protocol


def script(folder, *lines):
    """A node that prints a line for each that it reads."""
    turns = "".join(f"read line; echo {shlex.quote(line)}\n" for line in lines)
    (folder / "node.sh").write_text(f"#!/bin/sh\n{turns}while read line; do :; done\n")
    return "--maelstrom", folder / "node.sh", "-w", "g-counter", "--node-count", 1


def message(dest, **body):
    return json.dumps({"src": "n0", "dest": dest, "body": body})


STARTED = message("c1000", type="init_ok", in_reply_to=1)
READ = {"invoke": {"type": "read"}, "client": "c0"}, {"run": "101s"}


@pytest.mark.parametrize(
    ("lines", "expected"),
    [
        (["starting up"], "A log belongs on standard error"),
        (['{"src": "n0"}'], 'the strings "src" and "dest", and a "body"'),
        ([message("n7", type="hello")], "there is no node, client or service 'n7'"),
        ([message("c1000", type="ok", in_reply_to=1)], 'expected "type": "init_ok"'),
        ([STARTED, message("c0", type="read_ok", value=0)], 'expected "in_reply_to"'),
        ([STARTED, message("c0", type="add_ok", in_reply_to=1)], '"read_ok" or "error"'),
        ([STARTED, message("c0", type="read_ok", in_reply_to=1)], '"value": a whole number'),
        ([STARTED, message("c0", type="read_ok", in_reply_to=1, value=0.5)], "a whole number"),
        ([STARTED, message("c0", type="error", in_reply_to=1)], '"code": a whole number'),
    ],
)
def test_a_wrong_line_is_shown_with_what_was_expected(tmp_path, lines, expected):
    code, said = play(tmp_path, script(tmp_path, *lines), *READ, replicas=1)
    assert code == 1 and "wire-protocol" in said and expected in said, said
    assert lines[-1].removesuffix("}").split('"body": ')[-1] in said


def test_a_node_that_never_answers_init_is_a_finding(tmp_path):
    code, said = play(tmp_path, script(tmp_path), *READ, replicas=1)
    assert code == 1 and "r0 has not sent init_ok" in said, said


def test_a_type_that_the_first_runs_have_not_seen_can_be_named(tmp_path):
    # Only a scenario adds 77.
    (tmp_path / "node.sh").write_text(
        f"""#!/bin/sh
        read line; echo '{STARTED}'
        while read line; do
          case $line in *'"delta":77'*) echo '{message("n0", type="rare")}';; esac
        done"""
    )
    program = "--maelstrom", tmp_path / "node.sh", "-w", "g-counter", "--node-count", 1
    add = {"invoke": {"type": "add", "delta": 77}, "client": "c0"}
    assert play(tmp_path, program, add, {"until": "received other r0->r0"}, replicas=1)[0] == 0
    named = *program, "--message-types", "rare"
    assert play(tmp_path, named, add, {"until": "received rare r0->r0"}, replicas=1)[0] == 0


def test_lin_tso_counts(tmp_path):
    asks = [message("lin-tso", type="ts", msg_id=number) for number in (1, 2)]
    said = play(tmp_path, script(tmp_path, *asks), {"run": "1s"}, replicas=1)[1]
    assert 'lin-tso answers {"type":"ts_ok","ts":1,"in_reply_to":2}' in said


@pytest.mark.parametrize("value", [5, 'a "b"'])
def test_a_failed_cas_tells_the_current_value(tmp_path: Path, value: int | str) -> None:
    write = message("lin-kv", type="write", key=0, value=value, msg_id=1)
    cas = message("lin-kv", type="cas", key=0, to=7, msg_id=2, **{"from": 6})
    said = play(tmp_path, script(tmp_path, write, cas), {"run": "1s"}, replicas=1)[1]
    assert json.dumps(f"current value {json.dumps(value)} is not 6") in said


# --- Options


@pytest.mark.parametrize("command", [".venv/bin/python main.py echo", "./main.py echo"])
def test_a_virtual_environment_keeps_its_packages(tmp_path: Path, command: str) -> None:
    venv = tmp_path / ".venv"
    subprocess.run(["/usr/bin/python3", "-m", "venv", "--without-pip", venv], check=True)
    shutil.copy(f"{HERE}/maelstrom/node.py", next(venv.glob("lib/*/site-packages")))
    (tmp_path / "main.py").write_text(f"#!{venv}/bin/python\nimport node\n")
    options = "-w", "echo", "--node-count", 1, "--runs", 1, "--seed", 1, "--no-shrink"
    code, said = stampede("hunt", "--maelstrom", command, *options, cwd=tmp_path)
    assert code == 0, said


def test_an_interpreter_of_paths_finds_its_script(tmp_path: Path) -> None:
    env = shutil.copy("/usr/bin/env", tmp_path)
    flag, command, *options = node("echo", nodes=1)
    program = flag, f"{env} {command}", *options
    code, said = hunt(program, "--paths", tmp_path, "--no-shrink", runs=1)
    assert code == 0, said


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ("cat", "it needs --workload; one of echo, "),
        ("cat -w brodcast", "did you mean 'broadcast'?"),
        ("cat -w echo --node-count 0", "--node-count: expected a number from 1 to 64"),
        ("cat -w echo --nemesis flood", "--nemesis: there is no 'flood'"),
        ("cat -w echo --topology ring", "--topology: there is no 'ring'"),
        ("cat -w echo --node-timeout 1h", "--node-timeout: expected a duration from 10ms to 60s"),
        ("cat -w echo --paths nowhere", "--paths: 'nowhere' is not the absolute path"),
        ("cat -w echo --message-types a#1", "--message-types: a name can have"),
        ("cat -w echo --consistency-models serializable", "only applies to txn-rw-register and"),
        ("cat -w txn-list-append --consistency-models linearizable", "one of read-uncommitted, "),
        ("cat -w echo --node cat", "it cannot be combined with --node"),
        ("./missing -w echo", "its first word is neither a file"),
    ],
)
def test_a_wrong_option_is_refused(options, expected):
    code, said = stampede("hunt", "--maelstrom", *options.split())
    assert code == 2 and expected in said, said
