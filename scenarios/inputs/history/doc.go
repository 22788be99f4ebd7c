// Package history describes what happened in a real cluster after a dump of it was taken. It knows nothing of the simulation.
//
// Each source, such as a watch or an audit log, yields versions of objects in the order of time. A Recorder reduces them to two things:
//
//   - Changes are what people and outside programs did: the creations, edits and deletions of objects that no controller of Kubernetes
//     makes, drains, and nodes that came, went or failed. A replay repeats them, and simulates what Kubernetes does about them.
//   - The Outcome is what became of the pods and roll-outs. A replay takes the pods' times to start and to run from it.
//
// A watch does not say who has made a write. So the Recorder decides by the objects alone, and all sources give the same changes.
//
// An Observer computes only the Outcome. A replay feeds one with the simulation's writes, so both sides have one definition of each of the
// Figures.
package history
