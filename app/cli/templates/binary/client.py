"""Reads operations from Stampede, one JSON object per line, and prints a response to each."""

import functools
import json
import sys
from typing import Any

import redis

CAS = """
local held = redis.call('get', KEYS[1])
if held == ARGV[1] then redis.call('set', KEYS[1], ARGV[2]) end
return held
"""


@functools.cache
def server(host: str) -> Any:
    return redis.Redis(host, socket_timeout=0.2)


def answer(request: dict[str, Any]) -> dict[str, Any]:
    store, key = server(request["host"]), request["key"]
    try:
        if request["type"] == "write":
            store.set(key, request["value"])
            return {}
        is_read = request["type"] == "read"
        held = (
            store.get(key) if is_read else store.eval(CAS, 1, key, request["from"], request["to"])
        )
    except redis.RedisError:
        return {"error": "timeout"}  # the operation may still have taken effect
    if held is None:
        return {"error": "key-does-not-exist"}
    if is_read:
        return {"value": int(held)}
    return {} if int(held) == request["from"] else {"error": "precondition-failed"}


for line in sys.stdin:
    print(json.dumps(answer(json.loads(line))), flush=True)
