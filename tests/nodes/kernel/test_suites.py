"""Other people's tests of the system, as a node: those that pass on Linux must pass there too.

suites/differences.txt names each that does not, and why. The night runs all suites.
"""

import fnmatch
import json
import os
import re
import subprocess

import pytest

from conftest import HERE, count, from_conda_forge, stampede

SUITES = [
    *(f"python/test_{name}" for name in ("epoll", "select", "poll", "fcntl", "mmap", "selectors")),
    *(f"python/test_{name}" for name in ("os", "posix", "socket", "threading", "signal", "time")),
    "python/test_asyncio.test_events",
    *(f"go/{name}" for name in ("os", "os/signal", "net", "sync", "time")),
]
DRIVER = HERE / "kernel/suites/driver.py"
# A user other than root, who has only loopback, and no IPv6.
ALONE = ["unshare", "-Un", "--map-user=1000", "--map-group=1000", "--keep-caps", "sh", "-c"]
PREPARE = """ip link set lo up && ip -6 address flush dev lo &&
    exec setpriv --ambient-caps=-all --inh-caps=-all /usr/bin/python3 "$@" """


def plan_of(suite, folder):
    """Returns the driver's file, and what the node must be able to read."""
    language, name = suite.split("/", 1)
    if language == "python":
        return {"python": name}, []
    go = from_conda_forge("go", "go-nocgo=1.26")
    root = subprocess.check_output([go, "env", "GOROOT"], text=True).strip()
    build = [go, "test", "-c", "-vet=off", "-o", folder / "suite", name]
    subprocess.run(build, env=os.environ | {"CGO_ENABLED": "0"}, check=True)
    return {"go": f"{folder}/suite", "folder": f"{root}/src/{name}"}, [root, str(folder)]


def passed_on_linux(plan, folder):
    (folder / "plan.json").write_text(json.dumps(plan | {"tests": None}))
    if subprocess.call([*ALONE, "ip link set lo up"]) != 0:
        pytest.skip("this machine gives no network namespace")
    words = [*ALONE, PREPARE, "sh", DRIVER, "plan.json"]
    done = subprocess.run(words, cwd=folder, stdin=subprocess.DEVNULL, capture_output=True)
    return re.findall(r"@passed (\S+)", done.stdout.decode(errors="replace"))


def passed_as_node(plan, paths, tests, folder):
    """A test that ends the run has failed. Another run takes those after it."""
    role = {"name": "node", "command": ["python3", str(DRIVER), "plan.json"], "may_abort": True}
    steps = [{"run": "1s"}, {"until": "r0 is serving", "within": "3600s"}]
    scenario = {"protocol": "t", "cluster": {"replicas": 1, "clients": 0}, "steps": steps}
    (folder / "scenario.json").write_text(json.dumps(scenario | {"expect": "pass"}))
    passed = []
    while tests:
        files = {"plan.json": json.dumps(plan | {"tests": tests})}
        cluster = {"name": "t", "timeout": "50s", "processors": 2, "paths": [*paths, str(DRIVER)]}
        cluster["roles"] = [role | {"files": files, "ready": {"line": "@done"}}]
        (folder / "cluster.json").write_text(json.dumps(cluster))
        options = ["--cluster=cluster.json", "--log=debug", "--timeout=1h", "--memory=8GiB"]
        _, said = stampede("run", "scenario.json", *options, cwd=folder)
        (folder / f"{len(tests)}.log").write_text(said)
        passed += re.findall(r"@passed (\S+)", said)
        begun = re.findall(r"@begins (\S+)", said)
        assert begun, said[-3000:]
        tests = tests[tests.index(begun[-1]) + 1 :]
    return passed


def reason_of(suite, test):
    for line in (HERE / "kernel/suites/differences.txt").read_text().splitlines():
        of_suite, pattern, reason = line.split(maxsplit=2)
        if of_suite == suite and fnmatch.fnmatch(test, pattern):
            return reason
    return ""


@pytest.mark.parametrize("suite", SUITES[: count(1, len(SUITES))])
def test_what_passes_on_linux_passes_as_a_node(suite, tmp_path):
    plan, paths = plan_of(suite, tmp_path)
    expected = passed_on_linux(plan, tmp_path)
    assert len(expected) >= 5
    tried = [name for name in expected if not reason_of(suite, name).startswith("slow")]
    differ = set(expected) - set(passed_as_node(plan, paths, tried, tmp_path))
    print(f"{suite}: {len(expected) - len(differ)} of {len(expected)} pass")
    assert {name for name in differ if not reason_of(suite, name)} == set()
