"""A hunt's directory keeps all that decides its verdict, for `status`, `rerun` and --resume."""

import json
import os
import re
import shlex
import subprocess
import sys
import time

import pytest
from test_maelstrom import node as maelstrom_node

from conftest import stampede

GREEDY = """
import os, resource, stampede
def cpu_time():
    return sum(resource.getrusage(resource.RUSAGE_SELF)[:2])
class Node(stampede.Node):
    def on_start(self):
        self.env.set_timer("compact", 0.05)
    def on_timer(self, timer):
        if self.env.id == 0 and os.environ.get("BUG") == "--memory":
            whole_file = b"x" * (300 << 20)
        if self.env.id == 0 and os.environ.get("BUG") == "--step-timeout":
            end = cpu_time() + 1
            while cpu_time() < end:
                pass
stampede.serve(
    Node, name="t", timers=["compact"], faults=stampede.Faults(crashes=0), progress="whole-network"
)
"""
HUNT = ["hunt", "--seed=1", "--jobs=1", "--no-shrink", "--repeat-every=0", "--out=found"]
LIMITS = {"--memory": ("100MiB", "2G"), "--step-timeout": ("500ms", "60s")}
PLANTED = ["vsr", "--defect=small-view-change-quorum", "--runs=60"]


@pytest.fixture
def greedy(tmp_path):
    """Runs a command on a node that exceeds the limit that `bug` names."""
    (tmp_path / "node.py").write_text(GREEDY)

    def run(*words, bug=""):
        if words[0] == "hunt":
            words += ("--faults=none", "--strategy=swarm", "--replicas=3", "--events=50")
        return stampede(*words, node=f"{sys.executable} node.py", cwd=tmp_path, env={"BUG": bug})

    return run


def summary(*words, cwd):
    said = stampede(*words, "--format=json", cwd=cwd)[1]
    return json.loads(re.search(r'^\{"hunt".*', said, re.M)[0])["hunt"]


def forget_limits(folder):
    """Makes it a directory of an earlier version."""
    for name, texts in ("hunt.json", lambda text: [text]), ("findings.jsonl", str.splitlines):
        values = [json.loads(text) for text in texts((folder / name).read_text())]
        for value in values:
            value.pop("limits", None)
        (folder / name).write_text("".join(json.dumps(value) + "\n" for value in values))
    for trace in folder.glob("groups/*/story.trace.jsonl"):
        trace.unlink()  # it has the limits too, under its digest


@pytest.mark.parametrize("flag", LIMITS)
def test_rerun_uses_the_limits_of_the_hunt(greedy, flag):
    low, high = LIMITS[flag]
    code, said = greedy(*HUNT, "--runs=1", flag, low, bug=flag)
    assert code == 1 and re.search("VIOLATION (memory|hang)", said), said
    code, said = greedy("rerun", "found", "--no-shrink", bug=flag)
    assert code == 1 and f"using the hunt's limits: {flag} {low}" in said, said
    assert f"{flag} {low}" in re.search("Replay it: .*", said)[0]
    code, said = greedy("rerun", "found", flag, high, bug=flag)
    assert code == 4 and f"{flag} {low}, but the command line raises" in said, said
    assert greedy("rerun", "found")[0] == 0, "fixed"
    code, said = greedy("rerun", "found", "--in-process", bug=flag)
    assert code == 4 and "only a child process has limits" in said, said


@pytest.mark.parametrize("flag", LIMITS)
@pytest.mark.nightly(keep=1)
def test_an_unknown_limit_clears_nothing(greedy, tmp_path, flag):
    low = LIMITS[flag][0]
    assert greedy(*HUNT, "--runs=1", flag, low, bug=flag)[0] == 1
    forget_limits(tmp_path / "found")
    assert greedy("rerun", "found", "--no-shrink", bug=flag)[0] == 1, "its command has the limit"
    file = tmp_path / "found/hunt.json"
    file.write_text(file.read_text().replace(f" {flag} {low}", ""))
    code, said = greedy("rerun", "found", bug=flag)
    assert code == 4 and f"{flag}, but does not store that limit" in said, said
    assert greedy("rerun", "found", "--no-shrink", flag, low, bug=flag)[0] == 1
    assert greedy("rerun", "found", flag, low)[0] == 0, "fixed"
    code, said = greedy(*HUNT, "--runs=1", "--resume", bug=flag)
    assert code == 1 and "the directory does not store its limits" in said, said
    assert "1 run violates" in said, said


def test_a_resumed_hunt_keeps_its_limits_and_each_finding_its_own(greedy):
    hunt = [*HUNT, "--runs=3", "--keep-going", "--resume"]
    assert greedy(*hunt, "--most-findings=1", "--memory=100M", bug="--memory")[0] == 1
    code, said = greedy(*hunt, bug="--memory")
    assert code == 1 and "3 runs violate" in said and "limits: --memory 100M" in said, said
    assert "limits:" not in greedy(*hunt, "--memory=150M", bug="--memory")[1]
    assert "limits: --memory 150M" in greedy(*hunt, bug="--memory")[1]
    said = greedy("rerun", "found", "--no-shrink", bug="--memory")[1]
    assert "3 of 3 still fail" in said and "limits: --memory 100M" in said, said


def test_a_merge_keeps_the_limits(greedy, tmp_path):
    assert greedy(*HUNT, "--runs=1", "--memory=100M", bug="--memory")[0] == 1
    assert stampede("merge", "found", "--out=merged", cwd=tmp_path)[0] == 1  # without the node
    code, said = greedy("status", "merged")
    assert code == 0, said
    replay = shlex.split(re.search("Replay it: +(.*)", said)[1])[1:]
    assert stampede(*replay, cwd=tmp_path, env={"BUG": "--memory"})[0] == 1
    assert greedy("rerun", "merged", "--no-shrink", bug="--memory")[0] == 1


def test_an_invalid_stored_limit_is_named(greedy, tmp_path):
    greedy(*HUNT, "--runs=1", "--memory=100M", bug="--memory")
    file = tmp_path / "found/hunt.json"
    file.write_text(file.read_text().replace(str(100 << 20), '"much"'))
    for words in ["rerun", "found"], [*HUNT, "--runs=1", "--resume"]:
        code, said = greedy(*words)
        assert code == 2 and "/limits/memory" in said, said


def test_rerun_finds_the_start_file_and_notices_that_it_has_changed(tmp_path):
    def write_start(length):
        start = {"protocol": "vsr", "cluster": {"replicas": 3, "clients": 2}, "expect": "pass"}
        (tmp_path / "start.json").write_text(json.dumps(start | {"steps": [{"run": length}]}))

    write_start("10ms")
    assert stampede(*HUNT, *PLANTED, "--from=start.json", cwd=tmp_path)[0] == 1
    rerun = ["rerun", tmp_path / "found", "--no-shrink"]
    assert stampede(*rerun, cwd=tmp_path / "found")[0] == 1
    assert stampede(*rerun, "--defect=none", cwd=tmp_path)[0] == 0
    write_start("20ms")
    code, said = stampede(*rerun, "--defect=none", cwd=tmp_path)
    assert code == 4 and "start.json no longer gives the start" in said, said


def test_rerun_asks_for_the_options_of_a_maelstrom_node(tmp_path):
    node = maelstrom_node("echo")
    more = ["--availability", "total"]
    bug = ["--saboteur=wrong-answer", "--events=100", "--runs=2"]
    assert stampede(*HUNT, *node, *more, *bug, cwd=tmp_path)[0] == 1
    code, said = stampede("rerun", "found", *node, "--no-shrink", cwd=tmp_path)
    assert code == 2 and "add --availability total" in said, said
    assert stampede("rerun", "found", *node, *more, "--no-shrink", cwd=tmp_path)[0] == 1


def test_rerun_does_not_clear_what_it_leaves_out(tmp_path):
    corpus = ["hunt", *PLANTED, "--seed=1", "--shrink-runs=50", "--corpus=corpus"]
    assert stampede(*corpus, cwd=tmp_path)[0] == 1
    assert stampede(*corpus, "--out=found", cwd=tmp_path)[0] == 1
    code, said = stampede("rerun", "found", cwd=tmp_path)
    assert code == 4 and "corpus entries that failed" in said, said


@pytest.mark.parametrize(
    ("options", "code"), [(PLANTED, 0), (["abd", "--runs=5"], 1)], ids=["found", "not-found"]
)
def test_an_expected_finding_is_stored(tmp_path, options, code):
    assert stampede(*HUNT, *options, "--expect-finding", cwd=tmp_path)[0] == code
    assert summary("status", "found", cwd=tmp_path)["exit_code"] == code
    same, said = stampede("merge", "found", "--out=merged", "--format=junit", cwd=tmp_path)
    assert same == code and ("<failure" in said) == (code == 1), said


@pytest.mark.parametrize(
    "condition", ["--expect-finding", "--allow-undecided=5", f"--baseline={os.environ['STAMPEDE']}"]
)
def test_a_merge_refuses_shards_with_other_conditions(tmp_path, condition):
    for shard, words in enumerate([[condition], ["--exit-zero"]]):
        stampede(
            *HUNT[:-1],
            "abd",
            "--runs=4",
            f"--shard={shard}/2",
            f"--out=s/{shard}",
            *words,
            cwd=tmp_path,
        )
    code, said = stampede("merge", "s", "--out=merged", cwd=tmp_path)
    assert code == 2 and condition.split("=")[0] in said, said
    assert not (tmp_path / "merged").exists()


def test_the_command_for_a_gap_has_the_allowance_of_the_shards(tmp_path):
    assert stampede(*HUNT, "abd", "--runs=4", "--shard=0/2", cwd=tmp_path)[0] == 0
    code, said = stampede("merge", "found", "--out=merged", "--allow-undecided=5%", cwd=tmp_path)
    assert code == 130 and "--runs 2..4" in said and "--allow-undecided" not in said, said


def test_interrupted_hunts_with_a_time_limit_do_not_pass_together(tmp_path):
    for name in "ab":
        words = "abd", "--for=1h", "--jobs=1", "--seed=1", f"--out=s/{name}"
        command = [os.environ["STAMPEDE"], "hunt", *words]
        with subprocess.Popen(command, cwd=tmp_path, stdout=subprocess.PIPE) as hunt:
            progress = tmp_path / "s" / name / "progress.jsonl"
            while not progress.exists() or len(progress.read_text().splitlines()) < 3:
                time.sleep(0.05)
            hunt.terminate()
            hunt.communicate()
    assert stampede("merge", "s", "--out=merged", cwd=tmp_path)[0] == 130


def test_a_merge_fails_for_shards_that_exited_with_zero(tmp_path):
    assert stampede(*HUNT, *PLANTED, "--exit-zero", cwd=tmp_path)[0] == 0
    assert stampede("merge", "found", "--out=merged", cwd=tmp_path)[0] == 1


def test_a_hunt_that_was_killed_after_its_first_finding_is_not_damaged(tmp_path):
    assert stampede(*HUNT, *PLANTED, cwd=tmp_path)[0] == 1
    progress = tmp_path / "found/progress.jsonl"
    progress.write_text(progress.read_text().splitlines(keepends=True)[0])
    status = summary("status", "found", cwd=tmp_path)
    assert (status["damaged"], status["exit_code"]) == ([], 1)
    assert stampede(*HUNT, *PLANTED, "--resume", cwd=tmp_path)[0] == 1


def test_a_merged_directory_has_the_verdict_of_its_merge(tmp_path):
    assert stampede(*HUNT, "abd", "--runs=2", "--faults=none", cwd=tmp_path)[0] == 0
    assert stampede("merge", "found", "--out=merged", "--require=crash", cwd=tmp_path)[0] == 5
    assert summary("status", "merged", cwd=tmp_path)["exit_code"] == 5
