"""Isolation as users meet it: in files, in hunts of nodes and binaries, and in PostgreSQL."""

import contextlib
import csv
import json
import os
import random
import shutil
import socket
import subprocess
import tempfile
import threading
import time
from pathlib import Path

import pytest

from conftest import ROOT, hunt, python, stampede

PUBLIC = ROOT.parent / "shared/transactions"
SHORT = ["--events", 300, "--replicas", 1, "--no-shrink"]


def check(file, *options):
    """Returns the exit code, the report, and the names of the anomalies that the level forbids."""
    code, said = stampede("check", file, "--output=json", *options)
    report = json.loads(said.splitlines()[0])
    return code, report, {one["name"] for one in report.get("anomalies", []) if one["forbidden"]}


def write_skew(folder, key="x"):
    steps = [[["r", key, []], ["append", "y", 1]], [["r", "y", []], ["append", key, 2]]]
    lines = [
        json.dumps({"process": process, "type": kind, "f": "txn", "value": value})
        for kind in ("invoke", "ok")
        for process, value in enumerate(steps)
    ]
    (folder / "skew.jsonl").write_text("\n".join(lines))
    return folder / "skew.jsonl"


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ([], 1),
        (["--model=list-append"], 1),
        (["--consistency=PL-3"], 1),
        (["--consistency=strong-snapshot-isolation"], 0),
    ],
)
def test_the_level_decides_the_exit_code(tmp_path, options, expected):
    code, report, _ = check(write_skew(tmp_path), *options)
    assert code == expected
    assert report["rules_out"][:2] == ["repeatable-read", "serializable"]
    assert [one["line"] for one in report["anomalies"][0]["transactions"]] == [3, 4]


@pytest.mark.parametrize("option", ["--consistency=serialisable", "--consistency=monotonic"])
def test_a_level_that_does_not_fit_is_refused(tmp_path, option):
    assert stampede("check", write_skew(tmp_path), option)[0] == 2


def test_the_page_draws_the_cycle_and_keys_stay_text(tmp_path):
    stampede("check", write_skew(tmp_path, "<b>"), "--report", tmp_path / "why.html")
    page = (tmp_path / "why.html").read_text()
    assert page.count('<path class="rw"') == 2
    assert "T1 read &lt;b&gt; = [] before T2 appended 2." in page and "<b>" not in page


def table(folder: Path, *rows: str, **columns: list[object]) -> Path:
    """Writes transactions such as "0 1 2: w x 1, r y null": client, call, return and steps."""
    with (folder / "table.csv").open("w") as file:
        writer = csv.writer(file)
        writer.writerow(["client", "call", "return", "op", "value", "result", *columns])
        for row, *more in zip(rows, *columns.values(), strict=True):
            head, text = row.split(":")
            words = [step.split() for step in text.split(",")]
            steps = json.dumps([[f, key, json.loads(value)] for f, key, value in words])
            writer.writerow([*head.split(), "txn", steps, steps, *more])
    return folder / "table.csv"


@pytest.mark.parametrize(
    ("reads", "kept", "broken", "suffix"),
    [
        ("2 3 4: r x 1, r y 2", "read-committed", "snapshot-isolation", ""),
        ("2 3 4: r x 1; 2 5 6: r x 2; 2 7 8: r x 1", "PL-3", "PL-SS", "-process"),
        ("2 3 4: r x 1; 3 5 6: r x 2", "strong-session-serializable", "PL-SS", "-realtime"),
    ],
)
def test_reads_order_the_writes_of_registers(
    tmp_path: Path, reads: str, kept: str, broken: str, suffix: str
) -> None:
    file = table(tmp_path, "0 1 2: w x 1, w y 1", "1 1 2: w x 2, w y 2", *reads.split(";"))
    assert check(file, "--consistency", kept)[0] == 0
    assert check(file, "--consistency", broken)[2] == {"cyclic-versions" + suffix}


@pytest.mark.parametrize(
    ("rows", "kept", "broken"),
    [
        ("0 1 2: w x 1, w y 1; 1 1 2: r x 1, r y null", "read-committed", "read-atomic"),
        ("0 1 2: w x 1; 0 3 4: w y 1; 1 1 2: r y 1, r x null", "read-atomic", "causal"),
        ("0 1 2: w x 1; 1 1 2: w x 2; 0 3 4: r x 2; 1 3 4: r x 1", "read-atomic", "causal"),
        ("0 1 2: r x null, w x 1; 1 1 2: r x null, w x 1", "causal-cerone", "PL-SI"),
        ("0 1 2: r x null, w y 1, w z 1; 1 1 2: r y null, w x 2, w z 2", "causal", "PL-SI"),
    ],
)
def test_each_level_forbids_more(tmp_path: Path, rows: str, kept: str, broken: str) -> None:
    file = table(tmp_path, *rows.split(";"))
    code, report, _ = check(file, "--consistency", kept)
    assert code == 0 and report["order_exists"]
    assert check(file, "--consistency", broken)[0] == 1


def test_it_says_when_nothing_was_checked(tmp_path: Path) -> None:
    (tmp_path / "empty.jsonl").write_text("")
    file = table(tmp_path, "0 1 2: r x 0, w x 1")
    for level in ("--consistency=serializable", "--consistency=linearizable"):
        assert stampede("check", tmp_path / "empty.jsonl", level)[0] == 4
        assert "--initial" in stampede("check", file, level)[1]
    node = python("workloads.py", "txn-rw-register", "read-uncommitted")
    code, said = hunt(node, *SHORT, runs=2)
    assert code == 0 and "but read-uncommitted checks almost nothing" in said, said


def test_transactions_on_which_the_search_gives_up_are_checked_for_cycles(tmp_path: Path) -> None:
    rows = [f"{i} 1 2: w x {i}, w y {i}" for i in range(9)]
    code, report, _ = check(table(tmp_path, *rows, "9 3 4: r x 3, r y 3"), "--max-configurations=1")
    assert code == 0 and report["order_exists"]


def test_public_histories_of_registers_get_their_verdicts() -> None:
    expected = PUBLIC.with_name("transactions-6") / "expected.txt"
    if not expected.exists():
        pytest.skip("the public histories are missing")
    for file, level, code in map(str.split, expected.read_text().splitlines()):
        assert check(expected.with_name(file), "--consistency", level)[0] == int(code), file


@pytest.mark.parametrize(
    ("rows", "expected"),
    [
        ("0 1 2: append x 1; 0 2 3: r x []", 1),
        ("0 2 2: append x 1; 0 2 2: r x []", 0),
        ("0 1 2: append x 1; 0 2 5: r x []; 0 3 4: r y []", 0),
        ("0 1 4: w x 1; 0 2 3: w x 2; 1 5 6: r x 1", 0),
    ],
)
def test_a_session_orders_ties_but_not_overlaps(tmp_path: Path, rows: str, expected: int) -> None:
    code, report, _ = check(table(tmp_path, *rows.split(";")), "--consistency=strict-serializable")
    assert code == expected
    assert ("overlap in one process" in str(report)) == (expected == 0)


@pytest.mark.parametrize(
    ("column", "values", "expected"),
    [
        ("status", ["aborted", "committed"], 1),
        ("ok", ["f", "t"], 1),
        ("aborted", ["Y", "N"], 1),
        ("ok", ["aborted", "committed"], 1),
        ("ok", ["", 1], 2),
        ("ok", ["n/a", 1], 2),
        ("aborted", ["deadlock", ""], 2),
        ("committed", [0, 1], 2),
        ("committed", ["N", "Y"], 2),
        ("rolled_back", [True, False], 2),
        ("sqlstate", ["40001", "00000"], 2),
        ("state", ["ROLLBACK", "COMMIT"], 2),
    ],
)
def test_no_column_hides_an_aborted_read(
    tmp_path: Path, column: str, values: list[object], expected: int
) -> None:
    file = table(tmp_path, "0 1 2: append x 1", "1 3 4: r x [1]", **{column: values})
    assert stampede("check", file, "--consistency=PL-2")[0] == expected
    assert check(file, "--consistency=PL-2", f"--column={column}=skip")[0] == 0


@pytest.mark.parametrize(("read", "expected"), [("[1]", 0), ("[]", 1), ("null", 2)])
def test_a_table_may_have_its_reads_in_the_value(tmp_path: Path, read: str, expected: int) -> None:
    file = table(tmp_path, "0 1 2: append x 1, append y 2", f"1 3 4: r x {read}")
    assert stampede("check", file, "--column=result=skip")[0] == expected


ROWS = "client,call,return,op,"


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (ROWS + "key,value,txn\n0,1,2,write,x,1,7\n0,3,4,write,y,1,7", "group operations"),
        (ROWS + "key,value,trx_no\n0,1,2,write,x,1,7\n0,3,4,write,y,1,7", "group operations"),
        (ROWS + "key,value\n0,1,2,write,x,1\n0,3,4,rollback,,", "must be one operation"),
        (ROWS + "key,value\n0,1,2,write,x,1\n0,3,4,delete,x,\n0,5,6,read,x,", "found 'delete'"),
        (ROWS + "value,seen\n0,1,2,write,1,\n0,3,4,read,,1", "seen=output"),
        (ROWS + "row,value\n0,1,2,write,x,1\n0,3,4,write,y,2\n0,5,6,read,x,1", "row=key"),
        ("[0 :invoke :write 1]\n[0 :ok :write false]", "its answer is false"),
    ],
)
def test_what_would_be_misread_is_refused(text: str, message: str) -> None:
    code, said = stampede("check", "-", "--consistency=strict-serializable", stdin=text)
    assert code == 2 and message in said, said


def test_ids_of_transactions_that_group_nothing_are_skipped() -> None:
    text = ROWS + "key,value,txn\n0,1,2,write,x,1,7\n0,3,4,read,x,1,8"
    assert stampede("check", "-", "--consistency=PL-3", stdin=text)[0] == 0


def test_a_timeout_in_the_column_ok_is_no_acknowledgment() -> None:
    text = ROWS + "value,ok\n0,1,2,write,1,timeout\n1,3,4,read,,true"
    assert stampede("check", "-", stdin=text)[0] == 0


@pytest.mark.parametrize(("status", "expected"), [("unknown", 0), ("timeout", 0), ("error", 1)])
def test_a_write_that_is_not_ok_may_have_happened(status: str, expected: int) -> None:
    text = ROWS + f"value,ok,status\n0,1,2,write,1,false,{status}\n1,3,4,read,1,true,ok"
    assert stampede("check", "-", stdin=text)[0] == expected


@pytest.mark.parametrize("nothing", ["\\N", "[]"])
def test_an_empty_failure_is_none(nothing: str) -> None:
    text = ROWS + f"value,failed\n0,1,2,write,1,{nothing}\n1,3,4,read,1,{nothing}"
    assert stampede("check", "-", stdin=text)[0] == 0


@pytest.mark.parametrize("key", ["committed", "committed?", "isCommitted", "txn_status"])
def test_no_key_of_an_event_hides_an_aborted_read(key: str) -> None:
    text = """{:process 0 :type :ok :f :txn :value [[:append :x 1]] :committed false}
              {:process 1 :type :ok :f :txn :value [[:r :x [1]]] :committed true}"""
    text = text.replace("committed", key)
    command = "check", "-", "--consistency=PL-2"
    assert stampede(*command, stdin=text)[0] == 2
    assert stampede(*command, f"--column={key}=status", stdin=text)[0] == 1


def test_a_session_remembers_both_of_two_overlapping_transactions(tmp_path: Path) -> None:
    file = table(tmp_path, "0 1 4: append x 1", "0 2 5: append y 1", "0 6 7: r x []")
    assert check(file, "--consistency=strong-session-serializable")[2] == {"G-single-process"}


def test_a_list_without_appends_is_empty(tmp_path: Path) -> None:
    assert check(table(tmp_path, "0 1 2: r x []"))[0] == 0


@pytest.mark.skipif(not PUBLIC.exists(), reason="the public histories are missing")
@pytest.mark.parametrize(
    ("file", "level", "anomaly"),
    [
        ("paper-example.edn", "serializable", "G-single"),
        ("si-without-g-single.edn", "snapshot-isolation", None),
        ("si-without-g-single.edn", "repeatable-read", "G2-item"),
        ("huge-scc.edn.gz", "strong-snapshot-isolation", "G-single-realtime"),
        ("neo4j-190128.edn.gz", "snapshot-isolation", "internal"),
        ("rw-register-anomaly-g1a-aborted-read.json", "read-committed", "G1a"),
        ("rw-register-anomaly-g2-item.json", "serializable", "G2-item"),
        ("rw-register-anomaly-lost-update.json", "snapshot-isolation", "lost-update"),
        ("rw-register-valid-repeat-read.json", "strict-serializable", None),
    ],
)
def test_public_histories_get_the_verdicts_of_their_sources(file, level, anomaly):
    code, _, forbidden = check(PUBLIC / file, "--consistency", level)
    assert (code == 1 and anomaly in forbidden) if anomaly else code == 0


@pytest.mark.parametrize("level", ["read-uncommitted", "read-committed", "snapshot-isolation"])
def test_split_transactions_break_even_a_weak_level(go_nodes, level):
    node = f"{go_nodes} workloads txn-list-append {level}"
    code, said = hunt(node, *SHORT, "--saboteur=splits", runs=500)
    assert code == 1 and f"violate the isolation level {level}" in said, said


def test_every_way_of_the_saboteur_is_noticed(go_nodes):
    code, said = hunt(f"{go_nodes} workloads txn-list-append default", "--sabotage", runs=200)
    assert code == 0 and "splits" in said, said


def test_an_answer_without_the_steps_is_a_finding():
    code, said = hunt(python("workloads.py", "txn-list-append", "default", "misshapes"), *SHORT)
    assert code == 1 and "the steps with their reads" in said, said


FORGETS = """import json, sys
for line in sys.stdin: print(json.dumps({"value": json.loads(line)["txn"]}), flush=True)"""


def test_a_binary_that_forgets_its_own_appends_is_found(tmp_path):
    cluster = {
        "name": "t",
        "timeout": "100ms",
        "roles": [{"name": "node", "command": ["sleep", "1000"]}],
        "client": {"command": ["python3", "-c", FORGETS]},
        "workload": "txn-list-append",
        "promise": "read-committed",
    }
    (tmp_path / "c.json").write_text(json.dumps(cluster))
    code, said = stampede(
        "hunt", f"--cluster={tmp_path}/c.json", "--runs=9", "--seed=1", "--no-shrink"
    )
    assert code == 1 and "internal: a read contradicts" in said, said


# --- PostgreSQL


@pytest.fixture(scope="module")
def connect():
    """Starts Debian's server on loopback, and gives a function that connects to it."""
    psycopg2 = pytest.importorskip("psycopg2")
    programs = max(Path("/usr/lib/postgresql").glob("*/bin"))
    nobody = {"user": 65534, "group": 65534} if os.getuid() == 0 else {}
    with socket.create_server(("127.0.0.1", 0)) as probe:
        port = probe.getsockname()[1]
    with tempfile.TemporaryDirectory() as folder:
        if nobody:
            shutil.chown(folder, **nobody)
        subprocess.run([programs / "initdb", "-NU", "test", folder], cwd="/", check=True, **nobody)
        words = [programs / "postgres", "-FD", folder, "-h127.0.0.1", f"-p{port}", "-k", folder]
        with subprocess.Popen([*words, "-cdeadlock_timeout=10ms"], cwd="/", **nobody) as server:
            ready = [programs / "pg_isready", "-h127.0.0.1", f"-p{port}"]
            try:
                assert any(subprocess.call(ready) == 0 or time.sleep(0.2) for _ in range(150))
                yield lambda: psycopg2.connect(f"postgresql://test@127.0.0.1:{port}/postgres")
            finally:
                server.terminate()


def run_transactions(connect, level, table, process, lines):
    def note(kind, steps):
        lines.append(json.dumps({"process": process, "type": kind, "f": "txn", "value": steps}))

    append = f"INSERT INTO {table} VALUES (%s, %s) ON CONFLICT (k) "
    append += f"DO UPDATE SET v = {table}.v || excluded.v"
    draw = random.Random(process)
    with contextlib.closing(connect()) as link:
        link.set_session(isolation_level=level)
        for _ in range(500):
            first, keys = (
                len(lines) // 100 * 3,
                [draw.randrange(3) for _ in range(draw.randint(1, 4))],
            )
            steps = [
                draw.choice(
                    [["r", first + key, None], ["append", first + key, draw.getrandbits(60)]]
                )
                for key in keys
            ]
            note("invoke", steps)
            try:
                with link, link.cursor() as cursor:
                    for step in steps:
                        if step[0] == "append":
                            cursor.execute(append, (step[1], [step[2]]))
                        else:
                            cursor.execute(f"SELECT v FROM {table} WHERE k = %s", step[1:2])
                            step[2] = (cursor.fetchone() or [[]])[0]
                note("ok", steps)
            except link.OperationalError as error:
                note("fail" if (error.pgcode or "").startswith("40") else "info", steps)


# https://www.postgresql.org/docs/15/transaction-iso.html
@pytest.mark.parametrize(
    ("level", "documented", "allowed"),
    [
        ("READ COMMITTED", "read-committed", {"G-single", "internal", "lost-update"}),
        ("REPEATABLE READ", "snapshot-isolation", {"G2-item"}),
        ("SERIALIZABLE", "serializable", set()),
    ],
)
def test_postgresql_keeps_its_level_and_no_more(connect, tmp_path, level, documented, allowed):
    table, lines = documented.replace("-", "_") + "_lists", []
    with contextlib.closing(connect()) as link, link, link.cursor() as cursor:
        cursor.execute(f"CREATE TABLE {table} (k int PRIMARY KEY, v bigint[])")
    clients = [
        threading.Thread(target=run_transactions, args=(connect, level, table, process, lines))
        for process in range(6)
    ]
    for client in clients:
        client.start()
    for client in clients:
        client.join()
    assert sum('"ok"' in line for line in lines) > 1000
    (tmp_path / "history.jsonl").write_text("\n".join(lines))
    code, report, _ = check(tmp_path / "history.jsonl", "--consistency", documented)
    assert code == 0, report
    assert allowed <= {one["name"] for one in report["anomalies"]}


# --- Both readers of histories agree


def edn(*operations):
    """Each operation is (process, f, the invocation's value, the rest of its end)."""
    return "".join(
        f"{{:process {process} :type :invoke :f :{f} :value {value}}}\n"
        f"{{:process {process} :f :{f} {end if ':type' in end else ':type :ok ' + end}}}\n"
        for process, f, value, end in operations
    )


WRITE = (0, "write", 1, ":value 1")
BOTH = "[[:w :x 1] [:w :y 1]]"
# The name of a file, its text, and the exit codes that it may get.
ODD_FILES = {
    "key-of-txn.edn": (
        edn(
            (0, "txn", f"{BOTH} :key :a", f":key :a :value {BOTH}"),
            (1, "txn", "[[:r :x] [:r :y]] :key :b", ":key :b :value [[:r :x 1] [:r :y 1]]"),
        ),
        {1},
    ),
    "writes-other.edn": (edn((0, "txn", "[[:r :x] [:w :x 7]]", ":value [[:r :x] [:w :x 1]]")), {2}),
    "only-writes-other.edn": (edn((0, "txn", "[[:w :x 7] [:w :y 1]]", f":value {BOTH}")), {2}),
    "one-step-writes-other.edn": (edn((0, "txn", "[[:w :x 7]]", ":value [[:w :x 1]]")), {2}),
    "map-writes-other.edn": (
        edn(
            (0, "write", "{:x 1 :y 1}", ":value {:x 2 :y 2}"),
            (0, "read", "{:x nil :y nil}", ":value {:x 1 :y 1}"),
        ),
        {2},
    ),
    "cas-writes-other.edn": (edn(WRITE, (0, "cas", "[1 2]", ":value [1 3]")), {2}),
    "writes-nil.edn": (edn((0, "write", "nil", ":value 1"), (0, "read", "nil", ":value 1")), {2}),
    "slashes.edn": (
        edn(
            (0, "txn", '["a" [[:w "b/c" 1]]]', ':value ["a" [[:w "b/c" 1]]]'),
            (0, "txn", '["a/b" [[:r "c" nil]]]', ':value ["a/b" [[:r "c" nil]]]'),
        ),
        {0},
    ),
    "code.edn": (
        edn((0, "write", 1, ":status 409"), (1, "read", "nil", ":status 200 :value 1")),
        {2},
    ),
    "status.edn": (edn((0, "write", 1, ":status :aborted"), (1, "read", "nil", ":value 1")), {2}),
    "aborted.edn": (edn((0, "write", 1, ":aborted true"), (1, "read", "nil", ":value 1")), {2}),
    "true.edn": (
        edn((0, "write", "true", ":value nil"), (0, "read", "nil", ':value "true"')),
        {1, 2},
    ),
    "keyword.edn": (
        edn((0, "write", ":a", ":value nil"), (0, "read", "nil", ':value ":a"')),
        {1, 2},
    ),
    "no-value.txt": ("0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :read nil\n1 :ok :read", {2}),
    "cut-word.txt": ("0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :read nil\n1 :ok :re", {2}),
    "http.csv": ("client,op,value,ok,call,return\n0,write,1,409,1,2\n0,read,1,200,3,4\n", {2}),
}
LEVELS = ["linearizable", "strict-serializable"]


@pytest.mark.parametrize("level", LEVELS)
@pytest.mark.parametrize("name", ODD_FILES)
def test_no_reader_passes_what_it_has_not_understood(tmp_path, name, level):
    text, codes = ODD_FILES[name]
    (tmp_path / name).write_text(text)
    code, said = stampede("check", tmp_path / name, "--consistency", level)
    assert code in codes, said


@pytest.mark.parametrize("level", LEVELS)
def test_an_initial_number_is_that_cell_among_words(tmp_path, level):
    rows = "client,op,key,value,call,return\n0,read,x,0,1,2\n0,write,x,a,3,4\n0,read,x,a,5,6\n"
    (tmp_path / "t.csv").write_text(rows)
    for initial in 0, 1:
        code, said = stampede(
            "check", tmp_path / "t.csv", "--consistency", level, "--initial", initial
        )
        assert code == initial, said


@pytest.mark.parametrize(("cell", "op"), [("000", "write"), ("0", "append")])
def test_an_initial_number_that_no_cell_can_match_is_refused(tmp_path, cell, op):
    (tmp_path / "t.csv").write_text(
        f"client,op,key,value,call,return\n0,read,x,{cell},1,2\n0,{op},x,a,3,4\n"
    )
    code, said = stampede("check", tmp_path / "t.csv", "--initial", 0)
    assert code == 2 and f"--initial '\"{cell}\"'" in said, said


def test_a_violation_in_a_last_line_without_an_end_says_so(tmp_path):
    (tmp_path / "h.txt").write_text(
        "0 :invoke :write 12\n0 :ok :write 12\n1 :invoke :read nil\n1 :ok :read 1"
    )
    code, said = stampede("check", tmp_path / "h.txt")
    assert code == 1 and "may be cut off" in said, said


@pytest.mark.parametrize("level", ["causal", "read-your-writes"])
@pytest.mark.parametrize(("expected", "code"), [(2, 0), (1, 1), (9, 1)])
def test_an_unanswered_cas_whose_value_is_read_has_compared(tmp_path, level, expected, code):
    cas = (0, "cas", f"[{expected} 3]", ":type :info")
    # The stale read keeps the history from being linearizable.
    reads = (1, "read", "nil", ":value nil"), (1, "read", "nil", ":value 3")
    (tmp_path / "h.edn").write_text(edn(WRITE, (0, "write", 2, ":value 2"), cas, *reads))
    ended, said = stampede("check", tmp_path / "h.edn", "--consistency", level)
    assert ended == code, said
