#!/usr/bin/env python3
"""Checks that the recorded scenario of a run repeats it, and that a failure can be saved.

    tests/round_trip.py [--runs N] [--require FAULT,...] PROGRAM [OPTION...]

It makes runs of each strategy, and of each fault type that the program can have. Both lists come
from the program, so a new strategy or fault type is checked without a change here.
"""

import argparse
import json
import re
import subprocess
import tempfile
from collections import Counter
from pathlib import Path

MAX_TRIES = 40  # runs for one in which a fault type occurs
QUICK = "--seed=1", "--jobs=1", "--no-shrink", "--repeat-every=0", "--format=json"
MAX_SAVES = 3  # for each requested run
VIOLATION = re.compile(r"^VIOLATION.*", re.MULTILINE)


class RoundTrips:
    """`source` names the program under test, such as --node; `options` select its runs."""

    def __init__(self, program, folder, source=(), options=()):
        self.program, self.folder = program, Path(folder)
        self.source, self.options = list(source), list(options)
        self.injected = Counter()  # runs that were checked, by fault type
        self.saved = 0

    def call(self, command, *words):
        line = [*map(str, [self.program, command, *self.source, *words])]
        done = subprocess.run(line, cwd=self.folder, capture_output=True, text=True)
        return done.returncode, done.stdout, f"{' '.join(line)}\n{done.stdout[-2000:]}{done.stderr}"

    def names(self, what):
        return re.findall(r"^  ([a-z-]+)  ", self.call("list", what)[1], re.MULTILINE)

    def hunt(self, run, *options):
        """The summary of one run, or None if the options do not apply to the program."""
        code, out, said = self.call("hunt", f"--runs={run}..{run + 1}", *QUICK, *options)
        assert code in (0, 1, 2, 4, 5), said
        return None if code == 2 else json.loads(out.splitlines()[-1])["hunt"]

    def check_run(self, hunt, options, max_saves):
        self.check_seed(hunt["first_run_seed"], options, max_saves)
        self.injected.update(name for name, tally in hunt["faults"].items() if tally["times"])

    def check_seed(self, seed, options, max_saves):
        code, out, said = self.call("replay", seed, *options, "--scenario=run.json")
        # The scenario of a run that passes may go on for longer.
        until = [] if code == 1 else ["--until", re.search(r"No violation in (\d+) steps", out)[1]]
        again, repeated, told = self.call("replay", "run.json", *until)
        assert (again == 1) == (code == 1), said + told
        assert fingerprint(repeated) == fingerprint(out), said + told
        assert VIOLATION.findall(repeated) == VIOLATION.findall(out), said + told
        if code == 1 and self.saved < max_saves:
            self.saved += 1
            name = f"--name={self.saved}"
            code, _, said = self.call("save", seed, *options, "--shrink-runs=20", name)
            assert code == 0 and "bug in Stampede" not in said, said
            code, _, told = self.call("run", f"scenarios/{self.saved}.json", "--search=none")
            assert code == 1, said + told

    def check_failures(self, runs):
        """Checks each failing run of a hunt, and returns their signatures."""
        words = f"--runs={runs}", "--keep-going", "--out=failures", *QUICK, *self.options
        code, _, said = self.call("hunt", *words)
        assert code == 1, said
        lines = (self.folder / "failures/findings.jsonl").read_text().splitlines()
        findings = [json.loads(line) for line in lines]
        for finding in findings:
            self.check_seed(finding["run_seed"], self.options, max_saves=0)
        return {finding["signature"] for finding in findings}

    def possible_faults(self):
        self.hunt(0, *self.options, "--out=first")
        last = (self.folder / "first/progress.jsonl").read_text().splitlines()[-1]
        return json.loads(last)["possible_faults"]

    def check(self, runs):
        for number, strategy in enumerate(self.names("strategies")):
            options = [*self.options, "--strategy", strategy]
            for run in range(number * runs, (number + 1) * runs):
                if hunt := self.hunt(run, *options):
                    self.check_run(hunt, options, MAX_SAVES * runs)
        possible = self.possible_faults()
        for number, fault in enumerate(possible):
            # Some types are a way to crash, or the permanent form of another.
            others = {"restart", fault.removeprefix("lasting-")} & set(possible)
            chosen = [*self.options, "--faults", ",".join(sorted({fault} | others))]
            tries = MAX_TRIES * runs
            for run in range(number * tries, (number + 1) * tries):
                if self.injected[fault] >= runs:
                    break
                options = chosen if run % 2 else [*chosen, f"--fault-rate={fault}=0.5"]
                hunt = self.hunt(run, *options)
                if hunt and hunt["faults"][fault]["times"]:
                    self.check_run(hunt, options, self.saved + 1)
        if not self.saved:
            _, out, said = self.call("hunt", "--runs=5000", *QUICK, *self.options)
            assert '"finding"' in out, said
            run = json.loads(out.splitlines()[0])["finding"]["run"]
            self.check_run(self.hunt(run, *self.options), self.options, 1)
        missed = [fault for fault in possible if not self.injected[fault]]
        assert possible and not missed, f"no run had {missed}"
        return self


def fingerprint(out):
    return re.search(r"^Fingerprint of the run: (\d+)", out, re.MULTILINE)[1]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=1, help="of each strategy and fault type")
    parser.add_argument("--require", default="", help="fault types that the program must have")
    parser.add_argument("program", type=Path)
    parser.add_argument("options", nargs=argparse.REMAINDER)
    given = parser.parse_args()
    with tempfile.TemporaryDirectory() as folder:
        trips = RoundTrips(given.program.resolve(), folder, options=given.options).check(given.runs)
    assert set(filter(None, given.require.split(","))) <= set(trips.injected), trips.injected
    print(f"{len(trips.injected)} fault types replay, and {trips.saved} failures were saved")


if __name__ == "__main__":
    main()
