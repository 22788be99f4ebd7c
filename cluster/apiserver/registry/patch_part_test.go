package registry

import (
	"encoding/json"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// patchFields has the fields of patches of a Deployment, by the key of the map that they are in.
var patchFields = map[string][]string{
	"":         {"metadata", "metadata", "spec", "spec", "status", `"kind":"Pod"`, `"Spec":{}`, `"$patch":"replace"`, `"spec":null`},
	"metadata": {`"labels":{"a":"b"}`, `"labels":null`, `"name":null`, `"finalizers":["a/b"]`, `"creationTimestamp":"2020-01-01T03:00:00+03:00"`, `"typo":1`, `"$patch":"replace"`},
	"spec": {
		"template", "template", "metadata", "strategy", `"replicas":7`, `"replicas":"a"`, `"selector":{"matchLabels":{"a":"b"}}`, `"template":null`, `"template":[]`,
		`"$retainKeys":["replicas"]`,
	},
	"strategy": {`"type":"Recreate"`, `"$retainKeys":["type"]`, `"rollingUpdate":{"maxSurge":1}`},
	"status":   {`"replicas":3`, `"conditions":[{"type":"A"}]`},
	"template": {
		"metadata", `"spec":{"containers":[{"name":"c","image":"x"}]}`, `"spec":{"containers":[{"name":"c","$patch":"delete"}]}`, `"spec":{"nodeName":"n"}`,
		`"spec":{"$patch":"delete"}`, `"spec":{"overhead":{"cpu":"1e99999"}}`, `"spec":{"overhead":{"cpu":"1"},"nodeName":"1e99999"}`,
	},
}

func drawPatch(t *rapid.T, key string) string {
	fields := rapid.SliceOfN(rapid.SampledFrom(patchFields[key]), 0, 2).Draw(t, key)
	for i, field := range fields {
		if patchFields[field] != nil {
			fields[i] = `"` + field + `":` + drawPatch(t, field)
		}
	}
	return "{" + strings.Join(fields, ",") + "}"
}

func TestPatchingInPartEqualsPatchingTheWhole(t *testing.T) {
	w, e := demo(), For(api.Deployments)
	old, err := createYAML(t, w, deploymentManifest)
	must(t, err)
	before, err := json.Marshal(withKind(old))
	must(t, err)
	recent, inPart := &RecentPatches{}, 0
	rapid.Check(t, func(t *rapid.T) {
		for range 20 {
			body := &api.PatchBody{Type: rapid.SampledFrom([]types.PatchType{types.MergePatchType, types.StrategicMergePatchType}).Draw(t, "type"), Data: []byte(drawPatch(t, ""))}
			got := recent.patched(e, old, body)
			if got == nil {
				continue
			}
			inPart++
			ctx := w.context()
			ctx.Bounded = true
			after, err := e.patchJSON(before, old, body)
			if err != nil {
				t.Fatalf("%s: %v", body.Data, err)
			}
			if want, err := e.decodePatched(ctx, after, old); err != nil || !api.EqualObjects(got, want) {
				t.Fatalf("%s: got %v, want %v and %v", body.Data, got, want, err)
			}
		}
	})
	if now, _ := json.Marshal(withKind(old)); string(now) != string(before) || inPart < 100 {
		t.Errorf("%d patches were applied in part, and have left %s", inPart, now)
	}
}
