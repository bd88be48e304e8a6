"""Uses a flag, request or option of the manual pages, and prints the result: flag_probes.py NAME"""

import ctypes
import errno
import fcntl
import mmap
import os
import resource
import select
import signal
import socket
import struct
import sys
import termios
import threading
import time

libc = ctypes.CDLL(None, use_errno=True)
SOL, TCP, IP = socket.SOL_SOCKET, socket.IPPROTO_TCP, socket.IPPROTO_IP


def c(name, *arguments):
    if (result := getattr(libc, name)(*arguments)) == -1:
        raise OSError(ctypes.get_errno(), name)
    return result


def attempt(call, *arguments):
    try:
        return call(*arguments)
    except OSError as error:
        return errno.errorcode[error.errno]


def connection():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return socket.create_connection(listener.getsockname()), listener.accept()[0]


def datagrams():
    receiver, sender = (socket.socket(type=socket.SOCK_DGRAM) for _ in range(2))
    receiver.bind(("127.0.0.1", 0))
    sender.connect(receiver.getsockname())
    return sender, receiver


def new_file(flags=0):
    return os.open(f"file{time.monotonic_ns()}", os.O_RDWR | os.O_CREAT | flags)


def ask(number, request):
    return struct.unpack("i", fcntl.ioctl(number, request, bytes(4)))[0]


# --- These are simulated, or are hints: the result is that of Linux, and nothing is excused.


def direct_io():
    file, page = new_file(os.O_DIRECT), memoryview(mmap.mmap(-1, 8192))
    parts = page[:4096], page[1:4097], page[:100]
    results = [attempt(os.pwrite, file, part, 0) for part in parts]
    results.append(attempt(os.writev, file, [page[3:4099]]))
    for flags in (0, os.O_DIRECT):
        fcntl.fcntl(file, fcntl.F_SETFL, flags)
        results += [
            attempt(os.pwrite, file, b"tail", 0),
            fcntl.fcntl(file, fcntl.F_GETFL) & os.O_DIRECT,
        ]
    return results


def closes_that_drop_locks():
    def is_free(path):
        if os.fork() == 0:
            os._exit(
                attempt(fcntl.lockf, os.open(path, os.O_RDWR), fcntl.LOCK_EX | fcntl.LOCK_NB)
                is None
            )
        return os.wait()[1] != 0

    results = []
    for close in (
        str,
        os.close,
        lambda one: os.dup2(0, one),
        lambda one: os.closerange(one, one + 1),
    ):
        fcntl.lockf(os.open("locked", os.O_RDWR | os.O_CREAT), fcntl.LOCK_EX)
        close(os.open("locked", os.O_RDWR))
        results.append(is_free("locked"))
    return results


def peek_at_all():
    near, far = connection()
    far.send(b"12")
    threading.Timer(0.05, far.send, [b"34"]).start()
    return near.recv(4, socket.MSG_PEEK | socket.MSG_WAITALL), near.recv(9)


def more_of_a_datagram():
    sender, receiver = datagrams()
    sender.send(b"one ", socket.MSG_MORE)
    sender.send(b"datagram")
    return receiver.recv(99)


def nothing_unsent():
    near, far = connection()
    near.send(b"x")
    far.recv(1)
    time.sleep(0.3)
    return [attempt(ask, one, termios.TIOCOUTQ) for one in (near, datagrams()[0], new_file())]


def pipe_sizes():
    writer = os.pipe2(os.O_NONBLOCK)[1]
    sizes = [fcntl.fcntl(writer, fcntl.F_SETPIPE_SZ, size) for size in (1, 100_000)]
    return (
        sizes,
        os.write(writer, bytes(200_000)),
        attempt(fcntl.fcntl, writer, fcntl.F_SETPIPE_SZ, 1),
    )


def free_space():
    def used():
        volume = os.statvfs(".")
        return volume.f_blocks > volume.f_bfree, volume.f_flag & (os.ST_RDONLY | 0x20)

    os.write(new_file(), bytes(100_000))
    return used(), [os.statvfs(one).f_bsize for one in ("/usr", "/proc", os.pipe()[0])]


def hints():
    near, results = connection()[0], []
    options = [
        (TCP, socket.TCP_NODELAY),
        (TCP, socket.TCP_CORK),
        (IP, socket.IP_TTL),
        (SOL, socket.SO_PRIORITY),
    ]
    for option in [*options, (SOL, socket.SO_BROADCAST), (TCP, socket.TCP_SYNCNT)]:
        results += [near.getsockopt(*option), near.setsockopt(*option, 1), near.getsockopt(*option)]
    near.setsockopt(SOL, socket.SO_RCVBUF, 50_000)
    return results, near.getsockopt(SOL, socket.SO_RCVBUF), near.send(b"x", socket.MSG_MORE)


def limits_that_are_read_back():
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    return resource.getrlimit(resource.RLIMIT_CORE)


def limit_of_a_child():
    if (child := os.fork()) == 0:
        signal.pause()
    resource.prlimit(child, resource.RLIMIT_NOFILE, (3, 3))
    return resource.prlimit(child, resource.RLIMIT_NOFILE), new_file() > 3, os.kill(child, 9)


def remove_shared_pages():
    memory = mmap.mmap(-1, 4096)
    memory[0] = 1
    memory.madvise(mmap.MADV_REMOVE)
    return memory[0], connection()[0].getsockopt(TCP, socket.TCP_INFO, 1)


def no_terminal():
    requests = termios.TCGETS, termios.TIOCGWINSZ, termios.TIOCSCTTY
    return [attempt(fcntl.ioctl, new_file(), request, bytes(64)) for request in requests]


SIMULATED = [direct_io, closes_that_drop_locks, peek_at_all, more_of_a_datagram, nothing_unsent]
SIMULATED += [pipe_sizes, free_space, hints, limits_that_are_read_back, no_terminal]
SIMULATED += [limit_of_a_child, remove_shared_pages]


# --- Linux has these, and the simulated kernel must say that it does not.


def tcp_state():
    near, far = connection()
    far.close()
    near.recv(1)
    return near.getsockopt(TCP, socket.TCP_INFO, 104)[0]


def backlog():
    near, _far = connection()
    while attempt(near.send, bytes(65536), socket.MSG_DONTWAIT) != "EAGAIN":
        pass
    return ask(near, termios.TIOCOUTQ) > 0


def sigio():
    signal.signal(signal.SIGIO, lambda *_: None)
    reader, writer = os.pipe()
    fcntl.fcntl(reader, fcntl.F_SETOWN, os.getpid())
    fcntl.fcntl(reader, fcntl.F_SETFL, os.O_ASYNC)
    os.write(writer, b"x")
    select.select([], [], [], 0.01)


def stop_a_child():
    if (child := os.fork()) == 0:
        signal.pause()
    os.kill(child, signal.SIGSTOP)
    os.kill(child, signal.SIGKILL)


def remove_pages():
    os.ftruncate(file := new_file(), 4096)
    mmap.mmap(file, 4096).madvise(mmap.MADV_REMOVE)


def cancel_on_set():
    c("timerfd_settime", c("timerfd_create", time.CLOCK_REALTIME, 0), 3, bytes(32), None)


def segments():
    datagrams()[0].sendmsg([bytes(200)], [(socket.IPPROTO_UDP, 103, struct.pack("H", 100))])


# By the words with which the verdict names them.
ANNOUNCED = {
    "TCP_INFO": tcp_state,
    "SIOCOUTQ": backlog,
    "SIGIO": sigio,
    "signals that stop a process": stop_a_child,
    "MADV_REMOVE": remove_pages,
    "timerfd_settime with the flag 0x2": cancel_on_set,
    "control data of UDP": segments,
    "pipe2 with the flag 0x4000": lambda: os.pipe2(os.O_DIRECT),
    "O_DIRECT on a pipe": lambda: fcntl.fcntl(os.pipe()[1], fcntl.F_SETFL, os.O_DIRECT),
    "close_range with the flag 0x2": lambda: c("close_range", 900, 901, 2),
    "setsockopt with the option 15 of level 0": lambda: socket.socket().setsockopt(IP, 15, 1),
    "setsockopt with the option 1 of level 17": lambda: datagrams()[0].setsockopt(17, 1, 1),
    "getsockopt with the option 14 of level 0": lambda: connection()[0].getsockopt(IP, 14),
    "ioctl with the request 0x8905": lambda: ask(connection()[0], 0x8905),
    "ioctl with the request 0x80086601": lambda: fcntl.ioctl(new_file(), 0x80086601, bytes(8)),
    "with the resource 1": lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (1 << 30, -1)),
    "setsockopt with the option 42 of level 1": lambda: datagrams()[0].setsockopt(SOL, 42, 0),
    "on processor time": lambda: signal.setitimer(signal.ITIMER_VIRTUAL, 99),
}

if __name__ == "__main__":
    for probe in SIMULATED if sys.argv[1] == "simulated" else [ANNOUNCED[sys.argv[1]]]:
        print(probe.__name__, attempt(probe), flush=True)
    sys.exit(1)  # a program that ends well has done without what it was refused
