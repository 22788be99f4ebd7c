package scenarios

import (
	"github.com/fauxkube/fauxkube/cluster/foreign"
	"github.com/fauxkube/fauxkube/scenarios/internal/hugepages"
)

// controllerHeapBytes is about the heap that a run with the definitions of a large operator reaches between two collections.
const controllerHeapBytes = 512 << 20

// prepareForControllers asks for huge pages in a program with real controllers. The simulation and a controller's process take turns
// thousands of times a second, and each turn displaces the other's entries from the processor's cache of addresses.
func prepareForControllers() {
	if len(foreign.Images()) > 0 {
		hugepages.ForHeap(controllerHeapBytes)
		hugepages.ForCode()
	}
}
