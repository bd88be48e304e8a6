"""What other tools read from the command, and ordinary inputs that it must take."""

import json
import re
import resource
from xml.etree import ElementTree

import jsonschema
import pytest

from conftest import ROOT, stampede

PUT = {"invoke": "put k 7"}
QUICK = "--runs=2", "--seed=1", "--jobs=1"


def scenario(*steps, **keys):
    return json.dumps({"version": 3, "protocol": "vsr", "steps": steps, "expect": "pass"} | keys)


def test_formats_for_machines_keep_controls_without_printing_them():
    text = "a\x85b\x9b\N{RIGHT-TO-LEFT OVERRIDE}c"
    said = stampede("run", "-", "--format=json", stdin=scenario(PUT, title=f"\\\x7f{text}"))[1]
    assert json.loads(said)["title"] == f"\\\x7f{text}" and said.isascii() and "\x7f" not in said
    said = stampede("run", "-", "--trace=-", stdin=scenario({"invoke": f"put k {text}"}))[1]
    lines = [json.loads(line) for line in said.splitlines() if line.startswith("{")]
    assert text in json.dumps(lines, ensure_ascii=False)
    said = stampede("run", "-", "--format=junit", stdin=scenario(PUT, title=text))[1]
    assert ElementTree.fromstring(said)[0].get("name") == text and said.isascii()


def test_whole_numbers_are_decimal():
    code, said = stampede("hunt", "abd", "--seed=0017", "--runs=010", "--jobs=09", "--dry-run")
    assert code == 0, said
    assert "hunt seed 17," in stampede("hunt", "abd", "--seed=0017", "--runs=1", "--jobs=1")[1]


def test_an_empty_variable_is_unset():
    env = {"STAMPEDE_LOG": "", "STAMPEDE_SHARD": "", "STAMPEDE_SHARDS": ""}
    env |= {"CI_NODE_INDEX": "1", "CI_NODE_TOTAL": "1"}
    code, said = stampede("hunt", "abd", *QUICK, "--shard-from-env", env=env)
    assert code == 0, said


def test_in_perfetto_a_message_arrives_after_it_is_sent():
    steps = (
        PUT,
        {"deliver": ["Request c0->r0", "Prepare r0->r2", "PrepareOk r2->r0", "Reply r0->c0"]},
    )
    text = scenario(*steps, network={"delivery": "manual"}, timers="manual")
    events = json.loads(stampede("report", "-", "--format=perfetto", stdin=text)[1])["traceEvents"]
    sent, arrived = ({e["id"]: e["ts"] for e in events if e["ph"] == phase} for phase in "sf")
    assert len(arrived) >= 4 and all(sent[flow] < time for flow, time in arrived.items())


def test_in_mermaid_a_text_stays_text():
    text = "%%{init:{}}%%$$x$$style:#1"
    said = stampede("report", "-", "--format=mermaid", stdin=scenario({"invoke": f"put k {text}"}))[
        1
    ]
    notes = [line.partition(": ")[2] for line in said.splitlines() if "init" in line]
    assert notes and not re.search("[%$:]", "".join(notes))
    assert text in re.sub(r"#(\d+);", lambda code: chr(int(code[1])), notes[0])


def test_the_schema_accepts_the_scenarios_of_the_examples():
    schema = json.loads((ROOT / "scenarios/scenario.schema.json").read_text())
    validator = jsonschema.Draft7Validator(schema)
    texts = [path.read_text() for path in (ROOT / "examples/trophies").rglob("*.json")]
    for text in [*texts, scenario(PUT, exam=True), scenario(PUT, cluster={"clients": 0})]:
        if '"expect"' in text:
            validator.validate(json.loads(re.sub(r"(?m)^\s*//.*", "", text)))


def test_status_reads_a_hunt_named_search(tmp_path):
    assert stampede("hunt", "abd", *QUICK, "--out", tmp_path / "search")[0] == 0
    code, said = stampede("status", tmp_path)
    assert code == 0 and "1 finished" in said, said


@pytest.mark.parametrize("after", [[], [{"run": "1us"}]])
def test_a_hunt_starts_from_a_scenario_whose_response_comes_at_its_end(tmp_path, after):
    file = tmp_path / "start.json"
    for value, expected in ("7", 0), ("8", 4):
        file.write_text(scenario(PUT, {"invoke": "get k", "answers": value}, *after))
        for options in [], ["--disable=post-recovery"]:
            code, said = stampede("hunt", file, *QUICK, *options)
            assert code == expected, said


def test_lists_of_nodes_count_towards_the_limit_on_steps():
    nodes = [f"r{i}" for i in range(41)]
    text = scenario(*[{"restart": nodes}] * 2501, protocol="abd", cluster={"replicas": 41})
    code, said = stampede("run", "-", stdin=text)
    assert code == 2 and "step 2501" in said and "at most 100000 steps" in said, said


@pytest.mark.parametrize(
    "make",
    [
        lambda keys: scenario(options=keys),
        lambda keys: scenario(disks=keys),
        lambda keys: scenario({"slow": "r0"} | keys),
    ],
    ids=["options", "disks", "migrated-step"],
)
def test_many_keys_take_linear_time(make):
    def cpu_seconds(count):
        text = make({f"k{i:06}": 0 for i in range(count)})
        before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
        assert stampede("run", "-", stdin=text)[0] == 2
        return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before

    assert cpu_seconds(30_000) < 30 * max(cpu_seconds(3_000), 0.03)


def test_run_shows_a_failed_step_as_replay_does():
    text = scenario(PUT, {"until": "r1.executed == 5", "within": "5ms"})
    rows = [
        [
            row.split()
            for row in stampede(command, "-", stdin=text)[1].splitlines()
            if "Prepare" in row
        ]
        for command in ("run", "replay")
    ]
    assert rows[0] and rows[0] == rows[1]


@pytest.mark.parametrize("key", ["post_recovery", "exam"])
def test_a_scenario_asks_for_the_post_recovery_check(tmp_path, key):
    text, written = scenario(PUT, **{key: {"timeouts": 3}}), tmp_path / "written.json"
    code, said = stampede("replay", "-", "--scenario", written, stdin=text)
    assert code == 0, said
    assert json.loads(written.read_text())["post_recovery"] == {"timeouts": 3}
