"""Both packages carry the operations and answers of each workload, and choose its promise."""

import pytest

from conftest import hunt, python, stampede

SHORT = ["--events", 200, "--replicas", 1, "--no-shrink"]
# What finds a server that forgets all at a restart.
NEWER = [
    ("broadcast", "default", "convergence"),
    ("unique-ids", "default", "unique-ids"),
    ("queue", "default", "linearizability"),
    ("kafka", "linearizable", "linearizability"),
    ("lock", "default", "linearizability"),
    ("set", "not-linearizable", "convergence"),
    ("counter", "eventual", "convergence"),
    ("register", "sequential", "consistency"),
    ("kv", "read-your-writes", "consistency"),
    ("txn-list-append", "read-committed", "consistency"),
    ("txn-rw-register", "default", "consistency"),
]


@pytest.mark.parametrize(("workload", "promise", "violation"), NEWER)
def test_a_server_passes_unless_it_forgets(either, workload, promise, violation):
    code, said = hunt(either("workloads", workload, promise), *SHORT, runs=6)
    assert code == 0 and "had nothing to check" not in said, said
    code, said = hunt(either("workloads", workload, promise, "forgets"), *SHORT, runs=300)
    assert code == 1 and f"VIOLATION {violation}\n" in said, said


@pytest.mark.parametrize("workload", [row[0] for row in NEWER])
def test_check_reads_the_history_of_each_workload(workload, tmp_path):
    node = python("workloads.py", workload, "default")
    file = tmp_path / "history.jsonl"
    assert (
        stampede("replay", 1, "--events=200", "--replicas=1", "--history", file, node=node)[0] == 0
    )
    code, said = stampede("check", file, "--require-observations")
    assert code == 0 and file.read_text().count('"ok"') > 3, said


def test_unchecked_answers_are_said_to_be(either):
    code, said = hunt(either("workloads", "set", "unchecked", "forgets"), *SHORT)
    assert code == 0 and "No invariant checks the responses" in said, said


def test_an_eventual_set_in_python_may_lose_nothing():
    code, said = hunt(python("workloads.py", "set", "not-linearizable", "forgets"), *SHORT, runs=99)
    assert code == 1 and "VIOLATION convergence" in said, said


def test_an_id_is_the_same_however_it_is_written():
    node = python("workloads.py", "unique-ids", "default", "respells")
    code, said = hunt(node, *SHORT, "--faults", "partition", runs=3)
    assert code == 1 and "VIOLATION unique-ids" in said, said


def test_two_clients_swap_from_one_value():
    code, said = hunt(python("workloads.py", "kv", "default", "compares-early"), *SHORT, runs=400)
    assert code == 1 and "VIOLATION linearizability" in said, said


@pytest.mark.parametrize(
    ("kind", "text"),
    [
        ("poll", "pairs of offset and message"),
        ("list_committed_offsets", "an offset for each key"),
        ("send", "a whole number"),
    ],
)
def test_an_answer_of_another_form_is_refused(kind, text):
    node = python("workloads.py", "kafka", "default", "misshapes")
    code, said = hunt(node, *SHORT, "--mix", f"{kind}=1")
    assert code == 1 and "VIOLATION wire-protocol" in said and text in said, said
