package kubectl_test

import (
	"strings"
	"testing"

	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

func TestAPatchIsLimitedByTheSizeThatItExpandsTo(t *testing.T) {
	patch := "{a: &a " + strings.Repeat("x", 100_000) + ", b: [" + strings.Repeat("*a, ", 1000) + "]}"
	_, err := kubectl.Parse("patch configmap c -p '"+patch+"'", kubectl.Files{})
	if err == nil || !strings.Contains(err.Error(), "more than 32 MiB") {
		t.Errorf("the error is %v", err)
	}
}
