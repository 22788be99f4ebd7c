package lint

import (
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change"
)

// Level says what a rule's mistakes do to a drill, unless the levels in fauxkube.yaml say otherwise.
type Level int

// Values of Level.
const (
	Warn Level = iota
	Fail
)

// Rule finds one kind of mistake.
type Rule struct {
	Code  reports.Code
	Level Level
	find  func(*Change) []Mistake
}

// Rules lists all rules. The manual's page codes.md says what each code means.
var Rules = []Rule{
	{Code: "reference-deleted", Level: Fail, find: (*Change).deletedTargets},
	{Code: "reference-port-missing", Level: Fail, find: (*Change).missingPorts},
	{Code: "port-name-removed", Level: Fail, find: (*Change).lostPortNames},
	{Code: "ports-merged", Level: Fail, find: (*Change).mergedPorts},
	{Code: "variable-not-expanded", Level: Fail, find: inContainers((*container).unexpandedVariables)},
	{Code: "script-syntax", Level: Fail, find: inContainers((*container).brokenScripts)},
	{Code: "mount-nested", Level: Fail, find: inContainers((*container).nestedFiles)},
	{Code: "address-refused", Level: Fail, find: (*Change).refusedAddresses},
	{Code: "address-conflict", Level: Fail, find: (*Change).addressConflicts},
	{Code: "ingress-conflict", Level: Fail, find: (*Change).pathConflicts},
	{Code: "secret-conflict", Level: Fail, find: (*Change).secretConflicts},
	{Code: "sealed-secret-moved", Level: Fail, find: (*Change).movedSeals},
	{Code: "monitor-broken", Level: Fail, find: (*Change).brokenMonitors},
	{Code: "flux-variable-shadowed", Level: Fail, find: (*Change).shadowedVariables},

	{Code: "reference-missing", Level: Warn, find: (*Change).missingTargets},
	{Code: "host-deleted", Level: Warn, find: (*Change).deletedHosts},
	{Code: "host-port-missing", Level: Warn, find: (*Change).wrongHostPorts},
	{Code: "host-blocked", Level: Warn, find: (*Change).blockedClients},
	{Code: "account-deleted", Level: Warn, find: (*Change).deletedAccounts},
	{Code: "ingress-emptied", Level: Warn, find: (*Change).emptiedIngresses},
	{Code: "config-syntax", Level: Warn, find: (*Change).unreadableFiles},
	{Code: "address-outside-pools", Level: Warn, find: (*Change).addressesOutsidePools},
	{Code: "monitor-idle", Level: Warn, find: (*Change).idleMonitors},
	{Code: "flux-variable-undefined", Level: Warn, find: (*Change).misspelledVariables},
}

// IsCode reports whether a code is that of a rule.
func IsCode(code reports.Code) bool {
	return slices.ContainsFunc(Rules, func(r Rule) bool { return r.Code == code })
}

// Mistake is what a rule has found. Its code, Object and Part identify it.
type Mistake struct {
	// Rule is set by Check.
	Rule   *Rule
	Object reports.Ref
	// Part tells apart the mistakes that one rule finds in one object, such as "web/command". It is empty if there can be only one.
	Part string
	// Others are further objects that are involved. The change may have edited one of them instead of Object.
	Others []reports.Ref
	// Text continues "it".
	Text string
}

func (m Mistake) isSame(other Mistake) bool {
	return m.Rule == other.Rule && m.Object == other.Object && m.Part == other.Part
}

// Check applies all rules to a change.
func Check(d *Change) (all []Mistake) {
	for i := range Rules {
		for _, m := range Rules[i].find(d) {
			if m.Rule = &Rules[i]; !slices.ContainsFunc(all, m.isSame) {
				all = append(all, m)
			}
		}
	}
	return all
}

// CheckVersion applies the exact rules to manifests that have no old version. store has their objects, and may have others, such as those
// of an imported cluster. Mistakes that involve only those others do not count.
func CheckVersion(versions *change.Versions, store *cluster.Store) []Mistake {
	d, written := Between(nil, Stored(store)), byRef(versions.Written())
	d.Products, d.Shadowed = versions.ProductTable(), versions.Shadowed()
	isWritten := func(ref reports.Ref) bool { return written[ref] != nil }
	return slices.DeleteFunc(Check(d), func(m Mistake) bool {
		return m.Rule.Level != Fail || !isWritten(m.Object) && !slices.ContainsFunc(m.Others, isWritten)
	})
}

// onlyNew returns the mistakes of the present version that the old version does not have.
func onlyNew(old, present []Mistake) []Mistake {
	return slices.DeleteFunc(present, func(m Mistake) bool { return slices.ContainsFunc(old, m.isSame) })
}
