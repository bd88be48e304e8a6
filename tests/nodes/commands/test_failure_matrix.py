"""A failure keeps its verdict in every form in which it is stored, and every command that reads it.

A cell is a language, a kind of failure, a form, a command with its output format, and a condition.
CI runs a sample, and the nightly build all cells. The programs under test are in beats/.
"""

import base64
import functools
import gzip
import itertools
import json
import os
import random
import re
import shutil
import sys
from pathlib import Path
from typing import NamedTuple

import pytest

from conftest import HERE, count, stampede

BUILD = Path(os.environ["STAMPEDE"]).parent.parent
CPP_PROGRAM = os.environ.get("STAMPEDE_BEATS", BUILD / "tests/nodes/commands/beats/beats")


class Kind(NamedTuple):
    bug: str
    name: str  # a regular expression
    limits: str = ""
    steps: tuple = ()  # of a hand-written scenario, after it has dropped a beat


def failed_step(*steps):
    return Kind("skew", r"scenario|step \d+ failed", steps=steps)


WAIT = {"run": "25ms"}
KINDS = {
    "safety": Kind("safety", "election-safety"),
    "liveness": Kind("liveness", "convergence"),
    "guarantee": Kind("guarantee", "durable-term"),
    "assertion": Kind("assertion", "no-beat-is-lost"),
    "death": Kind("death", "crash|exit"),
    "hang": Kind("hang", "hang", "--step-timeout=100ms"),
    "memory": Kind("memory", "memory", "--memory=64MiB"),
    "answers": failed_step(WAIT, {"invoke": {"type": "generate"}, "to": "r0", "answers": 1000}),
    "never": failed_step({"never": "r0 last == 1"}, WAIT),
    "check": failed_step(WAIT, {"check": "r0 last == 0"}),
    "until": failed_step(WAIT, {"until": "r0 last == 0", "within": "20ms"}),
}

# Where each form is, in the project's directory. A seed is only a number.
FORMS = {
    "seed": None,
    "trace": "run.trace.jsonl",
    "story": "story.json",
    "test": "scenarios/test.json",
    "corpus": "corpus",
    "directory": "found",
}

EDITS = ["timer", "undeclared"]  # they do not fix the bug: see beats/main.cc
# "elsewhere" is another working directory. The last two fix the bug, and put another in its place:
# the violation of an undeclared guarantee, or that of another invariant.
CONDITIONS = ["unchanged", "elsewhere", *EDITS, "fixed", "undecided", "another"]

RUNS = "--replicas=2 --clients=1 --events=30 --latency=1ms --strategy=swarm"
RUNS += " --faults=drop --fault-rate=drop=0.2"
HUNT = "--seed=1 --jobs=1 --repeat-every=0"
FIRST_HUNT = f"hunt {HUNT} {RUNS} --runs=20 --shrink-runs=1"
# Without faults it finds nothing by itself, so a failure comes from what the hunt was given.
QUIET_HUNT = f"{HUNT} --faults=none --events=30 --runs=1 --no-shrink"


class Reader(NamedTuple):
    """A command line, in which {} stands for the form."""

    line: str
    forms: str
    formats: str = ""
    code: int = 1  # the exit code for a failure
    then: str = ""  # a command that must find the failure in what this one wrote
    is_history: bool = False  # it describes the past, whatever the code does now

    @property
    def command(self):
        return self.line.split()[0]

    @property
    def judges(self):
        """Whether its exit code 0 says that the code is right, or it may delete a finding."""
        return (self.code == 1 or self.command == "corpus") and not self.is_history


RUN_FORMS = "seed trace story test"
REPORT_FORMATS = "html svg mermaid perfetto shiviz"
READERS = {
    "replay": Reader("replay {}", RUN_FORMS),
    "replay-tolerant": Reader("replay {} --tolerant", "trace"),
    "replay-shrunk": Reader("replay {} --shrunk --shrink-runs=1", "seed"),
    "report": Reader("report {} --out=-", RUN_FORMS, REPORT_FORMATS, code=0),
    "debug": Reader("debug {}", RUN_FORMS, code=0),
    "shrink": Reader("shrink {} --for=1ms --out=new.json", RUN_FORMS, then="replay new.json"),
    "save": Reader("save {} --for=1ms --out=new", RUN_FORMS, code=0, then="run new --search=none"),
    "hunt": Reader(f"hunt {{}} {QUIET_HUNT}", "trace story test", "human json junit"),
    "run": Reader("run {} --search=none", "test", "human json junit"),
    "run-search": Reader("run {}", "test", "human"),
    # A story expects its violation, so `run` exits with 0 for as long as it fails.
    "run-story": Reader("run {} --search=none", "story", "human json junit", code=0),
    "corpus-list": Reader("corpus list {}", "corpus", "human json"),
    "corpus-prune": Reader("corpus prune {}", "corpus", "human json", 0, "corpus list {}"),
    "corpus-minimize": Reader(
        "corpus minimize {} --shrink-runs=1", "corpus", "human json", 0, "corpus list {}"
    ),
    "hunt-corpus": Reader(
        f"hunt --corpus={{}} {QUIET_HUNT} --replicas=2", "corpus", "human json junit"
    ),
    "rerun": Reader("rerun {} --no-shrink", "directory", "human json"),
    "diff": Reader("diff {0} {0}", "trace", code=0, is_history=True),
    "status": Reader("status {}", "directory", "human json", code=0, is_history=True),
    "merge": Reader("merge {} --out=new", "directory", "human json junit", is_history=True),
    "report-hunt": Reader("report {} --out=-", "directory", "html", code=0, is_history=True),
    "hunt-resume": Reader(
        f"{FIRST_HUNT} --out={{}} --resume", "directory", "human json junit", is_history=True
    ),
}
CODES_AFTER_THE_FIX = {"run": [0], "run-search": [0], "run-story": [1, 4]}
DIFFERS = "differs from its trace"
READS_NO_FAILURE = "test explore compare check bench new list completion man"


class Cell(NamedTuple):
    language: str
    kind: str
    form: str
    reader: str
    format: str
    condition: str

    def __str__(self):
        return "-".join(filter(None, self))


def makes_sense(cell):
    # A hand-written scenario is its own test, and `run` records its trace. No hunt finds it.
    if KINDS[cell.kind].steps and cell.form not in ("test", "trace"):
        return False
    # After an edit, a seed is another run.
    if cell.form == "seed" and cell.condition in EDITS:
        return False
    if cell.condition in ("undecided", "another"):
        return cell.kind in ("safety", "liveness", "death") and READERS[cell.reader].judges
    # No other failure depends on the guarantee.
    return cell.condition != "undeclared" or cell.kind == "guarantee"


def all_combinations(language):
    uses = [
        (form, name, format)
        for name, reader in READERS.items()
        for form in reader.forms.split()
        for format in reader.formats.split() or [""]
    ]
    product = itertools.product(KINDS, uses, CONDITIONS)
    cells = (Cell(language, kind, *use, condition) for kind, use, condition in product)
    return list(filter(makes_sense, cells))


def cover(cells, *groups, first=()):
    """A fixed subset of the cells that has every combination of values in each group of columns."""
    chosen, covered = set(), set()
    for cell in [*first, *random.Random(1).sample(cells, len(cells))]:
        values = {(group, *(getattr(cell, name) for name in group.split())) for group in groups}
        if not values <= covered:
            chosen.add(cell)
            covered |= values
    return [cell for cell in cells if cell in chosen]


def python_cells():
    """Starting Python takes ten times as long as a cell in C++, so it gets fewer combinations."""
    cells = all_combinations("python")
    unchanged = [cell for cell in cells if cell.condition == "unchanged"]
    groups = ["kind form reader", "kind form condition", "form reader condition", "reader format"]
    return cover(cells, *groups, first=unchanged)


CELLS = all_combinations("c++") + python_cells()
SAMPLE = cover(
    CELLS,
    *["language kind", "language form", "language condition", "kind form", "kind condition"],
    *["reader form", "reader format", "reader condition"],
)


class Project:
    """A directory with a buggy program, and all forms of its failure."""

    def __init__(self, root, language, kind, cache):
        self.root, self.language, self.kind, self.cache = root, language, kind, cache
        self.home = root / "project"
        self.home.mkdir()
        shutil.copy(HERE / "commands/beats/node.py", self.home)
        self.error = None
        try:
            self.write_scenario() if kind.steps else self.hunt()
        except AssertionError as error:
            self.error = error
        shutil.copytree(self.home, root / "original")

    def hunt(self):
        line = f"{FIRST_HUNT} {self.kind.limits} --out=found --corpus=corpus"
        code, said = self.call(line)
        assert code == 1 and names(self.kind, said), said
        finding = (self.home / "found/findings.jsonl").read_text().splitlines()[0]
        self.seed = json.loads(finding)["run_seed"]
        (group,) = self.home.glob("found/groups/*")
        shutil.copy(group / "story.json", self.home / FORMS["story"])
        shutil.copy(group / "story.trace.jsonl", self.home / FORMS["trace"])
        code, said = self.call(f"save story.json {self.kind.limits} --name=test")
        assert code == 0, said

    def write_scenario(self):
        steps = [{"drop": "Beat r1->r0"}, *self.kind.steps]
        scenario = {"version": 3, "protocol": "beats", "cluster": {"replicas": 2}, "steps": steps}
        (self.home / "scenarios").mkdir()
        (self.home / FORMS["test"]).write_text(json.dumps(scenario | {"expect": "pass"}))
        code, said = self.call(f"run {FORMS['test']} --trace={FORMS['trace']}")
        assert code == 1, said

    def reset(self):
        """Undoes what an earlier cell wrote."""
        assert not self.error, f"The failure could not be stored: {self.error}"
        for directory in self.home, self.root / "elsewhere":
            shutil.rmtree(directory, ignore_errors=True)
        shutil.copytree(self.root / "original", self.home)
        (self.root / "elsewhere").mkdir()

    def call(self, line, form=None, condition="unchanged", more_env=None):
        cwd, prefix = self.home, ""
        if condition == "elsewhere":
            cwd, prefix = self.root / "elsewhere", "../project/"
        if form == "seed":  # the other forms must remember the limits
            line = line.format(f"{self.seed} {RUNS} {self.kind.limits}")
        elif form:
            assert (self.home / FORMS[form]).exists(), f"There is no {FORMS[form]}"
            line = line.format(prefix + FORMS[form])
        bugs = {"fixed": "none", "undecided": "guarantee", "another": "assertion"}
        edit = "undeclared" if condition == "undecided" else condition
        env = {
            **(more_env or {}),
            "BEATS_BUG": bugs.get(condition, self.kind.bug),
            "BEATS_EDIT": edit if edit in EDITS else "none",
            # Compiling the Python package would take longer than the rest of a cell.
            "PYTHONDONTWRITEBYTECODE": "",
            "PYTHONPYCACHEPREFIX": str(self.cache),
        }
        program = {"node": f"{sys.executable} {prefix}node.py"}
        if self.language == "c++":
            program = {"program": CPP_PROGRAM}
        words = line.split()
        if "BEATS_STOP" in env:  # its signal must not reach pytest
            words = ["--wait", "env", "--default-signal", CPP_PROGRAM, *words]
            program = {"program": "setsid"}
        code, said = stampede(*words, cwd=cwd, env=env, stdin="run\n", **program)
        said = unpack_page(said)
        print(f"$ {line}\n{said[:5000]}\nexit code {code}")
        return code, said


def unpack_page(said):
    """Replaces an HTML page with its data, and keeps the messages around it."""

    def data(page):
        return gzip.decompress(base64.b64decode(re.search(r"H4sI[\w+/=]+", page[0])[0])).decode()

    return re.sub(r"(?is)<!doctype html>.*</html>", data, said)


def names(kind, said):
    """Whether the output gives this failure as a verdict, and not just as one word among others."""
    name = rf"(?<![\w-])({kind.name})(?![\w-])"
    leads = [
        "VIOLATION",
        r'"(invariant|failure|expected_violation)":"',  # JSON and HTML
        "<testcase|<failure",  # JUnit
        'class="badtext"',  # SVG
        r"ends with",  # diff
        r"^ok |expected no violation|line \d+,",  # run
        r"\b[0-9a-f]{12} ",  # the id of a corpus entry
    ]
    return any(re.search(rf"({lead}).{{0,100}}?{name}", said, re.M) for lead in leads)


@pytest.fixture(scope="module")
def projects(tmp_path_factory):
    cache = tmp_path_factory.mktemp("pycache")

    @functools.cache
    def project(language, kind):
        return Project(tmp_path_factory.mktemp("beats"), language, KINDS[kind], cache)

    return project


def read(project, cell):
    """Returns the command's exit code, its output, and the verdict that a user would take away."""
    reader = READERS[cell.reader]
    line = reader.line + f" --format={cell.format}" * bool(cell.format)
    code, said = last_code, last_said = project.call(line, cell.form, cell.condition)
    failure_codes = [reader.code]
    if reader.then and code == reader.code:
        last_code, last_said = project.call(reader.then, cell.form, cell.condition)
        failure_codes = [1]
    elif reader.command == "report" and DIFFERS in said:
        failure_codes = range(5)
    elif project.kind.steps and reader.command in ("hunt", "shrink", "save"):
        failure_codes.append(2)  # they may refuse a scenario that fails, if they say why
    if last_code in failure_codes and names(project.kind, last_said):
        return code, said, "fails"
    # A trace may lack the steps of its scenario, and then a different run cannot be judged.
    gives_up = DIFFERS in said and (project.kind.steps or cell.reader == "replay")
    warns = gives_up or re.search(r"(?i)\b(stale|outdated|undecided)\b", last_said)
    # The debugger exits with 0 whatever the verdict is.
    if last_code == 4 or (warns and (last_code > 1 or cell.reader == "debug")):
        return code, said, "undecided"
    return code, said, f"exits with {last_code}, and does not report the failure"


@pytest.mark.parametrize("cell", count(SAMPLE, CELLS), ids=str)
def test_a_failure_keeps_its_verdict(projects, cell):
    project, reader = projects(cell.language, cell.kind), READERS[cell.reader]
    project.reset()
    code, said, verdict = read(project, cell)
    if reader.is_history or cell.condition in ("unchanged", "elsewhere"):
        assert verdict == "fails"
    elif cell.condition == "fixed":
        assert verdict != "fails"
        assert code in CODES_AFTER_THE_FIX.get(cell.reader, [0, 2, 3, 4])
    elif cell.condition in ("undecided", "another"):
        assert code != 0 or reader.then.startswith("corpus")
    elif (cell.form, cell.condition) == ("trace", "timer"):
        assert DIFFERS in said
        if cell.reader == "replay":
            assert code == 3
        else:  # it continues tolerantly, and that run still has the bug
            assert verdict == "fails" or (verdict == "undecided" and project.kind.steps)
            assert code != 0 or cell.reader != "report"
    else:
        assert verdict in ("fails", "undecided")
    if cell.form == "corpus" and cell.condition != "fixed":
        assert has_open_entry(project)


def has_open_entry(project):
    entries = [json.loads(file.read_text()) for file in project.home.glob("corpus/*/*/entry.json")]
    return entries and not any(entry.get("fixed") for entry in entries)


JUDGES = [
    (name, form)
    for name, reader in READERS.items()
    if reader.judges
    for form in reader.forms.split()
]


@pytest.mark.parametrize(("name", "form"), JUDGES)
@pytest.mark.parametrize("condition", ["unchanged", "fixed"])
def test_interrupted_work_never_passes(projects, tmp_path, name, form, condition):
    project, reader = projects("c++", "safety"), READERS[name]

    def call(stop):
        """Returns the exit code and the number of runs, if Ctrl-C comes as run `stop` begins."""
        project.reset()
        runs = tmp_path / f"runs-{stop}"
        runs.touch()
        env = {"BEATS_RUNS": str(runs), "BEATS_STOP": str(stop)}
        return project.call(reader.line, form, condition, env)[0], runs.stat().st_size

    _, all_runs = call(0)
    assert all_runs > 0
    stages = {1, 2, 3, all_runs // 2, all_runs - 1} if count(True, False) else range(1, 30)
    for stop in sorted(stop for stop in stages if 0 < stop <= all_runs):
        code, runs = call(stop)
        is_complete = runs >= all_runs and (condition == "fixed" or reader.code == 0)
        assert code != 0 or is_complete or name == "corpus-minimize"
        if form == "corpus" and not (is_complete and condition == "fixed"):
            assert has_open_entry(project) or name == "hunt-corpus" and condition == "fixed"


@pytest.mark.parametrize(
    "line",
    ["run empty", "check empty", "corpus list empty", "corpus prune empty", "rerun clean"]
    + ["merge empty --out=new", "hunt --runs=0", "hunt --runs=0 --corpus=empty"],
)
def test_work_with_nothing_to_check_never_passes(projects, line):
    project = projects("c++", "safety")
    project.reset()
    (project.home / "empty").mkdir()
    assert project.call(f"hunt {QUIET_HUNT} --out=clean", condition="fixed")[0] == 0
    assert project.call(line, condition="fixed")[0] in (2, 4)


def choices(command, option):
    """The values that `COMMAND --help-all` lists for an option or argument."""
    said = stampede(command, "--help-all")[1]
    entry = re.search(rf"^  {option}\b.*(\n {{3,}}[^ -].*)*", said, re.M)
    if not entry:
        return set()
    return set(re.search(r"One of ([^.]*)", " ".join(entry[0].split()))[1].split(", "))


def test_the_matrix_has_every_command_and_format():
    commands = set(re.findall(r"^  ([a-z][\w-]*)  ", stampede("--help-all")[1], re.M))
    formats = {reader.command: set() for reader in READERS.values()}
    for reader in READERS.values():
        formats[reader.command].update(reader.formats.split())
    assert commands == {*formats, *READS_NO_FAILURE.split()}
    assert formats == {command: choices(command, "--format") for command in formats}
    actions = {reader.line.split()[1] for reader in READERS.values() if reader.command == "corpus"}
    assert actions == choices("corpus", "ACTION")


def test_the_sample_has_every_value_of_every_column():
    formats = {""} | {format for reader in READERS.values() for format in reader.formats.split()}
    columns = [{"c++", "python"}, KINDS, FORMS, READERS, formats, CONDITIONS]
    assert list(map(set, zip(*SAMPLE, strict=True))) == list(map(set, columns))
