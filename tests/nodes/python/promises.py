"""A set at node 0, which the others copy. It lists no checks, so only its reports turn them on.

Arguments: flaws, `+guarantee` to declare one, and `-guarantee` to waive one.
"""

import sys

import stampede

WORDS = sys.argv[1:]


class Node(stampede.Node):
    def on_start(self):
        self.elements = set(self.env.disk.entries())
        self.term = 1 if "forgets-term" in WORDS else self.env.disk.get("term") or 1
        self.ticks = 0
        self.on_timer(None)

    def on_timer(self, timer):
        self.ticks += 1
        if self.ticks == 3 or (self.ticks == 5 and "lowers-term" in WORDS):
            self.term = 2 if self.ticks == 3 else 1
            self.env.disk.put("term", 2)
            self.env.disk.sync()
        is_second = self.env.id == 1
        self.env.report(
            term=self.term,
            leading=self.env.id == 0 or (is_second and "two-leaders" in WORDS),
            recovering=is_second and "stays-recovering" in WORDS,
            committed=0 if is_second and "stays-behind" in WORDS else len(self.elements),
        )
        self.env.broadcast("Elements", sorted(self.elements))
        self.env.set_timer("tick", 0.1)

    def add(self, elements):
        for element in sorted(set(elements) - self.elements):
            self.elements.add(element)
            self.env.disk.append(element)
            self.env.disk.sync()

    def on_message(self, message):
        self.add(message.body)

    def on_request(self, request):
        if self.env.id == 1 and "deaf" in WORDS:
            return
        if self.env.id != 0:
            self.env.reply_error(request, "temporarily-unavailable")
        elif request["type"] == "read":
            self.env.reply(request, sorted(self.elements))
        else:
            # Not at once, so that the run has violated a guarantee before.
            if "loses-writes" not in WORDS or self.ticks < 2:
                self.add([request["element"]])
            self.env.reply(request)


stampede.serve(
    Node,
    name="t",
    messages=["Elements"],
    timers=["tick"],
    workload="set",
    promise="eventual" if "eventual" in WORDS else "linearizable",
    guarantees=[word[1:] for word in WORDS if word[0] == "+"],
    waives=[word[1:] for word in WORDS if word[0] == "-"],
    faults=stampede.Faults(crashes=1 if "may-crash" in WORDS else 0),
    progress="connected-majority" if "eventual" in WORDS else "whole-network",
)
