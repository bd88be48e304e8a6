"""Small servers that each mishandle one fault: failures.py FUNCTION broken|correct [HOST PORT]."""

import contextlib
import os
import socket
import sys
import threading
import time
import zlib

BROKEN = sys.argv[2] == "broken"
SERVER = (sys.argv[3], int(sys.argv[4])) if sys.argv[3:] else ("server", 7000)
TIMEOUT = 0.2


def require(condition):
    line = '{"antithesis_assert": {"condition": false, "message": "the planted rule holds"}}'
    if not condition:
        with open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], "a") as output:
            print(line, file=output)


def serve(handle):
    listener = socket.create_server(SERVER)
    while True:
        try:
            with listener.accept()[0] as peer:
                peer.settimeout(TIMEOUT)
                handle(peer.makefile().readline())
                peer.sendall(b"ok")
        except OSError:
            pass


def call(*parts):
    try:
        with socket.create_connection(SERVER, TIMEOUT) as peer:
            for part in parts:
                peer.sendall(part.encode())
            return peer.recv(2) == b"ok"
    except OSError:
        return False


def ledger():
    keys = {}
    serve(lambda line: line.endswith("\n") and require(keys.setdefault(line[:16], line) == line))


def retries():
    while True:
        order, key = os.urandom(8).hex(), 0
        while not call(f"{order} {key}\n"):
            key += BROKEN
            time.sleep(TIMEOUT / 2)
        time.sleep(TIMEOUT / 2)


def reader():
    serve(lambda line: (line if BROKEN else line.endswith("\n")) and require(line == "100\n"))


def writer():
    while True:
        call("1", "00\n")
        time.sleep(TIMEOUT / 2)


def writes_at_once():
    while True:
        call("100\n")
        time.sleep(TIMEOUT / 2)


def journal(append, padding=b""):
    """Keeps each number as a line. Pages that failed to sync are readable, so it copies the log."""
    with open("log", "a+b") as old:
        old.seek(0)
        lines = [line for line in old if line.endswith(b"\n")]
    log = os.open("new", os.O_CREAT | os.O_WRONLY | os.O_TRUNC | os.O_APPEND)
    for line in lines:
        write_all(log, line)
    os.fsync(log)
    os.rename("new", "log")
    os.fsync(os.open(".", os.O_RDONLY))

    def store(line):
        if not line.endswith("\n"):
            raise OSError
        require(int(line) == 0 or b"number %d%s\n" % (int(line) - 1, padding) in lines)
        append(log, record := b"number %d%s\n" % (int(line), padding))
        lines.append(record)

    serve(store)


def write_all(file, data):
    while data:
        data = data[os.write(file, data) :]


def or_exit(function, *arguments):
    try:
        function(*arguments)
    except OSError:
        os._exit(1)


def retries_sync():
    def append(log, record):
        or_exit(write_all, log, record)
        try:
            os.fsync(log)
        except OSError:
            or_exit(os.fsync, log) if BROKEN else os._exit(1)

    journal(append)


def keeps_cut_record():
    def append(log, record):
        size = os.fstat(log).st_size
        try:
            write_all(log, record)
        except OSError:
            if not BROKEN:
                os.ftruncate(log, size)
            raise
        or_exit(os.fsync, log)

    journal(append, bytes(3000))  # ext4 cuts only a record that needs another block


def ignores_full_disk(padding=bytes(3000)):
    """The broken one acknowledges a record that the disk has refused."""

    def append(log, record):
        size = os.fstat(log).st_size
        try:
            write_all(log, record)
        except OSError:
            os.ftruncate(log, size)
            if not BROKEN:
                raise
        or_exit(os.fsync, log)

    journal(append, padding)


def ignores_full_disk_with_short_records():
    ignores_full_disk(b"")


def ignores_full_disk_with_a_status_file():
    def write_status():
        while True:
            time.sleep(0.05)
            with contextlib.suppress(OSError), open("status", "w") as status:
                status.write("alive")

    def append(log, record):
        write_all(log, record)
        or_exit(os.fsync, log)
        if threading.active_count() == 1:
            threading.Thread(target=write_status, daemon=True).start()

    journal(append, b"")


def replicates(copies=60):
    """Hands out ids, and sends each to all nodes. The broken one sends without a timeout."""

    def receive(listener):
        while True:
            with contextlib.suppress(OSError):
                threading.Thread(target=listener.accept()[0].makefile().read).start()

    threading.Thread(target=receive, args=[socket.create_server(("", 7001))]).start()
    listener, peers = socket.create_server(SERVER), {}
    while True:
        with contextlib.suppress(OSError), listener.accept()[0] as client:
            line = b"%d\n" % (2 << 48 | int.from_bytes(os.urandom(6)))
            for host in ("node-0", "node-1", "node-2"):
                with contextlib.suppress(OSError):
                    peer = peers.pop(host, None) or socket.create_connection((host, 7001), 0.03)
                    peer.setblocking(BROKEN)
                    peer.sendall(line * copies)  # Linux takes at least 4 KiB
                    peers[host] = peer
            client.sendall(line)


def replicates_small_messages():
    replicates(copies=1)


def gives_up():
    """It promises to try for a timeout."""
    while True:
        time.sleep(TIMEOUT / 2)
        began = time.monotonic()
        done = any(call("job\n") or time.sleep(0 if BROKEN else TIMEOUT) for _ in range(3))
        require(done or time.monotonic() - began >= TIMEOUT / 2)


def acknowledges():
    log = os.open("log", os.O_CREAT | os.O_WRONLY)
    while True:
        syncing = threading.Thread(target=os.fsync, args=[log])
        syncing.start()
        syncing.join(3 * TIMEOUT if BROKEN else None)
        require(not syncing.is_alive())
        time.sleep(TIMEOUT)


def stores():
    """Keeps each number as an empty file. The broken one replies even if the sync is slow."""
    directory = os.open(".", os.O_RDONLY)

    def sync():
        try:
            os.fsync(directory)
        except OSError:
            os._exit(1)

    def store(line):
        if not line.endswith("\n"):
            raise OSError
        require(int(line) == 0 or os.path.exists(str(int(line) - 1)))
        os.close(os.open(line.strip(), os.O_CREAT | os.O_WRONLY))
        syncing = threading.Thread(target=sync)
        syncing.start()
        syncing.join(TIMEOUT * 0.9 if BROKEN else None)

    serve(store)


def counts():
    number = 0
    while True:
        number += call(f"{number}\n")
        time.sleep(TIMEOUT / 2)


def recovers():
    try:
        with open("vote", "rb") as file:
            vote = file.read()
    except OSError:
        vote = b"" if BROKEN else sys.exit(1)
    if not BROKEN and zlib.crc32(vote) != zlib.crc32(b"for node 2"):
        sys.exit(1)
    require(vote == b"for node 2")
    time.sleep(9999)


def echo():
    listener = socket.create_server(SERVER)
    print(listener.getsockname()[1], flush=True)
    while True:
        peer = listener.accept()[0]
        threading.Thread(target=lambda peer=peer: peer.sendall(peer.recv(4))).start()


def probe():
    """Says what a peer sees of a server that fails within a second, and may be back after three."""

    def outcome(function):
        try:
            return repr(function())
        except OSError as error:
            return type(error).__name__

    time.sleep(0.2)
    old, new, full = (socket.socket() for _ in range(3))
    for each in (old, new, full):
        each.settimeout(0.3)
    old.connect(SERVER)
    print("connected", flush=True)
    time.sleep(1)
    seen = [outcome(lambda: old.recv(1))]
    seen.append(outcome(lambda: new.connect(SERVER) or new.send(b"late")))
    seen.append(outcome(lambda: full.connect(SERVER) or full.sendall(bytes(32 << 20))))
    print(*seen, flush=True)
    new.settimeout(30)
    print(seen[1] == "4" and new.recv(4), flush=True)
    time.sleep(9999)


globals()[sys.argv[1]]()
