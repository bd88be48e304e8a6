"""`maelstrom.py DEFECT`: the store of store.py, as a program for Maelstrom. It has no disk."""

import contextlib
import json
import os
import select
import sys
import time
from types import SimpleNamespace
from typing import Any

# The store needs the package only for the names of types.
NAMES = dict.fromkeys(["Node", "Request", "Timer", "Message", "Error"], object)
sys.modules["stampede"] = SimpleNamespace(**NAMES)  # type: ignore[assignment]
from store import Store  # noqa: E402

CODES = {"temporarily-unavailable": 11, "key-does-not-exist": 20, "precondition-failed": 22}
timers: dict[int, float] = {}


class Env:
    incarnation = 0
    disk = SimpleNamespace(
        get=lambda key, default: default,
        put=lambda *_: None,
        sync=int,
        batch=contextlib.nullcontext,
    )

    def __init__(self, name: str, names: list[str]) -> None:
        self.names, self.id = names, names.index(name)
        self.peers = [peer for peer in range(len(names)) if peer != self.id]

    @property
    def now(self) -> float:
        return time.monotonic()

    def is_planted(self, defect: str) -> bool:
        return defect == sys.argv[1]

    def post(self, to: str, body: dict[str, Any]) -> None:
        print(json.dumps({"src": self.names[self.id], "dest": to, "body": body}), flush=True)

    def send(self, to: int, kind: str, body: Any) -> None:
        self.post(self.names[to], {"type": kind, "body": body})

    def reply(self, request: dict[str, Any], value: int | None = None) -> None:
        if request["type"] == "read" and value is None:
            return self.reply_error(request, "key-does-not-exist")
        body = {"type": request["type"] + "_ok", "in_reply_to": request["id"]}
        return self.post(request["client"], body if value is None else body | {"value": value})

    def reply_error(self, request: dict[str, Any], error: str = "temporarily-unavailable") -> None:
        body = {"type": "error", "code": CODES[error], "in_reply_to": request["id"]}
        self.post(request["client"], body)

    def set_timer(self, name: str, delay: float, key: int) -> None:
        timers[key] = self.now + delay

    def cancel_timer(self, name: str, key: int) -> None:
        timers.pop(key, None)


def take(store: Any, sender: str, body: dict[str, Any]) -> None:
    if "body" in body:
        return store.on_message(SimpleNamespace(sender=store.env.names.index(sender), **body))
    request = body | {"client": sender, "id": body["msg_id"]}
    if body["type"] != "init":
        return store.on_request(request)
    store.env = Env(body["node_id"], body["node_ids"])
    store.on_start()
    return store.env.reply(request)


def serve(store: Any) -> None:
    unread = b""
    while True:
        for key in [key for key, due in timers.items() if due <= time.monotonic()]:
            del timers[key]
            store.on_timer(SimpleNamespace(key=key))
        if select.select([0], [], [], 0.05 if timers else None)[0]:
            *lines, unread = (unread + (os.read(0, 65536) or sys.exit())).split(b"\n")
            for message in map(json.loads, lines):
                take(store, message["src"], message["body"])


serve(Store.__new__(Store))
