//go:build long

package cli

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var kubernetesPrograms = flag.String("programs", "", "the `FOLDER` of make kubernetes")

func TestDocumentedControlPlaneWorks(t *testing.T) {
	if *kubernetesPrograms == "" {
		t.Skip("make long-kubernetes runs this")
	}
	terminal := newTerminal(t, t.TempDir())
	if err := os.Symlink(*kubernetesPrograms, filepath.Join(terminal.folder, "bin")); err != nil {
		t.Fatal(err)
	}
	page := &sampledPage{path: controlPlaneGuide, text: string(read(t, filepath.Join(repository, controlPlaneGuide)))}
	for _, block := range blocks(page.text, "console") {
		for _, sample := range strings.Split("\n"+block, "\n$ ")[1:] {
			line, shown := command(sample)
			output, err := terminal.run(line)
			if err != nil {
				t.Errorf("`%s` ends with the error %v", line, err)
			}
			page.compare(t, line, shown, output)
		}
	}
	page.save(t)
}
