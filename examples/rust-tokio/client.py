"""Sends each operation of the workload `counter` to the server, and prints the response."""

import json
import socket
import sys


def call(host: str, command: str) -> int:
    with socket.create_connection((host, 7000), timeout=0.4) as server:
        server.sendall(f"{command}\n".encode())
        reply = server.makefile().readline()
    if not reply.endswith("\n"):
        raise ConnectionError("the reply was cut off")
    return int(reply)


for line in sys.stdin:
    request = json.loads(line)
    is_read = request["type"] == "read"
    try:
        value = call(request["host"], "read" if is_read else f"add {request['delta']}")
        print(json.dumps({"value": value} if is_read else {}), flush=True)
    except OSError:
        print(json.dumps({"error": "timeout"}), flush=True)  # it may have taken effect
