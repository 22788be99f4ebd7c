package planning

import (
	"errors"
	"slices"

	"github.com/fauxkube/fauxkube/scenarios/causes/contents"
	"github.com/fauxkube/fauxkube/scenarios/dump/twin"
	"github.com/fauxkube/fauxkube/scenarios/format"
	"github.com/fauxkube/fauxkube/scenarios/format/memo"
	"github.com/fauxkube/fauxkube/scenarios/format/refs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/kubectl"
	"github.com/fauxkube/fauxkube/scenarios/steps"
)

// ContentsOf returns the objects that a scenario applies or begins with. The result is only of use to Fauxkube's own packages.
func ContentsOf(s *format.Scenario) (*contents.Contents, error) {
	p, err := Compile(s)
	if err != nil {
		return nil, err
	}
	c := &contents.Contents{Scenario: s, Steps: map[string]contents.Step{}, Nothing: steps.Wait("true")}
	c.Kubectl = func(lines ...string) format.Action { return steps.Kubectl{Commands: lines} }
	c.Locator = func() *refs.Locator { return LocatorOf(p, func(string) bool { return true }) }
	for _, step := range p.Steps {
		all, _ := step.Operation.(steps.Commands)
		if i := slices.IndexFunc(all, func(c *kubectl.Command) bool { return len(c.Manifests()) > 0 }); i >= 0 {
			c.Steps[step.Name] = contents.Step{Objects: all[i].Manifests(), Unserved: step.Unserved, Role: p.RoleOf(step.Step)}
		}
	}
	if p.Imported != nil {
		c.Model, c.CacheWith = p.Imported.Model, func(m *twin.Model) *memo.Cache { return cacheWith(s, m) }
	}
	return c, nil
}

// cacheWith returns a new cache with the origins of a scenario that compiles, and with a model in place of that of its dump.
func cacheWith(s *format.Scenario, m *twin.Model) *memo.Cache {
	cache := new(memo.Cache)
	_, _, _ = followOrigins(s, func(path string, o *origin) {
		if o.imported != nil {
			changed := o.imported.with(m)
			changed.export = func() ([]byte, error) { return nil, errors.New("a cluster that differs from its dump cannot be saved") }
			o = &origin{imported: changed}
		}
		_, _ = memo.Get(cache, originKey(path), func() (*origin, error) { return o, nil })
	})
	return cache
}
