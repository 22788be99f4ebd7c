package manifests

import (
	"encoding/json"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/volume"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
	"github.com/fauxkube/fauxkube/scenarios/manifests/needs"
)

// hasRun reports whether the status of an object shows that it has worked in a cluster. What it refers to must have existed there.
func hasRun(o api.Object) bool {
	switch o := o.(type) {
	case *corev1.Pod:
		return o.Status.Phase == corev1.PodRunning || o.Status.Phase == corev1.PodSucceeded
	case *corev1.PersistentVolumeClaim:
		return o.Status.Phase == corev1.ClaimBound
	case *batchv1.Job:
		return o.Status.Succeeded+api.Deref(o.Status.Ready, 0) > 0
	case *batchv1.CronJob:
		return o.Status.LastSuccessfulTime != nil
	}
	replicas, _ := api.ReplicasOf(o)
	return replicas.Available > 0
}

// Provided returns the objects of the manifests and of the platform, and the Secrets that add-ons create.
func (in *Version) Provided() map[reports.Ref]bool {
	given := RefSet(in.WithPlatform())
	for _, s := range NamedSecrets(in.All()) {
		if !s.Merges {
			given[Refs(api.Secrets, s.Source.GetNamespace(), s.Name)[0]] = true
		}
	}
	return given
}

// assumeReferences adds the missing objects, such as Secrets, that the objects in ran refer to. Those have worked in a real
// cluster, so what they refer to existed there. Each is inserted before the first object that needs it.
func (r *reader) assumeReferences(ran map[reports.Ref]bool, cluster *Cluster) error {
	given := r.Provided()
	list := needs.List{Has: func(ref reports.Ref) bool {
		isClass := ref.Kind == api.StorageClasses.Kind
		return given[ref] || cluster.Object(ref) != nil || isClass && (ref.Name == volume.DefaultClass || cluster != nil)
	}}
	before := map[int][]*needs.Need{}
	for i, m := range r.Plain {
		if known := len(list.All); ran[RefOf(m.Object())] {
			list.Add(m.Object())
			before[i] = list.All[known:]
		}
	}
	var all []kubectl.Manifest
	note := reports.Note{Kind: reports.Assumed, Code: codeAssumedReferences}
	var names []string
	for i, m := range r.Plain {
		assumed, err := manifestsOf(r.scenario, before[i])
		if err != nil {
			return err
		}
		for _, a := range assumed {
			note.Objects, names = append(note.Objects, RefOf(a.Object())), append(names, Identity(a))
		}
		all = append(append(all, assumed...), m)
	}
	if len(names) > 0 {
		note.Message = fmt.Sprintf("assumed that these exist, because objects that ran in a cluster need them: %s", format.Abridge(names))
		r.scenario.AddNote(note)
		r.Plain, r.rewritten = all, true
	}
	return nil
}

// manifestsOf returns the smallest objects that satisfy the needs.
func manifestsOf(s *format.Scenario, all []*needs.Need) (objects []kubectl.Manifest, _ error) {
	var documents [][]byte
	for _, n := range all {
		for _, o := range n.Objects() {
			o.GetObjectKind().SetGroupVersionKind(api.ResourceOf(o).GroupVersionKind())
			text, err := json.Marshal(o)
			if err != nil {
				return nil, err
			}
			documents = append(documents, text)
		}
		if grant := n.Grant(); grant != "" {
			documents = append(documents, []byte(grant))
		}
	}
	files := kubectl.Files{Minor: int(versions.Parse(s.Spec.Kubernetes)), Assumed: func(*addons.Kind) {}} // The run installs definitions.
	for _, text := range documents {
		parsed, err := kubectl.ParseManifests("assumed objects", text, metav1.NamespaceDefault, false, files)
		if err != nil {
			return nil, err
		}
		objects = append(objects, parsed...)
	}
	return objects, nil
}
