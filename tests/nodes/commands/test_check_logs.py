"""`stampede check` on logs as load generators write them, following only its messages."""

import json
import os
import random
import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from conftest import ROOT, stampede

LAYOUTS = ROOT.parent / "shared/cases/tables/layouts.py"


def readings(said: str) -> list[list[str]]:
    lines = [line.strip() for line in said.splitlines()]
    return [shlex.split(line)[1:] for line in lines if line.startswith(os.environ["STAMPEDE"])]


def follow(file: Path, *flags: str, true: tuple[str, ...] = ()) -> tuple[int, str, int]:
    """Runs the reading with most of the `true` flags, or else the last one, which is the mildest.

    Returns the last exit code and text, and how many commands ran.
    """
    words = ["check", str(file), *flags]
    for commands in range(1, 4):
        code, said = stampede(*words)
        if code != 2:
            return code, said, commands
        assert "#converting-a-log" in said and readings(said), said
        words = max(reversed(readings(said)), key=lambda its: len({*its} & {"--absent", *true}))
    raise AssertionError(said)


@pytest.mark.skipif(not LAYOUTS.exists(), reason="the public histories are missing")
def test_each_layout_gets_its_verdict_in_three_commands(tmp_path: Path) -> None:
    subprocess.run([sys.executable, LAYOUTS, tmp_path], check=True)
    files = [file for file in sorted(tmp_path.iterdir()) if file.suffix != ".truth"]
    assert len(files) == 50
    for file in files:
        true = (
            "elapsed=duration_ms",
            "read=output",
            "present=skip",
            "output.found=skip",
            "output.Found=skip",
        )
        code, said, _ = follow(file, true=true)
        assert code == file.stem.endswith("bad"), said
        assert "verdict depends on" not in said


def rows(seen: str | None) -> list[dict[str, object]]:
    """Two writes in a row, and a read that returns `seen`."""
    steps = [("get", None), ("put", "a"), ("get", "a"), ("put", "b"), ("get", seen)]
    return [
        {"client": i % 2, "op": op, "key": "k", "start": 10 * i, "end": 10 * i + 5}
        | ({} if value is None else {"value": value})
        for i, (op, value) in enumerate(steps)
    ]


def lines(objects) -> str:
    return "".join(json.dumps(one) + "\n" for one in objects)


def csv(table) -> str:
    names = list(dict.fromkeys(name for row in table for name in row))
    cells = [names] + [[row.get(name, "") for name in names] for row in table]
    return "".join(",".join(map(str, row)) + "\n" for row in cells)


def timed(table, start, **durations):
    """Replaces the end of each operation with a duration."""
    return [
        {name: cell for name, cell in row.items() if name != "end"}
        | {"start": start(row["start"])}
        | durations
        for row in table
    ]


def answered(table, name, reply):
    """Moves what reads return to the column `name`. `reply` also gets None for a write."""
    return [
        {key: cell for key, cell in row.items() if key != "value" or row["op"] != "get"}
        | {name: reply(row.get("value") if row["op"] == "get" else None)}
        for row in table
    ]


def tagged(row):
    arguments = {key: row[key] for key in ("key", "value") if key in row}
    return {key: row[key] for key in row if key not in arguments} | {"op": {row["op"]: arguments}}


def nested(row):
    answer = {"value": row["value"]} if "value" in row and row["op"] == "get" else {}
    request = {"verb": row["op"], "key": "k"} | ({} if answer else {"data": row.get("value")})
    return {"request": request, "reply": {"got": answer}, "t0": row["start"], "t1": row["end"]}


def events(row):
    common = {"client": row["client"], "op": row["op"], "key": "k"}
    written = {"value": row["value"]} if row["op"] == "put" else {}
    yield common | written | {"phase": "begin", "at": row["start"]}
    yield common | {"phase": "end", "at": row["end"], "value": row.get("value")}


def with_latency(table) -> str:
    return "client,op,key,value,start_s,latency_ms\n" + "".join(
        f"{row['client']},{row['op']},k,{row.get('value', '')},{row['start']},5000\n"
        for row in table
    )


SHAPES = {
    "omitted": lines,
    "wrapped": lambda table: json.dumps({"nodes": [{"id": 1}], "log": table}, indent=1),
    "wrapped on one line": lambda table: json.dumps({"log": table}),
    "nested": lambda table: lines(map(nested, table)),
    "events": lambda table: lines(event for row in table for event in events(row)),
    "duration": with_latency,
    "milliseconds without a unit": lambda table: csv(
        timed(table, lambda ms: 1_800_000_000 + ms / 1000, service_time=4.5)
    ),
    "no unit at all": lambda table: csv(timed(table, lambda ms: ms / 1000, took=4.5)),
    "nanoseconds after a date": lambda table: lines(
        timed(table, lambda ms: f"2027-01-01T00:00:00.{ms:03}Z", Elapsed=4_500_000)
    ),
    "wrapped value": lambda table: lines(
        answered(table, "response", lambda value: {"value": value} if value else {})
    ),
    "wrapped result": lambda table: lines(answered(table, "result", lambda value: {"Ok": value})),
    "tagged operation": lambda table: lines(
        map(tagged, answered(table, "result", lambda value: {"Some": value}))
    ),
}


@pytest.mark.parametrize("shape", SHAPES)
def test_a_shape_gets_its_verdict_in_two_commands(tmp_path: Path, shape: str) -> None:
    for seen, expected in ("b", 0), ("a", 1), (None, 1):
        (tmp_path / "log").write_text(SHAPES[shape](rows(seen)))
        true = "service_time=duration_ms", "took=duration_ms", "start=call_s", "Elapsed=duration_ns"
        code, said, commands = follow(tmp_path / "log", true=true)
        assert code == expected and commands <= 2, said


def test_it_asks_for_the_unit_of_a_time_with_a_duration() -> None:
    text = with_latency(rows("b")).replace("start_s", "start")
    code, said = stampede("check", "-", "--column=latency_ms=duration", stdin=text)
    assert code == 2 and "--column start=call_s" in said, said


def test_replies_that_mix_values_and_errors_are_outputs(tmp_path: Path) -> None:
    failed = [
        {"op": "put", "key": "k", "value": "c", "start": 50, "end": 55, "said": "MOVED"},
        {"op": "get", "key": "k", "start": 60, "end": 65, "said": "MOVED"},
    ]
    for seen, expected in ("b", 0), ("a", 1):
        table = answered(rows(seen), "said", lambda value: value or "OK")[1:]
        (tmp_path / "log").write_text(csv(table + failed))
        code, said, _ = follow(tmp_path / "log", true=("said=output",))
        assert code == expected and "nothing was observed" not in said, said
        assert code == 0 or "no order explains line 5" in said, said


def test_it_asks_if_the_answers_may_be_in_a_skipped_column() -> None:
    table = answered(rows("b"), "said", lambda value: f"<{value}>")
    code, said = stampede("check", "-", stdin=csv(table))
    assert code == 2, said


def test_reads_and_writes_may_have_different_words_for_success(tmp_path: Path) -> None:
    table = [row | {"said": "HIT" if row["op"] == "get" else "KEPT"} for row in rows("a")[1:]]
    table[2] |= {"op": "cas", "old": "z", "said": "STALE"}
    (tmp_path / "log").write_text(csv(table))
    code, said, commands = follow(tmp_path / "log")
    assert code == 0 and commands == 2, said


def test_a_refused_cas_has_not_compared() -> None:
    table = rows("a")
    table[3] |= {"op": "cas", "old": "a", "error": "shed"}
    command = "check", "-", "--column=won=swapped", "--outcome=shed=fail"
    assert stampede(*command, stdin=lines(table))[0] == 0
    del table[3]["error"]
    assert stampede(*command, stdin=lines(table))[0] == 1


@pytest.mark.parametrize("column", ["status", "error"])
def test_only_some_failures_of_a_cas_have_compared(column: str) -> None:
    command = "check", "-", "--outcome=409=compared", "--outcome=503=fail", "--outcome==ok"
    for word, expected in (503, 0), (409, 1):
        table = rows("a")
        table[3] |= {"op": "cas", "old": "a", column: word}
        code, said = stampede(*command, stdin=csv(table))
        assert code == expected, said


@pytest.mark.parametrize(
    "step", [list, lambda step: dict(zip(("f", "key", "value"), step, strict=True))]
)
def test_a_list_of_steps_is_a_transaction(tmp_path: Path, step) -> None:
    for seen, expected in (2, 0), (1, 1):
        steps = [["w", "x", 1], ["w", "y", 1]], [["w", "x", 2], ["w", "y", 2]]
        steps += ([["r", "x", 2], ["r", "y", seen]],)
        (tmp_path / "log").write_text(
            lines(
                {"client": i, "body": list(map(step, one)), "start": 2 * i, "end": 2 * i + 1}
                for i, one in enumerate(steps)
            )
        )
        for flags in [], ["--consistency=serializable"]:
            code, said, _ = follow(tmp_path / "log", *flags)
            assert code == expected, said


def test_violations_in_separate_files_come_with_a_hint_to_merge(tmp_path: Path) -> None:
    table = rows("a")
    (tmp_path / "one.jsonl").write_text(lines(table[1::2]))
    (tmp_path / "two.jsonl").write_text(lines(table[::2]))
    code, said = stampede("check", tmp_path)
    assert code == 1 and "add --merge" in said, said
    code, said = stampede("check", tmp_path, "--merge")
    assert code == 1 and "two.jsonl:3: {" in said, said


def test_it_asks_if_no_read_has_a_value() -> None:
    code, said = stampede("check", "-", stdin=lines(rows(None)[:2]))
    assert code == 2 and "No read has a value" in said, said


@pytest.mark.parametrize(("swapped", "expected"), [({"won": True}, 0), ({}, 1)])
def test_columns_name_the_operands_of_a_cas(tmp_path: Path, swapped, expected: int) -> None:
    table = rows("b")
    table[3] |= {"op": "cas", "prev": "a"} | swapped
    (tmp_path / "log").write_text(lines(table))
    flags = "--column=prev=from", "--column=won=swapped"
    assert stampede("check", tmp_path / "log", *flags)[0] == expected


@pytest.mark.parametrize("write", [lines, json.dumps, with_latency])
def test_merged_files_are_one_history(tmp_path: Path, write) -> None:
    for seen, expected in ("b", 0), ("a", 1):
        table = rows(seen)
        (tmp_path / "one.csv").write_text(write(table[:3] + table[4:]))
        (tmp_path / "two.csv").write_text(write(table[3:4]))
        flag = "--column=latency_ms=duration"
        assert stampede("check", tmp_path, flag, "--merge")[0] == expected
    code, said = stampede("check", tmp_path, flag)
    assert code == 0 and "add --merge" in said, said  # both files have client 1


def test_events_without_times_are_not_merged(tmp_path: Path) -> None:
    for client in "01":
        (tmp_path / f"{client}.txt").write_text(f"{client} :invoke :write 1\n{client} :ok :write 1")
    code, said = stampede("check", tmp_path, "--merge")
    assert code == 2 and "cannot be ordered by time" in said, said


def test_the_verdict_counts_skipped_reads() -> None:
    read = {"Type": "range", "Range": {"Start": "a", "End": "z"}}
    text = lines([{"ClientId": 1, "Input": read, "Call": 1, "Output": {}, "Return": 2}] * 2)
    said = stampede("check", "-", stdin=text)[1]
    assert "-: unknown, 0 operations, cas-register, 2 reads skipped" in said, said
    assert '"skipped_reads":2' in stampede("check", "-", "--output=json", stdin=text)[1]


def test_a_transaction_that_is_ok_with_an_error_gets_a_question() -> None:
    text = """{:process 0 :type :ok :f :txn :value [[:append :x 1]] :error "aborted"}
              {:process 1 :type :ok :f :txn :value [[:r :x [1]]]}"""
    command = "check", "-", "--consistency=read-committed"
    code, said = stampede(*command, stdin=text)
    assert code == 2 and "1 x 'aborted'" in said, said
    assert stampede(*command, "--outcome=aborted=fail", stdin=text)[0] == 1
    assert stampede(*command, "--outcome=aborted=ok", stdin=text)[0] == 0
    code, said = stampede(*command, stdin=text.splitlines()[0])
    assert code == 0 and "under every reading of unknown outcomes, such as 'aborted'" in said, said


def test_a_search_of_transactions_that_times_out_is_undecided() -> None:
    steps = [[["w", "x", i], ["w", "y", i]] for i in range(1, 9)] + [[["r", "x", 3], ["r", "y", 3]]]
    steps += [[["w", f"k{i}", 1]] for i in range(10_000)]  # reading these uses up the time
    text = lines({"process": i, "type": "ok", "f": "txn", "value": s} for i, s in enumerate(steps))
    command = "check", "-", "--consistency=serializable"
    assert stampede(*command, stdin=text)[0] == 0
    code, said = stampede(*command, "--timeout=1ms", stdin=text)
    assert code == 4 and "undecided" in said, said


def test_a_key_column_is_recognized_by_the_values_that_a_cas_writes(tmp_path: Path) -> None:
    rows = ["put,a,1,", "put,b,2,", "cas,a,3,1", "cas,b,4,2", "get,a,3,", "get,b,4,"]
    text = "".join(f"{2 * i},{2 * i + 1},{row}\n" for i, row in enumerate(rows))
    (tmp_path / "log.csv").write_text("start,end,op,pk,value,old\n" + text)
    code, said, _ = follow(tmp_path / "log.csv", "--column=old=from")
    assert code == 0, said


def test_a_code_column_counts_beside_error_texts(tmp_path: Path) -> None:
    rows = ["put,v,200,OK", "get,,000,", "get,,200,v", "put,w,429,slow down"]
    text = "".join(f"{2 * i},{2 * i + 1},{row}\n" for i, row in enumerate(rows))
    (tmp_path / "log.csv").write_text("start,end,op,value,http_code,output\n" + text)
    code, said, _ = follow(tmp_path / "log.csv")
    assert code == 0, said


def verdicts(file: Path, *flags: str) -> dict[str, int]:
    """The exit code of each reading that `check` lists, by its flags."""
    code, said = stampede("check", file, *flags)
    assert code == 2, said
    return {" ".join(words[2:]): stampede(*words)[0] for words in readings(said)}


def go_log(seed: int, is_broken: bool, errors=("connection refused", "timeout")):
    """Operations on a map, with Go's zero values. A broken map loses its last write."""
    chance, data, table = random.Random(seed), {}, []
    plan = [chance.choice(["Get", "Get", "Put", "Cas", "Delete"]) for _ in range(80)]
    for i, op in enumerate([*plan, "Put", "Get"], 1):
        is_last = i > len(plan)
        key = "z" if is_last else chance.choice("ab")
        error = chance.choice(errors) if not is_last and chance.random() < 0.15 else ""
        old = data.get(key, -1) if chance.random() < 0.6 else -1
        found, swapped = op == "Get" and key in data and not error, op == "Cas" and old > 0
        value = data[key] if found else i if op in ("Put", "Cas") else 0
        if not (is_last and is_broken) and (not error or (error == "timeout" and i % 2)):
            if op == "Put" or swapped:
                data[key] = value
            if op == "Delete":
                data.pop(key, None)
        flags = {"Found": found, "Swapped": swapped and not error, "Err": error}
        row = {"Op": op, "Key": key, "Value": value, "Start": 2 * i, "End": 2 * i + 1}
        table.append(row | flags | ({"Old": old} if op == "Cas" else {}))
    return table


@pytest.mark.parametrize("seed", range(6))
def test_the_script_of_the_manual_converts_a_log(seed: int) -> None:
    script = (ROOT / "docs/history-format.md").read_text().split("```python")[1].split("```")[0]
    for is_broken in False, True:
        log = 'starting\n{"msg": "ready"}\n' + lines(go_log(seed, is_broken))
        history = subprocess.check_output([sys.executable, "-c", script], input=log, text=True)
        code, said = stampede("check", "-", stdin=history)
        assert code == is_broken, said


@pytest.mark.parametrize("seed", range(6))
def test_flag_columns_and_zero_values_give_no_wrong_verdict(tmp_path: Path, seed: int) -> None:
    for is_broken in False, True:
        (tmp_path / "log").write_text(lines(go_log(seed, is_broken, ["timeout"])))
        code, said, _ = follow(tmp_path / "log", true=("Swapped=swapped", "Found=skip"))
        assert code == is_broken, said


def test_a_flag_column_may_or_may_not_be_a_status(tmp_path: Path) -> None:
    table = [row | {"hit": "value" in row} if row["op"] == "get" else row for row in rows(None)]
    (tmp_path / "log").write_text(lines(table))
    found = verdicts(tmp_path / "log")
    assert found["--column hit=skip"] == 1 and 0 in found.values(), found


def test_a_lone_timestamp_may_be_the_start_or_the_end(tmp_path: Path) -> None:
    (tmp_path / "log").write_text("ts_ms,op,value,took_ms\n12,get,x,2\n25,put,x,20\n")
    found = {flags.split("=")[-1]: code for flags, code in verdicts(tmp_path / "log").items()}
    assert found == {"return": 0, "call": 1}


def test_a_placeholder_also_means_absent_after_a_delete(tmp_path: Path) -> None:
    log = "op,key,value,start,end\nset,a,x,3,4\ndel,a,,5,6\nget,a,(nil),7,8\n"
    (tmp_path / "log").write_text(log)
    assert verdicts(tmp_path / "log") == {"--absent (nil)": 0, "--initial null": 1}
    lost = log + "set,a,y,9,10\nget,a,(nil),11,12\n"
    assert stampede("check", "-", "--absent=(nil)", stdin=lost)[0] == 1


@pytest.mark.parametrize("write", [lines, csv])
def test_a_column_that_the_file_lacks_gets_a_warning(write) -> None:
    table = [row | {"latency": 1} for row in rows("b")]
    said = stampede("check", "-", "--column=latncy=skip", stdin=write(table))[1]
    assert "no column 'latncy'" in said and "'latency'" in said, said
    assert "no column" not in stampede("check", "-", "--column=LATENCY=skip", stdin=write(table))[1]


SECOND_STATUS = "op,key,value,expected,start,end,status,{}\nput,k,1,,1,2,ok,{}\n{}\n"


@pytest.mark.parametrize(
    ("columns", "usual", "middle", "true"),
    [
        ("applied", "true", "put,k,2,,3,4,ok,false", "applied:false=fail"),
        ("late,shed", "no,no", "put,k,3,,3,4,ok,yes,no\nput,k,2,,3,4,ok,no,yes", "shed:yes=fail"),
        ("reply", "", "cas,k,1,1,3,4,ok,A\ncas,k,2,7,3,4,ok,B", "reply:A=ok"),
    ],
)
def test_columns_beside_a_status_are_asked_about(tmp_path, columns, usual, middle, true) -> None:
    """The write of 2 has failed, although its status is ok."""
    for seen, expected in (1, 0), (2, 1):
        text = SECOND_STATUS.format(columns, usual, middle) + f"get,k,{seen},,5,6,ok,{usual}\n"
        (tmp_path / "log").write_text(text)
        code, said, _ = follow(tmp_path / "log", true=(true, "late:yes=info"))
        assert code == expected, said


@pytest.mark.parametrize("flags", [(), ("--column=why=detail", "--outcome=why:shed=fail")])
def test_a_column_may_say_which_errors_are_certain(tmp_path, flags) -> None:
    middle = "put,k,3,,3,4,error,deadline\nput,k,2,,3,4,error,shed\nget,k,2,,5,6,ok,"
    (tmp_path / "log").write_text(SECOND_STATUS.format("why", "", middle))
    code, said, _ = follow(tmp_path / "log", *flags, true=("shed=fail", "why:shed+info=fail"))
    assert code == 1, said
