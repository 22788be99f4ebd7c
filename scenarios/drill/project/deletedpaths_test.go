package project

import (
	"os"
	"testing"
)

func TestAChangeMayDeleteTheFolderOfASource(t *testing.T) {
	inCheckout(t, fileHead+"targets:\n- {name: a, files: app, sources: {shop: tests}}\n")
	old, err := Read(FileName, NewBoundary())
	if err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll("tests"); err != nil {
		t.Fatal(err)
	}
	present, err := ReadChanged(FileName, NewBoundary())
	if err != nil {
		t.Fatal(err)
	}
	if err := present.CheckAbsent(old); err != nil {
		t.Errorf("the old version has the folder, but: %v", err)
	}
	if present.CheckAbsent(nil) == nil {
		t.Error("a folder that no version has is accepted")
	}
}
