"""What the kernel does under faults agrees with Linux, and its verdicts do not mislead."""

import json
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time

import pytest
from test_binaries import cluster, hunt
from test_server_faults import ID_CLIENT, printed
from test_suites import ALONE, PREPARE

from conftest import HERE, stampede

PROBES = HERE / "kernel/fault_probes.py"


def on_linux(*words, command=(sys.executable,), cwd=None):
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    return subprocess.Popen([*command, PROBES, *words], text=True, cwd=cwd, **pipes)


def expect_printed(folder, text, functions, *steps):
    shutil.copy(PROBES, folder)
    roles = [
        {"name": name, "command": f"python3 -S /project/{PROBES.name} {function}; exec sleep 99"}
        for name, function in zip(["server", "caller"][-len(functions) :], functions, strict=True)
    ]
    run = [folder, cluster(folder, "", roles=roles), *steps, {"run": "4s"}]
    assert printed(*run, replicas=len(roles)) == text.splitlines()


def test_a_kill_resets_the_connections_that_linux_resets(tmp_path):
    with (
        on_linux("victim", "127.0.0.1", "0") as server,
        on_linux("witness", "127.0.0.1", server.stdout.readline()) as peer,
    ):
        text = peer.stdout.readline()
        time.sleep(0.3)
        server.kill()
        text += peer.stdout.read()
    kill = {"at": "1s", "crash": "r0", "loss": "killed", "for": "2s"}
    expect_printed(tmp_path, text, ["victim", "witness"], kill)


def test_a_stop_interrupts_the_calls_that_linux_interrupts(tmp_path):
    with on_linux("waits") as probe:
        text = probe.stdout.readline()
        for each in (signal.SIGSTOP, signal.SIGCONT):
            time.sleep(0.5)
            probe.send_signal(each)
        text += probe.communicate(timeout=100)[0]
    expect_printed(tmp_path, text, ["waits"], {"at": "0.5s", "stop": "r0", "for": "0.5s"})


def test_ipv6_sockets_are_those_of_a_linux_without_ipv6_addresses(tmp_path):
    if subprocess.run([*ALONE, "true"]).returncode != 0:
        pytest.skip("no network namespace")
    text = on_linux("dual_stack", command=[*ALONE, PREPARE, "sh"]).communicate()[0]
    assert "::ffff:" in text
    expect_printed(tmp_path, text, ["dual_stack"])


@pytest.mark.parametrize("function", ["full_disk", "sync_on_full_disk"])
def test_a_full_disk_does_what_it_does_on_ext4(tmp_path, function):
    """The mount is private to the probe, and ends with it."""
    mount = "mkdir disk && /sbin/mkfs.ext4 -q -b 4096 -m 0 image 16M >&2 && mount image disk"
    alone = ["unshare", "-m", "sh", "-c", mount + ' && cd disk && exec "$@"', "sh", sys.executable]
    with on_linux(function, command=alone, cwd=tmp_path) as probe:
        if not (text := probe.stdout.readline()):
            pytest.skip("nothing may be mounted")
        for filler in "abc":
            target = f"of=/proc/{probe.pid}/cwd/{filler}"
            subprocess.run(["dd", "if=/dev/zero", target, "bs=4k", "count=5000", "conv=fsync"])
        text += probe.communicate("\n")[0]
    fills = {"at": "0.5s", "full-disk": "r0"}
    expect_printed(tmp_path, text, [function], fills)


@pytest.mark.parametrize("file_system", ["posix", "ext4"])
def test_a_short_log_is_cut_only_under_posix(tmp_path, file_system):
    source = """
logs = {(size, n): os.open(f"{size}-{n}", os.O_CREAT | os.O_WRONLY)
        for size in range(1, 66) for n in range(1, 6)}
for (size, n), log in logs.items():
    os.write(log, bytes(size * n))
time.sleep(1)
for (size, n), log in logs.items():
    try:
        print(size, os.write(log, bytes(size)))
    except OSError:
        pass
"""
    steps = [{"at": "0.5s", "full-disk": "r0"}, {"run": "2s"}]
    option = cluster(
        tmp_path,
        ["python3", "-Sc", "import os, time" + source + "time.sleep(99)"],
        file_system=file_system,
    )
    lines = printed(tmp_path, option, *steps)
    cuts = {tuple(map(int, line.split())) for line in lines}
    if file_system == "ext4":
        assert len(lines) == 65 * 5 and all(size == taken for size, taken in cuts)
        return
    assert cuts <= {(size, 4096 * block % size) for size in range(1, 66) for block in range(65)}
    assert {size for size, _ in cuts} == {size for size in range(1, 66) if 4096 % size}


@pytest.mark.parametrize(
    ("host", "is_dual", "code"), [("::", True, 0), ("::", False, 4), ("::1", True, 4)]
)
def test_a_server_on_ipv6_passes_or_is_undecided(tmp_path, host, is_dual, code):
    source = f"""
import itertools, socket
listener = socket.create_server(("{host}", 7000), family=socket.AF_INET6, dualstack_ipv6={is_dual})
for number in itertools.count(2):
    listener.accept()[0].send(b"%d" % number)
"""
    keys = {"client": {"command": ["bash", "-c", ID_CLIENT]}, "workload": "unique-ids"}
    option = cluster(tmp_path, ["python3", "-Sc", source], {"ready": {"port": 7000}}, **keys)
    got, said = hunt(option, "--faults=none", runs=1)
    assert got == code and ("IPv6" in said) == (code != 0), said


@pytest.mark.parametrize(
    ("file", "form"), [("/project/tls", "PEM"), ("/project/tls", "DER"), ("copy", "PEM")]
)
def test_a_finding_names_a_certificate_that_is_not_yet_valid(tmp_path, file, form):
    make = "openssl req -x509 -newkey ed25519 -nodes -keyout key -subj /CN=a -days 36500 -out tls"
    subprocess.run([*make.split(), "-outform", form], cwd=tmp_path, check=True)
    role = {"files": {"copy": (tmp_path / "tls").read_text()}} if file == "copy" else {}
    for keys in ({}, {"date": "2049-01-01"}):
        option = cluster(tmp_path, ["wc", file], role, **keys)
        code, said = hunt(option, "--no-shrink", "--format=json", "--check-determinism")
        (finding,) = [line for line in said.splitlines() if line.startswith('{"finding"')]
        details = " ".join(json.loads(finding)["finding"]["violation"]["details"])
        assert code == 1 and (file in details and '"date"' in details) == (not keys), said


@pytest.mark.parametrize(
    ("end", "aborts"),
    [
        ("exit 2", False),
        ("kill -ABRT $$", True),
        ("sh -c 'kill -5 $$'", True),
        ("trap 'exit 1' ABRT; kill -ABRT $$", True),
        ("exit 101", True),
    ],
)
def test_an_abort_under_may_exit_is_undecided(tmp_path, end, aborts):
    script = f"sleep 0.2; {end}; sleep 99"
    code, said = hunt(cluster(tmp_path, script, {"may_exit": True}), "--faults=none", runs=3)
    assert code == 4 * aborts and ("aborted in 3 runs" in " ".join(said.split())) == aborts, said
    if aborts:
        code, said = stampede(*shlex.split(re.search(r"Look at it: (.*)", said)[1])[1:])
        assert code == 4 and "aborts with" in said, said
        code, said = hunt(cluster(tmp_path, script, {"may_abort": True}), "--faults=none", runs=3)
        assert code == 0 and "aborted" not in said, said


def test_a_go_panic_under_may_exit_is_undecided(tmp_path):
    (tmp_path / "main.go").write_text("package main\nvar p *int\nfunc main() { *p = 1 }\n")
    subprocess.run(["go", "build", "-o", "node", "main.go"], cwd=tmp_path, check=True)
    for key, expected in ("may_exit", 4), ("may_abort", 0):
        code, said = hunt(cluster(tmp_path, ["./node"], {key: True}), "--faults=none", runs=1)
        assert code == expected, said
