"""Keeps a set in beanstalkd: each element is a job that nobody deletes.

Each request first puts and deletes a large job, so that the binlog needs compaction.
"""

import json
import socket
import sys
from typing import Any


def answer(request: dict[str, Any]) -> dict[str, Any]:
    address = (request["host"], 11300)
    with socket.create_connection(address, timeout=0.2) as link, link.makefile("rb") as lines:

        def put(body: str) -> int:
            link.sendall(f"put 0 0 1 {len(body)}\r\n{body}\r\n".encode())
            reply = lines.readline()
            if not reply.startswith(b"INSERTED") or not reply.endswith(b"\n"):
                raise OSError(reply)
            return int(reply.split()[1])

        last = put("x" * 500)
        link.sendall(b"delete %d\r\n" % last)
        lines.readline()
        if request["type"] == "add":
            put(str(request["element"]))
            return {}
        link.sendall(b"".join(b"peek %d\r\n" % job for job in range(1, last)))
        bodies = []
        for _ in range(1, last):
            reply = lines.readline()
            if reply.startswith(b"FOUND"):
                reply = lines.readline()
                bodies.append(reply.strip())
            if not reply.endswith(b"\n"):
                raise OSError("the server has closed the connection")
        return {"value": [int(body) for body in bodies if body.isdigit()]}


for line in sys.stdin:
    try:
        result = answer(json.loads(line))
    except OSError:
        result = {"error": "timeout"}  # it may have had its effect
    print(json.dumps(result), flush=True)
