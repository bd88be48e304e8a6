"""bench.py rewrites this file in a copy of the service."""

BUG, EDIT = "", ""
