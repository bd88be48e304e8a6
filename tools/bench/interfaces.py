#!/usr/bin/env python3
"""Times each interface of Stampede on a small and a large input, against another release.

    interfaces.py PREFIX BASELINE_PREFIX [--rounds N] [WORD...]

Both are installed packages. It prints the table of tools/bench/README.md, or the rows whose names
have one of the words. Each package works on projects that it has generated itself.
"""

from __future__ import annotations

import argparse
import os
import statistics
import subprocess
import sys
import tempfile
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
HUNT = "--seed 1 --jobs 1 --no-shrink --keep-going"
LONG = "--strategy swarm --events 20000 --repeat-every 0"
SWARM = "7 --strategy swarm --events {}"
BUILD = "cmake -B build -DCMAKE_BUILD_TYPE=Release && cmake --build build -j 1"
PYTHON = "stampede hunt --node 'python3 node.py' " + HUNT
GO = "stampede hunt --node ./node " + HUNT
CLUSTER = "stampede hunt --cluster cluster.json --repeat-every 0 " + HUNT
HISTORY = "stampede replay " + SWARM + " --history history.jsonl"


@dataclass(frozen=True)
class Interface:
    """The commands run in a folder of their own, and `{}` is one of the sizes."""

    name: str
    command: str
    sizes: tuple[object, ...]
    project: str = ""  # makes the folder `p`, once
    prepare: str = ""  # before each size


def example(name: str) -> str:
    return f'cp -R "$EXAMPLES/{name}" p'


def short_and_long(runs: int) -> tuple[str, str]:
    return f"--runs {runs}", f"--runs {max(2, runs // 20)} {LONG}"


CPP = "stampede new p --protocol replicated-log"
INTERFACES = [
    Interface("hunt of VSR", f"stampede hunt vsr {HUNT} {{}}", short_and_long(600)),
    Interface("first build in C++", f"rm -rf build && {BUILD}", ("",), CPP),
    Interface(
        "hunt of a C++ project",
        f"build/p hunt {HUNT} {{}}",
        short_and_long(600),
        f"{CPP} && cd p && {BUILD} --target p",
    ),
    Interface(
        "hunt of a C library",
        f"build/p hunt {HUNT} {{}}",
        short_and_long(300),
        f"stampede new p --library c && cd p && {BUILD}",
    ),
    Interface(
        "hunt of the Python template",
        PYTHON + " {}",
        short_and_long(60),
        "stampede new p --language python",
    ),
    Interface(
        "hunt of Paxos in Python", PYTHON + " {}", short_and_long(40), example("multi-paxos")
    ),
    Interface(
        "hunt of the Go template",
        GO + " {}",
        short_and_long(60),
        "stampede new p --language go && cd p && go build -o node .",
    ),
    Interface(
        "hunt of Redis",
        CLUSTER + " --runs {}",
        (1, 10),
        "stampede new p --language binary && sed -i s/everysec/always/ p/cluster.json",
    ),
    Interface("hunt of etcd", CLUSTER + " --runs {}", (1, 3), example("etcd")),
    Interface("replay", "stampede replay " + SWARM, (5_000, 50_000)),
    Interface("replay --trace", f"stampede replay {SWARM} --trace t.jsonl", (5_000, 50_000)),
    *(
        Interface(
            f"{command.split()[0]} of a trace",
            f"stampede {command} t.jsonl",
            (5_000, 50_000),
            prepare=f"stampede replay {SWARM} --trace t.jsonl",
        )
        for command in ("replay", "report -o page.html")
    ),
    Interface(
        "run of a scenario",
        "stampede run s.json --jobs 1",
        (5_000, 50_000),
        prepare=f"stampede replay {SWARM} --scenario s.json",
    ),
    Interface(
        "hunt with shrinking",
        "stampede hunt vsr --defect stale-read --seed 1 --jobs 1 --strategy swarm --events {}",
        (2_000, 20_000),
    ),
    Interface("check", "stampede check history.jsonl", (50_000, 500_000), prepare=HISTORY),
    Interface(
        "explore",
        "stampede explore vsr --budget drop=1,timer=2 --jobs 1 --max-states {}",
        (5_000, 50_000),
    ),
]


def cpu_seconds(command: str, folder: Path, prefix: Path) -> float:
    """With the children. A violation or an undecided result is no error here."""
    environment = os.environ | {
        "PATH": f"{prefix}/bin:{os.environ['PATH']}",
        "CMAKE_PREFIX_PATH": str(prefix),
        "EXAMPLES": str(ROOT / "examples"),
    }
    before = os.times()
    done = subprocess.run(
        command, shell=True, cwd=folder, env=environment, capture_output=True, text=True
    )
    after = os.times()
    is_verdict = command.startswith(("stampede", "build/")) and done.returncode in (1, 4)
    if done.returncode != 0 and not is_verdict:
        sys.exit(f"{command} ended with {done.returncode}:\n{done.stdout}{done.stderr}")
    return sum(after[2:4]) - sum(before[2:4])


def measure(interface: Interface, prefixes: list[Path], rounds: int, scratch: Path) -> list[str]:
    """For each size: the seconds, and how many times as fast as the baseline that is."""
    places = []
    for prefix in prefixes:
        folder = Path(tempfile.mkdtemp(dir=scratch))
        cpu_seconds(interface.project or "mkdir p", folder, prefix)
        places.append((folder / "p", prefix))
    cells = []
    for size in interface.sizes:
        for place in places:
            cpu_seconds(interface.prepare.format(size), *place)
        # The two alternate, so a change of the machine's speed hits both.
        command = interface.command.format(size)
        pairs = [[cpu_seconds(command, *place) for place in places] for _ in range(rounds)]
        seconds = statistics.median(new for new, _ in pairs)
        ratio = statistics.median(old / max(new, 0.01) for new, old in pairs)
        cells += [f"{seconds:.2f}", f"{ratio:.1f}"]
    return cells + [""] * (4 - len(cells))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("prefixes", nargs=2, type=lambda path: Path(path).resolve())
    parser.add_argument("words", nargs="*")
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_intermixed_args()
    print("| interface | small input, CPU s | speed-up | large input, CPU s | speed-up |")
    print("|---|---|---|---|---|")
    with tempfile.TemporaryDirectory() as scratch:
        for interface in INTERFACES:
            if any(word in interface.name for word in options.words or [""]):
                cells = measure(interface, options.prefixes, options.rounds, Path(scratch))
                print("|", " | ".join([interface.name, *cells]), "|", flush=True)


if __name__ == "__main__":
    main()
