package config

import (
	"fmt"
	"slices"

	"github.com/fauxkube/fauxkube/cluster/scheduler/plugins/gpushare"
)

// registered contains the plugins of Register.
var registered = map[string]Factory{}

// Register adds a plugin that every configuration of this process can enable, as if it were built into kube-scheduler. Call it
// before any simulation starts. It returns an error if the name is taken.
func Register(name string, factory Factory) error {
	if registered[name] != nil || inTree[name] != nil || slices.Contains(gpushare.Names(), name) {
		return fmt.Errorf("a scheduler plugin named %q already exists", name)
	}
	if name == "" || factory == nil {
		return fmt.Errorf("the scheduler plugin %q needs a name and a factory", name)
	}
	registered[name] = factory
	return nil
}

// outOfTree returns the factory of an additional plugin, or nil.
func (o Options) outOfTree(name string) Factory {
	if factory := o.OutOfTree[name]; factory != nil {
		return factory
	}
	return registered[name]
}
