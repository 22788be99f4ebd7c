package topology

import (
	"cmp"
	"maps"
	"slices"

	"github.com/fauxkube/fauxkube/cluster"
	"github.com/fauxkube/fauxkube/scenarios/inputs/configs"
	"github.com/fauxkube/fauxkube/scenarios/inputs/versions"
)

// Minor returns the version that the scenario asks for, or else its dump, or else its file of kubeadm or kind once Topology has read that.
// It is 0 if none does.
func (b *Builder) Minor() versions.Minor {
	var ofDump versions.Minor
	if b.imported != nil {
		ofDump = b.imported.Minor
	}
	return cmp.Or(versions.Parse(b.scenario.Spec.Kubernetes), ofDump, b.configs.Minor)
}

// addPatchGates adds the defaults of a patch release to the gates that each program was given.
func (b *Builder) addPatchGates(arguments map[string]configs.Gates) {
	texts := []string{b.scenario.Spec.Kubernetes}
	if b.imported != nil {
		texts = append(texts, b.imported.FullVersion)
	}
	for name, on := range b.Minor().PatchGates(texts...) { //sim:unordered each by itself
		for _, program := range programsOf(name) {
			gates := configs.Gates{name: on}
			maps.Copy(gates, arguments[program])
			arguments[program] = gates
		}
	}
}

// ReadMinor is Minor for those who do not call Topology.
func (b *Builder) ReadMinor() versions.Minor {
	_ = b.readClusterFile(&cluster.Topology{}) // Topology reports the error.
	return b.Minor()
}

// SettingNames returns the names of the settings that were given to any component.
func (b *Builder) SettingNames() (names []string) {
	for _, program := range slices.Sorted(maps.Keys(b.given)) {
		for _, s := range b.given[program] {
			names = append(names, s.Name)
		}
	}
	return names
}
