package strict

import (
	_ "embed"
	"path/filepath"
)

// MeterLanguage is the version of Go whose compiler and runtime were compared with the edits of this file, in its release go1.27.5. For a
// new version, look at the layout of runtime.g, the loop over the blocks in genssa, the ways into the allocator, and the runtime's caches.
const MeterLanguage = "go1.27"

var (
	//go:embed additions/meter/compiler.go.txt
	compilerMeter string
	//go:embed additions/meter/runtime.go.txt
	runtimeMeter string
	//go:embed additions/meter/maps.go.txt
	mapsMeter string
	//go:embed additions/meter/syscall.go.txt
	syscallMeter string
)

const generatorFile = "cmd/compile/internal/ssagen/ssa.go"

var compilerEdits = []edit{
	after(generatorFile, "genssa", "s.bstart[b.ID] = s.pp.Next", "meter := beginMeter(&s, e, b)"),
	after(generatorFile, "genssa", "Arch.SSAGenBlock(&s, b, next)", "endMeter(&s, meter)"),
	// All allocations pass mallocgc, which counts them.
	first(generatorFile, "(s *state) specializedMallocSym", "return nil"),
}

const (
	settle        = "FauxkubeSettle()"
	settleOutside = "runtime." + settle
	uncounted     = "if meterSkips(typ) { defer MeterUncounted(true, MeterUncounted(false, [3]uint64{})) }"
	mapsFile      = "internal/runtime/maps/runtime.go"
)

// importsRuntime adds that import to a file of a package.
func importsRuntime(file, name string) edit {
	return edit{file: file, old: "\npackage " + name + "\n", new: "\npackage " + name + "; import \"runtime\"\n", count: 1}
}

// meterEdits follow programEdits.
var meterEdits = []edit{
	// Each goroutine has its own counts.
	{"runtime/runtime2.go", "", "\tsched     gobuf", "\tmeter FauxkubeMeter; sched gobuf", 1},
	before("runtime/fauxkube_program.go", "FauxkubeProgram", "doInit(firstmoduledata.inittasks)", "meterBegin()"),
	after(procFile, "newproc1", "newg.startpc = fn.fn", "newg.meter = FauxkubeMeter{on: meterIsFor(fn.fn)}"),
	first(procFile, "gdestroy", "meterRetire(gp)"),
	first("runtime/malloc.go", "mallocgc", "meterAllocation(size)"),

	// The counts depend neither on the garbage collector, nor on chance, addresses or the host's paths.
	first("runtime/mgc.go", "clearpools", "if strict.on { return }"),
	first("runtime/mheap.go", "internal_weak_runtime_registerWeakPointer", "meterKept = append(meterKept, p)"),
	{"runtime/iface.go", "", "if cheaprand()&", "if 0&", 4},
	// The work of printing an address depends on its digits. Package fmt prints a number that repeats.
	importsRuntime("fmt/print.go", "fmt"),
	{"fmt/print.go", "(p *pp) fmtPointer", "uintptr(value.UnsafePointer())", "runtime.FauxkubeIdentity(value.UnsafePointer())", 1},
	// Stack traces have real addresses. A fixed start of the heap keeps their length the same.
	{"runtime/malloc.go", "", "randomizeHeapBase = ", "randomizeHeapBase = false && ", 1},
	first(mapsFile, "runtime_mapaccess2", uncounted),
	first(mapsFile, "runtime_mapassign", uncounted),
	first("internal/runtime/maps/map.go", "(m *Map) Delete", uncounted),
	{"syscall/fauxkube_program.go", "fauxkubeReplace", "own.Handle(c)", "fauxkubeUnmetered(own.Handle, c)", 1},
	importsRuntime("syscall/syscall.go", "syscall"),
	before("syscall/syscall.go", "BytePtrFromString", "if FauxkubePath != nil", "defer runtime.FauxkubeResume(runtime.FauxkubeSuspend())"),

	// A goroutine pays before it waits, and before others can see its work.
	first("sync/fauxkube_program.go", "fauxkubeDelay", settleOutside),
	importsRuntime("sync/mutex.go", "sync"),
	first("sync/mutex.go", "(m *Mutex) Unlock", settleOutside),
	importsRuntime("sync/rwmutex.go", "sync"),
	first("sync/rwmutex.go", "(rw *RWMutex) Unlock", settleOutside),
	first("sync/rwmutex.go", "(rw *RWMutex) RUnlock", settleOutside),
	importsRuntime("sync/waitgroup.go", "sync"),
	first("sync/waitgroup.go", "(wg *WaitGroup) Add", settleOutside),
	first("sync/waitgroup.go", "(wg *WaitGroup) Wait", settleOutside),
	importsRuntime("sync/cond.go", "sync"),
	first("sync/cond.go", "(c *Cond) Signal", settleOutside),
	first("sync/cond.go", "(c *Cond) Broadcast", settleOutside),
	first("runtime/fauxkube_program.go", "fauxkubeDelay", settle),
	first("runtime/chan.go", "selectnbsend", settle),
	first("runtime/chan.go", "selectnbrecv", settle),
	first("runtime/chan.go", "closechan", settle),
	first(procFile, "newproc", settle),
	first(procFile, "Gosched", settle),
	first(procFile, "goexit1", settle),
	before("runtime/time.go", "time_runtimeNow", "callInBubble(FauxkubeClock)", settle),
	first("runtime/time.go", "time_runtimeNano", settle),
	first("runtime/time.go", "timeSleep", settle),
	importsRuntime("internal/poll/fd_mutex.go", "poll"),
	first("internal/poll/fd_mutex.go", "(fd *FD) readLock", settleOutside),
	first("internal/poll/fd_mutex.go", "(fd *FD) writeLock", settleOutside),
	first("internal/poll/fd_mutex.go", "(fd *FD) incref", settleOutside),
	importsRuntime("net/http/roundtrip.go", "http"),
	before("net/http/roundtrip.go", "(t *Transport) RoundTrip", "if FauxkubeRoute != nil", settleOutside),
	before("runtime/runtime.go", "syscall_Exit", "callInBubble(FauxkubeExit)", settle),
	after("runtime/fauxkube_program.go", "FauxkubeProgram", "fn()", settle),
}

// AddMeter changes the result of ProgramFiles, so that the program counts its work and pays for it. It needs the compiler of CompilerFiles.
func AddMeter(goroot string, files map[string]string) error {
	files["runtime/fauxkube_meter.go"] = runtimeMeter
	files["internal/runtime/maps/fauxkube_meter.go"] = mapsMeter
	files["syscall/fauxkube_meter.go"] = syscallMeter
	return applyAll(filepath.Join(goroot, "src"), files, meterEdits)
}

// CompilerFiles returns the changed and added files of a compiler that counts instructions, by their names below GOROOT/src.
func CompilerFiles(goroot string) (map[string]string, error) {
	files := map[string]string{"cmd/compile/internal/ssagen/fauxkube_meter.go": compilerMeter}
	return files, applyAll(filepath.Join(goroot, "src"), files, compilerEdits)
}
