"""A scenario passes only if each step had an effect; the other rules of version 3."""

import json
import random
import re

import pytest
from test_binaries import cluster
from test_upgrades import node as versioned_node

from conftest import ROOT, count, python, stampede

PUT, DONE, SETTLE = {"invoke": "put x 1"}, {"until": "clients done"}, {"settle": True}
HEAL, WAIT = {"heal": "all"}, {"run": "30ms"}
SPLIT = {"partition": [["r2"], ["r0", "r1"]]}
MANUAL = {"network": {"delivery": "manual"}, "timers": "manual"}


@pytest.fixture
def run(tmp_path):
    def run(steps, *options, **keys):
        usual = {"version": 3, "protocol": "vsr", "steps": steps, "expect": "pass"}
        file = {key: value for key, value in (usual | keys).items() if value is not None}
        (tmp_path / "s.json").write_text(json.dumps(file))
        code, said = stampede("run", tmp_path / "s.json", "--format=json", *options)
        return json.loads(re.search(r"^{.*", said, re.M)[0]) | {"code": code}

    return run


def idle(result):
    return [int(re.search(r"step (\d+)", text)[1]) for text in result.get("idle", [])]


@pytest.mark.parametrize(
    ("step", "reason"),
    [
        (SPLIT, "lost no message"),
        ({"cut": ["r1<->r2"]}, "lost no message on r1<->r2"),
        ({"pause": "r2"}, "delayed no input of r2"),
        ({"pause": []}, "its list is empty"),
        ({"slow-node": "c0", "by": "0ms"}, "describe no fault"),
        ({"slow-disk": "r1", "by": "1s"}, "delayed no sync of r1"),
        ({"clock-drift": "r1", "rate": 1500000}, "changed the clock in no step"),
        ({"drop": ["Request c0->r0", "Reply r1->c0"]}, "no Reply r1->c0 was sent"),
        ({"delay": "Request c0->r0", "by": "0ms"}, "the delay is zero"),
        ({"hold": "Request#1.1 c0->r0"}, '"copy": "held"'),
        ({"hold": "sync r1"}, "did not start that sync"),
        ({"release": "Reply r0->c0", "which": "all"}, "was held"),
        ({"crash": "r1", "in": "Request#1 c0->r0"}, "r1 did not process"),
        ({"entropy": 1, "in": "view#900 r1"}, "r1 did not process"),
        ({"at": "1ms", "restart": "r1"}, "r1 is up"),
        ({"when": "r2 is primary", "crash": "r1"}, "trigger fired"),
        ({"resume": "r1"}, "had no pause"),
        ({"heal": "r0->r1"}, "had no cut"),
        ({"automatic": True}, "already automatic"),
        (HEAL, "no fault could be healed"),
    ],
)
def test_a_step_without_effect_fails_version_3_and_warns_before(run, step, reason):
    new, old = (run([step, PUT, SETTLE], version=version) for version in (3, 2))
    assert new["code"] == 1 and reason in new["failure"] and idle(new) == [1], new
    (warning,) = old["warnings"]
    assert old["code"] == 0 and reason in warning and "strict" in warning and idle(old) == [1]
    plain = run([step, PUT, SETTLE], version=None)
    assert plain["code"] == 1 and reason in plain["failure"] and idle(plain) == [1], plain
    allowed = run([step | {"optional": True}, PUT, SETTLE])
    assert allowed["code"] == 0 and not idle(allowed), allowed


def test_a_warning_reaches_the_terminal_and_junit_but_spares_flexible_files(run, tmp_path):
    run([SPLIT, PUT, SETTLE], version=2)
    for options in ([], ["--format=junit"]):
        code, said = stampede("run", tmp_path / "s.json", *options)
        assert code == 0 and "lost no message" in said, said
    result = run([SPLIT, PUT, SETTLE], flexible=True)
    assert result["code"] == 0 and "warnings" not in result, result


def test_an_operation_must_be_sent_and_manual_delivery_has_no_delays(run):
    assert idle(run([PUT, PUT, {"run": "1us"}], stops_midway=True)) == [2]
    slow = [{"slow-node": "r0", "by": "1s"}, {"delay": "Request c0->r0", "by": "1s"}]
    assert idle(run([*slow, PUT, {"deliver": "Request c0->r0"}], **MANUAL)) == [1, 2]


def test_one_node_of_a_group_or_list_is_enough(run):
    def pausing(nodes):
        steps = [{"crash": "shard0.r1"}, {"pause": nodes}, {"run": "1s"}]
        return run(steps, "--node", python("shards.py"), protocol="shards")

    assert pausing("shard0")["code"] == pausing(["shard1", "shard0.r1"])["code"] == 0
    assert "delayed no input of shard0.r1" in pausing(["shard0.r1"])["failure"]


def test_an_upgrade_must_start_another_version(run, tmp_path):
    steps = [{"upgrade": "r0"}, {"upgrade": "r0"}, {"crash": "r1"}, {"upgrade": "r1"}, WAIT]
    keys = {"protocol": "t", "cluster": {"version": 1}}
    assert idle(run(steps, "--node", versioned_node(tmp_path), **keys)) == [2, 4]


def test_an_optional_check_still_has_to_hold(run):
    assert "does not hold" in run([{"check": "r1 is primary", "optional": True}])["failure"]


def test_an_effect_in_one_of_several_runs_is_enough(run):
    steps = [{"lossy-link": "r0->c0", "one_in": 10}, PUT, DONE, {"pause": "c0"}]
    assert idle(run(steps)) == [1, 4] and idle(run(steps, "--runs", 60)) == [4]


@pytest.mark.parametrize("end", [[], [SETTLE]])
@pytest.mark.parametrize(
    "step",
    [
        {"at": "200ms", "invoke": "get x"},
        {"after": "c0#1", "plus": "200ms", "invoke": "get x"},
        SPLIT | {"for": "200ms"},
        {"drop": "Commit r0->r1", "which": "every", "for": "200ms"},
        {"crash": "r2", "for": "200ms"},
    ],
)
def test_the_end_waits_for_the_timeline(run, tmp_path, step, end):
    assert run([step, PUT, *end], "--trace", tmp_path / "t.jsonl")["code"] == 0
    assert 190_000 <= inputs(tmp_path / "t.jsonl")[-1][0] < 400_000


def test_the_end_waits_neither_for_a_healed_fault_nor_for_a_cycle(run):
    assert run([SPLIT | {"for": "100s"}, WAIT, HEAL])["steps"] < 100
    pause = {"name": "again", "pause": "r1", "for": "30ms"}
    assert run([pause, pause | {"after": "again", "plus": "20ms"}])["code"] == 0


@pytest.mark.parametrize("step", [{"at": "5ms"} | PUT, {"drop": "Commit#1 r0->r1"}])
def test_an_old_file_fails_if_no_step_began(run, step):
    assert "before any of its steps began" in run([step], version=2)["failure"]
    assert run([step, WAIT], version=2)["code"] == 0


@pytest.mark.parametrize(
    ("step", "reason"),
    [
        ({"partition": [["r0", "r1"], []]}, "at least two sides"),
        ({"read-errors": "r0"}, "no files"),
        ({"crash": "r0", "loss": "rotten"}, "no files"),
        ({"resets": "r0"}, "no sockets"),
        ({"clock-set-back": "r0", "by": "1s"}, "no wall clock"),
        ({"stop": "r0"}, "servers of a cluster file"),
        ({"end": "nothing"}, 'needs the "name" of a step'),
        (PUT | {"repeat": 0}, "a number of times"),
        (PUT | {"repeat": 2, "at": "1ms"}, "cannot have a trigger"),
        ({"repeat": 2, "steps": [{"crash": "r7"}]}, "there is no r7"),
    ],
)
def test_a_step_that_can_never_work_is_an_input_error(run, step, reason):
    result = run([WAIT | {"repeat": 3}, step, WAIT])
    assert result["code"] == 2 and reason in result["error"] and "step 2" in result["error"], result


@pytest.mark.parametrize("end", [HEAL, {"end": "it"}])
@pytest.mark.parametrize("fault", [{"cut": "r0->r1"}, {"drop": "* r0->r1", "which": "every"}])
def test_a_fault_can_end_and_begin_again(run, fault, end):
    heard = "received Commit r0->r1"
    phase = [fault | {"name": "it"}, {"never": heard, "for": "30ms"}, WAIT, end]
    phase += [{"until": f"{heard} again", "within": "11ms"}]
    assert run([{"repeat": 3, "steps": phase}, SETTLE])["code"] == 0
    assert idle(run([*phase, end])) == [6]
    assert "already healed" in run([SETTLE, *phase])["failure"]


def test_healing_releases_what_is_held(run):
    waits = [PUT, WAIT, {"check": "c0 is waiting"}, HEAL, DONE | {"within": "5ms"}, SPLIT, WAIT]
    assert run(waits, **MANUAL)["code"] == 0
    assert run([{"hold": "sync r0"}, *waits], options={"recovery": "durable-log"})["code"] == 0


def test_a_held_duplicate_arrives_only_when_it_is_released(run):
    twice = "received Request c0->r0 twice"
    steps = [{"duplicate": "Request c0->r0", "copy": "held"}, PUT, DONE | {"within": "5ms"}, WAIT]
    steps += [{"check": f"not {twice}"}, {"release": "Request c0->r0"}, {"until": twice}]
    assert run(steps)["code"] == 0


def test_the_end_waits_for_duplicates_and_responses(run):
    late, held = ({"duplicate": "Request c0->r0"} | by for by in ({"by": "1s"}, {"copy": "held"}))
    for steps in [late, PUT, SETTLE], [held, PUT, DONE, {"release": "Request c0->r0"}]:
        assert run(steps)["code"] == 0
        twice = {"never": "received Request c0->r0 twice"}
        assert "step 1 failed" in run([twice, *steps])["failure"]
    assert idle(run([held, PUT, DONE])) == [1]
    assert "was violated" in run([PUT | {"at": "5ms"}], defect="reply-before-commit")["failure"]
    assert run([PUT, {"invoke": "get x", "answers": "1"}])["code"] == 0


def test_a_repeated_block_can_be_optional(run):
    assert run([{"repeat": 2, "optional": True, "steps": [HEAL]}])["code"] == 0


def test_the_debugger_saves_a_run_that_never_healed(run, tmp_path):
    steps = run([{"at": "5ms", "cut": "r0->r2", "for": "20ms"}, WAIT], stops_midway=True)["steps"]
    stampede("debug", "s.json", stdin="save d.json", cwd=tmp_path)
    saved = json.loads(stampede("run", "d.json", "--format=json", cwd=tmp_path)[1])
    assert saved["steps"] >= steps and not idle(saved), saved


def test_repeated_steps_keep_their_places_in_the_file(run, tmp_path):
    block = {"repeat": 3, "steps": [PUT, DONE, {"check": "r0.executed < 2"}]}
    assert "step 2.3, repetition 2 failed" in run([WAIT, block])["failure"]
    run([PUT | {"repeat": 3}, DONE, {"check": "r0", "is": {"executed": 0}}], "--update")
    steps = json.loads((tmp_path / "s.json").read_text())["steps"]
    assert steps == [PUT | {"repeat": 3}, DONE, {"check": "r0", "is": {"executed": 3}}]
    assert "at most" in run([{"repeat": 1000, "steps": [PUT | {"repeat": 1000}]}])["error"]


def test_the_stored_sample_passes_and_its_trace_replays(tmp_path):
    sample, trace = ROOT / "tests/data/stored/scenarios-3/vsr-phases.json", tmp_path / "t.jsonl"
    for words in (["run", sample, "--trace", trace], ["replay", trace]):
        code, said = stampede(*words)
        assert code == 0, said


@pytest.mark.parametrize("language", ["python", "go"])
def test_the_scenario_of_a_template_fails_with_its_defect(run, request, monkeypatch, language):
    project = request.getfixturevalue(f"{language}_project")
    monkeypatch.chdir(project)
    node = ["--node", python(project / "node.py") if language == "python" else "go run ."]
    keys = json.loads((project / "scenarios/write-survives-restart.json").read_text())
    steps, defect = keys.pop("steps"), re.search(r'"defect": "(.*)"', keys["why"])[1]
    assert run(steps, *node, **keys)["code"] == 0
    result = run(steps, *node, **keys, defect=defect)
    assert result["code"] == 1 and not idle(result), result


def inputs(trace):
    """The time, name and local time of every input."""
    lines = map(json.loads, trace.read_text().splitlines())
    return [(line["at"], line["name"], line["input"]["now"]) for line in lines if "input" in line]


def random_fault(draw):
    node, other = draw.sample(["r0", "r1", "r2", "c0"], 2)
    link = node + draw.choice(["->", "<->"]) + draw.choice([other, "*"])
    messages = f"* {node}->{other}"
    by, every = {"by": "3ms"}, {"which": "every"}
    fault = draw.choice(
        [
            {"partition": [[node], [other]]},
            {"cut": link, "in_flight": draw.choice(["lost", "arrives"])},
            {"lossy-link": link, "one_in": 3},
            {"slow-link": link} | by,
            {"clock-drift": node, "rate": draw.choice([500000, 1000000, 2000000])},
            *({kind: node} for kind in ("pause", "full-disk", "hung-disk")),
            *({kind: node} | by for kind in ("slow-node", "slow-disk")),
            *({kind: messages} | every for kind in ("drop", "hold")),
            *({kind: messages} | every | by for kind in ("delay", "duplicate")),
        ]
    )
    return fault | {"for": draw.choice(["0.2ms", "5ms", "15ms", "20ms"])}


def test_a_fault_is_ineffective_exactly_if_the_run_is_the_same_without_it(run, tmp_path):
    """The faults of a run follow each other, so no two cover the same message."""
    trace, verdicts = tmp_path / "t.jsonl", []
    for seed in range(count(50, 700)):
        draw = random.Random(seed)
        keys = {"protocol": draw.choice(["vsr", "raft"]), "network": {"salt": seed}}
        faults = [random_fault(draw) | {"at": f"{25 * i + draw.randrange(5)}ms"} for i in range(3)]
        rest = [PUT | {"at": f"{draw.randrange(70)}ms"} for _ in range(8)] + [{"run": "150ms"}]
        result = run(faults + rest, "--trace", trace, version=2, **keys)
        assert result["code"] == 0, (seed, result)
        whole = inputs(trace)
        for i, fault in enumerate(faults):
            run(faults[:i] + faults[i + 1 :] + rest, "--trace", trace, version=2, **keys)
            verdicts.append(i + 1 in idle(result))
            assert verdicts[-1] == (inputs(trace) == whole), (seed, fault, faults)
    assert 0.25 < sum(verdicts) / len(verdicts) < 0.75


# One request, after 1.1 s. Both programs print the results and times of their calls.
PROBE = """
import os, sys, time, _socket as socket
def call(function, *arguments):
    try:
        result = function(*arguments)
    except OSError as error:
        result = error.errno
    print("call", result, round(time.monotonic() - start, 2), flush=True)
start = time.monotonic()
own = socket.socket()
if sys.argv[1] == "server":
    own.bind(("", 7000))
    own.listen()
    peer, file = own._accept()[0], os.open("file", os.O_CREAT | os.O_RDWR)
    call(os.read, peer, 99)
    call(os.write, file, bytes(20000))
    call(os.fsync, file)
    call(os.pread, file, 1, 0)
    call(os.write, peer, b"a reply")
else:
    time.sleep(0.2)
    own.connect(("server-0", 7000))
    time.sleep(0.9)
    call(own.send, b"a request")
    call(own.recv, 99)
time.sleep(99)
"""


def test_a_fault_of_a_binary_is_ineffective_exactly_if_no_call_changes(tmp_path):
    (tmp_path / "probe.py").write_text(PROBE)
    command = ["python3", "-S", "/project/probe.py"]
    roles = [{"name": name, "command": [*command, name]} for name in ("server", "caller")]
    option = cluster(tmp_path, "", roles=roles, timeout="1s")

    def play(*faults):
        keys = {"version": 3, "protocol": "t", "cluster": {"clients": 0}}
        keys |= {"steps": [*faults, {"run": "3s"}], "expect": "pass"}
        (tmp_path / "s.json").write_text(json.dumps(keys))
        code, said = stampede("run", option, tmp_path / "s.json", "--log=debug")
        assert code == ("had no effect" in said), said[-2000:]
        return code, re.findall(r"\| \S+ call .*", said)

    undisturbed = play()[1]
    kinds = "full-disk hung-disk read-errors short-writes sync-errors"
    for kind in f"{kinds} resets fragments full-buffers stop lost-replies".split():
        for at, is_idle in (("500ms", True), ("1s", False)):
            code, calls = play({"at": at, kind: "r0", "for": "300ms"})
            assert code == (calls == undisturbed) == is_idle, (kind, at, calls, undisturbed)


def test_a_sync_on_a_full_disk_is_an_effect_as_in_earlier_releases(run, tmp_path):
    appends = "while :; do echo x >>log; sync log; sleep 0.05; done"
    option = cluster(tmp_path, ["bash", "-c", appends])
    steps = [{"run": "200ms"}, {"full-disk": "r0", "for": "200ms"}, {"run": "300ms"}]
    result = run(steps, option, protocol="t", cluster={"replicas": 1, "clients": 0})
    assert "no effect" not in str(result), result


def test_binaries_get_the_settings_of_their_version(run, tmp_path):
    option, trace = cluster(tmp_path, ["sleep", "99"]), tmp_path / "t.jsonl"
    usual = {"protocol": "t", "cluster": {"replicas": 1, "clients": 0}}
    now = {"processors": 2, "varies_threads": True, "keeps_alive_as_linux": True, "kernel": 4}
    old = now | {"processors": 1, "varies_threads": False, "keeps_alive_as_linux": False}
    for keys, settings, named in (
        ({}, now, 4),
        ({"version": 2}, old, 1),
        ({"version": None}, old, 1),
        ({"version": 2, "options": {"kernel": 4, "processors": 3}}, old | {"processors": 3}, 4),
        *(({"options": {"kernel": kernel}}, now, kernel) for kernel in (1, 2, 3, 4)),
    ):
        result = run([WAIT], option, "--trace", trace, **usual, **keys)
        header = json.loads(trace.read_text().partition("\n")[0])
        assert settings.items() <= header["cluster"]["config"].items(), keys
        replayed = stampede("replay", option, tmp_path / "s.json")[1]
        for said in (str(result), replayed):
            assert (f"is for kernel {named}, but it ran on kernel 4" in said) == (named < 4), said
        assert "Every step matches" in stampede("replay", option, trace)[1]
    assert "only version 4" in run([WAIT], option, **usual, options={"kernel": 5})["error"]
