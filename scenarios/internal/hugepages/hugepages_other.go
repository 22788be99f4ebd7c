//go:build !linux

package hugepages

// ForHeap asks for them for the next bytes by which the heap grows.
func ForHeap(int) {}

// ForCode asks for them for the program's code and constants.
func ForCode() {}
