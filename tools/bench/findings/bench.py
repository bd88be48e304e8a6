#!/usr/bin/env python3
"""Measures findings of planted defects: their size and cost.

The method and the results are in tools/bench/README.md. Finished cases stay in --work, and are not
repeated.
"""

from __future__ import annotations

import argparse
import json
import os
import shutil
import statistics
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from process import STUCK, run_timed
from program import build

# A protocol and two of its defects. Tune only on the first half.
DEFECTS = {
    "tuned": [
        ("vsr", "transfer-truncates-log", "longest-log-wins"),
        ("vsr", "primary-keeps-own-log", "counts-acks-per-message"),
        ("vsr", "acks-in-view-change", "accepts-older-view"),
        ("raft", "missing-term-is-zero", "commits-beyond-match"),
        ("raft", "acknowledges-before-write", "acknowledges-whole-log"),
    ],
    "untuned": [
        ("vsr", "small-view-change-quorum", "ranks-by-last-entry"),
        ("vsr", "start-view-keeps-tail", "transfer-keeps-tail"),
        ("vsr", "recovers-with-too-few", "start-view-of-lower-view"),
        ("raft", "old-vote-counts", "vote-not-durable"),
        ("raft", "heartbeat-truncates", "match-index-falls"),
    ],
}
SEEDS = (1, 2, 3, 4)
Row = dict[str, Any]


@dataclass
class Case:
    program: Path
    folder: Path
    protocol: str
    seed: int
    seconds: float = 0  # the CPU time of the last command

    def call(self, defects: str, *words: object) -> int:
        with open(self.folder / "log", "a") as log:
            command = [self.program, *words, "--jobs", 1]
            variables = {**os.environ, "PLANTED": defects}
            code, self.seconds = run_timed(command, env=variables, stdout=log, stderr=log)
        assert code in (0, 1, 4, 5), f"see {self.folder}/log"
        return code

    def hunt(self, defects: str, out: str, *words: object) -> int:
        own = ("--seed", self.seed, "--out", self.folder / out)
        protocol = [self.protocol] if self.protocol else ["--defect", defects]  # of an example
        return self.call(defects, "hunt", *protocol, *own, *words)

    def failures(self, defects: str, *words: object) -> dict[int, object]:
        """The fingerprint of each failing run."""
        self.hunt(defects, "scan", "--no-shrink", *words)
        file = self.folder / "scan/findings.jsonl"
        rows = [json.loads(line) for line in file.read_text().splitlines()] if file.exists() else []
        shutil.rmtree(self.folder / "scan")
        return {row["run"]: row["outcome"]["fingerprint"] for row in rows}


def size(case: Case, defect: str) -> Row:
    """The first finding of a hunt, and the CPU time from its failing run to its report."""
    runs = case.failures(defect, "--runs", 20000)
    if not runs:
        return {}
    case.hunt(defect, "found", "--runs", f"{min(runs)}..{min(runs) + 1}", "--repeat-every", 0)
    (file,) = case.folder.glob("found/groups/*/report.json")
    report = json.loads(file.read_text())
    violation = report["scenario_violation"]
    # Nobody reads the steps of a stuck run.
    steps = report["actions"] if violation["invariant"] in STUCK else violation["step"]
    return {"invariant": violation["invariant"], "steps": steps, "seconds": round(case.seconds, 2)}


def read_rows(work: Path) -> list[Row]:
    return [json.loads(file.read_text()) for file in sorted(work.glob("*/row.json"))]


def summarize(rows: list[Row], baseline: list[Row]) -> None:
    def alike(row: Row, others: list[Row]) -> list[Row]:
        keys = ("defect", "invariant")
        return [other for other in others if all(other.get(key) == row[key] for key in keys)]

    def is_small(row: Row) -> bool:
        fewest = min(other["steps"] for other in alike(row, rows + baseline) if "steps" in other)
        return bool(row["steps"] <= max(1.5 * fewest, fewest + 5))

    if sized := [row for row in rows if "steps" in row]:
        print(f"  small findings: {sum(map(is_small, sized))} of {len(sized)}")
        for key, what in ("steps", "steps"), ("seconds", "CPU seconds"):
            values = [row[key] for row in sized]
            print(f"  {what}: median {statistics.median(values):.2f}, sum {sum(values):.0f}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--build", type=Path, default=Path("build/release"))
    parser.add_argument("--work", type=Path, default=Path("build/bench-findings"))
    parser.add_argument(
        "--baseline", type=Path, action="append", default=[], help="another --work, for its sizes"
    )
    parser.add_argument(
        "--example", nargs="+", help="PROGRAM DEFECT...: only the sizes of these findings"
    )
    parser.add_argument("--half", choices=DEFECTS)
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    options = parser.parse_args()
    work = options.work.resolve()
    work.mkdir(parents=True, exist_ok=True)
    program = Path(options.example[0]).resolve() if options.example else work / "stampede"
    if not program.exists():
        build(options.build, program)

    def measure(protocol: str, defect: str, seed: int) -> None:
        folder = work / f"size.{defect}.{seed}"
        if (folder / "row.json").exists():
            return
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir()
        row = size(Case(program, folder, protocol, seed), defect)
        (folder / "row.json").write_text(json.dumps({"defect": defect, "seed": seed, **row}))
        print(folder.name, row, flush=True)

    for half in ["example"] if options.example else [options.half] if options.half else DEFECTS:
        if options.example:
            each = [("", defect) for defect in options.example[1:]]
        else:
            each = [(protocol, one) for protocol, *defects in DEFECTS[half] for one in defects]
        with ThreadPoolExecutor(options.jobs) as pool:
            for job in [pool.submit(measure, *case, seed) for case in each for seed in SEEDS]:
                job.result()
        print(half)
        rows = [row for row in read_rows(work) if any(row["defect"] in case for case in each)]
        summarize(rows, [row for other in options.baseline for row in read_rows(other)])


if __name__ == "__main__":
    main()
