"""Measures --baseline and `compare`.

    baseline.py BUILD_FOLDER colors [--seed N]... [--only SUBJECT]... [--subjects FILE]
    baseline.py BUILD_FOLDER cost [--seed N]... [--only SUBJECT]... [--subjects FILE]
    baseline.py BUILD_FOLDER defects [--runs N]

`colors` hunts builds that have an old bug and a harmless edit, with and without a new bug, against
a baseline that has only the old bug. `cost` compares the CPU time of such hunts, and of `compare`,
with that of a plain hunt. Both need the targets election, election_renumbered and failover.
FILE has further subjects, as a JSON object with the fields of Subject for each name.
`defects` compares each hard defect of Raft and VSR with the correct code.
"""

import argparse
import collections
import dataclasses
import functools
import json
import os
import shlex
import statistics
import subprocess
import sys
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent


@dataclasses.dataclass(frozen=True)
class Subject:
    command: str  # for the shell, with BUG and EDIT in its environment
    options: str
    edits: str  # the last changes the timing
    pairs: str  # "old new, old new". The first old bug is frequent


def built_in(build: Path) -> dict[str, Subject]:
    bench = shlex.quote(str(build / "bench"))
    node = shlex.join(
        [sys.executable, "-B", str(HERE.parent.parent / "tests/nodes/python/jobs.py")]
    )
    return {
        "election": Subject(
            f'{bench}/election"$([ "$EDIT" != type ] || echo _renumbered)"',
            "--runs=1000",
            "type round-trip longer",
            "heartbeat-clears-vote old-vote, forgets-vote old-vote, no-sync old-heartbeat,"
            " old-heartbeat no-sync, heartbeat-clears-vote second-restart, old-vote second-restart,"
            " forgets-vote heartbeat-clears-vote, old-vote forgets-vote, old-vote no-sync,"
            " old-heartbeat forgets-vote, no-sync old-vote, forgets-vote old-heartbeat",
        ),
        "failover": Subject(
            f"{bench}/failover",
            "--runs=1000",
            "heartbeat jitter longer",
            "stale-leader forgets-vote, stale-leader old-vote, stale-leader stops-asking,"
            " stops-asking forgets-vote, stops-asking old-vote, stops-asking stale-leader",
        ),
        "jobs": Subject(
            shlex.join([str(build / "cli/stampede"), "--node", node]),
            "--runs=30 --events=150",
            "type ping slower",
            "late hoards, twice hoards, hoards late, hoards twice, skips hoards, hoards skips,"
            " twice late, late twice, skips twice, twice skips",
        ),
    }


@dataclasses.dataclass(frozen=True)
class Trial:
    subject: Subject
    seed: int

    def command(self, bugs: str, edit: str) -> str:
        return f"export BUG={bugs} EDIT={edit}; {self.subject.command}"

    def call(self, bugs: str, edit: str, old: str | None, *words: str) -> tuple[Any, float]:
        """Returns the summary of a command, and its CPU seconds."""
        words += (f"--seed={self.seed}", "--jobs=1", "--format=json", *self.subject.options.split())
        if old is not None:
            words += ("--baseline", self.command(old, ""))
        line = f"{self.command(bugs, edit)} {shlex.join(words)}"
        before = cpu_seconds()
        done = subprocess.run(line, shell=True, capture_output=True, text=True)
        if done.returncode not in (0, 1, 4):
            sys.exit(f"{line}\n{done.stdout}{done.stderr}")
        return json.loads(done.stdout.splitlines()[-1])[words[0]], cpu_seconds() - before


def cpu_seconds() -> float:
    return sum(os.times()[2:4])


@functools.cache
def plain_hunt(trial: Trial, bugs: str, edit: str) -> tuple[Any, float]:
    return trial.call(bugs, edit, None, "hunt", "--no-shrink", "--keep-going")


def failing_rows(trial: Trial, bugs: str, edit: str) -> set[str]:
    return {row["failure"] for row in plain_hunt(trial, bugs, edit)[0]["overview"]}


def changes(trial: Trial) -> list[tuple[str, str, str, str]]:
    """Each change as its kind, the bugs of the baseline, the bugs after it, and its edit."""
    pairs = [pair.split() for pair in trial.subject.pairs.split(",")]
    edits = trial.subject.edits.split()
    found = []
    for old in sorted({old for old, _ in pairs}):
        found += [("no edit", old, old, "")] + [("harmless", old, old, edit) for edit in edits]
    for new in sorted({new for _, new in pairs}):
        if failing_rows(trial, new, edits[-1]):
            found.append(("bug, clean baseline", "", new, edits[-1]))
    for number, (old, new) in enumerate(pairs):
        for edit in "", edits[(number + trial.seed) % len(edits)]:
            # A bug counts only if it alone fails a run.
            if rows := failing_rows(trial, new, edit):
                kind = "own row" if rows - failing_rows(trial, old, "") else "old row"
                kind += ", with an edit" if kind == "old row" and edit else ""
                found.append((f"bug, {kind}", old, f"{old},{new}", edit))
    return found


def colors(trials: list[tuple[str, Trial]]) -> None:
    codes: dict[tuple[str, str], collections.Counter[int]] = {}
    costs: dict[str, list[float]] = {}  # of harmless changes, in plain hunts
    for name, trial in trials:
        for kind, old, bugs, edit in changes(trial):
            hunt, seconds = trial.call(bugs, edit, old, "hunt", "--no-shrink")
            for subject in name, "all":
                codes.setdefault((kind, subject), collections.Counter())[hunt["exit_code"]] += 1
            if kind == "harmless":
                costs.setdefault(name, []).append(seconds / plain_hunt(trial, bugs, edit)[1])
            rows = "; ".join(
                "{status} {failures}/{runs} against {baseline_failures}/{baseline_runs},"
                " {old_by_seed} by seed, {excused}/{examined} excused".format(**row)
                for row in hunt.get("baseline", [])
            )
            text = f"{name} {trial.seed}, {kind}: [{old}] to [{bugs}] {edit}"
            print(f"{text}: exit {hunt['exit_code']} in {seconds:.1f} s. {rows}", flush=True)
    for (kind, name), counts in sorted(codes.items()):
        print(f"{kind}, {name}: exit codes 0, 4 and 1: {counts[0]}, {counts[4]}, {counts[1]}")
    # The pull-request job passes only with exit code 0.
    bugs_pass, harmless_fail = collections.Counter[bool](), collections.Counter[bool]()
    for (kind, name), counts in codes.items():
        for code in counts.elements() if name == "all" else ():
            if kind.startswith("bug"):
                bugs_pass[code == 0] += 1
            elif kind == "harmless":
                harmless_fail[code != 0] += 1
    print(f"new bugs that pass: {bugs_pass[True]} of {bugs_pass.total()}")
    print(f"harmless edits that fail: {harmless_fail[True]} of {harmless_fail.total()}")
    for name, ratios in costs.items():
        print(f"cost, {name}: median {statistics.median(ratios):.1f}, maximum {max(ratios):.1f}")


def cost(trials: list[tuple[str, Trial]]) -> None:
    for name, trial in trials:
        old, edit = trial.subject.pairs.split()[0], trial.subject.edits.split()[-1]
        plain, seconds = plain_hunt(trial, old, edit)
        print(f"{name} {trial.seed}: {plain['findings']} of {plain['runs']} fail, {seconds:.2f} s")
        for words in ["hunt", "--no-shrink"], ["hunt"], ["compare", "--scenarios=0"], ["compare"]:
            result, own = trial.call(old, edit, old, *words)
            text = f"{own / seconds:.1f} times as long, exit {result['exit_code']}"
            print(f"  {' '.join(words)}: {text}", flush=True)


def defects(build: Path, runs: int) -> None:
    program = str(build / "cli/stampede")
    rows = [line.split() for line in (HERE / "hard-defects.txt").read_text().splitlines()]
    hard = [(protocol, defect) for _, protocol, defect in rows if protocol in ("raft", "vsr")]
    found = 0
    for protocol, defect in hard:
        words = [program, "compare", protocol, "--defect", defect, "--scenarios=0", "--format=json"]
        # A defect that most runs show needs few of them.
        for part in (f"0..{runs // 10}", f"{runs // 10}..{runs}"):
            line = [*words, "--runs", part, "--baseline", shlex.quote(program)]
            result = json.loads(subprocess.run(line, stdout=subprocess.PIPE).stdout)["compare"]
            if result["differences"]:
                break
        found += bool(result["differences"])
        text = "nothing differs"
        for first in result["differences"][:1]:
            text = "{role}, on {input_type}: {what}; {runs} of runs ".format(**first) + part
        print(f"{protocol} {defect}: {text}", flush=True)
    print(f"reported: {found} of {len(hard)}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path)
    parser.add_argument("what", choices=["colors", "cost", "defects"])
    parser.add_argument("--only", action="append")
    parser.add_argument("--subjects", type=Path)
    parser.add_argument("--seed", type=int, action="append")
    parser.add_argument("--runs", type=int, default=1000)
    options = parser.parse_args()
    subjects = built_in(options.build.resolve())
    if options.subjects:
        more = json.loads(options.subjects.read_text())
        subjects |= {name: Subject(**fields) for name, fields in more.items()}
    if unknown := set(options.only or []) - set(subjects):
        parser.error(f"--only: expected one of {', '.join(subjects)}, not {min(unknown)}")
    trials = [
        (name, Trial(subjects[name], seed))
        for name in options.only or subjects
        for seed in options.seed or [1]
    ]
    if options.what == "colors":
        colors(trials)
    elif options.what == "cost":
        cost(trials)
    else:
        defects(options.build.resolve(), options.runs)
    print(f"{cpu_seconds():.0f} CPU seconds")


if __name__ == "__main__":
    main()
