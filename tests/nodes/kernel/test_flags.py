"""A flag, request or option behaves as on Linux, or else a failure after it is undecided."""

import re
import shutil
import subprocess

import pytest
from flag_probes import ANNOUNCED
from test_binaries import cluster, play
from test_kernel import compiled, python

from conftest import HERE


def on_both(folder, name):
    """Returns the lines on Linux, and what play() does for a node that fails after the probe."""
    shutil.copy(HERE / "kernel/flag_probes.py", folder)
    real = subprocess.run(
        ["/usr/bin/python3", "flag_probes.py", name], cwd=folder, text=True, capture_output=True
    )
    assert not real.stderr
    option = cluster(
        folder, ["python3", "-S", "/project/flag_probes.py", name], {"ready": {"line": "never"}}
    )
    return real.stdout.splitlines(), *play(folder, option, {"run": "3s"})


def test_what_is_simulated_agrees_with_linux_and_excuses_nothing(tmp_path):
    real, code, said, lines = on_both(tmp_path, "simulated")
    if "direct_io EINVAL" in real:
        pytest.skip("this file system has no O_DIRECT")
    assert lines[: len(real)] == real
    assert code == 1, said


@pytest.mark.parametrize("name", ANNOUNCED)
def test_what_is_not_simulated_is_named_and_leaves_a_failure_undecided(tmp_path, name):
    real, code, said, lines = on_both(tmp_path, name)
    assert code == 4 and name in re.sub(r"\s+", " ", said), said
    if name in ("TCP_INFO", "SIOCOUTQ"):  # the part that programs usually ask for is right
        assert lines[0] == real[0]


def test_a_failed_sync_is_reported_once_to_each_open_file(tmp_path):
    program = """import mmap
libc = ctypes.CDLL(None)
one, other, mapped = (os.open("log", os.O_RDWR | os.O_CREAT) for _ in range(3))
os.write(one, b"x")
memory = mmap.mmap(mapped, 1)
time.sleep(1)
print(libc.fsync(one))
time.sleep(1)
late = os.open("log", os.O_RDWR)
for call in libc.fsync, libc.syncfs:
    print(*(call(file) for file in (one, other, other, late)))
try:
    memory.flush()
except OSError:
    print("msync", libc.fsync(mapped), flush=True)
time.sleep(99)"""
    steps = {"at": "0.5s", "sync-errors": "r0", "for": "1s"}, {"run": "3s"}
    _, said, lines = play(tmp_path, python(tmp_path, program), *steps)
    assert lines == ["-1", "0 -1 0 0", "-1 -1 0 0", "msync 0"], said


@pytest.mark.parametrize(
    ("sizes", "code"), [("ftruncate(file, 8192)", 1), ("posix_fallocate(file, 0, 8192)", 0)]
)
def test_a_store_into_a_hole_on_a_full_disk_raises_sigbus(tmp_path, sizes, code):
    body = f"""int file = open("table", O_RDWR | O_CREAT, 0600); {sizes};
        char* table = mmap(0, 8192, PROT_WRITE, MAP_SHARED, file, 0);
        sleep(1); table[5000] = 1; puts("stored");"""
    steps = {"at": "0.5s", "full-disk": "r0", "for": "1s"}, {"run": "2s"}
    found, said, lines = play(tmp_path, compiled(tmp_path, body), *steps)
    assert found == code and ("SIGBUS" in said) == bool(code) == (not lines), said
