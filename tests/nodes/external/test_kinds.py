"""An exception is one kind of finding for each type and place, whatever its text."""

import shlex
import sys

from conftest import hunt

NODE = """
import random
import stampede


class Shelf(stampede.Node):
    def on_start(self):
        self.env.set_timer(random.choice(["dust", "sort"]), 0.02)

    def on_timer(self, timer):
        title = " ".join(random.sample(["of", "mice", "war", "and", "men"], random.randint(1, 4)))
        if random.random() < 0.5:
            raise LookupError(title)
        raise LookupError(title)


stampede.serve(Shelf, name="shelf", timers=["dust", "sort"])
"""


def test_two_places_are_two_kinds(tmp_path):
    (tmp_path / "shelf.py").write_text(NODE)
    node = shlex.join([sys.executable, "shelf.py"])
    options = ["--replicas", 1, "--faults", "none", "--keep-going"]
    code, said = hunt(node, *options, runs=24, cwd=tmp_path)
    assert code == 1 and said.count("VIOLATION exception") == 2, said
    assert "more groups of findings" not in said
