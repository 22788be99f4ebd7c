package compare

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports/catalogue"
	"github.com/fauxkube/fauxkube/scenarios/judges/placement"
)

// listedObjects has nodes and pods.
type listedObjects map[*api.Resource][]api.Object

func (listedObjects) Get(*api.Resource, string) (api.Object, bool) { return nil, false }

func (l listedObjects) List(r *api.Resource, _ string, _ labels.Selector) []api.Object { return l[r] }

func TestShareOfPreferencesThatIsMet(t *testing.T) {
	const zone, host = corev1.LabelTopologyZone, corev1.LabelHostname
	inZone := func(weight int32, name string) corev1.PreferredSchedulingTerm {
		in := corev1.NodeSelectorRequirement{Key: zone, Operator: corev1.NodeSelectorOpIn, Values: []string{name}}
		term := corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{in}}
		return corev1.PreferredSchedulingTerm{Weight: weight, Preference: term}
	}
	zones := &corev1.NodeAffinity{
		PreferredDuringSchedulingIgnoredDuringExecution: []corev1.PreferredSchedulingTerm{inZone(3, "a"), inZone(1, "b"), {Weight: 50}},
	}
	near := func(app, key string) *corev1.PodAffinity {
		terms := []corev1.WeightedPodAffinityTerm{{Weight: 7, PodAffinityTerm: termFor(app, key)}}
		return &corev1.PodAffinity{PreferredDuringSchedulingIgnoredDuringExecution: terms}
	}
	apart := (*corev1.PodAntiAffinity)(near("web", host))
	spread := func(key string, action corev1.UnsatisfiableConstraintAction) []corev1.TopologySpreadConstraint {
		web := &metav1.LabelSelector{MatchLabels: map[string]string{"app": "web"}}
		return []corev1.TopologySpreadConstraint{{MaxSkew: 1, TopologyKey: key, WhenUnsatisfiable: action, LabelSelector: web}}
	}
	const none, soft = -1, corev1.ScheduleAnyway
	for name, c := range map[string]struct {
		spec corev1.PodSpec
		// on has the node of each pod. Nodes a and A are in zone a, b is in zone b, t is tainted and in zone t, and x is in none.
		on   string
		want float64
	}{
		"no preferences":          {corev1.PodSpec{TopologySpreadConstraints: spread(zone, corev1.DoNotSchedule)}, "ab", none},
		"nodes, by weight":        {corev1.PodSpec{Affinity: &corev1.Affinity{NodeAffinity: zones}}, "aabx", (75 + 75 + 25) / 4.},
		"near another pod":        {corev1.PodSpec{Affinity: &corev1.Affinity{PodAffinity: near("web", zone)}}, "aAbx", 50},
		"no pod to be near":       {corev1.PodSpec{Affinity: &corev1.Affinity{PodAffinity: near("db", zone)}}, "aA", none},
		"only itself to be near":  {corev1.PodSpec{Affinity: &corev1.Affinity{PodAffinity: near("web", zone)}}, "a", none},
		"apart":                   {corev1.PodSpec{Affinity: &corev1.Affinity{PodAntiAffinity: apart}}, "aaaAb", 60},
		"more pods than nodes":    {corev1.PodSpec{Affinity: &corev1.Affinity{PodAntiAffinity: apart}}, "aaAAbbxx", 100},
		"piled up":                {corev1.PodSpec{Affinity: &corev1.Affinity{PodAntiAffinity: apart}}, "aaaaaaaA", 25},
		"each plugin counts once": {corev1.PodSpec{Affinity: &corev1.Affinity{NodeAffinity: zones, PodAntiAffinity: apart}}, "aA", 87.5},
		"spread":                  {corev1.PodSpec{TopologySpreadConstraints: spread(zone, soft)}, "aAb", 100},
		"two pods too many":       {corev1.PodSpec{TopologySpreadConstraints: spread(zone, soft)}, "aaAAb", 60},
		"a node without the key":  {corev1.PodSpec{TopologySpreadConstraints: spread(zone, soft)}, "abbx", 75},
		"one zone is selected": {
			corev1.PodSpec{TopologySpreadConstraints: spread(zone, soft), NodeSelector: map[string]string{zone: "a"}}, "aaA", 100,
		},
	} {
		objects := listedObjects{}
		for _, name := range []string{"a", "A", "b", "t", "x"} {
			n := nodeWith(name, 1, 1)
			if in := map[string]string{"a": "a", "A": "a", "b": "b", "t": "t"}[name]; in != "" {
				n.Labels[zone] = in
			}
			if name == "t" {
				n.Spec.Taints = []corev1.Taint{{Key: "special", Effect: corev1.TaintEffectNoSchedule}}
			}
			objects[api.Nodes] = append(objects[api.Nodes], n)
		}
		for i, node := range c.on {
			pod := podWith(fmt.Sprint(i), "web", 0, 0)
			pod.Spec = c.spec
			pod.Spec.NodeName = string(node)
			objects[api.Pods] = append(objects[api.Pods], pod)
		}
		got := placement.Preferences(objects)
		if (got == nil) != (c.want == none) || got != nil && math.Abs(got[0].Value-c.want) > 1e-9 {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestScoringFewerNodesMeetsFewerPreferences(t *testing.T) {
	all := filepath.Join(t.TempDir(), "all.yaml")
	if err := os.WriteFile(all, []byte(profile("\n  percentageOfNodesToScore: 100")), 0o600); err != nil {
		t.Fatal(err)
	}
	o := Options{Scenarios: []string{"testdata/few-fast-nodes.yaml"}, Schedulers: []string{"default", all}, Seeds: []uint64{1, 2}}
	s, err := NewClusters(o)
	if err != nil {
		t.Fatal(err)
	}
	met := func(scheduler string) float64 {
		r, err := s.Run(t.Context(), Cell{scheduler, "few-fast-nodes", 2}) // The first seed would be run several times.
		if err != nil {
			t.Fatal(err)
		}
		return value(t, r, catalogue.PreferencesMet)
	}
	if some, every := met("default"), met(all); some > 90 || every != 100 {
		t.Errorf("%v %% are met by default, and %v %% if all nodes are scored", some, every)
	}
}
