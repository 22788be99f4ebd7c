// Package kubejob runs the shards of a command as an Indexed Job on a real cluster. It moves bytes, and knows nothing of scenarios.
//
// [Client.Start] creates the Job suspended. It then creates what the Job owns: Secrets with the inputs, and a ServiceAccount that may
// read those and write the Secrets for the results, by name. Then it resumes the Job. Each pod calls [Pod.Inputs], does its shard, and
// calls [Pod.Deliver]. It ends with status 0 only after that, so an index that the Job lists as completed has its result in the cluster.
// [Job.Wait] polls the Job and says what is in its way. [Job.Result] fetches a result, and [Job.Delete] leaves the rest to the garbage
// collector.
//
// A Job with a failure policy counts or replaces a pod only when it has ended. A pod on a lost node, or with an injected sidecar, may never
// end. stuck.go has what the client does about them.
//
// All state is in the cluster. The name of the Job is a hash of all that it was given, so a client that is started again finds it.
//
// # Rejected alternatives
//
//   - Results in the pods' logs: a kubelet serves only the newest 10 MiB, and nothing once the pod or its node is gone. After a night with
//     a node autoscaler and no client, most are.
//   - Copying from running pods: they would have to wait for a client that may have been interrupted.
//   - client-go's typed clients: they link every API group's client into the program, for the few requests that are needed here.
//   - No failure policy: the Job would replace lost pods by itself, but count each preemption as a failure, and repeat bad input.
//   - Deleting a pod that a sidecar holds: it fails unless the sidecar exits with 0, and the Job would repeat a shard that is done.
//   - A volume: few clusters have one that many nodes can write.
package kubejob
