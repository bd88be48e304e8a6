"""A customer. Stampede sends one request on each line, and checks the answers."""

import json
import sys
from typing import Any

from common import post


def answer(request: dict[str, Any]) -> dict[str, Any]:
    for host in (request["host"], "web-0", "web-1"):
        try:
            if request["type"] == "add":
                post(host, "/order", order=request["element"])
                return {}
            return {"value": post(host, "/paid")}
        except OSError:
            pass
    return {"error": "timeout"}


for line in sys.stdin:
    print(json.dumps(answer(json.loads(line))), flush=True)
