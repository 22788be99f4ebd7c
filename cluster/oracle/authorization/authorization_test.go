package authorization

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"k8s.io/apiserver/pkg/authorization/union"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/util/feature"
	featuretesting "k8s.io/component-base/featuregate/testing"
	"k8s.io/kubernetes/pkg/auth/nodeidentifier"
	"k8s.io/kubernetes/pkg/features"
	"k8s.io/kubernetes/pkg/registry/rbac/validation"
	"k8s.io/kubernetes/plugin/pkg/auth/authorizer/node"
	"k8s.io/kubernetes/plugin/pkg/auth/authorizer/rbac"
	"k8s.io/kubernetes/plugin/pkg/auth/authorizer/rbac/bootstrappolicy"
	"pgregory.net/rapid"

	"github.com/fauxkube/fauxkube/cluster/api"
	ours "github.com/fauxkube/fauxkube/cluster/apiserver/authorization"
)

func nameOf(o api.Object) string { return api.ResourceOf(o).Kind + " " + api.KeyOf(o) }

func addAll[T any, P interface {
	*T
	api.Object
}](to map[string]api.Object, lists ...[]T) {
	for _, o := range slices.Concat(lists...) {
		to[nameOf(P(&o))] = P(&o)
	}
}

func TestDefaultRolesAreUpstreams(t *testing.T) {
	for _, workloads := range []bool{false, true} {
		t.Run(fmt.Sprint("GenericWorkload=", workloads), func(t *testing.T) {
			featuretesting.SetFeatureGateDuringTest(t, feature.DefaultFeatureGate, features.GenericWorkload, workloads)
			want := map[string]api.Object{}
			addAll(want, bootstrappolicy.ClusterRoles(), bootstrappolicy.ControllerRoles())
			addAll(want, bootstrappolicy.ClusterRoleBindings(), bootstrappolicy.ControllerRoleBindings())
			addAll(want, slices.Collect(maps.Values(bootstrappolicy.NamespaceRoles()))...)
			addAll(want, slices.Collect(maps.Values(bootstrappolicy.NamespaceRoleBindings()))...)
			role := func(name string) *rbacv1.ClusterRole { return want["ClusterRole "+name].(*rbacv1.ClusterRole) }
			role("view").Rules = role("system:aggregate-to-view").Rules // The controller sorts the parts by name.
			role("edit").Rules = slices.Concat(role("system:aggregate-to-edit").Rules, role("view").Rules)
			role("admin").Rules = slices.Concat(role("edit").Rules, role("system:aggregate-to-admin").Rules)
			for _, got := range ours.Defaults(0, map[string]bool{"GenericWorkload": workloads}) {
				byKubeadm := strings.HasPrefix(got.GetName(), "kubeadm:") || got.GetName() == "system:coredns"
				if name := nameOf(got); !byKubeadm && !equality.Semantic.DeepEqual(got, want[name]) {
					t.Errorf("%s is\n%v\nwant\n%v", name, got, want[name])
				}
				delete(want, nameOf(got))
			}
			if len(want) > 0 {
				t.Errorf("missing: %v", api.SortedKeys(want))
			}
		})
	}
}

// objects is the source of both authorizers.
type objects []api.Object

func (all objects) Get(r *api.Resource, namespace, name string) api.Object {
	for _, o := range all {
		if api.ResourceOf(o) == r && o.GetNamespace() == namespace && o.GetName() == name {
			return o
		}
	}
	return nil
}

func (all objects) Each(r *api.Resource, namespace string, visit func(api.Object) bool) {
	for _, o := range all {
		if api.ResourceOf(o) == r && (namespace == "" || o.GetNamespace() == namespace) && !visit(o) {
			return
		}
	}
}

func (all objects) AnyPodOn(node string, matches func(*corev1.Pod) bool) bool {
	return slices.ContainsFunc(list[*corev1.Pod](all, api.Pods, ""), func(p *corev1.Pod) bool { return p.Spec.NodeName == node && matches(p) })
}

func (objects) HasDefaults() bool { return true }
func (objects) Unready() error    { return nil }

func list[T api.Object](all objects, r *api.Resource, namespace string) (found []T) {
	all.Each(r, namespace, func(o api.Object) bool { found = append(found, o.(T)); return true })
	return found
}

func (all objects) GetRole(_ context.Context, namespace, name string) (*rbacv1.Role, error) {
	if o := all.Get(api.Roles, namespace, name); o != nil {
		return o.(*rbacv1.Role), nil
	}
	return nil, apierrors.NewNotFound(rbacv1.Resource("role"), name)
}

func (all objects) GetClusterRole(_ context.Context, name string) (*rbacv1.ClusterRole, error) {
	if o := all.Get(api.ClusterRoles, "", name); o != nil {
		return o.(*rbacv1.ClusterRole), nil
	}
	return nil, apierrors.NewNotFound(rbacv1.Resource("clusterrole"), name)
}

func (all objects) ListRoleBindings(_ context.Context, namespace string) ([]*rbacv1.RoleBinding, error) {
	return list[*rbacv1.RoleBinding](all, api.RoleBindings, namespace), nil
}

func (all objects) ListClusterRoleBindings(context.Context) ([]*rbacv1.ClusterRoleBinding, error) {
	return list[*rbacv1.ClusterRoleBinding](all, api.ClusterRoleBindings, ""), nil
}

// dice draws from small sets of words, so that many questions meet a rule.
type dice struct{ *rapid.T }

func (d dice) one(words ...string) string { return rapid.SampledFrom(words).Draw(d.T, "word") }

func (d dice) some(least int, words ...string) []string {
	return rapid.SliceOfN(rapid.SampledFrom(words), least, 3).Draw(d.T, "words")
}

func (d dice) rules() (rules []rbacv1.PolicyRule) {
	for _, kind := range d.some(0, "resource", "resource", "named", "url") {
		r := rbacv1.PolicyRule{Verbs: d.some(1, "get", "list", "create", "*")}
		if kind == "url" {
			r.NonResourceURLs = d.some(1, "/a", "/a/*", "/b*", "*")
		} else {
			r.APIGroups, r.Resources = d.some(1, "", "apps", "*"), d.some(1, "pods", "secrets", "pods/log", "*/log", "pods/*", "*")
		}
		if kind == "named" {
			r.ResourceNames = d.some(1, "a", "b", "*")
		}
		rules = append(rules, r)
	}
	return rules
}

func (d dice) policy() (all objects) {
	subjects := func() (subjects []rbacv1.Subject) {
		for _, kind := range d.some(0, rbacv1.UserKind, rbacv1.GroupKind, rbacv1.ServiceAccountKind) {
			subjects = append(subjects, rbacv1.Subject{Kind: kind, Name: d.one("a", "b"), Namespace: d.one("", "x", "y")})
		}
		return subjects
	}
	for _, name := range []string{"a", "b"} {
		m := metav1.ObjectMeta{Name: name}
		all = append(all, &rbacv1.ClusterRole{ObjectMeta: m, Rules: d.rules()},
			&rbacv1.ClusterRoleBinding{ObjectMeta: m, Subjects: subjects(), RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: d.one("a", "b", "c")}})
		m.Namespace = d.one("x", "y")
		all = append(all, &rbacv1.Role{ObjectMeta: m, Rules: d.rules()},
			&rbacv1.RoleBinding{ObjectMeta: m, Subjects: subjects(), RoleRef: rbacv1.RoleRef{Kind: d.one("Role", "ClusterRole"), Name: d.one("a", "b", "c")}})
	}
	return all
}

func (d dice) user() *user.DefaultInfo {
	return &user.DefaultInfo{Name: d.one("a", "b", "system:serviceaccount:x:a", "system:serviceaccount:y:b"), Groups: d.some(0, "a", "b", "c")}
}

// withRoles chains authorizers and RBAC, as kube-apiserver does.
func withRoles(t *rapid.T, all objects, first ...union.NamedAuthorizer) authorizer.Authorizer {
	chain, err := union.New(append(first, union.NamedAuthorizer{AuthorizerName: "rbac", Authorizer: rbac.New(all, all, all, all)})...)
	if err != nil {
		t.Fatal(err)
	}
	return chain
}

func compare(t *rapid.T, upstream authorizer.Authorizer, a *ours.Authorizer, q authorizer.AttributesRecord) bool {
	want, wantReason, _ := upstream.Authorize(context.Background(), q)
	if got, reason, _ := a.Authorize(context.Background(), q); got != want || reason != wantReason {
		t.Fatalf("%+v of %+v: %v, %q; want %v, %q", q, q.User, got, reason, want, wantReason)
	}
	return want == authorizer.DecisionAllow
}

func TestRolesDecideAsUpstream(t *testing.T) {
	allowed := 0
	rapid.Check(t, func(t *rapid.T) {
		d := dice{t}
		all := d.policy()
		upstream, a := withRoles(t, all), ours.New(all, 0, nil)
		for range 20 {
			who, q := d.user(), ours.Question{Verb: d.one("get", "list", "delete", "*")}
			q.User = &api.User{Name: who.Name, Groups: who.Groups, Restricted: true}
			if q.IsPath = d.one("url", "", "") != ""; q.IsPath {
				q.Path = d.one("/a", "/a/", "/a/b", "/bc", "/<c>")
			} else {
				q.Group, q.Resource, q.Subresource = d.one("", "apps"), d.one("pods", "secrets", "pods/log", "*"), d.one("", "", "log", "exec")
				q.Namespace, q.Name = d.one("", "x", "y"), d.one("", "a", "c")
			}
			attributes := authorizer.AttributesRecord{
				User: who, Verb: q.Verb, ResourceRequest: !q.IsPath, Path: q.Path, APIGroup: q.Group, Resource: q.Resource, Subresource: q.Subresource,
				Namespace: q.Namespace, Name: q.Name,
			}
			if compare(t, upstream, a, attributes) {
				allowed++
				continue
			}
			_, reason := a.Ask(q)
			if got, want := a.Require(q), responsewriters.ForbiddenStatusError(attributes, reason); !equality.Semantic.DeepEqual(got, want) {
				t.Fatalf("the error is %v, want %v", got, want)
			}
		}
	})
	if allowed == 0 {
		t.Error("nothing was allowed")
	}
}

func TestEscalationIsRefusedAsUpstream(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		d := dice{t}
		all, who := d.policy(), d.user()
		role := &rbacv1.Role{ObjectMeta: metav1.ObjectMeta{Namespace: d.one("x", "y"), Name: "new"}, Rules: d.rules()}
		ctx := request.WithNamespace(request.WithUser(context.Background(), who), role.Namespace)
		escalate := authorizer.AttributesRecord{User: who, Verb: "escalate", ResourceRequest: true, APIGroup: rbacv1.GroupName, Resource: "roles", Namespace: role.Namespace}
		var want error
		if decision, _, _ := rbac.New(all, all, all, all).Authorize(ctx, escalate); decision != authorizer.DecisionAllow {
			if err := validation.ConfirmNoEscalation(ctx, validation.NewDefaultRuleResolver(all, all, all, all), role.Rules); err != nil {
				want = apierrors.NewForbidden(api.Roles.GroupResource(), role.Name, err)
			}
		}
		got := ours.New(all, 0, nil).CheckGrant(&api.User{Name: who.Name, Groups: who.Groups, Restricted: true}, role, nil)
		if fmt.Sprint(got) != fmt.Sprint(want) {
			t.Fatalf("%v\nwant %v", got, want)
		}
	})
}

// pod draws a pod that refers to objects in many ways.
func (d dice) pod(name string) *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: d.one("x", "x", "y"), Name: name}}
	spec := &pod.Spec
	spec.NodeName, spec.ServiceAccountName, spec.Containers = d.one("a", "a", "b"), d.one("a", "b"), make([]corev1.Container, 1)
	for _, way := range d.some(1, "mirror", "pull", "env", "envFrom", "secret", "configMap", "projected", "claim", "ephemeral", "csi", "device") {
		ref := corev1.LocalObjectReference{Name: d.one("a", "b")}
		volume := func(s corev1.VolumeSource) {
			spec.Volumes = append(spec.Volumes, corev1.Volume{Name: "a", VolumeSource: s})
		}
		switch way {
		case "mirror":
			pod.Annotations = map[string]string{corev1.MirrorPodAnnotationKey: ""}
		case "pull":
			spec.ImagePullSecrets = append(spec.ImagePullSecrets, ref)
		case "env":
			spec.Containers[0].Env = []corev1.EnvVar{{ValueFrom: &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{LocalObjectReference: ref}}}}
		case "envFrom":
			spec.InitContainers = []corev1.Container{{EnvFrom: []corev1.EnvFromSource{{ConfigMapRef: &corev1.ConfigMapEnvSource{LocalObjectReference: ref}}}}}
		case "secret":
			volume(corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{SecretName: ref.Name}})
		case "configMap":
			volume(corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{LocalObjectReference: ref}})
		case "projected":
			volume(corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{Sources: []corev1.VolumeProjection{{Secret: &corev1.SecretProjection{LocalObjectReference: ref}}}}})
		case "claim":
			volume(corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: ref.Name}})
		case "ephemeral":
			volume(corev1.VolumeSource{Ephemeral: &corev1.EphemeralVolumeSource{}})
		case "csi":
			volume(corev1.VolumeSource{CSI: &corev1.CSIVolumeSource{NodePublishSecretRef: &ref}})
		case "device":
			spec.ResourceClaims = []corev1.PodResourceClaim{{Name: "a", ResourceClaimName: &ref.Name}}
		}
	}
	return pod
}

func TestNodesAreAuthorizedAsUpstream(t *testing.T) {
	resources := []string{
		"pods.", "nodes.", "secrets.", "secrets.", "configmaps.", "persistentvolumeclaims.", "persistentvolumes.", "serviceaccounts.", "events.", "services.",
		"leases.coordination.k8s.io", "csinodes.storage.k8s.io", "volumeattachments.storage.k8s.io", "resourceclaims.resource.k8s.io",
		"resourceslices.resource.k8s.io", "deployments.apps",
	}
	rapid.Check(t, func(t *rapid.T) {
		d, graph := dice{t}, node.NewGraph()
		volume := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: "a"}}
		volume.Spec.ClaimRef = &corev1.ObjectReference{Namespace: "x", Name: d.one("a", "a-a")}
		volume.Spec.CSI = &corev1.CSIPersistentVolumeSource{NodeStageSecretRef: &corev1.SecretReference{Namespace: "y", Name: "a"}}
		attachment := &storagev1.VolumeAttachment{ObjectMeta: volume.ObjectMeta, Spec: storagev1.VolumeAttachmentSpec{NodeName: d.one("a", "b")}}
		all := objects{volume, attachment, d.pod("a"), d.pod("b")}
		graph.AddPV(volume)
		graph.AddVolumeAttachment(attachment.Name, attachment.Spec.NodeName)
		for _, pod := range list[*corev1.Pod](all, api.Pods, "") {
			graph.AddPod(pod)
		}
		nodes := node.NewAuthorizer(graph, nodeidentifier.NewDefaultNodeIdentifier(), bootstrappolicy.NodeRules())
		upstream, a := withRoles(t, all, union.NamedAuthorizer{AuthorizerName: "node", Authorizer: nodes}), ours.New(all, 0, nil)
		for range 100 {
			q := authorizer.AttributesRecord{
				User: &user.DefaultInfo{Name: "system:node:" + d.one("a", "a", "a", "b", ""), Groups: []string{user.NodesGroup}}, ResourceRequest: true,
				Verb:        d.one("get", "get", "get", "list", "watch", "create", "update", "patch", "delete", "deletecollection", "other"),
				Subresource: d.one("", "", "", "", "status", "token", "eviction"), Namespace: d.one("x", "x", "y", "", corev1.NamespaceNodeLease), Name: d.one("a", "a", "b", "a-a", ""),
			}
			q.Resource, q.APIGroup, _ = strings.Cut(d.one(resources...), ".")
			q.FieldSelectorRequirements = fields.ParseSelectorOrDie(d.one("", "spec.nodeName=a", "spec.nodeName!=a")).Requirements()
			compare(t, upstream, a, q)
		}
	})
}
