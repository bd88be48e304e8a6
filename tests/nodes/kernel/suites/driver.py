"""Runs each test of a suite in a process of its own, on Linux or as a node, and prints the result.

driver.py FILE   FILE has {"python": MODULE} or {"go": BINARY, "folder": FOLDER}, and "tests":
                 their names, or null for all
"""

import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import time
import unittest

# Lookups of names, IPv6, TLS and stress.
LEFT_OUT = re.compile(r"(?i)ipv6|udp6|tcp6|ssl|tls|stress|dns|lookup|resolv|getaddrinfo|hosts|idna")
SECONDS = 30


def cases_in(suite):
    for each in suite:
        yield from cases_in(each) if isinstance(each, unittest.TestSuite) else [each]


def run_case(case):
    result = unittest.TestResult()
    unittest.TestSuite([case]).run(result)
    for _, text in result.errors + result.failures + result.skipped:
        print(*text.splitlines()[-4:], sep="\n")
    return result.wasSuccessful() and result.testsRun == 1 and not result.skipped


def run_go(name):
    words = [plan["go"], "-test.short", "-test.v", f"-test.run=^{name}$"]
    done = subprocess.run(words, cwd=plan["folder"], stdout=subprocess.PIPE, errors="replace")
    passed = done.returncode == 0 and f"--- PASS: {name} " in done.stdout
    if not passed:
        print(*[line for line in done.stdout.splitlines() if ".go:" in line][:6], sep="\n")
    return passed


def passes(test):
    child = os.fork()
    if child == 0:
        os.setpgid(0, 0)
        passed = run_go(test) if "go" in plan else run_case(tests[test])
        sys.stdout.flush()
        os._exit(0 if passed else 1)
    end, pause = time.monotonic() + SECONDS, 0.005
    while not (ended := os.waitpid(child, os.WNOHANG))[0] and time.monotonic() < end:
        time.sleep(pause := min(pause * 1.5, 0.5))
    with contextlib.suppress(ProcessLookupError):
        os.killpg(child, signal.SIGKILL)
    return ended == (child, 0)


with open(sys.argv[1]) as file:
    plan = json.load(file)
if "go" in plan:
    listed = subprocess.check_output([plan["go"], "-test.list=^Test"], text=True).split()
    tests = dict.fromkeys(listed)
else:
    suite = unittest.defaultTestLoader.loadTestsFromName("test." + plan["python"])
    tests = {".".join(case.id().split(".")[-2:]): case for case in cases_in(suite)}
for test in plan["tests"] or [name for name in tests if not LEFT_OUT.search(name)]:
    print("@begins", test, flush=True)
    time.sleep(0.001)  # a step that hangs prints nothing
    print("@passed" if test in tests and passes(test) else "@failed", test, flush=True)
print("@done", flush=True)
if plan["tests"]:
    signal.pause()
