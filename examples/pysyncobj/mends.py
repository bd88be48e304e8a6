"""Works around the bugs that README.md describes, by changing the messages that arrive."""

from typing import Any

from pysyncobj import SyncObj
from pysyncobj.node import Node
from pysyncobj.transport import Transport


def apply(raft: SyncObj, transport: Transport) -> None:
    receive = transport._onMessageReceivedCallback

    def mended(sender: Node, message: dict[str, Any]) -> None:
        # The lost write: a part of a snapshot, even the last, does not say that the logs agree.
        if "serialized" in message:
            message["commit_index"] = raft.raftCommitIndex
        # The follower that never catches up: of several refusals, the lowest counts.
        if message.get("reset") and raft._isLeader():
            before = raft._SyncObj__raftNextIndex[sender]
            message["next_node_idx"] = min(message["next_node_idx"], before)
        receive(sender, message)

    transport.setOnMessageReceivedCallback(mended)
