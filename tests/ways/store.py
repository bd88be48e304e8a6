"""The store of the table test, in Python.

r0 forwards each change to its backups. When all have acknowledged it, r0 stores it and answers.
"""

import time
from typing import Any

import stampede

DEFECTS = {
    "cas-skips-compare": "A cas succeeds whatever the key holds.",
    "cas-races": "A cas under way does not hold back the cas of another client.",
    "backups-serve-reads": "A backup answers reads from its own copy.",
    "reads-uncommitted": "A read sees a change that is neither synced nor acknowledged.",
    "answers-before-sync": "The answer leaves before the change is durable.",
    "forgets-clients": "The table of clients is not durable.",
    "executes-repeats": "A request that comes again is executed again.",
    "never-resends": "A change is forwarded only once.",
    "key-stuck": "After a restart, changes of k2 get no answer.",
    "expires": "Values vanish when nothing has changed for 20 s.",
    "gives-up": "A change is forwarded for 55 timeouts, and then no more.",
    "loses-zero": "A read takes the value 0 for none.",
    "wraps": "All changes after the first 1,024 are lost.",
    "trusts-wall-clock": "A change is lost if the wall clock shows less than before.",
}
RESEND = 0.05
EXPIRES_AFTER, MOST_RESENDS, MOST_CHANGES = 20, 110, 1024  # for the planted bugs


def written_by(request: stampede.Request) -> int:
    return request["to"] if request["type"] == "cas" else request["value"]


class Store(stampede.Node):
    def on_start(self) -> None:
        self.data: dict[str, int] = self.env.disk.get("data", {})
        self.latest: dict[str, list[Any]] = self.env.disk.get("clients", {})  # id and error
        self.stamps: dict[str, list[int]] = {}  # a backup's newest change of each key
        self.waiting: list[stampede.Request] = []
        self.under_way: dict[int, tuple[stampede.Request, set[int]]] = {}  # and who has yet to ack
        self.changes = self.resends = 0
        self.changed_at, self.changed_on_wall = self.env.now, 0.0

    def on_request(self, request: stampede.Request) -> None:
        reads = request["type"] == "read"
        if self.env.id != 0 and not (reads and self.env.is_planted("backups-serve-reads")):
            self.env.reply_error(request)
        elif reads:
            self.env.reply(request, self.read(request["key"]))
        elif self.env.is_planted("key-stuck") and self.env.incarnation and request["key"] == "k2":
            return
        elif request not in self.waiting + [one for one, _ in self.under_way.values()]:
            self.waiting.append(request)
            self.go_on()

    def read(self, key: str) -> int | None:
        for request, _ in self.under_way.values():
            if request["key"] == key and self.env.is_planted("reads-uncommitted"):
                return written_by(request)
        if self.env.is_planted("expires") and self.env.now > self.changed_at + EXPIRES_AFTER:
            return None
        if self.env.is_planted("loses-zero"):
            return self.data.get(key) or None
        return self.data.get(key)

    def go_on(self) -> None:
        while self.waiting and not self.must_wait(self.waiting[0]):
            self.begin(self.waiting.pop(0))

    def must_wait(self, request: stampede.Request) -> bool:
        races = request["type"] == "cas" and self.env.is_planted("cas-races")
        return any(
            not (races and other["type"] == "cas" and other["client"] != request["client"])
            for other, _ in self.under_way.values()
        )

    def begin(self, request: stampede.Request) -> None:
        latest, error = self.latest.get(str(request["client"]), [0, None])
        compares = request["type"] == "cas" and not self.env.is_planted("cas-skips-compare")
        if request["id"] <= latest and not self.env.is_planted("executes-repeats"):
            if request["id"] == latest:
                self.answer(request, error)
        elif compares and self.data.get(request["key"]) != request["from"]:
            self.finish(request, "precondition-failed")
        else:
            self.changes += 1
            self.under_way[self.changes] = request, set(self.env.peers)
            self.forward(self.changes)
            self.commit_if_acknowledged(self.changes)

    def forward(self, number: int) -> None:
        request, missing = self.under_way[number]
        stamp = [self.env.incarnation, number]
        for backup in sorted(missing):
            change = {"stamp": stamp, "key": request["key"], "value": written_by(request)}
            self.env.send(backup, "Forward", change)
        if not self.env.is_planted("never-resends"):
            self.env.set_timer("resend", RESEND, key=number)

    def on_timer(self, timer: stampede.Timer) -> None:
        self.resends += 1
        if not self.env.is_planted("gives-up") or self.resends <= MOST_RESENDS:
            self.forward(timer.key)

    def on_message(self, message: stampede.Message) -> None:
        if message.type == "Forward":
            return self.back_up(**message.body)
        incarnation, number = message.body
        if incarnation == self.env.incarnation and number in self.under_way:
            self.under_way[number][1].discard(message.sender)
            self.commit_if_acknowledged(number)
            self.go_on()

    def back_up(self, stamp: list[int], key: str, value: int) -> None:
        if stamp > self.stamps.get(key, []):
            self.stamps[key], self.data[key] = stamp, value
            self.env.disk.put("data", self.data)
            self.env.disk.sync()
        self.env.send(0, "Ack", stamp)

    def commit_if_acknowledged(self, number: int) -> None:
        request, missing = self.under_way[number]
        if not missing:
            del self.under_way[number]
            self.env.cancel_timer("resend", key=number)
            if not self.loses(number):
                self.data[request["key"]] = written_by(request)
            self.changed_at, self.changed_on_wall, self.resends = self.env.now, time.time(), 0
            self.finish(request, None)

    def loses(self, number: int) -> bool:
        if self.env.is_planted("trusts-wall-clock"):
            return time.time() < self.changed_on_wall
        return self.env.is_planted("wraps") and number > MOST_CHANGES

    def finish(self, request: stampede.Request, error: stampede.Error | None) -> None:
        self.latest[str(request["client"])] = [request["id"], error]
        with self.env.disk.batch():
            self.env.disk.put("data", self.data)
            if not self.env.is_planted("forgets-clients"):
                self.env.disk.put("clients", self.latest)
        if not self.env.is_planted("answers-before-sync"):
            self.env.disk.sync()
        self.answer(request, error)
        if self.env.is_planted("answers-before-sync"):
            self.env.disk.sync()

    def answer(self, request: stampede.Request, error: stampede.Error | None) -> None:
        if error is None:
            self.env.reply(request)
        else:
            self.env.reply_error(request, error)


if __name__ == "__main__":
    stampede.serve(
        Store,
        name="store",
        messages=["Forward", "Ack"],
        timers=["resend"],
        defects=DEFECTS,
        workload="kv",
        repeats=True,
        faults=stampede.Faults(crashes=0),
        progress="whole-network",
    )
