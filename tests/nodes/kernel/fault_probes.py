"""Probes for both Linux and the simulation: fault_probes.py FUNCTION [HOST PORT]."""

import ctypes
import errno
import os
import select
import socket
import struct
import sys
import threading
import time

SERVER = (sys.argv[2], int(sys.argv[3])) if sys.argv[2:] else ("server", 7000)
CONNECTIONS = ["idle", "read", "unread", "half", "half unread", "shut", "shut unread", "linger"]


def outcome(function, *arguments):
    try:
        return repr(function(*arguments))
    except OSError as error:
        return errno.errorcode.get(error.errno, "timeout")


def victim():
    listener = socket.create_server(SERVER)
    print(listener.getsockname()[1], flush=True)
    peers = {}
    for name in CONNECTIONS:
        peer = peers[name] = listener.accept()[0]
        peer.send(b"!")
        if name == "read":
            peer.recv(1)
        if "shut" in name:
            peer.shutdown(socket.SHUT_WR)
        if name == "linger":
            peer.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    time.sleep(9999)


def witness():
    time.sleep(0.1)
    peers = {}
    for name in [*CONNECTIONS, "not accepted"]:
        peer = peers[name] = socket.create_connection(SERVER)
        if name in CONNECTIONS:
            peer.recv(1)
        if "read" in name:
            peer.send(b"x")
        if "half" in name:
            peer.shutdown(socket.SHUT_WR)
    print("connected", flush=True)
    select.select([peers["idle"]], [], [])
    time.sleep(0.3)
    for name, peer in peers.items():
        print(name, outcome(peer.recv, 1), outcome(peer.send, b"y"))


def waits():
    """Python repeats a call after EINTR, so these go to the C library."""
    libc, room = ctypes.CDLL(None, use_errno=True), ctypes.create_string_buffer(64)
    (timed, _other), (plain, writer) = socket.socketpair(), socket.socketpair()
    timed.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 60, 0))
    calls = {
        "epoll": lambda: libc.epoll_wait(libc.epoll_create(1), room, 1, -1),
        "timed epoll": lambda: libc.epoll_wait(libc.epoll_create(1), room, 1, 60_000),
        "timed read": lambda: libc.read(timed.fileno(), room, 1),
        "read": lambda: libc.read(plain.fileno(), room, 1),
        "poll": lambda: libc.poll(None, 0, 1500),
    }

    def wait(name):
        calls[name] = calls[name]() < 0 and errno.errorcode[ctypes.get_errno()]

    threads = [threading.Thread(target=wait, args=[name]) for name in calls]
    for thread in threads:
        thread.start()
    print("waiting", flush=True)
    threads[0].join()
    writer.send(b"x")
    for thread in threads:
        thread.join()
    print(calls)


def dual_stack():
    def six(kind=socket.SOCK_STREAM, only=0):
        made = socket.socket(socket.AF_INET6, kind)
        made.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, only)
        return made

    for only in (0, 1):
        listener, port = six(only=only), 7000 + only
        listener.bind(("::", port))
        listener.listen()
        print(listener.getsockname(), listener.getsockopt(socket.SOL_SOCKET, socket.SO_DOMAIN))
        print(outcome(socket.socket().bind, ("", port)))
        for caller, host in ((socket.socket(), "127.0.0.1"), (six(), "::ffff:127.0.0.1")):
            print(outcome(caller.connect, (host, port)))
            if not only:
                peer, name = listener.accept()
                print(name[0], peer.getsockname(), peer.getpeername()[0], caller.getpeername())
        for host in ("::1", "::ffff:127.0.0.1"):
            print(outcome(six(only=only).bind, (host, 0)))
            print(outcome(six(only=only).connect, (host, 9)))
    server, client = six(socket.SOCK_DGRAM), socket.socket(type=socket.SOCK_DGRAM)
    server.bind(("::", 7002))
    client.sendto(b"x", ("127.0.0.1", 7002))
    name = server.recvfrom(1)[1]
    print(name[0], server.sendto(b"y", name), client.recvfrom(1))


def full_disk():
    """Most writes reach beyond the last block of their file. The disk fills during the pause."""
    sizes = [(0, 100), (1, 4096), (3000, 3000), (4090, 7), (4096, 9), (5000, 20000), (8191, 2)]
    sizes += [(26, 27), (4000, 90)]
    files = {os.open(str(size), os.O_CREAT | os.O_WRONLY): size for size in sizes}
    for file, (before, _) in files.items():
        os.write(file, bytes(before))
        os.fsync(file)
    print("written", flush=True)
    sys.stdin.read(1) or time.sleep(1)
    for file, (_, size) in files.items():
        print([outcome(os.write, file, bytes(size)) for _ in range(2)], os.fstat(file).st_size)


def sync_on_full_disk():
    """An append within the file's block succeeds, and so does its sync."""
    file = os.open("log", os.O_CREAT | os.O_WRONLY)
    os.write(file, b"first")
    os.fsync(file)
    print("written", flush=True)
    sys.stdin.read(1) or time.sleep(1)
    print(outcome(os.write, file, b"second"), outcome(os.fsync, file))


globals()[sys.argv[1]]()
