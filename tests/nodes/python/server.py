"""One server for any workload: server.py WORKLOAD [QUIRK]. The other nodes refuse all requests."""

import os
import random
import resource
import sys
import threading
import time
import uuid
from random import random as imported_by_name

import stampede

WORKLOAD, QUIRK = sys.argv[1], sys.argv[-1]
kept = []


def real_processor_time():
    return sum(resource.getrusage(resource.RUSAGE_SELF)[:2])


def misbehave():
    if QUIRK == "loops":
        while True:
            pass
    if QUIRK == "blocks":
        os.read(os.pipe()[0], 1)
    if QUIRK == "exits":
        print("last words")
        os._exit(7)
    if QUIRK == "exits-late":
        kept.append(0)
        if len(kept) == 150:
            os._exit(7)
    if QUIRK == "grows":
        while True:
            kept.append(b"x" * (1 << 20))
    if QUIRK.endswith("throws"):
        {}["missing"]
    if QUIRK == "sleeps":
        time.sleep(1)
    if QUIRK == "threads":
        threading.Thread(target=print).start()
    if QUIRK == "prints":
        print('["no effect"]')


class Server(stampede.Node):
    def on_start(self):
        self.cells, self.added, self.done = {}, [], {}
        for request in self.env.disk.entries():
            self.execute(request)
        if QUIRK == "burns" and self.env.id == self.env.incarnation == 0:
            until = real_processor_time() + 0.5
            while real_processor_time() < until:
                pass
        if QUIRK == "two-leaders":
            self.env.report(term=1, leading=True)
        if QUIRK == "diverges":
            self.env.report(data=self.env.id)
        if QUIRK == "executes-alike" or (QUIRK == "executes-alone" and self.env.id == 0):
            self.env.execute(1, "first")
        if QUIRK == "executes-apart":
            self.env.execute(1 + self.env.id, self.env.id)

    def execute(self, request):
        name = request["client"], request["id"]
        if name in self.done and QUIRK == "repeats":
            return self.done[name]
        key, answer = request.get("key"), None
        if request["type"] == "add":
            self.added.append(request.get("delta") or request["element"])
        elif request["type"] == "write":
            self.cells[key] = request["value"]
        elif request["type"] == "cas" and self.cells.get(key) == request["from"]:
            self.cells[key] = request["to"]
        elif request["type"] == "cas":
            answer = "precondition-failed"
        else:
            sums = {"counter": sum(self.added), "set": set(self.added)}
            answer = sums.get(WORKLOAD, self.cells.get(key))
        self.done[name] = answer
        return answer

    def on_request(self, request):
        self.env.check(QUIRK not in ("asserts", "asserts-and-throws"), "requests are welcome")
        misbehave()
        if QUIRK == "draws":
            chance = [random.Random().random(), imported_by_name(), random.gauss(0, 1)]
            clocks = [time.time(), time.monotonic_ns(), time.clock_gettime(time.CLOCK_MONOTONIC)]
            self.env.disk.put("x", [chance, clocks, uuid.uuid4().hex, list(set("abcdefgh"))])
        if QUIRK == "counts-in-a-global":
            kept.append(0)
            self.env.disk.put("x", len(kept))
        if QUIRK in ("mute", "no-reads" if request["type"] == "read" else "no-writes"):
            return
        if self.env.id != 0 or QUIRK == "refuses":
            return self.env.reply_error(request)
        self.env.disk.append(request)
        self.env.disk.sync()
        answer = self.execute(request)
        if QUIRK == "lies" and request["type"] != "read" and request["id"] % 3 == 0:
            self.env.reply_error(request, "abort")
        elif isinstance(answer, str):
            self.env.reply_error(request, answer)
        else:
            self.env.reply(request, answer)


def few_writes(nodes):
    """The server holds little."""
    assert all(len(node.done) < 3 for node in nodes.values()), "it holds a lot"


async def is_async(self, *_):
    raise AssertionError


def yields(nodes):
    yield False


if QUIRK.startswith("async-"):
    setattr(Server, QUIRK.removeprefix("async-"), is_async)

stampede.serve(
    Server,
    name="server",
    workload=WORKLOAD,
    repeats=QUIRK in ("repeats", "executes-repeats"),
    checks={
        "two-leaders": ["election-safety"],
        "diverges": ["convergence"],
        "executes-alike": ["same-commands"],
        "executes-alone": ["same-commands"],
        "executes-apart": ["same-commands"],
        "reports-nothing": ["election-safety", "same-commands", "convergence"],
    }.get(QUIRK, []),
    invariants={"invariant": [few_writes], "yields": [yields]}.get(QUIRK, []),
    faults=stampede.Faults(crashes=0),
    progress="whole-network",
    shared=["kept"],
)
