"""`stampede check` exits with 0 only if it has checked all that it was given."""

import json
import os
import signal
import subprocess

import pytest
from test_check_logs import lines, readings

from conftest import stampede

HEADER = "client,op,key,value,start,end"
EDN = "{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :value %s}\n"


def table(rows: str, header: str = HEADER) -> str:
    return "\n".join([header, *rows.split(), ""])


def events(rows: str, field: str = "time") -> list[dict]:
    """The events of a table's rows, in the order of the rows. Answers omit the key."""
    found = []
    for row in rows.split():
        client, f, key, value, start, end = row.split(",")
        common = {"process": int(client), "f": f, "value": int(value) if value else None}
        found.append(common | {"type": "invoke", "key": key, field: int(start)})
        found.append(common | {"type": "ok", field: int(end)})
    return found


def check(text: str, *flags: str) -> int:
    """The exit code, which the verdict in JSON must agree with."""
    code, said = stampede("check", "-", "--output=json", *flags, stdin=text)
    result = json.loads(next(line for line in said.splitlines() if line.startswith("{")))
    assert {"ok": 0, "violation": 1, None: 2, "unknown": 4}[result.get("verdict")] == code, said
    return code


def write(folder, files: dict[str, str]):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return folder


@pytest.mark.parametrize("field", ["time", "index"])
@pytest.mark.parametrize("line", range(6))
def test_one_line_without_its_time_gives_no_wrong_verdict(field, line):
    for seen, true in (7, 1), (8, 0):
        log = events(f"5,get,a,{seen},50,60 4,put,a,7,10,20 4,put,a,8,30,40", field)
        del log[line][field]
        # The read may start early, or the last write end late. Or the two writes may tie.
        is_open = line in ((0, 3, 4, 5) if field == "time" else (0, 5))
        assert check(lines(log)) == (4 if true == 1 and is_open else true)


def test_lines_in_order_need_no_time_unless_it_could_remove_a_violation():
    log = events("1,put,a,1,10,20 2,get,a,,30,40")
    del log[2]["time"]
    orders = [], ["--order=line"], ["--order=time"]
    assert [check(lines(log), *order) for order in orders] == [4, 1, 0]
    log[3]["value"] = 1
    assert check(lines(log)) == 0


def test_a_process_without_any_time_cannot_be_sorted():
    log = events("1,get,a,,70,80 2,put,a,1,30,40 3,put,a,2,10,20")
    del log[0]["time"], log[1]["time"]
    assert check(lines(log)) == 2


@pytest.mark.parametrize(
    "rows", ["1,put,a,2,30,40,ok 2,get,a,1,50,,ok", "1,put,a,2,30,,ok 2,get,a,1,50,60,ok"]
)
def test_a_successful_row_without_its_end_hides_no_stale_read(rows):
    text = table("1,put,a,1,10,20,ok 2,get,a,1,21,22,ok " + rows, HEADER + ",status")
    assert check(text) == 4
    assert check(text.replace("a,1,50", "a,2,50")) == 0


def test_unused_times_that_contradict_the_lines_leave_the_verdict_open():
    text = "".join(
        f"{{:process {one['process']} :type :{one['type']} :f :{one['f']} "
        f":value {one['value'] or 'nil'} :time {one['time']}}}\n"
        for one in events("2,get,a,,30,40 1,put,a,1,10,20")
    )
    assert [check(text, *order) for order in ([], ["--order=line"], ["--order=time"])] == [4, 0, 1]


@pytest.mark.parametrize("form", [table, lambda rows: lines(events(rows))])
@pytest.mark.parametrize(
    "others",
    [
        "2,put,b,1,1,2 2,get,b,1,3,4",
        # These clients have calls on the same key in one tie each, or in both.
        "2,get,a,,4,10 2,get,a,,10,10 3,get,a,2,20,20 3,get,a,2,20,20 4,get,a,,9,10 4,get,a,,10,11",
    ],
)
def test_other_clients_hide_no_doubtful_tie(form, others):
    own = "1,put,a,1,5,10 1,put,a,2,10,20 1,get,a,{},20,25"
    for rows in own, f"{own} {others}", f"{others} {own}":
        assert [check(form(rows.format(seen))) for seen in (1, 2)] == [4, 0], rows


@pytest.mark.parametrize("end", ["info", "fail", None])
@pytest.mark.parametrize(
    ("put", "get", "flags"),
    [
        (("write", 1), ("read", None), []),
        (("write", 1), ("read", None), ["--consistency=sequential"]),
        (("enqueue", 1), ("dequeue", None), []),
        (("txn", [["append", "k", 1]]), ("txn", [["r", "k", None]]), ["--consistency=PL-3"]),
    ],
)
def test_a_history_whose_reads_have_no_answer_is_undecided(put, get, flags, end):
    log = [(0, "invoke", *put), (0, "ok", *put), (1, "invoke", *get), (1, end, *get)]
    log = [dict(zip(("process", "type", "f", "value"), one, strict=True)) for one in log if one[1]]
    assert check(lines(log), *flags) == 4
    assert check(lines(log[:2]), *flags) == 0
    assert check(lines(log[:2]), *flags, "--require-observations") == 4


@pytest.mark.parametrize(
    ("names", "form"),
    [
        (("a.csv", "b.csv"), table),
        (("a/log.csv", "b/log.csv"), table),
        (("a.csv", "b.csv"), lambda rows: table(rows, "," + HEADER.partition(",")[2])),
        (("a.jsonl", "b.jsonl"), lambda rows: lines(events(rows))),
    ],
)
def test_it_asks_if_files_with_different_clients_have_another_verdict_together(
    tmp_path, names, form
):
    def codes(first):
        write(tmp_path, dict(zip(names, map(form, [first, "2,put,k,6,3,4"]), strict=True)))
        code, said = stampede("check", tmp_path)
        assert stampede("check", *(tmp_path / name for name in names))[0] == code
        return [code, *(stampede(*words)[0] for words in readings(said))]

    assert codes("1,put,k,5,1,2 1,get,k,5,7,8") == [2, 1, 0]  # --merge, --separate
    assert codes("1,put,k,5,1,2 1,get,k,6,7,8") == [2, 0, 1]
    assert codes("1,put,k,5,5,6 1,get,k,5,7,8") == [0]
    assert codes("1,put,k,5,1,2 1,get,k,9,7,8") == [1]


def test_a_client_that_only_reads_raises_the_question_about_merging(tmp_path):
    write(
        tmp_path, {"a.csv": table("1,put,k,5,1,2 1,put,k,6,3,4"), "b.csv": table("2,get,k,5,7,8")}
    )
    code, said = stampede("check", tmp_path)
    assert code == 2 and "--initial" not in said, said
    assert [stampede(*words)[0] for words in readings(said)] == [1, 2]


def test_a_question_about_the_merged_files_does_not_blame_one_of_them(tmp_path):
    write(tmp_path, {"a.csv": table("1,get,k,0,1,2 1,put,k,5,3,4 1,get,k,6,7,8")})
    write(tmp_path, {"b.csv": table("2,put,k,6,5,6")})
    assert stampede("check", tmp_path)[0] == 2
    assert stampede("check", tmp_path, "--merge", "--absent=0")[0] == 0


def test_a_folder_may_have_only_a_history_with_another_extension(tmp_path):
    write(tmp_path, {"run.ndjson": lines(events("1,put,k,5,1,2 1,get,k,5,3,4"))})
    assert stampede("check", tmp_path)[0] == 0


def test_a_missing_time_does_not_order_the_ties_of_other_rows():
    rows = "1,put,a,1,1,2,ok 1,put,a,2,3,10,ok 2,get,a,1,10,12,ok 3,put,b,1,20,,ok"
    assert check(table(rows, HEADER + ",status")) == 0


def test_tests_that_share_a_client_are_independent(tmp_path):
    write(tmp_path, {f"{n}.csv": table(f"1,put,k,{n},{n},9 2,get,k,{n},20,30") for n in (1, 2)})
    assert stampede("check", tmp_path)[0] == 0


OTHERS = {
    "README.txt": "A line reads: 0 :ok :read 5\n",
    "notes.md": "# Notes\n",
    "run.sh": "#!/bin/sh\n",
    "results.edn": "{:valid? true, :op {:process 0, :type :ok, :f :read, :value 5}}",
    "server.log": "INFO started\n",
    "empty.log": "",
    "n1/db.log": "[2027-01-01 10:00:00] started\n",
    "n1/requests.log": "got 0 :invoke :read nil\ngot 0 :invoke :read nil\n",
    "n1/log.jsonl": '{"level": "info", "time": 5, "msg": "started"}\n',
    "n1/data": "\0\1\2",
    "metrics.csv": "second,cpu,memory\n1,2,3\n",
    "config.json": '{"clients": 3, "op": "put", "value": 100}',
    "totals.json": 2 * '{"op": "read", "count": 100, "p50": 3}\n',
}


@pytest.mark.parametrize("name", ["history.edn", "run.edn"])
def test_other_files_neither_pass_nor_fail(tmp_path, name):
    assert stampede("check", write(tmp_path, OTHERS))[0] == 2
    code, said = stampede("check", write(tmp_path, {name: EDN % "nil"}))
    assert code == 0 and f"Skipped {len(OTHERS)} other files" in said, said
    assert stampede("check", tmp_path, write(tmp_path / "more", {"a.log": "up\n"}))[0] == 2


@pytest.mark.parametrize(
    ("name", "text", "code"),
    [
        ("history.txt", "0\t:invoke\t:read\tnil\n0\t:ok\t:read\tnil\n", 0),
        ("history.txt", "0\t:invoke\t:read\tnil\n0\t:ok\t:read\t5\n", 1),
        ("n1/out.log", "0\t:invoke\t:read\tnil\n0\t:ok\t:read\t5\n", 1),
        ("watchdog.edn", EDN % 5, 1),
        ("run.ndjson", lines(events("1,get,a,5,1,2")), 1),
        ("own.jsonl", '{"stampede_history": 1}\n' + lines(events("1,get,a,5,1,2")), 1),
        ("cut.jsonl", 'ss": 1}\n' + lines(events("1,get,a,5,1,2")), 4),
        ("banner.jsonl", "Starting\nConnected\n" + lines(events("1,get,a,5,1,2")), 4),
        ("short.csv", table("put,5,1,2 put,6,3,4 get,5,5,6", "Verb,Load,Alpha,Omega"), 4),
        ("own.csv", table("1,get,a,5,1,2", "Who,Verb,Target,Load,Alpha,Omega"), 4),
    ],
)
def test_no_history_in_a_folder_is_skipped_in_silence(tmp_path, name, text, code):
    write(tmp_path, {"history.edn": EDN % "nil", name: text})
    found, said = stampede("check", tmp_path, "--initial=null", "--output=json")
    assert found == code and (f'{{"file":"{tmp_path / name}"' in said) == (code != 0), said


def test_an_interrupted_check_does_not_pass(tmp_path):
    write(tmp_path, {"a.edn": EDN % "nil"})
    os.mkfifo(tmp_path / "b.edn")
    with subprocess.Popen(
        [os.environ["STAMPEDE"], "check", tmp_path / "a.edn", tmp_path / "b.edn"],
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
    ) as process:
        with (tmp_path / "b.edn").open("w"):  # returns when the command reads the file
            process.send_signal(signal.SIGINT)
        assert process.wait() in (130, -signal.SIGINT)
