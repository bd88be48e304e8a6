"""A project's own names do not clash with Stampede's, and Stampede relies on none of them."""

import re
import subprocess

from conftest import ROOT, stampede

NAMES = {"node": "sender", "client": "session", "request": "serial", "OnAMajority": "Agreement"}
ALL_LOG_CHECKS = """
#include "ledger_invariants.h"
#include "stampede/invariants/at_most_once.h"
#include "stampede/invariants/commit_order_witness.h"
template class stampede::AtMostOnce<Ledger>;
template class stampede::CommitOrderWitness<Ledger>;
bool Check(stampede::InvariantsOf<Ledger>::Type& all, const stampede::Observation<Ledger>& seen) {
  return all.CheckAfterStep(seen);
}
"""


def test_log_entries_and_invariants_may_have_any_names(tmp_path):
    assert stampede("new", "ledger", "--protocol", "replicated-log", cwd=tmp_path)[0] == 0
    for header in (tmp_path / "ledger").glob("*.h"):
        words = rf"(?<!seen\.)\b({'|'.join(NAMES)})\b"
        header.write_text(re.sub(words, lambda word: NAMES[word[0]], header.read_text()))
    assert "class Agreement" in (tmp_path / "ledger/ledger_invariants.h").read_text()
    folders = tmp_path / "ledger", ROOT / "include"
    command = ["c++", "-std=c++20", "-fsyntax-only", *(f"-I{one}" for one in folders), "-xc++", "-"]
    subprocess.run(command, input=ALL_LOG_CHECKS, text=True, check=True)
