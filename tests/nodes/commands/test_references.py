"""The manual's references of flags and of faults say what the command prints."""

import os
import re
import subprocess
import sys

import pytest

from conftest import ROOT, stampede


@pytest.fixture(scope="module")
def written(tmp_path_factory):
    folder = tmp_path_factory.mktemp("references")
    script = ROOT / "tools/write_references.py"
    subprocess.run([sys.executable, script, os.environ["STAMPEDE"], folder], check=True)
    return folder


@pytest.mark.parametrize("page", ["flags.md", "faults.md", "contract.md"])
def test_the_page_is_up_to_date(written, page):
    advice = "run tools/write_references.py build/release/cli/stampede"
    assert (ROOT / "docs" / page).read_text() == (written / page).read_text(), advice


def test_each_flag_of_the_help_has_a_row(written):
    in_help = re.findall(r"^  (?:-\w, )?(--[\w-]+)", stampede("--help-all")[1], re.MULTILINE)
    page = (written / "flags.md").read_text()
    assert in_help
    assert set(re.findall(r"^\| `(?:-\w, )?(--[\w-]+)", page, re.MULTILINE)) == set(in_help)
