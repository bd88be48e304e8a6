"""The Go package keeps real clocks, chance and files from a node, and compares exact values."""

import platform
import re
import shlex
import subprocess

import pytest

from conftest import ROOT, hunt

# The first argument names what the nodes do.
NODE = """
package main

import (
	crypto "crypto/rand"
	"errors"
	"log"
	"math/rand"
	"net"
	"os"
	"os/exec"
	"time"

	"quirks/early"
	"stampede"
)

var (
	now, began, reader = time.Now, time.Now(), crypto.Reader
	drawnEarly         = rand.Int()
	drawNewer          = func() int { return 0 }
	quirk              = os.Args[1]
)

var changes = map[string]func(){
	"write":      func() { os.WriteFile("kept/file", nil, 0o600) },
	"create":     func() { os.CreateTemp("kept", "") },
	"remove":     func() { os.Remove("kept/file") },
	"remove-all": func() { os.RemoveAll("kept") },
	"rename":     func() { os.Rename("kept/file", "kept/other") },
	"truncate":   func() { os.Truncate("kept/file", 1) },
	"folder":     func() { os.MkdirAll("kept/a/b", 0o700) },
	"link":       func() { os.Link("kept/file", "kept/other") },
	"symlink":    func() { os.Symlink("file", "kept/other") },
	"mode":       func() { os.Chmod("kept/file", 0) },
	"owner":      func() { os.Chown("kept/file", os.Getuid(), -1) },
	"times":      func() { os.Chtimes("kept/file", began, began) },
}

type node struct {
	env     *stampede.Env
	started time.Time
	set     map[int32]bool
}

type vote struct{ candidate int }

func (n *node) OnStart(env *stampede.Env) {
	n.env, n.started = env, env.Now()
	env.SetTimer("tick", 10*time.Millisecond)
	env.Disk.Get("set", &n.set)
	if quirk == "lower-case" {
		env.Execute(3, vote{env.ID})
	} else if quirk == "nil-and-empty" {
		env.Execute(3, [][]vote{nil, {}}[env.ID%2])
	} else {
		env.Execute(3, vote{7})
	}
}

func (n *node) OnTimer(stampede.Timer) {
	defer func() { _ = recover() }()
	switch quirk {
	case "draws":
		bytes := make([]byte, 22)
		crypto.Read(bytes[:11])
		reader.Read(bytes[11:])
		n.env.Assert(now().Equal(n.env.Now()), "time.Now is the clock of the node")
		n.env.Assert(time.Since(early.Start) > time.Since(began), "an earlier start is longer ago")
		n.env.Disk.Put("clocks", []any{time.Now(), time.Since(began), time.Since(early.Start)})
		n.env.Disk.Put("chance", []any{rand.Int(), drawnEarly, drawNewer(), bytes})
	case "sleeps":
		time.Sleep(time.Microsecond) // sleeps
	case "after-func":
		time.AfterFunc(time.Hour, func() {}) // after-func
	case "ticker":
		time.NewTicker(time.Hour).Stop() // ticker
	case "reads":
		_, missing := os.ReadFile("missing")
		text, _ := os.ReadFile("kept/file")
		n.env.Assert(os.IsNotExist(missing) && string(text) == "old", "files can be read")
	case "changes":
		changes[os.Args[2]]()
	case "listens":
		net.Listen("tcp", "127.0.0.1:0") // listens
	case "starts":
		exec.Command("true").Run() // starts
	case "knob":
		n.env.IsOn("undeclared") // knob
	}
}

func (n *node) OnMessage(stampede.Message) {}

func (n *node) OnRequest(request stampede.Request) {
	if n.env.ID != 0 {
		n.env.ReplyError(request, stampede.TemporarilyUnavailable)
	} else if request.Type == "read" {
		n.env.Reply(request, n.set)
	} else {
		if n.set == nil {
			n.set = map[int32]bool{}
		}
		n.set[int32(request.Element)] = true
		n.env.Disk.Put("set", n.set)
		n.env.Disk.Sync()
		n.env.Reply(request, nil)
	}
}

func forwards(nodes []*node) error {
	if quirk == "whose-clock" {
		time.Now() // whose-clock
	} else if quirk == "logs" {
		log.Print("checking")
	}
	for _, n := range nodes {
		if n != nil && n.env.Now().Before(n.started) {
			return errors.New("a clock is behind its start")
		}
	}
	return nil
}

func main() {
	time.Sleep(time.Millisecond)
	if quirk == "housekeeping" {
		go func() {
			for {
				time.Sleep(time.Millisecond)
			}
		}()
	}
	stampede.Serve(stampede.Protocol[*node]{
		New: func() *node { return &node{} }, Name: "quirks", Timers: []string{"tick"},
		Workload: stampede.Set, Checks: []stampede.Check{stampede.SameCommands},
		Invariants: []stampede.Invariant[*node]{{Name: "forwards", Check: forwards}},
		Faults:     &stampede.Faults{Crashes: 0}, Progress: stampede.WholeNetwork,
	})
}
"""
NEWER = """//go:build go1.22

package main

import "math/rand/v2"

func init() { drawNewer = func() int { return rand.IntN(1 << 40) } }
"""
# Go initializes it before the package stampede.
EARLY = 'package early\nimport "time"\nvar Start = time.Now()\n'
needs_jumps = pytest.mark.skipif(platform.machine() != "x86_64", reason="the guard is off")


@pytest.fixture(scope="module")
def hunt_quirk(tmp_path_factory):
    folder = tmp_path_factory.mktemp("quirks")
    # The module asks for the installed version, since that decides what rand.Seed does.
    version = re.search(r"go(1\.\d+)", subprocess.check_output(["go", "version"], text=True))[1]
    (folder / "go.mod").write_text(
        f'module quirks\ngo {version}\nrequire stampede v0.0.0\nreplace stampede => "{ROOT}/go"\n'
    )
    (folder / "node.go").write_text(NODE)
    (folder / "newer.go").write_text(NEWER)
    (folder / "early").mkdir()
    (folder / "early/early.go").write_text(EARLY)
    subprocess.run(["go", "build", "-o", "node", "."], cwd=folder, check=True)

    def hunt_quirk(quirk, *options, **where):
        node = f"{shlex.quote(str(folder / 'node'))} {quirk}"
        brief = ["--events", 200, "--replicas", 3, "--no-shrink"]
        return hunt(node, *brief, *options, runs=6, **where)

    return hunt_quirk


@needs_jumps
def test_clocks_and_chance_repeat_however_they_are_reached(hunt_quirk):
    code, said = hunt_quirk("draws", "--repeat-every", 1, "--coverage")
    assert code == 0 and "All repetitions gave the same result" in said, said
    assert "Not guarded" not in said, said


@pytest.mark.parametrize(
    ("quirk", "what"),
    [
        pytest.param("sleeps", "does not sleep", marks=needs_jumps),
        pytest.param("after-func", "starts no timer", marks=needs_jumps),
        pytest.param("ticker", "starts no timer", marks=needs_jumps),
        pytest.param("whose-clock", "each node has a clock of its own", marks=needs_jumps),
        pytest.param("listens", "does not use real sockets", marks=needs_jumps),
        pytest.param("starts", "does not start processes", marks=needs_jumps),
        ("knob", "declares no knob"),
    ],
)
def test_a_refusal_names_its_place_and_survives_a_recover(hunt_quirk, quirk, what):
    line = 1 + NODE[: NODE.index(f"// {quirk}")].count("\n")
    code, said = hunt_quirk(quirk)
    assert code == 1 and what in said and f"node.go:{line} in main." in said, said


@needs_jumps
def test_a_node_reads_a_folder_and_leaves_it_untouched(hunt_quirk, tmp_path):
    (tmp_path / "kept").mkdir()
    file = tmp_path / "kept/file"
    file.write_text("old")
    changed_at = file.stat().st_ctime_ns
    for change in re.findall(r'"([a-z-]+)": +func', NODE):
        code, said = hunt_quirk(f"changes {change}", cwd=tmp_path)
        assert code == 1 and "does not change real files" in said, (change, said)
    code, said = hunt_quirk("reads", cwd=tmp_path)
    assert code == 0, said
    assert list(file.parent.iterdir()) == [file] and file.stat().st_ctime_ns == changed_at


@pytest.mark.parametrize("quirk", ["none", "nil-and-empty", "logs", "housekeeping"])
def test_correct_nodes_pass(hunt_quirk, quirk):
    code, said = hunt_quirk(quirk)
    assert code == 0, said


def test_commands_that_differ_in_an_unexported_field_are_refused(hunt_quirk):
    code, said = hunt_quirk("lower-case")
    assert code == 1 and "differ in main.vote.candidate" in said, said
