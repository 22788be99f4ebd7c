package userpolicy

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/workloads/inputs"
)

// scriptExtensions mark a first argument as a script. Other arguments may name files that the program is going to write.
var scriptExtensions = []string{".py", ".js", ".mjs", ".ts", ".sh", ".rb", ".pl", ".jl", ".R", ".lua", ".jar"}

// IsScript reports whether a name ends like that of a script.
func IsScript(name string) bool { return slices.Contains(scriptExtensions, filepath.Ext(name)) }

// Check returns an error if the program cannot be started, or if the script that it should interpret is missing.
func (p Program) Check() error {
	if err := checkStart(p[0]); err != nil {
		return fmt.Errorf("cannot run %s: %w", p[0], err)
	}
	i := 1 + slices.IndexFunc(p[1:], func(word string) bool { return !strings.HasPrefix(word, "-") })
	if i > 0 && IsScript(p[i]) && !strings.Contains(p[i], " ") {
		if _, err := os.Stat(p[i]); err != nil {
			return fmt.Errorf("cannot read %s: %w", p[i], errors.Unwrap(err))
		}
	}
	return nil
}

// Hash covers the files that the command names, so that the runs of an edited script are neither resumed nor merged.
func (p Program) Hash() (string, error) {
	h := sha256.New()
	for _, word := range p {
		info, err := os.Stat(word)
		if err != nil || !info.Mode().IsRegular() {
			continue
		}
		file, err := inputs.Open(word)
		if err != nil {
			return "", err
		}
		_, err = io.Copy(h, io.LimitReader(file, info.Size()))
		if err = errors.Join(err, file.Close()); err != nil {
			return "", err
		}
	}
	return fmt.Sprintf("%x", h.Sum(nil)), nil
}
