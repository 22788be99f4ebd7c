package judges

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/cluster/ingress"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/operators"
)

// Inactive finds the objects of a run that have no effect: those on which nobody acts, whoever created them and also where
// they were deleted or corrected before the run's end, and those that select no pods or exceed a limit. What the run shows rests on
// something that did not happen.
type Inactive struct {
	selectors
	cluster *cluster.Cluster
	traffic cluster.Traffic
	earlier api.PerResource[inactive] // deleted or corrected since
	// earlierExcused are those among them that are no finding.
	earlierExcused excused
	assumesAddOns  bool
	touches        touches
	readiness      Readiness
}

// SetObsolete says which workloads are deleted because a new version of the manifests lacks them. What selects only their pods has no
// effect, as it would have none on a new cluster.
func (i *Inactive) SetObsolete(is func(api.Object) bool) { i.isObsolete = is }

// inactive are the findings about the objects of one kind. The last one contains all objects beyond namedOfAKind.
type inactive []reports.Finding

// namedOfAKind is how many inactive objects of a kind are named.
const namedOfAKind = 10

func (i *inactive) add(f reports.Finding) {
	if len(*i) < namedOfAKind {
		*i = append(*i, f)
		return
	}
	last := &(*i)[namedOfAKind-1]
	last.Objects = append(last.Objects, f.Objects...)
}

// addIdle adds an object with the reason why nobody acts on it, and says how to accept that.
func (i *inactive) addIdle(r *api.Resource, o api.Object, reason string) {
	f := reports.Finding{
		Code: reports.CodeInactive, Objects: []reports.Ref{refs.To(r, api.KeyOf(o))},
		Object: ObjectName(o), Message: reason + "; --accept-inactive " + r.Kind + " accepts that",
	}
	if custom, ok := o.(*api.Custom); ok && operators.CreatesPods(r.Group, r.Kind, custom.Fields) {
		f.Reason, f.Message = operators.Reason, reason+", so "+operators.Advice
	}
	i.add(f)
}

// NewInactive follows a cluster. Objects of the kinds accepted may be inactive; objects of the kinds skipped were left out.
func NewInactive(c *cluster.Cluster, now func() time.Time, accepted []*api.Resource, skipped []string) *Inactive {
	i := &Inactive{cluster: c, traffic: c.Topology().Traffic}
	i.selectors = selectors{c.Store(), i.isHandledKind, now, accepted, skipped, map[string]labels.Set{}, nil, c, map[string]*inventory{}}
	return i
}

// Commit remembers what is deleted or corrected.
func (i *Inactive) Commit(c *cluster.Commit) {
	for n := range c.Changes {
		change := &c.Changes[n]
		if change.New == nil && change.Old != nil {
			i.remember(change.Old)
		}
		if reason := i.cluster.InactiveBefore(change); reason != "" && !i.isUntouched(change.Old) && !i.earlierExcused.add(i, change.Old) {
			i.earlier.At(change.Resource).addIdle(change.Resource, change.Old, reason)
		}
		i.touches.follow(change, c.Author)
	}
}

// Report returns a finding for each object that has no effect, unless it is tolerated or nobody acts on it and its kind is
// accepted. Notes name the objects of accepted kinds, and what is allowed but probably not meant.
func (i *Inactive) Report(tolerated *Tolerated) (findings []reports.Finding, notes []reports.Note) {
	var accepted []reports.Finding
	var kinds []string
	excused := slices.Clone(i.earlierExcused)
	for _, r := range i.store.Resources() {
		idle, wrong, doubts := i.ofKind(r, tolerated, &excused)
		if i.accepts(r) {
			accepted = append(accepted, idle...)
		} else if len(idle) > 0 {
			findings, kinds = append(findings, idle...), append(kinds, r.Kind)
		}
		findings, notes = append(findings, wrong...), append(notes, doubts...)
	}
	notes = slices.Concat(notes, excused.notes(), i.importedInactive(), i.unjudged(), i.restartedSidecars())
	if len(accepted) > 0 {
		n := reports.Note{Kind: reports.Accepted, Code: reports.CodeInactive}
		var names []string
		for _, f := range accepted {
			n.Objects, names = append(n.Objects, f.Objects...), append(names, f.Object)
		}
		n.Message = "no component handles these objects, which was accepted: " + strings.Join(names, ", ")
		notes = slices.Insert(notes, 0, n)
	}
	if len(kinds) > 1 && !slices.ContainsFunc(findings, func(f reports.Finding) bool { return f.Reason == operators.Reason }) {
		list := strings.Join(kinds, ",")
		notes = slices.Insert(notes, 0, remark(reports.CodeAcceptAll, list, "%s--accept-inactive %s", reports.AcceptAll, list))
	}
	return findings, notes
}

// ofKind returns the objects of a kind on which nobody acts, those that have no effect, and notes about the others.
func (i *Inactive) ofKind(r *api.Resource, tolerated *Tolerated, excused *excused) (idle, wrong inactive, notes []reports.Note) {
	inspector := ingress.NewInspector(i.store)
	if !i.isHandledKind(r) { // An object may come and go while its controller is down.
		idle = slices.Clone(*i.earlier.At(r))
	}
	for n := range idle {
		idle[n].Objects = slices.Clone(idle[n].Objects)
	}
	for _, o := range i.store.List(r, "", nil) {
		if refs.IsStub(o) {
			continue
		}
		if i.isUntouched(o) {
			if c := i.lostEffect(r, o, inspector, tolerated); c.Found() && !tolerated.Excuses(o) {
				wrong.add(FindingOf(reports.CodeIneffective, o, c))
			}
			notes = append(notes, i.newDefects(o)...)
			continue
		}
		if reason := i.cluster.Inactive(o); reason != "" && !excused.add(i, o) {
			if why := i.overlooked(o, reason); why != "" {
				idle.add(FindingOf(reports.CodeInactive, o, Cause{Text: why}))
			} else {
				idle.addIdle(r, o, reason)
			}
			continue
		}
		c, doubts := i.ineffective(r, o, inspector, tolerated)
		if c.Found() && !i.hadNoEffect(o) && !tolerated.Excuses(o) {
			wrong.add(FindingOf(reports.CodeIneffective, o, c))
		}
		notes = append(notes, i.notesAbout(o, append(doubts, i.doubts(o)...))...)
	}
	return Counted(idle), Counted(wrong), notes
}

// ineffective says why an object has no effect although somebody acts on it, and returns notes about its routes.
func (i *Inactive) ineffective(r *api.Resource, o api.Object, inspector *ingress.Inspector, tolerated *Tolerated) (Cause, []reports.Note) {
	misrouted, doubts := i.routing(o, &i.traffic)
	if i.isRouting(r) {
		misrouted, doubts = i.follow(inspector.Inspect(o), tolerated)
	}
	unserved, more := i.unservedWebhooks(o)
	return cmp.Or(i.reason(o), misrouted, incomplete(o), unserved), append(doubts, more...)
}

// IsIdle reports whether a finding says that nobody acts on an object.
func IsIdle(f reports.Finding) bool { return f.Code == reports.CodeInactive }

// accepts reports whether the objects of a kind may be inactive. Custom kinds are accepted before the cluster knows them.
func (i *Inactive) accepts(r *api.Resource) bool {
	return slices.ContainsFunc(i.accepted, func(a *api.Resource) bool { return a == r || a.Custom && a.String() == r.String() })
}
