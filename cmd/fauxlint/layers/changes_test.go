package layers

import "testing"

func TestTheFoldersThatCheckAChangeHaveAnOrder(t *testing.T) {
	for _, c := range []struct {
		from, to string
		allowed  bool
	}{
		{"scenarios/manifests/change", "scenarios/manifests/gitops", true},
		{"scenarios/drill/project", "scenarios/drill", true},
		{"scenarios", "scenarios/manifests/change", true},
		{"scenarios/manifests", "scenarios/manifests/change/diff", false},
		{"scenarios/manifests/change", "scenarios/manifests/lint", false},
		{"scenarios/drill", "scenarios/drill/project", false},
	} {
		if why := verdict(c.from, c.to, false); (why == "") != c.allowed {
			t.Errorf("%s imports %s: %q", c.from, c.to, why)
		}
	}
}

func TestPackageChangeHasNoRegularExpressions(t *testing.T) {
	if outsideVerdict("scenarios/manifests/change", "regexp", false) == "" || outsideVerdict("scenarios/manifests", "regexp", false) != "" {
		t.Error("want regexp to be refused only in scenarios/manifests/change")
	}
}
