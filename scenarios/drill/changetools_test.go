package drill

import (
	"fmt"
	"slices"
	"testing"
)

// withArgo returns a repository in which an Application with further metadata and a sync policy applies the text.
func withArgo(metadata, policy, text string) tree {
	const application = `
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop, namespace: argocd, %s}
spec:
  project: default
  source: {repoURL: shop, path: apps}
  destination: {server: "https://kubernetes.default.svc", namespace: default}
  syncPolicy: {%s}
`
	return tree{"app.yaml": fmt.Sprintf(application, metadata, policy), "apps/shop.yaml": text}
}

func TestEachToolDeletesWhatItWould(t *testing.T) {
	annotated := func(annotation string) string {
		return shop + with(settings, "namespace: default}", "namespace: default, annotations: {"+annotation+"}}")
	}
	const finalizer = "finalizers: [resources-finalizer.argocd.argoproj.io]"
	both := shop + settings
	for _, c := range []struct {
		name         string
		old, present tree
		deletes      bool
	}{
		{name: "files", old: plain(both), present: plain(shop), deletes: true},
		{name: "Helm", old: tree{"chart": both}, present: tree{"chart": shop}, deletes: true},
		{name: "Helm keeps", old: tree{"chart": annotated("helm.sh/resource-policy: keep")}, present: tree{"chart": shop}},
		{name: "Flux", old: withFlux("prune: true", both), present: withFlux("prune: true", shop), deletes: true},
		{name: "Flux with a mark", old: withFlux("prune: true", annotated("kustomize.toolkit.fluxcd.io/prune: disabled")),
			present: withFlux("prune: true", shop)},
		{name: "unit of Flux", old: withFlux("prune: true", both), present: plain(shop), deletes: true},
		{name: "unit of Flux that orphans", old: withFlux("prune: true, deletionPolicy: Orphan", both), present: plain(shop)},
		{name: "Argo CD", old: withArgo("", "", both), present: withArgo("", "automated: {prune: true}", shop), deletes: true},
		{name: "Argo CD without pruning", old: withArgo("", "", both), present: withArgo("", "automated: {}", shop)},
		{name: "Argo CD with an option", old: withArgo("", "", annotated("argocd.argoproj.io/sync-options: Prune=false")),
			present: withArgo("", "", shop)},
		{name: "Application", old: withArgo("", "", both), present: plain(shop)},
		{name: "Application with a finalizer", old: withArgo(finalizer, "", both), present: plain(shop), deletes: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			d, err := begin(t.Context(), changeOfTrees(t, c.old, c.present), Options{Seed: 1})
			if err != nil || d.result.Change == nil {
				t.Fatalf("no change: %v, %v", err, d)
			}
			var got, want []string
			for _, ref := range d.result.Change.Removed {
				got = append(got, ref.String())
			}
			if c.deletes {
				want = []string{"configmap/default/settings"}
			}
			if !slices.Equal(got, want) {
				t.Errorf("it deletes %q, want %q", got, want)
			}
		})
	}
}
