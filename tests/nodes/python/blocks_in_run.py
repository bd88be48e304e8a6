"""A broken register: blocks_in_run.py asserts|refuses.

In the run number $BLOCK_AT of its process, a step reads the named pipe `gate`.
"""

import os
import sys
from pathlib import Path

import stampede

LOWEST_PRIORITY = 19
runs = []


def count_run():
    if "IN_BACKGROUND" in os.environ and os.nice(0) != LOWEST_PRIORITY:
        return
    runs.append(0)
    if str(len(runs)) == os.environ.get("BLOCK_AT"):
        Path("gate").read_text()


class Server(stampede.Node):
    def on_start(self):
        self.requests = 0
        if self.env.id == self.env.incarnation == 0:
            count_run()

    def on_request(self, request):
        self.requests += 1
        self.env.check(sys.argv[1] != "asserts" or self.requests < 4, "there are few requests")
        self.env.reply_error(request)


stampede.serve(
    Server,
    name="t",
    workload="kv",
    faults=stampede.Faults(crashes=0),
    progress="whole-network",
    shared=["runs"],
)
