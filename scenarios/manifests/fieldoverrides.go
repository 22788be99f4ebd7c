package manifests

import (
	"bytes"
	"encoding/json"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/stream"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// Some fields work only on a cluster that was prepared for them. The versions of a change are deployed without these fields, and are
// compared with them.

const codePreloaded reports.Code = "image-preloaded"

// Adaptation replaces one field of an object so that the object works on the simulated cluster. The field is in the object's spec,
// or in one element of a list such as containers or ports.
type Adaptation struct {
	Ref reports.Ref
	// list is a key in the spec of the object's pods, or in its own. It is empty for a field of the object's spec.
	list  string
	index int
	Key   string
	// Written is the JSON in the manifest, or nil if the field is not set. deployed is the JSON that replaces it.
	Written, deployed json.RawMessage
}

// Set writes a JSON value to the field in a document. A nil value removes a field of the spec.
func (a Adaptation) Set(document Fields, text json.RawMessage) {
	var value any
	_ = json.Unmarshal(text, &value) // It is a result of JsonOf, or nil.
	if a.list == "" {
		spec := document.At("spec")
		spec[a.Key] = value
		if value == nil {
			delete(spec, a.Key)
		}
		return
	}
	for _, spec := range specsOf(document) {
		list, _ := spec[a.list].([]any)
		if a.index >= len(list) {
			continue
		}
		if element, isMap := list[a.index].(map[string]any); isMap {
			element[a.Key] = value
		}
	}
}

// specsOf returns the spec of an object, and the places where workloads have that of their pods. These may be nil.
func specsOf(document Fields) []Fields {
	outer := document.At("spec")
	return []Fields{outer, outer.At("template", "spec"), outer.At("jobTemplate", "spec", "template", "spec")}
}

// adapted applies the adaptations to the objects, if the Variant allows that, and records them.
func (r *reader) adapted(objects []kubectl.Manifest) []kubectl.Manifest {
	for i, m := range objects {
		if m.Object() == nil || !r.variant.Adapts {
			continue
		}
		o := m.Object()
		for _, a := range slices.Concat(r.preloadedImages(o), r.unusualNodePorts(o), r.balancerClass(o), r.variant.adaptationsOf(o)) {
			edited, err := objects[i].Edited(func(document map[string]any) { a.Set(document, a.deployed) })
			if err != nil {
				r.problems = append(r.problems, err)
				break
			}
			objects[i] = edited
			r.Adaptations = append(r.Adaptations, a)
		}
	}
	return objects
}

// preloadedImages replaces imagePullPolicy: Never, on the assumption that the nodes have these images. It does not do so for a
// workload whose old version pulled all its images.
func (r *reader) preloadedImages(o api.Object) (all []Adaptation) {
	spec := api.PodSpecOf(o)
	if spec == nil || slices.Contains(r.variant.Pulling, RefOf(o)) {
		return nil
	}
	add := func(list string, containers []corev1.Container) {
		for i, c := range containers {
			if c.ImagePullPolicy != corev1.PullNever {
				continue
			}
			all = append(all, Adaptation{RefOf(o), list, i, "imagePullPolicy", JsonOf(corev1.PullNever), JsonOf(corev1.PullIfNotPresent)})
			message := "every node is assumed to have the image " + c.Image + ", which is never pulled"
			r.scenario.AddNote(reports.Note{Kind: reports.Assumed, Code: codePreloaded, Subject: c.Image, Message: message})
		}
	}
	add("initContainers", spec.InitContainers)
	add("containers", spec.Containers)
	return all
}

// unusualNodePorts lets the API server choose the ports that are outside of its default range, if the old version has such ports.
func (r *reader) unusualNodePorts(o api.Object) (all []Adaptation) {
	const first, last, highest = 30000, 32767, 65535
	service, isService := o.(*corev1.Service)
	isShown := r.variant.IsOld || len(r.variant.Unusual) > 1 || slices.Contains(r.variant.Unusual, RefOf(o)) // One may be a mistake.
	if !isService || !isShown {
		return nil
	}
	if service.Spec.Type != corev1.ServiceTypeNodePort && service.Spec.Type != corev1.ServiceTypeLoadBalancer {
		return nil
	}
	for i, p := range service.Spec.Ports {
		if p.NodePort > 0 && p.NodePort < first || p.NodePort > last && p.NodePort <= highest {
			all = append(all, Adaptation{RefOf(o), "ports", i, "nodePort", JsonOf(p.NodePort), JsonOf(0)})
		}
	}
	if len(all) > 0 && !r.variant.IsOld {
		r.Doubts = append(r.Doubts, Doubt{RefOf(o), "its nodePort is outside of 30000-32767, and the range of your cluster is not known"})
	}
	return all
}

// balancerClass removes loadBalancerClass from the Services in Allowances.Unclassed.
func (r *reader) balancerClass(o api.Object) []Adaptation {
	service, isService := o.(*corev1.Service)
	if !isService || service.Spec.LoadBalancerClass == nil || !slices.Contains(r.variant.Unclassed, RefOf(o)) {
		return nil
	}
	return []Adaptation{{Ref: RefOf(o), Key: "loadBalancerClass", Written: JsonOf(*service.Spec.LoadBalancerClass)}}
}

// decrypted puts placeholders into objects that SOPS has encrypted and that no unit of Flux decrypts. In the real deployment, a
// script or a plugin may decrypt them.
func (r *reader) decrypted(file folders.File) folders.File {
	if !r.variant.Adapts || !bytes.Contains(file.Data, []byte("ENC[AES256_GCM,")) {
		return file
	}
	documents := stream.Split(format.Text(file.Data))
	for i, d := range documents {
		objects, _ := gitops.Parse(folders.File{Path: file.Path, Data: d.Text}, true) // Decoding reports what is wrong.
		if len(objects) == 1 && gitops.RedactEncrypted(objects[0]) {
			documents[i].Text = append(JsonOf(objects[0].Object), '\n')
			r.rewritten = true
			r.doubtAbout(r.refOfDocument(objects[0]), "it is encrypted with SOPS, and the manifests do not show what decrypts it")
		}
	}
	return folders.File{Path: file.Path, Data: flaws.Join(documents...)}
}
