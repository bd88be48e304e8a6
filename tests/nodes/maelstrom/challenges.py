#!/usr/bin/env python3
"""One thread that solves the Gossip Glomers challenges: `challenges.py WORKLOAD [VARIANT]`."""

import json
import os
import select
import sys
import time
from collections.abc import Callable, Generator
from typing import Any

Body = dict[str, Any]
# It yields its requests to seq-kv, gets their replies, and returns the answer.
Handler = Generator[Body, Body, Body]
WORKLOAD, VARIANT = (*sys.argv[1:], "")[:2]
PERIOD = {"every-4s": 4, "every-17s": 17}.get(VARIANT, 0.3)  # of its gossip

me = ""
nodes: list[str] = []
neighbours: list[str] = []
counter = 0
waiting: dict[int, Callable[[Body], None]] = {}
seen: set[int] = set()
owed: dict[str, set[int]] = {}
state: dict[Any, Any] = {}
commits: dict[str, int] = {}


def send(dest: str, body: Body, on_reply: Callable[[Body], None] | None = None) -> None:
    global counter
    if on_reply:
        counter += 1
        waiting[counter] = on_reply
        body = body | {"msg_id": counter}
    print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)


def learn(src: str, values: list[int]) -> None:
    news = set(values) - seen
    seen.update(news)
    if VARIANT == "floods":  # at once, along the topology, and never again
        for peer in neighbours if news else []:
            if peer != src:
                send(peer, {"type": "flood", "values": values})
        return
    for peer in nodes[1:] if me == "n0" else ["n0"]:
        if peer != src:
            owed.setdefault(peer, set()).update(news)


def tick() -> None:
    for peer, values in owed.items():
        if sent := sorted(values):

            def forget(_: Body, values: set[int] = values, sent: list[int] = sent) -> None:
                values.difference_update(sent)

            send(peer, {"type": "gossip", "values": sent}, forget)
    if VARIANT == "polls":
        send("seq-kv", {"type": "read", "key": "sum"}, state.update)


def count(request: Body) -> Handler:
    if request["type"] == "read" and VARIANT == "polls":
        return {"value": state.get("value", 0)}
    if request["type"] == "read" and VARIANT != "only-reads":
        yield {"type": "write", "key": me, "value": 1 if VARIANT == "writes-the-same" else counter}
    while True:
        old = (yield {"type": "read", "key": "sum"}).get("value", 0)
        if request["type"] == "read":
            return {"value": old}
        if VARIANT == "retries-for-ever":
            continue
        delta = request["delta"] or int(VARIANT == "adds-one-for-zero")
        swap = {"from": old, "to": old + delta, "create_if_not_exists": True}
        if (yield {"type": "cas", "key": "sum"} | swap)["type"] == "cas_ok":
            return {}


def log(request: Body) -> Body:
    first = 1000 if VARIANT == "begins-at-1000" else 0
    if request["type"] == "send":
        entries = state.setdefault(request["key"], [])
        entries.append([first + len(entries), request["msg"]])
        return {"offset": entries[-1][0]}
    if request["type"] == "poll":
        starts = [(key, max(start - first, 0)) for key, start in request["offsets"].items()]
        return {"msgs": {key: state.get(key, [])[start : start + 20] for key, start in starts}}
    commits.update(request.get("offsets", {}))
    listed = {
        key: commits.get(key, first) for key in request.get("keys", []) if key in commits or first
    }
    if VARIANT == "lists-the-end":
        listed = {key: len(state.get(key, [])) for key in listed}
    return {"offsets": listed} if "keys" in request else {}


def answer(src: str, request: Body) -> Body:
    global me, nodes, neighbours, counter
    match request["type"]:
        case "init":
            me, nodes = request["node_id"], request["node_ids"]
        case "topology":
            neighbours = request["topology"][me]
        case "echo":
            counter += 1
            for _ in range(400 if VARIANT == "chatters" else 0):
                send(me, {"type": "flood", "values": []})
            if VARIANT == "drops-a-tenth" and counter % 10 == 0:
                return {"type": "error", "code": 13}
            return {"echo": request["echo"]}
        case "generate":
            counter += 1
            if VARIANT == "one-refuses" and me == "n0" and counter > 3:
                return {"type": "error", "code": 11}
            return {"id": f"{me}-{counter % 5000 if VARIANT == 'wraps' else counter}"}
        case "broadcast" | "gossip":
            learn(src, request.get("values") or [request["message"]])
        case "read":
            return {"messages": list(seen)}
        case "txn":
            for step in request["txn"]:
                if step[0] == "w":
                    state[step[1]] = step[2]
                step[2] = state.get(step[1])
            return {"txn": request["txn"]}
        case _:
            return log(request)
    return {}


def handle(src: str, body: Body) -> None:
    def reply(own: Body) -> None:
        send(src, {"type": body["type"] + "_ok"} | own | {"in_reply_to": body["msg_id"]})

    def go_on(handler: Handler, heard: Any) -> None:
        try:
            send("seq-kv", handler.send(heard), lambda heard: go_on(handler, heard))
        except StopIteration as end:
            reply(end.value)

    if "in_reply_to" in body:
        waiting.pop(body["in_reply_to"])(body)
    elif body["type"] == "flood":
        learn(src, body["values"])
    elif WORKLOAD == "kafka" and me not in ("", "n0"):
        send("n0", body, reply)
    elif WORKLOAD == "g-counter" and me:
        go_on(count(body), None)
    else:
        reply(answer(src, body))


unread, due = b"", 0.0
while True:
    ticks = any(owed.values()) or (VARIANT == "polls" and me != "")
    if ticks and time.monotonic() >= due:
        due = time.monotonic() + PERIOD
        tick()
    if select.select([0], [], [], max(due - time.monotonic(), 0) if ticks else None)[0]:
        *lines, unread = (unread + (os.read(0, 1 << 16) or sys.exit())).split(b"\n")
        for line in lines:
            message = json.loads(line)
            handle(message["src"], message["body"])
