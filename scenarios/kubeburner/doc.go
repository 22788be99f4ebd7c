// Package kubeburner runs the configurations of kube-burner v2.7 as benchmarks.
//
// Load renders the configuration and every template once, and refuses what cannot run. Each run renders them again, with its own seed and
// clock. Jobs then send the requests that kube-burner sends, through the same rate limiters, and poll as it does. Measurements watch the
// API and keep its definitions, including timestamps of whole seconds. Nothing is fetched, sent or executed: what would be is
// refused, or listed as not measured.
//
//	config.go, decode.go, check.go   the configuration
//	load.go, plan.go, template.go    what is known before a cluster exists
//	driver.go, job.go, requests.go   the steps of a run
//	create.go, churn.go, incremental.go, preload.go, items.go, wait.go, cleanup.go   what jobs do
//	measure.go, latency_*.go, results.go   measurements, and the files of the local indexer
//
// Where kube-burner would pass without having checked, as when it drops the error of a wait, a run here fails or has a note.
// The manual lists these differences.
package kubeburner
