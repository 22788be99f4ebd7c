package cli

import "github.com/fauxkube/fauxkube/cluster/scheduler/config"

// Option extends the program that Main runs.
type Option struct{ apply func() error }

// WithPlugin adds a scheduler plugin, as app.WithPlugin does for kube-scheduler. Every KubeSchedulerConfiguration can then enable it by its
// name, in all commands. adapter.Factory makes the factory of a plugin that is written against k8s.io/kube-scheduler/framework.
func WithPlugin(name string, factory config.Factory) Option {
	return Option{func() error { return config.Register(name, factory) }}
}
