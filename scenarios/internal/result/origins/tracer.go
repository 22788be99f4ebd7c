package origins

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/api/decision"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/internal/record/health"
	"github.com/fauxkube/fauxkube/scenarios/internal/refs"
	"github.com/fauxkube/fauxkube/sim"
	"github.com/fauxkube/fauxkube/sim/sorting"
)

// Run is a run at the moment at which it is asked.
type Run struct {
	*Record
	Cluster *cluster.Cluster
	// Began is when the steps began.
	Began, Now sim.Time
	Steps      []*Step
	Harms      []Harm
	// Unready are the findings about the objects that are not in their desired state now.
	Unready []reports.Finding
	// BehaveAlike reports whether the scenario describes two images in the same way.
	BehaveAlike func(a, b string) bool
	// Redact removes the values of Secrets. It only finds whole values, so it must see each text before that is shortened.
	Redact func(string) string
}

// Step is a step that has begun.
type Step struct {
	ID string
	// Title is how sentences name it, such as "step deploy".
	Title string
	Fault bool
	// Writes says that it is of a kind that may write any object. Touched are those that it is known to have acted on or waited for.
	Writes  bool
	Touched []reports.Ref
	// Ended is Never while the step runs.
	Began, Ended sim.Time
}

// Never is the end of what has not ended.
const Never = sim.Time(math.MaxInt64)

// Tracer answers questions about a run. It is only valid until the run continues.
type Tracer struct {
	Run
	// open are the questions that are being answered, and left is how many more may be asked for this answer.
	open map[question]bool
	left int

	trees, shownTrees map[api.Object]tree
	// largest has the workload that takes most of each node, at the times that were asked about.
	largest  map[sim.Time]map[string]occupant
	findings map[reports.Ref]*reports.Finding
	present  map[types.UID][]decision.Object
}

// question identifies what is asked about an object at a time.
type question struct {
	what  string
	about decision.Object
	at    sim.Time
}

// mostQuestions limits the work for one answer. The roll-out of a StatefulSet needs about five for each pod.
const mostQuestions = 5000

// New returns a tracer.
func New(run Run) *Tracer {
	t := &Tracer{
		Run: run, open: map[question]bool{}, findings: map[reports.Ref]*reports.Finding{},
		trees: map[api.Object]tree{}, shownTrees: map[api.Object]tree{}, largest: map[sim.Time]map[string]occupant{},
	}
	for i := range run.Unready {
		for _, o := range run.Unready[i].Objects {
			if f := &run.Unready[i]; f.Code == reports.CodeNotReady && t.findings[o] == nil {
				t.findings[o] = f
			}
		}
	}
	return t
}

// ask answers a question, unless the answer depends on itself or too many have been asked.
func (t *Tracer) ask(q question, answer func() *trail) *trail {
	if len(t.open) == 0 {
		t.left = mostQuestions
	}
	if t.left--; t.open[q] || t.left < 0 {
		return nil
	}
	t.open[q] = true
	defer delete(t.open, q)
	return answer()
}

// first returns the first answer that there is.
func first(answers ...func() *trail) *trail {
	for _, answer := range answers {
		if found := answer(); found != nil {
			return found
		}
	}
	return nil
}

// object returns the name of a reference. Its resource is nil if the cluster has no such kind.
func (t *Tracer) object(ref reports.Ref) decision.Object {
	for _, r := range t.store.Resources() {
		if r.Kind == ref.Kind && r.Group == ref.Group {
			return decision.Named(r, ref.Namespace, ref.Name)
		}
	}
	return decision.Object{}
}

func refOf(o decision.Object) reports.Ref {
	if o.Resource == nil {
		return reports.Ref{}
	}
	return refs.To(o.Resource, o.Key)
}

// controller returns the object that controls another one, as it was last known, or nil.
func (t *Tracer) controller(o api.Object, at sim.Time) api.Object {
	ref := health.ManagerOf(o)
	if ref == nil {
		return nil
	}
	name := t.object(reports.Ref{Group: groupOf(ref.APIVersion), Kind: ref.Kind, Namespace: o.GetNamespace(), Name: ref.Name})
	if owner := t.lastKnown(name, at); owner != nil && owner.GetUID() == ref.UID {
		return owner
	}
	return nil
}

func groupOf(apiVersion string) string {
	if group, _, hasGroup := strings.Cut(apiVersion, "/"); hasGroup {
		return group
	}
	return ""
}

// deepestOwner ends the search where owners form a cycle.
const deepestOwner = 4

// top returns the topmost controller of an object that has a pod template, or the object itself.
func (t *Tracer) top(o api.Object, at sim.Time) api.Object {
	for range deepestOwner {
		owner := t.controller(o, at)
		if owner == nil || !isWorkload(owner) {
			break
		}
		o = owner
	}
	return o
}

func isWorkload(o api.Object) bool {
	r := api.ResourceOf(o)
	return r != nil && (r.HasPodTemplate() || api.IsRollout(r))
}

// children returns the objects that an object controls or has controlled.
func (t *Tracer) children(o api.Object) []decision.Object {
	if t.present == nil {
		t.present = map[types.UID][]decision.Object{}
		for _, r := range t.store.Resources() {
			t.indexPresent(r)
		}
	}
	all := slices.Concat(t.controlled[o.GetUID()], t.present[o.GetUID()])
	sorting.Sort(all, func(a, b decision.Object) int {
		return cmp.Or(cmp.Compare(a.Resource.Name, b.Resource.Name), cmp.Compare(a.Key, b.Key))
	})
	return slices.Compact(all)
}

func (t *Tracer) indexPresent(r *api.Resource) {
	if r == api.Events || r == api.EventsV1 {
		return
	}
	for _, o := range t.store.List(r, "", nil) {
		if owner := health.ManagerOf(o); owner != nil {
			t.present[owner.UID] = append(t.present[owner.UID], decision.Object{Resource: r, Key: api.KeyOf(o)})
		}
	}
}

// family returns an object, followed by the workloads below it, and all pods that they have had up to a time.
func (t *Tracer) family(o api.Object, at sim.Time) (workloads []api.Object, pods []*corev1.Pod) {
	if pod, isPod := o.(*corev1.Pod); isPod {
		return nil, []*corev1.Pod{pod}
	}
	workloads = []api.Object{o}
	for i := 0; i < len(workloads); i++ {
		for _, name := range t.children(workloads[i]) {
			switch child := t.lastKnown(name, at).(type) {
			case nil:
			case *corev1.Pod:
				pods = append(pods, child)
			default:
				if isWorkload(child) && !slices.Contains(workloads, child) {
					workloads = append(workloads, child)
				}
			}
		}
	}
	return workloads, pods
}

func (t *Tracer) exists(o api.Object, at sim.Time) bool { return t.get(decision.Of(o), at) != nil }

// createdAt returns when an object was created, or 0 if that is unknown.
func (t *Tracer) createdAt(o decision.Object, at sim.Time) sim.Time {
	if all := t.history(o, at); len(all) > 0 && all[0].old == nil {
		return all[0].at
	}
	return 0
}

// longestText is the length to which the text of a link is shortened. Only errors are long, and all their parts may say what to change:
// a refusal by the policy restricted of PodSecurity has about 800 bytes.
const longestText = 1000

func (t *Tracer) short(text string) string { return shorten(layout.OneLine(t.Redact(text))) }

// shorten leaves out whole words in the middle of a long text. Its end stays, since errors have their reason there.
func shorten(text string) string {
	if len(text) <= longestText {
		return text
	}
	words := strings.Fields(text)
	head := fitting(words, longestText*3/4)
	tail := slices.Clone(words[head:])
	slices.Reverse(tail)
	kept := fitting(tail, longestText/4)
	return strings.Join(slices.Concat(words[:head], []string{"…"}, words[len(words)-kept:]), " ")
}

// duration returns a time in words.
func duration(d time.Duration) string { return layout.Moment(d.Round(time.Second).Seconds()) }
