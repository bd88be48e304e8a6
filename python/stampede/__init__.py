"""Nodes in Python for Stampede.

Derive a class from `Node`, and give it to `serve`. `stampede hunt --node "python3 node.py"` then
hunts it, and so does `hunt` in a test.
"""

from stampede._declarations import Clocks, Faults, Role
from stampede._env import Disk, Env, Error, Message, Request, Timer
from stampede._serve import Node, serve
from stampede._testing import find, hunt, run

__all__ = [
    "Clocks",
    "Disk",
    "Env",
    "Error",
    "Faults",
    "Message",
    "Node",
    "Request",
    "Role",
    "Timer",
    "find",
    "hunt",
    "run",
    "serve",
]
