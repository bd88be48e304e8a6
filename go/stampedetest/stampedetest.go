// Package stampedetest makes hunts and scenarios tests of `go test`.
//
// Each function builds the main package in the test's folder, which calls stampede.Serve. The
// command stampede must be on the PATH, or be named by the variable STAMPEDE. Options are those of
// `stampede hunt`.
package stampedetest

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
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

// Find is like Hunt, but fails the test unless the hunt finds a violation.
func Find(t testing.TB, runs int, options ...string) string {
	t.Helper()
	return stampede(t, 1, hunt(runs, options))
}

// Run fails the test unless each scenario of these files or folders ends as it expects.
func Run(t testing.TB, scenarios ...string) string {
	t.Helper()
	return stampede(t, 0, append([]string{"run"}, scenarios...))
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

func stampede(t testing.TB, expected int, arguments []string) string {
	t.Helper()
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
