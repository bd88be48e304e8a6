"""Python runs this before the program, when `serve` has started the program again.

So no module can bind a real clock or draw a real random number, whenever it is imported.
"""

import importlib
import importlib.machinery
import os
import sys
from importlib.util import module_from_spec


def _load(name: str, path: list[str]) -> None:
    spec = importlib.machinery.PathFinder.find_spec(name, path)
    if spec is not None and spec.loader is not None:
        module = sys.modules[name] = module_from_spec(spec)
        spec.loader.exec_module(module)


_here = os.path.dirname(__file__)
sys.path.remove(_here)
_load("stampede", [os.path.dirname(os.path.dirname(_here))])
importlib.import_module("stampede._world").take_over()
os.environ["PYTHONPATH"] = os.environ["PYTHONPATH"].partition(os.pathsep)[2]
_load("sitecustomize", sys.path)  # the one that this file hides
