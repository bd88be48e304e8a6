"""Measures --baseline and `compare`.

    baseline.py BUILD_FOLDER colors [--seed N] [--only SUBJECT]
    baseline.py BUILD_FOLDER defects [--runs N]

`colors` hunts builds that have an old bug and a harmless edit, with and without a new bug, against
a baseline that has only the old bug. It needs the targets election and election_renumbered.
`defects` compares each hard defect of Raft and VSR with the correct code.
"""

import argparse
import dataclasses
import functools
import json
import os
import shlex
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
# "old new". The pairs of `election` were used for tuning, and share its one invariant. In `jobs`,
# which has a layout, only `hoards` violates another invariant.
PAIRS = {
    "election": "forgets-vote old-vote, old-vote forgets-vote, no-sync old-heartbeat,"
    " old-heartbeat no-sync, heartbeat-clears-vote second-restart, old-vote second-restart,"
    " forgets-vote heartbeat-clears-vote, heartbeat-clears-vote old-vote, old-vote no-sync,"
    " old-heartbeat forgets-vote, no-sync old-vote, forgets-vote old-heartbeat",
    "jobs": "twice hoards, hoards late, hoards twice, late hoards, skips hoards, hoards skips,"
    " twice late, late twice, skips twice, twice skips",
}
EDITS = {"election": ["type", "longer", "round-trip"], "jobs": ["type", "slower", "ping"]}
OPTIONS = {"election": ["--runs=400"], "jobs": ["--runs=30", "--events=150"]}


@dataclasses.dataclass(frozen=True)
class Subject:
    name: str
    build: Path
    seed: int

    def command(self, bugs: str, edit: str) -> str:
        node = f"{sys.executable} -B {HERE.parent.parent / 'tests/nodes/python/jobs.py'}"
        words = [str(self.build / "cli/stampede"), "--node", node]
        if self.name == "election":
            words = [str(self.build / f"bench/election{'_renumbered' if edit == 'type' else ''}")]
        return f"BUG={bugs} EDIT={edit} {shlex.join(words)}"


@functools.cache
def is_red(subject: Subject, bugs: str, edit: str, old: str | None) -> bool:
    words = ["hunt", f"--seed={subject.seed}", "--jobs=1", "--no-shrink", *OPTIONS[subject.name]]
    if old is not None:
        words += ["--baseline", subject.command(old, "")]
    line = f"{subject.command(bugs, edit)} {shlex.join(words)}"
    done = subprocess.run(line, shell=True, capture_output=True, text=True)
    if done.returncode not in (0, 1):
        sys.exit(f"{line}\n{done.stdout}{done.stderr}")
    return done.returncode == 1


def colors(build: Path, seed: int, only: str | None) -> None:
    harmless: dict[tuple[str, str, str], bool] = {}  # whether the hunt was red
    harmful: dict[tuple[str, str, str, str], bool] = {}
    for name, pairs in PAIRS.items():
        subject = Subject(name, build, seed)
        for pair in pairs.split(",") if only in (None, name) else []:
            old, new = pair.split()
            for edit in EDITS[name]:
                alone = harmless[name, old, edit] = is_red(subject, old, edit, old)
                text = f"{name}, {old}, {edit}: {'WRONGLY RED' if alone else 'green'}; with {new}: "
                if is_red(subject, new, edit, None):
                    both = harmful[name, old, new, edit] = is_red(
                        subject, f"{old},{new}", edit, old
                    )
                    print(text + ("red" if both else "WRONGLY GREEN"), flush=True)
                else:
                    print(text + "not counted, because it fails no run", flush=True)
    print(f"wrongly red: {sum(harmless.values())} of {len(harmless)}")
    print(f"wrongly green: {len(harmful) - sum(harmful.values())} of {len(harmful)}")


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
    parser.add_argument("what", choices=["colors", "defects"])
    parser.add_argument("--only", choices=list(PAIRS))
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--runs", type=int, default=1000)
    options = parser.parse_args()
    if options.what == "colors":
        colors(options.build.resolve(), options.seed, options.only)
    else:
        defects(options.build.resolve(), options.runs)
    print(f"{sum(os.times()[2:4]):.0f} CPU seconds")


if __name__ == "__main__":
    main()
