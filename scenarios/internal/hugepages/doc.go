// Package hugepages asks Linux for transparent huge pages. Many distributions grant them only on request, and Go does not ask. They change only
// host time and memory, never a run. Each function works once in a process, and does nothing if the system refuses.
package hugepages
