// Package kubejob runs the shards of a command as an Indexed Job on a real cluster. It moves bytes, and knows nothing of scenarios.
//
// [Client.Start] creates the Job suspended. It then creates what the Job owns: Secrets with the inputs, and a ServiceAccount that may
// read those and write the Secrets for the results, by name. Then it resumes the Job. Each pod calls [Pod.Inputs], does its shard, and
// calls [Pod.Deliver]. It ends with status 0 only after that, so an index that the Job lists as completed has its result in the cluster.
// [Job.Wait] polls the Job and says what is in its way. [Job.Result] fetches a result, and [Job.Delete] leaves the rest to the garbage
// collector.
//
// All state is in the cluster. The name of the Job is a hash of all that it was given, so a client that is started again finds it.
//
// # Rejected alternatives
//
//   - Results in the pods' logs: a kubelet serves only the newest 10 MiB, and nothing once the pod or its node is gone. After a night with
//     a node autoscaler and no client, most are.
//   - Copying from running pods: they would have to wait for a client that may have been interrupted.
//   - client-go's typed clients: they link every API group's client into the program, for the few requests that are needed here.
//   - A volume: few clusters have one that many nodes can write.
package kubejob
