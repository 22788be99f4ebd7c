package twin

import (
	"cmp"
	"maps"
	"slices"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/cluster/controller/history"
)

const (
	revisionLabel = appsv1.ControllerRevisionHashLabelKey
	// generationLabel is the older way in which a DaemonSet's pod names its template.
	generationLabel = "pod-template-generation"
)

// The controllers of StatefulSets and DaemonSets find the current revision by comparing bytes, which change with every new default and
// with redaction. So the model finds out which revision was current, and writes its data anew.

// revisions are those of one set, by the value of the label with which pods name them.
type revisions struct {
	*builder
	set    api.Object
	byHash map[string]*appsv1.ControllerRevision
	pods   []*corev1.Pod
}

// alignSets prepares the templates and revisions of StatefulSets and DaemonSets.
func (b *builder) alignSets() {
	for _, set := range all[*appsv1.StatefulSet](b, api.StatefulSets) {
		r, s := b.revisionsOf(set), &set.Status
		current := r.matching()
		switch observed := s.ObservedGeneration >= set.Generation; {
		case observed && s.UpdateRevision != "" && (s.UpdatedReplicas == 0 || len(r.pods) == 0 || len(r.podsWith(s.UpdateRevision)) > 0):
			current = s.UpdateRevision
		case current == "":
			current = r.guess(s.ObservedGeneration, s.UpdatedReplicas)
		}
		s.UpdateRevision = cmp.Or(current, set.Name[:min(len(set.Name), 52)]+"-"+api.TemplateHash(&set.Spec.Template, nil, int(b.Minor)))
		if len(r.podsWith(s.CurrentRevision)) == 0 && r.byHash[s.CurrentRevision] == nil {
			s.CurrentRevision = s.UpdateRevision
			if i := slices.IndexFunc(r.pods, func(p *corev1.Pod) bool { return cmp.Or(p.Labels[revisionLabel], s.UpdateRevision) != s.UpdateRevision }); i >= 0 {
				s.CurrentRevision = r.pods[i].Labels[revisionLabel]
			}
		}
		r.align(s.UpdateRevision, s.CurrentRevision)
		for _, pod := range r.pods {
			if pod.Labels[appsv1.StatefulSetPodNameLabel] == "" {
				pod.Labels = api.With(pod.Labels, appsv1.StatefulSetPodNameLabel, pod.Name)
			}
			addClaimVolumes(set, pod)
		}
	}
	for _, set := range all[*appsv1.DaemonSet](b, api.DaemonSets) {
		b.alignDaemonSet(set)
	}
}

// addClaimVolumes gives a pod the volumes for the claims of its StatefulSet. The controller fails on a pod without them.
func addClaimVolumes(set *appsv1.StatefulSet, pod *corev1.Pod) {
	for i := range set.Spec.VolumeClaimTemplates {
		name := set.Spec.VolumeClaimTemplates[i].Name
		if !slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == name }) {
			pod.Spec.Volumes = api.Append(pod.Spec.Volumes, corev1.Volume{Name: name, VolumeSource: corev1.VolumeSource{
				PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: name + "-" + pod.Name},
			}})
		}
	}
}

func (b *builder) alignDaemonSet(set *appsv1.DaemonSet) {
	r, current := b.revisionsOf(set), ""
	generation, highest := set.Annotations[appsv1.DeprecatedTemplateGeneration], 1
	for _, pod := range r.pods {
		if generation != "" && pod.Labels[generationLabel] == generation {
			current = pod.Labels[revisionLabel]
		}
		n, _ := strconv.Atoi(pod.Labels[generationLabel])
		highest = max(highest, n)
	}
	if current == "" {
		current = r.matching()
	}
	if current == "" {
		current = r.guess(set.Status.ObservedGeneration, set.Status.UpdatedNumberScheduled)
	}
	if generation == "" {
		if current == "" && len(r.pods) > 0 {
			highest++
		}
		set.Annotations = api.With(set.Annotations, appsv1.DeprecatedTemplateGeneration, strconv.Itoa(highest))
	}
	r.align(cmp.Or(current, api.TemplateHash(&set.Spec.Template, new(int32(len(r.byHash)+1)), int(r.Minor))), "")
}

func (b *builder) revisionsOf(set api.Object) *revisions {
	r := &revisions{builder: b, set: set, byHash: map[string]*appsv1.ControllerRevision{}, pods: b.podsOf(set)}
	for _, revision := range ownedBy[*appsv1.ControllerRevision](b, set) {
		hash := revision.Name
		if api.ResourceOf(set) == api.DaemonSets {
			hash = cmp.Or(revision.Labels[revisionLabel], hash)
		}
		if r.byHash[hash] != nil {
			b.remove(revision)
			continue
		}
		r.byHash[hash] = revision
	}
	return r
}

func (r *revisions) podsWith(hash string) []*corev1.Pod {
	return slices.DeleteFunc(slices.Clone(r.pods), func(p *corev1.Pod) bool { return hash == "" || p.Labels[revisionLabel] != hash })
}

// newestFirst returns the hashes of the revisions.
func (r *revisions) newestFirst() []string {
	return slices.SortedFunc(slices.Values(api.SortedKeys(r.byHash)), func(x, y string) int { return history.Compare(r.byHash[y], r.byHash[x]) })
}

// matching returns the newest revision that has the template of the set, or "".
func (r *revisions) matching() string {
	for _, hash := range r.newestFirst() {
		if t := templateIn(r.byHash[hash]); t != nil && api.Same(t, api.PodTemplate(r.set)) {
			return hash
		}
	}
	return ""
}

// guess returns the current revision from the pods and the status of the set, or "" if no pod has it.
func (r *revisions) guess(observedGeneration int64, updated int32) string {
	if observedGeneration != 0 && (observedGeneration < r.set.GetGeneration() || updated == 0) {
		return ""
	}
	like := slices.DeleteFunc(slices.Clone(r.pods), func(p *corev1.Pod) bool { return !sameImages(api.PodSpecOf(r.set), &p.Spec) })
	if len(like) == 0 && updated > 0 { // Admission has changed the images.
		like = r.pods
	}
	if pod := newest(like); pod != nil {
		return pod.Labels[revisionLabel]
	}
	return ""
}

// templateIn returns the template of a revision with today's defaults, or nil if it has none.
func templateIn(revision *appsv1.ControllerRevision) *corev1.PodTemplateSpec {
	t, err := history.Template(revision)
	if err != nil || len(t.Spec.Containers) == 0 {
		return nil
	}
	return api.PodTemplate(registry.For(api.ReplicaSets).Defaulted(&appsv1.ReplicaSet{Spec: appsv1.ReplicaSetSpec{Template: *t}}))
}

// align writes the current revision and those that pods or a roll-out still need. kept may be empty.
func (r *revisions) align(current, kept string) {
	needed, template := map[string]bool{kept: true}, api.PodTemplate(r.set)
	var older []*corev1.Pod
	for _, pod := range r.pods {
		if pod.Labels[revisionLabel] == "" {
			pod.Labels = api.With(pod.Labels, revisionLabel, current)
		}
		if needed[pod.Labels[revisionLabel]] = true; pod.Labels[revisionLabel] != current {
			older = append(older, pod)
		}
	}
	delete(needed, "")
	delete(needed, current)
	former := map[string]*corev1.PodTemplateSpec{}
	for _, hash := range api.SortedKeys(needed) {
		former[hash] = r.formerTemplate(hash)
	}
	injected := r.injectedInto(older)
	if injected != nil {
		injected.template = &former[injected.pod.Labels[revisionLabel]].Spec
	}
	r.prepare(r.set, template, r.podsWith(current), injected)
	patch, number := history.Patch(template), int64(0)
	for _, hash := range api.SortedKeys(r.byHash) {
		if hash != current && former[hash] == nil && history.Holds(r.byHash[hash], patch) {
			former[hash] = template.DeepCopy()
		}
	}
	for _, hash := range api.SortedKeys(former) {
		t := former[hash]
		if r.prepare(r.set, t, r.podsWith(hash), nil); api.Same(t, template) {
			t.Annotations = api.With(t.Annotations, formerAnnotation, hash)
		}
		r.ensure(hash).Data.Raw = history.Patch(t)
	}
	for hash, revision := range r.byHash { //sim:unordered a maximum
		if hash != current {
			number = max(number, revision.Revision)
		}
	}
	revision := r.ensure(current)
	revision.Data.Raw, revision.Revision = patch, max(revision.Revision, number+1)
}

// formerTemplate returns the template of an old revision. If the dump lacks it, it is the present one with the images of the old pods.
func (r *revisions) formerTemplate(hash string) *corev1.PodTemplateSpec {
	if revision := r.byHash[hash]; revision != nil {
		if t := templateIn(revision); t != nil {
			return t
		}
	}
	t := api.PodTemplate(r.set).DeepCopy()
	if pod := newest(r.podsWith(hash)); pod != nil {
		for _, c := range containersOf(&t.Spec) {
			if old := containerNamed(&pod.Spec, c.Name); old != nil {
				c.Image = old.Image
			}
		}
	}
	return t
}

// ensure returns a revision, which it assumes if the dump lacks it.
func (r *revisions) ensure(hash string) *appsv1.ControllerRevision {
	revision := r.byHash[hash]
	if revision == nil {
		m := metav1.ObjectMeta{Name: hash, Namespace: r.set.GetNamespace(), CreationTimestamp: r.set.GetCreationTimestamp()}
		if api.ResourceOf(r.set) == api.DaemonSets {
			m.Name, m.Labels = r.set.GetName()+"-"+hash, map[string]string{revisionLabel: hash}
		}
		if namesake := get[api.Object](r.builder, api.ControllerRevisions, m.Namespace, m.Name); namesake != nil {
			r.remove(namesake)
		}
		revision = assume(r.builder, &appsv1.ControllerRevision{ObjectMeta: m, Revision: 1})
		r.own(r.set, revision)
		r.byHash[hash] = revision
	}
	if !selectorOf(r.set).Matches(labelsOf(revision)) || len(revision.Labels) == 0 {
		merged := maps.Clone(api.PodTemplate(r.set).Labels)
		if hash, ok := revision.Labels[revisionLabel]; ok {
			merged = api.With(merged, revisionLabel, hash)
		}
		revision.Labels = merged
	}
	return revision
}
