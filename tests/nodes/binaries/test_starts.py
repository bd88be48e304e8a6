"""How a cluster of binaries starts, and how runs share that start: docs/binaries-reference.md."""

import json
import re
import shutil
import subprocess

import pytest
from test_drivers import FAILS, IDLE, cluster, hunt, play

from conftest import count, stampede

# Its start is dear. It has what a fork could get wrong: threads, a child, shared memory, a mapped
# file, a connection and a write without a sync. The argument is a sum at which it aborts.
SERVER = r"""
#include <arpa/inet.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <unistd.h>
static int *shared, *mapped;
static void* Count(void* unused) {
  for (;; usleep(30000)) ++*mapped;
}
int main(int count, char** words) {
  struct sockaddr_in address = {AF_INET, htons(7000)};
  int listener = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  int file = open("file", O_RDWR | O_CREAT, 0600);
  unsigned drawn = 0;
  pthread_t counter;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  bind(listener, (void*)&address, sizeof address), listen(listener, 9), ftruncate(file, 4096);
  mapped = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  shared = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (fork() == 0)
    for (;; usleep(20000)) ++*shared;
  pthread_create(&counter, 0, Count, 0), getrandom(&drawn, sizeof drawn, 0);
  for (int i = 0; i < 6000; ++i) getppid();
  address.sin_addr.s_addr = inet_addr("10.0.0.1");
  int peer = socket(AF_INET, SOCK_STREAM, 0);
  connect(peer, (void*)&address, sizeof address);
  for (printf("booted with %u\n", drawn);; usleep(50000)) {
    printf("%d %d %d\n", *shared, *mapped, (int)send(peer, "x", 1, MSG_NOSIGNAL)), fflush(stdout);
    if (*shared + *mapped > atoi(words[1])) abort();
  }
}
"""


@pytest.fixture(scope="module")
def dear(tmp_path_factory):
    """Returns a function that writes the cluster file of that server."""
    folder = tmp_path_factory.mktemp("dear")
    subprocess.run(["cc", "-xc", "-", "-o", folder / "server"], input=SERVER, text=True, check=True)
    role = {"count": 2, "ready": {"line": "booted"}}
    sound = {"off": ["full-disk", "read-errors", "short-writes", "sync-errors"]}
    return lambda most=10**9: cluster(folder, ["./server", str(most)], role, faults=sound)


def test_a_run_from_a_fork_is_the_run_of_its_seed(dear):
    """--in-process makes the start anew for each run."""
    ways = (["--jobs=1", "--check-determinism"], ["--jobs=2"], ["--jobs=1", "--in-process"])
    prints = set()
    for way in ways:
        usual = [f"--runs={count(4, 100)}", "--seed=1", "--format=json"]
        code, said = stampede("hunt", dear(), *usual, *way)
        assert code == 0, said
        prints.add(json.loads(said.splitlines()[-1])["hunt"]["fingerprint"])
    assert len(prints) == 1


def test_a_call_that_waits_across_the_fork_can_still_read_its_arguments(tmp_path):
    waits = """if True:
        import os, select
        [os.getppid() for _ in range(12000)], print("booted", flush=True)
        while True:
            select.select([], [], [], 0.3)"""
    poison = {"GLIBC_TUNABLES": "glibc.malloc.perturb=85:glibc.malloc.tcache_count=0"}
    option = cluster(tmp_path, ["python3", "-c", waits], {"ready": {"line": "booted"}})
    code, said = stampede("hunt", option, "--runs=2", "--seed=1", "--faults=none", env=poison)
    assert code == 0, said


def test_a_seed_names_its_start_and_each_restart_is_new(dear, tmp_path):
    def draws(start, entropy):
        steps = [{"run": "1s"}, {"crash": "r0", "for": "10ms"}, {"run": "1s"}]
        keys = {"options": {"start": start}, "entropy": entropy}
        code, said = play(tmp_path, dear(), *steps, nodes=(2, 0), **keys)
        assert code == 0, said
        return re.findall(r"node-0: booted with (\d+)", said)

    (first, again), (same, other), (another, _) = draws(1, 1), draws(1, 2), draws(2, 1)
    assert first == same and len({first, again, other, another}) == 4


def test_a_finding_from_a_fork_is_shrunk_and_replays(dear, tmp_path):
    option = dear(40)
    code, said = hunt(option, "--out", tmp_path, "--shrink-runs=20")
    assert code == 1 and "SIGABRT" in said and "not deterministic" not in said, said
    (scenario,) = tmp_path.glob("groups/*/story.json")
    assert stampede("run", option, scenario)[0] == 0


def test_init_runs_until_it_succeeds_and_once_for_a_disk(tmp_path):
    init = "echo init $(ls); touch half; test $(shuf -i 0-3 -n 1) = 0 && touch whole"
    role = {"init": init, "first_command": f"echo first $(ls); sleep 1; touch up; {IDLE}"}
    role |= {"ready": {"command": "test -e up"}, "files": {"given": ""}}
    option = cluster(tmp_path, f"echo later; {IDLE}", role, faults={"wipes": True})
    steps = [{"run": "5s"}, {"crash": "r0", "for": "10ms"}, {"run": "1s"}]
    code, said = play(tmp_path, option, *steps, nodes=(1, 0), entropy=1)
    lines = re.findall(r"node-0: (.*)|(the cluster is ready)", said)
    lines = ["".join(line) for line in lines]
    assert code == 0 and len(lines) > 4 and set(lines[:-3]) == {"init given"}, said
    assert lines[-3:] == ["first given half whole", "the cluster is ready", "later"]


def test_a_command_of_ready_that_never_succeeds_is_a_finding(tmp_path):
    code, said = hunt(cluster(tmp_path, role={"ready": {"command": "false"}}), "--no-shrink")
    assert code == 1 and "does not let the command of `ready` succeed" in said, said


@pytest.mark.parametrize("at_start", [False, True])
def test_faults_strike_a_first_start_only_if_asked(tmp_path, at_start):
    first = f"mkdir begun || {FAILS}; sleep 0.5; echo up; {IDLE}"
    role = {"first_command": first, "ready": {"line": "up"}}
    faults = {"at_start": at_start, "power_failures": False}
    option = cluster(tmp_path, role=role, faults=faults, waives=["ready-after-restart"])
    code, said = hunt(option, "--no-shrink", runs=60)
    assert code == int(at_start), said


def test_an_image_takes_the_place_of_the_system(tmp_path):
    """Its absolute links lead into itself."""
    image = tmp_path / "image"
    shell = shutil.which("dash")
    for path in [shell, *re.findall(r"/\S+", subprocess.check_output(["ldd", shell], text=True))]:
        (image / path[1:]).parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(path, image / path[1:])
    (image / "usr/bin/its-shell").symlink_to(shell)
    script = "echo /usr/bin/*; while :; do read line </dev/stdin || exit; done"
    role = {"root": "image", "may_exit": True}
    option = cluster(tmp_path, ["its-shell", "-c", script], role)
    code, said = play(tmp_path, option, {"run": "10ms"}, nodes=(1, 0))
    assert code == 0 and "node-0: /usr/bin/dash /usr/bin/its-shell\n" in said, said
