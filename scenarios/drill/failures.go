package drill

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/reports/sheet"
)

// failure is a finding about what a trial did to a workload.
type failure struct {
	*reports.Tallied
	workload *Workload
	outcome  Outcome
	harm     Harm
	// remedy is empty if no advice is about the outcome.
	remedy Advice
}

// isOutcome reports whether a finding is about what a trial did to a workload.
func isOutcome(f *reports.Tallied) bool {
	return f.Code == CodeNotRecovered || f.Code == CodeDrainBlocked || f.Code == CodeAllReplicasLost
}

func isTotal(f *reports.Tallied) bool { return f.Code == CodeSingleNode || f.Code == CodeSingleZone }

// trialOrder has the names of the trials, with the smaller losses first.
var trialOrder = []string{nodeLoss, zoneLoss, poolLoss, leaderLoss, drain, poolUpgrade, webhookLoss, rollOut}

// failures returns those without an excuse, the most harmful first.
func (r *Result) failures() (all []failure) {
	byName := map[string]*Workload{}
	for _, w := range r.Workloads {
		byName[w.Name] = w
	}
	for _, f := range r.Findings {
		w := byName[f.Subject]
		if f.Excuse != "" || !isOutcome(f) || w == nil {
			continue
		}
		o, known := r.outcomes[f]
		if !known { // Parse knows only the worst outcome of each kind.
			i := slices.IndexFunc(w.Outcomes, func(o Outcome) bool { return reports.Reason(trialKinds[o.Trial]) == f.Reason })
			if i < 0 {
				continue
			}
			o = w.Outcomes[i]
		}
		o.Blocked = f.Code == CodeDrainBlocked
		all = append(all, failure{f, w, o, w.shown(harmsOf(o, w.Replicas)[0]), w.remedyFor(o)})
	}
	slices.SortStableFunc(all, func(a, b failure) int {
		return cmp.Or(compareHarms(b.harm, a.harm), slices.Index(trialOrder, a.outcome.Trial)-slices.Index(trialOrder, b.outcome.Trial))
	})
	return all
}

// remedyFor returns the advice that is about an outcome.
func (w *Workload) remedyFor(o Outcome) Advice {
	if w.object == nil { // after Parse
		return Advice{}
	}
	var fields []string
	add := func(applies bool, names ...string) {
		if applies {
			fields = append(fields, names...)
		}
	}
	evicts, pin := o.Trial == drain || o.Trial == poolUpgrade, w.podField(w.pinnedBy())
	add(o.cause.ControlPlane, "control plane")
	for _, b := range w.budgets {
		add(o.Blocked, "PodDisruptionBudget "+b.Name)
	}
	add(!o.Recovered, "webhook "+o.cause.Webhook, "ResourceQuota "+o.cause.Quota, "kind")
	add(o.Trial == rollOut, "spec.strategy", "spec.updateStrategy", "spec.strategy.rollingUpdate.maxUnavailable")
	add(!o.Recovered || o.Blocked, w.podField(o.cause.Field), pin)
	add(!o.Recovered && !evicts && o.Trial != rollOut, lostNodeField)
	add(o.Lowest == 0 && !o.Blocked, pin, w.podField("topologySpreadConstraints"))
	add(o.Lowest == 0 && evicts, "PodDisruptionBudget")
	add(o.Lowest == 0 && o.Recovered && !o.Blocked, "spec.replicas")
	for _, field := range fields {
		if i := slices.IndexFunc(w.Advice, func(a Advice) bool { return a.Field == field }); i >= 0 {
			return w.Advice[i]
		}
	}
	return Advice{}
}

// event names what has caused the failure: a budget, a node that StatefulSets wait for, a trial with its target, or the same field in roll-outs.
func (f *failure) event() (name, field string) {
	switch o := f.outcome; {
	case o.Blocked && len(f.workload.budgets) > 0:
		return "the PodDisruptionBudget " + f.workload.budgets[0].Namespace + "/" + f.workload.budgets[0].Name, ""
	case f.remedy.Field == lostNodeField:
		return "waiting for a lost node", ""
	case o.Trial == rollOut:
		return "a roll-out", cmp.Or(f.remedy.Field, f.Subject)
	default:
		return fmt.Sprintf("the %s (%s)", o.Trial, o.Target), ""
	}
}

func (f *failure) summary() string {
	switch {
	case f.outcome.Blocked:
		return "the " + f.outcome.Trial + " is blocked"
	case f.harm == HarmBlocks:
		return "a roll-out never finishes"
	case f.Code == CodeNotRecovered:
		return "no recovery from the " + f.outcome.Trial
	}
	return "an outage in the " + f.outcome.Trial
}

func (f *failure) text() string {
	text, replicas := f.Subject+" "+f.Message, f.workload.Replicas
	switch f.Code {
	case CodeNotRecovered:
		text += fmt.Sprintf(": %d of %s served at worst", f.outcome.Lowest, layout.Count(replicas, "replica"))
	case CodeAllReplicasLost:
		text += "; recovery: " + f.outcome.Recovery(replicas)
	}
	return text
}

// groupByCause joins the failures that one event causes. Those of a workload that need the same change go with the first of them.
func groupByCause(all []failure) (groups [][]failure) {
	byEvent, byRemedy := map[[2]string]int{}, map[[2]string]int{}
	for _, f := range all {
		name, field := f.event()
		event, remedy := [2]string{name, field}, [2]string{f.Subject, cmp.Or(f.remedy.Field, f.outcome.Reason, name)}
		i, known := byRemedy[remedy]
		if !known {
			i, known = byEvent[event]
		}
		if !known {
			i, groups = len(groups), append(groups, nil)
			byEvent[event] = i
		}
		byRemedy[remedy], groups[i] = i, append(groups[i], f)
	}
	return groups
}

// causes returns a finding for each cause. Those about the whole cluster come first.
func (r *Result) causes() []sheet.Finding {
	failures, grouped := r.failures(), map[*reports.Tallied]bool{}
	for _, f := range failures {
		grouped[f.Tallied] = true
	}
	var first, last []sheet.Finding
	for _, f := range r.Findings {
		if f.Excuse != "" || grouped[f] {
			continue
		}
		found := sheet.Finding{Text: f.String(), Facts: []sheet.Fact{{Label: "seen", Text: strings.Join(f.Details, "; ")}}}
		if isTotal(f) {
			found.Facts = append(found.Facts, sheet.Fact{Label: "change", Text: "add another " + placeOf(TrialKind(f.Reason)) + ", and spread the replicas over both"})
		}
		if isTotal(f) || f.Source == reports.SourcePromise || f.Code == CodeHarmedByChange {
			first = append(first, found)
		} else {
			last = append(last, found)
		}
	}
	for _, group := range groupByCause(failures) {
		first = append(first, r.cause(group))
	}
	return append(first, last...)
}

func (r *Result) cause(group []failure) sheet.Finding {
	worst := group[0]
	found := sheet.Finding{Text: worst.text()}
	var names, trials, fields []string
	for _, f := range group {
		if !slices.Contains(names, f.Subject) {
			names = append(names, f.Subject)
		}
		if !slices.Contains(trials, f.outcome.Trial) {
			trials = append(trials, f.outcome.Trial)
		}
		found.Details = append(found.Details, strings.Join(append([]string{f.text()}, f.Details...), "; "))
	}
	if len(names) > 1 {
		event, _ := worst.event()
		found.Text, found.Affects = fmt.Sprintf("%s harms %d workloads; %s is %s", event, len(names), worst.Subject, worst.harm.words()), names
		if field := worst.remedy.Field; strings.HasPrefix(field, "spec.") { // A full screen has no room for the advice.
			found.Text += " (see its " + field + ")"
		}
	}
	add := func(label, text string) { found.Facts = append(found.Facts, sheet.Fact{Label: label, Text: text}) }
	for _, f := range group {
		if f.remedy.Field == "" || slices.Contains(fields, f.remedy.Field) {
			continue
		}
		fields = append(fields, f.remedy.Field)
		add("change", f.change(len(names) > 1))
	}
	_, why := worst.remedy.parts()
	add("cause", cmp.Or(worst.outcome.Reason, why, "not established; no pod reports a reason"))
	add("not accepted", r.reasons[worst.Tallied])
	add("before the change", worst.outcome.beforeInWords())
	add("also in", strings.Join(trials[1:], ", "))
	return found
}

// change says what to do, and then where: a terminal cuts the end.
func (f *failure) change(withWorkload bool) string {
	action, _ := f.remedy.parts()
	switch {
	case f.remedy.Field == lostNodeField:
		return action
	case withWorkload:
		return fmt.Sprintf("%s (%s, %s)", action, f.Subject, f.remedy.shortField())
	}
	return fmt.Sprintf("%s (%s)", action, f.remedy.shortField())
}

// beforeInWords returns Before for a place without the table's header.
func (o Outcome) beforeInWords() string {
	if serving, recovery, ok := strings.Cut(o.Before, ", "); ok {
		return serving + " replicas served at worst; recovery: " + recovery
	}
	return o.Before
}
