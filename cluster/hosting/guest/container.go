//sim:allow environment a variable names the private folder of a built program

package guest

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/hosting/turns"
)

// folder is the private folder of a built program. It is read before the controller can change the environment.
var folder = os.Getenv(turns.FolderVariable)

// Root returns the folder that stands for the root of the container's file system.
func Root() string { return filepath.Join(folder, turns.RootFolder) }

// removeFolder is for a simulation that was killed. Otherwise the simulation removes the folder.
func removeFolder() {
	if strings.HasPrefix(filepath.Base(folder), turns.FolderPrefix) {
		// In a built program, only paths that begin with the folder lead to the host.
		_, _ = os.Chdir(folder+"/.."), os.RemoveAll(filepath.Base(folder)) // Nobody is left to be told of a failure.
	}
}
