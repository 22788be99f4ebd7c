// Package health records what happens to the workloads of a cluster. Verdicts and measures read the record, so that they agree.
//
// It is fed by the store's commits, the power of machines, and the starts and exits of containers. It predicts nothing, and has one rule
// for each of these questions:
//
//	OwnerOf          to which workload does a pod belong?
//	Replica.Serves   can a pod serve now?
//	Series           do the containers or pods of a template keep dying?
//	Jobs             what has become of the Jobs of a CronJob's current template?
//	Record.Progress  when did a pod last get further in its life?
//
// The record keeps sums and last values, so its size follows the number of workloads and existing pods, not the length of the run.
package health
