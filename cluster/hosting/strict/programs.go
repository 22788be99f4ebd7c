package strict

import (
	"embed"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// programAdditions declare the variables that programEdits use. A file a_b.go.txt belongs to package a/b.
//
//go:embed additions/programs/*.go.txt
var programAdditions embed.FS

const (
	delay       = "fauxkubeDelay()"
	signalFile  = "os/signal/signal_unix.go"
	syscallFile = "syscall/syscall_linux.go"
	ownCall     = "if trap < uintptr(len(FauxkubeCalls)) && FauxkubeCalls[trap].Handle != nil " +
		"{ return fauxkubeReplace(trap, a1, a2, a3, %s) }"
)

const pollFile = "internal/poll/fd_poll_runtime.go"

// programEdits are what a built program needs beside strict mode. They are the same for all supported versions of Go.
var programEdits = []edit{
	// The program's init functions and main run in the bubble.
	{procFile, "main", "doInit(m.inittasks)", "initStandardLibrary(m.inittasks)", 1},
	{procFile, "main", "fn := main_main ", "fn := FauxkubeMain ", 1},
	after("runtime/panic.go", "gorecover", "p.recovered = true",
		"if gp.bubble != nil && FauxkubeRecovered != nil { FauxkubeRecovered(p.arg) }"),

	// Finalizers would run outside of the bubble, and when the garbage collector chooses.
	first("runtime/mfinal.go", "SetFinalizer", "if getg().bubble != nil { return }"),
	first("runtime/mcleanup.go", "AddCleanup[T, S any]", "if getg().bubble != nil { return Cleanup{} }"),

	// The machine and the signals are the pod's.
	first("runtime/debug.go", "NumCPU", "if FauxkubeCPUs > 0 { return FauxkubeCPUs }"),
	first("os/sys.go", "Hostname", `if FauxkubeHostname != "" { return FauxkubeHostname, nil }`),
	first(signalFile, "enableSignal", "if simulated { setIgnored(sig, false); return }"),
	first(signalFile, "disableSignal", "if simulated { return }"),
	first(signalFile, "ignoreSignal", "if simulated { setIgnored(sig, true); return }"),
	first(signalFile, "signalIgnored", "if simulated { return ignored[sig] }"),
	{signalFile, "loop", "process(", "fromHost(", 1},
	first("runtime/signal_unix.go", "sighandler", "if sig == _SIGSYS && answerTrappedCall(info, ctxt) { return }"),

	// The process starts no other one, and tells the simulation before it ends.
	first("os/exec/exec.go", "(c *Cmd) Start", "if syscall.FauxkubeExec != nil { c.Err = syscall.FauxkubeExec(c.Path, c.Err) }"),
	first("syscall/exec_unix.go", "forkExec", "if FauxkubeExec != nil { return 0, FauxkubeExec(argv0, nil) }"),
	first("syscall/exec_unix.go", "Exec", "if FauxkubeExec != nil { return FauxkubeExec(argv0, nil) }"),
	first("runtime/runtime.go", "syscall_Exit", "callInBubble(FauxkubeExit)"),
	after("runtime/panic.go", "gopanic", "preprintpanics(&p)", "callInBubble(FauxkubePanic)"),

	// The guest recognises the tickers of work queues, and a fault can delay goroutines.
	first("time/tick.go", "NewTicker", "if FauxkubePeriod != nil { d = FauxkubePeriod(d) }"),
	first("sync/mutex.go", "(m *Mutex) Lock", delay),
	first("sync/rwmutex.go", "(rw *RWMutex) Lock", delay),
	first("sync/rwmutex.go", "(rw *RWMutex) RLock", delay),
	first("runtime/chan.go", "chansend1", delay),
	first("runtime/chan.go", "chanrecv1", delay),
	first("runtime/chan.go", "chanrecv2", delay),
	first("runtime/select.go", "selectgo", delay),

	// Time passes during a busy wait.
	first("runtime/time.go", "time_runtimeNow", "callInBubble(FauxkubeClock)"),

	// Files are the container's, and a wait for their changes does not stop the clock.
	first("syscall/syscall.go", "BytePtrFromString", "if FauxkubePath != nil { s = FauxkubePath(s) }"),
	{"os/tempfile.go", "", "runtime.strictHostRand", "runtime.strictRand", 1},
	first("os/file_posix.go", "(f *File) read", "if FauxkubeAwait != nil { FauxkubeAwait(f) }"),
	first(syscallFile, "Syscall", fmt.Sprintf(ownCall, "0, 0, 0")),
	first(syscallFile, "Syscall6", fmt.Sprintf(ownCall, "a4, a5, a6")),
	first(syscallFile, "RawSyscall6", fmt.Sprintf(ownCall, "a4, a5, a6")+"; trap &^= fauxkubeUnreplaced"),
	{"internal/syscall/unix/fcntl_unix.go", "Fcntl", ":= fcntl(", ":= syscall.FauxkubeFcntl(", 1},
	// The holder of a descriptor's lock may wait for the simulation.
	{"runtime/sema.go", "poll_runtime_Semacquire", "waitReasonSemacquire", "waitReasonSyncCondWait", 1},

	// The network is the simulated one.
	{"net/dial.go", "", "func (d *Dialer) DialContext(", "func (d *Dialer) fauxkubeDial(", 1},
	first("net/interface_linux.go", "interfaceTable", "if FauxkubeAddress != nil { return fauxkubeInterfaces(), nil }"),
	first("net/interface_linux.go", "interfaceAddrTable", "if FauxkubeAddress != nil { return fauxkubeAddresses(ifi), nil }"),
	first("crypto/tls/handshake_client.go", "(c *Conn) verifyServerCertificate",
		"if FauxkubeTrusts != nil && FauxkubeTrusts(certificates[0]) { return c.fauxkubeTrust(certificates[0]) }"),
	before("net/http/transport.go", "(t *Transport) getConn", "dialCtx, dialCancel :=",
		"if FauxkubeDialing != nil { ctx = FauxkubeDialing(ctx, req) }"),
	first("net/http/roundtrip.go", "(t *Transport) RoundTrip",
		"if FauxkubeRoute != nil { if other := FauxkubeRoute(t, req); other != nil { return other.RoundTrip(req) } }"),

	// A wait for a socket is a wait in the bubble.
	after(pollFile, "", "runtimeCtx uintptr", "own fauxkubePoller"),
	first(pollFile, "(pd *pollDesc) init", "if pd.fauxkubeInit(fd) { return nil }"),
	first(pollFile, "(pd *pollDesc) pollable", "if pd.own != nil { return true }"),
	first(pollFile, "(pd *pollDesc) evict", "if pd.own != nil { pd.own.Evict() }"),
	first(pollFile, "(pd *pollDesc) prepare", "if pd.own != nil { return pd.own.Check(fauxkubeDirection(mode)) }"),
	first(pollFile, "(pd *pollDesc) wait", "if pd.own != nil { return pd.own.Wait(fauxkubeDirection(mode)) }"),
	after(pollFile, "setDeadlineImpl", "defer fd.decref()", "if fd.pd.own != nil { fd.pd.fauxkubeSetDeadline(mode, t); return nil }"),
}

// ProgramFiles returns the changed and added files of the standard library for a built program, by their names below GOROOT/src.
func ProgramFiles(goroot, variable string) (map[string]string, error) {
	source := filepath.Join(goroot, "src")
	files, err := strictFiles(source, variable)
	if err != nil {
		return nil, err
	}
	err = fs.WalkDir(programAdditions, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		text, err := programAdditions.ReadFile(name)
		files[strings.ReplaceAll(strings.TrimSuffix(d.Name(), ".go.txt"), "_", "/")+"/fauxkube_program.go"] = string(text)
		return err
	})
	if err != nil {
		return nil, err
	}
	standard, err := standardPackages(source)
	files["runtime/fauxkube_program.go"] += fmt.Sprintf("\nvar standardPackages = %#v\n", standard)
	return files, err
}

// standardPackages lists the folders of the standard library. The name of a package does not say whether it is in there: a module's path
// needs no dot.
func standardPackages(source string) (all []string, err error) {
	err = fs.WalkDir(os.DirFS(source), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || !d.IsDir() || name == ".":
			return err
		case name == "cmd" || d.Name() == "testdata":
			return fs.SkipDir
		}
		all = append(all, name)
		return nil
	})
	return all, err
}
