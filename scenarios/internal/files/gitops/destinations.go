package gitops

import (
	"cmp"
	"slices"
	"strings"
)

// The name and the address by which Argo CD knows its own cluster.
const (
	localName   = "in-cluster"
	localServer = "https://kubernetes.default.svc"
)

type destination struct{ Server, Name, Namespace string }

// cluster returns "" for the cluster of Argo CD.
func (d destination) cluster() string {
	if d.Name == localName || strings.HasPrefix(d.Server, "https://kubernetes.default") {
		return ""
	}
	return cmp.Or(d.Server, d.Name)
}

// clusterSecrets returns the Secrets that register a cluster with Argo CD.
func (f *follower) clusterSecrets() (all []Object) {
	for _, ref := range f.ofKind("Secret") {
		if o := f.known[ref]; o.GetLabels()["argocd.argoproj.io/secret-type"] == "cluster" {
			all = append(all, o)
		}
	}
	return all
}

// chooseCluster keeps the units of the cluster that gets the most objects, because a run has only one.
func (f *follower) chooseCluster() {
	servers := map[string]string{}
	for _, o := range f.clusterSecrets() {
		servers[o.data()["name"]] = o.data()["server"]
	}
	counts, chosen := map[string]int{}, ""
	for _, u := range f.units {
		u.server = cmp.Or(destination{Server: cmp.Or(servers[u.server], u.server)}.cluster(), localName)
		if !slices.Contains(f.Skip, u.server) {
			counts[u.server] += len(u.Objects)
		}
		if counts[u.server] > counts[chosen] {
			chosen = u.server
		}
	}
	for _, u := range f.units {
		switch {
		case len(u.Objects) == 0:
		case u.server != chosen:
			_ = f.leaveOut(u, u.server, false)
			u.Objects, u.NewNamespace, u.partial = nil, nil, false
			text := "a run has one cluster, here " + cmp.Or(chosen, "none") + " (--skip-source with that name chooses the next); left out"
			f.warn(CodeSkipped, text, u.server)
		case chosen != localName:
			const text = "deployed to another cluster (kubeConfig or destination), which here is the same as that of the given files"
			f.warn(CodeNotFollowed, text, u.String())
		}
	}
}

type projectSpec struct {
	SourceRepos  []string
	Destinations []destination
	kindRules
}

// checkProject refuses an Application whose repositories, namespace or kinds its AppProject does not permit.
// Rules that deny a repository or a destination are not checked.
func (f *follower) checkProject(u *Unit) error {
	var spec applicationSpec
	if u.GetKind() != Application || f.skips(u.Reference()) || decode(u.Object.Object["spec"], &spec) != nil {
		return nil
	}
	ref := Reference{"AppProject", u.GetNamespace(), cmp.Or(spec.Project, "default")}
	o, known := f.known[ref]
	if similar, ok := f.similar(ref); !known && ok && similar.Name != ref.Name && ref.Name != "default" {
		return f.missing(u, "spec.project", ref)
	}
	var project projectSpec
	if !known || decode(o.Object["spec"], &project) != nil {
		return nil
	}
	permits := func(pattern, name string) bool { return strings.HasPrefix(pattern, "!") || matches(pattern, name) }
	namespace := spec.Destination.Namespace
	if len(project.Destinations) > 0 && namespace != "" &&
		!slices.ContainsFunc(project.Destinations, func(d destination) bool { return permits(d.Namespace, namespace) }) {
		return u.Problem("spec.destination.namespace", "%s is not among the destinations of %s", namespace, ref)
	}
	for _, s := range spec.sources() {
		if len(project.SourceRepos) > 0 && !slices.ContainsFunc(project.SourceRepos, func(pattern string) bool {
			return strings.HasPrefix(pattern, "!") || permits(canonical(pattern), canonical(s.RepoURL))
		}) {
			return u.Problem("spec.source.repoURL", "%s is not among the sourceRepos of %s", canonical(s.RepoURL), ref)
		}
	}
	return f.checkKinds(u, ref, project.kindRules)
}
