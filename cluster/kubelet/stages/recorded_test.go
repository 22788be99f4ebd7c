package stages

import (
	"bufio"
	"bytes"
	"encoding/json"
	"os"
	"reflect"
	"strings"
	"testing"
	text "text/template"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// recordedEnv returns the same values to templates as in the recorded cluster.
type recordedEnv struct {
	now             time.Time
	nodeIP          string
	hostIPs, podIPs []string
}

func (e *recordedEnv) Now() time.Time                   { return e.now }
func (e *recordedEnv) StartTime() time.Time             { return e.now }
func (e *recordedEnv) NodeName() string                 { return "" }
func (e *recordedEnv) NodeIP() string                   { return e.nodeIP }
func (e *recordedEnv) NodePort() int                    { return 10247 }
func (e *recordedEnv) NodeIPsWith(string) []string      { return e.hostIPs }
func (e *recordedEnv) PodIPsWith(string, bool) []string { return e.podIPs }

type recording struct {
	Scenario, Stage string
	Object          json.RawMessage
	Patch           json.RawMessage
}

func recordings(t testing.TB) []recording {
	f, err := os.Open("testdata/recorded.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	var out []recording
	lines := bufio.NewScanner(f)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		var r recording
		if err := json.Unmarshal(lines.Bytes(), &r); err != nil {
			t.Fatal(err)
		}
		out = append(out, r)
	}
	if len(out) < 20 {
		t.Fatalf("only %d recorded patches", len(out))
	}
	return out
}

// env derives the results of KWOK's template functions from the recorded patch.
func (r *recording) env(t testing.TB) *recordedEnv {
	var p struct {
		Status struct {
			StartTime  string `json:"startTime"`
			Conditions []struct {
				LastHeartbeatTime string `json:"lastHeartbeatTime"`
			} `json:"conditions"`
			Containers []struct {
				State struct {
					Terminated struct {
						FinishedAt string `json:"finishedAt"`
					} `json:"terminated"`
				} `json:"state"`
			} `json:"containerStatuses"`
			HostIPs []corev1.HostIP `json:"hostIPs"`
			PodIPs  []corev1.PodIP  `json:"podIPs"`
		} `json:"status"`
	}
	if err := json.Unmarshal(r.Patch, &p); err != nil {
		t.Fatal(err)
	}
	e := &recordedEnv{nodeIP: "10.10.0.1"}
	text := p.Status.StartTime
	switch {
	case strings.HasPrefix(r.Stage, "node"):
		text = p.Status.Conditions[0].LastHeartbeatTime
	case text == "":
		text = p.Status.Containers[0].State.Terminated.FinishedAt
	}
	var err error
	if e.now, err = time.Parse(time.RFC3339Nano, text); err != nil {
		t.Fatal(err)
	}
	for _, ip := range p.Status.HostIPs {
		e.hostIPs = append(e.hostIPs, ip.IP)
	}
	for _, ip := range p.Status.PodIPs {
		e.podIPs = append(e.podIPs, ip.IP)
	}
	return e
}

func (r *recording) object(t testing.TB) api.Object {
	obj, _, err := api.Decode(r.Object)
	if err != nil {
		t.Fatal(err)
	}
	return obj
}

func load(t testing.TB, name string) *Set {
	data, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	set, err := Load(data)
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func noDraw(int64) int64 { panic("unexpected draw") }

func lifecycleOf(set *Set, obj api.Object) Lifecycle {
	if _, ok := obj.(*corev1.Node); ok {
		return set.Nodes
	}
	return set.Pods
}

func TestStagesSendWhatKWOKSent(t *testing.T) {
	set := load(t, "golden.yaml")
	for i, r := range recordings(t) {
		obj := r.object(t)
		stage := lifecycleOf(set, obj).Match(&Subject{Object: obj}, noDraw)
		if stage == nil || stage.Name != r.Stage {
			t.Fatalf("recording %d (%s): matched %v, KWOK played %s", i, r.Scenario, stage, r.Stage)
		}
		body, err := computeByLibraries(r.env(t), stage.Steps[len(stage.Steps)-1].Patch, obj)
		if err != nil || body == nil {
			t.Fatalf("recording %d (%s): %v, %v", i, r.Stage, body, err)
		}
		var got, want any
		if err := json.Unmarshal(body.Data, &got); err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal(r.Patch, &want); err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("recording %d (%s %s):\n got %s\nwant %s", i, r.Scenario, r.Stage, body.Data, r.Patch)
		}
	}
}

// computeByLibraries is Compute without package typedjson.
func computeByLibraries(env Env, p *CompiledPatch, obj api.Object) (*api.PatchBody, error) {
	decoder := json.NewDecoder(bytes.NewReader(rawJSON(obj)))
	decoder.UseNumber()
	var generic any
	if err := decoder.Decode(&generic); err != nil {
		return nil, err
	}
	var rendered bytes.Buffer
	if err := text.Must(p.template.parsed.Clone()).Funcs(functions(env)).Execute(&rendered, generic); err != nil {
		return nil, err
	}
	data, err := p.toJSON(rendered.Bytes())
	if err != nil {
		return nil, err
	}
	return encodedPatch(obj, p.Type, data)
}

func TestRecordedPatchesNeedNoJSONAndEqualThoseOfTheLibraries(t *testing.T) {
	set, env := load(t, "golden.yaml"), &recordedEnv{}
	renderer := NewRenderer(env)
	for i, r := range recordings(t) {
		*env = *r.env(t)
		obj := r.object(t)
		steps := lifecycleOf(set, obj).Match(&Subject{Object: obj}, noDraw).Steps
		patch := steps[len(steps)-1].Patch
		got, err := renderer.Compute(patch, obj)
		if err != nil || got == nil || got.Apply == nil {
			t.Fatalf("recording %d (%s): %v, %v", i, r.Stage, got, err)
		}
		want, err := computeByLibraries(env, patch, obj)
		if err != nil {
			t.Fatal(err)
		}
		if got.SizeBytes != len(want.Data) {
			t.Errorf("recording %d (%s): %d bytes, the template renders %d: %s", i, r.Stage, got.SizeBytes, len(want.Data), want.Data)
		}
		compareEffects(t, obj, got, want.Data)
	}
}

func podWithConditions(kinds ...corev1.PodConditionType) *corev1.Pod {
	pod := &corev1.Pod{}
	for _, kind := range kinds {
		pod.Status.Conditions = append(pod.Status.Conditions, corev1.PodCondition{Type: kind})
	}
	return pod
}

func TestAPatchAppliesToTheStoredVersion(t *testing.T) {
	patch := stage(t, "  next: {statusTemplate: 'conditions: [{type: A, reason: Started}]'}").Steps[0].Patch
	body, err := NewRenderer(&recordedEnv{}).Compute(patch, podWithConditions())
	if err != nil {
		t.Fatal(err)
	}
	for _, stored := range []*corev1.Pod{podWithConditions("B", "A"), podWithConditions("B", "B")} {
		compareEffects(t, stored, body, []byte(`{"status":{"conditions":[{"type":"A","reason":"Started"}]}}`))
	}
}

func TestUnusualAndIneffectivePatchesAreLeftToTheLibraries(t *testing.T) {
	for _, source := range []string{"conditions: [{type: A}]", "conditions: [{type: A, $patch: delete}]", "{phase: Running, typo: 1}", "phase: [1]", "phase: {"} {
		patch, pod := stage(t, "  next: {statusTemplate: '"+source+"'}").Steps[0].Patch, podWithConditions("A")
		got, err := NewRenderer(&recordedEnv{}).Compute(patch, pod)
		if want, wantErr := computeByLibraries(&recordedEnv{}, patch, pod); !reflect.DeepEqual(got, want) || (err == nil) != (wantErr == nil) {
			t.Errorf("%s: got %v, %v; want %v, %v", source, got, err, want, wantErr)
		}
	}
}

// compareEffects applies both forms of a patch to the object and compares the results.
func compareEffects(t *testing.T, obj api.Object, typed *api.PatchBody, data []byte) {
	t.Helper()
	before, err := json.Marshal(obj)
	if err != nil {
		t.Fatal(err)
	}
	applied, err := typed.Apply(obj)
	if err != nil {
		t.Fatal(err)
	}
	if after, _ := json.Marshal(obj); string(after) != string(before) {
		t.Fatalf("applying changed the object itself:\n%s\n%s", before, after)
	}
	patched, err := strategicpatch.StrategicMergePatch(before, data, obj)
	if err != nil {
		t.Fatal(err)
	}
	want := api.ResourceOf(obj).New()
	if err := json.Unmarshal(patched, want); err != nil {
		t.Fatal(err)
	}
	gotJSON, _ := json.Marshal(applied)
	wantJSON, _ := json.Marshal(want)
	if string(gotJSON) != string(wantJSON) {
		t.Errorf("typed patch:\n got %s\nwant %s", gotJSON, wantJSON)
	}
}
