"""The action and the drivers of compaction.json. The argument names one."""

import base64
import contextlib
import http.client
import json
import os
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

KEY = base64.b64encode(b"key").decode()
# Drivers share a disk.
LATEST = Path("/tmp/revision")
# A fault is no failure of a driver. A kill can leave half a reply, which gives ValueError.
despite_faults = contextlib.suppress(OSError, ValueError, http.client.HTTPException)


def always(condition: bool, message: str, **details: object) -> None:
    assertion = {"assert_type": "always", "condition": condition, "message": message}
    with open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], "a") as file:
        print(json.dumps({"antithesis_assert": assertion | {"details": details}}), file=file)


def ask(path: str, body: dict[str, Any]) -> Iterator[Any]:
    with contextlib.closing(http.client.HTTPConnection("etcd", 2379, timeout=2)) as connection:
        connection.request("POST", "/v3/" + path, json.dumps(body))
        reply = connection.getresponse()
        if reply.status != 200:
            raise OSError(reply.read())
        yield from map(json.loads, reply)


def revision_after(operation: str) -> int:
    (reply,) = ask("kv/" + operation, {"key": KEY})
    return int(reply["header"]["revision"])


def compact() -> None:
    list(ask("kv/compaction", {"revision": revision_after("range")}))


def write() -> None:
    before = int(LATEST.read_text()) if LATEST.exists() else 0
    with despite_faults:
        now = revision_after("put")
        always(now > before, "each put gets a higher revision", before=before, got=now)
        LATEST.write_text(str(revision_after("deleterange")))


def watch() -> None:
    """Only one key is ever written, so each revision is an event."""
    with despite_faults:
        due = revision_after("range") + 1
        for reply in ask("watch", {"create_request": {"key": KEY, "start_revision": due}}):
            for event in reply.get("result", {}).get("events", []):
                got = int(event["kv"]["mod_revision"])
                always(got == due, "a watch gets each event", due=due, got=got)
                due += 1


{"compact": compact, "write": write, "watch": watch}[sys.argv[1]]()
