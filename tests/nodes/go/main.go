// The nodes of own.py, whole_run.py and workloads.py in Go. The arguments are those of the script,
// after its name. streams.go has no script.
package main

import (
	"os"

	"stampede"
)

var quirk = os.Args[len(os.Args)-1]

var oneServer = &stampede.Faults{Crashes: 0}

// quiet ignores what a node does not handle.
type quiet struct{}

func (quiet) OnMessage(stampede.Message) {}
func (quiet) OnTimer(stampede.Timer)     {}
func (quiet) OnRequest(stampede.Request) {}

func main() {
	map[string]func(){"own": serveBank, "whole_run": serveWholeRun, "workloads": serveWorkload, "streams": serveStreams}[os.Args[1]]()
}
