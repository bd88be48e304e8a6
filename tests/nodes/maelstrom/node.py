"""A node for each of Maelstrom's workloads: `node.py WORKLOAD [BUG]`.

Each request gets a thread, so a handler may sleep or wait for a service.
"""

import _thread
import json
import os
import sys
import time
from typing import Any

Body = dict[str, Any]
WORKLOAD, BUG = (*sys.argv[1:], "")[:2]
KILLS = "survives-kills"  # no bug: the node keeps its state in a file

lock = _thread.allocate_lock()  # of all that follows; a handler gives it up only while it waits
me = ""
peers: list[str] = []
facts: dict[str, int] = {}  # what gossip spreads: by a unique name, an element or a delta
waiting: dict[int, tuple[Any, list[Body]]] = {}  # by msg_id: a lock, and room for the reply
counter = 0


def send(dest: str, body: Body) -> None:
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def unique() -> int:
    global counter
    counter += 1
    return counter


def call(dest: str, **body: Any) -> Body:
    msg_id, answered = unique(), _thread.allocate_lock()
    replies: list[Body] = []
    answered.acquire()
    waiting[msg_id] = answered, replies
    send(dest, body | {"msg_id": msg_id})
    lock.release()
    answered.acquire()
    lock.acquire()
    return replies[0]


# --- broadcast, g-set and pn-counter: gossip


def gossip(news: dict[str, int]) -> None:
    for peer in peers:
        send(peer, {"type": "gossip", "facts": news})


def keep_gossiping() -> None:
    while BUG != "sends-once":
        time.sleep(2)
        with lock:
            gossip(facts)


def learn(news: dict[str, int]) -> None:
    if news.keys() <= facts.keys():
        return
    facts.update(news)
    if BUG == KILLS:
        with open("facts.new", "w") as file:
            json.dump(facts, file)
        os.rename("facts.new", "facts")
    gossip(news)


def gossiping(request: Body) -> Body:
    if request["type"] != "read":
        number = next(request[key] for key in ("message", "element", "delta") if key in request)
        learn({request["name"]: abs(number) if BUG == "only-adds" else number})
        return {}
    if BUG == "refuses-reads" or (BUG == "one-reader" and me != "n0"):
        return {"type": "error", "code": 11}
    numbers = list(facts.values())
    if BUG == "invents":
        numbers.append(7777)
    if WORKLOAD == "broadcast":
        return {"messages": numbers}
    return {"value": numbers if WORKLOAD == "g-set" else sum(numbers)}


# --- The others keep all their state under one key of a service


def counting(state: Body, request: Body) -> Body:
    if request["type"] == "read":
        return {"value": state.get("sum", 0)}
    state["sum"] = state.get("sum", 0) + request["delta"]
    return {}


def cells(state: Body, request: Body) -> Body:
    assert isinstance(request["key"], int)
    key = str(request["key"] % 8 if BUG == "eight-slots" else request["key"])
    if request["type"] != "write" and key not in state:
        return {"type": "error", "code": 20}
    if request["type"] == "read":
        return {"value": state[key]}
    if request["type"] == "cas" and state[key] != request["from"]:
        return {"type": "error", "code": 22}
    if request["type"] == "cas" and BUG == "never-swaps":
        return {"type": "error", "code": 13}
    state[key] = request.get("to", request.get("value"))
    return {"type": "error", "code": 11} if BUG == "denies" and counter % 3 == 0 else {}


def logs(state: Body, request: Body) -> Body:
    commits = state.setdefault("commits", {})
    if request["type"] == "send":
        log = state.setdefault(request["key"], [])
        if BUG == "one-index" and str(request["msg"]) in state.setdefault("index", {}):
            return {"offset": state["index"][str(request["msg"])]}
        state.get("index", {})[str(request["msg"])] = len(log)
        log.append([len(log), request["msg"]])
        return {"offset": len(log) - 1}
    if request["type"] == "poll":
        skipped = BUG == "skips"
        starts = request["offsets"].items()
        return {"msgs": {key: state.get(key, [])[start + skipped :] for key, start in starts}}
    if request["type"] == "commit_offsets":
        # Maelstrom lets a late commit lower the offset, and a key without a commit have 0.
        commits.update(request["offsets"])
        return {}
    ahead = 2 if BUG == "commits-ahead" else 0
    return {"offsets": {key: commits.get(key, 0) + ahead for key in request["keys"]}}


def transactions(state: Body, request: Body) -> Body:
    if BUG == "aborts-mixed" and len({step[0] for step in request["txn"]}) > 1:
        return {"type": "error", "code": 30}
    done = []
    for verb, key, value in request["txn"]:
        if verb != "r":
            state[str(key)] = value if verb == "w" else [*state.get(str(key), []), value]
        done.append([verb, key, state.get(str(key)) if verb == "r" else value])
    return {"txn": done}


def stored(request: Body) -> Body:
    apply = {"g-counter": counting, "lin-kv": cells, "kafka": logs}.get(WORKLOAD, transactions)
    service = BUG if BUG.endswith("-kv") else "seq-kv" if WORKLOAD == "g-counter" else "lin-kv"
    if service == "seq-kv" and WORKLOAD == "g-counter":
        call(service, type="write", key=me, value=unique())  # or the read may be stale
    while True:
        old = call(service, type="read", key="state").get("value", {})
        new = json.loads(json.dumps(old))
        reply = apply(new, request)
        if new == old:
            return reply
        if BUG == "overwrites":
            call(service, type="write", key="state", value=new)
            return reply
        new["version"] = request["name"]
        swap = {"from": old, "to": new, "create_if_not_exists": True}
        if call(service, type="cas", key="state", **swap)["type"] == "cas_ok":
            return reply


# --- Messages


def answer(request: Body) -> Body:
    global me, peers
    if request["type"] == "init":
        me = request["node_id"]
        peers = [node for node in request["node_ids"] if node != me]
        if os.path.exists("facts"):
            with open("facts") as file:
                facts.update(json.load(file))
        if WORKLOAD in ("broadcast", "g-set", "pn-counter"):
            _thread.start_new_thread(keep_gossiping, ())
        return {}
    if request["type"] == "topology":
        peers = request["topology"][me]
        print("neighbours", *peers, file=sys.stderr)
        return {}
    if WORKLOAD == "echo":
        return {"echo": "Please echo 1" if BUG == "parrots" else request["echo"]}
    if WORKLOAD == "unique-ids":
        # Ids that differ only beyond the digits of a double.
        return {"id": unique() if BUG == "counts" else 10**30 + 100 * unique() + int(me[1:])}
    if WORKLOAD in ("broadcast", "g-set", "pn-counter"):
        return gossiping(request)
    return stored(request)


def is_deaf() -> bool:
    return me == "n1" and (BUG == "one-server" or (BUG == "gets-stuck" and counter > 3))


def handle(src: str, body: Body) -> None:
    with lock:
        if "in_reply_to" in body:
            answered, replies = waiting.pop(body["in_reply_to"])
            replies.append(body)
            answered.release()
        elif body["type"] == "gossip":
            learn(body["facts"])
        elif not is_deaf():
            reply = answer(body | {"name": f"{src} {body['msg_id']}"})
            send(src, {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]} | reply)


for line in sys.stdin:
    message = json.loads(line)
    _thread.start_new_thread(handle, (message["src"], message["body"]))
