package lint

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
)

// Only a program knows what its settings mean, so the rules that search them for the names of Services only warn.

// deletedHosts returns the workloads that still name a deleted Service. No text quotes a value, because it may come from a Secret.
func (d *Change) deletedHosts() (all []Mistake) {
	for _, s := range ofType[*corev1.Service](d.deleted()) {
		service, users := refs.Of(s), d.usersAfterDeletion(refs.Of(s))
		objects := byRef(users)
		for _, o := range users {
			if !isLastingWorkload(o) {
				continue
			}
			read := settingsOf(o, objects)
			if i := slices.IndexFunc(read, func(v setting) bool { return namesHost(v.Text, o.GetNamespace(), s) }); i >= 0 {
				text := "still names the deleted " + refs.Title(service) + " in " + read[i].Where
				all = append(all, Mistake{Object: refs.Of(o), Part: service.String(), Others: []reports.Ref{service}, Text: text})
			}
		}
	}
	return all
}

// wrongHostPorts returns the workloads that newly name a Service with a port that it lacks.
func (d *Change) wrongHostPorts() []Mistake {
	return onlyNew(hostPortsLacking(d.Before), hostPortsLacking(d.kept()))
}

func hostPortsLacking(version []api.Object) (all []Mistake) {
	objects, services := byRef(version), ofType[*corev1.Service](version)
	for _, o := range version {
		if !isLastingWorkload(o) {
			continue
		}
		read, pod := settingsOf(o, objects), podOf(o)
		for _, s := range services {
			isLacking := func(port string) bool { return s.Spec.ClusterIP != corev1.ClusterIPNone && lacksPort(s, port) }
			i := slices.IndexFunc(read, func(v setting) bool {
				return slices.ContainsFunc(portsNamed(v.Text, o.GetNamespace(), s), isLacking)
			})
			if service := refs.Of(s); i >= 0 && !selects(s, pod) { // A program names itself with the port on which it listens.
				text := "names " + refs.Title(service) + " in " + read[i].Where + ", with a port that this Service lacks"
				others := []reports.Ref{read[i].Holder, service}
				all = append(all, Mistake{Object: refs.Of(o), Part: service.String(), Others: others, Text: text})
			}
		}
	}
	return all
}

// A name with the label svc is always a host. A shorter one may be an ordinary word, so the text around it must show that it is a host.
var (
	dottedName = regexp.MustCompile(`[\w.-]+`)
	podLabel   = regexp.MustCompile(`^[a-z0-9-]*-\d+\.`)
	// These match the text before a name.
	afterScheme  = regexp.MustCompile(`://([^\s/]*@)?$`)
	afterHostKey = regexp.MustCompile(`(?i)(host|host_?name|addr|address|server|endpoint|url|uri|broker)(e?s)?["']?\s*[=:]\s*["'\[]*$`)
	afterCommand = regexp.MustCompile(`(^|\s)(-h|--[\w.-]*(host|addr|address|server)|nslookup|nc( -\w+| \d+)*)\s+["']?$`)
	notContacted = regexp.MustCompile(`(?i)(^|[\s=])(#|//)|no_?proxy|allowed[_-]?hosts|origins|\b(s3a?|gs|file|unix|sqlite)://$`)
	// These match the text after it.
	schemeOrUser = regexp.MustCompile(`^([+:][\w:]*//|(:[^\s/,]*)?@)`)
	portSuffix   = regexp.MustCompile(`^:(\d+)($|[^\w.-])`)
)

// namesHost reports whether a text that is read in a namespace has a Service as the name of a host.
func namesHost(text, namespace string, s *corev1.Service) bool {
	if !strings.Contains(text, s.Name) {
		return false
	}
	isUpstream := strings.Contains(text, "upstream "+s.Name+" {") // In its URLs, nginx then means that group of servers.
	for line := range strings.Lines(text) {
		for _, at := range dottedName.FindAllStringIndex(line, -1) {
			before, name, after := line[:at[0]], line[at[0]:at[1]], line[at[1]:]
			resolves, isFull := resolvesTo(name, namespace, s)
			if !resolves || notContacted.MatchString(before) || schemeOrUser.MatchString(after) {
				continue
			}
			inURL := afterScheme.MatchString(before) && (!isUpstream || name != s.Name)
			if isFull || inURL || beginsWithPort(after, s) || afterHostKey.MatchString(before) || afterCommand.MatchString(before) {
				return true
			}
		}
	}
	return false
}

// portsNamed returns the ports that follow the name of a Service in such a text.
func portsNamed(text, namespace string, s *corev1.Service) (all []string) {
	if !strings.Contains(text, s.Name) {
		return nil
	}
	for line := range strings.Lines(text) {
		for _, at := range dottedName.FindAllStringIndex(line, -1) {
			resolves, _ := resolvesTo(line[at[0]:at[1]], namespace, s)
			if port := portSuffix.FindStringSubmatch(line[at[1]:]); resolves && port != nil && !notContacted.MatchString(line[:at[0]]) {
				all = append(all, port[1])
			}
		}
	}
	return all
}

// resolvesTo reports whether the cluster's DNS takes a name for a Service or for one of its pods.
func resolvesTo(name, namespace string, s *corev1.Service) (resolves, isFull bool) {
	qualified := s.Name + "." + s.Namespace
	if strings.Contains("."+name+".", "."+qualified+".svc.") {
		return true, true
	}
	forms := []string{name, podLabel.ReplaceAllString(name, "")}
	return slices.Contains(forms, qualified) || namespace == s.Namespace && slices.Contains(forms, s.Name), false
}

func beginsWithPort(text string, s *corev1.Service) bool {
	found := portSuffix.FindStringSubmatch(text)
	return found != nil && slices.ContainsFunc(s.Spec.Ports, func(p corev1.ServicePort) bool { return fmt.Sprint(p.Port) == found[1] })
}
