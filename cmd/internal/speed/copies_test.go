package main

import (
	"os"
	"path/filepath"
	"testing"
)

func TestEachProgramIsMeasuredAsACopy(t *testing.T) {
	var originals []string
	for _, text := range []string{"program", "release"} {
		path := filepath.Join(t.TempDir(), "fauxkube")
		if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
		originals = append(originals, path)
	}
	got := ""
	err := withCopies(originals[0], originals[1], func(program, release string) error {
		for i, path := range []string{program, release} {
			data, err := os.ReadFile(path)
			if err != nil || path == originals[i] {
				t.Errorf("%s is no copy: %v", path, err)
			}
			got += string(data) + " "
		}
		return nil
	})
	if err != nil || got != "program release " {
		t.Errorf("measured %q, %v", got, err)
	}
}
