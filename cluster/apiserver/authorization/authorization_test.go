package authorization

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
)

// world is a Source whose default roles have not been written. cluster/oracle/authorization compares decisions with upstream's.
type world []api.Object

func (w world) Get(r *api.Resource, namespace, name string) api.Object {
	if i := slices.IndexFunc(w, func(o api.Object) bool { return nameOf(o) == objectName{r, namespace, name} }); i >= 0 {
		return w[i]
	}
	return nil
}

func (w world) Each(r *api.Resource, namespace string, visit func(api.Object) bool) {
	for _, o := range w {
		if api.ResourceOf(o) == r && (namespace == "" || o.GetNamespace() == namespace) && !visit(o) {
			return
		}
	}
}

func (world) AnyPodOn(string, func(*corev1.Pod) bool) bool { return false }
func (world) HasDefaults() bool                            { return false }
func (world) Unready() error                               { return nil }

func granting(user string, rules ...rbacv1.PolicyRule) world {
	m := metav1.ObjectMeta{Name: "test"}
	return world{
		&rbacv1.ClusterRole{ObjectMeta: m, Rules: rules},
		&rbacv1.ClusterRoleBinding{ObjectMeta: m, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: m.Name}, Subjects: []rbacv1.Subject{{Kind: "User", Name: user}}},
	}
}

func rule(words ...string) rbacv1.PolicyRule { return parseRule(words) }

func TestWhatIsAllowedForOneNameIsNotRememberedForOthers(t *testing.T) {
	a, u := New(granting("jane", rule("get", "core", "secrets", "a")), 0, nil), api.NewComponent("jane")
	for _, name := range []string{"a", "b", "a"} {
		if err := a.Check(&api.Request{Resource: api.Secrets, Namespace: "x", Name: name, User: u}); (err == nil) != (name == "a") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestWhatARoleAllowsIsRememberedOnlyForItsNamespaceAndUntilItChanges(t *testing.T) {
	m := metav1.ObjectMeta{Namespace: "x", Name: "test"}
	role := &rbacv1.Role{ObjectMeta: m, Rules: []rbacv1.PolicyRule{rule("get", "core", "secrets")}}
	binding := &rbacv1.RoleBinding{ObjectMeta: m, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: m.Name}, Subjects: []rbacv1.Subject{{Kind: "User", Name: "jane"}}}
	a, u := New(world{role, binding}, 0, nil), api.NewComponent("jane")
	may := func(verb api.Verb, namespace string) bool {
		return a.Check(&api.Request{Verb: verb, Resource: api.Secrets, Namespace: namespace, Name: "a", User: u}) == nil
	}
	if !may(api.VerbGet, "x") || may(api.VerbGet, "y") || may(api.VerbDelete, "x") {
		t.Error("want only get in x")
	}
	role.Rules = nil
	if a.Changed(api.Roles); may(api.VerbGet, "x") {
		t.Error("get is still allowed")
	}
}

func TestARuleIsForItsGroupOnly(t *testing.T) {
	a, u := New(granting("jane", rule("get", "core", "events")), 0, nil), api.NewComponent("jane")
	for _, r := range []*api.Resource{api.Events, api.EventsV1} {
		if err := a.Check(&api.Request{Resource: r, Namespace: "x", Name: "a", User: u}); (err == nil) != (r == api.Events) {
			t.Errorf("%s: %v", r, err)
		}
	}
}

func TestUsualRequestsAllocateNothing(t *testing.T) {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "x", Name: "a"}, Spec: corev1.PodSpec{NodeName: "n"}}
	a, kubelet := New(world{pod}, 0, nil), api.NewComponent("system:node:n", "system:nodes")
	for _, r := range []*api.Request{
		{Verb: api.VerbCreate, Resource: api.Pods, Subresource: "binding", Namespace: "x", Name: "a", User: api.NewComponent("system:kube-scheduler")},
		{Verb: api.VerbGet, Resource: api.Pods, Namespace: "x", Name: "a", User: kubelet},
		{Verb: api.VerbUpdate, Resource: api.Leases, Namespace: corev1.NamespaceNodeLease, Name: "n", User: kubelet},
		{Verb: api.VerbCreate, Resource: api.Events, Namespace: "x", User: kubelet},
	} {
		var err error
		if n := testing.AllocsPerRun(10, func() { err = a.Check(r) }); n > 0 || err != nil {
			t.Errorf("%s %s: %v allocations, error %v", r.Verb, r.Resource, n, err)
		}
	}
}

func TestImpersonationNeedsPermissions(t *testing.T) {
	constrained := []rbacv1.PolicyRule{rule("impersonate:user-info", ".authentication", "users,groups"), rule("impersonate-on:user-info:list", "core", "pods")}
	named := []rbacv1.PolicyRule{rule("impersonate", "core", "users", "bob")}
	for _, c := range []struct {
		rules   []rbacv1.PolicyRule
		as      *api.User
		verb    string
		allowed bool
	}{
		{named, api.NewUser("bob"), "delete", true},
		{named, api.NewUser("eve"), "list", false},
		{named, api.NewUser("bob", "dev"), "list", false},
		{named, &api.User{Name: "bob", UID: "1"}, "list", false},
		{constrained, api.NewUser("bob", "dev"), "list", true},
		{constrained, api.NewUser("bob"), "delete", false},
		{constrained, api.NewUser("bob", "system:masters"), "list", false},
		{constrained, api.NewUser("system:serviceaccount:x:a"), "list", false},
	} {
		a := New(granting("jane", c.rules...), 0, nil)
		u, err := a.Impersonate(Question{User: &api.User{Name: "jane", Restricted: true, As: c.as}, Verb: c.verb, Resource: "pods"})
		if c.allowed && (err != nil || u.Name != c.as.Name || !u.Restricted) || !c.allowed && !apierrors.IsForbidden(err) {
			t.Errorf("%s as %+v with %v: %v, %v", c.verb, c.as, c.rules, u, err)
		}
	}
}

func TestTheRolesOfAnOlderClusterAreUpgraded(t *testing.T) {
	old := &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: "system:kube-scheduler"}, Rules: []rbacv1.PolicyRule{rule("get", "a.test", "things")}}
	may := func(role api.Object, group, resource string) bool {
		a := New(world{role}, 0, nil)
		allowed, _ := a.Ask(Question{User: api.NewComponent(old.Name), Verb: "get", Group: group, Resource: resource})
		return allowed
	}
	if upgraded := Upgraded(old); may(old, "", "nodes") || !may(upgraded, "", "nodes") || !may(upgraded, "a.test", "things") {
		t.Errorf("%v became %v", old, upgraded)
	}
	for _, o := range Defaults(0, nil) {
		if changed := Reconcile(o, o); changed != nil {
			t.Errorf("a default object is reconciled to %v", changed)
		}
	}
}

// Each process reads the default roles once.
func BenchmarkParseDefaults(b *testing.B) {
	for b.Loop() {
		parseDefaults(defaultsText)
	}
}

func BenchmarkCheck(b *testing.B) {
	a := New(world{}, 0, nil)
	r := &api.Request{Verb: api.VerbCreate, Resource: api.Pods, Subresource: "binding", Namespace: "x", Name: "a", User: api.NewComponent("system:kube-scheduler")}
	for b.Loop() {
		if err := a.Check(r); err != nil {
			b.Fatal(err)
		}
	}
}

func TestObjectionsNameTheirAuthorizerFromVersion37(t *testing.T) {
	q := Question{User: api.NewComponent("system:node:n", "system:nodes"), Verb: "get", Resource: "secrets", Namespace: "x", Name: "a"}
	for minor, prefix := range map[int]string{36: "", 37: "node: "} {
		if _, got := New(world{}, minor, nil).Ask(q); got != prefix+"no relationship found between node 'n' and this object" {
			t.Errorf("v1.%d gives %q", minor, got)
		}
	}
}
