package kubectl

import (
	"strings"
	"testing"
)

func TestScanFindsVerbsAndArguments(t *testing.T) {
	for line, want := range map[string]string{
		"drain node-0 --force":                                  "drain: node-0",
		"kubectl -n shop  rollout\tstatus deploy/web":           "rollout status: deploy/web",
		"delete --wait pod --grace-period 0 'a b' --as me":      "delete: pod, a b",
		"annotate node node-0 'why=drain it, rollout status'":   "annotate: node, node-0, why=drain it, rollout status",
		"create job once --image tool -- sh -c 'kubectl drain'": "create: job, once",
		"explain pods": ": ",
		"get 'pods":    ": ",
		"-n":           ": ",
		"":             ": ",
	} {
		s := Scan(line)
		if got := s.Verb + ": " + strings.Join(valuesOf(s.Args), ", "); got != want {
			t.Errorf("%s: %q, want %q", line, got, want)
		}
	}
}

func TestScanFindsFlagsInEverySpelling(t *testing.T) {
	for _, c := range []struct{ line, value, replaced string }{
		{line: "apply -f a.yaml -R", value: "a.yaml", replaced: "apply -f X -R"},
		{line: "apply -fa.yaml", value: "a.yaml", replaced: "apply -fX"},
		{line: "apply -f=a.yaml", value: "a.yaml", replaced: "apply -f=X"},
		{line: "apply -Rf  a", value: "a", replaced: "apply -Rf  X"},
		{line: "-n shop apply --filename 'é b' --server-side", value: "é b", replaced: "-n shop apply --filename X --server-side"},
		{line: `apply "--filename=a b"`, value: "a b", replaced: "apply --filename=X"},
		{line: "create configmap a --from-literal 'run=apply -f a.yaml'"},
		{line: "create configmap a --from-literal -f"},
		{line: "create job a --image=tool -- tail -f log"},
	} {
		var value, replaced string
		for _, flag := range Scan(c.line).Flags("filename") {
			value, replaced = flag.Value, c.line[:flag.Start]+flag.Prefix+"X"+c.line[flag.End:]
		}
		if value != c.value || replaced != c.replaced {
			t.Errorf("%s: the file is %q, and another gives %q", c.line, value, replaced)
		}
	}
}
