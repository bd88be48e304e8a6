#!/usr/bin/env python3
"""write_references.py STAMPEDE [FOLDER]: writes flags.md and faults.md from what STAMPEDE prints,
and contract.md from the table of the contract.

FOLDER is docs/ by default. tests/nodes/commands/test_references.py fails if the pages there are
out of date.
"""

import re
import subprocess
import sys
from pathlib import Path

import contract

COLUMN = 28

NOTE = """<!-- Do not edit. To write this page again:
     tools/write_references.py build/release/cli/stampede -->
"""

FLAGS = """# Commands and flags

This page has the text of `stampede --help-all`. A flag that several commands share is described
at the first of them. [Verdicts](verdicts.md) explains the exit codes. A protocol's server has
[flags of its own](serving.md#run-a-cluster).
"""

FAULTS = """# Kinds of faults

This page has the text of `stampede list faults`. `--faults`, `--no-faults` and `--fault-rate` take
these names. [Faults, knobs and load](profiles.md) says how to choose them, and what a rate counts.
[Files and sockets](files.md) and [Liveness](liveness.md#permanent-faults) describe the
faults of disks, of connections, and those that last. Only hosted nodes, unchanged programs and
binaries have files and TCP.
"""


def printed(command, *words):
    # The help calls the program by the name under which it was started.
    return subprocess.check_output(["stampede", *words], executable=command, text=True)


def cell(text):
    """Escapes what Markdown would take for markup, outside of backticks."""
    parts = text.split("`")
    parts[::2] = [re.sub(r"([*<\[])", r"\\\1", part) for part in parts[::2]]
    return "`".join(parts).replace("|", r"\|")


def rows_of(lines):
    """The text of a row begins at COLUMN, or in the next line if its name is too long for that."""
    rows = []
    for line in lines:
        if line[:COLUMN].isspace():
            rows[-1][1] += " " + line.strip()
        elif line[COLUMN - 1 : COLUMN] == " ":
            rows.append([line[:COLUMN].strip(), line[COLUMN:]])
        else:
            rows.append([line.strip(), ""])
    return [(name, text.strip()) for name, text in rows]


def table(head, rows):
    body = "".join(f"| `{name}` | {cell(text)} |\n" for name, text in rows)
    return f"\n| {head} | meaning |\n|---|---|\n{body}"


def commands_of(help_text):
    """Yields the name of each command, the text before its tables, and their rows by head."""
    usage = r"^(.*)\nUsage: (.*)\n"
    parts = re.split(usage, help_text, flags=re.MULTILINE)[1:]
    for start in range(0, len(parts), 3):
        title, line, rest = parts[start : start + 3]
        name = line.split()[1] if start else "stampede"
        text = f"\n## {name}\n\n`{line}`: {cell(title)}.\n"
        tables = {}
        for paragraph in rest.strip().split("\n\n"):
            head, *lines = paragraph.split("\n")
            if head == "Examples:":
                pairs = re.findall(r"^  (\S.*)\n((?:    .*\n)+)", paragraph + "\n", re.MULTILINE)
                examples = "".join(f"# {' '.join(why.split())}\n{call}\n" for call, why in pairs)
                text += f"\n```\n{examples}```\n"
            elif head.endswith(":"):
                tables[head.removesuffix(":")] = rows_of(lines)
        yield name, text, tables


def shared(rows, earlier):
    """Says which of `rows` the `earlier` tables have: whole tables by head, other rows by name."""
    by_command = {}
    for (command, head), theirs in earlier.items():
        names = [f"`{row[0].split(', ')[-1].split()[0]}`" for row in theirs if row in rows]
        if len(names) == len(theirs) > 1:
            names = [f'"{head}"']
        if names:
            by_command.setdefault(command, []).extend(names)
    places = [f"[{name}](#{name}): {', '.join(what)}" for name, what in by_command.items()]
    return f"\nIt also takes these of {'; of '.join(places)}.\n" if places else ""


def flags(help_text):
    page, links = "", []
    earlier = {}  # The rows that the page has so far, by command and head.
    for command, text, tables in commands_of(help_text):
        known = {row for rows in earlier.values() for row in rows}
        note = shared([row for rows in tables.values() for row in rows], earlier)
        own = {}
        for head, rows in tables.items():
            new = [row for row in rows if row not in known]
            if new:  # What is left of a shared table joins the command's own options.
                own.setdefault(head if new == rows else "Options", []).extend(new)
        earlier.update({(command, head): rows for head, rows in own.items()})
        page += text + "".join(table(head, rows) for head, rows in own.items()) + note
        links.append(f"[{command}](#{command})")
    return f"{FLAGS}\n{', '.join(links[1:])}\n{page}"


def faults(listing):
    rows = (line.split(maxsplit=1) for line in listing.splitlines())
    body = "".join(f"| `{name}` | {cell(text)} |\n" for name, text in rows)
    return f"{FAULTS}\n| fault | what happens |\n|---|---|\n{body}"


def main():
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    command = sys.argv[1]
    folder = Path(sys.argv[2]) if len(sys.argv) == 3 else Path(__file__).parent.parent / "docs"
    (folder / "flags.md").write_text(NOTE + flags(printed(command, "--help-all")))
    (folder / "faults.md").write_text(NOTE + faults(printed(command, "list", "faults")))
    (folder / "contract.md").write_text(NOTE + contract.page())


if __name__ == "__main__":
    main()
