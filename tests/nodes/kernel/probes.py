"""Each probe prints the same on Linux and as a node:   probes.py NAME [SEEDS]"""

import array
import ctypes
import errno
import multiprocessing
import os
import random
import select
import signal
import socket
import stat
import struct
import subprocess
import sys
import time

libc = ctypes.CDLL(None, use_errno=True)
libc.shmat.restype = ctypes.c_void_p


def tell(what, call, *arguments):
    try:
        print(what, call(*arguments))
    except OSError as error:
        print(what, errno.errorcode[error.errno])


def c(name, *arguments):
    result = getattr(libc, name)(*arguments)
    if result == -1:
        raise OSError(ctypes.get_errno(), name)
    return result


def status(path, follows=True):
    found = os.stat(path, follow_symlinks=follows)
    is_folder = stat.S_ISDIR(found.st_mode)
    return stat.S_IFMT(found.st_mode), is_folder or (found.st_nlink, found.st_size)


def write(path, flags):
    number = os.open(path, os.O_WRONLY | os.O_APPEND | flags, 0o644)
    os.write(number, b"x")
    os.close(number)


def links(draw):
    """No path leaves the first folder, since none has ".." before a name of its own."""

    def path():
        return "/".join(draw.choices("abc", k=draw.choice([1, 1, 1, 2, 2, 3])))

    for _ in range(150):
        one, other = path() + draw.choice(["", "", "", "/"]), path()
        flags = draw.choice([0, os.O_CREAT, os.O_CREAT | os.O_EXCL, os.O_NOFOLLOW])
        call, *arguments = draw.choice(
            [
                (os.mkdir, one),
                (os.rmdir, one),
                (os.unlink, one),
                (os.symlink, other, one),
                (os.link, other, one),
                (os.rename, one.rstrip("/"), other),  # versions of Linux differ on the slash
                (os.readlink, one),
                (write, one.rstrip("/"), flags),
                (status, one),
                (status, one, False),
                (lambda folder: sorted(os.listdir(folder)), one),
            ]
        )
        tell(f"{call.__name__} {arguments}", call, *arguments)


def holes(draw):
    number = os.open("file", os.O_RDWR | os.O_CREAT)
    for _ in range(60):
        at = draw.choice([0, 1 << 20, 70 << 20, 5 << 30]) + draw.randrange(20_000)
        size = draw.choice([1, 600, 9_000])
        kind = draw.choice("wwwtarr")
        if kind == "w":
            os.pwrite(number, draw.randbytes(size), at)
        elif kind == "t":
            os.ftruncate(number, at)
        elif kind == "a":
            os.posix_fallocate(number, at, size)
        read = os.pread(number, 30_000, at - at % (1 << 20))
        print(kind, os.fstat(number).st_size, len(read), int.from_bytes(read, "big") % (2**61 - 1))


def send_rights(end, size, count):
    rights = [(socket.SOL_SOCKET, socket.SCM_RIGHTS, array.array("i", [1] * count))]
    return end.sendmsg([b"x" * size], rights if count else [])


def receive_rights(end, size, room, how):
    data, control, flags, _ = end.recvmsg(size, socket.CMSG_LEN(4 * room), how)
    numbers = [number for _, _, each in control for number in array.array("i", each)]
    for number in numbers:
        os.close(number)
    return len(data), len(numbers), flags


def unix_sockets(draw):
    kind = draw.choice([socket.SOCK_STREAM, socket.SOCK_DGRAM, socket.SOCK_SEQPACKET])
    ends = socket.socketpair(socket.AF_UNIX, kind | socket.SOCK_NONBLOCK)
    for _ in range(30):
        end, size, count = draw.choice(ends), draw.randint(1, 9), draw.choice([0, 0, 1, 3])
        if draw.random() < 0.5:
            tell(f"send {kind} {size} {count}", send_rights, end, size, count)
        else:
            # A peek at a stream of Linux also takes the rights of bytes that it has no room for.
            how = draw.choice([0, 0, socket.MSG_PEEK * (kind != socket.SOCK_STREAM)])
            tell(f"receive {size} {count} {how}", receive_rights, end, size, count, how)


def semaphores(draw):
    one = c("semget", 0, 3, 0o600)
    no_wait, undo = 0o4000, 0x1000

    def operate(flags):
        parts = [(draw.randrange(3), draw.randint(-2, 2), flags) for _ in range(draw.randint(1, 3))]
        packed = b"".join(struct.pack("Hhh", *part) for part in parts)
        tell(parts, c, "semop", one, packed, len(parts))

    for _ in range(20):
        operate(no_wait)
        if draw.random() < 0.2 and os.fork() == 0:
            operate(no_wait | undo)
            os._exit(0)
        tell("waits", lambda: os.wait()[1])
        print([c("semctl", one, number, 12) for number in range(3)])  # GETVAL
    c("semctl", one, 0, 0)  # IPC_RMID
    tell("removed", c, "semctl", one, 0, 12)


def low_memory(_):
    libc.mmap.restype = ctypes.c_void_p
    private_anonymous_32bit = 0x62
    for size in 4096, *[100 << 20] * 12, 500 << 20:
        at = c("mmap", None, size, 0, private_anonymous_32bit, -1, 0)
        print(1 << 30 <= at <= (1 << 31) - size, c("munmap", ctypes.c_void_p(at), size))
        c("mmap", None, 4096, 0, private_anonymous_32bit, -1, 0)  # it stays


def shared_memory(_):
    def attachments():
        told = ctypes.create_string_buffer(112)
        c("shmctl", segment, 2, told)  # IPC_STAT
        return struct.unpack_from("Q", told, 48) + struct.unpack_from("Q", told, 88)

    segment = c("shmget", 0, 56, 0o600)
    first, second = (c("shmat", segment, None, 0) for _ in range(2))
    if os.fork() == 0:
        ctypes.c_int.from_address(first).value = 7
        print(attachments())
        os._exit(0)
    os.wait()
    print(attachments(), ctypes.c_int.from_address(second).value)
    c("shmctl", segment, 0, None)
    for at in (first, second):
        c("shmdt", ctypes.c_void_p(at))
        tell("after a detach", attachments)


def workers(_):
    with multiprocessing.Pool(2) as pool:
        print(pool.map(abs, [-1, -2]))


def times(_):
    write("old", os.O_CREAT)
    os.utime("old", ns=(5, 10**18 + 1))
    print(os.stat("old").st_atime_ns, os.stat("old").st_mtime_ns)
    before = os.stat(".").st_mtime
    time.sleep(0.1)
    write("old", 0)
    write("new", os.O_CREAT)
    print(abs(os.stat("old").st_mtime - time.time()) < 1, os.stat(".").st_mtime > before)
    used = time.process_time()
    time.sleep(0.5)
    print("a sleep is free:", time.process_time() - used < 0.1)


def modes(_):
    """Root may do all, so on Linux this runs as another user."""
    os.chmod(".", 0o777)
    if os.getuid() == 0:
        os.seteuid(65534)
    os.mkdir("folder")
    write("folder/file", os.O_CREAT)
    for path, mode in [("folder/file", 0o400), *(("folder", m) for m in (0o500, 0o600, 0o700))]:
        os.chmod(path, mode)
        tell("write", write, "folder/file", 0)
        tell("stat", status, "folder/file")
        tell("create", write, "folder/new", os.O_CREAT | os.O_EXCL)
    os.seteuid(os.getuid())


def socket_options(_):
    receiver, sender = (socket.socket(type=socket.SOCK_DGRAM) for _ in range(2))
    receiver.bind(("127.0.0.1", 0))
    receiver.setsockopt(socket.IPPROTO_IP, 8, 1)  # IP_PKTINFO
    receiver.setsockopt(socket.SOL_SOCKET, 29, 1)  # SO_TIMESTAMP
    sender.sendto(b"x", receiver.getsockname())
    stamp, route = receiver.recvmsg(1, 100)[1]
    print(stamp[:2], abs(struct.unpack("qq", stamp[2])[0] - time.time()) < 2, route)
    listener = socket.create_server(("127.0.0.1", 0))
    caller = socket.create_connection(listener.getsockname())
    called = listener.accept()[0]
    print(called.getsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, 99))
    print(called.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 104)[:1])
    called.setsockopt(socket.SOL_SOCKET, socket.SO_RCVLOWAT, 3)
    for _ in range(3):
        caller.send(b"x")
        print(len(select.select([called], [], [], 0.05)[0]))


def second_opens(_):
    unlinked = os.open("gone", os.O_RDWR | os.O_CREAT)
    os.unlink("gone")
    for number in (unlinked, os.memfd_create("memory")):
        os.write(number, b"x" * 100_000)
        print(len(os.read(os.open(f"/dev/fd/{number}", os.O_RDONLY), 9)))
    kept, pipe = os.pipe()
    print(os.sendfile(pipe, unlinked, 0, 100_000), os.splice(kept, unlinked, 70_000, None, 5))
    listener = socket.create_server(f"\0{os.getpid()}", family=socket.AF_UNIX)
    caller = socket.socket(socket.AF_UNIX)
    caller.connect(listener.getsockname())
    accepted = listener.accept()[0]
    listener.close()
    socket.create_server(accepted.getsockname(), family=socket.AF_UNIX)
    first = socket.create_server(("127.0.0.1", 0), reuse_port=True)
    second = socket.create_server(first.getsockname(), reuse_port=True)
    first.close()
    caller = socket.create_connection(second.getsockname())
    print(second.accept()[1] == caller.getsockname())
    tell("no idle time", caller.setsockopt, socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 0)


def short_events(_):
    one = c("semget", 0, 1, 0o600)
    c("semctl", one, 0, 16, 1)  # SETVAL
    if os.fork() == 0:
        tell("zero", c, "semtimedop", one, struct.pack("Hhh", 0, 0, 0), 1, struct.pack("qq", 9, 0))
        os._exit(0)
    while c("semctl", one, 0, 15) == 0:  # GETZCNT
        time.sleep(0.01)
    for change in (-1, 1):
        c("semop", one, struct.pack("Hhh", 0, change, 0), 1)
    os.wait()
    c("semctl", one, 0, 0)
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGRTMIN])
    timer = ctypes.c_void_p()
    c("timer_create", 1, struct.pack("qii48x", 0, signal.SIGRTMIN, 0), ctypes.byref(timer))
    c("timer_settime", timer, 0, struct.pack("qqqq", 0, 10**7, 0, 10**7), None)
    time.sleep(0.1)
    signal.sigwait([signal.SIGRTMIN])
    print(c("timer_getoverrun", timer) >= 8)


def tools(_):
    listener = socket.create_server(("127.0.0.1", 0))
    script = f"""sleep 1 & sleep 0.1; ps -o comm= -p $!; tr '\\0' ' ' </proc/$!/cmdline; echo
        ss -Hltnp 'sport = {listener.getsockname()[1]}' | grep -c 'pid={os.getpid()},'
        ip -o -4 address show lo | grep -o 'inet 127[0-9./]*'
        mkfifo fifo; echo through >fifo & cat fifo; timeout 0.1 sleep 9; echo $?
        ln -s /usr/bin there; there/echo found; ln -s /dev/null void; echo lost >void; cat void"""
    subprocess.run(script, shell=True, check=True)


sys.stdout.reconfigure(line_buffering=True)
for seed in range(int(sys.argv[2])):
    os.mkdir(f"{seed}")
    os.chdir(f"{seed}")
    globals()[sys.argv[1]](random.Random(seed))
    os.chdir("..")
print("done")
