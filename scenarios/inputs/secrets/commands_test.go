package secrets

import (
	"cmp"
	"strconv"
	"strings"
	"testing"
)

func TestCommandsLoseTheirFreeText(t *testing.T) {
	for _, c := range []struct{ line, want string }{
		{"set env deploy/web A=Dummy 'B=Dummy 2' OLD-", "set env deploy/web A=(redacted) B=(redacted) OLD-"},
		{"set evn deploy/web A=Dummy", "set evn deploy/web A=(redacted)"},
		{"exec deploy/web -- app Dummy", "exec deploy/web -- (redacted)"},
		{"get pods --token Dummy", "get pods --token (redacted)"},
		{"--token Dummy get pods", "--token (redacted)"},
		{"logn --password Dummy", "logn --password (redacted)"},
		{"create secret generic a --from-literal=k=Dummy Dummy2", "create secret generic a --from-literal=(redacted)"},
		{"create cm a --from-literal k=a Dummy", "create cm a --from-literal (redacted)"},
		{"run web --annotations=a=Dummy", "run web --annotations=(redacted)"},
		{"create configmap c --from-literal=Dummy", "create configmap c --from-literal=(redacted)"},
		{"apply -f https://example.com/a.yaml?token=Dummy", "apply -f https://example.com/a.yaml"},
		{"apply -f postgres://u:Dummy@db/x", "apply -f postgres://db/x"},
		{"set env deploy/web 'A=Dummy", "set env deploy/web A=(redacted)"},
		{"create configmap a --from-literal=k=Dummy -n b", "create configmap a --from-literal=k=(redacted) -n b"},
		{"create cm a --from-literal 'k=Dummy -- 2'", "create cm a --from-literal k=(redacted)"},
		{"run a --image=b --env=A=Dummy -- login Dummy", "run a --image=b --env=A=(redacted) -- (redacted)"},
		{"annotate pod a b=Dummy karpenter.sh/do-not-disrupt=4h", "annotate pod a b=(redacted) karpenter.sh/do-not-disrupt=4h"},
		{`patch cm a -p '{"data": {"k": "Dummy"}}'`, `patch cm a -p '{"data":{"k":"(redacted)"}}'`},
		{
			`patch cm/a --type=json -p '[{op: add, path: /data/k, value: Dummy}]'`,
			`patch cm/a --type=json -p '[{"op":"add","path":"/data/k","value":"(redacted)"}]'`,
		},
		{line: `patch deploy a -p '{spec: {replicas: 2}}'`},
		{line: `patch deploy a --type=json -p '[{op: add, path: /spec/template/spec/containers/0/image, value: b}]'`},
		{line: "label pod a tier=web"},
		{line: "set image deploy/web web=web:2"},
	} {
		var s Set
		text := "steps: [{kubectl: [" + strconv.Quote(c.line) + "]}]"
		s.Scan(text)
		if got, want := s.Redact("kubectl "+c.line+": failed"), "kubectl "+cmp.Or(c.want, c.line)+": failed"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
		if got := s.Redact(text); strings.Contains(got, "Dummy") {
			t.Errorf("the scenario is shown as %s", got)
		}
	}
}
