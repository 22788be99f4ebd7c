package kubectl

import (
	"errors"
	"testing"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// Any line is a command, or an error that says why not.
func FuzzParse(f *testing.F) {
	for _, line := range []string{
		"apply -f -", "create deployment web --image=nginx --replicas=3", "scale deployment/web --replicas=50", "drain node-0 --ignore-daemonsets --timeout=5m",
		"set image deployment/web web=shop/web:v2 -n shop", `patch deployment web -p '{"spec": {"replicas": 3}}'`, "delete pods --all --grace-period=0 --force",
		"label nodes node-1 a=b --overwrite", "taint nodes -l pool=web a=b:NoSchedule", "rollout status deployment/web --timeout=5m", "wait --for=condition=Ready pod/web",
	} {
		f.Add(line)
	}
	f.Fuzz(func(t *testing.T, line string) {
		_, _ = Parse(line, Files{Stdin: []byte("kind: List"), Skipped: func(string, *api.ErrNotServed, map[string]any) {}, Read: func(string) ([]byte, error) { return nil, errors.New("no such file") }})
	})
}
