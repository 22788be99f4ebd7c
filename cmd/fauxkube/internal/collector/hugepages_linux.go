package collector

import (
	"bytes"
	"math"
	"os"
	"runtime/debug"

	"golang.org/x/sys/unix"
)

// mostHugeBytes limits the part of the heap that gets huge pages. Each GiB costs the runtime about 1 MiB of bookkeeping.
const mostHugeBytes = 12 << 30

// preferHugePages asks for transparent huge pages for the heap. Many distributions grant them only on request, and Go does not ask.
// A request holds only for addresses that the runtime has mapped, so a large block is allocated, never touched, and freed at once.
// The heap then grows into its addresses.
func preferHugePages() {
	size := blockBytes()
	if size == 0 {
		return
	}
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	_ = unix.Madvise(make([]byte, size), unix.MADV_HUGEPAGE) // Without them, runs are only slower.
	debug.FreeOSMemory()
}

// blockBytes returns the size of the block, or 0 if it would be useless or could fail, which would end the program.
func blockBytes() int {
	mode, err := os.ReadFile("/sys/kernel/mm/transparent_hugepage/enabled")
	if err != nil || !bytes.Contains(mode, []byte("[madvise]")) {
		return 0
	}
	var system unix.Sysinfo_t
	if unix.Sysinfo(&system) != nil {
		return 0
	}
	size := int(min(uint64(system.Totalram)*uint64(system.Unit)/2, mostHugeBytes, math.MaxInt/8))
	// Where the block counts against a limit, it would take from what the program and its neighbours really need.
	strict, err := os.ReadFile("/proc/sys/vm/overcommit_memory")
	if err != nil || bytes.HasPrefix(strict, []byte("2")) || limited(unix.RLIMIT_AS) || limited(unix.RLIMIT_DATA) {
		return 0
	}
	return size
}

func limited(resource int) bool {
	var limit unix.Rlimit
	return unix.Getrlimit(resource, &limit) != nil || limit.Cur != unix.RLIM_INFINITY
}
