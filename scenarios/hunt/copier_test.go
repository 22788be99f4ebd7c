package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/foreign"
)

// copiers end the names of the copier's images. The comment of its package explains them.
const copiers = `correct two-steps trusts-cache edges purges counts polls heartbeat replaces tidies
	resets locks periodic invalid moody cleans shrugs upserts`

// errCopier says why the copier has no program.
var errCopier = fmt.Errorf("built programs need Linux: %w", errors.ErrUnsupported)

// TestMain registers the copier before all tests, because that changes the commands that reports print.
func TestMain(m *testing.M) {
	folder, err := os.MkdirTemp("", "copier")
	if err != nil {
		panic(err)
	}
	if runtime.GOOS == "linux" {
		r := foreign.BuildRequest{Folder: "../../cluster/foreign/testdata/operators", Package: "./copier"}
		r.Output = filepath.Join(folder, "copier")
		errCopier = foreign.Build(context.Background(), r)
		for _, name := range strings.Fields(copiers) {
			errCopier = cmp.Or(errCopier, foreign.RegisterProgram("copier/"+name, r.Output))
		}
	}
	m.Run()
	if err := os.RemoveAll(folder); err != nil {
		panic(err)
	}
}

// copyingText returns the scenario copying.
func copyingText(t *testing.T, mistake string) string {
	t.Helper()
	if errors.Is(errCopier, errors.ErrUnsupported) {
		t.Skip(errCopier)
	} else if errCopier != nil {
		t.Fatal(errCopier)
	}
	return fmt.Sprintf(copying, mistake)
}
