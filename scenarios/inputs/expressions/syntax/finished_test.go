package syntax

import "testing"

func TestConditionsThatNeedSucceededPodsAreLeftOut(t *testing.T) {
	const (
		succeeded = `list("Pod").filter(p, p.status.phase == "Succeeded")`
		allDone   = `list("Pod").all(p, p.status.phase == "Succeeded")`
		running   = `list("Pod").exists(p, p.status.phase == "Running")`
	)
	for _, c := range []struct{ text, want string }{
		{`get("Pod", "default/a").status.phase == "Succeeded"`, ""},
		{`list("Pod").exists(p, has(p.spec.nodeName) && p.status.phase == "Succeeded")`, ""},
		{succeeded + ".size() == 3", ""},
		{"2 <= size(" + succeeded + ")", ""},
		{succeeded + ".size() != 0 && " + running, "(" + running + ")"},
		{`size(list("Pod")) == 3 && ` + allDone, "(" + allDone + ")"},
	} {
		if got := Parse(c.text).WithoutSucceededPods(); got != c.want {
			t.Errorf("%s: got %s, want %s", c.text, got, c.want)
		}
	}
	for _, text := range []string{
		allDone,
		succeeded + ".size() == 0",
		succeeded + ".size() < 3",
		`list("Pod").all(p, p.status.phase == "Running" || p.status.phase == "Succeeded") && size(list("Pod")) > 0`,
		`get("Workflow", "default/a").status.phase == "Succeeded"`,
	} {
		if got := Parse(text).WithoutSucceededPods(); got != text {
			t.Errorf("%s became %s", text, got)
		}
	}
}
