"""Every command reports the same verdict, and the host decides none."""

import base64
import gzip
import json
import os
import re
import resource
import shlex
import signal
import subprocess
import sys
import time
from xml.etree import ElementTree

import pytest
from test_binaries import cluster, hunt
from test_kernel import compiled
from test_maelstrom import node as maelstrom_node

from conftest import HERE, stampede

STUCK_STORE = """
import sys, stampede
class Store(stampede.Node):
    value = None
    def on_start(self):
        self.env.report(recovering=self.env.id == 1 or "all" in sys.argv)
    def on_request(self, request):
        if self.env.id != 0:
            return self.env.reply_error(request, "temporarily-unavailable")
        if request["type"] == "write" and "forgets" not in sys.argv:
            self.value = request["value"]
        self.env.reply(request, *[self.value] * (request["type"] == "read"))
stampede.serve(Store, name="t", workload="register", faults=stampede.Faults(restarts=False))
"""
CANNOT_RESTART = """
import stampede
class Node(stampede.Node):
    def on_start(self):
        1 / (self.env.disk.get("version") is None)
        self.on_timer(None)
    def on_timer(self, timer):
        self.env.disk.put("version", 1)
        self.env.disk.sync()
        self.env.set_timer("save", 0.05)
stampede.serve(Node, name="t", timers=["save"])
"""
LOSES_REPLIES = """
import json, sys
for count, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = message["body"] | {"type": message["body"]["type"] + "_ok"}
    body["in_reply_to"] = body.pop("msg_id")
    if message["dest"] != "n1" or count < 3:
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}))
        sys.stdout.flush()
"""


def report(**keys):
    return f"echo '{json.dumps({'antithesis_assert': keys})}' >>$ANTITHESIS_SDK_LOCAL_OUTPUT"


def summary(said):
    found = json.loads(re.search(r'^\{"hunt".*', said, re.M)[0])["hunt"]
    for caveat in found["not_checked"]:
        caveat.pop("advice", None)  # its command needs the nodes, which `merge` may lack
    return found


def kinds(option, *options, runs=2):
    code, said = hunt(option, "--format=json", "--no-shrink", *options, runs=runs)
    return code, {caveat["kind"] for caveat in summary(said)["not_checked"]}


def subject(request, folder, adapter, has_bug):
    """The options of all commands, those of hunts, and a caveat that is due."""
    if adapter == "c++":
        bug = ["--saboteur=wrong-answer"] * has_bug
        return [], ["vsr", "--latency=20ms..30ms", "--disable=exam", *bug], "disabled"
    if adapter == "python":
        (folder / "node.py").write_text(STUCK_STORE)
        node = f"--node={sys.executable} {folder}/node.py" + " forgets" * has_bug
        return (
            [node],
            ["--faults=none", "--strategy=swarm", "--events=200"],
            None if has_bug else "undeclared-violation",
        )
    if adapter == "go":
        project = request.getfixturevalue("go_project")
        subprocess.run(["go", "build", "-o", folder / "node"], cwd=project, check=True)
        return [f"--node={folder}/node"], ["--saboteur=wrong-answer"] * has_bug, None
    if adapter == "maelstrom":
        return (
            maelstrom_node("echo"),
            ["--events=100"] + ["--saboteur=wrong-answer"] * has_bug,
            None,
        )
    # So many calls make the start a shared one, and only that start reports the assertion.
    start = "dd if=/dev/zero of=/dev/null count=6000; "
    start += report(assert_type="sometimes", condition=False, message="never true")
    drivers = {"first_a": start, "eventually_b": "false" if has_bug else "true"}
    return [cluster(folder, ["sleep", "9999"], drivers=drivers)], [], "assertion"


def common_verdict(tmp_path, words, common):
    """Returns the exit code and the caveats of a hunt, on which all commands must agree."""

    def command(*given):
        return stampede(*given, *common, cwd=tmp_path)

    def verdict(*given):
        code, said = command(*given, "--format=json")
        found = summary(said)
        assert code == (0 if given[0] == "status" else found["exit_code"]), said
        return found["exit_code"], found["findings"], found["not_checked"]

    whole = code, _, caveats = verdict(*words, "--out=whole")
    for shard in range(2):
        command(*words, f"--shard={shard}/2", f"--out=shards/{shard}")
    assert verdict("merge", "shards", "--out=merged") == whole
    assert verdict(*words, "--out=whole", "--resume") == whole
    for folder in ("whole", "shards", "merged"):
        assert verdict("status", folder) == whole
    for missing in [], ["--cluster=never-built.json"]:
        said = stampede("merge", "shards", "--out=bare", "--format=json", *missing, cwd=tmp_path)[1]
        assert (summary(said)["exit_code"], summary(said)["not_checked"]) == (code, caveats)
    texts = [caveat["text"] for caveat in caveats]
    page = command("report", "merged", "--out=-")[1]
    page = gzip.decompress(base64.b64decode(re.search(r"H4sI[\w+/=]+", page)[0])).decode()
    assert f'"exitCode":{code},' in page
    assert json.JSONDecoder().raw_decode(page.split('"notChecked":')[1])[0] == texts
    for given in [*words, "--out=whole", "--resume"], ["merge", "shards", "--out=merged"]:
        same, said = command(*given, "--format=junit")
        suite = ElementTree.fromstring(said[said.index("<?xml") : said.rindex(">") + 1])
        assert same == code and set(texts) <= {each.get("message") for each in suite.iter()}
        assert (suite.find(".//failure") is None) == (code == 0)
    return code, caveats


SHORT_HUNT = ["--runs=6", "--seed=1", "--jobs=1", "--keep-going", "--repeat-every=0"]


@pytest.mark.parametrize("has_bug", [False, True])
@pytest.mark.parametrize("adapter", ["c++", "python", "go", "maelstrom", "binaries"])
@pytest.mark.nightly(keep=4)
def test_all_commands_agree(request, tmp_path, adapter, has_bug):
    common, own, due = subject(request, tmp_path, adapter, has_bug)
    code, caveats = common_verdict(tmp_path, ["hunt", *own, *SHORT_HUNT, "--no-shrink"], common)
    assert (code == 1) == has_bug and due in [None] + [caveat["kind"] for caveat in caveats]


@pytest.mark.parametrize("allows", [False, True])
@pytest.mark.parametrize("faults", ["none", "restart"])
@pytest.mark.nightly(keep=2)
def test_all_commands_agree_on_the_corpus(tmp_path, faults, allows):
    (tmp_path / "node.py").write_text(CANNOT_RESTART)
    common = [f"--node={sys.executable} -B node.py"]
    words = ["hunt", *SHORT_HUNT, "--replicas=3", "--events=200", "--corpus=corpus"]
    assert stampede(*words, "--faults=restart", *common, cwd=tmp_path)[0] == 1
    words += [f"--faults={faults}"] + ["--allow-known"] * allows
    code, caveats = common_verdict(tmp_path, words, common)
    assert code == (0 if allows and faults == "none" else 1)
    assert "corpus" in [caveat["name"] for caveat in caveats]


@pytest.mark.parametrize("limit", [[], ["--for=1h"]])
def test_a_hunt_that_ended_early_without_a_reason_does_not_pass(tmp_path, limit):
    assert stampede("hunt", "abd", *SHORT_HUNT, *limit, "--out=hunt", cwd=tmp_path)[0] == 0
    file = tmp_path / "hunt/progress.jsonl"
    last = json.loads(file.read_text().splitlines()[-1])
    file.write_text(json.dumps(last | {"runs": 4, "made": [[0, 4]]}) + "\n")
    for wish in [], ["--exit-zero"]:
        code, said = stampede("merge", "hunt", "--out=merged", *wish, cwd=tmp_path)
        assert code == 4 and "ended early" in said, said


def test_a_killed_hunt_without_a_number_of_runs_does_not_pass(tmp_path):
    assert stampede("hunt", "abd", "--for=1s", "--jobs=1", "--out=hunt", cwd=tmp_path)[0] == 0
    assert stampede("merge", "hunt", "--out=merged", cwd=tmp_path)[0] == 0
    file = tmp_path / "hunt/progress.jsonl"
    file.write_text(file.read_text().replace('"ended":true', '"ended":false'))
    assert stampede("merge", "hunt", "--out=merged", cwd=tmp_path)[0] == 130


@pytest.mark.parametrize(
    "conditions",
    [
        ["--baseline=BUILD", "--allow-undecided=1%", "--repeat-every=0"],
        ["--saboteur=wrong-answer", "--expect-finding"],
    ],
)
def test_the_command_that_fills_a_gap_repeats_the_conditions(tmp_path, conditions):
    (tmp_path / "node.py").write_text(STUCK_STORE.replace("self.env.id == 1", "False"))
    node = f"{sys.executable} -B node.py"
    build = shlex.join([os.environ["STAMPEDE"], "--node", node])
    words = [word.replace("BUILD", build) for word in conditions]
    words += ["--faults=none", "--events=200", "--runs=8", "--seed=1", "--jobs=1", "--no-shrink"]
    stampede("hunt", *words, "--shard=1/2", "--out=shards/1", node=node, cwd=tmp_path)
    said = stampede("merge", "shards", "--out=merged", cwd=tmp_path)[1]
    fill = re.search(r"its own directory: (.*)", said)[1]
    assert all(word.split("=")[0] in fill for word in conditions), fill
    values = {"PROGRAM": build, "COMMAND": node, "DIR": "shards/0"}
    fill = [values.get(word, word) for word in shlex.split(fill)[1:]]
    stampede(*fill, "--jobs=1", "--no-shrink", cwd=tmp_path)
    code, said = stampede("merge", "shards", "--out=merged", cwd=tmp_path)
    assert code == 0, said


def test_sabotage_does_not_pass_a_system_that_violates_an_undeclared_guarantee(request, tmp_path):
    (node,), own, _ = subject(request, tmp_path, "python", False)
    words = "hunt", node, *own, "--sabotage", "--saboteur=silent", "--runs=20", "--seed=1"
    code, said = stampede(*words, "--jobs=1")
    assert code == 4 and "undeclared guarantee finishes-recovery" in said, said


@pytest.mark.parametrize("format", ["json", "junit"])
def test_a_hunt_that_is_killed_has_printed_its_seed(format):
    words = [os.environ["STAMPEDE"], "hunt", "--for=20s", "--jobs=1", f"--format={format}"]
    with subprocess.Popen(words, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as process:
        first = process.stderr.readline()
        process.terminate()
    assert re.search(rb"hunt seed \d+", first)


def test_a_directory_that_an_earlier_version_could_not_read_opens(tmp_path):
    option = cluster(tmp_path, ["false"], {"ready": {"line": "up"}})
    code, said = stampede("status", option, HERE.parent / "data/hunt_of_binaries", "--format=json")
    assert (code, summary(said)["findings"], summary(said)["damaged"]) == (0, 1, []), said


# --- Nothing is skipped in silence


def test_nodes_that_all_stay_recovering_are_no_pass_whatever_else_is_disabled(request, tmp_path):
    (node,), own, _ = subject(request, tmp_path, "python", False)
    code, found = kinds(node + " all", *own, "--disable=failed-operations", runs=30)
    assert code == 4 and "halted-runs" in found


@pytest.mark.parametrize("ready", [{"line": "up"}, {"command": "pgrep -f 'sleep [9]999'"}])
@pytest.mark.parametrize("pause", [1, 8888])
@pytest.mark.nightly(keep=1)
def test_a_server_must_become_ready_after_a_restart(tmp_path, ready, pause):
    script = f"test -e seen && sleep {pause}; touch seen; sync; echo up; exec sleep $((9998 + 1))"
    for key, code in {None: 4, "guarantees": 1, "waives": 0}.items():
        keys = {key: ["ready-after-restart"]} if key else {}
        option = cluster(tmp_path, script, {"ready": ready}, **keys)
        assert kinds(option, "--faults=restart,kill", runs=8)[0] == code * (pause > 1)


def test_a_stuck_node_of_maelstrom_violates_a_guarantee(tmp_path):
    (tmp_path / "node.py").write_text(LOSES_REPLIES)
    program = [f"--maelstrom=python3 -S {tmp_path}/node.py", "--workload=echo", "--node-count=2"]
    code, said = hunt(*program, "--availability=0.01", runs=8)
    assert code == 4 and "  --waive every-node-responds" in said, said
    for option, code in {"--guarantees": 1, "--waive": 0}.items():
        given = [option, "every-node-responds,lone-requests", "--availability=0.01"]
        assert kinds(*program, *given, runs=8)[0] == code


def test_a_handful_of_runs_is_too_few(tmp_path):
    option = cluster(tmp_path, "dd if=/dev/zero of=/dev/null count=30000; exec sleep 9999")
    said = stampede("hunt", option, "--for=1s", "--jobs=1", "--faults=none", "--repeat-every=0")[1]
    assert re.search(r"too few \(100 would take about \d", said.splitlines()[-1]), said


@pytest.mark.parametrize("condition", [False, True])
@pytest.mark.parametrize("hit", [False, True])
def test_a_reached_unreachable_fails(tmp_path, condition, hit):
    keys = {"assert_type": "reachability", "display_type": "Unreachable", "must_hit": False}
    line = report(**keys, condition=condition, hit=hit, message="no such state")
    assert kinds(cluster(tmp_path, line + "; exec sleep 9999"))[0] == hit


@pytest.mark.parametrize(("first", "code"), [("true", 1), ('"$ANTITHESIS_STOP_FAULTS" 9', 0)])
def test_a_driver_can_wait_until_faults_stop(tmp_path, first, code):
    server = "import socket\ns = socket.create_server(('', 7000))\nwhile True: s.accept()"
    asks = "for i in `seq 12`; do timeout 0.1 bash -c ': </dev/tcp/node/7000'; sleep 0.2; done"
    drivers = {"serial_driver_asks": f"set -e; {first}; {asks}"}
    role = {"ready": {"port": 7000}}
    option = cluster(tmp_path, ["python3", "-Sc", server], role, drivers=drivers)
    got, found = kinds(option, "--repeat-every=0", runs=8)
    assert got == code and "driver" not in found


UP = 'puts("up"); fflush(stdout);'


@pytest.mark.parametrize("call", ["SYS_io_setup", "SYS_adjtimex", "SYS_fsetxattr"])
@pytest.mark.parametrize(
    ("then", "code"), [("sleep(1); abort();", 4), ("", 4), (UP, 0), (UP + "abort();", 1)]
)
def test_a_missing_call_excuses_only_a_server_that_does_not_fall_back(tmp_path, call, then, code):
    compiled(tmp_path, f"syscall({call}, 0, 0); {then}", "#include <sys/syscall.h>\n")
    got, found = kinds(cluster(tmp_path, ["./node"], {"ready": {"line": "up"}}), "--faults=none")
    assert got == code and ("failure-after-missing-call" in found) == (code == 4)


@pytest.mark.parametrize(("status", "code"), [(1, 4), (0, 1)])
@pytest.mark.parametrize("where", ["init", "setup"])
@pytest.mark.nightly(keep=1)
def test_a_missing_call_excuses_a_command_of_the_start(tmp_path, where, status, code):
    compiled(tmp_path, f"syscall(SYS_io_setup, 0, 0); exit({status});", "#include <syscall.h>\n")
    line = "/project/node && false"
    role, keys = ({"init": line}, {}) if where == "init" else ({}, {"setup": [line]})
    option = cluster(tmp_path, ["sleep", "9999"], role, **keys)
    assert kinds(option, "--faults=none", runs=1)[0] == code


def test_printed_commands_keep_the_limits(tmp_path):
    option = compiled(tmp_path, "memset(malloc(300 << 20), 1, 300 << 20);")
    said = hunt(option, "--memory=200M", "--no-shrink", "--faults=none", runs=1)[1]
    replay, save = (re.search(f"{it}: (.*)", said)[1] for it in ("Replay it", "Save a test"))
    assert stampede(*replay.split()[1:])[0] == 1
    code, said = stampede(*save.split()[1:], cwd=tmp_path)
    assert code == 0, said
    assert stampede(*re.search("fixed:\n(.*)", said)[1].split()[1:], cwd=tmp_path)[0] == 1


def test_a_program_with_asan_exits(tmp_path):
    words = ["cc", "-xc", "-", "-fsanitize=address", "-o", tmp_path / "tool"]
    subprocess.run(words, input="int main() {}", text=True, check=True)
    option = cluster(tmp_path, ["sleep", "9999"], drivers={"eventually_a": "/project/tool; exit"})
    code, found = kinds(option, "--faults=none")
    assert code == 0 and not found & {"driver", "missing-call"}


# --- The host decides nothing

THREADS = """volatile long jobs; pthread_t other;
    void* Idle(void* unused) { for (;;) sleep(1); } void* Poll(void* unused) { while (!jobs); }"""


def test_a_long_computation_gives_one_run_or_is_undecided(tmp_path):
    body = "pthread_create(&other, 0, Idle, 0); for (long i = 3; i < 4e7; ++i) jobs += jobs/i + 7;"
    compiled(tmp_path, body + UP, THREADS)
    option = cluster(tmp_path, ["./node"], {"ready": {"line": "up"}})

    def replay(limit):
        return stampede("replay", 1, option, "--faults=none", f"--step-timeout={int(limit)}ms")

    began = time.monotonic()
    code, said = replay(100_000)
    took = 1000 * (time.monotonic() - began)
    assert code == 0 and replay(2 * took)[1] == said
    compiled(tmp_path, body.replace("4e7", "2e18") + UP, THREADS)
    cluster(tmp_path, ["./node"], {"ready": {"line": "up"}})
    code, said = replay(300)
    assert code == 4 and "raise --step-timeout" in said, said


def test_a_worker_that_polls_and_gets_no_work_is_not_blamed(tmp_path):
    option = compiled(tmp_path, "pthread_create(&other, 0, Poll, 0);", THREADS)
    code, found = kinds(option, "--faults=none", "--step-timeout=1s")
    assert code == 0 and "open-spin" in found


@pytest.mark.parametrize(("flag", "code"), [("MAP_SHARED", 0), ("MAP_PRIVATE", 1)])
def test_shared_pages_count_once(tmp_path, flag, code):
    body = f"char* all = mmap(0, 32 << 20, 3, {flag} | MAP_ANONYMOUS, -1, 0);"
    option = compiled(tmp_path, body + "fork(); fork(); fork(); memset(all, 1, 32 << 20);")
    assert kinds(option, "--faults=none", "--memory=100MiB", runs=1)[0] == code


def test_a_short_peak_of_memory_always_counts(tmp_path):
    option = compiled(tmp_path, "usleep(9); free(memset(malloc(66 << 20), 1, 66 << 20));")
    words = ["replay", 1, option, "--faults=none", "--memory=64MiB"]
    ((code, said),) = {stampede(*words) for _ in range(8)}
    assert code == 1 and "VIOLATION memory" in said


def test_a_limit_of_the_host_is_not_blamed_on_the_server(tmp_path):
    body = "if (mmap(0, 1L << 36, 0, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) == MAP_FAILED) abort();"
    done = subprocess.run(
        [os.environ["STAMPEDE"], "hunt", compiled(tmp_path, body), "--runs=2", "--no-shrink"],
        preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_AS, (8 << 30, 8 << 30)),
        capture_output=True,
        text=True,
    )
    assert done.returncode == 4 and "ulimit -v" in done.stdout, done.stdout


def test_time_in_which_a_scenario_is_stopped_does_not_count(tmp_path):
    option = cluster(tmp_path, "dd if=/dev/zero of=/dev/null count=15000; exec sleep 9999")
    scenario = {"protocol": "t", "cluster": {"replicas": 1, "clients": 0}, "expect": "pass"}
    (tmp_path / "s.json").write_text(json.dumps(scenario | {"steps": [{"run": "1s"}]}))
    words = [os.environ["STAMPEDE"], "run", option, tmp_path / "s.json", "--timeout=4s"]
    with subprocess.Popen(words, start_new_session=True) as run:
        time.sleep(0.15)
        os.killpg(run.pid, signal.SIGSTOP)
        time.sleep(4.5)
        os.killpg(run.pid, signal.SIGCONT)
    assert run.returncode == 0
