#!/usr/bin/env python3
"""Measures the size and cost of findings in six systems that are unlike VSR and Raft.

WORK gets a folder for each finding, with its text, its scenario and its figures. Findings that it
already has are not measured again, unless you pass --again.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import shutil
import statistics
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple

from build_subjects import Subject
from process import STUCK, run_timed


class Finding(NamedTuple):
    subject: str
    defect: str
    seed: int  # of the hunt
    run: int  # its first failing run; if that passes, the benchmark searches again

    @property
    def name(self) -> str:
        return f"{self.subject}.{self.defect}.{self.seed}"


# Tune only on the first half. No defect was chosen or dropped for how well it shrinks.
FINDINGS = {
    "tuned": [
        Finding("gossip", "appends-twice", 1, 0),
        Finding("gossip", "ack-covers-log", 1, 1),
        Finding("library", "sends-early", 1, 10),
        Finding("library", "never-resends", 1, 0),
        Finding("object-store", "no-fence", 1, 6),
        Finding("object-store", "conflict-means-failed", 1, 98),
        Finding("object-store", "collects-new-tables", 1, 3),
        Finding("hotstuff", "quorum-of-2f-plus-1", 1, 646),
        Finding("hotstuff", "believes-claimed-view", 2, 24578),
        Finding("hotstuff", "never-catches-up", 1, 29),
        Finding("shards", "frozen-reads", 1, 792),
        Finding("shards", "forgets-move", 1, 1),
        Finding("server", "reads-during-recovery", 1, 4),
        Finding("server", "keeps-lock-file", 1, 3),
    ],
    "untuned": [
        Finding("gossip", "sends-before-sync", 1, 15),
        Finding("gossip", "restart-assumes-acks", 1, 6),
        Finding("gossip", "ignores-overlap", 1, 0),
        Finding("library", "accepts-gap", 1, 0),
        Finding("library", "follower-skips-store", 1, 0),
        Finding("object-store", "flush-skips-write", 1, 0),
        Finding("object-store", "deletes-unknown-commit", 1, 11),
        Finding("hotstuff", "votes-twice", 1, 4197),
        Finding("hotstuff", "commits-one-vote-early", 1, 4583),
        Finding("hotstuff", "no-backoff", 1, 0),
        Finding("shards", "copies-before-freeze", 1, 29),
        Finding("shards", "installs-again", 1, 169),
        Finding("server", "adds-during-recovery", 1, 3),
        Finding("server", "stays-read-only", 1, 11),
    ],
}
SCENARIOS = Path(__file__).resolve().parent / "scenarios"
MAX_RUNS = 100_000
# A finding is small if it is within both limits.
MAX_LINES = 80
MAX_ACTIONS_RATIO = 3
MESSAGE_VERBS = ("drop", "duplicate", "delay", "hold", "release", "deliver")


@dataclass
class Row:
    run: int
    invariant: str
    lines: int
    actions: int
    least_actions: int  # of the scenario in scenarios/
    steps: int
    origin_steps: int
    shortest: bool  # the finding calls its scenario the shortest found
    seconds: float  # of CPU time

    @property
    def is_small(self) -> bool:
        return self.lines <= MAX_LINES and self.actions <= MAX_ACTIONS_RATIO * self.least_actions


def count_actions(scenario: dict[str, Any]) -> int:
    """Like CountActions() in replay/readable.h, for a scenario without `repeat`."""
    count = 0
    for step in scenario["steps"]:
        assert "repeat" not in step
        messages = next((step[verb] for verb in MESSAGE_VERBS if verb in step), None)
        count += len(messages) if isinstance(messages, list) else 1
    return count


@dataclass
class Case:
    finding: Finding
    subject: Subject
    folder: Path

    def call(self, output: str, *command: object) -> tuple[int, float]:
        """Keeps the standard output in the file `output`, and appends errors to `log`."""
        with open(self.folder / output, "w") as out, open(self.folder / "log", "a") as log:
            streams = {"stdin": subprocess.DEVNULL, "stdout": out, "stderr": log}
            return run_timed([*command, "--jobs", 1], cwd=self.subject.folder, **streams)

    def hunt(self, output: str, *words: object) -> tuple[int, float]:
        command = self.subject.command("hunt", self.finding.defect)
        return self.call(output, *command, "--seed", self.finding.seed, *words)

    def report(self, *words: object) -> Any:
        """The first finding of a hunt, as JSON."""
        if self.hunt("hunt.json", "--format", "json", *words)[0] != 1:
            sys.exit(f"The hunt found no violation: see {self.folder}")
        return json.loads((self.folder / "hunt.json").read_text().splitlines()[0])["finding"]

    def least_actions(self) -> int:
        """Checks that the defect's scenario fails with the defect, and passes without it."""
        file = SCENARIOS / self.finding.subject / f"{self.finding.defect}.json"
        scenario = json.loads(file.read_text())
        assert "violation" in scenario["expect"], file
        runs: list[tuple[Path, str | None]]
        if "defect" in scenario:
            assert scenario["without_defect"] == "pass", file
            runs = [(file, None)]
        else:  # a binary has its defect in the cluster file
            passing = self.folder / "passing.json"
            passing.write_text(json.dumps({**scenario, "expect": "pass"}))
            runs = [(file, self.finding.defect), (passing, None)]
        for path, defect in runs:
            if self.call("run.txt", *self.subject.command("run", defect), path)[0] != 0:
                sys.exit(f"{path} does not end as expected: see {self.folder}")
        return count_actions(scenario)

    def measure(self) -> Row:
        least_actions = self.least_actions()
        run = self.finding.run
        code, seconds = self.hunt("hunt.txt", "--runs", f"{run}..{run + 1}")
        if code != 1:
            run = int(self.report("--runs", MAX_RUNS, "--no-shrink")["run"])
            print(f"{self.finding.name}: the first failing run is now {run}", file=sys.stderr)
            code, seconds = self.hunt("hunt.txt", "--runs", f"{run}..{run + 1}")

        def find(pattern: str, text: str) -> str:
            match = re.search(pattern, text, re.MULTILINE)
            if match is None:
                sys.exit(f"{self.folder}/hunt.txt lacks {pattern}")
            return match[1]

        # All lines of a finding but the first are indented or empty.
        text = find(r"^(VIOLATION.*(?:\n+ .*)*)", (self.folder / "hunt.txt").read_text())
        (self.folder / "finding.txt").write_text(text + "\n")
        # The text leaves the scenario out, so it costs a second hunt.
        scenario = self.report("--runs", f"{run}..{run + 1}")["scenario"]
        (self.folder / "scenario.json").write_text(json.dumps(scenario, indent=1) + "\n")
        return Row(
            run=run,
            invariant=scenario["expect"]["violation"],
            lines=len(text.splitlines()),
            actions=count_actions(scenario),
            least_actions=least_actions,
            steps=int(find(r"seen after step (\d+)", text)),
            origin_steps=int(find(r"^  Original: +a run of (\d+) step", text)),
            shortest="the shortest found" in text,
            seconds=round(seconds, 2),
        )

    def row(self, again: bool) -> Row:
        file = self.folder / "row.json"
        if again or not file.exists():
            shutil.rmtree(self.folder, ignore_errors=True)
            self.folder.mkdir(parents=True)
            file.write_text(json.dumps(asdict(self.measure())))
        return Row(**json.loads(file.read_text()))


def print_line(name: str, invariant: str, *cells: object) -> None:
    print(f"{name:40}{invariant[:22]:22}", *(f"{cell!s:>8}" for cell in cells), flush=True)


def print_row(finding: Finding, row: Row) -> None:
    sizes = (row.lines, row.actions, row.least_actions, row.steps, row.origin_steps)
    marks = ("yes" if mark else "no" for mark in (row.shortest, row.is_small))
    print_line(finding.name, row.invariant, *sizes, f"{row.seconds:.1f}", *marks)


def summarize(half: str, rows: list[Row]) -> None:
    stuck = [row for row in rows if row.invariant in STUCK]
    print(
        f"{half}: {sum(row.is_small for row in rows)} of {len(rows)} findings are small "
        f"({sum(row.is_small for row in stuck)} of {len(stuck)} stuck ones), "
        f"the longest has {max(row.lines for row in rows)} lines, "
        f"and the median takes {statistics.median(row.seconds for row in rows):.1f} CPU seconds"
    )


def main() -> None:
    every = [finding for findings in FINDINGS.values() for finding in findings]
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("prefix", type=Path, metavar="PREFIX", help="an installed Stampede")
    parser.add_argument("work", type=Path, metavar="WORK")
    parser.add_argument("--build", type=Path, help="for the subjects; default: WORK/subjects")
    parser.add_argument("--half", choices=FINDINGS)
    parser.add_argument(
        "--only",
        action="append",
        choices=sorted({name for one in every for name in (one.subject, one.defect)}),
        metavar="NAME",
        help="a subject or a defect; may be repeated",
    )
    parser.add_argument("--again", action="store_true", help="replace the earlier results")
    parser.add_argument("--summary", action="store_true", help="print no single findings")
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    options = parser.parse_args()
    work = options.work.resolve()
    build = (options.build or work / "subjects").resolve()

    subjects: dict[str, Subject] = {}
    for half in [options.half] if options.half else FINDINGS:
        cases = []
        for finding in FINDINGS[half]:
            name = finding.subject
            if options.only and name not in options.only and finding.defect not in options.only:
                continue
            if name not in subjects:
                subjects[name] = Subject(name, options.prefix.resolve(), build / name)
                defects = [one.defect for one in every if one.subject == name]
                subjects[name].build(defects, options.jobs)
            cases.append(Case(finding, subjects[name], work / half / finding.name))
        if not cases:
            continue
        if not options.summary:
            sizes = ("lines", "actions", "least", "steps", "origin")
            print_line("finding", "invariant", *sizes, "CPU s", "shortest", "small")
        rows = []
        with ThreadPoolExecutor(options.jobs) as pool:
            results = pool.map(partial(Case.row, again=options.again), cases)
            for case, row in zip(cases, results, strict=True):
                rows.append(row)
                if not options.summary:
                    print_row(case.finding, row)
        summarize(half, rows)


if __name__ == "__main__":
    main()
