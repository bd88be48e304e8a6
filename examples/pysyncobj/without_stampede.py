"""Shows both bugs with PySyncObj alone: TCP on loopback, and the default settings but for autoTick.

The only fault is that the leader's process stands still for some seconds. Exits with 0 if both
bugs appear.
"""

import os
import socket
import sys
import time
from collections.abc import Callable

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated


class Items(SyncObj):  # type: ignore[misc]
    def __init__(self, address: str, addresses: list[str]) -> None:
        super().__init__(address, addresses, SyncObjConf(autoTick=False))
        self.items: list[bytes] = []

    @replicated  # type: ignore[misc]
    def add(self, item: bytes) -> None:
        self.items.append(item)


def run(nodes: list[Items], seconds: float, until: Callable[[], object] = bool) -> None:
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline and not until():
        for node in nodes:
            node.doTick(0.002)


def depose_leader(compacts: bool) -> tuple[Items, Items, list[int]]:
    """A leader accepts a write and stands still. The others go on, and then it wakes up.

    Returns the old leader, the new one, and what the old one has reported of its write.
    """
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(3)]
    addresses = [f"127.0.0.1:{one.getsockname()[1]}" for one in sockets]
    for one in sockets:
        one.close()
    nodes = [Items(address, addresses) for address in addresses]
    run(nodes, 30, lambda: all(node.raftLastApplied > 1 for node in nodes))
    run(nodes, 1)
    old = next(node for node in nodes if node._isLeader())
    rest = [node for node in nodes if node is not old]
    reported: list[int] = []
    old.add(b"mine", callback=lambda _, reason: reported.append(reason))
    old.doTick(0)
    run(rest, 6)  # longer than connectionTimeout
    new = next(node for node in rest if node._isLeader())
    # More than one message holds. Zeros are sent quickly, and random bytes make a large snapshot.
    for _ in range(40 if compacts else 8):
        new.add(os.urandom(20_000) if compacts else bytes(10_000))
    run(rest, 2)
    if compacts:
        for node in rest:
            node.forceLogCompaction()  # it would come by itself within five minutes
        run(rest, 2)
    run(nodes, 20, lambda: old.items == new.items)
    for node in nodes:
        node.destroy()
    return old, new, reported


if __name__ == "__main__":
    old, new, reported = depose_leader(compacts=True)
    lost = reported == [FAIL_REASON.SUCCESS] and b"mine" not in old.items + new.items
    print("a write was reported as done, and no node has it:", lost)
    old, new, _ = depose_leader(compacts=False)
    stuck = old._getLeader() == new.selfNode and not old.items and len(new.items) == 8
    print("after 20 s, a follower that hears its leader has none of 8 writes:", stuck)
    sys.exit(0 if lost and stuck else 1)
