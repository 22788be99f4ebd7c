// Package drill finds out what an application survives. It starts the application on a simulated cluster, and then starts it
// again for every trial: the loss of each node that it uses, of each zone, and of the machine of the store's leader, a drain of
// each node, and a roll-out of each workload.
//
// Nobody sends requests to the application. Where an autoscaler sets the number of replicas, the trials begin once it has scaled the
// idle application down, because that leaves the fewest to lose. If it scales down later, during a trial, that counts as no loss.
//
//	drill.go         Run, which carries out the first run and the trials
//	trial.go         one trial
//	result.go        the result and its JSON format
//	findings.go      what fails a drill
//	causes.go        why a workload did not recover
//	plan.go          the workloads, and the trials for them
//	availability.go  how many pods of each workload could serve during a trial
//	advice.go        what to change where a workload fell short
//	render.go        the table
package drill
