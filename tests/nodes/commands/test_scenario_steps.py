"""Roles, fields of messages, held syncs and cuts in scenarios; `run --runs`; hunts from a file."""

import json
import re
import shlex

import pytest

from conftest import ROOT, python, stampede

WRITTEN = [{"invoke": "put x 1"}, {"until": "clients done and all committed >= 2"}]


def scenario(folder, steps, **keys):
    file = folder / "s.json"
    file.write_text(json.dumps({"protocol": "raft", "steps": steps, "expect": "pass"} | keys))
    return file


def passes(folder, steps, *options, **keys):
    code, said = stampede("run", scenario(folder, steps, **keys), *options)
    assert code == 0 and "had no effect" not in said, said
    return said


def failure(folder, steps, *options, **keys):
    code, said = stampede("run", scenario(folder, steps, **keys), *options)
    assert code != 0, said
    return said


def test_roles_follow_the_run(tmp_path):
    steps = [
        {"crash": "the leader"},
        {"check": "r0 is down and that leader is down"},
        {"until": "any is primary"},
        {"crash": "the leader"},
        {"restart": "r0"},
        {"check": "r0 is up and that leader is down"},
        {"restart": "that leader"},
        {"check": "all are up"},
    ]
    passes(tmp_path, WRITTEN + steps, "--runs", 20)


def test_followers_differ_from_each_other_and_from_run_to_run(tmp_path):
    both = [{"crash": "a follower"}, {"crash": "another follower"}]
    passes(tmp_path, [*WRITTEN, *both, {"check": "r0 is up and r1 is down and r2 is down"}])
    for node in ("r1", "r2"):
        steps = [*WRITTEN, {"crash": "a follower"}, {"check": f"{node} is down"}]
        assert "does not hold" in failure(tmp_path, steps, "--runs", 20)


@pytest.mark.parametrize(
    ("steps", "says"),
    [
        ([{"crash": "r0"}, {"crash": "the leader"}], "no replica is the leader now"),
        ([{"restart": "that follower"}], "no earlier step has named one"),
        ([{"when": "the leader is down", "crash": "r1"}], "a trigger cannot name a role"),
        ([{"drop": "AppendEntries r0->r1", "with": "trem == 1"}], "has no 'trem'"),
        ([{"drop": "* r0->r1", "with": "term == 1"}], "needs the type of the message"),
        ([{"pause": "r1", "in_flight": "lost"}], 'only be used with "cut" and "partition"'),
        ([{"hold": "sync#0 r1"}], "a sync is written"),
        ([{"release": "sync r1"}], "has no sync that can end"),
        ([{"upgrade": "r1"}], "only one version"),
    ],
)
def test_a_step_that_cannot_be_done_says_why(tmp_path, steps, says):
    assert says in failure(tmp_path, [*steps, {"run": "1ms"}])


def test_a_rule_takes_only_messages_with_such_fields(tmp_path):
    drop = {"drop": "AppendEntries r0->r1", "with": "entries.size > 0", "which": "every"}
    steps = [
        drop,
        {"never": "received AppendEntries r0->r1 with entries.size > 0"},
        {"invoke": "put x 2"},
        {"until": "clients done and received AppendEntries r0->r1 3 times again"},
    ]
    passes(tmp_path, WRITTEN + steps)
    assert "must never hold" in failure(tmp_path, WRITTEN + steps[1:])


def test_a_delivery_chooses_among_messages_in_flight_by_their_fields(tmp_path):
    steps = [
        {"hold": "AppendEntries r0->r1", "which": "every"},
        {"run": "25ms"},
        {"invoke": "put x 2"},
        {"until": "clients done"},
        {"never": "received AppendEntries r0->r1 with entries.size == 0"},
        {"deliver": "AppendEntries r0->r1", "with": ["entries.size > 0", "term == 1"]},
        {"check": "r1.log.size == 3"},
    ]
    passes(tmp_path, WRITTEN + steps)


def test_a_held_sync_holds_the_answer_back(tmp_path):
    steps = [
        {"crash": "r2"},
        {"hold": "sync r1"},
        {"invoke": "put x 2"},
        {"run": "20ms"},
        {"check": "c0 is waiting"},
        {"release": "sync r1"},
        {"until": "clients done", "within": "5ms"},
    ]
    passes(tmp_path, WRITTEN + steps)


def test_a_cut_takes_what_is_in_flight_only_if_asked(tmp_path):
    def steps(**keys):
        return [
            {"delay": "AppendEntries#1 r0->r1", "by": "20ms"},
            {"run": "5ms"},
            {"cut": "r0->r1"} | keys,
            {"never": "received AppendEntries r0->r1", "for": "40ms"},
        ]

    passes(tmp_path, steps(in_flight="lost"))
    assert "was in flight before the cut" in failure(tmp_path, steps())


def test_conditions_on_fields_come_true_at_the_same_steps_as_those_on_summaries(tmp_path):
    def fingerprint(condition):
        steps = [{"when": condition.format(i), "invoke": f"put k {i}"} for i in range(1, 30)]
        steps += [{"at": "9ms", "crash": "r1", "for": "20ms"}, {"until": "r1 last >= 30"}]
        passes(tmp_path, steps, "--trace", tmp_path / "t.jsonl")
        return (tmp_path / "t.jsonl").read_text().splitlines()[-1]

    assert fingerprint("r1.log.size >= {}") == fingerprint("r1 is up and r1 last >= {}")


def test_more_runs_say_whether_they_differ(tmp_path):
    assert "5 runs, 5 of them different" in passes(tmp_path, WRITTEN, "--runs", 5)
    fixed = {"entropy": 1, "network": {"salt": 1}}
    assert "all identical" in passes(tmp_path, WRITTEN, "--runs", 5, **fixed)


def hunt_from(file, *options):
    return stampede("hunt", file, "--seed", 1, "--shrink-for", "2s", *options)


@pytest.mark.parametrize("strategy", ["walks", "quorums", "sprints", "twists", "swarm"])
def test_a_run_from_a_scenario_begins_with_it_and_replays(tmp_path, strategy):
    file = scenario(tmp_path, [*WRITTEN, {"cut": "the leader<->a follower"}, {"run": "15ms"}])
    stampede("run", file, "--trace", tmp_path / "own.jsonl")
    options = ["--from", file, "--strategy", strategy, "--clients", 1]
    code, said = stampede("replay", 7, *options, "--trace", tmp_path / "t.jsonl")
    assert code == 0, said

    def steps(name):
        lines = map(json.loads, (tmp_path / name).read_text().splitlines())
        return [line["fingerprint"] for line in lines if "step" in line and "node" in line]

    own, longer = steps("own.jsonl"), steps("t.jsonl")
    assert len(own) > 20 and len(longer) > len(own) and longer[: len(own)] == own
    code, said = stampede("replay", tmp_path / "t.jsonl")
    assert code == 0, said


def test_a_hunt_from_a_schedule_finds_what_lies_behind_its_end(tmp_path):
    whole = json.loads((ROOT / "scenarios/vsr/start-view-replayed.json").read_text())
    file = tmp_path / "s.json"
    file.write_text(json.dumps(whole | {"steps": whole["steps"][:-1]}))
    code, said = hunt_from(file, "--runs", 200)
    assert code == 1 and "Found by:" in said and "could not be shrunk" not in said, said
    replay = shlex.split(re.search("Replay it: +(.*)", said)[1])[1:]
    assert stampede(*replay)[0] == 1
    code, said = hunt_from(file, "--runs", 200, "--defect", "none")
    assert code == 0, said


@pytest.mark.parametrize("name, says", [("vsr", "is for abd, not for vsr"), ("adb", "'adb'")])
def test_a_hunt_refuses_the_scenario_of_another_protocol(name, says):
    file = ROOT / "scenarios/abd/new-old-inversion.json"
    code, said = stampede("hunt", name, "--from", file, "--runs", 1)
    assert code == 2 and says in said, said


def test_the_jobs_of_a_hunt_from_a_scenario_change_nothing(tmp_path):
    file = scenario(tmp_path, [*WRITTEN, {"crash": "the leader"}, {"settle": True}])

    def totals(jobs):
        code, said = hunt_from(file, "--runs", 100, "--jobs", jobs, "--format", "json")
        assert code == 0, said
        hunt = json.loads(said.splitlines()[-1])["hunt"]
        return hunt["fingerprint"], hunt["faults"]

    assert totals(1) == totals(2)


def test_a_hunt_refuses_a_scenario_that_does_not_get_to_its_end(tmp_path):
    code, said = hunt_from(scenario(tmp_path, [{"check": "r1 is leader"}]), "--runs", 5)
    assert code == 2 and "does not run to completion" in said, said
    code, said = hunt_from(scenario(tmp_path, WRITTEN), "--runs", 5, "--replicas", 5)
    assert code == 2 and "the scenario decides" in said, said


def test_a_node_that_a_scenario_has_lost_stays_down(tmp_path):
    lost = {"crash": "r1", "loss": "everything", "for": "ever"}
    file = scenario(tmp_path, [*WRITTEN, lost, {"invoke": "put x 2"}, {"settle": True}])
    code, said = hunt_from(file, "--runs", 300)
    assert code == 0, said


def test_a_hunt_says_what_ends_with_the_scenario(tmp_path):
    steps = [{"never": "r1 is leader"}, {"invoke": "put x 1", "answers": "ok"}, {"settle": True}]
    code, said = hunt_from(scenario(tmp_path, [*WRITTEN, *steps]), "--runs", 5)
    assert code == 0 and '"never" has no effect after' in said, said


def test_a_hunt_does_not_resume_from_another_scenario(tmp_path):
    options = ["--runs", 5, "--out", tmp_path / "found", "--resume"]
    assert hunt_from(scenario(tmp_path, WRITTEN), *options)[0] == 0
    assert hunt_from(scenario(tmp_path, WRITTEN), *options)[0] == 0
    assert hunt_from(scenario(tmp_path, [*WRITTEN, {"crash": "r2"}]), *options)[0] == 2


QUIET = """
import stampede
class Node(stampede.Node):
    def on_request(self, request):
        if request["type"] == "write":
            for key in "ab":
                self.env.disk.put(key, 1)
                self.env.disk.sync()
        self.env.reply(request, None)
stampede.serve(Node, name="t", workload="register", progress="whole-network")
"""


def run_quiet_node(folder, steps):
    (folder / "node.py").write_text(QUIET)
    scenario = {"protocol": "t", "cluster": {"replicas": 1}, "steps": steps, "expect": "pass"}
    (folder / "run.json").write_text(json.dumps(scenario))
    return stampede("run", folder / "run.json", "--log=debug", node=python(folder / "node.py"))


def test_an_operation_long_after_healing_gets_time_for_its_answer(tmp_path):
    reads = [{"at": at, "invoke": {"type": "read"}} for at in ("0ms", "40s", "54.9999s", "200s")]
    code, said = run_quiet_node(tmp_path, [*reads, {"settle": True}])
    assert code == 0 and "c0#4" in said, said


def test_a_crash_between_two_syncs_of_a_step_loses_only_the_second_write(tmp_path):
    crash = {"after": "sync#1 r0", "crash": "r0"}
    write = {"invoke": {"type": "write", "value": 1}}
    _, said = run_quiet_node(tmp_path, [crash, write, {"run": "5ms"}])
    assert "crashes; it loses write 2 of step" in said, said
