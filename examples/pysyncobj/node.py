"""A register on PySyncObj, through the library's own interface for transports.

The library is unchanged. With --mended, mends.py works around the bugs that README.md describes.
"""

import pickle
import sys
from typing import Any

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated, syncobj
from pysyncobj.node import Node
from pysyncobj.transport import Transport

import mends
import stampede
from stampede import Message, Request, Timer

# All times are a fifth of the library's defaults.
PERIOD = 0.02
MOST_ELECTION_TIMEOUT = 0.28

MENDED = "--mended" in sys.argv
# Small batches bring out a second bug, which would sometimes end a hunt before the first.
SMALL_BATCHES = MENDED or "--small-batches" in sys.argv

running: "Server"  # the node that takes a step; each node has its own value of it


class Register(SyncObj):  # type: ignore[misc]
    value: int | None = None

    @replicated  # type: ignore[misc]
    def access(self, name: str, value: int | None) -> int | None:
        """Reads go through the log too: the library promises nothing for local ones."""
        running.env.execute(self.raftLastApplied + 1, [name, value])
        if value is None:
            return self.value
        self.value = value
        return None


def describe(message: dict[str, Any]) -> dict[str, Any]:
    shown = {key: value for key, value in message.items() if key not in ("type", "command")}
    if "entries" in shown:
        shown["entries"] = [{"index": entry[1], "term": entry[2]} for entry in shown["entries"]]
    if shown.get("serialized"):
        data, first, last = shown["serialized"]
        shown["serialized"] = {"bytes": len(data), "first": first, "last": last}
    return shown


class Wire(Transport):  # type: ignore[misc]
    def send(self, node: Node, message: dict[str, Any]) -> bool:
        # While a snapshot is being written, the library repeats this message until time has passed.
        if message.get("serialized", True) is None:
            running.delay += PERIOD * 0.6
        running.env.send(
            node.id, message["type"], pickle.dumps(message), describe=lambda: describe(message)
        )
        return True


class Server(stampede.Node):
    delay = 0.0  # the time that its steps have taken

    def on_start(self) -> None:
        global running
        running = self
        small = SMALL_BATCHES and self.env.is_on("small-batches")
        conf = SyncObjConf(
            autoTick=False,
            appendEntriesPeriod=PERIOD,
            raftMinTimeout=0.08,
            raftMaxTimeout=MOST_ELECTION_TIMEOUT,
            leaderFallbackTimeout=6.0,
            logCompactionMinEntries=5 if self.env.is_on("snapshots") else 5000,
            appendEntriesBatchSizeBytes=100 if small else 1 << 16,
        )
        self.nodes = [Node(number) for number in self.env.nodes]
        self.wire = Wire(None, None, None)
        me = self.nodes[self.env.id]
        self.register = Register(me, self.nodes, conf, nodeClass=Node, transport=self.wire)
        for peer in self.env.peers:
            self.wire._onNodeConnected(self.nodes[peer])
        if MENDED:
            mends.apply(self.register, self.wire)
        self.on_timer(Timer("tick", None))

    def on_timer(self, timer: Timer) -> None:
        self.env.set_timer("tick", PERIOD * 1.01)
        self.tick()

    def on_message(self, message: Message) -> None:
        global running
        running = self
        content = pickle.loads(message.body)
        if content.get("serialized"):
            self.env.mark("a part of a snapshot arrives")
        self.wire._onMessageReceived(self.nodes[message.sender], content)
        self.tick()

    def on_request(self, request: Request) -> None:
        def done(value: int | None, reason: int) -> None:
            if reason == FAIL_REASON.SUCCESS:
                self.env.reply(request, value)
            elif reason == FAIL_REASON.LEADER_CHANGED:
                self.env.reply_error(request, "crash")  # the old leader may have appended it
            else:
                self.env.reply_error(request, "abort")

        name = f"c{request['client']}#{request['id']}"
        self.register.access(name, request.get("value"), callback=done)
        self.tick()

    def tick(self) -> None:
        """As in the library's own loop, a tick follows whatever has woken it."""
        global running
        running = self
        register = self.register
        register.doTick(0)
        self.env.report(
            term=register.raftCurrentTerm,
            leading=register._isLeader(),
            serving=register._getLeader() is not None,
            last=register._SyncObj__raftLog[-1][1],
            committed=register.raftLastApplied,
            data={"value": register.value},
        )


if __name__ == "__main__":
    # The package stops the clock during a step. Wire.send needs it to go on.
    syncobj.monotonicTime = lambda: running.env.now + running.delay
    stampede.serve(
        Server,
        name="pysyncobj",
        messages=[
            "request_vote",
            "response_vote",
            "append_entries",
            "next_node_idx",
            "apply_command",
            "apply_command_response",
        ],
        timers=["tick"],
        marks=["a part of a snapshot arrives"],
        knobs=["snapshots", "small-batches"] if SMALL_BATCHES else ["snapshots"],
        workload="register",
        checks=["election-safety", "same-commands", "convergence"],
        network="ordered",  # it runs over TCP
        faults=stampede.Faults(restarts=False),  # it keeps neither term nor vote on disk
        progress="whole-network",  # without pre-vote, a node that hears no leader deposes each
        timeout=MOST_ELECTION_TIMEOUT,
    )
