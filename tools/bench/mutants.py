"""Measures default hunts on bugs that nobody chose: mechanical mutants of three examples.

usage: mutants.py PREFIX DIRECTORY [tuned|untuned]...

PREFIX is an installed Stampede. All mutants of an example are in one program, and the environment
variable MUTANT selects one. `explore` says which are harmful, and DIRECTORY keeps its verdicts.
"""

import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

EXAMPLES = Path(__file__).resolve().parents[2] / "examples"
MUTANTS_PER_EXAMPLE = 24
MAX_RUNS = 20_000
# The options of each search. A mutant is harmful if one of them finds a violation.
PUT, GET = "--invoke=c0 put k a", "--invoke=c0 get k"
SEARCHES = {
    "paxos": [
        [PUT, GET, "--budget=crash=1,repeat=1"],
        [PUT, "--invoke=c1 cas k b c", "--invoke=c1 get k", "--clients=2", "--budget=timer=0"],
        [PUT, "--progress", "--budget=drop=1"],
    ],
    "two-phase-commit": [
        ["--replicas=2", "--operations=1", "--entropy=2", "--budget=timer=1,crash=1"],
        ["--replicas=2", "--operations=2", "--entropy=2", "--budget=repeat=1"],
        ["--replicas=2", "--operations=1", "--progress", "--budget=drop=1"],
    ],
    "chain": [
        ["--operations=3", "--budget=crash=1,repeat=1"],
        ["--operations=2", "--budget=timer.alive=2,timer.check=2"],
        ["--operations=1", "--progress", "--budget=drop=2"],
    ],
}
PRELUDE = """#include <cstdlib>
static const int kMutant = std::atoi(std::getenv("MUTANT"));
"""
OPERAND = r"[\w.]+(?:\(\))?"
# What a line must match, and what takes its place. ON stands for "this mutant is selected".
OPERATORS = {
    "drop": (r"^ +((?:\+\+)?(?!return)[\w.>\[\]-]+(?:\(.*\)| = .*)?;)$", r"if (!ON) { \1 }"),
    "no guard": (r"^ +if \((.*?)\) (return\b.*;)$", r"if (!ON && (\1)) \2"),
    "add =": (rf"(?<=\()({OPERAND}) ([<>]) ({OPERAND})(?=\))", r"ON ? \1 \2= \3 : \g<0>"),
    "drop =": (rf"(?<=\()({OPERAND}) ([<>])= ({OPERAND})(?=\))", r"ON ? \1 \2 \3 : \g<0>"),
    "always equal": (rf"(?<=[( ]){OPERAND} == {OPERAND}(?=[);]| &&| \|\|)", r"(ON || \g<0>)"),
}


def mutate(source: str) -> tuple[str, dict[int, str]]:
    """Returns the source with its mutants, and their descriptions by line number."""
    lines = source.splitlines()
    candidates = [
        (number, name)
        for number, line in enumerate(lines, 1)
        for name, (pattern, _) in OPERATORS.items()
        if re.search(pattern, line)
        and not re.search(r"Defect|Note\(|std::visit", line)
        and re.search(r"[;{}]$|//", lines[number - 2])
    ]
    candidates.sort(key=lambda candidate: hashlib.sha256(repr(candidate).encode()).digest())
    mutants: dict[int, str] = {}
    for number, name in candidates:
        if number not in mutants and len(mutants) < MUTANTS_PER_EXAMPLE:
            pattern, replacement = OPERATORS[name]
            mutants[number] = f"{name}: {lines[number - 1].strip()}"
            replacement = replacement.replace("ON", f"(kMutant == {number})")
            lines[number - 1] = re.sub(pattern, replacement, lines[number - 1], count=1)
    return PRELUDE + "\n".join(lines) + "\n", mutants


def build(example: str, prefix: Path, directory: Path) -> tuple[Path, dict[int, str]]:
    source, mutants = mutate((EXAMPLES / example / "steps.cc").read_text())
    copy, name = directory / example, example.replace("-", "_")
    if not copy.exists() or (copy / "steps.cc").read_text() != source:
        shutil.rmtree(copy, ignore_errors=True)
        shutil.copytree(EXAMPLES / example, copy)
        (copy / "steps.cc").write_text(source)
    options = ["-DCMAKE_BUILD_TYPE=Release", f"-Dstampede_DIR={prefix}/lib/cmake/stampede"]
    for words in (["-Bbuild", *options], ["--build", "build", "--target", f"{name}_explore"]):
        subprocess.run(["cmake", *words], cwd=copy, check=True, stdout=subprocess.DEVNULL)
    return copy / "build" / f"{name}_explore", mutants


def violation(program: Path, mutant: int, *words: str) -> str | None:
    """Returns the command's output if it found a violation."""
    environment = {**os.environ, "MUTANT": str(mutant)}
    done = subprocess.run([program, *words], env=environment, capture_output=True, text=True)
    if done.returncode == 2:
        sys.exit(done.stderr)
    # Code 3 is a finding that does not repeat: the mutant has undefined behavior.
    return done.stdout if done.returncode in (1, 3) else None


def is_harmful(example: str, program: Path, mutant: int) -> bool:
    kept = program.parent / f"verdict-{mutant}.json"
    if not kept.exists():
        searches = (["explore", "--for=2s", *options] for options in SEARCHES[example])
        kept.write_text(json.dumps(any(violation(program, mutant, *one) for one in searches)))
    return bool(json.loads(kept.read_text()))


def runs_until_found(program: Path, mutant: int) -> int | None:
    options = ["--seed=1", "--jobs=1", "--no-shrink", "--format=json", f"--runs={MAX_RUNS}"]
    output = violation(program, mutant, "hunt", *options)
    return None if output is None else int(json.loads(output.splitlines()[-1])["hunt"]["runs"])


def main(prefix: str, directory: str, *halves: str) -> None:
    built = {name: build(name, Path(prefix).resolve(), Path(directory)) for name in SEARCHES}
    for example, (program, _) in built.items():
        if is_harmful(example, program, 0):
            sys.exit(f"{example} fails without a mutant")
    for half in halves or ("tuned", "untuned"):
        results = []
        for example, (program, mutants) in built.items():
            for mutant, text in list(mutants.items())[half == "untuned" :: 2]:
                harmful = is_harmful(example, program, mutant)
                runs = runs_until_found(program, mutant)
                results.append((harmful, runs is not None))
                verdict = "harmful" if harmful else "unknown"
                print(f"{example}:{mutant}\t{verdict}\t{runs or '-'}\t{text}", flush=True)
        found, missed = results.count((True, True)), results.count((True, False))
        print(
            f"{half}: hunts found {found} of {found + missed} harmful mutants, and "
            f"{results.count((False, True))} of the other {len(results) - found - missed}"
        )


if __name__ == "__main__":
    main(*sys.argv[1:])
