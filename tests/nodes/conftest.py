"""The command with nodes in other processes, as its users run it. `make test-nodes` runs these."""

import json
import os
import shlex
import shutil
import subprocess
import sys
import textwrap
import warnings
from collections import Counter
from pathlib import Path

import pytest

HERE = Path(__file__).parent
ROOT = HERE.parent.parent
# A cluster's python3 is the first on the PATH, and the clients need Debian's packages.
os.environ["PATH"] = f"{Path(sys.executable).parent}:{os.environ['PATH']}"


def count(usual, at_night):
    """The nightly build makes more runs, and adds the heavy servers."""
    return at_night if os.environ.get("STAMPEDE_NIGHT") else usual


def pytest_configure(config):
    config.addinivalue_line("markers", "nightly(keep=0): CI runs only the first `keep` cases")


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config, items):
    seen, kept, left = Counter(), [], []
    for item in items:
        # A file's tests share fixtures, and so a worker. The slowest file has no fixtures.
        if item.path.name != "test_real_systems.py":
            item.add_marker(pytest.mark.xdist_group(item.path.stem))
        seen[item.function] += 1
        mark = item.get_closest_marker("nightly") if os.environ.get("STAMPEDE_SKIP_SLOW") else None
        is_left = mark is not None and seen[item.function] > mark.kwargs.get("keep", 0)
        (left if is_left else kept).append(item)
    config.hook.pytest_deselected(items=left)
    items[:] = kept


def from_conda_forge(program, package):
    """The path of a program that Debian lacks. Skips the test if micromamba cannot install it."""
    prefix = ROOT / "build" / package.replace("=", "-")
    if not (prefix / "bin" / program).exists() and shutil.which("micromamba"):
        subprocess.run(["micromamba", "create", "-qy", "-p", prefix, "-c", "conda-forge", package])
    if not (prefix / "bin" / program).exists():
        pytest.skip(f"micromamba has not installed {package}")
    return prefix / "bin" / program


def stampede(*words, node=None, cwd=None, stdin="", env=None, program=None):
    """Returns the exit code, and all that the command printed."""
    program = program or os.environ["STAMPEDE"]
    command = [program, *map(str, words), *(["--node", node] if node else [])]
    done = subprocess.run(
        command,
        cwd=cwd,
        input=stdin,
        env={**os.environ, **(env or {})},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=7200,
    )
    # Each finding that a test shrinks also tests that its recorded scenario repeats its run.
    assert "does not repeat that run" not in done.stdout, done.stdout
    return done.returncode, done.stdout


def hunt(node, *options, runs=10, cwd=None):
    usual = ["--runs", runs, "--seed", 1, "--jobs", 1]
    if "--shrink-for" not in options and "--no-shrink" not in options:
        usual += ["--shrink-for", "100ms"]
    return stampede("hunt", *usual, *options, node=node, cwd=cwd)


def expect_finding(name, is_expected, *options, runs, seed=1, past=lambda violation: False):
    """Hunts for a violation that `is_expected` accepts, first in the run of known_runs.txt.

    The hunt continues after a violation that `past` accepts.
    """
    rows = [line.split() for line in (HERE.parent / "known_runs.txt").read_text().splitlines()]
    known = [int(row[2]) for row in rows if row[:2] == [name, str(seed)]]
    usual = ["hunt", "--seed", seed, "--jobs=1", "--no-shrink", "--format=json", *options]
    for first, end in [(run, run + 1) for run in count(known, []) if run < runs] + [(0, runs)]:
        while first < end:
            code, said = stampede(*usual, "--runs", f"{first}..{end}")
            if code != 1:
                break
            lines = [line for line in said.splitlines() if line.startswith('{"finding"')]
            finding = json.loads(lines[0])["finding"]
            if is_expected(finding["violation"]):
                if finding["run"] not in known:
                    line = f"{name} {seed} {finding['run']}"
                    warnings.warn(f"For tests/known_runs.txt: {line}", stacklevel=2)
                return finding["run"]
            first = finding["run"] + 1 if past(finding["violation"]) else end
    pytest.fail(said)


def violates(*invariants):
    return lambda violation: violation["invariant"] in invariants


def python(script, *words):
    """The command of a script in python/, or of one with an absolute path."""
    return shlex.join([sys.executable, str(HERE / "python" / script), *words])


def failures(folder, source, scenarios, *options):
    """Runs each scenario on the Python program `source`. Returns the failures, or None, by name.

    A scenario gives only what differs from two nodes that start and run for a second. One process
    runs them all, because starting Python takes longer than a run.
    """
    (folder / "node.py").write_text(source)
    (folder / "scenarios").mkdir()
    usual = {"version": 2, "protocol": "t", "cluster": {"replicas": 2}, "steps": [{"run": "1s"}]}
    for name, own in scenarios.items():
        (folder / f"scenarios/{name}.json").write_text(json.dumps(usual | {"expect": "pass"} | own))
    node = shlex.join([sys.executable, *options, "node.py"])
    said = stampede(
        "run", "scenarios", "--in-process", "--jobs", 1, "--format", "json", node=node, cwd=folder
    )[1]
    results = [json.loads(line) for line in said.splitlines() if line.startswith("{")]
    assert len(results) == len(scenarios), said
    return {Path(result["file"]).stem: result.get("failure") for result in results}


_RUNS_CASES = """
class Node(Base):
    def on_start(self):
        self.case = next(case for name, case in CASES.items() if self.env.is_planted(name))
        self.ticks = 0
        self.env.set_timer("tick", 0.1)

    def on_timer(self, timer):
        self.ticks += 1
        self.env.set_timer("tick", 0.1)
        self.case(self)

stampede.serve(Node, name="t", timers=["tick"], defects=dict.fromkeys(CASES, "a case"), **DECLARED)
"""


def program_of_cases(start, cases):
    """A program whose nodes run the code of one case at each tick. A defect names the case."""
    source = "import stampede\nBase, CASES, DECLARED = stampede.Node, {}, {}\n"
    source += textwrap.dedent(start)
    for name, code in cases.items():
        source += f"\ndef case(self):\n{textwrap.indent(textwrap.dedent(code), '    ')}"
        source += f"\nCASES[{name!r}] = case\n"
    return source + _RUNS_CASES


def failures_of_cases(folder, start, cases, *options):
    scenarios = {name: {"defect": name} for name in cases}
    return failures(folder, program_of_cases(start, cases), scenarios, *options)


def new_project(folder, language):
    code, said = stampede("new", "my-store", "--language", language, cwd=folder)
    assert code == 0, said
    return folder / "my-store"


@pytest.fixture(scope="session")
def python_project(tmp_path_factory):
    return new_project(tmp_path_factory.mktemp("python"), "python")


@pytest.fixture(scope="session")
def go_project(tmp_path_factory):
    return new_project(tmp_path_factory.mktemp("go"), "go")


@pytest.fixture(scope="session")
def go_nodes(tmp_path_factory):
    program = tmp_path_factory.mktemp("nodes") / "nodes"
    subprocess.run(["go", "build", "-o", program, "."], cwd=HERE / "go", check=True)
    return str(program)


@pytest.fixture(params=["python", "go"])
def either(request):
    """Gives the command of a script in python/, or of its twin in go/."""
    if request.param == "python":
        return lambda name, *words: python(f"{name}.py", *words)
    return lambda *words: shlex.join([request.getfixturevalue("go_nodes"), *words])
