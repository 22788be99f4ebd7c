package clusterloader

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/benchmark"
	"github.com/fauxkube/fauxkube/scenarios/inputs/limits"
	"github.com/fauxkube/fauxkube/sim"
)

// maxNamespaces is ten times what Kubernetes supports.
const maxNamespaces = 100_000

// checkConfig checks everything but the steps, and sets the defaults.
func (l *loader) checkConfig(root place) error {
	if len(l.Dependencies) > 0 {
		return root.field("dependencies").errorf("%s installs programs that are not simulated, so this test cannot run", l.Dependencies[0].Method)
	}
	if f := l.ChaosMonkey.NodeFailure; f != nil && (f.Interval < time.Second || f.FailureRate > 1 || f.JitterFactor > 100) {
		return root.field("chaosMonkey").field("nodeFailure").errorf("want an interval of at least 1s, a failureRate of at most 1 and a jitterFactor of at most 100")
	}
	ns := &l.Namespace
	if ns.Number <= 1 {
		ns.Number = max(1, l.AutomanagedNamespaces)
	}
	if ns.Number > maxNamespaces {
		return root.field("namespace").field("number").errorf("%d namespaces: want at most %d", ns.Number, maxNamespaces)
	}
	ns.Prefix = cmp.Or(ns.Prefix, fmt.Sprintf("test-%06x", sim.HashString(l.Name)%(1<<24)))
	if problems := validation.IsDNS1123Label(namespaceName(ns.Prefix, ns.Number)); len(problems) > 0 {
		return root.field("namespace").field("prefix").errorf("%q: %s", ns.Prefix, problems[0])
	}
	for i, set := range l.TuningSets {
		at := root.field("tuningSets").index(i)
		if err := set.check(); err != nil {
			return at.errorf("%v", err)
		}
		if set.InitialDelay > 0 {
			l.ignore(at.field("initialDelay")) // ClusterLoader2 declares it and never reads it.
		}
	}
	return nil
}

func (l *loader) checkStep(at place, s *step) error {
	if len(s.Phases) > 0 == (len(s.Measurements) > 0) {
		return at.errorf("want exactly one of phases, measurements and module")
	}
	for i, p := range s.Phases {
		if err := l.checkPhase(at.field("phases").index(i), p); err != nil {
			return err
		}
	}
	for i, m := range s.Measurements {
		if err := l.checkMeasurement(at.field("measurements").index(i), m); err != nil {
			return err
		}
	}
	return nil
}

func (l *loader) checkPhase(at place, p *phase) error {
	for _, set := range l.TuningSets {
		if set.Name == p.TuningSet {
			p.tuning = set
		}
	}
	switch r := p.NamespaceRange; {
	case p.tuning == nil:
		return at.field("tuningSet").errorf("%q is not among the tuningSets", p.TuningSet)
	case r != nil && p.NamespaceList != nil:
		return at.errorf("want at most one of namespaceRange and namespaceList")
	case r != nil && (r.Max < r.Min || r.Max-r.Min >= maxNamespaces):
		return at.field("namespaceRange").errorf("from %d to %d: want from 1 to %d namespaces", r.Min, r.Max, maxNamespaces)
	}
	namespaces := l.namespacesOf(p)
	for i, o := range p.ObjectBundle {
		at := at.field("objectBundle").index(i)
		if problems := validation.IsDNS1123Subdomain(o.Basename); len(problems) > 0 {
			return at.field("basename").errorf("%q: %s", o.Basename, problems[0])
		}
		if unknown := o.ListUnknownObjectOptions; unknown != nil {
			if _, err := metav1.LabelSelectorAsSelector(unknown.LabelSelector); err != nil {
				return at.field("listUnknownObjectOptions").errorf("%v", err)
			}
		}
		if err := l.checkObject(o, namespaces, p.ReplicasPerNamespace); err != nil {
			return located(at.field("objectTemplatePath"), err)
		}
	}
	return nil
}

// checkObject finds the kinds of a template and tries its first replica.
func (l *loader) checkObject(o *object, namespaces []string, replicas int) (err error) {
	if o.kinds, err = l.templates.kindsOf(o.ObjectTemplatePath); err != nil || len(namespaces) == 0 {
		return err
	}
	count := int64(len(namespaces)) * int64(replicas)
	if count > format.MaxReplicas {
		return fmt.Errorf("%d objects: want at most %d in a phase", count, format.MaxReplicas)
	}
	key := fmt.Sprint(o.kinds[0].Kind, o.Basename, namespaces[0], len(namespaces))
	if count == 0 {
		return l.totals.Scale(key, 0)
	}
	all, err := l.templates.manifests(l.kinds, o, l.variables, namespaces[0], 0)
	if err != nil {
		return err
	}
	pods := int64(0)
	for _, m := range all {
		switch {
		case m.resource.Namespaced && namespaces[0] == "":
			return fmt.Errorf("a %s is in a namespace: the phase needs namespaceRange or namespaceList", m.resource.Kind)
		case !m.resource.Namespaced && namespaces[0] != "":
			return fmt.Errorf("a %s is in no namespace: the phase must have neither namespaceRange nor namespaceList", m.resource.Kind)
		}
		if definition, ok := m.object.(*apiextensionsv1.CustomResourceDefinition); ok {
			l.kinds.Expect(definition)
		}
		if m.ignored != nil {
			l.note(reports.Note{Kind: reports.Skipped, Code: codeIgnored, Subject: o.ObjectTemplatePath, Message: fmt.Sprintf("ignored: %s: %v", o.ObjectTemplatePath, m.ignored)})
		}
		l.describeImages(m.object)
		n, _ := limits.Replicas(m.object)
		pods += n
	}
	return cmp.Or(l.totals.Create(count), l.totals.Scale(key, count*pods))
}

// pauseImage describes registry.k8s.io/pause, which has about 300 KiB, runs until it is stopped, even in a Job, and then exits at once.
var pauseImage = format.Image{Size: 300 << 10, RunFor: -1, Termination: format.Duration(time.Millisecond)}

// sleepBytes is an estimate for perf-tests' image sleep, which is a small Go program on distroless/static (util-images/sleep).
const sleepBytes = 3 << 20

// describeImages finds the images that nodes must have and how long sleeping containers run, and notes the programs that would put load on the cluster.
func (l *loader) describeImages(o api.Object) {
	spec := api.PodSpecOf(o)
	if spec == nil {
		return
	}
	for _, c := range slices.Concat(spec.InitContainers, spec.Containers) {
		if c.ImagePullPolicy == corev1.PullNever && !slices.Contains(l.preloaded, c.Image) {
			l.preloaded = append(l.preloaded, c.Image)
			l.note(reports.Note{Kind: reports.Assumed, Code: codePreloaded, Subject: c.Image, Message: "every node is assumed to have the image " + c.Image + ", which is never pulled"})
		}
		if d, sleeps := sleepOf(&c); sleeps {
			l.images[c.Image] = format.Image{Size: sleepBytes, RunFor: format.Duration(max(d, time.Nanosecond)), Termination: pauseImage.Termination}
		} else if strings.Contains(c.Image, "perf-tests") {
			l.note(benchmark.NotMeasured("load of "+c.Image, "the program is not simulated, so all measurements lack the requests that it would send"))
			l.notChecked(checkPrograms)
		}
	}
}
