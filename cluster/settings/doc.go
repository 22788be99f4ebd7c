// Package settings binds the configuration of Kubernetes' components to the names that it has upstream.
//
// Every component has a type Settings whose fields are its limits and periods. Its method AddFlags gives each field the
// name of the component's command-line argument, or of the field of its configuration file:
//
//	s := manager.DefaultSettings()
//	err := settings.Set(&s, "node-monitor-grace-period", "20s")
//
// The same names appear in scenarios, in error messages and in reports, which list what Differences finds.
//
// # Add a setting
//
//  1. settings.go of the component, such as cluster/controller/manager/settings.go: add a field to Settings, its default, and its upstream
//     name in AddFlags. For a number of workers, declare a controller.Pool, start them with RunPool, and pass the pool to
//     PoolSizes.AddFlags.
//  2. The component: read the field in place of a constant.
//  3. scenarios/internal/runtests/settings_test.go: add a row to effects, which shows what the setting changes.
//
// Scenarios, --set, fauxkube list settings and reports then know it.
package settings
