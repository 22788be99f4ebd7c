// Package experiments decides the causes of a failed run by repeating it with changes.
//
// The record of the run proposes suspects (packages origins and suspects). A suspect is confirmed if the failure goes away without it,
// while the failed check still judges something. For each distinct finding:
//
//  1. The steps are left out. A step that is needed is narrowed down to its command, its object or its field.
//  2. Fields, objects and settings are taken back, and what the workloads lack is added. Those on the trail come first.
//  3. For what was confirmed, the smallest change that helps becomes the advice.
//
// Any change moves the random draws that follow it, so a failure can go away by chance. Before anything is confirmed, the unchanged
// scenario is therefore repeated with small delays. If that removes the failure, it is a race, and a suspect has to remove the failure
// in more runs.
//
// The budget counts simulated events, and the runs of a batch do not depend on the number of processors. So the result repeats.
//
//	investigate.go  which findings are looked into
//	search.go       the three stages
//	narrow.go       which of several suspects are needed
//	chance.go       races, and repeated confirmation
//	effect.go       what an experiment has done to a finding
//	lab.go          the runs and their budget
//	telling.go      the result as a cause
package experiments
