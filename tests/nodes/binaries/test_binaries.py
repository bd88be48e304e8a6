"""Programs that run as they are, with --cluster. This folder has those that are ours."""

import json
import os
import re
import shutil
import signal
import subprocess
import tempfile
import time
from pathlib import Path

import jsonschema
import pytest

from conftest import HERE, ROOT, count, expect_finding, new_project, stampede

SENTINEL = ROOT / "examples/redis"
SCHEMA = ROOT / "app/cli/templates/binary/cluster.schema.json"
LANGUAGES = {
    "c": ["./threads", "node-0"],
    "go": ["./goroutines", "node-0"],
    "python": ["python3", "/project/tasks.py", "node-0"],
    "sh": ["./script.sh"],
}


@pytest.fixture(scope="module")
def folder():
    """Holds the programs and a copy of the command, where any user can read them."""
    with tempfile.TemporaryDirectory() as name:
        place = Path(name)
        shutil.copytree(HERE / "binaries", place, dirs_exist_ok=True)
        shutil.copy(os.environ["STAMPEDE"], place / "stampede")
        random_calls = ROOT / "adapters/posix/tests/random_calls.cc"
        for build in (
            ["cc", "-O1", "threads.c", "-o", "threads"],
            ["cc", "mapped.c", "-o", "mapped"],
            ["c++", "-std=c++20", f"-I{ROOT}/include", "calls.cc", random_calls, "-o", "calls"],
            ["env", "-C", "go", "CGO_ENABLED=0", "go", "build", "-o", "../goroutines"],
        ):
            subprocess.run(build, cwd=place, check=True)
        place.chmod(0o755)
        yield place


def cluster(folder, command, role=None, **keys):
    """Writes a cluster file with one role, and returns the option that names it."""
    roles = [{"name": "node", "command": command} | (role or {})]
    text = json.dumps({"name": "t", "timeout": "100ms", "roles": roles} | keys)
    (folder / "cluster.json").write_text(text)
    return f"--cluster={folder}/cluster.json"


def hunt(option, *options, runs=10):
    return stampede("hunt", option, "--runs", runs, "--seed", 1, "--jobs", 1, *options)


def play(folder, option, *steps):
    """Returns the exit code of a scenario on one node, all that was said, and the node's lines."""
    scenario = {"protocol": "t", "cluster": {"replicas": 1, "clients": 0}, "expect": "pass"}
    (folder / "scenario.json").write_text(json.dumps(scenario | {"version": 2, "steps": steps}))
    code, said = stampede("run", option, folder / "scenario.json", "--log", "debug")
    return code, said, re.findall(r"\| node-0: (.*)", said)


def output_of(folder, script, **keys):
    option = cluster(folder, script + "; exec sleep 1000", **keys)
    code, said, lines = play(folder, option, {"run": "1s"})
    assert code == 0, said
    return lines


# --- Runs repeat


@pytest.mark.parametrize("seeds", [count(4, 200)])
@pytest.mark.parametrize("language", LANGUAGES)
@pytest.mark.nightly(keep=1)
def test_a_seed_repeats_with_any_number_of_jobs_and_for_any_user(folder, language, seeds):
    """The first hunt makes each run twice, in two processes. A fingerprint covers all calls."""
    option = cluster(folder, LANGUAGES[language], {"count": 2}, timeout="40ms")
    words = [folder / "stampede", "hunt", option, f"--runs={seeds}", "--seed=1", "--format=json"]
    nobody = {"user": 65534, "group": 65534} if os.getuid() == 0 else {}
    reports = [
        json.loads(subprocess.check_output(words + more, cwd=folder, **who).splitlines()[-1])[
            "hunt"
        ]
        for more, who in ((["--jobs=1", "--check-determinism"], {}), (["--jobs=2"], nobody))
    ]
    assert reports[0]["runs"] == seeds
    assert reports[0]["fingerprint"] == reports[1]["fingerprint"]


@pytest.mark.parametrize("language", LANGUAGES)
def test_the_seed_chooses_the_order_of_threads(folder, language):
    option = cluster(folder, LANGUAGES[language])
    _, said, lines = play(folder, option, {"run": "3s"})
    assert len({line for line in lines if re.fullmatch("heard [abc]{3}", line)}) > 1, said


def test_a_race_is_found_and_shown_with_its_backtrace(folder):
    code, said = hunt(cluster(folder, ["./threads", "node-0", "without a lock"]))
    assert code == 1
    assert "Assertion `strlen(order) == kWorkers' failed" in said
    assert re.search(r"#\d+ main\+0x\w+ .* in /project/threads", said), said


# --- The kernel


def test_calls_do_what_they_do_on_the_real_kernel(folder, tmp_path):
    seeds = os.environ.get("STAMPEDE_RANDOM_CALLS", "40")
    option = cluster(folder, f"/project/calls {seeds} 0; exec sleep 1000")
    _, said, ours = play(folder, option, {"run": "60s"})
    assert ours[-1] == "done", said
    # Loopback delivers within the call that sends, unless the machine is busy.
    for pause in ("0", "3000", "10000"):
        (tmp_path / pause).mkdir()
        real = subprocess.check_output([folder / "calls", seeds, pause], cwd=tmp_path / pause)
        if real.decode().splitlines() == ours:
            break
    assert real.decode().splitlines() == ours


def test_two_addresses_do_what_they_do_on_the_real_kernel(folder):
    """The real calls stay in a network namespace of their own."""
    prepare = "ip link set lo up && ip address add 10.0.0.1/32 dev lo"
    if subprocess.call(f"unshare -rn sh -c '{prepare}'", shell=True) != 0:
        pytest.skip("this machine gives no network namespace")
    words = ["unshare", "-rn", "sh", "-c", f"{prepare} && ./calls 60 addresses"]
    real = subprocess.check_output(words, cwd=folder, text=True).splitlines()
    option = cluster(folder, "/project/calls 60 addresses; exec sleep 1000")
    assert play(folder, option, {"run": "60s"})[2] == real
    assert {"10.0.0.1", "127.0.0.1", "127.0.0.5", "nothing"} <= set(real)


def test_a_program_changes_nothing_on_the_host_and_sees_only_what_is_named(folder, tmp_path):
    for name in ("named", "secret"):
        (tmp_path / name).write_text(name + "\n")
    script = f"""cat {tmp_path}/named {tmp_path}/secret; echo new >{tmp_path}/named
        echo new >{tmp_path}/made; touch /project/made; rm /project/script.sh
        cat {tmp_path}/made"""
    lines = output_of(folder, script, paths=[f"{tmp_path}/named"])
    assert (lines[0], lines[-1]) == ("named", "new")
    assert "No such file" in lines[1]
    assert ["Read-only file system" in line for line in lines[2:-1]] == [True] * 3
    assert {path.name: path.read_text() for path in tmp_path.iterdir()} == {
        "named": "named\n",
        "secret": "secret\n",
    }
    assert (folder / "script.sh").exists() and not (folder / "made").exists()


@pytest.mark.parametrize(("loss", "left"), [("unsynced", ["a"]), ("killed", ["a", "b"])])
def test_a_power_failure_loses_what_a_kill_keeps(folder, loss, left):
    option = cluster(folder, "cat f 2>&-; echo a >f; sync f; echo b >>f; exec sleep 1000")
    crash = {"at": "1s", "crash": "r0", "loss": loss, "for": "1s"}
    assert play(folder, option, crash, {"run": "3s"})[2] == left


@pytest.mark.parametrize(("gap", "left"), [(1, "ab"), (4096, "b")])
def test_a_page_that_is_written_again_keeps_what_a_failed_sync_dropped(folder, gap, left):
    script = f"""tr -dc ab <f; echo; sleep 1; printf a >>f; sync f 2>&-; sleep 1
        truncate -s {gap} f; printf b >>f; sync f; exec sleep 1000"""
    option = cluster(folder, script, {"files": {"f": ""}})
    fails = {"at": "0.5s", "sync-errors": "r0", "for": "1s"}
    crash = {"at": "3s", "crash": "r0", "for": "100ms"}
    assert play(folder, option, fails, crash, {"run": "3.5s"})[2][-1] == left


@pytest.mark.parametrize(
    ("way", "left"),
    [("mremap", "1"), ("mprotect", "1"), ("syncfs", "1"), ("second", "1"), ("unaligned", "0")],
)
def test_a_store_into_a_mapped_file_is_durable_if_synced(folder: Path, way: str, left: str) -> None:
    crash = {"at": "1s", "crash": "r0", "loss": "unsynced", "for": "1ms"}
    assert play(folder, cluster(folder, ["./mapped", way]), crash, {"run": "2s"})[2] == ["0", left]


def test_a_store_far_into_a_large_file_is_kept(folder: Path) -> None:
    script = "test -e mapped && tail -c 1 mapped | od -An -tu1; exec /project/mapped far"
    crash = {"at": "1s", "crash": "r0", "loss": "killed", "for": "1ms"}
    assert play(folder, cluster(folder, script), crash, {"run": "2s"})[2][1].strip() == "1"


def test_a_kill_keeps_the_order_of_stores_and_calls(folder: Path) -> None:
    off = ["full-disk", "read-errors", "short-writes", "sync-errors"]
    option = cluster(folder, ["./mapped", "count"], faults={"power_failures": False, "off": off})
    code, said = hunt(option, "--no-shrink", runs=100)
    assert code == 0, said


@pytest.mark.parametrize(
    ("script", "line"),
    [
        ("uname -n", "node-0"),
        ("bash -c 'cat <(echo a)'", "a"),
        ("echo a >/dev/stdout | cat /dev/stdin | tr a b", "b"),
        ("echo a >a; cp -a a b; cat b", "a"),
        ("""echo a >a; python3 -c 'import shutil; shutil.copy2("a", "b")'; cat b""", "a"),
        ("(sleep 0.1; dd if=/dev/zero bs=1M count=1 status=none) | wc -c", "1048576"),
    ],
)
def test_a_script_prints_what_it_does_on_linux(folder: Path, script: str, line: str) -> None:
    assert output_of(folder, script) == [line]


def test_a_port_of_udp_makes_a_node_ready(folder: Path) -> None:
    program = "import socket; s = socket.socket(type=socket.SOCK_DGRAM); s.bind(('', 7)); s.recv(1)"
    option = cluster(folder, ["python3", "-c", program], {"ready": {"port": 7}})
    assert "the cluster is ready" in play(folder, option, {"run": "1s"})[1]


RESTART = {"at": "100s", "crash": "r0", "for": "1ms"}
PAUSES = [{"at": f"{i}s", "pause": "r0", "for": f"{300 + i}ms"} for i in range(1, 30)]
# Each program prints "struck" if it meets its hazard.
HAZARDS = {
    "junk_memory": (False, [], "hit(ctypes.string_at(libc.malloc(9000) + 99, 8) == b'Z' * 8)"),
    "uptime_restarts": (False, [RESTART], "hit(time.monotonic() < 100)"),
    "clock_set_back": (
        0,
        PAUSES,
        """for _ in range(600):
            before = time.time() - time.monotonic()
            time.sleep(0.05)
            hit(time.time() - time.monotonic() < before - 0.1)""",
    ),
    "failing_calls": (False, [{"at": "1s", "full-disk": "r0"}], "time.sleep(2); os.mkdir('a')"),
    "interrupts": (False, PAUSES, "hit(libc.epoll_wait(libc.epoll_create(1), b' ' * 12, 1, 1100))"),
    "ports_linger": (False, [RESTART | {"loss": "killed"}], "socket.socket().bind(('', 7000))"),
    "descriptors": (2000, [], "[os.dup(0) for _ in range(1100)]"),
}


@pytest.mark.parametrize("hazard", HAZARDS)
def test_a_hazard_strikes_unless_it_is_off(folder, hazard):
    off, faults, code = HAZARDS[hazard]
    program = f"""if True:
    import ctypes, os, socket, time
    libc = ctypes.CDLL(None)
    libc.malloc.restype = ctypes.c_void_p
    def hit(strikes): print("struck" if strikes else "spared")
    try:
        {code}
        hit(False)
    except OSError:
        hit(True)
    time.sleep(1000)"""
    for hazards in ({}, {hazard: off}):
        option = cluster(folder, ["python3", "-c", program], hazards=hazards)
        code, said, lines = play(folder, option, *faults, {"run": "101s"})
        assert code == 0 and lines, said
        assert ("struck" in lines) == (not hazards)


@pytest.mark.parametrize(("kind", "left"), [("ext4", {"[old]", "[new]"}), ("posix", {"[]"})])
def test_ext4_protects_a_file_that_was_replaced_by_truncation(folder, kind, left):
    script = 'echo "[$(cat f)]"; echo new >f; exec sleep 1000'
    option = cluster(folder, script, {"files": {"f": "old"}}, file_system=kind)
    crashes = [RESTART | {"loss": "torn", "tear": tear} for tear in range(1, 16)]
    found = {play(folder, option, crash, {"run": "101s"})[2][-1] for crash in crashes}
    assert found == left if kind == "ext4" else found > left


def test_no_process_outlives_a_command_that_is_killed(folder):
    def alive():
        listed = subprocess.run(["ps", "-o", "stat=", "-s", str(command.pid)], capture_output=True)
        return sum(not state.startswith(b"Z") for state in listed.stdout.split())

    words = [os.environ["STAMPEDE"], "hunt", cluster(folder, LANGUAGES["c"]), "--jobs=1"]
    command = subprocess.Popen(words, start_new_session=True, stdout=subprocess.DEVNULL)
    assert any(alive() >= 4 or time.sleep(0.1) for _ in range(600))
    command.send_signal(signal.SIGKILL)
    command.wait()
    assert any(alive() == 0 or time.sleep(0.1) for _ in range(600))


# --- Nothing passes unchecked


def test_a_server_that_only_waits_gets_faults(folder):
    code, said = hunt(
        cluster(folder, "test -e started && exit 7; touch started; sleep 1000"), runs=30
    )
    assert code == 1
    assert "exits with status 7" in said


@pytest.mark.parametrize(("signal_name", "expected"), [("ABRT", 0), ("SEGV", 1)])
def test_a_full_disk_excuses_an_abort_but_no_fault(folder, signal_name, expected):
    option = cluster(folder, f"sleep 1; mkdir a || kill -{signal_name} $$; sleep 1000")
    code, said, _ = play(folder, option, {"at": "0.5s", "full-disk": "r0"}, {"run": "1.5s"})
    assert f"SIG{signal_name} ends it" in said
    assert code == expected


@pytest.mark.parametrize(
    ("script", "may_exit", "expected"),
    [
        ("sh -c 'kill -SEGV $$'", True, 1),
        ("sh -c 'kill -ABRT $$'", False, 1),
        ("sh -c 'kill -ABRT $$'", True, 4),
        ("sh -c 'sleep 1; mkdir a || kill -ABRT $$'", True, 0),
        ("sh -c 'sleep 1; mkdir a || kill -ABRT $$'", False, 0),
        ("sleep 9 & kill -ABRT $!", False, 0),
        ("python3 -SX faulthandler -c 'import time;time.sleep(9)' & sleep 1; kill -6 $!", False, 0),
    ],
)
def test_a_parent_hides_no_crash(folder: Path, script: str, may_exit: bool, expected: int) -> None:
    option = cluster(folder, script + "; sleep 1000", {"may_exit": may_exit})
    code, said, _ = play(folder, option, {"at": "0.5s", "full-disk": "r0"}, {"run": "1.5s"})
    assert code == expected, said
    assert ("ends a child process" in said) == (expected == 1)


@pytest.mark.parametrize(("argument", "script"), [("2", "sleep $1"), ("1", "exec sleep $1")])
def test_a_hunt_does_not_resume_with_another_command_or_script(folder, tmp_path, argument, script):
    def resume(argument, script, *more):
        (folder / "waits.sh").write_text(script + "000")
        option = cluster(folder, ["sh", "/project/waits.sh", argument])
        return hunt(option, "--out", tmp_path, *more, runs=2)

    code, said = resume("1", "sleep $1")
    assert code == 0
    assert not re.search("Never covered: .*(Connect|Datagram)", said), said
    assert resume("1", "sleep $1", "--resume")[0] == 0
    assert resume(argument, script, "--resume")[0] == 2


def with_client(folder, each_line):
    client = {"command": f"while read -r line; do {each_line}; done"}
    return cluster(folder, ["sleep", "1000"], client=client, workload="unique-ids")


@pytest.mark.parametrize(
    ("each_line", "violation"),
    [
        ("""echo '{"value": 1}'""", "unique"),
        ("""echo '{"error": "timeout"}'""", "progress"),
        (":", "progress"),
        ("echo '{]'", "one answer for each request"),
        ("exit 3", "exits with status 3"),
    ],
)
def test_a_client_without_good_answers_is_a_finding(folder, each_line, violation):
    code, said = hunt(with_client(folder, each_line), "--no-shrink")
    assert code == 1
    assert re.search(f"VIOLATION .*{violation}", said), said
    if violation == "progress":
        assert "its server has started" in said and "term 0" not in said, said


@pytest.mark.parametrize(
    ("role", "keys", "violation"),
    [
        ({"ready": {"port": 80}}, {}, "each node becomes ready"),
        ({"ready": {"line": "up"}}, {}, "each node becomes ready"),
        ({}, {"setup": ["exit 1"]}, "the setup ends"),
    ],
)
def test_a_cluster_that_never_starts_is_a_finding(folder, role, keys, violation):
    code, said = hunt(cluster(folder, ["sleep", "1000"], role, **keys), "--no-shrink")
    assert code == 1
    assert f"VIOLATION by r0: it broke the rule that {violation}" in said


# --- The cluster file


@pytest.mark.parametrize(
    ("command", "keys", "message"),
    [
        (["missing"], {}, "/roles/0/command: there is no program 'missing'"),
        (["sleep", "{{node-1}}"], {}, "{{node-1}} is not a known placeholder"),
        (["sleep"], {"workload": "kv"}, "a workload needs a client"),
        (["sleep"], {"timeout": "1ms"}, "/timeout:"),
        (["sleep"], {"paths": ["/"]}, "/paths:"),
        (["sleep"], {"optional_calls": ["msggett"]}, "'msggett' is not a system call"),
        (["sleep"], {"processors": 1000}, "/processors: must be from 1 to 64"),
        (["sleep"], {"fault": {}}, "faults"),
    ],
)
def test_a_wrong_cluster_file_is_refused_with_its_key(folder, command, keys, message):
    code, said = hunt(cluster(folder, command, **keys))
    assert code == 2
    assert message in said


def test_the_schema_has_the_keys_that_the_command_reads():
    schema = json.loads(SCHEMA.read_text())
    for example in (SENTINEL, SCHEMA.parent, ROOT / "examples/postgresql"):
        jsonschema.validate(json.loads((example / "cluster.json").read_text()), schema)
    jsonschema.validate(json.loads((ROOT / "examples/etcd/compaction.json").read_text()), schema)
    source = (ROOT / "adapters/binaries/cluster_keys.h").read_text()
    source += (ROOT / "adapters/kernel/command.h").read_text()
    parts = schema["definitions"]
    for struct, part in {
        "ClusterKeys": schema,
        "ClientKeys": schema["properties"]["client"],
        "RoleKeys": parts["role"],
        "ActionKeys": parts["action"],
        "FaultKeys": parts["faults"],
        "Hazards": parts["hazards"],
    }.items():
        fields = re.search(rf"STAMPEDE_FIELDS\({struct},([^)]*)\)", source)[1]
        assert set(re.findall(r"\w+", fields)) == set(part["properties"]) - {"$schema"}


def test_the_schema_has_the_names_that_the_command_reads(folder):
    schema = json.loads(SCHEMA.read_text())
    faults = schema["definitions"]["faults"]["properties"]["off"]["items"]["enum"]
    assert faults == [line.split()[0] for line in stampede("list", "faults")[1].splitlines()]
    for key in ("workload", "promise"):
        said = hunt(cluster(folder, "true", client={"command": "true"}, **{key: "zzz"}))[1]
        names = re.search(r"one of (.*?)(, found|$)", said, re.MULTILINE)[1]
        assert names.split(", ") == schema["properties"][key]["enum"]


def test_replay_writes_out_disks_and_logs(folder, tmp_path):
    option = cluster(folder, "echo {{host}} | tee name; exec sleep 1000", {"count": 2})
    code, said = stampede("replay", option, 1, "--faults=none", "--at=3", "--disks", tmp_path)
    assert code == 0, said
    for path in ("node-1/data/name", "node-1.log"):
        assert (tmp_path / path).read_text() == "node-1\n"


# --- Redis


def test_sentinel_loses_an_acknowledged_write_in_a_failover():
    scenario = SENTINEL / "scenarios/lost-write.json"
    code, said = stampede("run", f"--cluster={SENTINEL}/cluster.json", scenario, "--log=debug")
    assert code == 0, said
    assert "+switch-master" in said


@pytest.mark.parametrize("seed", range(1, 1 + count(1, 5)))
def test_a_hunt_finds_that_loss(seed):
    option = f"--cluster={SENTINEL}/cluster.json"
    lost = "an acknowledged write was lost"
    expect_finding("redis/sentinel", lambda found: lost in str(found), option, runs=1000, seed=seed)


@pytest.mark.parametrize("runs", [count(10, 2000)])
def test_a_new_project_loses_writes_until_redis_syncs_each(tmp_path, runs):
    file = new_project(tmp_path, "binary") / "cluster.json"
    code, said = hunt(f"--cluster={file}", "--shrink-runs=20", runs=100)
    assert code == 1
    assert "VIOLATION linearizability" in said
    file.write_text(file.read_text().replace("everysec", "always"))
    code, said = hunt(f"--cluster={file}", runs=runs)
    assert code == 0, said
