"""`cell.py BUG`: a register at node 0, which tells the others how many writes it has committed."""

import sys

import stampede

BUG = [*sys.argv[1:], ""][0]


class Node(stampede.Node):
    def on_start(self):
        self.value, self.writes = self.env.disk.get("kept", (None, 0))
        self.on_timer(None)

    def on_timer(self, timer):
        self.env.report(committed=self.writes)
        if self.env.id == 0:
            self.env.broadcast("Count", self.writes)
            self.env.set_timer("tell", 0.2)

    def on_message(self, message):
        if BUG != "lags":
            self.writes = max(self.writes, message.body)
            self.env.report(committed=self.writes)

    def on_request(self, request):
        if self.env.id != 0 or request["type"] == "cas":
            return self.env.reply_error(request, "temporarily-unavailable")
        if request["type"] == "read":
            is_silent = BUG == "ignores-reads" and self.writes > 0
            return None if is_silent else self.env.reply(request, self.value)
        self.value, self.writes = request["value"], self.writes + 1
        self.env.disk.put("kept", (None if BUG == "forgets" else self.value, self.writes))
        self.env.disk.sync()
        self.env.report(committed=self.writes)
        return self.env.reply(request)


stampede.serve(
    Node,
    name="cell",
    workload="register",
    messages=["Count"],
    timers=["tell"],
    checks=["convergence"],
    faults=stampede.Faults(crashes=0),
    progress="whole-network",
)
