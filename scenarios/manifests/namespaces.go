package manifests

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
)

// BuiltInNamespaces exist in every cluster.
var BuiltInNamespaces = []string{metav1.NamespaceDefault, metav1.NamespaceSystem, metav1.NamespacePublic, corev1.NamespaceNodeLease}

// addNamespaces adds steps that create the namespaces that no manifest creates, or a note about them.
func addNamespaces(s *format.Scenario, in *Version, o Options, run Runner) {
	var created, missing []string
	for _, name := range in.missingNamespaces(o) {
		switch {
		case run.exists(Refs(api.Namespaces, "", name)[0]):
		case o.CreateNamespaces:
			created = append(created, name)
		case slices.Contains(in.Namespaces, name):
			created = append(created, name)
			s.AddNote(reports.Note{
				Kind: reports.Assumed, Code: codeAssumedNamespace, Subject: name, Objects: Refs(api.Namespaces, "", name),
				Message: fmt.Sprintf("assumed that the namespace %s exists, without labels, quotas or limits", name),
			})
		default:
			missing = append(missing, name)
		}
	}
	in.CreatedFirst = created
	if len(created) > 0 {
		s.Spec.Steps = []format.Step{
			stepFor(format.RoleNamespaces, run.Kubectl(creations(created)...)),
			// Pods are refused until a controller has made their namespace's service account.
			{Name: "accounts", Do: run.Wait(accounts(created)), Within: format.Duration(time.Minute)},
		}
	}
	if len(missing) > 0 && (in.Sync == nil || len(in.Sync.Units) == 0) { // A repository must create them, or have stubs.
		s.AddNote(reports.Note{
			Kind: reports.Remark, Code: codeMissingNamespace, Objects: Refs(api.Namespaces, "", missing...),
			Message: fmt.Sprintf("no manifest creates the namespace %s before it is used; --create-namespaces does", strings.Join(missing, ", ")),
		})
	}
}

// missingNamespaces returns those that no manifest creates before they are used. What units create comes too late for the user's chart.
func (in *Version) missingNamespaces(o Options) []string {
	all := in.WithPlatform()
	missing := MissingNamespaces(all)
	if in.Sync == nil {
		return missing
	}
	c := &in.Chart
	given := slices.Concat(in.platformNamespaces(), InKindOrder(in.Sync.given), ObjectsOf(c.Before), c.Objects, ObjectsOf(c.after))
	for _, name := range MissingNamespaces(given) {
		if o.CreateNamespaces || slices.Contains(in.Namespaces, name) {
			missing = AppendNew(missing, name)
		}
	}
	created := RefSet(all)
	for _, u := range in.Sync.Units {
		for _, name := range append(in.Sync.toolNamespaces(u), in.Sync.storageNamespace(u)...) {
			if !created[Refs(api.Namespaces, "", name)[0]] {
				missing = AppendNew(missing, name)
			}
		}
	}
	return missing
}

// MissingNamespaces returns the namespaces that an object uses before any object in the list creates them, in the order of first
// use.
func MissingNamespaces(objects []kubectl.Manifest) []string {
	known := map[string]bool{"": true, metav1.NamespaceDefault: true, metav1.NamespaceSystem: true, metav1.NamespacePublic: true, corev1.NamespaceNodeLease: true}
	var missing []string
	for _, m := range objects {
		if namespace := m.Object().GetNamespace(); !known[namespace] {
			known[namespace], missing = true, append(missing, namespace)
		}
		if m.Resource() == api.Namespaces {
			known[m.Object().GetName()] = true
		}
	}
	return missing
}

func accounts(namespaces []string) string {
	var all []string
	for _, name := range namespaces {
		all = append(all, fmt.Sprintf("exists('ServiceAccount', '%s/default')", name))
	}
	return strings.Join(all, " && ")
}

func creations(namespaces []string) (lines format.Commands) {
	for _, name := range namespaces {
		lines = append(lines, "create namespace "+name)
	}
	return lines
}
