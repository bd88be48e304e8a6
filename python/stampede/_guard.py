"""Keeps nodes from real files, sockets, processes and threads, until the program has ended.

An audit hook refuses what Python itself does, and names the place. Descriptors from the program's
start get stand-ins. The kernel refuses what code in C does to files. _exit.py has the exceptions.
"""

import contextlib
import ctypes
import fcntl
import gc
import importlib
import io
import logging
import os
import re
import socket
import stat
import struct
import sys
from collections.abc import Callable
from typing import Any

from stampede import _terminal, _world
from stampede._exit import Exit
from stampede._step import is_called_by, step

_FILES = "change real files", "use env.disk, and for its log print or logging"
_SOCKETS = "use real sockets", "call env.send"
_PROCESSES = "start or signal processes", "its steps must repeat"
_THREADS = "start threads", "its steps must repeat"
_ALARMS = "set real alarms", "set a timer"

# By the names of audit events.
_REFUSED = {
    event: refusal
    for refusal, events in {
        _FILES: "open os.chmod os.chown os.link os.mkdir os.mkfifo os.mknod os.remove"
        " os.removexattr os.rename os.rmdir os.setxattr os.symlink os.truncate os.utime"
        " dbm.open sqlite3.connect",
        _SOCKETS: "socket.bind socket.connect socket.getaddrinfo socket.gethostbyaddr"
        " socket.gethostbyname socket.getnameinfo socket.sendmsg socket.sendto socket.sethostname",
        _PROCESSES: "os.exec os.fork os.forkpty os.kill os.killpg os.posix_spawn os.system"
        " subprocess.Popen _posixsubprocess.fork_exec",
        _THREADS: "_thread.start_new _thread.start_new_thread _thread.start_joinable_thread",
        _ALARMS: "signal.alarm signal.setitimer",
    }.items()
    for event in events.split()
}
# Some versions of Python, or all, have no event for these functions.
_UNAUDITED = (
    "dbm.open os.mkfifo os.mknod signal.alarm signal.setitimer _posixsubprocess.fork_exec"
    " _thread.start_new _thread.start_new_thread _thread.start_joinable_thread"
)
_DEVICES = ("/dev/null", "/dev/stdout", "/dev/stderr", "/dev/tty")
_WRITES = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC
# Tools that watch the program. They may write their results.
_TOOLS = ("coverage", "cProfile", "profile", "profiling", "debugpy", "pydevd")

_libc = ctypes.CDLL(None)
_exit: Exit | None = None


def _is_harmless(event: str, arguments: tuple[Any, ...]) -> bool:
    first = arguments[0] if arguments else None
    first = os.fsdecode(first) if isinstance(first, bytes) else first
    if event == "open":
        return not arguments[2] & _WRITES or isinstance(first, int) or str(first) in _DEVICES
    if event == "os.mkdir":
        return arguments[2] == -1 and os.path.isdir(arguments[0])
    if event == "dbm.open":
        return len(arguments) < 2 or arguments[1] == "r"
    if event == "sqlite3.connect":
        return bool(re.match(r"(file:)?:memory:|file:.*[?&]mode=(ro|memory)\b|$", str(first)))
    if event in ("socket.getaddrinfo", "socket.gethostbyname"):  # these need no name server
        return bool(re.fullmatch(r"localhost|\d+(\.\d+){3}|.*:.*|", str(first or "")))
    return event == "os.kill" and first == os.getpid()


def _error(refusal: tuple[str, str]) -> RuntimeError:
    return RuntimeError(f"a node does not {refusal[0]}: {refusal[1]}")


def _audit(event: str, arguments: tuple[Any, ...]) -> None:
    if event in _terminal.EVENTS:
        _terminal.attend(event)
    if event in _REFUSED and not _is_harmless(event, arguments) and not is_called_by(_TOOLS):
        if _REFUSED[event] is _FILES and _exit is not None and _exit.allows(event, arguments):
            return
        names = [repr(one) for one in arguments[:2] if isinstance(one, (str, bytes, os.PathLike))]
        step.refuse(_error(_REFUSED[event]), f"refused: {event} {' '.join(names)}")


def _unaudited() -> _world.Replacements:
    def audited(event: str, real: Callable[..., Any]) -> Callable[..., Any]:
        def call(*arguments: Any, **named: Any) -> Any:
            _audit(event, (*arguments, *named.values()))
            return real(*arguments, **named)

        return call

    for event in _UNAUDITED.split():
        module, name = event.split(".")
        real = getattr(importlib.import_module(module), name, None)
        if real is not None:
            yield real, audited(event, real)


def _keep_logging() -> set[int]:
    """Log files that are open stay so; returns their descriptors. Later ones go to findings."""

    def stop_rotation(handler: logging.Handler) -> None:
        vars(handler)["doRollover"] = lambda: None

    def open_story(handler: logging.Handler) -> Any:
        stop_rotation(handler)
        return open(2, "w", buffering=1, errors="backslashreplace", closefd=False)  # noqa: SIM115

    setattr(logging.FileHandler, "_open", open_story)  # noqa: B010
    descriptors = set()
    for reference in vars(logging)["_handlerList"]:
        with contextlib.suppress(AttributeError, OSError, TypeError, ValueError):
            stop_rotation(reference())
            descriptors.add(reference().stream.fileno())
    return descriptors


def _ask_the_kernel(but_new_files: bool = False) -> bool:
    """Denies this thread all changes of files and all TCP, if the kernel has landlock(7).

    The kernel cannot tell a new file from an old one, so `but_new_files` allows writes to both.
    """
    create_ruleset, add_rule, restrict_self, no_new_privileges = 444, 445, 446, 38
    write_file, remove_and_make, refer, truncate = 1 << 1, 0x1FF << 4, 1 << 13, 1 << 14
    make_file = 1 << 8

    def call(function: Any, *arguments: int | bytes) -> int:
        return int(function(*(ctypes.c_long(a) if isinstance(a, int) else a for a in arguments)))

    version = call(_libc.syscall, create_ruleset, 0, 0, 1)
    if version < 1:
        return False
    of_files = write_file | remove_and_make | refer * (version >= 2) | truncate * (version >= 3)
    if but_new_files:
        of_files &= ~(write_file | make_file)
    denied = struct.pack("=QQ", of_files, 0b11 * (version >= 4))
    rules = call(_libc.syscall, create_ruleset, denied, len(denied), 0)
    if rules < 0:
        return False
    for device in () if but_new_files else _DEVICES:
        with contextlib.suppress(OSError):
            path = os.open(device, os.O_PATH)
            call(_libc.syscall, add_rule, rules, 1, struct.pack("=Qi", write_file, path), 0)
            os.close(path)
    call(_libc.prctl, no_new_privileges, 1, 0, 0, 0)
    is_on = call(_libc.syscall, restrict_self, rules, 0) == 0
    os.close(rules)
    return is_on


def _refuse_mapped_files() -> None:
    with contextlib.suppress(OSError), open("/proc/self/maps", errors="replace") as maps:
        for path in re.findall(r"^\S+ .w.s(?: +\S+){3} +(.+)", maps.read(), re.MULTILINE):
            if os.path.isfile(path):
                sys.exit(f"stampede: {path} is mapped for writing, so nodes could change it")


class Guard:
    """Making it turns the guard on, for good."""

    def __init__(self) -> None:
        global _exit
        self._files: list[tuple[int, str]] = []  # stand-ins, and the paths of the real ones
        self._buffers: list[io.IOBase] = []
        self._listeners: list[socket.socket] = []  # the far ends of stand-ins for sockets
        sys.dont_write_bytecode = True
        logs = _keep_logging()
        # Neither a descriptor nor the kernel can tell a tool from a node.
        tool = next((tool for tool in _TOOLS if tool in sys.modules), None)
        self.gap = ""  # what is not guarded, for the hello
        if tool is not None:
            self.gap = f"code in C, and files and sockets that are open, since {tool} is loaded"
            _exit = Exit(None)
        else:
            _refuse_mapped_files()
            self._replace_descriptors(logs)
            _exit = Exit(lambda: _ask_the_kernel(but_new_files=True))
            if not _ask_the_kernel():
                self.gap = "code in C can change real files, since the kernel has no Landlock"
        _world.replace(_unaudited())
        sys.addaudithook(_audit)

    def _replace_descriptors(self, logs: set[int]) -> None:
        files, sockets = [], []
        for name in os.listdir("/proc/self/fd"):
            with contextlib.suppress(OSError):
                number, status = int(name), os.fstat(int(name))
                if os.get_inheritable(number) or number in logs:  # Python has not opened the first
                    continue
                if stat.S_ISSOCK(status.st_mode):
                    sockets.append(number)
                elif stat.S_ISREG(status.st_mode) and status.st_nlink > 0:
                    files += [number] if fcntl.fcntl(number, fcntl.F_GETFL) & _WRITES else []
        for one in gc.get_objects() if files else []:
            with contextlib.suppress(AttributeError, OSError, ValueError):
                if issubclass(type(one), io.IOBase) and one.fileno() in files:
                    one.flush()
                    self._buffers.append(one)
        for number in files:
            self._replace_file(number)
        for number in sockets:
            self._replace_socket(number)

    def _replace_file(self, number: int) -> None:
        import tempfile  # most programs are spared this import

        with tempfile.TemporaryFile() as nameless:
            copy = os.dup(nameless.fileno())
        self._files.append((copy, os.readlink(f"/proc/self/fd/{number}")))
        if fcntl.fcntl(number, fcntl.F_GETFL) & os.O_RDWR:
            while os.sendfile(copy, number, os.fstat(copy).st_size, 1 << 30):
                pass
        os.lseek(copy, os.lseek(number, 0, os.SEEK_CUR), os.SEEK_SET)
        os.utime(copy, (0, 0))
        os.dup2(copy, number, inheritable=False)

    def _replace_socket(self, number: int) -> None:
        with socket.socket(fileno=os.dup(number)) as real, contextlib.suppress(OSError):
            if not (real.getsockname() or real.getpeername()):
                return  # one of a pair, as an event loop has it
            near, far = socket.socketpair()
            far.setblocking(False)
            os.dup2(near.fileno(), number, inheritable=False)
            near.close()
            self._listeners.append(far)

    def after_step(self) -> None:
        """Makes a finding if the step has written to a stand-in."""
        for buffer in self._buffers:
            with contextlib.suppress(OSError, ValueError):
                buffer.flush()
        for copy, path in self._files:
            if os.fstat(copy).st_mtime != 0:
                step.fail(_error(_FILES), f"refused: a write to {path}")
                _libc.futimens(copy, bytes(32))  # os.utime is refused
        for listener in self._listeners:
            with contextlib.suppress(OSError):
                while listener.recv(1 << 16):
                    step.fail(_error(_SOCKETS), "refused: a write to a socket of the program")
