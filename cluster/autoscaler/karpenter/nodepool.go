package karpenter

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/validation"
	kjson "sigs.k8s.io/json"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/stablejson"
)

// FieldError says that a field is invalid, or that it is not simulated.
type FieldError struct{ Field, Problem string }

func (e *FieldError) Error() string { return e.Field + ": " + e.Problem }

func invalid(field, format string, args ...any) error {
	return &FieldError{field, fmt.Sprintf(format, args...)}
}

// nodePool is one version of a NodePool.
type nodePool struct {
	name string
	// object is nil for the NodePool that the settings describe.
	object *api.Custom
	weight int
	// replicas is nil unless the NodePool is static.
	replicas *int
	limits   corev1.ResourceList
	template
	requirements []requirement

	consolidateAfter time.Duration
	onlyWhenEmpty    bool
	balanced         bool
	budgets          []budget

	// offerings were made from inputs. freeKeys are the wanted labels that the table does not have.
	offerings []*offering
	inputs    string
	freeKeys  []string
	// unusable is the reason why the NodePool can launch nothing, or "".
	unusable string
	// keysAsked is how many labels pods had asked for when freeKeys was computed.
	keysAsked int
	// status is what was last written to the object.
	status string
}

// template has the fields whose change makes nodes drift.
type template struct {
	labels, annotations      map[string]string
	taints, startupTaints    []corev1.Taint
	class                    classRef
	expireAfter, gracePeriod time.Duration
}

func (t *template) equal(o *template) bool {
	sameSet := func(a, b []corev1.Taint) bool {
		return len(a) == len(b) && !slices.ContainsFunc(a, func(taint corev1.Taint) bool { return !slices.Contains(b, taint) })
	}
	return maps.Equal(t.labels, o.labels) && maps.Equal(t.annotations, o.annotations) && sameSet(t.taints, o.taints) &&
		sameSet(t.startupTaints, o.startupTaints) && t.class == o.class && t.expireAfter == o.expireAfter && t.gracePeriod == o.gracePeriod
}

type classRef struct {
	Group string `json:"group"`
	Kind  string `json:"kind"`
	Name  string `json:"name"`
}

// poolSpec is the spec of a NodePool of karpenter.sh/v1.
type poolSpec struct {
	Template struct {
		Metadata struct {
			Labels      map[string]string `json:"labels"`
			Annotations map[string]string `json:"annotations"`
		} `json:"metadata"`
		Spec struct {
			Taints                 []corev1.Taint `json:"taints"`
			StartupTaints          []corev1.Taint `json:"startupTaints"`
			Requirements           []requirement  `json:"requirements"`
			NodeClassRef           classRef       `json:"nodeClassRef"`
			TerminationGracePeriod *string        `json:"terminationGracePeriod"`
			ExpireAfter            *string        `json:"expireAfter"`
		} `json:"spec"`
	} `json:"template"`
	Disruption *disruptionSpec               `json:"disruption"`
	Limits     map[string]intstr.IntOrString `json:"limits"`
	Weight     *int                          `json:"weight"`
	Replicas   *int                          `json:"replicas"`
}

type disruptionSpec struct {
	ConsolidateAfter    *string `json:"consolidateAfter"`
	ConsolidationPolicy string  `json:"consolidationPolicy"`
	Budgets             []struct {
		Nodes    string   `json:"nodes"`
		Reasons  []string `json:"reasons"`
		Schedule string   `json:"schedule"`
		Duration *string  `json:"duration"`
	} `json:"budgets"`
}

// decodeSpec reads an object's spec. It returns the paths of the fields that the type does not have.
func decodeSpec[T any](o *api.Custom) (spec T, unknown []string, err error) {
	fields := maps.Clone(o.Fields)
	delete(fields, "status")
	data, err := json.Marshal(fields)
	if err != nil {
		return spec, nil, err
	}
	var all struct {
		Spec T `json:"spec"`
	}
	problems, err := kjson.UnmarshalStrict(data, &all, kjson.DisallowUnknownFields)
	if err != nil {
		// The strict decoder's own error has no exported type.
		if wrong := new(json.UnmarshalTypeError); errors.As(stablejson.Unmarshal(data, &all), &wrong) {
			return spec, nil, invalid(wrong.Field, "has the wrong type: got %s, want %s", wrong.Value, wrong.Type.Kind())
		}
		return spec, nil, invalid("spec", "%v", err)
	}
	for _, problem := range problems {
		if field := kjson.FieldError(nil); errors.As(problem, &field) {
			unknown = append(unknown, field.FieldPath())
		}
	}
	return all.Spec, unknown, nil
}

// parseNodePool reads and validates a NodePool, and fills in the defaults of its definition.
func parseNodePool(o *api.Custom) (*nodePool, error) {
	spec, unknown, err := decodeSpec[poolSpec](o)
	switch {
	case err != nil:
		return nil, err
	case len(unknown) > 0:
		return nil, invalid(unknown[0], "a NodePool of karpenter.sh/v1 has no such field")
	case len(validation.IsValidLabelValue(o.Name)) > 0:
		return nil, invalid("metadata.name", "must be valid as the value of the label %s", NodePoolLabel)
	case spec.Weight != nil && (*spec.Weight < 1 || *spec.Weight > 100):
		return nil, invalid("spec.weight", "got %d, want 1 to 100", *spec.Weight)
	}
	p := &nodePool{name: o.Name, object: o, weight: api.Deref(spec.Weight, 0), replicas: spec.Replicas, limits: corev1.ResourceList{}}
	for _, name := range slices.Sorted(maps.Keys(spec.Limits)) {
		given := spec.Limits[name]
		if p.limits[corev1.ResourceName(name)], err = resource.ParseQuantity(given.String()); err != nil {
			return nil, invalid("spec.limits."+name, "%q is not an amount: write it as 100 or 400Gi", given.String())
		}
	}
	return p, cmp.Or(p.readTemplate(&spec), p.readDisruption(spec.Disruption), p.checkStatic())
}

func (p *nodePool) readTemplate(spec *poolSpec) (err error) {
	const field = "spec.template.spec."
	meta, s := spec.Template.Metadata, spec.Template.Spec
	p.template = template{labels: meta.Labels, annotations: meta.Annotations, taints: s.Taints, startupTaints: s.StartupTaints, class: s.NodeClassRef}
	switch {
	case p.class.Group == "" || p.class.Kind == "" || p.class.Name == "":
		return invalid(field+"nodeClassRef", "want a group, a kind and a name")
	case s.Requirements == nil:
		return invalid(field+"requirements", "is required; [] allows all instance types")
	}
	for i, r := range s.Requirements {
		if r.Key = cmp.Or(betaLabels[r.Key], r.Key); r.Key == "topology.ebs.csi.aws.com/zone" { // The provider for AWS adds this name.
			r.Key = corev1.LabelTopologyZone
		}
		if err := r.check(fmt.Sprintf("%srequirements[%d]", field, i)); err != nil {
			return err
		}
		p.requirements = append(p.requirements, r)
	}
	if p.expireAfter, err = parseDuration(field+"expireAfter", api.Deref(s.ExpireAfter, "720h"), true); err != nil {
		return err
	}
	if p.gracePeriod, err = parseDuration(field+"terminationGracePeriod", api.Deref(s.TerminationGracePeriod, "Never"), s.TerminationGracePeriod == nil); err != nil {
		return err
	}
	return cmp.Or(checkLabels("spec.template.metadata.labels", p.labels), checkTaints(field+"taints", p.taints, nil), checkTaints(field+"startupTaints", p.startupTaints, p.taints))
}

func checkTaints(field string, taints, others []corev1.Taint) error {
	for i, t := range taints {
		at := fmt.Sprintf("%s[%d]", field, i)
		switch {
		case len(validation.IsQualifiedName(t.Key)) > 0:
			return invalid(at+".key", "%q is not valid as the key of a taint", t.Key)
		case len(validation.IsValidLabelValue(t.Value)) > 0:
			return invalid(at+".value", "%q is not valid as the value of a taint", t.Value)
		case t.Effect != corev1.TaintEffectNoSchedule && t.Effect != corev1.TaintEffectPreferNoSchedule && t.Effect != corev1.TaintEffectNoExecute:
			return invalid(at+".effect", "got %q, want NoSchedule, PreferNoSchedule or NoExecute", t.Effect)
		case hasTaint(taints[:i], t) || hasTaint(others, t):
			return invalid(at, "another taint has the key %s and the effect %s", t.Key, t.Effect)
		}
	}
	return nil
}

func hasTaint(all []corev1.Taint, t corev1.Taint) bool {
	return slices.ContainsFunc(all, func(o corev1.Taint) bool { return o.MatchTaint(&t) })
}

func (p *nodePool) readDisruption(d *disruptionSpec) (err error) {
	const field = "spec.disruption."
	if p.budgets = DefaultSettings().budgets; d == nil {
		return nil
	}
	switch d.ConsolidationPolicy {
	case "", "WhenEmptyOrUnderutilized":
	case "WhenEmpty":
		p.onlyWhenEmpty = true
	case "Balanced":
		p.balanced = true
	default:
		return invalid(field+"consolidationPolicy", "got %q, want WhenEmpty, WhenEmptyOrUnderutilized or Balanced", d.ConsolidationPolicy)
	}
	if d.ConsolidateAfter == nil {
		return invalid(field+"consolidateAfter", "Karpenter requires it if spec.disruption is given")
	}
	if p.consolidateAfter, err = parseDuration(field+"consolidateAfter", *d.ConsolidateAfter, true); err != nil || d.Budgets == nil {
		return err
	}
	p.budgets = nil
	for i, given := range d.Budgets {
		b, at := budget{Nodes: given.Nodes, Reasons: given.Reasons, Schedule: given.Schedule}, fmt.Sprintf("%sbudgets[%d]", field, i)
		if b.Duration, err = parseDuration(at+".duration", api.Deref(given.Duration, "0s"), false); err != nil {
			return err
		}
		if b.Duration%time.Minute != 0 {
			return invalid(at+".duration", "want whole minutes")
		}
		if err := b.parse(); err != nil {
			return invalid(at, "%v", err)
		}
		p.budgets = append(p.budgets, b)
	}
	return nil
}

// maxReplicas is the size of the largest cluster that Kubernetes supports.
const maxReplicas = 5000

// resourceNodes is the name under which limits count nodes.
const resourceNodes corev1.ResourceName = "nodes"

func (p *nodePool) checkStatic() error {
	_, limitsNodes := p.limits[resourceNodes]
	switch {
	case p.replicas == nil:
	case *p.replicas < 0 || *p.replicas > maxReplicas:
		return invalid("spec.replicas", "got %d, want 0 to %d", *p.replicas, maxReplicas)
	case p.weight != 0:
		return invalid("spec.weight", "a NodePool with replicas has no weight")
	case len(p.limits) > 1 || len(p.limits) == 1 && !limitsNodes:
		return invalid("spec.limits", "a NodePool with replicas can only limit nodes")
	}
	return nil
}

// parseDuration reads whole hours, minutes and seconds.
func parseDuration(field, text string, mayBeNever bool) (time.Duration, error) {
	if text == "Never" && mayBeNever {
		return Never, nil
	}
	d, err := time.ParseDuration(text)
	if err != nil || text == "0" || strings.Trim(text, "0123456789hms") != "" || strings.Contains(text, "ms") {
		return 0, invalid(field, "got %q, want hours, minutes and seconds, such as 30s or 1h30m", text)
	}
	return d, nil
}

// byWeight orders NodePools as Karpenter tries them: the heaviest first, and then by name from z to a.
func byWeight(a, b *nodePool) int {
	return cmp.Or(cmp.Compare(b.weight, a.weight), cmp.Compare(b.name, a.name))
}
