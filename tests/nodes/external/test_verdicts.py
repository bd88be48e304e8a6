"""What hunts of external nodes notice, and that they say so when they have checked nothing."""

import pytest

from conftest import hunt, python, stampede

WORKLOADS = ["register", "kv", "counter", "set"]
SHORT = ["--events", 300, "--replicas", 3]


@pytest.mark.parametrize("workload", WORKLOADS)
def test_a_correct_server_passes(workload):
    code, said = hunt(python("server.py", workload), *SHORT, runs=20)
    assert code == 0 and "Nothing found." in said, said


@pytest.mark.parametrize(
    "workload",
    ["kv", "set", "register", "counter"],
)
def test_the_saboteur_is_caught(workload):
    node = python("server.py", workload)
    # A second write to a register shows only if three other operations fall around it.
    size = [] if workload == "register" else SHORT
    options = ["--sabotage", "--runs", 1000, "--seed", 1, "--jobs", 1, *size]
    code, said = stampede("hunt", *options, node=node)
    assert code == 0 and "noticed by linearizability" in said, said
    # Adding an element twice changes nothing.
    assert said.count("skipped: the consistency model allows it") == (workload == "set"), said


def test_the_saboteur_is_caught_in_go(go_project):
    options = ["--sabotage", "--runs", 200, "--seed", 1, "--jobs", 1, *SHORT]
    code, said = stampede("hunt", *options, node="go run .", cwd=go_project)
    assert code == 0 and "noticed by linearizability" in said, said


@pytest.mark.parametrize(
    ("workload", "quirk", "violation"),
    [
        ("counter", "executes-repeats", "linearizability"),
        ("register", "lies", "failed-operations"),
        ("set", "lies", "failed-operations"),
        ("kv", "mute", "progress"),
        ("kv", "refuses", "progress"),
        ("kv", "two-leaders", "election-safety"),
        ("kv", "diverges", "convergence"),
        ("kv", "asserts", "by r0: it broke the rule that requests are welcome"),
        ("kv", "invariant", "few-writes\n  it holds a lot"),
    ],
)
def test_each_check_fires(workload, quirk, violation):
    code, said = hunt(python("server.py", workload, quirk), *SHORT, runs=100)
    assert code == 1 and f"VIOLATION {violation}" in said, said


@pytest.mark.parametrize("quirk", ["no-reads", "no-writes"])
def test_one_kind_of_answers_does_not_pass_for_progress(quirk):
    node = python("server.py", "counter", quirk)
    code, said = hunt(node, "--strategy", "swarm", "--mix", "read=1,add=1", *SHORT, runs=20)
    assert code == 1 and "VIOLATION progress" in said, said


@pytest.mark.parametrize(
    ("quirk", "name"), [("invariant", "few-writes"), ("asserts", "requests are welcome")]
)
def test_own_checks_can_be_disabled(quirk, name):
    code, said = hunt(python("server.py", "kv", quirk), "--disable", name, *SHORT, runs=3)
    assert code == 0 and f"Not checked: {name}" in said, said


def test_a_disabled_assertion_hides_no_exception():
    node = python("server.py", "kv", "asserts-and-throws")
    assert "VIOLATION exception" in hunt(node, "--disable", "assertions", runs=1)[1]


def test_a_server_that_knows_repeated_requests_passes():
    code, said = hunt(python("server.py", "counter", "repeats"), *SHORT, runs=30)
    assert code == 0, said


def test_a_check_without_reports_is_no_success():
    code, said = hunt(python("server.py", "kv", "reports-nothing"), *SHORT, runs=3)
    assert code == 5, said
    for mark in "a node leads", "two nodes execute at one place", "a node reports its data":
        assert f"but never reached: {mark}" in said


@pytest.mark.parametrize(
    ("quirk", "replicas", "expected"),
    [
        ("executes-alone", 3, 5),
        ("executes-apart", 3, 5),
        ("executes-alike", 3, 0),
        ("executes-alone", 1, 0),  # again after each restart
    ],
)
def test_commands_that_are_never_compared_are_no_success(quirk, replicas, expected):
    code, said = hunt(python("server.py", "kv", quirk), "--events", 300, "--replicas", replicas)
    assert code == expected, said
    assert ("but never reached: two nodes execute" in said) == (expected == 5), said


def test_a_node_that_declares_nothing_is_told_so():
    assert "only its assertions are checked" in hunt(python("server.py", "none"))[1]


def test_the_package_owns_clocks_and_chance():
    code, said = hunt(
        python("server.py", "kv", "draws"), "--repeat-every", 1, "--coverage", *SHORT, runs=4
    )
    assert code == 0 and "in a second process.\nAll repetitions gave the same result" in said, said


def test_a_global_that_is_declared_as_shared_is_nondeterminism():
    node = python("server.py", "kv", "counts-in-a-global")
    code, said = hunt(node, "--repeat-every", 1, "--coverage", *SHORT, runs=4)
    assert code == 3, said


def test_replicas_that_differ_show_their_data():
    said = hunt(python("server.py", "kv", "diverges"), *SHORT, runs=100)[1]
    assert "r0 holds Node{" in said and "r1 holds Node{" in said, said


def test_a_finding_that_does_not_repeat_is_named():
    node = python("server.py", "kv", "exits-late")
    code, said = hunt(node, "--repeat-every", 0, *SHORT, runs=40)
    assert code == 3 and "the first time it violated" in said and "code 7" in said, said


@pytest.mark.parametrize("quirk", ["async-on_start", "async-on_timer", "yields"])
def test_code_that_would_not_run_is_refused(quirk):
    code, said = hunt(python("server.py", "kv", quirk), runs=1)
    assert code == 2 and "would not run it" in said, said


def test_python_without_assertions_is_refused():
    options = ["hunt", "--runs", 1]
    code, said = stampede(*options, node=python("server.py", "kv"), env={"PYTHONOPTIMIZE": "1"})
    assert code == 2 and "-O would disable" in said, said


def test_roles_bytes_keyed_timers_and_disks():
    code, said = hunt(python("shards.py"), "--require", "recovers,hears a,hears b", runs=15)
    assert code == 0 and "No invariant checks the responses" in said, said


OWN_BUG = """
import os, stampede

class Node(stampede.Node):
    def on_start(self):
        if self.env.incarnation > 0 and (self.env.is_planted("harms") or OWN):
            FAIL

stampede.serve(Node, name="t", defects={"harms": "a defect", "idles": "another"})
"""


@pytest.mark.parametrize("fail", ["assert False, 'a node starts once'", "os._exit(7)"])
def test_a_defect_counts_as_found_only_if_its_finding_needs_it(tmp_path, fail):
    def tool(has_own_bug, *words):
        source = OWN_BUG.replace("OWN", str(has_own_bug)).replace("FAIL", fail)
        (tmp_path / "node.py").write_text(source)
        return stampede(*words, "--seed", 1, "--jobs", 1, node=python(tmp_path / "node.py"))

    hunting = "hunt", "--runs", 50, "--no-shrink", "--expect-finding", "--defect"
    code, said = tool(False, *hunting, "harms")
    assert code == 0 and "fails the same way" not in said, said
    code, said = tool(True, *hunting, "idles")
    assert code == 1 and "fails the same way without the defect idles" in said, said
    assert 'failures="0"' not in tool(True, *hunting, "idles", "--format", "junit")[1]

    bench = "bench", "hunting", "--repeats", 1, "--format", "json", "--defects"
    assert '"found":1' in tool(False, *bench, "harms")[1].replace(" ", "")
    assert '"found":0' in tool(True, *bench, "idles")[1].replace(" ", "")
