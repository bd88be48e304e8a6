#!/usr/bin/env python3
"""Measures how often a hunt's default output shows the step that went wrong, and its change.

    guilty.py build/release/cli/stampede --protocol vsr
    guilty.py build/release/cli/stampede --node "python3 $PWD/examples/multi-paxos/node.py"
    guilty.py hosted-build/hosted_log --hides-state

Each planted defect is hunted once. Its shrunk scenario then runs with and without the defect, and
the first step whose effects or state differ is the guilty one.
"""

from __future__ import annotations

import argparse
import json
import re
import subprocess
import tempfile
from collections import Counter
from pathlib import Path
from typing import Any

Step = dict[str, Any]
LONG_RUN = 45  # steps


def differences(a: Any, b: Any, path: str = "") -> set[str]:
    """The paths of the values that differ, spelled as in a finding."""
    if isinstance(a, list) and isinstance(b, list):
        a, b = dict(enumerate(a)), dict(enumerate(b))
    if not (isinstance(a, dict) and isinstance(b, dict)):
        return set() if a == b else {path[1:]}
    return {one for key in {*a, *b} for one in differences(a.get(key), b.get(key), f"{path}.{key}")}


def steps_of(program: list[str], scenario: dict[str, Any], folder: Path) -> list[Step]:
    def call(*words: object) -> None:
        subprocess.run([program[0], *map(str, words), *program[1:]], capture_output=True)

    file, trace, whole = (folder / name for name in ("run.json", "run.jsonl", "whole.jsonl"))
    file.write_text(json.dumps(scenario))
    call("run", file, "--trace", trace, "--search", "none")
    call("replay", trace, "--trace", whole, "--states", "--whole")
    steps = [step for step in map(json.loads, whole.read_text().splitlines()) if "effects" in step]
    trace.unlink()
    whole.unlink()
    return [step for step in steps if "name" in step]


def guilty_step(wrong: list[Step], right: list[Step], hides: bool) -> tuple[int, set[str]] | None:
    """Its number, and its changes: those that the defect made, or else all."""
    states: dict[str, Any] = {}
    for one, other in zip(wrong, right, strict=False):
        before, states[one["node"]] = states.get(one["node"], one["state"]), one["state"]
        if all(one[key] == other[key] for key in ("name", "effects", "state")):
            continue
        changes = differences(before, one["state"])
        # Such a node reports a change only once it is durable.
        reveals = hides and one["name"].startswith("sync#") and not one["effects"]
        number = one["because" if reveals else "step"]
        return number, changes & differences(one["state"], other["state"]) or changes
    return None


def rows_of(output: str) -> dict[int, str]:
    """The state column of each step of the timeline, with the lines that continue it."""
    head = re.search(r"^ +step +(?:ms +)?node +event(?: +(state))?$", output, re.MULTILINE)
    if not head:
        return {}
    column = head.start(1) - head.start() if head[1] else 1000
    table = output[head.end() :].partition("\n\n")[0] + "\n"
    rows = re.finditer(r"^  [ !x] +(\d+) .*\n(?: {12,}.*\n)*", table, re.MULTILINE)
    return {
        int(row[1]): " ".join(
            line[column:].strip()
            for line in row[0].splitlines()
            if line[column - 2 : column] == "  "
        )
        for row in rows
    }


def spellings(path: str) -> set[str]:
    """A row shows a short list or object whole, and says once what is also in a durable copy."""
    parts = re.sub(r"^(summary|state)\.", "", path).split(".")
    if parts == ["leading"]:
        return {"leader"}
    return {
        ".".join(parts[first:end]) for first in (0, 1) for end in range(first + 1, len(parts) + 1)
    }


def is_shown(output: str, step: int, changes: set[str]) -> str:
    row = rows_of(output).get(step)
    if row is None:
        return "step missing"
    # A value that is left out does not count.
    changed = " " + row.partition("unchanged:")[0]
    names = {name for path in changes for name in spellings(path) if not name.isdigit()}
    named = any(
        re.search(rf" {re.escape(name)}(,|$|\.\S+ | )(?!\.\.\.(,|$))", changed) for name in names
    )
    return "shown" if named or not changes else "change missing"


def measure(options: argparse.Namespace, program: list[str], defect: str, folder: Path) -> str:
    hunt = [options.program, "hunt", *options.protocol, *program[1:], "--defect", defect]
    hunt += ["--seed", str(options.seed), "--runs", str(options.runs), "--jobs", "1", "-o", "found"]
    hunt += ["--shrink-runs", str(options.shrink_runs)] if options.shrink_runs else []
    output = subprocess.run(hunt, cwd=folder, capture_output=True, text=True).stdout
    (folder / "output.txt").write_text(output)
    files = sorted(folder.glob("found/groups/*/story.json"))
    if not files:
        return "not found"
    scenario = json.loads(files[0].read_text())
    wrong = steps_of(program, scenario, folder)
    del scenario["defect"]
    scenario.pop("without_defect", None)
    guilty = guilty_step(wrong, steps_of(program, scenario, folder), options.hides_state)
    # An assertion has no effect, so its step may be the first that differs.
    step, changes = guilty or (wrong[-1]["step"], set())
    shown = rows_of(output)
    # Every rule shows a short run whole, and the violating step.
    is_long = len(wrong) >= LONG_RUN and step != wrong[-1]["step"]
    result = f"{'long' if is_long else 'short'}, {is_shown(output, step, changes)}"
    print(f"{defect}: step {step} of {len(wrong)}, {len(shown)} rows, {result}", flush=True)
    return result


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=lambda path: str(Path(path).resolve()))
    parser.add_argument("--protocol", nargs=1, default=[])
    parser.add_argument("--node", help="with an absolute path")
    parser.add_argument("--hides-state", action="store_true", help="for hosted nodes")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--runs", type=int, default=1000)
    parser.add_argument("--shrink-runs", type=int, help="a small number gives longer findings")
    parser.add_argument("--every", type=int, default=1, help="take only every Nth defect")
    parser.add_argument("--first", type=int, default=0)
    parser.add_argument("--keep", type=Path, help="a new directory for the hunts")
    options = parser.parse_args()
    options.hides_state |= bool(options.node)
    program = [options.program, *(["--node", options.node] if options.node else [])]
    listing = [options.program, "list", "defects", *options.protocol, *program[1:]]
    defects = re.findall(
        r"^  ([a-z][\w-]*)", subprocess.check_output(listing, text=True), re.MULTILINE
    )
    results: Counter[str] = Counter()
    with tempfile.TemporaryDirectory() as scratch:
        for defect in defects[options.first :: options.every]:
            folder = (options.keep or Path(scratch)) / defect
            folder.mkdir(parents=True)
            results[measure(options, program, defect, folder)] += 1
    for result, count in sorted(results.items()):
        print(f"{count:4} {result}")


if __name__ == "__main__":
    main()
