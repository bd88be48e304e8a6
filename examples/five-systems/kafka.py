"""Logs with offsets. r0 takes all changes, and the others copy them and serve consumers too."""

from typing import Any

import stampede

DEFECTS = {
    "ships-before-sync": "Followers get a record that the leader's disk may yet lose.",
    "commits-go-back": "A late commit lowers the committed offset.",
}
MOST_POLLED = 8


class Broker(stampede.Node):
    def on_start(self) -> None:
        self.records: list[Any] = []  # the requests that have changed something
        self.logs: dict[str, list[int]] = {}
        self.committed: dict[str, int] = {}
        for record in self.env.disk.entries():
            self.apply(record)
        if self.env.id != 0:
            self.env.set_timer("fetch", 0)

    def apply(self, record: Any) -> None:
        self.records.append(record)
        if record["type"] == "send":
            return self.logs.setdefault(record["key"], []).append(record["msg"])
        for key, offset in record["offsets"].items():
            if offset > self.committed.get(key, -1) or self.env.is_planted("commits-go-back"):
                self.committed[key] = offset

    def on_request(self, request: stampede.Request) -> None:
        if request["type"] == "poll":
            polled = {
                key: list(enumerate(self.logs.get(key, [])))[offset : offset + MOST_POLLED]
                for key, offset in request["offsets"].items()
            }
            self.env.reply(request, polled)
        elif request["type"] == "list_committed_offsets":
            known = [key for key in request["keys"] if key in self.committed]
            self.env.reply(request, {key: self.committed[key] for key in known})
        elif self.env.id != 0:
            self.env.reply_error(request)
        else:
            self.store([request])
            for follower in self.env.peers:
                self.ship(follower, len(self.records) - 1)
            is_send = request["type"] == "send"
            self.env.reply(request, len(self.logs[request["key"]]) - 1 if is_send else None)

    def store(self, records: list[Any]) -> None:
        for record in records:
            self.apply(record)
            self.env.disk.append(record)
        self.env.disk.sync()

    def ship(self, follower: int, first: int) -> None:
        body = {"first": first, "records": self.records[first:]}
        self.env.send(follower, "Records", body, at_once=self.env.is_planted("ships-before-sync"))

    def on_timer(self, timer: stampede.Timer) -> None:
        self.env.send(0, "Fetch", len(self.records))
        self.env.set_timer("fetch", 0.1)

    def on_message(self, message: stampede.Message) -> None:
        if message.type == "Fetch":
            if message.body < len(self.records):
                self.ship(message.sender, message.body)
        elif message.body["first"] <= len(self.records):
            self.store(message.body["records"][len(self.records) - message.body["first"] :])


stampede.serve(
    Broker,
    name="kafka",
    messages=["Fetch", "Records"],
    timers=["fetch"],
    defects=DEFECTS,
    workload="kafka",
    faults=stampede.Faults(crashes=0),
    progress="whole-network",
)
