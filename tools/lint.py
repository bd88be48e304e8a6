"""Runs clang-tidy over all C and C++ code that differs from a commit, or over the whole build.

    lint.py BUILD_FOLDER (--base COMMIT | --all) [--jobs N] [--analyzer-nodes N]

Headers take most of clang-tidy's time, so the sources of one target are read as one unit. What
clang-tidy has said of a unit is remembered under a hash of all its inputs, for every clone.
"""

import argparse
import dataclasses
import functools
import hashlib
import json
import operator
import os
import re
import shlex
import subprocess
import sys
import tempfile
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
CONFIG = ROOT / ".clang-tidy"
MEMORY = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "stampede/lint"
# Inputs of tests, and protocols that must not compile.
NOT_CODE = ("tests/data/", "tests/contract/")
HEADERS, SOURCES = (".h", ".hpp"), (".cc", ".cpp", ".c")
PATTERNS = [f"*{suffix}" for suffix in HEADERS + SOURCES]
# Programs in C stand for other people's, so they keep the names and habits of C.
CHECKS_OF_C = "-readability-*,-google-*,-modernize-*,-clang-analyzer-security.insecureAPI.*"
AS_QUOTED = str.maketrans("<>", '""')
DIAGNOSTIC = re.compile(r"^(?:(\S.*?):(\d+):\d+: )?(warning|error): (.*)$", re.M)

# The path from the root, the line, "warning" or "error", and the message.
Finding = tuple[str, int, str, str]


@dataclasses.dataclass
class Unit:
    """Files that are compiled together."""

    files: list[str]
    flags: list[str]

    @functools.cached_property
    def lines(self) -> list[tuple[str, int, str]]:
        """Each line with its origin. Files are pasted, since some checks read only main files."""
        lines: list[tuple[str, int, str]] = []
        for file in self.files:
            earlier = {text.translate(AS_QUOTED) for _, _, text in lines if text[:8] == "#include"}
            for number, text in enumerate((ROOT / file).read_text().split("\n"), 1):
                repeats = text.translate(AS_QUOTED) in earlier
                lines.append((file, number, text + "  // NOLINT" * repeats))
        return lines

    @property
    def text(self) -> str:
        return "".join(f"{text}\n" for _, _, text in self.lines)

    @property
    def language(self) -> str:
        return "c" if self.files[0].endswith(".c") else "c++"

    @functools.cached_property
    def headers(self) -> list[str]:
        """All that it includes. A header that is missing is named too, and clang-tidy fails."""
        words = ["clang", "-x", self.language, *self.flags, "-M", "-MG", "-w", "-"]
        rule = subprocess.run(words, cwd=ROOT, input=self.text, text=True, capture_output=True)
        return [from_root(path) for path in shlex.split(rule.stdout.replace("\\\n", " "))[1:]]


def output_of(*words: str) -> str:
    return subprocess.check_output(words, cwd=ROOT, text=True)


@functools.cache
def from_root(path: str) -> str:
    """Follows the links in include/stampede. A path outside the tree stays absolute."""
    real = (ROOT / path).resolve()
    return str(real.relative_to(ROOT) if real.is_relative_to(ROOT) else real)


@functools.cache
def digest_of(path: str) -> str:
    file = ROOT / path
    return hashlib.sha256(file.read_bytes()).hexdigest() if file.is_file() else ""


def files_of(*git_words: str) -> list[str]:
    listed = output_of("git", *git_words, "-z", "--", *PATTERNS).split("\0")
    return [file for file in listed if (ROOT / file).is_file() and not file.startswith(NOT_CODE)]


def new_lines(base: str) -> dict[str, set[int]]:
    """The lines of the working tree that `base` lacks, by file."""
    new: dict[str, set[int]] = {}
    for file in files_of("ls-files", "--others", "--exclude-standard"):
        new[file] = set(range(1, (ROOT / file).read_text().count("\n") + 2))
    changed = set(files_of("diff", "--name-only", "--no-renames", base))
    # One diff for all files, so that git sees which have only moved.
    diff = ["diff", "--no-color", "--no-ext-diff", "--no-prefix", "-M", "-l0", "-U0", base]
    changes = output_of("git", "-c", "core.quotePath=off", *diff, "--", *PATTERNS)
    parts = re.split(r"^\+\+\+ (.*?)\t?$", changes, flags=re.M)
    for file, hunks in zip(parts[1::2], parts[2::2], strict=True):
        # An include that follows a moved header is not worth a whole unit.
        added = re.findall(r"^\+(?!#include ).*", hunks, re.M)
        if file not in changed or not added:
            continue
        new[file] = set()
        for first, count in re.findall(r"^@@ \S+ \+(\d+)(?:,(\d+))? @@", hunks, re.M):
            new[file].update(range(int(first), int(first) + int(count or 1)))
    return new


def units_of_build(build: Path, files: set[str]) -> list[Unit]:
    """Groups those of `files` that the build compiles, as its unity sources do."""
    units, left = [], set(files)
    for entry in json.loads((build / "compile_commands.json").read_text()):
        sources = [entry["file"]]
        if "/Unity/" in entry["file"]:
            sources = re.findall(r'^#include "(.*)"', Path(entry["file"]).read_text(), re.M)
        if own := [file for file in map(from_root, sources) if file in left]:
            words = shlex.split(entry["command"])
            flags = [flag for flag in words[1 : words.index("-o")] if "-prefix-map=" not in flag]
            units.append(Unit(own, flags + local_includes(own)))
            left.difference_update(own)
    return units


def local_includes(files: list[str]) -> list[str]:
    folders = dict.fromkeys([*(str(Path(file).parent) for file in files), "."])
    return [word for folder in folders for word in ("-iquote", folder)]


def unit_outside_the_build(files: list[str]) -> Unit:
    """For examples, templates, and headers that no new source includes."""
    standard = "-std=gnu17" if files[0].endswith(".c") else "-std=c++20"
    # Examples include from their top. What all templates share includes a template's header.
    above = Path(files[0]).parent.parent
    folders = [above, above / "include", Path("app/cli/templates/request-reply")]
    flags = [standard, "-Wall", "-Wextra", "-Iinclude"]
    flags += local_includes(files)
    if files[0].endswith(HEADERS):  # a main file is expected to use what it defines
        flags += ["-Wno-unused-function", "-Wno-unused-const-variable"]
    return Unit(files, flags + [f"-idirafter{folder}" for folder in folders])


def units_of_change(build: Path, files: set[str], pool: ThreadPoolExecutor) -> list[Unit]:
    sources = {file for file in files if not file.endswith(HEADERS)}
    units = units_of_build(build, sources)
    alone = sources.difference(*(unit.files for unit in units))
    units += [unit_outside_the_build([file]) for file in sorted(alone)]
    included = list(pool.map(operator.attrgetter("headers"), units))
    unread: dict[Path, list[str]] = defaultdict(list)
    for header in sorted(files.difference(sources, *included)):
        unread[Path(header).parent].append(header)
    return units + [unit_outside_the_build(headers) for headers in unread.values()]


def has_error(findings: list[Finding]) -> bool:
    return any(kind == "error" for _, _, kind, _ in findings)


def run_clang_tidy(unit: Unit, options: list[str]) -> list[Finding]:
    with tempfile.TemporaryDirectory() as folder:
        main = Path(folder).resolve() / f"unit{Path(unit.files[0]).suffix}"
        main.write_text(unit.text)
        words = ["clang-tidy", *options, str(main), "--", "-x", unit.language, *unit.flags]
        done = subprocess.run(words, cwd=ROOT, text=True, errors="replace", capture_output=True)
    findings: list[Finding] = []
    for path, line, kind, message in DIAGNOSTIC.findall(done.stdout):
        if path == str(main):
            file, number, _ = unit.lines[min(int(line), len(unit.lines)) - 1]
            findings.append((file, number, kind, message))
        else:
            findings.append((from_root(path or unit.files[0]), int(line or 1), kind, message))
    if done.returncode != 0 and not has_error(findings):
        raise RuntimeError(f"clang-tidy has not read {unit.files[0]}:\n{done.stderr}")
    return findings


def findings_of(unit: Unit, version: str, analyzer_nodes: int) -> tuple[list[Finding], bool]:
    """Also says whether they were remembered."""
    options = ["--quiet", "--config-file=.clang-tidy", "--header-filter=.*"]
    options += [f"--checks={CHECKS_OF_C}"] * (unit.language == "c")
    for flag in "-analyzer-config", f"max-nodes={analyzer_nodes}":
        options += ["--extra-arg=-Xclang", f"--extra-arg={flag}"]
    flags = [flag.replace(str(ROOT), "") for flag in unit.flags]
    read = [(path, digest_of(path)) for path in (str(CONFIG.name), "tools/lint.py", *unit.headers)]
    inputs = json.dumps([version, options, flags, unit.lines, read])
    memory = MEMORY / hashlib.sha256(inputs.encode()).hexdigest()
    if memory.exists():
        return [(a, b, c, d) for a, b, c, d in json.loads(memory.read_text())], True
    findings = run_clang_tidy(unit, options)
    if has_error(findings) and unit.files[0].endswith(HEADERS) and len(unit.files) > 1:
        alone = [Unit([file], unit.flags) for file in unit.files]  # they may define the same name
        findings = [finding for one in alone for finding in run_clang_tidy(one, options)]
    if not has_error(findings):
        MEMORY.mkdir(parents=True, exist_ok=True)
        partial = memory.with_suffix(f".{os.getpid()}")
        partial.write_text(json.dumps(findings))
        partial.rename(memory)
    return findings, False


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="a unity build with clang")
    scope = parser.add_mutually_exclusive_group(required=True)
    scope.add_argument("--base", help="findings count on lines that this commit lacks")
    scope.add_argument("--all", action="store_true", help="they count in each file of the tree")
    parser.add_argument("--jobs", type=int, default=os.cpu_count())
    parser.add_argument("--analyzer-nodes", type=int, default=2000, help="for each function")
    options = parser.parse_args()

    version = output_of("clang-tidy", "--version").split("Host CPU")[0]
    ours = set(files_of("ls-files"))
    with ThreadPoolExecutor(options.jobs) as pool:
        if options.all:
            units = units_of_build(options.build, ours)
            if not units:
                sys.exit(f"{options.build} compiles nothing of this tree")
        else:
            new = new_lines(output_of("git", "merge-base", options.base, "HEAD").strip())
            units = units_of_change(options.build, set(new), pool)
        units.sort(key=lambda unit: -len(unit.lines))
        results = list(
            pool.map(lambda one: findings_of(one, version, options.analyzer_nodes), units)
        )

    def counts(finding: Finding) -> bool:
        file, line, kind, message = finding
        if kind == "error":
            return True
        if options.all:
            return file in ours
        # The analyzer may blame an old line for one that was added or removed before it.
        return file in new and (line in new[file] or "[clang-analyzer-" in message)

    found = sorted(set(filter(counts, (one for findings, _ in results for one in findings))))
    for file, line, kind, message in found:
        print(f"{file}:{line}: {kind}: {message}")
    files = sum(len(unit.files) for unit in units) if options.all else len(new)
    remembered = sum(was_known for _, was_known in results)
    print(
        f"clang-tidy: {len(found)} findings in {files} files. "
        f"It read {len(units) - remembered} units, and {remembered} were remembered."
    )
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
