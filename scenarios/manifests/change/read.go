package change

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/fauxkube/fauxkube/cluster/api"
	"github.com/fauxkube/fauxkube/reports"
	"github.com/fauxkube/fauxkube/reports/layout"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
)

// Scenario returns a scenario that applies the manifests and expects everything in them to become ready.
func Scenario(files []string, o manifests.Options, run manifests.Runner) (*format.Scenario, error) {
	return source{files: files, options: o, run: run}.scenario()
}

func (from source) scenario() (*format.Scenario, error) {
	v, err := from.versions()
	if err != nil {
		return nil, err
	}
	return v.present.scenario, nil
}

// Over is like Scenario, but also reads an old version, which VersionsOf then gives access to. What is wrong in both versions is set
// aside. If onWorkloads is true, the cluster is an imported one that already runs the old version, and the old files only say what the
// change deletes.
func Over(files []string, o manifests.Options, run manifests.Runner, old OldVersion, onWorkloads bool) (*format.Scenario, error) {
	s, err := readChange(files, o, run, old, onWorkloads)
	if err != nil {
		return nil, err
	}
	if library := VersionsOf(s).newLibrary(); library != "" {
		return readChange(files, withoutUserOf(o, library), run, old, onWorkloads)
	}
	return s, nil
}

// readChange reads the old version, derives assumptions from it, and reads the present version under those assumptions.
func readChange(
	files []string, o manifests.Options, run manifests.Runner, old OldVersion, onWorkloads bool,
) (s *format.Scenario, err error) {
	o.OfChange = true
	o.Variant.Adapts = !onWorkloads
	present, past := source{files: files, options: o, run: run}, source{run: run}
	past.files, past.options = old.inputs(files, o)
	present, past = old.Target.amongOthers(present, past)
	past.options.Variant.IsOld = true
	before, a, unreadable := readOld(past)
	if flaws.IsOfEnvironment(unreadable) {
		return nil, unreadable
	}
	defer func() {
		if err == nil {
			compareWith(s, old, before)
		}
	}()
	if unreadable != nil {
		return present.without(old, unreadable, onWorkloads)
	}
	if onWorkloads {
		present.options.Variant.Flaws = a.Flaws
		return present.overCluster(before)
	}
	if resumed, isResumed := past.withResumed(before, present); isResumed {
		past = resumed
		before, a, _ = readOld(past) // withResumed has read it.
	}
	if r := before.in.Chart.Release; r != nil && past.options.Release+o.Release == "" {
		present.options.Release = r.Name // It stays even if the chart's own name changes.
	}
	edited := editsBetween(past, present, old.Edits)
	v, err := a.readHolding(&present, before.in, edited)
	if err != nil {
		placeInChange(err, edited, before.in)
		placeNewObjects(err, old.Edits)
		placeUnknownFields(err, old.Edits)
		return nil, err
	}
	err = cmp.Or(checkReplacedSources(v.present.in, before.in), checkNames(before, v.present))
	if err != nil {
		return nil, err
	}
	a.addSuspended(before.in, v.present.in)
	a.addFilled(before.in, v.present.in)
	a.addUnknownPorts(before.in, v.present.in)
	uncompared := uncomparedNotes(before.in, v.present.in, old.Name)
	if len(uncompared) > 0 {
		a.addInherited(before.in, v.present, edited)
	}
	v.source, v.old, v.From, v.assumed = present, &past, old.Name, a
	s = v.present.scenario
	v.present.keepAccepted(len(o.AcceptInactive))
	s.AddNote(uncompared...)
	s.AddNote(before.in.Sync.RefusedInputNotes()...)
	s.Source = fmt.Appendf(s.Source, "\n# from\n%s", before.scenario.Source)
	return s, nil
}

// without returns the scenario of the present version, with a note that says why the old one is not used.
func (from source) without(old OldVersion, why error, onWorkloads bool) (*format.Scenario, error) {
	s, err := from.readAlone()
	if err != nil {
		return nil, err
	}
	n := OldVersionUnused(old.Name, why.Error())
	if errors.Is(why, errNoManifests) {
		n.Message = "the drill covers the whole application, because " + old.Name + " does not have these manifests"
	}
	if onWorkloads {
		const text = "the change deletes nothing here, because the version of %s cannot be read: %s"
		n.Message = fmt.Sprintf(text, old.Name, layout.OneLine(why.Error()))
	}
	s.AddNote(n)
	return s, nil
}

// OldVersionUnused returns the note that the drill covers the whole application, because the old version cannot be installed.
func OldVersionUnused(name, why string) reports.Note {
	const text = "the drill covers the whole application, because the version of %s cannot be installed: %s"
	return reports.Note{Kind: reports.Skipped, Code: CodeOldVersionUnused, Message: fmt.Sprintf(text, name, layout.OneLine(why))}
}

var errNoManifests = errors.New("it does not have these manifests")

// readOld reads an old version. The definitions of its custom kinds are assumed to exist, and its flaws are set aside.
func readOld(from source) (d deployment, a assumptions, err error) {
	if len(from.files)+len(from.options.Kustomizations) == 0 && from.options.Chart == "" {
		return d, a, errNoManifests
	}
	a.Flaws = flaws.Any()
	for {
		d, err = a.addTo(from).buildAccepting()
		if a.addUndefined(d, err) || a.addRefusals(from.refusalsOf(d, err)...) {
			continue
		}
		if err == nil && anyOf(a.addLargeNodes(d), a.addBindings(d.in)) {
			continue
		}
		if err == nil {
			a.Flaws = flaws.SetOf(d.in.Flaws.Found())
			a.addDrivers(d)
			a.addSysctls(d)
			a.addAdaptations(d.in)
		}
		return d, a, err
	}
}

// readPresent reads the present version without the objects that are refused like those of the old one.
func (a *assumptions) readPresent(from source) (*Versions, error) {
	for {
		v, err := a.addTo(from).versions()
		if len(a.refused) > 0 && a.confirmRefusals(from.refusalsOf(api.Deref(v, Versions{}).present, err)) {
			continue
		}
		return v, err
	}
}

// refusalsOf returns the invalid objects that keep a result of build from running.
func (from source) refusalsOf(d deployment, err error) []manifests.Refusal {
	if err == nil && from.run.Check != nil && from.run.Cluster == nil {
		err = from.run.Check(d.scenario)
	}
	return refusalsOfError(err)
}

// addUndefined adds the custom kinds whose definitions the result of build lacks.
func (a *assumptions) addUndefined(d deployment, err error) bool {
	before := len(a.inactive)
	if err == nil {
		err = manifests.ErrorsOf(d.in.Flaws.Found())
	}
	a.inactive = appendUndefined(a.inactive, err)
	return len(a.inactive) > before
}

// appendUndefined adds the custom kinds that a tree of errors is about.
func appendUndefined(kinds []string, err error) []string {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		for _, part := range joined.Unwrap() {
			kinds = appendUndefined(kinds, part)
		}
	} else if kind := new(api.ErrNotServed); errors.As(err, &kind) && manifests.MayBeDefined(kind) {
		kinds = manifests.AppendNew(kinds, kind.Kind)
	}
	return kinds
}

// overCluster returns the scenario that applies the manifests to a cluster with workloads.
func (from source) overCluster(old deployment) (*format.Scenario, error) {
	v, err := from.versions()
	if err != nil {
		return nil, err
	}
	from.options.Variant.Dropped = old.in.DroppedBy(v.present.in)
	if len(from.options.Variant.Dropped) == 0 {
		return v.present.scenario, nil
	}
	return from.scenario()
}
