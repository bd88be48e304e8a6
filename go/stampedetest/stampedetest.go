// Package stampedetest makes hunts and scenarios tests of `go test`.
//
// Each function builds the main package in the test's folder, which calls stampede.Serve. The
// command stampede must be on the PATH, or be named by the variable STAMPEDE. Options are those of
// `stampede hunt`. `go test` does not cache the result of a package that calls one of them.
package stampedetest

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// Hunt fails the test if a hunt finds something, or if a check had nothing to look at. It returns
// what the hunt printed. The seed is 1 unless the options have one.
func Hunt(t testing.TB, runs int, options ...string) string {
	t.Helper()
	return stampede(t, 0, hunt(runs, options))
}

// Find is like Hunt, but fails the test unless the hunt finds a violation. Any violation will do, even
// a panic, unless the options have an [Expect].
func Find(t testing.TB, runs int, options ...string) string {
	t.Helper()
	var names, others []string
	expected := map[string]bool{}
	for _, option := range options {
		if name := strings.TrimPrefix(option, expect); name != option {
			names, expected[name] = append(names, name), true
		} else {
			others = append(others, option)
		}
	}
	output := stampede(t, 1, hunt(runs, others))
	if strings.Contains(output, "the defect does not count as found") {
		t.Fatalf("the finding does not need the planted defect:\n%s", output)
	}
	if len(names) == 0 {
		return output
	}
	found := violation.FindAllStringSubmatch(output, -1)
	if len(found) == 0 {
		t.Fatalf("the hunt names no violation; Expect needs its output as text:\n%s", output)
	}
	for _, line := range found {
		if !expected[line[1]] && !expected[strings.TrimPrefix(line[1], "assertion ")] {
			t.Fatalf("the hunt found %q, not %q:\n%s", line[1], names, output)
		}
	}
	return output
}

// Expect is an option of [Find]: the name of an invariant, or the claim of an assertion. Find then
// accepts no other violation. It may be given several times.
func Expect(violation string) string { return expect + violation }

const expect = "--expected-violation="

var violation = regexp.MustCompile(`(?m)^(?:\x1b\[[0-9;]*m)*VIOLATION(?: by \S+ it broke the rule that)? ([^\x1b\n]*)`)

// Run fails the test unless each scenario of these files or folders ends as it expects. Options of
// `stampede run`, such as "--search=near", may be among them. If there are warnings, it prints the results.
func Run(t testing.TB, scenarios ...string) string {
	t.Helper()
	output := stampede(t, 0, append([]string{"run"}, scenarios...))
	// t.Log would show them only with -v.
	if strings.Contains(output, "\n      warning: ") {
		fmt.Fprint(os.Stderr, output)
	}
	return output
}

func hunt(runs int, options []string) []string {
	arguments := append([]string{"hunt", "--runs", strconv.Itoa(runs)}, options...)
	for _, option := range options {
		if option == "--seed" || strings.HasPrefix(option, "--seed=") {
			return arguments
		}
	}
	return append(arguments, "--seed", "1")
}

// keepOutOfCache makes `go test` run this package's tests again next time. It would repeat an "ok"
// while the test binary and the files that it opened in its module stay the same. But the linker
// leaves the node out of that binary, and other processes read its sources, other modules, the
// scenarios and the command. Go caches no result without its log of opened files.
func keepOutOfCache(t testing.TB) {
	t.Helper()
	if log := flag.Lookup("test.testlogfile"); log != nil && log.Value.String() != "" {
		if err := os.Remove(log.Value.String()); err != nil && !errors.Is(err, os.ErrNotExist) {
			t.Fatalf("%v; use go test -count=1", err)
		}
	}
}

func stampede(t testing.TB, expected int, arguments []string) string {
	t.Helper()
	keepOutOfCache(t)
	node := filepath.Join(t.TempDir(), "node")
	if output, err := exec.Command("go", "build", "-o", node, ".").CombinedOutput(); err != nil {
		t.Fatalf("go build: %v\n%s", err, output)
	}
	program := os.Getenv("STAMPEDE")
	if program == "" {
		program = "stampede"
	}
	// The binary goes away with the test, and the printed commands are to work after it. So
	// the binary stands in for go, and ignores the arguments.
	command := exec.Command(program, append(arguments, "--node", `"${STAMPEDE_BUILT:-go}" run .`)...)
	command.Env = append(os.Environ(), "STAMPEDE_BUILT="+node)
	output, err := command.CombinedOutput()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatalf("%v; put stampede on the PATH, or name it in STAMPEDE", err)
	}
	if code := command.ProcessState.ExitCode(); code != expected {
		t.Fatalf("stampede %s exited with %d, not %d:\n%s", strings.Join(arguments, " "), code, expected, output)
	}
	return string(output)
}
