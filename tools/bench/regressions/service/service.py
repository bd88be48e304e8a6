"""A counter behind a gateway that retries, for bench.py: service.py gateway|store|client."""

import contextlib
import json
import os
import socket
import sys
import threading
import time
from collections.abc import Callable
from typing import Any

from version import BUG, EDIT

TIMEOUT = {"longer": 1.2, "shorter": 0.8}.get(EDIT, 1.0)


def call(host: str, request: dict[str, Any], timeout: float = TIMEOUT) -> Any:
    with socket.create_connection((host, 7000), timeout) as peer:
        peer.sendall(json.dumps(request).encode() + b"\n")
        return json.loads(peer.makefile().readline())


def serve(handle: Callable[[dict[str, Any]], Any]) -> None:
    listener = socket.create_server(("", 7000))
    while True:
        with contextlib.suppress(OSError, ValueError), listener.accept()[0] as peer:
            peer.settimeout(TIMEOUT)
            peer.sendall(
                json.dumps(handle(json.loads(peer.makefile().readline()))).encode() + b"\n"
            )


def forward(request: dict[str, Any]) -> Any:
    request["id"] = os.urandom(6).hex()
    if EDIT == "field":
        request["trace"] = os.urandom(16).hex()
    if EDIT == "round-trip":
        call("store", {})
    metrics = socket.socket(type=socket.SOCK_DGRAM)
    for _ in range(3):
        with contextlib.suppress(OSError, ValueError):
            if EDIT == "reordered":
                metrics.sendto(b"call", ("store", 8125))
            answer = call("store", request)
            if EDIT != "reordered":
                metrics.sendto(b"call", ("store", 8125))
            return answer
        if BUG == "new-id":
            request["id"] = os.urandom(6).hex()
    if BUG == "hides-failure" and request["delta"]:
        return {}
    raise TimeoutError


def check_health() -> None:
    while EDIT == "heartbeat":
        time.sleep(0.5)
        with contextlib.suppress(OSError, ValueError):
            call("store", {})


def apply(request: dict[str, Any]) -> Any:
    """Each addition is an empty file, whose name holds its id and its amount."""
    if request.get("delta"):
        os.close(os.open(f"/data/{request['id']}_{request['delta']}", os.O_CREAT))
    if BUG != "no-sync":
        os.sync()
    return {"value": sum(int(name.split("_")[1]) for name in os.listdir("/data"))}


if sys.argv[1] == "store":
    serve(apply)
elif sys.argv[1] == "gateway":
    threading.Thread(target=check_health).start()
    serve(forward)
for line in sys.stdin:
    asked = json.loads(line)
    try:
        told = call(asked["host"], {"delta": asked.get("delta", 0)}, 5)
        print(json.dumps(told if asked["type"] == "read" else {}), flush=True)
    except (OSError, ValueError):
        print('{"error": "timeout"}', flush=True)
