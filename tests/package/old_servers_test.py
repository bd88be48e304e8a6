"""Upgrades a cluster under load, process by process: old_servers_test.py OLD BUILD FOLDER"""

import itertools
import subprocess
import sys
from pathlib import Path

from faults import Clients
from processes import Cluster

old, build, top = sys.argv[1], Path(sys.argv[2]), Path(sys.argv[3])
FLAGS = ["--record=records", "--set=snapshot_interval=50", "--pool=8", "--clients=24"]


def upgrade(cluster, clients, order):
    def restart(replica):
        """The others answer meanwhile. The replica misses so much that it needs a snapshot."""
        cluster.kill(replica)
        clients.wait_for_writes(120)
        cluster.start(replica)
        cluster.wait_for_leader()

    clients.wait_for_writes(50)
    for replica, following in itertools.zip_longest(order, order[1:]):
        cluster.program = "cluster_redis_v1"
        restart(replica)
        if following is not None:  # for once, a majority needs an old process and a new one
            cluster.program = old
            restart(following)
    clients.wait_for_writes(50)


# A higher replica calls the lower ones, so a new process is first the called end, then the caller.
for order in (0, 1, 2), (2, 1, 0):
    folder = top / str(order[0])
    with Cluster(build, folder, FLAGS, program=old) as cluster:
        clients = Clients(cluster, folder / "history.jsonl", 8, 500)
        upgrade(cluster, clients, order)
        assert clients.finish() == []
    subprocess.run([build / "cluster", "check", "history.jsonl"], cwd=folder, check=True)
