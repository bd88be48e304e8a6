"""What turns cost, and what the simulator's own trap flags must not change."""

import json
import subprocess
from collections import Counter

import pytest
from test_binaries import hunt
from test_kernel import compiled

from conftest import HERE, stampede

READS_COUNTER = "__builtin_ia32_rdtsc(), __get_cpuid_max(0, NULL)"


@pytest.fixture(scope="module")
def calls(tmp_path_factory):
    body = 'for (int i = 0; i < 1000; ++i) getuid(); puts("goes on");'
    return compiled(tmp_path_factory.mktemp("calls"), body)


def observe(folder, option, at_start="", at_turn=""):
    """Returns what a scenario printed, and how often turn_observer.c has written each line."""
    macros = [f"-DAT_START={at_start}", f"-DAT_TURN={at_turn}"]
    source = HERE / "kernel/turn_observer.c"
    subprocess.run(["cc", "-shared", "-fPIC", *macros, source, "-o", folder / "o.so"], check=True)
    env = {"LD_PRELOAD": str(folder / "o.so"), "OBSERVED": str(folder / "observed")}
    scenario = {"protocol": "t", "cluster": {"replicas": 1, "clients": 0}, "expect": "pass"}
    scenario |= {"version": 2, "options": {"processors": 2}, "steps": [{"run": "1s"}]}
    (folder / "run.json").write_text(json.dumps(scenario))
    said = stampede("run", option, folder / "run.json", "--log=debug", env=env)[1]
    return said, Counter((folder / "observed").read_text().split())


def test_the_simulator_has_the_flags_of_guests_except_when_it_reads_the_clock(tmp_path, calls):
    said, seen = observe(tmp_path, calls)
    assert "goes on" in said, said
    assert seen["turn-set"] >= 1000 and seen["clock-clear"] > 0 and seen["clock-set"] == 0, seen


@pytest.mark.parametrize(
    "at_start",
    ["", "signal(SIGSEGV, _exit)", "sigprocmask(SIG_BLOCK, &only_segv, NULL)", "StartThread()"],
)
def test_a_library_in_the_simulator_may_run_rdtsc_and_cpuid(tmp_path, calls, at_start):
    said, seen = observe(tmp_path, calls, at_start, READS_COUNTER)
    assert "goes on" in said, said
    assert (seen["turn-set"] > 0) == (at_start == ""), seen


@pytest.mark.parametrize("crash", ["*(volatile int*)8 = 0", "raise(SIGSEGV)"])
def test_the_handler_of_those_faults_hides_no_crash(tmp_path, calls, crash):
    said, _ = observe(tmp_path, calls, at_turn=f"if (is_set) {crash}")
    assert "SIGSEGV" in said, said


def test_the_search_for_a_spin_takes_few_turns(tmp_path):
    """Each of the 20 searches has more than 128 single steps."""
    plays = """volatile int turn; void* Play(void* own) {
        for (int i = (long)own; i < 20; i += 2) { while (turn != i); ++turn; } return 0; }"""
    body = 'pthread_t other; pthread_create(&other, 0, Play, (void*)1); Play(0); puts("goes on");'
    said, seen = observe(tmp_path, compiled(tmp_path, body, plays))
    assert "goes on" in said, said
    assert seen["turn-set"] + seen["turn-clear"] < 20 * 64, seen


def test_the_memory_of_a_process_that_ends_within_a_step_counts(tmp_path):
    body = """if (fork() == 0)
        mmap(0, 12 << 20, PROT_WRITE, MAP_PRIVATE | MAP_ANON | MAP_POPULATE, -1, 0), _exit(0);"""
    code, said = hunt(compiled(tmp_path, body), "--memory=10MiB", "--no-shrink", runs=1)
    assert code != 0 and "memory" in said, said
