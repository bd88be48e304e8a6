"""JSON over HTTP, and assertions that Stampede reads."""

import json
import os
from collections.abc import Callable
from http.client import HTTPConnection, HTTPException
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

PORT = 8000


def post(host: str, path: str, **arguments: Any) -> Any:
    """Raises OSError if the outcome is unknown."""
    connection = HTTPConnection(host, PORT, timeout=1)
    try:
        connection.request("POST", path, json.dumps(arguments))
        return json.load(connection.getresponse())
    except (HTTPException, ValueError) as error:
        raise OSError(error) from error
    finally:
        connection.close()


def serve(routes: dict[str, Callable[..., Any]]) -> None:
    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            try:
                arguments = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
                body = json.dumps(routes[self.path](**arguments)).encode()
                self.send_response_only(200)
                self.send_header("Content-Length", str(len(body)))
                self.end_headers()
                self.wfile.write(body)
            except Exception as error:
                print(self.path, "failed:", error)

    ThreadingHTTPServer(("", PORT), Handler).serve_forever()


def always(condition: bool, message: str) -> None:
    assertion = {"assert_type": "always", "condition": condition, "message": message}
    with open(os.environ.get("ANTITHESIS_SDK_LOCAL_OUTPUT", os.devnull), "a") as output:
        print(json.dumps({"antithesis_assert": assertion}), file=output)
