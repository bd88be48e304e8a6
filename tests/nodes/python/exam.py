"""`exam.py SYSTEM [BUG]`: small systems with bugs that show late, or after a long time."""

import sys
import time

import stampede

SYSTEM, BUG = [*sys.argv[1:], ""][:2]
TICK = 0.05
ALL_RETURN = {"faults": stampede.Faults(crashes=0), "progress": "whole-network"}


class Ticking(stampede.Node):
    """Keeps `kept` on its disk, and calls `tick` every 50 ms."""

    def on_start(self):
        self.kept, self.started = tuple(self.env.disk.get("kept", self.FIRST)), self.env.now
        self.ticks = 0
        self.env.set_timer("tick", TICK)

    def keep(self):
        self.env.disk.put("kept", self.kept)
        self.env.disk.sync()

    def on_timer(self, timer):
        self.ticks += 1
        self.env.set_timer("tick", TICK)
        self.tick()

    def tick(self):
        pass


class Mutex(Ticking):
    FIRST = (("token", 0), ("fence", 0), ("held", False))

    def on_start(self):
        self.kept, self.granted = dict(self.env.disk.get("kept", self.FIRST)), self.env.now

    def on_request(self, request):
        kept, token = self.kept, None
        lease = {"mutex": 0.3, "slow-mutex": 2 * 40 + 5}.get(SYSTEM)
        is_over = lease and self.env.now > self.granted + lease and BUG != "never-expires"
        if f"never-{request['type']}s" == BUG and self.env.incarnation > 0:
            return self.env.reply_error(request, "precondition-failed")
        is_early = self.env.now < self.granted + 0.02 and BUG == "hears-late"
        if request["type"] == "write" and is_early:
            return self.env.reply_error(request, "precondition-failed")
        if (
            BUG == "releases-first"
            and request["type"] == "release"
            and kept["fence"] == kept["token"]
        ):
            return self.env.reply_error(request, "precondition-failed")
        if request["type"] == "acquire" and (is_over or not kept["held"]):
            token = kept["token"] + 1
            kept.update(token=token, held=True)
            self.granted = self.env.now
        elif request["type"] == "release" and request["token"] == kept["token"]:
            kept["held"] = False
        elif request["type"] == "write" and request["token"] >= kept["fence"]:
            kept["fence"] = request["token"]
        else:
            return self.env.reply_error(request, "precondition-failed")
        self.keep()
        return self.env.reply(request, token)


class Cell(Ticking):
    """The last writer wins: by a version, or by its clock."""

    FIRST = ()

    def on_start(self):
        super().on_start()
        self.written = self.env.now

    def merge(self, cell):
        self.written = self.env.now
        if not self.kept or (BUG != "first-wins" and tuple(cell) > self.kept):
            self.kept = tuple(cell)
        elif BUG == "first-wins":
            self.kept = min(self.kept, tuple(cell))
        self.keep()

    def on_request(self, request):
        if request["type"] == "read":
            is_old = BUG == "expires" and self.env.now > self.written + 15
            return self.env.reply(request, self.kept[2] if self.kept and not is_old else None)
        version = self.kept[0] + 1 if self.kept else 1
        stamp = {"by-clock": self.env.now, "version-stops": min(version, 5)}.get(BUG, version)
        self.merge((stamp, self.env.id, request["value"]))
        return self.env.reply(request)

    def tick(self):
        if self.kept and self.ticks % 4 == 0:
            self.env.broadcast("Gossip", self.kept)

    def on_message(self, message):
        if tuple(message.body) != self.kept:
            self.merge(message.body)


class Bag(Ticking):
    """A set. An element is acknowledged once a second node has it."""

    FIRST = ()

    def add(self, elements):
        if not set(elements) <= set(self.kept):
            self.kept = tuple(sorted({*self.kept, *elements}))
            self.env.disk.put("kept", self.kept)
            if BUG != "copy-in-memory" or self.is_origin:
                self.env.disk.sync()

    def on_request(self, request):
        if request["type"] == "read":
            is_old = BUG == "expires" and self.env.now > self.started + 25
            is_old |= BUG == "reloads-once" and self.ticks // 20 == 1 + 2 * self.env.id
            is_old |= BUG == "rebuilds" and self.env.id == 1 and self.ticks % 160 >= 80
            return self.env.reply(
                request, [] if is_old else [-1] if BUG == "invents" else self.kept
            )
        self.is_origin = True
        self.add([request["element"]])
        if BUG == "answers-alone":
            return self.env.reply(request)
        return self.env.broadcast("Copy", request)

    def tick(self):
        if self.ticks % 4 == 0:
            self.env.broadcast("Gossip", self.kept)

    def on_message(self, message):
        self.is_origin = False
        if message.type == "Copied":
            return self.env.reply(message.body)
        if message.type == "Copy" and BUG == "acknowledges-first":
            self.env.send(message.sender, "Copied", message.body)
        self.add(message.body if message.type == "Gossip" else [message.body["element"]])
        if message.type == "Copy":
            self.env.send(message.sender, "Copied", message.body)
        return None


class Queue(Ticking):
    FIRST = ()

    def on_request(self, request):
        if request["type"] == "enqueue":
            value, self.kept = None, (*self.kept, request["value"])
        elif self.kept:
            value, *rest = self.kept
            self.kept = (*rest, value) if BUG == "never-deletes" else tuple(rest)
        else:
            return self.env.reply_error(request, "empty")
        self.keep()
        return self.env.reply(request, value)


class Counter(Ticking):
    FIRST = (0,)

    def on_request(self, request):
        total = self.kept[0] + request.get("delta", 0)
        self.kept = (total % 2**16 if BUG == "wraps" else total,)
        self.keep()
        self.env.reply(request, self.kept[0] if request["type"] == "read" else None)


class Migrating(Counter):
    """Version 2 moves the sum to another key, but only at its next write."""

    def on_start(self):
        disk, version = self.env.disk, self.env.version
        self.key = "old" if version == 1 else "new"
        self.kept = (disk.get(self.key, disk.get("old", 0) if version == 2 else 0),)

    def on_request(self, request):
        if request["type"] == "read":
            return self.env.reply(request, self.kept[0])
        return super().on_request(request)

    def keep(self):
        self.env.disk.put(self.key, self.kept[0])
        self.env.disk.sync()


class Ids(stampede.Node):
    def on_start(self):
        self.count, self.latest = 0, None

    def on_request(self, request):
        self.count += 1
        number = self.count % 1000 if BUG == "wraps" else self.count
        if BUG == "trusts-clock":
            now = time.time_ns() // 10**6
            self.count = self.count if now == self.latest else 0
            self.latest, number = now, [now, self.count]
        self.env.reply(request, [self.env.id, self.env.incarnation, number])


class Shards(Ticking):
    """Node 0 holds all keys."""

    FIRST = ()

    def on_request(self, request):
        data, key, kind = dict(self.kept), request["key"], request["type"]
        if self.env.id != 0:
            return self.env.reply_error(request)
        if BUG == "one-is-stuck" and self.env.incarnation > 0 and (key, kind) == ("k1", "cas"):
            return None
        if kind == "read":
            return self.env.reply(request, data.get(key))
        if kind == "cas" and data.get(key) != request["from"]:
            return self.env.reply_error(request, "precondition-failed")
        value = request["to" if kind == "cas" else "value"]
        if BUG != "skips-known-values" or value not in data.setdefault("known", []):
            self.kept = tuple(
                (data | {key: value, "known": [*data.get("known", []), value][-9:]}).items()
            )
        self.keep()
        if BUG == "executes-and-refuses" and value % 3 == 0:
            return self.env.reply_error(request)
        return self.env.reply(request)


class Idle(Ticking):
    """It has no clients. Node 0 leads, and all nodes have the same colour."""

    FIRST = (1,)

    def tick(self):
        if BUG == "elects" and self.ticks % 2 == 0:
            self.kept = (self.kept[0] + 1,)
            self.keep()
        self.is_well = BUG != "flaps" or self.ticks % 12 < 8
        colour = "red" if BUG == "differs" and self.env.id == 1 and self.ticks % 12 > 8 else "blue"
        self.env.report(term=self.kept[0], leading=self.env.id == 0, data=colour)


def all_are_well(nodes):
    """Each node feels well."""
    return all(getattr(node, "is_well", False) for node in nodes.values())


class Terms(Ticking):
    """Node 0 begins a few terms, and the others acknowledge them."""

    FIRST = (0,)

    def on_start(self):
        super().on_start()
        self.env.report(term=self.kept[0], leading=self.env.id == 0)

    def enter(self, term, tell):
        old, new = self.kept[0], max(term, self.kept[0])
        self.kept = (new,)
        early = {
            "greets-first": {"Greeting": "Hello"},  # correct, since it is still in the old term
            "greets-first-with-a-number": {"Count": new},
            "greets-first-with-its-term": {"Count": new, "term": old},
            "tells-first-in-a-term": {"term": new},
            "tells-first-in-a-view": {"View": new},
            "tells-first-in-a-number": new,
            "tells-first-in-a-ballot": {"Ballot": 10 * new + 9},
            "tells-first-in-bytes": new.to_bytes(8, "big"),
        }
        if BUG in early:
            self.env.broadcast("Gossip", early[BUG])
        if BUG == "tells-first-in-described-bytes":
            self.env.send((self.env.id + 1) % 3, "Gossip", b"", describe=lambda: {"term": new})
        orders = {
            "tells-first": (self.report, tell, self.keep),
            "tells-first-and-reports-last": (tell, self.keep, self.report),
            "reports-last": (self.keep, tell, self.report),
        }
        for act in orders.get(BUG, (self.report, self.keep, tell)):
            act()

    def report(self):
        self.env.report(term=self.kept[0], leading=self.env.id == 0)

    def tick(self):
        if self.env.id == 0 and self.kept[0] < 6:
            self.enter(self.kept[0] + 1, lambda: self.env.broadcast("Copy", self.kept[0]))

    def on_message(self, message):
        if message.type == "Copy":
            self.enter(message.body, lambda: self.env.send(0, "Copied"))


class Commands(Ticking):
    FIRST = ()

    def tick(self):
        self.env.execute(self.ticks, self.env.id if BUG == "executes-its-number" else "same")
        self.env.check(BUG != "asserts" or self.ticks < 3, "two ticks are enough")


class Formats(Ticking):
    """Each version writes its number at the first start, and reads that of any earlier one."""

    FIRST = ()

    def on_start(self):
        super().on_start()
        if not self.kept:
            self.kept = (self.env.version,)
            self.keep()
        if BUG == "reads-only-the-previous":
            assert self.env.version - self.kept[0] <= 1, "the format of the disk is known"


EVENTUAL = {"promise": "eventual"}
NO_JUMPS = {"clocks": stampede.Clocks(drift=0, jump=0)}
LEADS = ["election-safety"]
node, declared = {
    "mutex": (Mutex, {"workload": "lock", "lease": 0.3} | NO_JUMPS | ALL_RETURN),
    "slow-mutex": (Mutex, {"workload": "lock", "lease": 40} | ALL_RETURN),
    "leaseless-mutex": (Mutex, {"workload": "lock"} | ALL_RETURN),
    "counter": (Counter, {"workload": "counter"} | ALL_RETURN),
    "migrating": (
        Migrating,
        {"workload": "counter", "versions": stampede.Versions(1, 3)} | ALL_RETURN,
    ),
    "cell": (Cell, {"workload": "register"} | EVENTUAL | ALL_RETURN),
    "bag": (Bag, {"workload": "set", "faults": stampede.Faults(crashes=1)} | EVENTUAL),
    "bag-of-five": (Bag, {"workload": "set", "faults": stampede.Faults(crashes=2)} | EVENTUAL),
    "queue": (Queue, {"workload": "queue"} | EVENTUAL | ALL_RETURN),
    "ids": (Ids, {"workload": "unique-ids"} | ALL_RETURN),
    "ids-without-jumps": (Ids, {"workload": "unique-ids"} | NO_JUMPS | ALL_RETURN),
    "shards": (Shards, {"workload": "kv", "repeats_values": True} | ALL_RETURN),
    "distinct-shards": (Shards, {"workload": "kv"} | ALL_RETURN),
    "idle": (
        Idle,
        {"checks": [*LEADS, "convergence"], "eventually": {all_are_well: 20}} | ALL_RETURN,
    ),
    "sole-leader": (
        Idle,
        {"checks": [*LEADS, "convergence"], "leaders": stampede.Leaders(failover=9, leaderless=9)},
    ),
    "commands": (Commands, {"checks": ["same-commands"]} | ALL_RETURN),
    "terms": (Terms, {"checks": [*LEADS, "durable-term"]} | ALL_RETURN),
    "formats": (Formats, {"versions": stampede.Versions(oldest=1, newest=3)} | ALL_RETURN),
}[SYSTEM]
stampede.serve(node, name="t", messages=["Gossip", "Copy", "Copied"], timers=["tick"], **declared)
