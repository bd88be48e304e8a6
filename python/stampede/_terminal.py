"""Gives Python's debugger the terminal, or makes a finding of a breakpoint that nobody attends."""

import functools
import os
import sys
import termios

from stampede._step import step

# The audit events with which a debugger begins.
EVENTS = frozenset(["builtins.breakpoint", "pdb.Pdb"])


@functools.cache
def _use_terminal() -> None:
    """It stays the standard input and output, because the debugger may stop in any later step."""
    for stream in sys.stdout, sys.stderr:
        stream.flush()
    terminal = os.open("/dev/tty", os.O_RDWR)
    for number in range(3):
        os.dup2(terminal, number)
    os.close(terminal)


def attend(event: str) -> None:
    """Call it for each of EVENTS."""
    is_elsewhere = os.environ.get("PYTHONBREAKPOINT") == "0" or "pydevd" in sys.modules
    if event == "builtins.breakpoint" and is_elsewhere:
        return
    if "STAMPEDE_TERMINAL" not in os.environ:
        step.refuse(
            RuntimeError("a breakpoint needs a terminal"),
            "replay, run and debug stop here on a terminal; PYTHONBREAKPOINT=0 skips breakpoint()",
        )
    _use_terminal()
    termios.tcdrain(0)  # the kernel stops us here, until Stampede has lent us the terminal
