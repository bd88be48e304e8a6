"""The pull-request.sh of `stampede new`, in repositories of several shapes: docs/ci.md."""

import json
import os
import shutil
import subprocess
from pathlib import Path

import pytest

from conftest import HERE, count, stampede

ENV = {
    "PATH": f"{Path(os.environ['STAMPEDE']).parent}:{os.environ['PATH']}",
    "PYTHONDONTWRITEBYTECODE": "1",
    "STAMPEDE_RUNS": "20",
    # The commit is the hunt seed, so it must be the same each time.
    **{f"GIT_{who}_DATE": "2020-01-01T00:00:00Z" for who in ("AUTHOR", "COMMITTER")},
}


def git(folder, *words):
    options = ["user.name=test", "user.email=test@example.com", "protocol.file.allow=always"]
    command = ["git", *(word for option in options for word in ("-c", option)), *words]
    subprocess.run(command, cwd=folder, env=ENV, check=True, capture_output=True)


def commit(folder):
    git(folder, "add", "-A")
    git(folder, "commit", "-qm", "a change", "--allow-empty")


class Repository:
    """A project in sim/, whose node is lottery.py with the rules of the module lib/rules.py."""

    def __init__(self, root):
        self.root = root
        (root / "lib").mkdir(parents=True)
        git(root, "init", "-qb", "main")

    def add_project(self):
        assert stampede("new", "sim", "--language=python", cwd=self.root)[0] == 0
        shutil.rmtree(self.root / "sim/scenarios")
        # With the commit as the seed, each edit of the template would draw other tickets.
        script = self.root / "sim/pull-request.sh"
        script.write_text(script.read_text().replace("seed=$(git rev-parse HEAD)", "seed=1"))
        source = (HERE / "python/lottery.py").read_text()
        source = source.replace('os.environ.get("RULES", "")', '__import__("rules").RULES')
        (self.root / "sim/node.py").write_text(source)

    def set_rules(self, rules):
        (self.root / "lib/rules.py").write_text(f"RULES = {rules!r}\n")

    def change(self, old, new):
        self.set_rules(old)
        commit(self.root)
        git(self.root, "checkout", "-qb", "change")
        self.set_rules(new)
        commit(self.root)

    def check(self, branch="main", **env):
        """The exit code, the output, and the lines for the reviewer."""
        done = subprocess.run(
            ["sh", "sim/pull-request.sh", branch],
            cwd=self.root,
            env={**ENV, "PYTHONPATH": "lib", **env},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )
        print(done.stdout)
        return done.returncode, done.stdout, done.stdout.rpartition("\n\n")[2]


@pytest.fixture
def repository(tmp_path):
    repository = Repository(tmp_path / 'it\'s $a "repository"')
    repository.add_project()
    return repository


def test_an_open_bug_passes_and_a_new_one_fails(repository, tmp_path):
    repository.change("A:0-30@1", "A:0-30@1 ")
    page = tmp_path / "summary.md"
    code, _, summary = repository.check(GITHUB_STEP_SUMMARY=str(page))
    assert code == 0 and "20 runs are identical" in summary and "no new failure" in summary
    assert page.read_text() == "".join(f"- {line}\n" for line in summary.splitlines())
    repository.set_rules("A:0-30@1 B:30-90@2")
    code, said, summary = repository.check()
    assert (
        code == 1 and "First difference from the baseline" in said and "Scenario, with" not in said
    )
    assert "runs differ" in summary and "FAILED with a new failure" in summary


@pytest.mark.parametrize("how", count(["finder"], ["finder", "path"]))
def test_the_baseline_gets_its_own_copy_of_an_editable_install(repository, tmp_path, how):
    repository.change("", "A:0-90@1")
    lib = repository.root / "lib"
    user = {"PYTHONUSERBASE": str(tmp_path / "user"), "PYTHONPATH": ""}
    site = subprocess.run(["python3", "-m", "site", "--user-site"], env=ENV | user, stdout=-1)
    site = Path(site.stdout.decode().strip())
    site.mkdir(parents=True)
    (site / "rules.pth").write_text(str(lib) if how == "path" else "import __editable___rules")
    (site / "__editable___rules.py").write_text(
        f"import importlib.util, sys\nMAPPING = {{'rules': {str(lib / 'rules')!r}}}\n"
        "class Finder:\n"
        "    def find_spec(name, *_):\n"
        "        if name in MAPPING:\n"
        "            return importlib.util.spec_from_file_location(name, MAPPING[name] + '.py')\n"
        "sys.meta_path.append(Finder)\n"
    )
    code, _, summary = repository.check(**user)
    assert code == 1 and "Baseline: the merge base" in summary


def test_the_baseline_gets_its_own_copy_of_an_installed_package(repository, tmp_path):
    repository.change("A:0-30@1", "A:0-30@1 B:30-90@2")
    # As `pip install ./lib` leaves it.
    lib, record = repository.root / "lib", tmp_path / "site/rules-1.dist-info"
    record.mkdir(parents=True)
    shutil.copy(lib / "rules.py", record.parent)
    (record / "RECORD").write_text("rules.py,,\n")
    (record / "direct_url.json").write_text(json.dumps({"url": lib.as_uri(), "dir_info": {}}))
    code, said, _ = repository.check(PYTHONPATH=str(record.parent))
    assert code == 1 and "New failure: exception: B" in said


@pytest.mark.parametrize(("new", "expected"), [("A:0-30@1 ", 0), ("A:0-30@1 B:30-90@2", 1)])
def test_an_installed_package_may_come_from_any_directory(repository, tmp_path, new, expected):
    (repository.root / "src/rules").mkdir(parents=True)
    (repository.root / "src/rules/core.c").write_text("")
    repository.change("A:0-30@1", new)
    record = tmp_path / "site/rules-1.dist-info"
    record.mkdir(parents=True)
    shutil.copy(repository.root / "lib/rules.py", record.parent)
    (record / "RECORD").write_text("rules.py,,\n")
    origin = {"url": repository.root.as_uri(), "dir_info": {}}
    (record / "direct_url.json").write_text(json.dumps(origin))
    code, _, summary = repository.check(PYTHONPATH=str(record.parent))
    assert code == expected and "Baseline: the merge base" in summary


def test_the_baseline_does_not_import_a_module_that_has_moved(repository):
    repository.change("", "A:0-70@1")
    git(repository.root, "mv", "lib", "src")
    commit(repository.root)
    code, _, summary = repository.check(PYTHONPATH="src")
    # It is known before any node starts, since a node may import the module only during a run.
    assert code == 1 and "the merge base has rules.py in another directory" in summary


def test_a_new_module_leaves_the_baseline_usable(repository):
    repository.change("A:0-30@1", "A:0-30@1 ")
    (repository.root / "more").mkdir()
    (repository.root / "more/extra.py").write_text("")
    commit(repository.root)
    code, _, summary = repository.check(PYTHONPATH="more:.:lib")
    assert code == 0 and "Baseline: the merge base" in summary


def test_the_baseline_has_its_version_of_a_submodule(repository, tmp_path):
    library = Repository(tmp_path / "library").root
    (library / "rules.py").write_text("RULES = 'A:0-30@1'\n")
    commit(library)
    (repository.root / "lib").rmdir()
    git(repository.root, "submodule", "add", str(library), "lib")
    commit(repository.root)
    git(repository.root, "checkout", "-qb", "change")
    repository.set_rules("A:0-30@1 B:30-90@2")
    commit(repository.root / "lib")
    commit(repository.root)
    code, said, _ = repository.check()
    assert code == 1 and "New failure: exception: B" in said and "baseline has too" in said


@pytest.mark.parametrize("why", ["does not have this project", "cannot be compared", "not build"])
def test_without_a_usable_baseline_it_hunts_alone(tmp_path, why):
    repository = Repository(tmp_path / "repository")
    if "project" in why:
        commit(repository.root)
    repository.add_project()
    script = repository.root / "sim/pull-request.sh"
    script.write_text(script.read_text().replace("{ true; }", "{ [ ! -e broken ]; }"))
    broken = repository.root / ("sim/broken" if "build" in why else "sim/random.py")
    if "project" not in why:
        broken.write_text("raise ImportError")
        commit(repository.root)
        broken.unlink()
    git(repository.root, "checkout", "-qb", "change")
    for rules, expected in [("", 0), ("A:0-50@1", 1)][: count(1 + ("project" in why), 2)]:
        repository.set_rules(rules)
        commit(repository.root)
        code, _, summary = repository.check()
        assert code == expected and "Baseline: none" in summary and why in summary


def test_a_shallow_clone_gets_the_remedy(repository, tmp_path):
    repository.change("", " ")
    source = repository.root.as_uri()
    git(tmp_path, "clone", "--depth=1", "--no-single-branch", "-b", "change", source, "clone")
    repository.root = tmp_path / "clone"
    code, said, _ = repository.check("origin/main")
    assert code == 2 and "git fetch --unshallow" in said
    git(repository.root, "fetch", "--unshallow")
    assert repository.check("origin/main")[0] == 0


def test_a_stale_test_fails_the_job_after_the_hunt(repository):
    repository.change("", " ")
    (repository.root / "sim/scenarios").mkdir()
    test = {"version": 3, "protocol": "lottery", "steps": [{"drop": "Gone r0->r1"}]}
    test |= {"finding": {"violates": "exception"}, "flexible": True, "expect": "pass"}
    (repository.root / "sim/scenarios/gone.json").write_text(json.dumps(test))
    code, _, summary = repository.check()
    assert code == 4 and "outdated" in summary and "Hunt: no new failure" in summary


def test_a_doubt_fails_the_job_unless_it_is_allowed(repository):
    repository.change("A:0-100@1x2", "A:0-40@1x1")
    code, _, summary = repository.check()
    assert code == 4 and "FAILED, because it cannot tell" in summary
    code, said, summary = repository.check(GITHUB_ACTIONS="true", STAMPEDE_CANNOT_TELL="0")
    assert code == 0 and "Hunt: cannot tell" in summary and "::warning" in said


def test_a_doubt_fails_the_job_if_no_run_gets_past_a_failure(repository):
    repository.change("A:0-100@1x2 B:0-100@2", "A:0-40@1x1 B:0-100@2")
    code, said, summary = repository.check(STAMPEDE_CANNOT_TELL="0")
    assert code == 4 and "Cannot tell" in said and "too little was checked" in summary


@pytest.mark.parametrize("language", count(["python"], ["python", "go", "binary"]))
def test_a_new_project_passes_its_own_job(tmp_path, language):
    repository = Repository(tmp_path)
    assert stampede("new", "sim", f"--language={language}", cwd=tmp_path)[0] == 0
    commit(tmp_path)
    runs = "5" if language == "binary" else "1"
    code, _, summary = repository.check(STAMPEDE_RUNS=runs, HOME=os.environ["HOME"])
    assert code == 0 and "identical" in summary
