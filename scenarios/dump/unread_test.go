package dump_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/dump"
)

func TestARefusedFolderNamesItsFiles(t *testing.T) {
	for _, name := range []string{"cluster-info.txt", "cluster.json.gz", "dump", "dump.log", ".nodes.yaml"} {
		folder := t.TempDir()
		node := []byte("{apiVersion: v1, kind: Node, metadata: {name: a}}")
		if err := os.WriteFile(filepath.Join(folder, name), node, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := dump.Read(nil, folder); !strings.Contains(fmt.Sprint(err), "skipped: "+name) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
