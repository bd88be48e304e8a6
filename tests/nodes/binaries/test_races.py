"""Threads of binaries stall, spin and deadlock, and sanitizers report."""

import itertools
import json
import random
import re
import subprocess
from pathlib import Path

import pytest
from test_binaries import cluster, hunt, play
from test_kernel import compiled

from conftest import HERE, count, stampede

SOURCE = HERE / "binaries/races.c"
STORE = 1 + SOURCE.read_text().split("// the store")[0].count("\n")


def ids(folder, how, *flags, environment=None):
    subprocess.run(["cc", "-g", "-O1", SOURCE, "-o", folder / "client"], check=True)
    subprocess.run(["cc", "-g", "-O1", *flags, SOURCE, "-o", folder / "ids"], check=True)
    role = {"ready": {"port": 7000}, "environment": environment or {}}
    keys = {"client": {"command": ["./client", "client", "{{node}}"]}, "workload": "unique-ids"}
    return cluster(folder, ["./ids", how, "{{address}}"], role, faults={"restarts": False}, **keys)


def go(folder, source, *flags):
    (folder / "main.go").write_text("package main\n" + source)
    subprocess.run(["go", "build", *flags, "-o", "node", "main.go"], cwd=folder, check=True)
    return cluster(folder, ["./node"], faults={"restarts": False})


def flat(said):
    return " ".join(said.split())


# --- Stalls


@pytest.mark.parametrize(
    ("how", "flags", "place"),
    [
        ("unlocked", [], f"in `Unlocked`, at races.c:{STORE}, while thread"),
        ("unlocked", ["-s"], "at ids+0x"),
        ("unlocked", ["-static"], f"at races.c:{STORE}"),
        ("one-instruction", [], "its instruction has no lock"),
        ("one-instruction-beside-a-pin", [], "its instruction has no lock"),
        ("two-sections", [], "in `TwoSections`, at races.c:"),
        ("two-orders", [], "holds, in `Mutexes`, at races.c:"),
        ("two-orders-robust", [], "holds, in `Mutexes`, at races.c:"),
        ("semaphores", [], "waits in `Semaphores`, at races.c:"),
    ],
)
@pytest.mark.nightly(keep=3)
def test_a_hunt_finds_a_race_and_shrinks_it_to_named_stalls(tmp_path, how, flags, place):
    option = ids(tmp_path, how, *flags)
    code, said = hunt(option, "--out", tmp_path / "out", "--whole", runs=200)
    assert code == 1 and place in flat(said), said
    (story,) = tmp_path.glob("out/groups/*/story.json")
    assert 1 <= story.read_text().count('"stall":') <= 3, story.read_text()
    assert "random-stalls" not in story.read_text()
    code, said = stampede("run", option, story)
    assert code == 0 and "no effect" not in said, said


@pytest.mark.parametrize(
    "how", ["locked", "robust", "atomic", "one-instruction-pinned", "spins", "spins-on-pause"]
)
@pytest.mark.nightly(keep=2)
def test_a_right_server_passes_and_repeats(tmp_path, how):
    options = ["--fault-rate=stall=1", "--check-determinism"]
    code, said = hunt(ids(tmp_path, how), *options, runs=count(15, 500))
    assert code == 0, said


@pytest.mark.parametrize("flags", [[], ["-fno-asynchronous-unwind-tables"]])
@pytest.mark.parametrize("link", ["-pie", "-static"])
def test_a_hunt_says_so_if_it_finds_no_functions(tmp_path, link, flags):
    code, said = hunt(ids(tmp_path, "locked", "-s", link, *flags), "--fault-rate=stall=1", runs=3)
    assert code == 0 and ("races were barely tested" in flat(said)) == bool(flags), said


@pytest.mark.parametrize("how", ["moves", "asks", "cpuid"])
def test_a_program_that_relies_on_its_processors_passes(tmp_path, how):
    source = HERE / "binaries/processors.c"
    subprocess.run(["cc", "-g", "-O1", source, "-o", tmp_path / "node"], check=True)
    option = cluster(tmp_path, ["./node", how], faults={"restarts": False})
    code, said = hunt(option, "--fault-rate=stall=1", runs=20)
    is_real = "cpuid_fault" not in Path("/proc/cpuinfo").read_text()
    assert ("cpuid reports the real CPU" in flat(said)) == is_real, said
    assert code == 0 or (how == "cpuid" and is_real), said


@pytest.mark.parametrize("processors", [1, 3, 40])
def test_each_way_to_count_cores_gives_the_processors(tmp_path, processors):
    ways = [
        "sed -n '/^cpu cores/{s/.*: //p;q}' /proc/cpuinfo",
        "grep '^core id' /proc/cpuinfo | sort -u | wc -l",
        "cat /sys/devices/system/cpu/cpu*/topology/thread_siblings_list | sort -u | wc -l",
        "lscpu | sed -n 's/^Core(s) per socket: *//p'",
    ]
    same = " && ".join(f'test "$({way})" = {processors}' for way in ways)
    option = cluster(tmp_path, f"{same} && exec sleep 9999", processors=processors)
    code, said = hunt(option, "--faults=none", "--no-shrink", runs=1)
    assert code == 0, said


def test_stalls_can_be_switched_off_and_on(tmp_path):
    option = ids(tmp_path, "two-sections")
    code, said = hunt(option, "--no-faults=stall", runs=40)
    assert code == 0, said
    for seed, rate in itertools.product(range(1, 6), (0, 1)):
        said = stampede("replay", option, seed, f"--fault-rate=stall={rate}", "--log=debug")[1]
        assert ("begins: random-stalls r0" in said) == (rate == 1)


@pytest.mark.parametrize(
    ("stall", "violation", "is_idle"),
    [
        ({"site": f"races.c:{STORE}"}, "unique-ids", False),
        ({"site": f"races.c:{STORE}", "hit": 1}, "unique-ids", False),
        ({"site": f"races.c:{STORE}", "hit": 3}, None, True),
        ({"site": f"races.c:{STORE}", "for": "5ms"}, None, True),
        ({"site": "Unlocked"}, None, False),
        ({"site": "before write"}, None, False),
        ({"site": "after read", "by": "3600s"}, None, False),  # healing ends it
        ({"site": "Unlocked+0x2"}, None, True),  # inside of an instruction
        ({"site": "Unknown"}, None, True),
    ],
)
def test_a_scenario_names_a_stall(tmp_path, stall, violation, is_idle):
    asks = [{"at": "20ms", "invoke": {"type": "generate"}, "client": f"c{i}"} for i in (0, 1)]
    steps = [{"stall": "r0", "by": "10ms"} | stall, *asks, {"run": "50ms"}, {"settle": True}]
    scenario = {"protocol": "t", "cluster": {"replicas": 1, "clients": 2}, "steps": steps}
    scenario |= {"version": 2, "expect": {"violation": violation} if violation else "pass"}
    (tmp_path / "s.json").write_text(json.dumps(scenario))
    code, said = stampede("run", ids(tmp_path, "unlocked", "-O0"), tmp_path / "s.json")
    assert code == 0 and ("no effect" in said) == is_idle, said


def test_only_binaries_stall(tmp_path):
    steps = [{"stall": "r0", "site": "main", "by": "1ms"}]
    scenario = {"protocol": "vsr", "steps": steps, "expect": "pass"}
    (tmp_path / "s.json").write_text(json.dumps(scenario))
    code, said = stampede("run", tmp_path / "s.json")
    assert code == 1 and "servers that are binaries" in flat(said), said


GO_COUNTS = """import ("sync"; "time")
var mutex sync.Mutex
var total int
func get() int { mutex.Lock(); defer mutex.Unlock(); return total }
func set(to int) { mutex.Lock(); total = to; mutex.Unlock() }
func add() { %s }
func main() {
    for round := 1; ; round++ {
        time.Sleep(50 * time.Millisecond)
        var all sync.WaitGroup
        for i := 0; i < 2; i++ { all.Add(1); go func() { add(); all.Done() }() }
        all.Wait()
        if total != 2*round { panic("an update is lost") }
    }
}"""


@pytest.mark.parametrize("flags", [[], ["-ldflags=-s -w"], ["-buildmode=pie"]])
def test_goroutines_race_and_have_lines_also_when_stripped(tmp_path, flags):
    code, said = hunt(go(tmp_path, GO_COUNTS % "set(get() + 1)", *flags), "--whole", runs=40)
    assert code == 1 and re.search(r"stalls for \w+ in `main\.\w+`, at main.go:[567]", said), said
    right = GO_COUNTS % "mutex.Lock(); total++; mutex.Unlock()"
    assert hunt(go(tmp_path, right, *flags), "--check-determinism")[0] == 0


def test_a_thread_of_python_loses_an_update(tmp_path):
    (tmp_path / "node.py").write_text("""import os, threading, time
total = 0
def add():
    global total
    seen = total
    os.getppid()
    total = seen + 1
for round in range(1, 9999):
    both = [threading.Thread(target=add) for _ in range(2)]
    [one.start() for one in both], [one.join() for one in both], time.sleep(0.02)
    assert total == 2 * round""")
    option = cluster(tmp_path, ["python3", "/project/node.py"], faults={"restarts": False})
    code, said = hunt(option, "--no-shrink", runs=100)
    assert code == 1 and "AssertionError" in said, said


def test_breakpoints_change_no_result_and_no_data(tmp_path):
    """The table holds what looks like pause, rdrand, a store and a call."""
    table = r"""asm(".text; .type Table, @function; Table: .cfi_startproc; lea 1f(%rip), %rax; ret;"
        "1: .byte 0xF3, 0x90, 0x0F, 0xC7, 0xF0, 0x89, 0x07, 0xFF, 0xD0, 0; .cfi_endproc;"
        ".size Table, . - Table"); const unsigned char* Table(void);
        void* Idle(void* unused) { for (;;) usleep(999); }"""
    body = """pthread_t other; pthread_create(&other, 0, Idle, 0);
        for (int i = 0; i < 9; ++i) usleep(999), printf("%d ", Table()[i]); puts("");"""
    compiled(tmp_path, body, table)
    work = "seq 99999 | sort -R --random-source=/bin/sh --parallel=2 | gzip | sha256sum"
    real = subprocess.check_output(work, shell=True, text=True, env={"LANG": "C.UTF-8"}).strip()
    option = cluster(tmp_path, f"/project/node & sleep 1; {work}; wait")
    for salt in range(1, 1 + count(3, 50)):
        _, said, lines = play(
            tmp_path, option, {"random-stalls": "r0", "salt": salt}, {"run": "9s"}
        )
        assert lines == ["243 144 15 199 240 137 7 255 208 ", real] and " stalls for " in said


# --- Deadlocks


@pytest.mark.parametrize("seed", range(count(12, 200)))
def test_threads_deadlock_just_if_they_wait_in_a_cycle(tmp_path, seed):
    """Thread i holds mutex i, and then takes another or none."""
    draw = random.Random(seed)
    wants = [draw.choice([-1, -1, *(j for j in range(5) if j != i)]) for i in range(5)]
    ends = list(range(5))
    for _ in range(5):
        ends = [wants[i] if i >= 0 else -1 for i in ends]
    takes = f"""pthread_mutex_t all[5]; int wants[] = {{{str(wants)[1:-1]}}};
        void* Take(void* own) {{ long i = (long)own; pthread_mutex_lock(all + i); usleep(9000);
            if (wants[i] >= 0)
                pthread_mutex_lock(all + wants[i]), pthread_mutex_unlock(all + wants[i]);
            pthread_mutex_unlock(all + i); return 0; }}"""
    body = "pthread_t one; for (long i = 0; i < 5; ++i) pthread_create(&one, 0, Take, (void*)i);"
    code, said, _ = play(tmp_path, compiled(tmp_path, body, takes), {"run": "1s"})
    assert (code, "no threads deadlock" in said) == ((1, True) if max(ends) >= 0 else (0, False))


# --- Spins

HARMLESS = ["++a", "b += 3", "--c", "++kept", "d = a ^ 5", "Lock()", "__sync_fetch_and_add(&b, 2)"]
LOOPS = """long kept; volatile int flag; pthread_mutex_t mutex;
    void Lock(void) { pthread_mutex_lock(&mutex); pthread_mutex_unlock(&mutex); }
    void* Set(void* unused) { usleep(5000); Lock(); flag = 1; return 0; }"""


@pytest.mark.parametrize("seed", range(count(6, 100)))
def test_a_spin_that_counts_ends_with_the_same_counts_each_time(tmp_path, seed):
    draw = random.Random(seed)
    work = "; ".join(draw.sample(HARMLESS, 3))
    body = f"""pthread_t other; pthread_create(&other, 0, Set, 0);
        {draw.choice(["long", "unsigned"])} a = 0, b = 7, c = 0, d = 0; while (!flag) {{ {work}; }}
        printf("%ld %ld %ld %ld %ld\\n", (long)a, (long)b, (long)c, (long)d, kept);"""
    option = compiled(tmp_path, body, f'_Pragma("GCC optimize {seed % 3}")' + LOOPS)
    first, second = (play(tmp_path, option, {"run": "1s"})[2] for _ in range(2))
    assert len(first) == 1 and first == second


@pytest.mark.parametrize(
    "loop",
    [
        "for (long i = 0; i < 90000000; ++i) kept += i",
        "while (++kept >> 26 == 0)",
        "for (double x = 0; x < 4e7; ++x) ++kept",
        "for (long double x = 0; x < 2e7; ++x) ++kept",
        "for (char *at = calloc(1, 1 << 26), *end = (*(at + (1 << 26) - 1) = 1, at); !*at; ++at) "
        "kept = at - end",
    ],
)
@pytest.mark.parametrize("level", [0, 1])
def test_a_long_computation_is_no_spin(tmp_path, loop, level):
    body = f"pthread_t other; pthread_create(&other, 0, Set, 0); {loop};"
    body += 'printf("%ld %d\\n", kept, flag);'
    option = compiled(tmp_path, body, f'_Pragma("GCC optimize {level}")' + LOOPS)
    with subprocess.Popen([tmp_path / "node"], stdout=subprocess.PIPE, text=True) as real:
        kept = real.stdout.readline().split()[0]
        real.kill()
    assert play(tmp_path, option, {"run": "1s"})[2] == [f"{kept} 0"]


@pytest.mark.parametrize(
    ("spins", "releases"),
    [
        ("for (int f = 0; !f; lock = 0) { Take(); f = flag; }", "Take(); flag = 1; lock = 0;"),
        ("while (!flag) ++lock;", "for (int seen = lock; lock - seen < 3;) usleep(9); flag = 1;"),
    ],
)
def test_a_spin_lets_go_of_its_lock_and_is_seen_to_count(tmp_path, spins, releases):
    before = f"""volatile int flag, lock;
        void Take() {{ while (__sync_lock_test_and_set(&lock, 1)); }}
        void* Release(void* unused) {{ usleep(999); {releases} return 0; }}"""
    body = f'pthread_t other; pthread_create(&other, 0, Release, 0); {spins} puts("goes on");'
    option = compiled(tmp_path, body, before)
    for seed in range(1, 5):
        assert "goes on" in stampede("replay", option, seed, "--faults=none", "--log=debug")[1]


@pytest.mark.parametrize(
    "loop",
    [
        "for (int n = 1; !flag; n = n < 999 ? 2 * n : n) for (volatile int i = 0; i < n; ++i)",
        "for (long n = 0; !flag;) if (++n > 99999999999) abort()",
        "for (unsigned n = 0; !*(n % 7 ? (int*)&kept : &flag); ++n)",
    ],
)
@pytest.mark.nightly(keep=1)
def test_a_spin_without_a_proof_gives_way_and_the_summary_says_so(tmp_path, loop):
    body = f'pthread_t other; pthread_create(&other, 0, Set, 0); {loop}; puts("goes on");'
    option = compiled(tmp_path, body, LOOPS)
    options = ["--faults=none", "--step-timeout=3s"]
    code, said = hunt(option, *options, "--check-determinism", runs=2)
    assert code == 0 and "assumed to be spinning, in `main`" in flat(said), said
    assert "goes on" in stampede("replay", option, 1, *options, "--log=debug")[1]


@pytest.mark.parametrize(
    ("loop", "is_proven"),
    [("for (;;) ++flag", True), ("for (;;) if (++kept % 3 == flag + 7) break", False)],
)
def test_an_endless_loop_beside_other_threads_hangs_or_is_undecided(tmp_path, loop, is_proven):
    body = f"pthread_t other; pthread_create(&other, 0, Idle, 0); {loop};"
    option = compiled(tmp_path, body, LOOPS + "void* Idle(void* unused) { for (;;) sleep(1); }")
    steps = [{"heal": "all"}, {"run": "2s"}]
    scenario = {"protocol": "t", "cluster": {"replicas": 1, "clients": 0}, "steps": steps}
    (tmp_path / "s.json").write_text(json.dumps(scenario | {"expect": {"violation": "hang"}}))
    code, said = stampede("run", option, tmp_path / "s.json", "--step-timeout=1s")
    assert code == 0 if is_proven else code == 4 and "undecided" in said, said


def test_a_thread_that_is_alone_again_passes_breakpoints_at_full_speed(tmp_path):
    body = """for (;;) { usleep(50000); pthread_t other; pthread_create(&other, 0, Nothing, 0);
        pthread_join(other, 0); for (int i = 0; i < 1000000; ++i) Nothing(0); }"""
    option = compiled(tmp_path, body, "void* Nothing(void* given) { return given; }")
    code, said = hunt(option, "--faults=stall", "--fault-rate=stall=1", "--step-timeout=2s", runs=2)
    assert code == 0, said


def test_a_worker_that_has_had_work_may_poll_for_ever(tmp_path):
    body = "pthread_t other; pthread_create(&other, 0, Poll, 0); usleep(9000); flag = 1;"
    polls = "volatile int flag; void* Poll(void* unused) { for (;;) if (flag) flag = 0; }"
    code, said = hunt(compiled(tmp_path, body, polls), "--faults=none", "--step-timeout=2s", runs=2)
    assert code == 0, said


def test_rdrand_and_rdseed_follow_from_the_seed(tmp_path):
    draws = ["rdrand %w0", "rdrand %k0", "rdrand %0", "rdseed %%r9; mov %%r9, %0"]
    body = "".join(
        f"""{{ unsigned long n = -1; char ok;
        asm volatile("{one}; setc %1" : "+r"(n), "=q"(ok) : : "r9");
        printf("%016lx %d\\n", n, ok); }}"""
        for one in draws
    )
    option = compiled(tmp_path, body)
    first, again, other = (
        re.findall(
            r"node-0: (\w{16}) 1",
            stampede("replay", option, seed, "--faults=none", "--log=debug")[1],
        )
        for seed in (1, 1, 2)
    )
    assert first == again and len(set(first + other)) == 8
    assert first[0].startswith("f" * 12) and first[1].startswith("0" * 8)


# --- Sanitizers


def test_thread_sanitizer_needs_no_stall_and_no_option(tmp_path):
    options = ["--no-faults=stall", "--no-shrink", "--whole"]
    code, said = hunt(ids(tmp_path, "unlocked", "-fsanitize=thread"), *options)
    assert code == 1 and "ThreadSanitizer reports nothing: data race" in flat(said), said
    assert re.search(r"Previous (read|write) of size 8", said) and "SUMMARY: " in said
    code, said = hunt(ids(tmp_path, "locked", "-fsanitize=thread"), runs=4)
    assert code == 0, said


@pytest.mark.parametrize("compiler", ["gcc", "clang"])
@pytest.mark.parametrize(
    ("sanitizer", "bug", "text"),
    [
        ("undefined", "volatile int most = 2147483647; most += 1;", "signed integer overflow"),
        ("address", "char* volatile p = malloc(1); free(p); *p = 1;", "heap-use-after-free"),
        ("thread", "pthread_t t; pthread_create(&t, 0, Add, 0); usleep(9); Add(0);", "data race"),
    ],
)
@pytest.mark.nightly(keep=2)
def test_a_report_is_a_finding_wherever_it_goes(tmp_path, compiler, sanitizer, bug, text):
    source = "".join(f"#include <{name}.h>\n" for name in ("pthread", "stdlib", "unistd"))
    source += f"int n; void* Add(void* p) {{ ++n; return p; }} int main() {{ {bug} pause(); }}"
    words = [compiler, "-xc", "-", "-g", f"-fsanitize={sanitizer}", "-o", tmp_path / "node"]
    subprocess.run(words, input=source, text=True, check=True)
    elsewhere = f"{sanitizer[0].upper().replace('U', 'UB')}SAN_OPTIONS=log_path="
    for start in ("", "2>log", "2>/dev/null", elsewhere + "stdout", elsewhere + "report"):
        option = cluster(tmp_path, start + " /project/node", {"may_exit": True})
        code, said = hunt(option, "--faults=none", "--no-shrink", runs=1)
        assert code == 1 and f"Sanitizer reports nothing: {text}" in flat(said), said


def test_the_race_detector_of_go_reports(tmp_path):
    code, said = hunt(go(tmp_path, GO_COUNTS % "total++", "-race"), "--no-shrink", "--whole")
    assert code == 1 and "Go's race detector reports nothing" in flat(said), said
    assert "main.add()" in said


def test_a_program_without_a_sanitizer_may_print_the_same_words(tmp_path):
    words = "echo 'job.lua:3: runtime error: nil' >&2; echo 'WARNING: DATA RACE' >&2; sleep 999"
    assert hunt(cluster(tmp_path, words), "--faults=none", runs=1)[0] == 0


def test_a_panic_that_go_has_caught_is_no_report(tmp_path):
    line = "http: panic serving 10.1.0.1:4321: runtime error: index out of range"
    source = f'import "time"\nfunc main() {{ println("{line}"); time.Sleep(time.Hour) }}'
    code, said = hunt(go(tmp_path, source, "-race"), "--faults=none", runs=1)
    assert code == 0, said
