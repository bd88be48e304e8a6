"""A key-value store. Node 0 is the primary: it keeps a log of all operations, which others copy."""

import stampede
from stampede import Message, Request, Timer

PRIMARY = 0


class ProtocolName(stampede.Node):
    def on_start(self) -> None:
        self.log: list[Request] = []
        self.data: dict[str, int] = {}
        for request in self.env.disk.entries():
            self.execute(request)
        self.report()
        if self.env.id != PRIMARY:
            self.env.set_timer("fetch", 0.05)

    def on_request(self, request: Request) -> None:
        if self.env.id != PRIMARY:
            self.env.reply_error(
                request, "temporarily-unavailable"
            )  # the client tries the next node
            return
        self.env.disk.append(request)
        # A message or reply sent after a sync is held back until the sync completes.
        if not self.env.is_planted("planted-defect"):
            self.env.disk.sync()
        old = self.data.get(request["key"])
        self.execute(request)
        self.report()
        if request["type"] == "read":
            self.env.reply(request, old)
        elif request["type"] == "cas" and old != request["from"]:
            self.env.reply_error(request, "precondition-failed")
        else:
            self.env.reply(request)
        if self.env.is_planted("planted-defect"):
            self.env.disk.sync()

    def on_timer(self, timer: Timer) -> None:
        self.env.send(PRIMARY, "Fetch", {"have": len(self.log)})
        self.env.set_timer("fetch", 0.05)

    def on_message(self, message: Message) -> None:
        have = message.body["have"]
        if message.type == "Fetch" and have < len(self.log):
            self.env.send(message.sender, "Entries", {"have": have, "entries": self.log[have:]})
        elif message.type == "Entries" and have == len(self.log):
            for request in message.body["entries"]:
                self.env.disk.append(request)  # no sync: it can be fetched again
                self.execute(request)
            self.report()
            self.env.mark("a backup catches up")

    def execute(self, request: Request) -> None:
        self.log.append(request)
        self.env.execute(len(self.log), request)
        if request["type"] == "write":
            self.data[request["key"]] = request["value"]
        elif request["type"] == "cas" and self.data.get(request["key"]) == request["from"]:
            self.data[request["key"]] = request["to"]

    def report(self) -> None:
        self.env.report(last=len(self.log), committed=len(self.log), data=self.data)


def primary_is_ahead(nodes: dict[int, ProtocolName]) -> None:
    """No backup has a longer log than the primary."""
    if PRIMARY in nodes:
        for number, node in nodes.items():
            assert len(node.log) <= len(nodes[PRIMARY].log), f"r{number} is ahead of the primary"


if __name__ == "__main__":
    stampede.serve(
        ProtocolName,
        name="protocol_name",
        messages=["Fetch", "Entries"],
        timers=["fetch"],
        marks=["a backup catches up"],
        defects={"planted-defect": "the primary answers before the operation is durable"},
        workload="kv",
        repeats_values=True,
        checks=["same-commands", "same-states", "convergence"],
        # Neither a request nor a backup that is behind waits for another request.
        guarantees=["lone-requests", "every-node-responds", "converges-when-idle"],
        invariants=[primary_is_ahead],
        # Nobody replaces PRIMARY, so no node may be lost or cut off permanently. Delete these two
        # lines if your nodes fail over.
        faults=stampede.Faults(crashes=0),
        progress="whole-network",
    )
