package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/cmd/internal/released"
)

func TestAnInternalPackageMayMove(t *testing.T) {
	const source = "type T struct{ A int }\n---\nvar V q.T"
	for _, c := range []struct {
		name, listedPath, today string
		holds                   bool
	}{
		{"moved", "internal/old", source, true},
		{"moved, and a field is lost", "internal/old", "type T struct{}\n---\nvar V q.T", false},
		{"not in the table", "internal/older", source, false},
		{"public before", "public/old", source, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			whole := moved
			t.Cleanup(func() { moved = whole })
			moved = map[string]string{"internal/old": "internal/q", "public/old": "internal/q"}

			folder := t.TempDir()
			listed := strings.Join(describe(t, source).Features, "\n")
			write(t, filepath.Join(folder, "1.txt"), strings.ReplaceAll(listed, "internal/q", c.listedPath))
			list, err := released.Read(folder)
			if err != nil {
				t.Fatal(err)
			}
			if err := list.Check(describe(t, c.today)); (err == nil) != c.holds {
				t.Errorf("got %v, want that the list holds: %v", err, c.holds)
			}
		})
	}
}
