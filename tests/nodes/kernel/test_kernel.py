"""What real servers need of the simulated kernel, and what it does when it lacks something."""

import json
import re
import resource
import shutil
import subprocess
from pathlib import Path

import pytest
from test_binaries import cluster, hunt, output_of, play

from conftest import HERE, count, stampede

DRAWN = ["links", "holes", "unix_sockets", "semaphores"]
FIXED = ["low_memory", "shared_memory", "workers", "times", "socket_options", "tools"]
FIXED += ["second_opens", "short_events", "modes"]


def python(folder, program, role=None, **keys):
    (folder / "node.py").write_text("import ctypes, os, socket, time\n" + program)
    return cluster(folder, ["python3", "/project/node.py"], role, **keys)


def compiled(folder, body, before=""):
    headers = (
        "stdio.h stdlib.h string.h unistd.h fcntl.h pthread.h sys/auxv.h sys/mman.h x86intrin.h"
    )
    source = "".join(f"#include <{name}>\n" for name in headers.split())
    source += f"{before} int main(void) {{ {body} fflush(stdout); pause(); }}"
    subprocess.run(["cc", "-xc", "-", "-o", folder / "node"], input=source, text=True, check=True)
    return cluster(folder, ["./node"])


@pytest.mark.parametrize("probe", DRAWN + FIXED)
def test_a_probe_prints_what_it_does_on_linux(tmp_path, probe):
    shutil.copy(HERE / "kernel/probes.py", tmp_path)
    words = ["probes.py", probe, str(count(25, 300) if probe in DRAWN else 1)]
    real = subprocess.check_output(["/usr/bin/python3", *words], cwd=tmp_path, text=True)
    option = cluster(tmp_path, f"python3 /project/{' '.join(words)}; exec sleep 1000")
    _, said, lines = play(tmp_path, option, {"run": "60s"})
    assert lines == real.splitlines(), said[-2000:]


# --- Links and crashes


@pytest.mark.parametrize(
    ("kind", "syncs", "left"),
    [
        ("posix", "sync .", {"hard old soft | old"}),
        ("ext4", ":", {"old |", "hard old |", "hard old soft | old"}),
        ("posix", ":", {"old |", "hard old |", "old soft | old", "hard old soft | old"}),
        ("posix", "sync .; rm old", {"hard old soft | old", "hard soft | old"}),
    ],
)
@pytest.mark.nightly(keep=1)
def test_a_crash_keeps_a_link_whole_or_not_at_all(tmp_path, kind, syncs, left):
    script = f"echo $(ls) '|' $(readlink soft); ln old hard; ln -s old soft; {syncs}; sleep 1000"
    option = cluster(tmp_path, script, {"files": {"old": "x"}}, file_system=kind)
    torn = {"at": "1s", "crash": "r0", "for": "1s", "loss": "torn"}
    crashes = [torn | {"tear": tear} for tear in range(1, 25)]
    after = [play(tmp_path, option, crash, {"run": "2.5s"})[2] for crash in crashes]
    assert {[line for line in lines if "|" in line][-1] for lines in after} == left


@pytest.mark.parametrize(
    ("kind", "script", "left"),
    [
        ("posix", "ln f old; echo new >new; sync new; mv new f; rm old", {"644"}),
        ("posix", "chmod 640 f; sync f; umask 77; :>new; sync new; mv new f", {"640", "600"}),
        ("posix", "chmod 600 f", {"644", "600"}),
        ("posix", "chmod 600 f; sync f", {"600"}),
        ("ext4", "chmod 600 f; touch other; sync other", {"600"}),
    ],
)
@pytest.mark.nightly(keep=1)
def test_a_crash_leaves_a_file_its_name_and_a_mode_that_it_had(tmp_path, kind, script, left):
    script = f"test $(cut -d. -f1 /proc/uptime) -lt 999 || {{ {script}; sleep 99; }}; stat -c %a f"
    option = cluster(tmp_path, script + "; sleep 99", {"files": {"f": "x"}}, file_system=kind)
    torn = {"at": "1s", "crash": "r0", "for": "1s", "loss": "torn"}
    runs = [play(tmp_path, option, torn | {"tear": tear}, {"run": "2.5s"}) for tear in range(1, 25)]
    assert {lines[-1] for _, _, lines in runs} == left


def test_a_crash_keeps_holes_times_and_both_names_of_one_file(tmp_path):
    script = """test -e b && exec stat -c '%h %s %b %Y' b; truncate -s 3G a; echo x >>a
        ln a b; touch -d @5000 a; sync; sleep 1000"""
    option = cluster(tmp_path, script, {"may_exit": True})
    lines = play(tmp_path, option, {"at": "1s", "crash": "r0", "for": "1s"}, {"run": "2.02s"})[2]
    assert lines[0] == f"2 {(3 << 30) + 2} 8 5000"


# --- As hostile as Linux


@pytest.mark.parametrize("restarts", [[], [{"at": "0.5s", "crash": "r0", "for": "1ms"}]])
def test_a_full_disk_counts_blocks(tmp_path, restarts):
    script = """test -e hole || { truncate -s 9M hole; fallocate -l 9M reserved; touch beyond
        fallocate -n -l 9M beyond; echo data >written; sync; }; sleep 2
        for f in hole reserved beyond written; do printf x 2>&- 1<>$f && echo $f; done; sleep 99"""
    steps = [*restarts, {"at": "1s", "full-disk": "r0"}, {"run": "4s"}]
    assert play(tmp_path, cluster(tmp_path, script), *steps)[2] == ["reserved", "beyond", "written"]


@pytest.mark.parametrize("checks", [False, True])
def test_a_hunt_reaches_a_rename_that_fails(tmp_path, checks):
    """Each line has one byte, so no write is short."""
    body = f"""for (;; usleep(20000)) {{
        int file = open("new", O_CREAT | O_WRONLY | O_TRUNC, 0644);
        int is_safe = write(file, "x", 1) == 1 && fsync(file) == 0;
        close(file);
        if (!is_safe || (rename("new", "state") != 0 && {int(checks)})) continue;
        if (access("new", F_OK) == 0) *(volatile int*)0 = 0;
    }}"""
    code, said = hunt(compiled(tmp_path, body), "--no-shrink", runs=60)
    assert code == int(not checks), said


@pytest.mark.parametrize(
    ("options", "sends", "of_linux", "seconds"),
    [
        ({"KEEPIDLE": 5, "KEEPINTVL": 2, "KEEPCNT": 3}, False, False, 11),
        ({"KEEPIDLE": 5, "KEEPINTVL": 2, "USER_TIMEOUT": 20_000}, False, False, 21),
        ({"KEEPIDLE": 5}, False, True, 5 + 9 * 75),
        ({}, False, True, None),
        ({"USER_TIMEOUT": 40_000}, True, False, 42),
    ],
)
def test_tcp_gives_a_silent_peer_up_when_its_options_say(
    tmp_path, options, sends, of_linux, seconds
):
    program = f"""if socket.gethostname() == "node-1":
    kept = socket.create_server(("", 7000))
    time.sleep(9999)
time.sleep(0.1)
link, began = socket.create_connection(("node-1", 7000)), time.monotonic()
link.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
for name, value in {options}.items():
    link.setsockopt(socket.IPPROTO_TCP, getattr(socket, "TCP_" + name), value)
time.sleep(2)
link.send(b"x" * {sends})
try:
    link.recv(1)
except TimeoutError:
    print("gives up after", round(time.monotonic() - began))
time.sleep(9999)"""
    option = python(tmp_path, program, {"count": 2}, timeout="1s")
    steps = [{"at": "1s", "partition": [["r0"], ["r1"]]}, {"run": "1000s"}]
    scenario = {"protocol": "t", "cluster": {"replicas": 2, "clients": 0}, "expect": "pass"}
    scenario |= {"version": 2, "options": {"keeps_alive_as_linux": of_linux}, "steps": steps}
    (tmp_path / "cut.json").write_text(json.dumps(scenario))
    code, said = stampede("run", option, tmp_path / "cut.json", "--log=debug")
    assert code == 0, said[-2000:]
    assert re.findall(r"gives up after (\d+)", said) == ([str(seconds)] if seconds else [])


def test_time_passes_while_bytes_cross_loopback(tmp_path):
    program = """listener = socket.create_server(("127.0.0.1", 7000))
ends = [socket.create_connection(("127.0.0.1", 7000)), listener.accept()[0]]
end = time.time() + 0.01
while time.time() < end:
    ends[0].send(b"x"), ends[1].recv(1)
print("it ends"), time.sleep(99)"""
    assert play(tmp_path, python(tmp_path, program), {"run": "1s"})[2] == ["it ends"]


# --- Each start is new, and each run repeats


@pytest.mark.parametrize(
    "early",
    ["*(long*)getauxval(AT_RANDOM)", "__rdtsc()", "++*(long*)mmap(0, 9, 3, 0x21, -1, 0) * rand()"],
)
def test_nothing_of_one_start_gets_into_the_next(tmp_path, early):
    """The last of them would differ only if the starts shared their memory."""
    option = compiled(tmp_path, f'long seen = {early}; printf("%ld\\n", seen);')
    crashes = [{"at": f"{i}s", "crash": "r0", "for": "1ms"} for i in (1, 2)]
    lines = play(tmp_path, option, *crashes, {"run": "3s"})[2]
    assert (len(lines), len(set(lines))) == (3, 1 if "mmap" in early else 3)


def test_a_checkout_shows_nothing_of_its_own(tmp_path):
    seen = []
    for name, junk in (
        ("first", []),
        ("second", ["notes.org", "found/hunt.json", "__pycache__/x"]),
    ):
        folder = tmp_path / name
        for path in ["a.conf", "lib/b.py", "named", *junk]:
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / path).write_text("x")
        script = "cd /project; ls -Ali --full-time; cat *.conf named"
        seen.append(output_of(folder, script))
    assert seen[0] == seen[1]
    assert [line.split()[-1] for line in seen[0][1:]] == ["a.conf", "lib", "named"]


def test_the_limit_of_the_host_on_descriptors_is_no_finding(tmp_path):
    for number in range(300):
        (tmp_path / f"{number}.txt").write_text("x")
    program = 'kept = [open(f"/project/{i}.txt") for i in range(300)]\n'
    program += "print(sum(len(file.read()) for file in kept)), time.sleep(99)"
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (200, hard))
    try:
        assert play(tmp_path, python(tmp_path, program), {"run": "1s"})[2] == ["300"]
    finally:
        resource.setrlimit(resource.RLIMIT_NOFILE, (soft, hard))


def test_the_memory_of_a_late_process_counts(tmp_path):
    body = """for (int i = 0; i < 80; ++i) if (fork() == 0) pause();
        if (fork() == 0)
            for (int i = 0; i < 99; ++i) memset(malloc(4 << 20), 1, 4 << 20), usleep(999);"""
    code, said = hunt(compiled(tmp_path, body), "--memory=100MiB", "--no-shrink", runs=1)
    assert code != 0 and "memory" in said, said


# --- The machine


def spinning(folder, sets, work=""):
    other = f"volatile int flag; void* Set(void* unused) {{ for (;;) usleep(1), flag = {sets}; }}"
    body = f"""pthread_t other; pthread_create(&other, 0, Set, 0);
        for (int i = 0; i < 3; ++i) {{ flag = 0; {work} while (!flag); }} puts("goes on");"""
    return compiled(folder, body, other)


@pytest.mark.parametrize("work", ["", "for (int i = 0; i < 200000000; ++i) {}"])
def test_a_thread_that_spins_lets_the_other_processor_work(tmp_path, work):
    option = spinning(tmp_path, 1, work)
    code, said = hunt(option, "--faults=none", "--check-determinism", runs=2)
    assert code == 0, said
    assert "goes on" in stampede("replay", option, 1, "--faults=none", "--log=debug")[1]


def test_threads_that_spin_in_turn_get_on(tmp_path):
    plays = """volatile int turn; void* Play(void* own) {
        for (int i = (long)own; i < 20; i += 2) { while (turn != i); ++turn; } return 0; }"""
    body = 'pthread_t other; pthread_create(&other, 0, Play, (void*)1); Play(0); puts("goes on");'
    option = compiled(tmp_path, body, plays)
    assert "goes on" in stampede("replay", option, 1, "--faults=none", "--log=debug")[1]


def test_a_thread_that_spins_for_ever_hangs(tmp_path):
    option = spinning(tmp_path, 0)
    code, said = hunt(option, "--faults=none", "--no-shrink", "--step-timeout=1s", runs=1)
    assert code == 1 and "VIOLATION hang" in said, said


def test_a_hunt_has_two_processors_and_an_older_scenario_one(tmp_path):
    option = cluster(tmp_path, "nproc; exec sleep 1000")
    assert "node-0: 2\n" in stampede("replay", option, 1, "--faults=none", "--log=debug")[1]
    assert output_of(tmp_path, "nproc") == ["1"]
    assert output_of(tmp_path, "nproc; getconf _NPROCESSORS_ONLN", processors=5) == ["5", "5"]


def test_a_process_runs_where_it_is_pinned(tmp_path: Path) -> None:
    asks = "python3 -c 'import ctypes; print(ctypes.CDLL(None).sched_getcpu())'"
    script = (
        f"taskset -c 1 sh -c nproc; nproc; taskset -c 1 {asks}; taskset -c 2 true 2>&-; echo $?"
    )
    assert output_of(tmp_path, script, processors=2) == ["1", "2", "1", "1"]
    script = (
        "taskset -c 2 cut -d' ' -f39 /proc/thread-self/stat;"
        "taskset -c 0,2,3 sed -n 's/^Cpus_allowed.*\\s//p' /proc/self/status"
    )
    assert output_of(tmp_path, script, processors=4) == ["2", "d", "0,2-3"]


def test_the_cluster_file_sets_the_date(tmp_path):
    assert output_of(tmp_path, "date +%F", date="2031-02-28") == ["2031-02-28"]
    code, said = hunt(cluster(tmp_path, "date", date="2031-02-30"))
    assert code == 2 and "/date:" in said


def test_the_interfaces_have_the_address_of_the_node(tmp_path):
    assert output_of(tmp_path, "hostname -I; ip -br -4 address | grep -o '10[0-9./]*'") == [
        "10.0.0.1 ",
        "10.0.0.1/8",
    ]


# --- Calls that are not simulated

CALLS = "libc = ctypes.CDLL(None)\n"


def test_a_call_that_linux_may_refuse_is_refused_and_listed(tmp_path):
    program = (
        CALLS + "assert [libc.chroot(b'/'), libc.syscall(452), libc.syscall(999)] == [-1] * 3\n"
    )
    code, said = hunt(python(tmp_path, program + "time.sleep(999)"), "--faults=none", runs=1)
    assert code == 0, said
    said = " ".join(said.split())
    assert "as Linux also may: chroot, fchmodat2, the call with the number 999" in said


def test_each_call_of_linux_has_a_row(tmp_path):
    macros = subprocess.check_output("cc -dM -E -include sys/syscall.h - </dev/null", shell=True)
    sources = "".join(path.read_text() for path in (HERE / "../../adapters/kernel").rglob("*.cc"))
    rows = set(re.findall(r'(?:_CALL\(|\bX\(|\d, ")(\w+)', sources))
    of_the_stub = {"brk", "munmap", "mprotect", "mremap"}
    assert set(re.findall(r"__NR_(\w+) \d", macros.decode())) - rows == of_the_stub


@pytest.mark.parametrize(
    ("call", "then", "keys", "expected"),
    [
        ("msgget", "exit(1)", {}, 4),
        ("msgget", "time.sleep(999)", {}, 0),
        ("msgget", "exit(1)", {"optional_calls": ["msgget"]}, 1),
        ("inotify_init1", "raise OSError", {}, 4),
        ("inotify_init1", "[os.getpid() for _ in range(999)], exit(1)", {}, 1),
        ("inotify_init1", "[os.write(2, b'.') for _ in range(999)], exit(1)", {}, 4),
        ("chroot", "exit(1)", {}, 1),
        ("prctl", "exit(1)", {}, 4),
    ],
)
def test_a_failure_after_a_call_that_is_lacked_is_undecided(tmp_path, call, then, keys, expected):
    option = python(tmp_path, f"{CALLS}libc.{call}(0, 0)\n{then}", **keys)
    code, said = hunt(option, "--faults=none", "--no-shrink", runs=1)
    assert code == expected, said
    assert expected == 1 or f"standard Linux features: {call}" in " ".join(said.split())


def test_a_node_that_is_never_ready_after_such_a_call_is_undecided(tmp_path):
    option = python(tmp_path, CALLS + "libc.msgget(0, 0), time.sleep(999)", {"ready": {"port": 1}})
    assert hunt(option, runs=1)[0] == 4
    assert play(tmp_path, option, {"run": "20s"})[0] == 4
