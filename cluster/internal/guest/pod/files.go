//sim:allow environment the variables are the container's

package pod

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/internal/guest"
	"github.com/fauxkube/fauxkube/cluster/internal/turns"
)

// useFiles makes absolute paths the container's.
func useFiles(h *Hooks, _ *guest.Bubble, _ *turns.Start) error {
	root := guest.Root()
	h.Path = func(name string) string {
		for _, host := range []string{filepath.Dir(root), "/proc/", "/dev/"} {
			if !strings.HasPrefix(name, "/") || strings.HasPrefix(name, host) {
				return name
			}
		}
		return root + name
	}
	return os.Unsetenv("KUBECONFIG")
}
