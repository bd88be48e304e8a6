"""Faults of processes and disks: hunts inject them, and they look as they do on Linux."""

import json
import re
import shutil
import signal
import subprocess
import sys
import time

import pytest
from test_binaries import cluster, hunt

from conftest import HERE, count, expect_finding, stampede

SCRIPT = HERE / "binaries/failures.py"
# The fault, the kinds that a hunt needs for it, and the programs.
CASES = {
    "stop": ("stop", "ledger", "retries"),
    "lost reply": ("lost-replies", "ledger", "retries"),
    "refusal": ("restart,kill", "ledger", "gives_up"),
    "half a message": ("restart,kill", "reader", "writer"),
    "half a write": ("restart,kill,full-buffers", "reader", "writes_at_once"),
    "retried sync": ("restart,sync-errors", "retries_sync", "counts"),
    "cut record": ("restart,full-disk", "keeps_cut_record", "counts"),
    "ignored ENOSPC": ("restart,full-disk", "ignores_full_disk", "counts"),
    "hung disk": ("hung-disk", "acknowledges"),
    "power failure during a hang": ("hung-disk,restart", "stores", "counts"),
    "read error": ("restart,read-errors", "recovers"),
    "damage": ("restart,rot", "recovers"),
}
ID_SERVER = """
import os, socket
listener = socket.create_server(("", 7000))
while True:
    with listener.accept()[0] as peer:
        peer.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        peer.send(b"1")
        peer.send(b"%d" % int.from_bytes(os.urandom(6)))
"""
PLAIN_ID_SERVER = """
import contextlib, os, socket
listener = socket.create_server(("", 7000))
while True:
    with contextlib.suppress(OSError), listener.accept()[0] as peer:
        peer.sendall(b"%d\\n" % int.from_bytes(os.urandom(6)))
"""
ID_CLIENT = """
while read -r; do
  id=; read -r -t 0.2 id </dev/tcp/node/7000
  [[ $id != 1 ]] || exit 1
  [[ $id ]] && echo '{"value": '$id'}' || echo '{"error": "timeout"}'
done
"""
CLIENT_OF_NODE_0 = """
while read -r; do
  read -r -t 0.2 id </dev/tcp/node-0/7000 && echo '{"value": '$id'}' || echo '{"error": "timeout"}'
done
"""


def pair(folder, functions, how, own=({}, {}), **keys):
    shutil.copy(SCRIPT, folder)
    roles = [
        {"name": name, "command": ["python3", "-S", "/project/failures.py", function, how]}
        | {"files": {"vote": "for node 2"}}
        | more
        for name, function, more in zip(["server", "caller"], functions, own, strict=False)
    ]
    return cluster(folder, "", roles=roles, timeout="200ms", **keys)


def printed(folder, option, *steps, replicas=1):
    scenario = {"protocol": "t", "cluster": {"replicas": replicas, "clients": 0}, "expect": "pass"}
    scenario |= {"version": 2, "steps": steps}
    (folder / "s.json").write_text(json.dumps(scenario))
    code, said = stampede("run", option, folder / "s.json", "--log=debug")
    assert code == 0, said[-3000:]
    return re.findall(r"\| (?:node|caller)-0: (.*)", said)


@pytest.mark.parametrize("case", CASES)
@pytest.mark.nightly(keep=4)
def test_a_hunt_catches_the_broken_server_and_not_its_twin(tmp_path, case):
    kinds, *functions = CASES[case]
    faults = {"rots": 1, "off": ["read-errors"]} if case == "damage" else {}
    quick = ["--no-shrink", "--repeat-every=0"]
    for only in ([], ["--faults", kinds]):
        option = pair(tmp_path, functions, "broken", faults=faults)
        code, said = hunt(option, *quick, *only, runs=150)
        assert code == 1 and "the planted rule holds" in said, said
    option = pair(tmp_path, functions, "correct", faults=faults)
    code, said = hunt(option, *quick, runs=count(8, 150))
    assert code == 0, said


@pytest.mark.parametrize(
    ("records", "code"), [("", 0), ("_with_short_records", 5), ("_with_a_status_file", 5)]
)
def test_a_full_disk_is_covered_only_if_it_refuses_a_write(tmp_path, records, code):
    option = pair(tmp_path, ["ignores_full_disk" + records, "counts"], "correct")
    got, said = hunt(option, "--faults=full-disk", "--require=full-disk", runs=8)
    assert got == code and ("no write got ENOSPC" in said) == (code != 0), said


def test_faults_that_an_idle_server_cannot_meet_are_not_covered(tmp_path):
    kinds = "fragments full-disk garbage hung-disk read-errors resets short-writes slow-disk"
    kinds += " sync-errors clock-set-back"
    option = cluster(tmp_path, ["sleep", "9999"])
    code, said = hunt(option, "--format=json", "--require=all", runs=100)
    assert code == 5, said
    summary = json.loads(said.splitlines()[0])["hunt"]
    (caveat,) = [one for one in summary["not_checked"] if one["kind"] == "no-symptom"]
    for kind in kinds.split():
        assert summary["faults"][kind]["runs"] > 0, kind
        assert kind in caveat["text"] and kind in summary["never_reached"], kind
    assert not {"restart", "kill"} & set(summary["never_reached"])


def replicated(folder, function, how):
    shutil.copy(SCRIPT, folder)
    client = ID_CLIENT.replace("  id=;", """  host=${REPLY##*'"host":"'} id=;""")
    (folder / "client.sh").write_text(client.replace("/node/", '/${host%%\\"*}/'))
    command = ["python3", "-S", "/project/failures.py", function, how, "", "7000"]
    keys = {"client": {"command": ["bash", "client.sh"]}, "workload": "unique-ids"}
    keys |= {"faults": {"crashes": 1}, "progress": "connected-majority", "timeout": "200ms"}
    return cluster(folder, command, {"count": 3, "ready": {"port": 7000}}, **keys)


@pytest.mark.parametrize("seed", range(1, 1 + count(1, 5)))
@pytest.mark.parametrize(("size", "quick_runs"), [("", 3), ("_small_messages", 1)])
@pytest.mark.nightly(keep=1)
def test_a_hunt_catches_a_sender_that_a_stopped_peer_blocks(tmp_path, seed, size, quick_runs):
    option = replicated(tmp_path, "replicates" + size, "broken")

    def is_expected(found):
        return found["invariant"] == "progress" and "is blocked in a write to" in str(found)

    expect_finding("servers/blocked-sender" + size, is_expected, option, runs=150, seed=seed)
    stops = ["--faults=stop,lasting-stop,full-buffers", "--fault-rate=lasting-stop=1"]
    option = replicated(tmp_path, "replicates" + size, "correct")
    quick = count([*stops, "--repeat-every=0"] if size else stops, [])
    code, said = hunt(option, *quick, runs=count(quick_runs, 150))
    assert code == 0 and "No connection to a stopped server" not in said, said


@pytest.mark.parametrize(
    ("real", "step"),
    [(signal.SIGSTOP, {"stop": "r0"}), (signal.SIGKILL, {"crash": "r0", "loss": "killed"})],
)
def test_a_peer_sees_what_it_does_on_linux(tmp_path, real, step):
    def start(function, port):
        words = [sys.executable, SCRIPT, function, "correct", "127.0.0.1", port]
        return subprocess.Popen(words, stdout=subprocess.PIPE, text=True)

    with start("echo", "0") as server, start("probe", server.stdout.readline()) as peer:
        lines = [peer.stdout.readline()]
        time.sleep(0.3)
        server.send_signal(real)
        lines.append(peer.stdout.readline())
        server.send_signal(signal.SIGCONT)
        lines.append(peer.stdout.readline())
        peer.kill()
        server.kill()
    option = pair(tmp_path, ["echo", "probe"], "correct")
    steps = [{"at": "700ms", "for": "3s"} | step, {"run": "5s"}]
    assert printed(tmp_path, option, *steps, replicas=2) == [line.strip() for line in lines]


@pytest.mark.parametrize("kind", ["lasting-stop", "lasting-hung-disk"])
def test_a_fault_lasts_only_where_a_node_may_be_lost(tmp_path, kind):
    def times(role, **keys):
        option = cluster(tmp_path, ["sleep", "9999"], {"count": 3} | role, **keys)
        return json.loads(hunt(option, "--format=json", runs=40)[1])["hunt"]["faults"][kind]["runs"]

    lost = {"faults": {"crashes": 1}, "progress": "connected-majority"}
    assert times({}, **lost) > 0
    assert times({}) == times({"faults": {"off": [kind]}}, **lost) == 0
    assert times({"faults": {"off": [kind.removeprefix("lasting-")]}}, **lost) == 0


@pytest.mark.nightly
def test_a_cluster_loses_a_minority_unless_its_file_says_otherwise(tmp_path):
    def file_with(**keys):
        client = {"command": ["bash", "-c", CLIENT_OF_NODE_0]}
        role = {"count": 3, "ready": {"port": 7000}}
        server = ["python3", "-Sc", PLAIN_ID_SERVER]
        keys |= {"client": client, "workload": "unique-ids"}
        return cluster(tmp_path, server, role, **keys)

    def hunt_with(**keys):
        return hunt(file_with(**keys), "--no-shrink", "--repeat-every=0", runs=20)

    code, said = hunt_with()
    assert code == 4 and '"guarantees": ["survives-crashes"],' in said, said
    assert hunt_with(guarantees=["survives-crashes"])[0] == 1
    code, said = hunt_with(waives=["survives-crashes"], faults={"off": ["partition"]})
    assert code == 0 and re.search("Faults that are off: .*permanent crashes", said), said
    assert re.search("Faults that are off: .*partition", said), said

    # What a scenario demands does not depend on the default.
    option = file_with()
    steps = [{"run": "1s"}, {"crash": "r0", "for": "ever"}, {"invoke": {"type": "generate"}}]
    scenario = {"version": 3, "protocol": "t", "cluster": {"replicas": 3, "clients": 1}}
    scenario |= {"steps": steps, "expect": {"no_progress_within": "5s"}}
    (tmp_path / "stuck.json").write_text(json.dumps(scenario))
    code, said = stampede("run", option, tmp_path / "stuck.json")
    assert code == 0, said

    scenario |= {"steps": [*steps, {"settle": True}], "expect": "pass"}
    for keys, expected in [({}, 4), ({"waives": ["survives-crashes"]}, 0)]:
        (tmp_path / "settles.json").write_text(json.dumps(scenario | keys))
        code, said = stampede("run", option, tmp_path / "settles.json")
        assert code == expected, said

    scenario |= {"guarantees": ["survives-crashes"]}
    scenario |= {"finding": {"violates": "progress"}}
    (tmp_path / "saved.json").write_text(json.dumps(scenario))
    option = file_with(faults={"crashes": 0})
    code, said = stampede("run", option, tmp_path / "saved.json", "--search=none")
    assert code == 4 and "allows no crash" in said, said
    assert hunt(option, "--guarantees=survives-crashes")[0] == 2
    assert hunt_with(waives=["survives-crashes"], faults={"crashes": 1})[0] == 2


@pytest.mark.parametrize(("program", "is_off"), [("/bin/sleep", True), ("/bin/tail", False)])
def test_faults_can_be_off_for_one_program(tmp_path, program, is_off):
    command = [program, "9999"] if is_off else [program, "-f", "/dev/null"]
    option = cluster(tmp_path, command, faults={"off_for": {"sleep": ["sync-errors"]}})
    summary = json.loads(hunt(option, "--format=json", runs=1)[1])["hunt"]
    assert ("sync-errors" in summary["faults_off"]) == is_off


@pytest.mark.parametrize(("kind", "key"), [("crash", '"crashes"'), ("rot", '"rots"')])
def test_a_role_cannot_ask_for_a_fault_that_the_cluster_forbids(tmp_path, kind, key):
    code, said = hunt(cluster(tmp_path, ["sleep", "9999"], {"faults": [kind]}))
    assert code == 2 and key in said, said


@pytest.mark.parametrize(
    ("end", "hangs", "code"), [("exit 1", "9s", 0), ("exit 1", "1s", 1), ("kill -ABRT $$", "9s", 1)]
)
def test_a_watchdog_may_exit_while_the_disk_hangs(tmp_path, end, hangs, code):
    """The scenario also has the default client, which the cluster file lacks."""
    option = cluster(tmp_path, f"sleep 0.1; echo >file; sync file & sleep 2; {end}")
    scenario = {"protocol": "t", "cluster": {"replicas": 1}}
    scenario |= {"steps": [{"hung-disk": "r0", "for": hangs}, {"run": "3s"}], "expect": "pass"}
    (tmp_path / "s.json").write_text(json.dumps(scenario))
    got, said = stampede("run", option, tmp_path / "s.json")
    assert got == code and ("keeps running" in said) == code, said


@pytest.mark.nightly
def test_a_kill_between_two_writes_of_a_request_shrinks(tmp_path):
    (tmp_path / "client.sh").write_text(ID_CLIENT)
    role = {"ready": {"port": 7000}, "faults": ["kill"]}
    keys = {"client": {"command": ["bash", "client.sh"]}, "workload": "unique-ids"}
    option = cluster(tmp_path, ["python3", "-Sc", ID_SERVER], role, **keys)
    quick = ["--repeat-every=0", "--faults=restart,kill", "--shrink-runs=40"]
    code, said = hunt(option, *quick, "--out", tmp_path / "found", runs=150)
    assert code == 1 and "keeps running" in said, said
    (story,) = tmp_path.glob("found/groups/*/story.json")
    assert len(json.loads(story.read_text())["steps"]) <= 10


@pytest.mark.parametrize(
    ("faults", "summary", "gets"),
    [("none", "no faults", set()), (["kill", "stop"], "only kill, stop", {"killed", "stop"})],
)
def test_a_role_gets_only_its_faults(tmp_path, faults, summary, gets):
    worker = {"name": "worker", "count": 2, "command": ["sleep", "9999"]}
    roles = [worker | {"name": "db", "count": 1, "faults": faults}, worker]
    option = cluster(tmp_path, "", roles=roles, faults={"crashes": 1})
    assert f"db gets {summary}." in hunt(option, "--coverage", runs=1)[1]
    seen = {"r0": set(), "r1": set()}
    for seed in range(1, 41):
        stampede(
            "replay", option, seed * 0x9E3779B97F4A7C15 % 2**64, "--scenario", tmp_path / "s.json"
        )
        for step in json.loads((tmp_path / "s.json").read_text())["steps"]:
            for key, value in step.items():
                for node in seen:
                    if node == value or (isinstance(value, list) and node in value):
                        seen[node].add(step.get("loss", key))
    assert seen["r0"] == gets and len(seen["r1"]) > 5


def python_node(folder, source):
    (folder / "node.py").write_text(f"import os, time\n{source}\ntime.sleep(9999)")
    return cluster(folder, ["python3", "-S", "/project/node.py"])


def test_a_write_is_short_only_where_it_needs_a_new_block(tmp_path):
    source = """
time.sleep(0.1)
grows, reserved = (os.open(name, os.O_CREAT | os.O_WRONLY) for name in "ab")
os.posix_fallocate(reserved, 0, 1 << 20)
for size in range(1, 20000, 997):
    took = os.write(grows, bytes(size))
    print(took < size, os.fstat(grows).st_size % 4096 == 0, os.write(reserved, bytes(size)) < size)
"""
    steps = [{"short-writes": "r0"}, {"run": "1s"}]
    option = python_node(tmp_path, source)
    assert set(printed(tmp_path, option, *steps)) == {"False False False", "True True False"}


@pytest.mark.parametrize(("loss", "left"), [("killed", "1 1 ['table']"), ("unsynced", "0 1 []")])
def test_o_sync_and_shared_memory_make_nothing_else_durable(tmp_path, loss, left):
    source = """
if os.path.exists("file"):
    data = open("file", "rb").read()
    print(data[0], data[8192], os.listdir("/dev/shm"))
os.fsync(os.open("/dev/shm/table", os.O_CREAT | os.O_WRONLY))
os.pwrite(os.open("file", os.O_CREAT | os.O_WRONLY), b"\\1", 0)
os.pwrite(os.open("file", os.O_WRONLY | os.O_SYNC), b"\\1", 8192)
"""
    steps = [{"at": "1s", "crash": "r0", "loss": loss, "for": "10ms"}, {"run": "2s"}]
    assert printed(tmp_path, python_node(tmp_path, source), *steps) == [left]


def test_data_is_a_device_of_its_own(tmp_path):
    script = "mountpoint /data; touch /tmp/a; ln /tmp/a b; mv /tmp/a c; ls; exec sleep 99"
    lines = printed(tmp_path, cluster(tmp_path, script), {"run": "1s"})
    assert lines[0] == "/data is a mountpoint" and "cross-device" in lines[1] and lines[2:] == ["c"]


def test_an_unshrunk_finding_shows_the_last_error_among_many_stalls(tmp_path):
    source = """
import threading
for _ in range(3):
    threading.Thread(target=lambda: [time.sleep(0.003) for _ in range(9999)]).start()
time.sleep(0.3)
print("KeyError: 'tenant'")
for letter in range(26):
    print("closing", chr(97 + letter) * 3)
    time.sleep(0.002)
os._exit(1)
"""
    stalls = ["--faults=stall", "--fault-rate=stall=1", "--no-shrink"]
    code, said = hunt(python_node(tmp_path, source), *stalls)
    assert code == 1 and "KeyError: 'tenant'" in said, said
