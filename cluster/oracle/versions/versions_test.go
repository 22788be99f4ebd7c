package versions

import (
	"os"
	"testing"

	"golang.org/x/mod/modfile"
)

func TestGoInstallAcceptsTheModule(t *testing.T) {
	data, err := os.ReadFile("../../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	ours, err := modfile.Parse("go.mod", data, nil)
	if err != nil {
		t.Fatal(err)
	}
	if len(ours.Replace)+len(ours.Exclude) > 0 {
		t.Error("go install refuses a module whose go.mod has replace or exclude")
	}
}
