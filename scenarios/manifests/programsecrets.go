package manifests

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/hosting/containers"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	references "github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/judges"
)

// programSecrets creates what programs in the manifests would create. Many projects install a Job that creates the Secret with a
// webhook's certificate, or an init container that creates one with a password. Since no program runs, pods would wait for these
// Secrets for ever. A Secret is created for a program if
//
//   - a pod in the manifests cannot start without it,
//   - it is not in the manifests itself, and
//   - a workload in its namespace may create Secrets, as the manifests' Roles say, starts without those that are missing, and
//     creates this one: see createdBy.
//
// It is created when a container of such a workload has started. Notes tell the user about each, and about those that a workload may
// create, but probably does not.
func programSecrets(objects []kubectl.Manifest, programs []string, within time.Duration, run Runner) (steps []format.Step, notes []reports.Note) {
	missing := missingSecrets(objects, NamedSecrets(objects))
	for _, namespace := range slices.Sorted(maps.Keys(missing)) {
		maps.DeleteFunc(missing[namespace], func(_ string, s *corev1.Secret) bool { return run.exists(RefOf(s)) })
		creators := secretCreators(objects, programs, namespace, missing[namespace])
		var accounts, able, names, texts, others []string
		var assumed, lacking []reports.Ref
		for _, c := range creators {
			able = append(able, c.account)
			if len(c.secrets) > 0 {
				accounts = append(accounts, c.account)
			}
		}
		for _, name := range slices.Sorted(maps.Keys(missing[namespace])) {
			if !slices.ContainsFunc(creators, func(c secretCreator) bool { return slices.Contains(c.secrets, name) }) {
				others, lacking = append(others, api.Key(namespace, name)), append(lacking, Refs(api.Secrets, namespace, name)...)
				continue
			}
			text, err := yaml.Marshal(missing[namespace][name])
			if err != nil {
				panic(fmt.Sprintf("manifests: a Secret cannot be written: %v", err))
			}
			names, texts = append(names, api.Key(namespace, name)), append(texts, string(text))
			assumed = append(assumed, Refs(api.Secrets, namespace, name)...)
		}
		if len(others) > 0 && len(able) > 0 {
			notes = append(notes, reports.Note{
				Kind: reports.Remark, Code: codeMissingSecrets, Subject: namespace, Objects: lacking,
				Message: fmt.Sprintf("no manifest has these secrets: %s; service account %s may create secrets, but nothing says that it creates these",
					strings.Join(others, ", "), joinOr(able)),
			})
		}
		if len(names) == 0 {
			continue
		}
		started := fmt.Sprintf("list('Pod', '%s').exists(p, p.spec.serviceAccountName in ['%s'] && "+
			"(p.status.initContainerStatuses + p.status.containerStatuses).exists(c, has(c.state.running) || has(c.state.terminated)))",
			namespace, strings.Join(slices.Compact(slices.Clone(accounts)), "', '"))
		steps = append(steps,
			format.Step{Name: "programs in " + namespace, Do: run.Wait(started), Within: format.Duration(within)},
			format.Step{Name: "secrets of " + namespace, Do: run.Kubectl("create -f -"), Manifest: strings.Join(texts, "---\n")})
		first := slices.IndexFunc(creators, func(c secretCreator) bool { return len(c.secrets) > 0 })
		if w, ok := run.writers[creators[first].workload]; ok {
			wait, create := &steps[len(steps)-2], &steps[len(steps)-1]
			wait.After.Step, wait.Unit, create.Unit = w.step, w.unit, w.unit
		}
		notes = append(notes, reports.Note{
			Kind: reports.Assumed, Code: CodeAssumedSecrets, Subject: namespace, Objects: assumed,
			Message: fmt.Sprintf("assumed that a program creates these secrets, which no manifest has: %s; service account %s may create secrets",
				strings.Join(names, ", "), joinOr(accounts)),
		})
	}
	return steps, notes
}

// joinOr joins sorted names, each once.
func joinOr(names []string) string { return strings.Join(slices.Compact(names), " or ") }

// missingSecrets returns the Secrets without which pods of the manifests cannot start, except those in the manifests and those that add-ons
// write, by namespace and name. They have the keys that the pods use.
func missingSecrets(objects []kubectl.Manifest, named []NamedSecret) map[string]map[string]*corev1.Secret {
	given := map[string]bool{}
	for i := range named {
		given[named[i].Key()] = given[named[i].Key()] || !named[i].Merges
	}
	for _, m := range objects {
		if m.Resource() == api.Secrets {
			given[api.KeyOf(m.Object())] = true
		}
	}
	missing := map[string]map[string]*corev1.Secret{}
	for _, m := range objects {
		pod := api.PodSpecOf(m.Object())
		if pod == nil {
			continue
		}
		namespace := m.Object().GetNamespace()
		neededSecrets(pod, func(name string, keys ...string) {
			if given[api.Key(namespace, name)] {
				return
			}
			if missing[namespace] == nil {
				missing[namespace] = map[string]*corev1.Secret{}
			}
			secret := missing[namespace][name]
			if secret == nil {
				secret = &corev1.Secret{
					TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: api.Secrets.Kind}, ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name},
					StringData: map[string]string{},
				}
				missing[namespace][name] = secret
			}
			for _, key := range keys {
				secret.StringData[key] = "assumed"
			}
		})
	}
	return missing
}

// neededSecrets calls found for each reference to a Secret that is not optional.
func neededSecrets(pod *corev1.PodSpec, found func(name string, keys ...string)) {
	for _, d := range references.NeededData(pod) {
		if d.Resource == api.Secrets {
			found(d.Name, d.Keys...)
		}
	}
}

// startsWithout reports whether the first container of a pod can start without the missing Secrets.
func startsWithout(pod *corev1.PodSpec, missing map[string]*corev1.Secret) bool {
	first := corev1.PodSpec{Volumes: pod.Volumes, Containers: pod.Containers}
	if len(pod.InitContainers) > 0 {
		first.Containers = pod.InitContainers[:1]
	}
	starts := true
	neededSecrets(&first, func(name string, _ ...string) { starts = starts && missing[name] == nil })
	return starts
}

// secretCreator is a workload that may create Secrets, and those of the missing ones that it creates.
type secretCreator struct {
	workload reports.Ref
	account  string
	secrets  []string
}

// secretCreators returns the workloads in a namespace that may create the missing Secrets, sorted by service account.
func secretCreators(objects []kubectl.Manifest, programs []string, namespace string, missing map[string]*corev1.Secret) []secretCreator {
	var creators []secretCreator
	var all []api.Object
	for _, m := range objects {
		all = append(all, m.Object())
	}
	for _, m := range objects {
		pod := api.PodSpecOf(m.Object())
		if pod == nil || m.Object().GetNamespace() != namespace || startsNoPods(m.Object()) || !startsWithout(pod, missing) {
			continue
		}
		if slices.ContainsFunc(imagesOf(m), func(image string) bool {
			return containers.IsRegistered(image) || containers.MatchImage(image, programs) != ""
		}) {
			continue // It really runs.
		}
		rules := judges.RulesFor(all, namespace, pod.ServiceAccountName)
		if slices.ContainsFunc(rules, func(r rbacv1.PolicyRule) bool { return judges.Allows(r, "create", api.Secrets) }) {
			creators = append(creators, secretCreator{
				workload: RefOf(m.Object()), account: cmp.Or(pod.ServiceAccountName, "default"),
				secrets: createdBy(m.Object(), all, rules, slices.Sorted(maps.Keys(missing))),
			})
		}
	}
	slices.SortStableFunc(creators, func(a, b secretCreator) int { return strings.Compare(a.account, b.account) })
	return creators
}

// createdBy returns those of the missing Secrets that a workload creates if it may: those that its configuration or its Roles name. A Job
// that names no Secret at all creates all, since that is what it is there for. An operator that names none creates none: mostly it may create Secrets
// only for its custom resources, and what an application beside it lacks stays missing.
func createdBy(workload api.Object, all []api.Object, rules []rbacv1.PolicyRule, missing []string) []string {
	var words []string
	namesOne := false
	for _, text := range configuration(workload, all) {
		namesOne = namesOne || secretFlag.MatchString(text)
		words = append(words, strings.FieldsFunc(text, func(r rune) bool {
			return r != '-' && r != '.' && (r < '0' || r > '9') && (r < 'a' || r > 'z')
		})...)
	}
	for _, r := range rules {
		if slices.Contains(r.Resources, api.Secrets.Name) {
			words, namesOne = append(words, r.ResourceNames...), namesOne || len(r.ResourceNames) > 0
		}
	}
	named := slices.DeleteFunc(slices.Clone(missing), func(name string) bool { return !slices.Contains(words, name) })
	if len(named) == 0 && !namesOne && api.ResourceOf(workload) == api.Jobs {
		return missing
	}
	return named
}

// secretFlag matches flags such as --secret-name, and the command kubectl create secret.
var secretFlag = regexp.MustCompile(`(?i)(^|\s)--?[\w-]*secret|create\s+secret`)

// configuration returns the commands, arguments and environment of a workload's containers, and the ConfigMaps that are its volumes.
func configuration(workload api.Object, all []api.Object) (texts []string) {
	pod := api.PodSpecOf(workload)
	for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
		texts = slices.Concat(texts, c.Command, c.Args)
		for _, e := range c.Env {
			texts = append(texts, e.Value)
		}
	}
	for _, o := range all {
		config, ok := o.(*corev1.ConfigMap)
		if ok && config.Namespace == workload.GetNamespace() && slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool {
			return v.ConfigMap != nil && v.ConfigMap.Name == config.Name
		}) {
			texts = slices.AppendSeq(texts, maps.Values(config.Data)) //sim:unordered only the words in them matter
		}
	}
	return texts
}

// addSecretSteps adds the result of programSecrets. A hook that creates a Secret may be gone before the next one starts, so with hooks
// these steps run beside the installation. The steps that are added later still follow the installation.
func (in *Contents) addSecretSteps(s *format.Scenario, steps []format.Step) {
	if len(steps) == 0 || steps[0].Unit != "" || len(in.Chart.Before)+len(in.Chart.after) == 0 && in.Sync == nil {
		s.Spec.Steps = append(s.Spec.Steps, steps...)
		return
	}
	for n := range steps {
		steps[n].HasAt = steps[n].Manifest == "" // The waits begin at once.
	}
	s.Spec.Steps[0].HasAt = true
	s.Spec.Steps = append(steps, s.Spec.Steps...)
}
