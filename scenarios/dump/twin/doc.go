// Package twin turns a dump of a cluster into a Model: objects that a simulation can begin with. They enter its store without passing an
// API server, so this package supplies what a server and the controllers of Kubernetes v1.36 would have written.
//
// The model has two aims. Left alone, no controller finds anything to create, delete or move that the real one would not. And after a
// fault, new pods are like the real ones would be: as large, as constrained and as slow to start. Every guess is listed in a note.
//
// Build has these steps:
//
//	take.go, pods.go, nodes.go          defaults, UIDs and statuses; what stays out of the store; input that is refused
//	owners.go, rebuild.go, standins.go  every owner reference points to an object
//	deployments.go, revisions.go        templates match their ReplicaSets and ControllerRevisions
//	jobs.go                             Jobs track their pods, and CronJobs have missed no run
//	podwebhooks.go                      which webhooks can be called, and those without which no pod is created
//	admission.go, unsimulated.go        templates get what webhooks added to pods, and lose what nothing simulates
//	references.go, storage.go           what pods name exists; drivers.go has the classes and drivers of volumes
//	services.go, autoscalers.go         addresses and ports; autoscalers keep their replicas
//	images.go                           how long containers take to start
//	broken.go, status.go                what did not work; statuses count the pods of the model
//	replacements.go, notes.go           whether new pods would be admitted; the notes
//	sharing.go                          pods of one controller share what they have in common
//
// BuildForReplay also prepares the changes of a history (history.go), and adds the objects that they name.
//
// change.go takes pods off their nodes, and pools.go recognises the node pools. What machines know, such as addresses of pods and
// attached disks, is the job of cluster.NewExisting.
//
// Creating the objects through the API server was rejected: it would give them new UIDs and creation times, reset their statuses, and
// take minutes of simulated time in which controllers act on half a cluster.
package twin
