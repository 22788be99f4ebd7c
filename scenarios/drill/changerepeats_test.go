package drill

import (
	"strings"
	"testing"
)

func TestTheLastOfTwoApplicationsWithOneNameCounts(t *testing.T) {
	child := func(path string) string {
		return with(withArgo("", "automated: {prune: true}", "")["app.yaml"], "name: shop", "name: child", "path: apps", "path: "+path)
	}
	repository := func(children string) tree {
		files := withArgo("", "automated: {prune: true}", children)
		files["first/shop.yaml"] = withSharedClaim(shop, "files")
		files["second/settings.yaml"] = settings
		return files
	}
	stateless := func(children string) tree {
		files := repository(children)
		files["first/shop.yaml"] = shop
		return files
	}
	old := repository(child("first"))
	checkChanges(t, []changeCase{
		{name: "added last", old: old, present: repository(child("first") + "---" + child("second")),
			want: []string{"destroyed-by-change"}, says: "is given twice"},
		{name: "without data", old: stateless(child("first")), present: stateless(child("first") + "---" + child("second")),
			want: []string{"destroyed-by-change"}, says: "the change deletes it, because application argocd/child is given twice"},
		{name: "moved on purpose", old: stateless(child("first")), present: stateless(child("second"))},
		{name: "added first", old: old, present: repository(child("second") + "---" + child("first")), says: "is given twice"},
	})
}

func TestAHookInterruptsItsServiceWithAnyDeployment(t *testing.T) {
	const hook = "annotations: {helm.sh/hook: 'pre-install,pre-upgrade'}, name: web, namespace"
	hooked := strings.Replace(shop, "name: web, namespace", hook, 1)
	chart := func(text string) tree { return tree{"chart": text} }
	old, present := chart(hooked+settings), chart(hooked+with(settings, "a: b", "a: c"))
	r := drillChange(t, changeOfTrees(t, old, present), Options{Skip: allBut()})
	if r.Failed() {
		t.Errorf("the old version does the same:\n%s", textOf(t, r))
	}
	tracked := with(hooked, "selector: {app: web}, ports", "selector: {app: web, track: one}, ports")
	cutOff := []string{"service-cut-off"}
	checkDeployments(t, []changeCase{
		{name: "new hook", old: chart(shop + settings), present: present, want: []string{"ineffective"}},
		{name: "slower start", old: old, present: chart(with(hooked, "Seconds: 20", "Seconds: 200") + settings), want: cutOff},
		{name: "ignored annotation", old: plain(tracked), present: plain(with(tracked, "one", "two")), want: cutOff},
	})
}
