package expressions

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/google/cel-go/cel"
	"github.com/google/cel-go/common"
	"github.com/google/cel-go/common/ast"
	"github.com/google/cel-go/common/types"
	"github.com/google/cel-go/common/types/ref"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/apiserver/pkg/authentication/user"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/apiserver/authorization"
	"github.com/fauxkube/fauxkube/scenarios/inputs/permission"
)

// canReads are the kinds on which the value of can depends.
var canReads = []*api.Resource{api.ClusterRoles, api.ClusterRoleBindings, api.Roles, api.RoleBindings, api.ServiceAccounts, api.Namespaces}

func literalText(e ast.Expr) (string, bool) {
	if e.Kind() != ast.LiteralKind {
		return "", false
	}
	text, ok := e.AsLiteral().Value().(string)
	return text, ok
}

// canMacro rewrites can(who, verb, 'deployments/scale', where) to can@(view@, who, verb, 'apps', 'deployments', 'scale', true, where), and
// checks the arguments that are literals.
func canMacro(find func(name string) *api.Resource) cel.MacroFactory {
	return func(m cel.MacroExprFactory, _ ast.Expr, args []ast.Expr) (ast.Expr, *common.Error) {
		text, ok := literalText(args[2])
		if !ok {
			return nil, m.NewError(args[2].ID(), "the resource must be a literal, such as 'secrets'")
		}
		t, err := permission.Find(text, find)
		if err != nil {
			return nil, m.NewError(args[2].ID(), err.Error())
		}
		checks := []func(string) error{
			func(who string) error { _, _, err := subjectOf(who, t.Namespaced && len(args) == 3); return err },
			t.CheckVerb, nil,
			func(where string) error { _, _, err := placeOf(t, where); return err },
		}
		for i, argument := range args {
			if text, ok := literalText(argument); ok && checks[i] != nil && checks[i](text) != nil {
				return nil, m.NewError(argument.ID(), checks[i](text).Error())
			}
		}
		literal := func(s string) ast.Expr { return m.NewLiteral(types.String(s)) }
		return m.NewCall("can@", append([]ast.Expr{
			m.NewIdent("view@"), args[0], args[1], literal(t.Group), literal(t.Resource + t.Path), literal(t.Subresource), m.NewLiteral(types.Bool(t.Namespaced)),
		}, args[3:]...)...), nil
	}
}

// subjectOf reads 'namespace/account', or a list such as 'user:jane,group:dev'. account is the key of the service account, if it is one.
func subjectOf(who string, needsNamespace bool) (u *api.User, account string, err error) {
	u = &api.User{Restricted: true}
	if !strings.Contains(who, ":") {
		namespace, name := api.SplitKey(who)
		if err := checkKey(api.ServiceAccounts, who); err != nil {
			return nil, "", fmt.Errorf("%w, 'user:NAME' or 'group:NAME'", err)
		}
		u.Name, u.Groups = serviceaccount.MakeUsername(namespace, name), append(serviceaccount.MakeGroupNames(namespace), user.AllAuthenticated)
		return u, who, nil
	}
	for part := range strings.SplitSeq(who, ",") {
		switch kind, name, _ := strings.Cut(strings.TrimSpace(part), ":"); {
		case kind == "user" && name != "" && u.Name == "":
			u.Name = name
		case kind == "group" && name != "":
			u.Groups = append(u.Groups, name)
		default:
			return nil, "", fmt.Errorf("%q is nobody: want 'namespace/account', or at most one 'user:NAME' and any 'group:NAME', separated by commas", who)
		}
	}
	if namespace, name, err := serviceaccount.SplitUsername(u.Name); err == nil {
		u.Groups = append(u.Groups, serviceaccount.MakeGroupNames(namespace)...)
		if namespace != "kube-system" { // The accounts of controllers are not stored.
			account = api.Key(namespace, name)
		}
	}
	switch {
	case strings.HasPrefix(u.Name, "system:node:") || slices.Contains(u.Groups, user.NodesGroup):
		return nil, "", errors.New("what a node may do depends on its pods, which can does not follow: use a step with kubectl auth can-i --as")
	case needsNamespace:
		return nil, "", fmt.Errorf("%q is in no namespace: want one as the fourth argument, or '' for all at once", who)
	case u.Name == user.Anonymous || slices.Contains(u.Groups, user.AllUnauthenticated):
		u.Groups = append(u.Groups, user.AllUnauthenticated)
	default:
		u.Groups = append(u.Groups, user.AllAuthenticated)
	}
	return u, account, nil
}

// placeOf reads the fourth argument: 'namespace', 'namespace/name', or for a resource outside of namespaces 'name'.
func placeOf(t permission.Target, where string) (namespace, name string, err error) {
	switch {
	case t.Path != "":
		return "", "", fmt.Errorf("the URL %s has neither a namespace nor a name", t.Path)
	case t.Group == "" && t.Resource == api.Namespaces.Name:
		return where, where, checkNamespace(api.Pods, where) // A namespace is inside of itself.
	case !t.Namespaced && strings.Contains(where, "/") && t.Resource != "signers":
		return "", "", fmt.Errorf("%q has a namespace, and %s are in none", where, t.Resource)
	case !t.Namespaced:
		return "", where, nil
	}
	namespace, name, _ = strings.Cut(where, "/")
	return namespace, name, checkNamespace(api.Pods, namespace)
}

func canFunction() cel.EnvOption {
	parameters := []*cel.Type{cel.DynType, cel.StringType, cel.StringType, cel.StringType, cel.StringType, cel.StringType, cel.BoolType}
	binding := cel.FunctionBinding(func(args ...ref.Val) ref.Val {
		allowed, err := can(args)
		if err != nil {
			return types.WrapErr(err)
		}
		return types.Bool(allowed)
	})
	return cel.Function("can@", cel.Overload("can@_3", parameters, cel.BoolType, binding),
		cel.Overload("can@_4", append(slices.Clone(parameters), cel.StringType), cel.BoolType, binding))
}

// can takes the arguments that canMacro has written.
func can(args []ref.Val) (bool, error) {
	text := func(i int) string { return string(args[i].(types.String)) }
	t := permission.Target{Group: text(3), Resource: text(4), Subresource: text(5), Namespaced: args[6] == types.True}
	if strings.HasPrefix(t.Resource, "/") {
		t = permission.Target{Path: t.Resource}
	}
	hasPlace := len(args) > 7
	u, account, err := subjectOf(text(1), t.Namespaced && !hasPlace)
	q := authorization.Question{User: u, Verb: text(2), Group: t.Group, Resource: t.Resource, Subresource: t.Subresource, IsPath: t.Path != "", Path: t.Path}
	if err == nil && hasPlace {
		q.Namespace, q.Name, err = placeOf(t, text(7))
	} else if t.Namespaced {
		q.Namespace, _ = api.SplitKey(account)
	}
	if err := cmp.Or(err, t.CheckVerb(q.Verb)); err != nil {
		return false, err
	}
	// Like get, it needs what it names, or else a misspelt name would seem to have no permissions.
	view := args[0].(viewValue)
	for _, l := range []Lookup{{Resource: api.ServiceAccounts, Key: account}, {Resource: api.Namespaces, Key: q.Namespace}} {
		if l.Key == "" {
			continue
		}
		_, exists := view.view.Get(l.Resource, l.Key)
		if view.found.noteNeeded(l, exists); !exists {
			return false, &AbsentError{What: fmt.Sprintf("%s %s does not exist", l.Resource.Kind, l.Key)}
		}
	}
	allowed, _ := authorization.New(roles{view.view}, api.DefaultMinor, nil).Ask(q)
	return allowed, nil
}

// roles is a View as an authorization.Source. The default roles are written at the start of a run whose expressions read roles.
type roles struct{ view View }

func (s roles) Get(r *api.Resource, namespace, name string) api.Object {
	o, _ := s.view.Get(r, api.Key(namespace, name))
	return o
}

func (s roles) Each(r *api.Resource, namespace string, visit func(api.Object) bool) {
	for _, o := range s.view.List(r, namespace, labels.Everything()) {
		if !visit(o) {
			return
		}
	}
}

func (roles) AnyPodOn(string, func(*corev1.Pod) bool) bool { return false }
func (roles) HasDefaults() bool                            { return true }
func (roles) Unready() error                               { return nil }
