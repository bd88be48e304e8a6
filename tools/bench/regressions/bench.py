"""Measures whether saved findings keep testing their bugs.

    bench.py BUILD_FOLDER WORK_FOLDER [--seeds N...] [--saved-by OLD_BUILD] [SUBJECT...]

For each bug: hunt, save and fix. Then for each harmless edit: run the test on correct code, and
with the bug back. The subjects vsr, raft and abd try their planted defects, and get no edits. So
does the absolute path of a protocol's own command, or of a node in Python. Findings in WORK_FOLDER
are reused.
"""

import argparse
import collections
import dataclasses
import json
import os
import re
import shutil
import statistics
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

HERE = Path(__file__).resolve().parent
OF_ALL = "longer shorter field heartbeat round-trip reordered"
EDITS = {
    "election": f"{OF_ALL} more-ticks split-reply moved renamed",
    "synod": f"{OF_ALL} more-ticks split-reply moved renamed",
    "service": OF_ALL,
    "race": "log-line renamed-function unoptimized",
}
BUGS = {
    "election": "forgets-vote no-sync old-vote old-heartbeat heartbeat-clears-vote"
    " second-restart term-wraps",
    "synod": "forgets-accepted no-sync promises-all accepts-all old-reply lowest-ballot"
    " second-restart round-wraps accept-keeps-promise",
    "service": "new-id hides-failure no-sync",
    "race": "no-lock late-read",
}
BINARIES = ["service", "race"]
# Without clock jumps, as with leases, findings are timed scenarios and not exact schedules.
SUBJECTS = ["election", "election-timed", "synod", "synod-timed", *BINARIES, "vsr", "raft", "abd"]
TEST = "scenarios/test.json"


def command_line(subject: str, build: Path, *words: str) -> list[str]:
    program = build / ("bench/election" if subject == "election" else "cli/stampede")
    node = str(HERE / "synod.py") if subject == "synod" else subject
    if node.endswith(".py"):
        return [str(program), *words, "--node", f"{sys.executable} {node}"]
    options = ["--cluster", f"{subject}/cluster.json"] if subject in BINARIES else []
    return [subject if "/" in subject else str(program), *words, *options]


@dataclasses.dataclass
class Project:
    """One bug of one subject."""

    build: Path
    folder: Path
    subject: str
    bug: str
    costs: list[float]  # the CPU seconds of each passing test
    said: str = ""  # by the latest command

    def install(self, bug: str, edit: str) -> None:
        folder = self.folder / self.subject
        shutil.copytree(HERE / self.subject, folder, dirs_exist_ok=True)
        if self.subject == "service":
            (folder / "version.py").write_text(f"BUG, EDIT = {bug!r}, {edit!r}\n")
            return
        flags = ["-D" + name.replace("-", "_") for name in (f"BUG_{bug}", f"EDIT_{edit}")]
        flags.append("-O0" if edit == "unoptimized" else "-O2")
        subprocess.run(["cc", "-pthread", *flags, "ids.c", "-o", "ids"], cwd=folder, check=True)

    def command(self, *words: str, has_bug: bool, edit: str = "") -> int:
        bug = self.bug if has_bug else ""
        if self.subject in BINARIES:
            self.install(bug, edit)
        before = sum(os.times()[2:4])
        done = subprocess.run(
            command_line(self.subject, self.build, *words),
            cwd=self.folder,
            env={**os.environ, "BUG": bug, "EDIT": edit},
            capture_output=True,
            text=True,
        )
        if words[0] == "run" and not has_bug:
            self.costs.append(sum(os.times()[2:4]) - before)
        self.said = done.stdout + done.stderr
        with (self.folder / "log.txt").open("a") as log:
            print("$", *words, f"BUG={bug} EDIT={edit}\n{self.said}", file=log)
        return done.returncode

    def run(self, *words: str, has_bug: bool, edit: str = "") -> int:
        if self.subject not in BUGS:
            file = self.folder / TEST
            defect = {"defect": self.bug if has_bug else ""}
            file.write_text(json.dumps(json.loads(file.read_text()) | defect))
        return self.command("run", TEST, "--format=json", *words, has_bug=has_bug, edit=edit)

    def save(self, *options: str) -> bool:
        self.folder.mkdir(parents=True, exist_ok=True)
        if not (self.folder / "found").exists():
            self.command("hunt", *options, "--jobs=1", "--out=found", has_bug=True)
        story = next(self.folder.glob("found/groups/*/story.json"), None)
        shutil.rmtree(self.folder / "scenarios", ignore_errors=True)
        return bool(story) and self.command("save", str(story), "--name=test", has_bug=True) == 0

    def follows_rename(self) -> bool:
        """Gives the file an older name of a timer or message, and then follows the advice."""
        file = self.folder / TEST
        text = file.read_text()
        steps = text.partition('"steps"')[2]
        named = re.search(r'"(tick|propose)[ #]', steps) or re.search(r'"(\w+)[#\d]* r\d->', steps)
        if named is None:
            return True
        file.write_text(re.sub(rf'"{named[1]}\b', '"former', text))
        code = self.command("run", TEST, "--search=none", has_bug=True)
        file.write_text(file.read_text().replace('"former', f'"{named[1]}'))
        return code in (1, 4) and bool(re.search(f"outdated.*'former'.*{named[1]}", self.said))

    def is_found_by_hunt_alone(self) -> bool:
        """Steps whose time never comes leave only their fault types."""
        test = json.loads((self.folder / TEST).read_text())
        triggers = ("after", "plus", "when")
        test["steps"] = [{"run": "1us"}] + [
            {key: step[key] for key in step if key not in triggers} | {"at": "1000s"}
            for step in test["steps"]
            if not {"run", "settle", "invoke"} & step.keys()
        ]
        (self.folder / "blind.json").write_text(json.dumps(test))
        return self.command("run", "blind.json", has_bug=True) == 1

    def outcomes(self) -> Iterator[tuple[str, str]]:
        for edit in EDITS.get(self.subject, "none").split():
            if edit == "renamed" and not self.follows_rename():
                yield edit, "no advice"
                continue
            fixed, back = (self.run(has_bug=bug, edit=edit) for bug in (False, True))
            works = "works by the hunt" if '"found_by_hunt"' in self.said else "works"
            known = {(0, 1): works, (0, 0): "passes with the bug", (1, 1): "blames correct code"}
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
    parser.add_argument("--bugs", nargs="+", help="only these")
    parser.add_argument(
        "--saved-by",
        type=lambda path: Path(path).resolve(),
        help="the build of an earlier release, which saves each test and then updates it",
    )
    given = parser.parse_intermixed_args()
    for name in given.subjects:
        subject = name.removesuffix("-timed")
        totals: collections.Counter[str] = collections.Counter()
        costs: list[float] = []
        for bug in given.bugs or bugs_of(subject, given.build):
            options = given.hunt.split() + ["--no-faults=clock-jump"] * (name != subject)
            if subject not in BINARIES:
                options += ["--replicas=3"] if subject in BUGS else [f"--defect={bug}"]
                options += [subject] * (subject in SUBJECTS and subject not in BUGS)
            for seed in given.seeds:
                folder = given.work / name.lstrip("/") / f"{bug}-{seed}"
                saver = Project(given.saved_by or given.build, folder, subject, bug, [])
                if not saver.save(*options, f"--seed={seed}"):
                    print(f"  {name} {bug}, seed {seed}: not found", flush=True)
                    continue
                if given.saved_by:
                    saver.run("--update", has_bug=False, edit="longer")
                project = Project(given.build, folder, subject, bug, costs)
                if subject not in BINARIES and not project.is_found_by_hunt_alone():
                    print(f"  {name} {bug}, seed {seed}: the hunt alone misses it", flush=True)
                for edit, outcome in project.outcomes():
                    totals[outcome] += 1
                    if outcome != "works":
                        print(f"  {name} {bug}, seed {seed} {edit}: {outcome}", flush=True)
        cost = statistics.median(costs or [0])
        print(f"{name}: {dict(totals)}; a passing test takes {cost:.1f} CPU seconds", flush=True)


if __name__ == "__main__":
    main()
