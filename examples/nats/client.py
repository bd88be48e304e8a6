"""Keeps logs in one JetStream stream with three replicas. With the argument `create`, makes it.

Each key is a subject, and an offset is a number of the stream. Debian has no NATS library for
Python, so this speaks the text protocol: https://docs.nats.io/reference/reference-protocols
"""

import base64
import json
import os
import socket
import sys
from typing import Any

NO_MESSAGE = 10037


def call(host: str, subject: str, body: Any) -> Any:
    """Publishes on a new connection, and returns the reply."""
    text, inbox = json.dumps(body), "inbox." + os.urandom(8).hex()
    with socket.create_connection((host, 4222), timeout=3) as link, link.makefile("rb") as lines:
        hello = f'CONNECT {{"verbose":false}}\r\nSUB {inbox} 1\r\n'
        link.sendall(f"{hello}PUB {subject} {inbox} {len(text)}\r\n{text}\r\n".encode())
        for line in lines:
            if line.startswith(b"MSG "):
                reply = json.loads(next(lines, b""))
                if "error" in reply and reply["error"].get("err_code") != NO_MESSAGE:
                    raise OSError(reply)
                return reply
    raise OSError("the server has closed the connection")


def messages(host: str, subject: str, offset: int) -> list[tuple[int, int]]:
    found: list[tuple[int, int]] = []
    while True:
        query = {"seq": max(offset, 1), "next_by_subj": subject}
        message = call(host, "$JS.API.STREAM.MSG.GET.logs", query).get("message")
        if message is None:
            return found
        found.append((message["seq"], int(base64.b64decode(message["data"]))))
        offset = message["seq"] + 1


def answer(request: dict[str, Any]) -> Any:
    host = request["host"]
    if request["type"] == "send":
        return call(host, "log." + request["key"], request["msg"])["seq"]
    if request["type"] == "poll":
        return {key: messages(host, "log." + key, at) for key, at in request["offsets"].items()}
    if request["type"] == "commit_offsets":
        for key, offset in request["offsets"].items():
            call(host, "commit." + key, offset)
        return None
    commits = {key: messages(host, "commit." + key, 1) for key in request["keys"]}
    return {key: max(offset for _, offset in found) for key, found in commits.items() if found}


def create(host: str) -> None:
    """Changes nothing if the stream exists."""
    stream = {"name": "logs", "subjects": ["log.*", "commit.*"], "num_replicas": 3}
    call(host, "$JS.API.STREAM.CREATE.logs", stream)


if sys.argv[1:] == ["create"]:
    create("nats-0")
    sys.exit()
has_failed = False
for line in sys.stdin:
    request = json.loads(line)
    try:
        if has_failed:  # a power failure can take the whole stream
            create(request["host"])
        result = {"value": answer(request)}
    except (OSError, ValueError):
        result = {"error": "timeout"}  # it may have had its effect
    has_failed = "error" in result
    print(json.dumps(result), flush=True)
