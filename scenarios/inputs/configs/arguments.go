package configs

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	utilnet "k8s.io/apimachinery/pkg/util/net"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/settings"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
)

// Gates are feature gates by name.
type Gates map[string]bool

// Arguments screens the arguments of a program of the control plane, whose settings are c. It returns those that c has,
// and the feature gates that are simulated.
func (r *Reader) Arguments(program string, c settings.Component, given []format.Setting) ([]format.Setting, Gates, error) {
	var rest []format.Setting
	for _, s := range given {
		switch version := strings.TrimPrefix(s.Value, "kube="); {
		case program == "kube-apiserver" && s.Name == "runtime-config" && onlyEnables(s.Value):
			r.ignore(program, s) // Objects of an API that is not simulated are refused when they are created.
		case program == "kube-apiserver" && s.Name == "service-node-port-range" && widerPortRange(s.Value):
			r.assume(s, "node ports are 30000-32767, and a Service that asks for another is rejected")
		case s.Name == "emulated-version" && versions.Parse(version) == r.Minor.Simulated(),
			s.Name == "min-compatibility-version" && versions.Parse(version) == r.Minor.Simulated()-1:
			r.ignore(program, s) // These are the defaults.
		case program == "kube-scheduler" && s.Name == "config" && r.SchedulerFile:
			r.ignore(program, s)
		case program == "kube-controller-manager" && s.Name == "controllers":
			rest = append(rest, r.withoutTokenControllers(s))
		default:
			rest = append(rest, s)
		}
	}
	kept, errScreen := r.screen(tableOf(program, c), rest)
	kept, gates, errGates := r.gates(kept)
	return kept, gates, errors.Join(errScreen, errGates)
}

// onlyEnables reports whether a value of --runtime-config disables no API.
func onlyEnables(value string) bool {
	return !slices.ContainsFunc(elements(value), func(e string) bool {
		_, enabled, _ := strings.Cut(e, "=")
		return boolean(enabled) == "false"
	})
}

// widerPortRange reports whether a range has the default node ports, and more.
func widerPortRange(value string) bool {
	const first, last = 30000, 32767
	ports, err := utilnet.ParsePortRange(value)
	return err == nil && ports.Contains(first) && ports.Contains(last) && ports.Size > last-first+1
}

// withoutTokenControllers removes from --controllers the two that kubeadm adds for bootstrap tokens.
func (r *Reader) withoutTokenControllers(s format.Setting) format.Setting {
	s.Value = strings.Join(slices.DeleteFunc(elements(s.Value), func(name string) bool {
		switch strings.TrimPrefix(name, "-") {
		case "bootstrapsigner", "bootstrap-signer-controller", "tokencleaner", "token-cleaner-controller":
			r.ignore("kube-controller-manager", derived(s, "controllers="+name, ""))
			return true
		}
		return false
	}), ",")
	return s
}

// gates screens the feature gates among settings, which are the argument feature-gates or the fields below featureGates.
// It returns the other settings, and the gates that are simulated.
func (r *Reader) gates(given []format.Setting) ([]format.Setting, Gates, error) {
	var rest, each []format.Setting
	for _, s := range given {
		if name, ok := strings.CutPrefix(s.Name, "featureGates."); ok {
			each = append(each, derived(s, name, s.Value))
		} else if s.Name == "feature-gates" || s.Name == "featureGates" {
			for _, pair := range elements(s.Value) {
				name, value, _ := strings.Cut(pair, "=")
				each = append(each, derived(s, strings.TrimSpace(name), strings.TrimSpace(value)))
			}
		} else {
			rest = append(rest, s)
		}
	}
	if len(each) == 0 {
		return rest, nil, nil
	}
	t, gates, minor := tableOf("gates", nil), Gates{}, r.Minor.Simulated()
	listed := max(minor, versions.Modelled) // The table does not say which gates older versions have.
	var problems []error
	for _, s := range each {
		row, known := t.find(s.Name)
		added, removed := versions.GateLifetime(s.Name)
		if isGone := removed != 0 && minor >= removed; isGone && row.hasNoEffect(boolean(s.Value)) {
			row.class, row.explanation = assumed, "it is left out"
		}
		switch value := boolean(s.Value); {
		case minor < added:
			problems = append(problems, s.Errorf("Kubernetes %s has no feature gate %s, which %s adds", minor, s.Name, added))
		case row.class != simulated && row.class != assumed && r.takeVersionedGate(s, gates):
		case !known && t.misspelt(s.Name) != "":
			near := t.misspelt(s.Name)
			problems = append(problems, s.Errorf("Kubernetes %s has no feature gate %s; did you mean %s?", listed, s.Name, near))
		case !known:
			problems = append(problems, s.Errorf("Kubernetes %s has no feature gate %s, and does not start with it", listed, s.Name))
		case overridden(s, each) && row.class == refused:
		case value != "true" && value != "false":
			problems = append(problems, s.Errorf("feature gate %s: %q is neither true nor false", s.Name, s.Value))
		case row.class == simulated:
			gates[s.Name] = value == "true"
		case row.class == assumed:
			const gone = "Kubernetes %s no longer has the feature gate %s, and would not start with it; %s"
			r.add(assumption(s, fmt.Sprintf(gone, listed, s.Name, row.explanation)))
		case row.hasNoEffect(value):
			r.ignore("feature gates", s)
		case row.values[0] == "":
			problems = append(problems, s.Errorf("feature gate %s is not modelled here, and it could change the result", s.Name))
		default:
			problems = append(problems, s.Errorf("feature gate %s=%s is not modelled here, and it could change the result: want %s", s.Name, value, row.values[0]))
		}
	}
	return rest, gates, errors.Join(problems...)
}

// hasNoEffect reports whether the simulation is the same with this value of a feature gate as without it.
func (r *row) hasNoEffect(value string) bool {
	return r.class == ignored || r.class == refused && value == r.values[0]
}

// takeVersionedGate handles a gate whose default depends on the version. It returns false if the gate's row applies.
func (r *Reader) takeVersionedGate(s format.Setting, gates Gates) bool {
	minor, value := r.Minor.Simulated(), boolean(s.Value)
	if value != "true" && value != "false" {
		return false
	}
	switch g, on := versions.FindGate(s.Name), value == "true"; {
	case g == nil:
		return false
	case slices.Contains(api.VersionedGates(), s.Name):
		gates[s.Name] = on
	case g.Class == versions.Irrelevant || on == g.On(minor):
		r.ignore("feature gates", s)
	case g.Class == versions.Simulated && (minor < versions.Modelled || on == g.On(versions.Modelled)):
		r.assume(s, s.Name+" has its default of "+minor.String())
	case on == g.On(versions.Modelled):
		r.ignore("feature gates", s)
	default:
		return false
	}
	return true
}
