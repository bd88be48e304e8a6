"""Every tool works with --node, in the projects that `stampede new` writes."""

import json
import os
import re
import shlex
import shutil
import subprocess
import sys

import pytest

from conftest import ROOT, hunt, new_project, stampede

NODE = shlex.join([sys.executable, "node.py", "it's; quoted"])
DEFECT = ["--defect", "answers-before-sync"]


def run(*command, cwd, **variables):
    done = subprocess.run(
        command, cwd=cwd, env={**os.environ, **variables}, capture_output=True, text=True
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


@pytest.fixture(scope="module")
def finding(python_project):
    code, said = hunt(NODE, *DEFECT, "--shrink-for", "20s", "--whole", runs=100, cwd=python_project)
    assert code == 1, said
    scenario = re.search(r'\n    \{"version".*?\n\n', said, re.DOTALL)[0]
    (python_project / "found.json").write_text(scenario)
    return said


def test_the_printed_command_replays(python_project, finding):
    command = re.search(r"Replay it: +(.*)", finding)[1]
    done = subprocess.run(command, shell=True, cwd=python_project, capture_output=True, text=True)
    assert done.returncode == 1 and re.search("VIOLATION .*", finding)[0] in done.stdout


def test_the_tools_take_the_scenario(python_project, finding):
    def tool(*words, stdin=""):
        return stampede(*words, node=NODE, cwd=python_project, stdin=stdin)

    assert tool("run", "found.json", "--trace", "found.jsonl")[0] == 0
    code, said = tool("replay", "found.jsonl")
    assert code == 1 and "VIOLATION" in said, said
    tool("shrink", "found.jsonl", "-o", "short.json")
    assert tool("run", "short.json")[0] == 0
    assert len(json.loads((python_project / "short.json").read_text())["steps"]) <= 10
    assert tool("report", "found.json", "-o", "found.html")[0] == 0
    assert "Request" in tool("report", "found.json", "--format", "svg")[1]
    said = tool("debug", "found.json", stdin="run\nback 2\nstate r0\nquit\n")[1]
    assert "VIOLATION" in said and "committed" in said, said
    code, said = stampede("run", "found.json", cwd=python_project)
    assert code == 2 and "--node" in said, said


def test_scenarios_name_fields_answers_and_disks(python_project, tmp_path):
    write = {"client": 9, "id": 1, "type": "write", "key": "a", "value": 5}

    def outcome(answer=5, field="have"):
        steps = [
            {"invoke": {"type": "read", "key": "a"}, "client": "c0", "to": "r0", "answers": answer},
            {"until": f"received Entries r0->r1 with {field} == 0", "within": "1s"},
            {"check": "r1", "is": {"data": {"a": 5}}},
            {"settle": True},
        ]
        scenario = {"version": 2, "protocol": "my_store", "cluster": {"replicas": 3, "clients": 1}}
        scenario |= {
            "disks": {"r0": {"log": [json.dumps(write)]}},
            "steps": steps,
            "expect": "pass",
            "disable": ["linearizability"],  # it takes the store for empty at first
        }
        (tmp_path / "s.json").write_text(json.dumps(scenario))
        return stampede("run", tmp_path / "s.json", node=NODE, cwd=python_project)

    assert outcome()[0] == 0, outcome()[1]
    assert outcome(answer=6)[0] == 1
    assert "did you mean 'have'?" in outcome(field="hav")[1]


def test_jobs_and_shards_make_the_same_runs(python_project, tmp_path):
    def tool(*words):
        code, said = stampede(*words, "--log", "off", node=NODE, cwd=python_project)
        assert code == 0, said
        return said

    same = ["hunt", "--runs", 8, "--seed", 1, "--format", "json"]
    prints = {json.loads(tool(*same, "--jobs", n))["hunt"]["fingerprint"] for n in (1, 2)}
    for shard in 0, 1:
        tool(*same, "--jobs", 1, "--shard", f"{shard}/2", "--out", tmp_path / str(shard))
    assert len(prints) == 1
    assert prints.pop() in tool(
        "merge", tmp_path / "0", tmp_path / "1", "-o", tmp_path / "all", "--format", "json"
    )


@pytest.mark.parametrize("language", ["python", "go"])
def test_a_hunt_is_not_resumed_with_other_code(language, tmp_path):
    project = new_project(tmp_path, language)
    if language == "python":
        node, file, change = NODE, project / "helper.py", "CHANGED = 1\n"
        file.write_text("")
        script = project / "node.py"
        script.write_text(script.read_text().replace("import stampede", "import helper, stampede"))
    else:
        node, file, change = "go run .", project / "node.go", 'func init() { print("") }\n'

    def resume(option="--resume"):
        return hunt(node, "--events", 100, "--out", "out", option, runs=2, cwd=project)

    code, said = resume()
    assert code in (0, 5) and resume()[0] == code, said
    file.write_text(file.read_text() + change)
    refused, said = resume()
    assert refused == 2 and "another build" in said, said
    assert resume("--resume-with-this-build")[0] == code


def test_a_folder_cannot_name_the_node(python_project, tmp_path):
    hunt(NODE, *DEFECT, "--out", tmp_path / "out", runs=100, cwd=python_project)
    description = tmp_path / "out" / "hunt.json"
    changed = json.loads(description.read_text())
    changed["options"] += " --node 'touch smuggled' --node=smuggled"
    changed["command"] += " --node smuggled"
    description.write_text(json.dumps(changed))
    said = stampede(
        "merge", tmp_path / "out", "-o", tmp_path / "all", node=NODE, cwd=python_project
    )[1]
    commands = [line for line in said.splitlines() if re.search(r"stampede \w+ --", line)]
    assert commands and not any("smuggled" in line for line in commands), said


def test_explore_says_why_not():
    code, said = stampede("explore", node="true")
    assert code == 2 and "explore needs to copy node states" in said, said


def test_the_node_of_the_manual_passes(tmp_path):
    manual = (ROOT / "docs/python-and-go.md").read_text()
    (tmp_path / "node.py").write_text(re.search(r"```python\n(.*?)```", manual, re.DOTALL)[1])
    code, said = hunt(NODE, "--events", 300, cwd=tmp_path)
    assert code == 0, said


def test_bench_finds_the_defect(python_project):
    code, said = stampede(
        "bench", "hunting", "--repeats", 2, "--jobs", 1, node=NODE, cwd=python_project
    )
    assert code == 0 and re.search(r"answers-before-sync.* 2( of |/)2", said), said


@pytest.mark.parametrize("language", ["python", "go", "binary"])
@pytest.mark.nightly(keep=1)
def test_the_first_clean_hunt_of_a_template_has_no_caveat(tmp_path, language):
    project = new_project(tmp_path, language)
    node = {"python": f"--node={NODE}", "go": "--node=go run .", "binary": "--cluster=cluster.json"}
    if language == "binary":
        file = project / "cluster.json"
        file.write_text(file.read_text().replace("everysec", "always"))
    words = ["hunt", node[language], "--runs=100", "--seed=1", "--jobs=1", "--format=json"]
    code, said = stampede(*words, cwd=project)
    assert (code, json.loads(said.splitlines()[-1])["hunt"]["not_checked"]) == (0, []), said


def test_the_python_project_passes_its_tests(python_project):
    assert "3 passed" in run(sys.executable, "-m", "pytest", "-q", cwd=python_project)


def test_the_go_project_passes_its_tests(go_project):
    assert run("go", "test", "-v", cwd=go_project).count("--- PASS") == 3


@pytest.fixture(scope="module")
def repository(tmp_path_factory):
    folder = tmp_path_factory.mktemp("origin") / "stampede.git"
    for package in "python", "go":
        shutil.copytree(ROOT / package, folder / package)
    run("git", "init", "-q", "-b", "main", cwd=folder)
    run("git", "add", ".", cwd=folder)
    run(
        "git",
        "-c",
        "user.name=t",
        "-c",
        "user.email=t@example.com",
        "commit",
        "-qm",
        "t",
        cwd=folder,
    )
    return folder


@pytest.mark.parametrize(
    "source",
    ["{}/python", "git+file://{}#subdirectory=python"],
)
def test_pip_installs_the_package(repository, tmp_path, source):
    offline = ["--no-index", "--no-build-isolation", "--target", str(tmp_path)]
    run(sys.executable, "-m", "pip", "install", *offline, source.format(repository), cwd=tmp_path)
    assert (tmp_path / "stampede" / "py.typed").exists()
    run(sys.executable, "-c", "from stampede import serve", cwd=tmp_path)


def test_go_gets_the_module_from_git(repository, go_project, tmp_path):
    shutil.copy(go_project / "node.go", tmp_path)
    # Git takes the address for the folder, so nothing leaves the machine.
    offline = {
        "GIT_CONFIG_COUNT": "1",
        "GIT_CONFIG_KEY_0": f"url.file://{repository}.insteadOf",
        "GIT_CONFIG_VALUE_0": "https://git.invalid/stampede",
        "GIT_ALLOW_PROTOCOL": "file:https",
        "GOPRIVATE": "git.invalid",
        "GOPROXY": "off",
        "GOFLAGS": "-modcacherw",
        "GOMODCACHE": str(tmp_path / "_modules"),
    }
    for words in (
        "mod init example.com/mine",
        "mod edit -replace stampede.invalid/stampede=git.invalid/stampede.git/go@main",
        "get stampede.invalid/stampede",
        "build .",
    ):
        run("go", *words.split(), cwd=tmp_path, **offline)


def test_a_clean_hunt_ends_with_four_lines():
    code, said = stampede("hunt", "abd", "--seed=1", "--runs=1000")
    off, tried, unchecked, verdict = said.splitlines()[1:]
    assert off == "Faults that are off: wiped disks, Byzantine nodes"
    assert code == 0 and tried.startswith("1,000 runs, ") and verdict == "Nothing found."
    assert "checked for safety only" in unchecked
    said = stampede("hunt", "abd", "--seed=1", "--runs=10", "--coverage")[1]
    assert "Standard checks that are off" in said and "durable-term (term, vote)" in said


def test_a_clean_hunt_says_that_its_options_left_faults_out():
    said = stampede("hunt", "abd", "--seed=1", "--runs=20", "--no-faults=lasting")[1]
    assert "Byzantine nodes, those that the options leave out" in said, said
