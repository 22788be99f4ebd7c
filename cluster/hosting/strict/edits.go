package strict

// edit replaces a text in a file of the standard library. No edit adds a line, so stack traces keep their line numbers.
type edit struct {
	// file is relative to GOROOT/src. If function is not empty, only that function is searched.
	file, function string
	// old is replaced by new, and must occur count times.
	old, new string
	count    int
}

// opening is the end of a function's first line.
const opening = "{\n"

// first puts a statement at the beginning of a function.
func first(file, function, statement string) edit {
	return edit{file, function, opening, "{ " + statement + "\n", 1}
}

// before and after put a statement next to another one.
func before(file, function, other, statement string) edit {
	return edit{file, function, other, statement + "; " + other, 1}
}

func after(file, function, other, statement string) edit {
	return edit{file, function, other, other + "; " + statement, 1}
}

func hashes(file string, count int) edit {
	return edit{"internal/runtime/maps/" + file, "", "typ.Hasher(", "strictHash(typ, ", count}
}

// inlineHashes is for files that call the hash function of a key's size, and not that of its type.
func inlineHashes(file string, count int) edit {
	const usual = "if memHashAESImplemented && UseAeshash {"
	const own = "if strictHashes(typ) { k := key; hash = strictHash(typ, abi.NoEscape(unsafe.Pointer(&k)), m.seed) } else "
	return edit{file: "internal/runtime/maps/" + file, old: usual, new: own + usual, count: count}
}

func randomSource(file, function string) edit {
	return edit{file, "", "runtime_rand runtime.rand\n", "runtime_rand runtime." + function + "\n", 1}
}

const (
	procFile = "runtime/proc.go"
	algFile  = "runtime/alg.go"
	randFile = "runtime/rand.go"
)

// edits are the same for all supported versions of Go. versions.go has the others.
var edits = []edit{
	after(procFile, "schedinit", "goenvs()", "strictInit()"),

	// Goroutines take turns.
	before("runtime/synctest.go", "synctestRun", "gp.bubble = bubble", "strictEnter(gp, bubble)"),
	first(procFile, "runqput", "if strict.on && strictHoldBack(gp) { return }"),
	{procFile, "park_m", "\n\tif bubble != nil {\n\t\tbubble.decActive()", "\n\tif bubble != nil { strictParked(gp)\n\t\tbubble.decActive()", 1},
	first(procFile, "goexit0", "strictPass(gp)"),
	after(procFile, "goschedImpl", "dropg()", "if !preempted && strictYield(gp) { schedule() }"),
	before("runtime/coro.go", "coroswitch_m", "setGNoWB(&mp.curg, gnext)", "if bubble != nil { strictSwitch(gnext) }"),
	first("runtime/debug.go", "GOMAXPROCS", "if strict.on { n = 0 }"),
	first("runtime/debug.go", "SetDefaultGOMAXPROCS", "if strict.on { return }"),
	first("runtime/sema.go", "internal_sync_nanotime", "if strict.on { return 1 }"), // A mutex changes its order after a wait of 1 ms on the host.

	// The runtime yields at moments that depend on the host, such as the end of a time slice in a large allocation. That ends no turn.
	{procFile, "goschedguarded_m", "goschedImpl(gp, false)", "goschedImpl(gp, strict.on)", 1},
	{"runtime/mgc.go", "GC", "Gosched()", "strictPause()", 2},
	{"runtime/sigqueue.go", "signalWaitUntilIdle", "Gosched()", "strictPause()", 2},

	// Selects, timers and random numbers.
	{"runtime/select.go", "selectgo", "cheaprandn(", "strictChoose(", 1},
	{"runtime/time.go", "", "t.rand = cheaprand()", "t.rand = strictTimerOrder()", 1},
	// A select would start its timers, which draws their order, by the addresses of their channels.
	{"runtime/select.go", "selectgo", "\tblockTimerChan(c)", "", 1},
	before("runtime/select.go", "selectgo", "nextp = &gp.waiting",
		"for _, i := range pollorder { if c := scases[i].c; c.timer != nil { blockTimerChan(c) } }"),
	before("runtime/select.go", "selectgo", "nextp = &gp.waiting", "if strict.on { strictOrderCases(scases, pollorder, lockorder) }"),
	randomSource("math/rand/rand.go", "strictRand"),
	randomSource("math/rand/v2/rand.go", "strictRand"),
	randomSource("os/tempfile.go", "strictHostRand"), // Other processes use the same folder.
	first(randFile, "legacy_fastrand", "if strict.on { return uint32(strictRand()) }"),
	first(randFile, "legacy_fastrandn", "if strict.on { return uint32(strictRand() >> 32 * uint64(n) >> 32) }"),
	first(randFile, "legacy_fastrand64", "if strict.on { return strictRand() }"),

	// Maps.
	first(randFile, "rand", "if strict.on { return strictInstant() }"),
	first(algFile, "typehash", "if strict.on && strictIsPointer(t) { return strictHashPointer(p, h) }"),
	{algFile, "typehash", "abi.TFlagRegularMemory != 0", "abi.TFlagRegularMemory != 0 && !(strict.on && t.Pointers())", 1},
	{"runtime/mheap.go", "freeSpecial", "case _KindSpecialBubble:", "case _KindSpecialBubble, strictKindIdentity:", 1},
	// DeepEqual would sort two pointers by their addresses before it hashes them, which decides the number that each of them gets.
	{"reflect/deepequal.go", "deepValueEqual", "if uintptr(addr1) > uintptr(addr2)", "if false", 1},
	hashes("map.go", 5),
	hashes("table.go", 4),
	hashes("table_debug.go", 1),
}
