// Package simkube turns a trace of SimKube into a dump with a history. The formats are those of sk-core/src/trace in acrlabs/simkube:
// version 2 at commit 4ff51242, and version 3 at commit 8793324.
//
// A trace has the top-level objects that were applied and deleted in each second, and how long the pods of each one ran. It has no nodes,
// so these come from a dump. It has no exit codes either, so all pods succeed. The usage of containers in version 3 is not read.
package simkube

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	kjson "sigs.k8s.io/json"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/scenarios/dump"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/history"
)

// Read returns the cluster of start without its workloads, at the time of the trace's first event, and with the trace as its History.
// The error is a *format.Error.
func Read(path string, start *dump.Dump) (*dump.Dump, error) {
	data, err := folders.ReadLarge(folders.Disk, path)
	if err != nil {
		return nil, err
	}
	t, err := parse(path, data)
	if err != nil {
		return nil, err
	}
	if start == nil || !slices.ContainsFunc(start.Objects, func(o api.Object) bool { return api.ResourceOf(o) == api.Nodes }) {
		return nil, &format.Error{File: path, What: "a trace of SimKube has no nodes: give a dump with nodes in --from"}
	}
	d := emptied(start)
	d.Time = time.Unix(t.events[0].At, 0).UTC()
	c := &converter{
		file: path, zero: t.events[0].At, dump: d, recorder: history.NewRecorder(history.SimKube, d.Objects),
		versions: map[history.Ref][]applied{}, lifetimes: map[history.Ref][]lifetime{}, namespaces: map[string]bool{},
	}
	if d.History, err = c.convert(t); err != nil {
		return nil, err
	}
	slices.SortStableFunc(d.Objects, func(a, b api.Object) int {
		return cmp.Or(api.ResourceOf(a).ID-api.ResourceOf(b).ID,
			cmp.Compare(a.GetNamespace(), b.GetNamespace()), cmp.Compare(a.GetName(), b.GetName()))
	})
	return d, nil
}

// emptied returns the nodes of a dump, what runs on each of them, and the classes that pods may name.
func emptied(start *dump.Dump) *dump.Dump {
	kinds := []*api.Resource{
		api.Namespaces, api.Nodes, api.CSINodes, api.CSIDrivers, api.StorageClasses, api.PriorityClasses, api.RuntimeClasses,
		api.DaemonSets,
	}
	d := &dump.Dump{Source: start.Source, ServerVersion: start.ServerVersion}
	for _, o := range start.Objects {
		owner := api.Deref(api.ControllerOf(api.Meta(o)), metav1.OwnerReference{}).Kind
		if r := api.ResourceOf(o); slices.Contains(kinds, r) || owner == api.DaemonSets.Kind || owner == api.Nodes.Kind && r == api.Pods {
			d.Objects = append(d.Objects, o)
		}
	}
	for _, kind := range kinds {
		if start.Covers(kind.GroupKind()) {
			d.Listed = append(d.Listed, kind.GroupKind())
		}
	}
	// Those without a namespace include the pools of Karpenter.
	d.Custom = slices.DeleteFunc(slices.Clone(start.Custom), func(o *unstructured.Unstructured) bool { return o.GetNamespace() != "" })
	return d
}

type converter struct {
	file string
	// zero is the time of the first event.
	zero     int64
	dump     *dump.Dump
	recorder *history.Recorder
	// versions are those of the objects that have pods.
	versions   map[history.Ref][]applied
	lifetimes  map[history.Ref][]lifetime
	namespaces map[string]bool
}

// applied is what the pods of an object need to know of one of its versions.
type applied struct {
	at    int64
	image string
	// ends says that its containers are not always restarted.
	ends bool
}

func (c *converter) moment(seconds int64) history.Moment {
	return history.MomentOf(time.Duration(seconds-c.zero) * time.Second)
}

func (c *converter) convert(t *trace) (*history.History, error) {
	for _, o := range c.dump.Objects {
		if api.ResourceOf(o) == api.Namespaces {
			c.namespaces[o.GetName()] = true
		}
	}
	// The file has them in the order of a hash table.
	slices.SortStableFunc(t.lifetimes, func(a, b lifetime) int {
		x, y := a.owner, b.owner
		return cmp.Or(cmp.Compare(a.start, b.start),
			cmp.Compare(x.Kind, y.Kind), cmp.Compare(x.Namespace, y.Namespace), cmp.Compare(x.Name, y.Name))
	})
	for _, l := range t.lifetimes {
		c.lifetimes[l.owner] = append(c.lifetimes[l.owner], l)
	}
	for i, e := range t.events {
		for j, text := range slices.Concat(e.Applied, e.Deleted) {
			o, problem := c.object(text)
			switch isApplied := j < len(e.Applied); {
			case problem != "" && isApplied:
				return nil, &format.Error{File: c.file, Field: fmt.Sprintf("events[%d].applied_objs[%d]", i, j), What: problem}
			case problem != "":
				field := fmt.Sprintf("events[%d].deleted_objs[%d]", i, j-len(e.Applied))
				return nil, &format.Error{File: c.file, Field: field, What: problem}
			case o == nil:
			case isApplied:
				c.apply(e.At, o)
			default:
				c.remove(e.At, o)
			}
		}
	}
	pods, end := c.pods(t.lifetimes)
	h := c.recorder.Finish(max(end, c.moment(t.events[len(t.events)-1].At)))
	h.Outcome = history.Outcome{Pods: pods}
	if field, err := h.Check(); err != nil {
		return nil, &format.Error{File: c.file, What: fmt.Sprintf("the trace cannot be replayed: its history's %s: %v", field, err)}
	}
	return h, nil
}

// object decodes one, without what the traced cluster has added to it. It is nil if its kind is not replayed.
func (c *converter) object(text json.RawMessage) (_ api.Object, problem string) {
	var head metav1.PartialObjectMetadata
	if kjson.UnmarshalCaseSensitivePreserveInts(text, &head) != nil || head.APIVersion == "" || head.Kind == "" || head.Name == "" {
		return nil, "want an object with apiVersion, kind and metadata.name"
	}
	r := api.ForKind(head.APIVersion, head.Kind)
	switch {
	case r == nil:
		c.recorder.Omit("changes of custom objects")
		return nil, ""
	case r == api.Nodes || !slices.Contains(history.Kinds(), r):
		c.recorder.Omit("changes of objects of the kind " + r.Kind)
		return nil, ""
	}
	o := r.New()
	if kjson.UnmarshalCaseSensitivePreserveInts(text, o) != nil {
		return nil, "this " + r.Kind + " has a value of the wrong type or form"
	}
	o.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	// The tracer leaves out objects whose owners it has. So any owner that is left is not replayed, and its object must be.
	*api.Meta(o) = metav1.ObjectMeta{Name: head.Name, Labels: head.Labels, Annotations: head.Annotations}
	if r.Namespaced {
		o.SetNamespace(cmp.Or(head.Namespace, metav1.NamespaceDefault))
	}
	if pod, isPod := o.(*corev1.Pod); isPod {
		pod.Spec.NodeName, pod.Status = "", corev1.PodStatus{}
	}
	return o, ""
}

func (c *converter) apply(at int64, o api.Object) {
	if api.ResourceOf(o) == api.Namespaces {
		c.namespaces[o.GetName()] = true
	} else if name := o.GetNamespace(); name != "" && !c.namespaces[name] {
		namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}
		c.namespaces[name], c.dump.Objects = true, append(c.dump.Objects, namespace)
		c.recorder.See(history.Before, namespace)
	}
	if spec := api.PodSpecOf(o); spec != nil && len(spec.Containers) > 0 {
		ends := cmp.Or(spec.RestartPolicy, corev1.RestartPolicyAlways) != corev1.RestartPolicyAlways
		c.versions[history.RefOf(o)] = append(c.versions[history.RefOf(o)], applied{at: at, image: spec.Containers[0].Image, ends: ends})
	}
	c.recorder.See(c.moment(at), o)
}

// remove gives the recorder a status which shows whether a pod or a Job had finished.
func (c *converter) remove(at int64, o api.Object) {
	lifetimes := c.lifetimes[history.RefOf(o)]
	runs := func(l lifetime) bool { return l.start <= at && (l.end == 0 || l.end >= at) }
	if len(lifetimes) > 0 && !slices.ContainsFunc(lifetimes, runs) {
		switch o := o.(type) {
		case *corev1.Pod:
			o.Status.Phase = corev1.PodSucceeded
		case *batchv1.Job:
			o.Status.Conditions = []batchv1.JobCondition{{Type: batchv1.JobComplete, Status: corev1.ConditionTrue}}
		}
	}
	c.recorder.SeeRemoval(c.moment(at), o)
}

// pods returns the lives of the pods whose owners are replayed, and the last of their moments.
func (c *converter) pods(lifetimes []lifetime) (pods []*history.Pod, end history.Moment) {
	counts := map[history.Ref]int{}
	for _, l := range lifetimes {
		versions := c.versions[l.owner]
		if len(versions) == 0 {
			c.recorder.Omit("pods of objects that are not replayed")
			continue
		}
		later, _ := slices.BinarySearchFunc(versions, l.start+1, func(v applied, at int64) int { return cmp.Compare(v.at, at) })
		v := versions[max(later-1, 0)]
		p := &history.Pod{Name: l.owner.Name, Owner: l.owner, Image: v.image}
		if counts[l.owner]++; l.owner.Kind != api.Pods.Kind {
			p.Name = fmt.Sprintf("%s-%d", p.Name, counts[l.owner])
		}
		for stage := range p.At {
			p.At[stage] = history.Never
		}
		if p.At[history.Running] = c.moment(l.start); l.end != 0 && v.ends {
			p.At[history.Ended] = c.moment(l.end)
		}
		pods, end = append(pods, p), max(end, p.At[history.Running], p.At[history.Ended])
	}
	return pods, end
}
