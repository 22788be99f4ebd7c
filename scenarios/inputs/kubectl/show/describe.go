package show

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// describers are the kinds that have a form of their own. Others are described by their fields.
var describers = map[*api.Resource]func(*description, api.Object){
	api.Pods:                     of(describePod),
	api.Nodes:                    of(describeNode),
	api.Deployments:              of(describeDeployment),
	api.ReplicaSets:              of(describeReplicaSet),
	api.StatefulSets:             of(describeStatefulSet),
	api.DaemonSets:               of(describeDaemonSet),
	api.Services:                 of(describeService),
	api.PersistentVolumeClaims:   of(describeClaim),
	api.PodDisruptionBudgets:     of(describeBudget),
	api.HorizontalPodAutoscalers: of(describeAutoscaler),
	api.Jobs:                     of(describeJob),
	api.CronJobs:                 of(describeCronJob),
	api.ResourceQuotas:           of(describeQuota),
	api.LimitRanges:              of(describeLimitRange),
	api.Namespaces:               of(describeNamespace),
	api.PersistentVolumes:        of(describePersistentVolume),
	api.StorageClasses:           of(describeStorageClass),
	api.ConfigMaps:               of(describeConfigMap),
	api.Secrets:                  of(describeSecret),
	api.ServiceAccounts:          of(describeServiceAccount),
	api.PriorityClasses:          of(describePriorityClass),
	api.Endpoints:                of(describeEndpoints),
	api.EndpointSlices:           of(describeEndpointSlice),
}

// withoutEvents are the kinds whose Events kubectl never shows.
var withoutEvents = []*api.Resource{api.ResourceQuotas, api.LimitRanges, api.Namespaces, api.Secrets}

func of[T any](f func(*description, *T)) func(*description, api.Object) {
	return func(d *description, o api.Object) { f(d, any(o).(*T)) }
}

// Describe prints what "kubectl describe" says about an object, with its events if asked for.
func Describe(w io.Writer, r Reader, o api.Object, events bool) error {
	d := &description{reader: r, out: tabwriter.NewWriter(w, 0, 8, 2, ' ', 0)}
	if f := describers[api.ResourceOf(o)]; f != nil {
		f(d, o)
	} else {
		describeFields(d, o)
	}
	if events && !slices.Contains(withoutEvents, api.ResourceOf(o)) {
		d.events(o)
	}
	if err := d.out.Flush(); err != nil {
		return err
	}
	return d.problem
}

// description is a description that is being written. Tabs separate the columns of a line.
type description struct {
	reader Reader
	out    *tabwriter.Writer
	// problem is the first error of the reader.
	problem error
}

// line writes a line, indented by two spaces for each level.
func (d *description) line(level int, format string, args ...any) {
	fmt.Fprintf(d.out, strings.Repeat("  ", level)+format+"\n", args...)
}

// list writes a title with one value beside it and the others below.
func (d *description) list(title string, values []string) {
	if len(values) == 0 {
		values = []string{"<none>"}
	}
	d.line(0, "%s:\t%s", title, values[0])
	for _, v := range values[1:] {
		d.line(0, "\t%s", v)
	}
}

// pairs writes labels, or another map of that kind.
func (d *description) pairs(title string, m map[string]string) {
	var all []string
	for _, key := range api.SortedKeys(m) {
		all = append(all, key+"="+m[key])
	}
	d.list(title, all)
}

// longestAnnotation is the length above which an annotation gets lines of its own, which are cut there.
const longestAnnotation = 140

func (d *description) annotations(title string, m map[string]string) {
	var all []string
	for _, key := range api.SortedKeys(m) {
		value := strings.TrimSuffix(m[key], "\n")
		switch {
		case key == corev1.LastAppliedConfigAnnotation:
		case len(key)+len(value)+2 <= longestAnnotation && !strings.Contains(value, "\n"):
			all = append(all, key+": "+value)
		default:
			all = append(all, key+":")
			for line := range strings.SplitSeq(value, "\n") {
				if len(line) > longestAnnotation-2 {
					line = line[:longestAnnotation-2] + "..."
				}
				all = append(all, "  "+line)
			}
		}
	}
	d.list(title, all)
}

// head writes what most descriptions begin with.
func (d *description) head(m *metav1.ObjectMeta) {
	d.line(0, "Name:\t%s", m.Name)
	d.line(0, "Namespace:\t%s", m.Namespace)
}

func (d *description) controlledBy(m *metav1.ObjectMeta) {
	if ref := api.ControllerOf(m); ref != nil {
		d.line(0, "Controlled By:\t%s/%s", ref.Kind, ref.Name)
	}
}

// objects lists what the reader has of a resource.
func (d *description) objects(r *api.Resource, namespace string, field fields.Selector) []api.Object {
	all, err := d.reader.List(r, namespace, nil, field)
	if d.problem == nil {
		d.problem = err
	}
	return all
}

// selectedBy lists the objects that a workload's selector matches.
func (d *description) selectedBy(w api.Object, r *api.Resource) []api.Object {
	all, err := d.reader.List(r, w.GetNamespace(), api.Selector(api.PodSelector(w)), nil)
	if d.problem == nil {
		d.problem = err
	}
	return all
}

// age is how long ago a time was.
func (d *description) age(t time.Time) string { return api.Age(t, d.reader.Now()) }

// stamp writes a point in time.
func stamp(t time.Time) string { return t.Format(time.RFC1123Z) }

func yesNo(b bool) string {
	if b {
		return "True"
	}
	return "False"
}

func orText(s, instead string) string {
	if s == "" {
		return instead
	}
	return s
}

// events writes the events about an object, each with how often and over what time it was seen.
func (d *description) events(o api.Object) {
	all := d.eventsOf(o)
	if len(all) == 0 {
		d.line(0, "Events:\t<none>")
		return
	}
	d.out.Flush() // The table of events has columns of its own.
	d.line(0, "Events:")
	d.line(1, "Type\tReason\tAge\tFrom\tMessage")
	d.line(1, "----\t------\t----\t----\t-------")
	for _, e := range all {
		message := strings.TrimSpace(e.Message)
		if e.InvolvedObject.FieldPath != "" {
			message = e.InvolvedObject.FieldPath + ": " + message
		}
		d.line(1, "%s\t%s\t%s\t%s\t%s", e.Type, e.Reason, d.seen(e), orText(e.Source.Component, e.ReportingController), message)
	}
}

// eventsOf finds the events about an object, the latest last. Kubelets name a node in place of its uid.
func (d *description) eventsOf(o api.Object) []*corev1.Event {
	r, m := api.ResourceOf(o), api.Meta(o)
	var all []*corev1.Event
	for _, uid := range []string{string(m.UID), m.Name} {
		about := fields.AndSelectors( // In a fixed order, which that of a fields.Set is not.
			fields.OneTermEqualSelector("involvedObject.name", m.Name), fields.OneTermEqualSelector("involvedObject.namespace", m.Namespace),
			fields.OneTermEqualSelector("involvedObject.uid", uid),
		)
		if r != api.Pods {
			about = fields.AndSelectors(about, fields.OneTermEqualSelector("involvedObject.kind", r.Kind))
		}
		all = append(all, api.Items[*corev1.Event](d.objects(api.Events, m.Namespace, about))...)
		if r != api.Nodes {
			break
		}
	}
	slices.SortStableFunc(all, func(a, b *corev1.Event) int { return a.LastTimestamp.Compare(b.LastTimestamp.Time) })
	return all
}

// seen is an event's age: 5s, or 2s (x3 over 40s).
func (d *description) seen(e *corev1.Event) string {
	first := e.EventTime.Time
	if first.IsZero() {
		first = e.FirstTimestamp.Time
	}
	switch {
	case e.Series != nil:
		return fmt.Sprintf("%s (x%d over %s)", d.age(e.Series.LastObservedTime.Time), e.Series.Count, d.age(first))
	case e.Count > 1:
		return fmt.Sprintf("%s (x%d over %s)", d.age(e.LastTimestamp.Time), e.Count, d.age(first))
	}
	return d.age(first)
}
