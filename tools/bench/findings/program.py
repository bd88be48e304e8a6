"""Builds a `stampede` whose VSR and Raft have the defects in the variable PLANTED.

`--defect` plants only one defect, and findings record it. With PLANTED=a,b the program has two
bugs, and Stampede knows as little about them as about those of a user.
"""

from __future__ import annotations

import shlex
import subprocess
import tempfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
USUAL = "return config_.defect == defect;"
FROM_VARIABLE = """
    static const auto planted = [] {
      const char* names = std::getenv("PLANTED");
      const std::string list = "," + std::string(names == nullptr ? "" : names) + ",";
      std::array<bool, EnumNames(Defect{}).size()> on{};
      for (std::size_t i = 0; i < on.size(); ++i)
        on[i] = list.find("," + std::string(EnumNames(Defect{})[i]) + ",") != list.npos;
      return on;
    }();
    return planted[static_cast<std::size_t>(defect)] || config_.defect == defect;
"""


def build(tree: Path, program: Path) -> None:
    """`tree` is a Ninja build directory in which `stampede` is up to date."""
    listing = ["ninja", "-t", "commands", "cli/stampede"]
    commands = subprocess.check_output(listing, cwd=tree, text=True).splitlines()
    link = next(line for line in commands if "-o cli/stampede " in line)
    link = next(part for part in link.split("&&") if "-o cli/stampede " in part)
    headers = tree.resolve() / "planted"
    with tempfile.TemporaryDirectory() as objects:
        for protocol in ("vsr", "raft"):
            name = f"core/{protocol}/replica_step.h"
            text = (ROOT / name).read_text()
            assert USUAL in text, name
            header = headers / "stampede" / name
            header.parent.mkdir(parents=True, exist_ok=True)
            header.write_text("#include <cstdlib>\n" + text.replace(USUAL, FROM_VARIABLE))
            own = f"-o core/{protocol}/CMakeFiles/stampede_{protocol}.dir/"
            for number, line in enumerate(line for line in commands if own in line):
                words = shlex.split(line)
                output = f"{objects}/{protocol}{number}.o"
                flags = [*words[: words.index("-MD")], "-iquote", str(headers)]
                subprocess.run([*flags, "-o", output, "-c", words[-1]], cwd=tree, check=True)
        words = shlex.split(link)
        at = words.index("cli/stampede")
        # The linker prefers these objects to those in the libraries after them.
        words[at : at + 1] = [str(program), *map(str, sorted(Path(objects).iterdir()))]
        subprocess.run(words, cwd=tree, check=True)
