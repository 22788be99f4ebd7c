package missing

import (
	"fmt"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
	"github.com/fauxkube/fauxkube/scenarios/observe/health"
)

// root is what the causes of several findings have in common if they were traced to the same object.
type root struct {
	key     reports.CauseKey
	witness reports.Ref
}

func rootOf(c *reports.RootCause) root { return root{c.Key(), c.Witness} }

// AddTo adds the finding to a report, if the run has failed for something on the list. All findings that go back to the list then share
// one cause. complete adds what all findings of the run have.
func (l *List) AddTo(report *reports.Report, complete func(reports.Finding) reports.Finding) {
	explained := slices.DeleteFunc(report.Findings(), func(f reports.Finding) bool { return f.Cause == nil || !l.explains(&f) })
	if !slices.ContainsFunc(explained, func(f reports.Finding) bool { return !f.Undecided }) {
		return
	}
	roots := map[root]bool{}
	for i := range explained {
		roots[rootOf(explained[i].Cause)] = true
	}
	shared := *explained[0].Cause
	if lead := report.Lead(); roots[rootOf(lead.Cause)] {
		shared = *lead.Cause
	}
	if len(l.things) > 1 || shared.Kind == reports.CauseUntraced {
		shared = l.cause()
	}
	report.Add(complete(l.finding()))
	report.SetCauses(func(f *reports.Finding) reports.RootCause {
		switch {
		case f.Code == Code:
			return shared
		case !roots[rootOf(f.Cause)], f.Cause.Key() == shared.Key():
			return *f.Cause
		}
		own := shared
		own.Witness = f.Cause.Witness
		return own
	})
}

// cause returns the list as a cause.
func (l *List) cause() reports.RootCause {
	text := fmt.Sprintf("the manifests need %d things that neither they nor the cluster have", len(l.things))
	if len(l.things) == 1 {
		text = fmt.Sprintf("the manifests need %s, which neither they nor the cluster have", l.names[0])
	}
	return reports.RootCause{Kind: reports.CauseMissing, Code: Code, Text: text}
}

// explains reports whether the cause of a finding is on the list.
func (l *List) explains(f *reports.Finding) bool {
	c := f.Cause
	switch c.Kind {
	case reports.CauseMissing, reports.CauseField: // The latter is the kind for a namespace.
		return l.contains(c.Object)
	case reports.CauseScheduling:
		lacks := l.lacksAny(c.Witness, api.Nodes, api.PersistentVolumeClaims, api.ResourceClaims, api.DeviceClasses)
		return c.Field != "schedulerName" && (lacks || l.lacksStorage(c.Witness))
	case reports.CauseState:
		if c.Witness.Kind == api.Jobs.Kind && len(l.lacks[l.workloadOf(c.Witness)]) > 0 { // Its pods have waited until its deadline.
			return true
		}
		return l.lacksStorage(c.Witness) || !l.hasNode(c.Witness) && l.lacksAny(c.Witness, api.Nodes, api.DeviceClasses)
	case reports.CauseUntraced:
		return l.explainsUntraced(f)
	}
	return false
}

// explainsUntraced reports whether the list explains a finding that no decision of a component leads to, or several.
func (l *List) explainsUntraced(f *reports.Finding) bool {
	all := func(is func(reports.Ref) bool) bool {
		return len(f.Objects) > 0 && !slices.ContainsFunc(f.Objects, func(ref reports.Ref) bool { return !is(ref) })
	}
	switch {
	case f.Code == reports.CodeStepFailed && f.Reason == "NotFound":
		isMissing := func(name string) bool { return l.contains(refs.To(api.Namespaces, name)) }
		return all(func(ref reports.Ref) bool { return isMissing(ref.Namespace) }) ||
			slices.ContainsFunc(l.Namespaces, func(c Check) bool { return c.Step == f.Subject && isMissing(c.Namespace) })
	case f.Code == reports.CodeIneffective && f.Reason == "NoBackend":
		return all(func(ref reports.Ref) bool { return l.lacksAny(ref, api.Services) })
	case f.Code == reports.CodeIneffective && f.Reason == "NoNodes", f.Code == reports.CodePodLost:
		return all(func(ref reports.Ref) bool { return l.lacksAny(ref, api.Nodes) })
	case f.Code == reports.CodeNotReady, f.Code == reports.CodeExpectationOverdue:
		return all(func(ref reports.Ref) bool { return l.lacksStorage(ref) || len(l.lacks[l.workloadOf(ref)]) > 0 })
	}
	return false
}

// lacksAny reports whether an object or its workload needs something missing of one of the kinds.
func (l *List) lacksAny(ref reports.Ref, kinds ...*api.Resource) bool {
	lacked := l.lacks[l.workloadOf(ref)]
	return slices.ContainsFunc(kinds, func(r *api.Resource) bool { return slices.Contains(lacked, r.Kind) })
}

func (l *List) workloadOf(ref reports.Ref) reports.Ref {
	if _, o, exists := refs.Get(l.Store, ref); exists && len(l.lacks[ref]) == 0 {
		return health.OwnerOf(l.Store, o).Ref
	}
	return ref
}

// hasNode reports whether an object is a pod on a node that exists.
func (l *List) hasNode(ref reports.Ref) bool {
	_, o, _ := refs.Get(l.Store, ref)
	pod, isPod := o.(*corev1.Pod)
	if !isPod {
		return false
	}
	_, exists := l.Store.Get(api.Nodes, pod.Spec.NodeName)
	return exists
}

// lacksStorage reports whether an object is a claim whose class or volume is missing, or a pod or Job that waits for such a claim.
// A controller may have created the claim.
func (l *List) lacksStorage(ref reports.Ref) bool {
	_, o, _ := refs.Get(l.Store, ref)
	switch o := o.(type) {
	case *corev1.PersistentVolumeClaim:
		needed := needs.List{Has: func(ref reports.Ref) bool { return !l.contains(ref) }}
		needed.Add(o)
		return len(needed.All) > 0
	case *corev1.Pod:
		return o.Spec.NodeName == "" && l.waitsForStorage(o)
	case *batchv1.Job:
		return l.waitsForStorage(&corev1.Pod{ObjectMeta: o.ObjectMeta, Spec: o.Spec.Template.Spec})
	}
	return false
}

func (l *List) waitsForStorage(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		claim, _ := api.ClaimOf(pod, &v)
		return l.lacksStorage(refs.To(api.PersistentVolumeClaims, api.Key(pod.Namespace, claim)))
	})
}
