"""A program draws its own operations, and its model judges the answers."""

import json
from pathlib import Path

import pytest

from conftest import failures_of_cases, hunt, python, stampede

SHORT = ["--events", 300, "--replicas", 1]


def test_a_correct_bank_passes_and_no_batch_is_torn(either):
    code, said = hunt(either("own"), *SHORT, runs=30)
    assert code == 0 and "not checked" not in said and "had nothing to check" not in said, said


@pytest.mark.parametrize(
    ("quirk", "text"),
    [
        ("tears", "is not linearizable"),
        ("denies", "an operation that failed for certain has taken effect"),
    ],
)
def test_the_model_finds_a_defect(either, quirk, text):
    code, said = hunt(either("own", quirk), *SHORT, "--no-shrink", runs=1_000)
    assert code == 1 and "VIOLATION model-linearizability" in said and text in said, said


def test_a_shrunk_scenario_keeps_the_operations_exactly(either, tmp_path):
    node = either("own", "overdraws")
    code, said = hunt(node, *SHORT, "--shrink-for", "300s", "--out", tmp_path)
    assert code == 1, said
    [file] = tmp_path.rglob("story.json")
    invoked = [step["invoke"] for step in json.loads(file.read_text())["steps"] if "invoke" in step]
    assert 1 <= len(invoked) <= 3 and invoked[0]["name"] == "transfer", invoked
    assert json.loads(invoked[0]["json"])["note"] in (2**63, 2**70)
    assert stampede("run", file, node=node)[0] == 0
    assert "ended without one" in stampede("run", file, node=either("own"))[1]


def test_the_saboteur_is_caught(either):
    options = ["--sabotage", "--runs", 200, "--seed", 1, "--jobs", 1, *SHORT]
    code, said = stampede("hunt", *options, node=either("own"))
    assert code == 0 and said.count("noticed by model-linearizability") >= 5, said


def test_a_draw_sees_answers_and_its_failure_repeats(either, tmp_path):
    node = either("own", "draw-throws")
    code, said = hunt(node, *SHORT, "--out", tmp_path)
    assert code == 1 and "the draw of an operation threw" in said and "bob" in said, said
    [file] = tmp_path.rglob("story.json")
    assert stampede("run", file, node=node)[0] == 0
    assert "ended without one" in stampede("run", file, node=either("own"))[1]


@pytest.mark.parametrize(
    ("quirk", "text"),
    [
        ("model-throws", "the model threw ValueError: no such account"),
        ("draw-throws", "it has seen ['ann', 'bob']"),
        ("model-returns-state", "a step returns True or False, and the next state"),
        ("read-writes", "in an operation that is declared a read"),
        ("draw-exits", "VIOLATION exit"),
    ],
)
def test_a_wrong_model_does_not_blame_the_nodes(quirk, text):
    code, said = hunt(python("own.py", quirk), *SHORT, "--no-shrink")
    assert code == 1 and text in said and "VIOLATION model" not in said, said


def test_a_model_whose_state_follows_the_answer_judges_until_one_is_lost():
    code, said = hunt(python("own.py", "model-follows-answer"), *SHORT, "--no-shrink", runs=20)
    assert code == 0 and "responses were not checked" in said, said
    node = python("own.py", "model-follows-answer", "overdraws")
    code, said = hunt(node, *SHORT, "--no-shrink")
    assert code == 1 and "VIOLATION model-linearizability" in said, said


def test_an_answer_equals_the_tuples_sets_and_number_keys_of_a_model():
    code, said = hunt(python("own.py", "rich-answers"), *SHORT, "--no-shrink", runs=2)
    assert code == 0 and "had nothing to check" not in said, said


def test_a_model_in_go_may_not_change_its_state(go_nodes):
    code, said = hunt(f"{go_nodes} own model-mutates", *SHORT, "--no-shrink")
    assert code == 1 and "has changed the state that it got" in said, said


def test_without_a_model_the_hunt_says_so():
    code, said = hunt(python("own.py", "no-model"), *SHORT, runs=2)
    assert code == 0 and "No invariant checks the responses" in said, said


@pytest.mark.parametrize(
    ("name", "operands", "expected", "text"),
    [
        ("transfer", '{"from": "ann", "to": "bob", "amount": 9}', 0, ""),
        ("transfer", '{"from": "ann", "to": "bob", "amount": 1}', 1, "done"),
        ("transfers", "null", 2, "did you mean 'transfer'?"),
        ("transfer", "{", 2, "one line of JSON"),
    ],
)
def test_a_scenario_invokes_an_own_operation(go_nodes, tmp_path, name, operands, expected, text):
    operation = {"type": "own", "name": name, "json": operands}
    steps = [{"invoke": operation, "client": "c0", "answers": "too little"}, {"run": "1s"}]
    scenario = {"version": 2, "protocol": "bank", "cluster": {"replicas": 1, "clients": 1}}
    (tmp_path / "s.json").write_text(json.dumps(scenario | {"steps": steps, "expect": "pass"}))
    code, said = stampede("run", tmp_path / "s.json", node=f"{go_nodes} own")
    assert code == expected and text in said, said


def test_a_batch_in_python_takes_effect_at_its_end(tmp_path):
    cases = {
        "nests": """
            with (disk := self.env.disk).batch():
                disk.put("a", self.ticks)
                with disk.batch():
                    disk.append(1)
                assert disk.get("a") != self.ticks and len(disk.entries()) < self.ticks
            assert disk.get("a") == self.ticks == len(disk.entries())
            """,
        "throws": """
            with contextlib.suppress(KeyError), self.env.disk.batch():
                self.env.disk.put("a", 1)
                raise KeyError
            self.env.disk.put("b", 1)
            assert self.env.disk.keys() == ["b"]
            """,
        "syncs": "with self.env.disk.batch(): self.env.disk.sync()",
    }
    found = failures_of_cases(tmp_path, "import contextlib", cases)
    assert not found["nests"] and not found["throws"] and "after the block" in found["syncs"], found


# A cache with room for two keys. The node and the model run the same function.
CACHE = """
import collections, random, stampede

def use(cache, key):
    cache[key] = cache.pop(key, collections.deque())
    if len(cache) > 2:
        del cache[{victim}]
    return {{"keys": set(cache)}}

class Node(stampede.Node):
    def on_start(self):
        self.cache = {{}}

    def on_request(self, request):
        self.env.reply(request, use(self.cache, request["operands"]))

workload = stampede.Operations(
    lambda turn: random.choice("abc"),
    writes=["use"],
    initial=collections.defaultdict(lambda: None),
    step=lambda cache, type, key, answer: (answer == use(cache, key), cache),
)
stampede.serve(Node, name="cache", workload=workload, faults=stampede.Faults(0, restarts=False))
"""


@pytest.mark.parametrize(("victim", "expected"), [("next(iter(cache))", 1), ("min(cache)", 0)])
def test_a_model_may_change_the_order_of_a_dict_but_not_read_it(
    tmp_path: Path, victim: str, expected: int
) -> None:
    (tmp_path / "node.py").write_text(CACHE.format(victim=victim))
    code, said = hunt(python(tmp_path / "node.py"), *SHORT, "--no-shrink", runs=4)
    assert code == expected == ("depends on the order of a dict" in said), said
