"""Nodes in Python for Stampede.

Derive a class from `Node`, and give it to `serve`. `stampede hunt --node "python3 node.py"` then
hunts it, and so does `hunt` in a test.
"""

from stampede._declarations import Clocks, Faults, Leaders, Role, Versions
from stampede._env import CONNECTION_BROKE, Disk, Env, Error, Message, Request, Timer
from stampede._run import LOST, Call, Draw, Operations, Run, Violation
from stampede._serve import Node, serve
from stampede._testing import find, hunt, run

__all__ = [
    "CONNECTION_BROKE",
    "LOST",
    "Call",
    "Clocks",
    "Disk",
    "Draw",
    "Env",
    "Error",
    "Faults",
    "Leaders",
    "Message",
    "Node",
    "Operations",
    "Request",
    "Role",
    "Run",
    "Timer",
    "Versions",
    "Violation",
    "find",
    "hunt",
    "run",
    "serve",
]
