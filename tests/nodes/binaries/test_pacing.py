"""Faults of a cluster wait for its responses, and some runs end with a restart of all servers."""

import json
import re

import pytest

from conftest import stampede

# Like a server without a leader, it listens at once but serves only after five timeouts.
SERVER = """
import os, socket, time
listener = socket.create_server(("", 7000))
time.sleep(0.5)
while True:
    try:
        with listener.accept()[0] as peer:
            peer.send(b"%d\\n" % int.from_bytes(os.urandom(6)))
    except OSError:
        pass
"""
CLIENT = """
while read -r; do
  id=; read -r -t 0.05 id </dev/tcp/node-0/7000
  [[ $id ]] && echo '{"value": '$id'}' || echo '{"error": "timeout"}'
done
"""
RESPONSE = r"generate: \d+"


@pytest.fixture
def timelines(tmp_path):
    """Returns the rows until healing of each run."""
    (tmp_path / "server.py").write_text(SERVER)
    role = {"name": "node", "count": 2, "command": ["python3", "-S", "/project/server.py"]}
    cluster = {"name": "t", "timeout": "100ms", "workload": "unique-ids"}
    cluster |= {"roles": [role | {"ready": {"port": 7000}}]}
    cluster |= {"client": {"command": ["bash", "-c", CLIENT]}}

    def replay(*options, seeds=12):
        (tmp_path / "cluster.json").write_text(json.dumps(cluster))
        words = "replay", "--cluster=cluster.json", "--clients=1", "--log=debug", *options
        runs = [stampede(*words, seed, cwd=tmp_path)[1] for seed in range(1, seeds + 1)]
        return [said[: said.index("all faults end")] for said in runs]

    return replay


def test_faults_begin_after_a_response_and_pause_without_one(timelines):
    runs = [said.partition("is lost") for said in timelines("--faults=drop", "--fault-rate=drop=1")]
    assert 8 <= sum(bool(re.search(RESPONSE, before)) for before, _, _ in runs) < 12, runs
    assert any(len(re.findall(RESPONSE, after)) > 1 for _, _, after in runs), runs


def test_faults_do_not_wait_if_the_number_of_steps_is_given(timelines):
    for said in timelines("--faults=drop", "--fault-rate=drop=1", "--events=100", seeds=4):
        assert "is lost" in said and not re.search(RESPONSE, said), said


def test_some_runs_end_with_a_restart_of_all_servers(timelines):
    both = re.compile(r"r0 +crashes.* after 100us\n(.* is lost.*\n)*.*r1 +crashes.* after 100us\n")
    assert 1 <= sum(bool(both.search(said)) for said in timelines("--faults=restart")) <= 8


def test_an_outage_is_not_interrupted_for_lack_of_responses(timelines):
    for said in timelines("--strategy=outages", "--faults=partition", seeds=4):
        assert said.count("begins: ") == 1, said


def test_the_second_action_of_a_pair_outlasts_a_slow_restart(tmp_path):
    (tmp_path / "server.py").write_text("import time; time.sleep(2)" + SERVER)
    role = {"name": "node", "command": ["python3", "-S", "/project/server.py"]}
    thaw = {"name": "thaw", "after": "freeze", "command": ["bash", "-c", ": </dev/tcp/node/7000"]}
    cluster = {"name": "t", "timeout": "100ms", "roles": [role | {"ready": {"port": 7000}}]}
    cluster |= {"actions": [{"name": "freeze", "command": "true"}, thaw]}
    steps = [{"run": "4s"}, {"action": "freeze", "on": "r0"}, {"run": "100ms"}]
    steps += [{"crash": "r0", "for": "1ms"}]
    scenario = {"version": 3, "protocol": "t", "cluster": {"replicas": 1, "clients": 0}}
    (tmp_path / "cluster.json").write_text(json.dumps(cluster))
    (tmp_path / "s.json").write_text(json.dumps(scenario | {"expect": "pass", "steps": steps}))
    said = stampede("replay", "--cluster=cluster.json", "s.json", "--log=debug", cwd=tmp_path)[1]
    assert re.search(r"thaw.* succeed", said), said
