"""Sends each operation to the service, and retries it while its outcome is unknown."""

import http.client
import itertools
import json
import os
import sys
import time
from typing import Any

HOSTS = ["kv-0", "kv-1", "kv-2"]
SESSION = os.urandom(8).hex()
REJECTED = {"error": "temporarily-unavailable"}  # it had no effect
UNKNOWN = {"error": "timeout"}  # it may have had its effect


def post(host: str, request: dict[str, Any]) -> Any:
    connection = http.client.HTTPConnection(host, 8000, timeout=0.3)
    try:
        connection.request("POST", "/", json.dumps(request))
        return json.load(connection.getresponse())
    except ConnectionRefusedError:
        return REJECTED
    except (OSError, ValueError, http.client.HTTPException):
        return UNKNOWN
    finally:
        connection.close()


def answer(request: dict[str, Any]) -> Any:
    deadline = time.monotonic() + 0.6  # Stampede replaces a client that is silent for 1 s
    response = post(request["host"], request)
    if response != UNKNOWN:
        return response  # after a rejection, Stampede tries the next server
    for index in itertools.count(HOSTS.index(request["host"]) + 1):
        time.sleep(0.02)
        if time.monotonic() > deadline:
            return UNKNOWN
        response = post(HOSTS[index % len(HOSTS)], request)
        if response not in (REJECTED, UNKNOWN):
            return response


for number, line in enumerate(sys.stdin, 1):
    print(json.dumps(answer(json.loads(line) | {"client": SESSION, "number": number})), flush=True)
