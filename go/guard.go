package stampede

// The clocks and random numbers of Go's library follow the simulation, however a node reaches them,
// and the library changes no real file for a node. It has no hook for most of this. So on linux/amd64
// the first instruction of such a function becomes a jump to one of this file.

import (
	crypto "crypto/rand"
	"encoding/binary"
	"fmt"
	"math/rand"
	"os"
	"reflect"
	"runtime"
	"strings"
	"syscall"
	"time"
	"unsafe"
)

var (
	simulated = map[string]any{
		"time.Now":                             simulatedNow,
		"time.Since":                           simulatedSince,
		"time.Until":                           simulatedUntil,
		"math/rand/v2.runtimeSource.Uint64":    simulatedBits,
		"math/rand/v2.(*runtimeSource).Uint64": simulatedBits,
		// For packages that have kept crypto.Reader before init has replaced it.
		"crypto/rand.(*reader).Read":          simulatedRead,
		"crypto/internal/rand.(*reader).Read": simulatedRead,
	}
	refused = map[string]any{
		"syscall.openat":               guardedOpen,
		"internal/syscall/unix.Openat": guardedOpen,
		// Not syscall.socket: package net probes the kernel with it, once for all runs.
		"net.socket":       refusedSocket,
		"syscall.connect":  refusedSocket,
		"syscall.Listen":   refusedSocket,
		"syscall.sendto":   refusedSocket,
		"syscall.forkExec": refusedProcess,
		"syscall.Exec":     refusedProcess,
		"time.Sleep":       refusedSleep,
		// All timers and tickers begin in one of these, in one version of Go or another.
		"time.startTimer": refusedWait,
		"time.newTimer":   refusedWait,
		"time.resetTimer": refusedWait,
		"time.modTimer":   refusedWait,
	}
	entries       map[uintptr]string     // of those functions
	realCode      = map[uintptr]uint64{} // what the jumps have replaced
	unguarded     string                 // for the hello
	hasBackground bool                   // goroutines that are older than all nodes
)

// Packages os and syscall change files through these, if they do not open them.
const changesFiles = "unlinkat Mkdirat Mknodat Renameat linkat symlinkat Truncate fchmodat fchmodat2 Fchownat utimensat"

// ourPrefix begins the names of this package's functions, under whichever path it was imported.
var ourPrefix = reflect.TypeOf(Env{}).PkgPath() + "."

// This runs before the variables of package main get their values.
func init() {
	if os.Getenv("STAMPEDE_NODE") == "" {
		return
	}
	// Without this setting, rand.Seed does nothing from Go 1.24 on.
	os.Setenv("GODEBUG", strings.TrimPrefix(os.Getenv("GODEBUG")+",randseednop=0", ","))
	rand.Seed(1)
	if rand.Int63() != rand.New(rand.NewSource(1)).Int63() {
		fmt.Fprintln(os.Stderr, "stampede: rand.Seed does nothing in", runtime.Version()+", so runs would not be reproducible")
		os.Exit(2)
	}
	rand.Seed(1)
	crypto.Reader = simulatedReader{}
	for _, name := range strings.Fields(changesFiles) {
		refused["syscall."+name] = refusedChange
		refused["internal/syscall/unix."+strings.ToUpper(name[:1])+name[1:]] = refusedChange
	}
	entries = findEntries()
	redirect(simulated)
	if !time.Now().Equal(timeOf(current.now)) {
		unguarded = "time.Now, time.Sleep, timers, math/rand/v2, files and sockets stay real: the guard needs linux/amd64, and a system that lets a program change its code"
	}
}

// enterSimulation comes later than init, because main may wait or write before it serves.
func enterSimulation() {
	hasBackground = runtime.NumGoroutine() > 1
	redirect(refused)
}

// leaveSimulation lets what follows Serve wait and write, as a profiler does when it stops.
func leaveSimulation() {
	for entry, code := range realCode {
		rewrite(entry, func(uint64) uint64 { return code })
	}
}

func simulatedNow() time.Time {
	if current.checking && !isLogging() {
		current.refuse("an invariant calls time.Now, but each node has a clock of its own",
			"Call Now of that node's Env.")
	}
	return timeOf(current.now)
}

// The clocks when this package was initialized. The simulated one is before the start of any node.
var realStart, simulatedStart = time.Now(), timeOf(current.now).Add(-time.Second)

// A package that is initialized before this one reads the real clock. Such a time has a monotonic
// reading, and the library's Since and Until would then not call Now.
func simulatedSince(then time.Time) time.Duration { return simulatedNow().Sub(simulatedTime(then)) }
func simulatedUntil(then time.Time) time.Duration { return simulatedTime(then).Sub(simulatedNow()) }

func simulatedTime(then time.Time) time.Time {
	if then == then.Round(0) { // it has no monotonic reading
		return then
	}
	return simulatedStart.Add(then.Sub(realStart).Round(time.Second))
}

func simulatedBits() uint64 { return current.Uint64() }

type simulatedReader struct{}

func (simulatedReader) Read(buffer []byte) (int, error) { return simulatedRead(nil, buffer) }

func simulatedRead(_ unsafe.Pointer, buffer []byte) (int, error) {
	var word [8]byte
	for at := 0; at < len(buffer); at += len(word) {
		binary.LittleEndian.PutUint64(word[:], current.Uint64())
		copy(buffer[at:], word[:])
	}
	return len(buffer), nil
}

// Up to Go 1.20, the goroutine that collects a CPU profile sleeps between its reads.
func refusedSleep(duration time.Duration) {
	frames, _ := callers()
	for _, frame := range frames {
		if frame.Function == "runtime/pprof.profileWriter" {
			span := syscall.NsecToTimeval(int64(duration))
			syscall.Select(0, nil, nil, nil, &span)
			return
		}
	}
	refusedWait()
}

func refusedWait() {
	refuseOrStop("a node does not sleep, and starts no timer of package time", "Call Env.SetTimer.")
}

func refusedChange()  { refuseOrStop("a node does not change real files", "Use Env.Disk.") }
func refusedSocket()  { refuseOrStop("a node does not use real sockets", "Call Env.Send.") }
func refusedProcess() { refuseOrStop("a node does not start processes", "Its steps must repeat.") }

func guardedOpen(folder int, path string, flags int, mode uint32) (int, error) {
	const writes = syscall.O_WRONLY | syscall.O_RDWR | syscall.O_CREAT | syscall.O_TRUNC
	if flags&writes != 0 && path != os.DevNull && path != "/dev/stdout" && path != "/dev/stderr" {
		refusedChange()
	}
	name, err := syscall.BytePtrFromString(path)
	if err != nil {
		return -1, err
	}
	descriptor, _, errno := syscall.Syscall6(syscall.SYS_OPENAT,
		uintptr(folder), uintptr(unsafe.Pointer(name)), uintptr(flags), uintptr(mode), 0, 0)
	if errno != 0 {
		return -1, errno
	}
	return int(descriptor), nil
}

func refuseOrStop(what, advice string) {
	if _, inStep := callers(); !inStep && hasBackground {
		select {} // a library's housekeeping is no part of a run
	}
	current.refuse(what, advice)
}

// isLogging says whether the time is wanted for a line of package log, or outside of the step.
func isLogging() bool {
	frames, inStep := callers()
	for _, frame := range frames {
		if strings.HasPrefix(frame.Function, "log.") || strings.HasPrefix(frame.Function, "log/slog.") {
			return true
		}
	}
	return !inStep
}

// findEntries walks the program's table of functions. It lacks those that nothing calls.
func findEntries() map[uintptr]string {
	const alignment = 32
	found := map[uintptr]string{}
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" {
		return found
	}
	pc := reflect.ValueOf(timeOf).Pointer()
	for runtime.FuncForPC(pc-4096) != nil {
		pc -= 4096
	}
	for runtime.FuncForPC(pc-alignment) != nil {
		pc -= alignment
	}
	for function := runtime.FuncForPC(pc); function != nil; function = runtime.FuncForPC(pc) {
		if function.Entry() == pc && (simulated[function.Name()] != nil || refused[function.Name()] != nil) {
			found[pc] = function.Name()
		}
		pc += alignment
	}
	return found
}

func redirect(replacements map[string]any) {
	const jump, size = 0xE9, 5
	for entry, name := range entries {
		if replacements[name] == nil {
			continue
		}
		target := reflect.ValueOf(replacements[name]).Pointer()
		rewrite(entry, func(code uint64) uint64 {
			realCode[entry] = code
			return code>>(8*size)<<(8*size) | uint64(uint32(target-entry-size))<<8 | jump
		})
	}
}

// rewrite changes the first bytes of a function, unless the system forbids writing to code.
func rewrite(entry uintptr, change func(code uint64) uint64) {
	const runnable = syscall.PROT_READ | syscall.PROT_EXEC
	begin := entry &^ uintptr(os.Getpagesize()-1)
	page := unsafe.Slice(*(**byte)(unsafe.Pointer(&begin)), os.Getpagesize())
	if syscall.Mprotect(page, runnable|syscall.PROT_WRITE) != nil {
		return
	}
	code := page[entry-begin:]
	// One store, in case another thread is calling the function.
	binary.LittleEndian.PutUint64(code, change(binary.LittleEndian.Uint64(code)))
	_ = syscall.Mprotect(page, runnable)
}
