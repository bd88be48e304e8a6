"""Measures whether saved findings keep testing their bugs.

    bench.py BUILD_FOLDER WORK_FOLDER [--seeds N...] [SUBJECT...]

For each bug: hunt, save, fix, and `run --update`. Then for each harmless edit: run the test on
correct code, and with the bug back. The subjects vsr, raft and abd try their planted defects, and
get no edits. So does the absolute path of a protocol's own command, or of a node in Python.
Findings in WORK_FOLDER are reused.
"""

import argparse
import collections
import dataclasses
import json
import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

HERE = Path(__file__).resolve().parent
EDITS = ["longer", "shorter", "field", "heartbeat", "round-trip", "reordered"]
BUGS = {
    "election": "forgets-vote no-sync old-vote old-heartbeat heartbeat-clears-vote",
    "synod": "forgets-accepted no-sync promises-all accepts-all old-reply lowest-ballot",
    "service": "new-id hides-failure no-sync",
}
# Without clock jumps, as with leases, findings are timed scenarios and not exact schedules.
SUBJECTS = ["election", "election-timed", "synod", "synod-timed", "service", "vsr", "raft", "abd"]


def command_line(subject: str, build: Path, *words: str) -> list[str]:
    program = build / ("bench/election" if subject == "election" else "cli/stampede")
    node = str(HERE / "synod.py") if subject == "synod" else subject
    if node.endswith(".py"):
        return [str(program), *words, "--node", f"{sys.executable} {node}"]
    options = ["--cluster", "service/cluster.json"] if subject == "service" else []
    return [subject if "/" in subject else str(program), *words, *options]


@dataclasses.dataclass
class Project:
    """One bug of one subject."""

    build: Path
    folder: Path
    subject: str
    bug: str

    def command(self, *words: str, has_bug: bool, edit: str = "") -> int:
        bug = self.bug if has_bug else ""
        if self.subject == "service":
            shutil.copytree(HERE / "service", self.folder / "service", dirs_exist_ok=True)
            (self.folder / "service/version.py").write_text(f"BUG, EDIT = {bug!r}, {edit!r}\n")
        with (self.folder / "log.txt").open("a") as log:
            print("$", *words, f"BUG={bug} EDIT={edit}", file=log, flush=True)
            return subprocess.run(
                command_line(self.subject, self.build, *words),
                cwd=self.folder,
                env={**os.environ, "BUG": bug, "EDIT": edit},
                stdout=log,
                stderr=log,
            ).returncode

    def run(self, *words: str, has_bug: bool, edit: str = "") -> int:
        if self.subject not in BUGS:
            file = self.folder / "scenarios/test.json"
            defect = {"defect": self.bug if has_bug else ""}
            file.write_text(json.dumps(json.loads(file.read_text()) | defect))
        return self.command("run", "scenarios", *words, has_bug=has_bug, edit=edit)

    def outcomes(self, *options: str) -> Iterator[tuple[str, str]]:
        self.folder.mkdir(parents=True, exist_ok=True)
        if not (self.folder / "found").exists():
            self.command("hunt", *options, "--jobs=1", "--out=found", has_bug=True)
        story = next(self.folder.glob("found/groups/*/story.json"), None)
        if story is None:
            yield "", "not found"
            return
        shutil.rmtree(self.folder / "scenarios", ignore_errors=True)
        self.command("save", str(story), "--name=test", has_bug=True)
        codes = [
            self.run(has_bug=True),
            self.run("--update", has_bug=False),
            self.run(has_bug=True),
        ]
        if codes != [1, 0, 1] or self.subject not in BUGS:
            yield "", "works" if codes == [1, 0, 1] else f"exit codes {codes}"
            return
        for edit in EDITS:
            fixed, back = (self.run(has_bug=bug, edit=edit) for bug in (False, True))
            known = {(0, 1): "works", (0, 0): "silent"}
            other = "stale" if fixed != 1 and 4 in (fixed, back) else f"exit codes {fixed}, {back}"
            yield edit, known.get((fixed, back), other)


def bugs_of(subject: str, build: Path) -> list[str]:
    if subject in BUGS:
        return BUGS[subject].split()
    words = ["list", "defects"] + [subject] * ("/" not in subject)
    listed = subprocess.check_output(command_line(subject, build, *words), text=True)
    return re.findall(
        r"^  (\S+)  " if "/" in subject else r"^  (\S+) .*\n.*; violates", listed, re.MULTILINE
    )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=lambda path: Path(path).resolve())
    parser.add_argument("work", type=lambda path: Path(path).resolve())
    parser.add_argument("subjects", nargs="*", default=SUBJECTS)
    parser.add_argument("--seeds", nargs="+", default=["1"])
    parser.add_argument("--hunt", default="--for=30s", help="options of the hunts")
    given = parser.parse_intermixed_args()
    for name in given.subjects:
        subject = name.removesuffix("-timed")
        totals: collections.Counter[str] = collections.Counter()
        for bug in bugs_of(subject, given.build):
            options = given.hunt.split() + ["--no-faults=clock-jump"] * (name != subject)
            if subject != "service":
                options += ["--replicas=3"] if subject in BUGS else [f"--defect={bug}"]
                options += [subject] * (subject in SUBJECTS and subject not in BUGS)
            for seed in given.seeds:
                project = Project(
                    given.build, given.work / name.lstrip("/") / f"{bug}-{seed}", subject, bug
                )
                for edit, outcome in project.outcomes(*options, f"--seed={seed}"):
                    totals[outcome] += 1
                    if outcome != "works":
                        print(f"  {name} {bug}, seed {seed} {edit}: {outcome}", flush=True)
        print(f"{name}: {dict(totals)}", flush=True)


if __name__ == "__main__":
    main()
