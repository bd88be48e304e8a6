"""Reads, writes and swaps keys in Redis. It needs no library, and so starts quickly."""

import json
import socket
import sys
from typing import Any

CAS = "if redis.call('get',KEYS[1])==ARGV[1] then return redis.call('set',KEYS[1],ARGV[2]) end"


def call(host: str, command: str) -> bytes | None:
    with socket.create_connection((host, 6379), timeout=0.2) as link, link.makefile("rb") as lines:
        link.sendall(command.encode() + b"\r\n")
        reply = lines.readline()
        if reply == b"$-1\r\n":
            return None
        if reply.startswith(b"$"):
            reply = b"+" + lines.readline()
        if not reply.startswith(b"+") or not reply.endswith(b"\r\n"):
            raise OSError(reply)
        return reply[1:]


def answer(request: dict[str, Any]) -> dict[str, Any]:
    host, key = request["host"], request["key"]
    if request["type"] == "read":
        held = call(host, f"GET {key}")
        return {"value": None if held is None else int(held)}
    if request["type"] == "write":
        call(host, f"SET {key} {request['value']}")
        return {}
    swapped = call(host, f'EVAL "{CAS}" 1 {key} {request["from"]} {request["to"]}')
    return {} if swapped else {"error": "precondition-failed"}


for line in sys.stdin:
    try:
        result = answer(json.loads(line))
    except OSError:
        result = {"error": "timeout"}  # it may have had its effect
    print(json.dumps(result), flush=True)
