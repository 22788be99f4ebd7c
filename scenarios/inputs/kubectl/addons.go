package kubectl

import (
	"slices"
	"strings"

	"github.com/fauxkube/fauxkube/cluster/addons"
	"github.com/fauxkube/fauxkube/cluster/api"
)

// assume defines the kind of an object that is not served, if a known add-on has it. It reports whether it did.
func (f *Files) assume(e *api.ErrNotServed) bool {
	group, version, _ := strings.Cut(e.APIVersion, "/")
	kind := addons.Find(group, e.Kind)
	if f.Assumed == nil || kind == nil || !slices.Contains(kind.Versions, version) || IsDefined(e, f.resources()) ||
		slices.ContainsFunc(f.SkipKinds, func(k string) bool { return strings.EqualFold(k, e.Kind) }) {
		return false
	}
	if f.SkipUnknownKinds && kind.Effect != "" {
		return false
	}
	f.resources().Expect(kind.Definition())
	f.Assumed(kind)
	return true
}

// Manifests returns the objects that the command has read from files.
func (c *Command) Manifests() []Manifest { return c.objects }

// WithManifests returns a copy of the command that has read other objects.
func (c *Command) WithManifests(objects []Manifest) *Command {
	other := *c
	other.objects = objects
	return &other
}

// IsDryRun reports whether the command only has the API server check its objects.
func (c *Command) IsDryRun() bool { return c.options.dryRun != "" }
