// Package fault injects faults into a simulated cluster. Faults are described by chaos documents: those of Chaos Mesh, and
// kinds of our own in the same form for what Chaos Mesh cannot do, such as a crash of a node.
//
//	Document  returns the chaos document for a spec, such as &NodeChaos{Action: "crash"}
//	Parse     validates a chaos document; errors name file, line and field
//	Inject    selects the victims, injects the fault, and returns an Injected, whose Lift ends the fault
//
// Each kind has a file of its own and a row in the table Kinds, with an example. Faults act on machines, processes, containers, disks, the
// network, container runtimes, clouds' disks and what clients receive, never on Kubernetes objects. The exceptions are pod-kill and
// pod-failure, which delete and patch pods through the API, as in Chaos Mesh.
//
// # Chaos Mesh
//
// The selectors, modes, webhooks, Schedule and Workflow follow Chaos Mesh v2.8.3, read at its commit 608b61e, with its programs memStress
// and k8s_dns_chaos. What it accepts is simulated, or refused by name. Fault.Notes and Injected.Notes name the fields that it ignores, what it
// rejects although earlier releases of Fauxkube accepted it, and where it would do something else.
//
// # Victims
//
// A selector matches objects in the committed state of the store. The mode then picks one, all, or some of the matches; percentages are
// rounded up. The choice depends only on the seed, the ID of the step and the names of the candidates: every candidate gets a random rank, and
// those with the lowest ranks are picked. Other steps and the time of the injection therefore don't affect it, and adding or
// removing a candidate changes at most one victim. A pod with a generated name is ranked by its UID, which a change of its template
// does not alter.
//
// # Duration
//
// A fault with a duration is lifted when the duration is over. Others last until the end of the run.
//
// Faults add up: a target is broken until the last fault on it has ended. The network, the runtimes and the clouds keep lists of their
// faults. Whatever has a single state, such as the power of a machine, is changed only through the holds of holds.go.
//
// # Machines and single pods
//
// A fault is never larger or smaller than what its selector says. NetworkChaos with a selector that is only about nodes acts on
// machines: on the traffic between them and the target, or all other machines if there is no target. Unlike in Chaos Mesh, it then
// also separates the kubelets from the API servers. Pods with hostNetwork stand for their machines.
//
// Other pods are affected alone, in the network that requests between pods, DNS and probes go through (cluster/podnetwork). The same
// holds for the clocks, files, names and load of pods: a kind acts on those whose programs have them in the simulation, and refuses
// others by name. Injected.Idle tells which faults had nothing to affect.
//
// # Faults that take time
//
// A Schedule repeats another fault, and a Workflow injects several. They go on in tasks of the operator's workstation, and tell the Run
// what happens.
//
// # Add an action
//
// An action is a value of spec.action, such as crash of NodeChaos.
//
//  1. actions.go: add a row, which says whether the action is permanent, loses data, works on a store alone, or needs a real controller.
//     Take the action out of otherActions in kinds.go if it is there.
//  2. The file of the kind, such as nodechaos.go: inject it. Call i.hit with a description of each victim, the evidence that tells whether
//     the fault has had an effect (evidence.go), and a function that ends the fault (nil if it ends by itself). An action of EtcdChaos on
//     the disk or clock of a member goes into diskActions in disks.go.
//  3. harms.go: add a row to aspects if the action disturbs something else than its kind does. A failure is traced to a fault by these.
//  4. Test that the fault has an effect and that it ends: in the test file of its kind, such as volumechaos_test.go, or else with a row of
//     TestFaultsOnACluster in inject_test.go.
//  5. scenarios/hunt/plans/extrafaults.go: add a row, so that hunts draw it: what it takes from the fault limit, what it hits, and how long
//     it lasts. Faults of real controllers are in controllerfaults.go beside it. TestEachActionIsHuntedOrSaysWhyNot fails without the row,
//     unless Action.NotHunted gives a reason.
//  6. Optionally give it weights in scenarios/hunt/internal/search: in repertoire.go if it is common in real clusters, and in uses.go if it
//     takes away something that workloads use.
//  7. The manual: add it to the table of kinds in faults.md, and explain it in faults-reference.md.
//
// Random scenarios draw the new action by themselves. If it requires a field of its own, set that in faults.go or machines.go of
// scenarios/internal/selftest/generated. If it can cost the store its quorum or its data, count that in machines.go; harm.go explains what
// is counted.
//
// # Add a kind
//
//  1. NAMEchaos.go: a type that is named like the kind and implements Spec, an example, and a function that parses it. volumechaos.go is a
//     short one to follow.
//  2. kinds.go: add a row to Kinds. Take the kind out of refused if it is there.
//  3. harms.go: add a row to aspects. If the spec has a delay for each pull or attachment, return it from Fault.delay.
//  4. scenarios/hunt/plans/effects.go: add a case to addFault if the effect outlasts the fault, for example because of a back-off.
//  5. scenarios/internal/selftest/generated/faults.go: add a row to specs, with a function that draws the spec.
//  6. cmd/fauxkube/cli/reference_test.go: add the type to TestFieldsAreExplainedInTheirTopic, which checks that the manual explains its
//     fields.
//  7. Add each of its actions as above.
package fault
