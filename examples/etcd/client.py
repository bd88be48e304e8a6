"""Reads, writes and swaps keys through etcd's JSON gateway.

With the argument `serializable`, a member answers reads without asking the others.
"""

import base64
import http.client
import json
import sys
from typing import Any

SERIALIZABLE = "serializable" in sys.argv[1:]


def encode(value: object) -> str:
    return base64.b64encode(str(value).encode()).decode()


def post(host: str, path: str, body: dict[str, Any]) -> Any:
    connection = http.client.HTTPConnection(host, 2379, timeout=1)
    try:
        connection.request("POST", "/v3/kv/" + path, json.dumps(body))
        reply = connection.getresponse()
        if reply.status != 200:
            raise OSError(reply.read())
        return json.load(reply)
    finally:
        connection.close()


def answer(request: dict[str, Any]) -> dict[str, Any]:
    host, key = request["host"], encode(request["key"])
    if request["type"] == "read":
        found = post(host, "range", {"key": key, "serializable": SERIALIZABLE}).get("kvs")
        return {"value": int(base64.b64decode(found[0]["value"])) if found else None}
    if request["type"] == "write":
        post(host, "put", {"key": key, "value": encode(request["value"])})
        return {}
    compare = {"key": key, "target": "VALUE", "result": "EQUAL", "value": encode(request["from"])}
    put = {"requestPut": {"key": key, "value": encode(request["to"])}}
    swapped = post(host, "txn", {"compare": [compare], "success": [put]}).get("succeeded")
    return {} if swapped else {"error": "precondition-failed"}


for line in sys.stdin:
    try:
        result = answer(json.loads(line))
    except ConnectionRefusedError:
        result = {"error": "temporarily-unavailable"}  # it was not sent
    except (OSError, ValueError, http.client.HTTPException):
        result = {"error": "timeout"}  # it may have had its effect
    print(json.dumps(result), flush=True)
