"""A register that stops serving: stuck.py refuses|elects|reads-only|ignores."""

import sys

import stampede

HOW = sys.argv[1]


class Server(stampede.Node):
    def on_start(self):
        self.term = self.env.disk.get("term", 0)
        self.env.set_timer("tick", 0.1)

    def on_timer(self, timer):
        if HOW == "elects":  # and never finds a leader
            self.term += 1
            self.env.disk.put("term", self.term)
            self.env.disk.sync()
        self.env.report(term=self.term, leading=False)
        self.env.set_timer("tick", 0.1)

    def on_request(self, request):
        if HOW == "reads-only" and request["type"] == "read":
            self.env.reply(request, None)
        elif HOW != "ignores":
            self.env.reply_error(request)


stampede.serve(
    Server,
    name="stuck",
    workload="kv",
    timers=["tick"],
    progress="connected-majority",
)
