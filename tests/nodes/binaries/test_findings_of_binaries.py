"""What a hunt of binaries prints and keeps of a finding."""

import json
import subprocess

import pytest

from conftest import new_project, python, stampede


def hunt_of(folder, command, *options):
    roles = [{"name": "node", "count": 2, "command": command}]
    (folder / "cluster.json").write_text(
        json.dumps({"name": "t", "timeout": "100ms", "roles": roles})
    )
    words = ["--runs=1", "--seed=1", "--jobs=1", "--out=found", *options]
    code, said = stampede("hunt", "--cluster=cluster.json", *words, cwd=folder)
    assert code == 1, said
    return said[said.index("VIOLATION") :]


def test_the_only_error_is_shown_and_all_lines_are_kept(tmp_path):
    words = [first + second for first in "abcdefghijklm" for second in "abcdefghijklm"]
    lines = [f"INFO opens {word}" for word in words] + ["ERROR the lease is gone"]
    lines += [f"INFO closes {word}" for word in words]
    (tmp_path / "lines").write_text("".join(line + "\n" for line in lines))
    said = hunt_of(tmp_path, "cat /project/lines; exit 7", "--no-shrink")
    assert "ERROR the lease is gone" in said
    assert len(said.splitlines()) <= 60
    kept = "".join(log.read_text() for log in tmp_path.glob("found/groups/*/story.r?.log"))
    assert [line for line in lines if f": {line}\n" not in kept] == []


def test_a_hang_has_a_backtrace_and_its_last_lines(tmp_path):
    (tmp_path / "spin.c").write_text(
        "#include <stdio.h>\nvolatile int busy = 1;\nvoid await_flag(void) { while (busy) {} }\n"
        'int main(void) { fputs("about to wait\\n", stderr); await_flag(); }\n'
    )
    subprocess.run(["cc", "spin.c", "-o", "spin"], cwd=tmp_path, check=True)
    said = hunt_of(tmp_path, ["./spin"], "--step-timeout=500ms", "--shrink-runs=2")
    assert said.startswith("VIOLATION hang")
    assert "#0 await_flag" in said and "#1 main" in said
    assert "it printed: about to wait" in said


def test_the_finding_of_a_new_project_is_a_write_a_crash_and_a_read(tmp_path):
    project = new_project(tmp_path, "binary")
    words = ["--cluster=cluster.json", "--runs=100", "--seed=1", "--jobs=1", "--out=found"]
    code, said = stampede("hunt", *words, cwd=project)
    assert code == 1, said
    [file] = project.glob("found/groups/*/story.json")
    steps = json.loads(file.read_text())["steps"]
    assert len(steps) <= 5
    assert "#" not in json.dumps(steps)
    assert "the crash lost the write" in said and "is a new run" in said
    assert "may show another bug" in json.loads(file.read_text())["why"]
    assert stampede("run", "--cluster=cluster.json", file, cwd=project)[0] == 0


@pytest.mark.nightly
def test_a_hang_is_not_shrunk_to_a_step_that_is_only_slow(tmp_path):
    (tmp_path / "node.py").write_text(
        "import stampede\n"
        "class Node(stampede.Node):\n"
        "    writes = 0\n"
        "    def on_request(self, request):\n"
        "        self.writes += 1\n"
        "        if self.writes == 1: sum(range(15_000_000))\n"
        "        while self.writes == 3: pass\n"
        "        self.env.reply_error(request, 'timeout')\n"
        "stampede.serve(Node, name='t', workload='register')\n"
    )
    node = python(tmp_path / "node.py")
    words = ["--replicas=1", "--faults=none", "--step-timeout=2s", "--shrink-runs=8"]
    code, said = stampede(
        "hunt", "--runs=5", "--seed=1", "--jobs=1", "--out=found", *words, node=node, cwd=tmp_path
    )
    assert code == 1 and "did not return within 2000 ms" in said, said
    [file] = tmp_path.glob("found/groups/*/story.json")
    assert stampede("run", file, "--step-timeout=2s", node=node)[0] == 0
