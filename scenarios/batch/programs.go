package batch

import (
	"crypto/sha256"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/foreign"
)

// Programs returns an input for each built program of the process. Journals and parts include them.
func Programs() (all []Input) {
	for _, image := range slices.Sorted(slices.Values(foreign.Images())) {
		all = append(all, Input{Name: "--program " + image, Hash: ProgramHash(foreign.ProgramFile(image))})
	}
	for _, c := range foreign.Components() {
		if path := foreign.RegisteredControlPlane().File(c); path != "" {
			all = append(all, Input{Name: "--control-plane " + string(c), Hash: ProgramHash(path)})
		}
	}
	return all
}

// ProgramHash returns the SHA-256 of a program, or "" for a file that cannot be read. No run can start it.
func ProgramHash(path string) string {
	file, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer func() { _ = file.Close() }() // It was only read.
	h := sha256.New()
	if _, err := io.Copy(h, file); err != nil {
		return ""
	}
	return fmt.Sprintf("%x", h.Sum(nil))
}
