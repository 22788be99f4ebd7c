package batch

import (
	"runtime"

	"golang.org/x/sys/unix"
)

// workerHeapBytes is about the heap that runs of small clusters reach between two collections.
const workerHeapBytes = 256 << 20

// preferHugePages asks for transparent huge pages for the beginning of the heap. Many distributions grant them only on request, and Go
// does not ask. The block is never touched and is freed at once; the runtime then reuses its addresses.
func preferHugePages() {
	_ = unix.Madvise(make([]byte, workerHeapBytes), unix.MADV_HUGEPAGE) // Without them, runs are only slower.
	runtime.GC()
}
