"""examples/sqlite-wal: repeated stalls find SQLite's WAL-reset race."""

import ctypes
import shutil
import subprocess

import pytest
from test_binaries import hunt

from conftest import ROOT, count, expect_finding, from_conda_forge, violates

EXAMPLE = ROOT / "examples/sqlite-wal"


def build(folder, *libraries):
    subprocess.run(["cc", "-O1", EXAMPLE / "wal.c", "-o", folder / "wal", *libraries], check=True)
    return f"--cluster={shutil.copy(EXAMPLE / 'cluster.json', folder)}"


@pytest.mark.parametrize("seed", range(1, 1 + count(1, 3)))
def test_a_hunt_finds_the_race_in_the_library_of_the_system(tmp_path, seed):
    if ctypes.CDLL("libsqlite3.so.0").sqlite3_libversion_number() >= 3_051_003:
        pytest.skip("this SQLite has the fix")
    is_damage = violates("committed rows stay intact")
    options = [build(tmp_path, "-l:libsqlite3.a", "-lm"), "--faults=stall"]
    run = expect_finding("sqlite/wal-reset", is_damage, *options, runs=2000, seed=seed)
    if seed == 1:
        said = hunt(*options, "--whole", runs=f"{run}..{run + 1}")[1]
        assert '"site": "sqlite3WalCheckpoint+' in said


def test_the_fixed_library_is_clean(tmp_path):
    prefix = from_conda_forge("sqlite3", "sqlite").parents[1]
    library = shutil.copy(prefix / "lib/libsqlite3.so.0", tmp_path)
    option = build(tmp_path, library, "-Wl,-rpath=/project")
    code, said = hunt(option, "--faults=stall", "--no-shrink", runs=count(8, 1000))
    assert code == 0, said
