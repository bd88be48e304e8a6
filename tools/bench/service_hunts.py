#!/usr/bin/env python3
"""Prints how soon default hunts find the mistakes of examples/raft-service, in CPU seconds.

Tune hunts on the mistakes with odd numbers only. The others show whether a change helps with
mistakes that it was not made for, so they are printed only by number.
"""

import argparse
import contextlib
import dataclasses
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from pathlib import Path

EXAMPLE = Path(__file__).resolve().parents[2] / "examples/raft-service"
HALVES = {"tuned": range(1, 11, 2), "untuned": range(2, 11, 2)}


@dataclasses.dataclass
class Result:
    runs: int
    seconds: float  # of CPU time, with the repetitions of a failing run
    invariant: str  # empty if the hunt has found nothing


def cpu_seconds(root: int) -> float:
    """Counts a process and its descendants, including those that have been waited for."""
    ticks, children = {}, defaultdict(list)
    for stat in Path("/proc").glob("[0-9]*/stat"):
        with contextlib.suppress(OSError):
            fields = stat.read_bytes().rpartition(b")")[2].split()  # see proc_pid_stat(5)
            ticks[int(stat.parent.name)] = sum(map(int, fields[11:15]))
            children[int(fields[1])].append(int(stat.parent.name))
    family = [root]
    for process in family:
        family += children[process]
    return sum(ticks.get(process, 0) for process in family) / os.sysconf("SC_CLK_TCK")


def has_exited(process: int) -> bool:
    """Leaves the process in /proc, so that its final times can be read."""
    return os.waitid(os.P_PID, process, os.WEXITED | os.WNOHANG | os.WNOWAIT) is not None


def hunt(command: str, folder: Path, mistake: int, seed: int, budget: float) -> Result:
    cluster, output = folder / "cluster.json", folder / "output"
    text = (EXAMPLE / "cluster.json").read_text()
    cluster.write_text(text.replace("--mistake=0", f"--mistake={mistake}"))
    words = [command, "hunt", f"--cluster={cluster}", f"--seed={seed}", "--for=24h"]
    words += ["--no-shrink", "--jobs=1", "--format=json"]
    words += ["--disable=replicas apply the same entries"]  # the library has such a race itself
    seconds, is_over = 0.0, False
    with output.open("w") as out:
        process = subprocess.Popen(words, stdout=out, stderr=subprocess.DEVNULL)
    while not is_over and seconds < budget:
        time.sleep(0.2)
        is_over = has_exited(process.pid)
        seconds = max(seconds, cpu_seconds(process.pid))
    process.send_signal(signal.SIGINT)
    code = process.wait()
    lines = [json.loads(line) for line in output.read_text().splitlines()]
    found = [line["finding"]["violation"]["invariant"] for line in lines if "finding" in line]
    if is_over and not found:
        sys.exit(f"The hunt exited with {code} and has no finding: {' '.join(words)}")
    return Result(lines[-1]["hunt"]["runs"], seconds, found[0] if found else "")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("command", help="the path of stampede")
    parser.add_argument("--half", choices=HALVES, default="tuned")
    parser.add_argument("--seeds", type=int, nargs="+", default=[1, 2, 3])
    parser.add_argument("--cpu", type=float, default=90, help="CPU seconds for each hunt")
    options = parser.parse_args()
    found, hunts = 0, 0
    subprocess.run([EXAMPLE / "build.sh"], check=True)  # in place, so the binary is always the same
    with tempfile.TemporaryDirectory() as temporary:
        folder = shutil.copytree(EXAMPLE, Path(temporary) / "service")
        print("mistake  seed  runs  CPU seconds  violation")
        for mistake in HALVES[options.half]:
            for seed in options.seeds:
                result = hunt(options.command, folder, mistake, seed, options.cpu)
                row = f"{mistake:7}{seed:6}{result.runs:6}{result.seconds:13.1f}"
                print(f"{row}  {result.invariant or '-'}", flush=True)
                found += bool(result.invariant)
                hunts += 1
    print(f"{found} of {hunts} hunts found a violation within {options.cpu:g} CPU seconds.")


if __name__ == "__main__":
    main()
