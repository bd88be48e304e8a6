"""`stampede test`, which takes Maelstrom's command line, and the figures that it reports."""

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import sysconfig

import pytest

from conftest import HERE, stampede

NODE = HERE / "maelstrom/challenges.py"
FAST = "--concurrency 2n --time-limit 20 --rate 1000"
TOTAL = "--availability total"
# As https://fly.io/dist-sys gives them, the dash of the last one too.
CHALLENGES = {
    "1": "echo --node-count 1 --time-limit 10",
    "2": f"unique-ids --time-limit 30 --rate 1000 --node-count 3 {TOTAL} --nemesis partition",
    "3a": "broadcast --node-count 1 --time-limit 20 --rate 10",
    "3b": "broadcast --node-count 5 --time-limit 20 --rate 10",
    "3c": "broadcast --node-count 5 --time-limit 20 --rate 10 --nemesis partition",
    "3d-3e": "broadcast --node-count 25 --time-limit 20 --rate 100 --latency 100",
    "4": "g-counter --node-count 3 --rate 100 --time-limit 20 --nemesis partition",
    "5a": f"kafka --node-count 1 {FAST}",
    "5b-5c": f"kafka --node-count 2 {FAST}",
    "6a": f"txn-rw-register --node-count 1 {FAST} --consistency-models read-uncommitted {TOTAL}",
    "6b": f"txn-rw-register --node-count 2 {FAST} --consistency-models read-uncommitted",
    "6b-partition": f"txn-rw-register --node-count 2 {FAST} --consistency-models read-uncommitted "
    f"{TOTAL} --nemesis partition",
    "6c": f"txn-rw-register --node-count 2 {FAST} --consistency-models read-committed {TOTAL} "
    "\N{EN DASH}-nemesis partition",
}


def run_test(line, *more, variant="", runs=1):
    workload, *options = line.split()
    words = "-w", workload, "--bin", NODE, workload, *variant.split(), *options
    return stampede("test", *words, "--runs", runs, "--seed", 1, "--jobs", 1, *more)


def summary(line, *more, **how):
    code, said = run_test(line, "--format", "json", *more, **how)
    assert code == 0, said
    return json.loads(said.splitlines()[-1])["hunt"]


@pytest.mark.parametrize("name", CHALLENGES)
@pytest.mark.nightly(keep=4)
def test_the_command_of_a_challenge_has_its_load(name):
    line = CHALLENGES[name]
    hunt = summary(line)
    rate = re.search(r"--rate (\d+)", line)
    wanted = int(re.search(r"--time-limit (\d+)", line)[1]) * int(rate[1] if rate else 5)
    assert abs(hunt["performance"]["operations"] - wanted) < 3 * wanted**0.5
    assert (hunt["faults"]["partition"]["runs"] == 1) == ("nemesis" in line)


@pytest.mark.parametrize(
    ("nodes", "same"),
    [("--nodes n1", 1), ("--nodes=a,b,c", 3), ("--nodes n1 --node-count 2", 2)],
)
def test_a_list_of_nodes_gives_their_number(nodes, same):
    def load(options):
        return summary(f"broadcast --time-limit 2 {options}")["performance"]

    assert load(nodes) == load(f"--node-count {same}")


def test_the_time_limit_also_ends_the_hunt_and_later_runs_vary():
    code, said = stampede("test", "-w", "echo", "--bin", NODE, "--time-limit", 3, "--", "echo")
    assert code == 0 and "The run with your load" in said, said
    hunt = summary("echo --time-limit 3 --node-count 2", runs=6)
    assert hunt["runs"] == 6 and hunt["faults"]["delay"]["runs"] > 0
    assert hunt["performance"] == summary("echo --time-limit 3 --node-count 2")["performance"]


def test_the_first_run_is_finished_however_long_it_takes():
    """The hunt waits only 10 s for another run."""
    options = "-w", "echo", "--node-count", 1, "--time-limit", 10, "--rate", 15_000, "--jobs", 1
    code, said = stampede("test", "--bin", NODE, "echo", *options, "--for", "100ms")
    assert code == 0 and "The run with your load" in said, said


@pytest.mark.nightly
def test_a_bug_that_needs_the_load_is_found_and_replays():
    code, said = run_test(CHALLENGES["2"], "--no-shrink", variant="wraps")
    assert code == 1 and "VIOLATION unique-ids" in said, said
    code, said = stampede(*shlex.split(re.search(r"Replay it: +(.*)", said)[1])[1:])
    assert code == 1 and "unique-ids" in said, said


# --- Figures


def test_the_figures_of_a_line_are_those_counted_by_hand(tmp_path):
    """Each value crosses each of the 3 links once. It needs 2 or 3 hops to reach both ends."""
    line = "broadcast --node-count 4 --topology line --latency 100 --rate 400 --time-limit 2"
    history = tmp_path / "history.jsonl"
    measured = summary(line, "--history", history, variant="floods")["performance"]
    events = [json.loads(line) for line in history.read_text().splitlines()]
    asked = [event["f"] for event in events if event.get("type") == "invoke"]
    broadcasts = sum(name != "read" for name in asked[: measured["operations"]])
    assert measured["messages_between_nodes"] == 3 * broadcasts
    assert measured["messages_per_operation"] == 3 * broadcasts / measured["requests"]
    assert 0 < measured["requests"] - measured["operations"] < 20  # final reads
    assert measured["latency_microseconds"]["maximum"] == 200
    stable = measured["stable_latency_microseconds"]
    assert stable["count"] == broadcasts
    # A read of the far end comes every 20 ms, and the last that lacks the value counts.
    assert 295_000 < stable["maximum"] < 300_000 and 180_000 < stable["median"] < 290_000


@pytest.mark.parametrize(
    ("spread", "least", "most"),
    [("constant", 100, 100.3), ("uniform", 170, 200.3), ("exponential", 300, 1500)],
)
def test_latency_is_that_between_nodes(spread, least, most):
    """n1 forwards each request to n0, which takes two messages."""
    line = f"kafka --node-count 2 --latency 50 --latency-dist {spread} --time-limit 100"
    slowest = summary(line)["performance"]["latency_microseconds"]["maximum"]
    assert least < slowest / 1000 < most


def test_any_workload_has_figures_behind_coverage(python_project):
    hunt = "hunt", "--node", f"{sys.executable} node.py", "--runs", 3, "--seed", 1
    assert "per operation" not in stampede(*hunt, cwd=python_project)[1]
    said = stampede(*hunt, "--coverage", cwd=python_project)[1]
    figures = r"between nodes +[1-9][\d.]* per operation.*\n.*response latency +median"
    assert re.search(figures, said), said


# --- Verdicts


@pytest.mark.parametrize(
    ("variant", "code"), [("", 0), ("polls", 0), ("only-reads", 1), ("writes-the-same", 1)]
)
@pytest.mark.parametrize("command", ["test --time-limit 5", "hunt"])
@pytest.mark.nightly(keep=2)
def test_a_counter_must_write_before_it_reads_or_keep_reading(command, variant, code):
    node = "--bin", f"{NODE} g-counter {variant}", "-w", "g-counter", "--node-count", 3
    ended, said = stampede(*command.split(), *node, "--runs", 4, "--seed", 1, "--no-shrink")
    assert ended == code and ("VIOLATION convergence" in said) == (code == 1), said


@pytest.mark.nightly
def test_a_node_that_retries_for_ever_is_found_in_the_first_run():
    code, said = run_test(CHALLENGES["4"], "--no-shrink", variant="retries-for-ever")
    assert code == 1 and "VIOLATION progress" in said, said


def test_a_load_that_ends_early_is_no_plain_pass():
    code, said = run_test("echo --node-count 1 --time-limit 10 --rate 50", variant="chatters")
    assert code == 0 and "Nothing found, but the load ended early" in said, said


@pytest.mark.parametrize(("variant", "code"), [("every-4s", 0), ("every-17s", 1)])
def test_the_nodes_have_ten_seconds_after_the_load(variant, code):
    ended, said = run_test(
        "broadcast --node-count 2 --time-limit 5", "--no-shrink", variant=variant
    )
    assert ended == code and ("had 10s to converge" in said) == (code == 1), said


@pytest.mark.parametrize(("options", "code"), [("", 0), ("--availability 0.9", 5)])
def test_a_hunt_without_the_load_says_so(options, code):
    ended, said = run_test(f"echo --node-count 1 --strategy swarm {options}", runs=2)
    assert ended == code and "No run had the load that you asked for" in said, said


def test_a_node_that_never_flushes_is_told_so():
    code, said = stampede("test", "--bin", "sleep 1000", "--time-limit", 2, "--no-shrink")
    assert code == 1 and "has not sent init_ok" in said and "flush" in said, said


@pytest.mark.parametrize(("share", "code"), [("0.85", 0), ("0.95", 1), ("total", 1)])
def test_availability_is_a_share_of_the_requests(share, code):
    line = f"echo --node-count 1 --time-limit 10 --rate 20 --availability {share}"
    ended, said = run_test(line, "--no-shrink", variant="drops-a-tenth")
    assert ended == code and ("VIOLATION availability" in said) == (code == 1), said


@pytest.mark.parametrize(
    ("line", "variant", "violation"),
    [
        ("echo --node-count 1 --time-limit 10", "drops-a-tenth", "availability"),
        (
            "unique-ids --node-count 3 --time-limit 3 --rate 100 --availability 0.6",
            "one-refuses",
            None,
        ),
        (
            "unique-ids --node-count 3 --time-limit 3 --rate 100 --availability 0.75",
            "one-refuses",
            "availability",
        ),
        ("g-counter --node-count 1 --time-limit 10", "adds-one-for-zero", "eventual-consistency"),
        ("kafka --node-count 1 --time-limit 2 --rate 100", "begins-at-1000", None),
        ("kafka --node-count 1 --time-limit 2 --rate 100", "lists-the-end", "eventual-consistency"),
    ],
)
def test_the_first_run_has_the_verdict_of_maelstrom(line, variant, violation):
    code, said = run_test(line, "--no-shrink", variant=variant)
    assert (code == 1 and f"VIOLATION {violation}" in said) if violation else code == 0, said


def test_a_hunt_follows_a_load_that_takes_longer_than_its_time():
    options = "-w", "echo", "--node-count", 1, "--time-limit", 10, "--rate", 3_000, "--jobs", 1
    code, said = stampede("test", "--bin", NODE, "echo", *options, "--for", "1s", "--format=json")
    assert code == 0 and json.loads(said.splitlines()[-1])["hunt"]["runs"] > 1, said


# --- Options


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ("test -w echo", "--bin is required"),
        ("test --bin cat --time-limit 20s", "--time-limit: seconds, without a unit"),
        ("test --bin cat --rate -1", "--rate: requests per second from"),
        ("test --bin cat --rate 100000", "at most a million requests"),
        ("test --bin cat --availability 2", "--availability: total, or a share"),
        ("test --bin cat --latency-dist normal", "there is no 'normal'"),
        ("test --bin cat --concurrency xn", "--clients"),
        ("test --bin cat --no-ssh", "--no-ssh"),
        ("hunt -w broadcast", "--workload: this option needs --maelstrom"),
    ],
)
def test_a_wrong_option_is_refused(options, expected):
    code, said = stampede(*options.split())
    assert code == 2 and expected in said, said


def test_at_rate_0_no_run_has_requests():
    # As in Maelstrom's guide, this node cannot serve the workload yet.
    options = "--node-count=2", "--concurrency=2n", "--rate=0", "--runs=1"
    code, said = stampede("test", "-w", "lin-kv", "--bin", NODE, "echo", "--jobs=1", *options)
    assert code == 0 and "linearizability had nothing to check" in said, said


def test_words_after_two_dashes_stay_as_typed(tmp_path):
    words = ["data", "two words", "", 'a"b\\', "\N{EN DASH}-x"]
    (tmp_path / "data").write_text("")
    (tmp_path / "node").write_text("#!/bin/sh\nprintf '<%s>' \"$@\" >&2\necho >&2\nexit 1\n")
    (tmp_path / "node").chmod(0o755)
    said = stampede("test", "-w", "echo", "--bin", "./node", "data", "--", *words, cwd=tmp_path)[1]
    assert "</project/data>" + "".join(f"<{word}>" for word in words) in said, said
    (tmp_path / "node").rename(tmp_path / "my node")
    assert "<a>" in stampede("test", "-w", "echo", "--bin", "./my node", "--", "a", cwd=tmp_path)[1]


def test_an_option_without_a_meaning_says_so():
    code, said = run_test("echo --log-stderr --time-limit 1 --key-count 3 --node-count 1")
    assert code == 0, said
    assert "--log-stderr has no effect" in said and "--key-count has no effect" in said, said


def test_a_folder_records_a_command_that_makes_the_same_hunt(tmp_path):
    line = "echo --node-count 2 --concurrency 2n --time-limit 2 --rate 50"
    hunt = summary(line, "--out", tmp_path / "found")
    recorded = json.loads((tmp_path / "found/hunt.json").read_text())["command"]
    assert recorded.count("challenges.py echo") == 1 and "echo echo" not in recorded
    code, said = stampede(*shlex.split(recorded.replace("/found", "/again"))[1:])
    assert code == 0 and json.loads(said.splitlines()[-1])["hunt"]["events"] == hunt["events"]


def test_the_help_lists_the_options():
    for asked in ("test", "--help"), ("hunt", "--help-all"):
        said = stampede(*asked)[1]
        assert "-w, --workload" in said and "--node-count" in said, said


# --- Interpreters


def python_of_user(folder, how):
    """Makes a Python that has the package `own`. Returns the PATH on which it is python3."""
    venv = folder / "venv"
    copies = ["--copies"] if how == "copies" else []
    subprocess.run([sys.executable, "-m", "venv", "--without-pip", *copies, venv], check=True)
    (next(venv.glob("lib/*/site-packages")) / "own.py").write_text("")
    if how != "shim":
        return f"{venv}/bin:{os.environ['PATH']}"
    (folder / "shims").mkdir()
    (folder / "shims/python3").write_text(f'#!/bin/sh\nexec {venv}/bin/python3 "$@"\n')
    (folder / "shims/python3").chmod(0o755)
    return f"{folder}/shims:{os.environ['PATH']}"


def project_that_imports(folder, package):
    (folder / "project").mkdir()
    (folder / "project/node.py").write_text(
        NODE.read_text().replace("import json\n", f"import json\nimport {package}\n")
    )
    (folder / "project/run.sh").write_text('#!/bin/sh\nexec python3 /project/node.py "$@"\n')
    return folder / "project"


def echo(project, command, path=os.environ["PATH"]):
    words = "test", "-w", "echo", "--node-count", 1, "--time-limit", 1, "--runs", 1
    return stampede(*words, "--bin", command, "echo", cwd=project, env={"PATH": path})


@pytest.mark.parametrize(
    ("how", "command"),
    [("links", "python3 node.py"), ("links", "./node.py"), ("links", "./run.sh"),
     ("copies", "env python3 node.py"), ("shim", "./node.py")],
)  # fmt: skip
def test_python3_is_that_of_the_user(tmp_path, how, command):
    code, said = echo(project_that_imports(tmp_path, "own"), command, python_of_user(tmp_path, how))
    assert code == 0, said


def test_an_installation_outside_of_usr_needs_no_paths(tmp_path):
    library = sysconfig.get_path("stdlib")
    top = tmp_path / "python"
    shutil.copytree(library, top / "lib" / os.path.basename(library), symlinks=True)
    (top / "lib" / os.path.basename(library) / "own.py").write_text("")
    (top / "bin").mkdir()
    shutil.copy(sys.executable, top / "bin/python3")
    project = project_that_imports(tmp_path, "own")
    role = {"name": "n", "command": "python3 /project/serve.py"}
    cluster = {"name": "t", "timeout": "1s", "roles": [role]}
    (project / "serve.py").write_text("import own, time\ntime.sleep(1e6)\n")
    (project / "cluster.json").write_text(json.dumps(cluster))
    path = f"{top}/bin:{os.environ['PATH']}"
    code, said = stampede(
        "hunt", "--cluster", project / "cluster.json", "--runs", 1, env={"PATH": path}
    )
    assert "VIOLATION" not in said and "1 run, " in said, said
    assert echo(project, "./node.py", path)[0] == 0


def test_a_script_keeps_the_packages_of_debian(tmp_path):
    project = project_that_imports(tmp_path, "pluggy")  # which pytest needs
    code, said = echo(project, "python3 node.py", python_of_user(tmp_path, "links"))
    assert code == 0, said


def test_a_node_that_cannot_start_is_refused_with_the_cause(tmp_path):
    code, said = echo(project_that_imports(tmp_path, "own"), "python3 node.py")
    assert code == 2 and "No module named 'own'" in said and "/usr/bin/python3" in said, said
