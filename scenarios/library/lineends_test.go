package library

import (
	"testing"
	"testing/fstest"
)

func TestSourcesAreTheSameWithCRLF(t *testing.T) {
	got, err := readText(fstest.MapFS{"a.yaml": {Data: []byte("a: 1\r\nb: 2\r\n")}}, "a.yaml")
	if err != nil || string(got) != "a: 1\nb: 2\n" {
		t.Errorf("read %q, %v", got, err)
	}
}
