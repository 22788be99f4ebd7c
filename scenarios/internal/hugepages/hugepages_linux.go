package hugepages

import (
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"
)

var heapOnce, codeOnce sync.Once

// ForHeap asks for them for the next bytes by which the heap grows. It collects garbage, so call it while the heap is small.
func ForHeap(bytes int) {
	heapOnce.Do(func() {
		if !mayCommit(2 * bytes) {
			return
		}
		_ = unix.Madvise(untouched(bytes), unix.MADV_HUGEPAGE) // Without them, runs are only slower.
		runtime.GC()                                           // The runtime then reuses the addresses.
	})
}

// mayCommit reports whether the limits of the process and the host allow for more memory. Go's runtime would end the process if they did not.
func mayCommit(bytes int) bool {
	probe, err := unix.Mmap(-1, 0, bytes, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANONYMOUS)
	return err == nil && unix.Munmap(probe) == nil
}

// untouched allocates a block without clearing it. make would fill all of it with zeros if a part had been in use before.
func untouched(bytes int) []byte {
	var block strings.Builder
	block.Grow(bytes)
	block.WriteByte(0)
	return unsafe.Slice(unsafe.StringData(block.String()), bytes)
}

// ForCode asks for them for the program's code and constants. Other processes of the same program get them too.
func ForCode() {
	codeOnce.Do(func() {
		program, _ := os.Executable()             // Without them, runs are only slower.
		maps, _ := os.ReadFile("/proc/self/maps") // The same.
		for _, r := range readOnlyRanges(string(maps), program) {
			_, _, _ = unix.Syscall(unix.SYS_MADVISE, r.start, r.end-r.start, unix.MADV_COLLAPSE) // The same.
		}
	})
}

type addresses struct{ start, end uintptr }

// readOnlyRanges returns where a file is mapped without permission to write. proc_pid_maps(5) describes maps.
func readOnlyRanges(maps, file string) (all []addresses) {
	for line := range strings.Lines(maps) {
		var r addresses
		var permissions string
		_, err := fmt.Sscanf(line, "%x-%x %s", &r.start, &r.end, &permissions)
		if err == nil && file != "" && strings.HasPrefix(permissions, "r-") && strings.HasSuffix(line, " "+file+"\n") {
			all = append(all, r)
		}
	}
	return all
}
