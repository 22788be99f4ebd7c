// Package config reads KubeSchedulerConfiguration files (kubescheduler.config.k8s.io/v1) with the strict decoding,
// defaults, plugin order and error messages of kube-scheduler. Options.Minor selects its version.
//
//	c, err := config.Load("scheduler.yaml", data, config.Options{})
//	c.Apply(&schedulerConfig)
//
// A profile starts with the default plugins. The plugins that it enables, disables or gives weights are merged into
// them (merge.go). Then each plugin is created from its arguments (plugins.go), and framework/runtime assigns the
// plugins to extension points.
//
// Every field is either supported, ignored because it has no effect here, or rejected with an error that names it:
//
//   - supported: profiles, plugins, weights, arguments, percentageOfNodesToScore, back-offs, client limits, leader
//     election, extenders, and parallelism (for the time of a decision; its result is that of a single worker)
//   - ignored: debugging, kubeconfig, content types, and the TLS settings of extenders
//   - rejected: delayCacheUntilActive, the extension points for pod groups (groups.go), and some values of feature gates (gates.go)
package config
