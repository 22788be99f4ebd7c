package layers

import "testing"

func TestPackageChangeHasNoRegularExpressions(t *testing.T) {
	if outsideVerdict("scenarios/manifests/change", "regexp", false) == "" || outsideVerdict("scenarios/manifests", "regexp", false) != "" {
		t.Error("want regexp to be refused only in scenarios/manifests/change")
	}
}
