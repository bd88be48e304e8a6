"""A finding shows the line that matters, and says what Stampede has added to the run."""

import json
import re
import shlex
import sys

from conftest import HERE, stampede

# It prints the same lines after each start, and answers before it has loaded its value.
SERVER = """
import os, socket, time
def say(text): print(text, flush=True)
listener = socket.create_server(("", 7000))
say("election won")
for number in range(5): say(f"polls peer {number}")
say("accepts requests")
value = b"0"
while True:
    with listener.accept()[0] as peer:
        request = peer.recv(99)
        value = value if request == b"read" else request
        peer.send(value)
"""
CLIENT = """
import json, socket, sys, time
for line in sys.stdin:
    request = json.loads(line)
    while True:
        try:
            with socket.create_connection((request["host"], 7000)) as peer:
                reads = "read" in line
                peer.send(b"read" if reads else b"1")
                value = int(peer.recv(99))
            break
        except (OSError, ValueError):
            time.sleep(0.005)
    print(json.dumps({"value": value} if reads else {}), flush=True)
"""
NODE = """
import json, sys
def send(dest, **body):
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)
totals = {}
for line in sys.stdin:
    got = json.loads(line)
    body, sender = got["body"], got["src"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    if body["type"] == "init":
        me, nodes = body["node_id"], body["node_ids"]
    elif sys.argv[1] == "floods":
        send("lin-kv", type="read", key="missing", msg_id=1)
        continue
    elif body["type"] == "total":
        totals[body["of"]] = max(totals.get(body["of"], 0), body["value"])
        continue
    elif body["type"] == "read":
        reply["value"] = sum(totals.values())
    else:  # right only while each client keeps its node
        totals[sender] = totals.get(sender, 0) + body["delta"]
        for peer in nodes if sys.argv[1] == "gossips" else []:
            send(peer, type="total", of=sender, value=totals[sender])
    send(sender, **reply)
"""


def replay_server(folder, *steps):
    (folder / "server.py").write_text(SERVER)
    (folder / "client.py").write_text(CLIENT)
    role = {"name": "node", "command": ["python3", "-S", "/project/server.py"]}
    cluster = {"name": "t", "timeout": "200ms", "workload": "register"}
    cluster |= {"roles": [role | {"ready": {"port": 7000}}]}
    cluster |= {"client": {"command": ["python3", "-S", "/project/client.py"]}}
    scenario = {"version": 3, "protocol": "t", "cluster": {"replicas": 1, "clients": 1}}
    (folder / "cluster.json").write_text(json.dumps(cluster))
    (folder / "s.json").write_text(json.dumps(scenario | {"expect": "pass", "steps": steps}))
    code, said = stampede("replay", "--cluster=cluster.json", "s.json", cwd=folder)
    assert code == 1, said
    return said


def test_the_lifetime_of_the_failing_operation_has_lines_that_were_printed_before(tmp_path):
    restart = {"crash": "r0", "for": "10ms"}
    steps = [restart, {"run": "300ms"}] * 4
    steps += [{"invoke": {"type": "write", "value": 1}}, {"until": "clients done"}, restart]
    steps += [{"slow-node": "r0", "by": "1ms", "for": "5ms"}]
    said = replay_server(tmp_path, *steps, {"invoke": {"type": "read"}}, {"until": "clients done"})
    lifetime = said[said.rindex("asks read") :]
    assert re.search(r"election won\n.*polls peer 0 \(and 3 more like it\)\n", lifetime), said
    assert "polls peer 4" in lifetime, said
    assert "accepts requests" in lifetime and "peer 1" not in lifetime, said
    assert said.count("slow-node") == 1 and "slow-node r0 by 1ms, for 5ms" in said, said
    assert "crashes (loses power), restarts after 10ms" in said, said


def test_a_stuck_cluster_names_its_permanent_fault_and_the_flag(tmp_path):
    roles = [{"name": "node", "count": 3, "command": ["sleep", "9999"]}]
    cluster = {"name": "t", "timeout": "100ms", "roles": roles, "workload": "register"}
    cluster |= {"faults": {"crashes": 1}, "progress": "connected-majority"}
    cluster |= {"client": {"command": ["sleep", "9999"]}}
    (tmp_path / "cluster.json").write_text(json.dumps(cluster))
    hunt = "hunt", "--cluster=cluster.json", "--runs=1", "--seed=1", "--no-shrink"
    said = stampede(*hunt, "--faults=lasting-stop", "--fault-rate=lasting-stop=1", cwd=tmp_path)[1]
    assert re.search(r"still active: stop r\d.*\n.*--no-faults lasting-stop\n", said), said
    code, said = stampede(*hunt, "--faults=none", cwd=tmp_path)
    assert code == 1 and "--no-faults" not in said, said


def maelstrom(folder, variant, *options):
    (folder / "node.py").write_text(NODE)
    words = "--time-limit=5", "--seed=1", "--runs=1", "--jobs=1", "--no-shrink", *options
    return stampede("test", f"--bin=python3 -S node.py {variant}", *words, cwd=folder)


def test_a_flood_is_not_called_a_permanent_fault(tmp_path):
    code, said = maelstrom(tmp_path, "floods", "--workload=unique-ids", "--node-count=1")
    assert code == 1 and "flood the network" in said, said
    assert "permanent" not in said and "slow-node" not in said, said


def test_a_finding_says_if_it_needs_clients_that_change_nodes(tmp_path):
    load = "--workload=g-counter", "--node-count=3", "--rate=20", "--latency=200"
    code, said = maelstrom(tmp_path, "gossips", *load)
    assert code == 1 and "repeat the hunt with --set clients_stay=true" in said, said
    assert maelstrom(tmp_path, "gossips", *load, "--set=clients_stay=true")[0] == 0
    # Final reads still ask every node.
    code, said = maelstrom(tmp_path, "is-silent", *load, "--concurrency=1")
    assert code == 1 and "clients_stay" not in said, said


def test_only_a_stale_answer_of_a_service_is_marked():
    def hunt(workload, bug):
        program = f"--bin=python3 -S {HERE}/maelstrom/node.py {workload} {bug}"
        words = "--node-count=2", "--seed=1", "--runs=20", "--jobs=1", "--no-shrink", "--whole"
        code, said = stampede("hunt", program, "--workload", workload, *words)
        assert code == 1 and "-kv answers" in said, said
        return said

    said = hunt("lin-kv", "seq-kv")
    assert re.search(r"seq-kv answers .*, which is stale: the latest value of key ", said), said
    assert "clients_stay" not in said, said
    assert "stale" not in hunt("lin-kv", "overwrites")


PING = """
import stampede

class Node(stampede.Node):
    def on_start(self):
        self.env.set_timer("tick", 0.01)

    def on_timer(self, timer):
        assert timer.name == "tick", "the end"
        for number in (1, 2) if self.env.id == 0 else ():
            self.env.send(1, "Ping", {"n": number})
        self.env.set_timer("end", 0.05)

    def on_message(self, message):
        pass

stampede.serve(Node, name="t", messages=["Ping"], timers=["tick", "end"])
"""


def tell_pings(folder, *steps, command="replay", stdin=""):
    (folder / "node.py").write_text(PING)
    scenario = {"version": 3, "protocol": "t", "cluster": {"replicas": 2, "clients": 0}}
    scenario |= {"expect": "pass", "steps": [*steps, {"run": "100ms"}]}
    (folder / "s.json").write_text(json.dumps(scenario))
    node = shlex.join([sys.executable, "node.py"])
    return " ".join(stampede(command, "s.json", node=node, cwd=folder, stdin=stdin)[1].split())


def test_only_a_message_that_never_arrives_is_said_not_to(tmp_path):
    said = tell_pings(tmp_path, {"drop": "Ping#1 r0->r1"})
    assert "-> Ping (r1 never gets it: dropped), Ping " in said, said
    copy = {"duplicate": "Ping#1 r0->r1", "by": "10ms"}
    said = tell_pings(tmp_path, copy, {"run": "9ms"}, {"crash": "r1", "for": "5ms"})
    assert "r1 never gets the original: receiver down" in said, said


def test_a_permanent_fault_has_no_end(tmp_path):
    slow = {"slow-link": "r0->r1", "by": "2ms", "for": "ever"}
    said = tell_pings(tmp_path, slow, {"run": "5ms"}, {"settle": True})
    assert "slow-link r0->r1 by 2ms, until the run ends" in said, said


def test_the_debugger_says_once_that_a_fault_begins_and_ends(tmp_path):
    steps = {"run": "5ms"}, {"slow-link": "r0->r1", "by": "2ms", "for": "30ms"}
    said = tell_pings(tmp_path, *steps, command="debug", stdin="step\n" * 7)
    assert said.count("begins: slow-link") == said.count("ends: slow-link") == 1, said
