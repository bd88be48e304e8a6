"""`stampede check` does not let a guess decide a verdict in silence."""

import json
import os
import random
import re
import shlex
import subprocess

import pytest
from test_check_logs import follow, readings

from conftest import count, stampede


def calls_of_a_store(draw, stale):
    """Clients make one call at a time. A read returns the value before the last by that chance."""
    calls = []
    for client in range(draw.randint(1, 4)):
        now = draw.randrange(300)
        for _ in range(draw.randint(3, 12)):
            end = now + draw.randint(2, 400)
            op, key = draw.choice(["put", "get"]), draw.choice("ab")
            calls.append({"client": client, "op": op, "key": key, "start": now, "end": end})
            now = end + draw.randint(1, 400)
        # Events that all have one time would count as ordered by their lines.
        calls.append({"client": client, "op": "get", "key": "z", "start": 10**5, "end": 10**6})
    values = {"a": [None], "b": [None], "z": [None]}
    for number, call in enumerate(sorted(calls, key=lambda c: draw.uniform(c["start"], c["end"]))):
        old = values[call["key"]]
        if call["op"] == "put":
            old.append(number)
        call["value"] = old[-2 if call["op"] == "get" and old[1:] and draw.random() < stale else -1]
    return sorted(calls, key=lambda call: call["start"])


def write_log(file, calls, unit):
    rows = [call | {name: call[name] // unit for name in ("start", "end")} for call in calls]
    if file.suffix == ".json":
        return file.write_text("\n".join(map(json.dumps, rows)))
    if file.suffix == ".csv":
        lines = [rows[0], *(row.values() for row in rows)]
        return file.write_text("\n".join(",".join(map(str, line)) for line in lines))
    events = [  # one client after the other, so the file must be sorted
        {"process": row["client"], "type": kind, "f": row["op"], "key": row["key"]}
        | {"value": row["value"] if kind == "ok" or row["op"] == "put" else None, "time": row[time]}
        for row in sorted(rows, key=lambda row: row["client"])
        for kind, time in [("invoke", "start"), ("ok", "end")]
    ]
    return file.write_text("\n".join(map(json.dumps, events)))


def reorder(file, name, order):
    lines = file.read_text().splitlines()
    header = 1 if file.suffix == ".csv" else 0
    copy = file.with_stem(file.stem.replace("coarse", name))
    copy.write_text("\n".join([*lines[:header], *order(lines[header:])]))


def check_all(folder, *options):
    command = [os.environ["STAMPEDE"], "check", folder, "--output=json", *options]
    said = subprocess.run(command, capture_output=True, text=True).stdout  # without the errors
    return {
        re.search(r"\d+-\w+(?=\.\w+$)", one["file"])[0]: one
        for one in map(json.loads, re.findall(r"^{.*", said, re.M))
    }


@pytest.mark.parametrize("suffix", [".csv", ".json", ".jsonl"])
def test_coarse_times_neither_hide_a_violation_in_silence_nor_invent_one(tmp_path, suffix):
    draw, logs = random.Random(1), count(150, 3000)
    for number in range(logs):
        calls = calls_of_a_store(draw, stale=number % 2 * 0.3)
        coarse = tmp_path / f"{number}-coarse{suffix}"
        write_log(tmp_path / f"{number}-fine{suffix}", calls, 1)
        write_log(coarse, calls, draw.choice([100, 1000, 5000]))
        reorder(coarse, "reversed", reversed)
        reorder(coarse, "sorted", sorted)
    results = check_all(tmp_path)
    declared = check_all(tmp_path, "--order=line")
    undecided = warned = 0
    for number in range(logs):
        fine, coarse = results[f"{number}-fine"], results[f"{number}-coarse"]
        for name in ["reversed", "sorted"]:
            # Events of one process and time cannot be paired once their order is lost.
            other = results[f"{number}-{name}"]
            if "error" not in other or suffix != ".jsonl":
                assert (other["verdict"] == "violation") == (coarse["verdict"] == "violation")
        if number % 2 == 0:
            assert fine["verdict"] == coarse["verdict"] == "ok", coarse
            assert results[f"{number}-reversed"].get("verdict", "ok") == "ok"
        elif coarse["verdict"] == "unknown":
            assert fine["verdict"] == "violation" and "--order time" in str(coarse), coarse
            if suffix != ".jsonl" or "--order line" in str(coarse):  # not for concatenated events
                assert "--order line" in str(coarse), coarse
                assert declared[f"{number}-coarse"]["verdict"] == "violation"
            undecided += 1
        elif fine["verdict"] == "violation" and coarse["verdict"] == "ok":
            assert "decide this verdict" in str(coarse), coarse
            warned += 1
    assert warned > 3 and undecided > 3


def write_events(folder, events):
    names = "process", "type", "f", "value", "time"
    file = folder / "log.jsonl"
    file.write_text("\n".join(json.dumps(dict(zip(names, one, strict=True))) for one in events))
    return file


@pytest.mark.parametrize(
    ("write", "read"),
    [(("write", 1), ("read", None)), (("txn", [["append", "k", 1]]), ("txn", [["r", "k", []]]))],
)
def test_the_order_of_events_with_one_time_decides_no_violation(tmp_path, write, read):
    events = [(0, "invoke", *write, 1), (0, "ok", *write, 2)]
    events += [(1, "invoke", *read, 2), (1, "ok", *read, 3)]
    if write[0] == "txn":
        events += [(1, "invoke", *read, 4), (1, "ok", "txn", [["r", "k", [1]]], 5)]
    file = write_events(tmp_path, events)
    orders = [[], ["--order=line"], ["--order=time"]]
    level = ["--consistency=strict-serializable"] if write[0] == "txn" else []
    assert [stampede("check", file, *level, *order)[0] for order in orders] == [4, 1, 0]


def test_a_violation_in_the_order_of_the_file_needs_the_other_check_to_finish(tmp_path):
    draw, value, events = random.Random(1), 0, []
    for time in [1, 2]:  # 90 calls overlap each time, and the file has them by client
        calls = [(0, "write", value)]
        for client in draw.sample(range(1, 90), 89):
            kind, new = draw.choice(["read", "write", "cas"]), draw.randrange(40)
            calls.append((client, kind, {"read": value, "write": new, "cas": [value, new]}[kind]))
            value = value if kind == "read" else new
        for client, *call in sorted(calls):
            events += [(client, end, *call, time) for end in ["invoke", "ok"]]
    file = write_events(tmp_path, events)
    code, said = stampede("check", file, "--timeout=300ms")
    assert code == 4 and "did not finish" in " ".join(said.split()), said
    assert stampede("check", file, "--order=line")[0] == 1


@pytest.mark.parametrize("level", ["linearizable", "sequential", "read-your-writes"])
def test_one_check_follows_the_order_of_many_clients(tmp_path, level):
    rows = ["client,op,key,value,start,end"]
    rows += [f"{client},write,k{client},1,1,2" for client in range(100)]
    for client in range(100):
        rows += [f"{client},write,k{client},2,5,5"]
        rows += [f"{client},read,k{client},{1 if client == 90 else 2},5,5"]
    (tmp_path / "log.csv").write_text("\n".join(rows))
    assert stampede("check", tmp_path / "log.csv", "--consistency", level)[0] == 4


def test_beside_a_history_of_a_usual_name_logs_are_skipped_and_histories_are_not(tmp_path):
    history = "{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :value %s}"
    for test, value in [("a", "nil"), ("a/again", "nil"), ("b", "5")]:
        (tmp_path / test / "n1").mkdir(parents=True)
        (tmp_path / test / "history.edn").write_text(history % value)
        for log in ["jepsen.log", "notes.txt", "n1/server.log", "n1/history.log"]:
            (tmp_path / test / log).write_text("started\n")
        (tmp_path / test / "n1/log.jsonl").write_text('{"level": "info", "msg": "started"}\n')
    code, said = stampede("check", tmp_path / "a")
    assert code == 0 and "2 of 2 files" in said, said
    code, said = stampede("check", ".", "--initial=null", cwd=tmp_path)
    assert code == 1 and "2 of 3 files" in said, said
    for other in ["run-2.edn", "n1/ops.edn", "History-2.txt"]:
        (tmp_path / "a" / other).write_text(history % 5)
    code, said = stampede("check", tmp_path / "a", "--initial=null")
    assert code == 1 and "2 of 5 files" in said, said


def test_a_client_with_several_open_calls_keeps_its_ties(tmp_path):
    file = tmp_path / "log.csv"
    rows = "client,op,value,start,end\n1,write,1,1,2\n1,write,2,5,5\n1,read,1,5,5\n"
    file.write_text(rows)
    orders = [[], ["--order=line"], ["--order=time"]]
    assert [stampede("check", file, *order)[0] for order in orders] == [4, 1, 0]
    file.write_text(rows + "1,read,2,6,9\n1,read,2,7,8\n")
    code, said = stampede("check", file)
    assert code == 0 and "ties decide" in said


@pytest.mark.parametrize(
    ("rows", "warning", "code"),
    [
        ("1,put,b,1,1,2 1,put,b,2,5,5 1,get,b,1,5,5", "depends on a tie", 0),
        ("1,put,b,1,1,2 1,put,b,2,4,5 2,get,b,1,5,5", "ties decide", 0),
        ("1,put,b,1,1,2 1,put,c,2,3,4 2,get,b,1,5,6", "part of the key", 1),
        ("1,put,b,1,1,2 1,put,b,2,2,4 2,get,b,2,5,6", "", 0),
    ],
)
def test_a_conversion_hides_no_guess(tmp_path, rows, warning, code):
    log, converted = tmp_path / "log.csv", tmp_path / "log.jsonl"
    log.write_text("client,op,bucket,value,start,end,key\n" + ",k\n".join([*rows.split(), ""]))
    status, said = stampede("check", log, "--convert", converted)
    assert status == 0 and warning in said and bool(said.strip()) == bool(warning), said
    assert stampede("check", converted)[0] == code


def test_a_conversion_keeps_a_declared_order(tmp_path):
    log, converted = tmp_path / "log.csv", tmp_path / "log.jsonl"
    log.write_text("client,op,value,start,end\n1,put,1,1,2\n1,put,2,5,5\n1,get,1,5,5\n")
    assert stampede("check", log, "--order=line", "--convert", converted)[0] == 0
    assert stampede("check", converted)[0] == 1


def test_a_violation_says_if_a_part_of_the_key_may_move_it(tmp_path):
    rows = ["put,b,1", "put,c,2", "get,b,1", "put,c,3", "get,c,2"]
    text = "".join(f"{row},k,{2 * i},{2 * i + 1}\n" for i, row in enumerate(rows))
    (tmp_path / "log.csv").write_text("op,bucket,value,key,start,end\n" + text)
    code, said = stampede("check", tmp_path / "log.csv")
    assert code == 1 and "explains line 4" in said, said
    flags = re.search(r"in other lines. Then give (.*)", said)[1]
    assert "explains line 6" in stampede("check", tmp_path / "log.csv", *shlex.split(flags))[1]


@pytest.mark.parametrize("model", ["queue", "unordered-queue"])
@pytest.mark.parametrize(
    ("drains", "code"), [(["1 2"], 0), (["1", "2"], 0), (["1 2", ""], 0), (["1"], 1), ([""], 1)]
)
def test_the_last_drain_leaves_nothing(tmp_path, model, drains, code):
    calls = [("enqueue", 1, "ok"), ("enqueue", 2, "ok"), ("enqueue", 3, "info")]
    calls += [("drain", f"[{values}]", "ok") for values in drains]
    (tmp_path / "h.edn").write_text(
        "\n".join(
            f"{{:process {process}, :type :{kind}, :f :{f}, :value {value}}}"
            for process, (f, answer, end) in enumerate(calls)
            for kind, value in [("invoke", "nil" if f == "drain" else answer), (end, answer)]
        )
    )
    assert stampede("check", tmp_path / "h.edn", "--model", model)[0] == code


@pytest.mark.parametrize("column", ["bucket", "space"])
@pytest.mark.parametrize("form", ["csv", "flat", "nested", "events"])
def test_several_columns_form_a_key(tmp_path, form, column):
    def log(last):
        calls = [("put", "a", "b/c", 1), ("put", "a/b", "c", 2), ("put", "x", "c", 3)]
        calls += [("get", "a", "b/c", 1), ("get", "a/b", "c", 2), ("get", "x", "c", last)]
        lines = [f"op,{column},key,value,call,return"] * (form == "csv")
        for number, (op, bucket, key, value) in enumerate(calls):
            names, times = (
                {column: bucket, "key": key},
                {"call": 2 * number, "return": 2 * number + 1},
            )
            event = {"process": 0, "f": op, "value": value} | names
            lines += {
                "csv": [f"{op},{bucket},{key},{value},{2 * number},{2 * number + 1}"],
                "flat": [{"op": op, "value": value} | names | times],
                "nested": [
                    {"input": {"op": op, "value": value} | names, "output": {"value": value}}
                    | times
                ],
                "events": [event | {"type": "invoke"}, event | {"type": "ok"}],
            }[form]
        (tmp_path / "log").write_text("\n".join(lines if form == "csv" else map(json.dumps, lines)))
        return tmp_path / "log"

    code, said = stampede("check", log(3))
    assert code == 2 and "is a part of the key" in said, said
    skips, joins = readings(said)
    assert (stampede(*skips)[0], stampede(*joins)[0]) == (1, 0)
    log(2)
    assert stampede(*joins)[0] == 1


@pytest.mark.parametrize(("last", "codes"), [(1, [1, 0]), (3, [0, 1])])
def test_key_spaces_are_asked_about_whichever_verdict_they_change(tmp_path, last, codes):
    rows = ["put,t,b,1", "put,u,b,2", "put,t,c,3", f"get,t,b,{last}"]
    text = "".join(f"{row},k,{2 * i},{2 * i + 1}\n" for i, row in enumerate(rows))
    (tmp_path / "log.csv").write_text("op,tenant,bucket,value,key,start,end\n" + text)
    code, said = stampede("check", tmp_path / "log.csv")
    assert code == 2 and "of the key" in said, said
    assert [stampede(*words)[0] for words in readings(said)[:2]] == codes, said


@pytest.mark.parametrize("column", ["server", "node_id", "via"])
def test_a_column_of_servers_raises_no_question(tmp_path, column):
    rows = [f"client,op,value,start,end,status,{column}"]
    for i in range(1, 100, 2):
        rows.append(f"1,write,{i},{10 * i},{10 * i + 5},ok,db{1 + i // 80}")
        rows.append(f"2,read,{i},{10 * i + 10},{10 * i + 15},ok,db{3 + i % 4 // 2}")
    (tmp_path / "log.csv").write_text("\n".join(rows))
    assert stampede("check", tmp_path / "log.csv")[0] == 0


@pytest.mark.parametrize("header", ["client,op,value,start,end", "client,op,value,t0,t1"])
def test_an_unknown_operation_is_renamed_before_any_command_is_suggested(tmp_path, header):
    file = tmp_path / "log.csv"
    file.write_text(header + "\n1,UPDATE,1,1,2\n1,UPDATE,2,3,4\n2,READ,1,5,6\n")
    code, said = stampede("check", file)
    assert code == 2 and not readings(said) and "--operation" in said, said
    assert follow(file, "--operation", "update=write")[0] == 1


def lines_of(*events):
    keys = "process", "type", "f", "value", "time"
    return "".join(json.dumps(dict(zip(keys, event, strict=False))) + "\n" for event in events)


@pytest.mark.parametrize("value", [None, 1])
def test_latencies_of_answers_do_not_order_a_history(tmp_path, value):
    write = (0, "invoke", "write", 1), (0, "ok", "write", 1, 900)
    read = (1, "invoke", "read", None), (1, "ok", "read", value, 100)
    (tmp_path / "h.jsonl").write_text(lines_of(*write, *read))
    code, said = stampede("check", tmp_path / "h.jsonl")
    assert code == 0 if value == 1 else code in (1, 4), said


@pytest.mark.parametrize(
    ("name", "banner", "expected"), [("readme-test.jsonl", 0, 1), ("bad.jsonl", 300, 4)]
)
def test_neither_a_name_nor_a_banner_hides_a_history(tmp_path, name, banner, expected):
    def history(value):
        write = (0, "invoke", "write", 1), (0, "ok", "write", 1)
        return lines_of(*write, (0, "invoke", "read", None), (0, "ok", "read", value))

    (tmp_path / "good.jsonl").write_text(history(1))
    (tmp_path / name).write_text("starting client\n" * banner + history(5))
    code, said = stampede("check", tmp_path)
    assert code == expected and name in said, said


@pytest.mark.parametrize("indent", [None, 1])
def test_a_banner_does_not_hide_an_array_of_operations(tmp_path, indent):
    reads = [
        {"client": 0, "op": "read", "value": 5, "call": 2 * n, "return": 2 * n + 1}
        for n in range(200)
    ]
    (tmp_path / "good.jsonl").write_text(lines_of((0, "invoke", "read"), (0, "ok", "read", None)))
    (tmp_path / "bad.json").write_text("starting\n" * 12 + json.dumps(reads, indent=indent))
    code, said = stampede("check", tmp_path)
    assert code == 4 and "bad.json" in said, said
