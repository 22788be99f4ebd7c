package change

import (
	"encoding/json"
	"errors"
	"reflect"

	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/inputs/flaws"
	"github.com/fauxkube/fauxkube/scenarios/inputs/folders"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/manifests"
	"github.com/fauxkube/fauxkube/scenarios/manifests/change/diff"
	"github.com/fauxkube/fauxkube/scenarios/manifests/gitops"
)

// SameObjects reports whether both versions have the same objects, stubs and flaws, so that the change needs no run. It returns false
// if either version cannot be read.
func SameObjects(files []string, o manifests.Options, run manifests.Runner, old OldVersion) bool {
	o.OfChange = true
	present, found, err := readSnapshot(files, o, run, old.Edits)
	if err != nil {
		return false
	}
	past := source{run: run}
	past.files, past.options = old.inputs(files, o)
	earlier, _, err := readSnapshot(past.files, past.options, run, old.Edits)
	same := err == nil && reflect.DeepEqual(present, earlier)
	if same && old.SetAside != nil {
		old.SetAside(setAsideNotes(found)...)
	}
	return same
}

// snapshot is what is compared of a version.
type snapshot struct {
	objects map[string][]string
	flaws   *flaws.Set
	leftOut [][]byte
}

func readSnapshot(files []string, o manifests.Options, run manifests.Runner, edits []diff.Edit) (snapshot, []flaws.Flaw, error) {
	o.Variant.Ledger = flaws.NewLedger(flaws.Any())
	objects, err := readContents(files, o, run, edits)
	found := o.Variant.Ledger.Found()
	s := snapshot{objects: objects, flaws: flaws.SetOf(found)}
	for _, f := range found {
		s.leftOut = append(s.leftOut, f.LeftOut)
	}
	return s, found, err
}

// contents has objects as JSON, by their role and name. An object that is given twice has two entries, because the later one wins.
type contents struct {
	objects map[string][]string
	err     error
}

func readContents(files []string, o manifests.Options, run manifests.Runner, edits []diff.Edit) (map[string][]string, error) {
	var rendered manifests.RenderedChart
	if render := o.Helm; render != nil {
		o.Helm = func(r manifests.ChartRequest) (_ manifests.RenderedChart, err error) {
			rendered, err = render(r)
			return rendered, err
		}
	}
	s := &format.Scenario{SkipUnknownKinds: o.SkipUnknownKinds, FromCluster: true}
	s.Spec.AcceptInactive, s.Spec.AssumeAddOns, s.Spec.Kubernetes = o.AcceptInactive, true, o.Kubernetes
	if o.Kubernetes == "" && run.Minor != 0 {
		s.Spec.Kubernetes = run.Minor.String()
	}
	in, err := manifests.ReadInputs(s, files, o, run.Cluster)
	if err != nil {
		return nil, err
	}
	if editsSkipped(in, edits) {
		return nil, errors.New("what is skipped may differ")
	}
	c := &contents{objects: map[string][]string{}}
	c.addInputs(in)
	for _, n := range s.AllNotes() {
		if n.Code == gitops.CodeGivenTwice {
			c.add("given twice", n.Subject)
		}
	}
	documents, err := gitops.Parse(folders.File{Data: rendered.Manifests}, true) // They include the hooks of upgrades and rollbacks.
	c.addDocuments("chart", documents...)
	return c.objects, errors.Join(c.err, err)
}

func (c *contents) addInputs(in *manifests.Version) {
	c.addManifests("stub", in.Platform.Objects)
	c.addManifests("object", in.All())
	c.add("in the folder crds", in.Chart.InCRDs)
	for _, object := range in.Skipped {
		c.add("skipped", object.Raw)
	}
	for _, object := range in.Unapplied {
		c.addDocuments("unapplied", object.Object)
	}
	if in.Given.IsPartial || len(in.Sync.SkippedUnits()) > 0 { // Objects of unknown kinds are then left out.
		c.addDocuments("given", givenObjects(&in.Given)...)
	}
	c.addDocuments("tool", gitops.ToolObjects(in.Units())...)
	if in.Sync == nil {
		return
	}
	for _, u := range in.Sync.Units {
		c.addDocuments(u.String(), u.Objects...)
		c.add("chart of "+u.String(), u.ChartName())
	}
}

func (c *contents) addManifests(role string, all []kubectl.Manifest) {
	for _, m := range all {
		c.add(role+" "+m.Resource().APIVersion()+" "+manifests.Identity(m), m.Object())
	}
}

func (c *contents) addDocuments(role string, all ...gitops.Object) {
	for _, object := range all {
		c.add(role+" "+object.String(), object.Object)
	}
}

func (c *contents) add(key string, object any) {
	data, err := json.Marshal(object)
	c.objects[key] = append(c.objects[key], string(data))
	c.err = errors.Join(c.err, err)
}
