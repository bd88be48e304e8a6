"""Hunts and scenarios as tests, for pytest or unittest."""

import os
import re
import shlex
import sys
import warnings
from collections.abc import Collection

Path = str | os.PathLike[str]

_FOUND = 1  # the exit code of a violation
_NEEDLESS = "the defect does not count as found"
_WARNING = "      warning: "


def _command() -> str | None:
    """The command that was installed with this package need not be on the PATH, as in a venv."""
    import pathlib  # nodes are spared these imports, and that of subprocess
    import shutil

    if os.environ.get("STAMPEDE"):
        return shutil.which(os.environ["STAMPEDE"])
    for prefix in pathlib.Path(__file__).parents[:5]:
        command = prefix / "bin/stampede"
        if command.is_file() and (prefix / "share/stampede/python").is_dir():
            return str(command)
    return shutil.which("stampede")


def _stampede(node: Path, arguments: list[str], expected: int) -> str:
    import subprocess

    __tracebackhide__ = True
    program = _command()
    if program is None:
        raise FileNotFoundError("the command stampede is not on the PATH, nor named by STAMPEDE")
    command = [program, *arguments, "--node", shlex.join([sys.executable, os.fspath(node)])]
    done = subprocess.run(command, capture_output=True, text=True, errors="replace", check=False)
    if done.returncode != expected:
        raise AssertionError(
            f"{shlex.join(command)}\nexited with {done.returncode}, not {expected}:\n"
            f"{done.stdout}{done.stderr}"
        )
    return done.stdout


def _hunt(options: tuple[str, ...], runs: int, seed: int, defect: str | None) -> list[str]:
    planted = ["--defect", defect] if defect else []
    return ["hunt", "--runs", str(runs), "--seed", str(seed), *planted, *options]


def _without_colors(said: str) -> str:
    return re.sub(r"\x1b\[[0-9;]*m", "", said)


def _violations_in(said: str) -> list[str]:
    headline = r"^VIOLATION(?: by \S+ it broke the rule that)? (.+)"
    return re.findall(headline, _without_colors(said), re.MULTILINE)


def hunt(node: Path, *options: str, runs: int = 100, seed: int = 1) -> str:
    """Hunts the nodes of the script `node`, and returns what the hunt printed.

    Raises AssertionError if it finds something, or if a check had nothing to look at. `options`
    are those of `stampede hunt`.
    """
    __tracebackhide__ = True
    return _stampede(node, _hunt(options, runs, seed, None), 0)


def find(
    node: Path,
    *options: str,
    defect: str | None = None,
    violation: str | Collection[str] | None = None,
    runs: int = 1000,
    seed: int = 1,
) -> str:
    """Like `hunt`, but raises AssertionError unless the hunt finds a violation.

    `violation` is the name that the hunt prints after VIOLATION, or several names. With it, any
    other violation raises too, such as the `exception` of a typing error.
    """
    __tracebackhide__ = True
    said = _stampede(node, _hunt(options, runs, seed, defect), _FOUND)
    if _NEEDLESS in said:
        raise AssertionError(f"the finding does not need the planted defect:\n{said}")
    if violation is not None:
        expected = [violation] if isinstance(violation, str) else list(violation)
        found = _violations_in(said)
        if not found or any(
            {name, name.removeprefix("assertion ")}.isdisjoint(expected) for name in found
        ):
            raise AssertionError(f"the hunt found {found}, not {' or '.join(expected)}:\n{said}")
    return said


def run(node: Path, *scenarios: Path) -> str:
    """Runs scenario files or folders. Raises AssertionError unless each ends as it expects.

    Options of `stampede run`, such as "--search=near", may be among them. The command's warnings
    become Python warnings.
    """
    __tracebackhide__ = True
    said = _stampede(node, ["run", *(os.fspath(one) for one in scenarios)], 0)
    file = ""
    for line in _without_colors(said).splitlines():
        if line.startswith("ok "):
            file = line.removeprefix("ok ").strip()
        elif line.startswith(_WARNING):
            warnings.warn(f"{file}: {line.removeprefix(_WARNING)}", stacklevel=2)
    return said
