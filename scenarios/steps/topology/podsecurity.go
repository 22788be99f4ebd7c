package topology

import (
	"errors"

	psa "k8s.io/pod-security-admission/api"

	"github.com/fauxkube/fauxkube/cluster/apiserver/registry"
	"github.com/fauxkube/fauxkube/scenarios/format"
)

// podSecurity reads the configuration of the admission plugin. Its defaults are written as namespaces have them in their
// labels, so the same rules read both.
func podSecurity(given *format.PodSecurity) (*registry.PodSecurity, error) {
	if given == nil {
		return nil, nil
	}
	latest := psa.LevelVersion{Level: psa.LevelPrivileged, Version: psa.LatestVersion()}
	d, labels := given.Defaults, map[string]string{}
	for label, value := range map[string]string{ //sim:unordered builds another map
		psa.EnforceLevelLabel: d.Enforce, psa.EnforceVersionLabel: d.EnforceVersion, psa.AuditLevelLabel: d.Audit,
		psa.AuditVersionLabel: d.AuditVersion, psa.WarnLevelLabel: d.Warn, psa.WarnVersionLabel: d.WarnVersion,
	} {
		if value != "" {
			labels[label] = value
		}
	}
	if d.Warn == "" {
		labels[psa.WarnLevelLabel] = string(psa.LevelPrivileged) // Only a namespace's own label raises the level of warnings.
	}
	defaults, problems := psa.PolicyToEvaluate(labels, psa.Policy{Enforce: latest, Audit: latest, Warn: latest})
	var errs []error
	for _, p := range problems {
		errs = append(errs, errors.New(p.ErrorBody()))
	}
	e := given.Exemptions
	return &registry.PodSecurity{Defaults: defaults, Namespaces: e.Namespaces, Usernames: e.Usernames, RuntimeClasses: e.RuntimeClasses}, errors.Join(errs...)
}
