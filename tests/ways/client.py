"""The client of store.c as a binary. Like a library, it repeats a request without an answer."""

import json
import socket
import sys
from typing import Any, TextIO

ANSWERS = {
    "ok": {},
    "differs": {"error": "precondition-failed"},
    "missing": {"error": "key-does-not-exist"},
    "refused": {"error": "temporarily-unavailable"},
}
connections: dict[str, TextIO] = {}


def exchange(server: TextIO, line: str) -> str:
    server.write(line)
    server.flush()
    answer = server.readline()
    if not answer.endswith("\n"):
        raise ConnectionError
    return answer.strip()


def ask(request: dict[str, Any]) -> dict[str, Any]:
    host = request["host"]
    if host not in connections:
        connections[host] = socket.create_connection((host, 7000), 0.1).makefile("rw")
        exchange(connections[host], "")
        exchange(connections[host], f"hello {request['client']}\n")
    words = [request[key] for key in ("id", "type", "key", "value", "from", "to") if key in request]
    answer = exchange(connections[host], " ".join(map(str, words)) + "\n")
    return ANSWERS[answer] if answer in ANSWERS else {"value": int(answer.split()[1])}


for text in sys.stdin:
    asked, result = json.loads(text), {"error": "timeout"}
    for _ in range(3):
        try:
            result = ask(asked)
            break
        except OSError:
            connections.pop(asked["host"], None)
    print(json.dumps(result), flush=True)
