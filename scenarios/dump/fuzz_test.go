package dump_test

import (
	"errors"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

func FuzzRead(f *testing.F) {
	for _, text := range []string{listJSON, listYAML(nodeYAML + podYAML), nodeList + "\n" + logs, "[" + podList + "]"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if _, err := readText(text); err != nil && !errors.As(err, new(*format.Error)) && !errors.As(err, new(*dump.ScenarioError)) {
			t.Errorf("an error without a place: %v", err)
		}
	})
}
