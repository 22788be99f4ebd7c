package authorization

import (
	"cmp"
	_ "embed"
	"maps"
	"slices"
	"strings"
	"sync"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/component-helpers/auth/rbac/validation"

	"github.com/fauxkube/fauxkube/cluster/api"
)

//go:embed defaults.txt
var defaultsText string

// Defaults returns the roles and bindings of a new cluster of a minor version. gates are the feature gates that are not at their default.
// The objects are shared and must not be modified.
func Defaults(minor int, gates map[string]bool) []api.Object { return defaultsFor(minor, gates).all }

// defaults are the objects of defaults.txt.
type defaults struct {
	all             []api.Object
	byName          map[objectName]api.Object
	clusterBindings []*rbacv1.ClusterRoleBinding
	bindings        []*rbacv1.RoleBinding
	// nodeRules are those of the role system:node, which the Node authorizer uses even if the role is changed.
	nodeRules []rbacv1.PolicyRule
}

type objectName struct {
	resource        *api.Resource
	namespace, name string
}

func nameOf(o api.Object) objectName {
	return objectName{api.ResourceOf(o), o.GetNamespace(), o.GetName()}
}

// The conditions of defaults.txt: simulated feature gates, and a version.
const workloadGate, leaseGate, from37 = "GenericWorkload", "NodeControllerLeaseCircuitBreaker", "v1.37"

// variants has the defaults of a version, without and with workloadGate.
type variants struct{ plain, workloads func() *defaults }

var olderDefaults, leaseDefaults, currentDefaults = variantsWith(), variantsWith(leaseGate), variantsWith(leaseGate, from37)

func variantsWith(conditions ...string) variants {
	return variants{
		plain:     sync.OnceValue(func() *defaults { return parseDefaults(defaultsText, conditions...) }),
		workloads: sync.OnceValue(func() *defaults { return parseDefaults(defaultsText, api.Append(conditions, workloadGate)...) }),
	}
}

func defaultsFor(minor int, gates map[string]bool) *defaults {
	v := olderDefaults
	switch {
	case cmp.Or(minor, api.DefaultMinor) >= 37: // The node controller may read Leases even if leaseGate is off.
		v = currentDefaults
	case gates[leaseGate]:
		v = leaseDefaults
	}
	if gates[workloadGate] {
		return v.workloads()
	}
	return v.plain()
}

// parseDefaults reads the text of defaults.txt, which describes its format.
func parseDefaults(text string, conditions ...string) *defaults {
	d := &defaults{byName: make(map[objectName]api.Object, 160)}
	var rules *[]rbacv1.PolicyRule // of the current role; nil if it is left out
	parsed := map[string]rbacv1.PolicyRule{}
	for line := range strings.Lines(text) {
		line, condition, hasCondition := strings.Cut(strings.TrimRight(line, "\r\n"), " if=")
		switch leftOut := hasCondition && !slices.Contains(conditions, condition); {
		case line == "" || line[0] == '#':
		case line[0] == '\t':
			if rules == nil || leftOut {
				continue
			}
			rule, known := parsed[line]
			if !known {
				rule = parseRule(strings.Fields(line))
				parsed[line] = rule
			}
			*rules = append(*rules, rule)
		case leftOut:
			rules = nil
		default:
			rules = d.declare(strings.Fields(line))
		}
	}
	d.nodeRules = rulesOf(d.byName[objectName{api.ClusterRoles, "", "system:node"}])
	return d
}

// declare adds what a line declares. It returns where the rules that follow belong.
func (d *defaults) declare(words []string) *[]rbacv1.PolicyRule {
	kind, name, options := words[0], words[1], words[2:]
	switch kind {
	case "bind":
		d.addBinding(name, options)
		return nil
	case "controller":
		defer d.addBinding("system:controller:"+name, []string{"account=" + name})
		name = "system:controller:" + name
	}
	return d.addRole(name, options)
}

func (d *defaults) add(o api.Object) {
	d.all, d.byName[nameOf(o)] = append(d.all, o), o
}

const aggregateTo = "rbac.authorization.k8s.io/aggregate-to-"

var defaultMeta = sync.OnceValue(func() metav1.ObjectMeta {
	return metav1.ObjectMeta{
		Labels:      map[string]string{"kubernetes.io/bootstrapping": "rbac-defaults"},
		Annotations: map[string]string{rbacv1.AutoUpdateAnnotationKey: "true"},
	}
})

func metaOf(key string, options []string) (m metav1.ObjectMeta) {
	if !slices.Contains(options, "kubeadm") {
		m = defaultMeta()
	}
	m.Namespace, m.Name = api.SplitKey(key)
	return m
}

func (d *defaults) addRole(key string, options []string) *[]rbacv1.PolicyRule {
	m := metaOf(key, options)
	if m.Namespace != "" {
		role := &rbacv1.Role{ObjectMeta: m}
		d.add(role)
		return &role.Rules
	}
	role := &rbacv1.ClusterRole{ObjectMeta: m}
	for _, option := range options {
		if whole, ok := strings.CutPrefix(option, "of="); ok {
			role.Labels = api.With(role.Labels, aggregateTo+whole, "true")
		} else if option == "aggregates" {
			d.aggregate(role)
		}
	}
	d.add(role)
	return &role.Rules
}

// aggregate gives a role the rules that the aggregation controller would give it.
func (d *defaults) aggregate(role *rbacv1.ClusterRole) {
	label := aggregateTo + role.Name
	role.AggregationRule = &rbacv1.AggregationRule{ClusterRoleSelectors: []metav1.LabelSelector{{MatchLabels: map[string]string{label: "true"}}}}
	parts := slices.DeleteFunc(slices.Clone(d.all), func(o api.Object) bool { return o.GetLabels()[label] == "" })
	slices.SortFunc(parts, func(a, b api.Object) int { return cmp.Compare(a.GetName(), b.GetName()) })
	for _, part := range parts {
		role.Rules = append(role.Rules, rulesOf(part)...)
	}
}

func (d *defaults) addBinding(key string, options []string) {
	m := metaOf(key, options)
	role := rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: api.ClusterRoles.Kind, Name: m.Name}
	var subjects []rbacv1.Subject
	for _, option := range options {
		switch what, name, _ := strings.Cut(option, "="); what {
		case "role":
			role.Name = name
		case "user":
			subjects = append(subjects, rbacv1.Subject{Kind: rbacv1.UserKind, APIGroup: rbacv1.GroupName, Name: name})
		case "group":
			subjects = append(subjects, rbacv1.Subject{Kind: rbacv1.GroupKind, APIGroup: rbacv1.GroupName, Name: name})
		case "account":
			subjects = append(subjects, rbacv1.Subject{Kind: rbacv1.ServiceAccountKind, Namespace: metav1.NamespaceSystem, Name: name})
		}
	}
	if m.Namespace == "" {
		b := &rbacv1.ClusterRoleBinding{ObjectMeta: m, RoleRef: role, Subjects: subjects}
		d.clusterBindings = append(d.clusterBindings, b)
		d.add(b)
		return
	}
	role.Kind = api.Roles.Kind
	b := &rbacv1.RoleBinding{ObjectMeta: m, RoleRef: role, Subjects: subjects}
	d.bindings = append(d.bindings, b)
	d.add(b)
}

func parseRule(words []string) rbacv1.PolicyRule {
	if words[0] == "events" {
		words = []string{"create,edit", "core,.events", "events"}
	}
	rule := rbacv1.PolicyRule{Verbs: parseList(words[0])}
	switch {
	case words[1] == "/*":
		rule.NonResourceURLs = []string{rbacv1.NonResourceAll}
	case words[1][0] == '/':
		rule.NonResourceURLs = parseList(words[1])
	default:
		rule.APIGroups, rule.Resources = parseList(words[1]), parseList(words[2])
	}
	if len(words) > 3 {
		rule.ResourceNames = parseList(words[3])
	}
	return rule
}

// parseList expands the abbreviations in a list, and sorts it as upstream does.
func parseList(text string) []string {
	list := make([]string, 0, strings.Count(text, ",")+1)
	for word := range strings.SplitSeq(text, ",") {
		switch {
		case word == "read":
			list = append(list, "get", "list", "watch")
		case word == "write":
			list = append(list, "create", "update", "patch", "delete", "deletecollection")
		case word == "edit":
			list = append(list, "update", "patch")
		case word == "core":
			list = append(list, "")
		case word[0] == '.':
			list = append(list, word[1:]+".k8s.io")
		default:
			list = append(list, word)
		}
	}
	slices.Sort(list)
	return slices.Clip(list)
}

// rulesOf returns the rules of a Role or ClusterRole, and nil for other objects.
func rulesOf(o api.Object) []rbacv1.PolicyRule {
	switch role := o.(type) {
	case *rbacv1.ClusterRole:
		return role.Rules
	case *rbacv1.Role:
		return role.Rules
	}
	return nil
}

// Reconcile returns found with the rules, subjects and labels that it lacks of the default object wanted, as an API server does when it
// starts (component-helpers/auth/rbac/reconciliation). It returns nil if nothing is missing, or if found has opted out.
func Reconcile(found, wanted api.Object) api.Object {
	if found.GetAnnotations()[rbacv1.AutoUpdateAnnotationKey] == "false" {
		return nil
	}
	next := found.DeepCopyObject().(api.Object)
	_, missing := validation.Covers(rulesOf(found), rulesOf(wanted))
	changed := len(missing) > 0
	addSubjects := func(have *[]rbacv1.Subject, want []rbacv1.Subject) {
		for _, s := range want {
			if !slices.Contains(*have, s) {
				*have, changed = append(*have, s), true
			}
		}
	}
	switch o := next.(type) {
	case *rbacv1.ClusterRole:
		if o.AggregationRule != nil {
			missing, changed = nil, false // Its rules are the controller's.
		}
		o.Rules = append(o.Rules, missing...)
	case *rbacv1.Role:
		o.Rules = append(o.Rules, missing...)
	case *rbacv1.ClusterRoleBinding:
		addSubjects(&o.Subjects, wanted.(*rbacv1.ClusterRoleBinding).Subjects)
	case *rbacv1.RoleBinding:
		addSubjects(&o.Subjects, wanted.(*rbacv1.RoleBinding).Subjects)
	}
	if labels := maps.Clone(wanted.GetLabels()); labels != nil {
		maps.Copy(labels, found.GetLabels())
		changed = changed || len(labels) > len(found.GetLabels())
		next.SetLabels(labels)
	}
	if !changed {
		return nil
	}
	return next
}

// Upgraded returns an object of a cluster that may have another version, with what the simulated components need in addition if it is
// one of their default roles or bindings. The roles for people, such as view, stay as they are.
func Upgraded(o api.Object) api.Object {
	if !Decides(api.ResourceOf(o)) || !strings.HasPrefix(o.GetName(), "system:") || strings.HasPrefix(o.GetName(), "system:aggregate-to-") {
		return o
	}
	// No simulated component needs the other rules of v1.37.
	if wanted := leaseDefaults.workloads().byName[nameOf(o)]; wanted != nil {
		return cmp.Or(Reconcile(o, wanted), o)
	}
	return o
}
