"""Reads the table of the contract (core/contract/table.h), and writes docs/contract.md from it."""

import re
from dataclasses import dataclass, replace
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent

# Each header with rows, the title of its first rows, and what the page says before them.
HEADERS = {
    "core/contract/protocol_members.h": ("", ""),
    "core/parts/part_members.h": (
        "A protocol with parts",
        "`P` is the struct that [embeds the parts](groups-and-parts.md#a-part).",
    ),
    "invariants/internal/invariant_members.h": (
        "Invariants",
        "An invariant without memory can be [one function](your-own-protocol.md#what-must-hold).",
    ),
    "adapters/hosted/internal/node_members.h": (
        "A hosted class",
        "The class in [`Hosted<Node>`](bring-your-code.md).",
    ),
    "adapters/posix/internal/program_members.h": (
        "A linked program",
        "The struct in [`Posix<Program>`](unchanged-code.md).",
    ),
}

INTRODUCTION = """# The contract in C++

This page lists each member that Stampede looks for in a protocol `P` and in the classes around it.
All must be public. [Your own protocol](your-own-protocol.md) shows the first ones in use.

- A member with one of these names and another signature is a compile error, which shows the right
  signature. If yours has another purpose, rename it. A nested type may have the name of a function.
- C++ cannot list members or overloads. So a misspelt name is not detected, and a mistyped overload
  beside a right one only if it is a public handler whose parameters are nearly right.
  `hunt --dry-run` lists the members that were found, and the defaults in force.
- A protocol must not be `final`. In another `final` class, a private member goes unnoticed.
- Square brackets mark an optional parameter.
"""


@dataclass(frozen=True)
class Row:
    header: str
    table: str  # its namespace
    section: str
    kind: str  # FUNCTION, METHOD, CONSTANT, MEMBER or TYPE
    name: str
    signature: str
    default: str
    meaning: str  # empty if the row is borrowed from another table


def split_arguments(text: str) -> list[str]:
    """Splits at the commas outside of strings and parentheses. Adjacent strings become one."""
    parts, depth = [""], 0
    for token in re.findall(r'"(?:[^"\\]|\\.)*"|.', " ".join(text.split()).replace('" "', "")):
        depth += (token == "(") - (token == ")")
        if token == "," and depth == 0:
            parts.append("")
        else:
            parts[-1] += token
    return [part.strip().strip('"') for part in parts]


def describe(kind: str, arguments: list[str]) -> tuple[str, str, str]:
    """The name, signature and default of a row, as the macros of table.h make them."""
    first, second, third = arguments[:3]
    if kind in ("FUNCTION", "METHOD"):
        static = "static " if kind == "FUNCTION" else ""
        return second, f"{static}{first} {second}{third}", arguments[3]
    if kind == "CONSTANT":
        return second, f"static constexpr {first} {second}", f"`{third}`" if third else ""
    return first, second, third


def read_rows() -> list[Row]:
    item = re.compile(
        r"^namespace (?:\w+::)*(?P<table>\w+_rows) \{"
        r"|^// --- (?P<section>.*) ---$"
        r"|^STAMPEDE_ADD_ROW\(\w+::(?P<borrowed>\w+)Row\);"
        r"|(?P<comment>(?:^// (?!---).*\n)+)"
        r"STAMPEDE_(?P<kind>FUNCTION|METHOD|CONSTANT|MEMBER|TYPE)\("
        r"(?P<arguments>(?s:.*?))\);\n(?=\S|\n)",
        re.MULTILINE,
    )
    rows: list[Row] = []
    for header, (section, _) in HEADERS.items():
        table = ""
        for found in item.finditer((ROOT / header).read_text()):
            table, section = found["table"] or table, found["section"] or section
            if found["borrowed"]:
                row = next(row for row in rows if row.name == found["borrowed"])
                rows.append(replace(row, header=header, table=table, section=section, meaning=""))
            elif found["kind"]:
                described = describe(found["kind"], split_arguments(found["arguments"]))
                meaning = " ".join(line[3:] for line in found["comment"].splitlines())
                rows.append(Row(header, table, section, found["kind"], *described, meaning))
    return rows


def page() -> str:
    text, rows = INTRODUCTION, read_rows()
    for section in dict.fromkeys(row.section for row in rows):
        own = [row for row in rows if row.section == section]
        text += f"\n## {section}\n\n{HEADERS[own[0].header][1]}".rstrip() + "\n"
        text += "\n| member | meaning | default |\n|---|---|---|\n"
        for row in own:
            if row.meaning:
                text += f"| `{row.signature}` | {row.meaning} | {row.default} |\n"
        if borrowed := [f"`{row.name}`" for row in own if not row.meaning]:
            text += f"\nAs above: {', '.join(borrowed)}.\n"
    return text
